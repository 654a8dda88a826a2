//! Reads call data and init code from hex, or from a compiler's artifact.

use crate::abi_files;
use crate::error::Error;
use quorate_abi::Artifact;
use quorate_platform::ErrorContext;
use quorate_types::contracts::CODE_BYTES_MAX;
use serde_json::Value;
use std::path::Path;
use std::str::FromStr;

/// Bytes that are written in hex, with or without `0x`.
#[derive(Clone, Debug, Default)]
pub struct Hex(pub Vec<u8>);

impl FromStr for Hex {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains("__$") {
            return Err(
                "the code has placeholders for libraries. Compile with their addresses, for example with \
                 `forge build --libraries FILE:NAME:ADDRESS`"
                    .to_owned(),
            );
        }
        let digits: String = text.split_whitespace().collect();
        hex::decode(digits).map(Self).map_err(|error| format!("expected hex digits: {error}"))
    }
}

/// Reads a file in hex, or the init code of an artifact whose constructor gets `arguments`.
pub fn read_hex(path: &Path, arguments: &[u8]) -> Result<Vec<u8>, Error> {
    let mut text = abi_files::text(path)?;
    if text.trim_start().starts_with('{') {
        let artifact: Value = serde_json::from_str(&text).map_err(|error| Error::in_file(path, error))?;
        check_artifact(&artifact, arguments).map_err(|error| Error::in_file(path, error))?;
        let code = code_in(&artifact["bytecode"]);
        if code.is_some_and(|code| code.contains("__$")) {
            // This error names the libraries.
            Artifact::from_json(&artifact).map_err(|error| Error::in_file(path, error))?;
        }
        text = code.ok_or_else(|| Error::in_file(path, "the artifact has no field `bytecode`"))?.to_owned();
    }
    text.parse().map(|Hex(bytes)| bytes).map_err(|error| Error::in_file(path, error))
}

/// Returns the hex digits of an artifact's field, in the form of Hardhat or Foundry.
fn code_in(field: &Value) -> Option<&str> {
    field.as_str().or_else(|| field["object"].as_str())
}

/// Rejects a contract that is too large, and arguments that are too short for its constructor.
fn check_artifact(artifact: &Value, arguments: &[u8]) -> Result<(), String> {
    let size = code_in(&artifact["deployedBytecode"]).unwrap_or_default().trim_start_matches("0x").len() / 2;
    if size > CODE_BYTES_MAX {
        return Err(format!(
            "the contract has {size} bytes of code, but the limit is {CODE_BYTES_MAX}. Enable the optimiser, or split it"
        ));
    }
    let constructor =
        artifact["abi"].as_array().into_iter().flatten().find(|item| item["type"] == "constructor");
    let inputs = constructor.and_then(|item| item["inputs"].as_array()).into_iter().flatten();
    let types: Vec<_> = inputs.filter_map(|input| input["type"].as_str()).collect();
    if arguments.len() < 32 * types.len() {
        return Err(format!(
            "the constructor takes ({}), which needs at least {} bytes, but --arguments has {}. Encode the arguments with \
             `cast abi-encode`",
            types.join(","),
            32 * types.len(),
            arguments.len()
        ));
    }
    Ok(())
}
