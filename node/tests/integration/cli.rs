//! Tests the `quorate` binary as its users call it, without a running node.

use serde_json::Value;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Output};

fn quorate(arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("QUORATE_") {
            command.env_remove(name);
        }
    }
    command.args(arguments).output().unwrap()
}

/// Runs a command that must succeed, and returns its standard output.
pub(crate) fn done(arguments: &[&str]) -> String {
    let output = quorate(arguments);
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

pub(crate) fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&done(arguments)).unwrap()
}

/// Runs a command that must fail with exit code 1, and returns its standard error.
pub(crate) fn refused(arguments: &[&str]) -> String {
    let output = quorate(arguments);
    assert_eq!(output.status.code(), Some(1), "{arguments:?}: {}", String::from_utf8_lossy(&output.stdout));
    String::from_utf8(output.stderr).unwrap()
}

pub(crate) fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

/// Creates a member's keys, and returns the output of `keys new --json`.
pub(crate) fn member(home: &Path, name: &str) -> Value {
    let address = format!("{name}.example:26601");
    json(&["keys", "new", "--home", text(home), "--name", name, "--address", &address, "--json"])
}

#[test]
fn the_version_names_the_commit() {
    let version = done(&["--version"]);
    let commit = version.trim().strip_prefix(concat!("quorate ", env!("CARGO_PKG_VERSION"), " (")).unwrap();
    let commit = commit.strip_suffix(')').unwrap();
    assert!(commit == "unknown" || commit.len() >= 7, "{version}");
}

#[test]
fn an_invisible_character_in_a_rejected_value_is_escaped() {
    let output = quorate(&["tx", "transfer", "--amount", "\u{200e}5.25 EUR"]);
    let error = String::from_utf8(output.stderr).unwrap();
    assert!(error.contains(r"\u{200e}5.25 EUR"), "{error}");
    assert_eq!(output.status.code(), Some(2));
}

#[test]
fn completions_and_man_pages_cover_the_visible_commands() {
    for shell in ["bash", "zsh", "fish"] {
        let script = done(&["completions", shell]);
        assert!(script.contains("rotate-keys") && !script.contains("probe-store"), "{shell}");
    }
    assert!(!done(&["completions", "zsh"]).contains(":HOST:PORT:"), "zsh would run PORT as a command");
    let directory = tempfile::tempdir().unwrap();
    done(&["man", "--out", text(directory.path())]);
    let page = std::fs::read_to_string(directory.path().join("quorate-validator-renew.1")).unwrap();
    assert!(page.contains(".SH EXAMPLES\n.nf\n") && page.contains(".SH ALIASES"), "{page}");
    assert!(directory.path().join("quorate.1").exists());
    assert!(!directory.path().join("quorate-probe-store.1").exists());
}

#[test]
fn keys_are_made_once_and_shown() {
    let home = tempfile::tempdir().unwrap();
    let made = member(home.path(), "bank");
    assert_eq!((&made["name"], &made["address"]), (&"bank".into(), &"bank.example:26601".into()));
    assert_eq!(json(&["keys", "show", "--home", text(home.path()), "--json"]), made);
    let shown = done(&["keys", "show", "--home", text(home.path())]);
    for key in ["identity", "consensus", "network"] {
        assert!(shown.contains(made[key].as_str().unwrap()), "{shown}");
    }
    let again = ["keys", "new", "--home", text(home.path()), "--name", "b", "--address", "b.example:1"];
    assert!(refused(&again).contains("is not overwritten"));
    assert_eq!(json(&["keys", "show", "--home", text(home.path()), "--json"]), made);
    let empty = tempfile::tempdir().unwrap();
    assert!(
        refused(&["keys", "show", "--home", text(empty.path())])
            .contains("no keys and no validator descriptor")
    );
}

