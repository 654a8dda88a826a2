//! `quorate private get` and `list`, which read private records from the node's *vault* (its store of them). A record belongs to a
//! *collection* that organisations share, and is identified by its *commitment*, the salted hash that is on the chain.

use super::arguments::CollectionArgs;
use super::field_input;
use super::organisation::{label, quote};
use super::vault::advance;
use crate::error::{Error, reject};
use crate::reads::ask;
use clap::Args;
use quorate_platform::ErrorContext;
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, print_bytes, table};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::private::{
    FieldValue, Fields, PRIVATE_PAGE_MAX, PrivateGet, PrivateList, PrivateListView, PrivateRecord,
    RecordState, UnexaminedRecord,
};
use quorate_types::text::shown;
use quorate_types::{Commitment, Height};
use serde_json::json;
use std::io::{IsTerminal, Write};
use std::path::PathBuf;

/// Read a private record from your vault.
///
/// The command shows whether the record is pending or committed, and whether it has been replaced. It exits with code 1 if
/// the vault cannot provide the fields, for example because the record is erased.
#[derive(Debug, Args)]
pub struct GetArgs {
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

/// List or search the committed records of a collection, oldest first.
///
/// The command follows all pages. A search also reports every record whose fields your vault could not examine, because such
/// a record may match. With --json, the whole result is kept in memory, so use --limit and --after for a large collection.
#[derive(Debug, Args)]
pub struct ListArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// List only records whose field has exactly this value, or with NAME=@FILE that of a file. Repeat the option to require
    /// several fields.
    #[arg(long = "where", value_name = "NAME=VALUE")]
    conditions: Vec<String>,
    /// Leave out replaced, erased and expired records.
    #[arg(long)]
    current: bool,
    /// Start after the record with this number.
    #[arg(long, value_name = "NUMBER", default_value_t = 0)]
    after: u64,
    /// Stop after this many records [default: no limit].
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u64).range(1..))]
    limit: Option<u64>,
    /// Wait until the node has committed this height, such as that of a write through another node.
    #[arg(long, value_name = "H")]
    min_height: Option<u64>,
}

pub(super) fn get(args: &GetArgs, output: Output) -> Result<(), Error> {
    let (vault, collection) = args.target.open()?;
    let mut call = PrivateGet::new(collection, args.commitment);
    call.retained = args.retained;
    call.min_height = args.min_height.map(Height);
    let record = ask(&vault, &call)?;
    let Some(fields) = &record.fields else {
        // Programs read the state from the result, but a pipe that expects one field must get nothing.
        if output.is_json() {
            output.answer("", &json!(record))?;
        }
        let commitment = args.commitment;
        let cause = obstacle(&record);
        return reject(format!("cannot read the record {commitment}: {cause}"));
    };
    if let Some(name) = &args.field {
        let missing =
            "the record has no field with the name that --field gives. Omit --field to see all fields";
        let value = fields.0.get(name).ok_or_else(|| Error::Usage(missing.to_owned()))?;
        return print_field(args, &record, value, output);
    }
    let text = if output.is_json() { String::new() } else { facts(&record, &args.target.public()?.node) };
    Ok(output.answer(&format!("{text}\n{}", field_lines(fields, "")), &json!(record))?)
}

fn print_field(
    args: &GetArgs,
    record: &PrivateRecord,
    value: &FieldValue,
    output: Output,
) -> Result<(), Error> {
    if !record.current {
        output.progress(&format!("note: the record is {}", state(record)));
    }
    let mut result =
        json!({ "commitment": record.commitment, "state": record.state, "current": record.current });
    if let Some(path) = &args.out {
        create_file(path, 0o600, |file| file.write_all(&value.0).map_err(Error::file("write", path)))?;
        result["bytes"] = json!(value.0.len());
        return Ok(output.answer(&format!("wrote {} bytes to {}", value.0.len(), path.display()), &result)?);
    }
    if output.is_json() {
        result["value"] = json!(value);
        return Ok(output.answer("", &result)?);
    }
    if std::io::stdout().is_terminal() {
        let binary =
            "the field is binary, so it is not printed on a terminal. Pass --out FILE, or use a pipe";
        return Ok(output.text(value.text().ok_or_else(|| Error::Usage(binary.to_owned()))?)?);
    }
    Ok(print_bytes(&value.0).map(drop)?)
}

