//! Finds the field and the line that caused a deserialization error.
//!
//! Serde buffers an object with a `type` tag, so it reports only that something in the object is wrong. The culprit is the
//! field whose removal changes the error.

use super::walk::{Segment, path_name, walk, without_position};
use crate::Invalid;
use crate::kind::ORDINARY_VALUES_MAX;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// The number of fields that are removed on trial to find the cause of a JSON error. After that, the error
/// names the enclosing object.
const TRIALS: usize = 128;
const MISSING: &str = "missing field";

/// Describes the error of deserializing `text`, which has `values` values, as a `T`.
pub(super) fn describe<T: DeserializeOwned>(
    text: &str,
    values: usize,
    error: &serde_path_to_error::Error<serde_json::Error>,
) -> Invalid {
    let known = error.path().iter().map_while(|segment| match segment {
        serde_path_to_error::Segment::Seq { index } => Some(Segment::Index(*index)),
        serde_path_to_error::Segment::Map { key } => Some(Segment::Field(key.clone())),
        _ => None,
    });
    let mut path: Vec<_> = known.collect();
    let cause = without_position(error.inner());
    if values <= ORDINARY_VALUES_MAX && !cause.contains(MISSING) {
        narrow::<T>(text, &cause, &mut path);
    }
    let cause = in_plain_words(cause);
    let located = walk(text, &mut |at, _| if at == path { Err(cause.clone()) } else { Ok(()) });
    located
        .err()
        .unwrap_or_else(|| Invalid::new(&cause).in_field(&path_name(&path)).at_line(error.inner().line()))
}

/// Replaces the name of a Rust integer type at the end of a message.
fn in_plain_words(cause: String) -> String {
    let (found, greatest) = match cause.rsplit_once("expected ") {
        Some((found, "u8")) => (found, u64::from(u8::MAX)),
        Some((found, "u16")) => (found, u64::from(u16::MAX)),
        Some((found, "u32")) => (found, u64::from(u32::MAX)),
        Some((found, "u64")) => (found, u64::MAX),
        _ => return cause,
    };
    format!("{found}expected a whole number from 0 to {greatest}, without quotes")
}

/// Extends `path` from a tagged object to the innermost field that causes the error.
fn narrow<T: DeserializeOwned>(text: &str, cause: &str, path: &mut Vec<Segment>) -> Option<()> {
    let mut document: Value = serde_json::from_str(text).ok()?;
    let tag = value_at(&mut document, path)?.get("type")?.as_str()?;
    if cause.contains(&format!("unknown variant `{tag}`")) {
        path.push(Segment::Field("type".to_owned()));
        return Some(());
    }
    let error_of = |document: &Value| T::deserialize(document).err().map(|error| error.to_string());
    error_of(&document).filter(|error| error == cause)?;
    let mut trials = 0..TRIALS;
    loop {
        let children: Vec<_> = match value_at(&mut document, path)? {
            Value::Object(fields) => {
                fields.keys().filter(|name| *name != "type").cloned().map(Segment::Field).collect()
            }
            Value::Array(items) => (0..items.len()).map(Segment::Index).collect(),
            _ => return Some(()),
        };
        let suspects = children.into_iter().zip(&mut trials).filter_map(|(child, _)| {
            let mut without = document.clone();
            match (value_at(&mut without, path), &child) {
                (Some(Value::Object(fields)), Segment::Field(name)) => {
                    fields.retain(|other, _| other != name)
                }
                (Some(Value::Array(items)), Segment::Index(index)) => drop(items.remove(*index)),
                _ => {}
            }
            let error = error_of(&without).unwrap_or_default();
            (error != cause).then(|| (child, error.contains(MISSING)))
        });
        // Removing any required field hides an error that is found later, such as an unknown field.
        let (culprit, _) = suspects.min_by_key(|(_, is_required)| *is_required)?;
        path.push(culprit);
    }
}

fn value_at<'a>(document: &'a mut Value, path: &[Segment]) -> Option<&'a mut Value> {
    path.iter().try_fold(document, |value, segment| match segment {
        Segment::Field(name) => value.get_mut(name),
        Segment::Index(index) => value.get_mut(index),
    })
}
