//! Tests the vault (the store of private data records) in a real node: its settings, API tokens, size limits,
//! errors, metrics, audit log and backups.

use crate::audit::audit_text;
use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{assert_says, fail, program, succeed, wait_for, wait_until};
use crate::reload::is_served;
use crate::seats::path;
use crate::wallet::Wallet;
use quorate_rpc_client::{Access, Client};
use quorate_types::private::CONTENTS_BYTES_MAX;
use quorate_types::{Step, TransactionBody};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use tungstenite::client::IntoClientRequest;

/// A field name and value in private data records that must appear in no error and no log.
const MARKER: &str = "c0nfidential";

/// The response to an HTTP request.
struct Response {
    status: u16,
    caching: String,
    body: Value,
}

impl Response {
    fn reason(&self) -> &str {
        self.body["error"]["data"]["reason"].as_str().unwrap_or_default()
    }
}

/// A client of one node with one API token.
#[derive(Clone)]
struct Caller {
    url: String,
    headers: Vec<(&'static str, String)>,
}

impl Caller {
    fn with_token(&self, token: &str) -> Self {
        Self { url: self.url.clone(), headers: vec![("authorization", format!("Bearer {}", token.trim()))] }
    }

    fn token(&self) -> &str {
        self.headers[0].1.trim_start_matches("Bearer ")
    }

    fn with_header(&self, name: &'static str, value: &str) -> Self {
        let mut caller = self.clone();
        caller.headers.push((name, value.to_owned()));
        caller
    }

    /// Sends a request, and repeats it while the node is starting or overloaded.
    fn post(&self, path: &str, body: &str) -> Response {
        let agent = ureq::Agent::from(ureq::Agent::config_builder().http_status_as_error(false).build());
        wait_for(path, || {
            let request = agent.post(format!("{}{path}", self.url)).content_type("application/json");
            let request =
                self.headers.iter().fold(request, |request, (name, value)| request.header(*name, value));
            let mut answer = request.send(body).unwrap();
            let caching = answer.headers().get("cache-control").map_or("", |value| value.to_str().unwrap());
            let status = answer.status().as_u16();
            let caching = caching.to_owned();
            let response = Response { status, caching, body: answer.body_mut().read_json().unwrap() };
            let passing = ["busy", "behind", "timeout", "vault_catching_up", "too_few_copies"];
            (!passing.contains(&response.reason())).then_some(response)
        })
    }

    fn rest(&self, method: &str, params: &Value) -> Response {
        self.post(&format!("/v1/private/{method}"), &params.to_string())
    }

    fn rpc(&self, method: &str, params: &Value) -> Response {
        self.post("/", &request(method, params).to_string())
    }

    fn succeed(&self, method: &str, params: &Value) -> Value {
        let response = self.rest(method, params);
        assert_eq!((response.status, &*response.caching), (200, "no-store"), "{}", response.body["error"]);
        response.body
    }

    /// Announces a body without sending it, and returns whether the node rejects its size at once.
    fn rejects_length(&self, path: &str, bytes: usize) -> bool {
        let mut stream = TcpStream::connect(self.url.trim_start_matches("http://")).unwrap();
        let headers: String =
            self.headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")).collect();
        let head = format!("POST {path} HTTP/1.1\r\nhost: localhost\r\nexpect: 100-continue\r\n{headers}");
        write!(stream, "{head}content-length: {bytes}\r\n\r\n").unwrap();
        BufReader::new(stream).lines().next().unwrap().unwrap().contains("413")
    }
}

fn request(method: &str, params: &Value) -> Value {
    json!({ "jsonrpc": "2.0", "id": 1, "method": format!("private_{method}"), "params": params })
}

/// A devnet whose nodes have vaults (stores of private data records), seen from its first organisation.
struct Network {
    devnet: Devnet,
    collection: Value,
    /// Clients of the three test organisations (the seller, the buyer and the outsider), each with an API
    /// token that has all rights.
    callers: Vec<Caller>,
    wallet: Wallet,
}

impl Network {
    fn start() -> Self {
        let devnet = Devnet::start_with(program(), 3, "--private");
        let setup = devnet.manifest().private.unwrap();
        let file = |name: &Value| devnet.dir().join(name.as_str().unwrap());
        let caller = |one: &Value| {
            let anonymous = Caller { url: one["rpc"].as_str().unwrap().to_owned(), headers: Vec::new() };
            anonymous.with_token(&fs::read_to_string(file(&one["token_file"])).unwrap())
        };
        let callers = setup["organisations"].as_array().unwrap().iter().map(caller).collect();
        let key_file = file(&setup["organisations"][0]["key_file"]);
        let wallet = Wallet::load(&key_file, devnet.manifest().chain_id);
        Self { collection: setup["collection"].clone(), callers, wallet, devnet }
    }

