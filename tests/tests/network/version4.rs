//! Tests the vote for protocol version 4, and the validators of release 0.5.0 around it. `tests/releases/test_clients.py` tests
//! the clients of that release.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::files::proxy;
use crate::load::Load;
use crate::nodes::Node;
use crate::program::{assert_says, fail, is_alive, program, run, succeed, text, wait_until};
use crate::release_upgrade::previous_program;
use serde_json::{Value, json};

const KEY: &str = "--key @net/accounts/demo-1.json";

fn online(devnet: &Devnet, line: &str) -> Vec<String> {
    command_line(devnet, &format!("{line} {}", rpc(devnet, 0)))
}

fn ask(devnet: &Devnet, line: &str) -> Value {
    serde_json::from_str(&succeed(&online(devnet, &format!("{line} --json")))).unwrap()
}

/// Lets three of four validators approve the next proposal of the upgrade, and returns the command that submits it.
fn approve_next(devnet: &Devnet) -> String {
    for index in 0..3 {
        let report =
            ask(devnet, &format!("validator upgrade --home @net/validator-{index} --out @{index}.yes"));
        assert_eq!(report["complete"], false);
    }
    format!("validator upgrade @0.yes @1.yes @2.yes {KEY}")
}

/// Takes four validators from version 3 with contracts to version 4, as the manual describes.
pub(crate) fn upgrade(devnet: &Devnet) {
    for is_last in [false, true] {
        let submit = approve_next(devnet);
        let too_few = ask(devnet, &format!("validator upgrade @0.yes @1.yes {KEY}"));
        assert_eq!(too_few["approvals"]["not_approved"], json!(["validator-2", "validator-3"]));
        assert_eq!(ask(devnet, &submit)["complete"], is_last);
    }
}

#[test]
fn one_command_takes_a_single_validator_from_version_1_to_version_4() {
    let devnet = Devnet::start_with(program(), 1, "--protocol-version 1");
    let own = "--home @net/validator-0 --out @own.yes";
    let approve = |value| online(&devnet, &format!("validator approve --explicit-consent {value} {own}"));
    let settings = || devnet.chain().nodes[0].call::<Value>("registry_settings", &json!({})).unwrap();
    assert_says(&fail(&approve(true)), &["needs protocol version 4"]);
    let plan = succeed(&online(&devnet, "validator upgrade"));
    assert_says(&plan, &["version 1 becomes 4", "off becomes deployers", "explicit_consent becomes true"]);
    assert_eq!(settings()["installed"], false);

    for _ in 0..2 {
        assert_eq!(ask(&devnet, &format!("validator upgrade {own} {KEY}"))["complete"], true);
        assert_eq!(devnet.chain().status(0).height.0, 3);
    }
    assert_eq!([&settings()["installed"], &settings()["explicit_consent"]], [true, true]);

    assert_says(&fail(&approve(true)), &["nothing would change"]);
    succeed(&approve(false));
    let apply = online(&devnet, &format!("validator apply @own.yes {KEY}"));
    succeed(&apply);
    assert_eq!(settings()["explicit_consent"], false);
    assert_says(&fail(&apply), &["already in effect"]);

    let propose = |option: &str| online(&devnet, &format!("validator approve {option} {own}"));
    for (option, effect) in [
        ("--code-bytes-max 50000", ["code_bytes_max becomes 50000", "never be lowered"]),
        ("--block-interval-ms 20", ["block_interval_ms becomes 20", "may wait"]),
    ] {
        assert_says(&text(&run(&propose(option))), &effect);
        succeed(&apply);
    }
    assert_eq!([&settings()["code_bytes_max"], &settings()["block_interval_ms"]], [50_000, 20]);
    assert_says(&fail(&propose("--code-bytes-max 49999")), &["is 50000, and cannot be lowered"]);
    assert_says(
        &text(&run(&propose("--code-bytes-max 60000 --block-interval-ms 5"))),
        &["cannot be used with"],
    );
}

#[test]
fn a_member_is_warned_before_it_signs_and_signs_only_proven_parameters() {
    let devnet = Devnet::start_with(program(), 1, "");
    let liar = proxy(devnet.spare_port(0), &devnet.manifest().validators[0].rpc, |request, ask| {
        let mut response: Value = serde_json::from_slice(&ask(&request)).unwrap();
        if request["method"] == "consensus_params" && request["params"]["prove"] != true {
            response["result"]["max_ahead_ms"] = json!(777);
        }
        response.to_string().into_bytes()
    });
    let sign = "validator upgrade --home @net/validator-0 --out @own.yes";
    // The first round is at height 0, which has no proof.
    for symbol in ["A", "B"] {
        let error = fail(&command_line(&devnet, &format!("{sign} --rpc {liar}")));
        assert_says(&error, &["differ from the proven ones"]);
        assert!(!devnet.beside("own.yes").exists());
        succeed(&online(&devnet, &format!("tx create-asset --symbol {symbol} {KEY} --wait")));
    }

    let shown = text(&run(&online(&devnet, sign)));
    let (before, _) = shown.split_once("an approval cannot be revoked").unwrap();
    assert_says(before, &["cannot be reversed"]);
    assert!(devnet.beside("own.yes").exists());
}

