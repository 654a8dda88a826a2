//! Reads the state and committed blocks. A verified value is derived from the proof alone.

use crate::client::Client;
use crate::delivery::require_proof;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::block::BlockCall;
use quorate_rpc_types::node::HealthStatus;
use quorate_rpc_types::proven::{Verified, replay_state};
use quorate_rpc_types::state::{StateAnswer, StateCall};
use quorate_rpc_types::{At, RpcError};
use quorate_types::TimestampMs;
use quorate_types::proof::{Proof, ProofError};
use serde::Deserialize;
use serde_json::{Value, json};
use std::sync::atomic::Ordering;

/// The only parts of a response that a verifying client reads.
#[derive(Deserialize)]
struct Proven {
    proof: Option<Box<Proof>>,
    stale: Option<HealthStatus>,
}

/// Returns a node's report that an item does not exist, and passes any other error on.
pub(crate) fn absence(error: Error) -> Result<RpcError, Error> {
    error.rpc().filter(|_| error.kind() == ErrorKind::NotFound).cloned().ok_or(error)
}

impl Client {
    /// Runs a state query. The value is `None` if the item does not exist.
    ///
    /// The response is verified if the client has a genesis document. It never reflects an older block than
    /// an earlier state query, block or receipt of this client, unless the query names a height. The client completes the
    /// query with [`Self::for_chain`].
    ///
    /// # Errors
    /// Fails if no node gives a valid response. A verified query also fails, with the reason `not_provable`, before the
    /// chain's first block. A node that marks its latest state as stale counts as failed, with the reason `stale`, unless the
    /// query has `max_age_ms` or the client has [`allow_stale`](crate::Settings::allow_stale).
    pub async fn state<C: StateCall>(&self, call: C) -> Result<Verified<Option<C::Value>>, Error> {
        self.exact_state(self.for_chain(call).await?).await
    }

    /// Runs a state query as [`Self::state`] does, but accepts a stale state. This suits facts that never change, and the checks
    /// of a transaction that must reach a node without a quorum, such as a cancellation.
    pub(crate) async fn possibly_stale<C: StateCall>(
        &self,
        call: C,
    ) -> Result<Verified<Option<C::Value>>, Error> {
        self.read_state(self.for_chain(call).await?, true).await
    }

    /// Returns a state query in the form that the chain's protocol version needs, for example to get the code of a
    /// controlled asset.
    ///
    /// # Errors
    /// Fails if the form depends on the version, and no node gives a valid response.
    pub async fn for_chain<C: StateCall>(&self, call: C) -> Result<C, Error> {
        let Some(newer) = call.for_version_4() else { return Ok(call) };
        Ok(if Box::pin(self.proven_version()).await? >= 4 { newer } else { call })
    }

    /// Refuses the proof of a query that lacks the form which the proof's block needs. A node that had hidden the vote for
    /// version 4 from [`Self::for_chain`] could otherwise present a controlled asset as a plain one.
    pub(crate) fn check_form(&self, call: &impl StateCall, proof: &Proof) -> Result<(), Error> {
        let version = proof.block.header.version;
        if version < 4 || call.for_version_4().is_none() {
            return Ok(());
        }
        self.0.version.fetch_max(version, Ordering::Relaxed);
        Err(Error::unverified(
            "the chain has protocol version 4, but a node reported an earlier one. Repeat the request",
        ))
    }

    /// Runs a state query as [`Self::state`] does, but without changing it.
    pub(crate) async fn exact_state<C: StateCall>(
        &self,
        call: C,
    ) -> Result<Verified<Option<C::Value>>, Error> {
        self.read_state(call, self.0.settings.allow_stale).await
    }

