//! `quorate contract prove` and `logs`, which fetch a proof, and then verify it, save it or both.

use crate::error::{Error, invalid_value, reject};
use crate::options::abi_files::{AbiFiles, LayoutFile};
use crate::options::block::BlockChoice;
use crate::options::node::NodeAddress;
use crate::options::values::parse_salt;
use crate::proof::explanation::{Explanation, explain_code, explain_storage, layout_of};
use crate::reads::{bad_response, check_current, explain_missing_state};
use crate::session::Session;
use crate::{contract_output, sdk};
use clap::{ArgGroup, Args};
use quorate_abi::storage::{Layout, ROUNDS_MAX, known_slots};
use quorate_platform::files;
use quorate_platform::output::{Output, quoted};
use quorate_rpc_client::types::block::{BlockCall, Tx, parse_id_or_hash};
use quorate_rpc_client::types::contracts::{ContractStorage, FullContractCode};
use quorate_rpc_client::types::state::StateCall;
use quorate_rpc_client::types::{At, Call};
use quorate_rpc_client::{ClientError, SavedProof};
use quorate_types::codec::List;
use quorate_types::{Address, TransactionId, Word};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The options that select the node from which a proof is fetched, and whether it is verified or saved.
#[derive(Debug, Args)]
pub(super) struct ProofArgs {
    /// The proof file to write. An existing file is overwritten only if it is an earlier proof of the same thing.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
#[command(override_usage = "quorate contract prove [OPTIONS] <ADDRESS> <VARIABLE|--slot <SLOT>|--code>")]
#[command(group(ArgGroup::new("subject").required(true).args(["variable", "slots", "code"])))]
pub struct ProveArgs {
    /// The Ethereum address of the contract or linked asset.
    address: Address,
    /// The path of a state variable, such as owner, 'balances[0x…]', 'deals[3].amount' or deals.length.
    variable: Option<String>,
    /// A storage slot to prove instead, as a number or as 0x and 64 hex digits. Repeat the option for up to 200 slots.
    #[arg(long = "slot", value_name = "SLOT", value_parser = parse_salt, conflicts_with = "layout")]
    slots: Vec<Word>,
    /// Prove the contract's code instead.
    #[arg(long, conflicts_with = "layout")]
    code: bool,
    #[command(flatten)]
    layout: LayoutFile,
    #[command(flatten)]
    block: BlockChoice,
    #[command(flatten)]
    proof: ProofArgs,
}

#[derive(Debug, Args)]
pub struct LogsArgs {
    /// The transaction's id, or the 0x hash of an Ethereum transaction.
    #[arg(value_parser = parse_id_or_hash)]
    id: TransactionId,
    #[command(flatten)]
    abis: AbiFiles,
    #[command(flatten)]
    proof: ProofArgs,
}

pub(super) fn run(args: &ProveArgs, output: Output) -> Result<(), Error> {
    let layout = args.layout.read()?;
    let session = args.proof.node.session()?;
    let height = args.block.height(&session)?;
    let proven = match &args.variable {
        Some(path) => variable(&session, args.address, layout.as_ref(), path, height)?,
        None if args.code => code(&session, args.address, height)?,
        None => slots(&session, args.address, args.slots.clone(), height)?,
    };
    let needs_layout = args.variable.is_some() && !args.address.is_asset();
    args.proof.finish(proven, if needs_layout { " --layout FILE" } else { "" }, output)
}

pub(super) fn logs(args: &LogsArgs, output: Output) -> Result<(), Error> {
    let abi = args.abis.read()?;
    let session = args.proof.node.session()?;
    let call = Tx { id: args.id, prove: true };
    let saved = session.node.save_proof(Tx::METHOD, json!(call))?;
    verify(&session, &saved)?;
    let answer = call.replay(&saved.proof()?).map_err(ClientError::from)?;
    let (text, logs) = contract_output::logs(&answer.committed.receipt, &abi);
    let explanation = Explanation { text, fields: vec![("logs", logs)] };
    let proven = Proven { saved, value: json!(answer), explanation };
    args.proof.finish(proven, if args.abis.is_given() { " --abi FILE" } else { "" }, output)
}

impl ProofArgs {
    /// Saves the proof if that was requested, and prints its result. `options` has the further arguments that `quorate proof
    /// verify` needs for the saved file.
    fn finish(&self, proven: Proven, options: &str, output: Output) -> Result<(), Error> {
        let Proven { saved, value, explanation, .. } = proven;
        let header = saved.proof()?.block.header;
        let height = header.height;
        let is_verified = self.node.trust.genesis().is_some();
        let mut json = json!({ "height": height, "timestamp_ms": header.timestamp_ms, "verified": is_verified, "value": value });
        for (name, value) in explanation.fields {
            json[name] = value;
        }
        let mut text = explanation.text;
        text += &match (is_verified, &self.out) {
            (true, _) => format!("proven for height {height}"),
            (false, Some(_)) => format!("at height {height}, not verified yet"),
            (false, None) => format!(
                "at height {height}, not verified. Add --genesis to verify, or --out to save the proof"
            ),
        };
        if let Some(path) = &self.out {
            save(&saved, path)?;
            text += &format!(
                "\nSaved to {0}. Verify it with: quorate proof verify {0} --genesis genesis.json{options}",
                quoted(path)
            );
            json["file"] = json!(path);
        }
        Ok(output.answer(&text, &json)?)
    }
}

/// A proof and the result that follows from it.
pub(super) struct Proven {
    saved: SavedProof,
    value: Value,
    explanation: Explanation,
}

/// Proves the code at an address.
fn code(session: &Session, address: Address, height: At) -> Result<Proven, Error> {
    let mut call = FullContractCode::new(address);
    call.height = height;
    let (saved, value) = fetch(session, call)?;
    Ok(Proven { saved, explanation: explain_code(&value)?, value })
}

/// Proves up to 200 storage slots.
fn slots(session: &Session, address: Address, slots: Vec<Word>, height: At) -> Result<Proven, Error> {
    let mut call = ContractStorage::new(address, List::new(slots).map_err(invalid_value("--slot"))?);
    call.height = height;
    let (saved, value) = fetch(session, call)?;
    Ok(Proven { saved, explanation: explain_storage(&value, None, None)?, value })
}

/// Requests proofs of contract storage until one covers all the slots that the Solidity variable at `path`
/// needs.
fn variable(
    session: &Session,
    address: Address,
    layout: Option<&Layout>,
    path: &str,
    height: At,
) -> Result<Proven, Error> {
    let layout = layout_of(address, layout)?;
    let mut wanted = layout.slots(path, &[])?;
    for _ in 0..ROUNDS_MAX {
        let Proven { saved, value, .. } = slots(session, address, wanted, height)?;
        let Some(more) = layout.more_slots(path, &known_slots(&value)?)? else {
            let explanation = explain_storage(&value, Some(&layout), Some(path))?;
            return Ok(Proven { saved: saved.with_variable(path), value, explanation });
        };
        wanted = more;
    }
    reject("the variable's size kept changing while it was read. Add --height")
}

/// Fetches the proof of a state query, verifies it if the session has a genesis document, and returns it with the result.
fn fetch<C: StateCall>(session: &Session, call: C) -> Result<(SavedProof, Value), Error> {
    let call = sdk::run(session.sdk()?.for_chain(call))?;
    let saved = session.node.save_proof(C::METHOD, json!(call));
    let saved =
        saved.map_err(|error| explain_missing_state(error.into(), &session.node, call.options().height))?;
    check_current(session, saved.check_current())?;
    verify(session, &saved)?;
    let result = call.replay(&saved.proof()?).map_err(ClientError::from)?;
    Ok((saved, json!(result.ok_or_else(|| bad_response("it has no result"))?)))
}

fn verify(session: &Session, saved: &SavedProof) -> Result<Option<()>, Error> {
    session.verify_saved(saved)?;
    let Some(trusted) = session.trusted()? else { return Ok(None) };
    // Validators of an earlier epoch must not be able to present an old state as the latest one.
    if saved.params["height"] == "latest" {
        trusted.check_latest(&saved.proof()?.block).map_err(ClientError::from)?;
    }
    Ok(Some(()))
}

/// Writes a proof to a file. It overwrites only an earlier proof of the same thing.
fn save(saved: &SavedProof, path: &Path) -> Result<(), Error> {
    let is_older = |text: &str| SavedProof::from_json(text).is_ok_and(|old| is_same_subject(&old, saved));
    Ok(files::write_output(path, format!("{:#}\n", json!(saved)).as_bytes(), is_older)?)
}

fn is_same_subject(old: &SavedProof, new: &SavedProof) -> bool {
    let is_same = |name: &&str| old.params[name] == new.params[name];
    old.method == new.method
        && old.variable() == new.variable()
        && ["address", "id", "height"].iter().all(is_same)
        && (new.variable().is_some() || is_same(&"slots"))
}
