//! Remembers which credentials a node has required, so that no missing file or setting opens its API.
//!
//! Each record is an empty file, whose content therefore cannot be damaged. The node writes it in `data/`, beside the ledger
//! that it protects, and only the operator deletes it. A supervised node obeys the supervisor's copies instead, because an
//! intruder could otherwise lock the supervisor out.

use crate::error::ConfigError;
use crate::resolved::NodeConfig;
use quorate_ledger::tools::REQUIREMENT_FILES;
use quorate_platform::ErrorContext;
use quorate_platform::files::sync_name;
use quorate_rpc::{Closure, ServerConfig};
use std::fs::File;
use std::io::ErrorKind;
use std::path::Path;

/// The step that applies a remedy for a closed API.
const APPLY: &str = "Every change except a new token needs a restart of the node";
/// The step that applies a remedy for a closed API under a supervisor.
const APPLY_SUPERVISED: &str =
    "Then run `quorate supervise --dir DIR --accept config,tokens`, and restart the supervisor";

/// A kind of credential that a node requires of its clients. Neither kind replaces the other, because a certificate
/// only allows a client to connect, and a token says what it may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Requirement {
    /// An API token, or a login of single sign-on.
    Tokens,
    /// A TLS client certificate.
    ClientCertificates,
}

impl Requirement {
    /// All kinds of credentials.
    pub const ALL: [Self; 2] = [Self::Tokens, Self::ClientCertificates];

    /// Returns the name of the file that records the requirement.
    #[must_use]
    pub const fn file_name(self) -> &'static str {
        let [tokens, client_certificates] = REQUIREMENT_FILES;
        match self {
            Self::Tokens => tokens,
            Self::ClientCertificates => client_certificates,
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
            created => created.and_then(|_| sync_name(&path)).map_err(ConfigError::file("create", &path)),
        }
    }
}

impl NodeConfig {
    /// Returns why one of the node's API ports must reject clients that its own settings would admit, if it must.
    #[must_use]
    pub fn closure(&self, server: &ServerConfig) -> Option<Closure> {
        match &self.clean {
            Some(clean) => closure(server, clean, self.rpc_open, APPLY_SUPERVISED),
            None => closure(server, &self.home.join("data"), self.rpc_open, APPLY),
        }
    }
}

/// Returns the closure of a port. `apply` is the last sentence of its reason.
fn closure(server: &ServerConfig, records: &Path, is_open: bool, apply: &str) -> Option<Closure> {
    if !server.requires_certificates() && Requirement::ClientCertificates.is_recorded(records) {
        return Some(Closure::ToAll(format!(
            "the API is closed, because this node has required client certificates, and `tls_client_ca` is no longer set. \
             Its operator must restore that setting. To do without certificates, delete \
             data/requires-client-certificates. {apply}"
        )));
    }
    if !server.requires_tokens() && Requirement::Tokens.is_recorded(records) {
        return Some(Closure::ToAnonymous(format!(
            "the API is closed, because this node has required tokens or single sign-on, and now has neither. Its operator \
             must restore tokens.toml or the [sso] table, or run `quorate token add`. To serve every client, delete \
             data/requires-tokens. {apply}"
        )));
    }
    let is_exposed = !server.listen.ip().to_canonical().is_loopback();
    (is_exposed && !server.requires_credentials() && !is_open).then(|| {
        Closure::ToAnonymous(format!(
            "the API is closed, because this port is not on a loopback address, and the node has no credentials for its \
             clients. Its operator must run `quorate token add`. To serve every client, set `rpc_open = true` or \
             QUORATE_RPC_OPEN=true. {apply}"
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc::{TlsFiles, Tokens};

    fn server(listen: &str) -> ServerConfig {
        ServerConfig::new(listen.parse().unwrap())
    }

    fn with_tokens(server: ServerConfig) -> ServerConfig {
        ServerConfig { tokens: Tokens::only(&[]), ..server }
    }

    fn with_certificates(server: ServerConfig) -> ServerConfig {
        let tls = TlsFiles {
            certificate: "a".into(),
            key: "b".into(),
            client_ca: Some("c".into()),
            client_crl: None,
        };
        ServerConfig { tls: Some(tls), ..server }
    }

    #[test]
    fn another_address_than_loopback_needs_credentials_or_the_setting() {
        let records = tempfile::tempdir().unwrap();
        let is_closed = |server, is_open| closure(&server, records.path(), is_open, APPLY).is_some();
        for local in ["127.0.0.1:1", "127.1.0.7:1", "[::1]:1", "[::ffff:127.0.0.1]:1"] {
            assert!(!is_closed(server(local), false), "{local}");
        }
        for exposed in ["0.0.0.0:1", "[::]:1", "192.0.2.1:1"] {
            assert!(is_closed(server(exposed), false), "{exposed}");
            assert!(!is_closed(server(exposed), true), "{exposed}");
            assert!(!is_closed(with_tokens(server(exposed)), false), "{exposed}");
            assert!(!is_closed(with_certificates(server(exposed)), false), "{exposed}");
        }
    }

    #[test]
    fn neither_the_setting_nor_the_other_kind_replaces_a_recorded_requirement() {
        let records = tempfile::tempdir().unwrap();
        let closure = |server| closure(&server, records.path(), true, APPLY);
        let local = || server("127.0.0.1:1");
        Requirement::Tokens.record(records.path()).unwrap();
        assert!(matches!(closure(with_certificates(local())), Some(Closure::ToAnonymous(_))));
        assert_eq!(closure(with_tokens(local())), None);
        Requirement::ClientCertificates.record(records.path()).unwrap();
        assert!(matches!(closure(with_tokens(local())), Some(Closure::ToAll(_))));
        assert_eq!(closure(with_certificates(with_tokens(local()))), None);
    }
}
