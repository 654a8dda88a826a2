//! Implements [`Transport`], through which a [`Delivery`] sends a transaction, for a client's nodes.

use crate::account::Account;
use crate::client::Client;
use crate::delivery::{Delivered, Delivery, Transport};
use crate::error::Error;
use quorate_rpc_types::Call;
use quorate_types::proof::Proof;
use quorate_types::{Nonce, Transaction};
use serde_json::json;
use std::time::Duration;

/// The transport of one call.
pub(crate) struct Route {
    client: Client,
    /// The sending account, if the client has its keys. It sends empty transactions for missing nonces that block the
    /// delivery.
    account: Option<Account>,
}

impl Client {
    /// Runs a delivery on the client's nodes, without any check of the transaction. Applications use [`Self::send_signed`].
    pub async fn deliver(&self, delivery: Delivery, transaction: &Transaction) -> Delivered<Error> {
        delivery.run(&mut self.route(None), transaction).await
    }

    pub(crate) fn route(&self, account: Option<&Account>) -> Route {
        Route { client: self.clone(), account: account.cloned() }
    }
}

impl Transport for Route {
    type Error = Error;

    fn nodes(&self) -> (usize, usize) {
        (self.client.preferred_node(), self.client.0.settings.urls.len())
    }

    async fn call<C: Call + Send>(&mut self, node: usize, call: C) -> Result<C::Answer, Error> {
        let params = json!(call);
        self.client.call_node(node, C::METHOD, &params).await
    }

    fn is_verifying(&self) -> bool {
        self.client.is_verifying()
    }

    async fn verify(&mut self, node: usize, proof: &Proof) -> Result<(), Error> {
        self.client.verify(node, proof, None).await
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
