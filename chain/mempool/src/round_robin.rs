//! The round robin over the accounts that have a pending transaction with their next nonce.

use super::SHORT_BYTES_MAX;
use quorate_types::ids::AccountId;
use std::collections::BTreeMap;

/// An account's position, either in the round robin for block selection or among the deferred accounts, whose
/// next transaction cannot be included at present.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// The account is in the round robin. As far as the mempool knows, its next transaction can be included.
    Line(u64),
    /// The account is deferred, because its next transaction cannot be included in a block at present.
    Deferred(i64),
}

/// The order in which accounts contribute transactions to blocks. A new account, or one that has just
/// contributed, goes to the back.
#[derive(Debug, Default)]
pub(super) struct RoundRobin {
    line: BTreeMap<u64, AccountId>,
    /// The accounts whose next transaction cannot be included in a block at present, starting with the one
    /// that was checked longest ago. Those whose transaction has been replaced since then have negative keys.
    deferred: BTreeMap<i64, AccountId>,
    /// The accounts in the round robin whose next transaction exceeds `SHORT_BYTES_MAX`, with its size in
    /// bytes.
    long: BTreeMap<u64, (AccountId, usize)>,
    long_bytes: usize,
    next: u64,
}

impl RoundRobin {
    fn next(&mut self) -> u64 {
        self.next += 1;
        self.next
    }

    /// Appends an account to the round robin for block selection. `bytes` is the size of its next
    /// transaction.
    pub(super) fn push_back(&mut self, account: AccountId, bytes: usize) -> Place {
        let place = self.next();
        self.line.insert(place, account);
        if bytes > SHORT_BYTES_MAX {
            self.long.insert(place, (account, bytes));
            self.long_bytes += bytes;
        }
        Place::Line(place)
    }

    pub(super) fn defer(&mut self, account: AccountId) -> Place {
        let place = self.next() as i64;
        self.deferred.insert(place, account);
        Place::Deferred(place)
    }

    /// Defers an account whose next transaction has been replaced. It is checked again before most others.
    pub(super) fn defer_first(&mut self, account: AccountId) -> Place {
        let place = i64::MIN + self.next() as i64;
        self.deferred.insert(place, account);
        Place::Deferred(place)
    }

    pub(super) fn leave(&mut self, place: Place) {
        match place {
            Place::Line(place) => {
                self.line.remove(&place);
                if let Some((_, bytes)) = self.long.remove(&place) {
                    self.long_bytes -= bytes;
                }
            }
            Place::Deferred(place) => drop(self.deferred.remove(&place)),
        }
    }

    pub(super) fn order(&self) -> impl Iterator<Item = AccountId> {
        self.line.values().copied()
    }

    /// Returns the deferred accounts in the order in which they are checked again. Those with an unchecked replacement
    /// alternate with the others, so that neither kind can keep the other waiting.
    pub(super) fn deferred(&self) -> impl Iterator<Item = AccountId> {
        let mut due = self.deferred.range(..0);
        let mut other = self.deferred.range(0..);
        std::iter::from_fn(move || {
            let (_, account) = due.next().or_else(|| other.next())?;
            std::mem::swap(&mut due, &mut other);
            Some(*account)
        })
    }

    /// Returns the total size of the accounts' next transactions in the round robin that exceed
    /// `SHORT_BYTES_MAX`, in bytes.
    pub(super) const fn long_bytes(&self) -> usize {
        self.long_bytes
    }

    /// Returns the account that most recently joined the round robin with a long transaction, which is one above
    /// `SHORT_BYTES_MAX`. A full mempool may evict that one to make room for a short transaction.
    pub(super) fn last_long(&self) -> Option<AccountId> {
        self.long.last_key_value().map(|(_, (account, _))| *account)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replacements_take_only_every_second_check_of_a_deferred_account() {
        let mut round_robin = RoundRobin::default();
        for byte in 0..5 {
            let step = if byte < 2 { RoundRobin::defer } else { RoundRobin::defer_first };
            step(&mut round_robin, AccountId([byte; 32]));
        }
        assert_eq!(round_robin.deferred().map(|account| account.0[0]).collect::<Vec<_>>(), [2, 0, 3, 1, 4]);
    }
}
