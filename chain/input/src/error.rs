//! The error for invalid content.

use quorate_types::text::shown;
use std::fmt;

/// The number of bytes that a message keeps from each end of a long text, which may quote a whole file.
const QUOTED_BYTES: usize = 300;

/// A problem in the content of a file, displayed as `accounts[2].balance at line 17: cause`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invalid {
    field: String,
    line: Option<usize>,
    cause: String,
}

impl Invalid {
    /// Describes a problem with the file as a whole.
    pub(crate) fn new(cause: impl fmt::Display) -> Self {
        Self { field: String::new(), line: None, cause: printable(&cause.to_string()) }
    }

    pub(crate) fn at_line(self, line: usize) -> Self {
        Self { line: Some(line), ..self }
    }

    /// Puts a field or an index such as `[2]` before the path of the problem.
    pub(crate) fn within(self, parent: &str) -> Self {
        let dot = if self.field.is_empty() || self.field.starts_with('[') { "" } else { "." };
        Self { field: format!("{}{dot}{}", printable(parent), self.field), ..self }
    }
}

/// Shortens a text and escapes its control characters.
fn printable(text: &str) -> String {
    let head = text.floor_char_boundary(QUOTED_BYTES);
    let tail = text.ceil_char_boundary(text.len().saturating_sub(QUOTED_BYTES));
    if head < tail {
        format!("{}…{}", shown(&text[..head]), shown(&text[tail..]))
    } else {
        shown(text).into_owned()
    }
}

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.field.as_str(), self.line) {
            ("", None) => {}
            ("", Some(line)) => write!(f, "line {line}: ")?,
            (field, None) => write!(f, "{field}: ")?,
            (field, Some(line)) => write!(f, "{field} at line {line}: ")?,
        }
        f.write_str(&self.cause)
    }
}

impl std::error::Error for Invalid {}
