//! Selects the transactions for the next block, and finds the oldest transaction that it could include.
//!
//! Selection first gives each *group* (an organisation, or all accounts without one) an equal share of the block, and
//! then serves the accounts in a round robin. An account is *deferred* while its next transaction cannot be included.
//! Numbers such as R38 are rules in `docs/internals/protocol.md`.

use super::Mempool;
use super::account_queue::Queue;
use super::claim::BLOCK;
use hashbrown::HashMap;
use quorate_types::ids::{AccountId, Height, Nonce, TimestampMs};
use quorate_types::transaction::Transaction;

/// Maximum number of accounts that one call checks again after they were deferred because their next
/// transaction could not be included in a block. It also limits the accounts with `Eligibility::Excused` that
/// `upcoming` passes over.
pub(super) const AGAIN_MAX: usize = 64;
/// Maximum number of deferred accounts among which one call looks for an overdue transaction.
pub(super) const DEFERRED_MAX: usize = 4_096;
/// Number of unsuitable transactions after which block selection stops looking at further accounts.
pub(super) const PASSED_MAX: usize = 1_024;
/// The interval in blocks at which the longest-waiting account goes first, whatever its share is. A stream of
/// small transactions could otherwise keep out one that needs a whole block.
pub(super) const OLDEST_FIRST_EVERY: u64 = 16;

/// Whether a pending transaction could be included in the next block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Eligibility {
    /// The next block cannot include the transaction.
    None,
    /// The next block could include the transaction, but the primary is not suspected of censorship for
    /// omitting it.
    Excused,
    /// The next block could include the transaction, and the primary is expected to include it.
    Due,
}

/// A summary of the pending transactions that the next block could include.
#[derive(Clone, Debug, Default)]
pub struct Upcoming {
    /// Whether the next block could include any pending transaction.
    pub any: bool,
    /// The includable transaction that has been its account's next for the longest time. Censorship detection
    /// watches it, so transactions that are exempt from that detection are ignored (R38, R40).
    pub oldest: Option<Transaction>,
}

impl Mempool {
    /// Selects the transactions for the block at `height`.
    ///
    /// Transactions with a [`Claim`](crate::Claim) are selected by shares. Accounts then take turns to fill
    /// the remaining space, starting with the one that was served longest ago. A block therefore never
    /// has room for the longest-waiting transaction without including it (R38).
    ///
    /// `next_nonce` reads an account's next nonce in the parent block's state. `admit` is called in order for
    /// each transaction that fits, and one that it rejects uses no space. The cost grows with the size of the
    /// block and not of the mempool, unless most of the mempool is already in uncommitted blocks.
    pub fn batch(
        &self,
        height: Height,
        transactions_max: usize,
        bytes_max: usize,
        mut next_nonce: impl FnMut(AccountId) -> Option<Nonce>,
        mut admit: impl FnMut(&Transaction) -> bool,
    ) -> Vec<Transaction> {
        let mut batch = Batch {
            height,
            transactions_max,
            bytes_max,
            bytes: 0,
            read_nonce: &mut next_nonce,
            nonces: HashMap::new(),
            passed: 0,
            admit: &mut admit,
            chosen: Vec::new(),
        };
        if !self.fair.groups.is_empty() {
            if height.0.is_multiple_of(OLDEST_FIRST_EVERY) || self.is_oldest_crowded_out() {
                self.select_in_turn(&mut batch, 1);
            }
            self.select_by_shares(&mut batch);
        }
        let mut again = self.select_in_turn(&mut batch, usize::MAX);
        while !again.is_empty() && !batch.is_full() {
            again.retain(|(account, queue)| batch.take_next(*account, queue));
        }
        batch.chosen
    }

    /// Returns whether a few smaller transactions may be keeping out the longest-waiting one, although its
    /// group has not exceeded its share. Blocks would then stay mostly empty.
    fn is_oldest_crowded_out(&self) -> bool {
        let oldest = self.round_robin.order().next().and_then(|account| self.accounts.get(&account));
        let claim = oldest.and_then(|queue| queue.claim(queue.ready()?));
        // `had_room` means that the last committed block was less than half full. `BLOCK` is the cost of a whole block.
        self.fair.had_room
            && claim.is_some_and(|claim| claim.cost > BLOCK / 2 && !self.fair.usage.is_ahead(claim.group))
    }

    /// Adds one transaction each of up to `count` accounts to a batch, in the order of the round robin, and
    /// returns those accounts.
    fn select_in_turn(&self, batch: &mut Batch<'_>, count: usize) -> Vec<(AccountId, &Queue)> {
        let mut served = Vec::new();
        let passed_before = batch.passed;
        for account in self.round_robin.order().chain(self.round_robin.deferred().take(AGAIN_MAX)) {
            if served.len() == count || batch.is_full() || batch.passed - passed_before >= PASSED_MAX {
                break;
            }
            if let Some(queue) = self.accounts.get(&account)
                && batch.take_next(account, queue)
            {
                served.push((account, queue));
            }
        }
        served
    }

    /// Returns each account's next transaction, if it is still valid at `height` and `admitted` accepts it.
    /// `next_nonce` reads the accounts' nonces in the parent state. The transaction that has been its
    /// account's next for the longest time comes first.
    pub fn includable(
        &self,
        height: Height,
        mut next_nonce: impl FnMut(AccountId) -> Option<Nonce>,
        mut admitted: impl FnMut(&Transaction) -> bool,
    ) -> impl Iterator<Item = &Transaction> {
        self.round_robin.order().chain(self.round_robin.deferred()).filter_map(move |account| {
            let transaction = self.accounts.get(&account)?.get(next_nonce(account)?)?;
            (is_valid_at(transaction, height) && admitted(transaction)).then_some(transaction)
        })
    }

