//! The page Verify gives a verdict in words about the file at hand, or says why it cannot.

use super::wire::{Fault, Wire};
use super::{NAUGHTY, Scene};
use crate::browser::{PHONE, WIDE};
use crate::light::Theft;
use crate::program::{assert_says, succeed, wait_until};
use serde_json::Value;

/// The button that trusts the node's genesis document.
const TRUST: &str = "#pinned + button";

impl Scene {
    fn trust_the_node(&self) {
        self.open("/explorer/verify");
        self.browser.wait_for_text(TRUST, "Trust this node");
        self.browser.click(TRUST);
        self.browser.wait_for_text("#pinned", &self.devnet.manifest().chain_id.to_string());
    }

    fn verify(&self, query: &str) {
        self.open(&format!("/explorer/verify?proof=/explorer/proofs/{query}"));
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_file_that_is_chosen_again_is_read_again_and_named() {
    let mut scene = Scene::single();
    let paid = scene.transfer(b"rent");
    let file = scene.save(&format!("/explorer/proofs/tx?id={}", paid.id()), "payment.json");
    scene.trust_the_node();
    scene.browser.fill("#proof", &file);
    scene.browser.wait_for_text("#verdict", "✓ Verified");
    std::fs::write(&file, std::fs::read_to_string(&file).unwrap().replace("72656e74", "72656e75")).unwrap();
    scene.browser.fill("#proof", &file);
    assert_says(&scene.browser.wait_for_text("#verdict", "✗ Verification failed"), &["payment.json"]);
    assert!(!scene.browser.text("main").unwrap().contains("rent"));
    let csv =
        scene.save(&format!("/v1/accounts/{}/statement.csv", scene.wallets[1].address()), "statement.csv");
    for (file, words) in
        [(csv, "no proof file"), (scene.save("/v1/genesis", "genesis.json"), "is a genesis document")]
    {
        scene.browser.fill("#proof", &file);
        scene.browser.wait_for_text("#verdict", words);
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_failed_payment_and_a_balance_are_verified_in_words() {
    let mut scene = Scene::single();
    let asset = scene.create_asset("EUR");
    let failed = scene.failed_payment(asset).id();
    let browser = &scene.browser;
    let payer = scene.wallets[0].address();
    let payee = scene.wallets[1].address();
    scene.trust_the_node();
    scene.verify(&format!("tx?id={failed}"));
    let shown = browser.wait_for_text("main", "20.00 EUR");
    assert_says(&shown, &["not moved", &payer.bech32m(), &payee.bech32m(), "rent"]);
    assert_says(&browser.text("#verdict .warn").unwrap(), &["the transaction failed", "balance"]);
    assert!(!shown.contains("72656e74") && !shown.contains(&payee.to_string()), "{shown}");
    browser.keep_screenshot("verified-failure");
    scene.verify(&format!("account?address={payer}"));
    browser.wait_for_text("main", &format!("100.00 EUR issued by {}", payer.bech32m()));

    // Without a node, only a valid proof of the asset gives the decimals.
    let balance = scene.save(&format!("/explorer/proofs/account?address={payer}"), "balance.json");
    let unit = scene.save(&format!("/explorer/proofs/asset?id={asset}"), "asset.json");
    let forged = scene.devnet.beside("forged.json");
    std::fs::write(
        &forged,
        std::fs::read_to_string(&unit).unwrap().replace("\"decimals\":2", "\"decimals\":1"),
    )
    .unwrap();
    browser.open(&format!("file://{}", scene.save("/explorer/verifier.html", "verifier.html")));
    browser.fill("#genesis", scene.devnet.dir().join("genesis.json").to_str().unwrap());
    browser.fill("#proof", &balance);
    browser.wait_for_text("main", "10000 smallest units");
    browser.fill("#asset", forged.to_str().unwrap());
    browser.wait_for_text("main", "10000 smallest units");
    browser.fill("#asset", &unit);
    browser.wait_for_text("main", "100.00 EUR");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_download_that_is_cut_ends_in_an_error() {
    let mut scene = Scene::single();
    let paid = scene.transfer(b"rent").id();
    let wire = Wire::to(&scene.devnet);
    let url = format!("{}/explorer/verify?proof=/explorer/proofs/tx?id={paid}", wire.root);
    for (request, name) in [("verifier.wasm", "the verifier"), ("GET /explorer/proofs/", "the proof")] {
        wire.set(Fault::Cut(request));
        scene.browser.open(&url);
        assert_says(&scene.browser.wait_for_text("#verdict", "✗"), &["cannot load", name]);
    }
    wire.set(Fault::Cut("GET /v1/genesis"));
    scene.browser.open(&url);
    scene.browser.wait_for_text("#verdict", "select a genesis document");
    scene.browser.click(TRUST);
    scene.browser.wait_for_text("#verdict", "cannot load the genesis document");
    wire.set(Fault::None);
    scene.browser.click(TRUST);
    scene.browser.wait_for_text("#verdict", "✓ Verified");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_fresh_devnet_is_told_apart_from_a_changed_file() {
    let mut scene = Scene::single();
    scene.transfer(b"");
    scene.trust_the_node();
    scene.devnet.stop();
    std::fs::remove_dir_all(scene.devnet.dir()).unwrap();
    scene.devnet.start_again();
    scene.wallets = scene.devnet.wallets();
    let paid = scene.transfer(b"").id();
    scene.verify(&format!("tx?id={paid}"));
    let blames_the_chain = |source: &str| {
        scene.browser.wait_for_text("#verdict", source);
        let verdict = scene.browser.wait_for_text("#verdict", "✗");
        assert!(verdict.contains("another chain than") && !verdict.contains("was changed"), "{verdict}");
    };
    blames_the_chain("Proof from this node");
    scene.browser.fill("#proof", &scene.save(&format!("/explorer/proofs/tx?id={paid}"), "payment.json"));
    blames_the_chain("payment.json");
    scene.browser.click(TRUST);
    scene.browser.wait_for_text("#verdict", "✓ Verified");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_phone_shows_the_verdict_without_scrolling() {
    let mut scene = Scene::single();
    let paid = scene.transfer(b"rent").id();
    scene.browser.look(PHONE);
    scene.trust_the_node();
    scene.verify(&format!("tx?id={paid}"));
    scene.browser.wait_for_text("#verdict", "✓ Verified");
    assert!(scene.browser.is_on_screen("#verdict"));
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_visitor_verifies_in_the_browser_and_from_a_file_of_their_own() {
    let mut scene = Scene::new();
    let paid = scene.transfer(b"rent");
    scene.open(&format!("/explorer/transactions/{}", paid.id()));
    scene.browser.click("main a[href^='/explorer/verify']");
    scene.browser.wait_for_text("#verdict", "Not verified yet");
    scene.browser.click(TRUST);
    let said = scene.browser.wait_for_text("#verdict", "✓ Verified");
    assert!(
        said.contains("as of block 1") && scene.browser.text("#facts").unwrap().contains("rent"),
        "{said}"
    );
    scene.browser.keep_screenshot("verified");
    assert!(scene.browser.complaints().is_empty());

    // Verify the same proof from files on the visitor's own disk.
    let page = scene.save("/explorer/verifier.html", "verifier.html");
    let proof = scene.save(&format!("/explorer/proofs/tx?id={}", paid.id()), "proof.json");
    let absent = scene.save(&format!("/explorer/proofs/account?address={}", "ee".repeat(32)), "absent.json");
    let forged = scene.devnet.beside("forged.json").display().to_string();
    std::fs::write(&forged, std::fs::read_to_string(&proof).unwrap().replace("72656e74", "72656e75"))
        .unwrap();
    scene.browser.open(&format!("file://{page}"));
    scene.browser.fill("#genesis", &scene.devnet.dir().join("genesis.json").display().to_string());
    scene.browser.wait_for_text("#pinned", &scene.devnet.manifest().chain_id.to_string());
    for (file, verdict) in [
        (&proof, "✓ Verified"),
        (&forged, "✗ Verification failed"),
        (&absent, "the requested item does not exist"),
    ] {
        scene.browser.fill("#proof", file);
        scene.browser.wait_for_text("#verdict", verdict);
    }
    assert!(scene.browser.complaints().is_empty());
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_visitor_verifies_a_statement_and_sees_what_is_not_proven() {
    let mut scene = Scene::new();
    scene.transfer(NAUGHTY);
    scene.transfer(b"rent\nMay");
    let browser = &scene.browser;
    let payee = scene.wallets[1].address();
    scene.open(&format!("/explorer/accounts/{payee}/statement"));
    let name = format!("statement-{:.16}-UNIT", payee.bech32m());
    let proof = browser.download("a[href^='/explorer/proofs/']", &format!("{name}-proof.json"));
    let plain = browser.download("a[href*='/statement.json']", &format!("{name}.json"));
    browser.click("main a[href^='/explorer/verify']");
    browser.wait_for_text("#verdict", "Not verified yet");
    browser.click(TRUST);
    assert_says(&browser.wait_for_text("#verdict", "✓ Verified"), &["Not proven", "provisional"]);
    let shown = browser.text("#statement").unwrap();
    assert_says(&shown, &[&payee.bech32m(), "Opening balance", "<script>", "rent\\nMay", "Closing balance"]);
    assert_says(&shown, &[&payee.bech32m(), "closing balance as of block 2 (20"]);
    for look in [PHONE, WIDE] {
        browser.look(look);
        browser.keep_screenshot(&format!("verified-statement-{}", look.name));
        scene.check("verified-statement", look);
    }

    let mut saved: Value = serde_json::from_str(&std::fs::read_to_string(proof).unwrap()).unwrap();
    saved["result"]["movements"].as_array_mut().unwrap().pop().unwrap();
    let forged = scene.devnet.beside("forged.json").display().to_string();
    std::fs::write(&forged, saved.to_string()).unwrap();
    browser.fill("#proof", &forged);
    browser.wait_for_text("#verdict", "✗ Verification failed");
    assert_eq!(browser.text("#statement").unwrap_or_default(), "");
    browser.fill("#proof", &plain);
    browser.wait_for_text("#verdict", "this statement has no proofs");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn the_browser_keeps_what_it_has_learnt_and_holds_to_a_pin() {
    let scene = Scene::new();
    let browser = &scene.browser;
    scene.open("/explorer/validators");
    let Theft { genesis, old, new, forged, pin } = &Theft::on(&scene.devnet);
    browser.wait_for_text("#epochs", "validator-1 left");
    browser.wait_for_text("#epoch", pin);
    let look = |name: &str| {
        for look in [PHONE, WIDE] {
            browser.look(look);
            browser.keep_screenshot(&format!("{name}-{}", look.name));
            scene.check(name, look);
        }
    };
    look("changed");
    // Each is a new visit.
    let verify = |file: &str, verdict: &str| {
        scene.open("/explorer/verify");
        browser.wait_for_text("#pinned", "Trusted chain id");
        browser.fill("#proof", file);
        browser.wait_for_text("#verdict", verdict);
    };
    scene.open("/explorer/verify");
    browser.fill("#genesis", genesis);
    browser.wait_for_text("#pinned", "Trusted chain id");
    verify(forged, "✓ Verified");
    verify(new, "✓ Verified");
    verify(old, "signed in epoch 0, which has ended");
    verify(forged, "✗ Rejected because of a fork");
    browser.wait_for_text("#known", pin);
    look("fork");
    let evidence = browser.download("#verdict a", "quorate-fork.json");
    assert!(succeed(&["proof", "verify", &evidence, "--genesis", genesis]).contains("The evidence is valid"));
    browser.click("#forget");
    verify(&evidence, "✗ Evidence of a fork");
    verify(forged, "✓ Verified");

    for (typed, file, verdict) in [
        (&pin[..20], new, "not 64 hex digits"),
        (&format!("1:{}", "ab".repeat(32)), new, "does not match your trusted checkpoint"),
        (pin, forged, "before the trusted checkpoint in epoch 1"),
    ] {
        browser.run("document.getElementById('epoch').value = ''");
        browser.fill("#epoch", &format!("{typed}\n"));
        wait_until("the browser has saved the checkpoint", || {
            browser.run(&format!("return Object.values(localStorage).includes({typed:?})")) == true
        });
        verify(file, verdict);
    }
    verify(new, "✓ Verified");
    look("pinned");
}
