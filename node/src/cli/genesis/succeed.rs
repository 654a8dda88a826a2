//! `quorate genesis succeed`, which creates a successor chain in a disaster recovery, and the checks that
//! `quorate genesis check` runs on such a chain.

use crate::cli::ledger::Meter;
use crate::cli::parameter_checks::check_new_chain;
use crate::cli::validator::changed_parameters;
use crate::error::CliError;
use clap::Args;
use quorate_genesis::{Genesis, Inheritance, Predecessor};
use quorate_governance::disaster_recovery::{ChainEnd, Inputs, OldChain, SealPolicy, last_block};
use quorate_ledger::tools::{History, HistoryError, write_history};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::{check_out, folder_of, write_out};
use quorate_platform::interruption::{Temporary, all_or_nothing};
use quorate_platform::output::Output;
use quorate_platform::ownership::OwnerGuard;
use quorate_types::state::StateValue;
use quorate_types::validator::Card;
use quorate_types::{Amount, Height, TimestampMs};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufWriter, ErrorKind};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

const COMPLETE: &str = "the successor includes every block that the old chain committed, and the old chain \
                        can commit no more";
const START: &str = "compare the chain id with all other members. Then copy genesis.json, genesis.state \
                     and\ngenesis.history into the new node directory, and run: quorate node --home NEW";

#[derive(Debug, Args)]
pub(crate) struct SucceedArgs {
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
    pub(super) out: PathBuf,
}

/// The results of creating or checking a successor chain (the new chain after a disaster recovery) that its
/// genesis document does not contain.
pub(super) struct Found {
    pub(super) accounts: usize,
    pub(super) supply: Amount,
    /// Whether the new chain's genesis document was verified to follow from the old ledger and the old
    /// validators' signed statements of their last blocks.
    pub(super) is_derived: bool,
    pub(super) has_history: bool,
    /// Whether this command has created the new chain's genesis document, so that the members have yet to
    /// check it.
    is_new: bool,
    /// The parameters that differ from the old chain's, each with its old and its new value.
    pub(super) changed_parameters: BTreeMap<String, [Value; 2]>,
}

impl Found {
    fn of(
        genesis: &Genesis,
        inheritance: Inheritance,
        is_derived: bool,
        has_history: bool,
    ) -> Result<Self, CliError> {
        let (old, new) = (json!(inheritance.parameters()), json!(genesis.parameters()));
        let changed = new.as_object().into_iter().flatten().filter(|(name, value)| old[name] != **value);
        let changed_parameters =
            changed.map(|(name, value)| (name.clone(), [old[name].clone(), value.clone()])).collect();
        let mut found = Self {
            accounts: 0,
            supply: Amount(0),
            is_derived,
            has_history,
            is_new: false,
            changed_parameters,
        };
        for value in genesis.inherit(inheritance)?.entries.values() {
            if let StateValue::Account(account) = value {
                found.accounts += 1;
                found.supply.0 = found.supply.0.saturating_add(account.balance.0);
            }
        }
        Ok(found)
    }

    /// Returns the table rows about the chain that a disaster recovery has replaced, for the report on the
    /// genesis document in `path`.
    pub(super) fn rows(&self, old: &Predecessor, path: &Path) -> Vec<(&'static str, String)> {
        let names: Vec<&str> = old.sealed_by.iter().map(|name| &**name).collect();
        let names = if names.is_empty() { "nobody".to_owned() } else { names.join(", ") };
        let (state, history) = (path.with_extension("state"), path.with_extension("history"));
        let verdict = if old.is_complete() {
            ("complete", COMPLETE.to_owned())
        } else {
            ("INCOMPLETE", missing(old.height))
        };
        let whole = if self.has_history {
            "verified"
        } else {
            "is missing, so the explorer will not show the old chain's blocks"
        };
        let checked = if self.is_derived {
            "against the final signed statements and the old ledger"
        } else {
            "NOT against the final signed statements, so its claims about the old chain are unverified"
        };
        let check = format!("quorate genesis check {} *.seal *.card.json --old HOME", path.display());
        let next = match (self.is_new, self.is_derived) {
            (true, _) => format!("send the files to all members. Each of them runs:\n  {check}\n{START}"),
            (false, true) => START.to_owned(),
            (false, false) => {
                format!("to verify those claims, add the statements and your old ledger:\n  {check}")
            }
        };
        let changed = self.changed_parameters.iter();
        let mut rows: Vec<_> = changed
            .map(|(name, [old, new])| ("CHANGED", format!("{name} was {old}, and is now {new}")))
            .collect();
        rows.extend([
            ("succeeds", format!("{}, chain {}", &*old.name, old.chain)),
            ("last block", format!("{}, {}", old.height, old.block)),
            ("statements", format!("from {names} ({} needed with --liars {})", old.seals_needed, old.liars)),
            verdict,
            (
                "state",
                format!("{}, {} entries, root {}", state.display(), old.entries, old.result.state_root),
            ),
            ("history", format!("{} {whole}", history.display())),
            ("checked", checked.to_owned()),
            ("next", next),
        ]);
        rows
    }
}

