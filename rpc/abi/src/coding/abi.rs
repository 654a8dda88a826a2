//! A contract's ABI, which selects the item for a call, a log or revert data.

use super::decode::{Argument, Decoded, decode};
use super::encode::encode;
use super::item::{Item, ItemKind};
use super::{json_form, signature};
use crate::compiler_output::{checked, parse_json, select_contract};
use crate::error::{AbiError, listed, quoted};
use quorate_types::contracts::{ESCROW, REGISTRY, system_abi};
use quorate_types::{Address, Word};
use serde_json::Value;
use std::sync::LazyLock;

/// The maximum number of functions, events and errors in an ABI.
pub const ITEMS_MAX: usize = 4_096;
/// The number of items with the same selector that are tried, so that repeated items cannot multiply the work.
const CANDIDATES: usize = 8;
/// An address in the range of assets, all of which have the same ABI.
const ANY_ASSET: Address = Address([0xff; 20]);

static ASSET: LazyLock<Abi> =
    LazyLock::new(|| Abi::parse(include_str!("asset_token.txt")).unwrap_or_default());
static REGISTRY_ABI: LazyLock<Abi> = LazyLock::new(|| compiled(REGISTRY));
static ESCROW_ABI: LazyLock<Abi> = LazyLock::new(|| compiled(ESCROW));
/// The ABI of an asset whose issuer has controls, such as pausing it. Its ERC-20 items come from [`ASSET`] instead of the
/// compiler, so that their parameters have the same names for every asset.
static CONTROLLED_ASSET: LazyLock<Abi> = LazyLock::new(|| {
    let mut controls = compiled(ANY_ASSET);
    controls.items.retain(|item| ASSET.items.iter().all(|known| known.topic() != item.topic()));
    let mut abi = ASSET.clone();
    abi.extend(&controls);
    abi
});
static BUILT_IN_ERRORS: LazyLock<Abi> =
    LazyLock::new(|| Abi::parse("error Error(string)\nerror Panic(uint256 code)").unwrap_or_default());

/// The functions, events and errors of a contract.
///
/// ```
/// use quorate_abi::Abi;
/// use serde_json::json;
///
/// let abi = Abi::parse("function deposit(uint256 amount, string memo)")?;
/// let call = abi.encode_call("deposit", &[json!("25e2"), json!("INV-7")])?;
/// assert_eq!(abi.decode_call(&call.data).unwrap().to_string(), r#"deposit(amount: 2500, memo: "INV-7")"#);
/// # Ok::<(), quorate_abi::AbiError>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Abi {
    items: Vec<Item>,
    /// The names of the items that could not be read, each with the reason.
    unusable: Vec<(String, AbiError)>,
}

/// An encoded function call.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Call {
    /// The function that the name and the arguments selected.
    pub function: Item,
    /// The selector and the encoded arguments.
    pub data: Vec<u8>,
}

impl Abi {
    /// Parses JSON as [`Self::from_json`] reads it, or human-readable signatures with one on each line.
    ///
    /// # Errors
    /// Fails if the text is empty, too large or malformed.
    pub fn parse(text: &str) -> Result<Self, AbiError> {
        let text = checked(text)?;
        if text.starts_with(['[', '{']) {
            return Self::from_json(&parse_json(text)?);
        }
        let lines = text.split(['\n', '\r']).map(|line| line.split("//").next().unwrap_or_default().trim());
        let lines = lines.filter(|line| !line.is_empty()).take(ITEMS_MAX + 1);
        let items = lines.map(signature::parse).collect::<Result<Vec<_>, _>>()?;
        check_count(items.len())?;
        if items.is_empty() {
            Err(AbiError::new("the ABI is empty"))
        } else {
            Ok(Self { items, ..Self::default() })
        }
    }

    /// Reads an array of ABI items or signatures, by itself or inside an artifact or solc's output for one contract.
    ///
    /// An unusable function, event or error is left out, such as a library's function that takes an enum. Calling it by its
    /// name gives the reason.
    ///
    /// # Errors
    /// Fails if there is no ABI, if the constructor or a signature is malformed, or if a hand-written ABI has no usable item.
    pub fn from_json(json: &Value) -> Result<Self, AbiError> {
        let contract = select_contract(json, None)?;
        let items = contract.get("abi").unwrap_or(contract).as_array().ok_or_else(|| {
            AbiError::new("there is no ABI. Expected a JSON array, or an artifact with the field `abi`")
        })?;
        check_count(items.len())?;
        let mut abi = Self::default();
        for (at, json) in items.iter().enumerate() {
            let item = match json {
                Value::String(text) => signature::parse(text),
                _ => json_form::read(json)
                    .map_err(|error| error.within(&format!("item {} of the ABI", at + 1))),
            };
            match (item, json["name"].as_str()) {
                (Ok(item), _) => abi.items.push(item),
                (Err(error), Some(name)) if json["type"] != "constructor" => {
                    abi.unusable.push((name.to_owned(), error));
                }
                (Err(error), _) => return Err(error),
            }
        }
        match abi.unusable.first() {
            Some((_, error)) if abi.items.is_empty() && !items.iter().any(json_form::is_from_solc) => {
                Err(error.clone())
            }
            _ => Ok(abi),
        }
    }

