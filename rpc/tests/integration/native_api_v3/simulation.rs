//! Simulations of contract calls, and the limits that depend on the protocol version.

use crate::native_api_v3::chain::{CHAIN, Chain, call, id, key, payments};
use quorate_rpc_client::ClientError;
use quorate_types::codec::encode;
use quorate_types::contracts::{MULTICALL3, sign_ethereum_transaction};
use quorate_types::{Address, Instruction, Transaction};
use serde_json::{Value, json};

fn unsigned(chain: &Chain, instruction: Instruction) -> Value {
    json!({ "tx": hex::encode(encode(&chain.body(id(0), instruction))) })
}

fn error_data(chain: &Chain, method: &str, bytes: &[u8]) -> Value {
    match chain.client.call::<Value>(method, &json!({ "tx": hex::encode(bytes) })) {
        Err(ClientError::Rpc(error)) => error.data,
        other => panic!("{other:?}"),
    }
}

#[test]
fn an_unsigned_call_reports_the_gas_and_revert_data_of_the_real_one() {
    let (mut chain, payer) = Chain::with_payer();
    let reverted = chain.ask("simulate_tx", &unsigned(&chain, call(payer, 0, b"no")));
    assert_eq!(reverted["receipt"]["events"][0]["revert_data"], hex::encode("no"));

    let paying = call(payer, 0, &payments(&[(Address([1; 20]), 10)]));
    let simulated = chain.ask("simulate_tx", &unsigned(&chain, paying.clone()));
    assert!(simulated["receipt"]["events"][1]["gas_used"].as_u64().unwrap() > 21_000);
    assert_eq!(simulated["receipt"]["events"], json!(chain.send(0, paying).events));
}

#[test]
fn a_call_is_not_simulated_until_contracts_are_enabled() {
    let mut chain = Chain::old();
    let params = unsigned(&chain, call(MULTICALL3, 0, &[]));
    assert_eq!(chain.refusal("simulate_tx", &params), "not_yet");
    chain.upgrade();
    assert_eq!(chain.refusal("simulate_tx", &params), "contracts_disabled");
    chain.enable_contracts();
    assert_eq!(chain.ask("simulate_tx", &params)["receipt"]["error"], "reverted");
}

#[test]
fn the_size_limit_is_that_of_the_chain() {
    let mut chain = Chain::old();
    for method in
        ["broadcast_tx_async", "broadcast_tx_sync", "broadcast_tx_commit", "check_tx", "simulate_tx"]
    {
        let expected = json!({ "reason": "transaction_too_large", "bytes": 30_721, "max_bytes": 30_720 });
        assert_eq!(error_data(&chain, method, &[0; 30_721]), expected, "{method}");
    }
    chain.upgrade();
    chain.enable_contracts();
    assert_eq!(error_data(&chain, "check_tx", &vec![0; 60_001])["max_bytes"], 60_000);
    let large = unsigned(&chain, call(Address([1; 20]), 0, &vec![1; 59_000]));
    assert_eq!(chain.ask("simulate_tx", &large)["receipt"]["status"], "success");
}

#[test]
fn a_rejected_call_has_its_own_error() {
    let (chain, payer) = Chain::with_payer();
    let wallet = crate::native_api_v3::chain::wallet();
    let raw = sign_ethereum_transaction(&wallet, 1, 1, 21_000, Some(payer), 0, &[]);
    let foreign = Transaction::wrap_ethereum(CHAIN, wallet.address(), &raw).unwrap();
    let expected = json!({ "reason": "wrong_evm_chain", "expected": 1_337, "found": 1 });
    assert_eq!(error_data(&chain, "check_tx", foreign.bytes()), expected);

    let starved = Instruction::CallContract {
        address: payer,
        value: Default::default(),
        gas: 20_999,
        input: Default::default(),
    };
    let starved = Transaction::sign(chain.body(id(0), starved), CHAIN, &[&key(0)]).unwrap();
    assert_eq!(
        error_data(&chain, "check_tx", starved.bytes()),
        json!({ "reason": "bad_gas_limit", "min_gas": 21_000 })
    );
}
