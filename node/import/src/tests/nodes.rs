//! Reads from scripted nodes that respond in the documented formats of Besu and of geth 1.10, on which GoQuorum is based.

use super::*;
use crate::progress::Progress;
use crate::source::{Node, RESPONSE_BYTES_MAX};
use crate::{Choices, ImportError};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use std::cell::{Cell, RefCell};
use std::io::{Cursor, Read};
use std::rc::Rc;

const LAST: u64 = 1_200;
/// The only block with a transaction, which creates the contract.
const DEPLOYMENT: &str = "0x2";

type Script = fn(&str, &Value) -> Result<Value, &'static str>;

fn block(tag: &Value) -> Value {
    let number = u64::from_str_radix(&tag.as_str().unwrap()[2..], 16).unwrap();
    let mut block = header(number);
    block["miner"] = json!(Address([0xdd; 20]));
    block["transactions"] = if tag == DEPLOYMENT { json!([ROOT]) } else { json!([]) };
    if number <= LAST { block } else { Value::Null }
}

fn besu(method: &str, params: &Value) -> Result<Value, &'static str> {
    if method == "eth_getBlockByNumber" {
        return Ok(block(&params[0]));
    }
    let account = dumped().into_iter().find(|account| account["address"] == params[0]);
    let field = |name: &str| account.as_ref().and_then(|account| account.get(name).cloned());
    Ok(match method {
        "eth_chainId" => json!("0x1092"),
        "eth_blockNumber" => json!(format!("{LAST:#x}")),
        "trace_replayBlockTransactions" => {
            let mut storage = dumped()[2]["storage"].clone();
            // A later transaction has cleared this slot again.
            storage[format!("{:#066x}", 1)] = json!({ "+": "0x01" });
            let created = json!({ "balance": { "+": "0x0" }, "storage": storage });
            json!([{ "output": "0x", "stateDiff": { CONTRACT.to_string(): created }, "trace": [], "vmTrace": null }])
        }
        "eth_getProof" if account.is_none() => return Err("Account not found"),
        "eth_getProof" => {
            json!({ "balance": field("balance"), "nonce": field("nonce"), "storageHash": field("root"), "accountProof": [] })
        }
        "eth_getCode" => field("code").unwrap_or_else(|| json!("0x")),
        "eth_getStorageAt" => {
            field("storage").unwrap().get(params[1].as_str().unwrap()).cloned().unwrap_or(json!("0x0"))
        }
        _ => return Err("Method not found"),
    })
}

/// Returns one account in each page.
fn goquorum(method: &str, params: &Value) -> Result<Value, &'static str> {
    match method {
        "web3_clientVersion" => Ok(json!("Geth/v1.10.3-stable(quorum-v24.4.1)/linux-amd64/go1.20")),
        "debug_accountRange" => {
            let start =
                BASE64_STANDARD.decode(params[1].as_str().unwrap()).map_err(|_| "illegal base64 data")?;
            let key = |account: &Value| hex::decode(account["key"].as_str().unwrap()).unwrap();
            let mut rest = dumped().into_iter().filter(|account| key(account) >= start);
            let account = rest.next().unwrap();
            let next = rest.next().map(|next| BASE64_STANDARD.encode(key(&next)));
            Ok(
                json!({ "root": &ROOT[2..], "accounts": { account["address"].as_str().unwrap(): account }, "next": next }),
            )
        }
        _ => besu(method, params),
    }
}

struct Scripted {
    node: Node,
    /// The methods that the node has answered.
    calls: Rc<RefCell<Vec<String>>>,
    /// The number of requests after which the node cannot be reached.
    requests_left: Rc<Cell<usize>>,
    source: Source,
    _directory: TempDir,
}

