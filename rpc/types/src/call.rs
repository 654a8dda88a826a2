//! The [`Call`] trait, which describes an API method, and the types that several methods share.

use quorate_types::Height;
use quorate_types::proof::{Proof, ProofError};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;
use std::str::FromStr;

/// A request for one API method. It serialises to a JSON object with the method's named parameters.
pub trait Call: Serialize + DeserializeOwned {
    /// The JSON-RPC name of the method.
    const METHOD: &'static str;
    /// The type of the method's response.
    type Answer: Serialize + DeserializeOwned;

    /// Parses the JSON text of the method's response.
    ///
    /// # Errors
    /// Fails if the text is not a response of this method.
    fn decode_answer(json: &[u8]) -> serde_json::Result<Self::Answer> {
        serde_json::from_slice(json)
    }
}

/// Defines the request struct of an API method and implements [`Call`] for it. The struct rejects unknown fields.
///
/// A field that ends with `= None` or `= false` is optional. It has that value if the JSON lacks it, and is left out of the
/// JSON while it has that value.
macro_rules! call {
    ($(#[$doc:meta])* $name:ident = $method:literal -> $answer:ty {
        $($(#[$field_doc:meta])* $field:ident: $kind:ty $(= $default:tt)?,)*
    }) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[serde(deny_unknown_fields)]
        pub struct $name {$(
            $(#[$field_doc])*
            // The `cfg_attr` has no effect. It is there because a macro's optional part must mention one of its variables.
            $(#[cfg_attr(false, unused($default))] #[serde(default, skip_serializing_if = "crate::call::is_default")])?
            pub $field: $kind,
        )*}

        $($(const _: () = assert!(matches!(stringify!($default).as_bytes(), b"None" | b"false"));)?)*

        impl $crate::call::Call for $name {
            const METHOD: &'static str = $method;
            type Answer = $answer;

            // Each calling crate would compile its own copy of the default implementation.
            fn decode_answer(json: &[u8]) -> serde_json::Result<$answer> {
                serde_json::from_slice(json)
            }
        }
    };
}
pub(crate) use call;

/// Implements `JsonSchema`, with the given schema, for a type whose JSON form is not derived.
macro_rules! custom_schema {
    ($name:ident, { $($schema:tt)* }) => {
        #[cfg(feature = "schema")]
        impl schemars::JsonSchema for $name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
                schemars::json_schema!({ $($schema)* })
            }
        }
    };
}
pub(crate) use custom_schema;

/// A selector for a block, which is either a specific height or the latest block.
///
/// In JSON, it is a number or the string `"latest"`. A number in a string is accepted too, and `null` means the latest
/// block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum At {
    /// The latest committed block.
    #[default]
    Latest,
    /// The block at the given height.
    Height(Height),
}

impl At {
    /// Returns the selected height, or `None` for [`Self::Latest`].
    #[must_use]
    pub const fn height(self) -> Option<Height> {
        match self {
            Self::Latest => None,
            Self::Height(height) => Some(height),
        }
    }

    /// Checks that a proof is for the selected height. Any height matches [`Self::Latest`].
    #[inline(never)]
    pub(crate) fn check(self, proof: &Proof) -> Result<(), ProofError> {
        let found = proof.block.header.height;
        match self.height() {
            Some(height) if height != found => {
                Err(ProofError::Other(format!("height {found}, but the request was for height {height}")))
            }
            _ => Ok(()),
        }
    }
}

impl From<Option<Height>> for At {
    fn from(height: Option<Height>) -> Self {
        height.map_or(Self::Latest, Self::Height)
    }
}

impl FromStr for At {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text == "latest" {
            return Ok(Self::Latest);
        }
        let height = text.parse().map_err(|_| format!("{text:?} is neither a height nor \"latest\""))?;
        Ok(Self::Height(Height(height)))
    }
}

impl Serialize for At {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Latest => serializer.serialize_str("latest"),
            Self::Height(height) => height.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for At {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match <Value as Deserialize>::deserialize(deserializer)? {
            Value::Null => Ok(Self::Latest),
            Value::String(text) => text.parse().map_err(serde::de::Error::custom),
            value => match value.as_u64() {
                Some(height) => Ok(Self::Height(Height(height))),
                None => {
                    Err(serde::de::Error::custom("the height must be a non-negative integer or \"latest\""))
                }
            },
        }
    }
}

custom_schema!(At, {
    "description": "A block height, or \"latest\" for the latest committed block.",
    "anyOf": [{ "type": "integer", "minimum": 0, "maximum": u64::MAX }, { "const": "latest" }]
});

/// Checks whether a field has its default value, such as `None` or `false`, so that serde can leave it out.
pub(crate) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
