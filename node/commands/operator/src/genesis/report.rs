//! Prints a genesis document and the warnings about it.
//!
//! A chain can have a *predecessor*: an imported Ethereum chain, or the chain that it *succeeds* after a disaster recovery. A
//! recovery rests on the surviving validators' *final signed statements* (seals). `rules` is the protocol version.

use super::inherited_state::{ImportedSettings, InheritedState};
use crate::chain_settings::default_parameters;
use crate::error::Error;
use quorate_genesis::{Genesis, GenesisAccount, Predecessor};
use quorate_governance::Rows;
use quorate_platform::clock::now;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::amount::Unit;
use quorate_rpc_client::types::proposals::{contract_warnings, differences, slow_blocks};
use quorate_types::contracts::{ContractMode, ContractSettings};
use quorate_types::state::Roles;
use quorate_types::{Amount, Height, Word};
use serde_json::{Value, json};
use std::path::Path;

const COMPLETE: &str = "the successor includes every block that the old chain committed, and the old chain \
                        can commit no more";

const START: &str = "compare the chain id with all other members. Then copy genesis.json, genesis.state \
                     and\ngenesis.history into the new node directory, and run: quorate node --home NEW";

pub(super) const NEXT: &str = "every member runs the same import against its own node, and compares the chain id.\nThen copy \
                               the document and its .state file into the node directory as genesis.json and genesis.state";

/// Prints a genesis document. `is_new` is set if this command has created it, so that the members have yet to check it.
pub(super) fn report(
    genesis: &Genesis,
    found: Option<&InheritedState>,
    is_new: bool,
    path: &Path,
    output: Output,
) -> Result<(), Error> {
    let supply: u128 = genesis.accounts().iter().map(|account| account.balance.0).sum();
    let (accounts, supply) =
        found.map_or((genesis.accounts().len(), supply), |found| (found.accounts, found.supply.0));
    let rules = found.map_or(genesis.rules(), |found| found.rules);
    let (mut rows, mut json) = summary(genesis, rules, accounts, supply, path);
    match genesis.predecessor().zip(found) {
        Some((source, InheritedState { imported: Some(settings), .. })) => {
            rows.extend(setting_rows(settings));
            rows.extend(claimed_rows(source));
            json["predecessor"] = json!(source);
            json["import"] = json!(settings);
        }
        Some((old, found)) => {
            rows.extend(successor_rows(found, is_new, old, path));
            json["predecessor"] = json!(old);
            json["changed_parameters"] = json!(found.changed_parameters);
            json["complete"] = json!(old.is_complete());
            json["inherited_accounts"] = json!(accounts);
            json["checked"] = json!({ "seals": found.is_derived, "history": found.has_history });
        }
        None => {}
    }
    print(genesis, &rows, &json, output)
}

pub(super) fn print(genesis: &Genesis, rows: &Rows, json: &Value, output: Output) -> Result<(), Error> {
    warnings(genesis).iter().for_each(|warning| output.progress(&format!("warning: {warning}")));
    Ok(output.answer(&table(rows), json)?)
}

