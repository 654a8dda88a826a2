//! Selects the transactions for the next block, and finds the oldest transaction that it could include.

use super::Mempool;
use super::account_queue::Queue;
use quorate_types::ids::{AccountId, Height, Nonce};
use quorate_types::transaction::Transaction;

/// Maximum number of accounts that one call checks again after they were deferred because their next
/// transaction could not be included in a block. It also limits the accounts with `Chance::Excused` that
/// `upcoming` passes over.
pub(super) const AGAIN_MAX: usize = 64;
/// Number of unsuitable transactions after which block selection stops looking at further accounts.
pub(super) const PASSED_MAX: usize = 1_024;

/// Whether a pending transaction could be included in the next block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chance {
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
#[non_exhaustive]
pub struct Upcoming {
    /// Whether the next block could include any pending transaction.
    pub any: bool,
    /// The includable transaction that has been its account's next for the longest time. Censorship detection
    /// watches it, so transactions that are exempt from that detection are ignored (R38, R40).
    pub oldest: Option<Transaction>,
}

impl Mempool {
    /// Selects the transactions for the block at `height`. Accounts take turns, each contributing the
    /// transaction with its next nonce, and the account that was served longest ago goes first.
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
        admit: impl FnMut(&Transaction) -> bool,
    ) -> Vec<Transaction> {
        let mut batch =
            Batch { height, transactions_max, bytes_max, bytes: 0, passed: 0, admit, chosen: Vec::new() };
        let mut again = Vec::new();
        for account in self.turns.line().chain(self.turns.aside().take(AGAIN_MAX)) {
            if batch.is_full() || batch.passed >= PASSED_MAX {
                break;
            }
            if let Some(nonce) = next_nonce(account)
                && let Some(queue) = self.accounts.get(&account)
                && batch.take(queue, nonce)
            {
                again.push((queue, nonce.next()));
            }
        }
        while !again.is_empty() && !batch.is_full() {
            again.retain_mut(|(queue, nonce)| {
                let taken = batch.take(queue, *nonce);
                *nonce = nonce.next();
                taken
            });
        }
        batch.chosen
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
        self.turns.line().chain(self.turns.aside()).filter_map(move |account| {
            let transaction = self.accounts.get(&account)?.get(next_nonce(account)?)?;
            (is_valid_at(transaction, height) && admitted(transaction)).then_some(transaction)
        })
    }

    /// Finds the first transaction of [`Self::includable`] that is not excused (exempt from censorship
    /// detection), and reorders the accounts on the way.
    ///
    /// An account whose next transaction cannot be included is deferred, so that it delays no other. Each
    /// call checks some deferred accounts again, and returns them to the round robin if their transaction has
    /// become includable. An account for whose transaction `chance` returns `Excused` moves to the back, and
    /// the search ends after 64 of those. The cost therefore depends on the changes since the last call, and
    /// not on the size of the mempool.
    pub fn upcoming(
        &mut self,
        height: Height,
        mut next_nonce: impl FnMut(AccountId) -> Option<Nonce>,
        mut chance: impl FnMut(&Transaction) -> Chance,
    ) -> Upcoming {
        let mut next = |pool: &Self, account: AccountId| {
            let transaction = pool.accounts.get(&account)?.get(next_nonce(account)?)?;
            let chance = if is_valid_at(transaction, height) { chance(transaction) } else { Chance::None };
            (chance != Chance::None).then(|| (transaction.clone(), chance))
        };
        let again: Vec<_> = self.turns.aside().take(AGAIN_MAX).collect();
        for account in again {
            let aside = next(self, account).is_none();
            self.stand(account, aside);
        }
        let (mut found, mut refused, mut excused) = (Upcoming::default(), Vec::new(), Vec::new());
        for account in self.turns.line() {
            let Some((transaction, chance)) = next(self, account) else {
                refused.push(account);
                continue;
            };
            found.any = true;
            if chance == Chance::Excused {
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
        excused.into_iter().for_each(|account| self.stand(account, false));
        found
    }

    /// Defers these accounts, because their next transactions cannot be included in a block at present.
    pub fn defer(&mut self, accounts: &[AccountId]) {
        for account in accounts {
            self.stand(*account, true);
        }
    }

    /// Moves an account to the back of the round robin for block selection, or of the deferred accounts
    /// (whose next transaction cannot be included at present) if `aside` is set.
    fn stand(&mut self, account: AccountId, aside: bool) {
        let Some(queue) = self.accounts.get_mut(&account) else { return };
        let Some(place) = queue.place else { return };
        let share = queue.share();
        self.turns.leave(place);
        queue.place = Some(match aside {
            true => self.turns.step_aside(account),
            false => self.turns.queue_up(account, queue.next_bytes()),
        });
        self.shares.change(account, &share, &queue.share());
    }
}

fn is_valid_at(transaction: &Transaction, height: Height) -> bool {
    let valid_until = transaction.body().valid_until;
    valid_until == Height::ZERO || valid_until >= height
}

/// The transactions selected for a block so far, and the block's limits.
struct Batch<A> {
    height: Height,
    transactions_max: usize,
    bytes_max: usize,
    bytes: usize,
    /// Number of transactions that were examined but not selected.
    passed: usize,
    admit: A,
    chosen: Vec<Transaction>,
}

impl<A: FnMut(&Transaction) -> bool> Batch<A> {
    const fn is_full(&self) -> bool {
        self.chosen.len() >= self.transactions_max || self.bytes >= self.bytes_max
    }

    /// Selects the queue's transaction with this nonce if it exists, is valid and fits. Returns whether it
    /// did.
    fn take(&mut self, queue: &Queue, nonce: Nonce) -> bool {
        let Some(transaction) = queue.get(nonce) else { return false };
        let bytes = self.bytes + transaction.bytes().len();
        let fits = self.chosen.len() < self.transactions_max && bytes <= self.bytes_max;
        if !fits || !is_valid_at(transaction, self.height) || !(self.admit)(transaction) {
            self.passed += 1;
            return false;
        }
        self.bytes = bytes;
        self.chosen.push(transaction.clone());
        true
    }
}
