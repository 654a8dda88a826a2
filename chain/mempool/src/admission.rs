//! Accepts a transaction into the mempool, or rejects it as a duplicate, for its nonce, or for lack of room.

use crate::Mempool;
use crate::account_queue::{Queue, Waiting};
use crate::claim::Claim;
use crate::eviction::Victims;
use crate::limits::Limits;
use crate::replacement::outranks;
use crate::round_robin::Place;
use quorate_types::ids::{AccountId, Height, Nonce, TimestampMs};
use quorate_types::rejection::Rejection;
use quorate_types::transaction::Transaction;

/// The reason why the mempool rejects a transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// The transaction is already in the mempool, possibly with more or fewer signatures.
    #[error("the transaction is already in the mempool")]
    Duplicate,
    /// The mempool holds another transaction of the same account with this nonce.
    #[error(
        "the mempool already has another transaction from this account with nonce {0}, and this one does \
         not replace it"
    )]
    NonceTaken(Nonce),
    /// The nonce has been used, or is too far ahead.
    #[error(
        "the transaction has nonce {found}, but the mempool accepts only {ahead_max} nonces, starting at \
         the account's next nonce {expected}"
    )]
    Nonce {
        /// The account's next nonce.
        expected: Nonce,
        /// The nonce of the rejected transaction.
        found: Nonce,
        /// The number of nonces that the mempool accepts, starting at `expected`.
        ahead_max: usize,
    },
    /// An earlier nonce of the account is missing, and there is no room for another transaction that waits
    /// behind a gap.
    #[error(
        "the mempool has no room for nonce {found} while the account's nonce {missing} is missing. Send \
         that transaction first"
    )]
    Gapped {
        /// The account's first missing nonce.
        missing: Nonce,
        /// The nonce of the rejected transaction.
        found: Nonce,
    },
    /// The mempool is full, or the account or its organisation has used up its share of it.
    #[error(
        "the mempool is full or the network is overloaded. Try again after more blocks have been committed"
    )]
    Full,
}

impl From<Refused> for Rejection {
    fn from(refused: Refused) -> Self {
        match refused {
            Refused::Duplicate => Self::Duplicate,
            Refused::NonceTaken(nonce) => Self::NonceTaken(nonce),
            Refused::Nonce { expected, found, .. } => Self::WrongNonce { expected, found },
            Refused::Gapped { missing, found } => Self::WrongNonce { expected: missing, found },
            Refused::Full => Self::PoolFull,
        }
    }
}

/// The place that the mempool has found for a transaction.
struct Placement {
    /// Whether an earlier nonce of the account is missing.
    gapped: bool,
    /// The bytes by which the transaction is longer than the one that it replaces, or else its length.
    growth: usize,
    /// The transactions that may be evicted, or `None` for a replacement that fits as it is.
    victims: Option<Victims>,
}

impl Limits {
    /// Checks that the nonce `found` is in the accepted range, which starts at the account's next nonce
    /// `expected`.
    ///
    /// # Errors
    /// Fails if the nonce is already used, or is too far ahead.
    pub const fn check_nonce(&self, expected: Nonce, found: Nonce) -> Result<(), Refused> {
        let ahead_max = self.per_account_max;
        match found.0.checked_sub(expected.0) {
            Some(ahead) if ahead < ahead_max as u64 => Ok(()),
            _ => Err(Refused::Nonce { expected, found, ahead_max }),
        }
    }
}

