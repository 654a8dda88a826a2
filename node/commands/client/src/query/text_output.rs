//! Formats the results of `quorate query` as text.

use crate::amounts::Units;
use crate::contract_output;
use crate::links::issuer_name;
use crate::receipts::{failure, private_event_row};
use crate::system_state::Rows;
use quorate_abi::Abi;
use quorate_platform::output::table;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::amount::Unit;
use quorate_rpc_client::types::block::{BlockView, Outcome, TransactionAnswer};
use quorate_rpc_client::types::contracts::{ContractSettingsView, EthereumAddressView};
use quorate_rpc_client::types::display_symbol;
use quorate_rpc_client::types::epochs::{EpochView, EpochsView};
use quorate_rpc_client::types::idempotency::keyed_payments;
use quorate_rpc_client::types::movements::display_text;
use quorate_rpc_client::types::node::{NetInfoView, Status, UnconfirmedView};
use quorate_rpc_client::types::search::FoundTransactions;
use quorate_rpc_client::types::state::{AccountView, AssetView, DataView, ValidatorsView};
use quorate_rpc_client::types::status::PendingNonceView;
use quorate_rpc_client::types::sync::{Searched, SyncView};
use quorate_sdk::signer_name;
use quorate_types::crypto::KeyKind;
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::parameters::Parameters;
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::receipt::Event;
use quorate_types::text::{shown, shown_lines};
use quorate_types::{AccountId, Instruction, Nonce, ValidatorIndex};
use serde::Serialize;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn status(status: &Status) -> String {
    let votes = match (status.validator, status.voting) {
        (Some(index), true) => format!("yes, as validator {index}"),
        (Some(index), false) => format!(
            "not at the moment, although it is validator {index}. It may be changing views: run `quorate why`"
        ),
        (None, _) => "no, it is an observer".to_owned(),
    };
    let mut rows = vec![
        ("node", status.name.clone()),
        ("chain id", status.chain_id.to_string()),
        ("height", status.height.to_string()),
        ("block", status.block_hash.to_string()),
        ("state root", status.state_root.to_string()),
        ("epoch", status.epoch.to_string()),
        ("view", format!("{}, led by validator {}", status.view, status.primary)),
        ("votes", votes),
        ("peers", status.peers.to_string()),
        ("catching up", if status.catching_up { "yes" } else { "no" }.to_owned()),
    ];
    if let Some(reason) = &status.halted {
        rows.push(("halted", reason.clone()));
    }
    if let Some(reason) = &status.record_lost {
        rows.push(("vote log lost", reason.clone()));
    }
    table(&rows)
}

pub(super) fn sync(view: &SyncView) -> String {
    let rows: Vec<_> = view.rows().into_iter().map(|(name, text)| (name.to_lowercase(), text)).collect();
    table(&rows.iter().map(|(name, text)| (&**name, text.clone())).collect::<Vec<_>>())
}

/// Formats a block as text. `names` has the validator names of the block's epoch, by validator index.
pub(super) fn block(view: &BlockView, names: Option<&[String]>) -> String {
    let block = &view.block;
    let signers: Vec<_> = block.commit.signatures.iter().map(|s| s.validator.to_string()).collect();
    let proof = match block.path.len() {
        0 => "its own commit certificate".to_owned(),
        headers => {
            format!("the commit certificate of height {}, linked by {headers} headers", block.commit.height)
        }
    };
    let mut rows = vec![
        ("height", block.header.height.to_string()),
        ("block", block.hash.to_string()),
        ("parent", block.header.parent.to_string()),
        ("time", block.header.timestamp_ms.utc()),
        ("state root", block.result.state_root.to_string()),
        ("proof", format!("{proof}, signed by validators {}", signers.join(", "))),
        ("epoch", block.header.epoch.to_string()),
    ];
    if let Some(names) = names {
        let name =
            |index: ValidatorIndex| names.get(usize::from(index.0)).map_or("?".into(), |name| shown(name));
        let signers: Vec<_> = block.commit.signatures.iter().map(|one| name(one.validator)).collect();
        rows.extend([
            ("proposer", name(block.header.proposer).into_owned()),
            ("signers", signers.join(", ")),
        ]);
    }
    rows.push(("transactions", view.transactions.len().to_string()));
    for transaction in &view.transactions {
        rows.push(("", transaction.id.to_string()));
    }
    table(&rows)
}

