//! A successful and a failing call of each API method, which `api.rs` makes.

use crate::wallet::Wallet;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::state::Validators;
use quorate_types::codec::{Bytes, Text, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::state::{AssetRules, StateKey, asset_id};
use quorate_types::{AccountId, Amount, AssetId, Digest, Transaction, TransactionBody, Word};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The parameters of a successful call of one method, and of failing calls with their expected error reasons.
pub(crate) struct Case {
    pub(crate) good: Value,
    pub(crate) bad: Value,
    pub(crate) reason: &'static str,
}

pub(crate) const fn case(good: Value, bad: Value, reason: &'static str) -> Case {
    Case { good, bad, reason }
}

/// Commits the data that the API test cases query: an asset, an account's data entry, a recorded document
/// hash and a shared folder (files stored on the ledger).
pub(crate) fn fill(node: &Client, wallet: &mut Wallet) -> Transaction {
    let mut instructions = vec![
        Instruction::CreateAsset {
            symbol: Text::new("EUR").unwrap(),
            decimals: 2,
            rules: AssetRules::default(),
            supply_max: None,
            supply: Amount(7),
        },
        Instruction::PutData {
            namespace: wallet.address(),
            key: Bytes::new(b"k".to_vec()).unwrap(),
            value: Bytes::new(b"v".to_vec()).unwrap(),
        },
        Instruction::AnchorDocument { digest: Digest([5; 32]), size: 1, metadata: Bytes::default() },
    ];
    let folder = quorate_files::Folder::first_change();
    instructions.extend(folder.iter().map(|step| step.instruction(wallet.address()).unwrap()));
    let body = TransactionBody::new(wallet.chain, wallet.address(), wallet.nonce, instructions).unwrap();
    let transaction = wallet.sign(body);
    wallet.nonce = wallet.nonce.next();
    node.broadcast_tx_commit(&transaction).unwrap();
    transaction
}

fn hex_of(transaction: &Transaction) -> Value {
    json!({ "tx": hex::encode(transaction.bytes()) })
}

fn by_nonce(address: AccountId, nonce: u64) -> Value {
    json!({ "address": address, "nonce": nonce })
}

/// Returns the test cases of every API method.
pub(crate) fn cases(
    node: &Client,
    wallet: &mut Wallet,
    sent: &Transaction,
    evidence: &str,
) -> BTreeMap<&'static str, Case> {
    let address = wallet.address();
    let nothing = "ee".repeat(32);
    let hash = node.block(None).unwrap().block.hash;
    let asset = asset_id(address, &Text::new("EUR").unwrap());
    let key = hex::encode(encode(&StateKey::Account(address)));
    let no = || json!({ "colour": "red" });
    let payee = SecretKey::from_seed(&[9; 32]).public().into();
    let [first, second, third, next] = std::array::from_fn(|_| wallet.transfer(payee, 1));
    let mut all = BTreeMap::from([
        ("consensus_state", case(json!({}), no(), "bad_parameters")),
        ("num_unconfirmed_txs", case(json!({}), no(), "bad_parameters")),
        ("unconfirmed_txs", case(json!({ "page": 1 }), json!({ "page": "one" }), "bad_parameters")),
        ("consensus_params", case(json!({ "prove": true }), json!({ "height": 9999 }), "behind")),
        ("rules", case(json!({ "prove": true }), json!({ "height": 9999 }), "behind")),
        ("account", case(json!({ "address": address }), json!({ "address": nothing }), "not_found")),
        ("asset", case(json!({ "id": asset }), json!({ "id": nothing }), "not_found")),
        (
            "data",
            case(
                json!({ "namespace": address, "key": "6b" }),
                json!({ "namespace": address, "key": "6c" }),
                "not_found",
            ),
        ),
        (
            "document",
            case(
                json!({ "account": address, "digest": Digest([5; 32]) }),
                json!({ "account": address, "digest": nothing }),
                "not_found",
            ),
        ),
        ("query_state", case(json!({ "key": key }), json!({ "key": "99" }), "bad_parameters")),
        ("block", case(json!({ "height": 1 }), json!({ "height": 9999 }), "not_found")),
        ("block_by_hash", case(json!({ "hash": hash }), json!({ "hash": nothing }), "not_found")),
        ("block_results", case(json!({ "height": 1 }), json!({ "height": 0 }), "not_found")),
        ("header", case(json!({ "height": 1 }), json!({ "height": 0 }), "not_found")),
        ("commit", case(json!({ "height": 1 }), json!({ "height": 0 }), "not_found")),
        ("blockchain", case(json!({ "max_height": 1 }), json!({ "max_height": "x" }), "bad_parameters")),
        ("block_search", case(json!({}), json!({ "query": "a = b" }), "bad_parameters")),
        (
            "tx_search",
            case(
                json!({ "query": "type = asset_created" }),
                json!({ "query": "type = sold" }),
                "bad_parameters",
            ),
        ),
        ("tx", case(json!({ "id": sent.id() }), json!({ "id": nothing }), "not_found")),
        ("sent_tx", case(by_nonce(address, sent.body().nonce.0), by_nonce(address, 99), "not_found")),
        ("light", case(json!({ "from": 0 }), json!({ "from": "x" }), "bad_parameters")),
        ("attest", case(json!({ "challenge": Digest([3; 32]) }), json!({}), "bad_parameters")),
        ("broadcast_tx_async", case(hex_of(&first), json!({ "tx": "zz" }), "undecodable")),
        ("broadcast_tx_sync", case(hex_of(&third), hex_of(sent), "already_committed")),
        ("broadcast_tx_commit", case(hex_of(&second), json!({ "tx": "00" }), "undecodable")),
        ("check_tx", case(hex_of(&next), hex_of(sent), "already_committed")),
        ("simulate_tx", case(hex_of(&next), json!({ "tx": "" }), "undecodable")),
        (
            "broadcast_evidence",
            case(json!({ "evidence": evidence }), json!({ "evidence": "01" }), "bad_parameters"),
        ),
    ]);
    let plain = ["proposals", "health", "status", "links", "net_info", "recovery", "sync", "genesis"];
    all.extend(plain.map(|method| (method, case(json!({}), no(), "bad_parameters"))));
    all.insert("trace_tx", case(json!({ "id": sent.id() }), json!({ "id": "00".repeat(32) }), "not_found"));
    all.extend(of_members(node).into_iter().chain(of_lists(node, address)));
    all.extend(of_folders(address).into_iter().chain(of_applications(sent)).chain(of_contracts(address)));
    all
}

