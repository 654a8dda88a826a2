//! Converts revm's addresses, numbers and logs into the ledger's types.

use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::Log;
use quorate_types::{Address, Word};
use revm::primitives::{self as evm, U256};

pub(crate) const fn native_address(address: evm::Address) -> Address {
    Address(address.0.0)
}

pub(crate) const fn word(number: U256) -> Word {
    Word(number.to_be_bytes())
}

/// Converts a revm log into the ledger's type. Returns `None` for a log that exceeds the size limits, which
/// the gas limit rules out.
pub(crate) fn log(log: evm::Log) -> Option<Log> {
    let topics = List::new(log.topics().iter().map(|topic| Word(topic.0)).collect()).ok()?;
    Some(Log::new(native_address(log.address), topics, Bytes::new(log.data.data.to_vec()).ok()?))
}
