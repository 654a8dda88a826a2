//! Presents the ledger's state to revm.
//!
//! The numbered rules are in `docs/internals/`: `contracts.md` (C26) and `version-4.md` (V17).

use crate::code_cache::CodeCache;
use crate::conversions::{native_address, word};
use quorate_chain::Environment;
use quorate_types::Word;
use quorate_types::contracts::CODE_BYTES_MAX;
use quorate_types::state::{ContractReader, EvmAccount, StateError, StateReader, code_exceeds, evm_account};
use revm::bytecode::Bytecode;
use revm::database_interface::DBErrorMarker;
use revm::handler::MainnetContext;
use revm::primitives::map::B256Map;
use revm::primitives::{self as evm, AddressMap, B256, KECCAK_EMPTY, U256};
use revm::state::AccountInfo;
use std::cell::Cell;

/// The revm context in which a call runs.
pub(crate) type Context<'a> = MainnetContext<Database<'a>>;

/// The error for a state read that failed or was refused. [`Reads`] or [`Database`] keeps the cause.
#[derive(Debug, thiserror::Error)]
#[error("cannot read the state")]
pub(crate) struct ReadFailed;

impl DBErrorMarker for ReadFailed {}

/// The ledger state that one EVM call reads. It remembers a read that failed or panicked, whatever revm then
/// does with the error.
pub(crate) struct Reads<'a> {
    state: &'a dyn StateReader,
    code: &'a CodeCache,
    error: Cell<Option<StateError>>,
    /// Set during a read, so it is still true after the call if the store panicked.
    is_reading: Cell<bool>,
}

impl<'a> Reads<'a> {
    pub(crate) const fn new(state: &'a dyn StateReader, code: &'a CodeCache) -> Self {
        Self { state, code, error: Cell::new(None), is_reading: Cell::new(false) }
    }

    fn read<T>(&self, read: impl FnOnce(&dyn StateReader) -> Result<T, StateError>) -> Result<T, ReadFailed> {
        self.is_reading.set(true);
        let result = read(self.state);
        self.is_reading.set(false);
        result.map_err(|error| {
            self.error.set(Some(error));
            ReadFailed
        })
    }

    pub(crate) fn into_result(self) -> Result<(), StateError> {
        if self.is_reading.get() {
            return Err(StateError::Store("the store panicked while a contract read from it".into()));
        }
        self.error.into_inner().map_or(Ok(()), Err)
    }
}

/// The revm database through which one EVM call reads the ledger's state.
pub(crate) struct Database<'a> {
    reads: &'a Reads<'a>,
    /// The accounts that the call has loaded, as they were before it.
    pub(crate) accounts: AddressMap<EvmAccount>,
    /// The code that the call has loaded. It counts once against the call's limit on loaded code, so it must
    /// not be read again if the shared cache evicts it.
    loaded_code: B256Map<Bytecode>,
    /// The bytes of code that the call may still load, or `None` once it has loaded too much (C26).
    code_allowance: Option<u64>,
    /// Whether the call goes on beyond that allowance, because its frames pay for further code (V17).
    charges_for_code: bool,
    /// The chain's limit on the size of code, which no stored code exceeds (V15).
    pub(crate) largest_code_bytes: u64,
}

impl<'a> Database<'a> {
    pub(crate) fn new(reads: &'a Reads<'a>, gas_limit: u64, environment: &Environment) -> Self {
        Self {
            reads,
            accounts: AddressMap::default(),
            loaded_code: B256Map::default(),
            code_allowance: Some(gas_limit.saturating_add(CODE_BYTES_MAX as u64)),
            charges_for_code: environment.charges_for_code,
            largest_code_bytes: environment.code_bytes_limit as u64,
        }
    }

    /// Returns how many bytes of the next contract's code can be loaded without paying gas for them (V17).
    pub(crate) fn free_code_bytes(&self) -> u64 {
        self.code_allowance.map_or(0, |left| left.max(CODE_BYTES_MAX as u64))
    }

    pub(crate) const fn loaded_too_much_code(&self) -> bool {
        self.code_allowance.is_none() && !self.charges_for_code
    }

    /// Checks that an address has at most `bytes` of unloaded code, without loading it. `bytes` must be at least
    /// [`CODE_BYTES_MAX`]. If the code is longer, `code_allowance` is used up, so that a call cannot repeat this read
    /// for free.
    pub(crate) fn can_load(&mut self, address: evm::Address, bytes: u64) -> Result<bool, ReadFailed> {
        if bytes < self.largest_code_bytes
            && let Some(hash) = self.unloaded_code(address)?
            && self.reads.read(|state| code_exceeds(state, Word(hash.0), bytes as usize))?
        {
            self.code_allowance = None;
            return Ok(false);
        }
        Ok(true)
    }

    /// Returns the hash of an address's stored code, unless it has none or the call has already loaded it.
    pub(crate) fn unloaded_code(&mut self, address: evm::Address) -> Result<Option<B256>, ReadFailed> {
        let hash = self.account(address)?.code_hash.map(|hash| B256::from(hash.0));
        Ok(hash.filter(|hash| *hash != KECCAK_EMPTY && !self.loaded_code.contains_key(hash)))
    }

    pub(crate) fn account(&mut self, address: evm::Address) -> Result<&mut EvmAccount, ReadFailed> {
        use revm::primitives::hash_map::Entry;
        Ok(match self.accounts.entry(address) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => {
                new.insert(self.reads.read(|state| evm_account(state, native_address(address)))?)
            }
        })
    }
}

impl revm::Database for Database<'_> {
    type Error = ReadFailed;

    fn basic(&mut self, address: evm::Address) -> Result<Option<AccountInfo>, ReadFailed> {
        let account = self.account(address)?;
        Ok((account.status.is_some() || account.nonce > 0).then(|| AccountInfo {
            balance: U256::from(account.balance.0),
            nonce: account.nonce,
            code_hash: account.code_hash.map_or(KECCAK_EMPTY, |hash| hash.0.into()),
            account_id: None,
            // Loaded only when it runs, so that `BALANCE` does not pay for large code.
            code: None,
        }))
    }

    fn code_by_hash(&mut self, hash: B256) -> Result<Bytecode, ReadFailed> {
        if let Some(code) = self.loaded_code.get(&hash) {
            return Ok(code.clone());
        }
        let code = self.reads.code.get(hash, || self.reads.read(|state| state.code(Word(hash.0))))?;
        self.loaded_code.insert(hash, code.clone());
        // Ethereum charges the same gas for code of any size, but large code takes three times as long to load.
        let bytes = code.original_byte_slice().len() as u64;
        self.code_allowance = self.code_allowance.and_then(|left| left.checked_sub(bytes));
        if self.loaded_too_much_code() { Err(ReadFailed) } else { Ok(code) }
    }

    fn storage(&mut self, address: evm::Address, slot: U256) -> Result<U256, ReadFailed> {
        let value = self.reads.read(|state| state.storage(native_address(address), word(slot)))?;
        Ok(U256::from_be_bytes(value.0))
    }

    fn block_hash(&mut self, number: u64) -> Result<B256, ReadFailed> {
        let hash = self.reads.read(|state| state.recent_block(number))?;
        Ok(hash.unwrap_or_default().0.into())
    }
}