/// Returns the table rows and the JSON that describe the genesis document in `path`, whose chain starts with this protocol
/// version, this many accounts and this native supply.
pub(super) fn summary(
    genesis: &Genesis,
    rules: u16,
    accounts: usize,
    supply: u128,
    path: &Path,
) -> (Rows, Value) {
    let quorum = genesis.validator_set().quorum();
    let mut rows = vec![
        ("chain id", genesis.chain_id().to_string()),
        ("name", genesis.name().to_owned()),
        ("time", format!("{} ({} ms)", genesis.timestamp_ms().utc(), genesis.timestamp_ms())),
        (
            "validators",
            format!("{}, of which {} may be faulty; a quorum is {}", quorum.n(), quorum.f(), quorum.q()),
        ),
    ];
    for card in genesis.members() {
        let validator = &card.validator;
        rows.push((
            "",
            format!("{} at {}, identity key {}", &*validator.name, &*card.address, validator.identity),
        ));
    }
    let unit = Unit::native();
    let is_import = genesis.predecessor().is_some_and(Predecessor::is_import);
    let total = unit.count(Amount(supply));
    // An import adds system accounts, so their number would not be the source's.
    rows.push(if is_import {
        ("supply", total)
    } else {
        ("accounts", format!("{accounts}, holding {total} in total"))
    });
    for account in genesis.accounts() {
        let owner = visible(account.address);
        let balance = unit.count(account.balance);
        rows.push(("", format!("{owner} holds {balance}: {}", account.roles)));
    }
    let open = if genesis.parameters().open {
        "yes, anyone can get an account"
    } else {
        "no, only admins can create accounts"
    };
    rows.push(("open", open.to_owned()));
    let has_explicit_consent = rules >= 4 && (is_import || genesis.predecessor().is_none());
    let consent = if has_explicit_consent { ", with explicit consent" } else { "" };
    rows.push(("protocol", format!("version {rules}{consent}")));
    if let Some(settings) = genesis.contracts() {
        rows.push(("contracts", settings.mode.to_string()));
        rows.extend(
            (settings.evm_chain_id != 0).then(|| ("EVM chain id", settings.evm_chain_id.to_string())),
        );
    }
    for (name, [_, value]) in differences(&json!(default_parameters()), &json!(genesis.parameters())) {
        rows.extend((name != "open").then(|| ("parameter", format!("{name} is {value}"))));
    }
    rows.push(("document", path.display().to_string()));
    let validators = genesis.members().iter().map(|card| {
        let validator = &card.validator;
        json!({ "name": validator.name, "address": card.address, "identity": validator.identity,
            "consensus": validator.consensus, "network": validator.network })
    });
    let mut json = json!({
        "chain_id": genesis.chain_id(), "name": genesis.name(), "timestamp_ms": genesis.timestamp_ms(),
        "rules": rules, "validators": validators.collect::<Vec<Value>>(), "faulty_max": quorum.f(), "quorum": quorum.q(),
        "accounts": genesis.accounts(), "supply": Amount(supply), "parameters": genesis.parameters(), "document": path,
    });
    if let Some(settings) = genesis.contracts() {
        json["contracts"] = json!(settings);
    }
    (rows, json)
}

/// Returns the table rows about the chain that a disaster recovery has replaced, for the report on the
/// genesis document in `path`.
fn successor_rows(found: &InheritedState, is_new: bool, old: &Predecessor, path: &Path) -> Rows {
    let names: Vec<&str> = old.sealed_by.iter().map(|name| &**name).collect();
    let names = if names.is_empty() { "nobody".to_owned() } else { names.join(", ") };
    let state = path.with_extension("state");
    let history = path.with_extension("history");
    let verdict = if old.is_complete() {
        ("complete", COMPLETE.to_owned())
    } else {
        ("INCOMPLETE", missing(old.height))
    };
    let whole = if found.has_history {
        "verified"
    } else {
        "is missing, so the explorer will not show the old chain's blocks"
    };
    let checked = if found.is_derived {
        "against the final signed statements and the old ledger"
    } else {
        "NOT against the final signed statements, so its claims about the old chain are unverified"
    };
    let check = format!("quorate genesis check {} *.seal *.card.json --old HOME", path.display());
    let next = match (is_new, found.is_derived) {
        (true, _) => format!("send the files to all members. Each of them runs:\n  {check}\n{START}"),
        (false, true) => START.to_owned(),
        (false, false) => {
            format!("to verify those claims, add the statements and your old ledger:\n  {check}")
        }
    };
    let changed = found.changed_parameters.iter();
    let mut rows: Vec<_> = changed
        .map(|(name, [old, new])| ("CHANGED", format!("{name} was {old}, and is now {new}")))
        .collect();
    rows.extend([
        ("succeeds", format!("{}, chain {}", &*old.name, old.chain)),
        ("last block", format!("{}, {}", old.height, old.block)),
        ("statements", format!("from {names} ({} needed with --liars {})", old.seals_needed, old.liars)),
        verdict,
        ("state", format!("{}, {} entries, root {}", state.display(), old.entries, old.result.state_root)),
        ("history", format!("{} {whole}", history.display())),
        ("checked", checked.to_owned()),
        ("next", next),
    ]);
    rows
}