    fn home(&self) -> PathBuf {
        self.devnet.home(0)
    }

    fn log(&self) -> String {
        fs::read_to_string(self.home().join("node.log")).unwrap()
    }

    /// Adds a top-level setting and a setting of the private data vault to `config.toml`.
    fn change_settings(&self, top: &str, vault: &str) {
        let file = self.home().join("config.toml");
        let text = fs::read_to_string(&file).unwrap();
        fs::write(file, text.replace("[vault]", &format!("{top}\n[vault]\n{vault}"))).unwrap();
    }

    fn node(&self) -> Client {
        Client::new(&self.callers[0].url).unwrap()
    }

    fn put(&self, fields: &Value) -> Value {
        json!({ "collection": self.collection, "fields": fields, "actor": self.wallet.address() })
    }

    fn record(&self, commitment: &Value) -> Value {
        json!({ "collection": self.collection, "commitment": commitment })
    }

    /// Creates an API token with these rights to a private data collection, and waits until the node has
    /// loaded it.
    fn token(&self, name: &str, collection: &str, rights: &str) -> Caller {
        let home = path(self.home());
        let token = succeed(&[
            "token",
            "new",
            name,
            "--collection",
            collection,
            "--private",
            rights,
            "--home",
            &home,
        ]);
        let caller = self.callers[0].with_token(&token);
        wait_until("the token is loaded", || caller.rest("status", &json!({})).status != 401);
        caller
    }

