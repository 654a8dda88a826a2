//! The state of a client's proof verification.

use quorate_types::CertifiedHeader;
use quorate_types::proof::LightClient;
use std::sync::Arc;

/// The validator sets that a client trusts.
pub(crate) struct Trust {
    pub(crate) light: Arc<LightClient>,
    /// The block that `light` verified last. Consecutive responses often rest on the same one, and its signatures are most
    /// of the work.
    pub(crate) verified: Option<CertifiedHeader>,
}

impl Trust {
    pub(crate) fn new(light: LightClient) -> Self {
        Self { light: Arc::new(light), verified: None }
    }
}
