//! Transactions that wait for a block: a queue of consecutive nonces an account, fair across accounts.
//!
//! What comes in has been checked (form, authority, signatures). The pool is bounded in transactions and bytes, of all,
//! of one account, and of those that wait for a nonce that is missing. Committed transactions leave at once, expired ones
//! when their height passes, all others after [`Limits::age_max_ms`]. The mempool never replaces a waiting transaction:
//! there are no fees by which to choose, and another validator may hold the first one. Its owner can remove one that has
//! become invalid.
//!
//! A full pool makes room for what is closer to a block. The first to go is what waits behind a gap, then what can't be in
//! a block now and what follows it, then what follows others of its account; of each, the last one of whoever has most. So
//! an account's next transaction gets in whatever others have queued up, and once in it stays:
//!
//! - Who spends nothing holds what nobody else wants: none of it can be executed, and all of it gives way.
//! - Who has many accounts holds their next transactions. Those are executed in turn, and he pays for each. A quarter
//!   of the pool is out of reach of long ones: short ones displace the long one that came last.
//!
//! What has waited longest to be its account's next therefore leaves no pool but by a block (R38). Pools differ: what one
//! node holds, another may have had no room for. That keeps no primary from including it: a pool that refuses a next
//! transaction is full of others that blocks can hold, so its blocks are full, and no primary is suspected for a full
//! block. Once they are not, there is room in the pool as well, and whoever still waits for the transaction sends it
//! again.
//!
//! | file | what |
//! | --- | --- |
//! | `admission.rs` `limits.rs` | which transactions are accepted, and how many |
//! | `account_queue.rs` | the transactions of one account |
//! | `round_robin.rs` | the accounts that have one with their next nonce, in turn |
//! | `eviction_order.rs` | how much each has beside that |
//! | `eviction.rs` | who gives way to whom |
//! | `block_selection.rs` | what comes next, and what a block gets |
//! | `dropped.rs` | the transactions that recently left without being committed |
//! | `arrival_order.rs` | all of them in the order in which they came |

mod account_queue;
mod admission;
mod arrival_order;
mod block_selection;
mod dropped;
mod eviction;
mod eviction_order;
mod limits;
mod round_robin;
#[cfg(test)]
mod tests;

pub use admission::Refused;
pub use block_selection::{Chance, Upcoming};
pub use limits::Limits;

use account_queue::{Queue, Waiting};
use arrival_order::Arrivals;
use dropped::Dropped;
use eviction_order::Shares;
use hashbrown::{HashMap, HashSet};
use quorate_types::ids::{AccountId, Height, Nonce, TimestampMs, TransactionId};
use quorate_types::transaction::Transaction;
use round_robin::Turns;
use std::collections::{BTreeSet, VecDeque};

/// Waiting transactions. Owned by one task.
#[derive(Debug)]
pub struct Mempool {
    limits: Limits,
    accounts: HashMap<AccountId, Queue>,
    ids: HashMap<TransactionId, (AccountId, Nonce)>,
    turns: Turns,
    shares: Shares,
    arrivals: Arrivals,
    /// Those that no primary is suspected for (R40).
    excused: HashSet<TransactionId>,
    /// Arrivals by the last height at which they may execute.
    expiries: BTreeSet<(Height, u64)>,
    /// Those that this node passes on, and when it did last: the one of longest ago first; with some that have left.
    sent: VecDeque<(TimestampMs, TransactionId)>,
    bytes: usize,
    displaced: u64,
    dropped: Dropped,
}

/// What was passed on and has left is kept up to so many, beside as many as wait.
const LEFT_MAX: usize = 1_024;
/// Transactions that are given up at once for their age; the others a little later.
const GIVEN_UP_MAX: usize = 4_096;
/// Bytes of a transaction that is short. A payment has two hundred.
const SHORT_BYTES_MAX: usize = 1_024;

impl Mempool {
    /// An empty pool.
    #[must_use]
    pub fn new(limits: Limits) -> Self {
        Self {
            limits,
            accounts: HashMap::new(),
            ids: HashMap::new(),
            turns: Turns::default(),
            shares: Shares::default(),
            arrivals: Arrivals::default(),
            excused: HashSet::new(),
            expiries: BTreeSet::new(),
            sent: VecDeque::new(),
            bytes: 0,
            displaced: 0,
            dropped: Dropped::default(),
        }
    }

    /// How many transactions wait.
    #[must_use]
    pub fn len(&self) -> usize {
        self.ids.len()
    }

