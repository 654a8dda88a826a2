//! Obtains a passphrase or PIN from a file, the environment or the terminal.

use crate::KeyError;
use quorate_input::FileKind;
use std::env;
use std::fs::File;
use std::path::PathBuf;
use zeroize::Zeroizing;

/// The source of a passphrase or PIN.
#[derive(Clone, Default)]
pub enum SecretSource {
    /// Reads the variables `QUORATE_PASSPHRASE_FILE` and `QUORATE_PASSPHRASE`, or `QUORATE_PIN_FILE` and
    /// `QUORATE_PIN` for a token. If neither is set, prompts on the terminal.
    #[default]
    Environment,
    /// The first line of a file.
    File(PathBuf),
    /// The secret itself.
    Given(Zeroizing<String>),
    /// Reads the same variables as [`Self::Environment`], but fails instead of prompting.
    Unattended,
}

impl std::fmt::Debug for SecretSource {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("SecretSource")
    }
}

impl From<&str> for SecretSource {
    fn from(secret: &str) -> Self {
        Self::Given(Zeroizing::new(secret.to_owned()))
    }
}

impl SecretSource {
    /// Returns the passphrase for a new key file. A passphrase from the terminal must be entered twice.
    ///
    /// # Errors
    /// Fails if no passphrase is available, or if the two entries differ.
    pub fn new_passphrase(&self) -> Result<Zeroizing<String>, KeyError> {
        if let Some(stored) = self.stored("QUORATE_PASSPHRASE")? {
            return Ok(stored);
        }
        let first = self.prompt("New passphrase", "QUORATE_PASSPHRASE")?;
        if first != self.prompt("Repeat the passphrase", "QUORATE_PASSPHRASE")? {
            return Err(KeyError("the two passphrases differ".to_owned()));
        }
        Ok(first)
    }

    /// Returns the secret that `question` asks for, and that the environment has under the name `variable`.
    pub(crate) fn get(&self, question: &str, variable: &str) -> Result<Zeroizing<String>, KeyError> {
        self.stored(variable)?.map_or_else(|| self.prompt(question, variable), Ok)
    }

    /// Returns the secret if it is available without a prompt.
    pub(crate) fn stored(&self, variable: &str) -> Result<Option<Zeroizing<String>>, KeyError> {
        match self {
            Self::Given(secret) => Ok(Some(secret.clone())),
            Self::File(path) => {
                let text = File::open(path).and_then(|file| FileKind::SECRET.read_text(&file));
                let text = Zeroizing::new(
                    text.map_err(|error| KeyError(format!("cannot read {}: {error}", path.display())))?,
                );
                Ok(Some(Zeroizing::new(text.lines().next().unwrap_or_default().to_owned())))
            }
            Self::Environment | Self::Unattended => {
                match env::var_os(format!("{variable}_FILE")).filter(|path| !path.is_empty()) {
                    Some(path) => Self::File(path.into()).stored(variable),
                    None => {
                        Ok(env::var(variable).ok().filter(|secret| !secret.is_empty()).map(Zeroizing::new))
                    }
                }
            }
        }
    }

    fn prompt(&self, question: &str, variable: &str) -> Result<Zeroizing<String>, KeyError> {
        let failed = |cause: &dyn std::fmt::Display| {
            KeyError(format!(
                "cannot ask on the terminal for a passphrase or PIN: {cause}. Set {variable} or {variable}_FILE"
            ))
        };
        if matches!(self, Self::Unattended) {
            return Err(failed(&"this process runs unattended"));
        }
        rpassword::prompt_password(format!("{question}: "))
            .map(Zeroizing::new)
            .map_err(|error| failed(&error))
    }
}
