//! Signs transactions and delivers them to one trusted node, by the rules of `quorate-sdk-logic`.

use crate::client::Client;
use crate::error::ClientError;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::CommittedView;
use quorate_rpc_types::state::Account;
use quorate_rpc_types::status::PendingNonceView;
use quorate_sdk_logic::{Delivery, Failure, Fate, Nonces, Origin, Transport, Wait, block_on};
use quorate_types::codec::DecodeError;
use quorate_types::crypto::SecretKey;
use quorate_types::proof::Proof;
use quorate_types::{AccountId, ChainId, Instruction, Transaction, TransactionBody};
use std::sync::Arc;
use std::time::{Duration, Instant};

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
        let account = self.ask(&Account::new(address))?;
        let nonces = Arc::<Nonces>::default();
        let committed = PendingNonceView::new(account.value.nonce, &[], None, account.height);
        nonces.observe(&committed, Duration::ZERO);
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
        match block_on(delivery.run(&mut Direct { client: self, started: Instant::now() }, transaction)) {
            Ok(answer) => Ok(answer.map(|answer| answer.committed)),
            Err(end) if end.fate == Fate::Rejected || end.cause.may_be_done() => Err(end.cause),
            Err(end) => Err(ClientError::not_committed(end.cause.to_string())),
        }
    }
}

struct Direct<'a> {
    client: &'a Client,
    started: Instant,
}

impl Transport for Direct<'_> {
    type Error = ClientError;

    fn nodes(&self) -> (usize, usize) {
        (0, 1)
    }

    async fn call<C: Call + Send>(&mut self, _: usize, call: C) -> Result<C::Answer, ClientError> {
        self.client.ask(&call)
    }

    fn is_verifying(&self) -> bool {
        false
    }

    async fn verify(&mut self, _: usize, _: &Proof) -> Result<(), ClientError> {
        Ok(())
    }

    async fn sleep(&mut self, time: Duration) {
        std::thread::sleep(time);
    }

    fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_scripted_node::{FIRST_NONCE, Script, ScriptedNode, genesis, payer};
    use quorate_types::{Height, Nonce};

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
    fn a_delivery_ends_with_the_receipt_the_rejection_or_a_temporary_error() {
        let committed = deliver(Script::FalseRejection("nonce_taken"), FIRST_NONCE).unwrap();
        assert_eq!(committed.map(|committed| committed.height), Some(Height(1)));
        let rejected = deliver(Script::Honest, FIRST_NONCE + 1).unwrap_err();
        assert_eq!((rejected.reason(), rejected.may_be_done()), (Some("nonce_gap"), false));
        let overtaken = deliver(Script::Overtaken, FIRST_NONCE).unwrap_err();
        assert!(overtaken.is_transient() && overtaken.may_be_done(), "{overtaken}");
    }
}
