//! `quorate private list`.

use super::field_input;
use super::get::{field_lines, state};
use super::vault_access::{CollectionArgs, advance, ask};
use crate::error::CliError;
use clap::Args;
use quorate_platform::output::Output;
use quorate_rpc_client::types::private::{
    PRIVATE_PAGE_MAX, PrivateList, PrivateListView, PrivateRecord, RecordState, UnexaminedRecord,
};
use quorate_types::Height;
use serde_json::json;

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

pub(super) fn run(args: &ListArgs, output: Output) -> Result<(), CliError> {
    let matching = field_input::read(None, &args.conditions)?;
    let (client, collection) = args.target.open()?;
    let mut call = PrivateList::new(collection);
    call.matching = Some(matching).filter(|fields| !fields.0.is_empty());
    call.current = args.current;
    call.after = args.after;
    call.min_height = args.min_height.map(Height);
    let limit = args.limit.unwrap_or(u64::MAX);
    let mut all = PrivateListView::default();
    let (mut listed, mut unexamined) = (0, 0);
    while listed < limit {
        call.limit = Some(u32::try_from(limit - listed).unwrap_or(u32::MAX).min(PRIVATE_PAGE_MAX));
        let page = ask(&client, &call)?;
        listed += page.records.len() as u64;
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
