//! Calls to one node without failover, for the blocking client and for programs that choose between nodes themselves.

use crate::client::Client;
use crate::delivery::require_proof;
use crate::error::Error;
use crate::host::BoxFuture;
use crate::reads::absence;
use quorate_rpc_types::block::{BlockAnswer, BlockCall};
use quorate_rpc_types::proven::{Verified, check_block, check_state};
use quorate_rpc_types::state::StateCall;
use quorate_rpc_types::{At, SavedProof};
use quorate_types::Epoch;
use quorate_types::proof::Proof;
use serde_json::Value;

/// The first node of a [`Client`], from [`Client::first_node`].
///
/// A query is sent once and unchanged, apart from `prove`. Its response is verified with the client's validator sets, if the
/// client has any. A response whose readable part differs from its proof is rejected, so that the caller can avoid the node.
#[derive(Clone, Copy, Debug)]
pub struct SingleNode<'a>(&'a Client);

const FIRST: usize = 0;

impl Client {
    /// Returns the node with the first URL, for calls without failover.
    #[must_use]
    pub const fn first_node(&self) -> SingleNode<'_> {
        SingleNode(self)
    }
}

impl<'a> SingleNode<'a> {
    /// Runs a state query. The value is `None` if the item is proven not to exist.
    ///
    /// # Errors
    /// Fails if the response cannot be verified or is too old. Unless the client has `allow_stale`, it also fails with the reason
    /// `stale` if the node has marked its latest state as stale.
    pub async fn state<C: StateCall>(self, call: C) -> Result<Verified<Option<C::Value>>, Error> {
        self.read_state(call, self.0.0.settings.allow_stale).await
    }

    /// Runs a state query as [`Self::state`] does, but accepts a state that the node has marked as stale.
    ///
    /// # Errors
    /// Fails in the other cases of [`Self::state`].
    pub async fn possibly_stale<C: StateCall>(self, call: C) -> Result<Verified<Option<C::Value>>, Error> {
        self.read_state(call, true).await
    }

    async fn read_state<C: StateCall>(
        self,
        call: C,
        allow_stale: bool,
    ) -> Result<Verified<Option<C::Value>>, Error> {
        let call = call.proven();
        let known = self.0.light_client().await?.filter(|_| call.options().height == At::Latest);
        let (proof, stale, claimed) = match self.0.ask_node(FIRST, &call).await {
            Ok(mut answer) => (require_proof(answer.proof.take())?, answer.stale, Some(answer)),
            Err(error) => {
                let absence = absence(error)?;
                (absence.proof().ok_or_else(|| absence.clone())?, absence.stale(), None)
            }
        };
        self.0.verify(FIRST, &proof, known.as_deref()).await?;
        self.0.check_age(call.options().max_age_ms, &proof)?;
        let found = check_state(&call, claimed, &proof)?;
        call.options().check_current(stale.filter(|_| !allow_stale))?;
        Ok(found)
    }

    /// Reads a block, a header, a transaction or receipts.
    ///
    /// # Errors
    /// Fails if the node returns an error, or if the response cannot be verified.
    pub async fn block<C: BlockCall>(self, call: C) -> Result<Verified<C::Value>, Error> {
        let call = call.proven();
        let known = self.0.light_client().await?.filter(|_| call.wants_latest());
        let BlockAnswer { value: claimed, proof } = self.0.ask_node(FIRST, &call).await?;
        let proof = require_proof(proof)?;
        self.0.verify(FIRST, &proof, known.as_deref()).await?;
        Ok(check_block(&call, claimed, &proof)?)
    }

    /// Verifies a proof that came from this node. The caller must check what it is a proof of.
    ///
    /// # Errors
    /// Fails if the proof is invalid, or if the node does not supply the validator set changes and headers that it needs.
    pub async fn verify(self, proof: &Proof) -> Result<(), Error> {
        self.0.verify(FIRST, proof, None).await
    }

    /// Verifies a proof file that came from this node. Returns the proven response, or `None` if the client verifies nothing.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::verify`], and if the file is malformed.
    pub fn verify_saved(
        self,
        saved: &'a SavedProof,
    ) -> BoxFuture<'a, Result<Option<Verified<Value>>, Error>> {
        Box::pin(self.0.verify_saved(FIRST, saved))
    }

    /// Downloads and verifies all validator set changes that the node has, and saves them in the trust file.
    ///
    /// # Errors
    /// Fails if a change cannot be verified or saved.
    pub fn learn_all(self) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            let Some(trust) = &self.0.0.trust else { return Ok(()) };
            self.0.learn(trust, FIRST, Epoch(u64::MAX)).await.map(drop)
        })
    }

    /// Fetches a proof file, as [`Client::proof`] does.
    ///
    /// # Errors
    /// Fails in the same cases as [`Client::proof`].
    pub fn proof(self, method: &'a str, params: &'a Value) -> BoxFuture<'a, Result<SavedProof, Error>> {
        Box::pin(self.0.proof_at_node(FIRST, method, params))
    }
}
