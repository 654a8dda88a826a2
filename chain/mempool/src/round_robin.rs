//! Whose turn it is: the accounts that have a transaction with their next nonce.

use super::SHORT_BYTES_MAX;
use quorate_types::ids::AccountId;
use std::collections::BTreeMap;

/// Where an account stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// Its next transaction can be in a block, as far as the pool knows.
    Line(u64),
    /// It was found that it can't be in one now.
    Aside(u64),
}

/// Who has just been served, or is new, is the last in line.
#[derive(Debug, Default)]
pub(super) struct Turns {
    line: BTreeMap<u64, AccountId>,
    /// Who has not been looked at for longest is the first.
    aside: BTreeMap<u64, AccountId>,
    /// Those in line whose next transaction is not short, and its bytes.
    long: BTreeMap<u64, (AccountId, usize)>,
    long_bytes: usize,
    next: u64,
}

impl Turns {
    fn next(&mut self) -> u64 {
        self.next += 1;
        self.next
    }

    /// To the end of the line, with a next transaction of so many bytes.
    pub(super) fn queue_up(&mut self, account: AccountId, bytes: usize) -> Place {
        let place = self.next();
        self.line.insert(place, account);
        if bytes > SHORT_BYTES_MAX {
            self.long.insert(place, (account, bytes));
            self.long_bytes += bytes;
        }
        Place::Line(place)
    }

    pub(super) fn step_aside(&mut self, account: AccountId) -> Place {
        let place = self.next();
        self.aside.insert(place, account);
        Place::Aside(place)
    }

    pub(super) fn leave(&mut self, place: Place) {
        match place {
            Place::Line(place) => {
                self.line.remove(&place);
                if let Some((_, bytes)) = self.long.remove(&place) {
                    self.long_bytes -= bytes;
                }
            }
            Place::Aside(place) => drop(self.aside.remove(&place)),
        }
    }

    pub(super) fn line(&self) -> impl Iterator<Item = AccountId> {
        self.line.values().copied()
    }

    pub(super) fn aside(&self) -> impl Iterator<Item = AccountId> {
        self.aside.values().copied()
    }

    /// Bytes of what is next in line and not short.
    pub(super) const fn long_bytes(&self) -> usize {
        self.long_bytes
    }

    /// Of those, who came last.
    pub(super) fn last_long(&self) -> Option<AccountId> {
        self.long.last_key_value().map(|(_, (account, _))| *account)
    }
}
