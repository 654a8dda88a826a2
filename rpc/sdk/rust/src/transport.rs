//! Connects the shared rules of `quorate-sdk-logic` to a client's nodes.

use crate::account::Account;
use crate::client::Client;
use crate::error::Error;
use quorate_rpc_types::Call;
use quorate_sdk_logic::Transport;
use quorate_types::Nonce;
use quorate_types::proof::Proof;
use serde_json::json;
use std::time::Duration;

/// The transport of one call.
pub(crate) struct Route {
    client: Client,
    /// The account that fills the gaps below a transaction's nonce, if its keys are at hand.
    account: Option<Account>,
}

impl Client {
    pub(crate) fn route(&self, account: Option<&Account>) -> Route {
        Route { client: self.clone(), account: account.cloned() }
    }
}

impl Transport for Route {
    type Error = Error;

    fn nodes(&self) -> (usize, usize) {
        (self.client.preferred_node(), self.client.0.urls.len())
    }

    async fn call<C: Call + Send>(&mut self, node: usize, call: C) -> Result<C::Answer, Error> {
        let params = json!(call);
        self.client.call_node(node, C::METHOD, &params).await
    }

    fn is_verifying(&self) -> bool {
        self.client.is_verifying()
    }

    async fn verify(&mut self, node: usize, proof: &Proof) -> Result<(), Error> {
        self.client.verify(node, proof).await
    }

    async fn sleep(&mut self, time: Duration) {
        self.client.0.host.sleep(time).await;
    }

    fn elapsed(&self) -> Duration {
        self.client.0.host.elapsed()
    }

    fn leave(&mut self, node: usize, _: &Error) {
        self.client.leave(node);
    }

    async fn fill_gaps(&mut self, node: usize, below: Nonce) {
        if let Some(account) = &self.account {
            account.fill_gaps(node, below).await;
        }
    }
}