impl Mempool {
    /// Adds a validated transaction, and returns the transactions that were evicted to make room for it.
    /// `next` is the account's next nonce in the last committed state. A transaction for which
    /// [`Self::is_replacement`] holds takes the place of the pending one with its nonce.
    ///
    /// `claim` names the transaction's payer and cost, by which blocks and the mempool are shared fairly. Transactions
    /// without one take turns in the space that the others leave.
    ///
    /// # Errors
    /// Returns the reason for the rejection. The account's transactions with nonces below `next` may have
    /// been removed even then, but nothing else has changed.
    pub fn insert(
        &mut self,
        transaction: Transaction,
        claim: Option<Claim>,
        next: Nonce,
        now: TimestampMs,
    ) -> Result<Vec<Transaction>, Refused> {
        let id = transaction.id();
        let body = transaction.body();
        if self.ids.contains_key(&id) {
            return Err(Refused::Duplicate);
        }
        let account = body.account;
        let nonce = body.nonce;
        let valid_until = body.valid_until;
        self.limits.check_nonce(next, nonce)?;
        if self.accounts.get(&account).is_some_and(|queue| queue.is_behind(next)) {
            let used = self.change(account, |queue| queue.advance(next));
            self.forget(used.unwrap_or_default());
        }
        let Placement { gapped, growth, victims } = self.find_place(&transaction, claim.as_ref(), next)?;
        let bytes = transaction.bytes().len();
        let mut displaced = Vec::new();
        if let Some(victims) = victims {
            displaced = self.make_room(account, growth, gapped, victims);
            // If the transaction to be replaced was itself evicted, its bytes are no longer there to take over.
            if growth < bytes && self.with_nonce(account, nonce).is_none() {
                displaced.extend(self.make_room(account, bytes, gapped, victims));
            }
        }
        self.bytes += bytes;
        self.ids.insert(id, (account, nonce));
        self.ethereum_ids.extend(crate::ethereum::hash(&transaction).map(|hash| (hash, id)));
        let arrival = self.arrivals.push(now, transaction.clone());
        if valid_until != Height::ZERO {
            self.expiries.insert((valid_until, arrival));
        }
        self.accounts.entry(account).or_insert_with(|| Queue::new(next));
        let waiting = Waiting { transaction, arrival, claim: claim.map(Box::new) };
        if self.with_nonce(account, nonce).is_some() {
            self.replace(account, nonce, waiting);
        } else {
            self.change(account, |queue| queue.insert(nonce, waiting));
        }
        Ok(displaced)
    }

    /// Puts a transaction in the place of the one with its nonce. Removing that one first would open a nonce gap, and
    /// visit all later transactions of the account.
    fn replace(&mut self, account: AccountId, nonce: Nonce, waiting: Waiting) {
        let Some(queue) = self.accounts.get_mut(&account) else { return };
        let share = queue.share();
        self.arrivals.set_ready(waiting.arrival, nonce < queue.end());
        let Some(replaced) = queue.replace(nonce, waiting) else { return };
        // Replacing the account's next transaction affects its place in block selection. An account is either in the round
        // robin (`Line`), or `Deferred` because no block can include that transaction at present.
        match queue.place.filter(|_| queue.ready() == Some(nonce)) {
            Some(Place::Line(_)) => queue.requeue(account, false, &mut self.round_robin, &mut self.fair),
            // The account's transactions must not count as includable before the new one has been checked.
            Some(place @ Place::Deferred(_)) => {
                self.round_robin.leave(place);
                queue.place = Some(self.round_robin.defer_first(account));
            }
            None => {}
        }
        self.shares.change(account, &share, &queue.share());
        self.dropped.remember(&replaced.transaction);
        self.forget([replaced]);
    }

    /// Returns whether [`Self::insert`] would accept the transaction, without changing the mempool.
    ///
    /// # Errors
    /// Returns the reason why the transaction would be rejected.
    pub fn check(&self, transaction: &Transaction, claim: Option<Claim>, next: Nonce) -> Result<(), Refused> {
        self.limits.check_nonce(next, transaction.body().nonce)?;
        self.find_place(transaction, claim.as_ref(), next).map(drop)
    }

    /// Checks that the nonce is free or the transaction replaces its rival (the pending one with the same nonce), and
    /// that there is room.
    fn find_place(
        &self,
        transaction: &Transaction,
        claim: Option<&Claim>,
        next: Nonce,
    ) -> Result<Placement, Refused> {
        let account = transaction.body().account;
        let nonce = transaction.body().nonce;
        let missing = self.missing_nonce(account).unwrap_or(next);
        let gapped = nonce > missing;
        let bytes = transaction.bytes().len();
        let rival = self.with_nonce(account, nonce);
        if let Some(rival) = rival.filter(|rival| !outranks(transaction, rival)) {
            let is_there = rival.is_another_form_of(transaction);
            return Err(if is_there { Refused::Duplicate } else { Refused::NonceTaken(nonce) });
        }
        let growth = bytes.saturating_sub(rival.map_or(0, |rival| rival.bytes().len()));
        if rival.is_some() && self.has_bytes_for(account, growth, gapped) {
            return Ok(Placement { gapped, growth, victims: None });
        }
        // The rival may be among the victims, so there must be room for the whole transaction.
        match self.find_room(account, bytes, gapped, nonce == next, claim) {
            Some(victims) => Ok(Placement { gapped, growth, victims: Some(victims) }),
            None if gapped => Err(Refused::Gapped { missing, found: nonce }),
            None => Err(Refused::Full),
        }
    }
}