impl Scripted {
    fn new(script: Script, is_traced: bool) -> Self {
        let calls = Rc::<RefCell<Vec<String>>>::default();
        let requests_left = Rc::new(Cell::new(usize::MAX));
        let log = Rc::clone(&calls);
        let left = Rc::clone(&requests_left);
        let respond = move |call: &Value| {
            let method = call["method"].as_str().unwrap();
            log.borrow_mut().push(method.to_owned());
            match script(method, &call["params"]) {
                Ok(result) => json!({ "id": call["id"], "result": result }),
                Err(message) => json!({ "id": call["id"], "error": { "code": -32000, "message": message } }),
            }
        };
        let node = Node(Box::new(move |request| {
            left.set(
                left.get().checked_sub(1).ok_or_else(|| ImportError::Node("connection refused".into()))?,
            );
            // JSON-RPC allows any order.
            let response = request
                .as_array()
                .map_or_else(|| respond(request), |all| all.iter().rev().map(&respond).collect());
            Ok(Box::new(Cursor::new(response.to_string())))
        }));
        let directory = TempDir::new().unwrap();
        let mut genesis: Value = serde_json::from_str(GENESIS).unwrap();
        genesis["alloc"].as_object_mut().unwrap().remove(&CONTRACT.to_string());
        let trace_from = is_traced.then(|| save(&directory, "genesis", genesis.to_string()));
        let source = Source { trace_from, work: directory.path().join("work"), ..Source::default() };
        Self { node, calls, requests_left, source, _directory: directory }
    }

    fn read(&self, block: u64) -> Result<Snapshot> {
        self.calls.take();
        self.source.read_with(Some((&self.node, block)), &Progress::new(&|_| {}))
    }

    fn count(&self, method: &str) -> usize {
        self.calls.borrow().iter().filter(|called| *called == method).count()
    }
}

#[test]
fn besus_keys_are_found_in_traces_and_a_later_block_traces_only_what_is_new() {
    let besu = Scripted::new(besu, true);
    let snapshot = besu.read(1_100).unwrap();
    assert_eq!(snapshot.state_root.to_string(), ROOT);
    assert!(!snapshot.has_private_state);
    drop(snapshot);
    assert_eq!(besu.read(LAST).unwrap().block, LAST);
    assert_eq!((besu.count("trace_replayBlockTransactions"), besu.count("eth_getBlockByNumber")), (0, 102));
    assert_eq!(besu.count("eth_getStorageAt"), 3, "the values belong to the new block");
}

#[test]
fn a_clique_signer_that_has_only_received_fees_is_found() {
    let besu = Scripted::new(besu, true);
    let path = besu.source.trace_from.as_ref().unwrap();
    let mut genesis: Value = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
    genesis["alloc"].as_object_mut().unwrap().remove(&hex::encode(BANK.0)).unwrap();
    genesis["config"] = json!({ "clique": { "blockperiodseconds": 5 } });
    std::fs::write(path, genesis.to_string()).unwrap();
    assert!(failure(besu.read(LAST)).contains("but the source block has"));

    let extra_data = [&[0; 32][..], &[0xee; 20], &BANK.0, &[0; 65]].concat();
    genesis["extraData"] = json!(format!("0x{}", hex::encode(extra_data)));
    std::fs::write(path, genesis.to_string()).unwrap();
    assert_eq!(besu.read(LAST).unwrap().state_root.to_string(), ROOT);
}

#[test]
fn an_import_that_is_cut_off_at_any_request_continues() {
    for (script, is_traced, method) in
        [(besu as Script, true, "eth_getBlockByNumber"), (goquorum, false, "debug_accountRange")]
    {
        let mut counts = Vec::new();
        for requests in 0.. {
            let node = Scripted::new(script, is_traced);
            node.requests_left.set(requests);
            if node.read(LAST).is_ok() {
                break;
            }
            node.requests_left.set(usize::MAX);
            assert_eq!(node.read(LAST).unwrap().state_root.to_string(), ROOT);
            counts.push(node.count(method));
        }
        assert!(2 * counts[counts.len() - 1] < counts[0], "{counts:?}");
    }
}

