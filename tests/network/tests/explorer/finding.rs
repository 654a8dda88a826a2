//! People find what they look for, and a mistake costs them nothing that they have typed.

use super::Scene;
use super::contract_proofs::{VAULT, call, vault_code};
use crate::browser::PHONE;
use crate::program::{assert_says, in_repository, wait_until};
use quorate_rpc_client::types::submit::BroadcastTxSync;
use quorate_types::codec::Bytes;
use quorate_types::contracts::{CREATE2_FACTORY, REGISTRY, account_address};
use quorate_types::{Address, Amount, AssetId, Instruction, Word};
use serde_json::json;

/// Returns the creation code of an ERC-20 token with the symbol BENCH, whose supply goes to its creator.
fn token_code() -> Vec<u8> {
    hex::decode(std::fs::read_to_string(in_repository("node/bench/src/erc20/token.hex")).unwrap().trim())
        .unwrap()
}

impl Scene {
    /// Deploys a Solidity token, and returns its address and that of the contract which has received its whole supply.
    pub(super) fn deploy_token(&mut self) -> (Address, Address) {
        (self.deploy(&token_code()), CREATE2_FACTORY)
    }

    /// Deploys the vault contract, publishes its ABI, and calls `deposit`.
    pub(super) fn deposit(&mut self) -> Address {
        let vault = self.deploy(&vault_code(account_address(self.wallets[0].address())));
        self.command(&format!(
            "contract publish {vault} {} --key @net/accounts/demo-1.json",
            in_repository(VAULT)
        ));
        self.wallets[0].ask_nonce(&self.devnet.node(0));
        self.commit(vec![call(vault, "deposit(uint256)", &[Word::from(7)])]);
        vault
    }

