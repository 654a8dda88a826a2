//! A compiled contract, as Hardhat, Foundry and solc write it.

use super::abi::Abi;
use crate::compiler_output::{parse_json, select_contract};
use crate::error::{AbiError, listed};
use quorate_types::contracts::CODE_SETTING_BYTES_MAX;
use serde_json::Value;

/// A contract's ABI and init code.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Artifact {
    /// The contract's ABI.
    pub abi: Abi,
    /// The init code without the constructor's arguments.
    pub bytecode: Vec<u8>,
    /// The size of the code that the constructor returns, or 0 if the artifact does not have that code.
    pub deployed_code_bytes: usize,
}

/// Returns the hex digits of some code. Hardhat, Foundry and solc's standard JSON name it `field`, and solc's combined JSON
/// `combined`.
fn code<'a>(contract: &'a Value, field: &str, combined: &str) -> Option<&'a str> {
    let fields = [&contract[field], &contract["evm"][field], &contract[combined]];
    fields.into_iter().find_map(|json| json.as_str().or_else(|| json["object"].as_str()))
}

/// Returns the names of the libraries that a contract's init code needs, such as `src/Math.sol:Math`.
fn libraries(contract: &Value) -> Vec<String> {
    let places = [contract, &contract["bytecode"], &contract["evm"]["bytecode"]];
    let files = places.into_iter().filter_map(|place| place["linkReferences"].as_object()).flatten();
    let mut names = Vec::new();
    // Very long paths are skipped, because each is copied once for each of its libraries.
    for (file, libraries) in files.filter(|(file, _)| file.len() <= 1_024) {
        names.extend(libraries.as_object().into_iter().flatten().map(|(name, _)| format!("{file}:{name}")));
    }
    names
}

fn unlinked(libraries: &[String]) -> AbiError {
    let names = if libraries.is_empty() { String::new() } else { format!(": {}", listed(libraries)) };
    AbiError::new(format!(
        "the code has placeholders for libraries{names}. Deploy each library, and compile with its address, for example \
         with `forge build --libraries FILE:NAME:ADDRESS`"
    ))
}

impl Artifact {
    /// Creates an artifact from an ABI and init code in hexadecimal, as `solc --bin` writes it.
    ///
    /// # Errors
    /// Fails if the code is empty, is not hexadecimal or has unlinked libraries.
    pub fn new(abi: Abi, code: &str) -> Result<Self, AbiError> {
        if code.contains("__") {
            // `solc --bin` names each library in a comment.
            let names = code.lines().filter_map(|line| Some(line.split_once(" -> ")?.1.to_owned()));
            return Err(unlinked(&names.collect::<Vec<_>>()));
        }
        let bytecode = hex::decode(code.split_whitespace().collect::<String>())
            .map_err(|error| AbiError::new(format!("the code is not hexadecimal: {error}")))?;
        if bytecode.is_empty() {
            return Err(AbiError::new("there is no code. An interface or abstract contract has none"));
        }
        Ok(Self { abi, bytecode, deployed_code_bytes: 0 })
    }

    /// Parses the JSON text of an artifact.
    ///
    /// # Errors
    /// Fails if the text is too large or is not JSON, and like [`Self::from_json`].
    pub fn parse(text: &str) -> Result<Self, AbiError> {
        Self::from_json(&parse_json(text)?)
    }

    /// Reads an artifact of Hardhat or Foundry, or solc's output for one contract.
    ///
    /// # Errors
    /// Fails if the ABI or the code is missing or malformed.
    pub fn from_json(json: &Value) -> Result<Self, AbiError> {
        let contract = select_contract(json, None)?;
        let init_code = code(contract, "bytecode", "bin")
            .ok_or_else(|| AbiError::new("there is no `bytecode`. Use an artifact of Hardhat or Foundry"))?;
        if init_code.contains("__") {
            return Err(unlinked(&libraries(contract)));
        }
        let deployed = code(contract, "deployedBytecode", "bin-runtime").unwrap_or_default();
        let deployed_code_bytes = deployed.trim_start_matches("0x").len() / 2;
        Ok(Self { deployed_code_bytes, ..Self::new(Abi::from_json(contract)?, init_code)? })
    }

    /// Returns the init code followed by the constructor's arguments.
    ///
    /// # Errors
    /// Fails if the arguments do not fit the constructor, or if the contract is too large for any chain.
    pub fn init_code(&self, arguments: &[Value]) -> Result<Vec<u8>, AbiError> {
        if self.deployed_code_bytes > CODE_SETTING_BYTES_MAX {
            return Err(AbiError::new(format!(
                "the contract has {} bytes of code, but no chain allows more than {CODE_SETTING_BYTES_MAX}. Enable the optimiser, \
                 or split it",
                self.deployed_code_bytes
            )));
        }
        Ok([&self.bytecode[..], &self.abi.encode_constructor(arguments)?].concat())
    }
}
