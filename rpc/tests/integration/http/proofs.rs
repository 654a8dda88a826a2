//! Tests that any change to a proven response is detected, and that a dishonest node is caught.

use crate::http::client::{call, result};
use crate::http::node::{
    CHAIN, LAST_OF_EPOCH, Node, alice, bob, body, carol, key, next_validators, payment, validators,
};
use quorate_rpc_client::{Client, ClientError, RpcError, SavedProof, Unproven, VerifyingClient};
use quorate_rpc_types::block::{Block, BlockByHash, BlockCall, BlockResults, HeaderAt, Light, LightView, Tx};
use quorate_rpc_types::proven::{check_block, check_state};
use quorate_rpc_types::state::{
    Account, ConsensusParams, Data, Document, QueryState, SeatOf, StateCall, Validators,
};
use quorate_rpc_types::{At, Call};
use quorate_types::codec::{Bytes, encode};
use quorate_types::instruction::Instruction;
use quorate_types::proof::{HexEncoded, LightClient};
use quorate_types::state::StateKey;
use quorate_types::{AccountId, AssetId, Digest, Epoch, Height, Transaction};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};

/// The total number of single-byte mutations that are tried across all kinds of responses.
const FLIPS: usize = 12_000;

fn send(node: &Node, transaction: &Transaction) {
    result(node, "broadcast_tx_commit", &json!({ "tx": hex::encode(transaction.bytes()) }));
}

fn note() -> Instruction {
    let key = Bytes::new(b"note".to_vec()).unwrap();
    let value = Bytes::new(vec![7; 40]).unwrap();
    Instruction::PutData { namespace: alice(), key, value }
}

/// Starts a node whose chain has a payment, a data entry and a document.
fn node() -> Node {
    let node = Node::start();
    send(&node, &payment(0, 5));
    let anchor = Instruction::AnchorDocument { digest: Digest([9; 32]), size: 3, metadata: Bytes::default() };
    for (nonce, instruction) in [(1, note()), (2, anchor)] {
        send(&node, &Transaction::sign(body(alice(), nonce, instruction), CHAIN, &[&key(1)]).unwrap());
    }
    node
}

fn trusted() -> LightClient {
    LightClient::new(CHAIN, validators())
}

/// A function that verifies a raw response, and returns the proven value or `None` if it is rejected.
type Judge = Box<dyn Fn(&str) -> Option<String>>;

fn of_state<C: StateCall + 'static>(node: &Node, asked: C) -> (String, Judge) {
    let asked = asked.proven();
    let text = call(node, C::METHOD, &json!(asked)).to_string();
    let judge = move |text: &str| {
        let answer: Value = serde_json::from_str(text).ok()?;
        let (proof, claimed) = match answer.get("result") {
            Some(result) => {
                let claimed = serde_json::from_value::<C::Answer>(result.clone()).ok()?;
                (claimed.proof.clone()?, Some(claimed))
            }
            None => (serde_json::from_value::<RpcError>(answer.get("error")?.clone()).ok()?.proof()?, None),
        };
        proof.verify(&trusted()).ok()?;
        let verified = check_state(&asked, claimed, &proof).ok()?;
        Some(json!([verified.value, verified.height, verified.timestamp_ms]).to_string())
    };
    (text, Box::new(judge))
}

fn of_block<C: BlockCall + 'static>(node: &Node, asked: C) -> (String, Judge) {
    let asked = asked.proven();
    let text = call(node, C::METHOD, &json!(asked)).to_string();
    let judge = move |text: &str| {
        let answer: Value = serde_json::from_str(text).ok()?;
        let answer = serde_json::from_value::<C::Answer>(answer.get("result")?.clone()).ok()?;
        let proof = answer.proof?;
        proof.verify(&trusted()).ok()?;
        let verified = check_block(&asked, answer.value, &proof).ok()?;
        Some(json!([verified.value, verified.height, verified.timestamp_ms]).to_string())
    };
    (text, Box::new(judge))
}

