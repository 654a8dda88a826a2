//! The signer with which `quorate signer` serves one connection. It does not trust its node.

use crate::error::SignerError;
use crate::key_lifecycle::erase_hot_keys;
use crate::node_ticket::NodeTicket;
use crate::signer_trait::{HeldKeys, Signer, Voter};
use crate::vote_guard::VoteGuard;
use crate::vote_log_store::VoteJournal;
use crate::voting_key::VotingKey;
use quorate_consensus::Record;
use quorate_consensus::message::Signable;
use quorate_genesis::{HotKeyFiles, HotKeys};
use quorate_keys::SecretSource;
use quorate_types::{ChainId, PublicKey, Signature};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The consensus keys of a signer's directory. They outlive a connection, so that their PKCS#11 sessions stay open.
pub(crate) struct OpenKeys {
    home: PathBuf,
    pin: SecretSource,
    open: BTreeMap<PublicKey, VotingKey>,
}

impl OpenKeys {
    /// Opens the keys in `home`, so that a problem with a token is logged before a node needs it.
    pub(crate) fn new(home: &Path, pin: SecretSource) -> Result<Self, SignerError> {
        let mut keys = Self { home: home.to_owned(), pin, open: BTreeMap::new() };
        keys.refresh()?;
        Ok(keys)
    }

    /// Opens the keys that were added to the directory and closes those that were erased. Returns the files of all keys.
    fn refresh(&mut self) -> Result<Vec<HotKeyFiles>, SignerError> {
        let all = HotKeyFiles::all(&self.home)?;
        let mut open = BTreeMap::new();
        for stored in all.iter().map(HotKeyFiles::consensus) {
            let key =
                self.open.remove(&stored.public()).map_or_else(|| VotingKey::open(stored, &self.pin), Ok)?;
            open.insert(stored.public(), key);
        }
        self.open = open;
        Ok(all)
    }
}

/// The consensus key that a node has selected, behind its vote log.
struct Selected {
    public: PublicKey,
    key: VotingKey,
    guard: VoteGuard,
}

/// A signer that checks each of a node's records and signing requests against the vote log.
pub(crate) struct GuardedSigner<'a> {
    keys: &'a mut OpenKeys,
    chain: ChainId,
    selected: Option<Selected>,
}

impl<'a> GuardedSigner<'a> {
    pub(crate) const fn new(keys: &'a mut OpenKeys, chain: ChainId) -> Self {
        Self { keys, chain, selected: None }
    }
}

impl Signer for GuardedSigner<'_> {
    fn keys(&mut self) -> Result<HeldKeys, SignerError> {
        // Loading keys requires their vote logs. An empty write checks the open log, and restores it if it is gone.
        self.write(Vec::new())?;
        let consensus = self.keys.refresh()?.iter().map(|keys| keys.consensus().public()).collect();
        let network = HotKeys::network_keys(&self.keys.home)?;
        Ok(HeldKeys { consensus, network: network.iter().map(|file| file.secret().clone()).collect() })
    }

    /// Selects the consensus key that votes from now on, and opens its vote log. `new` says that the node had no ledger before.
    fn take_up(&mut self, public: PublicKey, new: bool) -> Result<Voter, SignerError> {
        self.check_vote_log()?;
        self.selected = None;
        let files = self.keys.refresh()?.into_iter().find(|keys| keys.consensus().public() == public);
        let Some((files, key)) = files.zip(self.keys.open.get(&public).cloned()) else {
            return Err(SignerError::key_not_found(public, &self.keys.home));
        };
        let guard = VoteGuard::new(VoteJournal::of(&files, self.chain, new)?, self.chain);
        let record = guard.state();
        self.selected = Some(Selected { public, key, guard });
        Ok(Voter { key: public, secret: None, record })
    }

    fn write(&mut self, records: Vec<Record>) -> Result<(), SignerError> {
        self.selected.as_mut().map_or(Ok(()), |selected| selected.guard.write(records))
    }

    fn check_vote_log(&mut self) -> Result<(), SignerError> {
        self.selected.as_mut().map_or(Ok(()), |selected| selected.guard.check_log())
    }

    fn sign(&mut self, what: Signable) -> Result<Signature, SignerError> {
        let Selected { key, guard, .. } = self.selected.as_mut().ok_or_else(SignerError::no_key_selected)?;
        guard.sign(&what, |message| key.sign(message))
    }

    fn erase(&mut self, public: PublicKey) -> Result<(), SignerError> {
        // The supervisor erases retired keys itself, so that a compromised node cannot destroy any.
        if NodeTicket::is_required(&self.keys.home) {
            return Ok(());
        }
        self.selected.take_if(|selected| selected.public == public);
        let all = self.keys.refresh()?;
        self.keys.open.remove(&public);
        if let Some(files) = all.iter().find(|keys| keys.consensus().public() == public) {
            erase_hot_keys(files, &self.keys.pin)?;
            tracing::info!(key = %public, "retired a consensus key that is no longer in the validator set");
        }
        Ok(())
    }
}
