//! `quorate private export`, which writes an encrypted backup of private records, and the lines of such a
//! file.

use super::age_program::{Age, option};
use super::field_input::open;
use super::vault_access::{CollectionArgs, advance, ask, collection_status};
use crate::error::CliError;
use clap::{ArgGroup, Args};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{ExportedRecord, PrivateExport, UnexaminedRecord};
use quorate_types::CollectionId;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::ffi::OsString;
use std::io::{BufWriter, Write};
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

/// Write an encrypted backup of a collection's records.
///
/// The program `age` must be installed. It encrypts the records as they arrive, so no plaintext is written to disk. Erasing a
/// record does not remove it from existing exports, so keep them only as long as you must.
///
/// If the vault has not fetched some records yet, the command writes the others, and exits with code 1.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("encryption").required(true).multiple(true))]
pub(crate) struct ExportArgs {
    #[command(flatten)]
    target: CollectionArgs,
    /// The file to create.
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

#[derive(Default)]
struct Exported {
    records: u64,
    missing: Vec<UnexaminedRecord>,
}

pub(super) fn run(args: &ExportArgs, output: Output) -> Result<(), CliError> {
    let options = age_options(args)?;
    let (client, collection) = args.target.open()?;
    let Exported { records, missing } = create_file(&args.out, 0o600, |file| {
        let file = file.try_clone().map_err(CliError::file("write", &args.out))?;
        let (mut age, pipe) = Age::encrypt(&options, file.into())?;
        match write_lines(&client, collection, BufWriter::new(pipe)) {
            // If the pipe has broken, the message of `age` has the cause.
            written @ (Ok(_) | Err(CliError::Platform(_))) => age.finish().and(written),
            failed => failed,
        }
    })?;
    let mut rows = vec![("file", args.out.display().to_string()), ("records", records.to_string())];
    let retained = collection_status(&client, collection).map_or(0, |status| status.retained);
    rows.extend(
        (retained > 0)
            .then(|| ("retained", format!("{retained} of these, which the other members have erased"))),
    );
    rows.extend(
        missing.iter().map(|record| ("missing", format!("{}  {}", record.number, record.commitment))),
    );
    let result = json!({ "file": args.out.to_string_lossy(), "collection": collection, "records": records, "retained": retained, "missing": missing });
    output.answer(&table(&rows), &result)?;
    if missing.is_empty() {
        return Ok(());
    }
    Err(CliError::Usage(format!(
        "the export is incomplete, because the vault has not fetched {} of the records yet. Export again when `quorate \
         private status` reports none missing",
        missing.len()
    )))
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
