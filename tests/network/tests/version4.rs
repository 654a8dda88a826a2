//! Tests the vote for protocol version 4.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::files::proxy;
use crate::program::{assert_says, fail, program, run, succeed, text};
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
    let devnet = Devnet::start_with(program(), 1, "--protocol-version 3");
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
fn a_new_devnet_needs_no_upgrade() {
    let devnet = Devnet::start(1);
    assert_eq!(ask(&devnet, "validator upgrade")["complete"], true);
    assert_eq!(devnet.chain().status(0).height.0, 0);
    let summary = succeed(&command_line(&devnet, "genesis check @net/genesis.json"));
    assert_says(&summary, &["version 4, with explicit consent"]);
}

#[test]
fn a_devnet_is_ready_after_its_vote_and_keeps_contracts_off() {
    let devnet =
        Devnet::start_with(program(), 4, "--code-bytes-max 30000 --block-interval-ms 20 --contracts off");
    devnet.chain().wait_for_agreement();
    assert_eq!(devnet.chain().genesis.rules(), 4);
    assert_eq!(ask(&devnet, "validator upgrade")["complete"], true);
    assert_eq!(ask(&devnet, "query contract-settings")["mode"], "off");
    assert_says(&succeed(&online(&devnet, "query settings")), &["30000 bytes", "20 ms"]);
}
