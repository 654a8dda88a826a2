//! Tests identity keys behind an external command and in a PKCS#11 token, through every command that signs with one.

use crate::chain::client;
use crate::devnet::reserve_ports;
use crate::nodes::Node;
use crate::program::{assert_says, command, text, wait_until};
use quorate_genesis::{HotKeys, KeyKind};
use serde_json::{Value, json};
use std::fs;
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::Command;

const SOFTHSM: &str = "/usr/lib/softhsm/libsofthsm2.so";
/// The start of an Ed25519 key in PKCS#8 form, in hex. The seed follows it.
const PKCS8_PREFIX: &str = "302e020100300506032b657004220420";

/// The only member of a chain, whose node directory is `bank`.
struct Bank {
    directory: tempfile::TempDir,
    port: u16,
    _reservation: TcpListener,
}

impl Bank {
    fn new() -> Self {
        let (port, reservation) = reserve_ports();
        Self { directory: tempfile::tempdir().unwrap(), port, _reservation: reservation }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Runs a program in the member's directory, and returns its standard output and all its output.
    #[track_caller]
    fn run(&self, mut program: Command, line: &str, code: i32) -> (Vec<u8>, String) {
        program.args(line.split_whitespace()).current_dir(self.directory.path());
        program.env("SOFTHSM2_CONF", self.path("softhsm.conf"));
        let output = program.env("QUORATE_RPC", format!("http://127.0.0.1:{}", self.port)).output();
        assert!(output.is_ok(), "skipped: cannot run {:?}", program.get_program());
        let output = output.unwrap();
        let printed = text(&output);
        assert_eq!(output.status.code(), Some(code), "{line}: {printed}");
        (output.stdout, printed)
    }

    #[track_caller]
    fn tool(&self, program: &str, line: &str) -> String {
        self.run(Command::new(program), line, 0).1
    }

    #[track_caller]
    fn ok(&self, line: &str) -> Value {
        serde_json::from_slice(&self.run(command(), &format!("--json {line}"), 0).0).unwrap()
    }

    #[track_caller]
    fn fails(&self, line: &str, words: &[&str]) {
        assert_says(&self.run(command(), line, 1).1, words);
    }

    fn keys_new(&self, options: &str) -> String {
        format!("keys new --home bank --name bank --address 127.0.0.1:{} {options}", self.port + 1)
    }

    /// Starts a chain with the identity key that `reference.json` names, and signs everything that such a key can sign. The
    /// chain verifies each signature.
    fn sign_everything(&self) {
        let keys = self.ok(&self.keys_new("--identity-key reference.json"));
        assert!(keys["identity_place"].is_string() && keys["consensus_place"].is_null(), "{keys}");
        assert!(!fs::read_to_string(self.path("bank/keys/identity.json")).unwrap().contains("secret"));
        let account = self.ok("keys account --out account.json");
        // The early genesis time makes the keys old enough for a rotation.
        self.ok(&format!(
            "genesis merge bank/card.json --rules 3 --timestamp-ms 1700000000000 --account {}=1000,admin \
             --out bank/genesis.json",
            account["address"].as_str().unwrap()
        ));
        let rpc = self.port;
        let p2p = self.port + 1;
        let config = format!("rpc_listen = \"127.0.0.1:{rpc}\"\np2p_listen = \"127.0.0.1:{p2p}\"\n");
        fs::write(self.path("bank/config.toml"), config).unwrap();
        let mut node = Node::start(&self.path("bank"));
        wait_until("the node votes", || client(rpc).status().is_ok_and(|status| status.voting));

        for proposal in ["--rules 4", "--explicit-consent true"] {
            self.ok(&format!("validator approve --home bank {proposal} --out online.yes"));
            self.ok("validator apply online.yes --key account.json");
        }
        let identity = "--identity bank/keys/identity.json";
        self.ok(&format!("validator export --admin {} --out proposal.json", "cd".repeat(32)));
        self.ok(&format!("validator sign proposal.json {identity} --genesis bank/genesis.json --yes"));
        self.ok("validator apply bank.yes --key account.json");

        let vault = self.ok("private key new --file vault.key");
        let vault = format!("{}@127.0.0.1:{}", vault["key"].as_str().unwrap(), self.port + 2);
        self.ok(&format!("private vaults set {identity} --vault {vault} --key account.json"));
        let organisation = keys["identity"].as_str().unwrap();
        self.ok(&format!("private collection propose --name own --member {organisation} --out terms.json"));
        self.ok(&format!("private collection sign terms.json {identity} --yes"));
        self.ok("private collection submit terms.json --key account.json");

        let renew = "validator renew --home bank --key account.json";
        self.fails(&format!("{renew} --consensus-key reference.json"), &["identity key on this chain"]);
        self.fails(&format!("{renew} --consensus-key account.json"), &["the key of an account"]);
        assert_eq!(self.ok(renew)["epoch"], 1);
        node.stop();
    }

    /// Copies the consensus key into `consensus.pem`, and replaces the secret in its key file with a reference.
    fn move_consensus_key(&self, field: &str, reference: Value) {
        let path = HotKeys::found(&self.path("bank")).unwrap()[0].files().path(KeyKind::Consensus);
        let mut form: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
        let seed = form.as_object_mut().unwrap().remove("secret").unwrap();
        let der = hex::decode(format!("{PKCS8_PREFIX}{}", seed.as_str().unwrap())).unwrap();
        fs::write(self.path("consensus.der"), der).unwrap();
        self.tool("openssl", "pkey -inform DER -in consensus.der -out consensus.pem");
        form[field] = reference;
        fs::write(path, form.to_string()).unwrap();
    }
}

#[test]
#[ignore = "needs openssl, as the signing command"]
fn an_identity_key_behind_a_command_signs_everything() {
    let bank = Bank::new();
    let script = "cat > message && openssl pkeyutl -sign -rawin -inkey \"$1\" -in message\n";
    fs::write(bank.path("sign.sh"), script).unwrap();
    bank.tool("openssl", "genpkey -algorithm ed25519 -out identity.pem");
    bank.tool("openssl", "pkey -in identity.pem -pubout -out public.pem");
    bank.fails("keys external --public-file public.pem --out broken.json -- false", &["signing command"]);
    fs::write(bank.path("broken.sh"), script).unwrap();
    bank.ok("keys external --public-file public.pem --out broken.json -- sh broken.sh identity.pem");
    fs::write(bank.path("broken.sh"), "false").unwrap();
    bank.ok("keys external --public-file public.pem --out reference.json -- sh sign.sh identity.pem");

    bank.fails(&bank.keys_new("--identity-key broken.json"), &["signing command"]);
    bank.fails(
        &bank.keys_new("--identity-key reference.json --consensus-key reference.json"),
        &["different"],
    );
    assert!(!bank.path("bank").exists());
    bank.sign_everything();

    bank.move_consensus_key("command", json!(["sh", "sign.sh", "consensus.pem"]));
    let sealed = bank.ok("validator seal --home bank --out bank.seal");
    assert_says(sealed["not_destroyed"][0].as_str().unwrap(), &["key service"]);
}

#[test]
#[ignore = "needs softhsm2, opensc and openssl"]
fn an_identity_key_in_a_token_signs_everything_and_a_final_statement_destroys_its_key() {
    let bank = Bank::new();
    fs::create_dir(bank.path("tokens")).unwrap();
    let config = format!("directories.tokendir = {}\n", bank.path("tokens").display());
    fs::write(bank.path("softhsm.conf"), config).unwrap();
    fs::write(bank.path("pin"), "1234\n").unwrap();
    bank.tool("softhsm2-util", "--init-token --free --label bank --pin 1234 --so-pin 5678");
    let list = format!("--module {SOFTHSM} --token-label bank --login --pin 1234 --list-objects");

    // The identity key is generated first, and must not be left behind.
    let options =
        format!("--hsm-module {SOFTHSM} --hsm-token bank --hsm-pin-file pin --consensus-key absent");
    bank.fails(&bank.keys_new(&options), &["cannot read absent"]);
    assert!(!bank.tool("pkcs11-tool", &list).contains("Key Object"));

    bank.ok(&format!(
        "keys pkcs11 --module {SOFTHSM} --token-label bank --key-label identity --generate --pin-file pin \
         --record-pin-file --out reference.json"
    ));
    assert_says(&bank.tool("pkcs11-tool", &list), &["always sensitive", "never extractable"]);
    bank.sign_everything();

    let location = json!({ "module": SOFTHSM, "token": "bank", "label": "quorate-consensus-votes", "pin_file": bank.path("pin") });
    bank.move_consensus_key("pkcs11", location);
    let seal = "validator seal --home bank --out bank.seal";
    bank.fails(seal, &["no suitable private key"]);
    bank.tool(
        "softhsm2-util",
        "--import consensus.pem --token bank --label quorate-consensus-votes --id 01 --pin 1234",
    );
    let sealed = bank.ok(seal);
    assert_eq!((&sealed["not_sealed"], &sealed["not_destroyed"]), (&json!([]), &json!([])));
    let left = bank.tool("pkcs11-tool", &list);
    assert!(left.contains("identity") && !left.contains("votes"), "{left}");
    assert_eq!(bank.ok(seal), sealed);
}
