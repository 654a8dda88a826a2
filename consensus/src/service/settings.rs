//! The settings that all hosts of a network share.

use quorate_types::parameters::Parameters;
use quorate_types::{ChainId, ValidatorSet};
use std::sync::Arc;

/// Maximum number of uncommitted blocks in flight. It keeps the headers that link a block to a descendant's
/// certificate within their maximum number.
pub(super) const WINDOW_MAX: u64 = 64;

/// The settings of a network of hosts. They must be the same on every host.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The network's identifier, which every signature covers. Use a hash of the service's name, version and
    /// initial state.
    pub chain: ChainId,
    /// The validator set, which lists the consensus keys of the hosts. A host's position in it is its validator
    /// index.
    pub set: Arc<ValidatorSet>,
    /// The maximum number of uncommitted blocks in progress at once. The value is clamped to the range 1 to 64.
    pub window: u64,
    /// The initial and minimum view timeout, in milliseconds. Set it to a few times the latency of a commit.
    pub timeout_base_ms: u64,
    /// The maximum view timeout, in milliseconds. Set it to at least the longest time that a host needs to recover.
    pub timeout_max_ms: u64,
    /// The interval in milliseconds at which a host retransmits unanswered messages.
    pub status_ms: u64,
    /// The maximum time in milliseconds by which a proposed block's timestamp may be ahead of the local clock.
    pub max_ahead_ms: u64,
    /// The minimum time in milliseconds that the primary waits for more operations while its previous block is
    /// uncommitted. A full block does not wait.
    pub batch_wait_ms: u64,
}

impl Settings {
    /// Creates settings with the default window and time intervals of a Quorate node.
    #[must_use]
    pub fn new(chain: ChainId, set: ValidatorSet) -> Self {
        let defaults = Parameters::default();
        Self {
            chain,
            set: Arc::new(set),
            window: defaults.window.into(),
            timeout_base_ms: defaults.timeout_base_ms.into(),
            timeout_max_ms: defaults.timeout_max_ms.into(),
            status_ms: defaults.status_ms.into(),
            max_ahead_ms: defaults.max_ahead_ms.into(),
            batch_wait_ms: defaults.batch_wait_ms.into(),
        }
    }
}