pub(crate) fn receipt(answer: &TransactionAnswer) -> String {
    let receipt = &answer.committed.receipt;
    match (receipt.status, receipt.error) {
        (Outcome::Success, _) => "success".to_owned(),
        (Outcome::Failed, Some(error)) => format!("failed: {}", failure(error)),
        (Outcome::Failed, None) => "failed".to_owned(),
    }
}

pub(super) fn transaction(answer: &TransactionAnswer, units: &Units) -> String {
    let committed = &answer.committed;
    let body = &answer.transaction;
    let mut rows = vec![
        ("id", committed.id.to_string()),
        ("height", committed.height.to_string()),
        ("index", committed.index.to_string()),
        ("receipt", receipt(answer)),
        ("account", visible(body.account)),
        ("nonce", body.nonce.to_string()),
    ];
    rows.extend(body.sponsor.map(|sponsor| ("sponsor", visible(sponsor))));
    let payments = body.body_without_chain().as_ref().map(keyed_payments).unwrap_or_default();
    for (position, instruction) in body.instructions.iter().enumerate() {
        if let Some(payment) = payments.iter().find(|payment| payment.steps.start == position) {
            rows.push((
                "reference",
                format!("{} (of {})", shown(&payment.key.to_string()), visible(payment.payer)),
            ));
        }
        rows.push(("instruction", units.in_words(&json!(instruction)).to_string()));
        if let Instruction::Transfer { memo, .. } = &instruction.instruction
            && !memo.is_empty()
        {
            rows.push(("memo", display_text(memo)));
        }
    }
    rows.extend(contract_rows(answer, units));
    table(&rows)
}

/// Formats an account. `name` has the row with its display name, and `details` those about its consent and its escrowed amounts.
pub(super) fn account(account: &AccountView, name: Rows, details: Rows, units: &Units) -> String {
    let mut rows = vec![("address", account.address.bech32m())];
    rows.extend(name);
    rows.extend([
        ("in hex", account.address.to_string()),
        ("nonce", account.nonce.to_string()),
        ("status", word(&account.status)),
        ("roles", account.roles.names().collect::<Vec<_>>().join(", ")),
        ("work left", format!("{} work units", account.quota.work_left)),
        ("storage", format!("{} bytes of state", account.quota.state_bytes)),
    ]);
    rows.extend(account.address.wallet_address().map(|address| ("ethereum", address.checksummed())));
    if let Some(organisation) = account.organisation {
        rows.push(("organisation", organisation.to_string()));
    }
    rows.extend(details);
    for key in &account.keys {
        rows.push(("key", format!("{}, weight {} of {}", key.key, key.weight, account.threshold)));
    }
    for balance in &account.balances {
        let frozen = if balance.frozen { ", frozen" } else { "" };
        rows.push(("balance", format!("{}{frozen}", units.exactly(balance.asset, balance.amount))));
    }
    if !account.lists_all_balances() {
        rows.push(("", format!("only some of the account's {} assets are listed", account.holdings)));
    }
    table(&rows)
}

