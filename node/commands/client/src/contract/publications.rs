//! Reads and writes a contract's *publications*, which are the ABIs and sources that accounts store for its code in their
//! key-value entries on the ledger. A publication has a *head* entry, which names the entries with its texts. Reads are verified
//! if the session has a genesis document.

use crate::error::{Error, reject};
use crate::options::node::NodeAddress;
use crate::reads::read;
use crate::session::Session;
use crate::terminal::Terminal;
use crate::tx::sender::commit;
use quorate_abi::published::{Blob, HashCheck, Head, Key, Kind, Publication, Value, check_hash, head_key};
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::contracts::FullContractCode;
use quorate_rpc_client::types::state::{DATA_KEYS_MAX, DataMany};
use quorate_types::codec::List;
use quorate_types::{AccountId, Address, Instruction, Word};
use std::path::Path;

/// A contract's code, and the node from which the publications for that code are read.
pub(super) struct Publications {
    pub(super) session: Session,
    pub(super) address: Address,
    pub(super) code: Vec<u8>,
    /// The hash of the code, which names its publications.
    pub code_hash: Word,
}

impl Publications {
    /// Reads the code of the contract at `address`.
    pub(super) fn new(node: &NodeAddress, address: Address, output: Output) -> Result<Self, Error> {
        let session = node.session()?.reporting(Terminal::new(output));
        let code = read(&session, FullContractCode::new(address))?.found.value.map(|view| view.code.to_vec());
        let code = code.filter(|code| !code.is_empty()).ok_or_else(|| {
            let address = address.checksummed();
            Error::Usage(format!("there is no contract at {address}. Check the address and --rpc"))
        })?;
        Ok(Self { session, address, code_hash: Word::keccak(&code), code })
    }

    /// Fails if the contract is the built-in ERC-20 interface of a ledger asset.
    pub(super) fn reject_asset(&self) -> Result<(), Error> {
        if self.address.is_asset() {
            return reject(format!(
                "{} is a linked asset. Its ERC-20 code is built into the protocol, so it has no source to publish or \
                 verify. Give the address of a deployed contract",
                self.address.checksummed()
            ));
        }
        Ok(())
    }

    /// Returns the value of each of the given key-value entries of the account that published a contract's
    /// ABI or sources, or `None` for one that does not exist.
    pub(super) fn values(&self, publisher: AccountId, keys: &[Key]) -> Result<Vec<Option<Value>>, Error> {
        let mut values = Vec::new();
        for keys in keys.chunks(DATA_KEYS_MAX) {
            let list = List::new(keys.to_vec()).map_err(|error| Error::Usage(error.0.to_string()))?;
            let found = read(&self.session, DataMany::new(publisher, list))?.found;
            let mut entries = found.value.map_or(Vec::new(), |view| view.entries);
            entries.resize(keys.len(), None);
            values.extend(entries.into_iter().map(|entry| Some(entry?.value)));
        }
        Ok(values)
    }

    /// Returns the ledger entry that announces an account's publication of a contract's ABI or sources,
    /// unless it is absent or malformed.
    pub(super) fn head(&self, publisher: AccountId) -> Result<Option<Head>, Error> {
        let value = self.values(publisher, &[head_key(self.code_hash)])?.pop().flatten();
        Ok(value.and_then(|value| Head::parse(&value).ok()))
    }

    /// Returns one text (such as an ABI or a source file) that an account has published for a contract,
    /// unless its ledger entries are missing or have changed.
    pub(super) fn text(&self, publisher: AccountId, blob: Blob) -> Result<Option<String>, Error> {
        let keys: Vec<_> = blob.keys(self.code_hash).collect();
        Ok(blob.join(&self.values(publisher, &keys)?).ok())
    }

    /// Compares the metadata to be published with the hash in the contract's code, as the explorer does. Returns
    /// the result as a JSON value and in words.
    pub(super) fn check(
        &self,
        publication: &Publication,
        artifact: &Path,
        allow_mismatch: bool,
    ) -> Result<(&'static str, &'static str), Error> {
        self.reject_asset()?;
        Ok(match check_hash(&self.code, &publication.interface) {
            _ if publication.kind == Kind::Abi => {
                ("none", "not checked, because an ABI has no hash in the code")
            }
            HashCheck::Matches => ("hash_matches", "matches the metadata hash in the contract's code"),
            HashCheck::Differs if allow_mismatch => {
                ("hash_differs", "differs from the metadata hash in the code")
            }
            HashCheck::Differs => {
                return reject(format!(
                    "{} does not match the metadata hash in the code of {}. The contract was built from other sources, \
                     paths or compiler settings. Use the artifact that was deployed, or pass --allow-mismatch",
                    artifact.display(),
                    self.address.checksummed()
                ));
            }
            _ => ("none", "not checked, because the contract's code has no IPFS metadata hash"),
        })
    }

    /// Replaces the account's publication, and returns its size in bytes and the number of entries that were written.
    /// `artifact` names the publication's file in errors.
    pub(super) fn publish(
        &self,
        account: AccountId,
        signers: &[OpenKey],
        publication: &Publication,
        artifact: &Path,
    ) -> Result<(usize, usize), Error> {
        let entries = publication.entries(self.code_hash).map_err(|error| Error::in_file(artifact, error))?;
        let keys: Vec<_> = entries.iter().map(|(key, _)| key.clone()).collect();
        let bytes = entries.iter().map(|(_, value)| value.len()).sum();

        let previous = self.head(account)?;
        let stored = self.values(account, &keys)?;
        // Skipping the stored entries lets a publication resume after an interruption.
        let missing: Vec<_> =
            entries.into_iter().zip(stored).filter(|((_, new), old)| old.as_ref() != Some(new)).collect();
        let session = &self.session;
        let written = missing.len();
        for (((key, value), _), number) in missing.into_iter().zip(1..) {
            session.user.progress(&format!("writing data entry {number} of {written}"));
            commit(session, account, signers, Instruction::PutData { namespace: account, key, value })?;
        }
        let outdated = previous.into_iter().flat_map(|head| head.part_keys(self.code_hash));
        self.delete(account, signers, outdated.filter(|key| !keys.contains(key)).collect())?;
        Ok((bytes, written))
    }

    /// Removes the account's publication from the state.
    pub(super) fn unpublish(&self, account: AccountId, signers: &[OpenKey]) -> Result<(), Error> {
        let head = self.head(account)?.ok_or_else(|| {
            let account = visible(account);
            let address = self.address.checksummed();
            Error::Usage(format!("{account} has published nothing for {address}. Check --key"))
        })?;
        // The head goes last, so that another call finds the remaining entries after an interruption.
        self.delete(
            account,
            signers,
            head.part_keys(self.code_hash).chain([head_key(self.code_hash)]).collect(),
        )
    }

    /// Deletes the publishing account's key-value entries with the given keys, in one transaction each. Keys
    /// without an entry are skipped.
    fn delete(&self, account: AccountId, signers: &[OpenKey], keys: Vec<Key>) -> Result<(), Error> {
        let values = self.values(account, &keys)?;
        for (key, _) in keys.into_iter().zip(values).filter(|(_, value)| value.is_some()) {
            commit(&self.session, account, signers, Instruction::DeleteData { namespace: account, key })?;
        }
        Ok(())
    }
}
