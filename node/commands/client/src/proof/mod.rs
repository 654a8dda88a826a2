//! `quorate proof`.

pub(crate) mod explanation;
mod verifier;

use crate::amounts::Units;
use crate::error::{Error, reject};
use crate::options::abi_files::{AbiFiles, LayoutFile};
use crate::options::node::NodeAddress;
use crate::options::trust::TrustAnchors;
use crate::proof_files::{asks_for, save_part, save_to, statement_parts};
use crate::reads::{age, check_current};
use crate::statement::Export;
use crate::statement::pages::StatementPages;
use clap::{Args, Subcommand};
use explanation::{Explanation, explain_contract, explain_disclosure, explain_system_state, file_in_words};
use quorate_platform::output::Output;
use quorate_platform::{ErrorContext, files};
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::schemas::typed_parameter;
use quorate_rpc_client::types::statement::StatementOf;
use quorate_rpc_client::{Saved, SavedProof, Verified};
use quorate_types::Epoch;
use serde_json::{Value, json};
use std::path::PathBuf;
use verifier::{Verifier, check_copy, read_file};

#[derive(Debug, Subcommand)]
pub enum ProofCommand {
    /// Query a node and save the response together with its proof.
    Save(SaveArgs),
    /// Verify a saved proof, a disclosure, or evidence of a fork, offline.
    ///
    /// The command needs only the file and the genesis document, and contacts no node.
    Verify(VerifyArgs),
}

#[derive(Debug, Args)]
pub struct SaveArgs {
    /// The API method to call: account, asset, organisation, data, document, file, query_state, validators,
    /// seat, rules, consensus_params, contract_settings, ethereum_address, contract_code, vaults, collection,
    /// collection_record, collection_records, registry_settings, membership, asset_controls, hold, holds,
    /// block, header, block_results, tx or statement. For contract storage, use
    /// `quorate contract prove`. For the fields of private records, use `quorate private disclose`.
    method: String,
    /// The method's parameters, such as address=quorate1… or height=12.
    #[arg(value_name = "NAME=VALUE")]
    params: Vec<String>,
    /// The proof file to write. An existing file is overwritten only if it is an earlier proof of the same
    /// query. A statement that is too large for one proof is saved as FILE.part1, FILE.part2 and so on.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub struct VerifyArgs {
    /// A saved proof, a disclosure of private records, an API response that was fetched with prove=true, or the evidence of a fork.
    file: PathBuf,
    /// The response of /v1/light/0, which an API response needs if the validator set has changed. Repeat the option for
    /// each further page of 100 changes.
    #[arg(long, value_name = "FILE")]
    light: Vec<PathBuf>,
    /// The chain's genesis document, from a source that you trust.
    #[arg(long, env = "QUORATE_GENESIS", value_name = "FILE")]
    genesis: PathBuf,
    #[command(flatten)]
    anchors: TrustAnchors,
    /// A second saved proof to compare with, such as one of the same height from another node. If the two
    /// conflict, the command writes evidence of the fork.
    #[arg(long, value_name = "FILE")]
    against: Option<PathBuf>,
    /// Your copy of a file from a shared folder. The command checks that it matches the proof from `quorate
    /// files evidence`.
    #[arg(long = "file", value_name = "FILE")]
    copy: Option<PathBuf>,
    #[command(flatten)]
    export: Export,
    #[command(flatten)]
    layout: LayoutFile,
    /// The Solidity variable to read from a proof of contract storage [default: the one that the file names]. Its slots
    /// are computed from --layout.
    #[arg(long, value_name = "PATH")]
    variable: Option<String>,
    #[command(flatten)]
    abis: AbiFiles,
}

pub(crate) fn run(command: &ProofCommand, output: Output) -> Result<(), Error> {
    match command {
        ProofCommand::Save(args) => save(args, output),
        ProofCommand::Verify(args) => verify(args, output),
    }
}

