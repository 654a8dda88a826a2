//! Tests the commands of protocol version 4 that the tutorials do not run, and the causes that their failures name.

use crate::program::{assert_says, text, wait_for, wait_until};
use crate::version4_shell::{Shell, block_on};
use quorate_sdk::TransactionFile;
use quorate_types::contracts::ESCROW;
use quorate_types::crypto::SecretKey;
use quorate_types::{AccountId, Address, Word};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::PermissionsExt;

#[test]
fn accounts_consent_move_and_leave() {
    let shell = Shell::start("");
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
    shell.fails("alice", &move_alice, "an admin of each organisation");
    shell.fails("alice", &format!("admit-wallet --address {}", Address([7; 20])), "not an admin");
    let moved = shell.tx("alice", &format!("{move_alice} --key @old"));
    let shown = alice.parse::<AccountId>().unwrap().bech32m();
    assert_says(&moved, &[&format!("moving the account {shown}")]);
    assert_eq!(organisation_of(&alice), new);
    shell.fails("new", &format!("dismiss-account --address {bob}"), "A chain admin can dismiss");
    shell.tx("old", &format!("dismiss-account --address {bob}"));
    assert_eq!(organisation_of(&bob), Value::Null);

    shell
        .succeed(&format!("tx move-account --organisation {old} --admin {old_admin} --key @bob --out @move"));
    shell.succeed("tx sign @move --online --key @old");
    shell.shows("tx submit @move --wait", &["Moved("]);
    assert_says(&shell.tx("old", "move-account --leave --yes"), &["takes the role admin"]);
}

#[test]
fn powers_are_delegated_handed_over_and_renounced() {
    let shell = Shell::start("");
    let agent = shell.register("agent", "");
    let heir = shell.register("heir", "--role member,issuer");
    shell.tx("root", "create-asset --symbol BOND --supply 100 --mintable --freezable");
    shell.fails("root", "pause --asset BOND", "has no controls");
    shell.fails("root", &format!("pause --asset {}", "7".repeat(64)), "there is no");
    shell.shows(
        "tx control-asset --asset BOND --powers pause --key @root --out @few --yes",
        &["omits them: mint, freeze"],
    );
    shell.tx("root", "control-asset --asset BOND --powers pause,force,mint,freeze");

    // A symbol selects only the sender's own asset.
    let bond = shell.token("BOND");
    let delegate = format!("delegate --asset BOND --to {agent}");
    let mint = format!("mint --asset {bond} --to {agent} --amount 3");
    shell.fails("root", &format!("{delegate} --powers mint"), "--mint-limit");
    let grant = format!("{delegate} --powers mint,freeze --mint-limit 5 --idempotency-key grant");
    shell.tx("root", &grant);
    shell.fails("agent", "pause --asset BOND", "must be named by its id");
    shell.tx("agent", &mint);
    assert_says(&shell.tx("root", &grant), &["was made before"]);
    shell.fails("agent", &mint, "may mint only 2 more");
    shell.tx("agent", &format!("freeze-holder --asset {bond} --holder {heir}"));
    shell.tx("root", &format!("{delegate} --revoke"));
    shell.fails("agent", &mint, "lacks the power mint");

    let hold = shell.hold(&format!("--to {agent} --amount 10BOND --new-secret @secret --expires-in 1day"));
    shell.tx(
        "root",
        &format!("force-transfer --asset BOND --hold {hold} --to {agent} --amount 3 --reason order"),
    );
    a_reason_is_escaped(&shell, &hold, &agent);
    let claim = format!("claim-hold {hold} --preimage-file @secret");
    shell.fails("agent", &claim, "left only 6 of the hold's 10 units");
    shell.tx("agent", &format!("{claim} --allow-seized"));

    let offer = format!("offer-office --asset BOND --to {heir}");
    shell.tx("root", &offer);
    shell.tx("root", "offer-office --asset BOND --withdraw");
    shell.fails("heir", &format!("accept-office --asset {bond}"), "lacks this power");
    shell.tx("root", &offer);
    shell.tx("heir", &format!("accept-office --asset {bond}"));
    shell.tx("heir", &mint);
    shell.fails("heir", "set-status --status closed --yes", "offer-office");
    shell.tx("heir", &format!("pause --asset {bond}"));
    shell.fails("heir", &mint, "The asset is paused");
    shell.fails("agent", &format!("pay-hold {hold}"), "the asset is paused");
    shell.tx("heir", &format!("renounce --asset {bond} --powers mint,pause"));
    shell.fails("heir", &mint, "given up the power mint");
    shell.tx("root", &format!("set-roles --address {heir} --role member"));
    shell.fails("heir", &format!("freeze-holder --asset {bond} --holder {agent}"), "suspended");
    shell.shows("query asset BOND --genesis @genesis", &["force, freeze", "suspended"]);
}

