//! The options that name ABIs, artifacts and storage layouts, and the readers of those files.

use crate::error::Error;
use clap::Args;
use quorate_abi::storage::Layout;
use quorate_abi::{Abi, AbiError, Artifact, select_contract};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use serde_json::Value;
use std::path::{Path, PathBuf};

const SELECT: &str = "Select one with --contract NAME";

#[derive(Debug, Default, Args)]
pub struct AbiFiles {
    /// A contract's ABI as JSON, as an artifact of Hardhat or Foundry, or as one signature per line. Repeat the option
    /// for further contracts. Linked assets need none.
    #[arg(long = "abi", value_name = "FILE")]
    abis: Vec<PathBuf>,
}

#[derive(Debug, Default, Args)]
pub(crate) struct LayoutFile {
    /// The contract's storage layout, from `forge inspect CONTRACT storageLayout --json` or solc's `storageLayout`
    /// output. Linked assets need none.
    #[arg(long, value_name = "FILE")]
    layout: Option<PathBuf>,
    /// The contract's name, if the file of --layout has several, as Hardhat's build info does.
    #[arg(long, value_name = "NAME", requires = "layout")]
    contract: Option<String>,
}

impl AbiFiles {
    pub(crate) const fn is_given(&self) -> bool {
        !self.abis.is_empty()
    }

    /// Returns one ABI with the items of all files, and the constructor of the first.
    pub(crate) fn read(&self) -> Result<Abi, Error> {
        let Some((first, others)) = self.abis.split_first() else { return Ok(Abi::default()) };
        let mut merged = abi(first)?;
        for path in others {
            merged.extend(&abi(path)?);
        }
        Ok(merged)
    }

    /// Returns the compiled contract artifacts among the files. A file without init code is skipped.
    pub(crate) fn artifacts(&self) -> Vec<Artifact> {
        // A pipe can be read only once.
        let files = self.abis.iter().filter(|path| path.is_file());
        files.filter_map(|path| Artifact::parse(&compiler_output(path).ok()?).ok()).collect()
    }
}

impl LayoutFile {
    pub(crate) fn read(&self) -> Result<Option<Layout>, Error> {
        let Some(path) = &self.layout else { return Ok(None) };
        let text = compiler_output(path)?;
        if !is_json(&text) {
            let cause =
                "this is not JSON. Write the layout with `forge inspect CONTRACT storageLayout --json`";
            return Err(Error::in_file(path, cause));
        }
        from_json(path, &text, self.contract.as_deref(), SELECT, Layout::from_json).map(Some)
    }
}

/// Reads a compiler's output, and rejects source code.
pub(crate) fn compiler_output(path: &Path) -> Result<String, Error> {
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

/// Selects a contract in a compiler's JSON output, and converts it with `read`. `advice` ends the error if the selection fails.
fn from_json<T>(
    path: &Path,
    text: &str,
    contract: Option<&str>,
    advice: &str,
    read: fn(&Value) -> Result<T, AbiError>,
) -> Result<T, Error> {
    let json = quorate_input::json::parse_value(text, FileKind::OTHER)
        .map_err(|error| Error::in_file(path, error))?;
    let selected = select_contract(&json, contract)
        .map_err(|error| Error::in_file(path, format!("{error}. {advice}")))?;
    read(selected).map_err(|error| Error::in_file(path, error))
}

fn abi(path: &Path) -> Result<Abi, Error> {
    let text = compiler_output(path)?;
    if is_json(&text) {
        return from_json(path, &text, None, "Give the artifact of one contract", Abi::from_json);
    }
    Abi::parse(&text).map_err(|error| Error::in_file(path, error))
}

/// Reads a compiled contract artifact, or init code in hex whose ABI is in `abis`. The artifact's ABI gets
/// their items too.
pub(crate) fn artifact(path: &Path, contract: Option<&str>, abis: &AbiFiles) -> Result<Artifact, Error> {
    let text = compiler_output(path)?;
    if is_json(&text) {
        let mut artifact = from_json(path, &text, contract, SELECT, Artifact::from_json)?;
        artifact.abi.extend(&abis.read()?);
        return Ok(artifact);
    }
    let artifact = Artifact::new(abis.read()?, &text).map_err(|error| Error::in_file(path, error))?;
    if abis.is_given() {
        return Ok(artifact);
    }
    Err(Error::in_file(path, "this file has only the code. Add its ABI with --abi, or use an artifact"))
}
