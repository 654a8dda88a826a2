//! `quorate validator status`, which shows each validator (*seat*) of the set with the age of its keys.

use crate::error::Error;
use quorate_client_commands::{NodeAddress, age};
use quorate_governance::{ChainState, Reachability, describe_quorum, validator_address, validator_names};
use quorate_platform::clock::now;
use quorate_platform::output::{Output, command_line, table};
use quorate_rpc_client::types::recovery::{RecoveryOf, RecoveryView, SeatRecovery, span};
use quorate_types::ValidatorSet;
use quorate_types::text::shown;
use serde_json::json;

const CATCHING_UP: &str = "this node is still catching up, so its checkpoint may be out of date. Get the \
                           checkpoint from another node";

/// Formats rows as aligned columns.
fn columns<const N: usize>(lines: &[[String; N]]) -> String {
    let width = |column: usize| lines.iter().map(|line| line[column].chars().count()).max().unwrap_or(0);
    let widths: [usize; N] = std::array::from_fn(width);
    let line = |cells: &[String; N]| {
        let cells: Vec<_> = cells.iter().zip(widths).map(|(cell, width)| format!("{cell:width$}")).collect();
        cells.join("  ").trim_end().to_owned() + "\n"
    };
    lines.iter().map(line).collect()
}

fn next_step(set: &ValidatorSet, reachability: &Reachability) -> String {
    match validator_names(set.validators().iter().filter(|seat| !reachability.reports.votes(seat))) {
        nobody if nobody.is_empty() => {
            "All validators are voting. Rotate keys regularly with `quorate supervise` or `quorate validator renew`.".to_owned()
        }
        missing => format!("Not voting: {missing}. Run `quorate why` for the cause."),
    }
}

/// Formats the proactive recovery status that each supervised validator reports.
fn recoveries(view: &RecoveryView) -> String {
    let describe = |seat: &SeatRecovery| {
        let rows = table(&seat.supervised.as_ref()?.rows(view.time_ms));
        Some(format!(
            "{} reports this proactive recovery status:\n  {}\n\n",
            shown(&seat.name),
            rows.trim_end().replace('\n', "\n  ")
        ))
    };
    view.seats.iter().filter_map(describe).collect()
}

pub(super) fn run(node: &NodeAddress, output: Output) -> Result<(), Error> {
    let chain = ChainState::ask(&node.client()?)?;
    let genesis = chain.genesis()?;
    let reachability = Reachability::ask(&chain)?;
    let recovery = chain.node.ask(&RecoveryOf {}).ok();
    let mut lines = vec![["index", "name", "address", "age of keys", "program", "voting"].map(str::to_owned)];
    let mut seats = Vec::new();
    let mut oldest = now();
    for (index, validator) in chain.set.enumerate() {
        let seat = chain.seat(validator.identity)?;
        // These are the times at which the validator joined the set and got its current keys.
        let [taken, made] = [seat.taken_ms, seat.changed_ms].map(|time| time.max(genesis.timestamp_ms()));
        let address = validator_address(&seat, &genesis);
        let program = reachability.reports.program(validator);
        let [name, at, runs] = [&validator.name, &*address, program.unwrap_or("not connected")]
            .map(|text: &str| shown(text).to_string());
        lines.push([
            index.to_string(),
            name,
            at,
            age(made),
            runs,
            if reachability.reports.votes(validator) { "yes" } else { "no" }.to_owned(),
        ]);
        seats.push(json!({
            "index": index, "name": validator.name, "identity": validator.identity, "consensus": validator.consensus,
            "network": validator.network, "address": address, "taken_ms": taken, "keys_made_ms": made, "program": program,
            "voting": reachability.reports.votes(validator),
        }));
        oldest = oldest.min(made);
    }
    // Two break-ins that are further apart than twice the lifetime of a key never affect the same validator set.
    let window_ms = 2 * now().0.saturating_sub(oldest.0);
    let window = span(window_ms);
    let size = chain.set.quorum();
    let start = chain.first_start()?;
    let mut rows = vec![
        ("quorum", describe_quorum(&chain.set)),
        (
            "window",
            format!(
                "{window} (window of vulnerability, twice the age of the oldest keys). The chain is safe \
                 if no more than {} of the validators are compromised within any period of this length",
                size.f()
            ),
        ),
        ("checkpoint", chain.pin.to_string()),
        ("first start", format!("quorate node --home DIR {}", command_line(&start))),
    ];
    if let Some(bound) = recovery.as_ref().and_then(RecoveryView::bound) {
        rows.insert(2, ("max window", bound));
    }
    if chain.status.catching_up {
        rows.push(("warning", CATCHING_UP.to_owned()));
    }
    let json = json!({
        "epoch": chain.pin.epoch, "trust": chain.pin, "quorum": size.q(), "faulty": size.f(), "window_ms": window_ms,
        "start_with": start, "catching_up": chain.status.catching_up, "seats": seats, "recovery": recovery,
    });
    let recovery_text = recovery.as_ref().map(recoveries).unwrap_or_default();
    let next = next_step(&chain.set, &reachability);
    Ok(output.answer(&format!("{}\n{recovery_text}{}\n{next}", columns(&lines), table(&rows)), &json)?)
}
