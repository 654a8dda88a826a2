//! Finds a Solidity variable in a verified proof of contract storage.

use quorate_abi::storage::{Layout, read_proven};
use quorate_rpc_types::json::parse;
use quorate_types::text::shown_lines;
use serde_json::Value;

/// Returns the variable at `path` with its value as `text`, or a sentence that says why the proof does not show it.
///
/// The slots are computed from the user's layout, so a path from the proof file cannot give a slot a false name.
pub(crate) fn read(storage: &Value, layout: &str, path: &str) -> Result<Value, String> {
    let unusable = |cause: &dyn std::fmt::Display| format!("The storage layout cannot be used: {cause}.");
    let layout = match layout.trim() {
        "" => None,
        text if text.len() > quorate_abi::ABI_BYTES_MAX => return Err(unusable(&"it is too large")),
        text => {
            let json = parse(text).map_err(|error| unusable(&error))?;
            Some(Layout::from_json(&json).map_err(|error| unusable(&error))?)
        }
    };
    let variable = read_proven(storage, layout.as_ref(), path)
        .map_err(|error| format!("The variable is not proven: {error}."))?;
    let mut json = variable.to_json();
    if let Some(fields) = json.as_object_mut() {
        fields.insert("text".to_owned(), shown_lines(&format!("{:#}", variable.value)).into());
    }
    Ok(json)
}
