//! The explorer shows the consent, issuer's controls and holds of protocol version 4. Only the last test needs a browser.

use super::Scene;
use super::bond_register::{PREIMAGE, REASON_HTML, Register, step};
use crate::browser::{DARK, PHONE, WIDE};
use crate::program::{assert_says, succeed};
use crate::wallet::Wallet;
use quorate_rpc_client::types::operations::Operation;
use quorate_rpc_client::types::system_state::HOLDS_MAX;
use quorate_types::contracts::{ESCROW, REGISTRY};
use quorate_types::crypto::SecretKey;
use quorate_types::state::Roles;
use quorate_types::{AssetId, Height, Instruction, Word};

const LAST_DEADLINE: &str = "9999-12-31 23:59:59</span> or later";

#[test]
fn pages_show_consent_controls_and_holds() {
    let register = Register::start();
    system_contracts_are_named(&register);
    consent_does_not_follow_from_the_nonce(&register);
    a_forced_transfer_shows_its_reason(&register);
    a_hold_shows_each_stage(&register);
    holds_are_paged_at_one_height(&register);
    an_asset_shows_its_controls(&register);
    bad_requests_are_explained(&register);
}

/// Returns the path of the first link whose HTML starts with `start`, which ends inside or before the URL.
fn link(page: &str, start: &str) -> String {
    let (_, rest) = page[page.find(start).unwrap()..].split_once("/explorer").unwrap();
    rest.split('"').next().unwrap().replace("&amp;", "&")
}

/// Downloads the proof of a method to which a page links, and verifies it.
fn verify(register: &Register, page: &str, method: &str) {
    let file = register.devnet.beside("page.proof");
    std::fs::write(&file, register.shows(&link(page, &format!("/explorer/proofs/{method}?")), &[])).unwrap();
    let genesis = register.devnet.dir().join("genesis.json");
    succeed(&["proof", "verify", file.to_str().unwrap(), "--genesis", genesis.to_str().unwrap()]);
}

fn system_contracts_are_named(register: &Register) {
    let page = register.shows("/parameters", &["explicit_consent</code> is <strong>on"]);
    verify(register, &page, "registry_settings");
    for (address, name, function) in [(REGISTRY, "registry", "admit("), (ESCROW, "escrow", "createHold(")] {
        register.shows(
            &format!("/search?q={address}"),
            &[&format!("Contract · system {name}"), "the chain installed"],
        );
        register.shows(&format!("/contracts/{address}/source"), &[function]);
    }
    let logs =
        ["SettingChanged", "“explicit_consent”", "AssetControlled", "15 (approve, pause, force, mint)"];
    register.shows(&format!("/contracts/{REGISTRY}/logs"), &logs);
}

fn consent_does_not_follow_from_the_nonce(register: &Register) {
    let organisation = register.devnet.chain().genesis.validator_set().validators()[0].organisation;
    let mut wallet = Wallet::new(SecretKey::from_seed(&[68; 32]), register.devnet.manifest().chain_id);
    let account = wallet.address();
    let path = format!("/accounts/{account}");
    let warning = ["has not consented", "do not give that consent", "no consent"];
    register.commit(vec![Instruction::RegisterAccount {
        account,
        organisation: Some(organisation),
        roles: Roles::MEMBER,
    }]);
    register.shows(&path, &warning);
    register.send(&mut wallet, vec![Instruction::RequireHeightBelow { height: Height(u64::MAX) }]);
    verify(register, &register.shows(&path, &warning), "membership");

    let consented = register.send(&mut wallet, vec![step(&Operation::Consent { organisation })]).id;
    assert!(!register.shows(&path, &["consent given"]).contains("has not consented"));
    let parts = ["<strong>consent<", "<strong>Consented<", &format!("/organisations/{organisation}")];
    register.shows(&format!("/transactions/{consented}"), &parts);
}

fn a_forced_transfer_shows_its_reason(register: &Register) {
    let Register { investor, asset, .. } = register;
    let forced = register.commit(vec![register.force(None, 250)]);
    let page = register.shows(&forced, &["<strong>forcedTransfer<", "<strong>ForcedTransferReason<"]);
    assert!(!page.contains("standard signature"), "{page}");
    for path in [
        forced,
        link(&page, "/explorer/blocks/"),
        "/search?q=order+7".to_owned(),
        "/transactions?action=forced_transfer".to_owned(),
        format!("/assets/{asset}"),
        format!("/accounts/{investor}"),
        format!("/accounts/{investor}/statement?asset={asset}"),
    ] {
        register.shows(&path, &["Forced transfer</span> <strong>2.50", REASON_HTML]);
    }
}

