//! `quorate private import`.

use super::age_program::{Age, option};
use super::export::{FORMAT_VERSION, Line};
use super::field_input::{RECORD_JSON_BYTES_MAX, open};
use super::vault_access::{VaultToken, ask};
use crate::cli::node_address::NodeAddress;
use crate::cli::query::bad_response;
use crate::cli::tx::bad;
use crate::error::CliError;
use clap::Args;
use quorate_platform::ErrorContext;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{ExportedRecord, IMPORT_RECORDS_MAX, ImportOutcome, PrivateImport};
use quorate_types::CollectionId;
use quorate_types::codec::List;
use serde_json::json;
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::ChildStdout;

/// The size of the collected private records, in bytes of JSON, at which they are sent to the vault as one
/// batch.
const BATCH_BYTES: usize = 512 * 1024;

/// Each outcome of importing a private record, with its name in JSON, its description, and whether it makes
/// the command fail.
const OUTCOMES: [(ImportOutcome, &str, &str, bool); 8] = [
    (ImportOutcome::Stored, "stored", "stored", false),
    (ImportOutcome::AlreadyStored, "already_stored", "already stored", false),
    (ImportOutcome::Erased, "erased", "skipped, erased", false),
    (ImportOutcome::Expired, "expired", "skipped, expired", false),
    (ImportOutcome::Unknown, "unknown", "not on this chain", true),
    (ImportOutcome::Behind, "behind", "newer than the node's signed terms", true),
    (ImportOutcome::Invalid, "invalid", "damaged", true),
    (ImportOutcome::NoSpace, "no_space", "no space in the vault", true),
];

/// Restore the records of an encrypted export into your vault.
///
/// The vault checks each record against the chain, and skips those that have been erased or have expired since the export.
/// Repeating an import is safe. The program `age` must be installed.
///
/// The command exits with code 1 if the file is incomplete, or if a record is damaged, unknown to the chain or does not fit.
#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    /// The file that `quorate private export` has written, or - for standard input.
    file: PathBuf,
    /// An `age` identity file or SSH key that decrypts the file. Without it, `age` asks for the passphrase on the terminal.
    #[arg(long, value_name = "FILE")]
    identity: Vec<PathBuf>,
    #[command(flatten)]
    node: NodeAddress,
    #[command(flatten)]
    token: VaultToken,
}

/// The decrypted lines of an exported backup of private records.
struct Lines<'a> {
    path: &'a Path,
    age: Age,
    pipe: BufReader<ChildStdout>,
    number: u64,
}

impl Lines<'_> {
    fn invalid(&self, problem: &str) -> CliError {
        CliError::in_file(self.path, format!("line {} of the decrypted file {problem}", self.number))
    }

    /// Returns the next line that is not blank, with its length in bytes.
    fn next(&mut self) -> Result<Option<(Line, usize)>, CliError> {
        loop {
            let mut bytes = Vec::new();
            let read =
                self.pipe.by_ref().take(RECORD_JSON_BYTES_MAX as u64 + 1).read_until(b'\n', &mut bytes);
            read.map_err(CliError::system("cannot read from `age`"))?;
            self.number += 1;
            if bytes.len() > RECORD_JSON_BYTES_MAX {
                return Err(self.invalid("is longer than any record. Check that this is the right file"));
            }
            if !bytes.ends_with(b"\n") {
                self.age.finish().map_err(|error| {
                    CliError::in_file(
                        self.path,
                        format!("{error}. Check --identity, and that the file is complete"),
                    )
                })?;
            }
            let text = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes).trim_ascii();
            if bytes.is_empty() {
                return Ok(None);
            } else if !text.is_empty() {
                // The parser's message could repeat a field.
                let line =
                    serde_json::from_slice(text).map_err(|_| self.invalid("is not part of an export"))?;
                return Ok(Some((line, bytes.len())));
            }
        }
    }
}

/// Sends private records from a backup to the node's vault in batches, and counts the outcomes.
struct Importer {
    client: Client,
    collection: CollectionId,
    batch: Vec<ExportedRecord>,
    batch_bytes: usize,
    outcomes: BTreeMap<ImportOutcome, u64>,
}

