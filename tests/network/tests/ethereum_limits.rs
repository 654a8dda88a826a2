//! The limits of the Ethereum API. `tests/ethereum-api/` tests its methods.

use crate::devnet::Devnet;
use crate::evm::EthereumWallet;
use crate::program::{assert_says, program};
use crate::version4_shell::Shell;
use quorate_sdk::api::contract_calls::contract_address;
use quorate_types::{Address, Word};
use serde_json::{Value, json};
use std::fs;
use std::net::TcpStream;
use tungstenite::WebSocket;

/// A contract that emits as many logs as the first word of its input says.
///
/// `PUSH0 CALLDATALOAD  JUMPDEST PUSH0 PUSH0 LOG0  PUSH1 1 SWAP1 SUB DUP1 PUSH1 2 JUMPI`
const LOGGER: &str = "5f355b5f5fa06001900380600257";

struct Client(WebSocket<TcpStream>);

fn request(method: &str, params: Value) -> Value {
    json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params })
}

impl Client {
    fn connect(devnet: &Devnet) -> Self {
        let url = devnet.manifest().validators[0].ethereum.clone().unwrap();
        let stream = TcpStream::connect(url.strip_prefix("http://").unwrap()).unwrap();
        Self(tungstenite::client(url.replace("http", "ws"), stream).unwrap().0)
    }

    fn send(&mut self, message: &Value) -> Value {
        self.0.send(message.to_string().into()).unwrap();
        let reply = std::iter::repeat_with(|| self.0.read().unwrap()).find(tungstenite::Message::is_text);
        serde_json::from_str(reply.unwrap().to_text().unwrap()).unwrap()
    }

    fn result(&mut self, method: &str, params: Value) -> Value {
        let mut reply = self.send(&request(method, params));
        assert!(reply["error"].is_null(), "{reply}");
        reply["result"].take()
    }

    fn error(&mut self, method: &str, params: Value) -> String {
        self.send(&request(method, params))["error"].to_string()
    }

    /// Sends a batch of JSON-RPC calls, and returns for each call whether it succeeded.
    fn batch(&mut self, calls: impl Iterator<Item = Value>) -> Vec<bool> {
        self.send(&calls.collect()).as_array().unwrap().iter().map(|reply| reply["error"].is_null()).collect()
    }
}

fn length(list: &Value) -> usize {
    list.as_array().unwrap().len()
}

#[test]
fn requests_to_the_ethereum_api_are_limited() {
    let devnet = Devnet::start_with(program(), 1, "--ethereum-port PORT --max-idle-ms 0");
    let chain = devnet.chain();
    let mut client = Client::connect(&devnet);
    let mut wallet = EthereumWallet::funded(&devnet, 0);
    let address = Address([7; 20]);
    let slots = |count| json!([{ address.to_string(): vec!["0x1"; count] }]);
    assert_eq!(length(&client.result("eth_getStorageValues", slots(1_024))[address.to_string()]), 1_024);
    assert_says(&client.error("eth_getStorageValues", slots(1_025)), &["too many slots"]);
    let filter = |count| json!([{ "address": address, "topics": [vec![Word::ZERO; count]] }]);
    assert_eq!(client.result("eth_getLogs", filter(1_999)), json!([]));
    assert_says(&client.error("eth_getLogs", filter(2_000)), &["at most 2000"]);

    for _ in 0..130 {
        chain.commit(0, &wallet.sign(Some(address), 21_000, &[]));
    }
    let history = client.result("eth_feeHistory", json!(["0x400", "0x82", vec![50; 100]]));
    assert_eq!((length(&history["gasUsedRatio"]), &history["oldestBlock"]), (128, &json!("0x3")));
    assert_says(&client.error("eth_feeHistory", json!(["0x1", "latest", vec![50; 101]])), &["at most 100"]);

    // The batch has more submissions than are in progress together, and the call after them waits for all.
    let mut calls = Vec::new();
    for _ in 0..300 {
        let raw = hex::encode_prefixed(wallet.sign(Some(address), 21_000, &[]).ethereum_raw().unwrap());
        calls.push(request("eth_sendRawTransaction", json!([raw])));
    }
    calls.push(request("eth_getTransactionCount", json!([wallet.account().wallet_address(), "pending"])));
    assert_eq!(client.send(&calls.into())[300]["result"], format!("{:#x}", wallet.nonce));

    let subscribed = client.batch(std::iter::repeat_n(request("eth_subscribe", json!(["logs"])), 129));
    assert_eq!(subscribed, [vec![true; 128], vec![false]].concat());
}

