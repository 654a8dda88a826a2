//! Sends requests about the past, verifies their proofs, and checks that a node refuses one only for a true reason.

use super::chain::Chain;
use super::questions::{Boundary, Question, Subject};
use super::recovery;
use crate::Result;
use crate::workloads::payments::PAYERS;
use crate::world::World;
use crate::world::genesis::{GENESIS, address};
use crate::world::log::BACKFILLED;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, or_fail, retry};
use quorate_rpc_client::ClientError;
use quorate_rpc_types::RpcError;
use quorate_rpc_types::sync::SyncOf;
use quorate_types::Height;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::fmt::Display;
use std::time::Duration;

/// The faults after which the history may start at a state snapshot instead of the oldest block.
const GAP_FAULTS: [Fault; 3] = [Fault::LedgerReplaced, Fault::Reindexed, Fault::Cloned];
/// The time for which a failed system call may cause internal errors.
const AFTERMATH: Duration = Duration::from_secs(5);
/// The message of a request for a past state that finds damage in the index. Later requests fail with `behind`.
const DAMAGED_RUN: &str = "cannot read the state: the run";

/// The data that a node must have for a request.
#[derive(Clone, Copy, Debug)]
pub enum Needs {
    /// The blocks from this height on.
    Blocks(Height),
    /// The setting `history`, and the states from this height on.
    States(Height),
}

/// Calls a method, and verifies the proof if the parameter `prove` is set. Only a truthful error is returned.
pub fn ask<T: DeserializeOwned>(node: &Node, method: &str, params: &Value, needs: Needs) -> Result<T> {
    let request = format!("{method} {params}");
    let asked = now();
    let answer = if params["prove"] == true {
        ask_with_proof(node, method, params)
    } else {
        node.client.call(method, params)
    };
    match &answer {
        Err(ClientError::Rpc(error)) => check_refusal(node, &request, needs, error, asked),
        Err(error @ ClientError::NotANode { status: 200, .. }) => fail("wrong-answer", error),
        _ => {}
    }
    Ok(serde_json::from_value(answer?).unwrap_or_else(|error| {
        fail("wrong-answer", format_args!("{} gave a malformed answer to {request}: {error}", node.name))
    }))
}

fn ask_with_proof(node: &Node, method: &str, params: &Value) -> std::result::Result<Value, ClientError> {
    let genesis = || Ok(quorate_genesis::Genesis::from_json(&std::fs::read_to_string(GENESIS)?)?);
    let is_statement = method == "statement";
    let mut request = params.clone();
    if is_statement {
        request["allow_other_payments"] = json!(true);
    }
    let saved = node.client.save_proof(method, request)?;
    let verified = saved.verify(or_fail("reading the genesis document", genesis()).to_light_client());
    let verified = verified.unwrap_or_else(|error| {
        fail("wrong-proof", format_args!("{} has not proven {method} {params}: {error}", node.name))
    });
    count(format_args!("proof: {method}"));
    // Only the verifier derives a proven statement's lines.
    Ok(if is_statement { verified.value } else { json!(saved)["result"].take() })
}

/// Fails unless the error is a truthful response to a valid request, which was sent at the time `asked`.
pub fn check_refusal(node: &Node, request: impl Display, needs: Needs, error: &RpcError, asked: Duration) {
    let lacks_history = matches!(needs, Needs::States(_)) && !has_history(node);
    let (check, is_truthful) = match error.reason() {
        "busy" | "stopping" | "timeout" => return,
        "behind" => ("wrong-error", error.data["wanted"].as_u64() > error.data["height"].as_u64()),
        "pruned" => ("falsely-pruned", lacks_history || may_have_pruned(node, needs, asked)),
        "not_indexed" => ("wrong-error", lacks_history),
        "internal" => ("wrong-error", may_fail_internally(node, asked)),
        // A node that is behind cannot prove a period that has not begun for it.
        "bad_parameters" => ("wrong-error", error.message.starts_with("no proof is available")),
        _ => ("wrong-error", false),
    };
    if !is_truthful && !node.has_suffered(&[Fault::Reindexed], asked) {
        fail(check, format_args!("{} refuses {request}, which needs {needs:?}: {error}", node.name));
    }
    count(format_args!("refusal: {}", error.reason()));
}

/// Checks whether a fault explains an internal error in response to a request that was sent at the time `asked`.
pub fn may_fail_internally(node: &Node, asked: Duration) -> bool {
    node.has_suffered(Fault::FAILED_CALLS, asked.saturating_sub(AFTERMATH))
        || node.has_ever_suffered(&[Fault::StoreDamage])
        || (node.has_ever_suffered(&[Fault::FileDamage]) && node.logged(DAMAGED_RUN, asked).is_some())
}

fn has_history(node: &Node) -> bool {
    node.setting("history") == true
}

fn may_have_pruned(node: &Node, needs: Needs, asked: Duration) -> bool {
    let (Needs::Blocks(lowest) | Needs::States(lowest)) = needs;
    // The node does not say which blocks it had at the time of the request, but only a restart can lower the first one.
    let Ok(first) = first_promised(node, needs) else { return true };
    lowest < first || node.has_suffered(Fault::RESTARTS, asked) || node.logged(BACKFILLED, asked).is_some()
}

/// Returns the lowest height for which the manual promises that the node has this kind of data.
fn first_promised(node: &Node, needs: Needs) -> Result<Height> {
    let sync = node.client.ask(&SyncOf {})?;
    if sync.first_block <= Height(1) {
        return Ok(Height::ZERO);
    }
    let may_have_gap = matches!(needs, Needs::States(_))
        && (node.has_ever_suffered(&GAP_FAULTS)
            // No peer supplies past states, and those below the snapshots cannot be computed again.
            || node.has_suffered_in("data/history")
            || node.has_synced_state(Duration::ZERO)
            || node.logged("its next block is no longer stored", Duration::ZERO).is_some());
    let snapshots = sync.bases.iter().map(|snapshot| snapshot.height).filter(|_| may_have_gap);
    Ok(snapshots.fold(sync.first_block, Height::max))
}

/// Checks that each node with `history` has the states and the movements of all its blocks.
pub(crate) fn check(world: &World, chain: &Chain) {
    for node in world.nodes_in_service().into_iter().filter(|node| has_history(node)) {
        if let Err(why) = retry(recovery::settling_limit(node), || read_all(node, chain)) {
            fail("lost-history", format_args!("{} does not serve its history: {why}", node.name));
        }
    }
}

fn read_all(node: &Node, chain: &Chain) -> Result {
    let first = first_promised(node, Needs::States(Height::ZERO))?;
    if first >= chain.height() || recovery::has_lasting_damage(node) {
        return Ok(());
    }
    let after = |height| Some(Boundary::after(height, chain.block(height)?.view.block.header.timestamp_ms));
    let question = Question {
        subject: Subject::Statement { prove: false },
        account: address(PAYERS[0]),
        from: after(first),
        to: after(chain.height()),
        limit: 100,
    };
    question.ask(|| node)?.check(chain);
    count(if first > Height::ZERO {
        "history: checked on a pruned node"
    } else {
        "history: checked on an archive"
    });
    Ok(())
}