#[test]
fn a_block_that_is_not_the_last_is_noticed() {
    let is_noticed = |block| {
        let survey =
            Scripted::new(goquorum, false).read(block).unwrap().survey(&mut Choices::default()).unwrap();
        survey.notices.iter().any(|notice| notice.text.contains("later blocks"))
    };
    assert_eq!([LAST - 1, LAST].map(is_noticed), [true, false]);
}

#[test]
fn a_copy_of_a_running_chain_has_another_evm_chain_id_unless_one_is_given() {
    let mut node = Scripted::new(goquorum, false);
    assert_eq!(node.read(LAST).unwrap().evm_chain_id, 4242);
    assert_ne!(node.read(LAST - 1).unwrap().evm_chain_id, 4242);
    node.source.evm_chain_id = Some(4242);
    assert_eq!(node.read(LAST - 1).unwrap().evm_chain_id, 4242);
}

#[test]
fn a_rehearsal_fails_like_the_cut_over_if_the_sources_evm_chain_id_is_unusable() {
    let scripts: [Script; 3] = [
        |method, params| if method == "eth_chainId" { Ok(Value::Null) } else { goquorum(method, params) },
        |method, params| if method == "eth_chainId" { Ok(json!("0x0")) } else { goquorum(method, params) },
        |method, params| {
            if method == "eth_chainId" { Ok(json!("0x1000000000001")) } else { goquorum(method, params) }
        },
    ];
    for script in scripts {
        let mut node = Scripted::new(script, false);
        for block in [LAST - 1, LAST] {
            assert!(node.read(block).is_err_and(|error| error.to_string().contains("--evm-chain-id")));
        }
        node.source.evm_chain_id = Some(7);
        assert_eq!(node.read(LAST).unwrap().evm_chain_id, 7);
    }
}

#[test]
fn goquorums_private_state_is_noticed() {
    assert!(Scripted::new(goquorum, false).read(LAST).unwrap().has_private_state);
}

#[test]
fn a_node_that_cannot_supply_the_state_gets_advice() {
    assert!(failure(Scripted::new(besu, false).read(LAST)).contains("--trace-from"));
    assert!(failure(Scripted::new(besu, true).read(LAST + 1)).contains("does not have block 1201"));
    let bonsai: Script =
        |method, params| if method.starts_with("trace_") { Ok(Value::Null) } else { besu(method, params) };
    let message = failure(Scripted::new(bonsai, true).read(LAST));
    assert!(message.contains("block 2") && message.contains("archive node"), "{message}");
}

#[test]
fn a_wrong_value_is_not_kept_for_the_next_run() {
    let wrong: Script =
        |method, params| if method == "eth_getStorageAt" { Ok(json!("0x1")) } else { besu(method, params) };
    let first = Scripted::new(wrong, true);
    assert!(failure(first.read(LAST)).contains(&CONTRACT.to_string()));
    let second = Scripted { source: first.source.clone(), ..Scripted::new(besu, true) };
    assert_eq!(second.read(LAST).unwrap().state_root.to_string(), ROOT);
}

#[test]
fn another_file_is_never_used_as_the_work_file() {
    let node = Scripted::new(goquorum, false);
    std::fs::write(&node.source.work, GENESIS).unwrap();
    assert!(failure(node.read(LAST)).contains("not an intact work file"));
    assert_eq!(std::fs::read_to_string(&node.source.work).unwrap(), GENESIS);
}

/// The batch is cut off, and its call is repeated alone, which allows a larger response.
#[test]
fn an_endless_response_is_cut_off() {
    let node = Node(Box::new(|request| {
        let padding = if request.is_array() { u64::MAX } else { RESPONSE_BYTES_MAX };
        Ok(Box::new(std::io::repeat(b' ').take(padding).chain(Cursor::new(r#"{"result": 7}"#))))
    }));
    assert_eq!(node.batch::<u8>(&[("trace_replayBlockTransactions", json!([]))]).unwrap(), [Ok(7)]);
}
