//! The mempool, which holds pending transactions in one nonce-ordered queue per account.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! Blocks are shared equally among *groups*, and a group's share among the accounts that pay for its
//! transactions. A group is an organisation, or all accounts without one. A transaction's [`Claim`] names its
//! group, its payer and its cost.
//!
//! The caller has already checked each transaction's form, authorisation and signatures. The number and the
//! size of transactions are limited in total, per account, and for those that wait behind a missing nonce.
//! Committed transactions are removed at once, expired ones when their last valid height passes, and all
//! others after [`Limits::age_max_ms`]. A sender can replace a transaction by a native one with a replacement
//! marker, or an Ethereum transaction by one that offers a higher fee. The task that owns the mempool can remove
//! a transaction that has become invalid.
//!
//! A full mempool evicts the transactions that are furthest from inclusion. First come those behind a nonce
//! gap, then those of accounts whose next transaction cannot be included at present. Includable ones are taken
//! from the group that holds the most, starting with those that follow another of their account. Within each
//! class, the account that holds the most loses its last transaction. An account's next transaction is
//! therefore accepted however much others have queued behind theirs. It lacks room only if its group's share
//! is full of next transactions, or the account has used up its own share.
//!
//! - An attacker who spends nothing can only occupy unused space, because transactions that cannot execute
//!   are evicted.
//! - An attacker with many accounts can fill its group's share with their next transactions, but each must be
//!   paid for. A cheap transaction of that group still evicts a costly one, and an admin's freeze evicts any.
//!   Long transactions cannot keep short ones out of the last quarter of the mempool.
//!
//! Of a group's next transactions, those that would be selected last are evicted first. Mempools differ, so a primary
//! may have had no room for a transaction that another node holds. Such a primary is not suspected of censorship (rule
//! R38 in `docs/internals/protocol.md`): its mempool is full of includable transactions, so its blocks are full, and a
//! full block never raises suspicion. Once its blocks have room, so has its mempool, and the nodes that still hold the
//! transaction send it again.
//!
//! | file | content |
//! | --- | --- |
//! | `admission.rs` `limits.rs` | which transactions are accepted, and how many |
//! | `account_queue.rs` | the transactions of one account |
//! | `replacement.rs` | which of two transactions with one nonce is kept |
//! | `ethereum.rs` | the hashes and fees of Ethereum transactions |
//! | `claim.rs` | the cost of a transaction, and whose share pays for it |
//! | `fair_order.rs` `usage.rs` | the order of the accounts by shares, and the block space that each has received |
//! | `round_robin.rs` | the order of the accounts by the time for which they have waited |
//! | `eviction_order.rs` | how much each group and each account holds |
//! | `eviction.rs` | eviction from a full mempool |
//! | `block_selection.rs` `shared_selection.rs` | the selection of transactions for a block |
//! | `backlog.rs` | how many transactions a new one would wait for |
//! | `dropped.rs` | the transactions that recently left without being committed |
//! | `arrival_order.rs` | all transactions in order of arrival |

mod account_queue;
mod admission;
mod arrival_order;
mod backlog;
mod block_selection;
mod claim;
mod dropped;
mod ethereum;
mod eviction;
mod eviction_order;
mod fair_order;
mod limits;
mod replacement;
mod round_robin;
mod shared_selection;
#[cfg(test)]
mod tests;
mod usage;

pub use admission::Refused;
pub use backlog::Backlog;
pub use block_selection::{Eligibility, Upcoming};
pub use claim::Claim;
pub use limits::Limits;

use account_queue::{Queue, Waiting};
use arrival_order::Arrivals;
use dropped::Dropped;
use eviction_order::Shares;
use fair_order::FairOrder;
use hashbrown::{HashMap, HashSet};
use quorate_types::ids::{AccountId, Height, Nonce, TimestampMs, TransactionId};
use quorate_types::transaction::Transaction;
use round_robin::RoundRobin;
use std::collections::{BTreeSet, VecDeque};