/// Returns the test cases of the API methods about contracts.
fn of_contracts(address: AccountId) -> [(&'static str, Case); 5] {
    let contract = quorate_types::contracts::MULTICALL3;
    let slots = |count: usize| json!({ "address": contract, "slots": vec![Word::ZERO; count] });
    let read = |height: Value| json!({ "address": contract, "input": "42cbb15c", "height": height });
    [
        (
            "contract_code",
            case(json!({ "address": contract }), json!({ "address": "0xee" }), "bad_parameters"),
        ),
        ("contract_storage", case(slots(200), slots(201), "bad_parameters")),
        ("contract_read", case(read(json!("latest")), read(json!(9999)), "behind")),
        ("contract_settings", case(json!({ "prove": true }), json!({ "height": 9999 }), "behind")),
        (
            "ethereum_address",
            case(json!({ "address": address }), json!({ "address": "0xee" }), "bad_parameters"),
        ),
    ]
}

/// Returns the test cases of the API methods of protocol version 4, which run on a chain of their own.
pub(crate) fn of_version_4(address: AccountId, asset: AssetId, hold: Word) -> BTreeMap<&'static str, Case> {
    let nothing = "ee".repeat(32);
    let page = |offset: i8| json!({ "address": address, "offset": offset });
    BTreeMap::from([
        ("registry_settings", case(json!({ "prove": true }), json!({ "height": "x" }), "bad_parameters")),
        ("membership", case(json!({ "address": address }), json!({ "address": nothing }), "not_found")),
        (
            "asset_controls",
            case(json!({ "id": asset, "holder": address }), json!({ "id": nothing }), "not_found"),
        ),
        ("hold", case(json!({ "id": hold }), json!({ "id": Word::ZERO }), "not_found")),
        ("holds", case(page(0), page(-1), "bad_parameters")),
    ])
}