fn of_light(node: &Node) -> (String, Judge) {
    let text = call(node, Light::METHOD, &json!({ "from": 0 })).to_string();
    let judge = |text: &str| {
        let answer: Value = serde_json::from_str(text).ok()?;
        let answer: LightView = serde_json::from_value(answer.get("result")?.clone()).ok()?;
        let mut client = trusted();
        answer.ends.iter().try_for_each(|end| client.follow(end)).ok()?;
        // Omitting later validator set changes proves nothing false.
        (client.epoch() > Epoch(0)).then(|| json!(client.validators(client.epoch()).unwrap()).to_string())
    };
    (text, Box::new(judge))
}

fn all_kinds(node: &Node) -> Vec<(String, Judge)> {
    let at = At::Height(Height(1));
    let block = result(node, "block", &json!([1]));
    let hash = serde_json::from_value(block["hash"].clone()).unwrap();
    let entry = HexEncoded(StateKey::Account(bob()));
    vec![
        of_state(node, Account::new(alice())),
        of_state(node, Account::new(AccountId([0xee; 32]))),
        of_state(node, Data::new(alice(), Bytes::new(b"note".to_vec()).unwrap())),
        of_state(node, Data::new(alice(), Bytes::new(b"nothing".to_vec()).unwrap())),
        of_state(node, Document::new(alice(), Digest([9; 32]))),
        of_state(node, QueryState::new(entry)),
        of_state(node, QueryState::new(HexEncoded(StateKey::Asset(AssetId([1; 32]))))),
        of_state(node, ConsensusParams::new()),
        of_state(node, Validators::default()),
        of_state(node, SeatOf::new(validators().validators()[1].identity)),
        of_block(node, Block { height: at, prove: true }),
        of_block(node, BlockByHash { hash, prove: true }),
        of_block(node, BlockResults { height: at, prove: true }),
        of_block(node, HeaderAt { height: at, prove: true }),
        of_block(node, Tx { id: payment(0, 5).id(), prove: true }),
    ]
}

#[test]
fn every_flipped_byte_is_refused_or_means_the_same() {
    let node = node();
    let mut kinds = all_kinds(&node);
    for nonce in 3..=LAST_OF_EPOCH {
        send(&node, &payment(nonce, 1));
    }
    kinds.push(of_light(&node));
    let mut random = StdRng::seed_from_u64(7);
    let mut refused = 0;
    let each = FLIPS.div_ceil(kinds.len());
    for (text, judge) in &kinds {
        let meaning = judge(text).unwrap_or_else(|| panic!("not proven: {}", &text[..200]));
        for _ in 0..each {
            let mut changed = text.clone().into_bytes();
            let at = random.random_range(0..changed.len());
            changed[at] ^= 1 << random.random_range(0..7);
            let Ok(changed) = String::from_utf8(changed) else { continue };
            match judge(&changed) {
                Some(other) => assert_eq!(other, meaning, "byte {at} of {changed}"),
                None => refused += 1,
            }
        }
    }
    assert!(refused > FLIPS / 2, "{refused} were refused");
}

type Lie = dyn Fn(&str, &mut Value) + Send + Sync;

/// Starts a dishonest proxy in front of `node` and returns its URL. `lie` gets each method's name and may
/// change its whole response.
pub(crate) fn liar(node: &Node, lie: Arc<Mutex<Box<Lie>>>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let honest = node.url("/");
    let url = format!("http://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            let mut stream = BufReader::new(stream.unwrap());
            let mut length = 0;
            loop {
                let mut line = String::new();
                if stream.read_line(&mut line).unwrap_or(0) == 0 || line == "\r\n" {
                    break;
                }
                if let Some(value) = line.to_ascii_lowercase().strip_prefix("content-length:") {
                    length = value.trim().parse().unwrap();
                }
            }
            let mut request = vec![0; length];
            stream.read_exact(&mut request).unwrap();
            let asked: Value = serde_json::from_slice(&request).unwrap_or_default();
            let answer = ureq::post(&honest).content_type("application/json").send(&request[..]);
            let mut answer: Value = answer.unwrap().body_mut().read_json().unwrap();
            lie.lock().unwrap()(asked["method"].as_str().unwrap_or_default(), &mut answer);
            let text = answer.to_string();
            let head =
                format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\nconnection: close\r\n\r\n", text.len());
            let _ = stream.get_mut().write_all((head + &text).as_bytes());
        }
    });
    url
}

