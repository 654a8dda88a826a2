//! `quorate private get`.

use super::chain_state::label;
use super::quoting::quote;
use super::vault_access::{CollectionArgs, ask};
use crate::error::CliError;
use clap::Args;
use quorate_platform::ErrorContext;
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::private::{FieldValue, Fields, PrivateGet, PrivateRecord, RecordState};
use quorate_types::text::shown;
use quorate_types::{Commitment, Height, OrganisationId};
use serde_json::json;
use std::io::{ErrorKind, IsTerminal, Write};
use std::path::PathBuf;

/// Read a private record from your vault.
///
/// The command shows whether the record is pending or committed, and whether it has been replaced. It exits with code 1 if
/// the vault cannot provide the fields, for example because the record is erased.
#[derive(Debug, Args)]
pub(crate) struct GetArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// The record's commitment.
    commitment: Commitment,
    /// Print only this field. A pipe or a file gets its exact bytes, without a line break.
    #[arg(long, value_name = "NAME")]
    field: Option<String>,
    /// Write the field to this new file, which only you can read.
    #[arg(long, value_name = "FILE", requires = "field")]
    out: Option<PathBuf>,
    /// Read a record that was erased after your organisation had been removed from the collection.
    #[arg(long)]
    retained: bool,
    /// Wait until the node has committed this height, such as that of a write through another node.
    #[arg(long, value_name = "H")]
    min_height: Option<u64>,
}

pub(super) fn run(args: &GetArgs, output: Output) -> Result<(), CliError> {
    let (client, collection) = args.target.open()?;
    let mut call = PrivateGet::new(collection, args.commitment);
    call.retained = args.retained;
    call.min_height = args.min_height.map(Height);
    let record = ask(&client, &call)?;
    let Some(fields) = &record.fields else {
        // Programs read the state from the result, but a pipe that expects one field must get nothing.
        if output.is_json() {
            output.answer("", &json!(record))?;
        }
        return Err(CliError::Usage(format!(
            "cannot read the record {}: {}",
            args.commitment,
            obstacle(&record)
        )));
    };
    if let Some(name) = &args.field {
        let missing =
            "the record has no field with the name that --field gives. Omit --field to see all fields";
        let value = fields.0.get(name).ok_or_else(|| CliError::Usage(missing.to_owned()))?;
        return print_field(args, &record, value, output);
    }
    let text =
        if output.is_json() { String::new() } else { facts(&record, |id| label(&args.target.public(), id)) };
    Ok(output.answer(&format!("{text}\n{}", field_lines(fields, "")), &json!(record))?)
}

fn print_field(
    args: &GetArgs,
    record: &PrivateRecord,
    value: &FieldValue,
    output: Output,
) -> Result<(), CliError> {
    if !record.current {
        output.progress(&format!("note: the record is {}", state(record)));
    }
    let mut result =
        json!({ "commitment": record.commitment, "state": record.state, "current": record.current });
    if let Some(path) = &args.out {
        create_file(path, 0o600, |file| file.write_all(&value.0).map_err(CliError::file("write", path)))?;
        result["bytes"] = json!(value.0.len());
        return Ok(output.answer(&format!("wrote {} bytes to {}", value.0.len(), path.display()), &result)?);
    }
    if output.is_json() {
        result["value"] = json!(value);
        return Ok(output.answer("", &result)?);
    }
    let mut stdout = std::io::stdout();
    if stdout.is_terminal() {
        let binary =
            "the field is binary, so it is not printed on a terminal. Pass --out FILE, or use a pipe";
        return Ok(output.text(value.text().ok_or_else(|| CliError::Usage(binary.to_owned()))?)?);
    }
    match stdout.write_all(&value.0).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written.map_err(CliError::system("cannot write to standard output")),
    }
}

/// Explains why the node's vault has returned a private record without its fields.
fn obstacle(record: &PrivateRecord) -> &'static str {
    match record.state {
        RecordState::NotFetched => {
            "it is committed, but your vault has not fetched it yet. Try again shortly, or check `quorate private status`. If \
             no member has it any more, restore it with `quorate private import`"
        }
        RecordState::NotReadable => {
            "it is committed, but the collection's terms do not let your organisation read it"
        }
        RecordState::Erased if record.retained => {
            "it was erased after your organisation had left the collection. To read your vault's copy, pass --retained"
        }
        RecordState::Erased => "the members have erased it",
        RecordState::Expired => "it has expired",
        _ => {
            "it is not committed, and not pending in your vault. Check the collection and the commitment. A pending \
              record is deleted after its deadline"
        }
    }
}

/// Describes a private record's state in a few words.
pub(super) fn state(record: &PrivateRecord) -> String {
    let name = match record.state {
        RecordState::Pending => "pending, not committed".to_owned(),
        RecordState::Available if record.current => "committed and current".to_owned(),
        RecordState::Available => "committed".to_owned(),
        other => other.name().replace('_', " "),
    };
    record.replaced_by.map_or_else(|| name.clone(), |successor| format!("{name}, replaced by {successor}"))
}

fn facts(record: &PrivateRecord, label: impl Fn(OrganisationId) -> String) -> String {
    let mut rows = vec![("commitment", record.commitment.to_string()), ("state", state(record))];
    rows.extend(record.writer.map(|writer| ("writer", label(writer))));
    rows.extend(record.number.map(|number| ("number", number.to_string())));
    rows.extend(record.time_ms.map(|time| ("committed", time.utc())));
    rows.extend(record.expiry_ms.map(|time| ("expires", time.utc())));
    if let Some(pending) = &record.pending {
        rows.push(("actor", pending.actor.bech32m()));
        rows.extend(pending.replaces.map(|old| ("replaces", old.to_string())));
        rows.push(("deadline", pending.until_ms.utc()));
    }
    rows.extend(record.erasure_signers.iter().map(|id| ("erasure signed by", label(*id))));
    table(&rows)
}

/// Formats each field of a private record on one line. Quotes and escapes keep a name or a value from
/// imitating another field.
pub(super) fn field_lines(fields: &Fields, indent: &str) -> String {
    let line = |(name, value): (&String, &FieldValue)| {
        let is_plain = name.chars().all(|c| c.is_alphanumeric() || "_-./".contains(c));
        let name = if is_plain { shown(name).into_owned() } else { quote(name) };
        let value = value.text().map_or_else(|| format!("({} bytes of binary data)", value.0.len()), quote);
        format!("{indent}{name} = {value}\n")
    };
    fields.0.iter().map(line).collect()
}
