//! Tests of `quorate genesis import` with a source chain in a file.

use super::*;
use crate::genesis::check::check;
use clap::FromArgMatches;
use quorate_types::{Address, Amount};
use std::sync::Mutex;
use tempfile::TempDir;

#[derive(Default)]
struct Warnings(Mutex<String>);

impl User for Warnings {
    fn warn(&self, warning: &str) {
        self.0.lock().unwrap().push_str(warning);
    }
}

fn account(byte: u8, roles: Roles) -> GenesisAccount {
    GenesisAccount { roles, ..GenesisAccount::member(Address([byte; 20]).account(), Amount(0)) }
}

/// Creates a validator and an empty source chain in a new directory.
fn prepare() -> (TempDir, ImportArgs) {
    let home = TempDir::new().unwrap();
    let keys = home.path().join("bank");
    let state = home.path().join("source.json");
    quorate_genesis::member::create(&keys, "bank", "127.0.0.1:26601", None).unwrap();
    std::fs::write(&state, r#"{"config": {"chainId": 4242}, "alloc": {}}"#).unwrap();
    let card = keys.join("card.json");
    let words = [
        "import",
        card.to_str().unwrap(),
        "--state",
        state.to_str().unwrap(),
        "--name",
        "moved",
        "--dry-run",
    ];
    let matches = ImportArgs::augment_args(clap::Command::new("import")).get_matches_from(words);
    (home, ImportArgs::from_arg_matches(&matches).unwrap())
}

#[test]
fn the_order_of_the_roles_does_not_change_the_chain_id() {
    let (home, mut args) = prepare();
    args.roles = vec![account(1, Roles::ADMIN), account(2, Roles::ADMIN)];
    let (first, _) = args.import(&home.path().join("first.json"), &()).unwrap();
    args.roles.reverse();
    let (second, _) = args.import(&home.path().join("second.json"), &()).unwrap();
    assert_eq!(first.chain_id(), second.chain_id());
}

#[test]
fn a_rehearsal_fails_like_the_import_with_or_without_descriptors() {
    let (home, good) = prepare();
    let contract = format!(r#"{{"{}": {{"code": "0x00"}}}}"#, Address([1; 20]));
    let state = format!(r#"{{"config": {{"chainId": 4242}}, "alloc": {contract}}}"#);
    std::fs::write(good.state.as_ref().unwrap(), state).unwrap();
    let out = home.path().join("genesis.json");
    let mistakes: [fn(&mut ImportArgs); 3] = [
        |args| args.roles.push(account(1, Roles::ADMIN)),
        |args| args.contracts = ContractMode::Off,
        |args| args.name = "a".repeat(1_000),
    ];
    for mistake in mistakes {
        let mut args = good.clone();
        mistake(&mut args);
        let expected = args.import(&out, &()).unwrap_err().to_string();
        assert_eq!(args.dry_run(&()).unwrap_err().to_string(), expected);
        args.cards.clear();
        assert_eq!(args.dry_run(&()).unwrap_err().to_string(), expected);
    }
    let good = ImportArgs { out: Some(out.clone()), ..good };
    ImportArgs { cards: Vec::new(), ..good.clone() }.dry_run(&()).unwrap();
    good.import(&out, &()).unwrap();
    assert!(good.dry_run(&()).is_err());
}

#[test]
fn contracts_cannot_start_off() {
    let (home, mut args) = prepare();
    args.contracts = ContractMode::Off;
    let error = args.import(&home.path().join("genesis.json"), &()).unwrap_err();
    assert!(error.to_string().contains("must start with contracts"), "{error}");
}

#[test]
fn an_import_does_not_pass_as_a_disaster_recovery() {
    let (home, args) = prepare();
    let out = home.path().join("genesis.json");
    args.import(&out, &()).unwrap();
    assert!(check(&out, &args.cards, None, Output::new(true)).is_ok());
    let error = check(&out, &args.cards, Some(home.path()), Output::new(true)).err().unwrap();
    assert!(error.to_string().contains("do not start a node"), "{error}");
}

#[test]
fn the_error_for_a_wrong_file_names_the_right_one() {
    let (home, mut args) = prepare();
    let out = home.path().join("genesis.json");
    args.import(&out, &()).unwrap();
    let error = check(&out.with_extension("state"), &[], None, Output::new(true)).err().unwrap();
    assert!(error.to_string().contains("such as genesis.json"), "{error}");

    args.cards = vec![home.path().join("source.json")];
    let error = args.import(&home.path().join("other.json"), &()).unwrap_err();
    assert!(error.to_string().contains("validator descriptor (card.json)"), "{error}");
}

#[test]
fn an_import_warns_unless_one_of_its_roles_is_admin() {
    for roles in [Roles::ISSUER, Roles::ADMIN] {
        let (home, mut args) = prepare();
        args.roles = vec![account(1, roles)];
        let warnings = Warnings::default();
        args.import(&home.path().join("genesis.json"), &warnings).unwrap();
        let text = warnings.0.into_inner().unwrap();
        assert_eq!(text.contains("no account is an admin"), roles != Roles::ADMIN, "{text}");
    }
}

#[test]
fn a_check_finds_the_roles_and_settings_of_an_import() {
    let (home, mut args) = prepare();
    args.roles = vec![account(1, Roles::ADMIN), account(2, Roles::MEMBER)];
    args.code_bytes = Some(30_000);
    args.block_interval_ms = 250;
    let out = home.path().join("genesis.json");
    args.import(&out, &()).unwrap();
    let (_, found) = check(&out, &[], None, Output::new(true)).unwrap();
    let imported = found.unwrap().imported.unwrap();
    assert_eq!(imported.contracts, ContractSettings::new(ContractMode::Open, 4242));
    assert_eq!((imported.code_bytes, imported.block_interval_ms), (30_000, 250));
    assert_eq!(imported.roles, [account(1, Roles::ADMIN)]);
}
