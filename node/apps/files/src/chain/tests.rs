//! Tests the relay's nonces, retries and verdicts against a scripted node.

use super::nodes::{Node, Nodes};
use super::sender::Sender;
use super::{AccountLimits, Chain};
use crate::error::FileError;
use crate::store::{Change, Space, Step, Store};
use parking_lot::Mutex;
use quorate_rpc_client::Access;
use quorate_rpc_types::folder::Key;
use quorate_scripted_node::{Script, ScriptedNode, genesis, payer};
use quorate_types::AccountId;
use std::sync::atomic::AtomicUsize;
use std::time::Duration;

fn chain(node: &ScriptedNode, patience: Duration) -> Chain {
    let nodes = vec![Node::new(&node.url, Access::default()).unwrap()];
    Chain {
        folder: AccountId([1; 32]),
        nodes: Nodes::new(nodes, genesis().to_light_client(), patience).unwrap(),
        keys: vec![payer()],
        strict: false,
        cache: Mutex::default(),
        limits: Mutex::new(AccountLimits { signers: Ok(vec![payer().public()]), space: Space::default() }),
        sender: Sender::default(),
        transaction_bytes_max: AtomicUsize::new(30_000),
    }
}

fn change(value: u8) -> Change {
    vec![Step::Put(Key::Mark, vec![value])]
}

/// Commits one change that must succeed, and returns the nonces of all changes that the node has committed.
fn write(script: Script) -> Vec<u64> {
    let node = ScriptedNode::start(script);
    assert_eq!(chain(&node, Duration::from_secs(60)).commit_each(&[change(1)]), [Ok(())]);
    node.paid_nonces()
}

#[test]
fn a_change_gets_the_next_nonce() {
    assert_eq!(write(Script::Honest), [0]);
}

#[test]
fn a_false_rejection_does_not_write_twice() {
    for reason in ["nonce_taken", "wrong_nonce", "unauthorised"] {
        assert_eq!(write(Script::FalseRejection(reason)), [0], "{reason}");
    }
}

#[test]
fn an_overtaken_change_is_signed_again() {
    assert_eq!(write(Script::Overtaken), [1]);
}

#[test]
fn a_forged_proof_leaves_the_outcome_unknown() {
    let node = ScriptedNode::start(Script::ForgedConflict);
    let outcomes = chain(&node, Duration::from_secs(2)).commit_each(&[change(1)]);
    assert_eq!(outcomes, [Err(FileError::Unknown(node.payments()[0].id()))]);
    assert_eq!(node.paid_nonces(), [0]);
}

#[test]
fn changes_are_submitted_together_and_the_nonce_is_remembered() {
    let node = ScriptedNode::start(Script::Honest);
    let chain = chain(&node, Duration::from_secs(60));
    assert_eq!(chain.commit_each(&[change(1)]), [Ok(())]);
    assert_eq!(node.take_calls(), ["account", "broadcast_tx_commit", "signed_tx_status"]);
    assert_eq!(chain.commit_each(&[change(2), change(3)]), [Ok(()), Ok(())]);
    assert_eq!(node.take_calls(), ["batch", "broadcast_tx_commit", "signed_tx_status", "signed_tx_status"]);
    assert_eq!(node.paid_nonces(), [0, 1, 2]);
}
