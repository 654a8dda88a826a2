//! `quorate private import`, which restores an encrypted backup into a *vault*, the node's store of private records.

use super::arguments::VaultArgs;
use super::backup_file::{FORMAT_VERSION, Line, finish_age, option, start_age};
use super::field_input::{RECORD_JSON_BYTES_MAX, open};
use crate::error::{Error, invalid_value, reject};
use crate::reads::{ask, bad_response};
use clap::Args;
use quorate_files::AgeProcess;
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
use std::process::Stdio;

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

/// The size of the collected private records, in bytes of JSON, at which they are sent to the vault as one
/// batch.
const BATCH_BYTES: usize = 512 * 1024;

/// Restore the records of an encrypted export into your vault.
///
/// The vault checks each record against the chain, and skips those that have been erased or have expired since the export.
/// Repeating an import is safe. The program `age` must be installed.
///
/// The command exits with code 1 if the file is incomplete, or if a record is damaged, unknown to the chain or does not fit.
#[derive(Debug, Args)]
pub struct ImportArgs {
    /// The file that `quorate private export` has written, or - for standard input.
    file: PathBuf,
    /// An `age` identity file or SSH key that decrypts the file. Without it, `age` asks for the passphrase on the terminal.
    #[arg(long, value_name = "FILE")]
    identity: Vec<PathBuf>,
    #[command(flatten)]
    vault: VaultArgs,
}

pub(super) fn import(args: &ImportArgs, output: Output) -> Result<(), Error> {
    let vault = args.vault.client()?;
    let mut import = Import::open(&vault, &args.file, &args.identity)?;
    let collection = import.collection;
    let imported = import.run();
    let mut result = json!({ "collection": collection, "complete": imported.is_ok() });
    let mut rows = vec![("collection", collection.to_string())];
    let mut failed = 0;
    for (outcome, name, description, is_failure) in OUTCOMES {
        let count = import.outcomes.get(&outcome).copied().unwrap_or(0);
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
        return reject(format!(
            "{failed} of the records could not be restored. Check that the node has caught up with the right chain, that \
             the members have signed the terms for that chain and that the vault has space, and import the file again"
        ));
    }
    Ok(())
}

/// Reads the decrypted lines of a backup, sends its records to a vault in batches, and counts the outcomes.
pub(super) struct Import<'a> {
    vault: &'a Client,
    path: &'a Path,
    age: BufReader<AgeProcess>,
    /// The number of the last line that was read.
    number: u64,
    batch: Vec<ExportedRecord>,
    batch_bytes: usize,
    /// The collection that the backup's header names.
    pub collection: CollectionId,
    /// The number of records with each outcome so far.
    pub outcomes: BTreeMap<ImportOutcome, u64>,
}

impl<'a> Import<'a> {
    /// Starts decrypting a file, or standard input for `-`. Without identity files, `age` asks for the passphrase.
    pub(super) fn open(vault: &'a Client, path: &'a Path, identities: &[PathBuf]) -> Result<Self, Error> {
        let mut import = Self {
            vault,
            path,
            age: BufReader::new(decrypt(path, identities)?),
            number: 0,
            batch: Vec::new(),
            batch_bytes: 0,
            collection: CollectionId::default(),
            outcomes: BTreeMap::new(),
        };
        match import.next()? {
            Some((Line::QuoratePrivateExport { version: FORMAT_VERSION, collection }, _)) => {
                Ok(Self { collection, ..import })
            }
            Some((Line::QuoratePrivateExport { .. }, _)) => {
                Err(import.invalid("names a format of a later release"))
            }
            _ => Err(import.invalid("is not the header of an export")),
        }
    }

    /// Imports the records, and returns the number of records that the exporting vault lacked. The records before a
    /// damaged part are restored even if it fails, because the vault verifies each one.
    pub(super) fn run(&mut self) -> Result<u64, Error> {
        let imported = self.read_records();
        self.send().and(imported)
    }

    fn read_records(&mut self) -> Result<u64, Error> {
        let mut count = 0;
        loop {
            match self.next()? {
                Some((Line::Record(record), bytes)) => self.add(record, bytes)?,
                Some((Line::End { records, missing }, _)) if records == count => {
                    return match self.next()? {
                        None => Ok(missing),
                        Some(_) => Err(self.invalid("follows the end of the export")),
                    };
                }
                Some(_) => {
                    return Err(self.invalid("does not fit the lines before it, so the export is incomplete"));
                }
                None => return Err(self.invalid("is missing, so the export is incomplete")),
            }
            count += 1;
        }
    }

    fn invalid(&self, problem: &str) -> Error {
        Error::in_file(self.path, format!("line {} of the decrypted file {problem}", self.number))
    }

    /// Returns the next line that is not blank, with its length in bytes.
    fn next(&mut self) -> Result<Option<(Line, usize)>, Error> {
        loop {
            let mut bytes = Vec::new();
            let read = self.age.by_ref().take(RECORD_JSON_BYTES_MAX as u64 + 1).read_until(b'\n', &mut bytes);
            read.map_err(Error::system("cannot read from `age`"))?;
            self.number += 1;
            if bytes.len() > RECORD_JSON_BYTES_MAX {
                return Err(self.invalid("is longer than any record. Check that this is the right file"));
            }
            if !bytes.ends_with(b"\n") {
                finish_age(self.age.get_mut()).map_err(|error| {
                    Error::in_file(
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

    fn add(&mut self, record: ExportedRecord, bytes: usize) -> Result<(), Error> {
        if self.batch_bytes + bytes > BATCH_BYTES || self.batch.len() == IMPORT_RECORDS_MAX {
            self.send()?;
        }
        self.batch.push(record);
        self.batch_bytes += bytes;
        Ok(())
    }

    fn send(&mut self) -> Result<(), Error> {
        let count = self.batch.len();
        if count == 0 {
            return Ok(());
        }
        self.batch_bytes = 0;
        let records = List::new(std::mem::take(&mut self.batch)).map_err(invalid_value("the records"))?;
        let outcomes = ask(self.vault, &PrivateImport::new(self.collection, records))?.outcomes;
        if outcomes.len() != count {
            return Err(bad_response("it lacks the outcome of a record"));
        }
        outcomes.into_iter().for_each(|outcome| *self.outcomes.entry(outcome).or_default() += 1);
        Ok(())
    }
}

fn decrypt(path: &Path, identities: &[PathBuf]) -> Result<AgeProcess, Error> {
    let file = open(path).map_err(Error::file("read", path))?;
    let mut start = Vec::new();
    (&file).take(1024).read_to_end(&mut start).map_err(Error::file("read", path))?;
    if !start.starts_with(b"age-encryption.org/")
        && !start.trim_ascii_start().starts_with(b"-----BEGIN AGE ENCRYPTED FILE-----")
    {
        let problem =
            "it is not encrypted with `age`. Give the file that `quorate private export` has written";
        return Err(Error::in_file(path, problem));
    }
    let options: Vec<_> = identities.iter().map(|path| option("identity", path)).collect();
    let (age, mut input) = start_age("--decrypt", &options, Stdio::piped())?;
    // If the copy fails, `age` reports the incomplete input.
    std::thread::Builder::new()
        .spawn(move || std::io::copy(&mut start.as_slice().chain(file), &mut input))
        .map_err(Error::system("cannot start a thread"))?;
    Ok(age)
}
