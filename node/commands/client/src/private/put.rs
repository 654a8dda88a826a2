//! `quorate private put`, which writes a private record. The node's *vault* stores the fields and delivers them to the other
//! members. It returns a *step* (instruction) that puts only the record's salted hash on the chain.

use super::arguments::{CollectionArgs, SenderArgs};
use super::field_input;
use super::vault::{check_step_out, write_step};
use crate::account_keys::is_key_of;
use crate::error::{Error, reject};
use crate::reads::{ask, bad_response};
use crate::terminal::Terminal;
use clap::{ArgGroup, Args};
use quorate_keys::OpenKey;
use quorate_platform::output::{Output, quoted};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::Time;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::private::PrivatePut;
use quorate_types::{AccountId, Commitment};
use serde_json::json;
use std::path::PathBuf;

/// Write a private record, and print its commitment.
///
/// Your vault stores the fields and delivers them to the other members. When enough members have stored them, the command
/// commits the record's salted hash, which is called its commitment. If too few members respond, nothing reaches the chain.
///
/// Other users of this machine can see command-line arguments, so give confidential values in a file or on standard input.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("destination").required(true).multiple(true).args(["keys", "step_out"]))]
#[command(group = ArgGroup::new("actor").multiple(true).args(["keys", "account"]))]
pub struct PutArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// A field of the record. NAME=@FILE takes the bytes of a file, and NAME=@- those of standard input. Write @@ for a
    /// value that starts with @.
    #[arg(value_name = "NAME=VALUE", required_unless_present = "fields")]
    values: Vec<String>,
    /// A JSON file with an object of fields, or - for standard input. Each value is a string, or {"base64": "…"}.
    #[arg(long, value_name = "FILE")]
    fields: Option<PathBuf>,
    /// The commitment of the current record that this one replaces. The old record stays readable until it is erased.
    #[arg(long, value_name = "COMMITMENT")]
    replaces: Option<Commitment>,
    /// The latest time at which the record can be committed, such as 2027-03-31T17:00Z [default: in one hour].
    #[arg(long, value_name = "TIME")]
    until: Option<Time>,
    /// Leave the record pending, and write its step to this file for `quorate tx steps`. The members can already read a
    /// pending record. Only the account that --account or --key names can commit it.
    #[arg(long, value_name = "FILE", requires = "actor")]
    step_out: Option<PathBuf>,
    #[command(flatten)]
    sender: SenderArgs,
}

pub(super) fn put(args: &PutArgs, output: Output) -> Result<(), Error> {
    let fields = field_input::read(args.fields.as_deref(), &args.values)?;
    // The vault checks the limits too, but a record that is too large would first be uploaded. The salt does not matter here.
    fields.clone().into_contents([0; 32]).map_err(|error| Error::Usage(error.to_string()))?;
    args.step_out.as_deref().map_or(Ok(()), check_step_out)?;
    let sender = args.sender.open()?;
    let (vault, collection) = args.target.open()?;
    let public = args.target.public()?;
    if args.step_out.is_none() {
        check_keys(&public.node, sender.account, &sender.keys)?;
    }
    let mut call = PrivatePut::new(collection, fields, sender.account);
    call.replaces = args.replaces;
    call.until_ms = args.until.map(Time::last);
    let stored = ask(&vault, &call)?;
    if !call.is_answered_by(&stored) {
        return Err(bad_response("its step does not commit the requested record"));
    }
    let mut result = json!({ "collection": collection, "commitment": stored.commitment });
    if let Some(path) = &args.step_out {
        write_step(path, &stored.step)?;
        result["step"] = json!(stored.step);
        output.progress(&format!(
            "the record is pending. To commit it:  quorate tx steps {} --key FILE",
            quoted(path)
        ));
    } else {
        sender.commit(public, stored.step.instruction, &mut result, Terminal::new(output))?;
    }
    Ok(output.answer(&stored.commitment.to_string(), &result)?)
}

/// Fails unless the account exists and has the keys. This runs before the vault gets the record, which only this account can
/// commit.
fn check_keys(node: &Client, id: AccountId, keys: &[OpenKey]) -> Result<(), Error> {
    let address = visible(id);
    let account = node.account(id).map_err(|error| match error.reason() {
        Some("not_found") => {
            Error::Usage(format!("the chain has no account {address}. Check --key and --account"))
        }
        _ => error.into(),
    })?;
    if keys.iter().all(|key| is_key_of(&account, id, key.public())) {
        return Ok(());
    }
    reject(format!("a --key does not belong to the account {address}. Check --key and --account"))
}
