//! `quorate genesis succeed`, which creates the successor of a chain that has permanently lost its quorum.
//!
//! Each surviving validator reports its last blocks in a *final signed statement* (seal), from which the old chain's end follows.
//! The successor inherits the state at that end. A `Card` is the signed descriptor of one of its validators.

use super::files::publish;
use super::inherited_state::InheritedState;
use super::report::report;
use crate::chain_settings::{changed_parameters, check_new_chain};
use crate::error::{Error, reject};
use crate::progress::ProgressDisplay;
use clap::Args;
use quorate_genesis::Genesis;
use quorate_governance::disaster_recovery::{ChainEnd, Inputs, OldChain, SealPolicy, last_block};
use quorate_ledger::tools::{History, HistoryError, write_history};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{check_output_path, parent_directory};
use quorate_platform::interruption::Temporary;
use quorate_platform::output::Output;
use quorate_platform::ownership::OwnerGuard;
use quorate_types::TimestampMs;
use quorate_types::validator::Card;
use std::io::BufWriter;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub struct SucceedArgs {
    /// The surviving validators' final signed statements (*.seal) and the new validators' descriptors. You
    /// can also list block archives and directories of stopped nodes as additional sources of blocks.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Your stopped node's directory on the old chain, or a directory with only the old genesis.json. The
    /// command adds any missing committed blocks to the ledger in it.
    #[arg(long, value_name = "DIR")]
    old: PathBuf,
    /// The number of final signed statements that may be dishonest or made from a backup. Each one raises the
    /// number of required statements by one.
    #[arg(long, value_name = "N", default_value_t = 0)]
    liars: u16,
    /// Continue with too few final signed statements, although committed blocks may be lost. The genesis
    /// document records this permanently.
    #[arg(long)]
    too_few_seals: bool,
    /// A JSON file with the chain parameters to change. All others keep their values from the old chain.
    #[arg(long, value_name = "FILE")]
    parameters: Option<PathBuf>,
    /// The display name of the new chain [default: the old chain's name].
    #[arg(long)]
    name: Option<String>,
    /// The genesis time in milliseconds since 1970 UTC, which must be after the old chain's last block
    /// [default: now].
    #[arg(long, value_name = "MS")]
    timestamp_ms: Option<u64>,
    /// The genesis document to write, such as genesis.json. The command also writes genesis.state and
    /// genesis.history next to it. Existing files are never overwritten.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// Writes the state, history and genesis document of a successor chain. The document comes last, because the other files mean
/// nothing without it. No history is written if the old ledger is pruned.
pub(super) fn succeed(args: &SucceedArgs, output: Output) -> Result<(), Error> {
    let SucceedArgs { files, old: home, parameters: changes, out, .. } = args;
    let policy = SealPolicy::new(args.liars, args.too_few_seals);
    let state_path = out.with_extension("state");
    let history_path = out.with_extension("history");
    if state_path == *out || history_path == *out {
        return reject(
            "--out cannot end in .state or .history. Give the name of the genesis document, such as \
             genesis.json",
        );
    }
    [out, &state_path, &history_path].into_iter().try_for_each(|path| check_output_path(path, |_| false))?;
    let inputs = Inputs::sort(files)?;
    if inputs.cards.is_empty() {
        return reject(
            "none of the files is a validator descriptor. Each member of the new chain creates one with \
             `quorate keys new`",
        );
    }
    // A mistake in the file should show before the old ledger is read, which can take minutes.
    changes.iter().try_for_each(|path| changed_parameters(&Default::default(), path).map(drop))?;
    let mut progress = ProgressDisplay::new(output)?;
    let (_state, state_file) = Temporary::file(parent_directory(out), 0o600)?;
    let (_history, history_file) = Temporary::file(parent_directory(out), 0o600)?;
    let _owners = keep_owners(home, &inputs);
    let mut old = OldChain::open(home, &inputs, &mut progress, &|text| output.progress(text))?;
    let outcome = ChainEnd::of(&mut old, &inputs, policy, &mut progress)?;
    let warnings = successor_warnings(&outcome, &inputs.cards);
    // `above` has the blocks that the successor includes beyond the old ledger's last one.
    let ChainEnd { predecessor, inheritance, above, parameters, timestamp_ms, .. } = outcome;
    let time = args.timestamp_ms.map_or_else(|| now().max(timestamp_ms.next()), TimestampMs);
    check_time(time, timestamp_ms)?;
    let name = args.name.as_deref().unwrap_or(old.genesis.name());
    let last = last_block(&predecessor);
    let changed = changes.as_ref().map(|path| changed_parameters(&parameters, path)).transpose()?;
    let genesis =
        Genesis::succeed(inputs.cards, predecessor, changed.unwrap_or(parameters.clone()), name, time)?;
    check_new_chain(&genesis, &parameters, "Set a safe value for the new chain with --parameters FILE")?;
    inheritance.write(BufWriter::new(&state_file)).map_err(Error::file("write", &state_path))?;
    // A pruned ledger cannot supply the history file. A member with all blocks can create it, and gets the same document.
    let has_history = !old.opened.reader.snapshot_catalog().is_pruned();
    let found = InheritedState::of(&genesis, inheritance, true, has_history)?;
    if has_history {
        let advice = "Check the old ledger for damage with `quorate ledger verify`";
        write_history(&old.opened.reader, &above, history_file.as_file(), &mut progress)
            .and_then(|()| History::open(history_file.reopen()?, last)?.verify(&mut progress))
            .map_err(|error| history_error(&history_path, error, advice))?;
    }
    drop(progress);
    let mut written = vec![(state_file, state_path)];
    written.extend(has_history.then_some((history_file, history_path)));
    publish(written, &genesis, out)?;
    warnings.iter().for_each(|warning| output.progress(warning));
    report(&genesis, Some(&found), true, out, output)
}

/// Returns guards that give the new files in each opened ledger back to its node's user when they are dropped.
pub(super) fn keep_owners(home: &Path, inputs: &Inputs) -> Vec<OwnerGuard> {
    inputs.homes().chain([home]).map(|home| OwnerGuard::new(home.join("data"))).collect()
}

fn successor_warnings(outcome: &ChainEnd, cards: &[Card]) -> Vec<String> {
    let moved = outcome.validators.validators().iter().filter(|old| {
        cards
            .iter()
            .any(|card| card.validator.name == old.name && card.validator.organisation != old.organisation)
    });
    let moved = moved.map(|old| {
        format!(
            "warning: the descriptor of {} names a new organisation, but the member's accounts stay in the \
             old one. To keep the old one, create the descriptor with: quorate keys new --organisation {}",
            &*old.name, old.organisation
        )
    });
    let given_up = outcome.given_up.map(|height| {
        format!(
            "warning: blocks up to height {height} were prepared, but are left out of the successor, \
             because no final signed statement contains the transactions of one of them"
        )
    });
    moved.chain(given_up).collect()
}

/// Fails unless the new genesis time is after the old chain's last block, because inherited quotas and
/// documents carry the old chain's timestamps.
pub(super) fn check_time(time: TimestampMs, last: TimestampMs) -> Result<(), Error> {
    if time > last {
        return Ok(());
    }
    reject(format!(
        "the new genesis time ({time} ms) must be after the old chain's last block ({last} ms). Create the \
         document with a later --timestamp-ms"
    ))
}

pub(super) fn history_error(path: &Path, error: HistoryError, next: &str) -> Error {
    match error {
        HistoryError::Tool(error) => Error::LedgerTool(error),
        HistoryError::Io(error) => Error::file("use", path)(error),
        _ => Error::in_file(path, format!("{error}. {next}")),
    }
}
