//! Delivers a transaction to one trusted node, by the rules of `quorate-sdk-logic`.

use crate::client::Client;
use crate::error::ClientError;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::CommittedView;
use quorate_sdk_logic::{Delivery, Failure, Fate, Origin, Transport, Wait, block_on};
use quorate_types::Transaction;
use quorate_types::proof::Proof;
use std::time::{Duration, Instant};

impl Client {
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