#[test]
fn a_document_is_merged_from_cards_and_checked() {
    let dir = tempfile::tempdir().unwrap();
    let homes: Vec<_> = (0..4).map(|i| dir.path().join(format!("bank-{i}"))).collect();
    for home in &homes {
        member(home, text(home.file_name().unwrap().as_ref()));
    }
    let cards: Vec<_> = homes.iter().map(|home| home.join("card.json")).collect();
    let key = dir.path().join("account.json");
    let account = json(&["keys", "account", "--out", text(&key), "--json"])["address"].clone();
    let account = format!("{}=1000000", account.as_str().unwrap());
    let merge = |out: &Path, time: &str| {
        let mut arguments = vec!["genesis", "merge", "--json", "--timestamp-ms", time, "--out", text(out)];
        arguments.extend(["--account", &account]);
        arguments.extend(cards.iter().map(|card| text(card)));
        json(&arguments)
    };
    let [first, second, later] = ["first", "second", "later"].map(|name| dir.path().join(name));
    let merged = merge(&first, "1700000000000");
    assert_eq!(merge(&second, "1700000000000")["chain_id"], merged["chain_id"]);
    assert_eq!(std::fs::read(&first).unwrap(), std::fs::read(&second).unwrap());
    assert_ne!(merge(&later, "1700000000001")["chain_id"], merged["chain_id"]);
    assert_eq!((&merged["quorum"], &merged["supply"]), (&3.into(), &"1000000".into()));
    assert_eq!(json(&["genesis", "check", text(&first), "--json"]), merged);
    let tampered = std::fs::read_to_string(&first).unwrap().replace("bank-2.example", "thief.example");
    std::fs::write(&second, tampered).unwrap();
    let error = refused(&["genesis", "check", text(&second)]);
    assert!(error.contains("bank-2") && error.contains("identity"), "{error}");
}

#[test]
fn a_member_checks_a_document_against_the_cards_that_it_has() {
    let dir = tempfile::tempdir().unwrap();
    let [bank, port, thief] = ["bank", "port", "thief"].map(|name| {
        member(&dir.path().join(name), name);
        dir.path().join(name).join("card.json")
    });
    let document = dir.path().join("genesis.json");
    done(&["genesis", "merge", text(&bank), text(&port), "--out", text(&document)]);
    done(&["genesis", "check", text(&document), text(&port), text(&bank)]);
    let error = refused(&["genesis", "check", text(&document), text(&bank)]);
    assert!(error.contains("you did not supply: port"), "{error}");
    let error = refused(&["genesis", "check", text(&document), text(&bank), text(&port), text(&thief)]);
    assert!(error.contains("you supplied: thief"), "{error}");
    let error = refused(&["genesis", "check", text(&document), text(&bank), text(&thief)]);
    assert!(error.contains("you did not supply: port") && error.contains("you supplied: thief"), "{error}");

    // A validator that was replaced must not silently continue as a follower.
    let home = dir.path().join("replaced");
    member(&home, "port");
    std::fs::copy(&document, home.join("genesis.json")).unwrap();
    let start = ["node", "--rpc-listen", "127.0.0.1:0", "--p2p-listen", "127.0.0.1:0", "--home", text(&home)];
    assert!(refused(&start).contains("is not in the genesis document"));
    assert!(!home.join("data/chain").exists(), "it can still begin with the right one");
}

/// A home with one validator's keys and the genesis document of that validator alone.
fn validator_home() -> tempfile::TempDir {
    let home = tempfile::tempdir().unwrap();
    member(home.path(), "bank");
    let [card, genesis] = ["card.json", "genesis.json"].map(|name| home.path().join(name));
    done(&["genesis", "merge", text(&card), "--out", text(&genesis)]);
    home
}

#[test]
fn a_node_refuses_a_key_that_others_can_read() {
    let home = validator_home();
    let key = home.path().join("keys/consensus.json");
    std::fs::set_permissions(&key, PermissionsExt::from_mode(0o644)).unwrap();
    let error = refused(&["node", "--home", text(home.path())]);
    assert!(error.contains(&format!("chmod 600 {}", key.display())), "{error}");
}