    /// Returns the ABI that contracts see for every native asset that is linked to an Ethereum address. It is
    /// ERC-20 with the errors of ERC-6093 and `HolderFrozen`.
    #[must_use]
    pub fn asset() -> &'static Self {
        &ASSET
    }

    /// Returns the ABI of a built-in contract (the registry of members, the escrow, or an asset's ERC-20 token), or `None`
    /// for any other address.
    ///
    /// An asset's ABI is [`Self::asset`] followed by the issuer's controls, which only a controlled asset implements. The
    /// controls, the registry and the escrow exist from protocol version 4.
    #[must_use]
    pub fn built_in(address: Address) -> Option<&'static Self> {
        match address {
            REGISTRY => Some(&REGISTRY_ABI),
            ESCROW => Some(&ESCROW_ABI),
            _ if address.is_asset() => Some(&CONTROLLED_ASSET),
            _ => None,
        }
    }

    /// Returns the ABI as the JSON array that Ethereum tools read.
    #[must_use]
    pub fn to_json(&self) -> Value {
        self.items.iter().map(json_form::write).collect()
    }

    /// Returns all items in their original order.
    #[must_use]
    pub fn items(&self) -> &[Item] {
        &self.items
    }

    /// Adds the functions, events and errors of another ABI, but not its constructor, `fallback` or
    /// `receive`. Earlier items take precedence.
    pub fn extend(&mut self, other: &Self) {
        self.items.extend(other.items.iter().filter(|item| item.kind.has_name()).cloned());
        self.unusable.extend_from_slice(&other.unusable);
    }

    fn of_kind(&self, kind: ItemKind) -> impl Iterator<Item = &Item> {
        self.items.iter().filter(move |item| item.kind == kind)
    }

    /// Returns the functions with a name, or the function with a signature. A signature need not be in the ABI.
    ///
    /// # Errors
    /// Fails if the signature is malformed, or if no function has the name.
    pub fn functions(&self, function: &str) -> Result<Vec<Item>, AbiError> {
        if function.contains('(') {
            let given = signature::parse(function)?;
            if given.kind != ItemKind::Function {
                return Err(AbiError::new(format!("{} is not a function", quoted(function))));
            }
            let known = self.of_kind(ItemKind::Function).find(|item| item.topic() == given.topic());
            return Ok(vec![known.filter(|_| given.outputs.is_empty()).cloned().unwrap_or(given)]);
        }
        let mut found: Vec<Item> = Vec::new();
        for item in self.of_kind(ItemKind::Function).filter(|item| item.name == function) {
            if found.iter().all(|other| other.topic() != item.topic()) {
                found.push(item.clone());
            }
        }
        if found.is_empty() {
            if let Some((_, error)) = self.unusable.iter().find(|(name, _)| name == function) {
                return Err(error.clone().within(&format!("{} cannot be called", quoted(function))));
            }
            let mut names: Vec<_> = self.of_kind(ItemKind::Function).map(|item| item.name.clone()).collect();
            names.dedup();
            return Err(AbiError::new(format!(
                "the ABI has no function {}. It has: {}",
                quoted(function),
                listed(&names)
            )));
        }
        Ok(found)
    }

    /// Encodes a call of the function with a name or a signature. Of several overloads, it selects the only one that
    /// accepts the arguments.
    ///
    /// # Errors
    /// Fails if the function is unknown, the arguments do not fit it, or they fit several overloads.
    pub fn encode_call(&self, function: &str, arguments: &[Value]) -> Result<Call, AbiError> {
        let mut functions = self.functions(function)?;
        if functions.iter().any(|item| item.inputs.len() == arguments.len()) {
            functions.retain(|item| item.inputs.len() == arguments.len());
        }
        let call = |function: &Item| {
            let encoded = encode(&function.inputs, arguments, "argument")
                .map_err(|error| error.within(&function.signature()))?;
            Ok(Call { function: function.clone(), data: [&function.selector()[..], &encoded].concat() })
        };
        if let [only] = &functions[..] {
            return call(only);
        }
        let mut fitting = functions.iter().filter_map(|function| call(function).ok());
        let problem = match (fitting.next(), fitting.next()) {
            (Some(call), None) => return Ok(call),
            (Some(_), Some(_)) => "several overloads",
            _ => "no overload",
        };
        let signatures: Vec<_> = functions.iter().map(Item::signature).collect();
        Err(AbiError::new(format!(
            "the arguments fit {problem}. Give one of these signatures: {}",
            listed(&signatures)
        )))
    }

    /// Returns the constructor, if the ABI declares one.
    #[must_use]
    pub fn constructor(&self) -> Option<&Item> {
        self.of_kind(ItemKind::Constructor).next()
    }

    /// Encodes the constructor's arguments, which follow the init code.
    ///
    /// # Errors
    /// Fails if the arguments do not fit the constructor.
    pub fn encode_constructor(&self, arguments: &[Value]) -> Result<Vec<u8>, AbiError> {
        let constructor = self.constructor();
        encode(constructor.map_or(&[], |item| &item.inputs), arguments, "argument").map_err(|error| {
            error.within(&constructor.map_or_else(|| "constructor()".to_owned(), Item::to_string))
        })
    }

    /// Decodes the arguments that follow the init code, or returns `None` unless they are exactly the constructor's.
    #[must_use]
    pub fn decode_constructor(&self, data: &[u8]) -> Option<Decoded> {
        let constructor = self.constructor();
        let arguments = decode(constructor.map_or(&[][..], |item| &item.inputs).iter(), data)?;
        let values: Vec<_> = arguments.iter().map(|argument| argument.value.clone()).collect();
        let signature = constructor.map_or_else(|| "constructor()".to_owned(), Item::signature);
        (self.encode_constructor(&values).ok()? == data)
            .then(|| Decoded::new("constructor", signature, arguments))
    }

    fn select(&self, kind: ItemKind, data: &[u8]) -> Option<(&Item, Decoded)> {
        let (selector, data) = data.split_first_chunk()?;
        self.of_kind(kind).filter(|item| item.selector() == *selector).take(CANDIDATES).find_map(|item| {
            Some((item, Decoded::new(&item.name, item.signature(), decode(item.inputs.iter(), data)?)))
        })
    }

    /// Decodes call data, or returns `None` if it matches no function.
    #[must_use]
    pub fn decode_call(&self, data: &[u8]) -> Option<Decoded> {
        self.select(ItemKind::Function, data).map(|(_, decoded)| decoded)
    }

    /// Decodes the output of the call with the data `input`, or returns `None` if either does not match.
    #[must_use]
    pub fn decode_output(&self, input: &[u8], output: &[u8]) -> Option<Decoded> {
        self.select(ItemKind::Function, input)?.0.decode_result(output).ok()
    }

    /// Decodes revert data, or returns `None` if it matches no error. `Error(string)`, `Panic(uint256)` and
    /// the errors of every [`Self::built_in`] ABI are always known.
    #[must_use]
    pub fn decode_revert(&self, data: &[u8]) -> Option<Decoded> {
        let found = [&*BUILT_IN_ERRORS, self, &*CONTROLLED_ASSET, &*ESCROW_ABI, &*REGISTRY_ABI]
            .into_iter()
            .find_map(|abi| abi.select(ItemKind::Error, data));
        let (_, mut decoded) = found?;
        if let ("Panic(uint256)", [code]) = (decoded.signature.as_str(), &mut decoded.arguments[..])
            && let Some(meaning) = panic_meaning(&code.text)
        {
            code.text = format!("{}, {meaning}", code.text);
        }
        Some(decoded)
    }

    /// Decodes a log, or returns `None` if it matches no event. Anonymous events never match.
    #[must_use]
    pub fn decode_log(&self, topics: &[Word], data: &[u8]) -> Option<Decoded> {
        let (first, topics) = topics.split_first()?;
        let indexed = |item: &Item| item.inputs.iter().filter(|param| param.indexed).count();
        let matches =
            |item: &&Item| !item.anonymous && item.topic() == *first && indexed(item) == topics.len();
        self.of_kind(ItemKind::Event).filter(matches).take(CANDIDATES).find_map(|item| {
            let mut others = decode(item.inputs.iter().filter(|param| !param.indexed), data)?.into_iter();
            let mut topics = topics.iter();
            let arguments = item.inputs.iter().map(|param| match param.indexed {
                true => Argument::from_topic(param, *topics.next()?),
                false => others.next(),
            });
            Some(Decoded::new(&item.name, item.signature(), arguments.collect::<Option<_>>()?))
        })
    }
}

/// Parses the compiler's ABI of code that the protocol installs.
fn compiled(address: Address) -> Abi {
    system_abi(address).and_then(|json| Abi::parse(json).ok()).unwrap_or_default()
}

fn check_count(items: usize) -> Result<(), AbiError> {
    if items > ITEMS_MAX {
        return Err(AbiError::new(format!("the ABI has more than {ITEMS_MAX} items")));
    }
    Ok(())
}

fn panic_meaning(code: &str) -> Option<&'static str> {
    Some(match code.parse::<u8>().ok()? {
        0x01 => "an assertion failed",
        0x11 => "arithmetic overflow",
        0x12 => "division by zero",
        0x21 => "invalid enum value",
        0x22 => "invalid bytes in storage",
        0x31 => "pop on an empty array",
        0x32 => "array index out of bounds",
        0x41 => "too much memory",
        0x51 => "call of an uninitialised function",
        _ => return None,
    })
}