pub(super) fn nonces(view: &PendingNonceView) -> String {
    let mut rows = vec![
        ("next committed", view.nonce.to_string()),
        ("pending nonce", view.pending_nonce.to_string()),
        ("in the mempool", view.pending.to_string()),
    ];
    if !view.missing.is_empty() {
        rows.push(("missing", view.missing.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")));
    }
    rows.extend(view.blocked.as_ref().map(|why| ("blocked", format!("nonce {}, because {why}", view.nonce))));
    let advice = if view.stuck().is_empty() {
        ""
    } else {
        "To get past these nonces, run: quorate tx skip-nonce --key FILE"
    };
    table(&rows) + advice
}

pub(super) fn asset(asset: &AssetView, token: Option<EthereumAddressView>, controls: Rows) -> String {
    let unit = Unit::new(&asset.symbol, asset.decimals);
    let most = asset
        .supply_max
        .map_or_else(|| "no maximum".to_owned(), |max| format!("at most {}", unit.count(max)));
    let rules =
        [(asset.rules.mint, "mintable"), (asset.rules.burn, "burnable"), (asset.rules.freeze, "freezable")];
    let rules = rules.map(|(is_set, rule)| format!("{}{rule}", if is_set { "" } else { "not " }));
    let imitates_native = asset.issuer.is_some() && asset.symbol.eq_ignore_ascii_case(NATIVE_SYMBOL);
    let note = if imitates_native { " (not the native asset)" } else { "" };
    let mut rows = vec![
        ("asset", asset.id.to_string()),
        ("symbol", display_symbol(&asset.symbol) + note),
        ("issuer", issuer_name(asset.issuer)),
        ("supply", format!("{}, {most}", unit.count(asset.supply))),
        ("decimals", asset.decimals.to_string()),
        ("rules", rules.join(", ")),
    ];
    if let Some(token) = token {
        let link = if token.linked { "linked" } else { "not linked" };
        rows.push(("ERC-20", format!("{}, {link}", token.ethereum_address.checksummed())));
    }
    rows.extend(controls);
    table(&rows)
}

/// Formats bytes as text with invisible characters escaped, or in hex if they are not text.
fn readable(bytes: &[u8]) -> String {
    match std::str::from_utf8(bytes) {
        Ok(text) if !text.contains('\0') => shown_lines(text).into_owned(),
        _ => format!("0x{}", hex::encode(bytes)),
    }
}

pub(super) fn data(data: &DataView) -> String {
    table(&[
        ("namespace", visible(data.namespace)),
        ("key", readable(&data.key)),
        ("value", readable(&data.value)),
        ("owner", visible(data.owner)),
        ("written at", data.written.to_string()),
    ])
}

pub(super) fn validators(set: &ValidatorsView) -> String {
    let mut rows = vec![
        ("epoch", set.epoch.to_string()),
        ("checkpoint", TrustedCheckpoint { epoch: set.epoch, set: set.set_hash }.to_string()),
        ("quorum", format!("{} of {}; {} may be faulty", set.quorum, set.total, set.faulty_max)),
    ];
    for entry in &set.validators {
        let validator = &entry.validator;
        let index = entry.index;
        rows.push(("validator", format!("{index}  {}  {}", &*validator.name, validator.consensus)));
    }
    table(&rows)
}

pub(super) fn epochs(found: &EpochsView) -> String {
    let line = |one: &EpochView| {
        let began = one.change.as_ref().map_or_else(
            || "genesis".to_owned(),
            |change| format!("{change} in block {}, {}", change.height, change.timestamp_ms.utc()),
        );
        format!("epoch {}  quorum {} of {}  {began}", one.epoch, one.quorum, one.names.len())
    };
    let more =
        found.next.map_or_else(|| "no more results".to_owned(), |next| format!("more with --before {next}"));
    found.epochs.iter().map(line).chain([more]).collect::<Vec<_>>().join("\n")
}

pub(super) fn parameters(parameters: &Parameters) -> String {
    let json = json!(parameters);
    let rows = json.as_object().into_iter().flatten();
    table(&rows.map(|(name, value)| (name.as_str(), value.to_string())).collect::<Vec<_>>())
}

pub(super) fn peers(info: &NetInfoView) -> String {
    let mut lines = vec![format!("{} peers", info.peers.len())];
    for peer in &info.peers {
        let who = peer.validator.map_or_else(|| "observer".to_owned(), |index| format!("validator {index}"));
        // `said` is the last status message that the peer has sent.
        let status = peer.said.as_ref().map_or_else(
            || "no status received yet".to_owned(),
            |status| {
                let trip = status.round_trip_us as f64 / 1_000.0;
                let clock = status.clock_ahead_ms;
                format!(
                    "height {}, round trip {trip:.1} ms, clock {clock:+} ms, version {}",
                    status.height,
                    shown(&status.version)
                )
            },
        );
        lines.push(format!("{who:12}  {}  {status}", peer.network));
    }
    lines.join("\n")
}

/// Formats the pending transactions as text. `next` returns an account's next nonce, which shows the
/// transactions that wait behind a nonce gap.
pub(super) fn mempool(view: &UnconfirmedView, next: impl Fn(AccountId) -> Option<Nonce>) -> String {
    let mut lines = vec![format!("{} pending transactions", view.total)];
    let waiting: BTreeSet<_> = view.transactions.iter().map(|one| (one.account, one.nonce)).collect();
    let accounts: BTreeSet<_> = waiting.iter().map(|(account, _)| *account).collect();
    // The account's first nonce that no pending transaction has.
    let missing = |account: &AccountId| {
        let mut nonce = next(*account)?;
        while waiting.contains(&(*account, nonce)) {
            nonce = nonce.next();
        }
        Some((*account, nonce))
    };
    let missing: BTreeMap<_, _> = accounts.iter().filter_map(missing).collect();
    for one in &view.transactions {
        let gap = missing.get(&one.account).filter(|missing| one.nonce > **missing);
        let whose = if view.total > view.transactions.len() { "" } else { ", which is not in the mempool" };
        let gap = gap.map_or_else(String::new, |nonce| format!("; waits for nonce {nonce}{whose}"));
        lines.push(format!("{}  nonce {} of {}{gap}", one.id, one.nonce, visible(one.account)));
    }
    lines.join("\n")
}

pub(super) fn found(Searched { found, first_block }: &Searched<FoundTransactions>) -> String {
    let line = |one: &TransactionAnswer| {
        format!("{}.{}  {}  {}", one.committed.height, one.committed.index, one.committed.id, receipt(one))
    };
    let mut lines: Vec<_> = found.transactions.iter().map(line).collect();
    lines.push(match (found.next, first_block) {
        (Some(next), _) => format!("more with --before {next}"),
        (None, Some(first)) => {
            format!(
                "no more results from height {first} on. Older blocks are pruned here, so search them on \
                 an archive node"
            )
        }
        (None, None) => "no more results".to_owned(),
    });
    lines.join("\n")
}

/// Returns the name that a value has in JSON.
pub(super) fn word(value: &impl Serialize) -> String {
    json!(value).as_str().unwrap_or_default().to_owned()
}

pub(super) fn settings(view: &ContractSettingsView) -> String {
    let chain_id = if view.evm_chain_id == 0 { "none".to_owned() } else { view.evm_chain_id.to_string() };
    table(&[
        ("mode", view.mode.to_string()),
        ("EVM chain id", chain_id),
        ("block number", format!("height + {}", view.number_offset)),
    ])
}

pub(super) fn address(view: &EthereumAddressView) -> String {
    let linked = match (view.ethereum_address.is_reserved(), view.linked) {
        (false, _) => "not needed",
        (true, true) => "yes",
        (true, false) if view.ethereum_address.is_asset() => "no, so contracts cannot use the asset",
        (true, false) => "no, so the Ethereum address cannot receive payments",
    };
    let owner = match view.asset {
        Some(asset) => ("asset", asset.to_string()),
        None => ("account", view.account.map_or_else(|| "none".to_owned(), visible)),
    };
    let contract =
        view.code_hash.map_or_else(|| "no".to_owned(), |hash| format!("yes, with the code hash {hash}"));
    table(&[
        ("ethereum", view.ethereum_address.checksummed()),
        owner,
        ("linked", linked.to_owned()),
        ("contract", contract),
    ])
}

/// Returns the rows that describe a transaction's Ethereum hash, its keys other than Ed25519, and its contract calls.
fn contract_rows(answer: &TransactionAnswer, units: &Units) -> Vec<(&'static str, String)> {
    let transaction = &answer.transaction;
    let mut rows =
        Vec::from_iter(transaction.ethereum_hash().map(|hash| ("ethereum hash", hash.to_string())));
    for (key, kind) in transaction.signers.iter().zip(transaction.signer_kinds()) {
        rows.extend(
            (kind != KeyKind::Ed25519)
                .then(|| ("signer", format!("{} ({})", signer_name(*key), word(&kind)))),
        );
    }
    rows.extend(answer.committed.receipt.events.iter().filter_map(private_event_row));
    for event in &answer.committed.receipt.events {
        match event {
            Event::ContractRan { gas_used, contracts, logs, balances, .. } => {
                rows.push(("gas used", gas_used.to_string()));
                rows.extend(contracts.iter().map(|address| ("created", address.checksummed())));
                for log in logs.iter() {
                    rows.push(("log", json!(log).to_string()));
                    let decoded = contract_output::event(log, &Abi::default());
                    rows.extend(decoded.map(|decoded| ("", decoded.to_string())));
                }
                for change in balances.iter() {
                    let [before, after] =
                        [change.before, change.after].map(|amount| units.words(change.asset, amount));
                    rows.push(("balance", format!("{} from {before} to {after}", visible(change.account))));
                }
            }
            Event::ContractFailed { gas_used, revert_data } => {
                rows.push(("gas used", gas_used.to_string()));
                rows.extend(
                    (!revert_data.is_empty()).then(|| ("revert data", hex::encode_prefixed(&**revert_data))),
                );
            }
            _ => {}
        }
    }
    rows
}
