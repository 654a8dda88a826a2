//! Explains a verified proof: contract storage, code or logs with the user's layout or ABI, controls and holds, a file in
//! a shared folder, or a disclosure, which proves chosen fields of private records to an outsider.

use crate::amounts::Units;
use crate::contract_output::{logs, variable_rows};
use crate::error::{Error, reject};
use crate::links::name;
use crate::options::abi_files::AbiFiles;
use crate::system_state::{controls_text, hold_text, holds_text, membership_text, settings_text};
use quorate_abi::storage::{Layout, read_proven};
use quorate_platform::output::table;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::account_names::{AccountName, AccountNameView};
use quorate_rpc_client::types::block::{TransactionAnswer, Tx};
use quorate_rpc_client::types::contracts::{
    ContractCodeView, ContractStorage, ContractStorageView, FullContractCode,
};
use quorate_rpc_client::types::folder::FileView;
use quorate_rpc_client::types::private::{Disclosed, DisclosedField, DisclosedRecord, RecordView};
use quorate_rpc_client::types::system_state::{AssetControls, HoldOf, HoldsOf, Membership, RegistrySettings};
use quorate_rpc_client::{SavedProof, Verified};
use quorate_types::{Address, TimestampMs, Word};
use serde::Deserialize;
use serde_json::{Value, json};

const ABI_ASSUMPTION: &str = "The chain stores only topics and data. The names and types of events come from your ABI, \
                              except those of linked assets. Any contract can emit any event, so check each address.";

const LIMITS: &str = "The file proves who wrote the fields and when, but not that they are true. A storage receipt does \
                      not mean approval.\nConfirm the ids of the collection and the organisations over another channel.\n";

