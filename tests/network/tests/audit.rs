//! The audit log and the API's metrics of a node without a vault. `private_api.rs` tests the entries of a vault.

use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{assert_says, fail, succeed, wait_for, wait_until};
use crate::reload::{add_token, is_served};
use crate::seats::path;
use serde_json::Value;
use std::fs;
use std::path::Path;

/// Returns the text of a node's audit files of one kind, such as `events`.
pub(crate) fn audit_text(home: &Path, kind: &str) -> String {
    let files = (1..).map(|number| home.join(format!("audit/{kind}-{number:010}.jsonl")));
    files.map_while(|file| fs::read_to_string(file).ok()).collect()
}

/// Sends a request with a token, and returns the body of the response. Returns `None` if the node does not respond.
fn send(port: u16, path: &str, token: &str, body: Option<&str>) -> Option<String> {
    let agent = ureq::Agent::from(ureq::Agent::config_builder().http_status_as_error(false).build());
    let url = format!("http://127.0.0.1:{port}{path}");
    let token = format!("Bearer {}", token.trim());
    let response = match body {
        Some(body) => {
            agent.post(url).header("authorization", token).content_type("application/json").send(body)
        }
        None => agent.get(url).header("authorization", token).call(),
    };
    response.ok()?.into_body().read_to_string().ok()
}

#[test]
fn a_node_records_its_operator_and_refused_clients_and_tampering_shows() {
    let mut devnet = Devnet::start(1);
    devnet.stop();
    let home = devnet.home(0);
    let port = devnet.base_port;
    let admin = devnet.spare_port(0);
    assert_says(&fail(&["audit", "verify", "--home", &path(&home)]), &["audit = true"]);
    let settings = fs::read_to_string(home.join("config.toml")).unwrap();
    let settings = format!("audit = true\nadmin_listen = '127.0.0.1:{admin}'\n{settings}");
    fs::write(home.join("config.toml"), settings).unwrap();
    let mut node = Node::start(&home);
    wait_for("the admin API responds", || send(admin, "/v1/peers", "guessed", None));

    let operator = fs::read_to_string(home.join("admin.token")).unwrap();
    assert_says(&send(admin, "/v1/log", &operator, Some("info")).unwrap(), &["now info"]);
    let token = add_token(&home, "teller");
    wait_until("the token is loaded", || !is_served(port, Some("guessed")) && is_served(port, Some(&token)));
    requests_are_counted(port, &token);
    node.stop();

    let events = audit_text(&home, "events");
    let refusals = audit_text(&home, "refusals");
    let changed = r#""event":"admin_log_filter","token":"operator","address":"127.0.0.1","filter":"info""#;
    assert_says(&events, &["node_started", changed, "tokens_reloaded", r#"["teller"]"#, "node_stopped"]);
    let refused = r#""address":"127.0.0.1","port":"admin","credential":"token","reason":"unknown""#;
    assert_says(&refusals, &[refused]);
    for secret in ["guessed", &token, operator.trim()] {
        assert!(!events.contains(secret) && !refusals.contains(secret));
    }
    tampering_shows(&home, &events);
}

fn requests_are_counted(port: u16, token: &str) {
    let call = |method: &str| format!(r#"{{"jsonrpc":"2.0","id":1,"method":"{method}"}}"#);
    send(port, "/", token, Some(&format!("[{},{}]", call("epochs"), call("made_up")))).unwrap();
    for route in ["/v1/epochs", "/made_up", "/v1/blocks/made_up"] {
        send(port, route, token, None).unwrap();
    }
    let metrics = send(port, "/metrics", token, None).unwrap();
    let expected = [
        "quorate_api_requests_total{port=\"rpc\",method=\"epochs\"} 2\n",
        "quorate_api_errors_total{port=\"rpc\",method=\"unknown\",reason=\"unknown_method\"} 2\n",
        "quorate_api_errors_total{port=\"rpc\",method=\"block\",reason=\"bad_parameters\"} 1\n",
        "quorate_api_refused_logins_total{port=\"admin\",credential=\"token\"} 1\n",
        "quorate_audit_failing 0\n",
        "quorate_build_info{version=\"",
    ];
    assert_says(&metrics, &expected);
    assert!(!metrics.contains("made_up"), "{metrics}");
}

fn tampering_shows(home: &Path, events: &str) {
    let directory = path(home);
    let file = home.join("audit/events-0000000001.jsonl");
    let verify = ["audit", "verify", "--json", "--home", &directory];
    let report: Value = serde_json::from_str(&succeed(&verify)).unwrap();
    let head = report["heads"][0].as_str().unwrap();
    assert_says(&fs::read_to_string(home.join("node.log")).unwrap(), &[head]);
    let anchored = [&verify[..], &["--head", head]].concat();
    succeed(&anchored);

    fs::write(&file, events.replace("teller", "nobody")).unwrap();
    assert_says(&fail(&verify), &["tampered"]);
    fs::write(&file, events.split_inclusive('\n').next().unwrap()).unwrap();
    assert_says(&fail(&verify), &["tampered"]);
    // Only a head from another place exposes an intruder who also rewrites the recorded heads.
    let first: Value = serde_json::from_str(events.lines().next().unwrap()).unwrap();
    let forged = format!("events:1:{}", first["hash"].as_str().unwrap());
    let heads = home.join("audit/heads");
    fs::write(&heads, fs::read_to_string(&heads).unwrap().replace(head, &forged)).unwrap();
    succeed(&verify);
    assert_says(&fail(&anchored), &["tampered"]);
}
