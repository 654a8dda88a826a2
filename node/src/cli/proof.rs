//! `quorate proof`.

mod contracts;
mod disclosure;
mod ended_epoch;
mod file;
mod saving;

use contracts::Interpretation;
pub(super) use contracts::{Explanation, explain_code, explain_storage, layout_of};
use ended_epoch::ended_epoch;
use saving::asks_for;
pub(super) use saving::save_part;

use super::amounts::Units;
use super::node_address::NodeAddress;
use super::query::age;
use super::statement_output::{Export, verified_statement};
use super::trust::Anchors;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_platform::ErrorContext;
use quorate_platform::files;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::folder::{FileView, Kind};
use quorate_rpc_client::types::statement::StatementOf;
use quorate_rpc_client::types::{Call, fork_in_words};
use quorate_rpc_client::{ClientError, Saved, SavedFork, SavedProof, Unproven, Verified};
use quorate_types::proof::{LightClient, ProofError};
use quorate_types::text::shown;
use quorate_types::{Epoch, TimestampMs};
use serde::Deserialize;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

const EDITED_STATEMENT: &str = "the statement differs from its proofs, so it was edited or the node reported it falsely. \
                                Do not rely on it, and get a new one with `quorate statement --proof FILE`";

#[derive(Debug, Subcommand)]
pub(crate) enum ProofCommand {
    /// Query a node and save the response together with its proof.
    Save(SaveArgs),
    /// Verify a saved proof, a disclosure, or evidence of a fork, offline.
    ///
    /// The command needs only the file and the genesis document, and contacts no node.
    Verify(VerifyArgs),
}

#[derive(Debug, Args)]
pub(crate) struct SaveArgs {
    /// The API method to call: account, asset, organisation, data, document, file, query_state, validators,
    /// seat, rules, consensus_params, contract_settings, ethereum_address, contract_code, vaults, collection,
    /// collection_record, collection_records, block, header, block_results, tx or statement. For contract storage, use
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
pub(crate) struct VerifyArgs {
    /// A saved proof, a disclosure of private records, an API response that was fetched with prove=true, or the evidence of a fork.
    file: PathBuf,
    /// The response of /v1/light/0, which an API response needs if the validator set has changed. Repeat the option for
    /// each further page of 100 changes.
    #[arg(long, value_name = "FILE")]
    light: Vec<PathBuf>,
    /// The chain's genesis document, from a source that you trust.
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
    #[command(flatten)]
    anchors: Anchors,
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
    interpretation: Interpretation,
}

pub(crate) fn run(command: &ProofCommand, output: Output) -> Result<(), CliError> {
    match command {
        ProofCommand::Save(args) => save(args, output),
        ProofCommand::Verify(args) => verify(args, output),
    }
}

fn save(args: &SaveArgs, output: Output) -> Result<(), CliError> {
    let mut params = serde_json::Map::new();
    for param in &args.params {
        let Some((name, value)) = param.split_once('=') else {
            return Err(CliError::Usage(format!("the parameter {param:?} is not in the form NAME=VALUE")));
        };
        let number = value.parse::<u64>().ok().filter(|_| NUMBERS.contains(&name)).map(Value::from);
        if params.insert(name.to_owned(), number.unwrap_or_else(|| json!(value))).is_some() {
            return Err(CliError::Usage(format!("the parameter {name} is given twice")));
        }
    }
    let params = Value::Object(params);
    files::check_out(&args.out, |text| asks_for(text, &args.method, &params))?;
    let (mut paths, mut messages) = (Vec::new(), Vec::new());
    let client = args.node.client()?;
    for (number, saved) in (1..).zip(client.save_proof_parts(&args.method, params.clone())) {
        let written = save_part(&args.out, &params, number, &saved?)?;
        paths.push(written.path);
        messages.push(written.message);
    }
    let json = match &paths[..] {
        [path] => json!({ "file": path }),
        _ => json!({ "files": paths }),
    };
    Ok(output.answer(&messages.join("\n"), &json)?)
}

/// The names of the API parameters that are numbers. All others are passed as text, even if they consist of
/// digits.
const NUMBERS: [&str; 6] = ["height", "min_height", "max_age_ms", "page", "per_page", "limit"];

impl VerifyArgs {
    fn check_export(&self, is_statement: bool) -> Result<(), CliError> {
        if self.export.is_requested() && !is_statement {
            let cause =
                "this is not the proof of a statement, so --format, --decimal-comma and --out do not apply";
            return Err(CliError::in_file(&self.file, cause));
        }
        Ok(())
    }

