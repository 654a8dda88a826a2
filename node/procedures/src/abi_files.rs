//! Reads the files of ABIs, artifacts and storage layouts.

use crate::error::Error;
use quorate_abi::storage::Layout;
use quorate_abi::{Abi, AbiError, Artifact, select_contract};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use serde_json::Value;
use std::path::{Path, PathBuf};

const SELECT: &str = "Select one with --contract NAME";

/// Returns one ABI with the items of all files, and the constructor of the first.
pub fn abis(paths: &[PathBuf]) -> Result<Abi, Error> {
    let Some((first, others)) = paths.split_first() else { return Ok(Abi::default()) };
    let mut merged = abi(first)?;
    for path in others {
        merged.extend(&abi(path)?);
    }
    Ok(merged)
}

/// Returns the compiled contract artifacts among ABI files. A file without init code is skipped.
pub fn artifacts(paths: &[PathBuf]) -> Vec<Artifact> {
    // A pipe can be read only once.
    let files = paths.iter().filter(|path| path.is_file());
    files.filter_map(|path| Artifact::parse(&text(path).ok()?).ok()).collect()
}

/// Reads a storage layout. `contract` selects one if the file has several.
pub fn layout(path: &Path, contract: Option<&str>) -> Result<Layout, Error> {
    let text = text(path)?;
    if !is_json(&text) {
        let cause = "this is not JSON. Write the layout with `forge inspect CONTRACT storageLayout --json`";
        return Err(Error::in_file(path, cause));
    }
    from_json(path, &text, (contract, SELECT), Layout::from_json)
}

/// Reads a compiler's output, and rejects source code.
pub(crate) fn text(path: &Path) -> Result<String, Error> {
    let text = read_as(path, FileKind::OTHER)?;
    if path.extension().is_some_and(|extension| extension == "sol" || extension == "vy") {
        let cause =
            "this is source code. Compile it first, for example with `forge build`, and pass the JSON output";
        return Err(Error::in_file(path, cause));
    }
    Ok(text)
}

fn is_json(text: &str) -> bool {
    text.trim_start().starts_with(['{', '['])
}

fn from_json<T>(
    path: &Path,
    text: &str,
    (contract, advice): (Option<&str>, &str),
    read: fn(&Value) -> Result<T, AbiError>,
) -> Result<T, Error> {
    quorate_input::json::check(text, FileKind::OTHER).map_err(|error| Error::in_file(path, error))?;
    let json: Value = serde_json::from_str(text).map_err(|error| Error::in_file(path, error))?;
    let selected = select_contract(&json, contract)
        .map_err(|error| Error::in_file(path, format!("{error}. {advice}")))?;
    read(selected).map_err(|error| Error::in_file(path, error))
}

fn abi(path: &Path) -> Result<Abi, Error> {
    let text = text(path)?;
    if is_json(&text) {
        return from_json(path, &text, (None, "Give the artifact of one contract"), Abi::from_json);
    }
    Abi::parse(&text).map_err(|error| Error::in_file(path, error))
}

/// Reads a compiled contract artifact, or init code in hex whose ABI is in `abi_files`. The artifact's ABI gets
/// their items too.
pub fn artifact(path: &Path, contract: Option<&str>, abi_files: &[PathBuf]) -> Result<Artifact, Error> {
    let text = text(path)?;
    if is_json(&text) {
        let mut artifact = from_json(path, &text, (contract, SELECT), Artifact::from_json)?;
        artifact.abi.extend(&abis(abi_files)?);
        return Ok(artifact);
    }
    let artifact = Artifact::new(abis(abi_files)?, &text).map_err(|error| Error::in_file(path, error))?;
    if !abi_files.is_empty() {
        return Ok(artifact);
    }
    Err(Error::in_file(path, "this file has only the code. Add its ABI with --abi, or use an artifact"))
}