/// The pending transactions of a node. A single task owns the mempool.
#[derive(Debug, Default)]
pub struct Mempool {
    limits: Limits,
    accounts: HashMap<AccountId, Queue>,
    ids: HashMap<TransactionId, (AccountId, Nonce)>,
    /// The ids of the Ethereum transactions, by their Keccak-256 hashes.
    ethereum_ids: HashMap<quorate_types::Word, TransactionId>,
    round_robin: RoundRobin,
    fair: FairOrder,
    shares: Shares,
    arrivals: Arrivals,
    /// The transactions whose omission does not make this node suspect the primary of censorship (R40).
    excused: HashSet<TransactionId>,
    /// The last valid height and the arrival number of each transaction that can expire.
    expiries: BTreeSet<(Height, u64)>,
    /// The transactions that this node relays, with the time of the last relay, oldest first. It may still
    /// list some that have left the mempool.
    sent: VecDeque<(TimestampMs, TransactionId)>,
    bytes: usize,
    displaced: u64,
    dropped: Dropped,
}

/// The list of relayed transactions (`sent`) is cleaned once its stale entries exceed the number of pending
/// transactions by this much.
const LEFT_MAX: usize = 1_024;
/// Maximum number of transactions that one call drops for their age. Later calls drop the rest.
const GIVEN_UP_MAX: usize = 4_096;
/// Maximum size in bytes of a transaction that counts as short for eviction. A payment has about 200 bytes.
const SHORT_BYTES_MAX: usize = 1_024;

impl Mempool {
    /// Creates an empty mempool.
    #[must_use]
    pub fn new(limits: Limits) -> Self {
        Self { limits, ..Self::default() }
    }

    /// Returns the number of pending transactions.
    #[must_use]
    pub fn len(&self) -> usize {
        self.ids.len()
    }

