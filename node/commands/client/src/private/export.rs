//! `quorate private export`, which writes the private records in a node's *vault* (its store of them) to an encrypted backup. Each
//! file has one *collection*, a set of records that organisations share.

use super::arguments::VaultArgs;
use super::backup_file::{FORMAT_VERSION, Line, finish_age, option, start_age};
use super::field_input::open;
use super::vault::{advance, collection_status, current_status, find_collection};
use crate::error::{Error, reject};
use crate::reads::ask;
use clap::{ArgGroup, Args};
use quorate_input::FileKind;
use quorate_journal::FsDisk;
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_platform::{ErrorContext, interruption};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{PrivateExport, UnexaminedRecord};
use quorate_types::CollectionId;
use quorate_types::text::shown;
use serde::Serialize;
use serde_json::json;
use std::ffi::OsString;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

/// Write an encrypted backup of one collection or of all.
///
/// The program `age` must be installed. It encrypts the records as they arrive, so no plaintext is written to disk. Erasing a
/// record does not remove it from existing exports, so keep them only as long as you must.
///
/// If the vault has not fetched some records yet, the command writes the others, and exits with code 1.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("encryption").required(true).multiple(true))]
pub struct ExportArgs {
    /// The collection's id, or its name if no other collection of your vault has that name. Scripts should use the id.
    #[arg(value_name = "COLLECTION", required_unless_present = "all")]
    collection: Option<String>,
    /// Export every collection that the token may read, including those that your organisation has left. Each is written to
    /// the file ID.age in the directory --out.
    #[arg(long, conflicts_with_all = ["collection", "passphrase"])]
    all: bool,
    #[command(flatten)]
    vault: VaultArgs,
    /// The file to create, or with --all the directory for the files.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// A public `age` or SSH key that can decrypt the file. Repeat the option for several.
    #[arg(long, value_name = "age1…", group = "encryption")]
    recipient: Vec<String>,
    /// A file with one such public key on each line.
    #[arg(long, value_name = "FILE", group = "encryption")]
    recipients_file: Vec<PathBuf>,
    /// Encrypt with a passphrase, which `age` asks for on the terminal.
    #[arg(long, group = "encryption", conflicts_with_all = ["recipient", "recipients_file"])]
    passphrase: bool,
}

pub(super) fn export(args: &ExportArgs, output: Output) -> Result<(), Error> {
    let options = age_options(&args.recipient, &args.recipients_file, args.passphrase)?;
    let vault = args.vault.client()?;
    interruption::listen()?;
    let Some(name) = &args.collection else {
        return export_all(&vault, &options, &args.out, output);
    };
    let exported = export_collection(&vault, find_collection(&vault, name)?, &options, &args.out)?;
    output.answer(&exported.text(), &json!(exported))?;
    exported.check_complete()
}

/// The outcome of exporting one collection.
#[derive(Default, Serialize)]
pub(super) struct Exported {
    file: String,
    collection: CollectionId,
    records: u64,
    /// The number of records that the members have erased after this organisation left the collection, and that it still has.
    retained: u64,
    missing: Vec<UnexaminedRecord>,
}

impl Exported {
    /// Describes the file and its records in a table.
    pub(super) fn text(&self) -> String {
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
    pub(super) fn check_complete(&self) -> Result<(), Error> {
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

/// Exports each collection to a file of its own. A collection that fails does not keep the others from being exported.
fn export_all(vault: &Client, options: &[OsString], directory: &Path, output: Output) -> Result<(), Error> {
    let status = current_status(vault)?;
    if status.collections.is_empty() {
        let cause = status.problem.as_deref().unwrap_or(
            "the vault has no collection that the token may read. Check the token's collections with `quorate token list`",
        );
        return reject(format!("nothing was exported: {}", shown(cause)));
    }
    FsDisk.create_dir_all_with_mode(directory, 0o700).map_err(Error::file("create", directory))?;
    let mut files = Vec::new();
    let mut problems = Vec::new();
    for id in status.collections.iter().map(|status| status.collection) {
        let outcome = export_collection(vault, id, options, &directory.join(format!("{id}.age"))).and_then(
            |exported| {
                let completeness = exported.check_complete();
                files.push(exported);
                completeness
            },
        );
        problems.extend(outcome.err().map(|error| format!("{id}: {error}")));
    }
    let mut sections: Vec<_> = files.iter().map(Exported::text).collect();
    let count = format!("{} of the {} that this token may read", files.len(), status.collections.len());
    sections.push(table(&[("collections", count)]));
    output.answer(&sections.join("\n"), &json!({ "exports": files, "complete": problems.is_empty() }))?;
    if problems.is_empty() {
        return Ok(());
    }
    reject(format!("not all collections were exported completely:\n  {}", problems.join("\n  ")))
}

/// Exports a collection to a new file. `options` is the result of [`age_options`].
fn export_collection(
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
    let exported = create_file(path, 0o600, encrypt)?;
    let retained = collection_status(vault, collection).map_or(0, |status| status.retained);
    Ok(Exported { collection, file: path.display().to_string(), retained, ..exported })
}

/// Returns the options of `age` that encrypt for public keys, for those in `files`, or with a passphrase.
fn age_options(keys: &[String], files: &[PathBuf], passphrase: bool) -> Result<Vec<OsString>, Error> {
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
