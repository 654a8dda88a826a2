//! Tests the commands of protocol version 4 that the tutorials do not run, and the causes that their failures name.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::program::{assert_says, program, run, text, wait_for, wait_until};
use quorate_types::Word;
use quorate_types::contracts::{ESCROW, asset_address};
use quorate_types::crypto::SecretKey;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Output;

/// A devnet whose chain admin and issuer has the key file `@root`.
struct Shell(Devnet);

impl Shell {
    fn start(options: &str) -> Self {
        let devnet = Devnet::start_with(program(), 1, options);
        fs::copy(&devnet.manifest().accounts[0].key_file, devnet.beside("root")).unwrap();
        fs::copy(devnet.dir().join("genesis.json"), devnet.beside("genesis")).unwrap();
        Self(devnet)
    }

    /// Runs a command, and repeats it while a new account's quota is empty.
    fn run(&self, line: &str) -> Output {
        let is_offline = line.starts_with("keys") || line.starts_with("proof verify");
        let node = if is_offline { String::new() } else { rpc(&self.0, 0) };
        let arguments = command_line(&self.0, &format!("{line} {node}"));
        wait_for("the quota has refilled", || {
            Some(run(&arguments)).filter(|output| !text(output).contains("quota_spent"))
        })
    }

    fn succeed(&self, line: &str) -> Output {
        let output = self.run(line);
        assert!(output.status.success(), "{line}: {}", text(&output));
        output
    }

    fn shows(&self, line: &str, words: &[&str]) {
        assert_says(&text(&self.succeed(line)), words);
    }

    fn json(&self, line: &str) -> Value {
        serde_json::from_slice(&self.succeed(&format!("{line} --json")).stdout).unwrap()
    }

    fn tx(&self, key: &str, line: &str) -> String {
        text(&self.succeed(&format!("tx {line} --key @{key} --wait")))
    }

    fn fails(&self, key: &str, line: &str, cause: &str) {
        let output = self.run(&format!("tx {line} --key @{key} --wait"));
        assert!(!output.status.success(), "{line}: {}", text(&output));
        assert_says(&text(&output), &[cause]);
    }

    /// Creates the key file `@NAME`, and registers its account.
    fn register(&self, name: &str, options: &str) -> String {
        let address =
            self.json(&format!("keys account --out @{name}"))["address"].as_str().unwrap().to_owned();
        self.tx("root", &format!("register-account --address {address} {options}"));
        address
    }

    fn hold(&self, terms: &str) -> String {
        self.json(&format!("tx create-hold {terms} --key @root --wait"))["holds"][0]
            .as_str()
            .unwrap()
            .to_owned()
    }

    fn proves(&self, method: &str, params: &str, words: &[&str]) {
        self.succeed(&format!("proof save {method} {params} --out @proof"));
        self.shows("proof verify @proof --genesis @genesis", words);
        fs::remove_file(self.0.beside("proof")).unwrap();
    }
}

#[test]
fn accounts_consent_move_and_leave() {
    let shell = Shell::start("--protocol-version 4");
    let old = shell.0.chain().genesis.members()[0].validator.organisation;
    let new = SecretKey::from_seed(&[1; 32]).public().to_string();
    shell.tx("root", &format!("register-organisation --organisation {new} --name New"));
    let old_admin = shell.register("old", &format!("--organisation {old} --role admin"));
    shell.register("new", &format!("--organisation {new} --role admin"));
    let [alice, bob] = ["alice", "bob"].map(|name| shell.register(name, &format!("--organisation {old}")));
    let organisation_of =
        |account: &str| shell.json(&format!("query account {account}"))["organisation"].clone();
    shell.shows("query settings --genesis @genesis", &["explicit consent  yes"]);
    shell.proves("registry_settings", "", &["explicit consent  yes"]);

    shell.shows(&format!("query account {alice} --genesis @genesis"), &["not given"]);
    shell.fails("alice", &format!("consent --organisation {new}"), "does not fit");
    assert_says(&shell.tx("alice", &format!("consent --organisation {old}")), &["Consented("]);
    shell.proves("membership", &format!("address={alice}"), &["can manage the account"]);

    let move_alice = format!("move-account --address {alice} --organisation {new} --key @new");
    shell.fails("alice", &move_alice, "has not agreed");
    shell.tx("alice", &format!("{move_alice} --key @old"));
    assert_eq!(organisation_of(&alice), new);
    shell.fails("new", &format!("dismiss-account --address {bob}"), "A chain admin can dismiss");
    shell.tx("old", &format!("dismiss-account --address {bob}"));
    assert_eq!(organisation_of(&bob), Value::Null);

    shell
        .succeed(&format!("tx move-account --organisation {old} --admin {old_admin} --key @bob --out @move"));
    shell.succeed("tx sign @move --online --key @old");
    shell.shows("tx submit @move --wait", &["Moved("]);
    assert_says(&shell.tx("old", "move-account --leave"), &["takes the role admin"]);
}

