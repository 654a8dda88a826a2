//! The browser verifies the proofs of contracts that the command line saves.

use super::Scene;
use crate::browser::{PHONE, WIDE};
use crate::program::{assert_says, in_repository, succeed};
use quorate_rpc_client::types::contract_calls::{contract_address, deployment};
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{LinkKind, account_address, asset_address};
use quorate_types::state::{AssetRules, asset_id};
use quorate_types::{Address, Amount, Digest, Instruction, TransactionId, Word};
use serde_json::Value;

pub(super) const VAULT: &str = "tests/sdk/contracts/Vault.json";
/// The amount of the test's contract deposit, which is so large that JavaScript would round.
const DEPOSIT: u128 = (1 << 100) + 1;

pub(super) fn call(address: Address, signature: &str, words: &[Word]) -> Instruction {
    let mut input = Word::keccak(signature.as_bytes()).0[..4].to_vec();
    input.extend(words.iter().flat_map(|word| word.0));
    Instruction::CallContract { address, value: Amount(0), gas: 200_000, input: Bytes::new(input).unwrap() }
}

/// Returns the creation code of the vault contract with an owner.
pub(super) fn vault_code(holder: Address) -> Vec<u8> {
    let artifact: Value =
        serde_json::from_str(&std::fs::read_to_string(in_repository(VAULT)).unwrap()).unwrap();
    let mut code = hex::decode(artifact["bytecode"].as_str().unwrap()).unwrap();
    code.extend([Word::from(holder).0, Word::from(DEPOSIT).0].concat());
    code
}

struct Contracts {
    scene: Scene,
    holder: Address,
    vault: Address,
    token: Address,
    /// The transaction that has deposited in the test's vault contract and transferred 25 of the token's
    /// 1,000 units.
    calls: TransactionId,
}

impl Contracts {
    fn new() -> Self {
        let mut scene = Scene::single();
        let alice = scene.wallets[0].address();
        let symbol = Text::new("EUR").unwrap();
        let holder = account_address(alice);
        let asset = asset_id(alice, &symbol);
        let code = vault_code(holder);
        let vault = contract_address(&code, Word::ZERO);
        let token = asset_address(asset);
        let supply = Amount(1_000);
        let rules = AssetRules::default();
        let calls = scene.commit(vec![
            Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max: None, supply },
            Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) },
            deployment(&code, Word::ZERO, Amount(0), 1_500_000).unwrap(),
            call(vault, "deposit(uint256)", &[Word::from(DEPOSIT)]),
            call(token, "transfer(address,uint256)", &[Word::from(vault), Word::from(25)]),
        ]);
        scene.open("/explorer/verify");
        scene.browser.fill("#genesis", &scene.devnet.dir().join("genesis.json").display().to_string());
        scene.browser.wait_for_text("#pinned", "Trusted chain id");
        Self { scene, holder, vault, token, calls: calls.id() }
    }

    /// Saves a proof with `quorate contract`, loads it into the explorer page, and returns its text.
    fn select(&self, name: &str, command: &[&str]) -> String {
        let file = self.scene.devnet.beside(name).display().to_string();
        succeed(&[&["contract"], command, &["--rpc", &self.scene.root, "--out", &file]].concat());
        self.scene.browser.fill("#proof", &file);
        std::fs::read_to_string(file).unwrap()
    }

    /// Loads a falsified contract storage proof into the explorer page, and checks that the page gives
    /// `verdict` and shows no contract variable.
    fn select_forged(&self, name: &str, text: &str, verdict: &str) {
        let file = self.scene.devnet.beside(name);
        std::fs::write(&file, text).unwrap();
        self.scene.browser.fill("#proof", &file.display().to_string());
        self.scene.browser.wait_for_text("#verdict", verdict);
        assert!(!self.scene.browser.text("#contract").unwrap_or_default().contains("Variable"));
    }

    fn name_variable(&self, path: &str) {
        self.scene.browser.run("document.getElementById('variable').value = ''");
        self.scene.browser.fill("#variable", &format!("{path}{}", fantoccini::key::Key::Enter));
    }
}

#[test]
#[ignore = "needs Chromium and axe-core: tests/run browser"]
fn a_visitor_verifies_a_contracts_storage_code_and_logs() {
    let contracts = Contracts::new();
    let scene = &contracts.scene;
    let browser = &contracts.scene.browser;
    let vault = contracts.vault.to_string();
    let token = contracts.token.to_string();
    let path = format!("balances[{}]", contracts.holder);

    let proof =
        contracts.select("balance.proof", &["prove", &vault, &path, "--layout", &in_repository(VAULT)]);
    assert_says(&browser.wait_for_text("#verdict", "Variable not verified"), &["layout is needed"]);
    browser.fill("#layout", &in_repository(VAULT));
    browser.wait_for_text("#verdict", "✓ Verified");
    let shown = browser.text("#contract").unwrap();
    assert_says(&shown, &[&vault, &path, "uint256", &DEPOSIT.to_string(), "your layout"]);
    for look in [PHONE, WIDE] {
        browser.look(look);
        browser.keep_screenshot(&format!("verified-variable-{}", look.name));
        scene.check("verified-variable", look);
    }

    // The file's label and the slot's value are both checked.
    contracts.select_forged("relabelled.proof", &proof.replace(&path, "limit"), "does not cover");
    contracts.name_variable(&path);
    browser.wait_for_text("#contract", &DEPOSIT.to_string());
    let raised = proof.replace(&format!("{DEPOSIT:064x}"), &format!("{:064x}", DEPOSIT + 1));
    contracts.select_forged("raised.proof", &raised, "✗ Verification failed");

    // A linked asset has its own layout, whichever one is selected.
    contracts.select("token.proof", &["prove", &token, &path]);
    assert_says(&browser.wait_for_text("#contract", &token), &["975", "The protocol defines this layout"]);
    contracts.name_variable(&format!("balances[{vault}]"));
    browser.wait_for_text("#verdict", "does not cover");

    contracts.select("code.proof", &["prove", &vault, "--code"]);
    browser.wait_for_text("#verdict", "the contract had the code");
    browser.click("#raw summary");
    assert!(
        std::fs::read_to_string(in_repository(VAULT))
            .unwrap()
            .contains(&format!("\"{}\"", browser.text("#value").unwrap()))
    );

    contracts.select("logs.proof", &["logs", &contracts.calls.to_string()]);
    let transfer = format!("Transfer(from: {}, to: {vault}, value: 25)", contracts.holder);
    assert_says(&browser.wait_for_text("#contract", "Log 3 of 3"), &[&transfer, &token]);
    scene.check("verified-logs", WIDE);
}
