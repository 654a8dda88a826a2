//! Decides whether an API port must reject clients because it lacks credentials that it needs.
//!
//! A node records each kind of credential that it has ever required in a file (`requirement.rs`). Under `quorate supervise`, it reads
//! the supervisor's tamper-proof copies of those files in `clean`, because an intruder could otherwise lock the supervisor out.

use crate::requirement::Requirement;
use crate::resolved::NodeConfig;
use quorate_access::{Lockout, ServerConfig};
use std::path::Path;

/// The step that applies a remedy for a closed API.
const APPLY: &str = "Every change except a new token needs a restart of the node";
/// The step that applies a remedy for a closed API under a supervisor.
const APPLY_SUPERVISED: &str =
    "Then run `quorate supervise --dir DIR --accept config,tokens`, and restart the supervisor";

impl NodeConfig {
    /// Returns why one of the node's API ports must reject clients that its own settings would admit, if it must.
    #[must_use]
    pub fn lockout(&self, server: &ServerConfig) -> Option<Lockout> {
        match &self.clean {
            Some(clean) => lockout(server, clean, self.rpc_open, APPLY_SUPERVISED),
            None => lockout(server, &self.home.join("data"), self.rpc_open, APPLY),
        }
    }
}

/// Returns the lockout of a port. `apply` is the last sentence of its reason.
fn lockout(server: &ServerConfig, records: &Path, is_open: bool, apply: &str) -> Option<Lockout> {
    let is_exposed = !server.listen.ip().to_canonical().is_loopback();
    for (requirement, matters, what, setting) in [
        (Requirement::ClientCertificates, true, "client certificates", "tls_client_ca"),
        (Requirement::RevocationLists, server.requires_certificates(), "revocation lists", "tls_client_crl"),
        (Requirement::Tls, is_exposed, "TLS", "tls_certificate"),
    ] {
        if matters && !requirement.is_enforced_by(server) && requirement.is_recorded(records) {
            return Some(Lockout::All(format!(
                "the API is closed, because this node has required {what}, and `{setting}` is no longer set. Its operator \
                 must restore that setting. To do without {what}, delete data/{}. {apply}",
                requirement.file_name()
            )));
        }
    }
    if !server.requires_tokens() && Requirement::Tokens.is_recorded(records) {
        return Some(Lockout::Anonymous(format!(
            "the API is closed, because this node has required tokens or single sign-on, and now has neither. Its operator \
             must restore tokens.toml or the [sso] table, or run `quorate token add`. To serve every client, delete \
             data/requires-tokens. {apply}"
        )));
    }
    (is_exposed && !server.requires_credentials() && !is_open).then(|| {
        Lockout::Anonymous(format!(
            "the API is closed, because this port is not on a loopback address, and the node has no credentials for its \
             clients. Its operator must run `quorate token add`. To serve every client, set `rpc_open = true` or \
             QUORATE_RPC_OPEN=true. {apply}"
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_access::{TlsFiles, Tokens};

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
        let is_closed = |server, is_open| lockout(&server, records.path(), is_open, APPLY).is_some();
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
    fn lost_revocation_lists_close_every_port_and_lost_tls_those_beyond_loopback() {
        let records = tempfile::tempdir().unwrap();
        let is_closed =
            |server| matches!(lockout(&server, records.path(), true, APPLY), Some(Lockout::All(_)));
        Requirement::Tls.record(records.path()).unwrap();
        assert!(is_closed(with_tokens(server("0.0.0.0:1"))) && !is_closed(server("127.0.0.1:1")));
        let mut secured = with_certificates(server("0.0.0.0:1"));
        assert!(!is_closed(secured.clone()));
        Requirement::RevocationLists.record(records.path()).unwrap();
        assert!(is_closed(secured.clone()));
        secured.tls.as_mut().unwrap().client_crl = Some("d".into());
        assert!(!is_closed(secured));
    }

    #[test]
    fn neither_the_setting_nor_the_other_kind_replaces_a_recorded_requirement() {
        let records = tempfile::tempdir().unwrap();
        let lockout = |server| lockout(&server, records.path(), true, APPLY);
        let local = || server("127.0.0.1:1");
        Requirement::Tokens.record(records.path()).unwrap();
        assert!(matches!(lockout(with_certificates(local())), Some(Lockout::Anonymous(_))));
        assert_eq!(lockout(with_tokens(local())), None);
        Requirement::ClientCertificates.record(records.path()).unwrap();
        assert!(matches!(lockout(with_tokens(local())), Some(Lockout::All(_))));
        assert_eq!(lockout(with_certificates(with_tokens(local()))), None);
    }
}
