//! The error type of this crate.

use quorate_types::text::shown;

/// The number of characters of the user's input that a message repeats.
const QUOTED_CHARS: usize = 80;

/// The reason why an ABI, a layout, an argument or contract data was rejected. Its text is safe to print.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct AbiError(String);

impl AbiError {
    #[inline(never)]
    pub(crate) fn new(message: impl AsRef<str>) -> Self {
        Self(shown(message.as_ref()).into_owned())
    }

    /// Names the place of the error, such as an argument.
    pub(crate) fn within(self, place: &str) -> Self {
        Self::new(format!("{place}: {self}"))
    }
}

/// Returns the start of a text in quotes, for an error message.
pub(crate) fn quoted(text: &str) -> String {
    let start: String = text.chars().take(QUOTED_CHARS).collect();
    format!("`{start}{}`", if start.len() < text.len() { "…" } else { "" })
}

/// Joins the first 20 names, for an error message.
pub(crate) fn listed(names: &[String]) -> String {
    let first: Vec<String> = names.iter().take(20).map(|name| quoted(name)).collect();
    match names.len() - first.len() {
        _ if names.is_empty() => "none".to_owned(),
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}
