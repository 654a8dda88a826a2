//! Tests that a replicated service keeps every acknowledged operation while its validators are replaced, repaired and upgraded,
//! and after disaster recovery.

use crate::chain::Chain;
use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{DEADLINE, assert_says, example, fail, is_alive, succeed, wait_for_within, wait_until};
use crate::recovery::Supervisor;
use crate::seats::{path, secret};
use crate::services;
use crate::version4_shell::Shell;
use quorate_ledger::{SledStore, Store, Table};
use quorate_sdk::{Account, Client, signer_from_file};
use quorate_types::Nonce;
use quorate_types::codec::{Bytes, decode, encode};
use quorate_types::contracts::SERVICE;
use quorate_types::state::{StateKey, StateValue};
use rustix::process::Signal;
use serde_json::Value;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// The node setting that creates a state snapshot about every 90 blocks. With a shorter distance, peers would prune the blocks
/// after a snapshot while a node is still loading it.
const SNAPSHOTS: &str = "base_distance_bytes = 120000\n";
/// The node settings that prune every block below the older of two state snapshots.
const PRUNING: &str = "retain_blocks = 1\ncheckpoint_blocks = 10\n";

/// The validator that loses its disk.
const WIPED: u16 = 2;
/// The validator whose state store is corrupted.
const CORRUPTED: u16 = 3;
/// The validator that joins, and that still has the old program at the vote. It never prunes.
const FIFTH: u16 = 4;
/// The validators after the fifth has joined and validator 1 has left.
const MEMBERS: [u16; 4] = [0, WIPED, CORRUPTED, FIFTH];

/// A client that counts upwards in a key of its own.
struct Writer {
    key: String,
    client: Client,
    account: Account,
    /// The number of acknowledged operations, which is also the last value that was written.
    acknowledged: AtomicU64,
}

impl Writer {
    /// Registers an account. Its client knows all five nodes, and starts with the one that has this index.
    fn register(shell: &Shell, index: u16) -> Self {
        let key = format!("writer-{index}");
        shell.register(&key, "");
        let urls = (index..index + 5).map(|node| shell.0.url(node % 5));
        let client = Client::builder(urls).genesis_file(shell.0.beside("genesis")).build().unwrap();
        let account = client.account(signer_from_file(shell.0.beside(&key)).unwrap());
        Self { key, client, account, acknowledged: AtomicU64::new(0) }
    }

    fn count(&self) -> u64 {
        self.acknowledged.load(Ordering::Acquire)
    }

    /// Writes the next value, and checks that it replaces the last acknowledged one.
    fn put_next(&self) {
        let last = self.count();
        let expected = if last == 0 { String::new() } else { last.to_string() };
        assert_eq!(call(&self.account, &format!("put {} {}", self.key, last + 1)), expected, "{}", self.key);
        self.acknowledged.store(last + 1, Ordering::Release);
    }
}

/// Runs `work` while all writers send operations without a pause.
fn under_load<T>(writers: &[Writer], work: impl FnOnce() -> T) -> T {
    let is_over = AtomicBool::new(false);
    std::thread::scope(|scope| {
        for writer in writers {
            scope.spawn(|| {
                while !is_over.load(Ordering::Acquire) {
                    writer.put_next();
                }
            });
        }
        let worked = catch_unwind(AssertUnwindSafe(work));
        is_over.store(true, Ordering::Release);
        worked.unwrap_or_else(|panic| resume_unwind(panic))
    })
}

/// Waits until each writer has completed an operation that it began after this call.
fn wait_for_operations(writers: &[Writer]) {
    let counts: Vec<_> = writers.iter().map(Writer::count).collect();
    for (writer, before) in writers.iter().zip(counts) {
        wait_until(&format!("{} gets more replies", writer.key), || writer.count() >= before + 2);
    }
}

fn call(account: &Account, operation: &str) -> String {
    services::call(account, operation).unwrap()
}

fn get(client: &Client, key: &str) -> String {
    services::query(client, &format!("get {key}")).unwrap()
}

/// Returns a key's value according to one node alone.
fn get_from(devnet: &Devnet, index: u16, key: &str) -> String {
    get(&Client::builder([devnet.url(index)]).build().unwrap(), key)
}

/// Runs a command of a program with a service, which must succeed, and returns its output.
fn run_with(program: &Path, devnet: &Devnet, line: &str) -> String {
    let (succeeded, output) = services::tool(program, devnet, line);
    assert!(succeeded, "{line}: {output}");
    output
}

/// Waits until a validator votes in the epoch of validator 0, and has caught up with it.
fn wait_until_back(devnet: &Devnet, index: u16) {
    devnet.wait_until_it_votes(index, devnet.node(0).status().unwrap().epoch.0);
    devnet.wait_until_caught_up(index);
}

