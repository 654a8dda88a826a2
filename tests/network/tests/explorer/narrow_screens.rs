//! Every kind of page fits a phone, with the longest values that the chain allows.

use super::Scene;
use super::bond_register::Register;
use crate::browser::{Browser, PHONE, SMALL_PHONE};
use crate::chain::{Chain, client};
use crate::command_checks::command_line;
use crate::devnet::Devnet;
use crate::files::{Shared, name};
use crate::nodes::Node;
use crate::program::{program, succeed};
use quorate_genesis::Genesis;
use quorate_rpc_client::types::folder::InodeNumber;
use quorate_rpc_client::types::submit::BroadcastTxSync;
use quorate_types::codec::{Bytes, Text};
use quorate_types::state::{AssetRules, Roles, asset_id};
use quorate_types::{Amount, Instruction, OrganisationId};
use std::collections::BTreeSet;

/// Returns what sticks out of the open page or overlaps in it.
pub(super) fn flaws(browser: &Browser) -> Vec<String> {
    serde_json::from_value(
        browser.run(concat!(include_str!("../../../browser/layout_flaws.js"), "return layoutFlaws()")),
    )
    .unwrap()
}

/// Returns a text of the widest letter, which has no place for a line break.
fn wide(length: usize) -> String {
    "W".repeat(length)
}

/// The routes that no visited page has matched, and the flaws of the visited ones.
struct Tour {
    routes: BTreeSet<&'static str>,
    flaws: Vec<String>,
}

impl Tour {
    fn new() -> Self {
        let source = include_str!("../../../../rpc/explorer/src/routes.rs");
        let mut routes: BTreeSet<_> =
            source.split(".route(\"").skip(1).filter_map(|rest| rest.split('"').next()).collect();
        assert!(routes.len() > 40, "{routes:?}");
        // These are downloads, or another address of the same page.
        for route in ["/verifier.html", "/folders/{address}/download", "/data/{namespace}/"] {
            assert!(routes.remove(route), "{route}");
        }
        Self { routes, flaws: Vec::new() }
    }

    /// Checks a page with its folds closed and open, once it contains `text`.
    fn visit(&mut self, browser: &Browser, root: &str, path: &str, text: &str) {
        browser.open(&format!("{root}/explorer{path}"));
        browser.wait_for_text("main", text);
        let parts = |path: &str| {
            path.split('?')
                .next()
                .unwrap()
                .trim_matches('/')
                .split('/')
                .map(str::to_owned)
                .collect::<Vec<_>>()
        };
        let fits = |(pattern, part): (&String, &String)| pattern.starts_with('{') || pattern == part;
        let visited = parts(path);
        self.routes.retain(|route| {
            parts(route).len() != visited.len() || !parts(route).iter().zip(&visited).all(fits)
        });
        for _ in 0..2 {
            for look in [SMALL_PHONE, PHONE] {
                browser.look(look);
                self.flaws
                    .extend(flaws(browser).iter().map(|flaw| format!("{path:.60}, {}: {flaw}", look.name)));
            }
            browser.run("for (const fold of document.querySelectorAll('details')) fold.open = true");
        }
    }

