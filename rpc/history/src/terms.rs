//! Search terms, under which transactions are indexed, and the reader of their posting lists.

mod actions;
mod contracts;
mod private_data;

use crate::error::Result;
use crate::keys::{Position, Table, short_hash};
use crate::store::{Batch, Store};
use hashbrown::HashMap;
use quorate_rpc_types::idempotency::{IdempotencyKey, keyed_payments};
use quorate_rpc_types::movements::TransactionRow;
use quorate_types::receipt::{Event, Receipt, accounts_of};
use quorate_types::{AccountId, AssetId, Digest, Transaction};
use std::collections::VecDeque;

/// The number of positions that are read from a posting list at a time.
const BATCH: usize = 128;

/// A property by which transactions can be found. It is a hash of a value and of a number for the kind of property.
/// Those numbers are stored, so they must stay distinct and never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Term([u8; 16]);

impl Term {
    /// Returns the search term for transactions that involve the account in any way.
    pub(crate) fn account(account: AccountId) -> Self {
        Self(short_hash(1, &[&account.0]))
    }

    /// Returns the search term for transactions that the account sent or that debited it.
    pub(crate) fn sender(account: AccountId) -> Self {
        Self(short_hash(2, &[&account.0]))
    }

    /// Returns the search term for transactions that credited the account.
    pub(crate) fn receiver(account: AccountId) -> Self {
        Self(short_hash(3, &[&account.0]))
    }

    /// Returns the search term for transactions that debited or credited the account in this asset.
    pub(crate) fn holding(account: AccountId, asset: AssetId) -> Self {
        Self(short_hash(4, &[&account.0, &asset.0]))
    }

    pub(crate) fn asset(asset: AssetId) -> Self {
        Self(short_hash(5, &[&asset.0]))
    }

    pub(crate) fn word(word: &str) -> Self {
        Self(short_hash(6, &[word.as_bytes()]))
    }

    pub(crate) fn document(digest: Digest) -> Self {
        Self(short_hash(7, &[&digest.0]))
    }

    /// Returns the search term for successful transactions that have a payment with this reference.
    pub(crate) fn reference(key: &IdempotencyKey) -> Self {
        Self(short_hash(8, &[&key.entry_key()]))
    }

    /// Records that the transaction at `position` has this search term.
    pub(crate) fn post(self, position: Position, batch: &mut Batch) {
        batch.put(Table::Postings, &[&self.0, &position.bytes()], &());
    }

    fn key(self, position: Position) -> Vec<u8> {
        Table::Postings.key(&[&self.0, &position.bytes()])
    }
}

/// The search terms under which every native transfer of an account is indexed. Each is computed when it is
/// first needed.
#[derive(Default)]
struct AccountTerms {
    account: Option<Term>,
    sender: Option<Term>,
    receiver: Option<Term>,
    native_holding: Option<Term>,
}

/// Finds the search terms of transactions. It remembers those of the accounts that it has seen, because
/// hashing them is expensive.
#[derive(Default)]
pub(crate) struct TermFinder {
    accounts: HashMap<AccountId, AccountTerms>,
    native_asset: Option<Term>,
    terms: Vec<Term>,
}

impl TermFinder {
    /// Returns the search terms of a transaction, possibly with duplicates.
    pub(crate) fn terms_of(
        &mut self,
        row: &TransactionRow,
        transaction: &Transaction,
        receipt: &Receipt,
    ) -> &[Term] {
        let Self { accounts, native_asset, terms } = self;
        let mut known =
            |id, field: fn(&mut AccountTerms) -> &mut Option<Term>, compute: fn(AccountId) -> Term| {
                *field(accounts.entry(id).or_default()).get_or_insert_with(|| compute(id))
            };
        terms.clear();
        terms.push(known(row.sender, |it| &mut it.sender, Term::sender));
        for id in accounts_of(transaction, receipt) {
            terms.push(known(id, |it| &mut it.account, Term::account));
        }
        for asset in receipt.events.iter().filter_map(Event::asset) {
            let compute = || Term::asset(asset);
            terms.push(if asset == AssetId::NATIVE {
                *native_asset.get_or_insert_with(compute)
            } else {
                compute()
            });
        }
        terms.extend(row.documents.iter().copied().map(Term::document));
        if row.success {
            terms.extend(
                keyed_payments(transaction.body()).iter().map(|payment| Term::reference(&payment.key)),
            );
        }
        for movement in &row.movements {
            terms.extend(movement.from.filter(|from| *from != row.sender).map(Term::sender));
            terms.extend(movement.to.map(|id| known(id, |it| &mut it.receiver, Term::receiver)));
            terms.extend(movement.contract.then(|| Term::asset(movement.asset)));
            for id in movement.from.into_iter().chain(movement.to) {
                terms.push(if movement.asset == AssetId::NATIVE {
                    known(id, |it| &mut it.native_holding, |id| Term::holding(id, AssetId::NATIVE))
                } else {
                    Term::holding(id, movement.asset)
                });
            }
            terms.extend(words(&movement.memo).iter().map(|word| Term::word(word)));
        }
        terms.extend(Term::of_parties(row));
        terms.extend(Term::of_contracts(transaction, receipt));
        terms.extend(Term::of_private_data(receipt));
        terms.extend(row.actions.iter().flat_map(Term::of_action));
        terms
    }

    pub(crate) fn memory_bytes(&self) -> usize {
        self.accounts.allocation_size()
    }
}

/// Splits a memo into its runs of letters and digits, in lower case. A memo that is not text is one word in hexadecimal.
pub(crate) fn words(memo: &[u8]) -> Vec<String> {
    let Ok(text) = std::str::from_utf8(memo) else { return vec![hex::encode_prefixed(memo)] };
    let words = text.split(|character: char| !character.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// The positions of the transactions with one search term, or of all transactions, in one direction.
pub(crate) struct Postings<'a> {
    store: &'a Store,
    term: Option<Term>,
    /// The last position to return.
    end: Position,
    reverse: bool,
    ahead: VecDeque<Position>,
    exhausted: bool,
}

impl<'a> Postings<'a> {
    pub(crate) const fn new(store: &'a Store, term: Option<Term>, end: Position, reverse: bool) -> Self {
        Self { store, term, end, reverse, ahead: VecDeque::new(), exhausted: false }
    }

    /// Returns the first position at or after `target`, or in a reverse search the last one at or before it.
    /// `target` must never move against the direction of the search.
    pub(crate) fn seek(&mut self, target: Position) -> Result<Option<Position>> {
        let is_passed =
            |position: &Position| if self.reverse { *position > target } else { *position < target };
        while self.ahead.front().is_some_and(is_passed) {
            self.ahead.pop_front();
        }
        if self.ahead.is_empty() && !self.exhausted {
            let key = |position: Position| match self.term {
                Some(term) => term.key(position),
                None => Table::Rows.key(&[&position.bytes()]),
            };
            let (low, high) = if self.reverse { (self.end, target) } else { (target, self.end) };
            let entries = self.store.scan(&key(low), &key(high), self.reverse, BATCH)?;
            self.exhausted = entries.len() < BATCH;
            self.ahead.extend(entries.iter().map(|(key, _)| Position::of_key(key)));
        }
        Ok(self.ahead.front().copied())
    }
}
