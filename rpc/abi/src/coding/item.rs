//! The functions, events and errors of an ABI.

use super::decode::{Decoded, decode};
use super::types::{Param, Type, canonical, checked_name};
use crate::error::AbiError;
use quorate_types::Word;
use std::fmt;

/// The kind of an [`Item`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ItemKind {
    /// A function.
    Function,
    /// The constructor.
    Constructor,
    /// An event.
    Event,
    /// A custom error.
    Error,
    /// The function that runs if no other one matches.
    Fallback,
    /// The function that runs for a payment without call data.
    Receive,
}

impl ItemKind {
    /// Returns the kind's keyword in Solidity.
    #[must_use]
    pub const fn keyword(self) -> &'static str {
        match self {
            Self::Function => "function",
            Self::Constructor => "constructor",
            Self::Event => "event",
            Self::Error => "error",
            Self::Fallback => "fallback",
            Self::Receive => "receive",
        }
    }

    pub(super) fn named(keyword: &str) -> Option<Self> {
        let all =
            [Self::Function, Self::Constructor, Self::Event, Self::Error, Self::Fallback, Self::Receive];
        all.into_iter().find(|kind| kind.keyword() == keyword)
    }

    pub(super) const fn has_name(self) -> bool {
        matches!(self, Self::Function | Self::Event | Self::Error)
    }
}

/// One declaration in an ABI. It is displayed as a human-readable signature.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The kind of declaration.
    pub kind: ItemKind,
    /// The name of a function, event or error. It is empty for the other kinds.
    pub name: String,
    /// The parameters.
    pub inputs: Vec<Param>,
    /// The results of a function.
    pub outputs: Vec<Param>,
    /// `pure`, `view`, `nonpayable` or `payable`. It is empty if the ABI does not say.
    pub mutability: String,
    /// Whether an event omits its signature from the topics.
    pub anonymous: bool,
    hash: Word,
}

impl Item {
    pub(super) fn new(kind: ItemKind, name: &str, inputs: Vec<Param>) -> Result<Self, AbiError> {
        if kind.has_name() && name.is_empty() {
            return Err(AbiError::new(format!("the {} has no name", kind.keyword())));
        }
        let name = if kind.has_name() { checked_name(name)? } else { String::new() };
        let hash = Word::keccak(format!("{name}{}", canonical(&inputs)).as_bytes());
        Ok(Self {
            kind,
            name,
            inputs,
            outputs: Vec::new(),
            mutability: String::new(),
            anonymous: false,
            hash,
        })
    }

    /// Returns the canonical signature, such as `transfer(address,uint256)`.
    #[must_use]
    pub fn signature(&self) -> String {
        let name = if self.kind.has_name() { &self.name } else { self.kind.keyword() };
        format!("{name}{}", canonical(&self.inputs))
    }

    /// Returns the four bytes that identify a function or an error.
    #[must_use]
    pub fn selector(&self) -> [u8; 4] {
        std::array::from_fn(|at| self.hash.0[at])
    }

    /// Returns the first topic of an event's logs.
    #[must_use]
    pub const fn topic(&self) -> Word {
        self.hash
    }

    /// Checks whether a function is declared `view` or `pure`.
    #[must_use]
    pub fn is_read_only(&self) -> bool {
        matches!(self.mutability.as_str(), "view" | "pure")
    }

    /// Checks whether a function or constructor is declared `payable`.
    #[must_use]
    pub fn is_payable(&self) -> bool {
        self.mutability == "payable"
    }

    /// Checks whether a function or constructor is declared to revert if it is sent value. A bare signature declares
    /// nothing.
    #[must_use]
    pub fn refuses_value(&self) -> bool {
        !self.is_payable() && !self.mutability.is_empty()
    }

    /// Decodes the data that this function returned.
    ///
    /// # Errors
    /// Fails if the data does not match the function's results.
    pub fn decode_result(&self, data: &[u8]) -> Result<Decoded, AbiError> {
        let arguments = decode(self.outputs.iter(), data).ok_or_else(|| {
            AbiError::new(format!(
                "{} returned {} bytes that are not a valid {}. Check that the ABI is this contract's",
                self.signature(),
                data.len(),
                canonical(&self.outputs)
            ))
        })?;
        Ok(Decoded::new(&self.name, self.signature(), arguments))
    }
}

fn declared_type(kind: &Type) -> String {
    match kind {
        Type::Tuple(fields) => declared(fields),
        Type::Array(element, None) => format!("{}[]", declared_type(element)),
        Type::Array(element, Some(length)) => format!("{}[{length}]", declared_type(element)),
        _ => kind.to_string(),
    }
}

fn declared(params: &[Param]) -> String {
    let one = |param: &Param| {
        let indexed = if param.indexed { " indexed" } else { "" };
        format!("{}{indexed} {}", declared_type(&param.kind), param.name).trim_end().to_owned()
    };
    format!("({})", params.iter().map(one).collect::<Vec<_>>().join(", "))
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let space = if self.kind.has_name() { " " } else { "" };
        write!(f, "{}{space}{}{}", self.kind.keyword(), self.name, declared(&self.inputs))?;
        if self.is_read_only() || self.is_payable() {
            write!(f, " {}", self.mutability)?;
        }
        if self.anonymous {
            f.write_str(" anonymous")?;
        }
        if self.outputs.is_empty() { Ok(()) } else { write!(f, " returns {}", declared(&self.outputs)) }
    }
}
