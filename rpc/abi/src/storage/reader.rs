//! Follows a path through a layout and decodes its value, while recording the slots that this needs.
//!
//! A slot whose value is not known yet reads as zero. One pass therefore finds every slot that the known lengths imply.

use super::path::{Path, Selector};
use super::types::{self, Place, Shape, label, malformed, member};
use crate::error::{AbiError, listed, quoted};
use crate::number;
use crate::scalar::{self, Scalar};
use quorate_types::Word;
use serde_json::{Map, Value};

/// The maximum number of storage slots that one variable's value may need. One proof covers as many.
pub const SLOTS_MAX: usize = 200;
/// The maximum nesting of structs and arrays in one variable's value.
pub const VALUE_DEPTH_MAX: usize = 16;
/// The budget that each part of a decoded value consumes, in addition to the length of its name.
const PART_COST: usize = 32;

pub(super) struct Reader<'a> {
    types: &'a Value,
    known: &'a [(Word, Word)],
    /// The slots that were read, each once.
    pub(super) needed: Vec<Word>,
    /// Bounds the work for a layout whose members overlap. Real members fill a slot with at most 32 values, and each is
    /// allowed four times [`PART_COST`].
    budget: usize,
    /// Whether each single value is replaced by the name of its type.
    shows_types: bool,
}

fn too_large() -> AbiError {
    AbiError::new(format!(
        "the value takes more than {SLOTS_MAX} slots or {VALUE_DEPTH_MAX} levels. Select a part of it, or its .length"
    ))
}

impl<'a> Reader<'a> {
    pub(super) const fn new(types: &'a Value, known: &'a [(Word, Word)]) -> Self {
        Self { types, known, needed: Vec::new(), budget: SLOTS_MAX * 32 * 4 * PART_COST, shows_types: false }
    }

    pub(super) const fn of_types(mut self) -> Self {
        self.shows_types = true;
        self
    }

    fn load(&mut self, slot: Word) -> Result<Option<Word>, AbiError> {
        if !self.needed.contains(&slot) {
            if self.needed.len() == SLOTS_MAX {
                return Err(too_large());
            }
            self.needed.push(slot);
        }
        Ok(self.known.iter().find(|(known, _)| *known == slot).map(|(_, value)| *value))
    }

    fn spend(&mut self, cost: usize) -> Result<(), AbiError> {
        self.budget = self.budget.checked_sub(cost).ok_or_else(too_large)?;
        Ok(())
    }

    /// Returns the place that a path leads to, the name of its type, and its value.
    pub(super) fn read(
        &mut self,
        variables: &'a [Value],
        path: &Path<'_>,
    ) -> Result<(Place<'a>, &'a str, Value), AbiError> {
        let mut place = member(find(variables, path.variable, path.slot, "variable")?, Word::ZERO)?;
        for (at, selector) in path.selectors.iter().enumerate() {
            let shape = types::shape(self.types, place.kind)?;
            if *selector == Selector::Member("length")
                && at + 1 == path.selectors.len()
                && let Some(length) = self.length(place, &shape)?
            {
                let value = if self.shows_types { "uint256".to_owned() } else { length.to_decimal() };
                return Ok((place, "uint256", value.into()));
            }
            place = self.select(place, &shape, selector)?;
        }
        Ok((place, label(&self.types[place.kind]), self.value(place, 0)?))
    }

    /// Returns the length of an array, a string or bytes, and `None` for other types.
    fn length(&mut self, place: Place<'_>, shape: &Shape<'_>) -> Result<Option<Word>, AbiError> {
        Ok(match shape {
            Shape::Array { length: Some(u128::MAX), .. } => return Err(too_large()),
            // A proof must cover at least one slot.
            Shape::Array { length: Some(length), .. } => {
                Some(self.load(place.slot).map(|_| Word::from(*length))?)
            }
            Shape::Array { .. } => Some(self.load(place.slot)?.unwrap_or_default()),
            Shape::Bytes { .. } => Some(Word::from(self.byte_length(place)? as u128)),
            _ => None,
        })
    }

