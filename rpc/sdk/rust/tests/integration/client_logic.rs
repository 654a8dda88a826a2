//! Tests the SDK's nonces, retries and verdicts against a scripted node.

use quorate_scripted_node::{FIRST_NONCE, Script, ScriptedNode, genesis, payer};
use quorate_sdk::api::status::StatusReason;
use quorate_sdk::types::{Height, Nonce, Transaction};
use quorate_sdk::{Account, Client, Error, ErrorKind, Receipt, SendOptions, Sending, Sent, steps};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;

fn verifying(node: &ScriptedNode, timeout: Duration) -> Account {
    let client = Client::builder([&node.url]).genesis_json(genesis().to_json().unwrap()).timeout(timeout);
    client.on_warning(|_| {}).build().unwrap().account(Arc::new(payer()))
}

async fn send(account: Account, options: SendOptions) -> Result<Receipt, Error> {
    // Spawning also checks that the future can move between threads.
    let steps = vec![steps::require_height_below(Height(99))];
    tokio::spawn(async move { account.send(steps, options).await }).await.unwrap()
}

/// Makes one payment that must succeed, and returns the nonces of all payments that the node has committed.
async fn pay(script: Script) -> Vec<u64> {
    let node = ScriptedNode::start(script);
    let receipt = send(verifying(&node, Duration::from_secs(60)), SendOptions::default()).await.unwrap();
    assert_eq!(node.payments().last().map(|payment| payment.id()), Some(receipt.committed.id));
    node.paid_nonces()
}

#[tokio::test]
async fn a_response_without_a_proof_is_accepted_only_from_a_node_of_the_right_chain() {
    let node = ScriptedNode::start(Script::Honest);
    let own = genesis().to_json().unwrap();
    let connect = |genesis| Client::builder([&node.url]).genesis_json(genesis).build().unwrap();
    let ask = async |client: &Client| client.ask_json::<Value>("account", &json!({})).await;
    let error = ask(&connect(own.replace("scripted", "another"))).await.unwrap_err();
    assert!(error.to_string().contains("belongs to another chain"), "{error}");
    assert_eq!(node.take_calls(), ["status"]);

    let client = connect(own);
    for _ in 0..2 {
        ask(&client).await.unwrap();
    }
    assert_eq!(node.take_calls(), ["status", "account", "account"]);
}

#[tokio::test]
async fn a_payment_gets_the_next_nonce() {
    assert_eq!(pay(Script::Honest).await, [0]);
}

#[tokio::test]
async fn a_false_rejection_does_not_pay_twice() {
    for reason in ["nonce_taken", "wrong_nonce", "unauthorised"] {
        assert_eq!(pay(Script::FalseRejection(reason)).await, [0], "{reason}");
    }
}

#[tokio::test]
async fn an_overtaken_payment_is_signed_again() {
    assert_eq!(pay(Script::Overtaken).await, [1]);
}

#[tokio::test]
async fn a_payment_is_signed_again_only_if_the_cancellation_cannot_be_meant_for_it() {
    assert_eq!(pay(Script::Cancelled { time_ms: 1, is_accepted: false }).await, [1]);
    for (time_ms, is_accepted) in [(u64::MAX, true), (u64::MAX, false), (1, true)] {
        let node = ScriptedNode::start(Script::Cancelled { time_ms, is_accepted });
        let error =
            send(verifying(&node, Duration::from_secs(60)), SendOptions::default()).await.unwrap_err();
        assert_eq!((error.kind(), error.reason()), (ErrorKind::NeverCommitted, Some("replaced")), "{error}");
        assert!(!error.is_retry_safe() && !error.is_temporary() && node.payments().is_empty());
    }
}

#[tokio::test]
async fn a_payment_of_a_batch_that_gets_a_cancelled_nonce_is_signed_again() {
    let node = ScriptedNode::start(Script::Cancelled { time_ms: 1, is_accepted: false });
    let payment = (vec![steps::require_height_below(Height(99))], SendOptions::default());
    let mut results = verifying(&node, Duration::from_secs(60)).send_many(vec![payment]).await.unwrap();
    results.remove(0).unwrap();
    assert_eq!(node.paid_nonces(), [1]);
}

#[tokio::test]
async fn a_replacement_is_sent_although_its_key_was_paid_with_another_nonce() {
    let node = ScriptedNode::start(Script::Honest);
    let account = verifying(&node, Duration::from_secs(60));
    let keyed = || SendOptions::idempotent("INV-7").unwrap();
    let replace =
        |nonce| account.replace(Nonce(nonce), vec![steps::require_height_below(Height(99))], keyed());
    send(account.clone(), keyed()).await.unwrap();
    assert!(replace(FIRST_NONCE).await.unwrap().repeated);
    replace(FIRST_NONCE + 1).await.unwrap();
    assert_eq!(node.paid_nonces(), [0, 1]);
}

