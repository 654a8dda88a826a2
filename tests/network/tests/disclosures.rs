//! Tests the on-chain state of private data, and disclosures (files that reveal fields of a private record
//! with a proof), from a real vault that stores the records to the offline verifiers.

use crate::api::by_rest;
use crate::devnet::Devnet;
use crate::program::{assert_says, fail, in_repository, program, run, succeed, wait_for};
use crate::wallet::Wallet;
use quorate_rpc_client::{Access, Client};
use quorate_types::{Step, TransactionBody};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

/// Number of private data records to write. It exceeds both the first page of a list and one request of the
/// API method `private_open`.
const RECORDS: usize = 105;
const HIDDEN: &str = "c0ncealed";

/// A devnet whose nodes store private data, seen from the first member organisation of its private data
/// collection.
struct Seller {
    devnet: Devnet,
    setup: Value,
    url: String,
    token: String,
    node: Client,
    wallet: Wallet,
    collection: String,
}

impl Seller {
    fn start() -> Self {
        let devnet = Devnet::start_with(program(), 3, "--private");
        let manifest = fs::read_to_string(devnet.dir().join("devnet.json")).unwrap();
        let setup = serde_json::from_str::<Value>(&manifest).unwrap()["private"].take();
        let text = |name: &str| setup["organisations"][0][name].as_str().unwrap().to_owned();
        let token = fs::read_to_string(devnet.dir().join(text("token_file"))).unwrap().trim().to_owned();
        let access = Access { token: Some(token.clone()), ..Access::default() };
        let url = text("rpc");
        let collection = setup["collection"].as_str().unwrap().to_owned();
        let wallet = Wallet::load(&devnet.dir().join(text("key_file")), devnet.manifest().chain_id);
        let node = Client::with_access(&url, access).unwrap();
        Self { devnet, setup, url, token, node, wallet, collection }
    }

    fn call(&self, method: &str, params: &Value) -> Value {
        wait_for(method, || match self.node.call(method, params) {
            Err(error) if error.is_transient() || error.reason() == Some("too_few_copies") => None,
            response => Some(response.unwrap()),
        })
    }

    fn put(&self, fields: &Value) -> Value {
        let actor = self.wallet.address();
        self.call("private_put", &json!({ "collection": self.collection, "fields": fields, "actor": actor }))
    }

    fn commit(&mut self, puts: &[Value]) {
        self.wallet.ask_nonce(&self.node);
        let steps =
            puts.iter().map(|put| serde_json::from_value::<Step>(put["step"].clone()).unwrap().instruction);
        let Wallet { chain, nonce, .. } = self.wallet;
        let body = TransactionBody::new(chain, self.wallet.address(), nonce, steps.collect()).unwrap();
        self.call("broadcast_tx_commit", &json!({ "tx": hex::encode(self.wallet.sign(body).bytes()) }));
    }

    fn file(&self, name: &str) -> String {
        self.devnet.beside(name).display().to_string()
    }

    fn genesis(&self) -> String {
        self.devnet.dir().join("genesis.json").display().to_string()
    }

    /// Returns the arguments of `quorate private disclose` that write the file `name`.
    fn disclose(&self, name: &str, options: &[&str]) -> Vec<String> {
        let out = self.file(name);
        let command = ["private", "disclose", &self.collection];
        let rest = ["--rpc", &self.url, "--vault-token", &self.token, "--out", &out];
        [&command, options, &rest].concat().into_iter().map(str::to_owned).collect()
    }

    fn verify(&self, name: &str) -> String {
        succeed(&["proof", "verify", &self.file(name), "--genesis", &self.genesis()])
    }
}

#[test]
fn fields_and_whole_collections_are_disclosed_and_verified_offline() {
    let mut seller = Seller::start();
    let first = seller.put(&json!({ "amount": "1200.00", "note": "a\nstate  current\u{1b}[2J", "memo": "b\nstate  x\u{202e}", HIDDEN: HIDDEN }));
    let commitment = first["commitment"].as_str().unwrap().to_owned();
    assert_says(&fail(&seller.disclose("pending", &[&commitment, "--all-fields"])), &["not committed yet"]);

    let mut puts = vec![first, seller.put(&json!({ "other": HIDDEN }))];
    puts.extend(
        (2..RECORDS).map(|number| seller.put(&json!({ "amount": number.to_string(), HIDDEN: HIDDEN }))),
    );
    puts.chunks(40).for_each(|puts| seller.commit(puts));

    one_record(&seller, &commitment);
    whole_collection(&seller, &commitment);
    public_state(&seller, &commitment);
    seller.devnet.stop();
}

