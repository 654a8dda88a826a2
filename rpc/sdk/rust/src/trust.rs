//! The state of a client's proof verification.

use crate::ancestors::Ancestors;
use quorate_types::CertifiedHeader;
use quorate_types::proof::LightClient;
use std::sync::Arc;

/// The validator sets and the blocks that a client has verified.
pub(crate) struct Trust {
    pub(crate) light: Arc<LightClient>,
    /// The block that `light` verified last. Consecutive responses often rest on the same one, and its signatures are most
    /// of the work.
    pub(crate) verified: Option<CertifiedHeader>,
    pub(crate) ancestors: Ancestors,
}

impl Trust {
    pub(crate) fn new(light: LightClient) -> Self {
        Self { light: Arc::new(light), verified: None, ancestors: Ancestors::default() }
    }

    /// Replaces the light client with one that has followed it further, and returns the one that is now current. A concurrent
    /// call may have got further still.
    pub(crate) fn advance(&mut self, light: LightClient) -> Arc<LightClient> {
        if light.epoch() > self.light.epoch() && light.continues(&self.light) {
            self.light = Arc::new(light);
            self.verified = None;
        }
        Arc::clone(&self.light)
    }
}
