//! Rewrites the errors of `serde_json` for people who edit JSON by hand.

use crate::Invalid;
use serde_json::Error;
use serde_json::error::Category;

/// Describes an error in `text`. `path` is the field as `serde_path_to_error` displays it.
pub(super) fn describe(text: &str, path: &str, error: &Error) -> Invalid {
    // The path of the root is `.`, and that of an unreadable key ends with `?`.
    let field = path.trim_end_matches(['.', '?']);
    let message = error.to_string();
    let position = format!(" at line {} column {}", error.line(), error.column());
    let message = message.strip_suffix(&position).unwrap_or(&message);
    let invalid = Invalid::new(match error.classify() {
        Category::Data => without_rust_type(message),
        Category::Eof => "the JSON ends too early. Check that the file is complete".to_owned(),
        Category::Syntax | Category::Io => {
            let cause = common_mistake(text, error).unwrap_or(message);
            format!("invalid JSON at column {}: {cause}", error.column())
        }
    });
    // The parser finds an item of a list invalid only when it has reached the line of the next item.
    let has_line = error.line() > 0 && !(error.is_data() && field.ends_with(']'));
    if has_line { invalid.within(field).at_line(error.line()) } else { invalid.within(field) }
}

/// Replaces the name of a Rust integer type at the end of a message.
fn without_rust_type(message: &str) -> String {
    let (found, greatest) = match message.rsplit_once("expected ") {
        Some((found, "u8")) => (found, u64::from(u8::MAX)),
        Some((found, "u16")) => (found, u64::from(u16::MAX)),
        Some((found, "u32")) => (found, u64::from(u32::MAX)),
        Some((found, "u64")) => (found, u64::MAX),
        _ => return message.to_owned(),
    };
    format!("{found}expected a whole number from 0 to {greatest}, without quotes")
}

/// Names the cause of a syntax error that comes from copying or editing JSON by hand.
fn common_mistake(text: &str, error: &Error) -> Option<&'static str> {
    let line = text.lines().nth(error.line().checked_sub(1)?)?;
    match line[line.floor_char_boundary(error.column().checked_sub(1)?)..].chars().next()? {
        '/' | '#' => Some("JSON has no comments. Remove this one"),
        '`' => Some("this is a Markdown code fence. Remove it"),
        '\'' | '‘' | '’' | '“' | '”' | '„' => Some("JSON needs straight double quotes"),
        '\u{a0}' => Some("this is a no-break space. Replace it with an ordinary space"),
        _ => None,
    }
}
