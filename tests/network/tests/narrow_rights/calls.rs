//! Checks that a customer sees their own part of contract calls, and learns nothing else from them.

use super::probes::Request;
use super::world::{World, transfer};
use quorate_types::Address;
use quorate_types::contracts::asset_address;
use serde_json::{Value, json};
use std::fs;

fn ask(world: &World, token: &str, method: &str, params: &Value) -> Value {
    let mut response = Request::rpc(&world.url, method, params).send(token).json;
    assert!(response["error"].is_null(), "{method} {params}: {response}");
    response["result"].take()
}

/// Sends a transaction with the token that has no limit, and returns its receipt.
fn send(world: &World, key: &str, line: &str) -> Value {
    world.shell.json(&format!("tx {line} --key @{key} --wait --token {}", world.full))
}

/// Simulates transfers to an address that holds the asset and to one that does not.
pub(super) fn try_gas(world: &World) {
    let simulate = |token: &str, method: &str, gas: u64| {
        [Address([9; 20]), Address([8; 20])].map(|receiver| {
            let data = hex::encode_prefixed(transfer(receiver, 1));
            let from = world.own.wallet;
            let to = asset_address(world.asset);
            let call = json!({ "from": from, "to": to, "data": data, "gas": format!("{gas:#x}") });
            Request::rpc(&world.ethereum_url, method, &json!([call])).send(token).json["result"].take()
        })
    };
    let [for_holder, for_other] = simulate(&world.full, "eth_estimateGas", 0);
    assert_ne!(for_holder, for_other);
    assert_eq!(simulate(&world.narrow[0], "eth_estimateGas", 0), [for_other.clone(), for_other]);

    let gas = u64::from_str_radix(&for_holder.as_str().unwrap()[2..], 16).unwrap();
    let succeeds = |token| simulate(token, "eth_call", gas).map(|result| !result.is_null());
    assert_eq!([succeeds(&world.full), succeeds(&world.narrow[0])], [[true, false], [false, false]]);
}

/// Lets the customer pay a shop's contract, which passes the amount on to a seller.
pub(super) fn try_a_shop(world: &World) {
    let customer = world.own.account;
    let seller = "a1".repeat(20);
    let code = format!("5f5f5f5f3473{seller}5af15000");
    let creation = format!("60{:02x}8060095f395ff3{code}", code.len() / 2);
    fs::write(world.shell.0.beside("shop.bin"), creation).unwrap();
    let deployed = send(world, "root", "deploy @shop.bin");
    let events = deployed["receipt"]["events"].as_array().unwrap();
    let shop = events.last().unwrap()["contracts"][0].as_str().unwrap();
    let paid = send(world, "customer", &format!("call --to {shop} --value 90UNIT"));

    let paid_to = |token: &str, receiver: &str| {
        let search = json!({ "sender": customer, "receiver": receiver });
        let page = ask(world, token, "list_transactions", &search);
        page["items"][0]["id"] == paid["id"]
    };
    let token = &world.narrow[0];
    let address = format!("0x{seller}");
    assert!(paid_to(&world.full, &address) && paid_to(token, shop) && !paid_to(token, &address));
    for (method, params) in [
        ("tx", json!({ "id": paid["id"] })),
        ("list_transactions", json!({ "account": customer })),
        ("statement", json!({ "address": customer })),
        ("poll_events", json!({ "since": 0 })),
    ] {
        let shown = ask(world, token, method, &params).to_string().to_lowercase();
        assert!(
            shown.contains(paid["id"].as_str().unwrap()) && !shown.contains(&seller),
            "{method}: {shown}"
        );
    }
}

/// Causes actions whose logs have the customer in no topic, or only in the topic of another log.
pub(super) fn try_actions(world: &World) {
    let customer = world.own.account;
    let stranger = world.other.account;
    let token = &world.narrow[0];
    let created = send(world, "root", "create-asset --symbol BOND --decimals 0 --supply 100 --freezable");
    let asset = created["receipt"]["events"][0]["asset"].as_str().unwrap();
    send(world, "root", &format!("link-address --asset {asset}"));
    send(world, "root", "control-asset --asset BOND --powers pause,force,freeze");
    let [arbitrated, seized] = [(stranger, customer), (customer, world.bank)].map(|(to, arbiter)| {
        let terms = format!("--to {to} --arbiter {arbiter} --amount 5BOND --expires-in 30days");
        let held = send(world, "root", &format!("create-hold {terms}"));
        let hold = held["holds"][0].as_str().unwrap().to_owned();
        let order = format!("--asset BOND --hold {hold} --to {stranger} --amount 3 --reason order");
        send(world, "root", &format!("force-transfer {order}"));
        hold
    });

    let poll = |token: &str, query: &str| {
        let events = ask(world, token, "poll_events", &json!({ "query": query, "since": 0 }));
        let notices = events["notices"].as_array().unwrap().iter();
        notices.map(|notice| notice["actions"][0]["hold"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(poll(&world.full, "type = forced_transfer").len(), 2);
    for (kind, hold) in [("hold_created", &arbitrated), ("forced_transfer", &seized)] {
        assert_eq!(poll(token, &format!("type = {kind} AND hold = {hold}")), [json!(hold)]);
        let search = json!({ "account": customer, "asset": asset, "action": kind, "hold": hold });
        assert_eq!(ask(world, token, "list_transactions", &search)["items"][0]["actions"][0]["hold"], *hold);
    }
    assert_eq!(poll(token, "type = forced_transfer").len(), 1);
}