fn one_record(seller: &Seller, commitment: &str) {
    let chosen = [commitment, "--field", "amount", "--field", "note", "--field", "memo", "--receipts"];
    assert_says(&succeed(&seller.disclose("one", &chosen)), &["disclosed: 3, hidden: 1"]);
    assert_eq!(fs::metadata(seller.file("one")).unwrap().permissions().mode() & 0o777, 0o600);
    assert_says(&fail(&seller.disclose("one", &chosen)), &["exists already"]);

    let shown = seller.verify("one");
    let text = fs::read_to_string(seller.file("one")).unwrap();
    let [writer, buyer] = [0, 1].map(|index| seller.setup["organisations"][index]["id"].as_str().unwrap());
    let signers =
        [format!("written by   organisation {writer}"), format!("stored by    organisation {buyer}")];
    assert_says(&shown, &[r#""amount": "1200.00""#, "3 disclosed, 1 hidden", &signers[0], &signers[1]]);
    assert_eq!(shown.lines().filter(|line| line.trim_start().starts_with("state")).count(), 1, "{shown}");
    assert!(!shown.contains(['\u{1b}', '\u{202e}']) && !text.contains(HIDDEN));

    fs::write(seller.file("changed"), text.replace("1200.00", "1200.01")).unwrap();
    let refusal = fail(&["proof", "verify", &seller.file("changed"), "--genesis", &seller.genesis()]);
    assert!(refusal.contains("other fields than the file gives") && !refusal.contains("1200.0"), "{refusal}");

    let refusal = fail(&seller.disclose("none", &[commitment, "--field", "amount", "--field", "m1sspelt"]));
    assert!(refusal.contains("number 2") && !refusal.contains("m1sspelt"), "{refusal}");
    assert_says(&fail(&seller.disclose("none", &[&"ee".repeat(32), "--all-fields"])), &["no such record"]);
    assert_eq!(run(&seller.disclose("none", &[commitment])).status.code(), Some(2), "no fields are chosen");
    assert!(!fs::exists(seller.file("none")).unwrap());
}

fn whole_collection(seller: &Seller, commitment: &str) {
    let totals =
        |opened: usize| format!("{RECORDS}, with disclosed fields: {opened}, withheld: {}", RECORDS - opened);
    let choices: [(&str, &[&str], usize); 3] = [
        ("all", &["--field", "amount"], RECORDS - 1),
        ("only", &["--only", commitment, "--all-fields"], 1),
        ("list", &["--no-fields"], 0),
    ];
    for (name, options, opened) in choices {
        assert_says(
            &succeed(&seller.disclose(name, &[&["--whole-collection"], options].concat())),
            &[&totals(opened)],
        );
        assert_says(&seller.verify(name), &["The list is complete", &totals(opened)]);
    }
    assert!(!fs::read_to_string(seller.file("all")).unwrap().contains(HIDDEN));
    let refusal = fail(&seller.disclose("none", &["--whole-collection", "--field", "m1sspelt"]));
    assert!(refusal.contains("number 1") && !refusal.contains("m1sspelt"), "{refusal}");

    let script = in_repository("tests/vectors/check_private.py");
    let independent = Command::new("python3")
        .args(["-B", &script, &seller.file("one"), &seller.genesis()])
        .output()
        .unwrap();
    assert_says(&crate::program::text(&independent), &["1200.00", "\"hidden\": 1"]);
}

fn public_state(seller: &Seller, commitment: &str) {
    let api: Value =
        ureq::get(&format!("{}/v1/openapi.json", seller.url)).call().unwrap().body_mut().read_json().unwrap();
    let collection = &seller.collection;
    let organisation = &seller.setup["organisations"][0]["id"];
    for (method, params, pointer, expected) in [
        ("vaults", json!({ "organisation": organisation }), "/descriptor/organisation", organisation.clone()),
        ("collection", json!({ "collection": collection }), "/count", json!(RECORDS)),
        (
            "collection_record",
            json!({ "collection": collection, "commitment": commitment }),
            "/number",
            json!(1),
        ),
        (
            "collection_records",
            json!({ "collection": collection, "limit": 2 }),
            "/records/1/number",
            json!(RECORDS - 1),
        ),
    ] {
        assert_eq!(seller.call(method, &params).pointer(pointer), Some(&expected), "{method}");
        assert_eq!(by_rest(&seller.url, &api, method, &params).unwrap().pointer(pointer), Some(&expected));
        let mut unknown = params.clone();
        unknown[if method == "vaults" { "organisation" } else { "collection" }] = json!("ee".repeat(32));
        assert_eq!(by_rest(&seller.url, &api, method, &unknown), Err("not_found".to_owned()), "{method}");

        let mut save = ["proof", "save", method, "--rpc", &seller.url, "--out", &seller.file(method)]
            .map(str::to_owned)
            .to_vec();
        save.extend(
            params
                .as_object()
                .unwrap()
                .iter()
                .map(|(name, value)| format!("{name}={value}").replace('"', "")),
        );
        succeed(&save);
        assert_says(&seller.verify(method), &["proven for height", method]);
    }
}