impl Importer {
    fn add(&mut self, record: ExportedRecord, bytes: usize) -> Result<(), CliError> {
        if self.batch_bytes + bytes > BATCH_BYTES || self.batch.len() == IMPORT_RECORDS_MAX {
            self.send()?;
        }
        self.batch.push(record);
        self.batch_bytes += bytes;
        Ok(())
    }

    fn send(&mut self) -> Result<(), CliError> {
        let count = self.batch.len();
        if count == 0 {
            return Ok(());
        }
        self.batch_bytes = 0;
        let records = List::new(std::mem::take(&mut self.batch)).map_err(bad("the records"))?;
        let outcomes = ask(&self.client, &PrivateImport::new(self.collection, records))?.outcomes;
        if outcomes.len() != count {
            return Err(bad_response("it lacks the outcome of a record"));
        }
        outcomes.into_iter().for_each(|outcome| *self.outcomes.entry(outcome).or_default() += 1);
        Ok(())
    }

    /// Imports the private records that follow the export file's header, and returns the number of records
    /// that the exporting vault lacked.
    fn import(&mut self, lines: &mut Lines<'_>) -> Result<u64, CliError> {
        let mut count = 0;
        loop {
            match lines.next()? {
                Some((Line::Record(record), bytes)) => self.add(record, bytes)?,
                Some((Line::End { records, missing }, _)) if records == count => {
                    return match lines.next()? {
                        None => Ok(missing),
                        Some(_) => Err(lines.invalid("follows the end of the export")),
                    };
                }
                Some(_) => {
                    return Err(
                        lines.invalid("does not fit the lines before it, so the export is incomplete")
                    );
                }
                None => return Err(lines.invalid("is missing, so the export is incomplete")),
            }
            count += 1;
        }
    }
}

pub(super) fn run(args: &ImportArgs, output: Output) -> Result<(), CliError> {
    let client = args.token.client(&args.node)?;
    let file = open(&args.file).map_err(CliError::file("read", &args.file))?;
    let options: Vec<_> = args.identity.iter().map(|path| option("identity", path)).collect();
    let (age, pipe) = Age::decrypt(&options, file, &args.file)?;
    let mut lines = Lines { path: &args.file, age, pipe: BufReader::new(pipe), number: 0 };
    let collection = match lines.next()? {
        Some((Line::QuoratePrivateExport { version: FORMAT_VERSION, collection }, _)) => collection,
        Some((Line::QuoratePrivateExport { .. }, _)) => {
            return Err(lines.invalid("names a format of a later release"));
        }
        _ => return Err(lines.invalid("is not the header of an export")),
    };
    let mut importer =
        Importer { client, collection, batch: Vec::new(), batch_bytes: 0, outcomes: BTreeMap::new() };
    // The records before a damaged part are still worth restoring, because the vault verifies each one.
    let imported = importer.import(&mut lines);
    let imported = importer.send().and(imported);
    let mut result = json!({ "collection": collection, "complete": imported.is_ok() });
    let mut rows = vec![("collection", collection.to_string())];
    let mut failed = 0;
    for (outcome, name, description, is_failure) in OUTCOMES {
        let count = importer.outcomes.get(&outcome).copied().unwrap_or(0);
        result[name] = json!(count);
        rows.extend(
            (count > 0 || outcome == ImportOutcome::Stored).then(|| (description, count.to_string())),
        );
        failed += if is_failure { count } else { 0 };
    }
    output.answer(&table(&rows), &result)?;
    if let missing @ 1.. = imported? {
        output.progress(&format!("note: the exporting vault lacked {missing} of the collection's records"));
    }
    if failed > 0 {
        return Err(CliError::Usage(format!(
            "{failed} of the records could not be restored. Check that the node has caught up with the right chain, that \
             the members have signed the terms for that chain and that the vault has space, and import the file again"
        )));
    }
    Ok(())
}
