//! The connection to the one node that receives the API calls for private data, because it runs your
//! organisation's vault.

use crate::client::Client;
use crate::delivery::PAUSE;
use crate::error::{Error, ErrorKind};
use crate::failover::{LONGEST_PAUSE, result_of};
use crate::host::Response;
use quorate_rpc_types::Call;
use quorate_rpc_types::private::{PrivateStatus, PrivateStatusView, is_confidential_url};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// The errors with which a node refuses a call that it has not started, and that pass by themselves.
const WAITING_REASONS: [&str; 4] = ["behind", "busy", "rate_limited", "vault_catching_up"];

/// The connection to your own organisation's vault, which stores its private records. [`Client::vault`]
/// creates it, and clones share its connections.
///
/// A call never fails over and follows no redirect. It waits for a vault that is busy or behind, for at most the
/// `timeout` of the node's client.
#[derive(Clone, Debug)]
pub struct Vault {
    /// The client whose receipts and responses the vault must have applied before it responds.
    pub(super) client: Client,
    /// The client that knows only the vault's node.
    pub(super) node: Client,
}

impl Client {
    /// Returns the vault of one node of your own organisation. `node` is a client with only that node's URL and its token.
    ///
    /// A collection's calls that write, read, search, erase or disclose records reflect every transaction
    /// whose receipt this client has returned. Status calls, `Vault::ask` and `Vault::page` do not wait for
    /// those transactions by themselves.
    ///
    /// # Errors
    /// Fails if `node` has several URLs, or if it would use plain HTTP to a host other than loopback.
    pub fn vault(&self, node: Self) -> Result<Vault, Error> {
        let [url] = &node.0.settings.urls[..] else {
            return Err(Error::invalid("a vault has exactly one URL, because private calls never fail over"));
        };
        if !is_confidential_url(url) {
            return Err(Error::invalid(format_args!(
                "cannot use the vault at {url}, because plain HTTP would expose the token and the records. Use https://"
            )));
        }
        Ok(Vault { client: self.clone(), node })
    }
}

impl Vault {
    /// Calls a method on the vault's node, such as `private_export`. [`Collection`](super::Collection) offers the
    /// common ones, and checks their responses.
    ///
    /// # Errors
    /// Fails if the request is rejected, or if the node does not respond.
    pub async fn ask<C: Call>(&self, call: &C) -> Result<C::Answer, Error> {
        self.call(C::METHOD, &json!(call)).await
    }

    /// Returns the state of this vault and of the other members' vaults, for all collections that the API
    /// token gives access to.
    ///
    /// # Errors
    /// Fails if the request is rejected, or if the node does not respond.
    pub async fn status(&self) -> Result<PrivateStatusView, Error> {
        let mut call = PrivateStatus::default();
        let mut status = self.ask(&call).await?;
        while let Some(after) = status.next {
            if call.after.replace(after) >= Some(after) {
                return Err(self.node.unavailable(0, "it returned the same page again"));
            }
            let page = self.ask(&call).await?;
            status.collections.extend(page.collections);
            status.next = page.next;
        }
        Ok(status)
    }

    /// Calls a method, and repeats it while the vault is busy or behind. The `0` here and elsewhere in this file is the index
    /// of the node's only URL.
    pub(super) async fn call<T: DeserializeOwned>(&self, method: &str, params: &Value) -> Result<T, Error> {
        let node = &self.node;
        let deadline = self.node.deadline();
        loop {
            let timeout = node.time_left(deadline).max(node.0.settings.request_timeout);
            let error = match self.read(&node.post_call(0, method, params, timeout).await?) {
                Ok(answer) => return Ok(answer),
                Err(error) => error,
            };
            let pause = error.retry_after().unwrap_or(PAUSE).min(LONGEST_PAUSE);
            let is_waiting = error.reason().is_some_and(|reason| WAITING_REASONS.contains(&reason));
            if !is_waiting || node.time_left(deadline) <= pause {
                return Err(error);
            }
            node.0.host.sleep(pause).await;
        }
    }

    /// Decodes a response. The parser's message is dropped, because it can repeat a field's value.
    fn read<T: DeserializeOwned>(&self, response: &Response) -> Result<T, Error> {
        let envelope = self.node.decode(0, response).ok().and_then(result_of);
        envelope.unwrap_or_else(|| {
            let status = response.status;
            let hint = if status == 413 {
                ". Raise the request body limit of the proxy in front of the node"
            } else {
                ""
            };
            Err(self.node.unavailable(0, format_args!("HTTP {status} without a valid API response{hint}")))
        })
    }

    /// Creates the error for a response that does not answer the request.
    pub(super) fn mismatch(&self, cause: &str) -> Error {
        let url = &self.node.0.settings.urls[0];
        Error::new(ErrorKind::Unverified, format_args!("the vault at {url} returned {cause}"))
    }
}
