//! Tries every call of the native API over JSON-RPC and REST, and its event streams. The node lists the calls and their parameters.

use super::probes::{Class, Request, Socket, classify};
use super::world::{Aim, SALARY, World};
use quorate_types::codec::{List, encode};
use quorate_types::state::StateKey;
use quorate_types::{Amount, Instruction, TransactionBody};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader};

const CLASSES: [(Class, &str); 4] = [
    (
        Class::Own,
        "account account_name balance_history broadcast_tx_async broadcast_tx_commit broadcast_tx_sync check_tx data
         data_many document ethereum_address hold holds list_data list_transactions membership payment_status
         pending_nonce poll_events prepare_tx query_state sent_tx signed_tx_status similar_payments simulate_tx statement tx
         tx_search tx_status",
    ),
    (
        Class::Open,
        "assemble_tx asset block_at blockchain commit consensus_params contract_settings decode_tx header light list_accounts
         list_assets organisation registry_settings rules status sync",
    ),
    (Class::Special, "organisation_activity"),
    (
        Class::Closed,
        "asset_controls attest attest_settled available_services block block_by_hash block_results block_search
         broadcast_evidence collection collection_record collection_records consensus_state contract_code
         contract_read contract_storage epochs file genesis health links list_blocks list_collections list_holders
         list_organisations list_publishers net_info num_unconfirmed_txs private_disclose private_erase private_export
         private_get private_import private_list private_open private_put private_status proposals recovery seat
         service_query trace_tx unconfirmed_txs validators vaults",
    ),
];

/// The optional parameters that aim a call at an account.
const AIMING: [&str; 3] = ["account", "query", "since"];

/// A call as the node's specifications describe it.
struct Call {
    method: String,
    /// The name of each parameter, and whether it is required.
    params: Vec<(String, bool)>,
    path: String,
    is_posted: bool,
}

fn calls(world: &World) -> Vec<Call> {
    let open_api = Request::get(format!("{}/v1/openapi.json", world.url)).send(&world.full).json;
    let mut routes = BTreeMap::new();
    for (path, verbs) in open_api["paths"].as_object().unwrap() {
        for (verb, operation) in verbs.as_object().unwrap() {
            routes.insert(operation["operationId"].as_str().unwrap(), (path.clone(), verb == "post"));
        }
    }
    let describe = |method: &Value| {
        let name = method["name"].as_str().unwrap();
        let param = |param: &Value| (param["name"].as_str().unwrap().to_owned(), param["required"] == true);
        let params = method["params"].as_array().unwrap().iter().map(param).collect();
        let (path, is_posted) = routes[name].clone();
        Call { method: name.to_owned(), params, path, is_posted }
    };
    let open_rpc = Request::rpc(&world.url, "rpc.discover", &json!({})).send(&world.full).json;
    open_rpc["result"]["methods"].as_array().unwrap().iter().map(describe).collect()
}

/// Returns a value for a parameter that aims its call at a person.
fn argument(world: &World, aim: &Aim, method: &str, name: &str) -> Value {
    match (name, method) {
        ("address" | "account" | "namespace", _) => json!(aim.account),
        ("id", "asset") => json!(world.asset),
        ("id", "organisation" | "organisation_activity") => json!(world.organisation),
        ("id", "hold") => json!(aim.hold),
        ("id", _) => json!(aim.payment),
        ("key", "query_state") => json!(hex::encode(encode(&StateKey::Account(aim.account)))),
        ("key", _) => json!(hex::encode("note")),
        ("keys", _) => json!([hex::encode("note")]),
        ("digest", _) => json!(hex::encode([1; 32])),
        ("height", _) => world.payroll["height"].clone(),
        ("idempotency_key", _) => json!("invoice"),
        ("query", _) => json!(format!("account={}", aim.account)),
        ("time", _) => json!("2100"),
        ("tx", "check_tx" | "simulate_tx") => json!(hex::encode(aim.unsent.bytes())),
        ("tx", _) => json!(hex::encode(aim.committed.bytes())),
        ("body", _) => json!(hex::encode(encode(aim.unsent.body()))),
        ("signatures", _) => json!([]),
        ("instructions", _) => json!([{ "type": "require_height_below", "height": 1_000_000 }]),
        _ => json!(0),
    }
}

impl Call {
    fn has(&self, name: &str) -> bool {
        self.params.iter().any(|(known, _)| known == name)
    }

    /// Returns the parameters that the call or its path needs, and those of `optional` that it has.
    fn arguments(&self, world: &World, aim: &Aim, optional: &[&str]) -> Map<String, Value> {
        let is_given = |(name, is_required): &&(String, bool)| {
            *is_required || optional.contains(&name.as_str()) || self.path.contains(&format!("{{{name}}}"))
        };
        let given = self.params.iter().filter(is_given);
        given.map(|(name, _)| (name.clone(), argument(world, aim, &self.method, name))).collect()
    }

