//! Where a command's words go. Whatever comes from outside (nodes, files, other members) is text and nothing else: what is
//! hidden in it is written out.

use crate::error::NodeError;
use quorate_rpc_client::{ClientError, RpcError};
use quorate_types::receipt::ExecutionError;
use quorate_types::text::{is_hidden, shown_lines};
use rustix::event::{PollFd, PollFlags, poll};
use serde_json::{Value, json};
use std::ffi::OsStr;
use std::fmt::Write as _;
use std::io::{ErrorKind, Write};

/// Text for people or JSON for programs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Output {
    json: bool,
}

impl Output {
    pub(crate) const fn new(json: bool) -> Self {
        Self { json }
    }

    /// Whether programs read it.
    pub(crate) const fn is_json(self) -> bool {
        self.json
    }

    /// The command's answer in both forms; one of them is printed.
    ///
    /// # Errors
    /// When standard output takes nothing. That nobody reads it any more is no error.
    pub(crate) fn answer(self, text: &str, json: &Value) -> Result<(), NodeError> {
        if self.json { line(&plain_json(json)) } else { line(&shown_lines(text)) }
    }

    /// Something that only people want to know, on standard output.
    ///
    /// # Errors
    /// As [`Self::answer`].
    pub(crate) fn text(self, text: &str) -> Result<(), NodeError> {
        if self.json { Ok(()) } else { line(&shown_lines(text)) }
    }

    /// What goes on meanwhile, on standard error.
    pub(crate) fn progress(self, text: &str) {
        if !self.json {
            // Nobody has to listen.
            let _ = writeln!(std::io::stderr(), "{}", shown_lines(text));
        }
    }

    /// Why the command failed, on standard error.
    pub(crate) fn error(self, error: &NodeError) {
        let text = if self.json {
            plain_json(&error_json(error))
        } else {
            shown_lines(&format!("error: {error}")).into_owned()
        };
        let _ = writeln!(std::io::stderr(), "{text}");
    }
}

/// JSON in which nothing is hidden: a terminal shows it as it is.
pub(super) fn plain_json(json: &Value) -> String {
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

fn line(text: &str) -> Result<(), NodeError> {
    let mut stdout = std::io::stdout().lock();
    match writeln!(stdout, "{}", text.trim_end()).and_then(|()| stdout.flush()) {
        // Whoever has read enough hangs up.
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written.map_err(NodeError::system("cannot write to standard output")),
    }
}

/// Ends the program as soon as nobody reads its output any more: for commands that go on for ever.
///
/// # Errors
/// When the system refuses a thread.
pub(super) fn end_with_reader() -> Result<(), NodeError> {
    let wait = || {
        let stdout = std::io::stdout();
        // Asked for nothing, the system tells only of the end.
        let mut watched = [PollFd::new(&stdout, PollFlags::empty())];
        while poll(&mut watched, None).is_err() {}
        std::process::exit(0);
    };
    let spawned = std::thread::Builder::new().name("reader".into()).spawn(wait);
    spawned.map(drop).map_err(NodeError::system("cannot start a thread"))
}

fn error_json(error: &NodeError) -> Value {
    let said = |rpc: &RpcError| json!({ "message": rpc.message, "code": rpc.code, "reason": rpc.reason(), "data": rpc.data });
    let more = match error {
        NodeError::Client(ClientError::Rpc(rpc)) => said(rpc),
        // This one says itself that nothing is known, and names the transaction.
        NodeError::Unknown { source, .. }
            if let ClientError::Rpc(rpc) = &**source
                && rpc.reason() == "commit_timeout" =>
        {
            said(rpc)
        }
        NodeError::Unknown { id, .. } => {
            json!({ "message": error.to_string(), "reason": "outcome_unknown", "id": id })
        }
        NodeError::Fork { evidence, .. } => {
            json!({ "message": error.to_string(), "reason": "fork", "evidence": evidence.as_ref().map(|path| path.to_string_lossy()) })
        }
        NodeError::Refused(said) => {
            json!({ "message": error.to_string(), "reason": "proves_nothing", "said": said })
        }
        _ => json!({ "message": error.to_string() }),
    };
    json!({ "error": more })
}

/// Why a transaction failed: the name that programs know, and what it means.
pub(crate) fn failure(error: ExecutionError) -> String {
    format!("{}: {error}", json!(error).as_str().unwrap_or_default())
}

/// Lines of `name  value`, the values under each other: no value can look like another row.
pub(crate) fn table(rows: &[(&str, String)]) -> String {
    let width = rows.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    let next = format!("\n{:width$}  ", "");
    rows.iter().map(|(name, value)| format!("{name:width$}  {}\n", value.replace('\n', &next))).collect()
}

/// A path or a name as one word for a shell.
pub(crate) fn quoted(word: &(impl AsRef<OsStr> + ?Sized)) -> String {
    let text = word.as_ref().to_string_lossy();
    let plain = |c: char| c.is_ascii_alphanumeric() || "/._-+:@%,".contains(c);
    if text.chars().all(plain) { text.into_owned() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}

/// Arguments as they can be pasted into one.
pub(crate) fn command_line(arguments: &[impl AsRef<OsStr>]) -> String {
    arguments.iter().map(quoted).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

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
