//! The Prometheus metrics of the private data vault. They have no labels, so they name no collection of
//! records and no member organisation.

use crate::telemetry::memory_metrics::coarse;
use prometheus_client::encoding::text::encode_registry;
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::Registry;
use quorate_vault::VaultMetrics;

/// Returns the metrics in the OpenMetrics text format, without its end marker. `coarse` rounds the stored bytes down, because
/// the difference between two exact readings would reveal a record's size.
#[rustfmt::skip]
pub(crate) fn text(figures: &VaultMetrics, writer_bytes_max: u64) -> String {
    let gauges = [
        ("ready", figures.ready.into(), "Whether the vault has caught up with the chain and its storage works (1) or not (0)"),
        ("key_published", figures.key_published.into(), "Whether the vault's key is in its organisation's vault descriptor (1) or not (0)"),
        ("height", figures.height.0, "Height of the last block that the vault has applied"),
        ("collections", figures.collections, "Collections of which the vault's organisation is a member"),
        ("records", figures.stored, "Stored private records, including pending and retained ones"),
        ("stored_bytes", coarse(figures.stored_bytes), "Bytes of stored records that count towards the vault's limits, rounded down to a multiple of 64 MiB"),
        ("largest_writer_bytes", coarse(figures.largest_writer_bytes), "Stored bytes of the writing organisation that has the most, rounded down to a multiple of 64 MiB"),
        ("writer_bytes_max", writer_bytes_max, "Limit on the stored bytes of each writing organisation"),
        ("pending_records", figures.pending, "Stored records that are not committed"),
        ("missing_records", figures.missing, "Committed, readable records that the vault has not fetched"),
        ("records_to_delete", figures.to_delete, "Erased or expired records that the vault has yet to delete"),
        ("deletion_overdue_seconds", figures.overdue_ms / 1_000, "Time for which the oldest deletion has been due, or 0 if there is none"),
        ("retained_records", figures.retained, "Erased records that the vault keeps, because its organisation had been removed from the collection"),
        ("peers", figures.peers, "Other vaults with which this vault shares a collection"),
        ("connected_peers", figures.connected, "Other vaults that are connected"),
    ];
    let counters = [
        ("receipts", figures.receipts_total, "Storage receipts that the vault has signed, including those for its own records"),
        ("failed_writes", figures.failed_writes_total, "Writes that failed, because too few members stored the record"),
        ("repaired_records", figures.repaired_total, "Committed records that the vault has fetched or imported"),
        ("deleted_records", figures.deleted_total, "Erased, expired or abandoned records that the vault has deleted"),
        ("damaged_records", figures.damaged_total, "Stored records that were found damaged"),
        ("invalid_responses", figures.invalid_responses_total, "Responses of other vaults with wrong contents or signatures"),
    ];
    let mut registry = Registry::with_prefix("quorate_vault");
    for (name, value, help) in gauges {
        registry.register(name, help, ConstGauge::new(i64::try_from(value).unwrap_or(i64::MAX)));
    }
    for (name, value, help) in counters {
        registry.register(name, help, ConstCounter::new(value));
    }
    let mut text = String::new();
    // Writing to a String cannot fail.
    let _ = encode_registry(&mut text, &registry);
    text
}

#[test]
fn the_size_of_a_record_does_not_show() {
    let with = |bytes| {
        let figures =
            VaultMetrics { stored_bytes: bytes, largest_writer_bytes: bytes, ..VaultMetrics::default() };
        text(&figures, 0)
    };
    let largest = quorate_types::private::CONTENTS_BYTES_MAX as u64;
    assert_eq!(with((64 << 20) + 600), with((64 << 20) + 600 + largest));
    assert_eq!(with((64 << 20) + 600).matches("_bytes 67108864\n").count(), 2);
}
