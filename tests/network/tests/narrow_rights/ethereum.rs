//! Tries every method and subscription of the Ethereum API.

use super::probes::{Class, Request, Socket, classify};
use super::world::{Aim, World, transfer};
use crate::program::wait_until;
use quorate_ethereum_api::EthereumApi;
use quorate_types::contracts::{MULTICALL3, asset_address, encode_call, sign_ethereum_transaction};
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::{Address, Word};
use serde_json::{Value, json};

const CLASSES: [(Class, &str); 4] = [
    (
        Class::Own,
        "eth_call eth_estimateGas eth_getBalance eth_getTransactionByHash eth_getTransactionCount
         eth_getTransactionReceipt eth_sendRawTransaction",
    ),
    (
        Class::Open,
        "eth_accounts eth_baseFee eth_blockNumber eth_capabilities eth_chainId eth_coinbase eth_config eth_feeHistory
         eth_gasPrice eth_getBlockByHash eth_getBlockByNumber eth_getCode eth_getHeaderByHash eth_getHeaderByNumber
         eth_maxPriorityFeePerGas eth_syncing net_listening net_version web3_clientVersion web3_sha3",
    ),
    (Class::Special, "eth_subscribe eth_unsubscribe"),
    (
        Class::Closed,
        "debug_getRawTransaction debug_traceBlockByHash debug_traceBlockByNumber debug_traceCall debug_traceTransaction
         eth_createAccessList eth_fillTransaction eth_getBlockReceipts eth_getBlockTransactionCountByHash
         eth_getBlockTransactionCountByNumber eth_getFilterChanges eth_getFilterLogs eth_getLogs
         eth_getRawTransactionByBlockHashAndIndex eth_getRawTransactionByBlockNumberAndIndex eth_getRawTransactionByHash
         eth_getStorageAt eth_getStorageValues eth_getTransactionByBlockHashAndIndex
         eth_getTransactionByBlockNumberAndIndex eth_getUncleByBlockHashAndIndex eth_getUncleByBlockNumberAndIndex
         eth_getUncleCountByBlockHash eth_getUncleCountByBlockNumber eth_newBlockFilter eth_newFilter
         eth_newPendingTransactionFilter eth_uninstallFilter net_peerCount txpool_content txpool_contentFrom
         txpool_status",
    ),
];

fn balance_of(world: &World, holder: Address) -> Value {
    let input = encode_call("balanceOf(address)", &[holder.into()], None);
    json!({ "to": asset_address(world.asset), "data": hex::encode_prefixed(input) })
}

/// Returns parameters that aim a method at a person. `block` is the one with the payroll.
fn params(world: &World, aim: &Aim, block: &Value, method: &str) -> Value {
    let raw = aim.ethereum.ethereum_raw().unwrap();
    match method {
        "eth_getBalance" | "eth_getCode" | "eth_getTransactionCount" => json!([aim.wallet, "latest"]),
        "eth_getTransactionByHash" | "eth_getTransactionReceipt" => json!([Word::keccak(raw)]),
        "eth_sendRawTransaction" => json!([hex::encode_prefixed(raw)]),
        "eth_call" => json!([balance_of(world, aim.wallet), "latest"]),
        "eth_estimateGas" => json!([{ "from": aim.wallet, "to": Address([9; 20]), "value": "0x1" }]),
        "eth_getBlockByHash" => json!([block["hash"], true]),
        "eth_getBlockByNumber" => json!([block["number"], true]),
        "eth_getHeaderByHash" => json!([block["hash"]]),
        "eth_getHeaderByNumber" => json!([block["number"]]),
        "eth_feeHistory" => json!(["0x1", "latest"]),
        "web3_sha3" => json!(["0x"]),
        _ => json!([]),
    }
}

fn has_logs(header: &Value) -> bool {
    header["logsBloom"].as_str().unwrap()[2..].contains(|digit| digit != '0')
}

pub(super) fn try_methods(world: &World) {
    let request = |method: &str, params: Value| Request::rpc(&world.ethereum_url, method, &params);
    let number = format!("{:#x}", world.payroll["height"].as_u64().unwrap());
    let payroll = request("eth_getBlockByNumber", json!([number, true]));
    let block = world.fully(&payroll).json["result"].take();
    for (method, class) in classify(&EthereumApi::method_names().map(str::to_owned).collect(), &CLASSES) {
        let aimed = |aim: &Aim| request(&method, params(world, aim, &block, &method));
        world.probe(class, &world.narrow[..1], aimed);
        // The organisation has neither wallet.
        world.probe(if class == Class::Own { Class::Special } else { class }, &world.narrow[1..], aimed);
    }

    let token = &world.narrow[0];
    let shown = world.narrowly(token, &payroll).json["result"].take();
    assert!(has_logs(&block) && !has_logs(&shown) && shown["transactions"] == json!([]), "{shown}");
    let own = world.own.wallet;
    let code = json!({ "code": "0x00" });
    for (method, params) in [
        ("eth_getCode", json!([MULTICALL3])),
        ("eth_call", json!([{ "from": own, "to": MULTICALL3, "data": balance_of(world, own)["data"] }])),
        ("eth_call", json!([{ "from": own, "data": "0x00" }])),
        ("eth_call", json!([{ "from": own, "to": own }, "latest", { own.to_string(): code }])),
    ] {
        assert_eq!(world.narrowly(token, &request(method, params)).outcome(), "forbidden", "{method}");
    }
    let receipt = request("eth_getTransactionReceipt", json!([format!("0x{}", world.payroll_id())]));
    assert_eq!(
        [world.fully(&receipt).outcome(), world.narrowly(token, &receipt).outcome()],
        ["ok", "not_found"]
    );
}

/// Pays with the customer's wallet while a subscription follows the headers.
pub(super) fn try_a_payment_and_subscriptions(world: &World) {
    let token = &world.narrow[0];
    let ask =
        |method, params: Value| world.narrowly(token, &Request::rpc(&world.ethereum_url, method, &params));
    let mut socket = Socket::connect(&world.ethereum_url, "/", token);
    for kind in ["logs", "newPendingTransactions"] {
        assert_eq!(socket.call("eth_subscribe", &json!([kind]))["error"]["data"]["reason"], "forbidden");
    }
    assert_eq!(socket.call("eth_subscribe", &json!(["newHeads"]))["result"], "0x1");

    let listed = world.shell.0.manifest().ethereum.unwrap();
    let secret: Word = listed["accounts"][0]["private_key"].as_str().unwrap().parse().unwrap();
    let key = Secp256k1Key::from_bytes(&secret.0).unwrap();
    let chain_id = listed["chain_id"].as_u64().unwrap();
    let submit = |to, input: &[u8]| {
        let raw = sign_ethereum_transaction(&key, chain_id, 1, 300_000, Some(to), 0, input);
        ask("eth_sendRawTransaction", json!([hex::encode_prefixed(raw)]))
    };
    assert_eq!(submit(MULTICALL3, &[]).outcome(), "forbidden");
    let hash = submit(asset_address(world.asset), &transfer(Address([9; 20]), 7)).json["result"].take();
    let mut receipt = Value::Null;
    wait_until("the payment has a receipt", || {
        receipt = ask("eth_getTransactionReceipt", json!([hash])).json["result"].take();
        !receipt.is_null()
    });
    assert!(receipt["status"] == "0x1" && has_logs(&receipt), "{receipt}");
    let mut headers = std::iter::repeat_with(|| socket.receive()["params"]["result"].take());
    assert!(!has_logs(&headers.find(|header| header["hash"] == receipt["blockHash"]).unwrap()));
}
