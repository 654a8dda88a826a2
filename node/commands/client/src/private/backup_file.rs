//! The format and the encryption of a backup of private records.
//!
//! The records stream through the program `age`, so the plaintext exists only in a pipe. That program also provides SSH
//! keys, hardware tokens and the prompt for a passphrase.

use crate::error::{Error, reject};
use quorate_files::AgeProcess;
use quorate_platform::ErrorContext;
use quorate_rpc_client::types::private::ExportedRecord;
use quorate_types::CollectionId;
use serde::{Deserialize, Serialize};
use std::ffi::OsString;
use std::process::{ChildStdin, Stdio};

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

/// Starts `age` with `mode`, which is `--encrypt` or `--decrypt`, and returns it with its standard input.
pub(super) fn start_age(
    mode: &str,
    options: &[OsString],
    output: Stdio,
) -> Result<(AgeProcess, ChildStdin), Error> {
    let arguments = std::iter::once(mode.into()).chain(options.iter().cloned());
    AgeProcess::start(arguments, output).map_err(|error| Error::Usage(error.to_string()))
}

/// Waits for the program's end, and fails with its message unless it has succeeded.
pub(super) fn finish_age(age: &mut AgeProcess) -> Result<(), Error> {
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
pub(super) fn option(name: &str, value: impl Into<OsString>) -> OsString {
    OsString::from_iter([format!("--{name}=").into(), value.into()])
}
