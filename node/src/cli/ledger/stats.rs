//! `quorate ledger stats`.

use super::arguments::HomeArgs;
use super::progress::Meter;
use super::reporting::{bytes, explain};
use crate::error::CliError;
use quorate_ledger::tools::{JournalStats, KindStats, Stats, stats_with_journal};
use quorate_ledger::{BaseId, Shelf};
use quorate_platform::output::Output;
use quorate_platform::output::table;
use quorate_types::Height;
use serde_json::{Value, json};
use std::collections::BTreeMap;

pub(super) fn run(args: &HomeArgs, output: Output) -> Result<(), CliError> {
    let _owner = args.keep_owner();
    let genesis = args.genesis()?;
    let mut meter = Meter::new(output)?;
    let counted = stats_with_journal(&args.data(), &genesis, &mut meter);
    meter.clear();
    let (counted, journal) = counted.map_err(explain)?;
    let shelf = Shelf::open(&args.data(), &genesis)?;
    let bases: Vec<_> = shelf.status().bases.into_iter().map(|(id, _)| id).collect();
    let mut json = to_json(&counted, &journal);
    json["first_block"] = json!(shelf.first());
    json["bases"] = bases.iter().map(|id| json!({ "height": id.height, "bytes": id.bytes })).collect();
    output.answer(&text(&counted, &journal, shelf.first(), &bases), &json)?;
    if counted.damaged > 0 {
        return Err(CliError::LedgerDamaged(format!(
            "{} damaged records could not be read and are not counted. Run `quorate ledger verify` to list \
             them",
            counted.damaged
        )));
    }
    Ok(())
}

fn text(stats: &Stats, journal: &JournalStats, first: Height, bases: &[BaseId]) -> String {
    let time = |time: Option<_>| time.map_or_else(|| "none".to_owned(), |time| format!("{time} ms"));
    let each = |bytes: Option<u64>| bytes.map_or_else(|| "none".to_owned(), |bytes| format!("{bytes} bytes"));
    let checkpoint = stats.checkpoint.map_or_else(|| "none".to_owned(), |height| height.to_string());
    let rows = [
        ("height", stats.height.to_string()),
        ("kept", format!("blocks from height {first} on")),
        ("epoch", stats.epoch.to_string()),
        ("transactions", format!("{}, of which {} failed", stats.transactions, stats.failed)),
        ("first block", time(stats.first_ms)),
        ("last block", time(stats.last_ms)),
        ("store synced to", checkpoint),
        ("journal", format!("{} in {} segments", bytes(stats.journal_bytes), stats.segments)),
        ("  compressed", compression(journal)),
        ("  transactions", bytes(journal.transaction_bytes)),
        ("  bodies", bytes(stats.body_bytes)),
        ("  commits", bytes(stats.commit_bytes)),
        ("store", bytes(stats.store_bytes)),
        ("  live data", bytes(stats.store_live_bytes())),
        ("per transaction", format!("{} in all files", each(stats.bytes_per_transaction()))),
        ("", format!("{} in the journal's records", each(stats.journal_bytes_per_transaction()))),
    ];
    let kinds = stats.state.iter().map(|(kind, sum)| (format!("state: {kind}"), sum));
    let tables = stats.indexes.iter().map(|(name, sum)| (format!("index: {name}"), sum));
    let kinds: Vec<_> = kinds
        .chain(tables)
        .map(|(name, sum)| (name, format!("{} entries, {}", sum.entries, bytes(sum.bytes))))
        .collect();
    let kinds = kinds.iter().map(|(name, sum)| (name.as_str(), sum.clone()));
    let bases = bases.iter().map(|id| ("snapshot", format!("at height {}, {}", id.height, bytes(id.bytes))));
    table(&rows.into_iter().chain(bases).chain(kinds).collect::<Vec<_>>())
}

/// Describes the compressed segments of the block journal, and their size in relation to the transactions in
/// them.
fn compression(journal: &JournalStats) -> String {
    let size = &journal.size;
    let segments = format!("{} in {} segments", bytes(size.compressed_bytes), size.compressed_segments);
    match journal.compressed_transaction_bytes {
        0 => segments,
        signed => format!(
            "{segments}, {:.2} times their transactions",
            size.compressed_bytes as f64 / signed as f64
        ),
    }
}

fn to_json(stats: &Stats, journal: &JournalStats) -> Value {
    let sums = |kinds: &BTreeMap<String, KindStats>| {
        let sum = |sum: &KindStats| json!({ "entries": sum.entries, "bytes": sum.bytes });
        kinds.iter().map(|(kind, of)| (kind.clone(), sum(of))).collect::<serde_json::Map<_, _>>()
    };
    json!({
        "height": stats.height, "epoch": stats.epoch, "transactions": stats.transactions,
        "failed_transactions": stats.failed, "first_block_ms": stats.first_ms, "last_block_ms": stats.last_ms,
        "checkpoint_height": stats.checkpoint, "journal_segments": stats.segments,
        "journal_bytes": stats.journal_bytes, "body_bytes": stats.body_bytes,
        "journal_uncompressed_bytes": journal.size.uncompressed_bytes,
        "compressed_segments": journal.size.compressed_segments, "compressed_bytes": journal.size.compressed_bytes,
        "transaction_bytes": journal.transaction_bytes,
        "compressed_transaction_bytes": journal.compressed_transaction_bytes,
        "commit_bytes": stats.commit_bytes, "store_bytes": stats.store_bytes,
        "store_live_bytes": stats.store_live_bytes(),
        "bytes_per_transaction": stats.bytes_per_transaction(),
        "journal_bytes_per_transaction": stats.journal_bytes_per_transaction(),
        "state": sums(&stats.state), "indexes": sums(&stats.indexes), "damaged_places": stats.damaged,
    })
}
