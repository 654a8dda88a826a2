//! Strict JSON.
//!
//! Serde alone keeps the last of two equal keys in a map, fills a struct from a list by position, and ignores
//! unknown fields. `parse` and `parse_list` reject all of that at any depth, except for an unknown field
//! whose value is `null`. All functions here reject duplicate keys, and check the limits before they build
//! any value.

mod blame;
#[cfg(test)]
mod tests;
mod walk;

use crate::{FileKind, Invalid};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use walk::{Segment, Shape, walk};

const NOT_AN_OBJECT: &str = "expected an object with named fields, as in {\"name\": …}";
const NOT_A_LIST: &str = "expected a list, as in [{…}, {…}]";

/// Checks that a text is JSON within the limits of `kind` and has no duplicate keys. Returns the number of values.
///
/// # Errors
/// Returns the first violation.
pub fn check(text: &str, kind: FileKind) -> Result<usize, Invalid> {
    check_with_root(text, kind, None)
}

fn check_with_root(text: &str, kind: FileKind, root: Option<Shape>) -> Result<usize, Invalid> {
    // A file in UTF-16 grows by at most half when it is decoded.
    if text.len() > kind.bytes_max() + kind.bytes_max() / 2 {
        return Err(Invalid::new(kind.too_long()));
    }
    if text.trim_start().is_empty() {
        return Err(Invalid::new(format_args!("the file is empty, but should be {} in JSON", kind.name())));
    }
    let mut values = 0;
    walk(text, &mut |path, shape| {
        values += 1;
        match root {
            _ if values > kind.values_max() => Err(format!(
                "the file has more than the {} values that are allowed for {}",
                kind.values_max(),
                kind.name()
            )),
            Some(root) if path.is_empty() && root != shape => {
                Err(if root == Shape::List { NOT_A_LIST } else { NOT_AN_OBJECT }.to_owned())
            }
            _ => Ok(()),
        }
    })?;
    Ok(values)
}

/// Parses a JSON object. `T` must serialize every field that it reads, because any other field counts as unknown.
///
/// # Errors
/// Fails as [`check`] does, and for a wrong value, an unknown field or a list in place of an object.
pub fn parse<T: DeserializeOwned + Serialize>(text: &str, kind: FileKind) -> Result<T, Invalid> {
    compared(text, deserialize(text, kind, Shape::Object)?, UnknownFields::Reject)
}

/// Parses a JSON list, whose items are read as [`parse`] reads an object.
///
/// # Errors
/// Fails like [`parse`].
pub fn parse_list<T: DeserializeOwned + Serialize>(text: &str, kind: FileKind) -> Result<Vec<T>, Invalid> {
    compared(text, deserialize(text, kind, Shape::List)?, UnknownFields::Reject)
}

/// Parses a JSON object as [`parse`] does, but leaves unknown fields to `T`. Use it for files that a later release may extend.
///
/// # Errors
/// Fails like [`parse`], except for unknown fields.
pub fn parse_extensible<T: DeserializeOwned + Serialize>(text: &str, kind: FileKind) -> Result<T, Invalid> {
    compared(text, deserialize(text, kind, Shape::Object)?, UnknownFields::Ignore)
}

/// Parses a JSON object without serializing it again, so that no copy of a secret is made. `T` must have no nested structs
/// and must deny unknown fields itself.
///
/// # Errors
/// Fails like [`parse`].
pub fn parse_flat<T: DeserializeOwned>(text: &str, kind: FileKind) -> Result<T, Invalid> {
    deserialize(text, kind, Shape::Object)
}

fn deserialize<T: DeserializeOwned>(text: &str, kind: FileKind, root: Shape) -> Result<T, Invalid> {
    let values = check_with_root(text, kind, Some(root))?;
    serde_path_to_error::deserialize(&mut serde_json::Deserializer::from_str(text))
        .map_err(|error| blame::describe::<T>(text, values, &error))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum UnknownFields {
    Reject,
    Ignore,
}

/// Compares a text with the serialized form of what was parsed from it. Unlike a stricter deserializer, this also reaches
/// the contents of tagged enums and flattened structs, which serde buffers.
fn compared<T: Serialize>(text: &str, parsed: T, unknown: UnknownFields) -> Result<T, Invalid> {
    let understood = serde_json::to_value(&parsed).map_err(Invalid::new)?;
    let find = |path: &[Segment]| {
        path.iter().try_fold(&understood, |value, segment| match segment {
            Segment::Field(name) => value.get(name),
            Segment::Index(index) => value.get(index),
        })
    };
    let is_in_object = |path: &[Segment]| {
        path.split_last().and_then(|(_, parent)| find(parent)).is_some_and(Value::is_object)
    };
    walk(text, &mut |path, shape| match find(path) {
        Some(Value::Object(_)) if shape == Shape::List => Err(format!("{NOT_AN_OBJECT}, but found a list")),
        None if unknown == UnknownFields::Reject && shape != Shape::Null && is_in_object(path) => {
            Err("there is no such field".to_owned())
        }
        _ => Ok(()),
    })?;
    Ok(parsed)
}
