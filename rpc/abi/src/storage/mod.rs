//! Finds a Solidity variable in a contract's storage, from the `storageLayout` that solc writes.
//!
//! Some slots depend on others, such as the bytes of a long string on its length. Call [`Layout::slots`], fetch the
//! slots, and continue with [`Layout::more_slots`] until that returns `None`. [`Layout::read`] then decodes the value.
//!
//! ```
//! use quorate_abi::storage::Layout;
//! use quorate_types::Word;
//!
//! let layout = Layout::asset();
//! let slots = layout.slots("totalSupply", &[])?;
//! let variable = layout.read("totalSupply", &[(slots[0], Word::from(500))])?;
//! assert_eq!(variable.value, "500");
//! # Ok::<(), quorate_abi::AbiError>(())
//! ```

mod asset;
pub(crate) mod path;
mod reader;
mod types;

pub use path::PATH_BYTES_MAX;
pub use reader::{SLOTS_MAX, VALUE_DEPTH_MAX};

use crate::compiler_output::{parse_json, select_contract};
use crate::error::{AbiError, quoted};
use quorate_types::{Address, Word};
use reader::Reader;
use serde_json::Value;

/// The maximum number of storage requests that reading one Solidity variable may take: one for each level of
/// its value, and some more in case it grows.
pub const ROUNDS_MAX: usize = VALUE_DEPTH_MAX + 8;

/// The notice for a layout that the user has supplied. See [`Variable::assumption`].
const GIVEN: &str = "The chain stores only slots. The variable's name and type come from your layout, which is not \
                     checked against the contract's code.";
const BUILT_IN: &str = "The protocol defines this layout for every linked asset. The balance of a native account \
                        reads as 0 until its address is linked.";

/// The names, types and slots of a contract's state variables.
#[derive(Clone, Debug)]
pub struct Layout {
    variables: Vec<Value>,
    types: Value,
    assumption: &'static str,
}

/// The value of a state variable, or of a part of one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// The path that selected the value, as it was given.
    pub path: String,
    /// The value's Solidity type, as the layout names it.
    pub kind: String,
    /// The first slot of the value.
    pub slot: Word,
    /// The number of bytes between the value and the low end of its slot.
    pub offset: u8,
    /// The decoded value. A mapping inside it is `null`, and a user-defined value type appears as its bytes.
    pub value: Value,
    /// The structure of [`Self::value`] with an ABI type in place of each single value, such as `uint64` or `string`.
    pub value_types: Value,
    /// A notice that tells the user where the storage layout came from, and what the value's meaning
    /// therefore depends on. Show it with a proven value.
    pub assumption: &'static str,
}

impl Variable {
    /// Returns the JSON form, in which `kind` is named `type`.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let mut fields = serde_json::Map::new();
        let mut set = |name: &str, value: Value| fields.insert(name.to_owned(), value);
        set("path", self.path.as_str().into());
        set("type", self.kind.as_str().into());
        set("slot", self.slot.to_string().into());
        set("offset", self.offset.into());
        set("value", self.value.clone());
        set("value_types", self.value_types.clone());
        set("assumption", self.assumption.into());
        Value::Object(fields)
    }
}

impl Layout {
    /// Parses the JSON text of a layout, as [`Self::from_json`] reads it.
    ///
    /// # Errors
    /// Fails if the text is too large, is not JSON or contains no layout.
    pub fn parse(text: &str) -> Result<Self, AbiError> {
        Self::from_json(&parse_json(text)?)
    }

    /// Reads solc's `storageLayout`, by itself or inside an artifact or the compiler's output for one contract.
    ///
    /// # Errors
    /// Fails if there is no layout.
    pub fn from_json(json: &Value) -> Result<Self, AbiError> {
        let contract = select_contract(json, None)?;
        let layout = contract.get("storageLayout").or(contract.get("storage-layout")).unwrap_or(contract);
        let variables = layout["storage"].as_array().ok_or_else(|| {
            AbiError::new(
                "there is no storage layout. Write one with `forge inspect CONTRACT storageLayout --json`, or add \
                 storageLayout to solc's outputSelection. Hardhat then writes it to artifacts/build-info/*.output.json, \
                 not to the contract's artifact",
            )
        })?;
        Ok(Self { variables: variables.clone(), types: layout["types"].clone(), assumption: GIVEN })
    }

    /// Returns the layout of a native asset that is linked to an ERC-20 address. Its variables are
    /// `balanceOf[holder]` or `balances[holder]`, `allowance[owner][spender]`, `status[holder]`,
    /// `totalSupply`, `symbol` and `decimals`.
    #[must_use]
    pub fn asset() -> Self {
        let (variables, types) = asset::layout();
        Self { variables, types, assumption: BUILT_IN }
    }

