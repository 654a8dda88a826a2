//! Tests programs with a replicated service: calls, queries, tools, upgrades and panics.

use crate::api::check_cases;
use crate::api_cases::case;
use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::evm::{EthereumWallet, metric};
use crate::files::proxy;
use crate::program::{assert_says, command_of, example, program, text, wait_until};
use crate::version4_shell::{Shell, block_on};
use quorate_sdk::api::service::{ServiceQuery, ServiceQueryView};
use quorate_sdk::{Account, Client, ErrorKind, SendOptions, signer_from_file, steps};
use quorate_types::codec::Bytes;
use quorate_types::contracts::SERVICE;
use quorate_types::{Amount, Digest, Height, TimestampMs};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

fn urls(devnet: &Devnet) -> Vec<String> {
    devnet.manifest().validators.into_iter().map(|seat| seat.rpc).collect()
}

fn verifying(shell: &Shell, urls: &[String]) -> Client {
    Client::builder(urls).genesis_file(shell.0.beside("genesis")).build().unwrap()
}

fn root(shell: &Shell, client: &Client) -> Account {
    client.account(signer_from_file(shell.0.beside("root")).unwrap())
}

pub(crate) fn call(account: &Account, operation: &str) -> Result<String, quorate_sdk::Error> {
    block_on(account.call_service(operation, SendOptions::default()))
        .map(|reply| String::from_utf8(reply).unwrap())
}

pub(crate) fn query(client: &Client, query: &str) -> Result<String, quorate_sdk::Error> {
    block_on(client.query_service(query)).map(|reply| String::from_utf8(reply).unwrap())
}

/// Runs a command of this program, and returns whether it has succeeded, and its output.
pub(crate) fn tool(program: &Path, devnet: &Devnet, line: &str) -> (bool, String) {
    let output = command_of(program).args(command_line(devnet, line)).output().unwrap();
    (output.status.success(), text(&output))
}

