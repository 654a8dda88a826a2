//! The review of a transaction file counts its approvals, and copies can be merged and repaired.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::program::{assert_says, command, succeed, text};
use quorate_sdk::{Client, TransactionFile, signer_from_file};
use serde_json::Value;
use std::fs;

/// A chain with an account that needs the keys `@ann` and `@ben`, and two of its payments that Ann has signed.
struct Treasury {
    devnet: Devnet,
    /// The name of the key `@eve`, which belongs to no account.
    eve: String,
}

impl Treasury {
    fn start() -> Self {
        let devnet = Devnet::start(1);
        let [ann, ben, eve] = ["ann", "ben", "eve"].map(|name| {
            let created = succeed(&command_line(&devnet, &format!("keys account --json --out @{name}")));
            serde_json::from_str::<Value>(&created).unwrap()["address"].as_str().unwrap().to_owned()
        });
        let admin = devnet.manifest().accounts[0].key_file.display().to_string();
        let sponsor = devnet.wallets()[0].address();
        let treasury = Self { devnet, eve };
        let sponsored = format!("--key @ann --sponsor {sponsor} --key {admin}");
        treasury.online(
            true,
            &format!("transfer --to {ann} --allow-unchecked-payees --amount 500 --key {admin} --wait"),
        );
        treasury
            .online(true, &format!("set-keys --with {ann} --with {ben} --threshold 2 {sponsored} --wait"));
        for (name, amount) in [("one", 1), ("two", 2)] {
            let shown = treasury.online(
                true,
                &format!("transfer --to {sponsor} --amount {amount} {sponsored} --out @{name}"),
            );
            assert_says(&shown, &["1 of 2", &format!("not yet signed by {ben}"), "1 of 1"]);
        }
        treasury
    }

    /// Runs `quorate tx`, checks whether it succeeds, and returns all its output.
    fn offline(&self, succeeds: bool, line: &str) -> String {
        let output = command().args(command_line(&self.devnet, &format!("tx {line}"))).output().unwrap();
        assert_eq!(output.status.success(), succeeds, "{line}: {}", text(&output));
        text(&output)
    }

    fn online(&self, succeeds: bool, line: &str) -> String {
        self.offline(succeeds, &format!("{line} {}", rpc(&self.devnet, 0)))
    }

    fn file(&self, name: &str) -> TransactionFile {
        TransactionFile::from_json(&fs::read_to_string(self.devnet.beside(name)).unwrap()).unwrap()
    }
}

#[test]
fn a_wrong_key_and_a_void_file_are_refused_online() {
    let treasury = Treasury::start();
    let one = treasury.file("one");
    let two = treasury.file("two");
    assert_says(
        &treasury.online(false, "sign @one --online --key @eve"),
        &["belongs to none", &treasury.eve],
    );
    assert_eq!(treasury.file("one"), one);
    assert_says(&treasury.online(false, "submit @one"), &["1 of 2"]);
    assert_says(
        &treasury.online(true, "sign @one --online --key @ben --genesis @net/genesis.json"),
        &["2 of 2"],
    );
    treasury.online(true, "submit @one --wait");

    assert_says(&treasury.online(true, "sign @two --online"), &["The file is void"]);
    assert_says(&treasury.online(false, "sign @two --online --key @ben"), &["nothing was signed", "void"]);
    assert_eq!(treasury.file("two"), two);

    let client = Client::builder([treasury.devnet.manifest().validators.remove(0).rpc]).build().unwrap();
    let ben = signer_from_file(treasury.devnet.beside("ben")).unwrap();
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let review = client.review(&two).await.unwrap();
        assert_says(&review.lines.concat(), &["Approvals: 1 of 2"]);
        assert_says(&review.warnings.concat(), &["The file is void"]);
        assert_says(&client.approve(&mut two.clone(), &*ben).await.unwrap_err().to_string(), &["void"]);
    });
}

#[test]
fn copies_are_merged_and_a_wrong_signature_is_removed() {
    let treasury = Treasury::start();
    for signer in ["ben", "eve"] {
        fs::copy(treasury.devnet.beside("one"), treasury.devnet.beside(&format!("by-{signer}"))).unwrap();
        treasury.offline(true, &format!("sign @by-{signer} --key @{signer}"));
    }
    assert_says(&treasury.offline(false, "merge @two @by-ben"), &["different transactions"]);
    treasury.offline(true, "merge @one @by-ben @by-eve");
    let advice = format!("quorate tx unsign FILE --signer {}", treasury.eve);
    assert_says(&treasury.online(true, "sign @one --online"), &["2 of 2", &advice]);
    assert_says(&treasury.online(false, "submit @one --wait"), &[&advice]);

    let unsign = format!("unsign @one --signer {}", treasury.eve);
    treasury.offline(true, &unsign);
    assert_says(&treasury.offline(false, &unsign), &["has not signed"]);
    assert_says(&treasury.online(true, "submit @one --wait"), &["success"]);
}

