//! The gas estimate against a model of a contract, and the helpers for contract calls.

use quorate_rpc_types::block::ReceiptView;
use quorate_rpc_types::contract_calls::{ESTIMATED_GAS, Estimated, GasEstimate, revert_reason};
use quorate_rpc_types::idempotency::{IdempotencyKey, protect};
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::TRANSACTION_GAS_MAX;
use quorate_types::{
    AccountId, Address, Amount, ChainId, Instruction, Nonce, Transaction, TransactionBody, Word,
};
use serde_json::json;

fn body(limits: &[u64]) -> TransactionBody {
    let call = |gas: &u64| Instruction::CallContract {
        address: Address([1; 20]),
        value: Amount(0),
        gas: *gas,
        input: Bytes::default(),
    };
    TransactionBody::new(ChainId([1; 32]), AccountId([2; 32]), Nonce(0), limits.iter().map(call).collect())
        .unwrap()
}

fn limits(body: &TransactionBody) -> Vec<u64> {
    body.instructions.iter().filter_map(|step| step.instruction.gas_limit()).collect()
}

/// Runs an estimate. `contract` returns the gas that a call uses with a given limit, or `None` if it fails.
fn estimate(body: &TransactionBody, contract: impl Fn(u64) -> Option<u64>) -> Option<TransactionBody> {
    let mut estimate = GasEstimate::new(body).unwrap();
    for _ in 0..11 {
        let simulated =
            Transaction::from_bytes(&hex::decode(estimate.request().unwrap().tx).unwrap()).unwrap();
        let ran = |gas| {
            Some(
                json!({ "type": "contract_ran", "gas_used": contract(gas)?, "created": null, "contracts": [], "logs": [], "balances": [] }),
            )
        };
        let receipt = match limits(simulated.body()).into_iter().map(ran).collect::<Option<Vec<_>>>() {
            Some(events) => json!({ "status": "success", "events": events }),
            None => json!({ "status": "failed", "error": "halted", "instruction": 0, "events": [] }),
        };
        match estimate.advance(serde_json::from_value::<ReceiptView>(receipt).unwrap()) {
            Estimated::Done(body) => return Some(*body),
            Estimated::Fails(_) => return None,
            _ => {}
        }
    }
    panic!("the estimate took more than 11 rounds");
}

#[test]
fn an_estimate_covers_the_gas_that_a_call_needs_and_keeps_given_limits() {
    let needing = |needed: u64, used: u64| move |gas| (gas >= needed).then_some(used);
    let found = |given: &[u64], contract: &dyn Fn(u64) -> Option<u64>| {
        estimate(&body(given), contract).map(|body| limits(&body))
    };
    assert_eq!(found(&[ESTIMATED_GAS, 70_000], &needing(50_000, 40_000)), Some(vec![75_000, 70_000]));
    assert_eq!(found(&[ESTIMATED_GAS], &needing(250_000, 40_000)), Some(vec![300_000]));
    assert_eq!(
        found(&[ESTIMATED_GAS], &needing(TRANSACTION_GAS_MAX, 21_000)),
        Some(vec![TRANSACTION_GAS_MAX])
    );
    assert_eq!(found(&[ESTIMATED_GAS], &|_| None), None);
    // This contract succeeds without its inner call if that runs out of gas.
    assert_eq!(
        found(&[ESTIMATED_GAS], &|gas| Some(if gas < 100_000 { 25_000 } else { 40_000 })),
        Some(vec![150_000])
    );
    assert!(GasEstimate::new(&body(&[70_000])).is_none());
}

#[test]
fn an_estimate_keeps_the_idempotency_key_valid() {
    let mut body = body(&[ESTIMATED_GAS]);
    let key = "INV-7".parse::<IdempotencyKey>().unwrap();
    body.instructions =
        List::new(protect(body.account, body.instructions.to_vec(), Some(&key), None).unwrap()).unwrap();
    assert_eq!(IdempotencyKey::of(&estimate(&body, |_| Some(40_000)).unwrap()).unwrap().0, key);
}

#[test]
fn a_revert_reason_is_escaped_and_hostile_lengths_are_harmless() {
    let error = |offset: u128, length: u128| {
        [&[0x08, 0xc3, 0x79, 0xa0][..], &Word::from(offset).0, &Word::from(length).0, b"no\x1b[2J"].concat()
    };
    assert_eq!(revert_reason(&error(32, 2)).as_deref(), Some("no"));
    assert_eq!(revert_reason(&error(32, 5_000)).as_deref(), Some("no\\u{1b}[2J"));
    assert_eq!(
        [error(u128::MAX, 2), error(64, 2), vec![1, 2, 3, 4]].map(|data| revert_reason(&data)),
        [None, None, None]
    );
    assert!(
        revert_reason(&[&[0x4e, 0x48, 0x7b, 0x71][..], &Word::from(0x11).0].concat())
            .unwrap()
            .contains("overflow")
    );
}