#[test]
fn too_many_logs_are_rejected_but_one_block_is_always_served() {
    let devnet = Devnet::start_with(program(), 1, "--ethereum-port PORT --max-idle-ms 0");
    let chain = devnet.chain();
    let mut client = Client::connect(&devnet);
    let mut wallet = EthereumWallet::funded(&devnet, 0);
    let logger = Some(wallet.deploy(&chain, LOGGER));
    let filter = client.result("eth_newFilter", json!([{}]));
    for count in [1, 10_001] {
        chain.commit(0, &wallet.sign(logger, 5_000_000, &Word::from(count).0));
    }
    let error = client.error("eth_getLogs", json!([{ "fromBlock": "0x0" }]));
    assert_says(&error, &["-32005", "more than 10000 results", "[0x0, 0x2]"]);
    let logs = client.result("eth_getLogs", json!([{ "fromBlock": "0x3", "toBlock": "0x3" }]));
    assert_eq!(length(&logs), 10_001);
    let polls = [(); 3].map(|()| client.result("eth_getFilterChanges", json!([filter])));
    assert_eq!(polls.each_ref().map(length), [10_000, 2, 0]);
    assert_eq!(polls[1][0], logs[9_999]);
}

#[test]
fn the_size_of_code_and_the_gas_of_calls_follow_their_settings() {
    let mut shell = Shell::start("--code-bytes-max 50000 --ethereum-port PORT --max-idle-ms 0");
    // Init code that returns this many zeros.
    let init_code = |bytes: u16| format!("61{bytes:04x}5ff3");
    fs::write(shell.0.beside("larger"), init_code(50_001)).unwrap();
    shell.fails("root", "deploy @larger", "more than 50000 bytes");
    fs::write(shell.0.beside("largest"), init_code(50_000)).unwrap();
    shell.tx("root", "deploy @largest --salt 0");
    let address = contract_address(&hex::decode(init_code(50_000)).unwrap(), Word::ZERO);
    shell.succeed(&format!("contract prove {address} --code --genesis @genesis --out @code"));
    shell.shows("proof verify @code --genesis @genesis", &["50000 bytes"]);

    shell.0.stop();
    let config = shell.0.home(0).join("config.toml");
    fs::write(&config, format!("ethereum_call_gas = 50000000\n{}", fs::read_to_string(&config).unwrap()))
        .unwrap();
    shell.0.start_again();
    let mut client = Client::connect(&shell.0);
    let zeros = |bytes: usize| "00".repeat(bytes);
    assert_eq!(client.result("eth_getCode", json!([address, "latest"])), format!("0x{}", zeros(50_000)));
    // The gas limit must allow for the code's size, although the call uses only 21,000 gas.
    let estimate = client.result("eth_estimateGas", json!([{ "to": address }]));
    let estimate = u64::from_str_radix(&estimate.as_str().unwrap()[2..], 16).unwrap();
    assert!((50_000 - 24_576..26_000).contains(&estimate), "{estimate}");
    let with_code = |code: &str| json!([{ "to": address }, "latest", { address.to_string(): { "code": format!("0x{code}") } }]);
    // `GAS PUSH0 MSTORE  PUSH1 32 PUSH0 RETURN`, in code that needs two parts.
    let gas_left = client.result("eth_call", with_code(&format!("5a5f5260205ff3{}", zeros(30_000))));
    assert_eq!(gas_left, format!("0x{:064x}", 50_000_000 - 21_002));
    assert_says(&client.error("eth_call", with_code(&zeros(50_001))), &["longer than 50000 bytes"]);
    // `PUSH4 0xffffffff MLOAD` needs more gas than any call has.
    assert_says(&client.error("eth_estimateGas", with_code("63ffffffff51")), &["allowance (16777216)"]);
}
