//! Reads call data and init code from hex, or from a compiler's artifact.

use crate::error::Error;
use crate::options::abi_files;
use quorate_abi::Artifact;
use quorate_platform::ErrorContext;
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
pub(super) fn read_hex(path: &Path, arguments: &[u8]) -> Result<Vec<u8>, Error> {
    let text = abi_files::compiler_output(path)?;
    if !text.trim_start().starts_with('{') {
        return text.parse().map(|Hex(bytes)| bytes).map_err(|error| Error::in_file(path, error));
    }
    let mut artifact: Value = serde_json::from_str(&text).map_err(|error| Error::in_file(path, error))?;
    check_arguments(&artifact, arguments).map_err(|error| Error::in_file(path, error))?;
    // The arguments are encoded already, so the ABI may be missing or unusable.
    artifact["abi"] = Value::Array(Vec::new());
    let code = Artifact::from_json(&artifact).and_then(|artifact| artifact.init_code(&[]));
    code.map_err(|error| Error::in_file(path, error))
}

/// Rejects arguments that are too short for an artifact's constructor.
fn check_arguments(artifact: &Value, arguments: &[u8]) -> Result<(), String> {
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
