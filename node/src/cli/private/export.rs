//! `quorate private export`, which writes an encrypted backup of private records, and the lines of such a
//! file.

use super::age_program::{Age, option};
use super::field_input::open;
use super::vault_access::{VaultToken, advance, ask, collection_status, current_status, find_collection};
use crate::cli::node_address::NodeAddress;
use crate::error::CliError;
use clap::{ArgGroup, Args};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{ExportedRecord, PrivateExport, UnexaminedRecord};
use quorate_types::CollectionId;
use quorate_types::text::shown;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::ffi::OsString;
use std::fs::{DirBuilder, File};
use std::io::{BufWriter, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

/// The version of the export format.
pub(super) const FORMAT_VERSION: u32 = 1;

/// One line of JSON in a decrypted export of private records. The header comes first, then the records, and
/// then the end.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Line {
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

/// Write an encrypted backup of one collection or of all.
///
/// The program `age` must be installed. It encrypts the records as they arrive, so no plaintext is written to disk. Erasing a
/// record does not remove it from existing exports, so keep them only as long as you must.
///
/// If the vault has not fetched some records yet, the command writes the others, and exits with code 1.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("encryption").required(true).multiple(true))]
pub(crate) struct ExportArgs {
    /// The collection's id, or its name if no other collection of your vault has that name. Scripts should use the id.
    #[arg(value_name = "COLLECTION", required_unless_present = "all")]
    collection: Option<String>,
    /// Export every collection that the token may read, including those that your organisation has left. Each is written to
    /// the file ID.age in the directory --out.
    #[arg(long, conflicts_with_all = ["collection", "passphrase"])]
    all: bool,
    #[command(flatten)]
    node: NodeAddress,
    #[command(flatten)]
    token: VaultToken,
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

/// The outcome of exporting one collection.
#[derive(Default)]
struct Exported {
    collection: CollectionId,
    file: PathBuf,
    records: u64,
    retained: u64,
    missing: Vec<UnexaminedRecord>,
}

impl Exported {
    fn text(&self) -> String {
        let mut rows = vec![("file", self.file.display().to_string()), ("records", self.records.to_string())];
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

    fn json(&self) -> Value {
        json!({
            "file": self.file.to_string_lossy(), "collection": self.collection, "records": self.records,
            "retained": self.retained, "missing": self.missing,
        })
    }

    fn check_complete(&self) -> Result<(), CliError> {
        if self.missing.is_empty() {
            return Ok(());
        }
        Err(CliError::Usage(format!(
            "the export is incomplete, because the vault has not fetched {} of the records yet. Export again when \
             `quorate private status` reports none missing. A damaged record of a collection that you have left cannot \
             be fetched, so restore the vault's files or delete the record with `quorate private erase`",
            self.missing.len()
        )))
    }
}

pub(super) fn run(args: &ExportArgs, output: Output) -> Result<(), CliError> {
    let options = age_options(args)?;
    let client = args.token.client(&args.node)?;
    let Some(name) = &args.collection else { return export_all(&client, &options, &args.out, output) };
    let collection = find_collection(&args.node, &args.token, name)?;
    let exported = export(&client, collection, &options, &args.out)?;
    output.answer(&exported.text(), &exported.json())?;
    exported.check_complete()
}

/// Exports each collection to a file of its own. A collection that fails does not keep the others from being exported.
fn export_all(
    client: &Client,
    options: &[OsString],
    directory: &Path,
    output: Output,
) -> Result<(), CliError> {
    let status = current_status(client)?;
    if status.collections.is_empty() {
        let cause = status.problem.as_deref().unwrap_or(
            "the vault has no collection that the token may read. Check the token's collections with `quorate token list`",
        );
        return Err(CliError::Usage(format!("nothing was exported: {}", shown(cause))));
    }
    // The parent is synced so that a power loss cannot remove the new directory with its files.
    let created = DirBuilder::new().recursive(true).mode(0o700).create(directory);
    created
        .and_then(|()| File::open(directory.join(".."))?.sync_all())
        .map_err(CliError::file("create", directory))?;
    let (mut exports, mut problems) = (Vec::new(), Vec::new());
    for id in status.collections.iter().map(|status| status.collection) {
        let outcome =
            export(client, id, options, &directory.join(format!("{id}.age"))).and_then(|exported| {
                let completeness = exported.check_complete();
                exports.push(exported);
                completeness
            });
        problems.extend(outcome.err().map(|error| format!("{id}: {error}")));
    }
    let mut sections: Vec<_> = exports.iter().map(Exported::text).collect();
    let count = format!("{} of the {} that this token may read", exports.len(), status.collections.len());
    sections.push(table(&[("collections", count)]));
    let files: Vec<_> = exports.iter().map(Exported::json).collect();
    output.answer(&sections.join("\n"), &json!({ "exports": files, "complete": problems.is_empty() }))?;
    if problems.is_empty() {
        return Ok(());
    }
    Err(CliError::Usage(format!(
        "not all collections were exported completely:\n  {}",
        problems.join("\n  ")
    )))
}

fn export(
    client: &Client,
    collection: CollectionId,
    options: &[OsString],
    path: &Path,
) -> Result<Exported, CliError> {
    let exported = create_file(path, 0o600, |file| {
        let file = file.try_clone().map_err(CliError::file("write", path))?;
        let (mut age, pipe) = Age::encrypt(options, file.into())?;
        match write_lines(client, collection, BufWriter::new(pipe)) {
            // If the pipe has broken, the message of `age` has the cause.
            written @ (Ok(_) | Err(CliError::Platform(_))) => age.finish().and(written),
            failed => failed,
        }
    })?;
    let retained = collection_status(client, collection).map_or(0, |status| status.retained);
    Ok(Exported { collection, file: path.to_owned(), retained, ..exported })
}

fn age_options(args: &ExportArgs) -> Result<Vec<OsString>, CliError> {
    // The error message of `age` would repeat the secret key.
    if args.recipient.iter().any(|text| text.to_uppercase().contains("AGE-SECRET-KEY")) {
        return Err(CliError::Usage(
            "--recipient needs a public key, but this is a secret one. `age-keygen -y FILE` prints the public key".to_owned(),
        ));
    }
    let mut options: Vec<_> = args.recipient.iter().map(|key| option("recipient", key)).collect();
    for path in &args.recipients_file {
        options.extend(recipients_in(path)?);
    }
    options.extend(args.passphrase.then(|| "--passphrase".into()));
    Ok(options)
}

/// Returns a recipient option of the encryption program `age` for each public key in a file. `age` itself
/// would reject a byte order mark.
fn recipients_in(path: &Path) -> Result<Vec<OsString>, CliError> {
    const RECIPIENTS: FileKind = FileKind::binary("a list of recipients", 1 << 16);
    let text =
        open(path).and_then(|file| RECIPIENTS.read_text(&file)).map_err(CliError::file("read", path))?;
    let lines = (1..).zip(text.trim_start_matches('\u{feff}').lines().map(str::trim));
    let keys: Vec<_> = lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#')).collect();
    if let Some((number, _)) =
        keys.iter().find(|(_, key)| !key.starts_with("age1") && !key.starts_with("ssh-"))
    {
        let problem = format!(
            "line {number} is not a public key. `age-keygen -y FILE` prints the public key of a secret one"
        );
        return Err(CliError::in_file(path, problem));
    }
    if keys.is_empty() {
        return Err(CliError::in_file(path, "it contains no public key"));
    }
    Ok(keys.into_iter().map(|(_, key)| option("recipient", key)).collect())
}

/// Writes all lines of an export of private records, and closes the pipe to the encryption program.
fn write_lines(
    client: &Client,
    collection: CollectionId,
    mut pipe: impl Write,
) -> Result<Exported, CliError> {
    let broken = || CliError::system("cannot write to `age`");
    let mut write = |line: Line| writeln!(pipe, "{}", json!(line)).map_err(broken());
    write(Line::QuoratePrivateExport { version: FORMAT_VERSION, collection })?;
    let mut exported = Exported::default();
    let mut after = 0;
    loop {
        let page = ask(client, &PrivateExport::new(collection, after))?;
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
