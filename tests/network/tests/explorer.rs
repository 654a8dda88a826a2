//! Tests the explorer with a real browser on a real network. `tests/run browser` provides the prerequisites.

mod bond_register;
mod contract_proofs;
mod disclosures;
mod version4;

use crate::browser::{Browser, DARK, Look, PHONE, WIDE};
use crate::devnet::Devnet;
use crate::files::{Shared, name};
use crate::light::Theft;
use crate::program::{assert_says, succeed, wait_for, wait_until};
use crate::wallet::Wallet;
use quorate_files::dav;
use quorate_rpc_client::types::folder::InodeNumber;
use quorate_rpc_client::types::submit::BroadcastTxCommit;
use quorate_types::codec::{Bytes, Text};
use quorate_types::instruction::Instruction;
use quorate_types::state::{AssetRules, asset_id};
use quorate_types::{Amount, AssetId, Transaction, TransactionBody};
use rustix::process::Signal;
use serde_json::Value;
use std::time::Instant;

const NAUGHTY: &[u8] = b"<script>document.title='taken'</script>";

/// A devnet with test data, and a browser that shows its explorer.
struct Scene {
    browser: Browser,
    devnet: Devnet,
    wallets: Vec<Wallet>,
    root: String,
}

impl Scene {
    fn new() -> Self {
        let devnet = Devnet::start(4);
        let root = format!("http://127.0.0.1:{}", devnet.base_port);
        Self { browser: Browser::start(), wallets: devnet.wallets(), devnet, root }
    }

    fn open(&self, path: &str) {
        self.browser.open(&format!("{}{path}", self.root));
    }

    fn commit(&mut self, steps: Vec<Instruction>) -> Transaction {
        let wallet = &mut self.wallets[0];
        let body = TransactionBody::new(wallet.chain, wallet.address(), wallet.nonce, steps).unwrap();
        let transaction = wallet.sign(body);
        wallet.nonce = wallet.nonce.next();
        let call = BroadcastTxCommit { tx: hex::encode(transaction.bytes()) };
        self.devnet.chain().nodes[0].ask(&call).unwrap();
        transaction
    }

    fn transfer(&mut self, memo: &[u8]) -> Transaction {
        let (to, memo) = (self.wallets[1].address(), Bytes::new(memo.to_vec()).unwrap());
        self.commit(vec![Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(5), memo }])
    }

    /// Returns the name and path of one example of each kind of explorer page.
    fn pages(&mut self) -> Vec<(&'static str, String)> {
        let (alice, symbol) = (self.wallets[0].address(), Text::new("EUR").unwrap());
        let asset = asset_id(alice, &symbol);
        let (supply, rules) = (Amount(1_000), AssetRules::default());
        let key = Bytes::new(NAUGHTY.to_vec()).unwrap();
        self.commit(vec![
            Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max: None, supply },
            Instruction::PutData { namespace: alice, key, value: Bytes::new(vec![1, 2, 3]).unwrap() },
        ]);
        let paid = self.transfer(NAUGHTY);
        let organisation = self.devnet.chain().genesis.validator_set().validators()[0].organisation;
        vec![
            ("overview", "/explorer".to_owned()),
            ("block", "/explorer/blocks/1".to_owned()),
            ("transactions", "/explorer/transactions".to_owned()),
            ("transaction", format!("/explorer/transactions/{}", paid.id())),
            ("account", format!("/explorer/accounts/{alice}")),
            ("organisation", format!("/explorer/organisations/{organisation}")),
            ("asset", format!("/explorer/assets/{asset}")),
            ("data", format!("/explorer/data/{alice}/{}", hex::encode(NAUGHTY))),
            ("blocks", "/explorer/blocks".to_owned()),
            ("filtered", "/explorer/transactions?memo=taken".to_owned()),
            ("accounts", "/explorer/accounts".to_owned()),
            ("statement", format!("/explorer/accounts/{alice}/statement")),
            ("tokens", format!("/explorer/accounts/{alice}/tokens")),
            ("data-list", format!("/explorer/accounts/{alice}/data")),
            ("assets", "/explorer/assets".to_owned()),
            ("holders", format!("/explorer/assets/{asset}/holders")),
            ("organisations", "/explorer/organisations".to_owned()),
            ("search", "/explorer/search?q=validator".to_owned()),
            ("validators", "/explorer/validators".to_owned()),
            ("epochs", "/explorer/epochs".to_owned()),
            ("consensus", "/explorer/consensus".to_owned()),
            ("mempool", "/explorer/mempool".to_owned()),
            ("network", "/explorer/network".to_owned()),
            ("proposals", "/explorer/proposals".to_owned()),
            ("recovery", "/explorer/recovery".to_owned()),
            ("parameters", "/explorer/parameters".to_owned()),
            ("verify", "/explorer/verify".to_owned()),
            ("send", "/explorer/send".to_owned()),
            ("api", "/explorer/api".to_owned()),
            ("not-found", "/explorer/blocks/999".to_owned()),
        ]
    }

    /// Checks that the current page has no browser errors, no serious accessibility findings and no content
    /// that overflows the window.
    fn check(&self, name: &str, look: Look) {
        let complaints = self.browser.complaints();
        let expected = |text: &String| name == "not-found" && text.contains("404");
        let complaints: Vec<_> = complaints.iter().filter(|text| !expected(text)).collect();
        assert!(complaints.is_empty(), "{name}, {}: {complaints:?}", look.name);
        let wide = self.browser.run("return document.documentElement.scrollWidth");
        assert!(wide.as_u64().unwrap() <= look.width.into(), "{name}, {}: {wide} px wide", look.name);
        assert_ne!(self.browser.run("return document.title"), "taken", "{name}");
        let findings = axe(&self.browser);
        assert!(findings.is_empty(), "{name}, {}: {findings:#?}", look.name);
    }
}