    /// Checks, simulates, commits and traces a transaction step (one instruction). Returns the height of its
    /// block.
    fn commit(&mut self, step: &Value) -> u64 {
        let node = self.node();
        let step = serde_json::from_value::<Step>(step.clone()).unwrap();
        self.wallet.ask_nonce(&node);
        let Wallet { chain, nonce, .. } = self.wallet;
        let body = TransactionBody::new(chain, self.wallet.address(), nonce, vec![step.instruction]).unwrap();
        let transaction = self.wallet.sign(body);
        let tx = json!({ "tx": hex::encode(transaction.bytes()) }).to_string();
        let public = |path: &str| self.callers[0].post(&format!("/v1/transactions{path}"), &tx);
        assert_eq!(public("/check").status, 200);
        let simulated = public("/simulate").body;
        assert!(simulated["receipt"].to_string().contains("success"), "{simulated}");
        assert_eq!(public("").status, 200);
        let id = json!({ "id": transaction.id() });
        let committed: Value = wait_for("the commit", || node.call("tx", &id).ok());
        wait_for("the trace", || node.call::<Value>("trace_tx", &id).ok());
        committed["height"].as_u64().unwrap()
    }
}

#[test]
fn private_calls_check_tokens_sizes_and_connections() {
    let mut network = Network::start();
    network.change_settings("log = 'trace,libp2p=info,yamux=info,multistream=info,sled=info'", "");
    network.devnet.signal(0, Signal::USR1);
    wait_until("the log is verbose", || network.log().contains("changed the log filter"));
    let commitment = a_record_is_written_read_and_exported(&mut network);
    tokens_name_collections_and_rights(&network, &commitment);
    connections_must_be_confidential(&network, &commitment);
    errors_repeat_no_contents(&network);
    only_writers_send_large_requests(&network);
    the_operator_sees_the_vault_but_not_its_contents(&network);
    the_audit_log_names_each_use(&network, &commitment);
    nothing_is_read_without_the_audit_log(&network, &commitment);
    let late = a_public_permission_closes_the_api(&network, &commitment);
    network.devnet.stop();
    a_restarted_vault_serves_nothing_without_peers(&network, &late, &commitment);
    bad_settings_stop_the_start(&network.home(), network.devnet.base_port);
}

fn a_record_is_written_read_and_exported(network: &mut Network) -> Value {
    let [seller, buyer, outsider] = <[Caller; 3]>::try_from(network.callers.clone()).ok().unwrap();
    let fields = json!({ MARKER: MARKER });
    let put = seller.rpc("put", &network.put(&fields));
    assert_eq!(put.caching, "no-store");
    let put = &put.body["result"];
    let mut get = network.record(&put["commitment"]);
    assert_eq!(buyer.succeed("get", &get)["state"], "pending");
    let height = network.commit(&put["step"]);
    get["min_height"] = json!(height);
    let record = buyer.succeed("get", &get);
    assert_eq!((&record["state"], &record["fields"]), (&json!("available"), &fields));
    assert_eq!(outsider.succeed("get", &get)["fields"], Value::Null);
    assert_eq!(outsider.rest("put", &network.put(&fields)).reason(), "not_member");

    let collection = &network.collection;
    let search = json!({ "collection": collection, "matching": fields, "min_height": height });
    assert_eq!(seller.succeed("list", &search)["records"][0]["commitment"], put["commitment"]);
    let records = seller.succeed("export", &json!({ "collection": collection }))["records"].take();
    let imported = buyer.succeed("import", &json!({ "collection": collection, "records": records }));
    assert_eq!(imported["outcomes"], json!(["already_stored"]));
    assert_eq!(seller.succeed("erase", &get)["needed"], 2);
    let unknown = seller.rest("erase", &network.record(&json!("ee".repeat(32))));
    assert_eq!(
        (unknown.reason(), &unknown.body["error"]["data"]["state"]),
        ("record_unavailable", &json!("unknown"))
    );
    put["commitment"].clone()
}

fn tokens_name_collections_and_rights(network: &Network, commitment: &Value) {
    let get = network.record(commitment);
    let put = network.put(&json!({ "a": "b" }));
    let anonymous = Caller { headers: Vec::new(), ..network.callers[0].clone() };
    for caller in [&anonymous, &anonymous.with_token("guessed")] {
        assert_eq!(
            (caller.rest("get", &get).status, caller.rpc("get", &get).reason()),
            (401, "unauthenticated")
        );
    }
    let collection = network.collection.as_str().unwrap();
    let reader = network.token("reader", collection, "read");
    let other = network.token("other", &"ee".repeat(32), "read");
    assert!(is_served(network.devnet.base_port, None), "private tokens leave the public API open");
    assert_eq!(reader.succeed("get", &get)["state"], "available");
    assert_eq!([reader.rest("put", &put).reason(), reader.rpc("erase", &get).reason()], ["forbidden"; 2]);
    let existing = other.rest("get", &get);
    let absent = other.rest("get", &network.record(&json!("ee".repeat(32))));
    assert_eq!((existing.reason(), &existing.body), ("forbidden", &absent.body));
    let visible =
        |caller: &Caller| caller.succeed("status", &json!({}))["collections"].as_array().unwrap().len();
    assert_eq!([visible(&reader), visible(&other)], [1, 0]);
    let batch = reader.post("/", &json!([request("get", &get), request("put", &put)]).to_string()).body;
    assert_eq!(batch[1]["error"]["data"]["reason"], "forbidden");

    let home = path(network.home());
    assert_says(
        &succeed(&["token", "list", "--home", &home]),
        &[&format!("reader  private read in {collection}")],
    );
    let mut upgrade =
        format!("{}/websocket", reader.url.replace("http", "ws")).into_client_request().unwrap();
    upgrade.headers_mut().insert("authorization", reader.headers[0].1.parse().unwrap());
    let (mut socket, _) = tungstenite::connect(upgrade).unwrap();
    socket
        .send(
            json!([request("status", &json!({})), request("get", &get), request("put", &json!(MARKER))])
                .to_string()
                .into(),
        )
        .unwrap();
    let mut messages = std::iter::from_fn(|| socket.read().ok()).filter(|message| !message.is_ping());
    assert!(messages.next().unwrap().to_string().contains(collection));
    succeed(&["token", "remove", "reader", "--home", &home]);
    assert!(messages.next().unwrap().is_close());
    assert_eq!(reader.rest("get", &get).status, 401);
}

fn connections_must_be_confidential(network: &Network, commitment: &Value) {
    let seller = &network.callers[0];
    let get = network.record(commitment);
    let proxied = seller.with_header("x-forwarded-for", "192.0.2.1");
    assert_eq!(proxied.rest("get", &get).reason(), "tls_required");
    assert_eq!(proxied.with_header("x-forwarded-proto", "http").rpc("get", &get).reason(), "tls_required");
    proxied.with_header("x-forwarded-proto", "https").succeed("get", &get);

    // For this address, the HTTP library sends the token as a Basic password, as a browser would.
    let url = seller.url.replace("://", &format!("://user:{}@", seller.token()));
    assert_eq!(Caller { url, headers: Vec::new() }.rest("get", &get).status, 401);
}

fn errors_repeat_no_contents(network: &Network) {
    let changes = [
        (MARKER, json!("x"), "a name is unknown"),
        ("fields", json!(MARKER), "`fields`"),
        ("fields", json!({ MARKER: [MARKER] }), "must be a string"),
        ("fields", json!({ format!("{MARKER}\n"): "x" }), "field name"),
        ("actor", json!(MARKER), "`actor`"),
        ("until_ms", json!(format!("{MARKER}, expected {MARKER}")), "`until_ms`"),
        ("replaces", json!({ MARKER: 1 }), "`replaces`"),
    ];
    for (name, value, words) in changes {
        let mut put = network.put(&json!({ "a": "b" }));
        put[name] = value;
        for response in [network.callers[0].rest("put", &put), network.callers[0].rpc("put", &put)] {
            let text = response.body.to_string();
            assert!(
                response.reason() == "bad_parameters" && text.contains(words) && !text.contains(MARKER),
                "{text}"
            );
        }
    }
}

fn only_writers_send_large_requests(network: &Network) {
    let seller = &network.callers[0];
    let buyer = &network.callers[1];
    // The seed, the counts and the name take 45 bytes.
    let largest = json!({ "a": "x".repeat(CONTENTS_BYTES_MAX - 45) });
    let put = seller.rpc("put", &network.put(&largest)).body;
    assert!(buyer.succeed("get", &network.record(&put["result"]["commitment"]))["fields"] == largest);
    let larger = seller.rest("put", &network.put(&json!({ "a": "x".repeat(CONTENTS_BYTES_MAX - 44) })));
    assert_eq!((larger.status, larger.reason()), (413, "record_too_large"));

    let ordinary = 1 << 20;
    let private = 25 << 20;
    assert!(!seller.rejects_length("/", private) && seller.rejects_length("/", private + 1));
    assert!(seller.rejects_length("/v1/transactions", ordinary + 1));
    let eraser = network.token("eraser", "all", "read,erase");
    for caller in [&eraser, &seller.with_token("guessed"), &seller.with_header("via", "1.1 proxy")] {
        assert!(caller.rejects_length("/v1/private/put", ordinary + 1));
    }
    let padded = request("status", &json!({})).to_string() + &" ".repeat(ordinary);
    assert_eq!(seller.post("/", &padded).reason(), "body_too_large");
}

fn the_operator_sees_the_vault_but_not_its_contents(network: &Network) {
    let node = network.node();
    let home = network.home();
    let wanted = [
        "quorate_vault_ready 1",
        "quorate_vault_key_published 1",
        "quorate_vault_writer_bytes_max 17179869184",
    ];
    wait_until("the vault's metrics", || {
        node.metrics().is_ok_and(|text| wanted.iter().all(|line| text.contains(line)))
    });
    let backup = path(network.devnet.beside("backup"));
    assert_says(
        &succeed(&["backup", "create", "--home", &path(&home), "--to", &backup]),
        &["vault", "not included"],
    );

    network.change_settings("", "scrub_pause_ms = 7");
    wait_until("the change is reported", || network.log().contains("Restart the node to apply them"));
    let log = network.log();
    assert!(!log.contains(MARKER) && !log.contains(&hex::encode(MARKER)), "the log has a record's contents");
}

fn the_audit_log_names_each_use(network: &Network, commitment: &Value) {
    let text = audit_text(&network.home(), "events") + &audit_text(&network.devnet.home(1), "events");
    let entries: Vec<Value> = text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    let of_record =
        |entry: &&Value| entry["collection"] == network.collection && entry["records"][0] == *commitment;
    let uses: Vec<_> = entries.iter().filter(of_record).collect();
    for event in ["write", "read", "search", "export", "import", "erase"] {
        assert!(uses.iter().any(|entry| entry["event"] == format!("private_{event}")), "{event}: {text}");
    }
    assert!(uses.iter().any(|entry| entry["token"] == "reader" && entry["address"] == "127.0.0.1"), "{text}");
    // The buyer's vault has downloaded the largest record.
    let transfers = [network.home(), network.devnet.home(1)].map(|home| audit_text(&home, "transfers"));
    assert_says(&transfers.concat(), &["private_transfer"]);
    assert!(!text.contains(MARKER) && !text.contains(network.callers[0].token()));
}

fn nothing_is_read_without_the_audit_log(network: &Network, commitment: &Value) {
    let seller = &network.callers[0];
    let get = network.record(commitment);
    let [directory, moved, link] = ["audit", "moved", "link"].map(|name| network.home().join(name));
    // Unlike permissions, a file in the directory's place also stops root.
    fs::rename(&directory, &moved).unwrap();
    fs::write(&directory, "").unwrap();
    let all = json!({ "collection": network.collection });
    let mut disclose = get.clone();
    let mut open = all.clone();
    disclose["fields"] = json!("all");
    (open["fields"], open["commitments"]) = (json!("all"), json!([commitment]));
    let reads = [("get", &get), ("list", &all), ("export", &all), ("disclose", &disclose), ("open", &open)];
    for (method, params) in reads {
        assert_eq!(seller.rest(method, params).reason(), "vault_failed", "{method}");
    }
    assert_says(&network.node().metrics().unwrap(), &["quorate_audit_failing 1"]);
    let health = network.node().health().unwrap();
    assert_eq!(health.status, quorate_rpc_client::types::node::HealthStatus::Degraded);
    assert_says(&health.notes.concat(), &["The audit log cannot be written"]);
    // The running node never finds the path empty, so it cannot start another directory there.
    std::os::unix::fs::symlink(&moved, &link).unwrap();
    fs::rename(&link, &directory).unwrap();
    wait_until("the vault serves records again", || seller.rest("get", &get).status == 200);
    succeed(&["audit", "verify", "--home", &path(network.home())]);
}

/// Checks that adding an API token for the public methods makes the node require tokens, even after the token
/// file is recreated. Returns a client with the only token that is left.
fn a_public_permission_closes_the_api(network: &Network, commitment: &Value) -> Caller {
    let port = network.devnet.base_port;
    let home = network.home();
    let get = network.record(commitment);
    let public = crate::reload::add_token(&home, "public");
    wait_until("tokens are required", || !is_served(port, None) && is_served(port, Some(&public)));
    let seller = &network.callers[0];
    assert_eq!(seller.with_token(&public).rest("get", &get).reason(), "unauthenticated");
    seller.succeed("get", &get);
    assert_eq!(seller.post("/v1/transactions/decode", "{}").reason(), "forbidden");

    // Without the record, a file that is created anew says `open = true`. That opens only the next start.
    fs::remove_file(home.join("data/requires-tokens")).unwrap();
    fs::remove_file(home.join("tokens.toml")).unwrap();
    let late = network.token("late", "all", "read");
    assert!(!is_served(port, None));
    late
}

fn a_restarted_vault_serves_nothing_without_peers(network: &Network, caller: &Caller, commitment: &Value) {
    let mut node = Node::start(&network.home());
    let client = Client::with_access(
        &caller.url,
        Access { token: Some(caller.token().to_owned()), ..Access::default() },
    )
    .unwrap();
    let health = wait_for("the node serves clients", || client.health().ok());
    assert_says(&health.notes.concat(), &["vault serves no private records"]);
    let refused = client.call::<Value>("private_get", &network.record(commitment)).unwrap_err();
    assert_eq!(refused.reason(), Some("vault_catching_up"));
    node.stop();
}

fn bad_settings_stop_the_start(home: &Path, port: u16) {
    let config = fs::read_to_string(home.join("config.toml")).unwrap();
    let key = home.join("vault.key");
    let (node_settings, _) = config.split_once("[vault]").unwrap();
    let start = |setting: &str| {
        let vault = format!("[vault]\norganisation = '{}'\n{setting}\n", "ee".repeat(32));
        fs::write(home.join("config.toml"), format!("{node_settings}{vault}")).unwrap();
        fail(&["node", "--home", &path(home)])
    };
    let listen = format!("listen = '127.0.0.1:{}'", port + 6);
    assert_says(&start(&format!("listen = '127.0.0.1:{port}'")), &["rpc_listen"]);
    assert_says(&start(&format!("{listen}\ndirectory = 'data/vault'")), &["data/"]);
    assert_says(&start(&format!("{listen}\nkey_file = 'absent'")), &["quorate private key new"]);
    fs::set_permissions(key, fs::Permissions::from_mode(0o644)).unwrap();
    assert_says(&start(&listen), &["chmod 600"]);
}