#[test]
fn a_node_that_lies_is_caught() {
    let node = node();
    let lie: Arc<Mutex<Box<Lie>>> = Arc::new(Mutex::new(Box::new(|_, _| {})));
    let url = liar(&node, Arc::clone(&lie));
    let mut client = VerifyingClient::new(Client::new(&url).unwrap(), trusted());
    let tell = |new: Box<Lie>| *lie.lock().unwrap() = new;
    let honest = client.state(Account::new(alice())).unwrap();
    assert_eq!(honest.value.unwrap().balances[0].amount.0, 995);
    assert_eq!(client.state(Account::new(AccountId([1; 32]))).unwrap().value, None);

    let caught = |error: ClientError| assert!(matches!(error, ClientError::Proof(_)), "{error}");
    // Falsify the value.
    tell(Box::new(|_, answer| answer["result"]["balances"][0]["amount"] = json!("9999")));
    caught(client.state(Account::new(alice())).unwrap_err());
    // Claim absence, first with the proof that another account is absent, and then without a proof.
    let absent = call(&node, "account", &json!({ "address": AccountId([1; 32]), "prove": true }));
    let nobody = absent.clone();
    tell(Box::new(move |_, answer| *answer = nobody.clone()));
    caught(client.state(Account::new(alice())).unwrap_err());
    let unproven = call(&node, "account", &json!({ "address": AccountId([1; 32]) }));
    tell(Box::new(move |_, answer| *answer = unproven.clone()));
    assert!(matches!(client.state(Account::new(alice())), Err(ClientError::Rpc(_))), "refused, not absent");
    // Falsify the height, with an outdated response and with an invented number.
    let old = call(&node, "account", &json!({ "address": alice(), "prove": true }));
    send(&node, &payment(3, 5));
    let before = old.clone();
    tell(Box::new(move |_, answer| *answer = before.clone()));
    let fresh = Account { min_height: Some(Height(4)), ..Account::new(alice()) };
    caught(client.state(fresh).unwrap_err());
    tell(Box::new(|_, answer| answer["result"]["height"] = json!(99)));
    caught(client.state(Account::new(alice())).unwrap_err());
    // Falsify the validator set after it has changed.
    for nonce in 4..=LAST_OF_EPOCH {
        send(&node, &payment(nonce, 1));
    }
    let stranger = json!(quorate_types::validator::fixture::validator_set(7));
    tell(Box::new(move |method, answer| {
        if method == "light" {
            answer["result"]["ends"][0]["validators"] = stranger.clone();
        }
    }));
    caught(client.state(Account::new(alice())).unwrap_err());
    tell(Box::new(|_, _| {}));
    client.state(Account::new(carol())).unwrap();
    assert_eq!(client.trusted().validators(Epoch(1)), Ok(&next_validators()));
}

#[test]
fn a_proof_is_kept_in_a_file_and_needs_no_node() {
    let node = node();
    for nonce in 3..=LAST_OF_EPOCH {
        send(&node, &payment(nonce, 1));
    }
    let client = Client::new(&node.url("")).unwrap();
    let mut kept = Vec::new();
    let key = hex::encode(encode(&StateKey::Account(alice())));
    for (method, params) in [
        ("account", json!({ "address": alice().bech32m() })),
        ("account", json!({ "address": AccountId([1; 32]) })),
        ("query_state", json!({ "key": key })),
        ("tx", json!({ "id": payment(0, 5).id() })),
        ("block", json!({})),
    ] {
        let saved = client.save_proof(method, params).unwrap();
        kept.push(serde_json::to_string(&saved).unwrap());
    }
    drop(node);
    let verify = |text: &str| serde_json::from_str::<SavedProof>(text).unwrap().verify(trusted());
    let values: Vec<_> = kept.iter().map(|text| verify(text).unwrap().value).collect();
    assert_eq!((&values[0]["nonce"], &values[1]), (&json!(LAST_OF_EPOCH + 1), &Value::Null));
    assert_eq!(values[4]["header"]["epoch"], 1, "after a change of the validators");
    let stranger = LightClient::new(CHAIN, quorate_types::validator::fixture::validator_set(7));
    let saved: SavedProof = serde_json::from_str(&kept[3]).unwrap();
    assert!(matches!(saved.verify(stranger), Err(Unproven::Proof(_))));
}
