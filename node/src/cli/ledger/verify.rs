//! `quorate ledger verify`.

use super::arguments::{HomeArgs, height};
use super::progress::Meter;
use super::reporting::explain;
use crate::error::CliError;
use clap::Args;
use quorate_evm::EvmExecutor;
use quorate_ledger::tools::{Damage, Findings, Part, Remedy, StateVerdict, Verified, VerifyOptions};
use quorate_platform::interruption::Temporary;
use quorate_platform::output::Output;
use quorate_platform::output::table;
use quorate_types::Height;
use serde_json::{Value, json};
use std::sync::Arc;

#[derive(Debug, Args)]
pub(crate) struct VerifyArgs {
    #[command(flatten)]
    home: HomeArgs,
    /// The first height to verify. Earlier blocks are read, but not verified.
    #[arg(long, value_name = "HEIGHT", value_parser = height)]
    from: Option<Height>,
    /// The last height to verify. If it is below the latest block, the state and the indexes are not checked.
    #[arg(long, value_name = "HEIGHT", value_parser = height)]
    to: Option<Height>,
    /// Also execute every block again and compare the results. This temporarily needs as much free space as
    /// the ledger, in HOME/data/verify-scratch.
    #[arg(long)]
    execute: bool,
}

pub(super) fn run(args: &VerifyArgs, output: Output) -> Result<(), CliError> {
    let _owner = args.home.keep_owner();
    if args.from.zip(args.to).is_some_and(|(from, to)| from > to) {
        return Err(CliError::Usage("--from must not be greater than --to".into()));
    }
    let (genesis, data) = (args.home.genesis()?, args.home.data());
    let execute_in = args.execute.then(|| data.clone());
    let options = VerifyOptions { from: args.from, to: args.to, execute_in };
    let mut meter = Meter::new(output)?;
    let _scratch = args.execute.then(|| Temporary::register(data.join("verify-scratch"))).transpose()?;
    let verified =
        options.with_executor(Arc::new(EvmExecutor::default())).verify(&data, &genesis, &mut meter);
    meter.clear();
    let verified = verified.map_err(explain)?;
    let whole = verified.findings.count() == 0;
    output.answer(&text(&verified), &to_json(&verified))?;
    let count = verified.findings.count();
    if whole {
        Ok(())
    } else {
        Err(CliError::LedgerDamaged(format!(
            "the ledger is damaged in {count} places. The report lists them, with the remedy"
        )))
    }
}

fn text(verified: &Verified) -> String {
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
        let part = if *part == Part::Journal { "journal" } else { "store" };
        rows.push(("damaged", format!("{part}: {what}")));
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
             data/journal/chain and data/state elsewhere, and run `quorate ledger import`. Leave the vote \
             log in data/journal/votes in place"
        }
    }
}

fn to_json(verified: &Verified) -> Value {
    let findings = &verified.findings;
    let state = match &verified.state {
        StateVerdict::Whole { entries, applied } => {
            json!({ "verdict": "whole", "entries": entries, "checkpoint_height": applied })
        }
        StateVerdict::Damaged => json!({ "verdict": "damaged" }),
        StateVerdict::NotChecked(why) => json!({ "verdict": "not_checked", "reason": why }),
    };
    let damage = |damage: &Damage| {
        let part = if damage.part == Part::Journal { "journal" } else { "store" };
        json!({ "part": part, "from_height": damage.height, "what": damage.what })
    };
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
