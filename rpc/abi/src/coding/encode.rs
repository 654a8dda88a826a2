//! Encodes arguments that are given as JSON values or as command-line text.

use super::types::{Param, Type, are_distinct};
use crate::error::{AbiError, quoted};
use crate::scalar;
use crate::storage::path::string_end;
use quorate_types::Word;
use serde_json::Value;

/// Encodes one value for each parameter. `what` is the word that error messages use for a value, `argument`
/// or `field`.
pub(super) fn encode(params: &[Param], values: &[Value], what: &str) -> Result<Vec<u8>, AbiError> {
    if params.len() != values.len() {
        let plural = if params.len() == 1 { "" } else { "s" };
        return Err(AbiError::new(format!(
            "expected {} {what}{plural}, but got {}",
            params.len(),
            values.len()
        )));
    }
    let parts = params.iter().zip(values).enumerate().map(|(at, (param, value))| {
        let name = || if param.name.is_empty() { (at + 1).to_string() } else { quoted(&param.name) };
        let bytes = one(&param.kind, value).map_err(|error| error.within(&format!("{what} {}", name())))?;
        Ok((param.kind.is_dynamic(), bytes))
    });
    Ok(join(parts.collect::<Result<_, AbiError>>()?))
}

fn length(number: usize) -> [u8; 32] {
    Word::from(number as u128).0
}

/// Joins ABI-encoded parts, each with a flag that tells whether it is dynamic. Puts the static parts and the
/// offsets of the dynamic parts first, and then the dynamic parts.
fn join(parts: Vec<(bool, Vec<u8>)>) -> Vec<u8> {
    let heads: usize =
        parts.iter().map(|(is_dynamic, bytes)| if *is_dynamic { 32 } else { bytes.len() }).sum();
    let mut head = Vec::new();
    let mut tail = Vec::new();
    for (is_dynamic, bytes) in parts {
        if is_dynamic {
            head.extend(length(heads + tail.len()));
            tail.extend(bytes);
        } else {
            head.extend(bytes);
        }
    }
    [head, tail].concat()
}

fn with_length(bytes: &[u8]) -> Vec<u8> {
    let mut encoded = [&length(bytes.len()), bytes].concat();
    encoded.resize(encoded.len().next_multiple_of(32), 0);
    encoded
}

fn mismatch(kind: &Type, value: &Value) -> AbiError {
    let given = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let form = match kind {
        Type::Array(..) => ". Write an array like [1,2]",
        Type::Tuple(_) => ". Write a tuple like (1,2), or as a JSON object",
        _ => "",
    };
    AbiError::new(format!("{} is not a valid {}{form}", quoted(&given), quoted(&kind.to_string())))
}

/// Encodes one value of any type.
fn one(kind: &Type, value: &Value) -> Result<Vec<u8>, AbiError> {
    match (kind, value) {
        (Type::String, Value::String(text)) => Ok(with_length(text.as_bytes())),
        (Type::Bytes, Value::String(text)) => Ok(with_length(&scalar::bytes(text.trim())?)),
        (Type::Array(..) | Type::Tuple(_), Value::String(text)) => {
            one(kind, &composite(text.trim()).ok_or_else(|| mismatch(kind, value))?)
        }
        (Type::Tuple(fields), Value::Array(values)) => encode(fields, values, "field"),
        (Type::Tuple(fields), Value::Object(named))
            if are_distinct(fields.iter().map(|field| &*field.name)) =>
        {
            if let Some(unknown) = named.keys().find(|name| fields.iter().all(|field| field.name != **name)) {
                return Err(AbiError::new(format!("the tuple has no field {}", quoted(unknown))));
            }
            let value = |field: &Param| {
                let missing = || AbiError::new(format!("the field {} is missing", quoted(&field.name)));
                named.get(&field.name).cloned().ok_or_else(missing)
            };
            encode(fields, &fields.iter().map(value).collect::<Result<Vec<_>, _>>()?, "field")
        }
        (Type::Array(element, fixed), Value::Array(values)) => array(element, *fixed, values),
        (_, Value::Number(number)) if number.is_f64() => Err(AbiError::new(format!(
            "the JSON number {number} is not an integer of at most 64 bits. Write it as a string"
        ))),
        (_, Value::String(_) | Value::Number(_) | Value::Bool(_)) => {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            Ok(kind.scalar().ok_or_else(|| mismatch(kind, value))?.parse(&text)?.0.to_vec())
        }
        _ => Err(mismatch(kind, value)),
    }
}

fn array(element: &Type, fixed: Option<usize>, values: &[Value]) -> Result<Vec<u8>, AbiError> {
    if let Some(fixed) = fixed.filter(|fixed| *fixed != values.len()) {
        return Err(AbiError::new(format!("expected {fixed} elements, but got {}", values.len())));
    }
    let is_dynamic = element.is_dynamic();
    let parts = values.iter().enumerate().map(|(at, value)| {
        Ok((is_dynamic, one(element, value).map_err(|error| error.within(&format!("element {at}")))?))
    });
    let elements = join(parts.collect::<Result<_, AbiError>>()?);
    Ok(if fixed.is_some() { elements } else { [&length(values.len())[..], &elements].concat() })
}

/// Splits the text of an array or a tuple into the texts of its parts, or parses a JSON object.
fn composite(text: &str) -> Option<Value> {
    if text.starts_with('{') {
        return serde_json::from_str(text).ok();
    }
    let between = |open: char, close: char| text.strip_prefix(open)?.strip_suffix(close);
    let mut rest = between('[', ']').or_else(|| between('(', ')'))?.trim();
    let mut parts = Vec::new();
    while !rest.is_empty() {
        let (part, after) = rest.split_at(part_end(rest)?);
        parts.push(match part.trim() {
            "" => return None,
            part if part.starts_with('"') => serde_json::from_str(part).ok()?,
            // Single quotes would silently become part of a string.
            part if part.starts_with('\'') => return None,
            part => part.into(),
        });
        rest = after.strip_prefix(',').unwrap_or(after).trim_start();
    }
    Some(Value::Array(parts))
}

/// Finds the first comma outside of brackets and quotes, or else the end.
fn part_end(text: &str) -> Option<usize> {
    let mut at = 0;
    let mut depth = 0_usize;
    while let Some(byte) = text.as_bytes().get(at) {
        match byte {
            b',' if depth == 0 => break,
            b'"' => at += string_end(&text[at..])? - 1,
            b'[' | b'(' | b'{' => depth += 1,
            b']' | b')' | b'}' => depth = depth.checked_sub(1)?,
            _ => {}
        }
        at += 1;
    }
    (depth == 0).then_some(at)
}
