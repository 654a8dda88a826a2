//! `quorate private disclose`, which writes a file that proves chosen fields of private records to an outsider.
//!
//! The chain has only each record's *commitment* (salted hash), in a list per *collection*. The node's *vault* stores the fields.
//! It *opens* a record by revealing chosen fields together with the data that ties them to the commitment.

use super::arguments::CollectionArgs;
use crate::error::{Error, reject};
use crate::reads::{ask, bad_response};
use clap::{ArgGroup, Args};
use quorate_platform::ErrorContext;
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, quoted};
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
pub struct DiscloseArgs {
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

pub(super) fn disclose(args: &DiscloseArgs, output: Output) -> Result<(), Error> {
    let path = &args.out;
    if path.symlink_metadata().is_ok() {
        return Err(Error::in_file(path, "the file exists already. Remove it, or choose another name"));
    }
    let (vault, collection) = args.target.open()?;
    let chosen = if args.all_fields { ChosenFields::All } else { ChosenFields::Named(args.field.clone()) };
    let mut result = json!({ "file": path, "collection": collection });
    let summary = if let Some(commitment) = args.commitment {
        let mut call = PrivateDisclose::new(collection, commitment, chosen);
        call.receipts = args.receipts;
        call.retained = args.retained;
        let (opened, hidden) = disclose_record(&vault, &call, path)?;
        (result["commitment"], result["fields"]) = (json!(commitment), json!(opened));
        result["hidden"] = json!(hidden);
        format!("Fields disclosed: {opened}, hidden: {hidden}.")
    } else {
        let public = args.target.public()?.node;
        let mut draft = Draft::new(&public, collection)?;
        let unopened = if args.no_fields {
            BTreeMap::new()
        } else {
            draft.open(&vault, &chosen, &args.only, args.retained)?
        };
        for (reason, records) in &unopened {
            output.progress(&format!("warning: records withheld with the reason {reason}: {records}"));
        }
        let count = draft.records.len();
        let height = draft.height;
        let opened = draft.save(path)?;
        (result["records"], result["disclosed"]) = (json!(count), json!(opened));
        (result["unopened"], result["height"]) = (json!(unopened), json!(height));
        let withheld = count - opened;
        format!("Records at height {height}: {count}, with disclosed fields: {opened}, withheld: {withheld}.")
    };
    let path = quoted(path);
    let text = format!(
        "{summary}\nSaved to {path}. Verify it with: quorate proof verify {path} --genesis genesis.json"
    );
    Ok(output.answer(&text, &result)?)
}

/// Writes the disclosure of one record to a new file, and returns the numbers of its disclosed and hidden fields.
fn disclose_record(vault: &Client, call: &PrivateDisclose, path: &Path) -> Result<(u64, u64), Error> {
    let file = Value::Object(ask(vault, call)?.file);
    let text = format!("{file:#}\n");
    // The parser's message is dropped, because it can repeat a field's value.
    let saved = SavedProof::from_json(&text).map_err(|_| bad_response("it is not a disclosure file"))?;
    if !saved.disclosure().is_some_and(|disclosure| call.is_answered_by(disclosure)) {
        return Err(bad_response(OTHER_FIELDS));
    }
    write(path, &text)?;
    let record = &file["disclosure"]["records"][0];
    let opened = record["fields"].as_array().map_or(0, Vec::len) as u64;
    Ok((opened, record["count"].as_u64().unwrap_or(0).saturating_sub(opened)))
}

/// The disclosure of a whole collection, while it is being fetched.
pub(super) struct Draft<'a> {
    /// The client for the API calls that need no access to the node's private data vault.
    public: &'a Client,
    collection: CollectionId,
    /// The proof of the first page of the collection's list of records.
    head: SavedProof,
    /// The height at which the list is complete.
    pub height: Height,
    /// The commitments (salted hashes) of all records, newest first.
    pub records: Vec<Commitment>,
    disclosure: Disclosure,
    /// The size in bytes of the disclosure file's parts that were fetched so far, as JSON.
    bytes: usize,
}

impl<'a> Draft<'a> {
    /// Fetches the proven list of a collection's records. All of them are withheld so far.
    pub(super) fn new(public: &'a Client, collection: CollectionId) -> Result<Self, Error> {
        let first = json!(CollectionRecords::new(collection, None, None));
        let head = public.save_proof(CollectionRecords::METHOD, first)?;
        let proof = head.proof()?;
        let height = proof.block.header.height;
        let mut draft = Self {
            public,
            collection,
            head,
            height,
            records: Vec::new(),
            disclosure: Disclosure::default(),
            bytes: 0,
        };
        draft.records = draft.list(&proof)?;
        Ok(draft)
    }

