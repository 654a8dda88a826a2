//! Tests the nonces, retries and verdicts of `quorate tx` against a scripted node.

use quorate_scripted_node::{FIRST_NONCE, Script, ScriptedNode, genesis, payer};
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;
use std::time::{Duration, Instant};

const VERIFIED: [&str; 3] = ["--wait", "--genesis", "genesis.json"];

/// Runs `quorate tx transfer --json`, and returns its output or its error.
fn transfer(node: &ScriptedNode, options: &[&str]) -> Result<Value, Value> {
    let directory = tempfile::tempdir().unwrap();
    let key = directory.path().join("key.json");
    let public = payer().public();
    let file = json!({ "kind": "account", "public": public, "secret": hex::encode(*payer().seed()) });
    std::fs::write(&key, file.to_string()).unwrap();
    std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o600)).unwrap();
    std::fs::write(directory.path().join("genesis.json"), genesis().to_json().unwrap()).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.env_clear().current_dir(directory.path());
    command.args([
        "tx",
        "transfer",
        "--json",
        "--key",
        "key.json",
        "--to",
        &quorate_types::AccountId::from(public).bech32m(),
        "--amount",
        "5",
    ]);
    let output = command.args(["--rpc", &node.url]).args(options).output().unwrap();
    let read =
        |bytes: &[u8]| -> Value { serde_json::from_slice(bytes).unwrap_or_else(|_| panic!("{output:?}")) };
    if output.status.success() { Ok(read(&output.stdout)) } else { Err(read(&output.stderr)["error"].take()) }
}

/// Makes one payment that must succeed, and returns the nonces of all payments that the node has committed.
fn pay(script: Script, options: &[&str]) -> Vec<u64> {
    let node = ScriptedNode::start(script);
    let reported = transfer(&node, options).unwrap();
    assert_eq!(reported["id"], json!(node.payments().last().map(|payment| payment.id())));
    node.paid_nonces()
}

#[test]
fn a_payment_gets_the_next_nonce() {
    assert_eq!(pay(Script::Honest, &VERIFIED), [0]);
}

#[test]
fn a_false_rejection_does_not_pay_twice() {
    for reason in ["nonce_taken", "wrong_nonce"] {
        assert_eq!(pay(Script::FalseRejection(reason), &VERIFIED), [0], "{reason}");
        assert_eq!(pay(Script::FalseRejection(reason), &["--no-wait"]), [0], "{reason}");
    }
}

#[test]
fn an_overloaded_node_gets_the_payment_again_after_the_time_that_it_names() {
    let nonce = FIRST_NONCE.to_string();
    for options in [&VERIFIED[..], &["--no-wait"], &["--nonce", nonce.as_str()]] {
        let began = Instant::now();
        assert_eq!(pay(Script::Overloaded(1), options), [0], "{options:?}");
        assert!(began.elapsed() >= Duration::from_secs(1), "{options:?}");
    }
}

#[test]
fn an_overtaken_payment_is_signed_again() {
    assert_eq!(pay(Script::Overtaken, &VERIFIED), [1]);
    assert_eq!(pay(Script::EqualPayment, &VERIFIED), [1]);
}

#[test]
fn a_forged_proof_leaves_the_outcome_unknown() {
    let node = ScriptedNode::start(Script::ForgedConflict);
    assert_eq!(transfer(&node, &VERIFIED).unwrap_err()["reason"], "outcome_unknown");
    assert_eq!(node.paid_nonces(), [0]);
}

#[test]
fn a_given_nonce_is_never_replaced_and_the_error_is_the_node_s() {
    let node = ScriptedNode::start(Script::Overtaken);
    let error = transfer(&node, &["--wait", "--nonce", &FIRST_NONCE.to_string()]).unwrap_err();
    assert_eq!((&error["reason"], &error["code"]), (&json!("wrong_nonce"), &json!(1)));
    assert_eq!(node.payments(), []);
}

#[test]
fn the_given_chain_id_is_the_one_that_is_signed_for() {
    let chain = genesis().to_light_client().chain().to_string();
    assert_eq!(pay(Script::SwitchesChain, &["--wait", "--chain-id", &chain]), [0]);
}

#[test]
fn a_repeated_payment_reads_its_record_once() {
    let node = ScriptedNode::start(Script::Honest);
    let options = ["--idempotency-key", "INV-7", "--genesis", "genesis.json"];
    let first = transfer(&node, &options).unwrap();
    drop(node.take_calls());
    assert_eq!(transfer(&node, &options), Ok(first));
    let mut calls = node.take_calls();
    calls.retain(|method| !["status", "account", "similar_payments"].contains(&method.as_str()));
    assert_eq!(calls, ["payment_status"]);
}
