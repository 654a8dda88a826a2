//! A signer that reads its keys and vote logs from a directory on this machine.

use crate::error::SignerError;
use crate::signer_trait::{HeldKeys, Signer, Voter};
use crate::vote_log_store::VoteJournal;
use quorate_consensus::Record;
use quorate_consensus::message::Signable;
use quorate_genesis::{HotKeys, OwnKeys};
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, PublicKey, Signature};
use std::path::{Path, PathBuf};

/// A signer whose keys are in this process. It trusts its caller, and rejects keys in a token or behind a command.
pub struct LocalSigner {
    home: PathBuf,
    chain: ChainId,
    voting: Option<(SecretKey, VoteJournal)>,
}

impl LocalSigner {
    /// Creates a signer for the keys in `home`. No key is selected for voting yet.
    pub fn new(home: &Path, chain: ChainId) -> Self {
        if let Err(error) = HotKeys::finish_erasing(home) {
            tracing::error!(
                %error,
                "cannot erase a retired consensus key. Securely delete its key file yourself, and the \
                 original if the file is a link or a mounted secret"
            );
        }
        Self { home: home.to_owned(), chain, voting: None }
    }

    /// Selects `key` for voting, with a vote log that is already open.
    pub fn vote_by(&mut self, key: &SecretKey, journal: VoteJournal) -> Voter {
        let voter = Voter { key: key.public(), secret: Some(key.clone()), record: journal.state() };
        self.voting = Some((key.clone(), journal));
        voter
    }

    fn find(&self, key: PublicKey) -> Result<Option<HotKeys>, SignerError> {
        Ok(HotKeys::all(&self.home)?.into_iter().find(|keys| keys.consensus().public() == key))
    }
}

impl Signer for LocalSigner {
    fn keys(&mut self) -> Result<HeldKeys, SignerError> {
        // Loading keys requires their vote logs. An empty write checks the open log, and restores it if it is gone.
        self.write(Vec::new())?;
        let keys = OwnKeys::load(&self.home)?;
        Ok(HeldKeys {
            consensus: keys.hot().iter().map(|keys| keys.consensus().public()).collect(),
            network: keys.network().iter().map(|file| file.secret().clone()).collect(),
        })
    }

    fn take_up(&mut self, key: PublicKey, new: bool) -> Result<Voter, SignerError> {
        self.check_vote_log()?;
        self.voting = None;
        let keys = self.find(key)?.ok_or_else(|| SignerError::key_not_found(key, &self.home))?;
        let journal = VoteJournal::of(keys.files(), self.chain, new)?;
        Ok(self.vote_by(keys.consensus().secret(), journal))
    }

    fn write(&mut self, records: Vec<Record>) -> Result<(), SignerError> {
        match &mut self.voting {
            Some((_, journal)) if records.is_empty() => Ok(journal.check_part()?),
            Some((_, journal)) => Ok(journal.write(records)?),
            None => Ok(()),
        }
    }

    fn check_vote_log(&mut self) -> Result<(), SignerError> {
        self.voting.as_mut().map_or(Ok(()), |(_, journal)| Ok(journal.check_all()?))
    }

    fn sign(&mut self, what: Signable) -> Result<Signature, SignerError> {
        let (key, _) = self.voting.as_ref().ok_or_else(SignerError::no_key_selected)?;
        Ok(what.sign(self.chain, key))
    }

    fn erase(&mut self, key: PublicKey) -> Result<(), SignerError> {
        self.voting.take_if(|(voting, _)| voting.public() == key);
        if let Some(keys) = self.find(key)? {
            keys.erase()?;
            tracing::info!(%key, "erased a consensus key that is no longer in the validator set");
        }
        Ok(())
    }
}
