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
        self.run(Command::new("age").arg("--encrypt").args(recipients), plain)
    }

    pub(crate) fn decrypt(&self, stored: &[u8]) -> Result<Vec<u8>> {
        self.run(Command::new("age").arg("--decrypt"), stored)
    }

    fn run(&self, command: &mut Command, input: &[u8]) -> Result<Vec<u8>> {
        let failed = |error| {
            FileError::Encrypted(format!(
                "cannot run the encryption program `age`: {error}. Check that it is installed (on Debian, \
                 run `apt-get install age`)"
            ))
        };
        command.arg("--identity").arg(&self.identity);
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .map_err(failed)?;
        let stdin = child.stdin.take();
        let (written, output) = std::thread::scope(|threads| {
            let writing =
                threads.spawn(move || stdin.is_some_and(|mut stdin| stdin.write_all(input).is_ok()));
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
}
