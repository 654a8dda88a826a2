//! A cache of uncommitted transactions and of this node's recent proposals.
//!
//! It lets a node skip the signatures of a transaction that is still cached as verified, and reconstruct a
//! compact proposal without waiting for the executor. Each peer has its own space, both before verification
//! (`unverified.rs`) and after it (`verified.rs`).

mod gossip_allowance;
#[cfg(test)]
mod tests;
mod unverified;
mod verified;

pub(crate) use unverified::{Delivery, DueVerdict};

#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::telemetry::metrics::{Metrics, Stage};
use gossip_allowance::GossipAllowance;
use hashbrown::HashSet;
use parking_lot::{Condvar, Mutex};
use quorate_ledger::Workers;
use quorate_p2p::NetworkKey;
use quorate_types::parallel::Parallel;
use quorate_types::transaction::verify_transactions;
use quorate_types::{Block, BlockHash, ChainId, Height, ShortId, Transaction, TransactionId};
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};
use unverified::Arrived;
use verified::{Origin, Verified};

/// The number of compact proposals that this node has recently sent or relayed and that are kept for peers'
/// requests. It covers the blocks in flight and peers that lag behind.
const PROPOSED_MAX: usize = 16;

/// The fewest transactions of a block that one worker verifies. Smaller batches cost more per signature.
const SHARE_MIN: usize = 128;

/// The result of verifying a transaction's signatures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// At least one signature is invalid.
    Forged,
    /// The signatures were already found valid, earlier or by another thread.
    Known,
    /// This call has verified the signatures and found them valid.
    New,
}

impl Verdict {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Forged => "forged",
            Self::Known => "known",
            Self::New => "verified",
        }
    }
}

/// A cloneable handle to the cache of transactions whose signatures are verified or wait for verification.
#[derive(Clone, Debug, Default)]
pub(crate) struct VerifiedTransactions(Arc<Shared>);

#[derive(Debug, Default)]
struct Shared {
    inner: Mutex<Inner>,
    /// Signalled when a thread has finished verifying some transactions.
    ready: Condvar,
    arrived: Mutex<Arrived>,
    gossip: Mutex<GossipAllowance>,
}

#[derive(Debug, Default)]
struct Inner {
    verified: Verified,
    /// The transactions that a thread is currently verifying.
    verifying: HashSet<TransactionId>,
    /// The proposals that this node has sent in compact form, each with its memory in bytes.
    proposed: VecDeque<(BlockHash, Arc<Block>, u64)>,
    /// When this node last got a transaction that was not gossiped.
    ungossiped_at: Option<Instant>,
}

/// The result of looking up a compact proposal's transactions in the cache.
pub(crate) struct LookupResult {
    pub(crate) transactions: Vec<Option<Transaction>>,
    /// The number of found transactions whose signatures are not verified yet.
    pub(crate) unverified: usize,
}

impl VerifiedTransactions {
    /// Verifies each transaction's signatures. If another thread is already verifying a transaction, waits
    /// for its result.
    pub(crate) fn verify(
        &self,
        chain: ChainId,
        transactions: &[&Transaction],
        metrics: &Metrics,
    ) -> Vec<Verdict> {
        let with_origins: Vec<_> = transactions.iter().map(|transaction| (*transaction, None)).collect();
        self.verify_with_origins(chain, &with_origins, metrics)
    }

    /// Returns whether a transaction is in the cache of verified ones.
    pub(crate) fn has(&self, transaction: &Transaction) -> bool {
        self.0.inner.lock().verified.has(transaction)
    }

    /// Returns the number of peers' transactions that wait for verification or are being verified.
    pub(crate) fn unverified(&self) -> usize {
        self.0.arrived.lock().by_id.len()
    }

