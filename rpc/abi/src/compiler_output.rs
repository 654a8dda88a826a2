//! Parses the JSON files of compilers and build tools, and finds one contract in them.

use crate::error::{AbiError, listed, quoted};
use serde_json::Value;

/// The maximum size of the text of an ABI, an artifact or a storage layout, in bytes (16 MiB).
pub const ABI_BYTES_MAX: usize = 16 * 1024 * 1024;

/// Returns the text without a byte order mark and surrounding white space, unless it is too large.
pub(crate) fn checked(text: &str) -> Result<&str, AbiError> {
    if text.len() > ABI_BYTES_MAX {
        return Err(AbiError::new(format!("it is longer than {ABI_BYTES_MAX} bytes")));
    }
    Ok(text.trim_start_matches('\u{feff}').trim())
}

pub(crate) fn parse_json(text: &str) -> Result<Value, AbiError> {
    serde_json::from_str(checked(text)?).map_err(|error| AbiError::new(format!("invalid JSON: {error}")))
}

/// Returns one contract from solc's standard or combined JSON output, or from a build info file of Hardhat or Foundry.
/// Other JSON, such as an artifact, is returned unchanged.
///
/// The name is `Token` or `contracts/Token.sol:Token`. It can be omitted if there is only one contract.
///
/// # Errors
/// Fails unless exactly one contract matches.
pub fn select_contract<'a>(json: &'a Value, name: Option<&str>) -> Result<&'a Value, AbiError> {
    let Some(files) = json.get("output").unwrap_or(json)["contracts"].as_object() else { return Ok(json) };
    let mut names = Vec::new();
    let mut found = None;
    let mut matching = Vec::new();
    let mut consider = |full: String, contract: &'a Value| {
        let short = full.rsplit(':').next().unwrap_or_default();
        names.push(short.to_owned());
        if name.is_none_or(|name| name == full || name == short) {
            found = Some(contract);
            matching.push(full);
        }
    };
    for (file, contracts) in files {
        // Combined JSON lists contracts directly, and standard JSON groups them by file. Very long paths are skipped,
        // because each is copied once for each of its contracts.
        if ["abi", "bin", "storage-layout"].iter().any(|field| contracts.get(field).is_some()) {
            consider(file.clone(), contracts);
        } else if file.len() <= 1_024 {
            for (contract, output) in contracts.as_object().into_iter().flatten() {
                consider(format!("{file}:{contract}"), output);
            }
        }
    }
    match (found, name) {
        (Some(contract), _) if matching.len() == 1 => Ok(contract),
        (Some(_), _) => {
            Err(AbiError::new(format!("there are several contracts, so name one: {}", listed(&matching))))
        }
        (None, Some(name)) => Err(AbiError::new(format!(
            "there is no contract {}. The contracts are: {}",
            quoted(name),
            listed(&names)
        ))),
        (None, None) => Err(AbiError::new("the compiler's output has no contracts")),
    }
}
