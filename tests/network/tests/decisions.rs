//! Tests governance proposals: each member approves with its own key, and anybody can apply a proposal that a
//! quorum has approved.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{assert_says, fail, program, run, succeed, text, wait_for, wait_until};
use quorate_genesis::{KeyFile, KeyKind};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::state::ConsensusParams;
use quorate_types::codec::List;
use quorate_types::decision::GovernanceProposal;
use quorate_types::{AccountId, Instruction, TimestampMs, TransactionBody, ValidatorIndex};
use serde_json::{Value, json};
use std::fs;
use std::time::UNIX_EPOCH;

/// Runs a command that must fail, and returns all its output.
fn refused(arguments: &[String]) -> String {
    let output = run(arguments);
    assert!(!output.status.success());
    text(&output)
}

fn call(node: &Client, method: &str) -> Value {
    node.call(method, &json!({})).unwrap()
}

#[test]
fn a_quorum_of_the_members_sets_parameters_and_names_an_admin() {
    let devnet = Devnet::start(4);
    let node = devnet.chain().nodes.remove(0);
    let rpc = devnet.manifest().validators[0].rpc.clone();
    let key = devnet.manifest().accounts[1].key_file.to_str().unwrap().to_owned();
    let apply = |files: &[String]| -> Vec<String> {
        let files = files.iter().map(String::as_str);
        ["validator", "apply", "--rpc", &rpc, "--key", &key]
            .into_iter()
            .chain(files)
            .map(str::to_owned)
            .collect()
    };
    let change = devnet.beside("change.json");
    fs::write(&change, r#"{"max_idle_ms": 500, "window": 4}"#).unwrap();
    let home = devnet.home(0);
    let nothing = ["validator", "approve", "--rules", "4", "--rpc", &rpc, "--home", home.to_str().unwrap()];
    assert!(refused(&nothing.map(str::to_owned)).contains("nothing would change"));
    let mut files = vec![devnet.approve(0, "proposal", &["--parameters", change.to_str().unwrap()])];
    files.push(devnet.approve(2, "proposal", &[&files[0]]));
    let said = refused(&apply(&files));
    for word in ["window: 8 becomes 4", "validator-0, validator-2", "1 more of validator-1, validator-3"] {
        assert!(said.contains(word), "{word:?} is not in: {said}");
    }
    // Only inspecting an incomplete set of approvals is not an error.
    let looked = succeed(&["validator", "apply", "--rpc", &rpc, &files[0]]);
    assert!(looked.contains("2 more must approve"), "{looked}");
    files.push(devnet.approve(3, "proposal", &[&files[0]]));
    let overtaken = devnet.approve(1, "proposal", &["--admin", &"cd".repeat(32)]);
    succeed(&apply(&files));
    let parameters = call(&node, "consensus_params");
    assert_eq!((&parameters["max_idle_ms"], &parameters["window"]), (&json!(500), &json!(4)));
    // Running nodes apply the new parameters at once, so there are empty blocks now.
    let height = node.status().unwrap().height;
    wait_until("blocks without transactions", || node.status().unwrap().height.0 > height.0 + 2);
    let said = refused(&apply(&files));
    assert!(said.contains("already in effect") && !said.contains("must approve"), "{said}");
    assert_says(&refused(&apply(&[overtaken])), &["too old", "validator-1 must approve again"]);

    // A change without approvals must be rejected.
    let member: AccountId = devnet.wallets()[1].address();
    let admin = ["--admin", &member.to_string()];
    let files: Vec<_> = (0..3).map(|member| devnet.approve(member, "proposal", &admin)).collect();
    let approved = fs::read_to_string(&files[0]).unwrap();
    fs::write(&files[0], approved.replace(&member.to_string(), &"ab".repeat(32))).unwrap();
    let said = refused(&apply(&files));
    assert!(said.contains("approval of validator-0 was changed"), "{said}");
    fs::write(&files[0], approved).unwrap();
    succeed(&apply(&files));
    let account: Value = node.call("account", &json!({ "address": member })).unwrap();
    assert!(account["roles"].as_array().unwrap().contains(&json!("admin")), "{account}");
    assert_says(&refused(&apply(&files)), &["already in effect"]);
}

/// Returns an upgrade to protocol version 3 with the approvals of the first three validators.
fn approved_upgrade(devnet: &Devnet) -> Instruction {
    let parameters = devnet.node(0).ask(&ConsensusParams::new()).unwrap().value;
    let now = TimestampMs(UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap());
    let approve = |index: u16| {
        let identity =
            KeyFile::load(&devnet.home(index.into()).join("keys/identity.json"), KeyKind::Identity);
        let chain = devnet.chain().genesis.chain_id();
        GovernanceProposal::Parameters(&parameters, 3).approve(
            chain,
            ValidatorIndex(index),
            now,
            &identity.unwrap().into_secret(),
        )
    };
    let approvals = List::new((0..3).map(approve).collect()).unwrap();
    Instruction::SetParameters { parameters: Box::new(parameters), rules: 3, approvals }
}

#[test]
fn an_upgrade_that_would_wait_is_refused_and_a_waiting_one_is_reported() {
    let mut devnet = Devnet::start_with(program(), 4, "--protocol-version 2");
    devnet.stop();
    let mut nodes: Vec<_> = (0..2).map(|index| Node::start(&devnet.home(index))).collect();
    let node = devnet.node(0);
    wait_until("two validators are connected", || node.status().is_ok_and(|status| status.peers == 1));
    let line = |line: &str| command_line(&devnet, &format!("{line} {}", rpc(&devnet, 0)));
    for index in 0..3 {
        let home = devnet.home(index);
        succeed(&line(&format!(
            "validator approve --protocol-version 3 --home {} --out @{index}.yes",
            home.display()
        )));
    }
    let review = succeed(&line("validator apply @0.yes @1.yes @2.yes"));
    assert_says(&review, &["cannot be submitted yet", "validator-2 is not connected"]);
    let key = devnet.manifest().accounts[1].key_file.clone();
    let refusal = fail(&line(&format!("validator apply @0.yes @1.yes @2.yes --key {}", key.display())));
    assert_says(
        &refusal,
        &["was not submitted", "validator-2 is not connected", "validator-3 is not connected"],
    );
    assert_eq!(call(&node, "num_unconfirmed_txs")["total"], 0);

    // A client of the API can submit without that check.
    let upgrade = approved_upgrade(&devnet);
    for wallet in &devnet.wallets()[..2] {
        let body = TransactionBody::new(wallet.chain, wallet.address(), wallet.nonce, vec![upgrade.clone()]);
        node.broadcast_tx_sync(&wallet.sign(body.unwrap())).unwrap();
    }
    let reports = || text(&run(&line("why"))).matches("to upgrade to protocol version 3 is pending").count();
    assert_eq!(wait_for("`why` shows the proposal", || Some(reports()).filter(|count| *count > 0)), 1);
    nodes.push(Node::start(&devnet.home(2)));
    wait_until("the upgrade takes effect", || call(&node, "rules")["version"] == 3);
    wait_until("`why` no longer shows it", || reports() == 0);
}
