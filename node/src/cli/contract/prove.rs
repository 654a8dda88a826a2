//! `quorate contract prove` and `logs`, which fetch a proof, and then verify it, save it or both.

use crate::cli::abi_files::{AbiFiles, LayoutFile};
use crate::cli::query::{Moment, Source};
use crate::cli::tx::parse_salt;
use crate::error::CliError;
use clap::{ArgGroup, Args};
use quorate_platform::output::{Output, quoted};
use quorate_procedures::contract::prove::{self, Proven};
use quorate_rpc_client::types::block::parse_id_or_hash;
use quorate_types::{Address, TransactionId, Word};
use serde_json::json;
use std::path::PathBuf;

/// The options that select the node from which a proof is fetched, and whether it is verified or saved.
#[derive(Debug, Args)]
pub(crate) struct ProofArgs {
    /// The proof file to write. An existing file is overwritten only if it is an earlier proof of the same thing.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    source: Source,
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
    let layout = args.layout.read()?;
    let session = args.proof.source.session()?;
    let height = args.moment.height(&session)?;
    let proven = match &args.variable {
        Some(path) => prove::variable(&session, args.address, layout.as_ref(), path, height)?,
        None if args.code => prove::code(&session, args.address, height)?,
        None => prove::slots(&session, args.address, args.slots.clone(), height)?,
    };
    let needs_layout = args.variable.is_some() && !args.address.is_asset();
    args.proof.finish(proven, if needs_layout { " --layout FILE" } else { "" }, output)
}

pub(super) fn logs(args: &LogsArgs, output: Output) -> Result<(), CliError> {
    let abi = args.abis.read()?;
    let proven = prove::logs(&args.proof.source.session()?, args.id, &abi)?;
    args.proof.finish(proven, if args.abis.is_given() { " --abi FILE" } else { "" }, output)
}

impl ProofArgs {
    /// Saves the proof if that was requested, and prints its result. `options` are needed to verify it.
    fn finish(&self, proven: Proven, options: &str, output: Output) -> Result<(), CliError> {
        let Proven { saved, value, explanation, .. } = proven;
        let header = saved.proof()?.block.header;
        let height = header.height;
        let is_verified = self.source.node.trust.genesis().is_some();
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
            prove::save(&saved, path)?;
            text += &format!(
                "\nSaved to {0}. Verify it with: quorate proof verify {0} --genesis genesis.json{options}",
                quoted(path)
            );
            json["file"] = json!(path);
        }
        Ok(output.answer(&text, &json)?)
    }
}
