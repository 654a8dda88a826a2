//! The output of `quorate ledger verify` and `stats`.

use crate::error::Error;
use quorate_client_commands::format_bytes;
use quorate_ledger::tools::{Damage, Findings, KindStats, Part, Remedy, StateVerdict, Stats, Verified};
use quorate_ledger::{SnapshotCatalog, SnapshotId};
use quorate_platform::output::{Output, table};
use quorate_types::Height;
use serde_json::{Value, json};
use std::collections::BTreeMap;

pub(super) fn verify(verified: &Verified, output: Output) -> Result<(), Error> {
    output.answer(&verify_text(verified), &verify_json(verified))?;
    match verified.findings.count() {
        0 => Ok(()),
        count => Err(Error::Usage(format!(
            "the ledger is damaged in {count} places. The report lists them, with the remedy"
        ))),
    }
}

fn verify_text(verified: &Verified) -> String {
    let findings = &verified.findings;
    let mut rows = vec![
        ("height", format!("{}, at {} ms", verified.tip, verified.tip_time_ms)),
        ("verified", format!("{} blocks with {} transactions", verified.proven, verified.transactions)),
        ("set changes", verified.epochs.to_string()),
        ("state", state(&verified.state)),
    ];
    if let Some(height) = verified.executed {
        rows.push(("executed", format!("up to height {height}, with the certified results")));
    }
    if verified.uncommitted > 0 {
        rows.push((
            "uncommitted",
            format!("{} proposed blocks after the last committed one, which is normal", verified.uncommitted),
        ));
    }
    if let Some(tail) = &verified.torn_tail {
        let text = format!(
            "{} bytes of an incomplete write at {}, which the next start discards",
            tail.bytes, tail.position
        );
        rows.push(("unsynced tail", text));
    }
    for Damage { part, what, .. } in findings.listed() {
        rows.push(("damaged", format!("{}: {what}", part_name(*part))));
    }
    let unlisted = findings.count() - findings.listed().len() as u64;
    if unlisted > 0 {
        rows.push(("", format!("and {unlisted} more")));
    }
    if let Some(first) = findings.first_height() {
        rows.push(("intact", format!("blocks up to {}", first.previous())));
    }
    rows.push(("what to do", remedy(findings).to_owned()));
    table(&rows)
}

const fn part_name(part: Part) -> &'static str {
    match part {
        Part::Journal => "journal",
        Part::Store => "store",
        Part::VoteLog => "votes",
    }
}

fn state(state: &StateVerdict) -> String {
    match state {
        StateVerdict::Whole { entries, applied } => {
            format!(
                "{entries} entries that match the certified state root, synced to disk up to height \
                 {applied}"
            )
        }
        StateVerdict::Damaged => "damaged".to_owned(),
        StateVerdict::NotChecked(why) => format!("not checked: {why}"),
    }
}

const fn remedy(findings: &Findings) -> &'static str {
    match findings.remedy() {
        Remedy::Nothing => "nothing, because no damage was found",
        Remedy::RepairIndex => {
            "only the state store is damaged. Rebuild it with `quorate ledger repair-index`, or start the \
             node, which rebuilds it too"
        }
        Remedy::Import => {
            "start the node, which repairs the journal from its peers. If no peer has the blocks, \
             replace the ledger. Get an archive from another node (`quorate ledger export`), move \
             data/journal/chain and data/state elsewhere, and run `quorate ledger import`. Keep the moved \
             files, which may have blocks that the archive lacks. Leave the vote log in data/journal/votes in place"
        }
        Remedy::NewKeys => {
            "the vote log is damaged, so its key must not vote again. Give the validator new keys with \
             `quorate validator renew`, and then run this command again"
        }
    }
}

fn verify_json(verified: &Verified) -> Value {
    let findings = &verified.findings;
    let state = match &verified.state {
        StateVerdict::Whole { entries, applied } => {
            json!({ "verdict": "whole", "entries": entries, "checkpoint_height": applied })
        }
        StateVerdict::Damaged => json!({ "verdict": "damaged" }),
        StateVerdict::NotChecked(why) => json!({ "verdict": "not_checked", "reason": why }),
    };
    let damage = |damage: &Damage| json!({ "part": part_name(damage.part), "from_height": damage.height, "what": damage.what });
    json!({
        "whole": findings.count() == 0, "height": verified.tip, "time_ms": verified.tip_time_ms,
        "blocks_proven": verified.proven, "transactions": verified.transactions,
        "set_changes": verified.epochs, "uncommitted_bodies": verified.uncommitted,
        "unsynced_tail_bytes": verified.torn_tail.map_or(0, |tail| tail.bytes), "state": state,
        "executed_to": verified.executed, "damage_count": findings.count(),
        "damage": findings.listed().iter().map(damage).collect::<Vec<_>>(),
        "damaged_from_height": findings.first_height(), "what_to_do": remedy(findings),
    })
}

