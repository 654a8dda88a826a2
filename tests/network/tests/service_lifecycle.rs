//! Tests that a replicated service keeps its data through an upgrade of its program, and after disaster recovery.
//! The simulator's plans in `tests/simulation/plans/service/` replace and repair its validators under load.

use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{assert_says, example, fail, is_alive, wait_until};
use crate::seats::path;
use crate::services;
use crate::version4_shell::Shell;
use quorate_sdk::{Account, Client, signer_from_file};
use std::fs;
use std::path::Path;

fn call(account: &Account, operation: &str) -> String {
    services::call(account, operation).unwrap()
}

fn get(client: &Client, key: &str) -> String {
    services::query(client, &format!("get {key}")).unwrap()
}

/// Runs a command of a program with a service, which must succeed, and returns its output.
fn run_with(program: &Path, devnet: &Devnet, line: &str) -> String {
    let (succeeded, output) = services::tool(program, devnet, line);
    assert!(succeeded, "{line}: {output}");
    output
}

#[test]
fn an_upgrade_stops_a_node_with_the_old_program_until_it_gets_the_new_one() {
    let old_program = example("key_value");
    let new_program = example("kv_for_tests");
    let mut shell = Shell::start_with(&old_program, 4, "");
    let urls = (0..4).map(|index| shell.0.url(index));
    let client = Client::builder(urls).genesis_file(shell.0.beside("genesis")).build().unwrap();
    let root = client.account(signer_from_file(shell.0.beside("root")).unwrap());
    assert_eq!(call(&root, "put colour red"), "");
    shell.0.stop();
    let devnet = &shell.0;
    let chain = shell.0.chain();
    let mut upgraded = [0, 1, 2].map(|index| Node::start_release(&new_program, &devnet.home(index)));
    let outdated = Node::start_release(&old_program, &devnet.home(3));
    chain.wait_until_voting();
    assert_eq!(call(&root, "put colour blue"), "red");

    shell.shows("service status", &["chain runs  kv:1", "node has    kv:1, kv:2"]);
    for member in 0..3 {
        shell.succeed(&format!("validator upgrade --home @net/validator-{member} --out @{member}.yes"));
    }
    shell.shows("validator upgrade @0.yes @1.yes @2.yes --key @root", &["It runs the service kv:2"]);
    wait_until("the outdated node has stopped", || !is_alive(outdated.pid()));
    assert_says(&devnet.log(3), &["the chain runs the service kv:2, but this program has only kv:1"]);
    assert_eq!(call(&root, "append colour -"), "blue");

    let mut last = Node::start_release(&new_program, &devnet.home(3));
    devnet.wait_until_caught_up(3);
    // From here on, every block needs the vote of the node that was upgraded last.
    upgraded[1].stop();
    assert_eq!(call(&root, "append colour green"), "blue-");
    assert_eq!(get(&client, "colour"), "blue-green");
    devnet.wait_until_caught_up(3);
    last.stop();
    let report = run_with(&new_program, devnet, "ledger verify --execute --home @net/validator-3");
    assert_says(&report, &["with the certified results"]);
}

#[test]
fn a_successor_chain_keeps_the_service_and_its_data() {
    let program = example("key_value");
    let mut shell = Shell::start_with(&program, 1, "");
    let signer = signer_from_file(shell.0.beside("root")).unwrap();
    assert_eq!(call(&shell.sdk().build().unwrap().account(signer.clone()), "put colour red"), "");
    shell.0.kill_all();

    let devnet = &shell.0;
    let home = shell.0.beside("next");
    devnet.furnish(&home, 0, "");
    fs::remove_file(home.join("genesis.json")).unwrap();
    for line in [
        "validator seal --home @net/validator-0 --out @old.seal",
        &format!("keys new --home @next --name next --address 127.0.0.1:{}", devnet.base_port + 1),
        "genesis succeed @old.seal @next/card.json --old @net/validator-0 --out @next/genesis.json",
    ] {
        run_with(&program, devnet, line);
    }
    assert_says(&fail(&["node", "--home", &path(&home)]), &["the chain runs the service kv:1"]);

    let mut node = Node::start_release(&program, &home);
    devnet.wait_until_it_votes(0, 0);
    let client = shell.sdk().genesis_file(home.join("genesis.json")).build().unwrap();
    assert_eq!(get(&client, "colour"), "red");
    // A verifying client needs a block to prove that the chain has protocol version 4.
    shell.tx("root", &format!("transfer --to {} --amount 1", devnet.manifest().accounts[1].address));
    assert_eq!(call(&client.account(signer), "cas colour red blue"), "red");
    assert_eq!(get(&client, "colour"), "blue");
    node.stop();
    let report = run_with(&program, devnet, "ledger verify --execute --home @next");
    assert_says(&report, &["up to height 2, with the certified results"]);
}
