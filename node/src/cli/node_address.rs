//! The options that select a node and the credentials for it (`--rpc`, `--token` and the TLS files).

use crate::error::CliError;
use clap::Args;
use quorate_input::{FileKind, pem};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_bytes;
use quorate_rpc_client::{Access, Client};
use std::path::{Path, PathBuf};
use url::{Host, Url};

#[derive(Debug, Args)]
pub(crate) struct NodeAddress {
    /// The API address of the node.
    #[arg(long, env = "QUORATE_RPC", value_name = "URL", default_value = "http://127.0.0.1:26600")]
    rpc: String,
    #[command(flatten)]
    credentials: Credentials,
}

#[derive(Debug, Args)]
pub(crate) struct Credentials {
    /// The API token, if the node requires one.
    #[arg(long, env = "QUORATE_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    token: Option<String>,
    /// A PEM file with the certificate authority that signed the node's TLS certificate [default: the public
    /// web authorities].
    #[arg(long, env = "QUORATE_TLS_CA", value_name = "FILE")]
    tls_ca: Option<PathBuf>,
    /// A PEM file with your client certificate followed by its private key, if the node requires mutual TLS.
    #[arg(long, env = "QUORATE_TLS_IDENTITY", value_name = "FILE")]
    tls_identity: Option<PathBuf>,
}

impl NodeAddress {
    pub(crate) fn client(&self) -> Result<Client, CliError> {
        Ok(Client::with_access(&self.rpc, self.credentials.access()?)?)
    }

    pub(crate) const fn has_token(&self) -> bool {
        self.credentials.token.is_some()
    }

    /// Returns whether requests are hidden from the network, because they use TLS or stay on this machine.
    pub(crate) fn is_confidential(&self) -> bool {
        Url::parse(&self.rpc).is_ok_and(|url| match url.host() {
            _ if url.scheme() == "https" => true,
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            host => host == Some(Host::Domain("localhost")),
        })
    }
}

impl Credentials {
    /// What a node wants to see, from the files that have it.
    pub(crate) fn access(&self) -> Result<Access, CliError> {
        let identity = self.tls_identity.as_deref().map(read_identity).transpose()?;
        Ok(Access {
            token: self.token.clone(),
            ca: self.tls_ca.as_deref().map(read_certificates).transpose()?,
            certificate: identity.map(|pem| (pem.clone(), pem)),
        })
    }
}

/// Reads a file of certificates. It is checked here because the client does not know the file's name.
fn read_certificates(path: &Path) -> Result<Vec<u8>, CliError> {
    let file = read_bytes(path, FileKind::PEM)?;
    pem::certificates(&file).map_err(|error| CliError::in_file(path, error))?;
    Ok(file)
}

/// Reads a file with certificates and their key.
fn read_identity(path: &Path) -> Result<Vec<u8>, CliError> {
    let file = read_certificates(path)?;
    pem::private_key(&file).map_err(|error| CliError::in_file(path, error))?;
    Ok(file)
}

#[test]
fn only_tls_and_loopback_are_confidential() {
    let is_confidential = |url: &str| {
        let credentials = Credentials { token: None, tls_ca: None, tls_identity: None };
        NodeAddress { rpc: url.to_owned(), credentials }.is_confidential()
    };
    for url in ["https://node.example", "http://127.0.0.1:26600", "http://[::1]:26600", "http://LOCALHOST"] {
        assert!(is_confidential(url), "{url}");
    }
    for url in [
        "http://node.example",
        "http://192.0.2.1",
        "http://127.0.0.1.example",
        "http://localhost.example",
        "localhost",
    ] {
        assert!(!is_confidential(url), "{url}");
    }
}