#[tokio::test]
async fn a_cancellation_that_loses_fails_and_takes_no_other_nonce() {
    let node = ScriptedNode::start(Script::Overtaken);
    let account = verifying(&node, Duration::from_secs(60));
    let error = account.cancel(Nonce(FIRST_NONCE), SendOptions::default()).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::NeverCommitted, "{error}");
    assert!(node.payments().is_empty());
}

#[tokio::test]
async fn a_forged_proof_leaves_the_outcome_unknown() {
    let node = ScriptedNode::start(Script::ForgedConflict);
    let error = send(verifying(&node, Duration::from_secs(1)), SendOptions::default()).await.unwrap_err();
    assert_eq!((error.kind(), error.is_retry_safe()), (ErrorKind::OutcomeUnknown, false), "{error}");
    assert_eq!(error.node_error().unwrap().reason(), "nonce_taken");
    assert_eq!(error.last_failure().unwrap().kind(), ErrorKind::Unverified);
    assert_eq!(node.paid_nonces(), [0]);
}

#[tokio::test]
async fn an_accepted_payment_that_the_node_has_pruned_is_not_signed_again() {
    for script in [Script::Pruned("stopping"), Script::Pruned("commit_timeout")] {
        let node = ScriptedNode::start(script);
        let trusting = Client::builder([&node.url]).timeout(Duration::from_secs(5)).build().unwrap();
        let error = send(trusting.account(Arc::new(payer())), SendOptions::default()).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::OutcomeUnknown, "{error}");
        assert_eq!(node.paid_nonces(), [0]);

        let paid = &node.payments()[0];
        let error = trusting.send_signed(paid, Sending::default()).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::OutcomeUnknown, "{error}");
        assert_eq!(trusting.status_of(paid).await.unwrap().reason, StatusReason::NoHistory);
    }
}

#[tokio::test]
async fn a_payment_that_each_call_signs_for_a_given_nonce_is_not_safe_to_repeat() {
    let node = ScriptedNode::start(Script::Pruned("commit_timeout"));
    let client = Client::builder([&node.url]).timeout(Duration::from_secs(5)).build().unwrap();
    let account = client.account(Arc::new(payer()));
    let chain = client.chain_id().await.unwrap();
    let mut sending = Sending::default();
    sending.nonce = Some(Nonce(FIRST_NONCE));
    let sign =
        |body| std::future::ready(Ok::<_, Error>(Transaction::sign(body, chain, &[&payer()]).unwrap()));
    let body = account.empty_body().await.unwrap();
    let error = account.send_with(&body, sending, |_| Ok(()), sign).await.unwrap_err();
    assert_eq!((error.kind(), error.is_retry_safe()), (ErrorKind::OutcomeUnknown, false), "{error}");
}

#[tokio::test]
async fn the_receipt_of_a_trusted_node_needs_no_status() {
    let node = ScriptedNode::start(Script::HidesStatus);
    let client = Client::builder([&node.url]).build().unwrap();
    let mut body = client.account(Arc::new(payer())).empty_body().await.unwrap();
    body.nonce = Nonce(FIRST_NONCE);
    let transaction = Transaction::sign(body, client.chain_id().await.unwrap(), &[&payer()]).unwrap();
    let mut sending = Sending::default();
    sending.fail_fast = true;
    let sent = client.send_signed(&transaction, sending).await.unwrap();
    assert!(matches!(sent, Sent::Committed(receipt) if receipt.committed.id == transaction.id()));
}

#[tokio::test]
async fn failing_fast_retries_only_pool_full_and_reports_it_at_the_timeout() {
    for (script, reason, expected) in [
        (Script::Overloaded(usize::MAX), "pool_full", 2..=3),
        (Script::FalseRejection("disk_low"), "disk_low", 1..=1),
    ] {
        let node = ScriptedNode::start(script);
        let client = Client::builder([&node.url]).timeout(Duration::from_secs(3)).build().unwrap();
        let mut body = client.account(Arc::new(payer())).empty_body().await.unwrap();
        body.nonce = Nonce(FIRST_NONCE);
        let transaction = Transaction::sign(body, client.chain_id().await.unwrap(), &[&payer()]).unwrap();
        let mut sending = Sending::default();
        sending.fail_fast = true;
        let error = client.send_signed(&transaction, sending).await.unwrap_err();
        assert_eq!(error.reason(), Some(reason), "{error}");
        let submissions = node.take_calls().iter().filter(|method| *method == "broadcast_tx_commit").count();
        assert!(expected.contains(&submissions), "{reason}: {submissions}");
    }
}

#[tokio::test]
async fn a_repeated_payment_reads_its_record_once() {
    let node = ScriptedNode::start(Script::Honest);
    let pay = || send(verifying(&node, Duration::from_secs(60)), SendOptions::idempotent("INV-7").unwrap());
    assert!(!pay().await.unwrap().repeated);
    drop(node.take_calls());
    assert!(pay().await.unwrap().repeated);
    let mut calls = node.take_calls();
    calls.retain(|method| method != "account" && method != "status");
    assert_eq!(calls, ["payment_status"]);
}
