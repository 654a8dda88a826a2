//! `quorate private disclose`, which writes a file that proves chosen fields of private records to an
//! outsider.

use super::vault_access::{CollectionArgs, ask};
use crate::cli::query::bad_response;
use crate::error::CliError;
use clap::{ArgGroup, Args};
use quorate_platform::output::{Output, quoted};
use quorate_platform::{ErrorContext, files};
use quorate_rpc_client::types::block::Light;
use quorate_rpc_client::types::private::{
    COLLECTION_PAGE_MAX, ChosenFields, CollectionRecords, DISCLOSURE_BYTES_MAX, Disclosure, OPEN_RECORDS_MAX,
    PrivateDisclose, PrivateOpen, RecordState,
};
use quorate_rpc_client::types::state::StateCall;
use quorate_rpc_client::types::{At, Call, VALUES_MAX, fits};
use quorate_rpc_client::{Client, ClientError, SavedProof};
use quorate_types::codec::List;
use quorate_types::proof::Proof;
use quorate_types::{CollectionId, Commitment, Height};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::{Path, PathBuf};

const OTHER_FIELDS: &str = "it discloses other records or fields than the requested ones";

/// Write a file that proves chosen fields to an outsider.
///
/// The file proves who wrote the fields and when, and reveals no other field. Anybody can check it offline with `quorate
/// proof verify` or in a browser. A disclosure cannot be taken back, even if the record is erased later.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("chosen").required(true).args(["field", "all_fields", "no_fields"])))]
pub(crate) struct DiscloseArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// The commitment of the record to disclose.
    #[arg(required_unless_present = "whole_collection", conflicts_with = "whole_collection")]
    commitment: Option<Commitment>,
    /// List every record of the collection, so that the recipient sees which ones are withheld.
    #[arg(long)]
    whole_collection: bool,
    /// With --whole-collection, disclose fields of only this record, and withhold the others. Can be repeated.
    #[arg(long, value_name = "COMMITMENT", conflicts_with_all = ["commitment", "no_fields"])]
    only: Vec<Commitment>,
    /// The name of a field to disclose. Can be repeated.
    #[arg(long, value_name = "NAME")]
    field: Vec<String>,
    /// Disclose every field.
    #[arg(long)]
    all_fields: bool,
    /// With --whole-collection, prove only the list of records.
    #[arg(long, conflicts_with = "commitment")]
    no_fields: bool,
    /// Also prove who signed storage receipts for the record. This reveals the whole transaction that committed it.
    #[arg(long, conflicts_with = "whole_collection")]
    receipts: bool,
    /// Also disclose records that were erased after your organisation had been removed from the collection.
    #[arg(long)]
    retained: bool,
    /// The file to write, which only you can read. It must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

impl DiscloseArgs {
    fn chosen(&self) -> ChosenFields {
        if self.all_fields { ChosenFields::All } else { ChosenFields::Named(self.field.clone()) }
    }
}

pub(super) fn run(args: &DiscloseArgs, output: Output) -> Result<(), CliError> {
    if args.out.symlink_metadata().is_ok() {
        return Err(CliError::in_file(
            &args.out,
            "the file exists already. Remove it, or choose another name",
        ));
    }
    let (client, collection) = args.target.open()?;
    let mut result = json!({ "file": args.out, "collection": collection });
    let summary = match args.commitment {
        Some(commitment) => {
            let mut call = PrivateDisclose::new(collection, commitment, args.chosen());
            (call.receipts, call.retained) = (args.receipts, args.retained);
            let file = Value::Object(ask(&client, &call)?.file);
            let text = format!("{file:#}\n");
            // The parser's message is dropped, because it can repeat a field's value.
            let saved =
                SavedProof::from_json(&text).map_err(|_| bad_response("it is not a disclosure file"))?;
            if !saved.disclosure().is_some_and(|disclosure| call.is_answered_by(disclosure)) {
                return Err(bad_response(OTHER_FIELDS));
            }
            write(&args.out, &text)?;
            let record = &file["disclosure"]["records"][0];
            let opened = record["fields"].as_array().map_or(0, Vec::len);
            let hidden = record["count"].as_u64().unwrap_or(0).saturating_sub(opened as u64);
            (result["commitment"], result["fields"]) = (json!(commitment), json!(opened));
            result["hidden"] = json!(hidden);
            format!("Fields disclosed: {opened}, hidden: {hidden}.")
        }
        None => whole_collection(args, &client, collection, &mut result, output)?,
    };
    let path = quoted(&args.out);
    let text = format!(
        "{summary}\nSaved to {path}. Verify it with: quorate proof verify {path} --genesis genesis.json"
    );
    Ok(output.answer(&text, &result)?)
}

