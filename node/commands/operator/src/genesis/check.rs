//! `quorate genesis check`, which verifies a genesis document against a member's own files.
//!
//! A `Card` is a validator's signed descriptor. A *successor* chain continues the state of its *predecessor* after a disaster
//! recovery, from the *final signed statements* (seals) in which the surviving validators report their last blocks.

use super::inherited_state::InheritedState;
use super::succeed::{check_time, history_error, keep_owners};
use crate::error::{Error, reject};
use crate::progress::ProgressDisplay;
use quorate_genesis::{Genesis, Predecessor};
use quorate_governance::disaster_recovery::{ChainEnd, Inputs, OldChain, SealPolicy, last_block};
use quorate_ledger::tools::History;
use quorate_platform::output::Output;
use quorate_rpc_client::types::proposals::differences;
use quorate_types::validator::Card;
use serde_json::{Value, json};
use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// Checks a genesis document against the validator descriptors in `files`, if there are any. A successor chain is also checked
/// against the final signed statements in `files` and the ledger in the node directory `old`.
pub(super) fn check(
    path: &Path,
    files: &[PathBuf],
    old: Option<&Path>,
    output: Output,
) -> Result<(Genesis, Option<InheritedState>), Error> {
    let genesis = load_document(path)?;
    let inputs = Inputs::sort(files)?;
    if !inputs.cards.is_empty() {
        check_members(&genesis, &inputs.cards)?;
    }
    let recovered = genesis.predecessor().filter(|old| !old.is_import());
    let claimed = match (recovered, old, inputs.are_only_descriptors()) {
        (None, None, true) => {
            let imported = genesis.load_inheritance(path)?;
            let found =
                imported.map(|state| InheritedState::of(&genesis, state, false, false)).transpose()?;
            return Ok((genesis, found));
        }
        (None, ..) if genesis.predecessor().is_some() => {
            return reject(
                "this genesis document claims to import an Ethereum chain, so no old ledger can confirm its state. If you \
                 expected a disaster recovery, do not start a node from it",
            );
        }
        (None, ..) => {
            return reject(
                "this genesis document is not for a successor chain, so it can be checked only against \
                 validator descriptors. Leave out --old and all other files",
            );
        }
        (Some(_), None, false) => {
            return reject(
                "checking final signed statements needs a ledger of the old chain. Pass your old node \
                 directory with --old",
            );
        }
        (Some(claimed), ..) => claimed,
    };
    let mut progress = ProgressDisplay::new(output)?;
    if let Some(home) = old {
        let _owners = keep_owners(home, &inputs);
        let mut old = OldChain::open(home, &inputs, &mut progress, &|text| output.progress(text))?;
        if old.genesis.chain_id() != claimed.chain {
            return reject(format!(
                "--old must name a node directory of chain {}, which this genesis document succeeds",
                claimed.chain
            ));
        }
        // Too few statements are accepted here, because the next line compares their number with the one that the document claims.
        // `liars` is the number of false statements that the recovery tolerates.
        let outcome = ChainEnd::of(&mut old, &inputs, SealPolicy::new(claimed.liars, true), &mut progress)?;
        check_same_predecessor(claimed, &outcome.predecessor)?;
        check_time(genesis.timestamp_ms(), outcome.timestamp_ms)?;
    }
    let inheritance = genesis.load_inheritance(path)?;
    let history = path.with_extension("history");
    let has_history = match File::open(&history) {
        Err(error) if error.kind() == ErrorKind::NotFound => false,
        file => {
            let verify = || History::open(file?, last_block(claimed))?.verify(&mut progress);
            verify()
                .map_err(|error| history_error(&history, error, "Copy the file again from another member"))?;
            true
        }
    };
    let found =
        inheritance.map(|inheritance| InheritedState::of(&genesis, inheritance, old.is_some(), has_history));
    Ok((genesis, found.transpose()?))
}

/// Reads a genesis document, and explains the mistake of naming its state or history file instead.
fn load_document(path: &Path) -> Result<Genesis, Error> {
    let is_companion = path.extension().is_some_and(|ending| ending == "state" || ending == "history");
    match Genesis::load(path) {
        Err(_) if is_companion && path.is_file() => reject(format!(
            "{} is not a genesis document. Name the document, such as genesis.json. Its state and history \
             files are checked with it",
            path.display()
        )),
        loaded => Ok(loaded?),
    }
}

/// Fails unless the genesis document contains exactly these validator descriptors (signed names, addresses
/// and public keys).
fn check_members(genesis: &Genesis, cards: &[Card]) -> Result<(), Error> {
    let only_in = |one: &[Card], other: &[Card], what| {
        let validators = one.iter().filter(|card| !other.contains(card)).map(|card| &card.validator);
        let validators = validators.map(|one| format!("{}, identity key {}", &*one.name, one.identity));
        let validators = validators.collect::<Vec<_>>().join("; ");
        if validators.is_empty() { validators } else { format!(". {what}: {validators}") }
    };
    let foreign = only_in(genesis.members(), cards, "It contains validators that you did not supply");
    let lacking = only_in(cards, genesis.members(), "It lacks validators that you supplied");
    if foreign.is_empty() && lacking.is_empty() {
        return Ok(());
    }
    reject(format!(
        "the genesis document does not match these validator descriptors{foreign}{lacking}. Ask those \
         members which descriptors are correct"
    ))
}

fn check_same_predecessor(claimed: &Predecessor, own: &Predecessor) -> Result<(), Error> {
    let rules = if claimed.matches_protocol_version(own.rules) { claimed.rules } else { own.rules };
    let own = &Predecessor { rules, ..own.clone() };
    if claimed == own {
        return Ok(());
    }
    let line = |(name, [own, claimed]): (String, [Value; 2])| {
        format!("  {name}: the document has {claimed}, but your files give {own}")
    };
    let lines: Vec<_> = differences(&json!(own), &json!(claimed)).into_iter().map(line).collect();
    reject(format!(
        "the genesis document does not follow from these final signed statements and blocks:\n\
         {}\nDo not start a node from it. Get the statements and archives that its author used. If you \
         have additional ones, ask for a new document that is created from all of them",
        lines.join("\n")
    ))
}
