//! The command line, the explorer and the Rust SDK guard against a first signature that gives a stranger's organisation control of it.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::program::{assert_says, command, program, succeed, text};
use quorate_sdk::{Client, Consent, SendOptions, sign_file, signer_from_file, steps};
use quorate_types::state::AccountStatus;
use quorate_types::{AccountId, Amount, AssetId, Nonce, OrganisationId};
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
        let devnet = Devnet::start_with(program(), 1, "--protocol-version 3");
        let organisation = devnet.chain().genesis.members()[0].validator.organisation;
        let admin = devnet.manifest().accounts[0].key_file.display().to_string();
        Self { devnet, organisation, admin }
    }

    /// Runs a command with a value of `QUORATE_CONSENT`.
    fn run(&self, consent: &str, line: &str) -> Output {
        let arguments = command_line(&self.devnet, &format!("{line} {}", rpc(&self.devnet, 0)));
        command().env("QUORATE_CONSENT", consent).args(arguments).output().unwrap()
    }

    fn tx(&self, consent: &str, line: &str) -> Output {
        self.run(consent, &format!("tx {line}"))
    }

    fn url(&self) -> String {
        self.devnet.manifest().validators.remove(0).rpc
    }

    fn explorer_warns(&self, account: AccountId) -> bool {
        let page = ureq::get(format!("{}/explorer/accounts/{account}", self.url())).call();
        page.unwrap().body_mut().read_to_string().unwrap().contains("has not consented")
    }

    fn query_warns(&self, account: AccountId, options: &str) -> bool {
        let output = self.run("", &format!("query account {account} {options}"));
        assert!(output.status.success() && !text(&output).contains("cannot check"), "{}", text(&output));
        text(&output).contains("has not consented")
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
fn a_first_signature_is_refused_unless_its_organisation_is_named() {
    let registry = Registry::start();
    let organisation = registry.organisation.to_string();
    let account = registry.register("a", "");
    let payment = registry.payment("a");
    assert!(registry.tx(&organisation, &format!("{payment} --out @payment.json")).status.success());
    for line in [&format!("{payment} --yes"), "submit @payment.json", "sign @payment.json --online --key @a"]
    {
        for consent in ["", "refuse", &"ab".repeat(32)] {
            let output = registry.tx(consent, line);
            assert!(!output.status.success(), "{line}");
            assert_says(&text(&output), &[WARNING, &organisation]);
        }
    }
    assert_says(&text(&registry.tx("no", &payment)), &["invalid value for consent or QUORATE_CONSENT"]);
    assert_says(&text(&registry.tx("refuse", "sign @payment.json --key @a")), &["forbids it", "--online"]);
    let offline = registry.tx("", "sign @payment.json --key @a");
    assert!(offline.status.success() && text(&offline).contains("has signed before"), "{}", text(&offline));
    assert!(registry.explorer_warns(account) && registry.query_warns(account, ""));
    assert!(registry.query_warns(account, "--genesis @net/genesis.json"));
    assert_eq!(registry.devnet.node(0).account(account).unwrap().nonce, Nonce::ZERO);

    registry.commit(&organisation, &payment);
    registry.commit("refuse", &payment);
    assert!(!registry.explorer_warns(account) && !registry.query_warns(account, ""));

    registry.register("expected", "");
    assert!(!registry.commit(&organisation, &registry.payment("expected")).contains(WARNING));
    let agreed = registry.register("agreed", "--key @agreed");
    assert!(!registry.explorer_warns(agreed) && !registry.query_warns(agreed, ""));
    registry.commit("refuse", &registry.payment("agreed"));
}

#[test]
fn the_owner_of_a_registered_address_can_empty_and_close_it() {
    let registry = Registry::start();
    let account = registry.register("a", "");
    let safe = registry.devnet.wallets()[0].address();
    let escape = |amount: &str| {
        let steps = json!([
            { "type": "transfer", "actor": account, "to": safe, "asset": AssetId::NATIVE, "amount": amount, "memo": "" },
            { "type": "set_account_status", "actor": account, "account": account, "status": "closed" },
        ]);
        fs::write(registry.devnet.beside("escape.json"), steps.to_string()).unwrap();
        format!("steps @escape.json --key {} --key @a", registry.admin)
    };
    assert_says(&text(&registry.tx("refuse", &(escape("499") + " --wait"))), &["but failed"]);
    assert!(registry.query_warns(account, ""));
    // A sender consents even if its transaction fails.
    assert_says(&text(&registry.tx("refuse", "steps @escape.json --key @a")), &[WARNING]);

    let steps = json!([
        { "type": "transfer", "actor": account, "to": safe, "asset": AssetId::NATIVE, "amount": "500", "memo": "" },
        { "type": "set_account_status", "account": safe, "status": "closed" },
    ]);
    fs::write(registry.devnet.beside("other.json"), steps.to_string()).unwrap();
    let closes_another = format!("steps @other.json --key {} --key @a --wait --json", registry.admin);
    let failure: Value = serde_json::from_slice(&registry.tx("", &closes_another).stderr).unwrap();
    assert_says(failure["error"]["message"].as_str().unwrap(), &[WARNING]);

    assert!(!registry.commit("refuse", &escape("500")).contains(WARNING));
    assert_eq!(registry.devnet.node(0).account(account).unwrap().status, AccountStatus::Closed);
}

#[test]
fn a_shared_folder_is_not_changed_without_the_writers_consent() {
    let registry = Registry::start();
    let writer = registry.register("a", "");
    let files = |line: &str| registry.run("refuse", &format!("files {line} --genesis @net/genesis.json"));
    let created = files(&format!("init --public --key {} --writer {writer} --json", registry.admin));
    assert!(created.status.success(), "{}", text(&created));
    let created: Value = serde_json::from_slice(&created.stdout).unwrap();
    let folder = format!("--folder {}", created["folder"].as_str().unwrap());
    let password = tempfile::NamedTempFile::new().unwrap();
    fs::write(&password, "a-long-password").unwrap();
    let serve = format!("serve --listen 127.0.0.1:0 {folder} --password-file {}", password.path().display());
    for line in ["init --public", &format!("fsck --repair {folder}"), &serve] {
        assert_says(&text(&files(&format!("{line} --key @a"))), &[WARNING]);
    }
    assert!(files(&format!("fsck {folder} --key @a")).status.success(), "reading signs nothing");
}

#[test]
fn the_rust_sdk_consents_only_to_a_named_organisation() {
    let registry = Registry::start();
    let address = registry.register("a", "");
    let _ = registry.register("agreed", "--key @agreed");
    let [key, agreed] = ["a", "agreed"].map(|name| signer_from_file(registry.devnet.beside(name)).unwrap());
    let admin = signer_from_file(&registry.admin).unwrap();
    let client = |consent| {
        let builder =
            Client::builder([registry.url()]).genesis_file(registry.devnet.beside("net/genesis.json"));
        builder.consent(consent).build().unwrap()
    };
    let strict = client(Consent::default());
    let named = client(Consent::Only(registry.organisation));
    let payment = steps::transfer(admin.public_key().into(), &strict.native().units(Amount(1)), "").unwrap();
    let prepare = async |client: &Client, key| {
        client.account(key).prepare(vec![payment.clone()], SendOptions::default()).await
    };
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        prepare(&strict, agreed).await.unwrap();
        prepare(&client(Consent::Only(registry.organisation)), key.clone()).await.unwrap();
        let as_party = vec![payment.instruction.clone().by(address)];
        let mut file = strict.account(admin.clone()).prepare(as_party, SendOptions::default()).await.unwrap();
        assert_says(&strict.review(&file).await.unwrap().warnings.concat(), &[WARNING]);
        sign_file(&mut file, &*key).await.unwrap();
        let other = client(Consent::Only(OrganisationId([1; 32])));
        for error in [
            other.account(key.clone()).send(vec![payment.clone()], SendOptions::default()).await.unwrap_err(),
            strict.account(key.clone()).skip_nonce(Nonce::ZERO).await.unwrap_err(),
            strict.submit(&file).await.unwrap_err(),
        ] {
            assert_eq!(error.reason(), Some("consent_refused"), "{error}");
        }
        named.submit(&file).await.unwrap();
    });
}
