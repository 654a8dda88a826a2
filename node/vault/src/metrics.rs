//! The numbers that a vault publishes for metrics.

use quorate_types::Height;

/// A vault's gauges and counters, summed over all collections. They are updated about once a second. After a
/// storage failure, the counts of records and bytes can keep their last values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VaultMetrics {
    /// Whether the vault has caught up with the chain and its storage works.
    pub ready: bool,
    /// Whether the vault's key is in its organisation's descriptor.
    pub key_published: bool,
    /// The height of the last block that the vault has applied.
    pub height: Height,
    /// The number of private data collections of which the organisation is a member.
    pub collections: u64,
    /// The number of stored records, including those not yet committed, and erased ones that the vault keeps
    /// because its organisation had left the collection.
    pub stored: u64,
    /// The bytes that count towards the storage limits.
    pub stored_bytes: u64,
    /// The bytes stored for the writing organisation whose private records take the most space.
    pub largest_writer_bytes: u64,
    /// The number of stored records that are not committed.
    pub pending: u64,
    /// The number of committed private records that the vault is entitled to read but has not received.
    pub missing: u64,
    /// The number of erased or expired records that the vault has yet to delete.
    pub to_delete: u64,
    /// The time for which the oldest outstanding deletion has been due, in milliseconds.
    pub overdue_ms: u64,
    /// The number of erased records that the vault keeps, because its organisation had been removed from the
    /// collection before the erasure.
    pub retained: u64,
    /// The number of other vaults with which this one shares a collection.
    pub peers: u64,
    /// The number of peer vaults that are currently connected.
    pub connected: u64,
    /// The number of storage receipts (confirmations that it has stored a private record) that the vault has
    /// signed since the start, including those for the organisation's own records.
    pub receipts_total: u64,
    /// The number of private record writes that failed since the start, because too few members stored the
    /// record.
    pub failed_writes_total: u64,
    /// The number of missing private records that were fetched from other vaults or imported since the start.
    pub repaired_total: u64,
    /// The erased, expired or abandoned records that were deleted since the start.
    pub deleted_total: u64,
    /// The stored records that were found damaged since the start.
    pub damaged_total: u64,
    /// The number of other vaults' responses with wrong contents or signatures since the start.
    pub invalid_responses_total: u64,
}