    /// Returns the call as a JSON-RPC request and as a REST request.
    fn requests(&self, world: &World, arguments: &Map<String, Value>) -> [Request; 2] {
        let params = Value::Object(arguments.clone());
        let rpc = Request::rpc(&world.url, &self.method, &params);
        let mut url = format!("{}{}", world.url, self.path);
        if self.is_posted {
            return [rpc, Request::post(url, &params)];
        }
        let mut query = Vec::new();
        for (name, value) in arguments {
            let place = format!("{{{name}}}");
            let text = value.to_string().replace('"', "").replace('=', "%3D");
            if url.contains(&place) {
                url = url.replace(&place, &text);
            } else {
                query.push(format!("{name}={text}"));
            }
        }
        [rpc, Request::get(format!("{url}?{}", query.join("&")))]
    }

    /// Searches the responses without conditions, with a proof, and for the transactions that the customer shares with others.
    fn search_variants(&self, world: &World) {
        let mut variants = vec![self.arguments(world, &world.own, &["since"])];
        if ["tx", "tx_status"].contains(&self.method.as_str()) {
            let shared = [world.payroll_id(), world.last.clone(), world.own.holding.clone()];
            variants.extend(shared.map(|id| Map::from_iter([("id".to_owned(), json!(id))])));
        }
        for mut arguments in variants {
            self.requests(world, &arguments).iter().for_each(|request| world.search(request));
            if self.has("prove") {
                arguments.insert("prove".to_owned(), json!(true));
                self.requests(world, &arguments).iter().for_each(|request| world.search(request));
            }
        }
    }
}

/// Tries all calls, and returns their REST paths.
pub(super) fn try_calls(world: &World) -> BTreeSet<String> {
    let calls = calls(world);
    let classes = classify(&calls.iter().map(|call| call.method.clone()).collect(), &CLASSES);
    for call in &calls {
        let class = classes[&call.method];
        for transport in 0..2 {
            world.probe(class, &world.narrow, |aim| {
                call.requests(world, &call.arguments(world, aim, &AIMING))[transport].clone()
            });
        }
        if class != Class::Closed {
            call.search_variants(world);
        }
    }
    calls.into_iter().map(|call| call.path).collect()
}

/// Reads all events so far as server-sent events and over a WebSocket.
pub(super) fn try_streams(world: &World) {
    let stranger = format!("account={}", world.other.account);
    for token in &world.narrow {
        let events = Request::get(format!("{}/v1/events?since=0", world.url)).open(token);
        let mut lines = BufReader::new(events.into_body().into_reader()).lines();
        let mut socket = Socket::connect(&world.url, "/websocket", token);
        for (method, params) in [("subscribe", json!({ "query": stranger })), ("block", json!({}))] {
            assert_eq!(socket.call(method, &params)["error"]["data"]["reason"], "forbidden", "{method}");
        }
        assert_eq!(socket.call("subscribe", &json!({ "since": "0" }))["result"]["subscription"], 1);
        let readers: [&mut dyn FnMut() -> String; 2] =
            [&mut || lines.next().unwrap().unwrap(), &mut || socket.receive().to_string()];
        for next in readers {
            let mut received = String::new();
            while !received.contains(&world.last) {
                received += &next();
            }
            world.secrets.assert_absent("the event stream", received.as_bytes());
            assert!(received.contains(&world.payroll_id()) && received.contains(&world.own.payment));
        }
        let refused = Request::get(format!("{}/v1/events?query={}", world.url, stranger.replace('=', "%3D")));
        assert_eq!(refused.open(token).status(), 403);
    }
}

/// Checks that the customer sees their part of the payroll, and that no question tests for the rest.
pub(super) fn try_indirect_questions(world: &World) {
    let own = world.own.account;
    let stranger = world.other.account;
    let token = &world.narrow[1];
    let ask = |method, params: Value| world.narrowly(token, &Request::rpc(&world.url, method, &params));
    let payroll = ask("tx", json!({ "id": world.payroll_id() })).json;
    let paid = json!([{ "type": "transferred", "from": world.bank, "to": own, "asset": world.asset,
                        "amount": SALARY.to_string() }]);
    assert_eq!(payroll["result"]["receipt"]["events"], paid);
    assert_eq!(ask("tx", json!({ "id": world.own.payment, "prove": true })).outcome(), "ok");

    let together = json!({ "query": format!("account = {own} AND account = {stranger}") });
    let found = world.fully(&Request::rpc(&world.url, "tx_search", &together)).json;
    assert_eq!(found["result"]["transactions"][0]["id"], world.payroll["id"]);
    assert_eq!(ask("tx_search", together).json["result"]["transactions"], json!([]));

    let activity = Request::rpc(&world.url, "organisation_activity", &json!({ "id": world.organisation }));
    assert_eq!(world.narrow.each_ref().map(|token| activity.send(token).outcome()), ["forbidden", "ok"]);

    let guess = Instruction::RequireBalance { account: stranger, asset: world.asset, at_least: Amount(1) };
    let instructions = List::new(vec![guess.into()]).unwrap();
    let guess = hex::encode(encode(&TransactionBody { instructions, ..world.own.unsent.body().clone() }));
    for (method, params) in [
        ("simulate_tx", json!({ "tx": guess })),
        ("list_transactions", json!({ "account": own, "memo": "bonus" })),
        ("list_transactions", json!({ "account": own, "receiver": stranger })),
        ("tx", json!({ "id": world.payroll_id(), "prove": true })),
        ("statement", json!({ "address": own, "prove": true })),
        ("account", json!({ "address": world.claimed })),
    ] {
        assert_eq!(ask(method, params).outcome(), "forbidden", "{method}");
    }
}