    pub(crate) async fn read_state<C: StateCall>(
        &self,
        call: C,
        allow_stale: bool,
    ) -> Result<Verified<Option<C::Value>>, Error> {
        let options = call.options();
        let mut params = json!(call);
        let mut min_height = options.min_height.unwrap_or_default();
        if options.height == At::Latest {
            min_height = min_height.max(self.seen_height());
        }
        (params["min_height"], params["prove"]) = (json!(min_height), json!(self.is_verifying()));
        let call = &call;
        let params = &params;
        let read = |node| async move {
            let (found, stale) = self.state_at_node(node, call, params).await?;
            options.check_current(stale.filter(|_| !allow_stale))?;
            if found.height < min_height {
                return Err(Error::unverified("it is older than a block that was seen before"));
            }
            Ok(found)
        };
        self.on_any_node(read).await
    }

    /// Returns one node's answer, and its health if it has marked the answer as stale.
    async fn state_at_node<C: StateCall>(
        &self,
        node: usize,
        call: &C,
        params: &Value,
    ) -> Result<(Verified<Option<C::Value>>, Option<HealthStatus>), Error> {
        let Some(known) = self.light_client().await? else {
            let (found, stale) = match self.call_node::<StateAnswer<C::Value>>(node, C::METHOD, params).await
            {
                Ok(StateAnswer { value, height, timestamp_ms, stale, .. }) => {
                    (Verified { value: Some(value), height, timestamp_ms }, stale)
                }
                Err(error) => {
                    let absence = absence(error)?;
                    let height = Deserialize::deserialize(&absence.data["height"]).unwrap_or_default();
                    (Verified { value: None, height, timestamp_ms: TimestampMs::ZERO }, absence.stale())
                }
            };
            self.note_height(found.height);
            return Ok((found, stale));
        };
        let Proven { proof, stale } = match self.call_node(node, C::METHOD, params).await {
            Ok(answer) => answer,
            Err(error) => {
                absence(error).map(|absence| Proven { proof: absence.proof(), stale: absence.stale() })?
            }
        };
        let proof = require_proof(proof)?;
        self.verify(node, &proof, (call.options().height == At::Latest).then_some(&*known)).await?;
        self.check_form(call, &proof)?;
        self.check_age(call.options().max_age_ms, &proof)?;
        Ok((Verified::new(replay_state(call, &proof)?, &proof), stale))
    }

    /// Checks that the block of a proof is as recent as a query's `max_age_ms` demands.
    pub(crate) fn check_age(&self, max_age_ms: Option<u64>, proof: &Proof) -> Result<(), ProofError> {
        // The age is measured with the local clock, because the node's value is not proven.
        let age = self.0.host.unix_ms().saturating_sub(proof.block.header.timestamp_ms.0);
        if let Some(max) = max_age_ms.filter(|max| age > *max) {
            return Err(ProofError::Other(format!(
                "a block that is {age} ms old, but max_age_ms allows only {max} ms"
            )));
        }
        Ok(())
    }

    /// Reads a block, a header, a transaction or receipts. The response is verified if the client has a genesis document.
    ///
    /// # Errors
    /// Fails with [`ErrorKind::NotFound`] if no node has the item, which cannot be proven.
    pub async fn block<C: BlockCall>(&self, call: C) -> Result<Verified<C::Value>, Error> {
        let call = call.proven();
        self.on_any_node(|node| self.block_at_node(node, &call)).await
    }

    /// Runs a call that has `prove` set on one node.
    pub(crate) async fn block_at_node<C: BlockCall>(
        &self,
        node: usize,
        call: &C,
    ) -> Result<Verified<C::Value>, Error> {
        let proof = self.verified_proof(node, call).await?;
        Ok(Verified::new(call.replay(&proof)?, &proof))
    }

    /// Returns the verified proof in one node's response. The caller must check what it is a proof of.
    pub(crate) async fn verified_proof<C: BlockCall>(
        &self,
        node: usize,
        call: &C,
    ) -> Result<Box<Proof>, Error> {
        let known = self.light_client().await?.filter(|_| call.wants_latest());
        let proof = require_proof(self.call_node::<Proven>(node, C::METHOD, &json!(call)).await?.proof)?;
        self.verify(node, &proof, known.as_deref()).await?;
        Ok(proof)
    }
}
