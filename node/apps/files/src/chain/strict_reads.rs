//! Strict reads of a shared folder, which see every block that was committed before they began.
//!
//! A block is committed by the votes of a quorum, and every other quorum contains an honest one of these
//! voters. A validator responds to the API method `attest_settled` only once it has committed the blocks that
//! it had voted for. A state at least as high as the responses of a quorum therefore includes every block
//! that any client saw before the request.

use super::Chain;
use super::nodes::{Nodes, PAUSE, log_invalid_response};
use crate::error::{FileError, Result};
use crate::threads::spawn_on_pool;
use quorate_rpc_client::VerifyingClient;
use quorate_rpc_types::node::AttestSettled;
use quorate_types::Digest;
use quorate_types::proof::{LightClient, SignedAttestation};
use std::collections::BTreeSet;
use std::sync::{Arc, mpsc};
use std::time::Instant;

/// The maximum number of unanswered requests for an attestation (a validator's signed latest height) per
/// node. A node that hangs receives no further ones.
const UNANSWERED: usize = 64;

impl Nodes {
    pub(super) fn check_quorum(&self) -> Result<()> {
        let needed = quorum(&self.trusted());
        if self.all.len() >= needed {
            return Ok(());
        }
        Err(FileError::Node(format!(
            "--strict reads from a quorum of validators, but --rpc lists too few nodes. List at least {needed} \
             validators in --rpc"
        )))
    }

    /// Requests an attestation (a validator's signed latest height) from all nodes in parallel. The channel
    /// yields each response with the index of its node.
    fn attestations(&self, challenge: Digest) -> mpsc::Receiver<(usize, SignedAttestation)> {
        let (answer, answers) = mpsc::channel();
        for (place, node) in self.all.iter().enumerate() {
            let answer = answer.clone();
            let client = node.client.clone();
            let attesting = Arc::clone(&node.attesting);
            // Each unanswered request holds a clone, so the reference count counts them.
            if Arc::strong_count(&attesting) <= UNANSWERED {
                spawn_on_pool(move || {
                    if let Ok(signed) = client.ask(&AttestSettled { challenge }) {
                        let _ = answer.send((place, signed));
                    }
                    drop(attesting);
                });
            }
        }
        answers
    }
}

fn quorum(trusted: &LightClient) -> usize {
    trusted.validators(trusted.epoch()).map_or(usize::MAX, |set| set.quorum().q())
}

impl Chain {
    pub(super) fn reach_quorum(&self) -> Result<()> {
        let deadline = Instant::now() + self.nodes.patience;
        while !self.has_reached_quorum() {
            if Instant::now() >= deadline {
                let what = "cannot read with --strict, because fewer than a quorum of validators reported \
                            their latest height in time. Check the nodes in --rpc, and run `quorate why`";
                return Err(FileError::Node(what.to_owned()));
            }
            std::thread::sleep(PAUSE);
        }
        Ok(())
    }

    /// Asks all nodes for their heights once, and returns whether the cache is now as recent as a quorum of validators.
    fn has_reached_quorum(&self) -> bool {
        let challenge = Digest(rand::random());
        let trusted = self.nodes.trusted();
        let mut reached = BTreeSet::new();
        let Ok(set) = trusted.validators(trusted.epoch()) else { return false };
        for (place, signed) in self.nodes.attestations(challenge) {
            let node = &self.nodes.all[place];
            let attested = signed.attestation;
            if attested.epoch > trusted.epoch() {
                // Learn the new validator set for the next attempt.
                let _ = self.nodes.verifying(node, VerifyingClient::learn_all);
            }
            if attested.epoch != trusted.epoch() || signed.verify(challenge, set, trusted.chain()).is_err() {
                continue;
            }
            // A validator counts only if it proves the height that it attests. Otherwise the quorum must come
            // from the others.
            // `read_mark` fetches a proof of when the folder last changed, and returns the height of that proof.
            let is_known = self.cache.lock().holds_at(attested.height);
            if is_known
                || self
                    .read_mark(node, false)
                    .inspect_err(|error| log_invalid_response(node, error))
                    .is_ok_and(|at| at >= attested.height)
            {
                reached.insert(signed.validator);
            }
            if reached.len() >= set.quorum().q() {
                return true;
            }
        }
        false
    }
}
