//! `quorate private put`, `erase`, `get`, `list` and `status`.

use super::arguments::{CollectionArgs, SenderArgs, VaultArgs};
use crate::cli::terminal::Terminal;
use crate::error::{CliError, reject};
use clap::{ArgGroup, Args};
use quorate_platform::ErrorContext;
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, print_bytes, quoted, table};
use quorate_procedures::private::field_input;
use quorate_procedures::private::organisation::{label, labelled, quote};
use quorate_procedures::private::vault::{
    self, check_keys, check_step_out, facts, field_lines, find_collection, obstacle, problem, problems,
    state, vault_status, write_step,
};
use quorate_procedures::query::ask;
use quorate_rpc_client::types::Time;
use quorate_rpc_client::types::private::{
    CollectionStatus, FieldValue, PrivateErase, PrivateGet, PrivateList, PrivateListView, PrivatePut,
    PrivateRecord, RecordState, UnexaminedRecord,
};
use quorate_types::text::shown;
use quorate_types::{Commitment, Height};
use serde_json::json;
use std::io::{IsTerminal, Write};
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
pub(crate) struct PutArgs {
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
pub(crate) struct EraseArgs {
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

pub(super) fn put(args: &PutArgs, output: Output) -> Result<(), CliError> {
    let fields = field_input::read(args.fields.as_deref(), &args.values)?;
    // The vault checks the limits too, but a record that is too large would first be uploaded.
    fields.clone().into_contents([0; 32]).map_err(|error| CliError::Usage(error.to_string()))?;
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
    let stored = vault::put(&vault, &call)?;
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

pub(super) fn erase(args: &EraseArgs, output: Output) -> Result<(), CliError> {
    args.step_out.as_deref().map_or(Ok(()), check_step_out)?;
    let sender = (!args.sender.keys.is_empty()).then(|| args.sender.open()).transpose()?;
    let terminal = Terminal { output, yes: args.yes };
    let (vault, collection) = args.target.open()?;
    let mut call = PrivateErase::new(collection, args.commitment);
    call.own_copy = args.own_copy;
    let view = vault::erase(&vault, &call, &terminal)?;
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

/// List or search the committed records of a collection, oldest first.
///
/// The command follows all pages. A search also reports every record whose fields your vault could not examine, because such
/// a record may match. With --json, the whole result is kept in memory, so use --limit and --after for a large collection.
#[derive(Debug, Args)]
pub(crate) struct ListArgs {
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

/// Ask the vaults of all members whether they are up to date.
///
/// The command exits with code 1 if a vault does not respond, is catching up, lacks records or has yet to delete some. Each
/// report is the vault's own claim, which nothing proves.
#[derive(Debug, Args)]
pub(crate) struct StatusArgs {
    /// The collection's id or name [default: all collections of the vault that the token may read].
    collection: Option<String>,
    #[command(flatten)]
    vault: VaultArgs,
}

pub(super) fn get(args: &GetArgs, output: Output) -> Result<(), CliError> {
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
        let value = fields.0.get(name).ok_or_else(|| CliError::Usage(missing.to_owned()))?;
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
    if std::io::stdout().is_terminal() {
        let binary =
            "the field is binary, so it is not printed on a terminal. Pass --out FILE, or use a pipe";
        return Ok(output.text(value.text().ok_or_else(|| CliError::Usage(binary.to_owned()))?)?);
    }
    Ok(print_bytes(&value.0).map(drop)?)
}

pub(super) fn list(args: &ListArgs, output: Output) -> Result<(), CliError> {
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
    vault::list(&vault, call, args.limit.unwrap_or(u64::MAX), |page| {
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
        Ok(())
    })?;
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

pub(super) fn status(args: &StatusArgs, output: Output) -> Result<(), CliError> {
    let vault = args.vault.client()?;
    let collection = args.collection.as_ref().map(|text| find_collection(&vault, text)).transpose()?;
    let view = vault_status(&vault, collection, false)?;
    let mut problems = problems(&view);
    if let Some(id) = collection.filter(|_| view.collections.is_empty()) {
        problems.insert(format!("this vault does not have the collection {id}"));
    }
    let mut rows = vec![
        ("organisation", view.organisation.to_string()),
        ("vault key", view.key.to_string()),
        ("height", view.height.to_string()),
    ];
    rows.extend(view.collections.is_empty().then(|| ("collections", "none".to_owned())));
    let mut sections = vec![table(&rows)];
    sections.extend(view.collections.iter().map(section));
    let mut result = json!(view);
    result["healthy"] = json!(problems.is_empty());
    output.answer(&sections.join("\n"), &result)?;
    if problems.is_empty() {
        return Ok(());
    }
    reject(format!("not all vaults are up to date:\n  {}", Vec::from_iter(problems).join("\n  ")))
}

fn section(status: &CollectionStatus) -> String {
    let CollectionStatus { collection, name, version, stored, pending, retained, .. } = status;
    let mut rows = vec![
        ("collection", format!("{collection} ({}, version {version})", quote(name))),
        ("records", format!("{stored} stored here, of which {pending} pending and {retained} retained")),
    ];
    rows.extend(status.problem.as_deref().map(|problem| ("problem", shown(problem).into_owned())));
    for vault in &status.vaults {
        let mut lines = vec![labelled(vault.organisation, &vault.name)];
        lines.extend(vault.key.map(|key| format!("  key {key}")));
        let height =
            vault.report.as_ref().map(|report| format!("height {}, ", report.height)).unwrap_or_default();
        lines.push(format!("  {height}{}", problem(vault).unwrap_or_else(|| "up to date".to_owned())));
        let signed = vault.report.iter().flat_map(|report| &report.erasures_signed);
        lines.extend(signed.map(|record| format!("  has agreed to erase {record}")));
        rows.push(("vault", lines.join("\n")));
    }
    table(&rows)
}
