//! Reads a contract's code and its publications (the ABIs and sources that accounts have stored on the ledger
//! for it) from a node, with proofs if the user gave a genesis document.

use crate::cli::node_address::NodeAddress;
use crate::cli::trust::Trust;
use crate::error::CliError;
use quorate_abi::published::{Blob, Head, Key, Value, head_key};
use quorate_rpc_client::types::contracts::ContractCode;
use quorate_rpc_client::types::state::{DATA_KEYS_MAX, DataMany, StateCall};
use quorate_rpc_client::{Client, VerifyingClient};
use quorate_types::codec::List;
use quorate_types::{AccountId, Address, Word};

/// The node from which contracts' published ABIs and sources are read, and the light client that verifies its
/// responses if there is one.
pub(super) struct Publications<'a> {
    pub(super) node: Client,
    verifying: Option<VerifyingClient>,
    trust: &'a Trust,
}

impl<'a> Publications<'a> {
    pub(super) fn new(node: &NodeAddress, trust: &'a Trust) -> Result<Self, CliError> {
        Ok(Self { node: node.client()?, verifying: trust.client(node)?, trust })
    }

    pub(super) const fn is_proven(&self) -> bool {
        self.verifying.is_some()
    }

    fn state<C: StateCall>(&mut self, call: C) -> Result<Option<C::Value>, CliError> {
        match &mut self.verifying {
            Some(client) => Ok(self.trust.ask(client, |client| client.state(call))?.value),
            None => Ok(Some(self.node.ask(&call)?.value)),
        }
    }

    /// Returns the code of the contract at `address`.
    pub(super) fn code(&mut self, address: Address) -> Result<Vec<u8>, CliError> {
        let code = self.state(ContractCode::new(address))?.map(|view| view.code.to_vec());
        code.filter(|code| !code.is_empty()).ok_or_else(|| {
            let address = address.checksummed();
            CliError::Usage(format!("there is no contract at {address}. Check the address and --rpc"))
        })
    }

    /// Returns the value of each of the given key-value entries of the account that published a contract's
    /// ABI or sources, or `None` for one that does not exist.
    pub(super) fn values(
        &mut self,
        publisher: AccountId,
        keys: &[Key],
    ) -> Result<Vec<Option<Value>>, CliError> {
        let mut values = Vec::new();
        for keys in keys.chunks(DATA_KEYS_MAX) {
            let list = List::new(keys.to_vec()).map_err(|error| CliError::Usage(error.0.to_string()))?;
            let mut entries =
                self.state(DataMany::new(publisher, list))?.map_or(Vec::new(), |view| view.entries);
            entries.resize(keys.len(), None);
            values.extend(entries.into_iter().map(|entry| Some(entry?.value)));
        }
        Ok(values)
    }

    /// Returns the ledger entry that announces an account's publication of a contract's ABI or sources,
    /// unless it is absent or malformed.
    pub(super) fn head(&mut self, publisher: AccountId, code_hash: Word) -> Result<Option<Head>, CliError> {
        let value = self.values(publisher, &[head_key(code_hash)])?.pop().flatten();
        Ok(value.and_then(|value| Head::parse(&value).ok()))
    }

    /// Returns one text (such as an ABI or a source file) that an account has published for a contract,
    /// unless its ledger entries are missing or have changed.
    pub(super) fn text(
        &mut self,
        publisher: AccountId,
        code_hash: Word,
        blob: Blob,
    ) -> Result<Option<String>, CliError> {
        let keys: Vec<_> = blob.keys(code_hash).collect();
        Ok(blob.join(&self.values(publisher, &keys)?).ok())
    }
}
