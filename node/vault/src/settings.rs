//! The settings of a vault.

use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, OrganisationId, PublicKey};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

/// The identity, directory and limits of a vault.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The directory of the vault's files. It is created so that only this user can read it.
    pub directory: PathBuf,
    /// The organisation whose records the vault stores.
    pub organisation: OrganisationId,
    /// The vault key, which signs storage receipts and identifies the vault to its peers.
    pub key: SecretKey,
    /// The chain that the node's chain has replaced in a disaster recovery. The default is none.
    pub predecessor: Option<ChainId>,
    /// The longest time for which the vault agrees to hold a record that is not committed yet. The default is
    /// seven days.
    pub deadline_max: Duration,
    /// Maximum bytes stored for each writing organisation. The default is 16 GiB.
    pub writer_bytes_max: u64,
    /// Maximum bytes of records that are not committed yet, for each writing organisation. The default is 1
    /// GiB.
    pub pending_bytes_max: u64,
    /// The free disk space below which the vault stores no more records. The default is 0.
    pub reserve_bytes: u64,
    /// The pause between two scrubs (integrity checks) of all stored records. The default is six hours.
    pub scrub_pause: Duration,
    /// The keys of the [relays](crate::VaultRelay) that the vault dials, each with its `host:port`. The default is none.
    pub relays: BTreeMap<PublicKey, String>,
}

impl Settings {
    /// Creates settings with the default limits.
    #[must_use]
    pub fn new(directory: impl Into<PathBuf>, organisation: OrganisationId, key: SecretKey) -> Self {
        Self {
            directory: directory.into(),
            organisation,
            key,
            predecessor: None,
            deadline_max: Duration::from_hours(7 * 24),
            writer_bytes_max: 16 << 30,
            pending_bytes_max: 1 << 30,
            reserve_bytes: 0,
            scrub_pause: Duration::from_hours(6),
            relays: BTreeMap::new(),
        }
    }
}

/// Converts a duration to milliseconds, saturating at the maximum.
pub(crate) fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
