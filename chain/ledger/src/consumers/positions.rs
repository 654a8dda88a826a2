//! The position of a consumer, and the limits on the number and names of consumers.

use quorate_types::Height;
use std::collections::BTreeMap;

/// Maximum number of registered consumers per ledger.
pub const CONSUMERS_MAX: usize = 32;
/// Maximum length of a consumer's name, in bytes.
pub const CONSUMER_NAME_BYTES_MAX: usize = 64;

/// A registered consumer of the block stream.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Consumer {
    /// The name under which the consumer registered.
    pub name: String,
    /// The height of the first block that the consumer has not acknowledged.
    pub next: Height,
}

/// The first unacknowledged height of each consumer, by name.
pub(super) type Positions = BTreeMap<String, Height>;

/// Returns whether a name is allowed. The character set makes names safe to use in logs and metric labels.
pub(super) fn is_valid_name(name: &str) -> bool {
    (1..=CONSUMER_NAME_BYTES_MAX).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}