pub(super) fn list(args: &ListArgs, output: Output) -> Result<(), Error> {
    let matching = field_input::read(None, &args.conditions)?;
    let (vault, collection) = args.target.open()?;
    let mut call = PrivateList::new(collection);
    call.matching = Some(matching).filter(|fields| !fields.0.is_empty());
    call.current = args.current;
    call.after = args.after;
    call.min_height = args.min_height.map(Height);
    let mut all = PrivateListView::default();
    let mut listed = 0;
    let mut unexamined = 0;
    let mut limit = args.limit.unwrap_or(u64::MAX);
    while limit > 0 {
        call.limit = Some(u32::try_from(limit).unwrap_or(u32::MAX).min(PRIVATE_PAGE_MAX));
        let page = ask(&vault, &call)?;
        limit = limit.saturating_sub(page.records.len() as u64);
        listed += page.records.len();
        unexamined += page.unexamined.len();
        all.next = page.next;
        all.height = page.height;
        if output.is_json() {
            all.records.extend(page.records);
            all.unexamined.extend(page.unexamined);
        } else {
            let mut lines =
                page.records.iter().map(record_lines).chain(page.unexamined.iter().map(unexamined_line));
            lines.try_for_each(|text| output.text(&text))?;
        }
        let Some(next) = all.next else { break };
        call.after = advance(call.after, next)?;
    }
    let mut summary = format!("records listed: {listed}, at height {}", all.height);
    if unexamined > 0 {
        summary += &format!("\nrecords that could not be examined, and may match: {unexamined}");
    }
    if let Some(next) = all.next {
        summary += &format!("\nTo continue, pass --after {next}");
    }
    Ok(output.answer(&summary, &json!(all))?)
}

fn record_lines(record: &PrivateRecord) -> String {
    let fields = record.fields.as_ref().map(|fields| field_lines(fields, "    ")).unwrap_or_default();
    format!("{}  {}  {}\n{fields}", record.number.unwrap_or_default(), record.commitment, state(record))
}

fn unexamined_line(record: &UnexaminedRecord) -> String {
    let state = RecordState::name(record.state).replace('_', " ");
    format!("{}  {}  NOT EXAMINED: {state}", record.number, record.commitment)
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
fn state(record: &PrivateRecord) -> String {
    let name = match record.state {
        RecordState::Pending => "pending, not committed".to_owned(),
        RecordState::Available if record.current => "committed and current".to_owned(),
        RecordState::Available => "committed".to_owned(),
        other => other.name().replace('_', " "),
    };
    record.replaced_by.map_or_else(|| name.clone(), |successor| format!("{name}, replaced by {successor}"))
}

/// Describes a record without its fields. `node` supplies the organisations' names.
fn facts(record: &PrivateRecord, node: &Client) -> String {
    let mut rows = vec![("commitment", record.commitment.to_string()), ("state", state(record))];
    rows.extend(record.writer.map(|writer| ("writer", label(node, writer))));
    rows.extend(record.number.map(|number| ("number", number.to_string())));
    rows.extend(record.time_ms.map(|time| ("committed", time.utc())));
    rows.extend(record.expiry_ms.map(|time| ("expires", time.utc())));
    if let Some(pending) = &record.pending {
        rows.push(("actor", visible(pending.actor)));
        rows.extend(pending.replaces.map(|old| ("replaces", old.to_string())));
        rows.push(("deadline", pending.until_ms.utc()));
    }
    rows.extend(record.erasure_signers.iter().map(|id| ("erasure signed by", label(node, *id))));
    table(&rows)
}

/// Formats each field of a private record on one line. Quotes and escapes keep a name or a value from
/// imitating another field.
fn field_lines(fields: &Fields, indent: &str) -> String {
    let line = |(name, value): (&String, &FieldValue)| {
        let is_plain = name.chars().all(|c| c.is_alphanumeric() || "_-./".contains(c));
        let name = if is_plain { shown(name).into_owned() } else { quote(name) };
        let value = value.text().map_or_else(|| format!("({} bytes of binary data)", value.0.len()), quote);
        format!("{indent}{name} = {value}\n")
    };
    fields.0.iter().map(line).collect()
}
