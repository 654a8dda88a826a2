//! The options that select a node and the credentials for it (`--rpc`, `--token` and the TLS files).

use crate::error::CliError;
use clap::Args;
use quorate_input::{FileKind, pem};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_bytes;
use quorate_rpc_client::types::private::is_confidential_url;
use quorate_rpc_client::{Access, Client};
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Args)]
pub(crate) struct NodeAddress {
    /// The API address of the node.
    #[arg(long, env = "QUORATE_RPC", value_name = "URL", default_value = "http://127.0.0.1:26600")]
    rpc: String,
    #[command(flatten)]
    credentials: Credentials,
}

#[derive(Clone, Debug, Args)]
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
        is_confidential_url(&self.rpc)
    }

    /// Returns the same node with another token.
    pub(crate) fn with_token(&self, token: &str) -> Self {
        let mut node = self.clone();
        node.credentials.token = Some(token.to_owned());
        node
    }
}

impl Credentials {
    /// Collects the API token and reads the TLS files that are needed to connect to the node.
    pub(crate) fn access(&self) -> Result<Access, CliError> {
        let identity = self.tls_identity.as_deref().map(read_identity).transpose()?;
        Ok(Access {
            token: self.token.as_deref().map(|token| token.trim().to_owned()),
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