/// Runs the accessibility checker axe-core, and returns its serious findings with their locations.
fn axe(browser: &Browser) -> Vec<String> {
    let path = std::env::var_os("QUORATE_AXE").unwrap_or_else(|| panic!("QUORATE_AXE must name axe.min.js"));
    // Scripts that the driver runs are not bound by the page's policy.
    browser.run(&std::fs::read_to_string(path).unwrap());
    let found = browser.run_async(
        "const done = arguments[arguments.length - 1];
         axe.run(document, { resultTypes: ['violations'] }).then((found) => done(found.violations), (error) => done(String(error)));",
    );
    let serious = |one: &&Value| one["impact"] == "serious" || one["impact"] == "critical";
    let text = |one: &Value| format!("{}: {} {}", one["id"], one["help"], one["nodes"][0]["html"]);
    found.as_array().unwrap_or_else(|| panic!("axe: {found}")).iter().filter(serious).map(text).collect()
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn every_page_is_sound_on_every_screen() {
    let mut scene = Scene::new();
    let pages = scene.pages();
    for look in [WIDE, DARK, PHONE] {
        scene.browser.look(look);
        for (name, path) in &pages {
            scene.open(path);
            scene.browser.keep_screenshot(&format!("{name}-{}", look.name));
            scene.check(name, look);
        }
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_phone_shows_the_first_movement_and_opens_the_menu_without_scripts() {
    /// The height of a phone whose screen is 390 px wide.
    const SCREEN: f64 = 844.0;
    let mut scene = Scene::new();
    scene.transfer(b"rent");
    let (browser, account) = (&scene.browser, scene.wallets[1].address());
    browser.look(PHONE);
    for (tab, first) in [("", ".transactions tbody"), ("/statement", ".ledger tbody tr:nth-child(2)")] {
        scene.open(&format!("/explorer/accounts/{account}{tab}"));
        assert_says(&browser.text(first).unwrap(), &["rent"]);
        let bottom =
            browser.run(&format!("return document.querySelector('{first}').getBoundingClientRect().bottom"));
        assert!(bottom.as_f64().unwrap() <= SCREEN, "{tab}: {bottom}");
    }
    browser.run_scripts(false);
    scene.open("/explorer");
    assert_eq!(browser.text("header nav").unwrap(), "");
    browser.click(".menu summary");
    browser.click("header nav a[href='/explorer/blocks']");
    browser.wait_for_text("h1", "Blocks");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_browser_uploads_to_a_folder_downloads_from_it_and_verifies_the_evidence() {
    const NAME: &str = "deed #1 & <i>ü.txt";
    let scene = Scene::new();
    let (browser, shared) = (&scene.browser, Shared::on(&scene.devnet, "1"));
    let (relay, runtime) = (shared.relay(&[1]), tokio::runtime::Runtime::new().unwrap());
    relay.make_directory(InodeNumber::ROOT, &name("minutes"), 0o755).unwrap();
    let bind = dav::bind(relay, ([127, 0, 0, 1], 0).into(), Some("secret"), std::future::pending());
    let (address, serve) = runtime.block_on(bind).unwrap();
    runtime.spawn(serve);
    let (own, bytes) = (scene.devnet.beside(NAME), "signed and sealed\n".repeat(5_000));
    std::fs::write(&own, &bytes).unwrap();
    // The browser remembers the password. A page whose own URL contains one could not upload.
    browser.open(&format!("http://any:secret@{address}/"));
    browser.open(&format!("http://{address}/"));
    browser.fill("#files", own.to_str().unwrap());
    browser.wait_for_text("tbody", NAME);
    let downloaded = browser.download("a[download]", &NAME.replace(['<', '>'], "_"));
    assert!(std::fs::read_to_string(downloaded).unwrap() == bytes);

    let folder = format!("{}/explorer/folders/{}", scene.root, shared.folder);
    browser.open(&folder);
    browser.click("tbody a");
    browser.wait_for_text("h1", NAME);
    let file = browser.url();
    for look in [DARK, PHONE, WIDE] {
        browser.look(look);
        for (name, url) in [("relay", &format!("http://{address}/")), ("folder", &folder), ("file", &file)] {
            browser.open(url);
            browser.keep_screenshot(&format!("{name}-{}", look.name));
            scene.check(name, look);
        }
    }
    browser.click("main a[href^='/explorer/verify']");
    browser.wait_for_text("#verdict", "Not verified yet");
    browser.click("#verify button");
    browser.wait_for_text("#verdict", "✓ Verified");
    let proven = browser.text("#value").unwrap();
    assert_says(
        &proven,
        &[&scene.wallets[1].address().to_string(), &blake3::hash(bytes.as_bytes()).to_hex()],
    );
    browser.keep_screenshot("evidence");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn pages_are_live_and_can_be_read_without_scripts() {
    let mut scene = Scene::new();
    scene.open("/explorer");
    scene.browser.wait_for_text("#now .figure", "0");
    let first = scene.transfer(NAUGHTY);
    let shown = first.id().to_string();
    // The page updates without a reload.
    scene.browser.wait_for_text("#transactions", &shown[..8]);
    scene.browser.wait_for_text("#blocks time + .age", "ago");
    for _ in 0..30 {
        scene.transfer(b"");
    }
    scene.browser.wait_for_text("#now .figure", "31");
    scene.browser.run_scripts(false);
    scene.open("/explorer");
    assert!(scene.browser.text("#health").unwrap().contains("Healthy"));
    assert!(scene.browser.text("#now .figure").unwrap().contains("31"));
    scene.browser.fill("input[type=search]", &shown);
    scene.browser.click("form[role=search] button");
    wait_until("the search finds the transaction", || scene.browser.url().ends_with(&shown));
    assert!(scene.browser.text(".steps").unwrap().contains("<script>"));
    // The account's history has two pages.
    scene.open(&format!("/explorer/accounts/{}", scene.wallets[0].address()));
    scene.browser.click("a[rel=next]");
    wait_until("the older page comes", || scene.browser.url().contains("before="));
    let oldest = scene.browser.text("table.transactions tbody:last-child td").unwrap();
    assert!(oldest.contains(&shown[..8]), "{oldest}");
    scene.browser.run_scripts(true);
    assert!(scene.browser.complaints().is_empty());
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn the_overview_says_who_is_missing_and_recovers_by_itself() {
    let mut scene = Scene::new();
    scene.transfer(b"");
    scene.open("/explorer");
    scene.browser.wait_for_text("#health", "Healthy");
    let since = Instant::now();
    scene.devnet.signal(3, Signal::STOP);
    let said = scene.browser.wait_for_text("#health", "Degraded");
    println!("one stopped: said after {:.1} s: {said}", since.elapsed().as_secs_f64());
    assert!(said.contains("validator 3"), "{said}");
    scene.browser.keep_screenshot("one-stopped");
    let since = Instant::now();
    scene.devnet.signal(2, Signal::STOP);
    let said = scene.browser.wait_for_text("#health", "✗ No quorum");
    println!("two stopped: said after {:.1} s: {said}", since.elapsed().as_secs_f64());
    assert!(said.contains("validator 2") && said.contains("3 are needed"), "{said}");
    scene.browser.keep_screenshot("two-stopped");
    let since = Instant::now();
    scene.devnet.signal(2, Signal::CONT);
    scene.devnet.signal(3, Signal::CONT);
    scene.browser.wait_for_text("#health", "Healthy");
    println!("both back: said after {:.1} s", since.elapsed().as_secs_f64());
    // The node that serves the page stops and restarts.
    scene.devnet.stop();
    wait_for("the page says that its node is gone", || scene.browser.text("[role=status]"));
    scene.devnet.start_again();
    wait_until("the page has its node again", || scene.browser.text("[role=status]").is_none());
    scene.browser.wait_for_text("#health", "Healthy");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_demo_account_sends() {
    let scene = Scene::new();
    scene.open("/explorer/send");
    scene.browser.fill("#memo", "for lunch");
    scene.browser.click("main form button");
    let done = scene.browser.wait_for_text("main", "Success");
    assert!(done.contains("for lunch") && scene.browser.url().contains("/explorer/transactions/"), "{done}");
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_visitor_verifies_in_the_browser_and_from_a_file_of_their_own() {
    let mut scene = Scene::new();
    let paid = scene.transfer(b"rent");
    scene.open(&format!("/explorer/transactions/{}", paid.id()));
    scene.browser.click("main a[href^='/explorer/verify']");
    scene.browser.wait_for_text("#verdict", "Not verified yet");
    scene.browser.click("#verify button");
    let said = scene.browser.wait_for_text("#verdict", "✓ Verified");
    assert!(
        said.contains("as of block 1") && scene.browser.text("#value").unwrap().contains("72656e74"),
        "{said}"
    );
    scene.browser.keep_screenshot("verified");
    assert!(scene.browser.complaints().is_empty());

    // Verify the same proof from files on the visitor's own disk.
    let fetch = |path: &str, name: &str| {
        let mut body = ureq::get(format!("{}{path}", scene.root)).call().unwrap().into_body();
        let file = scene.devnet.beside(name);
        std::fs::write(&file, body.read_to_string().unwrap()).unwrap();
        file.display().to_string()
    };
    let page = fetch("/explorer/verifier.html", "verifier.html");
    let proof = fetch(&format!("/explorer/proofs/tx?id={}", paid.id()), "proof.json");
    let absent = fetch(&format!("/explorer/proofs/account?address={}", "ee".repeat(32)), "absent.json");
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
    let (browser, payee) = (&scene.browser, scene.wallets[1].address());
    scene.open(&format!("/explorer/accounts/{payee}/statement"));
    let name = format!("statement-{:.16}", payee.bech32m());
    let proof = browser.download("a[href^='/explorer/proofs/']", &format!("{name}-proof.json"));
    let plain = browser.download("a[href*='/statement.json']", &format!("{name}.json"));
    browser.click("main a[href^='/explorer/verify']");
    browser.wait_for_text("#verdict", "Not verified yet");
    browser.click("#verify button");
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
        verify(file, verdict);
    }
    verify(new, "✓ Verified");
    look("pinned");
}
