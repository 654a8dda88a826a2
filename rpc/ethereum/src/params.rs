//! Positional parameters, and the forms in which a request names a block.

use crate::encoding::Quantity;
use crate::error::{Error, Result};
use quorate_types::Word;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use serde_json::value::RawValue;

/// The length at which an error message that quotes a parameter is cut off, in characters.
const QUOTED_CHARS: usize = 200;

/// The parameters of one request.
pub(crate) struct Params<'a>(Vec<&'a RawValue>);

impl<'a> Params<'a> {
    /// Splits a list of at most `count` parameters.
    pub(crate) fn parse(text: &'a str, count: usize) -> Result<Self> {
        // The server passes `{}` for a request without parameters.
        if text == "{}" {
            return Ok(Self(Vec::new()));
        }
        let list: Vec<_> = serde_json::from_str(text)
            .map_err(|_| Error::invalid_params("non-array args: send the parameters as a JSON array"))?;
        if list.len() > count {
            return Err(Error::invalid_params(format!("too many arguments, want at most {count}")));
        }
        Ok(Self(list))
    }

    /// Returns a parameter, or `None` if it is missing or `null`.
    pub(crate) fn optional<T: DeserializeOwned>(&self, index: usize) -> Result<Option<T>> {
        let Some(raw) = self.0.get(index) else { return Ok(None) };
        serde_json::from_str(raw.get()).map_err(|error| {
            let text = error.to_string();
            let cause = text.rsplit_once(" at line ").map_or(&*text, |(cause, _)| cause);
            let cause: String = cause.chars().take(QUOTED_CHARS).collect();
            Error::invalid_params(format!("invalid argument {index}: {cause}"))
        })
    }

    pub(crate) fn or_default<T: DeserializeOwned + Default>(&self, index: usize) -> Result<T> {
        Ok(self.optional(index)?.unwrap_or_default())
    }

    pub(crate) fn required<T: DeserializeOwned>(&self, index: usize) -> Result<T> {
        let missing = || Error::invalid_params(format!("missing value for required argument {index}"));
        self.optional(index)?.ok_or_else(missing)
    }
}

/// A block as a request names it: by tag, number or hash, or with an object of EIP-1898.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum BlockId {
    /// The latest block, for the tags `latest`, `safe` and `finalized`. Every committed block is final.
    #[default]
    Latest,
    /// The tag `pending`. It means the latest block, except for nonces and for the environment of a call.
    Pending,
    Earliest,
    Number(u64),
    Hash(Word),
}

impl BlockId {
    pub(crate) const fn is_tip(self) -> bool {
        matches!(self, Self::Latest | Self::Pending)
    }

    fn from_scalar(value: &Value) -> serde_json::Result<Self> {
        Ok(match value.as_str() {
            Some("latest" | "safe" | "finalized") => Self::Latest,
            Some("pending") => Self::Pending,
            Some("earliest") => Self::Earliest,
            // A hash is `0x` and 64 digits.
            Some(hash) if hash.len() == 66 => Self::Hash(Word::deserialize(value)?),
            _ => Self::Number(Quantity::deserialize(value)?.0),
        })
    }
}

impl<'de> Deserialize<'de> for BlockId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(deserializer)?;
        let field = |name| value.get(name).filter(|field| !field.is_null());
        match (field("blockNumber"), field("blockHash")) {
            (Some(_), Some(_)) => {
                return Err(D::Error::custom(
                    "cannot specify both BlockHash and BlockNumber, choose one or the other",
                ));
            }
            (None, Some(hash)) => Word::deserialize(hash).map(Self::Hash),
            (number, None) => Self::from_scalar(number.unwrap_or(&value)),
        }
        .map_err(|error| D::Error::custom(format!("expected a block number, hash or tag: {error}")))
    }
}
