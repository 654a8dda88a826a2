//! Tests the vote for protocol version 4, and the programs of release 0.5.0 around it.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::load::Load;
use crate::nodes::Node;
use crate::program::{assert_says, command_of, fail, program, succeed, text, wait_until};
use crate::release_upgrade::previous_program;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

const KEY: &str = "--key @net/accounts/demo-1.json";
const GENESIS: &str = "--genesis @net/genesis.json";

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
}

#[test]
fn a_devnet_is_ready_after_its_vote_and_keeps_contracts_off() {
    let devnet = Devnet::start_with(program(), 4, "--protocol-version 4 --contracts off");
    devnet.chain().wait_for_agreement();
    assert_eq!(devnet.chain().genesis.rules(), 3);
    assert_eq!(ask(&devnet, "validator upgrade")["complete"], true);
    assert_eq!(ask(&devnet, "query contract-settings")["mode"], "off");
}

#[test]
#[ignore = "manual: needs QUORATE_PREVIOUS_PROGRAM, so `tests/run upgrade-0.5.0` runs it"]
fn the_previous_release_reaches_version_4_under_load() {
    let previous = previous_program();
    let mut devnet = Devnet::start_with(&previous, 4, "");
    devnet.stop();
    let mut nodes: Vec<_> = (0..4).map(|index| Node::start_release(&previous, &devnet.home(index))).collect();
    let chain = devnet.chain();
    chain.wait_until_voting();
    let payments = Load::fund(&chain, &mut devnet.wallets()).during(&chain, |wait_for_payments| {
        for (index, node) in nodes.iter_mut().enumerate() {
            wait_for_payments(20);
            if index == 3 {
                assert_says(
                    &fail(&online(&devnet, &approve_next(&devnet))),
                    &["validator-3 runs release 0.5.0"],
                );
            }
            node.stop();
            *node = Node::start(&devnet.home(index));
            chain.wait_until_voting();
        }
        wait_until("the last release is known", || {
            !succeed(&online(&devnet, "validator status")).contains("0.5.0")
        });
        upgrade(&devnet);
        wait_for_payments(20);
    });
    println!("{} payments were committed during the upgrade", payments.len());
    chain.wait_for_agreement();
    chain.check_all_blocks();

    // The old program refuses the directory, and leaves it intact.
    nodes.iter_mut().for_each(Node::stop);
    let refusal = run_old(&previous, &command_line(&devnet, "node --home @net/validator-3")).unwrap_err();
    assert_says(&refusal, &["version 4", "newer release"]);
    let report = succeed(&command_line(&devnet, "ledger verify --execute --json --home @net/validator-3"));
    let report: Value = serde_json::from_str(&report).unwrap();
    assert_eq!((&report["whole"], &report["executed_to"]), (&json!(true), &report["height"]), "{report}");
}

/// Runs another release, and returns its output as an error if it fails.
fn run_old(program: &Path, arguments: &[String]) -> Result<String, String> {
    let output = command_of(program).args(arguments).output().unwrap();
    if output.status.success() { Ok(text(&output)) } else { Err(text(&output)) }
}

/// Creates the controlled asset BOND, of which the second demo account gets 100 units. That account then loses 7 by force, gets
/// them back, and has a hold of 20 refunded. Returns the asset's id.
fn force_and_hold(devnet: &Devnet) -> String {
    let [issuer, holder] = [0, 1].map(|index| devnet.manifest().accounts[index].address);
    let send = |account: u8, steps: Value| {
        fs::write(devnet.beside("steps.json"), steps.to_string()).unwrap();
        ask(devnet, &format!("tx steps @steps.json --key @net/accounts/demo-{account}.json --wait"))
    };
    let created = ask(
        devnet,
        &format!("tx create-asset --symbol BOND --decimals 0 --supply 1000 --freezable {KEY} --wait"),
    );
    let asset = created["receipt"]["events"][0]["asset"].as_str().unwrap();
    send(1, json!([{ "type": "link_address", "kind": "asset", "id": asset }]));
    send(1, json!([{ "type": "control_asset", "asset": asset, "powers": ["force"] }]));
    send(1, json!([{ "type": "transfer", "asset": asset, "to": holder, "amount": "100" }]));
    for (from, to) in [(holder, issuer), (issuer, holder)] {
        let step = json!({ "type": "force_transfer", "asset": asset, "holder": from, "to": to, "amount": "7", "reason": "Order 1" });
        send(1, json!([step]));
    }
    let step = json!({
        "type": "create_hold", "asset": asset, "amount": "20", "beneficiary": issuer, "arbiter": issuer, "deadline_ms": 1_u64 << 45,
    });
    send(2, json!([step]));
    let holds = devnet.chain().nodes[0].call::<Value>("holds", &json!({ "address": holder })).unwrap();
    for kind in ["refund_hold", "pay_hold"] {
        send(1, json!([{ "type": kind, "hold": holds["holds"][0]["id"] }]));
    }
    asset.to_owned()
}

#[test]
#[ignore = "manual: needs QUORATE_PREVIOUS_PROGRAM, so `tests/run upgrade-0.5.0` runs it"]
fn the_previous_release_pays_reads_and_verifies_on_version_4() {
    let previous = previous_program();
    let devnet = Devnet::start_with(program(), 1, "--protocol-version 4");
    let asset = force_and_hold(&devnet);
    let holder = devnet.manifest().accounts[1].address;
    let old = |line: String| run_old(&previous, &online(&devnet, &format!("{line} {GENESIS}"))).unwrap();
    old(format!("tx transfer --to {holder} --asset {asset} --amount 5 {KEY} --wait"));
    assert_says(&old(format!("query account {holder}")), &["105"]);
    assert_says(&old(format!("query asset {asset}")), &["BOND"]);
    old(format!("statement {holder} --asset {asset} --proof @true.proof"));

    let saved: Value = serde_json::from_slice(&fs::read(devnet.beside("true.proof")).unwrap()).unwrap();
    let verify_without = |omitted| {
        let mut forged = saved.clone();
        let blocks = forged["result"]["evidence"]["blocks"].as_array_mut().unwrap();
        assert_eq!(blocks.len(), 6);
        blocks.drain(omitted);
        fs::write(devnet.beside("forged.proof"), forged.to_string()).unwrap();
        run_old(&previous, &command_line(&devnet, &format!("proof verify @forged.proof {GENESIS}")))
    };
    verify_without(0..0).unwrap();
    // Each of the last two pairs leaves the balance as it was.
    for omitted in [1..2, 2..3, 3..4, 4..5, 1..3, 3..5] {
        assert_says(&verify_without(omitted).unwrap_err(), &["omitted"]);
    }
}