#[test]
fn no_step_calls_an_unlinked_asset_unnoticed() {
    let shell = Shell::start("");
    for symbol in ["BOND", "OTHER"] {
        shell.tx("root", &format!("create-asset --symbol {symbol} --supply 100 --freezable"));
    }
    shell.tx("root", "control-asset --asset BOND --powers pause,freeze");
    let id = |symbol| shell.json(&format!("query asset {symbol}"))["id"].take();
    let pause = |symbol| json!({ "type": "pause_asset", "asset": id(symbol), "paused": true });
    let mut steps = json!([pause("BOND"), pause("OTHER")]);
    fs::write(shell.0.beside("steps"), steps.to_string()).unwrap();
    shell.fails("root", "steps @steps", "no linked asset");

    // With a gas limit, the author may send the call, but a review warns the other signers.
    steps[1]["gas"] = json!(100_000);
    fs::write(shell.0.beside("steps"), steps.to_string()).unwrap();
    shell.succeed("tx steps @steps --key @root --out @prepared");
    let file = TransactionFile::from_json(&fs::read_to_string(shell.0.beside("prepared")).unwrap()).unwrap();
    let warnings = block_on(async { shell.sdk().build()?.describe(&file).await }).unwrap().warnings;
    let refusals: Vec<_> = warnings.iter().filter(|warning| warning.starts_with("Do not sign")).collect();
    assert_eq!(refusals.len(), 1, "{warnings:?}");
    assert_says(refusals[0], &[&shell.token("OTHER").checksummed()]);
}

/// Takes one bond from a hold with a direct call, because `force-transfer` rejects control characters.
fn a_reason_is_escaped(shell: &Shell, hold: &str, to: &str) {
    let token = shell.token("BOND");
    let call = format!(
        "contract call {token} forcedTransferFromHold {hold} {to} 1units wipe\u{1b}[2J --key @root --wait"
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
    let shell = Shell::start("");
    let [bob, carol] = ["bob", "carol"].map(|name| shell.register(name, ""));
    shell.tx("root", "create-asset --symbol EUR --decimals 2 --supply 100.00");
    let terms = format!("--to {bob} --amount 2.50EUR --arbiter {carol} --deadline 2999-01-01 --yes");
    shell.shows(&format!("tx create-hold {terms} --key @root --out @far"), &["over a year away"]);
    let prepared = shell.json(&format!("tx create-hold {terms} --key @root --out @hold"));
    let hold = shell.hold(&terms);
    assert_eq!(prepared["holds"][0], hold);
    shell.fails("root", &format!("create-hold {terms}"), "another salt");
    shell.shows(&format!("query account {bob}"), &["holds      1"]);
    shell.shows(&format!("query holds {bob} --genesis @genesis"), &[&hold, "2.50 EUR", "1 of 1 holds"]);
    shell.proves("holds", &format!("address={bob} offset=1"), &["0 of 1 holds"]);
    shell.fails("bob", "set-status --status closed --yes", "query holds");
    shell.fails("bob", &format!("release-hold {hold}"), "Only the arbiter");
    shell.fails("root", &format!("refund-hold {hold}"), "has not come yet");
    assert_says(&shell.tx("carol", &format!("release-hold {hold}")), &[&format!("pay-hold {hold}")]);
    shell.tx("bob", &format!("pay-hold {hold}"));
    shell.shows(&format!("query account {bob}"), &["holds      0", "2.50 EUR"]);
    shell.fails("root", &format!("transfer --to {ESCROW} --amount 1EUR"), "creation of a hold");
    let lost =
        shell.run(&format!("contract call {} transfer {ESCROW} 1units --key @root", shell.token("EUR")));
    assert_says(&text(&lost), &["creation of a hold"]);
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
        [("12".repeat(32), "does not match the hold's digest"), ("12".to_owned(), "64 hex digits")]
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
    let shell = Shell::start("--protocol-version 3");
    let root = shell.0.wallets()[0].address();
    shell.tx("root", "create-asset --symbol BOND --freezable");
    for line in [
        "move-account --leave --yes",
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

#[test]
fn a_hold_waits_for_the_first_block_of_version_4() {
    let shell = Shell::start("--protocol-version 3 --max-idle-ms 0");
    let bob = shell.register("bob", "");
    shell.succeed("validator approve --home @net/validator-0 --protocol-version 4 --out @vote");
    shell.succeed("validator apply @vote --key @root");
    let terms = format!("--to {bob} --amount 5 --arbiter {bob} --expires-in 1day");
    shell.fails("root", &format!("create-hold {terms}"), "the block after the vote");
    shell.register("carol", "");
    shell.hold(&terms);
}
