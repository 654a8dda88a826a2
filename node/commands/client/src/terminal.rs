//! The user at the terminal, who sees progress and warnings and answers questions.

use crate::error::{Error, reject};
use crate::session::User;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use serde_json::json;
use std::io;
use std::io::{BufRead, IsTerminal, Read};
use std::sync::{Mutex, PoisonError};

/// The warnings that `--json` holds back, so that standard error is one JSON object.
static WARNINGS: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// The user at the terminal.
#[derive(Clone, Copy)]
pub struct Terminal {
    /// The format of the output.
    pub output: Output,
    /// Whether the command has `--yes`, and so must ask no question.
    pub yes: bool,
}

impl Terminal {
    /// Creates a terminal that asks for confirmation.
    pub const fn new(output: Output) -> Self {
        Self { output, yes: false }
    }

    /// Tells the user that the command's output comes from the node without a proof.
    pub(crate) fn note_unverified(self) {
        self.progress("note: this output is unverified, because the node gives no proof of it");
    }
}

impl User for Terminal {
    fn progress(&self, text: &str) {
        self.output.progress(text);
    }

    fn warn(&self, warning: &str) {
        self.progress(&format!("warning: {warning}"));
        let mut held = WARNINGS.lock().unwrap_or_else(PoisonError::into_inner);
        if self.output.is_json() && !held.iter().any(|earlier| earlier == warning) {
            held.push(warning.to_owned());
        }
    }

    fn confirm_risk(&self, warning: &str, question: &str) -> Result<(), Error> {
        if !self.yes && io::stdin().is_terminal() {
            return self.confirm(&format!("warning: {warning}"), question);
        }
        self.warn(warning);
        self.confirm("", question)
    }

    fn confirm(&self, details: &str, question: &str) -> Result<(), Error> {
        let Self { output, yes } = *self;
        let asks = !yes && io::stdin().is_terminal();
        // A person who is asked must see the details even with --json.
        let output = if asks { Output::new(false) } else { output };
        if !details.is_empty() {
            output.progress(details);
        }
        if yes {
            return Ok(());
        }
        if !asks {
            return reject(
                "nothing was signed, because there is no terminal on which to ask for confirmation. To confirm, pass --yes",
            );
        }
        output.progress(&format!("{question} Type yes to confirm:"));
        let mut answer = String::new();
        let read = io::stdin().lock().take(1024).read_line(&mut answer);
        read.map_err(Error::system("cannot read the confirmation"))?;
        if answer.trim().eq_ignore_ascii_case("yes") {
            Ok(())
        } else {
            reject("nothing was signed, because the answer was not yes")
        }
    }
}

/// Prints the error of a command, if it has failed, together with the warnings that were held back.
pub fn print_last_messages(error: Option<&Error>, output: Output) {
    let warnings = std::mem::take(&mut *WARNINGS.lock().unwrap_or_else(PoisonError::into_inner));
    let mut json = error.map(Error::to_json).unwrap_or_default();
    if !warnings.is_empty() {
        json["warnings"] = json!(warnings);
    }
    if !json.is_null() {
        let message = error.map(Error::to_string).unwrap_or_default();
        quorate_logging::write_last(move || output.error(&message, &json));
    }
}

/// Formats a number of bytes for display, such as `1.50 MiB`.
pub fn format_bytes(count: u64) -> String {
    indicatif::BinaryBytes(count).to_string()
}
