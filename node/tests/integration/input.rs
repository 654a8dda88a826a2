//! How the program treats files that are too large, malformed or ambiguous. No test needs a running node.

use serde_json::{Value, json};
use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Output};
use tempfile::TempDir;

/// A directory with one validator's home `v`, which has a genesis document.
struct Workspace(TempDir);

impl Workspace {
    fn new() -> Self {
        let workspace = Self(tempfile::tempdir().unwrap());
        for command in [
            "keys new --home v --name v --address v.example:1",
            "genesis merge v/card.json --out v/genesis.json",
        ] {
            let output = workspace.run(command);
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        }
        workspace
    }

    fn run(&self, command: &str) -> Output {
        let mut program = Command::new(env!("CARGO_BIN_EXE_quorate"));
        program.env_clear().env("HOME", self.0.path()).current_dir(self.0.path());
        program.args(command.split(' ')).output().unwrap()
    }

    fn write(&self, name: &str, content: &str) {
        fs::write(self.0.path().join(name), content).unwrap();
    }

    #[track_caller]
    fn assert_rejected(&self, command: &str, expected: &str) {
        let output = self.run(command);
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && error.contains(expected), "{command}: {error}");
    }
}

#[test]
fn each_kind_of_file_has_its_own_size_limit() {
    let workspace = Workspace::new();
    for (name, limit, command) in [
        ("big", 4096, "tx skip-nonce --key big"),
        ("big", 16 << 10, "genesis merge big --out g.json"),
        ("big", 256 << 10, "genesis merge v/card.json --parameters big --out g.json"),
        ("big", 32 << 20, "genesis check big"),
        ("big", 1 << 20, "tx sign big"),
        ("big", 1 << 20, "query status --tls-ca big --rpc https://127.0.0.1:1"),
        ("big", 64 << 20, "proof verify big --genesis v/genesis.json"),
        ("big.seal", 3200 << 20, "genesis check v/genesis.json big.seal"),
        ("v/big", 1 << 20, "node --home v --tls-certificate big --tls-key big --transfer-bytes-per-second 1"),
        ("v/tokens.toml", 1 << 20, "token list --home v"),
        ("v/config.toml", 256 << 10, "node --home v"),
    ] {
        let file = File::create(workspace.0.path().join(name)).unwrap();
        file.set_permissions(fs::Permissions::from_mode(0o600)).unwrap();
        file.set_len(limit + 1).unwrap();
        workspace.assert_rejected(command, &format!("{name}: the file is longer than the {limit} bytes"));
    }
}

#[test]
fn a_list_is_never_read_by_position() {
    let workspace = Workspace::new();
    workspace.write("p.json", "[false, 5]");
    workspace.assert_rejected(
        "genesis merge v/card.json --parameters p.json --out g.json",
        "p.json: expected an object",
    );

    let card: Value =
        serde_json::from_slice(&fs::read(workspace.0.path().join("v/card.json")).unwrap()).unwrap();
    let mut listed = card.clone();
    listed["validator"] = card["validator"].as_object().unwrap().values().cloned().collect();
    workspace.write("card.json", &listed.to_string());
    workspace
        .assert_rejected("genesis merge card.json --out g.json", "card.json: validator: expected an object");

    workspace.write("v/tokens.toml", &format!("token = [[\"a\", {}, true, true]]", json!("00".repeat(32))));
    workspace.assert_rejected("token list --home v", "expected a map");
}

#[test]
fn a_duplicate_key_is_named() {
    let workspace = Workspace::new();
    workspace.write("twice.json", "{\"signatures\": {\"a\": 1,\n\"a\": 2}}");
    for command in
        ["tx sign twice.json", "genesis check twice.json", "proof verify twice.json --genesis v/genesis.json"]
    {
        workspace.assert_rejected(command, "signatures.a at line 2: duplicate field");
    }
    workspace.assert_rejected(
        r#"query call block {"height":1,"height":2} --rpc http://127.0.0.1:1"#,
        "duplicate field",
    );
}

#[test]
fn a_certificate_that_cannot_be_used_is_reported() {
    let workspace = Workspace::new();
    let block = |label: &str| format!("-----BEGIN {label}-----\nMAQwAgUA\n-----END {label}-----\n");
    let command = "query status --tls-ca ca.pem --rpc https://127.0.0.1:1";
    workspace.write("ca.pem", &(block("CERTIFICATE") + &block("TRUSTED CERTIFICATE")));
    workspace.assert_rejected(command, "ca.pem: line 4: the TRUSTED CERTIFICATE block is not supported");
    workspace.write("ca.pem", &block("CERTIFICATE"));
    workspace.assert_rejected(command, "entry 1 of the CA file is not a valid certificate");
}

#[test]
fn a_duration_that_can_mean_minutes_or_months_is_refused() {
    let workspace = Workspace::new();
    // The second setting is invalid, so the node could never open a port.
    workspace.write("v/config.toml", "retain_time = \"6m\"\ntransfer_bytes_per_second = 1");
    for command in [
        "node --home v",
        "supervise --every 60m",
        "tx create-hold --expires-in 6m",
        "files fsck --patience 6m",
    ] {
        workspace.assert_rejected(command, "can mean minutes or months");
    }
}

#[test]
fn a_shared_folder_is_neither_published_nor_served_openly_by_omission() {
    let workspace = Workspace::new();
    workspace
        .assert_rejected("files init --key key.json --genesis v/genesis.json", "publish them with --public");
    let serve = format!("files serve --folder {:064} --key key.json --genesis v/genesis.json", 1);
    for secret in ["--key key.json", "--age key.json", "--token secret"] {
        workspace.assert_rejected(&serve.replace("--key key.json", secret), "--password-file");
    }
    workspace.write("password", "open sesame");
    fs::set_permissions(workspace.0.path().join("password"), PermissionsExt::from_mode(0o644)).unwrap();
    workspace
        .assert_rejected(&format!("{serve} --password-file password"), "every user can read this password");
    fs::set_permissions(workspace.0.path().join("password"), PermissionsExt::from_mode(0o600)).unwrap();
    workspace.assert_rejected(
        &format!("{serve} --password-file password --listen 0.0.0.0:0"),
        "--allow-http-password",
    );
    fs::write(workspace.0.path().join("password"), "a").unwrap();
    workspace.assert_rejected(&format!("{serve} --password-file password"), "at least 10 characters");
}
