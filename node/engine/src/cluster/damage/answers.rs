//! Compares the answers of a damaged node with those before the damage.

use crate::cluster::honest_client::Paid;
use quorate_ledger::{AccountRecord, CommittedBlock, Reader};
use quorate_types::{AccountId, Height};
use std::sync::Arc;

/// The answers of an intact node about the chain up to a height, and about an account that is not used afterwards.
pub(super) struct Answers {
    blocks: Vec<Arc<CommittedBlock>>,
    paid: Vec<Paid>,
    payer: AccountId,
    account: AccountRecord,
    history: Vec<(Height, u32)>,
}

impl Answers {
    pub(super) fn of(reader: &Reader, payer: AccountId, paid: Vec<Paid>) -> Self {
        let account = reader.account(payer).unwrap().unwrap();
        let blocks = (1..=account.height.0).map(|height| reader.block(Height(height)).unwrap().unwrap());
        let history = reader.history(payer, None, usize::MAX).unwrap();
        Self { blocks: blocks.collect(), paid, payer, account, history }
    }

    /// Returns the height up to which the answers are known.
    pub(super) const fn height(&self) -> Height {
        self.account.height
    }

    /// Asserts that no answer of a node is wrong. It may return an error, or lack the blocks above its tip.
    pub(super) fn assert_none_is_wrong(&self, reader: &Reader) {
        let tip = reader.tip().height;
        for truth in self.blocks.iter().take(tip.0 as usize) {
            if let Ok(found) = reader.block(truth.block.header.height) {
                let found = found.expect("a committed block is reported as absent");
                assert_eq!(
                    (&found.block, found.result, &found.receipts),
                    (&truth.block, truth.result, &truth.receipts)
                );
            }
        }
        for paid in self.paid.iter().filter(|paid| paid.height <= tip) {
            if let Ok(found) = reader.transaction(paid.id) {
                assert_eq!(
                    found.map(|found| (found.transaction.id(), found.height)),
                    Some((paid.id, paid.height))
                );
            }
        }
        if let Ok(found) = reader.history(self.payer, Some((tip.next(), 0)), usize::MAX) {
            assert!(found.iter().eq(self.history.iter().filter(|(height, _)| *height <= tip)), "{found:?}");
        }
        if tip >= self.height()
            && let Ok(found) = reader.account(self.payer)
        {
            let found = found.expect("an account is reported as absent");
            assert_eq!((&found.account, &found.balances), (&self.account.account, &self.account.balances));
        }
    }
}
