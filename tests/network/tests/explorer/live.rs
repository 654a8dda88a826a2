//! Pages follow the chain, and claim nothing that they no longer know.

use super::wire::{Fault, Wire};
use super::{NAUGHTY, Scene};
use crate::browser::PHONE;
use crate::devnet::Devnet;
use crate::program::{assert_says, program, wait_until};
use quorate_rpc_client::types::status::PendingNonce;
use quorate_rpc_client::types::submit::BroadcastTxSync;
use quorate_types::{Height, Nonce};
use rustix::process::Signal;
use std::time::Instant;

impl Scene {
    /// Stops two of the four validators, and waits until the first one knows.
    fn halt(&self) {
        self.signal_two(Signal::STOP);
        wait_until("the chain halts", || self.devnet.node(0).health().unwrap().present == 2);
    }

    fn signal_two(&self, signal: Signal) {
        self.devnet.signal(2, signal);
        self.devnet.signal(3, signal);
    }

    /// Returns the number of transactions of the first demo account that are committed or pending.
    fn payments(&self) -> u64 {
        let call = PendingNonce { address: self.wallets[0].address() };
        self.devnet.node(0).ask(&call).unwrap().pending_nonce.0
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn no_live_page_keeps_a_claim_when_its_connection_breaks() {
    let mut scene = Scene::single();
    // The gap before its nonce keeps this transaction pending.
    scene.wallets[0].nonce = Nonce(1);
    let payee = scene.wallets[1].address();
    let pending = scene.wallets[0].transfer(payee, 1);
    scene.devnet.node(0).ask(&BroadcastTxSync { tx: hex::encode(pending.bytes()) }).unwrap();
    let browser = &scene.browser;
    let wire = Wire::to(&scene.devnet);
    let claims = [
        ("", "Healthy"),
        ("/validators", "voting"),
        ("/consensus", "1 of 1"),
        ("/mempool", "1 pending transaction"),
        ("/network", "connected to"),
        ("/recovery", "stays safe"),
        (&format!("/transactions/{}", pending.id()), "Pending"),
    ];
    // A browser has six connections to each name of a host.
    let root = |number: usize| {
        if number < 4 { wire.root.clone() } else { wire.root.replace("127.0.0.1", "localhost") }
    };
    let open = |number: usize| browser.open_window(&format!("{}/explorer{}", root(number), claims[number].0));
    let windows: Vec<_> = (0..claims.len()).map(open).collect();
    let all_pages = |way: &str, are_shown: bool| {
        for (window, (path, claim)) in windows.iter().zip(claims) {
            browser.switch_to(window);
            wait_until(&format!("{way}: {claim:?} on {path:?} is shown: {are_shown}"), || {
                let text = browser.text("main").unwrap_or_default();
                let is_withdrawn = text.contains('✗') && !text.contains('✓') && !text.contains(claim);
                if are_shown { text.contains(claim) && !text.contains('✗') } else { is_withdrawn }
            });
        }
    };
    all_pages("at first", true);
    scene.devnet.signal(0, Signal::STOP);
    all_pages("stopped", false);
    browser.keep_screenshot("withdrawn");
    scene.devnet.signal(0, Signal::CONT);
    all_pages("continued", true);
    for fault in [Fault::Silent, Fault::BadGateway] {
        wire.set(fault);
        all_pages(&format!("{fault:?}"), false);
        wire.set(Fault::None);
        all_pages("repaired", true);
    }
    // A paused page must notice too.
    browser.switch_to(&windows[0]);
    browser.click(".pause");
    scene.devnet.kill(0);
    all_pages("killed", false);
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn every_page_shows_a_halt_and_one_answer_about_voting() {
    let mut scene = Scene::new();
    let pages = scene.pages();
    let payee = scene.wallets[1].address();
    let waiting = scene.wallets[0].transfer(payee, 1);
    scene.halt();
    scene.devnet.node(0).ask(&BroadcastTxSync { tx: hex::encode(waiting.bytes()) }).unwrap();
    wait_until("the node leaves its view", || !scene.devnet.node(0).status().unwrap().voting);
    let is_voting = |path: &str, css: &str| {
        scene.open(path);
        !scene.browser.wait_for_text(css, "voting").contains("not voting")
    };
    let consensus = is_voting("/explorer/consensus", "#view .facts > :last-child");
    assert_eq!(consensus, is_voting("/explorer/validators", "#seats tbody tr"));
    for (name, path) in pages {
        scene.open(&path);
        assert!(scene.browser.text("main").unwrap().contains("No quorum"), "{name}");
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_payment_during_a_halt_is_pending_and_is_made_once() {
    let scene = Scene::new();
    scene.halt();
    for payments in [1, 2] {
        scene.open("/explorer/send");
        scene.browser.click("main form button");
        scene.browser.wait_for_text("main", "Pending");
        scene.browser.reload();
        scene.browser.wait_for_text("main", "Pending");
        assert_eq!(scene.payments(), payments);
    }
    scene.signal_two(Signal::CONT);
    scene.browser.wait_for_text("main", "✓ Success");
    assert_eq!(scene.payments(), 2);
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_double_click_over_a_slow_link_pays_once() {
    let scene = Scene::single();
    let wire = Wire::to(&scene.devnet);
    scene.browser.open(&format!("{}/explorer/send", wire.root));
    let first = scene.browser.run("return document.querySelector('[name=form]')?.value");
    wire.set(Fault::Slow);
    scene.browser.run(
        "for (const ms of [0, 600]) setTimeout(() => document.querySelector('main form button').click(), ms)",
    );
    scene.browser.wait_for_text("main", "✓ Success");
    assert_eq!(scene.payments(), 1);

    // Going back to the form starts another payment.
    wire.set(Fault::None);
    scene.browser.run("history.back()");
    wait_until("the form is new", || {
        let form = scene.browser.run("return document.querySelector('[name=form]')?.value");
        form.is_string() && form != first
    });
    scene.browser.click("main form button");
    scene.browser.wait_for_text("main", "✓ Success");
    assert_eq!(scene.payments(), 2);
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn the_overview_starts_with_the_latest_transactions_however_old() {
    let mut scene = Scene::on(Devnet::start_with(program(), 1, "--max-idle-ms 200"));
    scene.transfer(b"first rent");
    let node = scene.devnet.chain();
    node.wait_for_height(Height(node.status(0).height.0 + 12));
    scene.open("/explorer");
    assert_says(&scene.browser.text("#transactions").unwrap(), &["first rent"]);
    scene.browser.look(PHONE);
    assert!(scene.browser.is_on_screen("#transactions tbody"));
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn an_update_keeps_the_selection_and_the_focus() {
    let mut scene = Scene::single();
    let first = scene.transfer(b"first rent").id().to_string();
    scene.open("/explorer");
    scene.browser.run(
        "document.querySelector('#transactions a').focus();
         getSelection().selectAllChildren(document.querySelector('#transactions .memo'))",
    );
    // The second round pushes the row out of the list.
    for (payments, memo) in [(1, "second"), (10, "third")] {
        (0..payments).for_each(|_| drop(scene.transfer(memo.as_bytes())));
        scene.transfer(format!("last of the {memo}").as_bytes());
        scene.browser.wait_for_text("#transactions", &format!("last of the {memo}"));
        assert_eq!(scene.browser.run("return getSelection().toString()"), "first rent");
        assert!(scene.browser.run("return document.activeElement.href").as_str().unwrap().ends_with(&first));
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_proposal_expires_in_the_future_and_has_the_warnings_of_the_command() {
    let scene = Scene::new();
    std::fs::write(scene.devnet.beside("change.json"), r#"{"timeout_base_ms": 61000}"#).unwrap();
    let printed = scene.command(
        "validator approve --json --yes --home @net/validator-0 --parameters @change.json --key @net/accounts/demo-1.json",
    );
    let printed: serde_json::Value = serde_json::from_str(&printed).unwrap();
    scene.open("/explorer/proposals");
    assert_says(
        &scene.browser.text("main").unwrap(),
        &["in 30 days", printed["warnings"][0].as_str().unwrap()],
    );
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
    scene.browser.wait_for_text("[role=status]", "not been confirmed");
    scene.devnet.start_again();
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
fn the_demo_form_remembers_a_bounded_number_of_small_orders() {
    let devnet = Devnet::start(1);
    let send = |form: &str| {
        let fields = [("form", form), ("from", "demo-1"), ("to", "demo-2"), ("amount", "1")];
        let sent =
            ureq::post(format!("http://127.0.0.1:{}/explorer/send", devnet.base_port)).send_form(fields);
        sent.map(|response| ureq::ResponseExt::get_uri(&response).to_string())
    };
    let first = send("first").unwrap();
    (1..64).for_each(|number| assert_ne!(send(&number.to_string()).unwrap(), first));
    assert_eq!(send("first").unwrap(), first);
    send("one more").unwrap();
    assert_ne!(send("first").unwrap(), first);
    for form in [String::new(), "x".repeat(1_025)] {
        assert!(matches!(send(&form), Err(ureq::Error::StatusCode(400))));
    }
}
