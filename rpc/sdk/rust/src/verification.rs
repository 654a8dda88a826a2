//! Verifies proofs with the light client of `quorate-types`, and follows validator set changes.

use crate::client::Client;
use crate::error::Error;
use crate::lock::lock;
use crate::trust::Trust;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::{Light, LightView};
use quorate_types::Epoch;
use quorate_types::proof::{LightClient, Proof};
use serde_json::json;
use std::sync::{Arc, Mutex};

impl Client {
    /// Returns the light client as it is now, or `None` if responses are not verified.
    pub(crate) fn light_client(&self) -> Option<Arc<LightClient>> {
        self.0.trust.as_ref().map(|trust| Arc::clone(&lock(trust).light))
    }

    /// Verifies a proof from `node`, if the client has a genesis document. The caller must check what it is a proof of.
    pub(crate) async fn verify(&self, node: usize, proof: &Proof) -> Result<(), Error> {
        if let Some(trust) = &self.0.trust {
            self.0.host.check_proof(node, proof)?;
            if lock(trust).verified.as_ref() != Some(&proof.block) {
                let light = self.learn(trust, node, proof.block.header.epoch).await?;
                light.verify_by(&proof.block, self.0.host.signature_check()).map_err(|error| {
                    Error::from(error)
                        .with_note("If all nodes fail, check that the genesis document is this chain's")
                })?;
                let mut trust = lock(trust);
                if Arc::ptr_eq(&trust.light, &light) {
                    trust.verified = Some(proof.block.clone());
                }
            }
            proof.verify_content()?;
        }
        self.note_height(proof.block.header.height);
        Ok(())
    }

    /// Returns a light client that has followed the validator set changes up to `epoch`, as far as `node` supplies them.
    pub(crate) async fn learn(
        &self,
        trust: &Mutex<Trust>,
        node: usize,
        epoch: Epoch,
    ) -> Result<Arc<LightClient>, Error> {
        let known = Arc::clone(&lock(trust).light);
        if known.epoch() >= epoch {
            return Ok(known);
        }
        let mut light = LightClient::clone(&known);
        while light.epoch() < epoch {
            let before = light.epoch();
            let page: LightView =
                self.call_node(node, Light::METHOD, &json!(Light { from: light.lacks_end_of() })).await?;
            page.ends.iter().try_for_each(|end| light.learn(end))?;
            if light.epoch() == before {
                break;
            }
        }
        // Another call may have learnt more meanwhile. Nothing is kept that the trusted checkpoint has not confirmed.
        let mut trust = lock(trust);
        if light.pin_ahead().is_none()
            && light.epoch() > trust.light.epoch()
            && (Arc::ptr_eq(&trust.light, &known) || light.continues(&trust.light))
        {
            *trust = Trust::new(light);
        }
        Ok(Arc::clone(&trust.light))
    }
}
