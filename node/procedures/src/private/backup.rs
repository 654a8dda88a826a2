//! Exports private records to an encrypted backup, and restores them into a vault.
//!
//! The records stream through the program `age`, so the plaintext exists only in a pipe. That program also provides SSH
//! keys, hardware tokens and the prompt for a passphrase.

use super::field_input::{RECORD_JSON_BYTES_MAX, open};
use super::vault::{advance, collection_status, current_status};
use crate::error::{Error, bad, reject};
use crate::query::{ask, bad_response};
use quorate_files::AgeProcess;
use quorate_input::FileKind;
use quorate_journal::FsDisk;
use quorate_platform::ErrorContext;
use quorate_platform::interruption::{create_file, passively};
use quorate_platform::output::table;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{
    ExportedRecord, IMPORT_RECORDS_MAX, ImportOutcome, PrivateExport, PrivateImport, UnexaminedRecord,
};
use quorate_types::CollectionId;
use quorate_types::codec::List;
use quorate_types::text::shown;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, Stdio};

/// The version of the export format.
const FORMAT_VERSION: u32 = 1;

/// The size of the collected private records, in bytes of JSON, at which they are sent to the vault as one
/// batch.
const BATCH_BYTES: usize = 512 * 1024;

/// One line of JSON in a decrypted export of private records. The header comes first, then the records, and
/// then the end.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    QuoratePrivateExport {
        version: u32,
        collection: CollectionId,
    },
    Record(ExportedRecord),
    /// The last line, with the numbers of private records in the file and of those that the exporting vault
    /// lacked.
    End {
        records: u64,
        missing: u64,
    },
}

/// The outcome of exporting one collection.
#[derive(Default, Serialize)]
pub struct Exported {
    file: String,
    collection: CollectionId,
    records: u64,
    retained: u64,
    missing: Vec<UnexaminedRecord>,
}

impl Exported {
    /// Describes the file and its records in a table.
    pub fn text(&self) -> String {
        let mut rows = vec![("file", self.file.clone()), ("records", self.records.to_string())];
        if self.retained > 0 {
            rows.push((
                "retained",
                format!("{} of these, which the other members have erased", self.retained),
            ));
        }
        rows.extend(
            self.missing
                .iter()
                .map(|record| ("missing", format!("{}  {}", record.number, record.commitment))),
        );
        table(&rows)
    }

    /// Fails if the vault lacked some of the collection's records.
    pub fn check_complete(&self) -> Result<(), Error> {
        if self.missing.is_empty() {
            return Ok(());
        }
        reject(format!(
            "the export is incomplete, because the vault has not fetched {} of the records yet. Export again when \
             `quorate private status` reports none missing. A damaged record of a collection that you have left cannot \
             be fetched, so restore the vault's files or delete the record with `quorate private erase`",
            self.missing.len()
        ))
    }
}

/// The outcome of exporting all collections.
#[derive(Default)]
pub struct Exports {
    /// The number of collections that the token may read.
    pub collections: usize,
    /// The files that were written.
    pub files: Vec<Exported>,
    /// A line for each collection whose export has failed or is incomplete.
    pub problems: Vec<String>,
}

/// Exports each collection to a file of its own. A collection that fails does not keep the others from being exported.
pub fn export_all(vault: &Client, options: &[OsString], directory: &Path) -> Result<Exports, Error> {
    let status = current_status(vault)?;
    if status.collections.is_empty() {
        let cause = status.problem.as_deref().unwrap_or(
            "the vault has no collection that the token may read. Check the token's collections with `quorate token list`",
        );
        return reject(format!("nothing was exported: {}", shown(cause)));
    }
    FsDisk.create_dir_all_with_mode(directory, 0o700).map_err(Error::file("create", directory))?;
    let mut all = Exports { collections: status.collections.len(), ..Exports::default() };
    for id in status.collections.iter().map(|status| status.collection) {
        let outcome = export(vault, id, options, &directory.join(format!("{id}.age"))).and_then(|exported| {
            let completeness = exported.check_complete();
            all.files.push(exported);
            completeness
        });
        all.problems.extend(outcome.err().map(|error| format!("{id}: {error}")));
    }
    Ok(all)
}

/// Exports a collection to a new file. `options` is the result of [`age_options`].
pub fn export(
    vault: &Client,
    collection: CollectionId,
    options: &[OsString],
    path: &Path,
) -> Result<Exported, Error> {
    let encrypt = |file: &mut File| {
        let file = file.try_clone().map_err(Error::file("write", path))?;
        let (mut age, pipe) = start_age("--encrypt", options, file.into())?;
        match write_lines(vault, collection, BufWriter::new(pipe)) {
            // If the pipe has broken, the message of `age` has the cause.
            written @ (Ok(_) | Err(Error::Platform(_))) => finish_age(&mut age).and(written),
            failed => failed,
        }
    };
    let exported = passively(|| create_file(path, 0o600, encrypt))?;
    let retained = collection_status(vault, collection).map_or(0, |status| status.retained);
    Ok(Exported { collection, file: path.display().to_string(), retained, ..exported })
}

