//! The position of a consumer (such as an indexer) in the stream of committed blocks, and the limits on the
//! number and names of consumers.

use quorate_types::Height;
use std::collections::BTreeMap;

/// Maximum number of registered block stream consumers (such as indexers) per ledger.
pub const CONSUMERS_MAX: usize = 32;
/// Maximum length of a block stream consumer's name, in bytes.
pub const CONSUMER_NAME_BYTES_MAX: usize = 64;

/// A registered consumer of the stream of committed blocks, such as an indexer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consumer {
    /// The name under which the consumer registered.
    pub name: String,
    /// The height of the first block that the consumer has not acknowledged.
    pub next: Height,
}

/// The first unacknowledged height of each consumer of the block stream, by name.
pub(super) type Positions = BTreeMap<String, Height>;

/// Returns whether a name for a block stream consumer is allowed. The character set makes names safe to use
/// in logs and metric labels.
pub(super) fn is_valid_name(name: &str) -> bool {
    (1..=CONSUMER_NAME_BYTES_MAX).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}
