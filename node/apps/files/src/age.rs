//! Encrypts file contents with the external program `age` before they leave this machine. Using that program adds
//! support for SSH keys and hardware tokens, and keeps the ciphers out of the binary that validators run.

use crate::error::{FileError, Result};
use std::ffi::OsString;
use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::process::{Child, ChildStdin, Command, ExitStatus, Stdio};

/// The `age` keys with which a relay (the process that serves a shared folder) encrypts and decrypts files.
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

    pub(crate) fn encrypt(&self, plain: &[u8]) -> Result<Vec<u8>> {
        run(encrypting(&self.recipients).chain(["--identity".into(), self.identity.clone().into()]), plain)
    }

    pub(crate) fn decrypt(&self, stored: &[u8]) -> Result<Vec<u8>> {
        run(["--decrypt".into(), "--identity".into(), self.identity.clone().into()], stored)
    }
}

/// A running `age`, whose output can be read from this value. It is killed if it is dropped before it has finished.
#[derive(Debug)]
pub struct AgeProcess(Child);

impl AgeProcess {
    /// Starts the program `age`, and returns the pipe for its input. It does not inherit Quorate's API tokens.
    ///
    /// # Errors
    /// Fails if the program cannot be started. The message says how to install it.
    pub fn start(
        arguments: impl IntoIterator<Item = OsString>,
        output: Stdio,
    ) -> io::Result<(Self, ChildStdin)> {
        let mut command = Command::new("age");
        command.args(arguments).env_remove("QUORATE_TOKEN").env_remove("QUORATE_VAULT_TOKEN");
        command.stdin(Stdio::piped()).stdout(output).stderr(Stdio::piped());
        let mut age = command.spawn().map(Self).map_err(|error| {
            let message = format!(
                "cannot run the encryption program `age`: {error}. Check that it is installed (on Debian, run \
                 `apt-get install age`)"
            );
            io::Error::new(error.kind(), message)
        })?;
        let input = age.0.stdin.take().ok_or_else(|| io::Error::other("cannot open a pipe to `age`"))?;
        Ok((age, input))
    }

    /// Waits for the program's end, and returns its status and its message. Close its input and read its output first.
    pub fn finish(&mut self) -> io::Result<(ExitStatus, String)> {
        let mut message = Vec::new();
        if let Some(stderr) = self.0.stderr.take() {
            stderr.take(4096).read_to_end(&mut message)?;
        }
        Ok((self.0.wait()?, String::from_utf8_lossy(&message).into_owned()))
    }
}

impl Read for AgeProcess {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.stdout.as_mut().map_or(Ok(0), |output| output.read(buffer))
    }
}

impl Drop for AgeProcess {
    fn drop(&mut self) {
        // Both calls do nothing if the program has finished.
        let _ = self.0.kill();
        let _ = self.0.wait();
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

/// Runs `age` on `input` and returns its output. A second thread writes the input, so that neither pipe can fill up.
fn run(arguments: impl IntoIterator<Item = OsString>, input: &[u8]) -> Result<Vec<u8>> {
    let failed = |cause: &dyn std::fmt::Display| FileError::Encrypted(cause.to_string());
    let (mut age, mut stdin) =
        AgeProcess::start(arguments, Stdio::piped()).map_err(|error| failed(&error))?;
    let mut output = Vec::new();
    let (written, ended) = std::thread::scope(|threads| {
        let writing =
            std::thread::Builder::new().spawn_scoped(threads, move || stdin.write_all(input).is_ok());
        let ended = age.read_to_end(&mut output).and_then(|_| age.finish());
        (writing.map(|thread| thread.join().unwrap_or(false)), ended)
    });
    let written = written.map_err(|error| failed(&format!("cannot start a thread: {error}")))?;
    match ended.map_err(|error| failed(&format!("cannot read from `age`: {error}")))? {
        (status, _) if written && status.success() => Ok(output),
        (_, stderr) => Err(failed(&stderr.lines().next().unwrap_or("`age` failed without an error message"))),
    }
}