    /// Returns the transactions that are not in the cache of verified ones.
    pub(crate) fn unknown<'a>(&self, transactions: &'a [Transaction]) -> Vec<&'a Transaction> {
        let inner = self.0.inner.lock();
        transactions.iter().filter(|transaction| !inner.verified.has(transaction)).collect()
    }

    /// Returns the ids of the transactions whose signatures are invalid. The workers share the verification.
    pub(crate) fn forged(
        &self,
        chain: ChainId,
        unknown: &[&Transaction],
        workers: &Workers,
        metrics: &Metrics,
    ) -> HashSet<TransactionId> {
        let shares: Vec<_> = unknown.chunks(unknown.len().div_ceil(workers.count()).max(SHARE_MIN)).collect();
        // Each job claims its transactions only once it runs, so no worker waits for a job that is still queued.
        let verdicts = workers.map(&shares, |share| self.verify(chain, share, metrics)).concat();
        let forged = unknown.iter().zip(verdicts).filter(|(_, verdict)| *verdict == Verdict::Forged);
        forged.map(|(transaction, _)| transaction.id()).collect()
    }

    /// Verifies signatures like [`Self::verify`], and records which peer sent each transaction.
    pub(crate) fn verify_with_origins(
        &self,
        chain: ChainId,
        transactions: &[(&Transaction, Origin)],
        metrics: &Metrics,
    ) -> Vec<Verdict> {
        let mut verdicts = vec![Verdict::Known; transactions.len()];
        let (own, others) = self.claim(transactions);
        metrics.known.inc_by((transactions.len() - own.len()) as u64);
        let claimed: Vec<_> = own.iter().map(|place| transactions[*place].0).collect();
        let results = check_signatures(chain, &claimed, metrics);
        let mut inner = self.0.inner.lock();
        for (place, is_valid) in own.into_iter().zip(results) {
            let (transaction, by) = transactions[place];
            inner.verifying.remove(&transaction.id());
            if is_valid {
                inner.verified.add(by, transaction);
            }
            verdicts[place] = if is_valid { Verdict::New } else { Verdict::Forged };
        }
        self.0.ready.notify_all();
        let busy = |inner: &mut Inner| {
            others.iter().any(|place| inner.verifying.contains(&transactions[*place].0.id()))
        };
        self.0.ready.wait_while(&mut inner, busy);
        // These were invalid, or have already been evicted from the cache again.
        let left = others.into_iter().filter(|place| !inner.verified.has(transactions[*place].0));
        let left: Vec<_> = left.collect();
        drop(inner);
        let again: Vec<_> = left.iter().map(|place| transactions[*place].0).collect();
        for (place, is_valid) in left.into_iter().zip(check_signatures(chain, &again, metrics)) {
            verdicts[place] = if is_valid { Verdict::New } else { Verdict::Forged };
        }
        verdicts
    }

    /// Claims transactions for verification. Returns the indices that the caller must verify, and those that
    /// another thread is verifying.
    fn claim(&self, transactions: &[(&Transaction, Origin)]) -> (Vec<usize>, Vec<usize>) {
        let mut inner = self.0.inner.lock();
        let unknown = (0..transactions.len()).filter(|place| !inner.verified.has(transactions[*place].0));
        let unknown: Vec<_> = unknown.collect();
        unknown.into_iter().partition(|place| inner.verifying.insert(transactions[*place].0.id()))
    }

    /// Returns the estimated memory of the verified transactions, and of those that wait for verification, in bytes.
    pub(crate) fn memory_bytes(&self) -> (u64, u64) {
        let verified = self.0.inner.lock().verified.bytes();
        (verified as u64, self.0.arrived.lock().lanes.bytes() as u64)
    }

    /// Reacts to a measurement of the node's memory. Above the memory budget, it limits peers' gossip and shrinks the
    /// cache of verified transactions. After an overload, the cache is full of transactions that the mempool had no
    /// room for, and no commit removes those.
    pub(crate) fn apply_measurement(&self, is_above_budget: bool) {
        self.0.gossip.lock().renew(is_above_budget);
        self.0.inner.lock().verified.reduce(is_above_budget);
    }

    /// Limits the memory of each peer's transactions that wait for verification. Returns the limit that applies.
    pub(crate) fn limit_peer_queues(&self, bytes: u64) -> u64 {
        self.0.arrived.lock().resize(bytes)
    }

    /// Checks whether this peer's queue of unverified transactions has room for more.
    pub(crate) fn has_room(&self, from: NetworkKey) -> bool {
        self.0.arrived.lock().lanes.has_room(from, 1)
    }

    /// Queues a peer's transactions for verification, where compact proposals can already find them. Returns
    /// `false` if the peer's queue is full, or if all of them are gossip for which the node has no memory.
    pub(crate) fn arrived(&self, mut delivery: Delivery) -> bool {
        // A gossiped batch keeps its verdict handle even if transactions are removed from it. Without one it would
        // count as sent directly, and an invalid signature in it would ban the sender.
        if let Some(verdict) = &mut delivery.verdict {
            verdict.is_whole = self.0.gossip.lock().admit(delivery.from, &mut delivery.transactions);
            if !verdict.is_whole && delivery.transactions.is_empty() {
                return false;
            }
        }
        self.0.arrived.lock().add(delivery)
    }

    /// Returns the number of peers' transaction batches that wait for verification.
    pub(crate) fn queued_batches(&self) -> usize {
        self.0.arrived.lock().lanes.len()
    }

    /// Returns the cost of verifying the batches that wait, as a number of Ed25519 signatures.
    pub(crate) fn queued_signatures(&self) -> u64 {
        self.0.arrived.lock().lanes.work()
    }

    /// Takes the next batch of a peer's transactions to verify, from the peers in turn. Lookups still find
    /// its transactions until [`Self::checked`] is called.
    pub(crate) fn next(&self) -> Option<Delivery> {
        self.0.arrived.lock().lanes.pop().map(|(_, delivery)| delivery)
    }

    /// Removes transactions from the set that waits for verification.
    pub(crate) fn checked<'a>(&self, transactions: impl IntoIterator<Item = &'a Transaction>) {
        let mut waiting = self.0.arrived.lock();
        transactions.into_iter().for_each(|transaction| waiting.remove(transaction));
    }

    /// Drops the queued transactions of a peer that is no longer trusted.
    pub(crate) fn forget(&self, from: NetworkKey) {
        self.0.arrived.lock().forget(from);
    }

    /// Looks up transactions by their short ids, whether they are verified or not.
    pub(crate) fn find(&self, ids: &[ShortId]) -> LookupResult {
        let mut transactions: Vec<_> = {
            let inner = self.0.inner.lock();
            ids.iter().map(|id| inner.verified.get(*id).cloned()).collect()
        };
        let mut unverified = 0;
        let waiting = self.0.arrived.lock();
        for (id, found) in ids.iter().zip(&mut transactions).filter(|(_, found)| found.is_none()) {
            *found = waiting.by_id.get(id).cloned();
            unverified += usize::from(found.is_some());
        }
        LookupResult { transactions, unverified }
    }

    /// Returns the verified transactions with these ids, and the ids of those that wait for verification.
    pub(crate) fn lookup(&self, ids: &[TransactionId]) -> (Vec<Transaction>, Vec<TransactionId>) {
        let unverified = {
            let waiting = self.0.arrived.lock();
            ids.iter()
                .copied()
                .filter(|id| waiting.by_id.get(&id.short()).is_some_and(|one| one.id() == *id))
                .collect()
        };
        let inner = self.0.inner.lock();
        let verified =
            ids.iter().filter_map(|id| inner.verified.get(id.short()).filter(|one| one.id() == *id));
        (verified.cloned().collect(), unverified)
    }

    /// Removes committed transactions from the cache.
    pub(crate) fn committed(&self, transactions: &[Transaction]) {
        let mut inner = self.0.inner.lock();
        transactions.iter().for_each(|transaction| inner.verified.remove(transaction.id().short()));
    }

    /// Returns those of the transactions that are still cached as verified, which excludes committed and
    /// evicted ones.
    pub(crate) fn uncommitted(&self, transactions: Vec<Transaction>) -> Vec<Transaction> {
        let inner = self.0.inner.lock();
        transactions.into_iter().filter(|transaction| inner.verified.has(transaction)).collect()
    }

    /// Records that this node has just received a transaction that was not gossiped, so other nodes may lack
    /// it.
    pub(crate) fn note_ungossiped(&self) {
        self.0.inner.lock().ungossiped_at = Some(Instant::now());
    }

    /// Checks whether this node has received a transaction that was not gossiped within the given time.
    pub(crate) fn has_ungossiped(&self, within: Duration) -> bool {
        self.0.inner.lock().ungossiped_at.is_some_and(|at| at.elapsed() < within)
    }

    /// Keeps a proposal that this node sends in compact form.
    pub(crate) fn proposed(&self, hash: BlockHash, block: &Arc<Block>) {
        let bytes = block.transactions.iter().map(Transaction::footprint).sum::<usize>() as u64;
        let mut inner = self.0.inner.lock();
        inner.proposed.retain(|(other, ..)| *other != hash);
        if inner.proposed.len() >= PROPOSED_MAX {
            inner.proposed.pop_front();
        }
        inner.proposed.push_back((hash, Arc::clone(block), bytes));
    }

    /// Discards the oldest kept proposals up to the height `committed` that exceed `bytes_max`, and returns
    /// the memory of the remaining ones up to that height. A validator that still needs a discarded one
    /// fetches the committed block. Uncommitted proposals always stay.
    pub(crate) fn trim_proposals(&self, committed: Height, bytes_max: u64) -> u64 {
        // The copy keeps the freeing outside the lock.
        let proposed = self.0.inner.lock().proposed.clone();
        let mut kept = 0;
        let mut discarded = Vec::new();
        for (hash, _, bytes) in proposed.iter().rev().filter(|(_, block, _)| block.header.height <= committed)
        {
            if kept + bytes <= bytes_max {
                kept += bytes;
            } else {
                discarded.push(*hash);
            }
        }
        self.0.inner.lock().proposed.retain(|(hash, ..)| !discarded.contains(hash));
        kept
    }

    /// Returns the transactions at the given positions in a proposal that this node has sent or relayed in
    /// compact form. Returns `None` for any other proposal, for one that has been evicted, or if a position
    /// is out of range.
    pub(crate) fn of_proposal(&self, hash: BlockHash, places: &[u16]) -> Option<Vec<Transaction>> {
        let inner = self.0.inner.lock();
        let (_, block, _) = inner.proposed.iter().rev().find(|(proposed, ..)| *proposed == hash)?;
        places.iter().map(|place| block.transactions.get(usize::from(*place)).cloned()).collect()
    }
}

/// Returns for each transaction whether all its signatures are valid.
fn check_signatures(chain: ChainId, transactions: &[&Transaction], metrics: &Metrics) -> Vec<bool> {
    if transactions.is_empty() {
        return Vec::new();
    }
    #[cfg(test)]
    if is_injected(InjectedBug::ForgedPayments) {
        return vec![true; transactions.len()];
    }
    let began = Instant::now();
    let verdicts = verify_transactions(chain, transactions);
    metrics.stage(Stage::Verify, began);
    metrics.verify_batch.observe(transactions.len() as f64);
    metrics.verified.inc_by(transactions.iter().map(|one| one.signers().count() as u64).sum());
    verdicts
}
