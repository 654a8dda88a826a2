//! Tests the explorer with a real browser on a real network. `tests/run browser` provides the prerequisites.

mod bond_register;
mod contract_proofs;
mod disclosures;
mod finding;
mod live;
mod narrow_screens;
mod verify;
mod version4;
mod wire;

use crate::browser::{Browser, DARK, Look, PHONE, WIDE};
use crate::command_checks::command_line;
use crate::devnet::Devnet;
use crate::files::{Shared, name};
use crate::program::{assert_says, succeed};
use crate::wallet::Wallet;
use quorate_files::dav;
use quorate_rpc_client::types::contract_calls::{contract_address, deployment};
use quorate_rpc_client::types::folder::InodeNumber;
use quorate_rpc_client::types::submit::BroadcastTxCommit;
use quorate_types::codec::{Bytes, Text};
use quorate_types::instruction::Instruction;
use quorate_types::state::{AssetRules, asset_id};
use quorate_types::{Address, Amount, AssetId, Transaction, TransactionBody, Word};
use serde_json::Value;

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
        Self::on(Devnet::start(4))
    }

    fn single() -> Self {
        Self::on(Devnet::start(1))
    }

    fn on(devnet: Devnet) -> Self {
        let root = format!("http://127.0.0.1:{}", devnet.base_port);
        Self { browser: Browser::start(), wallets: devnet.wallets(), devnet, root }
    }

    fn open(&self, path: &str) {
        self.browser.open(&format!("{}{path}", self.root));
    }

    /// Runs a command against the first validator, and returns its output. `@` starts the name of a file beside the devnet.
    fn command(&self, line: &str) -> String {
        succeed(&command_line(&self.devnet, &format!("{line} --rpc {}", self.root)))
    }

    /// Saves a response of the node in a file, and returns its path.
    fn save(&self, path: &str, name: &str) -> String {
        let mut body = ureq::get(format!("{}{path}", self.root)).call().unwrap().into_body();
        let file = self.devnet.beside(name);
        std::fs::write(&file, body.read_to_string().unwrap()).unwrap();
        file.display().to_string()
    }

    /// Creates an asset of the first demo account with two decimals and a supply of 100.00.
    fn create_asset(&mut self, symbol: &str) -> AssetId {
        let symbol = Text::new(symbol).unwrap();
        let asset = asset_id(self.wallets[0].address(), &symbol);
        let supply = Amount(10_000);
        let rules = AssetRules::default();
        self.commit(vec![Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max: None, supply }]);
        asset
    }

    /// Commits a payment of 20.00 that fails, because the transaction then pays more than there is.
    fn failed_payment(&mut self, asset: AssetId) -> Transaction {
        let to = self.wallets[1].address();
        let memo = Bytes::new(b"rent".to_vec()).unwrap();
        let pay = |amount| Instruction::Transfer { to, asset, amount: Amount(amount), memo: memo.clone() };
        self.commit(vec![pay(2_000), pay(9_000)])
    }

    /// Deploys a contract with the first demo account.
    fn deploy(&mut self, code: &[u8]) -> Address {
        self.commit(vec![deployment(code, Word::ZERO, Amount(0), 1_500_000).unwrap()]);
        contract_address(code, Word::ZERO)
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
        let to = self.wallets[1].address();
        let memo = Bytes::new(memo.to_vec()).unwrap();
        self.commit(vec![Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(5), memo }])
    }

    /// Returns the name and path of one example of each kind of explorer page.
    fn pages(&mut self) -> Vec<(&'static str, String)> {
        let alice = self.wallets[0].address();
        let symbol = Text::new("EUR").unwrap();
        let asset = asset_id(alice, &symbol);
        let supply = Amount(1_000);
        let rules = AssetRules::default();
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
        assert_eq!(narrow_screens::flaws(&self.browser), [""; 0], "{name}, {}", look.name);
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
    let browser = &scene.browser;
    let account = scene.wallets[1].address();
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
    let browser = &scene.browser;
    let shared = Shared::on(&scene.devnet, "1");
    let relay = shared.relay(&[1]);
    let runtime = tokio::runtime::Runtime::new().unwrap();
    relay.make_directory(InodeNumber::ROOT, &name("minutes"), 0o755).unwrap();
    let bind = dav::bind(relay, ([127, 0, 0, 1], 0).into(), Some("secret"), std::future::pending());
    let (address, serve) = runtime.block_on(bind).unwrap();
    runtime.spawn(serve);
    let own = scene.devnet.beside(NAME);
    let bytes = "signed and sealed\n".repeat(5_000);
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
    browser.click("#trust");
    browser.wait_for_text("#verdict", "✓ Verified");
    let proven = browser.text("#facts").unwrap();
    assert_says(&proven, &[&scene.wallets[1].address().bech32m(), &blake3::hash(bytes.as_bytes()).to_hex()]);
    browser.keep_screenshot("evidence");
}