    /// Returns the built-in layout for an asset's address, and otherwise the given one.
    ///
    /// # Errors
    /// Fails if the address is not an asset's and no layout is given.
    pub fn of(address: Address, given: Option<&Self>) -> Result<Self, AbiError> {
        let layout = if address.is_asset() { Some(Self::asset()) } else { given.cloned() };
        layout.ok_or_else(|| AbiError::new("the contract's storage layout is needed to find a variable"))
    }

    /// Returns the slots that a path needs, as far as the known pairs of slot and value show. The list is complete
    /// when all its slots are known.
    ///
    /// # Errors
    /// Fails if the path is malformed or does not fit the layout, an index is out of bounds, or the value is too large.
    pub fn slots(&self, path: &str, known: &[(Word, Word)]) -> Result<Vec<Word>, AbiError> {
        self.evaluate(path, known).map(|(_, needed)| needed)
    }

    /// Returns the slots to fetch instead of the known ones, or `None` if those suffice.
    ///
    /// Fetch all of them again in one request, so that they have the same height.
    ///
    /// # Errors
    /// Fails like [`Self::slots`].
    pub fn more_slots(&self, path: &str, known: &[(Word, Word)]) -> Result<Option<Vec<Word>>, AbiError> {
        let needed = self.slots(path, known)?;
        Ok(needed.iter().any(|slot| known.iter().all(|(known, _)| known != slot)).then_some(needed))
    }

    /// Decodes the value at a path from pairs of slot and value.
    ///
    /// # Errors
    /// Fails like [`Self::slots`], and if a needed slot is not among the known ones.
    pub fn read(&self, path: &str, known: &[(Word, Word)]) -> Result<Variable, AbiError> {
        let (variable, needed) = self.evaluate(path, known)?;
        match needed.iter().find(|slot| known.iter().all(|(known, _)| known != *slot)) {
            None => Ok(variable),
            Some(slot) => Err(AbiError::new(format!(
                "{} needs the slot {slot}, which the proof does not cover. The proof is for another variable or layout",
                quoted(path)
            ))),
        }
    }

    fn evaluate(&self, path: &str, known: &[(Word, Word)]) -> Result<(Variable, Vec<Word>), AbiError> {
        let mut reader = Reader::new(&self.types, known);
        let parsed = path::parse(path)?;
        let (place, kind, value) = reader.read(&self.variables, &parsed)?;
        let (_, _, value_types) =
            Reader::new(&self.types, known).of_types().read(&self.variables, &parsed)?;
        if value.is_null() || reader.needed.is_empty() {
            return Err(AbiError::new(format!(
                "{} is a mapping or holds only mappings, whose keys are not stored. Add a key in brackets",
                quoted(path)
            )));
        }
        let path = path.to_owned();
        let kind = kind.to_owned();
        let assumption = self.assumption;
        Ok((
            Variable { path, kind, slot: place.slot, offset: place.offset, value, value_types, assumption },
            reader.needed,
        ))
    }
}

/// Returns the pairs of slot and value in the result of the API method `contract_storage`.
///
/// # Errors
/// Fails if the result has another form, or if its address is not a contract.
pub fn known_slots(view: &Value) -> Result<Vec<(Word, Word)>, AbiError> {
    let word = |json: &Value| json.as_str()?.parse::<Word>().ok();
    let pair = |entry: &Value| word(&entry["slot"]).zip(word(&entry["value"]));
    let known = view["slots"].as_array().and_then(|slots| slots.iter().map(pair).collect());
    let known = known.ok_or_else(|| AbiError::new("this is not a proof of contract storage"))?;
    if view["code_hash"].is_null() {
        let address = view["address"].as_str().unwrap_or_default();
        let advice = match address.parse::<Address>().is_ok_and(Address::is_asset) {
            true => {
                ". If this is an asset's address, its issuer must first link it with `quorate tx link-address --asset ASSET`"
            }
            false => "",
        };
        return Err(AbiError::new(format!(
            "there is no contract or linked asset at {address} at this height{advice}"
        )));
    }
    Ok(known)
}

/// Decodes a variable from the verified result of the API method `contract_storage`.
///
/// The slots are computed from the layout and the path, so the path may come from an untrusted proof file.
/// The layout must not. A native asset's ERC-20 address needs none.
///
/// # Errors
/// Fails like [`known_slots`], [`Layout::of`] and [`Layout::read`].
pub fn read_proven(view: &Value, layout: Option<&Layout>, path: &str) -> Result<Variable, AbiError> {
    let known = known_slots(view)?;
    let address = view["address"].as_str().and_then(|text| text.parse().ok()).unwrap_or_default();
    Layout::of(address, layout)?.read(path, &known)
}