    /// Adds a part's size to that of the file, and fails once verifiers would reject the file as too large.
    fn charge(&mut self, part: &impl Serialize) -> Result<(), Error> {
        self.bytes += json!(part).to_string().len();
        if self.bytes > DISCLOSURE_BYTES_MAX { Err(too_large()) } else { Ok(()) }
    }

    /// Fetches the remaining pages of the collection's proven list of private records, and returns all their
    /// commitments (salted hashes), newest first.
    fn list(&mut self, head: &Proof) -> Result<Vec<Commitment>, Error> {
        let collection = self.collection;
        let first = CollectionRecords::new(collection, None, None).replay(head).map_err(ClientError::from)?;
        let mut page = first.ok_or_else(|| Error::Usage(format!("there is no collection {collection}")))?;
        let mut commitments = Vec::new();
        let mut at = At::Height(self.height);
        loop {
            commitments.extend(page.records.iter().map(|record| record.commitment));
            if page.next.is_none() {
                return Ok(commitments);
            }
            let mut call = CollectionRecords::new(collection, page.next, Some(COLLECTION_PAGE_MAX)).proven();
            (call.height, call.min_height) = (at, Some(self.height));
            let answer = match ask(self.public, &call) {
                // The node no longer keeps the state at `self.height`. The list's older pages are the same in later states.
                Err(Error::Client(error))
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

    /// Asks the vault to reveal the chosen fields of the records in `only`, or of all if it is empty. Returns the
    /// number of records that stay withheld for each reason.
    pub(super) fn open(
        &mut self,
        vault: &Client,
        chosen: &ChosenFields,
        only: &[Commitment],
        retained: bool,
    ) -> Result<BTreeMap<&'static str, u64>, Error> {
        let mut records = self.records.clone();
        let mut unknown: BTreeSet<_> = only.iter().collect();
        records.retain(|commitment| only.is_empty() || unknown.remove(commitment));
        if let Some(unknown) = unknown.first() {
            return reject(format!("the collection has no record {unknown}. Check --only"));
        }
        let mut wanted = &records[..];
        let mut unopened = BTreeMap::new();
        let mut found = BTreeSet::new();
        while let Ok(batch) = List::new(wanted.iter().take(OPEN_RECORDS_MAX).copied().collect()) {
            let mut call = PrivateOpen::new(self.collection, batch, chosen.clone());
            (call.retained, call.min_height) = (retained, Some(self.height));
            let answer = ask(vault, &call)?;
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
            found.extend(names.filter(|name| chosen.contains(name)).cloned());
            self.disclosure.records.extend(answer.records);
        }
        match chosen.first_missing(|name| found.contains(name)) {
            Some(position) => reject(format!(
                "no record that this vault can read has the field that --field number {position} names. Check its \
                 spelling with `quorate private list`"
            )),
            None => Ok(unopened),
        }
    }

    /// Writes the disclosure to a new file, and returns the number of records with disclosed fields.
    pub(super) fn save(self, path: &Path) -> Result<usize, Error> {
        let opened = self.disclosure.records.len();
        let mut saved = self.head.with_disclosure(self.disclosure);
        // The validator set may have changed while the pages were being fetched. The file then needs the proofs of those changes.
        if let Some(from) = saved.missing_epoch_end() {
            saved.add_ends(ask(self.public, &Light { from })?.ends);
        }
        if saved.missing_epoch_end().is_some() {
            return Err(bad_response("it lacks validator set changes"));
        }
        write(path, &serde_json::to_string(&saved).map_err(Error::other)?)?;
        Ok(opened)
    }
}

fn too_large() -> Error {
    Error::Usage(format!(
        "the disclosure would exceed {DISCLOSURE_BYTES_MAX} bytes or {VALUES_MAX} JSON values, which verifiers reject. \
         Choose fewer fields, or fewer records with --only"
    ))
}

/// Creates the file atomically and durably, and readable only by its owner.
fn write(path: &Path, text: &str) -> Result<(), Error> {
    if text.len() > DISCLOSURE_BYTES_MAX || !fits(text.as_bytes()) {
        return Err(too_large());
    }
    create_file(path, 0o600, |file| file.write_all(text.as_bytes()).map_err(Error::file("write", path)))
}