fn a_wiped_validator_returns_by_state_sync(devnet: &Devnet) {
    wait_for_within(3 * DEADLINE, "the first blocks are pruned", || {
        (0..4).all(|index| devnet.sync(index).first_block.0 > 1).then_some(())
    });
    devnet.kill(WIPED.into());
    fs::remove_dir_all(devnet.home(WIPED.into()).join("data")).unwrap();
    devnet.ask(&["--restart", &WIPED.to_string()]);
    devnet.wait_until_caught_up(WIPED);
    devnet.wait_until_it_votes(WIPED, 1);
    assert_says(&devnet.log(WIPED.into()), &["downloaded and verified a state snapshot"]);
    assert_eq!(get_from(devnet, WIPED, "constant"), "genuine");
}

fn a_fifth_joins(devnet: &Devnet, program: &Path) -> Node {
    let (home, address) = (devnet.home(FIFTH.into()), format!("127.0.0.1:{}", devnet.spare_port(1)));
    succeed(&["keys", "new", "--home", &path(&home), "--name", "validator-4", "--address", &address]);
    let approvals =
        [0, 1, 2, 3].map(|member| devnet.approve(member, "join", &[&path(home.join("card.json"))]));
    let status = succeed(&["validator", "status", "--json", "--rpc", &devnet.url(0)]);
    let trust = &serde_json::from_str::<Value>(&status).unwrap()["trust"];
    devnet.furnish(&home, FIFTH, &format!("{SNAPSHOTS}state_transfer = true\ntrust = {trust}"));
    let node = Node::start_release(program, &home);
    // State sync restarts the process, so the API is not reliable before this.
    devnet.wait_until_caught_up(FIFTH);
    wait_until("all admit the fifth", || devnet.node(FIFTH).status().is_ok_and(|status| status.peers == 4));
    let join = [devnet.change(FIFTH, &["join", "--home", &path(&home)]), approvals.into()].concat();
    assert_says(&succeed(&join), &["validator-4 has joined the validator set"]);
    (0..5).for_each(|index| devnet.wait_until_it_votes(index, 2));
    node
}

fn one_leaves(devnet: &Devnet) {
    let approvals = MEMBERS.map(|member| devnet.approve(member, "leave", &["--remove", "validator-1"]));
    let words = [&["remove", "validator-1"][..], &approvals.each_ref().map(String::as_str)].concat();
    assert_says(&succeed(&devnet.change(0, &words)), &["can now be shut down"]);
    devnet.kill(1);
    MEMBERS.into_iter().for_each(|index| devnet.wait_until_it_votes(index, 3));
}

fn keys_rotate(devnet: &Devnet) {
    let (home, old) = (devnet.home(0), secret(&devnet.home(0)));
    assert_says(
        &succeed(&devnet.change(0, &["renew", "--home", &path(&home)])),
        &["has erased the old ones"],
    );
    assert_ne!(secret(&home), old);
    MEMBERS.into_iter().for_each(|index| devnet.wait_until_it_votes(index, 4));
}

/// Replaces one of the service's values in a stopped node's state store, with a valid checksum. Returns the previous value.
fn replace_stored_value(home: &Path, key: &str, value: &str) -> String {
    let store = SledStore::open(&home.join("data/state"), 1 << 20).unwrap();
    let hash = StateKey::Data(SERVICE.account(), Bytes::new(key.into()).unwrap()).hash();
    let stored = store.get(Table::State, &hash.0).unwrap().unwrap();
    let (key, StateValue::Data(mut entry)) = decode::<(StateKey, StateValue)>(&stored).unwrap() else {
        panic!("{key} is not a data entry")
    };
    let previous = std::mem::replace(&mut entry.value, Bytes::new(value.into()).unwrap());
    store.set(Table::State, &hash.0, Some(&encode(&(key, StateValue::Data(entry))))).unwrap();
    String::from_utf8(previous.to_vec()).unwrap()
}

/// Corrupts a value and lets a supervisor repair it. The node is stopped afterwards.
fn a_proactive_recovery_repairs_a_value(devnet: &Devnet, program: &Path) {
    let home = devnet.home(CORRUPTED.into());
    devnet.kill(CORRUPTED.into());
    // State sync would replace the store too.
    let config = home.join("config.toml");
    fs::write(&config, fs::read_to_string(&config).unwrap() + "state_transfer = false\n").unwrap();
    let identity = path(home.join("keys/identity.json"));
    let supervise = || Supervisor::start_with(program, devnet, program, &["--identity", &identity]);
    let supervisor = supervise();
    wait_until_back(devnet, CORRUPTED);
    drop(supervisor);

    assert_eq!(replace_stored_value(&home, "constant", "forged"), "genuine");
    // With this request, the node never runs on the corrupted store outside the recovery.
    let request = ["supervise", "--dir", &format!("{}.supervisor", path(&home)), "--now"];
    assert_says(&fail(&request), &["recovery begins when the supervisor is started"]);
    let supervisor = supervise();
    supervisor.wait_until_it_says("proactive recovery is complete");
    assert_says(&supervisor.ask("--show"), &["the state store", "was damaged", "rebuilt"]);
    MEMBERS.into_iter().for_each(|index| devnet.wait_until_it_votes(index, 5));
    assert_eq!(get_from(devnet, CORRUPTED, "constant"), "genuine");
    drop(supervisor);
    assert_eq!(replace_stored_value(&home, "constant", "genuine"), "genuine");
}