    fn refusal(&self, file: &Path, error: Unproven, trusted: &LightClient) -> CliError {
        match error {
            Unproven::Saved(_) => CliError::in_file(file, ClientError::from(error)),
            _ => match self.anchors.with(&self.genesis) {
                Ok(trust) => trust.refusal(error.into(), trusted),
                Err(error) => error,
            },
        }
    }
}

fn verify(args: &VerifyArgs, output: Output) -> Result<(), CliError> {
    let json = file::read(&args.file)?;
    args.export.check(output)?;
    args.anchors.check_kept()?;
    let (mut trusted, file) = args.anchors.with(&args.genesis)?.load()?;
    let saved = match file::as_response(&args.file, &json, &args.light, &trusted)? {
        Some(saved) => saved,
        None => match Saved::from_json(&json).map_err(|error| args.refusal(&args.file, error, &trusted))? {
            Saved::Proof(saved) => *saved,
            Saved::Fork(fork) => return verify_fork(args, &fork, &trusted, output),
        },
    };
    let is_statement = saved.method == StatementOf::METHOD;
    args.check_export(is_statement)?;
    let verified = saved.verify_learning(&mut trusted).map_err(|error| match error {
        Unproven::Proof(ProofError::Other(what)) if is_statement && what.starts_with("different data") => {
            CliError::in_file(&args.file, EDITED_STATEMENT)
        }
        error => args.refusal(&args.file, error, &trusted),
    })?;
    let block = saved.proof().map_err(ClientError::from)?.block;
    if let Some(path) = &args.against {
        let compared = SavedProof::from_json(&file::read(path)?).and_then(|other| {
            other.verify_learning(&mut trusted)?;
            // The other one may have shown the end of this one's epoch.
            trusted.verify(&block)?;
            Ok(trusted.compare(&block, &other.proof()?.block)?)
        });
        compared.map_err(|error| args.refusal(path, error, &trusted))?;
    }
    if let Some(copy) = &args.copy {
        check_copy(copy, &saved)?;
    }
    // An auditor's copy of the file may be read-only; the proof holds all the same.
    if let Some(Err(error)) = file.map(|file| file.keep(&trusted)) {
        output.progress(&format!("warning: {error}"));
    }
    let explanation = args.interpretation.explain(&saved, &verified.value)?;
    let explanation = explanation.or_else(|| disclosure::explain(&verified));
    let ended = ended_epoch(&saved, &trusted);
    if is_statement && (args.export.is_requested() || !output.is_json()) {
        let (statement, assurance) = verified_statement(&verified.value)?;
        return args.export.write(statement, || Ok(None), &assurance, output);
    }
    print_verified(args, &saved, &verified, explanation, ended, output)
}

fn print_verified(
    args: &VerifyArgs,
    saved: &SavedProof,
    verified: &Verified<Value>,
    explanation: Option<Explanation>,
    ended: Option<Epoch>,
    output: Output,
) -> Result<(), CliError> {
    let (height, at) = (verified.height, verified.timestamp_ms);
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

/// Describes a verified proof of a file in a shared folder (a directory tree stored on the ledger). Returns
/// `None` for any other value.
pub(super) fn file_in_words(value: &Value) -> Option<String> {
    let (file, signers) = (FileView::deserialize(value).ok()?, value["signers"].as_array()?);
    let time = TimestampMs(value["written_ms"].as_u64()?).utc();
    let form = if file.encrypted { ", encrypted" } else { "" };
    let rows = [
        ("content", format!("a {} of {} bytes{form}", value["kind"].as_str()?, file.size)),
        ("BLAKE3", file.digest.to_string()),
        ("written", format!("{time}, in block {}", file.written)),
        ("signed by", signers.iter().filter_map(Value::as_str).collect::<Vec<_>>().join("\n")),
        ("transaction", value["transaction"].as_str()?.to_owned()),
    ];
    Some(table(&rows))
}

/// Checks that the local file `copy` matches a proof of a file in a shared folder. The proof must already be
/// verified.
fn check_copy(copy: &Path, saved: &SavedProof) -> Result<(), CliError> {
    let Some((_, file)) = saved.file().filter(|(_, file)| file.kind != Kind::Directory) else {
        return Err(CliError::Usage(
            "--file needs a proof of an existing file in a shared folder, as written by `quorate files \
             evidence`"
                .to_owned(),
        ));
    };
    let mut hasher = blake3::Hasher::new();
    std::fs::File::open(copy)
        .and_then(|copy| hasher.update_reader(copy).map(drop))
        .map_err(CliError::file("read", copy))?;
    if *hasher.finalize().as_bytes() == file.digest.0 {
        return Ok(());
    }
    let hint = if file.encrypted {
        ". The stored file is encrypted, so compare the encrypted download from the explorer instead"
    } else {
        ""
    };
    Err(CliError::in_file(
        copy,
        format!(
            "this file does not match the proof, which describes a file of {} bytes with the BLAKE3 hash \
             {}{hint}",
            file.size, file.digest
        ),
    ))
}

fn verify_fork(
    args: &VerifyArgs,
    fork: &SavedFork,
    trusted: &LightClient,
    output: Output,
) -> Result<(), CliError> {
    args.check_export(false)?;
    let forked = fork.verify(trusted.clone()).map_err(|error| match error {
        Unproven::Proof(ProofError::UnknownEpoch(_)) if fork.begins_at().epoch > trusted.epoch() => {
            let pin = fork.begins_at();
            CliError::Usage(format!(
                "this evidence starts at epoch {}, not at genesis, so it needs a trusted checkpoint. Ask a \
                 member for the hash of that epoch's validator set, which is on the explorer's Validators \
                 page, and pass --trust {0}:HASH",
                pin.epoch
            ))
        }
        error => args.refusal(&args.file, error, trusted),
    })?;
    let mut lines = vec![format!("The evidence is valid. {}", fork_in_words(&forked))];
    lines.extend(
        forked
            .signed_both
            .iter()
            .map(|seat| format!("  {}  consensus key {}", shown(&seat.name), seat.consensus)),
    );
    if forked.epoch > trusted.epoch() && trusted.pin_ahead().is_none_or(|pin| pin.epoch != forked.epoch) {
        lines.push(format!(
            "These names come from validator set changes in the file itself, which an attacker with older \
             keys could forge. Before you accuse anyone, get a trusted checkpoint from a member and verify \
             again with --trust {}:HASH.",
            forked.epoch
        ));
    }
    Ok(output.answer(&lines.join("\n"), &json!({ "forked": forked }))?)
}