#[test]
fn powers_are_delegated_handed_over_and_renounced() {
    let shell = Shell::start("--protocol-version 4");
    let agent = shell.register("agent", "");
    let heir = shell.register("heir", "--role member,issuer");
    shell.tx("root", "create-asset --symbol BOND --supply 100 --mintable --freezable");
    shell.fails("root", "pause --asset BOND", "has no controls");
    shell.shows(
        "tx control-asset --asset BOND --powers pause --key @root --out @few",
        &["omits them: mint, freeze"],
    );
    shell.tx("root", "control-asset --asset BOND --powers pause,force,mint,freeze");

    let delegate = format!("delegate --asset BOND --to {agent}");
    let mint = format!("mint --asset BOND --to {agent} --amount 3");
    shell.fails("root", &format!("{delegate} --powers mint"), "--mint-limit");
    let grant = format!("{delegate} --powers mint,freeze --mint-limit 5 --idempotency-key grant");
    shell.tx("root", &grant);
    shell.tx("agent", &mint);
    assert_says(&shell.tx("root", &grant), &["was made before"]);
    shell.fails("agent", &mint, "may mint only 2 more");
    shell.tx("agent", &format!("freeze-holder --asset BOND --holder {heir}"));
    shell.tx("root", &format!("{delegate} --revoke"));
    shell.fails("agent", &mint, "lacks the power mint");

    let hold = shell.hold(&format!("--to {agent} --amount 10BOND --new-secret @secret --expires-in 1day"));
    shell.tx(
        "root",
        &format!("force-transfer --asset BOND --hold {hold} --to {agent} --amount 3 --reason order"),
    );
    a_reason_is_escaped(&shell, &hold, &agent);
    let claim = format!("claim-hold {hold} --preimage-file @secret");
    shell.fails("agent", &claim, "left only 6 BOND");
    shell.tx("agent", &format!("{claim} --allow-seized"));

    let offer = format!("offer-office --asset BOND --to {heir}");
    shell.tx("root", &offer);
    shell.tx("root", "offer-office --asset BOND --withdraw");
    shell.fails("heir", "accept-office --asset BOND", "lacks this power");
    shell.tx("root", &offer);
    shell.tx("heir", "accept-office --asset BOND");
    shell.tx("heir", &mint);
    shell.fails("heir", "set-status --status closed", "offer-office");
    shell.tx("heir", "pause --asset BOND");
    shell.fails("heir", &mint, "The asset is paused");
    shell.fails("agent", &format!("pay-hold {hold}"), "the asset is paused");
    shell.tx("heir", "renounce --asset BOND --powers mint,pause");
    shell.fails("heir", &mint, "given up the power mint");
    shell.tx("root", &format!("set-roles --address {heir} --role member"));
    shell.fails("heir", &format!("freeze-holder --asset BOND --holder {agent}"), "suspended");
    shell.shows("query asset BOND --genesis @genesis", &["force, freeze", "suspended"]);
}

/// Takes one bond from a hold with a direct call, because `force-transfer` rejects control characters.
fn a_reason_is_escaped(shell: &Shell, hold: &str, to: &str) {
    let token = asset_address(shell.json("query asset BOND")["id"].as_str().unwrap().parse().unwrap());
    let call = format!(
        "contract call {token} forcedTransferFromHold {hold} {to} 1 wipe\u{1b}[2J --key @root --wait"
    );
    let receipt = text(&shell.succeed(&call));
    let list = wait_for("the forced transfer is listed", || {
        let list =
            text(&shell.succeed(&format!("query transactions --hold {hold} --action forced_transfer")));
        list.contains("wipe").then_some(list)
    });
    for output in [receipt, list] {
        assert!(output.contains("wipe") && !output.contains('\u{1b}'), "{output}");
    }
}