#[test]
fn a_node_refuses_a_consensus_key_without_its_vote_record() {
    let home = validator_home();
    std::fs::remove_file(home.path().join("data/journal/votes/RECORD")).unwrap();
    let error = refused(&["node", "--home", text(home.path()), "--stop-on-stdin-eof"]);
    assert!(error.contains("vote log") && error.contains("must not vote"), "{error}");
}

#[test]
fn a_node_refuses_a_vote_record_without_its_journal() {
    let home = validator_home();
    let votes = home.path().join("data/journal/votes");
    for entry in std::fs::read_dir(&votes).unwrap() {
        let path = entry.unwrap().path();
        if !path.ends_with("RECORD") {
            std::fs::remove_file(path).unwrap();
        }
    }
    let error = refused(&["node", "--home", text(home.path()), "--stop-on-stdin-eof"]);
    assert!(error.contains("vote log") && error.contains("must not vote"), "{error}");
    assert!(!votes.join("0000000001.journal").exists(), "a lost record is not begun anew");
}

#[test]
fn a_set_that_survives_no_fault_is_warned_of() {
    let dir = tempfile::tempdir().unwrap();
    let homes: Vec<_> = (0..4).map(|i| dir.path().join(format!("bank-{i}"))).collect();
    for home in &homes {
        member(home, text(home.file_name().unwrap().as_ref()));
    }
    let cards: Vec<_> = homes.iter().map(|home| home.join("card.json")).collect();
    for n in 1..=4 {
        let out = dir.path().join(format!("{n}.json"));
        let mut arguments = vec!["genesis", "merge", "--out", text(&out)];
        arguments.extend(cards[..n].iter().map(|card| text(card)));
        let output = quorate(&arguments);
        assert!(output.status.success());
        let warned = String::from_utf8(output.stderr).unwrap().contains("cannot tolerate a faulty");
        assert_eq!(warned, (2..4).contains(&n), "{n} validators");
    }
}

/// Checks the warning for blocks whose execution may exceed a quarter of the view timeout, at 250 units of
/// work per millisecond.
#[test]
fn blocks_that_are_slow_for_the_time_out_are_warned_of() {
    let dir = tempfile::tempdir().unwrap();
    member(dir.path(), "bank");
    let card = dir.path().join("card.json");
    let chosen = dir.path().join("parameters.json");
    for (work, warns) in [(125_000, false), (125_001, true)] {
        std::fs::write(&chosen, format!(r#"{{"timeout_base_ms": 500, "block_work_max": {work}}}"#)).unwrap();
        let out = dir.path().join(format!("{work}.json"));
        let merge = ["genesis", "merge", text(&card), "--parameters", text(&chosen), "--out", text(&out)];
        for arguments in [&merge[..], &["genesis", "check", text(&out)]] {
            let output = quorate(arguments);
            assert!(output.status.success(), "a document that was valid stays so");
            let said = String::from_utf8(output.stderr).unwrap();
            assert_eq!(said.contains("timeout_base_ms, which is 125000"), warns, "{said}");
        }
    }
}

#[test]
fn a_new_chain_has_idle_blocks_unless_its_parameters_turn_them_off() {
    let dir = tempfile::tempdir().unwrap();
    member(dir.path(), "bank");
    let card = dir.path().join("card.json");
    let chosen = dir.path().join("parameters.json");
    for (parameters, idle_ms) in [(r#"{"window": 4}"#, 300_000), (r#"{"max_idle_ms": 0}"#, 0)] {
        std::fs::write(&chosen, parameters).unwrap();
        let out = dir.path().join(format!("{idle_ms}.json"));
        done(&["genesis", "merge", text(&card), "--parameters", text(&chosen), "--out", text(&out)]);
        let document: Value = serde_json::from_slice(&std::fs::read(&out).unwrap()).unwrap();
        assert_eq!(document["parameters"]["max_idle_ms"], idle_ms);
    }
}

/// `docs/reference/parameters.md` has the parameters as the program prints them.
#[test]
fn the_documented_parameters_are_those_of_the_program() {
    let printed = json(&["genesis", "parameters", "--json"]);
    let cell = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let row = |parameter: &Value| {
        let cells = ["default", "least", "greatest", "unit", "what"];
        let cells = cells.map(|name| parameter.get(name).map(cell).unwrap_or_default());
        format!("| `{}` | {} |\n", cell(&parameter["name"]), cells.join(" | "))
    };
    let table: String = printed["parameters"].as_array().unwrap().iter().map(row).collect();
    let page = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference/parameters.md");
    assert!(
        std::fs::read_to_string(page).unwrap().contains(&table),
        "docs/reference/parameters.md must have\n{table}"
    );
    let text = done(&["genesis", "parameters"]);
    assert!(text.contains("250000 work, from 16000 to 1000000000000"), "{text}");
}

#[test]
fn a_node_refuses_unknown_settings() {
    let home = validator_home();
    std::fs::write(home.path().join("config.toml"), "rcp_listen = \"127.0.0.1:1\"\n").unwrap();
    let error = refused(&["node", "--home", text(home.path())]);
    assert!(error.contains("rcp_listen") && error.contains("config.toml"), "{error}");
}

#[test]
fn a_half_written_devnet_is_refused_with_the_remedy() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("devnet.lock"), "").unwrap();
    std::fs::create_dir_all(dir.path().join("validator-0/keys")).unwrap();
    let error = refused(&["devnet", "--dir", text(dir.path())]);
    assert!(error.contains("is incomplete") && error.contains("--fresh"), "{error}");
}

#[test]
fn a_folder_of_something_else_is_never_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let precious = dir.path().join("thesis.tex");
    std::fs::write(&precious, "precious").unwrap();
    let error = refused(&["devnet", "--dir", text(dir.path()), "--fresh"]);
    assert!(error.contains("is not a devnet directory"), "{error}");
    assert_eq!(std::fs::read_to_string(&precious).unwrap(), "precious");
}