fn missing(last: Height) -> String {
    format!(
        "too few final signed statements. Blocks above {last} may have been committed, and are not \
         included.\n\
         Ask clients for receipts above height {last}. If lost keys are found, destroy them, because they \
         could continue the old chain"
    )
}

/// Returns the warning about a new chain without an admin. `remedy` says how the command names one.
pub(super) fn missing_admin(remedy: &str) -> String {
    format!(
        "no account is an admin, so appointing one later will need a governance proposal. To name one now, {remedy}"
    )
}

/// Returns the warnings about a genesis document.
fn warnings(genesis: &Genesis) -> Vec<String> {
    let parameters = genesis.parameters();
    let mut warnings = Vec::new();
    let has_admin = genesis.accounts().iter().any(|account| account.roles.has(Roles::ADMIN));
    if genesis.predecessor().is_none() && !has_admin {
        warnings.push(missing_admin("create the document with --account ADDRESS=AMOUNT,admin"));
    }
    if genesis.timestamp_ms() > now() {
        let begins = genesis.timestamp_ms().utc();
        warnings.push(format!(
            "the genesis time {begins} is in the future. The nodes commit no blocks until then"
        ));
    }
    if let count @ 2..4 = genesis.validator_set().quorum().n() {
        warnings.push(format!(
            "a network of {count} validators cannot tolerate a faulty validator. That needs at least four"
        ));
    }
    warnings.extend(slow_blocks(parameters));
    let unsafe_value = parameters.check_timing().and(parameters.check_refill(parameters)).err();
    warnings.extend(unsafe_value.map(|error| format!("these parameters are safe only for tests: {error}")));
    let contracts = genesis.contracts().unwrap_or_default();
    // An idle chain produces no blocks, so Ethereum tools wait in vain for confirmations. That needs a warning only if somebody
    // can deploy contracts, because the clients of the system contracts do not wait.
    let has_deployer = genesis.accounts().iter().any(|account| account.roles.has(Roles::DEPLOYER));
    let waiting = (has_deployer || contracts.mode == ContractMode::Open).then_some(parameters);
    warnings.extend(contract_warnings(ContractSettings::default(), contracts, waiting));
    warnings
}

pub(super) fn source_block(number: u64, hash: Option<Word>) -> (&'static str, String) {
    (
        "source block",
        hash.map_or_else(|| format!("{number}, from a genesis file"), |hash| format!("{number}, {hash}")),
    )
}

pub(super) fn role_row(account: &GenesisAccount) -> (&'static str, String) {
    ("role", format!("{}: {}", visible(account.address), account.roles))
}

/// Returns the table rows about the roles and settings that `genesis check` has found in an imported state.
fn setting_rows(settings: &ImportedSettings) -> Rows {
    let ImportedSettings { contracts, code_bytes, block_interval_ms, roles, .. } = settings;
    let mut rows = vec![
        ("EVM chain id", contracts.evm_chain_id.to_string()),
        ("contracts", format!("{}, with up to {code_bytes} bytes of code", contracts.mode)),
        ("interval", format!("{block_interval_ms} ms")),
    ];
    rows.extend(roles.iter().map(role_row));
    rows
}

/// Returns the table rows about the source that a genesis document names, which `genesis check` cannot verify.
fn claimed_rows(source: &Predecessor) -> Rows {
    let hash = Some(Word(source.block.0)).filter(|hash| *hash != Word::ZERO);
    vec![
        source_block(source.height.0, hash),
        ("state root", Word(source.chain.0).to_string()),
        (
            "checked",
            "the state file belongs to this document, but was NOT compared with the source chain".to_owned(),
        ),
        ("next", NEXT.to_owned()),
    ]
}
