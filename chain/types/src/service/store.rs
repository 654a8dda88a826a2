//! A service's view of the ledger's state during one operation or query, and the gas that it costs (rules S4, S5 in
//! `docs/internals/services.md`).

use super::error::Error;
use crate::codec::Bytes;
use crate::contracts::{GAS_PER_BYTE, SERVICE};
use crate::ids::TimestampMs;
use crate::limits::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX};
use crate::state::{StateError, StateReader};
use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;

/// The gas for reading a key. Each byte of the value costs one more.
const READ_GAS: u64 = 2_000;
/// The gas for writing or deleting a key. It covers the entry's other fields, and the refund to its previous payer.
const WRITE_GAS: u64 = 10_000;
/// The gas for each byte of a written key and value, which go to the journal and to the state store.
const WRITTEN_BYTE_GAS: u64 = 2 * GAS_PER_BYTE;

pub(crate) type Key = Bytes<DATA_KEY_BYTES_MAX>;
/// The new value of each key that an operation has written, or `None` for a deleted one.
pub type Writes = BTreeMap<Key, Option<Bytes<DATA_VALUE_BYTES_MAX>>>;

/// A service's transactional key-value store. A key has up to 128 bytes, and a value up to 16 KiB.
///
/// The entries are part of the ledger's Merkle state. Writes are visible to later reads at once, and take effect only if the
/// whole transaction succeeds. Every method fails once the gas is used up, and the service cannot recover from that.
pub struct Store<'a> {
    state: &'a dyn StateReader,
    time_ms: TimestampMs,
    pub(super) writes: Writes,
    /// The remaining gas, or `None` once a charge has exceeded it.
    pub(super) gas_left: Cell<Option<u64>>,
    /// The first error from reading the state. It is this node's own problem, and must never become a result.
    failure: OnceCell<StateError>,
    /// Whether a read has begun and not ended, so that a panic is the ledger's and not the service's.
    is_reading: Cell<bool>,
}

impl<'a> Store<'a> {
    pub(super) fn new(state: &'a dyn StateReader, time_ms: TimestampMs, gas: u64) -> Self {
        Self {
            state,
            time_ms,
            writes: Writes::new(),
            gas_left: Cell::new(Some(gas)),
            failure: OnceCell::new(),
            is_reading: Cell::new(false),
        }
    }

    /// Returns the time on which the validators have agreed for the block, in Unix milliseconds. For a query, it is that of the
    /// block whose state is read.
    #[must_use]
    pub const fn time_ms(&self) -> TimestampMs {
        self.time_ms
    }

    /// Returns a key's value, or `None` if it has none.
    ///
    /// # Errors
    /// Fails if the key is too long, or if the gas is used up.
    pub fn get(&self, key: impl AsRef<[u8]>) -> Result<Option<Vec<u8>>, Error> {
        let key = checked_key(key.as_ref())?;
        self.charge(READ_GAS)?;
        let value = match self.writes.get(&key) {
            Some(written) => written.as_deref().map(<[u8]>::to_vec),
            None => self.read(&key)?,
        };
        self.charge(value.as_ref().map_or(0, Vec::len) as u64)?;
        Ok(value)
    }

    /// Sets a key's value. The caller's storage quota pays for the entry until it is written again or deleted.
    ///
    /// # Errors
    /// Fails if the key or the value is too long, or if the gas is used up.
    pub fn put(&mut self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<(), Error> {
        let value = Bytes::new(value.as_ref().to_vec())
            .map_err(|_| format!("a value can have at most {DATA_VALUE_BYTES_MAX} bytes"))?;
        self.write(key.as_ref(), Some(value))
    }

    /// Deletes a key, if it exists.
    ///
    /// # Errors
    /// Fails if the key is too long, or if the gas is used up.
    pub fn delete(&mut self, key: impl AsRef<[u8]>) -> Result<(), Error> {
        self.write(key.as_ref(), None)
    }

    /// Charges gas for a computation. Call it before any work that can take more than about 0.3 ms, with 20 gas for each
    /// microsecond. Otherwise callers can slow the chain down by more than their quotas allow.
    ///
    /// # Errors
    /// Fails if the gas is used up.
    pub fn charge(&self, gas: u64) -> Result<(), Error> {
        self.gas_left.set(self.gas_left.get().and_then(|left| left.checked_sub(gas)));
        self.gas_left.get().map(drop).ok_or(Error::OutOfGas)
    }

    fn write(&mut self, key: &[u8], value: Option<Bytes<DATA_VALUE_BYTES_MAX>>) -> Result<(), Error> {
        let key = checked_key(key)?;
        let bytes = key.len() + value.as_ref().map_or(0, |value| value.len());
        self.charge(WRITE_GAS + WRITTEN_BYTE_GAS * bytes as u64)?;
        self.writes.insert(key, value);
        Ok(())
    }

    fn read(&self, key: &Key) -> Result<Option<Vec<u8>>, Error> {
        // The flag stays set if the service has caught the panic of an earlier read.
        let was_reading = self.is_reading.replace(true);
        let found = self.state.data_entry(SERVICE.account(), key);
        self.is_reading.set(was_reading);
        found.map(|entry| entry.map(|entry| entry.value.to_vec())).map_err(|error| {
            self.failure.get_or_init(|| error);
            "this node cannot read its state".into()
        })
    }

    /// Fails if a read has failed, whatever the service has made of that.
    pub(super) fn check_reads(&mut self) -> Result<(), StateError> {
        if self.is_reading.get() {
            return Err(StateError::Store("a read for the service panicked".to_owned()));
        }
        self.failure.take().map_or(Ok(()), Err)
    }
}

fn checked_key(key: &[u8]) -> Result<Key, Error> {
    Bytes::new(key.to_vec()).map_err(|_| format!("a key can have at most {DATA_KEY_BYTES_MAX} bytes").into())
}
