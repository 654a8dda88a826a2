//! The transaction with which an account used a nonce. No index has it: the account's history is in order, so a few looks find it.

use super::{Reader, TransactionRecord};
use crate::error::LedgerError;
use quorate_types::ids::{AccountId, Height, Nonce};

/// Blocks with transactions of others that touched the account, which are passed over before nobody looks further.
const PASSED_MAX: usize = 1_024;
/// Places of the history that are read at once.
const PAGE: usize = 64;

/// The account's last own transaction below a height.
enum Look {
    /// It is in the same block as the one that is wanted.
    Found(Box<TransactionRecord>),
    Other(Height, Nonce),
    /// There is none.
    Nothing,
    /// Too many others are before it.
    Hidden,
}

impl Reader {
    /// The committed transaction with which an account used a nonce. `None` also where a thousand of others that touched the
    /// account hide it.
    ///
    /// # Errors
    /// [`LedgerError::NotIndexed`] below [`IndexLevel::Full`](crate::IndexLevel::Full); else when journal or store fail.
    pub fn sent(&self, account: AccountId, nonce: Nonce) -> Result<Option<TransactionRecord>, LedgerError> {
        // It is above `low` and below `high`, if anywhere. What was sent just now is asked for most.
        let (mut low, mut high) = (Height::ZERO, self.tip().height.next());
        let mut below = high;
        while low.next() < high {
            match self.look(account, nonce, below)? {
                Look::Found(found) => return Ok(Some(*found)),
                Look::Hidden => return Ok(None),
                Look::Other(height, other) if other > nonce => high = height,
                Look::Other(..) | Look::Nothing => low = below.previous(),
            }
            below = Height(low.0.midpoint(high.0) + 1).min(high);
        }
        Ok(None)
    }

    fn look(&self, account: AccountId, nonce: Nonce, below: Height) -> Result<Look, LedgerError> {
        let (mut passed, mut before) = (0, (below, 0));
        loop {
            let page = self.history(account, Some(before), PAGE)?;
            let Some(last) = page.last().copied() else { return Ok(Look::Nothing) };
            let mut heights: Vec<_> = page.iter().map(|(height, _)| *height).collect();
            heights.dedup();
            for height in heights {
                let Some(block) = self.block(height)? else { continue };
                let own = block.block.transactions.iter().map(|one| one.body()).zip(0u32..);
                let mut own = own.filter(|(body, _)| body.account == account).peekable();
                if own.peek().is_some() {
                    let (mut found, mut latest) = (None, Nonce::ZERO);
                    for (body, index) in own {
                        latest = latest.max(body.nonce);
                        found = found.or((body.nonce == nonce).then_some(index));
                    }
                    let found = found.and_then(|index| block.transaction(index));
                    return Ok(
                        found.map_or(Look::Other(height, latest), |found| Look::Found(Box::new(found)))
                    );
                }
                passed += 1;
                if passed > PASSED_MAX {
                    return Ok(Look::Hidden);
                }
            }
            before = last;
        }
    }
}
