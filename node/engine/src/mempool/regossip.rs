//! Announces uncommitted transactions again.
//!
//! A node repeats its own clients' transactions until they are committed, because a peer may have had no room for one, and
//! the account's later transactions wait behind it. Every node repeats transactions that have waited for long, because the
//! node that first received them may be down.

use crate::messages::MempoolJob;
use crate::network::transaction_broadcast::TransactionSender;
use crate::runtime::mailbox::Mailbox;
use std::time::Duration;
use tokio::time::{MissedTickBehavior, interval};

/// The interval at which local clients' uncommitted transactions are checked for re-announcement.
const OWN_EVERY: Duration = Duration::from_secs(1);
/// The time since a local client's transaction was last sent after which it is announced again.
const OWN_AFTER: Duration = Duration::from_secs(2);
/// The maximum number of batches of local clients' transactions that are announced per round.
const OWN_BATCHES_MAX: usize = 8;
/// The interval at which one batch of long-pending transactions is announced.
const EVERY: Duration = Duration::from_secs(5);
/// The time in the mempool after which a transaction counts as long-pending.
const AFTER: Duration = Duration::from_secs(5);

/// Announces uncommitted transactions periodically until the mempool stops.
pub(crate) async fn run(mempool: Mailbox<MempoolJob>, broadcaster: TransactionSender) {
    let [mut own, mut all] = [OWN_EVERY, EVERY].map(|every| {
        let mut ticks = interval(every);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        ticks
    });
    loop {
        let batches = tokio::select! {
            _ = own.tick() => mempool.ask(|answer| MempoolJob::SentBefore(OWN_AFTER, OWN_BATCHES_MAX, answer)).await,
            _ = all.tick() => mempool.ask(|answer| MempoolJob::Waiting(None, AFTER, answer)).await.map(|batch| vec![batch]),
        };
        let Ok(batches) = batches else { return };
        batches.into_iter().for_each(|batch| broadcaster.repeat(batch));
    }
}