#[test]
fn holds_are_created_decided_and_paid() {
    let shell = Shell::start("--protocol-version 4");
    let [bob, carol] = ["bob", "carol"].map(|name| shell.register(name, ""));
    shell.tx("root", "create-asset --symbol EUR --decimals 2 --supply 100.00");
    let terms = format!("--to {bob} --amount 2.50EUR --arbiter {carol} --deadline 2999-01-01");
    let prepared = shell.json(&format!("tx create-hold {terms} --key @root --out @hold"));
    let hold = shell.hold(&terms);
    assert_eq!(prepared["holds"][0], hold);
    shell.fails("root", &format!("create-hold {terms}"), "another salt");
    shell.shows(&format!("query account {bob}"), &["holds      1"]);
    shell.shows(&format!("query holds {bob} --genesis @genesis"), &[&hold, "2.50 EUR", "1 of 1 holds"]);
    shell.proves("holds", &format!("address={bob} offset=1"), &["0 of 1 holds"]);
    shell.fails("bob", "set-status --status closed", "query holds");
    shell.fails("bob", &format!("release-hold {hold}"), "Only the arbiter");
    shell.fails("root", &format!("refund-hold {hold}"), "has not come yet");
    assert_says(&shell.tx("carol", &format!("release-hold {hold}")), &[&format!("pay-hold {hold}")]);
    shell.tx("bob", &format!("pay-hold {hold}"));
    shell.shows(&format!("query account {bob}"), &["holds      0", "2.50 EUR"]);
    shell.fails("root", &format!("transfer --to {ESCROW} --amount 1EUR"), "create-hold");
    secrets_are_kept(&shell, &bob);
    an_expired_hold_is_refunded_and_forgotten(&shell, &bob);
}

fn secrets_are_kept(shell: &Shell, bob: &str) {
    let terms = format!("--to {bob} --amount 5 --new-secret @secret --expires-in 9min");
    let file = shell.0.beside("secret");
    shell.fails("root", &format!("create-hold {terms}"), "--allow-short-deadline");
    assert!(!file.exists());
    let hold = shell.hold(&format!("{terms} --allow-short-deadline"));
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    shell.fails("root", &format!("create-hold {terms} --allow-short-deadline"), "already exists");

    for (content, cause) in
        [("12".repeat(32), "does not have its digest"), ("12".to_owned(), "64 hex digits")]
    {
        fs::write(shell.0.beside("wrong"), content).unwrap();
        shell.fails("bob", &format!("claim-hold {hold} --preimage-file @wrong"), cause);
    }
    let claim = format!("claim-hold {hold} --preimage-file @secret");
    shell.fails("bob", &format!("{claim} --idempotency-key claim"), "cannot be used with");
    shell.fails("bob", &claim, "--allow-short-deadline");
    shell.shows(
        &format!("tx {claim} --allow-short-deadline --key @bob --out @claim"),
        &["shows the preimage"],
    );
    assert_says(&text(&shell.run("tx submit @claim")), &["--allow-short-deadline"]);
    shell.shows("tx submit @claim --allow-short-deadline --wait", &["must still be paid"]);
    let secret = fs::read_to_string(file).unwrap();
    shell.proves("hold", &format!("id={hold}"), &["claimed, but not paid yet", secret.trim()]);
}

fn an_expired_hold_is_refunded_and_forgotten(shell: &Shell, bob: &str) {
    // A slow machine can miss a deadline, so each attempt allows a second more.
    let attempt = |seconds| {
        let terms = format!("--to {bob} --amount 5 --arbiter {bob} --expires-in {seconds}s");
        let output = shell.run(&format!("tx create-hold {terms} --key @root --wait --json"));
        serde_json::from_slice::<Value>(&output.stdout).ok()?["holds"][0].as_str().map(str::to_owned)
    };
    let hold = (1..30).find_map(attempt).unwrap();
    wait_until("the hold has expired", || {
        shell.run(&format!("tx refund-hold {hold} --key @carol --wait")).status.success()
    });
    shell.fails("root", &format!("forget-hold {hold}"), "not paid yet");
    shell.tx("carol", &format!("pay-hold {hold}"));
    shell.tx("root", &format!("forget-hold {hold}"));
    shell.proves("hold", &format!("id={hold}"), &["does not exist"]);
}

#[test]
fn an_earlier_version_refuses_the_commands_and_shows_no_new_rows() {
    let shell = Shell::start("");
    let root = shell.0.wallets()[0].address();
    shell.tx("root", "create-asset --symbol BOND --freezable");
    for line in [
        "move-account --leave",
        "control-asset --asset BOND --powers freeze",
        "pause --asset BOND",
        &format!("pay-hold {}", Word::ZERO),
        &format!("create-hold --to {root} --amount 5 --new-secret @secret --expires-in 1day"),
    ] {
        shell.fails("root", line, "protocol version 4");
    }
    assert!(!text(&shell.succeed(&format!("query account {root}"))).contains("holds"));
    assert!(!text(&shell.succeed("query asset BOND")).contains("controls"));
}
