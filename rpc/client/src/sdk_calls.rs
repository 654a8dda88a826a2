//! The methods of [`Client`] that the SDK carries out: the choice of nonces, deliveries and proof files.

use crate::client::Client;
use crate::error::ClientError;
use crate::host::sdk_client;
use quorate_rpc_types::SavedProof;
use quorate_rpc_types::block::CommittedView;
use quorate_rpc_types::state::Account;
use quorate_sdk::delivery::{Delivery, Failure, Nonces, Origin, UndeliveredReason, Wait};
use quorate_sdk::{ErrorKind, Settings, block_on};
use quorate_types::codec::DecodeError;
use quorate_types::crypto::SecretKey;
use quorate_types::{AccountId, ChainId, Instruction, Transaction, TransactionBody};
use serde_json::Value;
use std::time::Duration;

impl Client {
    /// Returns a function that signs consecutive transactions of the account whose address is the public key of `key`.
    ///
    /// The first one gets the account's committed nonce, even if a transaction with that nonce is pending. A repeated
    /// attempt therefore competes with an earlier one that is not committed yet, instead of following it.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::account`].
    pub fn signer<'a>(
        &self,
        chain: ChainId,
        key: &'a SecretKey,
    ) -> Result<impl Fn(Vec<Instruction>) -> Result<Transaction, DecodeError> + use<'a>, ClientError> {
        let address = AccountId::from(key.public());
        let nonces = Nonces::starting_at(self.ask(&Account::new(address))?.value.nonce);
        Ok(move |steps: Vec<Instruction>| -> Result<Transaction, DecodeError> {
            let reserved = nonces.reserve();
            let body = TransactionBody::new(chain, address, reserved.nonce, steps)?;
            let transaction = Transaction::sign(body, chain, &[key])?;
            reserved.submitted();
            Ok(transaction)
        })
    }

    /// Submits a transaction until the node has accepted it or, with `wait`, until it is committed. Returns its receipt
    /// if the commit was seen. No attempt starts after `patience`.
    ///
    /// # Errors
    /// Fails with the node's rejection, or else with an error for which [`ClientError::may_be_done`] holds.
    pub fn deliver(
        &self,
        transaction: &Transaction,
        wait: bool,
        patience: Duration,
    ) -> Result<Option<CommittedView>, ClientError> {
        let delivery = Delivery::new(Origin::Fixed, if wait { Wait::AtNode } else { Wait::No }, patience);
        let undelivered = match block_on(self.sdk()?.deliver(delivery, transaction)) {
            Ok(answer) => return Ok(answer.map(|answer| answer.committed)),
            Err(undelivered) => undelivered,
        };
        let cause = ClientError::from(undelivered.cause);
        let is_accurate = undelivered.reason == UndeliveredReason::Rejected || cause.may_be_done();
        Err(if is_accurate { cause } else { ClientError::not_committed(cause.to_string()) })
    }

    /// Calls a method with `prove` set, and collects everything that is needed to verify the response offline.
    ///
    /// The result is not verified yet. Serialise it as JSON to save it, and check it with [`SavedProof::verify`].
    ///
    /// # Errors
    /// Fails in the same cases as [`Client::call`], except that a `not_found` error with a proof of absence is a valid
    /// result. Also fails if the proof would be too large, or if the node cannot supply the transaction that wrote a
    /// requested file. A statement that reveals payments between other accounts needs the parameter `allow_other_payments`.
    pub fn save_proof(&self, method: &str, params: Value) -> Result<SavedProof, ClientError> {
        block_on(self.sdk()?.first_node().proof(method, &params)).map_err(|error| match error.into() {
            ClientError::Sdk(error) if error.kind() == ErrorKind::InvalidInput => {
                ClientError::Saved(error.to_string())
            }
            error => error,
        })
    }

    /// Returns an SDK client that trusts this node, even if its state is stale.
    fn sdk(&self) -> Result<quorate_sdk::Client, ClientError> {
        let mut settings = Settings::new(Vec::new());
        settings.allow_stale = true;
        sdk_client(vec![self.clone()], settings)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_scripted_node::{FIRST_NONCE, Script, ScriptedNode, genesis, payer};
    use quorate_types::{Height, Nonce};
    use serde_json::json;

    fn deliver(script: Script, nonce: u64) -> Result<Option<CommittedView>, ClientError> {
        let chain = genesis().to_light_client().chain();
        let key = payer();
        let step = Instruction::RequireHeightBelow { height: Height(9) };
        let body = TransactionBody::new(chain, key.public().into(), Nonce(nonce), vec![step]).unwrap();
        let transaction = Transaction::sign(body, chain, &[&key]).unwrap();
        Client::new(&ScriptedNode::start(script).url)?.deliver(&transaction, true, Duration::ZERO)
    }

    #[test]
    fn a_signer_counts_from_the_committed_nonce_and_skips_none() {
        let chain = genesis().to_light_client().chain();
        let key = payer();
        let node = ScriptedNode::start(Script::Honest);
        let client = Client::new(&node.url).unwrap();
        let steps = || vec![Instruction::RequireHeightBelow { height: Height(9) }];
        let next_nonce = || client.signer(chain, &key).unwrap()(steps()).unwrap().body().nonce;

        let sign = client.signer(chain, &key).unwrap();
        let first = sign(steps()).unwrap();
        assert!(sign(Vec::new()).is_err());
        let second = sign(steps()).unwrap();
        assert_eq!([first.body().nonce, second.body().nonce], [FIRST_NONCE, FIRST_NONCE + 1].map(Nonce));
        assert_eq!(next_nonce(), first.body().nonce);
        client.deliver(&first, true, Duration::ZERO).unwrap();
        assert_eq!(next_nonce(), second.body().nonce);
        assert!(!node.take_calls().iter().any(|method| method == "pending_nonce"));
    }

    #[test]
    fn an_error_of_the_sdk_keeps_its_cause() {
        let gone = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let error =
            Client::new(&format!("http://{gone}")).unwrap().save_proof("header", json!({})).unwrap_err();
        assert!(matches!(error, ClientError::Unreachable { .. }) && !error.may_be_done(), "{error}");

        let node = Client::new(&ScriptedNode::start(Script::Honest).url).unwrap();
        let mut settings = Settings::new(Vec::new());
        settings.genesis = Some(genesis().to_json().unwrap());
        let empty = tempfile::NamedTempFile::new().unwrap();
        settings.trust_file = Some(quorate_sdk::TrustFile::new(empty.path()));
        let error = block_on(sdk_client(vec![node], settings).unwrap().light_client()).unwrap_err();
        assert!(matches!(ClientError::from(error), ClientError::TrustFile { .. }));
    }

    #[test]
    fn an_unknown_outcome_forbids_signing_again_although_its_cause_is_a_rejection() {
        let node = ScriptedNode::start(Script::ForgedConflict);
        let mut settings = Settings::new(Vec::new());
        settings.genesis = Some(genesis().to_json().unwrap());
        settings.timeout = Duration::from_secs(1);
        let client = sdk_client(vec![Client::new(&node.url).unwrap()], settings).unwrap();
        let account = client.account(std::sync::Arc::new(payer()));
        let steps = vec![quorate_sdk::steps::require_height_below(Height(99))];
        let error = block_on(account.send(steps, quorate_sdk::SendOptions::default())).unwrap_err();
        assert!(
            error.kind() == quorate_sdk::ErrorKind::OutcomeUnknown && error.node_error().is_some(),
            "{error}"
        );
        assert!(ClientError::from(error).may_be_done());
    }

    #[test]
    fn a_delivery_ends_with_the_receipt_the_rejection_or_a_temporary_error() {
        let committed = deliver(Script::FalseRejection("nonce_taken"), FIRST_NONCE).unwrap();
        assert_eq!(committed.map(|committed| committed.height), Some(Height(1)));
        let rejected = deliver(Script::Honest, FIRST_NONCE + 1).unwrap_err();
        assert_eq!((rejected.reason(), rejected.may_be_done()), (Some("nonce_gap"), false));
        let overtaken = deliver(Script::Overtaken, FIRST_NONCE).unwrap_err();
        assert!(overtaken.is_transient() && overtaken.may_be_done(), "{overtaken}");
    }
}