#[test]
fn separate_signers_cancel_a_file_and_see_a_passed_deadline() {
    let treasury = Treasury::start();
    let body = treasury.file("one").body;
    let late = format!("transfer --to {} --amount 1 --require-time-before 2020-01-01", body.account);
    let shown = treasury.online(true, &format!("{late} --key @ann --out @late"));
    assert_says(&shown, &["fails after the deadline", "the deadline has passed"]);
    assert!(!shown.contains("never expires"), "{shown}");
    fs::write(treasury.devnet.beside("low.json"), r#"[{ "type": "require_height_below", "height": 2 }]"#)
        .unwrap();
    assert_says(
        &treasury.online(true, "steps @low.json --key @ann --out @low"),
        &["the deadline has passed"],
    );

    let skip = format!("skip-nonce --nonce {} --key @ann --out @cancel", body.nonce);
    assert_says(&treasury.online(true, &skip), &["no other effect", "1 of 2"]);
    treasury.online(true, "sign @cancel --online --key @ben");
    treasury.online(true, "submit @cancel --wait");
    assert_says(&treasury.online(false, &format!("{skip}-again")), &["too late to cancel"]);
    let shown = treasury.online(true, "sign @late --online");
    assert!(shown.contains("The file is void") && !shown.contains("has passed"), "{shown}");
    assert_says(&treasury.online(false, "status --file @one"), &["never", "Unless that transaction"]);
}

#[test]
fn a_step_that_must_fail_is_named_before_it_is_signed() {
    let treasury = Treasury::start();
    let body = treasury.file("one").body;
    let signers = format!("--key @ann --key @ben --sponsor {}", body.sponsor.unwrap());
    let zero = format!("transfer --to {} --amount 0 {signers}", body.account);
    assert_says(&treasury.online(true, &format!("{zero} --out @zero")), &["an amount of zero"]);
    assert_says(&treasury.offline(true, "sign @zero"), &["an amount of zero"]);

    let admin = treasury.devnet.manifest().accounts[0].key_file.display().to_string();
    let twice = format!("set-keys --with {0} --with {0} --threshold 1 --key {admin}", treasury.eve);
    assert_says(&treasury.online(false, &twice), &["is listed twice", "nothing was signed"]);
    assert_says(&treasury.online(false, &format!("{twice} --yes")), &["is listed twice", "failed: bad_keys"]);
}

#[test]
fn a_payment_that_lacks_a_key_its_account_or_its_digits_names_the_cause() {
    let treasury = Treasury::start();
    let body = treasury.file("one").body;
    let admin = treasury.devnet.manifest().accounts[0].key_file.display().to_string();
    let pay = |options: &str| treasury.online(false, &format!("transfer --to {} {options}", body.account));
    let sponsored = format!("--key @ann --sponsor {} --key {admin}", body.sponsor.unwrap());
    assert_says(&pay(&format!("--amount 1 {sponsored}")), &["1 of 2", "--out FILE"]);
    assert_says(&pay("--amount 1 --key @ben --key @ann"), &["no account", "--account"]);
    assert_says(&pay(&format!("--amount 1.25E+03 {sponsored}")), &["no sign, exponent"]);
}

#[test]
fn a_review_names_the_look_alike_of_the_same_issuer() {
    let treasury = Treasury::start();
    let admin = treasury.devnet.manifest().accounts[0].key_file.display().to_string();
    let to = treasury.file("one").body.account;
    let review_with = |symbol: &str| {
        treasury.online(true, &format!("create-asset --symbol {symbol} --supply 9 --key {admin} --wait"));
        treasury
            .online(true, &format!("transfer --to {to} --amount 1EURO --key {admin} --out @with-{symbol}"))
    };
    assert!(!review_with("EURO").contains("look-alike"));
    assert_says(&review_with("EUR0"), &["The issuer of EURO also has the look-alike EUR0"]);
}

#[test]
fn no_asset_is_selected_by_the_rest_of_a_number() {
    let treasury = Treasury::start();
    let admin = treasury.devnet.manifest().accounts[0].key_file.display().to_string();
    treasury.online(true, &format!("create-asset --symbol E+03 --supply 9 --key {admin} --wait"));
    let pay =
        format!("transfer --to {} --amount 1E+03 --key {admin} --wait", treasury.file("one").body.account);
    assert_says(&treasury.online(false, &pay), &["exponent", "--asset ID"]);
}