    /// Returns whether the mempool holds no transaction.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.ids.is_empty()
    }

    /// Returns the total size of all pending transactions, in bytes.
    #[must_use]
    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the number of transactions that wait behind a missing nonce.
    #[must_use]
    pub const fn gapped(&self) -> usize {
        self.shares.total().gapped.transactions
    }

    /// Returns the number of transactions that have been evicted to make room for others.
    #[must_use]
    pub const fn displaced(&self) -> u64 {
        self.displaced
    }

    /// Returns whether the includable transactions reach the given count or the given size in bytes.
    /// Transactions behind a missing nonce, and those that cannot be included at present, do not count.
    #[must_use]
    pub fn fills(&self, transactions: usize, bytes: usize) -> bool {
        let kept = self.shares.total().gapped + self.shares.total().deferred;
        self.len() - kept.transactions >= transactions || self.bytes - kept.bytes >= bytes
    }

    /// Returns whether the transaction is in the mempool.
    #[must_use]
    pub fn contains(&self, id: TransactionId) -> bool {
        self.ids.contains_key(&id)
    }

    /// Returns the pending transaction with this id.
    #[must_use]
    pub fn get(&self, id: TransactionId) -> Option<&Transaction> {
        let (account, nonce) = self.ids.get(&id)?;
        self.accounts.get(account)?.get(*nonce)
    }

    /// Returns the waiting transaction of an account that has the given nonce.
    #[must_use]
    pub fn with_nonce(&self, account: AccountId, nonce: Nonce) -> Option<&Transaction> {
        self.accounts.get(&account)?.get(nonce)
    }

    /// Returns the waiting transactions of an account, in ascending order of nonce.
    pub fn of_account(&self, account: AccountId) -> impl Iterator<Item = &Transaction> {
        self.accounts.get(&account).into_iter().flat_map(Queue::transactions)
    }

    /// Returns the first nonce of an account that is neither committed nor pending, if it has pending transactions. Those
    /// with higher nonces wait behind this gap.
    #[must_use]
    pub fn missing_nonce(&self, account: AccountId) -> Option<Nonce> {
        self.accounts.get(&account).map(Queue::end)
    }

    /// Returns a transaction that recently left the mempool without being committed. It may have been submitted again.
    #[must_use]
    pub fn dropped(&self, id: TransactionId) -> Option<&Transaction> {
        self.dropped.get(id)
    }

    /// Applies `change` to an account's queue, and updates the round robin, the eviction order and the flags
    /// that mark transactions without a nonce gap. A queue that becomes empty is removed.
    fn change<T>(&mut self, account: AccountId, change: impl FnOnce(&mut Queue) -> T) -> Option<T> {
        let queue = self.accounts.get_mut(&account)?;
        let ready = queue.ready();
        let end = queue.end();
        let share = queue.share();
        let changed = change(queue);
        if queue.ready() != ready {
            queue.requeue(account, false, &mut self.round_robin, &mut self.fair);
        }
        self.shares.change(account, &share, &queue.share());
        let is_ready = queue.end() > end;
        for waiting in queue.between(end.min(queue.end()), end.max(queue.end())) {
            self.arrivals.set_ready(waiting.arrival, is_ready);
        }
        if queue.is_empty() {
            self.accounts.remove(&account);
        }
        Some(changed)
    }

    /// Removes transactions that have left their account's queue from the mempool's other indexes.
    fn forget(&mut self, left: impl IntoIterator<Item = Waiting>) {
        for Waiting { transaction, arrival, .. } in left {
            self.ids.remove(&transaction.id());
            if let Some(hash) = ethereum::hash(&transaction) {
                self.ethereum_ids.remove(&hash);
            }
            if !self.excused.is_empty() {
                self.excused.remove(&transaction.id());
            }
            self.arrivals.remove(arrival);
            self.expiries.remove(&(transaction.body().valid_until, arrival));
            self.bytes -= transaction.bytes().len();
        }
    }

    /// Removes a transaction that can no longer be committed, and remembers it as dropped.
    pub fn remove(&mut self, id: TransactionId) -> Option<Transaction> {
        let (account, nonce) = *self.ids.get(&id)?;
        self.discard(account, |queue| queue.remove(nonce))
    }

    /// Removes the transaction that `take` takes from an account's queue, and remembers it as dropped.
    fn discard(
        &mut self,
        account: AccountId,
        take: impl FnOnce(&mut Queue) -> Option<Waiting>,
    ) -> Option<Transaction> {
        let waiting = self.change(account, take)??;
        let transaction = waiting.transaction.clone();
        self.forget([waiting]);
        self.dropped.remember(&transaction);
        Some(transaction)
    }

    /// Excuses a pending transaction, so that no primary is suspected of censorship for omitting it (R40).
    pub fn excuse(&mut self, id: TransactionId) {
        if self.ids.contains_key(&id) {
            self.excused.insert(id);
        }
    }

    /// Returns whether the transaction is exempt from censorship detection (see `excuse`).
    #[must_use]
    pub fn is_excused(&self, id: TransactionId) -> bool {
        self.excused.contains(&id)
    }

    /// Returns the transactions that wait behind no missing nonce, oldest first, with their arrival times.
    /// Skipping entries is cheap.
    pub fn oldest(&self) -> impl Iterator<Item = (TimestampMs, &Transaction)> {
        self.arrivals.of(true)
    }

    /// Returns up to `take` pending transactions after skipping `skip`. Ready transactions come before those
    /// behind a nonce gap, and each group is ordered oldest first.
    pub fn page(&self, skip: usize, take: usize) -> impl Iterator<Item = &Transaction> {
        // Skip within each group, because skipping on the chained iterator would visit every transaction.
        let gapped = self.arrivals.of(false).skip(skip.saturating_sub(self.len() - self.gapped()));
        self.arrivals.of(true).skip(skip).chain(gapped).take(take).map(|(_, transaction)| transaction)
    }

    /// Returns the transactions to relay to peers (R33, R38): `first` if it is pending, then the ready
    /// transactions that arrived no later than `since`, oldest first.
    ///
    /// An account's transactions are put in the order of their nonces, so a peer can use any prefix of the result.
    pub fn relayed(
        &self,
        first: Option<TransactionId>,
        since: TimestampMs,
    ) -> impl Iterator<Item = &Transaction> {
        let mut queues = HashMap::new();
        let old = self.oldest().take_while(move |(at, _)| *at <= since).filter_map(move |(_, arrived)| {
            let account = arrived.body().account;
            queues.entry(account).or_insert_with(|| self.of_account(account)).next()
        });
        let others = old.filter(move |transaction| Some(transaction.id()) != first);
        first.and_then(|id| self.get(id)).into_iter().chain(others)
    }

    /// Records that a pending transaction was relayed to peers at time `now`.
    pub fn sent(&mut self, id: TransactionId, now: TimestampMs) {
        self.sent.push_back((now, id));
        if self.sent.len() > 2 * self.ids.len() + LEFT_MAX {
            self.sent.retain(|(_, id)| self.ids.contains_key(id));
        }
    }

    /// Returns the pending transactions that were last relayed at least `age_ms` ago, oldest first, and marks them as
    /// relayed at `now`. The result stays within `transactions_max` and `bytes_max`, where each transaction counts 4
    /// extra bytes for its length prefix.
    pub fn send_again(
        &mut self,
        now: TimestampMs,
        age_ms: u64,
        transactions_max: usize,
        bytes_max: usize,
    ) -> Vec<Transaction> {
        let mut again = Vec::new();
        let mut bytes = 0;
        while let Some((at, id)) = self.sent.front().copied()
            && again.len() < transactions_max
        {
            if let Some(transaction) = self.get(id).cloned() {
                bytes += transaction.bytes().len() + 4;
                if now.0.saturating_sub(at.0) < age_ms || bytes > bytes_max {
                    break;
                }
                self.sent.push_back((now, id));
                again.push(transaction);
            }
            self.sent.pop_front();
        }
        again
    }

    /// Removes the transactions of the block committed at `height`, other transactions with the same nonces,
    /// and transactions that have expired.
    ///
    /// While any transaction is pending, `claim_of` provides the payer and cost of each committed transaction that is
    /// not in the mempool. Otherwise a sender could escape the charge for a proposed transaction, by replacing it with
    /// one that is cheap or expires at once.
    pub fn committed(
        &mut self,
        height: Height,
        transactions: &[Transaction],
        claim_of: impl Fn(&Transaction) -> Option<Claim>,
    ) {
        for transaction in transactions {
            let body = transaction.body();
            let held = self.accounts.get(&body.account).and_then(|queue| queue.claim(body.nonce)).copied();
            let is_missing = !self.is_empty() && !self.contains(transaction.id());
            let own = if is_missing { claim_of(transaction) } else { None };
            if let Some(claim) = own.or(held) {
                self.fair.charge(&claim);
            }
            let used = self.change(body.account, |queue| queue.advance(body.nonce.next()));
            let used = used.unwrap_or_default();
            for lost in used.iter().filter(|waiting| waiting.transaction.id() != transaction.id()) {
                self.dropped.remember(&lost.transaction);
            }
            self.forget(used);
        }
        while let Some((until, arrival)) = self.expiries.first().copied()
            && until <= height
        {
            self.expiries.pop_first();
            let expired = self.arrivals.get(arrival).map(Transaction::id);
            expired.and_then(|id| self.remove(id));
        }
        self.fair.end_block();
    }

    /// Removes and returns the transactions that are older than `age_max_ms`, at most 4,096 per call.
    pub fn expire(&mut self, now: TimestampMs) -> Vec<Transaction> {
        let mut given_up = Vec::new();
        while given_up.len() < GIVEN_UP_MAX
            && let Some((at, first)) = self.arrivals.first()
            && now.0.saturating_sub(at.0) >= self.limits.age_max_ms
            && let Some(first) = self.remove(first.id())
        {
            given_up.push(first);
        }
        given_up
    }
}