/// The meaning of a proof's raw value.
pub(crate) struct Explanation {
    /// The text that replaces the value.
    pub text: String,
    /// The fields that a JSON result gains.
    pub fields: Vec<(&'static str, Value)>,
}

fn view<'a, T: Deserialize<'a>>(value: &'a Value) -> Result<T, Error> {
    T::deserialize(value).map_err(|error| Error::Usage(format!("cannot read the proof's result: {error}")))
}

/// Explains a verified proof of a contract's storage, code or logs. Returns `None` for any other proof,
/// and for the proof of a transaction if no ABI was given. The layout and the ABI must come from the user.
pub(super) fn explain_contract(
    saved: &SavedProof,
    proven: &Value,
    layout: Option<&Layout>,
    variable: Option<&str>,
    abis: &AbiFiles,
) -> Result<Option<Explanation>, Error> {
    if (layout.is_some() || variable.is_some()) && saved.method != ContractStorage::METHOD {
        return reject("--layout and --variable need a proof of contract storage");
    }
    if abis.is_given() && saved.method != Tx::METHOD {
        return reject("--abi needs the proof of a transaction");
    }
    match saved.method.as_str() {
        ContractStorage::METHOD => {
            let path = variable.or(saved.variable());
            if variable.is_some() || (path.is_some() && (layout.is_some() || is_asset(proven))) {
                return explain_storage(proven, layout, path).map(Some);
            }
            if layout.is_some() {
                return reject("the proof names no variable. Add --variable");
            }
            let mut slots = explain_storage(proven, None, None)?;
            if path.is_some() {
                slots.text +=
                    "The file names a variable, which was not checked. To read it, add --layout FILE.\n";
            }
            Ok(Some(slots))
        }
        FullContractCode::METHOD => explain_code(proven).map(Some),
        Tx::METHOD if abis.is_given() => {
            let answer: TransactionAnswer = view(proven)?;
            let (text, logs) = logs(&answer.committed.receipt, &abis.read()?);
            let text = format!("transaction {}\n{text}{ABI_ASSUMPTION}\n", answer.committed.id);
            Ok(Some(Explanation {
                text,
                fields: vec![("logs", logs), ("assumption", ABI_ASSUMPTION.into())],
            }))
        }
        _ => Ok(None),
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
) -> Result<Explanation, Error> {
    let storage: ContractStorageView = view(result)?;
    let mut rows = contract_rows(storage.address, storage.code_hash);
    let Some(path) = path else {
        rows.extend(storage.slots.iter().map(|entry| ("slot", format!("{}\n= {}", entry.slot, entry.value))));
        return Ok(Explanation { text: table(&rows), fields: Vec::new() });
    };
    let variable = read_proven(result, Some(&layout_of(storage.address, layout)?), path)?;
    rows.extend(variable_rows(&variable));
    let text = format!("{}{}\n", table(&rows), variable.assumption);
    Ok(Explanation { text, fields: vec![("variable", variable.to_json())] })
}

/// Returns the built-in storage layout if the address is a ledger asset's ERC-20 address, and otherwise the
/// user's layout.
pub(crate) fn layout_of(address: Address, given: Option<&Layout>) -> Result<Layout, Error> {
    Layout::of(address, given).map_err(|error| Error::Usage(format!("{error}. Add --layout FILE")))
}

/// Explains the result of the API method `contract_code` in a verified proof.
pub(crate) fn explain_code(result: &Value) -> Result<Explanation, Error> {
    let code: ContractCodeView = view(result)?;
    let mut rows = contract_rows(code.address, code.code_hash);
    rows.push(("code", format!("{} bytes, which --json prints", code.code.len())));
    Ok(Explanation { text: table(&rows), fields: Vec::new() })
}

/// Explains a verified proof of the settings, an account's consent or display name, an asset's controls or holds. Returns `None`
/// for any other method, and for an item that is proven not to exist.
pub(super) fn explain_system_state(method: &str, verified: &Verified<Value>) -> Option<Explanation> {
    let Verified { value, timestamp_ms, .. } = verified;
    let units = Units::unknown();
    let text = match method {
        RegistrySettings::METHOD => settings_text(&view(value).ok()?),
        Membership::METHOD => membership_text(&view(value).ok()?),
        AccountName::METHOD => name_text(&view(value).ok()?),
        AssetControls::METHOD => controls_text(&view(value).ok()?, &units),
        HoldOf::METHOD => hold_text(&view(value).ok()?, *timestamp_ms, &units),
        HoldsOf::METHOD => holds_text(&view(value).ok()?, *timestamp_ms, &units),
        _ => return None,
    };
    Some(Explanation { text, fields: Vec::new() })
}

fn name_text(found: &AccountNameView) -> String {
    table(&[
        ("account", name(found.address)),
        ("name", found.to_string()),
        ("organisation", found.organisation.to_string()),
    ])
}

/// Describes the fields of private records that a verified file discloses. Returns `None` if it is another
/// kind of proof.
pub(super) fn explain_disclosure(verified: &Verified<Value>) -> Option<Explanation> {
    let Disclosed { complete, records, .. } =
        Disclosed::deserialize(verified.value.get("disclosure")?).ok()?;
    let height = verified.height;
    let mut text = format!("Disclosure from collection {}\n", verified.value["collection"].as_str()?);
    for record in &records {
        text += &format!("\n{}", table(&rows(record)));
    }
    text += "\n";
    if complete {
        let withheld = records.iter().filter(|record| record.hidden.is_none()).count();
        let count = records.len();
        let opened = records.len() - withheld;
        text += &format!(
            "The list is complete at height {height}. Records: {count}, with disclosed fields: {opened}, withheld: {withheld}.\n"
        );
    }
    if records.iter().any(|record| record.height != height) {
        text += &format!(
            "Some records are proven at a later height. A record that was current then was also current at height {height}.\n"
        );
    }
    Some(Explanation { text: text + LIMITS, fields: Vec::new() })
}

fn rows(record: &DisclosedRecord) -> Vec<(&'static str, String)> {
    let entry = &record.entry;
    let mut rows = vec![
        ("record", format!("number {}, commitment {}", entry.number, entry.commitment)),
        ("written by", format!("organisation {}", entry.writer)),
        ("committed", entry.time_ms.utc().to_string()),
        ("state", format!("{} at height {}", state(entry), record.height)),
    ];
    let Some(hidden) = record.hidden else {
        rows.push(("fields", "withheld".to_owned()));
        return rows;
    };
    match &record.transaction {
        None => rows.push(("stored by", "not proven by this file".to_owned())),
        Some(transaction) => {
            let warning = transaction.ended.map_or_else(String::new, |epoch| {
                format!("\nIts epoch {epoch} has ended, so stolen validator keys could have forged it.")
            });
            rows.push((
                "transaction",
                format!("{}, in block {}{warning}", transaction.id, transaction.height),
            ));
            rows.extend(
                transaction.receipts.iter().map(|signer| ("stored by", format!("organisation {signer}"))),
            );
        }
    }
    rows.push(("fields", format!("{} disclosed, {hidden} hidden", record.fields.len())));
    rows.extend(record.fields.iter().map(|field| ("field", quoted(field))));
    rows
}

fn state(entry: &RecordView) -> String {
    let reasons = [
        entry.replaced_by.map(|next| format!("replaced by {next}")),
        entry.erased.then(|| "erased".to_owned()),
        entry.expired.then(|| "expired".to_owned()),
    ];
    let reasons: Vec<_> = reasons.into_iter().flatten().collect();
    if reasons.is_empty() { "current".to_owned() } else { format!("not current ({})", reasons.join(", ")) }
}

/// Writes a disclosed field of a private record as JSON on one line, so that its name or value cannot imitate
/// another field or a proven fact.
fn quoted(field: &DisclosedField) -> String {
    format!("{}: {}", json!(field.name), json!(field.value))
}

/// Describes a verified proof of a file in a shared folder (a directory tree stored on the ledger). Returns
/// `None` for any other value.
pub(crate) fn file_in_words(value: &Value) -> Option<String> {
    let file = FileView::deserialize(value).ok()?;
    let signers = value["signers"].as_array()?;
    let time = TimestampMs(value["written_ms"].as_u64()?).utc();
    let form = if file.encrypted { ", encrypted" } else { "" };
    let rows = [
        ("content", format!("a {} of {} bytes{form}", value["kind"].as_str()?, file.size)),
        ("BLAKE3", file.digest.to_string()),
        ("written", format!("{time}, in block {}", file.written)),
        ("signed by", signers.iter().filter_map(Value::as_str).collect::<Vec<_>>().join("\n")),
        ("transaction", value["transaction"].as_str()?.to_owned()),
    ];
    Some(table(&rows))
}
