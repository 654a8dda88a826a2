//! The secret with which a supervised node connects to its remote signer (R54).
//!
//! An intruder can copy the node's TLS key, so that key cannot decide who receives the next network key. The supervisor
//! therefore creates a new ticket in each proactive recovery, after it has ended the node's processes. It gives the
//! ticket to the clean node, and stores the ticket's fingerprint in the signer's directory. Rules such as R54 are in
//! `docs/internals/protocol.md`.

use crate::error::SignerError;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_bytes, read_optional, replace};
use quorate_types::PublicKey;
use quorate_types::crypto::SecretKey;
use std::path::Path;

/// The file in a signer's directory that holds the fingerprint of the only valid ticket.
const FINGERPRINT_FILE: &str = "supervised";

/// A random secret that admits a node to its remote signer until the next proactive recovery.
#[derive(Clone, BorshSerialize, BorshDeserialize)]
pub struct NodeTicket([u8; 32]);

impl NodeTicket {
    /// The name of the ticket's file among the supervisor's clean copies.
    pub const FILE: &str = "signer.ticket";

    /// Generates a new ticket.
    pub fn generate() -> Self {
        Self(*SecretKey::generate().seed())
    }

    /// Reads the ticket from the directory of a supervisor's clean copies, if it has one.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is no ticket.
    pub fn read(clean: &Path) -> Result<Option<Self>, SignerError> {
        let path = clean.join(Self::FILE);
        if !path.exists() {
            return Ok(None);
        }
        let ticket = borsh::from_slice::<Self>(&read_bytes(&path, FileKind::SECRET)?);
        ticket.map(Some).map_err(|error| SignerError::in_file(&path, error))
    }

    /// Returns the content of the ticket's file.
    pub const fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// Returns the public value by which a signer recognises the ticket.
    pub fn fingerprint(&self) -> PublicKey {
        SecretKey::from_seed(&self.0).public()
    }

    /// Makes the signer in `home` serve only the node whose ticket has this fingerprint. A running signer closes any other
    /// connection at its next request.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn require(home: &Path, fingerprint: PublicKey) -> Result<(), SignerError> {
        Ok(replace(&home.join(FINGERPRINT_FILE), format!("{fingerprint}\n").as_bytes())?)
    }

    /// Returns whether a supervisor manages the signer in `home`. Such a signer erases no key at its node's request.
    pub fn is_required(home: &Path) -> bool {
        home.join(FINGERPRINT_FILE).try_exists().unwrap_or(true)
    }

    /// Checks that the signer in `home` may serve a node whose ticket has the fingerprint `presented`.
    pub(crate) fn check(home: &Path, presented: Option<PublicKey>) -> Result<(), String> {
        let required = read_optional(&home.join(FINGERPRINT_FILE), FileKind::SECRET);
        let Some(required) = required.map_err(|error| error.to_string())? else { return Ok(()) };
        if presented.is_some_and(|fingerprint| fingerprint.to_string() == required.trim()) {
            return Ok(());
        }
        Err(format!(
            "the signer serves only the node that `quorate supervise` started in its latest recovery. If this is \
             that node, run `quorate supervise --now`. To stop using a supervisor, delete the file \
             `{FINGERPRINT_FILE}` in the signer's directory"
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r54_only_the_latest_ticket_admits_a_node_and_a_damaged_fingerprint_admits_none() {
        let directory = tempfile::tempdir().unwrap();
        let home = directory.path();
        let [old, new] = [(); 2].map(|()| NodeTicket::generate().fingerprint());
        let admitted = || [None, Some(old), Some(new)].map(|ticket| NodeTicket::check(home, ticket).is_ok());
        assert_eq!((admitted(), NodeTicket::is_required(home)), ([true; 3], false));
        NodeTicket::require(home, old).unwrap();
        assert_eq!((admitted(), NodeTicket::is_required(home)), ([false, true, false], true));
        NodeTicket::require(home, new).unwrap();
        assert_eq!(admitted(), [false, false, true]);
        std::fs::write(home.join(FINGERPRINT_FILE), "").unwrap();
        assert_eq!(admitted(), [false; 3]);
    }
}
