//! Strict JSON.
//!
//! `serde_json` parses the text, and `serde_path_to_error` names the field of an error. This module adds the limits of a
//! [`FileKind`], and rejects what serde accepts silently: a duplicate key, a list in place of an object, and an unknown field
//! whose value is not `null`.

mod messages;
#[cfg(test)]
mod tests;
mod unique_keys;

use crate::{FileKind, Invalid};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
pub use unique_keys::UniqueKeys;

/// The maximum number of fields in one JSON object.
const FIELDS_MAX: usize = 4096;
const NOT_AN_OBJECT: &str = "expected an object with named fields, as in {\"name\": …}";
const NOT_A_LIST: &str = "expected a list, as in [{…}, {…}]";

/// Counts the values of a JSON text without allocating memory. A parsed value can take 50 times the memory of its text.
#[must_use]
pub fn count_values(json: &[u8]) -> usize {
    let mut is_quoted = false;
    let mut is_escaped = false;
    let mut values = 1;
    let mut previous = b' ';
    for &byte in json.iter().filter(|byte| !byte.is_ascii_whitespace()) {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_quoted,
            b'"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            b',' | b'[' | b'{' => values += 1,
            // An opening bracket was counted for its first item, which an empty list or object lacks.
            b']' | b'}' if matches!(previous, b'[' | b'{') => values -= 1,
            _ => {}
        }
        previous = byte;
    }
    values
}

/// Parses any JSON value.
///
/// # Errors
/// Fails if the text is not JSON, exceeds a limit of `kind` or has a duplicate key.
pub fn parse_value(text: &str, kind: FileKind) -> Result<Value, Invalid> {
    check_size(text, kind)?;
    let UniqueKeys(value) = deserialize(text)?;
    if has_too_many_fields(&value) {
        return Err(Invalid::new(format_args!("an object has more than {FIELDS_MAX} fields")));
    }
    Ok(value)
}

/// Parses a JSON object. `T` must serialize every field that it reads, because any other field counts as unknown.
///
/// # Errors
/// Fails as [`parse_value`] does, and for a wrong value, an unknown field or a list in place of an object.
pub fn parse<T: DeserializeOwned + Serialize>(text: &str, kind: FileKind) -> Result<T, Invalid> {
    check_start(text, '{')?;
    parse_and_compare(text, kind, UnknownFields::Reject)
}

/// Parses a JSON list, whose items are read as [`parse`] reads an object.
///
/// # Errors
/// Fails like [`parse`].
pub fn parse_list<T: DeserializeOwned + Serialize>(text: &str, kind: FileKind) -> Result<Vec<T>, Invalid> {
    check_start(text, '[')?;
    parse_and_compare(text, kind, UnknownFields::Reject)
}

/// Parses a JSON object as [`parse`] does, but leaves unknown fields to `T`. Use it for files that a later release may extend.
///
/// # Errors
/// Fails like [`parse`], except for unknown fields.
pub fn parse_extensible<T: DeserializeOwned + Serialize>(text: &str, kind: FileKind) -> Result<T, Invalid> {
    check_start(text, '{')?;
    parse_and_compare(text, kind, UnknownFields::Ignore)
}

/// Parses a JSON object without making a copy of its secrets. `T` must consist of structs that deny unknown fields, for which
/// serde also rejects duplicate keys.
///
/// # Errors
/// Fails like [`parse`].
pub fn parse_secret<T: DeserializeOwned>(text: &str, kind: FileKind) -> Result<T, Invalid> {
    check_start(text, '{')?;
    check_size(text, kind)?;
    deserialize(text)
}

fn check_size(text: &str, kind: FileKind) -> Result<(), Invalid> {
    let FileKind { name, values_max, .. } = kind;
    // A file in UTF-16 grows by at most half when it is decoded.
    let cause = if text.len() > kind.bytes_max() + kind.bytes_max() / 2 {
        kind.too_long()
    } else if text.trim_start().is_empty() {
        format!("the file is empty, but should be {name} in JSON")
    } else if count_values(text.as_bytes()) > values_max {
        format!("the file has more than the {values_max} values that are allowed for {name}")
    } else {
        return Ok(());
    };
    Err(Invalid::new(cause))
}

/// Rejects a text that starts with another kind of JSON value. The error of serde would quote that value, which may be a secret.
fn check_start(text: &str, bracket: char) -> Result<(), Invalid> {
    let starts_value = |first: char| first.is_ascii_alphanumeric() || "[{\"-".contains(first);
    if text.trim_start().starts_with(|first| first != bracket && starts_value(first)) {
        return Err(Invalid::new(if bracket == '[' { NOT_A_LIST } else { NOT_AN_OBJECT }));
    }
    Ok(())
}

fn has_too_many_fields(value: &Value) -> bool {
    match value {
        Value::Object(fields) => fields.len() > FIELDS_MAX || fields.values().any(has_too_many_fields),
        Value::Array(items) => items.iter().any(has_too_many_fields),
        _ => false,
    }
}

fn deserialize<T: DeserializeOwned>(text: &str) -> Result<T, Invalid> {
    let mut json = serde_json::Deserializer::from_str(text);
    let parsed = serde_path_to_error::deserialize(&mut json)
        .map_err(|error| messages::describe(text, &error.path().to_string(), error.inner()))?;
    json.end().map_err(|error| messages::describe(text, "", &error))?;
    Ok(parsed)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum UnknownFields {
    Reject,
    Ignore,
}

/// Parses a text, and compares it with the serialized form of the result. Unlike a stricter deserializer, this also reaches
/// the contents of tagged enums and flattened structs, which serde buffers.
fn parse_and_compare<T: DeserializeOwned + Serialize>(
    text: &str,
    kind: FileKind,
    unknown: UnknownFields,
) -> Result<T, Invalid> {
    let written = parse_value(text, kind)?;
    let parsed = deserialize(text)?;
    compare(&written, &serde_json::to_value(&parsed).map_err(Invalid::new)?, unknown)?;
    Ok(parsed)
}

fn compare(written: &Value, parsed: &Value, unknown: UnknownFields) -> Result<(), Invalid> {
    match (written, parsed) {
        (Value::Array(_), Value::Object(_)) => {
            return Err(Invalid::new(format_args!("{NOT_AN_OBJECT}, but found a list")));
        }
        (Value::Array(written), Value::Array(parsed)) => {
            for (index, (written, parsed)) in written.iter().zip(parsed).enumerate() {
                compare(written, parsed, unknown).map_err(|error| error.within(&format!("[{index}]")))?;
            }
        }
        (Value::Object(written), Value::Object(parsed)) => {
            for (name, written) in written {
                match parsed.get(name) {
                    Some(parsed) => compare(written, parsed, unknown).map_err(|error| error.within(name))?,
                    None if unknown == UnknownFields::Ignore || written.is_null() => {}
                    None => return Err(Invalid::new("there is no such field").within(name)),
                }
            }
        }
        _ => {}
    }
    Ok(())
}
