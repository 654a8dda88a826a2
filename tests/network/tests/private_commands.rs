//! Tests the private data commands, `quorate private` and `quorate devnet --private`, as an operator uses
//! them.

mod fake_nodes;

use crate::devnet::Devnet;
use crate::program::{assert_says, command, fail, program, text, wait_for, wait_until};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::{Command, Output};

/// Errors after which a command has had no effect, and that a busy machine can cause.
const PASSING: [&str; 4] = ["vault_catching_up", "too_few_copies", "(busy", "\"busy\""];

/// An operator with a node, an API token, keys and a working directory.
#[derive(Clone)]
struct User {
    dir: PathBuf,
    rpc: String,
    token: String,
    /// The organisation's entry in `devnet.json`.
    facts: Value,
}

impl User {
    fn all(devnet: &Devnet) -> [Self; 3] {
        let setup = devnet.manifest().private.unwrap();
        [0, 1, 2].map(|index| {
            let facts = setup["organisations"][index].clone();
            let token = fs::read_to_string(facts["token_file"].as_str().unwrap()).unwrap().trim().to_owned();
            Self { dir: devnet.beside(""), rpc: facts["rpc"].as_str().unwrap().to_owned(), token, facts }
        })
    }

    fn fact(&self, name: &str) -> &str {
        self.facts[name].as_str().unwrap()
    }

    /// Runs a command once. The words `KEY` and `IDENTITY` stand for the user's key files.
    fn run(&self, line: &str) -> Output {
        let words = line.split_whitespace().map(|word| match word {
            "KEY" => self.fact("key_file"),
            "IDENTITY" => self.fact("identity_file"),
            word => word,
        });
        let mut command = command();
        command.args(words).current_dir(&self.dir);
        command.env("QUORATE_RPC", &self.rpc).env("QUORATE_VAULT_TOKEN", &self.token).output().unwrap()
    }

    #[track_caller]
    fn ends_with(&self, code: i32, line: &str) -> Output {
        let output = wait_for(line, || {
            let output = self.run(line);
            (!PASSING.iter().any(|reason| text(&output).contains(reason))).then_some(output)
        });
        assert_eq!(output.status.code(), Some(code), "{line}: {}", text(&output));
        output
    }

    /// Returns both output streams of a command that must succeed.
    #[track_caller]
    fn ok(&self, line: &str) -> String {
        text(&self.ends_with(0, line))
    }

    #[track_caller]
    fn json(&self, line: &str) -> Value {
        serde_json::from_slice(&self.ends_with(0, &format!("{line} --json")).stdout).unwrap()
    }

    #[track_caller]
    fn fails(&self, line: &str, words: &[&str]) -> String {
        let printed = text(&self.ends_with(1, line));
        assert_says(&printed, words);
        printed
    }

    /// Writes a private data record, and returns its commitment (the hash that identifies it on the chain).
    #[track_caller]
    fn put(&self, arguments: &str) -> String {
        self.json(&format!("private put {arguments}"))["commitment"].as_str().unwrap().to_owned()
    }

    /// Repeats a command until it prints `words`, because another node may be a block behind.
    fn sees(&self, line: &str, words: &str) {
        wait_until(&format!("`{line}` prints {words:?}"), || text(&self.run(line)).contains(words));
    }

    /// Waits until the user's node has the blocks that another user's node has now.
    fn follows(&self, other: &Self) {
        let height = |user: &Self| user.json("query status")["height"].as_u64().unwrap();
        let target = height(other);
        wait_until("the node has caught up", || height(self) >= target);
    }

    fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.dir.join(name), bytes).unwrap();
    }

    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.dir.join(name)).unwrap()
    }

    /// Runs a program of the `age` file encryption package, and returns its output.
    fn age(&self, program: &str, arguments: &str) -> String {
        let output = Command::new(program).args(arguments.split(' ')).current_dir(&self.dir).output();
        assert!(output.is_ok(), "this test needs the program `age` (Debian: apt-get install age)");
        let output = output.unwrap();
        assert!(output.status.success(), "{}", text(&output));
        String::from_utf8(output.stdout).unwrap()
    }
}

fn start() -> (Devnet, String) {
    let devnet = Devnet::start_with(program(), 3, "--private --max-idle-ms 0");
    let id = devnet.manifest().private.unwrap()["collection"].as_str().unwrap().to_owned();
    (devnet, id)
}

