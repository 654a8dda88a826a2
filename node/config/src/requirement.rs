//! Remembers which credentials a node has required, so that no missing file or setting opens its API.
//!
//! Each record is an empty file, whose content therefore cannot be damaged. The node writes it in `data/`, beside the ledger
//! that it protects, and only the operator deletes it.

use crate::error::ConfigError;
use quorate_access::ServerConfig;
use quorate_ledger::tools::REQUIREMENT_FILES;
use quorate_platform::ErrorContext;
use quorate_platform::files::sync_parent_directory;
use std::fs::File;
use std::io::ErrorKind;
use std::path::Path;

/// A credential or protection that a node requires of its clients. None replaces another. For example, a certificate
/// only allows a client to connect, and a token says what it may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Requirement {
    /// An API token, or a login of single sign-on.
    Tokens,
    /// A TLS client certificate.
    ClientCertificates,
    /// A current revocation list that does not name the client's certificate.
    RevocationLists,
    /// An encrypted connection.
    Tls,
}

impl Requirement {
    /// All requirements.
    pub const ALL: [Self; 4] = [Self::Tokens, Self::ClientCertificates, Self::RevocationLists, Self::Tls];

    /// Returns the name of the file that records the requirement.
    #[must_use]
    pub const fn file_name(self) -> &'static str {
        let [tokens, client_certificates, revocation_lists, tls] = REQUIREMENT_FILES;
        match self {
            Self::Tokens => tokens,
            Self::ClientCertificates => client_certificates,
            Self::RevocationLists => revocation_lists,
            Self::Tls => tls,
        }
    }

    /// Returns whether a port's settings enforce the requirement.
    #[must_use]
    pub fn is_enforced_by(self, server: &ServerConfig) -> bool {
        match self {
            Self::Tokens => server.requires_tokens(),
            Self::ClientCertificates => server.requires_certificates(),
            Self::RevocationLists => server.tls.as_ref().is_some_and(|tls| tls.client_crl.is_some()),
            Self::Tls => server.tls.is_some(),
        }
    }

    /// Returns whether a directory has the record of the requirement. If the directory cannot be read, it counts as having it.
    #[must_use]
    pub fn is_recorded(self, directory: &Path) -> bool {
        let found = directory.join(self.file_name()).symlink_metadata();
        !found.is_err_and(|error| error.kind() == ErrorKind::NotFound)
    }

    /// Records the requirement durably in a directory.
    ///
    /// # Errors
    /// Fails if the file cannot be created.
    pub fn record(self, directory: &Path) -> Result<(), ConfigError> {
        let path = directory.join(self.file_name());
        match File::create_new(&path) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
            created => {
                created.and_then(|_| sync_parent_directory(&path)).map_err(ConfigError::file("create", &path))
            }
        }
    }
}
