//! What comes next of the pool, and what a block gets.

use super::Mempool;
use super::account_queue::Queue;
use quorate_types::ids::{AccountId, Height, Nonce};
use quorate_types::transaction::Transaction;

/// Accounts that stand aside and are looked at again each time.
pub(super) const AGAIN_MAX: usize = 64;
/// Accounts in line whose next transaction is looked at in vain before a block does without the rest.
pub(super) const PASSED_MAX: usize = 1_024;

/// Whether a waiting transaction could be in the next block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chance {
    /// It could not.
    None,
    /// It could, and need not: no primary is suspected for it now.
    Excused,
    /// It could.
    Due,
}

/// What of the pool the next block could hold.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Upcoming {
    /// Whether there is anything.
    pub any: bool,
    /// What has been its account's next for longest, beside the excused (R38, R40).
    pub oldest: Option<Transaction>,
}

impl Mempool {
    /// Transactions for the block at `height`, one an account in turn, each with its account's next nonce; the account
    /// that was served longest ago is the first. `next_nonce` reads an account's next nonce at the parent's state; `admit` is
    /// asked of each that fits, in order, and what it refuses takes no place. What it
    /// costs grows with the block, not with the pool, unless most of the pool is in blocks in flight.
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

    /// Waiting transactions that could come first of their accounts in a block at `height` on the state whose nonces
    /// `next_nonce` reads, and that `admitted` lets in there; the one that has been its account's next for longest is
    /// the first.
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

    /// The first of [`Self::includable`]. Accounts whose next transaction could not be in that block stand aside from
    /// now on, where it keeps nobody out; some of those who do are looked at again each time, and back in line if theirs
    /// could. Who has an excused one goes to the end of the line. So what this costs follows from what has come and changed,
    /// not from the pool.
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

    /// These accounts stand aside: what they have next can't be in a block now.
    pub fn defer(&mut self, accounts: &[AccountId]) {
        for account in accounts {
            self.stand(*account, true);
        }
    }

    /// To the end of the line, or of those who stand aside.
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

/// What is chosen for a block.
struct Batch<A> {
    height: Height,
    transactions_max: usize,
    bytes_max: usize,
    bytes: usize,
    /// Transactions that did not get in.
    passed: usize,
    admit: A,
    chosen: Vec<Transaction>,
}

impl<A: FnMut(&Transaction) -> bool> Batch<A> {
    const fn is_full(&self) -> bool {
        self.chosen.len() >= self.transactions_max || self.bytes >= self.bytes_max
    }

    /// Whether the transaction of a queue with this nonce is there, valid, and fits.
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