fn missing(last: Height) -> String {
    format!(
        "too few final signed statements. Blocks above {last} may have been committed, and are not \
         included.\n\
         Ask clients for receipts above height {last}. If lost keys are found, destroy them, because they \
         could continue the old chain"
    )
}

/// Writes the state, history and genesis document of the new chain that a disaster recovery creates. The
/// document comes last, because the other files mean nothing without it. No history is written if the old
/// ledger is pruned.
pub(super) fn make(args: &SucceedArgs, output: Output) -> Result<(Genesis, Found), CliError> {
    let (state_path, history_path) = (args.out.with_extension("state"), args.out.with_extension("history"));
    if [&state_path, &history_path].contains(&&args.out) {
        return Err(CliError::Usage(
            "--out cannot end in .state or .history. Give the name of the genesis document, such as \
             genesis.json"
                .to_owned(),
        ));
    }
    [&args.out, &state_path, &history_path].into_iter().try_for_each(|path| check_out(path, |_| false))?;
    let remains = Inputs::sort(&args.files)?;
    if remains.cards.is_empty() {
        return Err(CliError::Usage(
            "none of the files is a validator descriptor. Each member of the new chain creates one with \
             `quorate keys new`"
                .to_owned(),
        ));
    }
    // A mistake in the file should show before the old ledger is read, which can take minutes.
    args.parameters.iter().try_for_each(|path| changed_parameters(&Default::default(), path).map(drop))?;
    let mut meter = Meter::new(output)?;
    let (_state, state_file) = Temporary::file(folder_of(&args.out), 0o644)?;
    let (_history, history_file) = Temporary::file(folder_of(&args.out), 0o644)?;
    let _owners = keep_owners(&args.old, &remains);
    let mut old = OldChain::open(&args.old, &remains, &mut meter, output)?;
    let outcome =
        ChainEnd::of(&mut old, &remains, SealPolicy::new(args.liars, args.too_few_seals), &mut meter)?;
    let warnings = warnings(&outcome, &remains.cards);
    let ChainEnd { predecessor, inheritance, above, parameters, timestamp_ms, .. } = outcome;
    let time = args.timestamp_ms.map_or_else(|| now().max(timestamp_ms.next()), TimestampMs);
    check_time(time, timestamp_ms)?;
    let (name, last) = (args.name.as_deref().unwrap_or(old.genesis.name()), last_block(&predecessor));
    let changed = args.parameters.as_deref().map(|path| changed_parameters(&parameters, path)).transpose()?;
    let genesis =
        Genesis::succeed(remains.cards, predecessor, changed.unwrap_or(parameters.clone()), name, time)?;
    check_new_chain(&genesis, &parameters, "Set a safe value for the new chain with --parameters FILE")?;
    inheritance.write(BufWriter::new(&state_file)).map_err(CliError::file("write", &state_path))?;
    // A member with an archive node makes the same document, and the history with it.
    let has_history = !old.opened.reader.shelf().is_pruned();
    let found = Found { is_new: true, ..Found::of(&genesis, inheritance, true, has_history)? };
    if has_history {
        write_history(&old.opened.reader, &above, history_file.as_file(), &mut meter)
            .and_then(|()| History::open(history_file.reopen()?, last)?.verify(&mut meter))
            .map_err(|error| {
                of_history(
                    &history_path,
                    error,
                    "Check the old ledger for damage with `quorate ledger verify`",
                )
            })?;
    }
    meter.clear();
    let mut files = vec![(state_file, state_path)];
    files.extend(has_history.then_some((history_file, history_path)));
    publish(files, &genesis, &args.out)?;
    warnings.iter().for_each(|warning| output.progress(warning));
    Ok((genesis, found))
}

/// Keeps the files of every ledger that the command opens with its node's user.
fn keep_owners(home: &Path, inputs: &Inputs) -> Vec<OwnerGuard> {
    inputs.homes().chain([home]).map(|home| OwnerGuard::new(home.join("data"))).collect()
}

