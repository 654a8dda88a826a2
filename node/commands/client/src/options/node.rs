//! The options that select a node, the credentials for it, and the genesis document against which it is verified.

use super::trust::TrustArgs;
use crate::error::{Error, reject};
use crate::reads::{Read, age};
use crate::sdk::AcceptedRisks;
use crate::session::{Session, access};
use clap::Args;
use quorate_platform::output::Output;
use quorate_rpc_client::types::private::is_confidential_url;
use quorate_rpc_client::{Access, Client};
use std::path::PathBuf;

/// The options that select a node.
#[derive(Clone, Debug, Args)]
pub struct NodeAddress {
    /// The API address of the node.
    #[arg(long, env = "QUORATE_RPC", value_name = "URL", default_value = "http://127.0.0.1:26600")]
    rpc: String,
    #[command(flatten)]
    credentials: Credentials,
    #[command(flatten)]
    pub(crate) trust: TrustArgs,
    /// Accept the latest state of a node that is catching up or reaches no quorum, although it may be out of date.
    #[arg(long)]
    allow_stale: bool,
}

/// The options that authenticate a client and its node.
#[derive(Clone, Debug, Args)]
pub struct Credentials {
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
    pub fn session(&self) -> Result<Session, Error> {
        let client = Client::with_access(&self.rpc, self.credentials.access()?)?;
        Ok(Session::new(client, self.trust.get()?)
            .accepting(AcceptedRisks { stale: self.allow_stale, ..AcceptedRisks::default() }))
    }

    /// Returns a session for a command that also makes calls without a proof. With a genesis document, it checks that the node
    /// runs that chain.
    pub fn checked_session(&self) -> Result<Session, Error> {
        let session = self.session()?;
        match session.trust.as_ref().map(|_| session.chain_id(None, "QUORATE_GENESIS")) {
            // A vault's token need not allow the node's status.
            Some(Err(Error::Client(error))) if error.reason() == Some("forbidden") => Ok(session),
            checked => checked.transpose().map(|_| session),
        }
    }

    /// Returns the client of [`Self::checked_session`], which verifies nothing.
    pub fn client(&self) -> Result<Client, Error> {
        Ok(self.checked_session()?.node)
    }

    /// Returns the client of another node, with the same TLS files. It does not get the token, which is a secret of this node.
    pub(crate) fn other_client(&self, url: &str) -> Result<Client, Error> {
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

    /// Prints the result of a state query. `text` formats the item.
    pub(crate) fn show<T>(
        &self,
        read: &Read<T>,
        text: impl FnOnce(&T) -> Result<String, Error>,
        output: Output,
    ) -> Result<(), Error> {
        let height = read.found.height;
        let age = age(read.found.timestamp_ms);
        let Some(value) = &read.found.value else {
            return reject(format!("there is no {}: proven for height {height}, {age} ago", read.name));
        };
        if output.is_json() {
            return Ok(output.answer("", &read.json)?);
        }
        let grounds = if self.trust.genesis().is_some() { "proven for" } else { "unverified, at" };
        output.text(&format!("{}{grounds} height {height}, {age} ago", text(value)?))?;
        Ok(read.note.as_ref().map_or(Ok(()), |note| output.text(note))?)
    }
}

impl Credentials {
    /// Returns whether the client has a token or a TLS client certificate.
    pub(crate) const fn has_secret(&self) -> bool {
        self.token.is_some() || self.tls_identity.is_some()
    }

    /// Collects the API token and reads the TLS files that are needed to connect to the node.
    pub fn access(&self) -> Result<Access, Error> {
        let access = access(self.token.as_deref(), self.tls_ca.as_deref(), self.tls_identity.as_deref())?;
        Ok(Access { allow_http_token: self.allow_http_token, ..access })
    }
}