    fn select(
        &mut self,
        place: Place<'a>,
        shape: &Shape<'a>,
        selector: &Selector<'_>,
    ) -> Result<Place<'a>, AbiError> {
        match (shape, selector) {
            (Shape::Struct(members), Selector::Member(name)) => {
                member(find(members, name, None, "member")?, place.slot)
            }
            (Shape::Mapping { key: kind, value }, Selector::Key(key)) => {
                let mut hashed = self.key(kind, key)?;
                hashed.extend(place.slot.0);
                Ok(Place { kind: value, slot: Word::keccak(&hashed), offset: 0 })
            }
            // A per-holder table of a ledger asset's ERC-20 view adds the holder's address to its slot, without hashing.
            (Shape::ByHolder { value }, Selector::Key(key)) => Ok(Place {
                kind: value,
                slot: number::add(place.slot, Scalar::Address.parse(key)?),
                offset: 0,
            }),
            (Shape::Array { element, length }, Selector::Key(key)) => {
                let index = Scalar::Uint(8).parse(key).map_err(|error| error.within("invalid index"))?;
                let (first, length) = match length {
                    Some(length) => (place.slot, Some(Word::from(*length))),
                    None => (Word::keccak(&place.slot.0), self.load(place.slot)?),
                };
                if let Some(length) = length.filter(|length| index >= *length) {
                    return Err(AbiError::new(format!(
                        "the index {} is out of bounds, because the array's length is {}",
                        index.to_decimal(),
                        length.to_decimal()
                    )));
                }
                let index = u64::from_be_bytes(*index.0.last_chunk().unwrap_or(&[0; 8]));
                types::element(self.types, element, first, index)
            }
            (_, selector) => {
                let missing = match selector {
                    Selector::Member(name) => format!("member {}", quoted(name)),
                    Selector::Key(_) => "keys or elements".to_owned(),
                };
                Err(AbiError::new(format!(
                    "the type {} has no {missing}",
                    quoted(label(&self.types[place.kind]))
                )))
            }
        }
    }

    /// Returns the bytes that Solidity hashes for a mapping's key.
    fn key(&self, kind: &str, key: &str) -> Result<Vec<u8>, AbiError> {
        let word = match types::shape(self.types, kind)? {
            Shape::Bytes { is_text: true } => return Ok(key.as_bytes().to_vec()),
            Shape::Bytes { .. } => return scalar::bytes(key),
            Shape::Scalar(scalar) => scalar.parse(key)?,
            // An opaque type is a user-defined value type or a function, of which the layout gives only the size.
            Shape::Opaque(32) if !key.starts_with("0x") => {
                if key.starts_with('-') { Scalar::Int(32) } else { Scalar::Uint(32) }.parse(key)?
            }
            // A guess about the padding could prove an unrelated empty slot.
            Shape::Opaque(_) => Scalar::Bytes(32).parse(key).map_err(|error| {
                error.within(
                    "the layout omits the key's underlying type, so give the key as abi.encode pads it",
                )
            })?,
            _ => return Err(malformed(kind)),
        };
        Ok(word.0.to_vec())
    }

    fn value(&mut self, place: Place<'a>, depth: usize) -> Result<Value, AbiError> {
        self.spend(PART_COST)?;
        if depth > VALUE_DEPTH_MAX {
            return Err(too_large());
        }
        match types::shape(self.types, place.kind)? {
            Shape::Bytes { is_text: true } | Shape::Symbol if self.shows_types => Ok("string".into()),
            Shape::Bytes { .. } if self.shows_types => Ok("bytes".into()),
            Shape::Scalar(scalar) => self.scalar(place, scalar),
            Shape::Opaque(size) => self.scalar(place, Scalar::Bytes(size)),
            Shape::Bytes { is_text: true } => Ok(String::from_utf8_lossy(&self.bytes(place)?).into()),
            Shape::Bytes { .. } => Ok(hex::encode_prefixed(self.bytes(place)?).into()),
            // The symbol in a ledger asset's ERC-20 view has its length in the last byte.
            Shape::Symbol => {
                let word = self.load(place.slot)?.unwrap_or_default().0;
                Ok(String::from_utf8_lossy(&word[..usize::from(word[31].min(31))]).into())
            }
            Shape::Struct(members) => {
                let mut fields = Map::new();
                for json in members {
                    self.spend(label(json).len())?;
                    fields.insert(label(json).to_owned(), self.value(member(json, place.slot)?, depth + 1)?);
                }
                Ok(Value::Object(fields))
            }
            Shape::Array { element, length } => {
                let (first, length) = match length {
                    Some(length) => (place.slot, Some(length)),
                    None => {
                        (Word::keccak(&place.slot.0), self.load(place.slot)?.unwrap_or_default().to_u128())
                    }
                };
                let mut elements = Vec::new();
                for index in 0..length.and_then(|length| u64::try_from(length).ok()).ok_or_else(too_large)? {
                    elements.push(self.value(types::element(self.types, element, first, index)?, depth + 1)?);
                }
                Ok(Value::Array(elements))
            }
            // The keys of a mapping are not stored.
            Shape::Mapping { .. } | Shape::ByHolder { .. } => Ok(Value::Null),
        }
    }

    fn scalar(&mut self, place: Place<'_>, scalar: Scalar) -> Result<Value, AbiError> {
        if self.shows_types {
            return Ok(scalar.to_string().into());
        }
        let word = self.load(place.slot)?.unwrap_or_default();
        let end = 32 - usize::from(place.offset);
        let start = end.checked_sub(scalar.size()).ok_or_else(|| malformed(place.kind))?;
        scalar.decode(scalar.padded(&word.0[start..end])).ok_or_else(|| mismatch(place))
    }

    /// Decodes the length of a string. Its slot holds twice the length, plus one if the bytes are stored elsewhere.
    fn byte_length(&mut self, place: Place<'_>) -> Result<usize, AbiError> {
        let word = self.load(place.slot)?.unwrap_or_default();
        let length = if word.0[31] & 1 == 0 {
            Some(usize::from(word.0[31] / 2)).filter(|length| *length < 32)
        } else {
            number::to_usize(word).map(|twice| twice / 2).filter(|length| *length >= 32)
        };
        length.ok_or_else(|| mismatch(place))
    }

    fn bytes(&mut self, place: Place<'_>) -> Result<Vec<u8>, AbiError> {
        let length = self.byte_length(place)?;
        self.spend(length)?;
        let mut slot = if length < 32 { place.slot } else { Word::keccak(&place.slot.0) };
        let mut bytes = Vec::new();
        while bytes.len() < length {
            bytes.extend(self.load(slot)?.unwrap_or_default().0);
            slot = number::add(slot, Word::from(1));
        }
        bytes.truncate(length);
        Ok(bytes)
    }
}

fn mismatch(place: Place<'_>) -> AbiError {
    AbiError::new(format!(
        "the slot {} holds no valid {}, so the layout is probably not this contract's",
        place.slot,
        quoted(place.kind)
    ))
}

/// Finds the only variable or member with a name.
fn find<'a>(all: &'a [Value], name: &str, slot: Option<&str>, what: &str) -> Result<&'a Value, AbiError> {
    let is_at = |json: &Value| slot.is_none_or(|slot| number::parse(slot) == types::word(&json["slot"]));
    let found: Vec<&Value> = all.iter().filter(|json| label(json) == name && is_at(json)).collect();
    match found[..] {
        [only] => Ok(only),
        [] => Err(AbiError::new(format!(
            "the layout has no {what} {}. It has: {}",
            quoted(name),
            listed(&all.iter().map(|json| label(json).to_owned()).collect::<Vec<_>>())
        ))),
        _ => {
            let at_slot = |json: &&Value| {
                format!("{name}@{}", types::word(&json["slot"]).unwrap_or_default().to_decimal())
            };
            let choices: Vec<String> = found.iter().map(at_slot).collect();
            Err(AbiError::new(format!(
                "several variables have this name, so add the slot: {}",
                listed(&choices)
            )))
        }
    }
}
