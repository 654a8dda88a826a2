//! Encrypts file contents with the external program `age` before they leave this machine. Using that program
//! adds support for SSH keys and hardware tokens, and keeps the ciphers out of the binary that validators
//! run.

use crate::error::{FileError, Result};
use std::ffi::{OsStr, OsString};
use std::io::{self, Write};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

/// The `age` keys with which a file relay encrypts and decrypts files.
#[derive(Clone, Debug)]
pub struct Age {
    /// The path of the identity file, in the format that `age-keygen` writes.
    pub identity: PathBuf,
    /// The public keys (`age1…`) for which files are encrypted in addition to the identity. They are ignored
    /// if the folder lists its own recipients.
    pub recipients: Vec<String>,
}

impl Age {
    /// Checks the keys by encrypting and decrypting an empty message.
    ///
    /// # Errors
    /// Fails if `age` is not installed, or if it rejects the identity or a recipient.
    pub fn check(&self) -> Result<()> {
        self.decrypt(&self.encrypt(b"")?).map(drop)
    }

    /// Starts the program `age` with a pipe for its error output. The program does not inherit Quorate's API tokens.
    ///
    /// # Errors
    /// Fails if the program cannot be started. The message says how to install it.
    pub fn start_program(
        arguments: impl IntoIterator<Item: AsRef<OsStr>>,
        input: Stdio,
        output: Stdio,
    ) -> io::Result<Child> {
        let mut command = Command::new("age");
        command.args(arguments).env_remove("QUORATE_TOKEN").env_remove("QUORATE_VAULT_TOKEN");
        command.stdin(input).stdout(output).stderr(Stdio::piped()).spawn().map_err(|error| {
            let message = format!(
                "cannot run the encryption program `age`: {error}. Check that it is installed (on Debian, run \
                 `apt-get install age`)"
            );
            io::Error::new(error.kind(), message)
        })
    }

    pub(crate) fn encrypt(&self, plain: &[u8]) -> Result<Vec<u8>> {
        run(encrypting(&self.recipients).chain(["--identity".into(), self.identity.clone().into()]), plain)
    }

    pub(crate) fn decrypt(&self, stored: &[u8]) -> Result<Vec<u8>> {
        run(["--decrypt".into(), "--identity".into(), self.identity.clone().into()], stored)
    }
}

/// Returns the arguments that encrypt for these recipients.
fn encrypting(recipients: &[String]) -> impl Iterator<Item = OsString> {
    let options = recipients.iter().map(|one| format!("--recipient={one}").into());
    std::iter::once("--encrypt".into()).chain(options)
}

/// Encrypts for exactly these recipients.
pub(crate) fn encrypt_for(recipients: &[String], plain: &[u8]) -> Result<Vec<u8>> {
    run(encrypting(recipients), plain)
}

/// Counts the recipients in the header of an encrypted file.
pub(crate) fn count_recipients(stored: &[u8]) -> usize {
    let header = stored.split(|byte| *byte == b'\n').take_while(|line| !line.starts_with(b"---"));
    let kinds = header.filter_map(|line| line.strip_prefix(b"-> ")?.split(|byte| *byte == b' ').next());
    // Some implementations add a random stanza that belongs to no recipient.
    kinds.filter(|kind| !kind.ends_with(b"-grease")).count()
}

fn run(arguments: impl IntoIterator<Item = OsString>, input: &[u8]) -> Result<Vec<u8>> {
    let mut child = Age::start_program(arguments, Stdio::piped(), Stdio::piped())
        .map_err(|error| FileError::Encrypted(error.to_string()))?;
    let stdin = child.stdin.take();
    let (written, output) = std::thread::scope(|threads| {
        let writing = threads.spawn(move || stdin.is_some_and(|mut stdin| stdin.write_all(input).is_ok()));
        let output = child.wait_with_output();
        (writing.join().unwrap_or(false), output)
    });
    let output = output.map_err(|error| FileError::Encrypted(format!("cannot read from `age`: {error}")))?;
    if written && output.status.success() {
        return Ok(output.stdout);
    }
    let said = String::from_utf8_lossy(&output.stderr);
    Err(FileError::Encrypted(
        said.lines().next().unwrap_or("`age` failed without an error message").to_owned(),
    ))
}
