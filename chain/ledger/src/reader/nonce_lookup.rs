//! Finds the transaction with which an account used a nonce. There is no index for this, but the account's
//! history is in nonce order, so a binary search finds it.

use super::{Reader, TransactionRecord};
use crate::error::LedgerError;
use quorate_types::ids::{AccountId, Height, Nonce};
use std::ops::Range;

/// Maximum number of blocks that one step of the search for an account's transaction by nonce skips because
/// they have only other accounts' transactions that affected this account. Beyond it, the search gives up.
const PASSED_MAX: usize = 1_024;
/// Number of entries of an account's transaction history that are read at once.
const PAGE: usize = 64;

/// The result of looking for the last block in a range of heights in which the account sent a transaction.
enum SearchResult {
    /// The account's last block in the range contains the transaction with the requested nonce.
    Found(Box<TransactionRecord>),
    /// The account's last block in the range lacks that nonce. The values are its height and the highest nonce in it.
    Other(Height, Nonce),
    /// The account sent no transaction in the range.
    Nothing,
    /// The search gave up, because too many blocks had only other accounts' transactions.
    GaveUp,
}

impl Reader {
    /// Returns the committed transaction with which an account used a nonce. It also returns `None` if the
    /// search has to skip more than 1,024 blocks in which only other accounts' transactions affected this
    /// account.
    ///
    /// # Errors
    /// Returns [`LedgerError::NotIndexed`] below [`IndexLevel::Full`](crate::IndexLevel::Full), and otherwise
    /// fails if the journal or the store cannot be read.
    pub fn sent(&self, account: AccountId, nonce: Nonce) -> Result<Option<TransactionRecord>, LedgerError> {
        // The transaction lies between `low` and `high`, exclusive. Start at the top, because recent ones are
        // requested most.
        let mut low = Height::ZERO;
        let mut high = self.tip().height.next();
        let mut below = high;
        while low.next() < high {
            match self.search_range(account, nonce, low.next()..below)? {
                SearchResult::Found(found) => return Ok(Some(*found)),
                SearchResult::GaveUp => return Ok(None),
                SearchResult::Other(height, other) if other > nonce => high = height,
                SearchResult::Other(..) | SearchResult::Nothing => low = below.previous(),
            }
            below = Height(low.0.midpoint(high.0) + 1).min(high);
        }
        Ok(None)
    }

    /// Searches a range of heights from its end. No two steps of a search read the same block.
    fn search_range(
        &self,
        account: AccountId,
        nonce: Nonce,
        range: Range<Height>,
    ) -> Result<SearchResult, LedgerError> {
        let mut passed = 0;
        let mut below = range.end;
        loop {
            let page = self.history(account, Some((below, 0)), PAGE)?;
            let mut heights: Vec<_> =
                page.iter().map(|(height, _)| *height).filter(|height| range.contains(height)).collect();
            let Some(last) = heights.last().copied() else { return Ok(SearchResult::Nothing) };
            heights.dedup();
            for height in heights {
                let Some(block) = self.block(height)? else { continue };
                let own = block.block.transactions.iter().map(|one| one.body()).zip(0u32..);
                let mut own = own.filter(|(body, _)| body.account == account).peekable();
                if own.peek().is_some() {
                    let mut found = None;
                    let mut latest = Nonce::ZERO;
                    for (body, index) in own {
                        latest = latest.max(body.nonce);
                        found = found.or((body.nonce == nonce).then_some(index));
                    }
                    let found = found.and_then(|index| block.transaction(index));
                    return Ok(found.map_or(SearchResult::Other(height, latest), |found| {
                        SearchResult::Found(Box::new(found))
                    }));
                }
                passed += 1;
                if passed > PASSED_MAX {
                    return Ok(SearchResult::GaveUp);
                }
            }
            below = last;
        }
    }
}
