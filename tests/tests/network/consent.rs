//! The command line warns before an account's first signature gives a stranger's organisation control of it.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::program::{assert_says, command, succeed, text};
use quorate_types::state::AccountStatus;
use quorate_types::{AccountId, AssetId, Nonce, OrganisationId};
use serde_json::{Value, json};
use std::fs;
use std::process::Output;

const WARNING: &str = "this transaction gives its consent";

/// A chain whose accounts are registered for the organisation of its one validator.
struct Registry {
    devnet: Devnet,
    organisation: OrganisationId,
    /// The key file of the chain's admin, which has funds and no organisation.
    admin: String,
}

impl Registry {
    fn start() -> Self {
        let devnet = Devnet::start(1);
        let organisation = devnet.chain().genesis.members()[0].validator.organisation;
        let admin = devnet.manifest().accounts[0].key_file.display().to_string();
        Self { devnet, organisation, admin }
    }

    /// Runs `quorate tx` with a value of `QUORATE_CONSENT`.
    fn tx(&self, consent: &str, line: &str) -> Output {
        let arguments = command_line(&self.devnet, &format!("tx {line} {}", rpc(&self.devnet, 0)));
        command().env("QUORATE_CONSENT", consent).args(arguments).output().unwrap()
    }

    /// Runs `quorate tx`, which must succeed, and returns its standard error.
    fn commit(&self, consent: &str, line: &str) -> String {
        let output = self.tx(consent, &format!("{line} --wait"));
        assert!(output.status.success(), "{}", text(&output));
        String::from_utf8(output.stderr).unwrap()
    }

    /// Creates the key file `@NAME`, registers its address with the given further options, and pays it 500 units.
    fn register(&self, name: &str, options: &str) -> AccountId {
        let created = succeed(&command_line(&self.devnet, &format!("keys account --json --out @{name}")));
        let address =
            serde_json::from_str::<Value>(&created).unwrap()["address"].as_str().unwrap().parse().unwrap();
        let Self { organisation, admin, .. } = self;
        self.commit(
            "refuse",
            &format!(
                "register-account --address {address} --organisation {organisation} --key {admin} {options}"
            ),
        );
        self.commit("refuse", &format!("transfer --to {address} --amount 500 --key {admin}"));
        address
    }

    /// Returns a payment of the account with the key file `@NAME`. The admin sponsors it, because a new quota is empty.
    fn payment(&self, name: &str) -> String {
        let sponsor = self.devnet.wallets()[0].address();
        format!("transfer --to {sponsor} --amount 1 --key @{name} --sponsor {sponsor} --key {}", self.admin)
    }
}

#[test]
fn a_first_signature_is_warned_of_or_refused() {
    let registry = Registry::start();
    let organisation = registry.organisation.to_string();
    let (account, payment) = (registry.register("a", ""), registry.payment("a"));
    assert_says(&text(&registry.tx("", &format!("{payment} --out @payment.json"))), &[WARNING]);
    for line in [payment.as_str(), "submit @payment.json", "sign @payment.json --online --key @a"] {
        for consent in ["refuse", &"ab".repeat(32)] {
            let output = registry.tx(consent, line);
            assert!(!output.status.success(), "{line}");
            assert_says(&text(&output), &[WARNING, &organisation, "validator-0"]);
        }
    }
    assert_says(&text(&registry.tx("no", &payment)), &["invalid value for QUORATE_CONSENT"]);
    assert_eq!(registry.devnet.node(0).account(account).unwrap().nonce, Nonce::ZERO);

    let warned: Value = serde_json::from_str(&registry.commit("", &format!("{payment} --json"))).unwrap();
    assert_says(warned["warnings"][0].as_str().unwrap(), &[WARNING]);
    registry.commit("refuse", &payment);

    registry.register("expected", "");
    assert!(!registry.commit(&organisation, &registry.payment("expected")).contains(WARNING));
    registry.register("agreed", "--key @agreed");
    registry.commit("refuse", &registry.payment("agreed"));
}

#[test]
fn the_owner_of_a_registered_address_can_empty_and_close_it() {
    let registry = Registry::start();
    let (account, safe) = (registry.register("a", ""), registry.devnet.wallets()[0].address());
    let escape = |amount: &str| {
        let steps = json!([
            { "type": "transfer", "actor": account, "to": safe, "asset": AssetId::NATIVE, "amount": amount },
            { "type": "set_account_status", "actor": account, "account": account, "status": "closed" },
        ]);
        fs::write(registry.devnet.beside("escape.json"), steps.to_string()).unwrap();
        format!("steps @escape.json --key {} --key @a", registry.admin)
    };
    let failure: Value =
        serde_json::from_slice(&registry.tx("", &(escape("499") + " --wait --json")).stderr).unwrap();
    assert_says(failure["error"]["message"].as_str().unwrap(), &["but failed"]);
    assert_says(failure["warnings"][0].as_str().unwrap(), &[WARNING]);
    assert_says(&registry.commit("", &escape("500")), &[WARNING]);
    assert_eq!(registry.devnet.node(0).account(account).unwrap().status, AccountStatus::Closed);
}
