//! `quorate validator export` and `sign`, which keep the identity key on a machine without a network.

use super::proposed::{Proposed, wanted};
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::cli::trust::Anchors;
use crate::error::CliError;
use clap::Args;
use quorate_governance::ChainState;
use quorate_keys::SecretSource;
use quorate_platform::output::{Output, quoted, table};
use quorate_procedures::validator::{decision_json, offline};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    #[command(flatten)]
    proposed: Proposed,
    /// The proposal file to write.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub(crate) struct SignArgs {
    /// The proposal file from `quorate validator export`.
    file: PathBuf,
    /// Your identity key file.
    #[arg(long, value_name = "FILE")]
    identity: PathBuf,
    /// Your own copy of the genesis document, against which the file's proofs are verified.
    #[arg(long, env = "QUORATE_GENESIS", value_name = "FILE")]
    genesis: PathBuf,
    #[command(flatten)]
    anchors: Anchors,
    /// The approval file to write [default: NAME.yes, where NAME is your validator's name].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Sign without asking for confirmation.
    #[arg(long)]
    yes: bool,
}

pub(super) fn export(args: &ExportArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let chain = ChainState::ask(&session.node)?;
    let proposal = wanted(&args.proposed, &session, &chain)?;
    let (mut rows, warnings) = offline::export(&chain, &proposal, &args.out)?;
    rows.extend(warnings.iter().map(|warning| ("warning", warning.clone())));
    let text = format!(
        "{}\nOn the machine with the identity key, run:\n  \
         quorate validator sign {} --identity FILE --genesis genesis.json",
        table(&rows),
        quoted(&args.out)
    );
    let json = json!({ "file": args.out, "decision": decision_json(&proposal), "warnings": warnings });
    Ok(output.answer(&text, &json)?)
}

pub(super) fn sign(args: &SignArgs, output: Output) -> Result<(), CliError> {
    let trust = args.anchors.with(&args.genesis)?;
    let user = Terminal { output, yes: args.yes };
    let pin = SecretSource::default();
    let signed = offline::sign(&args.file, &args.identity, &pin, trust, args.out.clone(), &user)?;
    let text = format!(
        "The approval of {0} is in {1}. On a machine that reaches a node, run:\n  \
         quorate validator post {1} --key ACCOUNT.json",
        signed.validator(),
        quoted(&signed.file.clone().unwrap_or_default())
    );
    let json = json!({
        "file": signed.file, "validator": signed.validator(), "decision": decision_json(signed.proposal()),
        "warnings": signed.warnings,
    });
    Ok(output.answer(&text, &json)?)
}
