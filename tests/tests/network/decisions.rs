//! Tests governance proposals: each member approves with its own key, and anybody can apply a proposal that a
//! quorum has approved.

use crate::devnet::Devnet;
use crate::program::{run, succeed, text, wait_until};
use quorate_rpc_client::Client;
use quorate_types::AccountId;
use serde_json::{Value, json};
use std::fs;

/// Has a validator's organisation (member) approve a governance proposal, given by options or by another
/// member's file. Returns the path of its approval file.
fn approve(devnet: &Devnet, member: usize, what: &[&str]) -> String {
    let file = devnet.beside(&format!("{member}.yes")).to_str().unwrap().to_owned();
    let (home, rpc) = (devnet.home(member), &devnet.manifest().validators[member].rpc);
    let arguments =
        ["validator", "approve", "--home", home.to_str().unwrap(), "--out", &file, "--rpc", rpc.as_str()];
    succeed(&[&arguments, what].concat());
    file
}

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
    let (node, rpc) = (devnet.chain().nodes.remove(0), devnet.manifest().validators[0].rpc.clone());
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
    let nothing = ["validator", "approve", "--rules", "3", "--rpc", &rpc, "--home", home.to_str().unwrap()];
    assert!(refused(&nothing.map(str::to_owned)).contains("nothing would change"));
    let mut files = vec![approve(&devnet, 0, &["--parameters", change.to_str().unwrap()])];
    files.push(approve(&devnet, 2, &[&files[0]]));
    let said = refused(&apply(&files));
    for word in ["window: 8 becomes 4", "validator-0, validator-2", "1 more of validator-1, validator-3"] {
        assert!(said.contains(word), "{word:?} is not in: {said}");
    }
    // Only inspecting an incomplete set of approvals is not an error.
    let looked = succeed(&["validator", "apply", "--rpc", &rpc, &files[0]]);
    assert!(looked.contains("2 more must approve"), "{looked}");
    files.push(approve(&devnet, 3, &[&files[0]]));
    succeed(&apply(&files));
    let parameters = call(&node, "consensus_params");
    assert_eq!((&parameters["max_idle_ms"], &parameters["window"]), (&json!(500), &json!(4)));
    // Running nodes apply the new parameters at once, so there are empty blocks now.
    let height = node.status().unwrap().height;
    wait_until("blocks without transactions", || node.status().unwrap().height.0 > height.0 + 2);
    let said = refused(&apply(&files));
    assert!(said.contains("too old"), "what was decided is not decided again: {said}");

    // A change without approvals must be rejected.
    let member: AccountId = devnet.wallets()[1].address();
    let admin = ["--admin", &member.to_string()];
    let files: Vec<_> = (0..3).map(|member| approve(&devnet, member, &admin)).collect();
    let approved = fs::read_to_string(&files[0]).unwrap();
    fs::write(&files[0], approved.replace(&member.to_string(), &"ab".repeat(32))).unwrap();
    let said = refused(&apply(&files));
    assert!(said.contains("approval of validator-0 was changed"), "{said}");
    fs::write(&files[0], approved).unwrap();
    succeed(&apply(&files));
    let account: Value = node.call("account", &json!({ "address": member })).unwrap();
    assert!(account["roles"].as_array().unwrap().contains(&json!("admin")), "{account}");
}