fn save(args: &SaveArgs, output: Output) -> Result<(), Error> {
    let mut params = serde_json::Map::new();
    for param in &args.params {
        let Some((name, value)) = param.split_once('=') else {
            return reject(format!("the parameter {param:?} is not in the form NAME=VALUE"));
        };
        if params.insert(name.to_owned(), typed_parameter(&args.method, name, value)).is_some() {
            return reject(format!("the parameter {name} is given twice"));
        }
    }
    let SaveArgs { method, out, .. } = args;
    let session = args.node.checked_session()?;
    let params = Value::Object(params);
    files::check_output_path(out, |text| asks_for(text, method, &params))?;
    let (paths, messages): (Vec<_>, Vec<_>) = if method == StatementOf::METHOD {
        let parts = (1..).zip(statement_parts(&session, params.clone()));
        parts.map(|(number, saved)| save_part(out, &params, number, &saved?)).collect::<Result<_, _>>()?
    } else {
        let saved = session.node.save_proof(method, params)?;
        check_current(&session, saved.check_current())?;
        (vec![out.clone()], vec![save_to(out, &saved)?])
    };
    let json = match &paths[..] {
        [path] => json!({ "file": path }),
        _ => json!({ "files": paths }),
    };
    Ok(output.answer(&messages.join("\n"), &json)?)
}

fn verify(args: &VerifyArgs, output: Output) -> Result<(), Error> {
    let text = read_file(&args.file)?;
    args.export.check(output)?;
    let mut verifier = Verifier::new(&args.file, args.anchors.with(&args.genesis)?.require_file()?)?;
    let saved = verifier.parse(&text, &args.light)?;
    let is_statement = matches!(&saved, Saved::Proof(saved) if saved.method == StatementOf::METHOD);
    if args.export.is_requested() && !is_statement {
        let cause =
            "this is not the proof of a statement, so --format, --decimal-comma and --out do not apply";
        return Err(Error::in_file(&args.file, cause));
    }
    let saved = match saved {
        Saved::Proof(saved) => saved,
        Saved::Fork(fork) => {
            let (forked, text) = verifier.verify_fork(&fork)?;
            return Ok(output.answer(&text, &json!({ "forked": forked }))?);
        }
    };
    let verified = verifier.verify(&saved, args.against.as_deref())?;
    args.copy.iter().try_for_each(|copy| check_copy(copy, &saved))?;
    // This saves the verified validator set changes in the trust file. An auditor's copy of that file may be read-only, and
    // the proof holds all the same.
    if let Err(error) = verifier.keep() {
        output.progress(&format!("warning: {error}"));
    }
    let layout = args.layout.read()?;
    let variable = args.variable.as_deref();
    let explanation = explain_contract(&saved, &verified.value, layout.as_ref(), variable, &args.abis)?;
    let explanation = explanation.or_else(|| explain_disclosure(&verified));
    let explanation = explanation.or_else(|| explain_system_state(&saved.method, &verified));
    if is_statement && (args.export.is_requested() || !output.is_json()) {
        return args.export.write(StatementPages::verified(&verified.value)?, output);
    }
    print_verified(args, &saved, &verified, explanation, verifier.ended_epoch(&saved), output)
}

fn print_verified(
    args: &VerifyArgs,
    saved: &SavedProof,
    verified: &Verified<Value>,
    explanation: Option<Explanation>,
    ended: Option<Epoch>,
    output: Output,
) -> Result<(), Error> {
    let height = verified.height;
    let at = verified.timestamp_ms;
    let mut text = format!("proven for height {height}, {} ago", age(at));
    let mut json = json!({ "height": height, "timestamp_ms": at, "value": verified.value, "method": saved.method, "params": saved.params });
    if let Some(explanation) = explanation {
        text = explanation.text + &text;
        explanation.fields.into_iter().for_each(|(name, value)| json[name] = value);
    } else {
        let value = match &verified.value {
            Value::Null => "the requested item does not exist".to_owned(),
            // No node is asked how many decimals an asset has.
            value => {
                file_in_words(value).unwrap_or_else(|| format!("{:#}", Units::unknown().in_words(value)))
            }
        };
        text += &format!(": {} {}\n{value}", saved.method, saved.params);
    }
    if let Some(copy) = &args.copy {
        text = format!("{}\n{} matches the proof", text.trim_end(), copy.display());
    }
    if let Some(epoch) = ended {
        json["ended"] = json!(epoch);
        text += &format!(
            "\nEpoch {epoch}, whose validators signed this proof, has ended. An attacker who has stolen \
             their keys since then could have forged it. To rule that out, query a node: quorate query … \
             --genesis FILE --trust FILE"
        );
    }
    Ok(output.answer(&text, &json)?)
}
