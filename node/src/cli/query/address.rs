//! Which node a command asks.

use crate::error::NodeError;
use crate::files::read_text;
use clap::Args;
use quorate_rpc_client::{Access, Client};
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub(crate) struct NodeAddress {
    /// The node to ask.
    #[arg(long, env = "QUORATE_RPC", value_name = "URL", default_value = "http://127.0.0.1:26600")]
    rpc: String,
    /// The token that the node wants, if it wants one.
    #[arg(long, env = "QUORATE_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    token: Option<String>,
    /// PEM file with the authority that signed the node's certificate [default: the authorities that browsers trust].
    #[arg(long, env = "QUORATE_TLS_CA", value_name = "FILE")]
    tls_ca: Option<PathBuf>,
    /// PEM file with your certificate and, after it, its key, for a node that wants one.
    #[arg(long, env = "QUORATE_TLS_IDENTITY", value_name = "FILE")]
    tls_identity: Option<PathBuf>,
}

impl NodeAddress {
    pub(crate) fn client(&self) -> Result<Client, NodeError> {
        let access = access(self.token.clone(), self.tls_ca.as_deref(), self.tls_identity.as_deref())?;
        Ok(Client::with_access(&self.rpc, access)?)
    }
}

/// What a node wants to see, from the files that have it.
pub(crate) fn access(
    token: Option<String>,
    ca: Option<&Path>,
    identity: Option<&Path>,
) -> Result<Access, NodeError> {
    let read = |path: Option<&Path>| path.map(|path| read_text(path).map(String::into_bytes)).transpose();
    Ok(Access { token, ca: read(ca)?, certificate: read(identity)?.map(|pem| (pem.clone(), pem)) })
}