#[test]
fn a_busy_port_is_named_before_anything_is_made() {
    let dir = tempfile::tempdir().unwrap();
    let busy = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = busy.local_addr().unwrap().port();
    // The occupied port is the devnet's last one, so that all its other ports are valid numbers.
    let base = (port - 7).to_string();
    let devnet = ["devnet", "--dir", text(dir.path()), "--base-port", &base, "--validators", "4"];
    let error = refused(&devnet);
    assert!(error.contains("is in use") && error.contains("--base-port"), "{error}");
    let in_range = |candidate: u16| error.contains(&format!("127.0.0.1:{candidate} "));
    assert!((port - 7..=port).any(in_range), "{error}");
    assert!(!dir.path().join("validator-0").exists());
    assert!(!dir.path().join("genesis.json").exists());
}

#[test]
fn asking_nobody_says_so() {
    let gone = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let error = refused(&["query", "status", "--rpc", &format!("http://{gone}")]);
    assert!(error.contains("no response from the node"), "{error}");
    let dir = tempfile::tempdir().unwrap();
    let error = refused(&["devnet", "--dir", text(dir.path()), "--restart", "0"]);
    assert!(error.contains("no devnet is running"), "{error}");
}

#[test]
fn an_account_key_signs_and_no_other() {
    let home = validator_home();
    let key = home.path().join("keys/network.json");
    let to = "ab".repeat(32);
    let transfer =
        ["tx", "transfer", "--key", text(&key), "--to", &to, "--amount", "1", "--rpc", "http://127.0.0.1:1"];
    let error = refused(&transfer);
    assert!(error.contains("kind network"), "{error}");
}

#[test]
fn the_hidden_command_looks_at_a_store() {
    let home = tempfile::tempdir().unwrap();
    let store = home.path().join("state");
    done(&["probe-store", text(&store)]);
    done(&["probe-store", text(&store)]);
    assert!(!store.join("open").exists(), "it is closed again");
    std::fs::write(store.join("sled/db"), b"garbage").unwrap();
    std::fs::write(store.join("sled/conf"), b"garbage").unwrap();
    assert!(!quorate(&["probe-store", text(&store)]).status.success());
    assert!(!done(&["--help"]).contains("probe-store"));
}