#[test]
fn the_counter_works_with_the_commands_the_api_and_the_explorer() {
    let shell = Shell::start_with(&example("counter"), 1, "");
    shell.shows("service status", &["chain runs  counter:1", "node has    counter:1"]);
    shell.proves("registry_settings", "", &["counter:1"]);
    shell.shows("service call 40 --key @root --genesis @genesis", &["reply     40"]);
    let once = "service call --hex 32 --idempotency-key two --key @root";
    let [first, repeated] = [shell.json(once), shell.json(once)];
    assert_eq!([&first["replies"], &repeated["replies"]], [&json!([hex::encode("42")]); 2]);
    for options in ["", "--genesis @genesis"] {
        assert_eq!(shell.succeed(&format!("service query sum {options}")).stdout, b"42\n");
    }
    assert_says(
        &text(&shell.run("service call many --key @root")),
        &["failed: the service refused the operation", "expected a whole number"],
    );
    assert_says(&text(&shell.run("service call 1 --gas 21000 --key @root")), &["needs a higher gas limit"]);
    fs::write(shell.0.beside("steps"), r#"[{"type": "call_service", "operation_text": "-2"}]"#).unwrap();
    shell.shows(
        "tx steps @steps --key @root --out @file",
        &[r#"sends the operation "-2" to the chain's service"#],
    );
    shell.shows("tx submit @file --wait", &["reply     40"]);
    shell.fails("root", &format!("transfer --to {SERVICE} --amount 1"), "the address of the chain's service");
    let namespace = SERVICE;
    shell.proves("data", &format!("namespace={namespace} key={}", hex::encode("sum")), &[&hex::encode("40")]);

    let chain = shell.0.chain();
    let url = urls(&shell.0).remove(0);
    let listed: Value = chain.nodes[0].call("list_data", &json!({ "namespace": namespace })).unwrap();
    assert_says(&listed.to_string(), &[&hex::encode("sum")]);
    let cases = BTreeMap::from([
        ("available_services", case(json!({}), json!({ "other": 1 }), "bad_parameters")),
        ("service_query", case(json!({ "query": "" }), json!({ "query": "x" }), "bad_parameters")),
    ]);
    check_cases(&chain.nodes[0], &url, &cases);
    let count =
        |outcome| metric(&chain, 0, &format!("quorate_service_operations_total{{outcome=\"{outcome}\"}}"));
    assert_eq!(["Succeeded", "Reverted", "Halted", "Fault"].map(count), [3.0, 1.0, 1.0, 0.0]);
    let page = |path: &str| {
        ureq::get(format!("{url}/explorer/{path}")).call().unwrap().body_mut().read_to_string().unwrap()
    };
    assert_says(&page("parameters"), &["counter:1"]);
    let transaction = page(&format!("transactions/{}", first["id"].as_str().unwrap()));
    assert_says(&transaction, &["Send the operation <bdi>“2”", "The service replied <bdi>“42”"]);
}

#[test]
fn ethereum_tools_simulate_estimate_and_trace_an_operation() {
    let shell = Shell::start_with(&example("counter"), 1, "--ethereum-port PORT");
    let manifest = shell.0.manifest();
    let ask = |method: &str, params: Value| -> Value {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        let mut response =
            ureq::post(manifest.validators[0].ethereum.as_ref().unwrap()).send_json(request).unwrap();
        response.body_mut().read_json::<Value>().unwrap()["result"].take()
    };
    let input = format!("{:01000}", 7);
    let from = &manifest.ethereum.as_ref().unwrap()["accounts"][0]["address"];
    let call = json!({ "from": from, "to": SERVICE, "data": hex::encode_prefixed(&input) });
    assert_eq!(ask("eth_call", json!([call, "latest"])), "0x37");
    assert_eq!(ask("debug_traceCall", json!([call, "latest", { "tracer": "callTracer" }]))["output"], "0x37");
    assert_eq!(ask("eth_estimateGas", json!([call])), format!("{:#x}", 21_000 + 40 * input.len()));

    let chain = shell.0.chain();
    chain.commit(0, &EthereumWallet::funded(&shell.0, 0).sign(Some(SERVICE), 100_000, b"many"));
    wait_until("the failure counts as an operation", || {
        metric(&chain, 0, "quorate_service_operations_total{outcome=\"Reverted\"}") == 1.0
    });
}

#[test]
fn a_call_before_version_4_asks_for_the_services_program() {
    let refusal = text(&Shell::start("--protocol-version 3").run("service call 1 --key @root"));
    assert_says(&refusal, &["needs protocol version 4", "a program that contains it"]);
}

#[test]
fn a_chain_without_a_service_refuses_calls_and_votes() {
    let shell = Shell::start("");
    for line in ["service call 1 --key @root", "service query sum"] {
        assert_says(&text(&shell.run(line)), &["runs no service"]);
    }
    let vote = shell.run("validator approve --home @net/validator-0 --service kv:1 --out @vote");
    assert_says(&text(&vote), &["does not have the service kv:1"]);
}

#[test]
fn no_tool_runs_a_chain_without_its_service() {
    let kv = example("key_value");
    let mut shell = Shell::start_with(&kv, 1, "");
    assert_eq!(call(&root(&shell, &verifying(&shell, &urls(&shell.0))), "put a 1").unwrap(), "");
    shell.0.stop();
    let devnet = &shell.0;
    for line in ["ledger export --to @archive", "backup create --to @backup"] {
        let (succeeded, output) = tool(program(), devnet, &format!("{line} --home @net/validator-0"));
        assert!(succeeded, "{output}");
    }
    let counter = example("counter");
    let refusals = [(program(), "no service"), (&counter, "only counter:1")];
    for (number, line) in [
        "ledger verify --execute --home @net/validator-0",
        "ledger import --from @archive --home @NEW",
        "backup restore --from @backup --home @NEW",
        "node --home @net/validator-0",
    ]
    .into_iter()
    .enumerate()
    {
        let home = format!("home-{number}");
        fs::create_dir(devnet.beside(&home)).unwrap();
        fs::copy(devnet.beside("genesis"), devnet.beside(&home).join("genesis.json")).unwrap();
        let line = line.replace("NEW", &home);
        for (program, has) in refusals {
            let (succeeded, output) = tool(program, devnet, &line);
            assert!(!succeeded && !output.contains("damaged"), "{line}: {output}");
            assert_says(&output, &["the chain runs the service kv:1", has]);
        }
        if !line.starts_with("node") {
            let (succeeded, output) = tool(&kv, devnet, &line);
            assert!(succeeded, "{line}: {output}");
        }
    }
    shell.0.start_again();
    assert_eq!(query(&verifying(&shell, &urls(&shell.0)), "get a").unwrap(), "1");
}

#[test]
fn a_query_is_current_and_no_single_node_can_falsify_it() {
    let shell = Shell::start_with(&example("key_value"), 4, "");
    let urls = urls(&shell.0);
    let client = verifying(&shell, &urls);
    let me = root(&shell, &client);
    let rejected = call(&me, "increment a").unwrap_err();
    assert_says(&rejected.to_string(), &["the service rejects the operation: expected get KEY"]);
    assert_eq!(rejected.kind(), ErrorKind::Rejected);
    assert_eq!(query(&client, "put a 1").unwrap_err().reason(), Some("query_failed"));

    let payment =
        steps::transfer(shell.0.wallets()[1].address(), &client.native().units(Amount(5)), "").unwrap();
    let [put, swap] = ["put a 0", "cas a 0 1"].map(|text| steps::call_service(text, None).unwrap());
    let receipt = block_on(me.send(vec![payment, put, swap], SendOptions::default())).unwrap();
    assert_eq!(receipt.replies().collect::<Vec<_>>(), [&b""[..], b"0"]);

    // The reader shares nothing with the writer, so only the validators can tell it how recent the state must be.
    let reader = verifying(&shell, &urls);
    for value in 2..20 {
        assert_eq!(call(&me, &format!("put a {value}")).unwrap(), (value - 1).to_string());
        assert_eq!(query(&reader, "get a").unwrap(), value.to_string());
    }

    // The liar has each honest validator answer for an old state, or replaces the reply.
    let old = receipt.committed.height;
    let liars = [0, 1, 2].map(|index| {
        proxy(shell.0.spare_port(index), &urls[usize::from(index)], move |mut request, ask| {
            if request["method"] == "service_query" {
                request["params"]["height"] = json!(old);
            }
            ask(&request)
        })
    });
    assert_eq!(query(&verifying(&shell, &liars), "get a").unwrap_err().kind(), ErrorKind::Unverified);
    let forger = proxy(shell.0.spare_port(3), &urls[0], |request, ask| {
        let mut response: Value = serde_json::from_slice(&ask(&request)).unwrap();
        response["result"]["reply"] = json!(hex::encode("lie"));
        response.to_string().into_bytes()
    });
    assert_eq!(query(&verifying(&shell, &[&[forger], &urls[1..]].concat()), "get a").unwrap(), "19");
    let one_validator = [urls[0].clone(), urls[0].clone(), urls[0].clone()];
    assert_says(
        &query(&verifying(&shell, &one_validator), "get a").unwrap_err().to_string(),
        &["3 validators, but got 1"],
    );

    let lie = ServiceQueryView::new(Ok(b"lie".into()), Height(9), TimestampMs::ZERO);
    let mut request = ServiceQuery::new(Bytes::default());
    request.challenge = Some(Digest([1; 32]));
    for method in ["attest", "attest_settled"] {
        let params = json!({ "challenge": request.result_challenge(&lie) });
        assert_eq!(
            shell.0.node(0).call::<Value>(method, &params).unwrap_err().reason(),
            Some("bad_parameters")
        );
    }

    shell.0.kill(1);
    let others = urls[1..].iter().map(|url| format!("--validator {url}")).collect::<Vec<_>>().join(" ");
    let line = format!("service query --hex {} --genesis @genesis {others}", hex::encode("get a"));
    assert_eq!(shell.succeed(&line).stdout, b"19\n");
}

#[test]
fn a_panic_fails_an_operation_everywhere_or_stops_only_its_own_node() {
    let shell = Shell::start_with(&example("kv_for_tests"), 4, "");
    let me = root(&shell, &verifying(&shell, &urls(&shell.0)));
    let error = call(&me, "panic").unwrap_err();
    assert_says(&error.to_string(), &["the service panicked"]);
    let read = json!({ "address": SERVICE, "input": hex::encode("panic") });
    let read: Value = shell.0.node(0).call("contract_read", &read).unwrap();
    assert_eq!(read["error"], "the service panicked");
    shell.0.chain().wait_for_agreement();
    assert_says(&shell.0.log(2), &["failed to spawn a unit in process"]);

    fs::write(shell.0.home(3).join("marker"), "").unwrap();
    assert_eq!(call(&me, "panic-if-exists marker").unwrap(), "");
    assert_eq!(call(&me, "append a x").unwrap(), "");
    wait_until("the node with the other result has halted", || shell.0.log(3).contains("has stopped voting"));
    assert_eq!(shell.0.chain().status(3).height, error.receipt().unwrap().committed.height);

    shell.0.kill(3);
    fs::remove_file(shell.0.home(3).join("marker")).unwrap();
    let (succeeded, output) = tool(program(), &shell.0, "devnet --dir @net --restart 3");
    assert!(succeeded, "{output}");
    shell.0.chain().wait_for_agreement();
    shell.0.chain().check_all_blocks();

    shell.0.kill(3);
    fs::write(shell.0.home(3).join("marker"), "").unwrap();
    let (succeeded, output) =
        tool(&example("kv_for_tests"), &shell.0, "ledger verify --execute --home @net/validator-3");
    assert!(!succeeded, "{output}");
    assert_says(&output, &["kv:2 behaves differently"]);
}

#[test]
fn the_members_vote_for_another_version() {
    let shell = Shell::start_with(&example("kv_for_tests"), 1, "");
    let me = root(&shell, &verifying(&shell, &urls(&shell.0)));
    assert_eq!(call(&me, "append a x").unwrap(), "");
    shell.shows(
        "validator approve --home @net/validator-0 --service kv:1 --out @vote",
        &["kv:2 becomes kv:1", "will get the data that kv:2 has stored"],
    );
    shell.succeed("validator apply @vote --key @root");
    assert_eq!(call(&me, "append a y").unwrap_err().kind(), ErrorKind::Rejected);
    assert_eq!(call(&me, "get a").unwrap(), "x");
    let line =
        format!("validator upgrade --home @net/validator-0 --out @next --key @root {}", rpc(&shell.0, 0));
    assert_says(&tool(program(), &shell.0, &line).1, &["It runs the service kv:2"]);
    assert_eq!(call(&me, "append a y").unwrap(), "x");
}
