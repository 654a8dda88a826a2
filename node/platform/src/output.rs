//! Command output, as text for people or JSON for programs.
//!
//! Text from nodes, files and other members is untrusted, so control characters and invisible characters are escaped.

use crate::error::{ErrorContext, PlatformError};
use quorate_types::text::{is_hidden, shown_lines};
use rustix::event::{PollFd, PollFlags, poll};
use serde_json::Value;
use std::ffi::OsStr;
use std::fmt::Write as _;
use std::io::{ErrorKind, Write};

/// The format of a command's output: text for people or JSON for programs.
#[derive(Clone, Copy, Debug)]
pub struct Output {
    json: bool,
}

impl Output {
    /// Creates an output that prints JSON if `json` is set, and text otherwise.
    pub const fn new(json: bool) -> Self {
        Self { json }
    }

    /// Returns whether the output is JSON.
    pub const fn is_json(self) -> bool {
        self.json
    }

    /// Prints the result of a command on standard output, as `text` or as `json`.
    ///
    /// # Errors
    /// Fails if standard output cannot be written. A closed pipe is not an error.
    pub fn answer(self, text: &str, json: &Value) -> Result<(), PlatformError> {
        if self.json { line(&plain_json(json)) } else { line(&shown_lines(text)) }
    }

    /// Prints text on standard output, unless the output is JSON.
    ///
    /// # Errors
    /// As [`Self::answer`].
    pub fn text(self, text: &str) -> Result<(), PlatformError> {
        if self.json { Ok(()) } else { line(&shown_lines(text)) }
    }

    /// Prints a progress message on standard error, unless the output is JSON.
    pub fn progress(self, text: &str) {
        if !self.json {
            // A failure to print progress is harmless.
            let _ = writeln!(std::io::stderr(), "{}", shown_lines(text));
        }
    }

    /// Prints the reason why the command failed on standard error, as text or as JSON.
    pub fn error(self, message: &str, json: &Value) {
        let text =
            if self.json { plain_json(json) } else { shown_lines(&format!("error: {message}")).into_owned() };
        let _ = writeln!(std::io::stderr(), "{text}");
    }
}

/// Formats JSON with invisible characters escaped, so that a terminal shows all of it.
pub fn plain_json(json: &Value) -> String {
    let text = json.to_string();
    if !text.contains(is_hidden) {
        return text;
    }
    let mut plain = String::with_capacity(text.len());
    for character in text.chars() {
        if is_hidden(character) {
            for unit in character.encode_utf16(&mut [0; 2]) {
                // Writing into a String cannot fail.
                let _ = write!(plain, "\\u{unit:04x}");
            }
        } else {
            plain.push(character);
        }
    }
    plain
}

fn line(text: &str) -> Result<(), PlatformError> {
    print_bytes(format!("{}\n", text.trim_end()).as_bytes()).map(drop)
}

/// Prints bytes unchanged, and returns whether standard output still has a reader.
pub fn print_bytes(bytes: &[u8]) -> Result<bool, PlatformError> {
    let mut stdout = std::io::stdout().lock();
    match stdout.write_all(bytes).and_then(|()| stdout.flush()) {
        // A reader such as `head` closes the pipe when it has read enough.
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(false),
        written => written.map(|()| true).map_err(PlatformError::system("cannot write to standard output")),
    }
}

/// Exits the process when the reader of standard output closes it. Commands that stream for ever use this.
///
/// # Errors
/// Fails if a thread cannot be started.
pub fn exit_when_stdout_closes() -> Result<(), PlatformError> {
    let wait = || {
        let stdout = std::io::stdout();
        // Linux reports a hang-up whether or not it is requested, but macOS only on request.
        let mut watched = [PollFd::new(&stdout, PollFlags::HUP)];
        while poll(&mut watched, None).is_err() {}
        // On macOS, `poll` also returns for a device that it does not support, although the output is still read.
        if cfg!(target_os = "linux") || watched[0].revents().intersects(PollFlags::HUP | PollFlags::ERR) {
            std::process::exit(0);
        }
    };
    let spawned = std::thread::Builder::new().name("reader".into()).spawn(wait);
    spawned.map(drop).map_err(PlatformError::system("cannot start a thread"))
}

/// Formats rows of names and values in two columns. A value with line breaks stays in its column, so it cannot imitate a
/// row.
pub fn table(rows: &[(&str, String)]) -> String {
    let width = rows.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    let next = format!("\n{:width$}  ", "");
    rows.iter().map(|(name, value)| format!("{name:width$}  {}\n", value.replace('\n', &next))).collect()
}

/// Quotes a path or name as one shell word.
pub fn quoted(word: &(impl AsRef<OsStr> + ?Sized)) -> String {
    let text = word.as_ref().to_string_lossy();
    let plain = |c: char| c.is_ascii_alphanumeric() || "/._-+:@%,".contains(c);
    if text.chars().all(plain) { text.into_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// Formats arguments so that they can be pasted into a shell.
pub fn command_line(arguments: &[impl AsRef<OsStr>]) -> String {
    arguments.iter().map(quoted).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn tables_are_aligned_and_values_stay_in_their_column() {
        let rows = [("id", "1".to_owned()), ("height", "2\nproven".to_owned())];
        assert_eq!(table(&rows), "id      1\nheight  2\n        proven\n");
    }

    #[test]
    fn json_hides_nothing_and_says_the_same() {
        let json = json!({ "name": "bank\u{202e}\u{9b}2K\u{e0041}\n" });
        let text = plain_json(&json);
        assert!(text.is_ascii() && text.contains(r"\u202e\u009b2K\udb40\udc41\n"), "{text}");
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), json);
    }
}
