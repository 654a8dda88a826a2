//! Verifies proofs with the light client of `quorate-types`, and follows validator set changes.

use crate::causes::ForkFound;
use crate::client::Client;
use crate::error::Error;
use crate::host::BoxFuture;
use crate::lock::lock;
use crate::trust::Trust;
use quorate_rpc_types::block::{EPOCH_ENDS_MAX, Light};
use quorate_types::proof::{EpochEnd, LightClient, Proof, ProofError};
use quorate_types::{CertifiedHeader, Epoch};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The pause while another call of the client saves the trust file.
const SAVE_PAUSE: Duration = Duration::from_millis(5);

/// Clears a flag when a call ends or is cancelled.
struct ClearOnDrop<'a>(&'a AtomicBool);

impl Drop for ClearOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(false, Ordering::Release);
    }
}

impl Client {
    /// Returns the validator sets that the client has verified so far, or `None` if it has no genesis document.
    ///
    /// # Errors
    /// Fails if the trust file cannot be used.
    pub async fn light_client(&self) -> Result<Option<Arc<LightClient>>, Error> {
        self.open_trust_file().await?;
        Ok(self.0.trust.as_ref().map(|trust| Arc::clone(&lock(trust).light)))
    }

    /// Takes over the validator sets of the trust file, or creates that file, unless an earlier call has done so.
    pub(crate) async fn open_trust_file(&self) -> Result<(), Error> {
        let (Some(file), Some(trust)) = (&self.0.settings.trust_file, &self.0.trust) else { return Ok(()) };
        if !self.0.is_trust_file_unread.load(Ordering::Acquire) {
            return Ok(());
        }
        let known = Arc::clone(&lock(trust).light);
        let mut stored = Box::pin(file.load(&known)).await?;
        if let Some(checkpoint) = self.0.settings.trusted_checkpoint {
            let conflict = |error| file.error(format!("it conflicts with the trusted checkpoint: {error}"));
            stored = stored.pinned(checkpoint).map_err(conflict)?;
        }
        self.save_trust(&stored).await?;
        lock(trust).advance(stored);
        self.0.is_trust_file_unread.store(false, Ordering::Release);
        Ok(())
    }

