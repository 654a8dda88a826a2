//! Reads the type descriptions of solc's storage layout. Each is checked when a path reaches it.

use crate::error::{AbiError, quoted};
use crate::number;
use crate::scalar::Scalar;
use quorate_types::Word;
use serde_json::Value;

/// The place of a value in storage.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place<'a> {
    /// The identifier of the value's type, such as `t_uint256`.
    pub(super) kind: &'a str,
    pub(super) slot: Word,
    /// The number of bytes between the value and the low end of its slot.
    pub(super) offset: u8,
}

/// The storage encoding of a Solidity type.
pub(super) enum Shape<'a> {
    Scalar(Scalar),
    /// A user-defined value type or a function, of which the layout gives only the size.
    Opaque(u8),
    Bytes {
        is_text: bool,
    },
    Struct(&'a [Value]),
    /// An array, with its length if that is fixed.
    Array {
        element: &'a str,
        length: Option<u128>,
    },
    Mapping {
        key: &'a str,
        value: &'a str,
    },
    /// A per-holder table of a native asset's ERC-20 view. An entry's slot is the sum of the table's slot and
    /// the holder's address.
    ByHolder {
        value: &'a str,
    },
    /// The symbol in a native asset's ERC-20 view, which has its length in the last byte.
    Symbol,
}

pub(super) fn malformed(kind: &str) -> AbiError {
    AbiError::new(format!("the layout's description of {} is missing or malformed", quoted(kind)))
}

/// Reads a number, which solc writes as a string or as an integer.
pub(super) fn word(json: &Value) -> Option<Word> {
    json.as_u64().map(|number| Word::from(u128::from(number))).or_else(|| number::parse(json.as_str()?))
}

/// Returns the size of a type in bytes. Larger types than 2⁶⁴ bytes are not supported as array elements.
pub(super) fn size(types: &Value, kind: &str) -> Option<u64> {
    u64::try_from(word(&types[kind]["numberOfBytes"])?.to_u128()?).ok().filter(|size| *size > 0)
}

pub(super) fn shape<'a>(types: &'a Value, kind: &str) -> Result<Shape<'a>, AbiError> {
    let json = &types[kind];
    let shape = || {
        Some(match json["encoding"].as_str()? {
            "mapping" => Shape::Mapping { key: json["key"].as_str()?, value: json["value"].as_str()? },
            "dynamic_array" => Shape::Array { element: json["base"].as_str()?, length: None },
            "bytes" => Shape::Bytes { is_text: kind.starts_with("t_string") },
            "quorate_by_holder" => Shape::ByHolder { value: json["value"].as_str()? },
            "quorate_symbol" => Shape::Symbol,
            "inplace" if kind.starts_with("t_struct") => Shape::Struct(json["members"].as_array()?),
            "inplace" if kind.starts_with("t_array") => {
                // The identifier has the length after the element type, as in `t_array(t_uint8)32_storage`.
                let length = number::parse(kind.rsplit(')').next()?.split('_').next()?)?;
                Shape::Array {
                    element: json["base"].as_str()?,
                    length: Some(length.to_u128().unwrap_or(u128::MAX)),
                }
            }
            "inplace" => value_type(kind, u8::try_from(size(types, kind)?).ok().filter(|size| *size <= 32)?)?,
            _ => return None,
        })
    };
    shape().ok_or_else(|| malformed(kind))
}

fn value_type(kind: &str, size: u8) -> Option<Shape<'static>> {
    let scalar = match kind.strip_prefix("t_")?.split(['(', '_']).next()? {
        "contract" => Scalar::Address,
        "enum" => Scalar::Uint(size),
        "userDefinedValueType" | "function" => return Some(Shape::Opaque(size)),
        name => Scalar::named(name)?,
    };
    (scalar.size() == usize::from(size)).then_some(Shape::Scalar(scalar))
}

/// Returns the place of a state variable or of a struct's member, whose slot is relative to `base`.
pub(super) fn member(json: &Value, base: Word) -> Result<Place<'_>, AbiError> {
    let place = || {
        let offset = u8::try_from(word(&json["offset"])?.to_u128()?).ok().filter(|offset| *offset < 32)?;
        Some(Place { kind: json["type"].as_str()?, slot: number::add(base, word(&json["slot"])?), offset })
    };
    place().ok_or_else(|| malformed(label(json)))
}

pub(super) fn label(json: &Value) -> &str {
    json["label"].as_str().unwrap_or_default()
}

/// Returns the place of an element of the array whose elements start at `first`.
pub(super) fn element<'a>(
    types: &Value,
    kind: &'a str,
    first: Word,
    index: u64,
) -> Result<Place<'a>, AbiError> {
    let size = size(types, kind).ok_or_else(|| malformed(kind))?;
    // Elements of up to 32 bytes are packed into slots, and larger ones take whole slots.
    let (slots, offset) = match 32 / size {
        0 => (u128::from(index) * u128::from(size.div_ceil(32)), 0),
        per_slot => (u128::from(index / per_slot), (index % per_slot * size).to_le_bytes()[0]),
    };
    Ok(Place { kind, slot: number::add(first, Word::from(slots)), offset })
}
