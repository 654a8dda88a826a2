//! Parses the path of a variable, such as `deals[3].amount` or `names["a b"]`.

use crate::error::{AbiError, quoted};

/// The maximum length of a variable's path, in bytes.
pub const PATH_BYTES_MAX: usize = 1_024;

/// A step from a value to a part of it.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Selector<'a> {
    /// A struct member, written `.name`.
    Member(&'a str),
    /// An array index or mapping key, written `[key]`. The value has no quotes.
    Key(String),
}

#[derive(Debug)]
pub(super) struct Path<'a> {
    pub(super) variable: &'a str,
    /// The slot after `@`, which distinguishes variables of the same name.
    pub(super) slot: Option<&'a str>,
    pub(super) selectors: Vec<Selector<'a>>,
}

pub(super) fn parse(text: &str) -> Result<Path<'_>, AbiError> {
    if text.len() > PATH_BYTES_MAX {
        return Err(AbiError::new(format!("the variable's path is longer than {PATH_BYTES_MAX} bytes")));
    }
    let mut rest = text.trim();
    path(&mut rest).ok_or_else(|| {
        let place = if rest.is_empty() { "its end".to_owned() } else { quoted(rest) };
        AbiError::new(format!(
            "the path {} is malformed at {place}. Write it like owner, balances[0x…] or deals[3].amount",
            quoted(text)
        ))
    })
}

fn path<'a>(rest: &mut &'a str) -> Option<Path<'a>> {
    let variable = name(rest)?;
    let slot = if skip(rest, '@') { Some(name(rest)?) } else { None };
    let mut selectors = Vec::new();
    while !rest.is_empty() {
        selectors.push(if skip(rest, '.') {
            Selector::Member(name(rest)?)
        } else {
            Selector::Key(key(rest)?)
        });
    }
    Some(Path { variable, slot, selectors })
}

fn skip(rest: &mut &str, mark: char) -> bool {
    rest.strip_prefix(mark).map(|after| *rest = after.trim_start()).is_some()
}

fn name<'a>(rest: &mut &'a str) -> Option<&'a str> {
    let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '$').unwrap_or(rest.len());
    let (name, after) = rest.split_at(end);
    *rest = after.trim_start();
    (!name.is_empty()).then_some(name)
}

fn key(rest: &mut &str) -> Option<String> {
    skip(rest, '[').then_some(())?;
    let (key, end) = if rest.starts_with('"') {
        let end = string_end(rest)?;
        (serde_json::from_str::<serde_json::Value>(&rest[..end]).ok()?.as_str()?.to_owned(), end)
    } else if let Some(inner) = rest.strip_prefix('\'') {
        let key = &inner[..inner.find('\'')?];
        // Solidity would read a backslash as an escape, which only double quotes support here.
        (!key.contains('\\')).then(|| (key.to_owned(), key.len() + 2))?
    } else {
        let end = rest.find(['[', ']', '"', '\'', '“', '”', '‘', '’'])?;
        (end > 0).then(|| (rest[..end].trim_end().to_owned(), end))?
    };
    *rest = rest[end..].trim_start();
    skip(rest, ']').then_some(key)
}

/// Returns the length of the JSON string at the start of a text, including its quotes.
pub(crate) fn string_end(text: &str) -> Option<usize> {
    let mut is_escaped = false;
    let closing = text.bytes().skip(1).position(|byte| {
        let is_closing = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_closing
    });
    Some(closing? + 2)
}