/// Writes a file that proves chosen fields of all records in a private data collection to an outsider, adds
/// the file's counts to `result`, and returns them in words.
fn whole_collection(
    args: &DiscloseArgs,
    client: &Client,
    collection: CollectionId,
    result: &mut Value,
    output: Output,
) -> Result<String, CliError> {
    let first = json!(CollectionRecords::new(collection, None, None));
    let public = args.target.public().client()?;
    let saved = public.save_proof(CollectionRecords::METHOD, first)?;
    let head = saved.proof().map_err(ClientError::from)?;
    let mut draft = Draft {
        client,
        public: &public,
        collection,
        height: head.block.header.height,
        disclosure: Disclosure::default(),
        bytes: 0,
    };
    let mut wanted = draft.list(&head)?;
    let count = wanted.len();
    if !args.only.is_empty() {
        let mut only: BTreeSet<_> = args.only.iter().collect();
        wanted.retain(|commitment| only.remove(commitment));
        if let Some(unknown) = only.first() {
            return Err(CliError::Usage(format!("the collection has no record {unknown}. Check --only")));
        }
    }
    let unopened = if args.no_fields { BTreeMap::new() } else { draft.open(args, &wanted)? };
    for (reason, records) in &unopened {
        output.progress(&format!("warning: records withheld with the reason {reason}: {records}"));
    }
    let (opened, height) = (draft.disclosure.records.len(), draft.height);
    let mut saved = saved.with_disclosure(draft.disclosure);
    complete_ends(&public, &mut saved)?;
    write(&args.out, &serde_json::to_string(&saved).map_err(|error| CliError::Stopped(error.to_string()))?)?;
    (result["records"], result["disclosed"]) = (json!(count), json!(opened));
    (result["unopened"], result["height"]) = (json!(unopened), json!(height));
    Ok(format!(
        "Records at height {height}: {count}, with disclosed fields: {opened}, withheld: {}.",
        count - opened
    ))
}

/// A proof of chosen fields of a private data collection's records for an outsider (a disclosure), while it
/// is being fetched.
struct Draft<'a> {
    client: &'a Client,
    /// The client for the API calls that need no access to the node's private data vault.
    public: &'a Client,
    collection: CollectionId,
    /// The height at which the first page of the private data collection's list of records is proven.
    height: Height,
    disclosure: Disclosure,
    /// The size in bytes of the disclosure file's parts that were fetched so far, as JSON.
    bytes: usize,
}

