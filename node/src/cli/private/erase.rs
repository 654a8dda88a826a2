//! `quorate private erase`.

use super::chain_state::label;
use super::quoting::labelled;
use super::signing::{SenderArgs, confirm, write_step};
use super::vault_access::{CollectionArgs, ask};
use crate::cli::query::bad_response;
use crate::error::CliError;
use clap::Args;
use quorate_platform::files::check_out;
use quorate_platform::output::{Output, quoted, table};
use quorate_rpc_client::types::private::PrivateErase;
use quorate_types::text::shown;
use quorate_types::{Commitment, Instruction};
use serde_json::json;
use std::path::PathBuf;

/// Agree to erase a record, and erase it once enough members agree.
///
/// Your vault signs your organisation's consent and passes it to the other members. Consent cannot be withdrawn. When as many
/// members have agreed as the terms require, the command sends the transaction, and all members' vaults delete the record.
///
/// The command exits with code 0 while other members have yet to agree. In scripts, read `erased` in the --json output.
#[derive(Debug, Args)]
pub(crate) struct EraseArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// The record's commitment.
    commitment: Commitment,
    /// Agree without asking for confirmation.
    #[arg(long, short)]
    yes: bool,
    /// If enough members have agreed, write the step to this file for `quorate tx steps` instead of sending it.
    #[arg(long, value_name = "FILE", conflicts_with = "keys")]
    step_out: Option<PathBuf>,
    #[command(flatten)]
    sender: SenderArgs,
}

pub(super) fn run(args: &EraseArgs, output: Output) -> Result<(), CliError> {
    args.step_out.as_deref().map_or(Ok(()), |path| check_out(path, |_| false))?;
    let sender = args.sender.has_keys().then(|| args.sender.open()).transpose()?;
    let (client, collection) = args.target.open()?;
    let commitment = args.commitment;
    let details =
        format!("Erasing the record {commitment} is permanent, and your consent cannot be withdrawn.");
    confirm(&details, "Agree to erase it?", args.yes, output)?;
    let view = ask(&client, &PrivateErase::new(collection, commitment))?;
    let mut result = json!(view);
    let outcome = match (&view.step, &sender, &args.step_out) {
        _ if view.erased => "the record was already erased".to_owned(),
        (None, ..) => format!(
            "not erased yet, because {} of the {} required members have agreed. The others must run this command too",
            view.signers.len(),
            view.needed
        ),
        (Some(step), ..) if !erases(&step.instruction, &PrivateErase::new(collection, commitment)) => {
            return Err(bad_response("its step does not erase the requested record"));
        }
        (Some(step), Some(sender), _) => {
            sender.commit(&client, &step.instruction, &mut result, output)?;
            result["erased"] = json!(true);
            "erased. The members' vaults delete the record within a minute".to_owned()
        }
        (Some(step), None, Some(path)) => {
            write_step(path, step)?;
            format!("enough members have agreed. To erase the record:  quorate tx steps {} --key FILE", quoted(path))
        }
        (Some(_), None, None) => {
            "not erased yet, but enough members have agreed. To send the transaction, repeat this command with --key".to_owned()
        }
    };
    let mut rows: Vec<_> = view.signers.iter().map(|id| ("agreed", label(&args.target.node, *id))).collect();
    for member in &view.silent {
        rows.push((
            "not reached",
            format!("{}: {}", labelled(member.organisation, &member.name), shown(&member.reason)),
        ));
    }
    rows.push(("result", outcome));
    Ok(output.answer(&table(&rows), &result)?)
}

/// Checks the step before the account signs it, because a compromised node could return a transfer instead.
fn erases(instruction: &Instruction, call: &PrivateErase) -> bool {
    matches!(instruction, Instruction::ErasePrivate { collection, commitment, .. }
        if (*collection, *commitment) == (call.collection, call.commitment))
}
