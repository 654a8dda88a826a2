//! The options that select a node, the credentials for it, and the genesis document against which it is verified.

use super::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_procedures::{AcceptedRisks, Session, access};
use quorate_rpc_client::types::private::is_confidential_url;
use quorate_rpc_client::{Access, Client};
use std::path::PathBuf;

#[derive(Clone, Debug, Args)]
pub(crate) struct NodeAddress {
    /// The API address of the node.
    #[arg(long, env = "QUORATE_RPC", value_name = "URL", default_value = "http://127.0.0.1:26600")]
    rpc: String,
    #[command(flatten)]
    credentials: Credentials,
    #[command(flatten)]
    pub(crate) trust: Trust,
    /// Accept the latest state of a node that is catching up or reaches no quorum, although it may be out of date.
    #[arg(long)]
    allow_stale: bool,
}

#[derive(Clone, Debug, Args)]
pub(crate) struct Credentials {
    /// The API token, if the node requires one.
    #[arg(long, env = "QUORATE_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    token: Option<String>,
    /// Send tokens over plain HTTP to other hosts than loopback too, although the network can read them.
    #[arg(long, env = "QUORATE_ALLOW_HTTP_TOKEN", value_parser = clap::builder::BoolishValueParser::new())]
    allow_http_token: bool,
    /// A PEM file with the certificate authority that signed the node's TLS certificate [default: the public
    /// web authorities].
    #[arg(long, env = "QUORATE_TLS_CA", value_name = "FILE")]
    tls_ca: Option<PathBuf>,
    /// A PEM file with your client certificate followed by its private key, if the node requires mutual TLS.
    #[arg(long, env = "QUORATE_TLS_IDENTITY", value_name = "FILE")]
    tls_identity: Option<PathBuf>,
}

impl NodeAddress {
    /// Returns a session with the node that prints nothing. It reads no genesis document and sends no request yet.
    pub(crate) fn session(&self) -> Result<Session, CliError> {
        let client = Client::with_access(&self.rpc, self.credentials.access()?)?;
        Ok(Session::new(client, self.trust.get()?)
            .accepting(AcceptedRisks { stale: self.allow_stale, ..AcceptedRisks::default() }))
    }

    /// Returns a session for a command that also makes calls without a proof. With a genesis document, it checks that the node
    /// runs that chain.
    pub(crate) fn checked_session(&self) -> Result<Session, CliError> {
        let session = self.session()?;
        match session.trust.as_ref().map(|_| session.chain_id(None, "QUORATE_GENESIS")) {
            // A vault's token need not allow the node's status.
            Some(Err(CliError::Client(error))) if error.reason() == Some("forbidden") => Ok(session),
            checked => checked.transpose().map(|_| session),
        }
    }

    /// Returns the client of [`Self::checked_session`], which verifies nothing.
    pub(crate) fn client(&self) -> Result<Client, CliError> {
        Ok(self.checked_session()?.node)
    }

    /// Returns the client of another node, with the same TLS files. It does not get the token, which is a secret of this node.
    pub(crate) fn other_client(&self, url: &str) -> Result<Client, CliError> {
        Ok(Client::with_access(url, Credentials { token: None, ..self.credentials.clone() }.access()?)?)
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
    /// Returns whether the client has a token or a TLS client certificate.
    pub(crate) const fn has_secret(&self) -> bool {
        self.token.is_some() || self.tls_identity.is_some()
    }

    /// Collects the API token and reads the TLS files that are needed to connect to the node.
    pub(crate) fn access(&self) -> Result<Access, CliError> {
        let access = access(self.token.as_deref(), self.tls_ca.as_deref(), self.tls_identity.as_deref())?;
        Ok(Access { allow_http_token: self.allow_http_token, ..access })
    }
}