pub(super) fn stats(counted: &Stats, catalog: &SnapshotCatalog, output: Output) -> Result<(), Error> {
    let snapshots: Vec<_> = catalog.status().bases.into_iter().map(|(id, _)| id).collect();
    let mut json = stats_json(counted);
    json["first_block"] = json!(catalog.first());
    json["bases"] = snapshots.iter().map(|id| json!({ "height": id.height, "bytes": id.bytes })).collect();
    output.answer(&stats_text(counted, catalog.first(), &snapshots), &json)?;
    if counted.damaged > 0 {
        return Err(Error::Usage(format!(
            "{} damaged records could not be read and are not counted. Run `quorate ledger verify` to list \
             them",
            counted.damaged
        )));
    }
    Ok(())
}

fn stats_text(stats: &Stats, first: Height, snapshots: &[SnapshotId]) -> String {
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
        ("journal", format!("{} in {} segments", format_bytes(stats.journal.disk_bytes), stats.segments)),
        ("  compressed", compression(stats)),
        ("  transactions", format_bytes(stats.transaction_bytes)),
        ("  bodies", format_bytes(stats.body_bytes)),
        ("  commits", format_bytes(stats.commit_bytes)),
        ("store", format_bytes(stats.store_bytes)),
        ("  live data", format_bytes(stats.store_live_bytes())),
        ("per transaction", format!("{} in all files", each(stats.bytes_per_transaction()))),
        ("", format!("{} in the journal's records", each(stats.journal_bytes_per_transaction()))),
    ];
    let kinds = stats.state.iter().map(|(kind, sum)| (format!("state: {kind}"), sum));
    let tables = stats.indexes.iter().map(|(name, sum)| (format!("index: {name}"), sum));
    let kinds: Vec<_> = kinds
        .chain(tables)
        .map(|(name, sum)| (name, format!("{} entries, {}", sum.entries, format_bytes(sum.bytes))))
        .collect();
    let kinds = kinds.iter().map(|(name, sum)| (name.as_str(), sum.clone()));
    let snapshots = snapshots
        .iter()
        .map(|id| ("snapshot", format!("at height {}, {}", id.height, format_bytes(id.bytes))));
    table(&rows.into_iter().chain(snapshots).chain(kinds).collect::<Vec<_>>())
}

/// Describes the compressed segments of the block journal, and their size in relation to the transactions in
/// them.
fn compression(stats: &Stats) -> String {
    let size = &stats.journal;
    let segments =
        format!("{} in {} segments", format_bytes(size.compressed_bytes), size.compressed_segments);
    match stats.compressed_transaction_bytes {
        0 => segments,
        signed => format!(
            "{segments}, {:.2} times their transactions",
            size.compressed_bytes as f64 / signed as f64
        ),
    }
}

fn stats_json(stats: &Stats) -> Value {
    let sums = |kinds: &BTreeMap<String, KindStats>| {
        let sum = |sum: &KindStats| json!({ "entries": sum.entries, "bytes": sum.bytes });
        kinds.iter().map(|(kind, of)| (kind.clone(), sum(of))).collect::<serde_json::Map<_, _>>()
    };
    json!({
        "height": stats.height, "epoch": stats.epoch, "transactions": stats.transactions,
        "failed_transactions": stats.failed, "first_block_ms": stats.first_ms, "last_block_ms": stats.last_ms,
        "checkpoint_height": stats.checkpoint, "journal_segments": stats.segments,
        "journal_bytes": stats.journal.disk_bytes, "body_bytes": stats.body_bytes,
        "journal_uncompressed_bytes": stats.journal.uncompressed_bytes,
        "compressed_segments": stats.journal.compressed_segments, "compressed_bytes": stats.journal.compressed_bytes,
        "transaction_bytes": stats.transaction_bytes,
        "compressed_transaction_bytes": stats.compressed_transaction_bytes,
        "commit_bytes": stats.commit_bytes, "store_bytes": stats.store_bytes,
        "store_live_bytes": stats.store_live_bytes(),
        "bytes_per_transaction": stats.bytes_per_transaction(),
        "journal_bytes_per_transaction": stats.journal_bytes_per_transaction(),
        "state": sums(&stats.state), "indexes": sums(&stats.indexes), "damaged_places": stats.damaged,
    })
}
