//! The trait through which the code that delivers a transaction reaches the nodes and the clock.

use super::failure::Failure;
use quorate_rpc_types::Call;
use quorate_types::Nonce;
use quorate_types::proof::Proof;
use std::future::ready;
use std::time::Duration;

/// A client's access to its nodes, which are numbered from 0. It sends each request once.
pub trait Transport: Send {
    /// The error of a request or of a verification.
    type Error: Failure;

    /// Returns the numbers of the nodes, as the one to try first and their count.
    fn nodes(&self) -> (usize, usize);

    /// Calls a method on one node.
    fn call<C: Call + Send>(
        &mut self,
        node: usize,
        call: C,
    ) -> impl Future<Output = Result<C::Answer, Self::Error>> + Send;

    /// Checks whether the client verifies proofs. Otherwise it trusts its nodes.
    fn is_verifying(&self) -> bool;

    /// Verifies a proof from `node`, if the client verifies proofs.
    fn verify(&mut self, node: usize, proof: &Proof) -> impl Future<Output = Result<(), Self::Error>> + Send;

    /// Completes after the given time.
    fn sleep(&mut self, time: Duration) -> impl Future<Output = ()> + Send;

    /// Returns the reading of a monotonic clock.
    fn elapsed(&self) -> Duration;

    /// Records that a node has failed, and that the next one is tried.
    fn leave(&mut self, _node: usize, _error: &Self::Error) {}

    /// Runs before each submission, so that a caller that delivers a series of transactions can submit the earlier ones
    /// first. It sets `may_exist` if the node may have received any of them.
    fn submit_earlier(&mut self, _node: usize, _may_exist: &mut bool) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Sends empty transactions for the sender's missing or blocked nonces below `below`, if the client has the keys for
    /// that.
    fn fill_gaps(&mut self, _node: usize, _below: Nonce) -> impl Future<Output = ()> + Send {
        ready(())
    }
}
