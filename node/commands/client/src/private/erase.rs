//! `quorate private erase`, which gives an organisation's consent to erase a private record. The node's *vault* stores the records
//! of a *collection*, and returns the erasing *step* (instruction) once enough of the collection's members agree.

use super::arguments::{CollectionArgs, SenderArgs};
use super::organisation::{label, labelled};
use super::vault::{check_step_out, collection_status, write_step};
use crate::error::Error;
use crate::reads::{ask, bad_response};
use crate::session::User;
use crate::terminal::Terminal;
use clap::Args;
use quorate_platform::output::{Output, quoted, table};
use quorate_rpc_client::types::private::PrivateErase;
use quorate_types::Commitment;
use quorate_types::text::shown;
use serde_json::json;
use std::path::PathBuf;

/// Agree to erase a record, and erase it once enough members agree.
///
/// Your vault signs your organisation's consent and passes it to the other members. Consent cannot be withdrawn. When as many
/// members have agreed as the terms require, the command sends the transaction if you pass --key, and all members' vaults
/// delete the record.
///
/// If your organisation was removed from the collection, the command instead deletes your vault's retained copy of an erased
/// record. To delete your copy of any other record, pass --own-copy.
///
/// The command exits with code 0 while other members have yet to agree. In scripts, read `erased` in the --json output.
#[derive(Debug, Args)]
pub struct EraseArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// The record's commitment.
    commitment: Commitment,
    /// Delete only your vault's copy of a record that is not erased, in a collection from which you were removed.
    #[arg(long)]
    own_copy: bool,
    /// Agree without asking for confirmation.
    #[arg(long, short)]
    yes: bool,
    /// If enough members have agreed, write the step to this file for `quorate tx steps` instead of sending it.
    #[arg(long, value_name = "FILE", conflicts_with = "keys")]
    step_out: Option<PathBuf>,
    #[command(flatten)]
    sender: SenderArgs,
}

pub(super) fn erase(args: &EraseArgs, output: Output) -> Result<(), Error> {
    args.step_out.as_deref().map_or(Ok(()), check_step_out)?;
    let sender = (!args.sender.keys.is_empty()).then(|| args.sender.open()).transpose()?;
    let terminal = Terminal { output, yes: args.yes };
    let (vault, collection) = args.target.open()?;
    let mut call = PrivateErase::new(collection, args.commitment);
    call.own_copy = args.own_copy;
    let commitment = call.commitment;
    let consent =
        format!("Erasing the record {commitment} is permanent, and your consent cannot be withdrawn.");
    let own_copy = "this destroys your vault's own copy at once, and no member will send it again.";
    let is_member = collection_status(&vault, call.collection).map(|status| status.member);
    let details = match is_member {
        _ if call.own_copy => format!("For the record {commitment}, {own_copy}"),
        Some(true) => consent,
        Some(false) => format!(
            "Your organisation is not a member of the collection of the record {commitment}. If the members have erased it, \
             {own_copy} Otherwise, you need --own-copy."
        ),
        None => format!("{consent}\nIf your vault has retained the erased record, {own_copy}"),
    };
    terminal.confirm(&details, "Erase it?")?;
    let view = ask(&vault, &call)?;
    if !call.is_answered_by(&view) {
        return Err(bad_response("its step does not erase the requested record"));
    }
    let public = args.target.public()?;
    let mut rows: Vec<_> = view.signers.iter().map(|id| ("agreed", label(&public.node, *id))).collect();
    let mut result = json!(view);
    let outcome = match (&view.step, &sender, &args.step_out) {
        _ if view.deleted => "your vault's copy was deleted".to_owned(),
        _ if view.erased => "the record was already erased".to_owned(),
        (None, ..) if args.own_copy => "your vault has no copy to delete".to_owned(),
        (None, ..) => format!(
            "not erased yet, because {} of the {} required members have agreed. The others must run this command too",
            view.signers.len(),
            view.needed
        ),
        (Some(step), Some(sender), _) => {
            sender.commit(public, step.instruction.clone(), &mut result, terminal)?;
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
    for member in &view.silent {
        let name = labelled(member.organisation, &member.name);
        rows.push(("not reached", format!("{name}: {}", shown(&member.reason))));
    }
    rows.push(("result", outcome));
    Ok(output.answer(&table(&rows), &result)?)
}
