//! Contents that are encrypted before they leave this machine, by the program `age`: with it come SSH keys and hardware
//! tokens, and no cipher gets into the program that validators run.

use crate::error::{FileError, Result};
use std::io::Write;
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// Who can read what this relay writes.
#[derive(Clone, Debug)]
pub struct Age {
    /// As `age-keygen` writes it.
    pub identity: PathBuf,
    /// Others beside that identity, as in `age1…`.
    pub recipients: Vec<String>,
}

impl Age {
    /// Tries both ways.
    ///
    /// # Errors
    /// When the program is missing, or refuses the identity or a recipient.
    pub fn check(&self) -> Result<()> {
        self.decrypt(&self.encrypt(b"")?).map(drop)
    }

    pub(crate) fn encrypt(&self, plain: &[u8]) -> Result<Vec<u8>> {
        let recipients = self.recipients.iter().map(|one| format!("--recipient={one}"));
        run(
            Command::new("age").arg("--encrypt").args(recipients).arg("--identity").arg(&self.identity),
            plain,
        )
    }

    pub(crate) fn decrypt(&self, stored: &[u8]) -> Result<Vec<u8>> {
        run(Command::new("age").arg("--decrypt").arg("--identity").arg(&self.identity), stored)
    }
}

/// Encrypts for exactly these recipients.
pub(crate) fn encrypt_for(recipients: &[String], plain: &[u8]) -> Result<Vec<u8>> {
    run(
        Command::new("age").arg("--encrypt").args(recipients.iter().map(|one| format!("--recipient={one}"))),
        plain,
    )
}

/// Counts the recipients in the header of an encrypted file.
pub(crate) fn count_recipients(stored: &[u8]) -> usize {
    let header = stored.split(|byte| *byte == b'\n').take_while(|line| !line.starts_with(b"---"));
    let kinds = header.filter_map(|line| line.strip_prefix(b"-> ")?.split(|byte| *byte == b' ').next());
    // Some implementations add a random stanza that belongs to no recipient.
    kinds.filter(|kind| !kind.ends_with(b"-grease")).count()
}

fn run(command: &mut Command, input: &[u8]) -> Result<Vec<u8>> {
    let failed = |error| {
        FileError::Encrypted(format!(
            "cannot run the encryption program `age`: {error}. Check that it is installed (on Debian, \
                 run `apt-get install age`)"
        ))
    };
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(failed)?;
    let stdin = child.stdin.take();
    let (written, output) = std::thread::scope(|threads| {
        let writing = threads.spawn(move || stdin.is_some_and(|mut stdin| stdin.write_all(input).is_ok()));
        let output = child.wait_with_output();
        (writing.join().unwrap_or(false), output)
    });
    let output = output.map_err(failed)?;
    if written && output.status.success() {
        return Ok(output.stdout);
    }
    let said = String::from_utf8_lossy(&output.stderr);
    Err(FileError::Encrypted(
        said.lines().next().unwrap_or("`age` failed without an error message").to_owned(),
    ))
}