    /// Saves validator sets in the trust file, if there is one. Concurrent calls take turns, because a storage without a lock
    /// could otherwise replace a later epoch with an earlier one.
    fn save_trust<'a>(&'a self, light: &'a LightClient) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            let Some(file) = &self.0.settings.trust_file else { return Ok(()) };
            while self.0.is_saving_trust.swap(true, Ordering::Acquire) {
                self.0.host.sleep(SAVE_PAUSE).await;
            }
            let _turn = ClearOnDrop(&self.0.is_saving_trust);
            Ok(file.keep(light).await?)
        })
    }

    /// Verifies a proof from `node`, if the client has a genesis document. The caller must check what it is a proof of.
    ///
    /// If the proof must be of the latest block, `at_request` has the validator sets that were known before the request. Those
    /// that are known now would reject an honest response if an epoch has ended since.
    pub(crate) async fn verify(
        &self,
        node: usize,
        proof: &Proof,
        at_request: Option<&LightClient>,
    ) -> Result<(), Error> {
        if let Some(trust) = &self.0.trust {
            let is_current = at_request.map_or(Ok(()), |known| known.check_latest(&proof.block));
            self.verify_block(trust, node, &proof.block, is_current).await?;
            proof.verify_content()?;
        }
        self.note_height(proof.block.header.height);
        Ok(())
    }

    /// Verifies that a block belongs to the chain. An error in `is_current` is returned after the check of the signatures,
    /// which may give evidence of a fork, and before the download of any headers.
    fn verify_block<'a>(
        &'a self,
        trust: &'a Mutex<Trust>,
        node: usize,
        block: &'a CertifiedHeader,
        is_current: Result<(), ProofError>,
    ) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            if lock(trust).verified.as_ref() == Some(block) {
                return Ok(is_current?);
            }
            let light = self.learn(trust, node, block.header.epoch).await?;
            if let Err(error) = light.verify_by(block, self.0.host.signature_check()) {
                return Err(self.explain_rejection(node, &light, error).await);
            }
            is_current?;
            self.check_ancestor(trust, node, &light, block).await?;
            let mut trust = lock(trust);
            if Arc::ptr_eq(&trust.light, &light) {
                trust.verified = Some(block.clone());
            }
            Ok(())
        })
    }

    /// Returns a light client that has followed the validator set changes up to `epoch`, as far as `node` supplies them.
    /// Nothing is kept if a change is invalid, or if they do not reach the trusted checkpoint.
    pub(crate) async fn learn(
        &self,
        trust: &Mutex<Trust>,
        node: usize,
        epoch: Epoch,
    ) -> Result<Arc<LightClient>, Error> {
        self.open_trust_file().await?;
        let known = Arc::clone(&lock(trust).light);
        if known.epoch() >= epoch {
            return Ok(known);
        }
        let mut light = LightClient::clone(&known);
        while light.epoch() < epoch {
            let ends = self.epoch_ends(node, light.missing_epoch_end()).await?;
            if ends.is_empty() {
                break;
            }
            if let Err(error) = ends.iter().try_for_each(|end| light.learn(end)) {
                return Err(self.explain_rejection(node, &known, error).await);
            }
        }
        if light.pin_ahead().is_some() {
            return Ok(known);
        }
        self.adopt(trust, light).await
    }

    /// Saves a light client that has verified further validator set changes, and returns the one that is now current.
    pub(crate) async fn adopt(
        &self,
        trust: &Mutex<Trust>,
        light: LightClient,
    ) -> Result<Arc<LightClient>, Error> {
        self.save_trust(&light).await?;
        Ok(lock(trust).advance(light))
    }

    /// Fetches one page of validator set changes, starting at epoch `from`. They are not verified.
    pub(crate) async fn epoch_ends(&self, node: usize, from: Epoch) -> Result<Vec<EpochEnd>, Error> {
        let ends = self.ask_node(node, &Light { from }).await?.ends;
        let in_order = (from.0..=u64::MAX).zip(&ends).all(|(epoch, end)| end.last.header.epoch.0 == epoch);
        if ends.len() > EPOCH_ENDS_MAX || !in_order {
            return Err(self.invalid_response(
                node,
                200,
                "the validator set changes are not those that were requested",
            ));
        }
        Ok(ends)
    }

    /// Converts the reason why `known` has rejected a block into an error, which has the evidence of a fork if there is one.
    /// Invalid signatures may come from a chain that has diverged from the known one.
    pub(crate) fn explain_rejection<'a>(
        &'a self,
        node: usize,
        known: &'a Arc<LightClient>,
        error: ProofError,
    ) -> BoxFuture<'a, Error> {
        Box::pin(async move {
            let may_be_fork = matches!(error, ProofError::Certificate(_) | ProofError::SetChange { .. });
            let fork = if may_be_fork { self.find_fork(node, known).await } else { None };
            match fork.unwrap_or(error) {
                ProofError::Fork(fork) => {
                    let trust_file = self.0.settings.trust_file.as_ref().map(|file| file.path().to_owned());
                    let found = ForkFound { fork, trusted: Arc::clone(known), trust_file };
                    if let Some(report) = self.0.settings.on_fork {
                        report(&found);
                    }
                    Error::fork(found)
                }
                error if may_be_fork => Error::from(error)
                    .with_note("If all nodes fail, check that the genesis document is this chain's"),
                error => error.into(),
            }
        })
    }

    /// Compares a node's validator set changes with the known ones, and returns the first fork among them.
    async fn find_fork(&self, node: usize, known: &LightClient) -> Option<ProofError> {
        let mut light = known.clone();
        let mut from = known.first_epoch();
        while from < known.epoch() {
            let ends = self.epoch_ends(node, from).await.ok()?;
            if let Err(error) = ends.iter().try_for_each(|end| light.learn(end)) {
                return matches!(error, ProofError::Fork(_)).then_some(error);
            }
            from = ends.last()?.last.header.epoch.next();
        }
        None
    }
}