#[test]
fn tools_say_what_is_missing() {
    let home = validator_home();
    let home = text(home.path());
    for tool in ["verify", "stats", "repair-index"] {
        let error = refused(&["ledger", tool, "--home", home]);
        assert!(error.contains("there is no ledger in"), "{error}");
    }
    let gone = format!("{home}/gone.archive");
    let error = refused(&["ledger", "import", "--home", home, "--from", &gone]);
    assert!(error.contains("cannot open") && error.contains("gone.archive"), "{error}");
    let letter = format!("{home}/letter");
    std::fs::write(&letter, "not an archive at all").unwrap();
    let error = refused(&["ledger", "import", "--home", home, "--from", &letter]);
    assert!(error.contains("not a Quorate block archive"), "{error}");
    let error = refused(&["ledger", "export", "--home", home, "--to", &letter, "--resume"]);
    assert!(error.contains("not a Quorate block archive"), "{error}");
    assert_eq!(std::fs::read_to_string(&letter).unwrap(), "not an archive at all");
    let error = refused(&["ledger", "export", "--home", home, "--to", "-", "--resume"]);
    assert!(error.contains("name a file"), "{error}");
    let error = refused(&["ledger", "verify", "--home", home, "--from", "9", "--to", "3"]);
    assert!(error.contains("--from must not be greater than --to"), "{error}");
    let wrong = quorate(&["ledger", "verify", "--home", home, "--from", "0"]);
    assert_eq!(wrong.status.code(), Some(2));
    let empty = json(&["ledger", "verify", "--home", home, "--json"]);
    assert_eq!((&empty["whole"], &empty["height"]), (&true.into(), &0.into()), "{empty}");
    let archive = format!("{home}/empty.archive");
    let exported = json(&["ledger", "export", "--home", home, "--to", &archive, "--json"]);
    assert_eq!(exported["blocks_written"], 0);
}

/// Cargo builds the examples whenever it builds all tests of this package.
#[test]
fn the_embedding_example_commits_its_transfer() {
    let example = Path::new(env!("CARGO_BIN_EXE_quorate")).with_file_name("examples/embed");
    let output = Command::new(example).output().expect("build it with: cargo build --examples");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert!(text.starts_with("block 1 has the hash ") && text.ends_with(": Success\n"), "{text}");
}

#[test]
fn a_backup_of_a_new_ledger_is_restored_once() {
    let directory = tempfile::tempdir().unwrap();
    let [home, copy, backup] = ["home", "copy", "backup"].map(|name| directory.path().join(name));
    let card = home.join("card.json");
    let document = home.join("genesis.json");
    member(&home, "bank");
    let merged = quorate(&["genesis", "merge", text(&card), "--out", text(&document)]);
    assert!(String::from_utf8(merged.stderr).unwrap().starts_with("warning: no account is an admin"));
    let checked = json(&["genesis", "check", text(&document), text(&card), "--json"]);
    assert_eq!(checked["validators"][0]["name"], "bank");

    // Opening the ledger creates it.
    let state = quorate_genesis::Genesis::load(&document).unwrap().load_state(&document).unwrap();
    drop(quorate_ledger::LedgerOptions::default().open(&home.join("data"), &state).unwrap());
    done(&["backup", "create", "--home", text(&home), "--to", text(&backup)]);
    std::fs::create_dir(&copy).unwrap();
    std::fs::copy(&document, copy.join("genesis.json")).unwrap();
    let restore = ["backup", "restore", "--from", text(&backup), "--home", text(&copy), "--json"];
    assert_eq!(json(&restore)["height"], 0);
    assert!(refused(&restore).contains("already contains a ledger"));
    assert_eq!(json(&["ledger", "verify", "--execute", "--home", text(&copy), "--json"])["damage_count"], 0);
}