/// Restarts all validators but the fifth with the new program, one at a time, and returns their processes. The first of
/// them is already stopped.
fn three_get_the_new_program(devnet: &Devnet, program: &Path, writers: &[Writer]) -> [Node; 3] {
    [CORRUPTED, WIPED, 0].map(|index| {
        devnet.signal(index.into(), Signal::TERM);
        let pid = devnet.manifest().validators[usize::from(index)].pid;
        wait_until("the old program has stopped", || !is_alive(pid));
        let node = Node::start_release(program, &devnet.home(index.into()));
        devnet.wait_until_it_votes(index, 5);
        devnet.wait_until_caught_up(index);
        wait_for_operations(writers);
        node
    })
}

fn the_vote_stops_the_node_with_the_old_program(shell: &Shell, fifth: Node) {
    shell.shows("service status", &["chain runs  kv:1", "node has    kv:1, kv:2"]);
    for member in [0, WIPED, CORRUPTED] {
        shell.succeed(&format!("validator upgrade --home @net/validator-{member} --out @{member}.yes"));
    }
    shell.shows("validator upgrade @0.yes @2.yes @3.yes --key @root", &["It runs the service kv:2"]);
    wait_until("the fifth has stopped", || !is_alive(fifth.pid()));
    assert_says(
        &shell.0.log(FIFTH.into()),
        &["the chain runs the service kv:2, but this program has only kv:1"],
    );
}

#[test]
#[ignore = "manual: it keeps two cores busy for about two minutes, so `tests/run service-lifecycle` runs it"]
fn no_operation_is_lost_or_repeated_while_validators_are_replaced_repaired_and_upgraded() {
    let (old_program, new_program) = (example("key_value"), example("kv_for_tests"));
    let mut shell = Shell::start_with(&old_program, 4, "");
    shell.0.configure(&format!("{SNAPSHOTS}{PRUNING}"));
    shell.0.start_again();
    let devnet = &shell.0;
    let writers = [1, WIPED, CORRUPTED].map(|index| Writer::register(&shell, index));
    let root = writers[0].client.account(signer_from_file(devnet.beside("root")).unwrap());
    assert_eq!(call(&root, "put constant genuine"), "");

    let (_others, mut fifth) = under_load(&writers, || {
        a_wiped_validator_returns_by_state_sync(devnet);
        wait_for_operations(&writers);
        let fifth = a_fifth_joins(devnet, &old_program);
        wait_for_operations(&writers);
        one_leaves(devnet);
        wait_for_operations(&writers);
        keys_rotate(devnet);
        wait_for_operations(&writers);
        a_proactive_recovery_repairs_a_value(devnet, &old_program);
        let mut others = three_get_the_new_program(devnet, &new_program, &writers);
        the_vote_stops_the_node_with_the_old_program(&shell, fifth);
        wait_for_operations(&writers);

        let fifth = Node::start_release(&new_program, &devnet.home(FIFTH.into()));
        wait_until_back(devnet, FIFTH);
        // From here on, every block needs the vote of the fifth.
        others[1].stop();
        wait_for_operations(&writers);
        assert_eq!(call(&root, "append constant ly"), "genuine");
        (others, fifth)
    });

    let running =
        Chain { nodes: [0, CORRUPTED, FIFTH].map(|index| devnet.node(index)).into(), ..devnet.chain() };
    let tip = running.wait_for_agreement().height;
    assert_eq!(get(&writers[0].client, "constant"), "genuinely");
    for writer in &writers {
        assert_eq!(get(&writer.client, &writer.key), writer.count().to_string());
        // A put that ran twice in a row would leave the same value, but would use another nonce.
        assert_eq!(devnet.node(0).account(writer.account.address()).unwrap().nonce, Nonce(writer.count()));
    }
    let first = devnet.sync(FIFTH).first_block;
    fifth.stop();
    let report = run_with(&new_program, devnet, "ledger verify --execute --home @net/validator-4");
    assert_says(&report, &[&format!("up to height {tip}, with the certified results")]);
    let operations: u64 = writers.iter().map(Writer::count).sum();
    println!("{operations} operations were acknowledged, and blocks {first} to {tip} were executed again");
}

#[test]
fn a_successor_chain_keeps_the_service_and_its_data() {
    let program = example("key_value");
    let mut shell = Shell::start_with(&program, 1, "");
    let signer = signer_from_file(shell.0.beside("root")).unwrap();
    assert_eq!(call(&shell.sdk().build().unwrap().account(signer.clone()), "put colour red"), "");
    shell.0.kill_all();

    let (devnet, home) = (&shell.0, shell.0.beside("next"));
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