#[test]
#[ignore = "needs the program age: tests/run tools"]
fn records_are_written_read_exported_and_erased_across_a_restart() {
    let (mut devnet, id) = start();
    let [seller, buyer, outsider] = User::all(&devnet);
    assert_says(&devnet.output(), &[&format!("private put {id} "), "The outsider cannot"]);
    let scan: Vec<u8> = (0..=255).cycle().take(700_000).collect();
    seller.write("scan.bin", &scan);
    seller.write("fields.json", r#"{"note": "a\nprice = \"1\"\u202e", "price": "120"}"#);
    let first = seller.put("invoices --fields fields.json scan=@scan.bin mail=@@home --key KEY");

    buyer.sees(&format!("private get invoices {first}"), "committed and current");
    let shown = buyer.ok(&format!("private get invoices {first}"));
    assert_says(
        &shown,
        &[r#"note = "a\nprice = \"1\"\u{202e}""#, "mail = \"@home\"", "700000 bytes of binary"],
    );
    assert!(buyer.ends_with(0, &format!("private get {id} {first} --field scan")).stdout == scan);
    buyer.ok(&format!("private get {id} {first} --field price --out price"));
    assert_eq!(buyer.read("price"), b"120");
    assert_eq!(fs::metadata(devnet.beside("price")).unwrap().permissions().mode() & 0o777, 0o600);
    outsider.sees(&format!("private get {id} {first}"), "do not let your organisation read it");
    outsider.fails("private list invoices", &["no collection named"]);
    assert!(outsider.ends_with(1, &format!("private get {id} {first} --field price")).stdout.is_empty());

    let second = seller.put(&format!("invoices price=110 --replaces {first} --key KEY"));
    let pay = |record| {
        format!(
            "tx transfer --to {} --amount 1 --require-private {id}:{record} --key KEY --wait",
            buyer.fact("account")
        )
    };
    seller.fails(&pay(&first), &["record_not_current", "quorate private get"]);
    seller.ok(&pay(&second));
    let listed = |options: &str| seller.json(&format!("private list {id} {options}"));
    assert_eq!(listed("")["records"].as_array().unwrap().len(), 2);
    assert_eq!(listed("--current")["records"][0]["commitment"], second);
    assert_eq!(listed("--where price=110")["records"][0]["commitment"], second);
    assert_eq!(listed("--limit 1")["next"], 1);

    seller.age("age-keygen", "-o backup.key");
    let recipient = seller.age("age-keygen", "-y backup.key");
    seller.write("keys.txt", format!("\u{feff}# backup\r\n{}\r\n", recipient.trim()));
    let exported = seller.json(&format!("private export {id} --recipients-file keys.txt --out all.age"));
    assert_eq!(exported["records"], 2);
    seller.fails(&format!("private export {id} --recipient age1wrong --out none.age"), &["`age` failed"]);
    assert!(!devnet.beside("none.age").exists());

    seller.fails(&format!("private erase {id} {first}"), &["nothing was signed", "--yes"]);
    assert_eq!(seller.json(&format!("private erase {id} {first} --yes --key KEY"))["erased"], false);
    buyer.sees(&format!("private erase {id} {first} --yes"), "enough members have agreed");
    let erased = buyer.json(&format!("private erase {id} {first} --yes --key KEY"));
    assert_says(
        &buyer.ok(&format!("query tx {}", erased["id"].as_str().unwrap())),
        &[&format!("{first} in collection {id}")],
    );
    seller.sees(&format!("private get {id} {first}"), "the members have erased it");
    assert_says(
        &seller.ok(&format!("private list {id} --where price=120")),
        &["NOT EXAMINED: erased", "may match: 1"],
    );

    devnet.stop();
    for index in [0, 1] {
        fs::remove_dir_all(devnet.home(index).join("vault")).unwrap();
    }
    devnet.start_again();
    seller.sees("private status", "missing records: 1");
    seller.fails(
        &format!("private export {id} --recipient {recipient} --out part.age"),
        &["incomplete", &second],
    );
    imports_detect_damage_and_restore_no_erased_record(&seller, &recipient);
    buyer.sees(&format!("private get {id} {second}"), "price = \"110\"");
    seller.sees("private status --json", "\"healthy\":true");
    one_command_exports_all_collections(&seller, &outsider, &id);
    devnet.kill(1);
    seller.fails("private status", &[buyer.fact("id"), "no report"]);
}

fn one_command_exports_all_collections(user: &User, outsider: &User, first: &str) {
    let export = "private export --all --recipients-file keys.txt --out exports";
    outsider.fails(export, &["nothing was exported"]);
    let propose =
        format!("private collection propose --name own --member {} --out own.json", user.fact("id"));
    let second = user.json(&propose)["collection"].as_str().unwrap().to_owned();
    user.ok("private collection sign own.json --identity IDENTITY --yes");
    user.ok("private collection submit own.json --key KEY");
    user.put(&format!("{second} price=1 --key KEY"));
    let exported = user.json(export);
    assert_eq!(exported["exports"].as_array().unwrap().len(), 2, "{exported}");

    // An existing file is kept, and does not stop the export of the other collection.
    let earlier = first.min(&second);
    let later = first.max(&second);
    fs::remove_file(user.dir.join(format!("exports/{later}.age"))).unwrap();
    user.fails(export, &["not all collections", &format!("{earlier}: ")]);
    for id in [earlier, later] {
        let imported = user.json(&format!("private import exports/{id}.age --identity backup.key"));
        assert_eq!((&imported["collection"], &imported["already_stored"]), (&json!(id), &json!(1)));
    }
}

fn imports_detect_damage_and_restore_no_erased_record(user: &User, recipient: &str) {
    let plain = user.age("age", "--decrypt -i backup.key all.age");
    let lines: Vec<_> = plain.lines().collect();
    assert_eq!(lines.len(), 4);
    let import = |name: &str| format!("private import {name} --identity backup.key");
    let encrypt = |lines: &[&str]| {
        user.write("plain", lines.join("\r\n"));
        user.age("age", &format!("--armor -r {} -o other.age plain", recipient.trim()));
    };
    user.write("plain", "secret\n");
    assert!(!user.fails(&import("plain"), &["not encrypted"]).contains("secret"));
    assert!(!user.fails("private put a=secret b=1 --key KEY", &["seems to be a field"]).contains("secret"));
    let whole = user.read("all.age");
    user.write("cut.age", &whole[..whole.len() / 2]);
    user.fails(&import("cut.age"), &["`age` failed", "complete"]);
    encrypt(&lines[..2]);
    user.fails(&import("other.age"), &["line 3", "incomplete"]);
    encrypt(&[lines[0], &lines[2].replace("\"110\"", "\"111\""), lines[1], lines[3]]);
    user.fails(&import("other.age"), &["damaged", "1 of the records could not be restored"]);
    encrypt(&[lines[0], r#"{"secret": 1}"#]);
    assert!(!user.fails(&import("other.age"), &["line 2"]).contains("secret"));
    encrypt(&lines);
    let imported = user.json(&import("other.age"));
    assert_eq!([&imported["stored"], &imported["erased"]], [1, 1], "{imported}");
    assert_eq!(user.json(&import("all.age"))["already_stored"], 1);
    user.ok(&format!("private export invoices --recipient {recipient} --out restored.age"));
    let restored = user.age("age", "--decrypt -i backup.key restored.age");
    assert!(restored.contains("\"110\"") && !restored.contains("\"120\""), "{restored}");
}

#[test]
fn members_change_the_terms_and_their_vault_descriptors() {
    let (devnet, id) = start();
    let [seller, buyer, auditor] = User::all(&devnet);
    let old = seller.put("invoices price=1 --key KEY");
    let [seller_id, buyer_id, auditor_id] = [&seller, &buyer, &auditor].map(|user| user.fact("id"));

    let proposed = seller
        .json(&format!("private collection propose --collection {id} --reader {auditor_id} --out a.json"));
    assert_eq!(["version", "copies", "erasers"].map(|name| &proposed["terms"][name]), [2, 2, 3]);
    seller.write("b.json", seller.read("a.json"));
    let sign = |file: &str| format!("private collection sign {file} --identity IDENTITY --yes");
    seller.fails("private collection sign a.json --identity IDENTITY", &["nothing was signed"]);
    assert_says(
        &seller.ok(&sign("a.json")),
        &[auditor_id, "joins", "erasers: 3 (before: 2)", "gains access to the records from"],
    );
    buyer.ok(&(sign("a.json") + " --offline"));
    seller.fails("private collection submit a.json --key KEY", &["must sign", auditor_id]);
    auditor.follows(&seller);
    auditor.ok(&sign("b.json"));
    seller.write(
        "changed.json",
        String::from_utf8(seller.read("a.json")).unwrap().replace("\"erasers\": 3", "\"erasers\": 1"),
    );
    auditor.fails(&sign("changed.json"), &["does not match the terms"]);
    seller.ok("private collection submit a.json b.json --key KEY");
    seller.fails("private collection submit a.json b.json --key KEY", &["already adopted"]);
    let genesis = devnet.dir().join("genesis.json");
    let show = format!("private collection show {id} --genesis {}", genesis.display());
    seller.sees(&show, "3 of 3 members must agree");
    buyer.follows(&seller);
    let new = seller.put("invoices price=2 --key KEY");
    auditor.sees(&format!("private get {id} {new}"), "price = \"2\"");
    auditor.fails(&format!("private get {id} {old}"), &["do not let your organisation read it"]);

    // Without both other members, the seller is no majority of the current ones.
    let alone = format!(
        "private collection propose --collection {id} --remove {buyer_id},{auditor_id} --out alone.json"
    );
    assert_says(&seller.ok(&alone), &["leaves", "1 of these"]);
    assert_eq!(seller.json(&sign("alone.json"))["complete"], false);
    assert_eq!(
        seller.json(&sign("alone.json").replace("IDENTITY", buyer.fact("identity_file")))["complete"],
        true
    );

    seller.ok(&format!(
        "private collection propose --name invoices --member {seller_id} --lifetime 90days --out own.json"
    ));
    buyer.fails(&sign("own.json"), &["cannot sign for"]);
    assert_says(&seller.ok(&sign("own.json")), &["expire after 90 days"]);
    seller.ok("private collection submit own.json --key KEY");
    seller.fails("private list invoices", &["several collections", &id]);
    buyer.follows(&seller);
    buyer.ok("private list invoices");
    seller.sees(&format!("private collection list --member {buyer_id}"), &id);
    descriptors_are_signed_offline_and_revoke_pending_steps(
        &seller,
        &id,
        &devnet.manifest().chain_id.to_string(),
    );
}

fn descriptors_are_signed_offline_and_revoke_pending_steps(user: &User, collection: &str, chain: &str) {
    let old = user.fact("vault_key");
    let address = user.fact("vault_address");
    let new = user.json("private key new --file second.key")["key"].as_str().unwrap().to_owned();
    assert_eq!(user.json("private key show --file second.key")["key"], new);
    user.ends_with(1, "private key new --file second.key");
    let set = "private vaults set --identity IDENTITY";
    assert_says(&text(&user.ends_with(2, &format!("{set} --add {new}@127.0.0.1 --key KEY"))), &["HOST:PORT"]);
    user.fails(&format!("{set} --remove {new} --key KEY"), &["does not list it"]);
    user.put(&format!("{collection} price=3 --key KEY --step-out step.json"));

    user.fails(&format!("{set} --add {new}@{address} --key KEY"), &[old, &new, "nothing was signed"]);
    user.ends_with(2, &format!("{set} --revoke-all --serial {} --key KEY", u64::MAX - 1));
    let added = user.json(&format!("{set} --add {new}@{address} --yes --key KEY"))["descriptor"].take();
    let current = added["serial"].as_u64().unwrap();
    assert!(current > 1_700_000_000_000 && added["vaults"].as_array().unwrap().len() == 2, "{added}");
    for (serial, file) in [(current, 2), (current + 1, 3)] {
        user.ok(&format!(
            "{set} --offline --chain-id {chain} --serial {serial} --vault {new}@{address} --out {file}.json"
        ));
    }
    user.fails("private vaults submit 2.json --key KEY", &["higher --serial"]);
    assert_says(&user.ok("private vaults submit 3.json --key KEY"), &[&format!("the key {old} is revoked")]);
    let shown = user.ok(&format!("private vaults show {}", user.fact("id")));
    assert!(shown.contains(&new) && !shown.contains(old), "{shown}");
    user.fails(
        "tx steps step.json --key KEY --wait",
        &["bad_signature", "repeat the `quorate private` command"],
    );
}

#[test]
fn a_devnet_that_cannot_have_vaults_names_the_option_to_change() {
    let dir = tempfile::tempdir().unwrap();
    let (port, _reserved) = crate::devnet::reserve_ports();
    let port = port.to_string();
    let start = ["devnet", "--private", "--dir", dir.path().to_str().unwrap(), "--base-port", &port];
    assert_says(&fail(&[&start[..], &["--validators", "2"]].concat()), &["at least 3 validators"]);
    assert_says(&fail(&[&start[..], &["--protocol-version", "2"]].concat()), &["needs protocol version 3"]);
}