/// Gives the new chain's finished state and history files their final names, and writes its genesis document.
/// After a failure, none of them remains.
fn publish(files: Vec<(NamedTempFile, PathBuf)>, genesis: &Genesis, out: &Path) -> Result<(), CliError> {
    let paths: Vec<PathBuf> = files.iter().map(|(_, path)| path.clone()).collect();
    let write = || -> Result<(), CliError> {
        for (file, path) in files {
            file.as_file().sync_all().map_err(CliError::file("write", &path))?;
            file.persist(&path).map_err(|failed| CliError::file("write", &path)(failed.error))?;
        }
        Ok(write_out(out, genesis.to_json()?.as_bytes(), |_| false)?)
    };
    all_or_nothing(&paths, write, |_| true)
}

fn warnings(outcome: &ChainEnd, cards: &[Card]) -> Vec<String> {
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
fn check_time(time: TimestampMs, last: TimestampMs) -> Result<(), CliError> {
    if time > last {
        return Ok(());
    }
    Err(CliError::Usage(format!(
        "the new genesis time ({time} ms) must be after the old chain's last block ({last} ms). Create the \
         document with a later --timestamp-ms"
    )))
}

fn of_history(path: &Path, error: HistoryError, next: &str) -> CliError {
    match error {
        HistoryError::Tool(error) => CliError::LedgerTool(error),
        HistoryError::Io(error) => CliError::file("use", path)(error),
        _ => CliError::in_file(path, format!("{error}. {next}")),
    }
}

/// Verifies the files next to the genesis document of a chain that a disaster recovery has created. With an
/// `old` ledger, also verifies that the document follows from the old validators' signed statements of their
/// last blocks.
pub(super) fn check(
    genesis: &Genesis,
    path: &Path,
    remains: &Inputs,
    old: Option<&Path>,
    output: Output,
) -> Result<Option<Found>, CliError> {
    let usage = |text: &str| Err(CliError::Usage(text.to_owned()));
    let said = match (genesis.predecessor(), old, remains.are_only_cards()) {
        (None, None, true) => return Ok(None),
        (None, ..) => {
            return usage(
                "this genesis document is not for a successor chain, so it can be checked only against \
                 validator descriptors. Leave out --old and all other files",
            );
        }
        (Some(_), None, false) => {
            return usage(
                "checking final signed statements needs a ledger of the old chain. Pass your old node \
                 directory with --old",
            );
        }
        (Some(said), ..) => said,
    };
    let mut meter = Meter::new(output)?;
    if let Some(home) = old {
        let _owners = keep_owners(home, remains);
        let mut old = OldChain::open(home, remains, &mut meter, output)?;
        if old.genesis.chain_id() != said.chain {
            return usage(&format!(
                "--old must name a node directory of chain {}, which this genesis document succeeds",
                said.chain
            ));
        }
        // The count is compared with the document's, like all else.
        let outcome = ChainEnd::of(&mut old, remains, SealPolicy::new(said.liars, true), &mut meter)?;
        same(said, &outcome.predecessor)?;
        check_time(genesis.timestamp_ms(), outcome.timestamp_ms)?;
    }
    let (inheritance, history) = (genesis.load_inheritance(path)?, path.with_extension("history"));
    let has_history = match File::open(&history) {
        Err(error) if error.kind() == ErrorKind::NotFound => false,
        file => {
            let verify = || History::open(file?, last_block(said))?.verify(&mut meter);
            verify()
                .map_err(|error| of_history(&history, error, "Copy the file again from another member"))?;
            true
        }
    };
    meter.clear();
    inheritance.map(|inheritance| Found::of(genesis, inheritance, old.is_some(), has_history)).transpose()
}

fn same(said: &Predecessor, own: &Predecessor) -> Result<(), CliError> {
    if said == own {
        return Ok(());
    }
    let (said, own) = (json!(said), json!(own));
    let fields = said.as_object().into_iter().flatten().filter(|(name, value)| own[name] != **value);
    let lines: Vec<_> = fields
        .map(|(name, value)| format!("  {name}: the document has {value}, but your files give {}", own[name]))
        .collect();
    Err(CliError::Usage(format!(
        "the genesis document does not follow from these final signed statements and blocks:\n\
         {}\nDo not start a node from it. Get the statements and archives that its author used. If you \
         have additional ones, ask for a new document that is created from all of them",
        lines.join("\n")
    )))
}