/// Returns the options of `age` that encrypt for public keys, for those in `files`, or with a passphrase.
pub fn age_options(keys: &[String], files: &[PathBuf], passphrase: bool) -> Result<Vec<OsString>, Error> {
    // The error message of `age` would repeat the secret key.
    if keys.iter().any(|text| text.to_uppercase().contains("AGE-SECRET-KEY")) {
        return reject(
            "--recipient needs a public key, but this is a secret one. `age-keygen -y FILE` prints the public key",
        );
    }
    let mut options: Vec<_> = keys.iter().map(|key| option("recipient", key)).collect();
    for path in files {
        options.extend(recipients_in(path)?);
    }
    options.extend(passphrase.then(|| "--passphrase".into()));
    Ok(options)
}

/// Returns a recipient option of the encryption program `age` for each public key in a file. `age` itself
/// would reject a byte order mark.
fn recipients_in(path: &Path) -> Result<Vec<OsString>, Error> {
    const RECIPIENTS: FileKind = FileKind::binary("a list of recipients", 1 << 16);
    let text = open(path).and_then(|file| RECIPIENTS.read_text(&file)).map_err(Error::file("read", path))?;
    let lines = (1..).zip(text.trim_start_matches('\u{feff}').lines().map(str::trim));
    let keys: Vec<_> = lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#')).collect();
    if let Some((number, _)) =
        keys.iter().find(|(_, key)| !key.starts_with("age1") && !key.starts_with("ssh-"))
    {
        let problem = format!(
            "line {number} is not a public key. `age-keygen -y FILE` prints the public key of a secret one"
        );
        return Err(Error::in_file(path, problem));
    }
    if keys.is_empty() {
        return Err(Error::in_file(path, "it contains no public key"));
    }
    Ok(keys.into_iter().map(|(_, key)| option("recipient", key)).collect())
}

/// Writes all lines of an export of private records, and closes the pipe to the encryption program.
fn write_lines(vault: &Client, collection: CollectionId, mut pipe: impl Write) -> Result<Exported, Error> {
    let broken = || Error::system("cannot write to `age`");
    let mut write = |line: Line| writeln!(pipe, "{}", json!(line)).map_err(broken());
    write(Line::QuoratePrivateExport { version: FORMAT_VERSION, collection })?;
    let mut exported = Exported::default();
    let mut after = 0;
    loop {
        let page = ask(vault, &PrivateExport::new(collection, after))?;
        exported.records += page.records.len() as u64;
        exported.missing.extend(page.missing);
        page.records.into_iter().try_for_each(|record| write(Line::Record(record)))?;
        let Some(next) = page.next else { break };
        after = advance(after, next)?;
    }
    write(Line::End { records: exported.records, missing: exported.missing.len() as u64 })?;
    pipe.flush().map_err(broken())?;
    Ok(exported)
}

/// Reads the decrypted lines of a backup, sends its records to a vault in batches, and counts the outcomes.
pub struct Import<'a> {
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
    pub fn open(vault: &'a Client, path: &'a Path, identities: &[PathBuf]) -> Result<Self, Error> {
        let age = BufReader::new(decrypt(path, identities)?);
        let (batch, collection, outcomes) = Default::default();
        let mut import = Self { vault, path, age, number: 0, batch, batch_bytes: 0, collection, outcomes };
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
    pub fn run(&mut self) -> Result<u64, Error> {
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
        let records = List::new(std::mem::take(&mut self.batch)).map_err(bad("the records"))?;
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

fn start_age(mode: &str, options: &[OsString], output: Stdio) -> Result<(AgeProcess, ChildStdin), Error> {
    let arguments = std::iter::once(mode.into()).chain(options.iter().cloned());
    AgeProcess::start(arguments, output).map_err(|error| Error::Usage(error.to_string()))
}

/// Waits for the program's end, and fails with its message unless it has succeeded.
fn finish_age(age: &mut AgeProcess) -> Result<(), Error> {
    let (status, message) = age.finish().map_err(Error::system("cannot read from `age`"))?;
    if status.success() {
        return Ok(());
    }
    let cause = message.lines().find_map(|line| line.split_once("error: "));
    let cause = cause.map_or_else(|| status.to_string(), |(_, cause)| without_quotations(cause));
    reject(format!("`age` failed: {cause}"))
}

/// Removes the quoted parts of a message, in which `age` repeats its input.
fn without_quotations(message: &str) -> String {
    let Some((before, rest)) = message.split_once('"') else { return message.to_owned() };
    let after =
        rest.rsplit_once('"').filter(|(quoted, _)| !quoted.ends_with('\\')).map_or("", |(_, after)| after);
    format!("{before}…{after}")
}

/// Returns an option with its value as one argument, so that a value which starts with a dash stays a value.
fn option(name: &str, value: impl Into<OsString>) -> OsString {
    OsString::from_iter([format!("--{name}=").into(), value.into()])
}
