//! Streams an export of private records through the encryption program `age`, so that the plaintext exists
//! only in a pipe.
//!
//! The program also provides SSH keys, hardware tokens and the prompt for a passphrase.

use crate::error::CliError;
use quorate_platform::ErrorContext;
use std::ffi::OsString;
use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Stdio};

/// A running `age`, which is killed if it is dropped before it has finished.
pub(super) struct Age(Child);

impl Age {
    /// Starts encrypting into `file`, and returns the pipe for the plaintext.
    pub(super) fn encrypt(options: &[OsString], file: Stdio) -> Result<(Self, ChildStdin), CliError> {
        let mut age = Self::start("--encrypt", options, Stdio::piped(), file)?;
        let pipe = age.0.stdin.take().ok_or_else(no_pipe)?;
        Ok((age, pipe))
    }

    /// Starts decrypting `file`, and returns the pipe with the plaintext.
    pub(super) fn decrypt(
        options: &[OsString],
        file: File,
        path: &Path,
    ) -> Result<(Self, ChildStdout), CliError> {
        let mut start = Vec::new();
        (&file).take(1024).read_to_end(&mut start).map_err(CliError::file("read", path))?;
        if !start.starts_with(b"age-encryption.org/")
            && !start.trim_ascii_start().starts_with(b"-----BEGIN AGE ENCRYPTED FILE-----")
        {
            let problem =
                "it is not encrypted with `age`. Give the file that `quorate private export` has written";
            return Err(CliError::in_file(path, problem));
        }
        let mut age = Self::start("--decrypt", options, Stdio::piped(), Stdio::piped())?;
        let mut input = age.0.stdin.take().ok_or_else(no_pipe)?;
        // If the copy fails, `age` reports the incomplete input.
        std::thread::Builder::new()
            .spawn(move || std::io::copy(&mut start.as_slice().chain(file), &mut input))
            .map_err(CliError::system("cannot start a thread"))?;
        let pipe = age.0.stdout.take().ok_or_else(no_pipe)?;
        Ok((age, pipe))
    }

    fn start(mode: &str, options: &[OsString], input: Stdio, output: Stdio) -> Result<Self, CliError> {
        let arguments = std::iter::once(OsString::from(mode)).chain(options.iter().cloned());
        let started = quorate_files::Age::start_program(arguments, input, output);
        started.map(Self).map_err(|error| CliError::Usage(error.to_string()))
    }

    /// Waits for the program's end, and fails with its message unless it has succeeded. The pipe must be closed or empty.
    pub(super) fn finish(&mut self) -> Result<(), CliError> {
        let mut message = Vec::new();
        if let Some(stderr) = self.0.stderr.take() {
            stderr
                .take(4096)
                .read_to_end(&mut message)
                .map_err(CliError::system("cannot read from `age`"))?;
        }
        let status = self.0.wait().map_err(CliError::system("cannot wait for `age`"))?;
        if status.success() {
            return Ok(());
        }
        let message = String::from_utf8_lossy(&message);
        let cause = message.lines().find_map(|line| line.split_once("error: "));
        Err(CliError::Usage(format!(
            "`age` failed: {}",
            cause.map_or_else(|| status.to_string(), |(_, cause)| without_quotations(cause))
        )))
    }
}

impl Drop for Age {
    fn drop(&mut self) {
        // Both calls do nothing if the program has finished.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Removes the quoted parts of a message, in which `age` repeats its input.
fn without_quotations(message: &str) -> String {
    let Some((before, rest)) = message.split_once('"') else { return message.to_owned() };
    let after =
        rest.rsplit_once('"').filter(|(quoted, _)| !quoted.ends_with('\\')).map_or("", |(_, after)| after);
    format!("{before}…{after}")
}

fn no_pipe() -> CliError {
    CliError::Usage("cannot open a pipe to `age`".to_owned())
}

/// Returns an option with its value as one argument, so that a value which starts with a dash stays a value.
pub(super) fn option(name: &str, value: impl Into<OsString>) -> OsString {
    OsString::from_iter([format!("--{name}=").into(), value.into()])
}
