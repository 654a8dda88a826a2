//! Decodes ABI-encoded data into JSON values and display text.

use super::types::{Param, Type, are_distinct};
use crate::number::to_usize;
use crate::scalar::Scalar;
use quorate_types::Word;
use quorate_types::text::shown;
use serde::Serialize;
use serde_json::Value;
use std::fmt;

/// The maximum ratio between the size of a decoded value and the size of its data. Without it, offsets that point at
/// the same bytes could make a kilobyte decode to gigabytes.
const INFLATION_MAX: usize = 16;
/// The size in bytes that a decoded value may have however short its encoded data is, which covers long names
/// around little data.
const FREE_BYTES: usize = 4_096;

/// A decoded call, result, log or error. It is displayed like `Transfer(from: 0x…, value: 5)`, which is safe to print.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Decoded {
    /// The name of the function, event or error.
    pub name: String,
    /// The canonical signature of the function, event or error.
    pub signature: String,
    /// The arguments or results, in the order of their declaration.
    pub arguments: Vec<Argument>,
}

/// One decoded argument or result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Argument {
    /// The parameter's name, which can be empty.
    pub name: String,
    /// The parameter's canonical type.
    #[serde(rename = "type")]
    pub kind: String,
    /// The value. Of an indexed string, `bytes`, array or tuple, a log has only the hash.
    pub value: Value,
    /// The value as text that is safe to print. Strings are in quotes.
    #[serde(skip)]
    pub text: String,
    /// The type that [`Self::value`] has, which is `bytes32` for a hash.
    #[serde(skip)]
    pub shape: Type,
}

impl Argument {
    fn new(param: &Param, shape: Type, value: Value) -> Self {
        let prefix = if shape == param.kind { "" } else { "hash " };
        let text = format!("{prefix}{}", text(&shape, &value));
        Self { name: param.name.clone(), kind: param.kind.to_string(), value, text, shape }
    }

    /// Decodes an indexed parameter.
    pub(super) fn from_topic(param: &Param, topic: Word) -> Option<Self> {
        let hash = Scalar::Bytes(32);
        let shape = param.kind.scalar().map_or(Type::Scalar(hash), |_| param.kind.clone());
        Some(Self::new(param, shape, param.kind.scalar().unwrap_or(hash).decode(topic)?))
    }
}

impl Decoded {
    pub(super) fn new(name: &str, signature: String, arguments: Vec<Argument>) -> Self {
        Self { name: name.to_owned(), signature, arguments }
    }

    /// Returns `null` for no argument, the value of a single one, and a tuple of several.
    #[must_use]
    pub fn value(&self) -> Value {
        match &self.arguments[..] {
            [] => Value::Null,
            [only] => only.value.clone(),
            all => tuple(all.iter().map(|argument| (&*argument.name, argument.value.clone())).collect()),
        }
    }
}

impl fmt::Display for Decoded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let arguments: Vec<_> = self.arguments.iter().map(|one| labelled(&one.name, &one.text)).collect();
        write!(f, "{}({})", self.name, arguments.join(", "))
    }
}

fn labelled(name: &str, text: &str) -> String {
    if name.is_empty() { text.to_owned() } else { format!("{name}: {text}") }
}

fn text(kind: &Type, value: &Value) -> String {
    match (kind, value) {
        (Type::Array(element, _), Value::Array(values)) => {
            format!("[{}]", values.iter().map(|value| text(element, value)).collect::<Vec<_>>().join(", "))
        }
        (Type::Tuple(fields), _) => {
            let field = |(at, field): (usize, &Param)| {
                labelled(&field.name, &text(&field.kind, value.get(at).unwrap_or(&value[&field.name])))
            };
            format!("({})", fields.iter().enumerate().map(field).collect::<Vec<_>>().join(", "))
        }
        (Type::Scalar(_) | Type::Function | Type::Bytes, Value::String(text)) => text.clone(),
        _ => shown(&value.to_string()).into_owned(),
    }
}

fn tuple(fields: Vec<(&str, Value)>) -> Value {
    if are_distinct(fields.iter().map(|(name, _)| *name)) {
        fields.into_iter().collect()
    } else {
        fields.into_iter().map(|(_, value)| value).collect()
    }
}

/// Decodes the values of parameters, or returns `None` if the data does not match them. Data after them is ignored, as
/// Solidity does.
pub(super) fn decode<'a>(params: impl Iterator<Item = &'a Param>, data: &[u8]) -> Option<Vec<Argument>> {
    let mut decoder = Decoder { budget: data.len().saturating_mul(INFLATION_MAX).saturating_add(FREE_BYTES) };
    let mut at = 0;
    params
        .map(|param| {
            let value = decoder.part(&param.kind, param.kind.is_dynamic(), data, &mut at)?;
            Some(Argument::new(param, param.kind.clone(), value))
        })
        .collect()
}

struct Decoder {
    /// The number of bytes that the decoded value may still take.
    budget: usize,
}

fn word(data: &[u8], at: &mut usize) -> Option<Word> {
    let word = Word(*data.get(*at..)?.first_chunk()?);
    *at += 32;
    Some(word)
}

impl Decoder {
    fn spend(&mut self, bytes: usize) -> Option<()> {
        self.budget = self.budget.checked_sub(bytes)?;
        Some(())
    }

    /// Decodes the next part of the sequence that starts at `data`, which is what its offsets are relative to.
    fn part(&mut self, kind: &Type, is_dynamic: bool, data: &[u8], at: &mut usize) -> Option<Value> {
        let start = if is_dynamic { to_usize(word(data, at)?)? } else { *at };
        let (value, size) = self.value(kind, data.get(start..)?)?;
        if !is_dynamic {
            *at += size;
        }
        Some(value)
    }

    /// Decodes the value at the start of `data`. Also returns its size, if its type is static.
    fn value(&mut self, kind: &Type, data: &[u8]) -> Option<(Value, usize)> {
        self.spend(32)?;
        let mut at = 0;
        let value = match kind {
            Type::Scalar(_) | Type::Function => kind.scalar()?.decode(word(data, &mut at)?)?,
            Type::Bytes | Type::String => {
                let length = to_usize(word(data, &mut at)?)?;
                let bytes = data.get(32..)?.get(..length)?;
                self.spend(length)?;
                match kind {
                    Type::String => String::from_utf8_lossy(bytes).into(),
                    _ => hex::encode_prefixed(bytes).into(),
                }
            }
            Type::Array(element, fixed) => {
                let (length, data) = match fixed {
                    Some(length) => (*length, data),
                    None => (to_usize(word(data, &mut 0)?)?, data.get(32..)?),
                };
                let is_dynamic = element.is_dynamic();
                // Checking a type takes time in proportion to its size, even if the array is empty.
                self.spend(width(element))?;
                (0..length)
                    .map(|_| self.part(element, is_dynamic, data, &mut at))
                    .collect::<Option<Value>>()?
            }
            Type::Tuple(fields) => {
                let mut values = Vec::new();
                for field in fields {
                    self.spend(field.name.len())?;
                    values.push((
                        &*field.name,
                        self.part(&field.kind, field.kind.is_dynamic(), data, &mut at)?,
                    ));
                }
                tuple(values)
            }
        };
        Some((value, at))
    }
}

/// Counts the parts of a type (its nested elements and fields) that [`Type::is_dynamic`] visits at most.
fn width(kind: &Type) -> usize {
    match kind {
        Type::Array(element, Some(_)) => 1 + width(element),
        Type::Tuple(fields) => fields.iter().map(|field| width(&field.kind)).sum(),
        _ => 1,
    }
}
