//! Clients' transactions on their way to the other nodes.
//!
//! ```text
//!   ingest ──► few? ──► the primary, whose proposal has them whole ──┐
//!               │                                                    ├─ not committed soon ──► gossip
//!               │          (the primary itself sends nothing) ───────┘
//!               └─ more ──► gossip at once: proposals only name them
//! ```

use super::core::CoreStatus;
use super::fatal::Fatal;
use super::known::VerifiedTransactions;
use super::outlet::Outlet;
use super::wire::{Batch, Frame};
use quorate_p2p::Network;
use quorate_types::Transaction;
use quorate_types::codec::encode;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};

/// Batches that may be on their way to the primary alone.
const ALONE_MAX: usize = 4;
/// Bytes of such a batch. A few of them fit a proposal that carries its transactions.
const ALONE_BYTES_MAX: usize = 512;
/// After so long everybody is told of what is not committed: several times what a block takes while there are few, and
/// little beside the time-out, which then runs for all.
const ALONE_FOR: Duration = Duration::from_millis(50);

/// Sent to the primary alone, until then.
type Alone = (Instant, Vec<Transaction>);

/// Sends what this node's clients bring. A clone is another handle.
#[derive(Clone)]
pub(super) struct Courier {
    outlet: Outlet,
    core: watch::Receiver<CoreStatus>,
    alone: mpsc::Sender<Alone>,
}

impl Courier {
    /// Starts the task that watches what was sent to the primary alone.
    pub(super) fn start(
        outlet: Outlet,
        core: watch::Receiver<CoreStatus>,
        known: VerifiedTransactions,
        fatal: &Fatal,
    ) -> Self {
        let (alone, mut sent) = mpsc::channel::<Alone>(ALONE_MAX);
        let this = Self { outlet: outlet.clone(), core, alone };
        tokio::spawn(fatal.task("courier", async move {
            while let Some((until, transactions)) = sent.recv().await {
                sleep_until(until).await;
                outlet.publish(known.uncommitted(transactions));
            }
        }));
        this
    }

    pub(super) const fn network(&self) -> &Network {
        &self.outlet.network
    }

    /// Sends transactions that this node's clients brought and its pool has taken.
    pub(super) fn send(&self, transactions: Vec<Transaction>) {
        if transactions.is_empty() {
            return;
        }
        let bytes: usize = transactions.iter().map(|transaction| transaction.bytes().len()).sum();
        let is_common = transactions.iter().all(|transaction| transaction.readable_since() <= 1);
        if bytes <= ALONE_BYTES_MAX
            && is_common
            && let Ok(place) = self.alone.try_reserve()
            && self.to_primary(&transactions)
        {
            place.send((Instant::now() + ALONE_FOR, transactions));
        } else {
            self.outlet.publish(transactions);
        }
    }

    /// Whether there is a primary that is told of them.
    fn to_primary(&self, transactions: &[Transaction]) -> bool {
        let core = self.core.borrow();
        let primary = core.seats.key(core.primary);
        // A validator that does not vote is between two views, or stands still.
        let Some(primary) = primary.filter(|_| core.voting || core.me.is_none()) else { return false };
        if primary != self.network().present_key()
            && let Ok(batch) = Batch::new(transactions.to_vec())
        {
            self.network().send(primary, encode(&Frame::Transactions(batch)).into());
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::super::fixture::{
        CHAIN, PATIENCE, Wire, lone, outlet, pair, primary, transaction, transactions, until,
    };
    use super::super::metrics::Metrics;
    use super::*;
    use quorate_p2p::Event;
    use quorate_types::codec::decode;
    use tokio::time::timeout;

    /// Batches that were gossiped, whether anybody listened or not.
    fn gossiped(network: &Network) -> u64 {
        network.stats().publish_failed + network.stats().gossip_published
    }

    /// The next transactions that the primary hears of by itself.
    async fn told(primary: &mut Wire) -> Vec<Transaction> {
        loop {
            if let Some(Event::Direct { frame, .. }) = timeout(PATIENCE, primary.1.recv()).await.unwrap() {
                let Ok(Frame::Transactions(batch)) = decode(&frame) else { panic!("something else") };
                return batch.into_inner();
            }
        }
    }

    /// What is committed soon is never gossiped; of the rest everybody hears.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn few_go_to_the_primary_and_to_all_if_they_are_not_committed_soon() {
        let [own, mut other] = pair().await;
        let (known, core) = (VerifiedTransactions::default(), watch::channel(primary(other.0.local_key())));
        let courier = Courier::start(outlet(&own.0), core.1.clone(), known.clone(), &Fatal::new().0);
        let all = transactions(0..2, 200);
        known.verify(CHAIN, &all.iter().collect::<Vec<_>>(), &Metrics::new());
        known.committed(&all[..1]);
        for one in &all {
            courier.send(vec![one.clone()]);
            assert_eq!(told(&mut other).await, std::slice::from_ref(one));
        }
        until("the second is gossiped", || gossiped(&own.0) > 0).await;
        assert_eq!(gossiped(&own.0), 1, "the first is in a block");
        // Between two views there is nobody to tell.
        core.0.send_modify(|core| core.voting = false);
        courier.send(all[..1].to_vec());
        until("at once", || gossiped(&own.0) == 2).await;
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn so_many_batches_go_to_the_primary_alone_and_the_next_to_all() {
        let own = lone().await;
        // The node itself is the primary, and nobody looks at what was sent.
        let core = watch::channel(primary(own.0.local_key())).1;
        let (alone, _sent) = mpsc::channel(ALONE_MAX);
        let courier = Courier { outlet: outlet(&own.0), core, alone };
        for nonce in 0..ALONE_MAX as u64 {
            courier.send(vec![transaction(nonce, 1)]);
        }
        assert_eq!(courier.alone.capacity(), 0);
        assert_eq!(gossiped(&own.0), 0);
        courier.send(vec![transaction(9, 1)]);
        until("the next is gossiped", || gossiped(&own.0) == 1).await;
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn so_many_bytes_go_to_the_primary_alone() {
        let (own, known) = (lone().await, VerifiedTransactions::default());
        let core = watch::channel(primary(own.0.local_key())).1;
        let courier = Courier::start(outlet(&own.0), core, known, &Fatal::new().0);
        courier.send(transactions(0..2, ALONE_BYTES_MAX / 2));
        courier.send(transactions(2..4, ALONE_BYTES_MAX / 2 + 1));
        until("the longer ones are gossiped", || gossiped(&own.0) == 1).await;
        assert!(courier.alone.capacity() >= ALONE_MAX - 1, "and not the others");
    }
}