    /// Whether none waits.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.ids.is_empty()
    }

    /// Bytes of all waiting transactions.
    #[must_use]
    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    /// How many wait for a nonce that is missing.
    #[must_use]
    pub const fn gapped(&self) -> usize {
        self.shares.total().gapped.transactions
    }

    /// How many have given way to others so far.
    #[must_use]
    pub const fn displaced(&self) -> u64 {
        self.displaced
    }

    /// Whether what nothing keeps from a block comes to so many transactions, or so many bytes.
    #[must_use]
    pub fn fills(&self, transactions: usize, bytes: usize) -> bool {
        let kept = self.shares.total().gapped + self.shares.total().aside;
        self.len() - kept.transactions >= transactions || self.bytes - kept.bytes >= bytes
    }

    /// Whether a transaction waits.
    #[must_use]
    pub fn contains(&self, id: TransactionId) -> bool {
        self.ids.contains_key(&id)
    }

    /// A waiting transaction.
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

    /// Returns a transaction that recently left the mempool without being committed. It may have been submitted again.
    #[must_use]
    pub fn dropped(&self, id: TransactionId) -> Option<&Transaction> {
        self.dropped.get(id)
    }

    /// Changes an account's queue, and all that follows from it; one that becomes empty goes.
    fn change<T>(&mut self, account: AccountId, change: impl FnOnce(&mut Queue) -> T) -> Option<T> {
        let queue = self.accounts.get_mut(&account)?;
        let (ready, end, share) = (queue.ready(), queue.end(), queue.share());
        let changed = change(queue);
        if queue.ready() != ready {
            if let Some(place) = queue.place.take() {
                self.turns.leave(place);
            }
            queue.place = queue.ready().map(|_| self.turns.queue_up(account, queue.next_bytes()));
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

    /// These have left their queue.
    fn forget(&mut self, left: impl IntoIterator<Item = Waiting>) {
        for Waiting { transaction, arrival } in left {
            self.ids.remove(&transaction.id());
            self.excused.remove(&transaction.id());
            self.arrivals.remove(arrival);
            self.expiries.remove(&(transaction.body().valid_until, arrival));
            self.bytes -= transaction.bytes().len();
        }
    }

    /// Takes one out that can be committed no more.
    pub fn remove(&mut self, id: TransactionId) -> Option<Transaction> {
        let (account, nonce) = *self.ids.get(&id)?;
        let waiting = self.change(account, |queue| queue.remove(nonce))??;
        let transaction = waiting.transaction.clone();
        self.forget([waiting]);
        self.dropped.remember(&transaction);
        Some(transaction)
    }

    /// No primary is suspected for this one any more, as long as it waits (R40).
    pub fn excuse(&mut self, id: TransactionId) {
        if self.ids.contains_key(&id) {
            self.excused.insert(id);
        }
    }

    /// Whether it was excused.
    #[must_use]
    pub fn is_excused(&self, id: TransactionId) -> bool {
        self.excused.contains(&id)
    }

    /// Waiting transactions that nothing before them is missing for, the oldest first. Skipping some costs next to nothing.
    pub fn oldest(&self) -> impl Iterator<Item = (TimestampMs, &Transaction)> {
        self.arrivals.of(true)
    }

    /// So many of all that wait, after so many others: the oldest first, and behind them those that something is missing
    /// for.
    pub fn page(&self, skip: usize, take: usize) -> impl Iterator<Item = &Transaction> {
        // Each kind is passed over by itself: together they would be looked at one by one.
        let gapped = self.arrivals.of(false).skip(skip.saturating_sub(self.len() - self.gapped()));
        self.arrivals.of(true).skip(skip).chain(gapped).take(take).map(|(_, transaction)| transaction)
    }

    /// What to tell others of (R33, R38): this one first, if it waits, then the oldest of those that came no later than
    /// this.
    pub fn relayed(
        &self,
        first: Option<TransactionId>,
        since: TimestampMs,
    ) -> impl Iterator<Item = &Transaction> {
        let old = self.oldest().take_while(move |(at, _)| *at <= since).map(|(_, transaction)| transaction);
        let others = old.filter(move |transaction| Some(transaction.id()) != first);
        first.and_then(|id| self.get(id)).into_iter().chain(others)
    }

    /// A waiting transaction was passed on to others.
    pub fn sent(&mut self, id: TransactionId, now: TimestampMs) {
        self.sent.push_back((now, id));
        if self.sent.len() > 2 * self.ids.len() + LEFT_MAX {
            self.sent.retain(|(_, id)| self.ids.contains_key(id));
        }
    }

    /// What still waits of those that were passed on so long ago and not since, the one of longest ago first, up to
    /// so many and so many bytes with four more for each; from now on they count as passed on just now.
    pub fn send_again(
        &mut self,
        now: TimestampMs,
        age_ms: u64,
        transactions_max: usize,
        bytes_max: usize,
    ) -> Vec<Transaction> {
        let (mut again, mut bytes) = (Vec::new(), 0);
        while let Some((at, id)) = self.sent.front().copied()
            && again.len() < transactions_max
        {
            let waiting = self.get(id).cloned();
            if let Some(transaction) = waiting {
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

    /// Takes out what a committed block at `height` has used or made impossible: its transactions, others
    /// with the same nonces, and what has expired.
    pub fn committed(&mut self, height: Height, transactions: &[Transaction]) {
        for transaction in transactions {
            let body = transaction.body();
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
    }

    /// Gives up what has waited too long, some thousand at a time; gives it back.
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