/// Returns the test cases of the API methods that build transactions and report their status.
fn of_applications(sent: &Transaction) -> [(&'static str, Case); 9] {
    let address = sent.body().account;
    let invalid = || json!({ "tx": "00" });
    let payment = |key: &str| json!({ "address": address, "idempotency_key": key });
    let prepare = |steps: Value| json!({ "account": address, "instructions": steps });
    // The only signature is at the end of the encoding, and its key is the sender's address.
    let signatures =
        json!([{ "key": address, "signature": hex::encode(sent.bytes().last_chunk::<64>().unwrap()) }]);
    let assemble = |body: &[u8]| json!({ "body": hex::encode(body), "signatures": signatures });
    [
        ("tx_status", case(json!({ "id": sent.id() }), json!({ "id": "ee" }), "bad_parameters")),
        ("signed_tx_status", case(hex_of(sent), invalid(), "undecodable")),
        ("payment_status", case(payment("INV-7"), payment(" INV-7"), "bad_parameters")),
        (
            "similar_payments",
            case(
                json!({ "address": address, "references": ["inv-7"] }),
                json!({ "address": address, "references": [""] }),
                "bad_parameters",
            ),
        ),
        ("pending_nonce", case(json!({ "address": address }), json!({ "address": "ee" }), "bad_parameters")),
        ("poll_events", case(json!({ "since": "0" }), json!({ "query": "a = b" }), "bad_parameters")),
        (
            "prepare_tx",
            case(prepare(json!(sent.body().instructions[1..])), prepare(json!([])), "bad_parameters"),
        ),
        ("assemble_tx", case(assemble(&encode(sent.body())), assemble(&[0]), "undecodable")),
        ("decode_tx", case(hex_of(sent), invalid(), "undecodable")),
    ]
}

/// Returns the test cases of the API methods for lists, history and account statements.
fn of_lists(node: &Client, address: AccountId) -> [(&'static str, Case); 13] {
    let organisation = node.ask(&Validators::default()).unwrap().value.validators[0].validator.organisation;
    let missing =
        |name: &str, good: Value| case(json!({ name: good }), json!({ name: "ee".repeat(32) }), "not_found");
    let invalid =
        |name: &str, good: &str| case(json!({ name: good }), json!({ name: "-" }), "bad_parameters");
    [
        ("block_at", invalid("time", "9999")),
        ("list_blocks", invalid("from", "2020-03")),
        ("list_transactions", invalid("memo", "invoice")),
        ("list_assets", invalid("order", "desc")),
        ("list_organisations", invalid("order", "asc")),
        ("list_accounts", missing("organisation", json!(organisation))),
        ("list_holders", missing("id", json!("00".repeat(32)))),
        ("list_data", missing("namespace", json!(address))),
        ("list_publishers", invalid("code_hash", &format!("0x{}", "ee".repeat(32)))),
        ("list_collections", missing("member", json!(organisation))),
        ("organisation_activity", missing("id", json!(organisation))),
        ("balance_history", missing("address", json!(address))),
        ("statement", missing("address", json!(address))),
    ]
}

/// Returns the test cases of the API methods that the file relay calls. The relay presents folders that are
/// stored on the ledger as local files.
fn of_folders(address: AccountId) -> [(&'static str, Case); 3] {
    let keys = |keys: &[&str]| json!({ "namespace": address, "keys": keys });
    [
        ("data_many", case(keys(&["6b", "6c"]), keys(&[]), "bad_parameters")),
        ("file", case(json!({ "folder": address }), json!({ "folder": address, "path": "a" }), "not_found")),
        ("attest_settled", case(json!({ "challenge": Digest([3; 32]) }), json!({}), "bad_parameters")),
    ]
}

/// Returns the test cases of the API methods about validators and the organisations that run them.
fn of_members(node: &Client) -> [(&'static str, Case); 4] {
    let first = node.ask(&Validators::default()).unwrap().value.validators.remove(0).validator;
    let nothing = "ee".repeat(32);
    [
        ("validators", case(json!({ "per_page": 2 }), json!({ "min_height": -1 }), "bad_parameters")),
        ("organisation", case(json!({ "id": first.organisation }), json!({ "id": nothing }), "not_found")),
        ("seat", case(json!({ "identity": first.identity }), json!({ "identity": nothing }), "not_found")),
        ("epochs", case(json!({ "before": 1 }), json!({ "before": "x" }), "bad_parameters")),
    ]
}