    /// Finds an account's next transaction that arrived no later than `since`, is not excused, and that `admitted` accepts.
    ///
    /// It looks at no more than 4,096 deferred accounts, so that invalid transactions cannot make the search expensive (R41).
    pub fn overdue(
        &self,
        since: TimestampMs,
        mut admitted: impl FnMut(&Transaction) -> bool,
    ) -> Option<&Transaction> {
        self.arrivals.first().filter(|(at, _)| *at <= since)?;
        self.round_robin.order().chain(self.round_robin.deferred().take(DEFERRED_MAX)).find_map(|account| {
            let next = self.accounts.get(&account)?.next()?;
            let is_old = self.arrivals.time(next.arrival)? <= since;
            let transaction = &next.transaction;
            (is_old && !self.is_excused(transaction.id()) && admitted(transaction)).then_some(transaction)
        })
    }

    /// Finds the first transaction of [`Self::includable`] that is not excused (exempt from censorship
    /// detection), and reorders the accounts on the way.
    ///
    /// An account whose next transaction cannot be included is deferred, so that it delays no other. Each
    /// call checks some deferred accounts again, and returns them to the round robin if their transaction has
    /// become includable. An account for whose transaction `eligibility` returns `Excused` moves to the back, and
    /// the search ends after 64 of those. The cost therefore depends on the changes since the last call, and
    /// not on the size of the mempool.
    pub fn upcoming(
        &mut self,
        height: Height,
        mut next_nonce: impl FnMut(AccountId) -> Option<Nonce>,
        mut eligibility: impl FnMut(&Transaction) -> Eligibility,
    ) -> Upcoming {
        let mut next = |mempool: &Self, account: AccountId| {
            let transaction = mempool.accounts.get(&account)?.get(next_nonce(account)?)?;
            let eligibility =
                if is_valid_at(transaction, height) { eligibility(transaction) } else { Eligibility::None };
            (eligibility != Eligibility::None).then(|| (transaction.clone(), eligibility))
        };
        let again: Vec<_> = self.round_robin.deferred().take(AGAIN_MAX).collect();
        for account in again {
            let deferred = next(self, account).is_none();
            self.move_to_back(account, deferred);
        }
        let mut found = Upcoming::default();
        let mut refused = Vec::new();
        let mut excused = Vec::new();
        for account in self.round_robin.order() {
            let Some((transaction, eligibility)) = next(self, account) else {
                refused.push(account);
                continue;
            };
            found.any = true;
            if eligibility == Eligibility::Excused {
                excused.push(account);
                if excused.len() >= AGAIN_MAX {
                    break;
                }
            } else if !self.is_excused(transaction.id()) {
                found.oldest = Some(transaction);
                break;
            }
        }
        self.defer(&refused);
        excused.into_iter().for_each(|account| self.move_to_back(account, false));
        found
    }

    /// Defers these accounts, because their next transactions cannot be included in a block at present.
    pub fn defer(&mut self, accounts: &[AccountId]) {
        for account in accounts {
            self.move_to_back(*account, true);
        }
    }

    /// Moves an account to the back of the round robin for block selection, or of the deferred accounts
    /// (whose next transaction cannot be included at present) if `deferred` is set.
    fn move_to_back(&mut self, account: AccountId, deferred: bool) {
        let Some(queue) = self.accounts.get_mut(&account) else { return };
        let share = queue.share();
        queue.requeue(account, deferred, &mut self.round_robin, &mut self.fair);
        self.shares.change(account, &share, &queue.share());
    }
}

fn is_valid_at(transaction: &Transaction, height: Height) -> bool {
    let valid_until = transaction.body().valid_until;
    valid_until == Height::ZERO || valid_until >= height
}

/// The transactions selected for a block so far, and the block's limits.
pub(super) struct Batch<'a> {
    height: Height,
    transactions_max: usize,
    bytes_max: usize,
    bytes: usize,
    read_nonce: &'a mut dyn FnMut(AccountId) -> Option<Nonce>,
    /// The next nonces after the selected transactions, of the accounts that have been examined.
    nonces: HashMap<AccountId, Option<Nonce>>,
    /// Number of transactions that were examined but not selected.
    passed: usize,
    admit: &'a mut dyn FnMut(&Transaction) -> bool,
    chosen: Vec<Transaction>,
}

impl Batch<'_> {
    pub(super) const fn is_full(&self) -> bool {
        self.chosen.len() >= self.transactions_max || self.bytes >= self.bytes_max
    }

    /// Returns the nonce that the account's next transaction in this block must have.
    pub(super) fn next_nonce(&mut self, account: AccountId) -> Option<Nonce> {
        *self.nonces.entry(account).or_insert_with(|| (self.read_nonce)(account))
    }

    /// Selects the account's next transaction if it exists, is valid and fits. Returns whether it did.
    pub(super) fn take_next(&mut self, account: AccountId, queue: &Queue) -> bool {
        let Some(transaction) = self.next_nonce(account).and_then(|nonce| queue.get(nonce)) else {
            return false;
        };
        let bytes = self.bytes + transaction.bytes().len();
        let fits = self.chosen.len() < self.transactions_max && bytes <= self.bytes_max;
        if !fits || !is_valid_at(transaction, self.height) || !(self.admit)(transaction) {
            self.passed += 1;
            return false;
        }
        self.bytes = bytes;
        self.nonces.insert(account, Some(transaction.body().nonce.next()));
        self.chosen.push(transaction.clone());
        true
    }
}
