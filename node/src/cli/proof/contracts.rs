//! Explains a verified proof of contract storage, code or logs with the user's layout or ABI.

use crate::cli::abi_files::{AbiFiles, LayoutFile, usage};
use crate::cli::contract_output::{logs, variable_rows};
use crate::error::CliError;
use clap::Args;
use quorate_abi::storage::{Layout, read_proven};
use quorate_platform::output::table;
use quorate_rpc_client::SavedProof;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::block::{TransactionAnswer, Tx};
use quorate_rpc_client::types::contracts::{
    ContractCode, ContractCodeView, ContractStorage, ContractStorageView,
};
use quorate_types::{Address, Word};
use serde::Deserialize;
use serde_json::Value;

const ABI_ASSUMPTION: &str = "The chain stores only topics and data. The names and types of events come from your ABI, \
                              except those of linked assets. Any contract can emit any event, so check each address.";

/// The user's knowledge of a contract, which the proof file must not supply.
#[derive(Debug, Args)]
pub(crate) struct Interpretation {
    #[command(flatten)]
    layout: LayoutFile,
    /// The Solidity variable to read from a proof of contract storage [default: the one that the file names]. Its slots
    /// are computed from --layout.
    #[arg(long, value_name = "PATH")]
    variable: Option<String>,
    #[command(flatten)]
    abis: AbiFiles,
}

/// The text that replaces a proof's raw value, and the fields that the JSON output gains.
pub(crate) struct Explanation {
    pub(crate) text: String,
    pub(crate) fields: Vec<(&'static str, Value)>,
}

fn view<'a, T: Deserialize<'a>>(value: &'a Value) -> Result<T, CliError> {
    T::deserialize(value).map_err(|error| CliError::Usage(format!("cannot read the proof's result: {error}")))
}

impl Interpretation {
    /// Explains a verified proof of a contract's storage, code or logs. Returns `None` for any other proof,
    /// and for the proof of a transaction if no ABI was given.
    pub(super) fn explain(
        &self,
        saved: &SavedProof,
        proven: &Value,
    ) -> Result<Option<Explanation>, CliError> {
        let layout = self.layout.read()?;
        if (layout.is_some() || self.variable.is_some()) && saved.method != ContractStorage::METHOD {
            return Err(CliError::Usage(
                "--layout and --variable need a proof of contract storage".to_owned(),
            ));
        }
        if self.abis.is_given() && saved.method != Tx::METHOD {
            return Err(CliError::Usage("--abi needs the proof of a transaction".to_owned()));
        }
        match saved.method.as_str() {
            ContractStorage::METHOD => {
                let path = self.variable.as_deref().or(saved.variable());
                if self.variable.is_some() || (path.is_some() && (layout.is_some() || is_asset(proven))) {
                    return explain_storage(proven, layout.as_ref(), path).map(Some);
                }
                if layout.is_some() {
                    return Err(CliError::Usage("the proof names no variable. Add --variable".to_owned()));
                }
                let mut slots = explain_storage(proven, None, None)?;
                if path.is_some() {
                    slots.text +=
                        "The file names a variable, which was not checked. To read it, add --layout FILE.\n";
                }
                Ok(Some(slots))
            }
            ContractCode::METHOD => explain_code(proven).map(Some),
            Tx::METHOD if self.abis.is_given() => {
                let answer: TransactionAnswer = view(proven)?;
                let (text, logs) = logs(&answer.committed.receipt, &self.abis.read()?);
                let text = format!("transaction {}\n{text}{ABI_ASSUMPTION}\n", answer.committed.id);
                Ok(Some(Explanation {
                    text,
                    fields: vec![("logs", logs), ("assumption", ABI_ASSUMPTION.into())],
                }))
            }
            _ => Ok(None),
        }
    }
}

fn is_asset(proven: &Value) -> bool {
    view::<Address>(&proven["address"]).is_ok_and(Address::is_asset)
}

fn contract_rows(address: Address, code_hash: Option<Word>) -> Vec<(&'static str, String)> {
    let hash = match code_hash {
        Some(hash) => hash.to_string(),
        None if address.is_asset() => {
            "none, so the address is not a contract. An asset's issuer must first link it with `quorate tx link-address`".to_owned()
        }
        None => "none, so the address is not a contract".to_owned(),
    };
    vec![("contract", address.checksummed()), ("code hash", hash)]
}

/// Explains the result of `contract_storage` as the variable at `path`, or else as slots.
pub(crate) fn explain_storage(
    result: &Value,
    layout: Option<&Layout>,
    path: Option<&str>,
) -> Result<Explanation, CliError> {
    let storage: ContractStorageView = view(result)?;
    let mut rows = contract_rows(storage.address, storage.code_hash);
    let Some(path) = path else {
        rows.extend(storage.slots.iter().map(|entry| ("slot", format!("{}\n= {}", entry.slot, entry.value))));
        return Ok(Explanation { text: table(&rows), fields: Vec::new() });
    };
    let variable = read_proven(result, Some(&layout_of(storage.address, layout)?), path).map_err(usage)?;
    rows.extend(variable_rows(&variable));
    let text = format!("{}{}\n", table(&rows), variable.assumption);
    Ok(Explanation { text, fields: vec![("variable", variable.to_json())] })
}

/// Returns the built-in storage layout if the address is a ledger asset's ERC-20 address, and otherwise the
/// user's layout.
pub(crate) fn layout_of(address: Address, given: Option<&Layout>) -> Result<Layout, CliError> {
    Layout::of(address, given).map_err(|error| CliError::Usage(format!("{error}. Add --layout FILE")))
}

/// Explains the result of the API method `contract_code` in a verified proof.
pub(crate) fn explain_code(result: &Value) -> Result<Explanation, CliError> {
    let code: ContractCodeView = view(result)?;
    let mut rows = contract_rows(code.address, code.code_hash);
    rows.push(("code", format!("{} bytes, which --json prints", code.code.len())));
    Ok(Explanation { text: table(&rows), fields: Vec::new() })
}