fn a_hold_shows_each_stage(register: &Register) {
    let Register { issuer, investor, asset, .. } = register;
    let (hold, create) = register.hold(0);
    let path = format!("/holds/{hold}");
    let beneficiary = format!("beneficiary <a href=\"/explorer/accounts/{investor}\"");
    let created = register.commit(vec![create]);
    let page =
        register.shows(&created, &["<strong>HoldCreated<", &u64::MAX.to_string(), "which is expected"]);
    assert!(!page.contains("older than protocol version 4"), "{page}");
    for list in [
        created,
        format!("/accounts/{investor}?asset={asset}"),
        format!("/accounts/{issuer}/statement?asset={asset}"),
    ] {
        register.shows(&list, &["Hold created", &path, &beneficiary, LAST_DEADLINE]);
    }
    for text in [hold.to_string(), hex::encode(hold.0).to_uppercase()] {
        register.shows(&format!("/search?q={text}"), &["<h1>Hold<", ">open<", LAST_DEADLINE]);
    }

    let guess = step(&Operation::ClaimHold { hold, preimage: Word::ZERO });
    let failed = register.send(&mut register.devnet.wallets()[1], vec![guess]).id;
    let error = "Reason: <span class=\"decoded\"><strong>WrongPreimage</strong>()</span>, which means that the preimage";
    register.shows(&format!("/transactions/{failed}"), &[error]);

    register.commit(vec![
        register.force(Some(hold), 100),
        step(&Operation::ClaimHold { hold, preimage: PREIMAGE }),
    ]);
    let parts =
        ["claimed, not paid", "have taken <strong>1.00", "<strong>8.00", &PREIMAGE.to_string(), REASON_HTML];
    verify(register, &register.shows(&path, &parts), "hold");
    register.commit(vec![step(&Operation::PayHold { hold })]);
    register.shows(&path, &["claimed and paid", "has paid the beneficiary"]);
    let payer = format!("payer <a href=\"/explorer/accounts/{issuer}\"");
    register.shows(
        &format!("/accounts/{investor}/statement?asset={asset}"),
        &["Hold paid", &payer, "system escrow"],
    );
    register.shows(&format!("/accounts/{investor}/holds"), &["No open holds"]);
}

fn holds_are_paged_at_one_height(register: &Register) {
    let (ids, steps): (Vec<_>, Vec<_>) =
        (1..=u128::from(HOLDS_MAX) + 1).map(|salt| register.hold(salt)).unzip();
    for batch in steps.chunks(17) {
        register.commit(batch.to_vec());
    }
    let account = format!("/accounts/{}", register.investor);
    register.shows(&account, &["Holds 1 to 5 of 51", "13 more actions"]);
    let first = register.shows(&format!("{account}/holds"), &["Holds 1 to 50 of 51"]);
    // This moves the last hold to the first page.
    register.commit(vec![register.force(Some(ids[0]), 900)]);
    register.shows(&format!("/holds/{}", ids[0]), &["emptied by force"]);
    let second = register.shows(&link(&first, "rel=\"next\""), &["Holds 51 to 51 of 51", "First page"]);
    assert!(!second.contains("rel=\"next\""), "{second}");
    for id in ids.iter().map(Word::to_string) {
        assert_ne!(first.contains(&id), second.contains(&id), "{id}");
    }
    verify(register, &second, "holds");
}

fn an_asset_shows_its_controls(register: &Register) {
    let Register { issuer, asset, .. } = *register;
    let path = format!("/assets/{asset}");
    let page = register
        .shows(&path, &["First issuer", "<strong>force<", "pause, mint", "123.45", "has not accepted"]);
    assert!(
        !["<strong>freeze<", "is paused", "is suspended"].iter().any(|part| page.contains(part)),
        "{page}"
    );
    verify(register, &page, "asset_controls");
    register.commit(vec![
        step(&Operation::PauseAsset { asset, paused: true }),
        Instruction::SetAccountRoles { account: issuer, roles: Roles::ADMIN | Roles::MEMBER },
    ]);
    register.shows(&path, &["is paused", "is suspended"]);
    assert!(!register.shows(&format!("/assets/{}", AssetId::NATIVE), &[]).contains("Issuer's controls"));
}

fn bad_requests_are_explained(register: &Register) {
    let holds = format!("/accounts/{}/holds", register.investor);
    for (path, expected, words) in [
        (format!("/holds/{PREIMAGE}"), 404, "no such hold"),
        ("/holds/%3Cscript%3E".to_owned(), 400, "id: "),
        (format!("{holds}?offset=-1"), 400, "offset: "),
        (format!("{holds}?offset={}", u64::MAX), 200, "No open holds"),
        ("/transactions?action=%3Cscript%3E".to_owned(), 400, "unknown action"),
    ] {
        let (status, page) = register.get(&path);
        assert!(status == expected && page.contains(words), "{path}: {status} {page}");
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_visitor_reads_and_verifies_a_hold_and_a_forced_transfer() {
    let register = Register::start();
    let (hold, create) = register.hold(0);
    register.commit(vec![create]);
    let forced = register.commit(vec![register.force(None, 250), register.force(Some(hold), 100)]);
    let Register { devnet, issuer, investor, asset, .. } = register;
    let scene = Scene::on(devnet);
    let browser = &scene.browser;
    let check = |name: &str| {
        for look in [PHONE, DARK, WIDE] {
            browser.look(look);
            browser.keep_screenshot(&format!("{name}-{}", look.name));
            scene.check(name, look);
        }
    };
    let statement = format!("/accounts/{issuer}/statement?asset={asset}");
    for (name, path) in [
        ("controlled-asset", format!("/assets/{asset}")),
        ("forced-transfer", forced),
        ("account-with-holds", format!("/accounts/{investor}")),
        ("statement-with-actions", statement.clone()),
        ("hold", format!("/holds/{hold}")),
    ] {
        scene.open(&format!("/explorer{path}"));
        check(name);
    }
    browser.click("main a[href^='/explorer/verify']");
    browser.wait_for_text("#verdict", "Not verified yet");
    browser.click("#trust");
    browser.wait_for_text("#verdict", "✓ Verified");
    assert_says(&browser.text("#facts").unwrap(), &[&hold.to_string(), &investor.bech32m(), "open"]);

    scene.open(&format!("/explorer{statement}"));
    browser.click("main a[href^='/explorer/verify']");
    browser.wait_for_text("#verdict", "✓ Verified");
    let beneficiary = format!("beneficiary {:.13}", investor.bech32m());
    assert_says(
        &browser.text("#statement").unwrap(),
        &["forced transfer", r"</script>\n\u{202e}", &beneficiary],
    );
    check("verified-actions");
}
