//! The types of parameters.

use crate::error::{AbiError, quoted};
use crate::scalar::Scalar;
use std::collections::BTreeSet;
use std::fmt;

/// The maximum nesting of tuples and arrays in a type.
pub(super) const TYPE_DEPTH_MAX: usize = 16;
/// The maximum length of a name in an ABI, in bytes.
const NAME_BYTES_MAX: usize = 256;

/// The type of a parameter. It is displayed in the canonical form that signatures use.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Type {
    /// An integer, an address, a Boolean or a fixed number of bytes.
    Scalar(Scalar),
    /// An external function, which is encoded as `bytes24`.
    Function,
    /// Any number of bytes.
    Bytes,
    /// UTF-8 text.
    String,
    /// An array, with its length if that is fixed.
    Array(Box<Self>, Option<usize>),
    /// A tuple or struct.
    Tuple(Vec<Param>),
}

/// A parameter of a function, event or error, or a field of a tuple.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Param {
    /// The parameter's name, which can be empty.
    pub name: String,
    /// The parameter's type.
    pub kind: Type,
    /// Whether an event stores the parameter in a topic.
    pub indexed: bool,
}

pub(super) fn too_deep() -> AbiError {
    AbiError::new(format!("a type has more than {TYPE_DEPTH_MAX} levels of arrays and tuples"))
}

pub(super) const fn is_name_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '_' | '$')
}

/// Accepts only the characters of Solidity's identifiers, so that a name cannot imitate the text around it.
pub(super) fn checked_name(name: &str) -> Result<String, AbiError> {
    if name.len() > NAME_BYTES_MAX || !name.chars().all(is_name_character) {
        return Err(AbiError::new(format!(
            "the name {} must have at most {NAME_BYTES_MAX} letters, digits, _ or $",
            quoted(name)
        )));
    }
    Ok(name.to_owned())
}

/// Checks whether the parameters can be the keys of a JSON object.
pub(super) fn are_distinct<'a>(mut names: impl Iterator<Item = &'a str>) -> bool {
    let mut seen = BTreeSet::new();
    names.all(|name| !name.is_empty() && seen.insert(name))
}

/// Returns the canonical types of parameters, such as `(address,uint256)`.
pub(super) fn canonical(params: &[Param]) -> String {
    format!("({})", params.iter().map(|param| param.kind.to_string()).collect::<Vec<_>>().join(","))
}

impl Type {
    /// Returns the type with a name, such as `bytes`.
    pub(super) fn named(name: &str) -> Result<Self, AbiError> {
        match name {
            "bytes" => Ok(Self::Bytes),
            "string" => Ok(Self::String),
            "function" => Ok(Self::Function),
            _ => Scalar::named(name)
                .map(Self::Scalar)
                .ok_or_else(|| AbiError::new(format!("{} is not an ABI type", quoted(name)))),
        }
    }

    /// Returns a tuple. An empty one is rejected, as in Solidity, because any number of them would fit into no data.
    pub(super) fn tuple(fields: Vec<Param>) -> Result<Self, AbiError> {
        if fields.is_empty() { Err(AbiError::new("a tuple has no fields")) } else { Ok(Self::Tuple(fields)) }
    }

    /// Applies array suffixes such as `[2][]`.
    pub(super) fn with_suffixes(mut self, suffixes: &str) -> Result<Self, AbiError> {
        let malformed = || AbiError::new(format!("{} is not a valid array size", quoted(suffixes)));
        let mut rest = suffixes;
        let mut depth = self.depth();
        while !rest.is_empty() && depth <= TYPE_DEPTH_MAX {
            let (digits, after) =
                rest.strip_prefix('[').and_then(|rest| rest.split_once(']')).ok_or_else(malformed)?;
            let length = digits.parse().ok().filter(|length| *length > 0);
            if length.is_none() && !digits.is_empty() {
                return Err(malformed());
            }
            (self, rest, depth) = (Self::Array(Box::new(self), length), after, depth + 1);
        }
        if depth > TYPE_DEPTH_MAX { Err(too_deep()) } else { Ok(self) }
    }

    fn depth(&self) -> usize {
        match self {
            Self::Array(element, _) => 1 + element.depth(),
            Self::Tuple(fields) => {
                1 + fields.iter().map(|field| field.kind.depth()).max().unwrap_or_default()
            }
            _ => 0,
        }
    }

    /// Returns the type that is encoded in the same single word, if any.
    pub(super) const fn scalar(&self) -> Option<Scalar> {
        match self {
            Self::Scalar(scalar) => Some(*scalar),
            Self::Function => Some(Scalar::Bytes(24)),
            _ => None,
        }
    }

    /// Checks whether a value is encoded behind an offset.
    pub(super) fn is_dynamic(&self) -> bool {
        match self {
            Self::Scalar(_) | Self::Function => false,
            Self::Bytes | Self::String | Self::Array(_, None) => true,
            Self::Array(element, _) => element.is_dynamic(),
            Self::Tuple(fields) => fields.iter().any(|field| field.kind.is_dynamic()),
        }
    }
}

impl fmt::Display for Type {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scalar(scalar) => scalar.fmt(f),
            Self::Function => f.write_str("function"),
            Self::Bytes => f.write_str("bytes"),
            Self::String => f.write_str("string"),
            Self::Array(element, None) => write!(f, "{element}[]"),
            Self::Array(element, Some(length)) => write!(f, "{element}[{length}]"),
            Self::Tuple(fields) => f.write_str(&canonical(fields)),
        }
    }
}
