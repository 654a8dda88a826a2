//! Recognises the `Transfer` logs of ERC-20 and ERC-721 tokens, and adds them up to balances.

use quorate_types::contracts::{Log, TRANSFER_TOPIC};
use quorate_types::{Address, Word};
use std::collections::BTreeMap;

/// A transfer that a contract has reported. Address 0 stands for minting or burning.
#[derive(Clone, Copy)]
pub(crate) struct Transfer {
    pub(crate) token: Address,
    pub(crate) from: Address,
    pub(crate) to: Address,
    /// The amount of an ERC-20 token, or the id of an ERC-721 token.
    pub(crate) value: Word,
    /// Whether the token is an ERC-721 token.
    pub(crate) is_unique: bool,
}

impl Transfer {
    pub(crate) fn of(log: &Log) -> Option<Self> {
        // Both standards use the same event, but only ERC-721 indexes its third argument.
        let (from, to, value, is_unique) = match (&log.topics[..], &log.data[..]) {
            ([topic, from, to], data) if *topic == TRANSFER_TOPIC => {
                (from, to, Word(data.try_into().ok()?), false)
            }
            ([topic, from, to, id], []) if *topic == TRANSFER_TOPIC => (from, to, *id, true),
            _ => return None,
        };
        let address = |word: &Word| Some(Address::from_word(*word)).filter(|one| Word::from(*one) == *word);
        Some(Self { token: log.address, from: address(from)?, to: address(to)?, value, is_unique })
    }
}

/// The balances that follow from a token's transfers.
#[derive(Default)]
pub(crate) struct Balances {
    pub(crate) by_holder: BTreeMap<Address, Word>,
    /// Whether the transfers are of an ERC-721 token, whose balances count tokens.
    pub(crate) is_unique: bool,
    /// Whether a balance fell below 0 or overflowed, so the logs cannot describe all changes.
    pub(crate) is_inconsistent: bool,
}

impl Balances {
    pub(crate) fn apply(&mut self, transfer: &Transfer) {
        self.is_unique |= transfer.is_unique;
        let amount = if transfer.is_unique { Word::from(1u128) } else { transfer.value };
        let changes: [(Address, Operation); 2] =
            [(transfer.from, u128::overflowing_sub), (transfer.to, u128::overflowing_add)];
        for (holder, operation) in changes.into_iter().filter(|(holder, _)| *holder != Address::default()) {
            let balance = self.by_holder.entry(holder).or_default();
            let result = combine(*balance, amount, operation);
            self.is_inconsistent |= result.is_none();
            *balance = result.unwrap_or_default();
        }
    }
}

type Operation = fn(u128, u128) -> (u128, bool);

/// Adds or subtracts two 256-bit numbers. Returns `None` if the result does not fit.
fn combine(left: Word, right: Word, operation: Operation) -> Option<Word> {
    let half = |word: Word, start: usize| u128::from_be_bytes(std::array::from_fn(|at| word.0[start + at]));
    let (low, carry) = operation(half(left, 16), half(right, 16));
    let (high, first) = operation(half(left, 0), half(right, 0));
    let (high, second) = operation(high, carry.into());
    let mut result = Word::from(low);
    result.0[..16].copy_from_slice(&high.to_be_bytes());
    (!first && !second).then_some(result)
}

/// Formats a 256-bit number with this many of its digits after the decimal point, without trailing zeros.
pub(crate) fn with_decimals(number: Word, decimals: u8) -> String {
    let decimals = usize::from(decimals);
    let mut text = format!("{:0>width$}", number.to_decimal(), width = decimals + 1);
    text.insert(text.len() - decimals, '.');
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
