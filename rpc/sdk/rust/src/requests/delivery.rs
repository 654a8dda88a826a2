//! Delivers signed transactions with consecutive nonces, without waiting for each commit.

use crate::batch::{BATCH_BYTES, BATCH_TRANSACTIONS, Offered};
use crate::client::Client;
use crate::delivery::{Delivery, Origin, Wait, status};
use crate::error::Error;
use quorate_rpc_types::state::Account;
use quorate_types::Transaction;
use std::time::Duration;

/// How long one round waits for the last transaction that a node has accepted.
const PATIENCE: Duration = Duration::from_secs(5);

impl Client {
    /// Returns once the nonces of all these transactions of one sender are used, whether by them or by others.
    ///
    /// Each round offers all remaining transactions to a node, and then delivers the first with the usual retries and
    /// failover. A round therefore uses at least one nonce, or ends the call with the reason why it could not.
    pub(super) async fn deliver_in_order(&self, mut remaining: &[Transaction]) -> Result<(), Error> {
        while let Some((first, rest)) = remaining.split_first() {
            let accepted = if rest.is_empty() { 0 } else { self.offer(remaining).await };
            let mut route = self.route(None);
            // The nonce is fixed, so the transaction cannot be signed again. The nodes are asked for its status in turn.
            let delivery = Delivery::new(Origin::Fixed, Wait::InTurn, self.0.settings.timeout);
            let failure = delivery.run(&mut route, first).await.err();
            if failure.is_none() && accepted > 1 {
                // This call only waits. The account's nonce shows the result, and the next round deals with a failure.
                let _ = status(&mut route, self.preferred_node(), &remaining[accepted - 1], PATIENCE).await;
            }
            let sender = self.state(Account::new(first.body().account)).await;
            let next =
                sender.ok().and_then(|found| found.value).map(|sender| sender.nonce).unwrap_or_default();
            // Only the verified nonce can excuse a failure, because a node could claim that another transaction was first.
            if let Some(end) = failure.filter(|_| next <= first.body().nonce) {
                return Err(Error::undelivered(first, true, end));
            }
            remaining = &rest[rest.partition_point(|one| one.body().nonce < next)..];
        }
        Ok(())
    }

    /// Submits transactions in batches until a node rejects one, and returns the number of those before it.
    async fn offer(&self, transactions: &[Transaction]) -> usize {
        let largest = transactions.iter().map(|one| one.bytes().len()).max().unwrap_or(1);
        let mut accepted = 0;
        for batch in transactions.chunks((BATCH_BYTES / largest).clamp(1, BATCH_TRANSACTIONS)) {
            let offered = self.submit_batch(self.preferred_node(), batch).await;
            accepted += offered.iter().take_while(|one| **one != Offered::Refused).count();
            if offered.contains(&Offered::Refused) {
                break;
            }
        }
        accepted
    }
}