    /// Visits pages that must not be error pages.
    fn visit_all(&mut self, scene: &Scene, paths: &str) {
        for path in paths.split_whitespace() {
            ureq::get(format!("{}/explorer{path}", scene.root))
                .call()
                .unwrap_or_else(|error| panic!("{path}: {error}"));
            self.visit(&scene.browser, &scene.root, path, "");
        }
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn no_kind_of_page_scrolls_sideways_or_overlaps() {
    let mut tour = Tour::new();
    let mut scene = Scene::on(Devnet::start_with(program(), 4, "--private"));
    scene.wallets[0].ask_nonce(&scene.devnet.node(0));
    errors(&mut tour, &scene);
    assert_eq!(tour.flaws, [""; 0]);
    payments(&mut tour, &mut scene);
    contracts(&mut tour, &mut scene);
    records_and_files(&mut tour, &scene);
    drop(scene);
    holds_and_a_previous_chain(&mut tour);
    assert_eq!(tour.flaws, [""; 0], "{:#?}", tour.flaws);
    assert!(tour.routes.is_empty(), "not visited: {:?}", tour.routes);
}

fn payments(tour: &mut Tour, scene: &mut Scene) {
    let [payer, payee] = [0, 1].map(|index| scene.wallets[index].address());
    let organisation = OrganisationId(scene.wallets[1].key.public().0);
    let symbol = Text::new(wide(16)).unwrap();
    let asset = asset_id(payer, &symbol);
    let key = Bytes::new(wide(128).into_bytes()).unwrap();
    let rules = AssetRules { mint: true, burn: true, freeze: true };
    let most = Amount(u128::MAX);
    let setup = scene.commit(vec![
        Instruction::RegisterOrganisation { organisation, name: Text::new(wide(64)).unwrap() },
        Instruction::RegisterAccount {
            account: quorate_types::AccountId([9; 32]),
            organisation: Some(organisation),
            roles: Roles::MEMBER,
        },
        Instruction::CreateAsset { symbol, decimals: 0, rules, supply_max: Some(most), supply: most },
        Instruction::PutData {
            namespace: payer,
            key: key.clone(),
            value: Bytes::new(wide(16_384).into_bytes()).unwrap(),
        },
    ]);
    let amount = Amount(u128::MAX / 3 * 2);
    let memo = Bytes::new(wide(256).into_bytes()).unwrap();
    let member = quorate_types::AccountId([9; 32]);
    let pay = Instruction::Transfer { to: member, asset, amount, memo };
    let failed = scene.commit(vec![pay.clone(), pay]).id();
    let paid = scene.command(&format!(
        "tx transfer --json --yes --key @net/accounts/demo-1.json --to {} --asset {asset} --amount {amount}units --memo {} --idempotency-key {}",
        member.bech32m(),
        wide(256),
        wide(116)
    ));
    let paid: serde_json::Value = serde_json::from_str(&paid).unwrap();
    let paid = paid["id"].as_str().unwrap();
    std::fs::write(scene.devnet.beside("change.json"), r#"{"timeout_base_ms": 61000}"#).unwrap();
    scene.command("validator approve --yes --home @net/validator-0 --parameters @change.json --key @net/accounts/demo-1.json");
    scene.wallets[0].ask_nonce(&scene.devnet.node(0));
    scene.wallets[1].nonce.0 = 50;
    let pending = scene.wallets[1].transfer(payer, u128::MAX);
    scene.devnet.node(0).ask(&BroadcastTxSync { tx: hex::encode(pending.bytes()) }).unwrap();

    let setup = setup.id();
    let pending = pending.id();
    let key = hex::encode(&*key);
    let paths = format!(
        "?page=1 /blocks /blocks/latest /blocks/1 /transactions /transactions/{setup} /transactions/{failed} /transactions/{paid}
         /transactions/{pending} /accounts /accounts/{payer} /accounts/{payee} /accounts/{member}?asset={asset}
         /accounts/{payer}/statement?asset={asset} /accounts/{member}/statement?asset={asset} /accounts/{payer}/data
         /data/{payer}/{key} /organisations /organisations/{organisation} /assets /assets/{asset} /assets/{asset}/holders
         /validators /epochs /consensus /mempool /network /recovery /proposals /parameters /api /send /verify /search?q=WWW
         /search?q={}",
        wide(116)
    );
    tour.visit_all(scene, &paths);
    scene.open("/explorer/verify");
    scene.browser.fill("#genesis", scene.devnet.dir().join("genesis.json").to_str().unwrap());
    scene.browser.wait_for_text("#pinned", "Trusted chain id");
    for query in [
        format!("tx?id={paid}"),
        format!("tx?id={setup}"),
        "block?height=1".to_owned(),
        format!("account?address={member}"),
        format!("statement?address={member}%26asset={asset}"),
    ] {
        tour.visit(
            &scene.browser,
            &scene.root,
            &format!("/verify?proof=/explorer/proofs/{query}"),
            "Verified",
        );
    }
}

fn contracts(tour: &mut Tour, scene: &mut Scene) {
    let (token, holder) = scene.deploy_token();
    let vault = scene.deposit();
    let paths = format!(
        "/contracts/{vault} /contracts/{vault}/logs /contracts/{vault}/source /contracts/{holder} /contracts/{token}/transfers
         /contracts/{token}/holders /accounts/{}/tokens /blocks/latest",
        holder.account()
    );
    tour.visit_all(scene, &paths);
    follow(tour, scene, &format!("/contracts/{vault}"), ".transactions a");
}

/// Visits the target of a link on the page at `path`, and returns that target's path.
fn follow(tour: &mut Tour, scene: &Scene, path: &str, css: &str) -> String {
    scene.open(&format!("/explorer{path}"));
    let link = scene.browser.run(&format!("return document.querySelector({css:?}).getAttribute('href')"));
    let target = link.as_str().unwrap().trim_start_matches("/explorer");
    tour.visit_all(scene, target);
    target.to_owned()
}

fn records_and_files(tour: &mut Tour, scene: &Scene) {
    let token = std::fs::read_to_string(scene.devnet.dir().join("tokens/seller")).unwrap();
    scene.command(&format!(
        "private put invoices total=1 --key @net/accounts/seller.json --vault-token {token}"
    ));
    tour.visit_all(scene, "/collections");
    let collection = follow(tour, scene, "/collections", "main a[href^='/explorer/collections/']");
    follow(tour, scene, &collection, "main a[href*='/records/']");

    let shared = Shared::on(&scene.devnet, "1");
    let relay = shared.relay(&[1]);
    let file = relay.create(InodeNumber::ROOT, &name(&wide(200)), 0o644).unwrap();
    file.write(None, b"signed").unwrap();
    file.sync().unwrap();
    let folder = format!("/folders/{}", shared.folder);
    tour.visit_all(scene, &folder);
    follow(tour, scene, &folder, "tbody a");
}

fn errors(tour: &mut Tour, scene: &Scene) {
    let long = wide(300);
    let account = scene.wallets[0].address();
    for path in [
        format!("/{long}"),
        format!("/search?q={long}"),
        format!("/blocks/{long}"),
        format!("/transactions/{}", "ee".repeat(32)),
        format!("/transactions?query={long}"),
        format!("/accounts/{account}?from={long}&memo={long}&at={long}"),
        format!("/accounts/{account}/statement?from={long}"),
        format!("/proofs/{long}"),
    ] {
        tour.visit(&scene.browser, &scene.root, &path, "");
    }
}

fn holds_and_a_previous_chain(tour: &mut Tour) {
    let register = Register::start();
    let (hold, create) = register.hold(0);
    register.commit(vec![create]);
    let forced = register.commit(vec![register.force(None, 250), register.force(Some(hold), 100)]);
    let Register { devnet, issuer, investor, asset, .. } = register;
    let mut scene = Scene::on(devnet);
    let paths = format!(
        "/assets/{asset} {forced} /holds/{hold} /accounts/{investor} /accounts/{investor}/holds /accounts/{issuer}/statement?asset={asset}"
    );
    tour.visit_all(&scene, &paths);

    scene.devnet.stop();
    let rpc = scene.devnet.base_port;
    let p2p = scene.devnet.base_port + 1;
    for line in [
        "validator seal --home @net/validator-0 --out @old.seal".to_owned(),
        format!("keys new --home @new --name {} --address 127.0.0.1:{p2p}", wide(64)),
        format!(
            "genesis succeed @new/card.json @old.seal --old @net/validator-0 --out @new/genesis.json --name {}",
            wide(64)
        ),
    ] {
        succeed(&command_line(&scene.devnet, &line));
    }
    let home = scene.devnet.beside("new");
    let config = format!("rpc_listen = \"127.0.0.1:{rpc}\"\np2p_listen = \"127.0.0.1:{p2p}\"\n");
    std::fs::write(home.join("config.toml"), config).unwrap();
    let _node = Node::start(&home);
    Chain { genesis: Genesis::load(&home.join("genesis.json")).unwrap(), nodes: vec![client(rpc)] }
        .wait_until_voting();
    tour.visit_all(
        &scene,
        &format!("?page=1 /validators /consensus /recovery /before /before/blocks/1 /before{forced}"),
    );
}
