//! The search terms of contracts and logs (rule C37 in `docs/internals/contracts.md`).
//! The number in each hash identifies the kind of term in the stored index.

use super::Term;
use crate::keys::short_hash;
use crate::{LegacyForm, logs};
use quorate_types::contracts::TRANSFER_TOPIC;
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{Address, Transaction, Word};
use std::collections::BTreeSet;

impl Term {
    /// Returns the search term for transactions that call the address directly, create a contract there, or
    /// have a log from it.
    pub(crate) fn contract(address: Address) -> Self {
        Self(short_hash(32, &[&address.0]))
    }

    /// Returns the search term for transactions that have a log from this address with this first topic.
    pub(crate) fn log(address: Address, topic: Word) -> Self {
        Self(short_hash(33, &[&address.0, &topic.0]))
    }

    /// Returns the search term for blocks that have a log from this address.
    pub(crate) fn log_address(address: Address) -> Self {
        Self(short_hash(34, &[&address.0]))
    }

    /// Returns the search term for blocks that have a log with this first topic.
    pub(crate) fn log_topic(topic: Word) -> Self {
        Self(short_hash(35, &[&topic.0]))
    }

    /// Returns the search term for transactions in which a Solidity token reports a transfer from or to this address.
    pub(crate) fn token_holder(address: Address) -> Self {
        Self(short_hash(36, &[&address.0]))
    }

    /// Returns the search term for the native transaction whose [`LegacyForm`] has this hash.
    /// That form is the legacy Ethereum transaction which stands for it in the Ethereum API.
    pub(crate) fn legacy_hash(hash: Word) -> Self {
        Self(short_hash(37, &[&hash.0]))
    }

    /// Returns the search term for transactions in which a call moved the asset at `token` from or to `holder`, whatever the net
    /// effect.
    pub(crate) fn call_transfer(token: Address, holder: Address) -> Self {
        Self(short_hash(80, &[&token.0, &holder.0]))
    }

    /// Returns a transaction's search terms for contracts and logs.
    pub(super) fn of_contracts(transaction: &Transaction, receipt: &Receipt) -> Vec<Self> {
        let sources = log_sources([receipt]);
        let mut addresses: BTreeSet<_> = sources.iter().map(|(address, _)| *address).collect();
        let steps = &transaction.body().instructions;
        addresses.extend(steps.iter().filter_map(|step| step.instruction.called_address()));
        addresses.extend(receipt.events.iter().flat_map(Event::new_contracts));
        let logs = sources.into_iter().filter_map(|(address, topic)| Some(Self::log(address, topic?)));
        let transfers = receipt.events.iter().flat_map(Event::logs);
        let transfers =
            transfers.filter(|log| !log.address.is_asset() && log.topics.first() == Some(&TRANSFER_TOPIC));
        let holders = transfers.flat_map(|log| log.topics.iter().skip(1).take(2));
        let holders = holders.map(|topic| Self::token_holder(Address::from_word(*topic)));
        let hash = LegacyForm::new(transaction, receipt).map(|form| Self::legacy_hash(form.hash()));
        addresses.into_iter().map(Self::contract).chain(logs).chain(holders).chain(hash).collect()
    }

    /// Returns the search terms for logs that are stored once per block, because log queries read whole
    /// blocks.
    pub(crate) fn of_block(receipts: &[Receipt]) -> BTreeSet<Self> {
        let terms = |(address, topic): (Address, Option<Word>)| {
            [Some(Self::log_address(address)), topic.map(Self::log_topic)].into_iter().flatten()
        };
        log_sources(receipts).into_iter().flat_map(terms).collect()
    }
}

/// Returns the distinct addresses and first topics of the logs in some receipts.
fn log_sources<'a>(receipts: impl IntoIterator<Item = &'a Receipt>) -> BTreeSet<(Address, Option<Word>)> {
    let all = receipts.into_iter().flat_map(logs::of_receipt);
    all.map(|log| (log.address, log.topics.first().copied())).collect()
}
