//! Tests payments through the command line as people and scripts make them, concurrently and through
//! different nodes.

use crate::devnet::Devnet;
use crate::program::{command, fail, run, succeed, text, wait_until};
use quorate_rpc_client::Client;
use quorate_types::{AccountId, AssetId};
use serde_json::Value;
use std::collections::BTreeSet;
use std::process::Stdio;

/// Number of payments that are started concurrently.
const AT_ONCE: usize = 20;
const AMOUNT: u128 = 7;

fn native(node: &Client, account: AccountId) -> u128 {
    let balances = node.account(account).unwrap().balances;
    balances.iter().find(|balance| balance.asset == AssetId::NATIVE).map_or(0, |balance| balance.amount.0)
}

/// Checks that concurrent payment commands each make exactly the payment that they report. `QUORATE_ROUNDS`
/// sets the number of rounds, and 100 take a minute with an optimised build.
#[test]
fn as_many_payments_are_made_as_are_reported_each_with_its_own_id() {
    let rounds = std::env::var("QUORATE_ROUNDS").map_or(2, |text| text.parse().unwrap());
    let devnet = Devnet::start(4);
    let chain = devnet.chain();
    let wallets = devnet.wallets();
    let key = devnet.manifest().accounts[0].key_file.clone();
    let receiver = wallets[1].address();
    let mut ids = BTreeSet::new();
    for round in 0..rounds {
        let before = native(&chain.nodes[0], receiver);
        let pay = |index: usize| {
            let mut command = command();
            command.args(["tx", "transfer", "--wait", "--json", "--amount", &AMOUNT.to_string()]);
            command.arg("--key").arg(&key).args(["--to", &receiver.to_string()]);
            command.args(["--rpc", &devnet.manifest().validators[index % 4].rpc]);
            command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
        };
        let paying: Vec<_> = (0..AT_ONCE).map(pay).collect();
        let done: Vec<_> = paying.into_iter().map(|child| child.wait_with_output().unwrap()).collect();
        let reported: Vec<_> = done.iter().filter(|output| output.status.success()).collect();
        assert!(!reported.is_empty(), "{}", done.iter().map(text).collect::<String>());
        for refused in done.iter().filter(|output| !output.status.success()) {
            assert!(text(refused).contains("an equal payment is pending"), "{}", text(refused));
        }
        for output in &reported {
            let committed: Value = serde_json::from_slice(&output.stdout).unwrap();
            assert!(
                ids.insert(committed["id"].as_str().unwrap().to_owned()),
                "an id of its own: {committed}"
            );
        }
        chain.wait_for_agreement();
        for node in &chain.nodes {
            assert_eq!(native(node, receiver), before + AMOUNT * reported.len() as u128, "round {round}");
        }
    }
}

#[test]
fn a_reader_that_has_read_enough_makes_no_payment_fail() {
    let devnet = Devnet::start(1);
    let account = &devnet.manifest().accounts[0];
    let rpc = devnet.manifest().validators[0].rpc.clone();
    let to = devnet.wallets()[1].address().to_string();
    let key = account.key_file.to_str().unwrap();
    let rpc = rpc.as_str();
    let mut paying = command();
    paying.args(["tx", "transfer", "--key", key, "--to", &to, "--amount", "5", "--rpc", rpc, "--wait"]);
    let mut child = paying.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    drop(child.stdout.take());
    assert!(child.wait().unwrap().success());
    assert_eq!(devnet.chain().status(0).height.0, 1, "it is committed");
    // A command that follows events exits when its output is closed, even while there are no events.
    let mut following = command();
    following.args(["events", "follow", "--rpc", rpc]);
    let mut child = following.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    drop(child.stdout.take());
    wait_until("it ends", || child.try_wait().unwrap().is_some_and(|status| status.success()));
}

#[test]
fn amounts_are_typed_and_shown_with_their_unit() {
    let devnet = Devnet::start(1);
    let manifest = devnet.manifest();
    let genesis = devnet.dir().join("genesis.json");
    let [from, to] = [0, 1].map(|i| manifest.accounts[i].address.to_string());
    let key = manifest.accounts[0].key_file.to_str().unwrap();
    let rpc = manifest.validators[0].rpc.as_str();
    let signed = ["--key", key, "--rpc", rpc];
    let create =
        ["tx", "create-asset", "--symbol", "EUR", "--decimals", "2", "--supply", "1000.00", "--wait"];
    succeed(&[&create[..], &signed].concat());
    let pay = |amount: &str, more: &[&str]| {
        let payment = ["tx", "transfer", "--to", &to, "--amount", amount];
        run(&[&payment[..], &signed, more].concat())
    };
    // An asset's decimals are verified with a proof before they are used.
    let output = pay("5.25 EUR", &["--wait", "--genesis", genesis.to_str().unwrap()]);
    assert!(
        output.status.success() && text(&output).contains("transferring 5.25 EUR (525 units"),
        "{}",
        text(&output)
    );
    let holds = |account: &str| succeed(&["query", "account", account, "--rpc", rpc]);
    assert!(
        holds(&from).contains("994.75 EUR") && holds(&to).contains("5.25 EUR (525 units"),
        "{}",
        holds(&to)
    );
    for (amount, words) in [("5.255 EUR", "2 decimals"), ("5 USD", "no asset has the symbol")] {
        let output = pay(amount, &[]);
        assert!(!output.status.success() && text(&output).contains(words), "{}", text(&output));
    }
    let account: Value =
        serde_json::from_str(&succeed(&["query", "account", &to, "--rpc", rpc, "--json"])).unwrap();
    let euro = account["balances"][1]["asset"].as_str().unwrap();
    assert!(text(&pay("5", &["--asset", euro])).contains("is ambiguous"));
    let output = pay("5 units", &["--asset", euro]);
    assert!(text(&output).contains("transferring 0.05 EUR (5 units"), "{}", text(&output));
    let missing = fail(&["query", "account", &euro.replace(['a', 'b'], "0"), "--rpc", rpc]);
    assert!(missing.contains("not_found"), "{missing}");
}