#[test]
fn a_devnet_is_ready_after_its_vote_and_keeps_contracts_off() {
    let devnet =
        Devnet::start_with(program(), 4, "--code-bytes-max 30000 --block-interval-ms 20 --contracts off");
    devnet.chain().wait_for_agreement();
    assert_eq!(devnet.chain().genesis.rules(), 3);
    assert_eq!(ask(&devnet, "validator upgrade")["complete"], true);
    assert_eq!(ask(&devnet, "query contract-settings")["mode"], "off");
    assert_says(&succeed(&online(&devnet, "query settings")), &["30000 bytes", "20 ms"]);
}

/// Starts four validators of the previous release, each in a process that the test can replace.
fn start_previous_release() -> (Devnet, Vec<Node>) {
    let previous = previous_program();
    let mut devnet = Devnet::start_with(&previous, 4, "");
    devnet.stop();
    let nodes = (0..4).map(|index| Node::start_release(&previous, &devnet.home(index))).collect();
    devnet.chain().wait_until_voting();
    (devnet, nodes)
}

/// Replaces a validator's program with this release, and waits until validator 0 knows the releases of all validators.
fn replace_program(devnet: &Devnet, nodes: &mut [Node], index: usize) {
    nodes[index].stop();
    nodes[index] = Node::start(&devnet.home(index));
    let chain = devnet.chain();
    chain.wait_until_voting();
    wait_until("the releases are known", || {
        let seats = ask(devnet, "validator status")["seats"].take();
        (0..4).all(|index| seats[index]["program"] == chain.status(index).version)
    });
}

/// Waits until validator 3 exits, and checks that it has asked for a newer release.
fn assert_stops_at_version_4(devnet: &Devnet, node: &mut Node) {
    wait_until("the old program exits", || !is_alive(node.pid()));
    node.wait();
    assert_says(&devnet.log(3), &["protocol version 4", "Install a newer release"]);
}

/// Executes all blocks of the stopped validator 3 again, including those that the previous release has written. Returns
/// their number.
fn replay(devnet: &Devnet) -> u64 {
    let report = succeed(&command_line(devnet, "ledger verify --execute --json --home @net/validator-3"));
    let report: Value = serde_json::from_str(&report).unwrap();
    assert_eq!((&report["whole"], &report["executed_to"]), (&json!(true), &report["height"]), "{report}");
    report["height"].as_u64().unwrap()
}

#[test]
#[ignore = "manual: needs QUORATE_PREVIOUS_PROGRAM, so `tests/run upgrade-0.5.0` runs it"]
fn the_previous_release_reaches_version_4_under_load() {
    let (devnet, mut nodes) = start_previous_release();
    let chain = devnet.chain();
    let mut load = Load::fund(&chain, &mut devnet.wallets());
    let senders = load.addresses();
    let funds = chain.sum_of_balances(0, &senders[..1]);
    let payments = load.during(&chain, |wait_for_payments| {
        for index in 0..4 {
            wait_for_payments(20);
            if index == 3 {
                let refusal = fail(&online(&devnet, &approve_next(&devnet)));
                assert_says(&refusal, &["validator-3 runs release 0.5.0"]);
            }
            replace_program(&devnet, &mut nodes, index);
        }
        upgrade(&devnet);
        wait_for_payments(20);
    });
    println!("{} payments were committed during the upgrade", payments.len());

    let blocks = chain.check_all_blocks();
    assert_eq!([&blocks[0], blocks.last().unwrap()].map(|block| block.header.version), [3, 4]);
    // Each acknowledged payment has used one nonce, and has moved one unit to the first sender.
    let sent: Vec<_> =
        senders.iter().map(|sender| chain.nodes[3].account(*sender).unwrap().nonce.0).collect();
    assert_eq!(sent.iter().sum::<u64>(), payments.len() as u64);
    assert_eq!(chain.sum_of_balances(3, &senders[..1]), funds + u128::from(sent[1..].iter().sum::<u64>()));

    // The old program refuses the directory, and leaves it intact.
    nodes.iter_mut().for_each(Node::stop);
    assert_stops_at_version_4(&devnet, &mut Node::start_release(&previous_program(), &devnet.home(3)));
    assert!(replay(&devnet) >= blocks.len() as u64);
}

#[test]
#[ignore = "manual: needs QUORATE_PREVIOUS_PROGRAM, so `tests/run upgrade-0.5.0` runs it"]
fn the_previous_release_stops_after_the_vote_and_this_one_catches_up() {
    let (devnet, mut nodes) = start_previous_release();
    (0..3).for_each(|index| replace_program(&devnet, &mut nodes, index));
    ask(&devnet, &format!("{} --without validator-3", approve_next(&devnet)));
    assert_stops_at_version_4(&devnet, &mut nodes[3]);

    let chain = devnet.chain();
    let mut wallets = devnet.wallets();
    let receiver = wallets[0].address();
    chain.transfer(0, &mut wallets[1], receiver, 1);
    replace_program(&devnet, &mut nodes, 3);
    // Without validator 2, a block commits only if validator 3 computes the same result.
    nodes[2].stop();
    let last = chain.transfer(3, &mut wallets[1], receiver, 1);
    nodes[3].stop();
    assert!(replay(&devnet) >= last.height.0);
}
