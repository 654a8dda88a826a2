//! `quorate contract prove` and `logs`, which fetch a proof, and then verify it, save it or both.

use crate::cli::abi_files::{AbiFiles, LayoutFile, usage};
use crate::cli::contract_output;
use crate::cli::node_address::NodeAddress;
use crate::cli::proof::{Explanation, explain_code, explain_storage, layout_of};
use crate::cli::query::{Moment, bad_response, explain_missing_state};
use crate::cli::trust::Trust;
use crate::cli::tx::{bad, parse_salt};
use crate::error::CliError;
use clap::{ArgGroup, Args};
use quorate_abi::storage::{Layout, ROUNDS_MAX, known_slots};
use quorate_platform::files;
use quorate_platform::output::{Output, quoted};
use quorate_rpc_client::types::block::{BlockCall, Tx, parse_id_or_hash};
use quorate_rpc_client::types::contracts::{ContractCode, ContractStorage};
use quorate_rpc_client::types::state::StateCall;
use quorate_rpc_client::types::{At, Call};
use quorate_rpc_client::{ClientError, SavedProof};
use quorate_types::codec::List;
use quorate_types::{Address, TransactionId, Word};
use serde_json::{Value, json};
use std::path::PathBuf;

/// The options that select the node from which a proof is fetched, and whether it is verified or saved.
#[derive(Debug, Args)]
pub(crate) struct ProofArgs {
    /// The proof file to write. An existing file is overwritten only if it is an earlier proof of the same thing.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    trust: Trust,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
#[command(override_usage = "quorate contract prove [OPTIONS] <ADDRESS> <VARIABLE|--slot <SLOT>|--code>")]
#[command(group(ArgGroup::new("subject").required(true).args(["variable", "slots", "code"])))]
pub(crate) struct ProveArgs {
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
    moment: Moment,
    #[command(flatten)]
    proof: ProofArgs,
}

#[derive(Debug, Args)]
pub(crate) struct LogsArgs {
    /// The transaction's id, or the 0x hash of an Ethereum transaction.
    #[arg(value_parser = parse_id_or_hash)]
    id: TransactionId,
    #[command(flatten)]
    abis: AbiFiles,
    #[command(flatten)]
    proof: ProofArgs,
}

pub(super) fn run(args: &ProveArgs, output: Output) -> Result<(), CliError> {
    let (proof, layout) = (&args.proof, args.layout.read()?);
    let height = args.moment.height(&proof.node, &proof.trust)?;
    if args.code {
        let mut call = ContractCode::new(args.address);
        call.height = height;
        let (saved, result) = proof.fetch(&call)?;
        return proof.finish(&saved, explain_code(&result)?, result, "", output);
    }
    let Some(path) = &args.variable else {
        let (saved, result) = proof.fetch(&storage(args.address, args.slots.clone(), height)?)?;
        return proof.finish(&saved, explain_storage(&result, None, None)?, result, "", output);
    };
    let layout = layout_of(args.address, layout.as_ref())?;
    let (saved, result) = variable(args, &layout, path, height)?;
    let explanation = explain_storage(&result, Some(&layout), Some(path))?;
    let options = if args.address.is_asset() { "" } else { " --layout FILE" };
    proof.finish(&saved.with_variable(path), explanation, result, options, output)
}

fn storage(address: Address, slots: Vec<Word>, height: At) -> Result<ContractStorage, CliError> {
    let mut call = ContractStorage::new(address, List::new(slots).map_err(bad("--slot"))?);
    call.height = height;
    Ok(call)
}

/// Requests proofs of contract storage until one covers all the slots that the Solidity variable at `path`
/// needs.
fn variable(
    args: &ProveArgs,
    layout: &Layout,
    path: &str,
    height: At,
) -> Result<(SavedProof, Value), CliError> {
    let mut slots = layout.slots(path, &[]).map_err(usage)?;
    for _ in 0..ROUNDS_MAX {
        let (saved, result) = args.proof.fetch(&storage(args.address, slots, height)?)?;
        match known_slots(&result).and_then(|known| layout.more_slots(path, &known)).map_err(usage)? {
            Some(more) => slots = more,
            None => return Ok((saved, result)),
        }
    }
    Err(CliError::Usage("the variable's size kept changing while it was read. Add --height".to_owned()))
}

pub(super) fn logs(args: &LogsArgs, output: Output) -> Result<(), CliError> {
    let (abi, call) = (args.abis.read()?, Tx { id: args.id, prove: true });
    let saved = args.proof.node.client()?.save_proof(Tx::METHOD, json!(call))?;
    args.proof.verify(&saved)?;
    let answer = call.replay(&saved.proof().map_err(ClientError::from)?).map_err(ClientError::from)?;
    let (text, logs) = contract_output::logs(&answer.committed.receipt, &abi);
    let explanation = Explanation { text, fields: vec![("logs", logs)] };
    let options = if args.abis.is_given() { " --abi FILE" } else { "" };
    args.proof.finish(&saved, explanation, json!(answer), options, output)
}

impl ProofArgs {
    /// Returns a proof and the result that follows from it. With a genesis document, both are verified.
    fn fetch<C: StateCall>(&self, call: &C) -> Result<(SavedProof, Value), CliError> {
        let saved = self.node.client()?.save_proof(C::METHOD, json!(call));
        let saved =
            saved.map_err(|error| explain_missing_state(error.into(), &self.node, call.options().height))?;
        self.verify(&saved)?;
        let result = call.replay(&saved.proof().map_err(ClientError::from)?).map_err(ClientError::from)?;
        Ok((saved, json!(result.ok_or_else(|| bad_response("it has no result"))?)))
    }

    fn verify(&self, saved: &SavedProof) -> Result<(), CliError> {
        let Some(mut client) = self.trust.client(&self.node)? else { return Ok(()) };
        self.trust.ask(&mut client, |client| {
            let mut trusted = client.trusted().clone();
            saved.verify_learning(&mut trusted)?;
            // Validators of an earlier epoch must not be able to present an old state as the latest one.
            if saved.params["height"] == "latest" {
                trusted.check_latest(&saved.proof()?.block)?;
            }
            Ok(())
        })
    }

    /// Saves the proof if that was requested, and prints its result. `options` are needed to verify it.
    fn finish(
        &self,
        saved: &SavedProof,
        explanation: Explanation,
        result: Value,
        options: &str,
        output: Output,
    ) -> Result<(), CliError> {
        let header = saved.proof().map_err(ClientError::from)?.block.header;
        let (height, is_verified) = (header.height, self.trust.genesis().is_some());
        let mut json = json!({ "height": height, "timestamp_ms": header.timestamp_ms, "verified": is_verified, "value": result });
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
            let is_older =
                |text: &str| SavedProof::from_json(text).is_ok_and(|old| is_same_subject(&old, saved));
            files::write_out(path, format!("{:#}\n", json!(saved)).as_bytes(), is_older)?;
            text += &format!(
                "\nSaved to {0}. Verify it with: quorate proof verify {0} --genesis genesis.json{options}",
                quoted(path)
            );
            json["file"] = json!(path);
        }
        Ok(output.answer(&text, &json)?)
    }
}

fn is_same_subject(old: &SavedProof, new: &SavedProof) -> bool {
    let is_same = |name: &&str| old.params[name] == new.params[name];
    old.method == new.method
        && old.variable() == new.variable()
        && ["address", "id", "height"].iter().all(is_same)
        && (new.variable().is_some() || is_same(&"slots"))
}