    fn search(&self, text: &str) {
        self.open("/explorer/blocks");
        self.browser.fill("input[type=search]", &format!("{text}\n"));
        wait_until("the search has ended", || !self.browser.url().ends_with("/explorer/blocks"));
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_contract_with_only_solidity_tokens_shows_them() {
    let mut scene = Scene::single();
    let (_, holder) = scene.deploy_token();
    for path in [format!("contracts/{holder}"), format!("accounts/{}", holder.account())] {
        scene.open(&format!("/explorer/{path}"));
        let balances = scene.browser.text("#balances").unwrap();
        assert!(balances.contains("BENCH") && !balances.contains("holds no assets"), "{balances}");
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn lists_name_the_function_of_a_call() {
    let mut scene = Scene::single();
    let vault = scene.deposit();
    let payer = scene.wallets[0].address();
    for path in
        ["", "/transactions", "/blocks/latest", &format!("/accounts/{payer}"), &format!("/contracts/{vault}")]
    {
        scene.open(&format!("/explorer{path}"));
        assert_says(&scene.browser.text(".transactions tbody").unwrap(), &["Call deposit", "unchecked ABI"]);
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_failed_transfer_shows_its_payee_amount_and_reason() {
    let mut scene = Scene::single();
    let asset = scene.create_asset("EUR");
    let failed = scene.failed_payment(asset).id();
    let payer = scene.wallets[0].address();
    let list = ".transactions tbody";
    for (path, css) in [
        ("/transactions", list),
        ("", list),
        ("/blocks/latest", list),
        (&format!("/accounts/{payer}"), list),
        (&format!("/transactions/{failed}"), "main"),
    ] {
        scene.open(&format!("/explorer{path}"));
        assert_says(&scene.browser.text(css).unwrap(), &["demo-2", "20.00", "not moved", "balance"]);
    }
    let refused = Instruction::CallContract {
        address: REGISTRY,
        value: Amount(77),
        gas: 200_000,
        input: Bytes::default(),
    };
    scene.commit(vec![refused]);
    scene.open("/explorer/transactions");
    assert_says(&scene.browser.text(list).unwrap(), &["system registry", "77 UNIT", "not moved"]);
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_mistake_keeps_the_form_and_is_explained_in_plain_words() {
    let scene = Scene::single();
    let browser = &scene.browser;
    let account = scene.wallets[0].address();
    scene.search("nothing like this");
    assert_eq!(browser.value("input[type=search]"), "nothing like this");
    scene.open("/explorer/send");
    browser.fill("#memo", "lunch");
    browser.fill("#to", "x\n");
    browser.wait_for_text("main", "to: ");
    assert_eq!([browser.value("#to"), browser.value("#memo")], ["demo-2x", "lunch"]);
    for list in [
        "transactions",
        "blocks",
        "organisations",
        &format!("accounts/{account}"),
        &format!("accounts/{account}/statement"),
    ] {
        scene.open(&format!("/explorer/{list}?from=2027-02-01&to=2027-01-01"));
        assert_eq!([browser.value("[name=from]"), browser.value("[name=to]")], ["2027-02-01", "2027-01-01"]);
        assert_says(&browser.text("main").unwrap(), &["must be later than its start"]);
    }
    for path in [
        "blocks?before=x",
        "blocks/%ff",
        "mempool?page=x",
        &format!("accounts/{account}?height=x"),
        &format!("accounts/{account}/data?prefix=0xzz"),
        &format!("data/{account}/zz"),
    ] {
        scene.open(&format!("/explorer/{path}"));
        let text = browser.text("main").unwrap();
        assert!(
            !["position", "deserialize", "invalid digit", "`"].iter().any(|word| text.contains(word)),
            "{text}"
        );
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn search_finds_a_numeric_symbol_and_the_native_asset() {
    let mut scene = Scene::single();
    let asset = scene.create_asset("1");
    scene.search("1");
    for path in [format!("assets/{asset}"), "blocks/1".to_owned()] {
        assert!(scene.browser.text(&format!("main a[href='/explorer/{path}']")).is_some(), "{path}");
    }
    scene.search(&AssetId::NATIVE.to_string());
    assert_says(&scene.browser.text("h1").unwrap(), &["Asset · UNIT"]);
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_phone_shows_the_holders_and_the_downloads_without_scrolling() {
    let mut scene = Scene::single();
    (0..5).for_each(|_| drop(scene.transfer(b"rent")));
    scene.browser.look(PHONE);
    scene.open("/explorer/assets");
    scene.browser.click("a[href*='/holders']");
    scene.browser.wait_for_text("main table", "demo-1");
    let shows_holders = scene.browser.is_on_screen("main tbody tr");
    scene.open(&format!("/explorer/accounts/{}/statement", scene.wallets[1].address()));
    assert_eq!([shows_holders, scene.browser.is_on_screen("a[href*='statement.csv']")], [true, true]);
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn the_statements_of_two_assets_have_different_names() {
    let mut scene = Scene::single();
    let euro = scene.create_asset("EUR");
    let account = scene.wallets[0].address();
    for (asset, name) in
        [(euro, format!("EUR-{:.8}", euro.to_string())), (AssetId::NATIVE, "UNIT".to_owned())]
    {
        scene.open(&format!("/explorer/accounts/{account}/statement?asset={asset}"));
        let stem = format!("statement-{:.16}-{name}", account.bech32m());
        scene.browser.download("a[href*='statement.csv']", &format!("{stem}.csv"));
        scene.browser.download("a[href^='/explorer/proofs/']", &format!("{stem}-proof.json"));
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_long_printed_statement_has_its_closing_date_and_totals() {
    const PAYMENTS: usize = 1_010;
    let mut scene = Scene::single();
    let node = scene.devnet.node(0);
    let payee = scene.wallets[1].address();
    for number in 1..=PAYMENTS {
        if number % 10 == 0 {
            let memo = Bytes::default();
            scene.commit(vec![Instruction::Transfer {
                to: payee,
                asset: AssetId::NATIVE,
                amount: Amount(2),
                memo,
            }]);
        } else {
            let tx = hex::encode(scene.wallets[0].transfer(payee, 2).bytes());
            node.ask(&BroadcastTxSync { tx }).unwrap();
        }
    }
    let closing = node.status().unwrap().timestamp_ms.utc();
    scene.open(&format!("/explorer/accounts/{payee}/statement?print=true"));
    for is_last in [false, true] {
        scene.browser.chromium("Emulation.setEmulatedMedia", &json!({ "media": "print" }));
        let sheet = [".sheet > .facts", ".totals"].map(|css| scene.browser.text(css).unwrap()).concat();
        assert_says(&sheet, &[&closing[..19], "Credits", "2020", "1010 movements"]);
        if !is_last {
            scene.browser.open(
                scene.browser.run("return document.querySelector('[rel=next]').href").as_str().unwrap(),
            );
        }
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn the_menu_has_a_group_for_each_kind_of_reader() {
    let scene = Scene::single();
    scene.open("/explorer");
    let group = |name: &str| scene.browser.text(&format!("header nav [aria-label={name}]")).unwrap();
    assert_says(&group("Ledger"), &["Transactions", "Accounts", "Verify"]);
    assert_says(&group("Operations"), &["Validators", "Mempool", "Recovery"]);
}
