//! Fetches proof files, which can be verified offline.

use crate::client::Client;
use crate::error::Error;
use crate::lock::lock;
use quorate_rpc_types::block::{HeaderAt, Tx};
use quorate_rpc_types::folder::FileView;
use quorate_rpc_types::proven::Verified;
use quorate_rpc_types::{At, SAVED_BYTES_MAX, SavedProof, Unproven};
use quorate_types::AccountId;
use quorate_types::proof::{LightClient, Proof, ProofError};
use serde_json::{Value, json};
use std::sync::Arc;

impl Client {
    /// Calls a method with a proof, and collects everything that `quorate proof verify` needs to check it offline.
    ///
    /// For a receipt, use the method `tx` with the parameter `id`. The proof is verified if the client has a genesis
    /// document.
    ///
    /// # Errors
    /// Fails if no node gives a valid response. The proof of a statement also fails if it reveals payments between other
    /// accounts, unless the parameter `allow_other_payments` is `true`.
    pub async fn proof(&self, method: &str, params: Value) -> Result<SavedProof, Error> {
        self.on_any_node(|node| Box::pin(self.proof_at_node(node, method, &params))).await
    }

    pub(crate) async fn proof_at_node(
        &self,
        node: usize,
        method: &str,
        params: &Value,
    ) -> Result<SavedProof, Error> {
        if !params.is_object() {
            return Err(Error::invalid("the parameters must be an object"));
        }
        let request = SavedProof::request(method, params);
        let answer = match self.call_node::<Value>(node, method, &request).await {
            Ok(result) => Ok(result),
            Err(error) => Err(error.rpc().filter(|rpc| rpc.proof().is_some()).cloned().ok_or(error)?),
        };
        let mut saved = SavedProof::new(method, request, answer);
        if !self.0.settings.allow_stale {
            saved.check_current()?;
        }
        if let Some((folder, file)) = saved.file() {
            saved.add_writer(self.writer_of(node, folder, &file).await?);
        }
        // The proof needs the last block of each earlier epoch, which proves a validator set change. These changes are not
        // verified yet, so a malicious node could send them without end.
        let mut bytes = 0;
        while let Some(from) = saved.missing_epoch_end() {
            let ends = self.epoch_ends(node, from).await?;
            bytes += json!(ends).to_string().len();
            if ends.is_empty() || bytes > SAVED_BYTES_MAX {
                let missing = "the validator set changes that it needs are missing or too large";
                return Err(ProofError::Incomplete(missing.to_owned()).into());
            }
            saved.add_ends(ends);
        }
        self.verify_saved(node, &saved).await?;
        saved.check_other_payments(params).map_err(Error::invalid)?;
        Ok(saved)
    }

    /// Verifies a proof file, and returns the proven response, or `None` if the client has no genesis document. Unlike an
    /// offline check, this also rejects a block that retired keys have forged.
    pub(crate) async fn verify_saved(
        &self,
        node: usize,
        saved: &SavedProof,
    ) -> Result<Option<Verified<Value>>, Error> {
        let (Some(trust), Some(known)) = (&self.0.trust, self.light_client().await?) else { return Ok(None) };
        let mut light = LightClient::clone(&known);
        let verified = match saved.verify_learning(&mut light) {
            Ok(verified) => verified,
            Err(Unproven::Proof(error)) => return Err(self.explain_rejection(node, &known, error).await),
            Err(error) => return Err(Error::unverified(error)),
        };
        // Headers are linked only to epoch ends that the client has adopted, because it remembers the linked blocks.
        if light.epoch() > known.epoch() {
            self.adopt(trust, light.clone()).await?;
        }
        let adopted = Arc::clone(&lock(trust).light);
        if !adopted.continues(&light) {
            return Err(Error::unverified("its validator set changes contradict those of another response"));
        }
        for block in saved.blocks().map_err(Error::unverified)? {
            self.check_ancestor(trust, node, &adopted, &block).await?;
        }
        Ok(Some(verified))
    }

    /// Fetches the proof of the transaction that wrote a file in a shared folder (a file tree on the chain).
    async fn writer_of(&self, node: usize, folder: AccountId, file: &FileView) -> Result<Proof, Error> {
        // This fails with `pruned` if the block is gone, whereas the search would just find nothing.
        self.ask_node(node, &HeaderAt { height: At::Height(file.written), prove: false }).await?;
        let found = self.ask_node(node, &file.search()).await?;
        let proof = match file.written_by(folder, &found.transactions) {
            Some(id) => self.ask_node(node, &Tx { id, prove: true }).await?.proof,
            None => None,
        };
        let missing = || {
            ProofError::Incomplete(format!(
                "the node did not return the transaction in block {} that wrote the file",
                file.written
            ))
        };
        Ok(*proof.ok_or_else(missing)?)
    }
}