impl Draft<'_> {
    fn charge(&mut self, part: &impl Serialize) -> Result<(), CliError> {
        self.bytes += json!(part).to_string().len();
        if self.bytes > DISCLOSURE_BYTES_MAX { Err(too_large()) } else { Ok(()) }
    }

    /// Fetches the remaining pages of the collection's proven list of private records, and returns all their
    /// commitments (salted hashes), newest first.
    fn list(&mut self, head: &Proof) -> Result<Vec<Commitment>, CliError> {
        let collection = self.collection;
        let first = CollectionRecords::new(collection, None, None).replay(head).map_err(ClientError::from)?;
        let mut page =
            first.ok_or_else(|| CliError::Usage(format!("there is no collection {collection}")))?;
        let (mut commitments, mut at) = (Vec::new(), At::Height(self.height));
        loop {
            commitments.extend(page.records.iter().map(|record| record.commitment));
            if page.next.is_none() {
                return Ok(commitments);
            }
            let mut call = CollectionRecords::new(collection, page.next, Some(COLLECTION_PAGE_MAX)).proven();
            (call.height, call.min_height) = (at, Some(self.height));
            let answer = match ask(self.public, &call) {
                // The node no longer keeps the head's state. The links between records are the same in later states.
                Err(CliError::Client(error))
                    if at != At::Latest
                        && matches!(error.reason(), Some("pruned" | "not_provable" | "not_indexed")) =>
                {
                    (at, call.height) = (At::Latest, At::Latest);
                    ask(self.public, &call)?
                }
                answer => answer?,
            };
            let proof = answer.proof.ok_or_else(|| bad_response("a page of records has no proof"))?;
            self.charge(&proof)?;
            self.disclosure.pages.push(*proof);
            page = answer.value;
        }
    }

    /// Asks the vault to reveal the chosen fields of these private records. Returns the number of records
    /// that stay withheld for each reason.
    fn open(
        &mut self,
        args: &DiscloseArgs,
        mut wanted: &[Commitment],
    ) -> Result<BTreeMap<&'static str, u64>, CliError> {
        let (mut unopened, mut found, chosen) = (BTreeMap::new(), BTreeSet::new(), args.chosen());
        while let Ok(batch) = List::new(wanted.iter().take(OPEN_RECORDS_MAX).copied().collect()) {
            let mut call = PrivateOpen::new(self.collection, batch, chosen.clone());
            (call.retained, call.min_height) = (args.retained, Some(self.height));
            let answer = ask(self.client, &call)?;
            if !call.is_answered_by(&answer) {
                return Err(bad_response(OTHER_FIELDS));
            }
            let rest = wanted.get(answer.records.len() + answer.unopened.len()..);
            wanted = rest
                .filter(|rest| rest.len() < wanted.len())
                .ok_or_else(|| bad_response("it has a wrong number of records"))?;
            for record in answer.unopened {
                let is_served = record.state == RecordState::Available;
                *unopened
                    .entry(if is_served { "no_chosen_field" } else { record.state.name() })
                    .or_default() += 1;
            }
            self.charge(&answer.records)?;
            let names =
                answer.records.iter().flat_map(|record| record.fields.iter().map(|field| &field.name));
            found.extend(names.filter(|name| args.field.contains(name)).cloned());
            self.disclosure.records.extend(answer.records);
        }
        match chosen.first_missing(|name| found.contains(name)) {
            Some(position) => Err(CliError::Usage(format!(
                "no record that this vault can read has the field that --field number {position} names. Check its \
                 spelling with `quorate private list`"
            ))),
            None => Ok(unopened),
        }
    }
}

/// Adds to a saved proof the validator set changes that happened while the pages of the collection's records
/// were being fetched.
fn complete_ends(client: &Client, saved: &mut SavedProof) -> Result<(), CliError> {
    let Some(from) = saved.lacks_end_of() else { return Ok(()) };
    saved.add_ends(ask(client, &Light { from })?.ends);
    if saved.lacks_end_of().is_some() { Err(bad_response("it lacks validator set changes")) } else { Ok(()) }
}

fn too_large() -> CliError {
    CliError::Usage(format!(
        "the disclosure would exceed {DISCLOSURE_BYTES_MAX} bytes or {VALUES_MAX} JSON values, which verifiers reject. \
         Choose fewer fields, or fewer records with --only"
    ))
}

/// Creates the file atomically, and readable only by its owner.
fn write(path: &Path, text: &str) -> Result<(), CliError> {
    if text.len() > DISCLOSURE_BYTES_MAX || !fits(text.as_bytes()) {
        return Err(too_large());
    }
    let written = files::unnamed_in(files::folder_of(path), 0o600).and_then(|mut file| {
        file.write_all(text.as_bytes())?;
        file.as_file().sync_all()?;
        file.persist_noclobber(path).map(drop).map_err(|error| error.error)
    });
    written.map_err(CliError::file("write", path))
}
