//! Tests `quorate config check` and `quorate evidence` on the directory of a node that does not run.

use crate::cli::{done, json, member, refused, text};
use std::fs;
use std::path::Path;
use tempfile::TempDir;

fn validator() -> TempDir {
    let home = tempfile::tempdir().unwrap();
    member(home.path(), "bank");
    let card = home.path().join("card.json");
    let genesis = home.path().join("genesis.json");
    done(&["genesis", "merge", text(&card), "--out", text(&genesis)]);
    home
}

fn findings(home: &Path, options: &[&str]) -> Vec<String> {
    let checked = json(&[&["config", "check", "--json", "--home", text(home)], options].concat());
    checked["unsafe"].as_array().unwrap().iter().map(|one| one["name"].as_str().unwrap().to_owned()).collect()
}

fn entries(directory: &Path) -> Vec<std::ffi::OsString> {
    let mut names: Vec<_> =
        fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    names.sort();
    names
}

#[test]
fn unsafe_settings_are_listed_until_they_are_corrected_or_allowed() {
    let directory = validator();
    let home = directory.path();
    assert_eq!(
        findings(home, &[]),
        ["api_open", "identity_key_on_host", "consensus_key_on_host", "no_audit_log"]
    );
    done(&["token", "add", "app", "--read", "--expires", "90d", "--home", text(home)]);
    fs::remove_file(home.join("keys/identity.json")).unwrap();
    fs::write(home.join("config.toml"), "audit = true\nadmin_listen = \"127.0.0.1:26602\"\n").unwrap();
    let before = (entries(home), entries(&home.join("data")));
    assert!(refused(&["config", "check", "--strict", "--home", text(home)]).contains("--allow"));
    let allowed = ["--allow", "consensus_key_on_host"];
    assert!(findings(home, &[&allowed[..], &["--strict"]].concat()).is_empty());
    let exposed = ["--rpc-listen", "0.0.0.0:26600", "--rpc-origin", "*", "--scrub-interval-s", "0"];
    assert_eq!(
        findings(home, &[&allowed[..], &exposed].concat()),
        ["no_tls", "any_origin", "storage_checks_off"]
    );
    assert_eq!((entries(home), entries(&home.join("data"))), before);
}

#[test]
fn a_port_that_would_reject_its_clients_is_listed() {
    let directory = validator();
    let home = directory.path();
    let of_api = |options: &[&str]| {
        findings(home, options).into_iter().filter(|name| name.starts_with("api_")).collect::<Vec<_>>()
    };
    assert_eq!(of_api(&["--rpc-listen", "0.0.0.0:26600"]), ["api_closed"]);
    assert_eq!(of_api(&["--rpc-listen", "0.0.0.0:26600", "--rpc-open"]), ["api_open"]);
    assert_eq!(of_api(&["--ethereum-listen", "0.0.0.0:8545"]), ["api_closed", "api_open"]);
}

#[test]
fn whatever_would_stop_the_node_fails_the_check() {
    let other_chain = format!("{} format 9\n", "ab".repeat(32));
    let faults = [
        ("config.toml", "rcp_listen = \"127.0.0.1:1\"", "rcp_listen"),
        ("config.toml", "log = \"quorate=loud\"", "loud"),
        ("config.toml", "rpc_listen = \"127.0.0.1:26601\"", "both need the port 26601"),
        ("config.toml", "tls_certificate = \"missing.pem\"\ntls_key = \"missing.pem\"", "missing.pem"),
        (
            "config.toml",
            "signer = \"tls://localhost:1\"\nsigner_identity = \"a.pem\"\nsigner_ca = \"ca.pem\"",
            "ca.pem",
        ),
        ("tokens.toml", "[[token]]", "tokens.toml"),
        ("data/journal/votes/RECORD", "", "RECORD"),
        ("data/chain", &other_chain, "belongs to chain abab"),
    ];
    for (file, content, named) in faults {
        let home = validator();
        fs::write(home.path().join(file), content).unwrap();
        let error = refused(&["config", "check", "--home", text(home.path())]);
        assert!(error.contains(named), "{file}: {error}");
    }
}

#[test]
fn evidence_is_kept_when_it_is_acknowledged() {
    let home = validator();
    let evidence =
        |verb| json(&["evidence", verb, "--json", "--home", text(home.path())])["evidence"].clone();
    assert_eq!(evidence("list"), serde_json::json!([]));
    fs::create_dir(home.path().join("data/evidence")).unwrap();
    fs::write(home.path().join("data/evidence/epoch-7-validator-2-commit.borsh"), "proof").unwrap();
    assert_eq!(evidence("list")[0]["acknowledged"], false);
    assert_eq!(evidence("acknowledge")[0]["epoch"], 7);
    assert_eq!(evidence("acknowledge"), serde_json::json!([]));
    let listed = evidence("list");
    assert_eq!(listed[0]["acknowledged"], true);
    assert_eq!(fs::read_to_string(listed[0]["file"].as_str().unwrap()).unwrap(), "proof");
    assert!(
        refused(&["evidence", "list", "--home", text(&home.path().join("data"))]).contains("genesis.json")
    );
}
