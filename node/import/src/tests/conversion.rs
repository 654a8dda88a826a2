use super::*;
use crate::survey::LISTED_MAX;
use crate::{Choices, Notice, Survey};
use quorate_genesis::{Genesis, GenesisAccount, Inheritance, member};
use quorate_types::contracts::{CREATE2_FACTORY, ContractMode, ContractSettings, MULTICALL3, REGISTRY};
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::state::{
    ContractReader, Roles, StateError, StateKey, StateReader, StateValue, code_bytes_max,
};
use quorate_types::{Amount, AssetId, Height, Word};
use std::collections::BTreeMap;

struct State(BTreeMap<StateKey, StateValue>);

impl StateReader for State {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.0.get(key).cloned())
    }
}

impl State {
    /// Returns an account's nonce, balance and roles.
    fn of(&self, address: Address) -> Option<(u64, u128, Roles)> {
        let account = self.account_entry(address.account()).unwrap()?;
        Some((account.nonce.0, account.balance.0, account.roles))
    }

    fn code_at(&self, address: Address) -> Option<Vec<u8>> {
        self.code_hash(address).unwrap().map(|hash| self.code(hash).unwrap())
    }
}

/// Reads the genesis file with further accounts.
fn with_accounts(accounts: impl IntoIterator<Item = (Address, Value)>) -> Snapshot {
    let mut genesis: Value = serde_json::from_str(GENESIS).unwrap();
    for (address, account) in accounts {
        genesis["alloc"][address.to_string()] = account;
    }
    read(genesis.to_string(), false).unwrap()
}

fn choices(replacements: &Value, allowlist: Option<&str>) -> Result<Choices> {
    let directory = TempDir::new().unwrap();
    let allowlist = allowlist.map(|text| save(&directory, "allowlist", text));
    Choices::load(Some(&save(&directory, "replacements", replacements.to_string())), allowlist.as_deref())
}

fn found(notices: &[Notice]) -> Vec<(String, Vec<Address>)> {
    let kind = |notice| json!(notice)["kind"].as_str().unwrap().to_owned();
    notices.iter().map(|notice| (kind(notice), notice.addresses.clone())).collect()
}

/// Imports a state with this admin, and returns the state at height 0 as a node computes it.
fn import(snapshot: Snapshot, choices: &Choices, admin: Address) -> Result<(State, Survey)> {
    let home = TempDir::new().unwrap();
    let cards = vec![member::create(home.path(), "bank", "127.0.0.1:26601", None).unwrap()];
    let roles =
        vec![GenesisAccount { roles: Roles::ADMIN, ..GenesisAccount::member(admin.account(), Amount(0)) }];
    let contracts = ContractSettings::new(ContractMode::Open, 4242);
    let time = snapshot.genesis_time();
    let plain = Genesis::merge(cards.clone(), roles, Parameters::default(), "moved", time)
        .and_then(|genesis| genesis.with_contracts(contracts))
        .unwrap();
    let mut choices = choices.clone();
    let survey = snapshot.survey(&mut choices)?;
    let mut file = Vec::new();
    let source =
        snapshot.write((&choices, &survey), &plain, &[Setting::CodeBytesMax(50_000)], &mut file, &|_| {})?;
    assert!(source.is_import());
    let inheritance = Inheritance::read(&source, &file[..]).unwrap();
    let genesis = Genesis::succeed(cards, source, Parameters::default(), "moved", time).unwrap();
    let genesis = Genesis::from_json(&genesis.to_json().unwrap()).unwrap();
    Ok((State(genesis.inherit(inheritance).unwrap().entries), survey))
}

#[test]
fn the_new_chain_has_the_sources_state_and_continues_its_block_numbers() {
    let (state, survey) = import(read(DUMP, true).unwrap(), &Choices::default(), BANK).unwrap();
    let bank = 90_000 * 10_u128.pow(18);
    let customer = 200 * 10_u128.pow(18);
    assert_eq!(state.of(BANK), Some((7, bank, Roles::ADMIN | Roles::MEMBER)));
    assert_eq!(state.of(CUSTOMER), Some((0, customer, Roles::MEMBER)));
    assert_eq!(state.of(CONTRACT), Some((0, 0, Roles::NONE)));
    assert_eq!(state.code_at(CONTRACT), Some(vec![0x43, 0x60, 0, 0x55, 0xff]));
    assert_eq!(state.storage(CONTRACT, Word::ZERO), Ok(Word::from(42)));
    assert_eq!(state.contracts_entry().unwrap().number(Height(1)), 10);
    assert_eq!(state.rules_entry().unwrap().version, 4);
    assert_eq!(code_bytes_max(&state), Ok(50_000));
    assert!(
        [REGISTRY, CREATE2_FACTORY, MULTICALL3].into_iter().all(|address| state.code_at(address).is_some())
    );
    let Some(StateValue::Asset(native)) = state.0.get(&StateKey::Asset(AssetId::NATIVE)) else { panic!() };
    assert_eq!(
        (native.supply.0, survey.accounts, survey.contracts, survey.slots),
        (bank + customer, 3, 1, 2)
    );
    let expected = [
        ("all_keys", vec![]),
        ("preinstalled", vec![CREATE2_FACTORY, MULTICALL3]),
        ("selfdestruct", vec![CONTRACT]),
        ("block_number", vec![CONTRACT]),
    ];
    assert_eq!(found(&survey.notices), expected.map(|(kind, addresses)| (kind.to_owned(), addresses)));
}

#[test]
fn every_misfit_is_listed_and_needs_an_explicit_replacement() {
    let [rich, half, other_half, large, delegated, old] = [1, 2, 3, 4, 5, 6].map(|byte| Address([byte; 20]));
    let reserved = Address([0xff; 20]);
    let touched = format!("0x{}fe", "f".repeat(38)).parse().unwrap();
    let snapshot = with_accounts([
        (rich, json!({ "balance": format!("0x{}", "f".repeat(64)) })),
        (half, json!({ "balance": (1_u128 << 127).to_string() })),
        (other_half, json!({ "balance": (1_u128 << 127).to_string() })),
        (large, json!({ "code": "00".repeat(131_073), "storage": { "0x1": "0x1" } })),
        (delegated, json!({ "nonce": 3, "code": format!("0xef0100{}", "cc".repeat(20)) })),
        (old, json!({ "nonce": u64::MAX })),
        (reserved, json!({ "balance": "1" })),
        (touched, json!({ "balance": "0" })),
    ]);
    let expected = [
        ("balance", vec![rich, other_half]),
        ("reserved_address", vec![reserved]),
        ("code_size", vec![large]),
        ("delegation", vec![delegated]),
        ("nonce", vec![old]),
    ];
    let misfits = found(&snapshot.survey(&mut Choices::default()).unwrap().misfits);
    assert_eq!(misfits, expected.map(|(kind, addresses)| (kind.to_owned(), addresses)));

    let replacements = json!({
        rich.to_string(): { "balance": "5" }, other_half.to_string(): { "balance": 0 }, delegated.to_string(): { "code": "0x" },
        large.to_string(): null, old.to_string(): null, reserved.to_string(): null,
    });
    let (state, survey) = import(snapshot, &choices(&replacements, None).unwrap(), BANK).unwrap();
    assert_eq!(state.of(rich), Some((0, 5, Roles::MEMBER)));
    assert_eq!((state.of(delegated), state.code_at(delegated)), (Some((3, 0, Roles::MEMBER)), None));
    assert_eq!([large, old, reserved, touched].map(|address| state.of(address)), [None; 4]);
    assert_eq!((state.storage(large, Word::from(1)), survey.slots), (Ok(Word::ZERO), 2));
}

#[test]
fn one_replacement_covers_all_accounts_of_a_group() {
    let [large, kept, delegated] = [1, 2, 3].map(|byte| Address([byte; 20]));
    let reserved = Address([0xff; 20]);
    let oversized = json!({ "nonce": 1, "code": "00".repeat(131_073) });
    let snapshot = with_accounts([
        (large, oversized.clone()),
        (kept, oversized),
        (delegated, json!({ "nonce": 3, "code": format!("0xef0100{}", "cc".repeat(20)) })),
        (reserved, json!({ "balance": "1" })),
        (REGISTRY, json!({ "balance": "1" })),
    ]);
    let mut replaying = choices(&json!({ "delegation": null }), None).unwrap();
    assert!(failure(snapshot.survey(&mut replaying)).contains("replay"));

    let replacements = json!({
        "reserved_address": null, "code_size": null, "delegation": { "code": "0x" }, kept.to_string(): { "code": "0x00" },
    });
    let (state, _) = import(snapshot, &choices(&replacements, None).unwrap(), BANK).unwrap();
    assert_eq!([large, reserved].map(|address| state.of(address)), [None; 2]);
    assert_eq!([kept, delegated].map(|address| state.code_at(address)), [Some(vec![0]), None]);
    assert_eq!(state.of(delegated), Some((3, 0, Roles::MEMBER)));
    assert_eq!(state.of(REGISTRY), Some((1, 0, Roles::NONE)));
}

#[test]
fn a_key_that_has_sent_transactions_cannot_be_dropped() {
    let dropping = |address: Address| {
        with_accounts([]).survey(&mut choices(&json!({ address.to_string(): null }), None).unwrap())
    };
    assert!(failure(dropping(BANK)).contains("replay"));
    assert_eq!([CUSTOMER, CONTRACT].map(|address| dropping(address).unwrap().accounts), [2, 2]);
}

#[test]
fn large_code_and_the_sources_own_preinstalled_contracts_are_kept() {
    let large = Address([1; 20]);
    let code = vec![0x5b; 40_000];
    let snapshot = with_accounts([
        (large, json!({ "code": hex::encode(&code) })),
        (MULTICALL3, json!({ "nonce": 4, "code": "0x00" })),
        (CREATE2_FACTORY, json!({ "balance": "9" })),
    ]);
    let (state, survey) = import(snapshot, &Choices::default(), BANK).unwrap();
    assert_eq!((state.code_at(large), survey.largest_code_bytes), (Some(code), 40_000));
    assert_eq!((state.of(MULTICALL3), state.code_at(MULTICALL3)), (Some((4, 0, Roles::NONE)), Some(vec![0])));
    assert_eq!(state.of(CREATE2_FACTORY), Some((1, 9, Roles::NONE)));
    assert_eq!(state.code_at(CREATE2_FACTORY).unwrap().len(), 69);
}

#[test]
fn only_the_keys_on_an_allowlist_may_send() {
    let unused = Address([1; 20]);
    let admin = Address([2; 20]);
    let allowlist = format!("nodes-allowlist = []\naccounts-allowlist = [\"{BANK}\", \"{unused}\"]");
    let (state, _) =
        import(with_accounts([]), &choices(&json!({}), Some(&allowlist)).unwrap(), admin).unwrap();
    let roles = [BANK, CUSTOMER, unused, admin].map(|address| state.of(address).unwrap().2);
    assert_eq!(roles, [Roles::MEMBER, Roles::NONE, Roles::MEMBER, Roles::ADMIN]);
}

#[test]
fn a_mistake_in_the_choices_is_rejected() {
    let bank = BANK.to_string();
    for wrong in [
        json!({ "aa": null }),
        json!({ &bank: {} }),
        json!({ &bank: { "nonce": 0 } }),
        json!({ &bank: ["1", "0x"] }),
    ] {
        assert!(choices(&wrong, None).is_err(), "{wrong}");
    }
    assert!(failure(choices(&json!({}), Some("nodes-allowlist = []"))).contains("accounts-allowlist"));
    let mut absent = choices(&json!({ Address([1; 20]).to_string(): null }), None).unwrap();
    assert!(failure(with_accounts([]).survey(&mut absent)).contains("no such account"));
    assert!(failure(import(with_accounts([]), &Choices::default(), CONTRACT)).contains("is a contract"));
}

#[test]
fn a_notice_counts_all_accounts_and_lists_the_first() {
    let contract = |index| (Address::from_word(Word::from(1_000 + index as u128)), json!({ "code": "0x40" }));
    let survey = with_accounts((0..=LISTED_MAX).map(contract)).survey(&mut Choices::default()).unwrap();
    let notice = survey.notices.last().unwrap();
    assert_eq!((notice.count, notice.addresses.len()), (LISTED_MAX as u64 + 1, LISTED_MAX));
}

#[test]
fn a_mistyped_key_is_rejected_or_pointed_out() {
    let list = |address: &str| choices(&json!({}), Some(&format!("accounts-allowlist = [\"{address}\"]")));
    assert!(failure(list(&BANK.checksummed().replacen('a', "b", 1))).contains("checksum"));
    let unknown = Address([1; 20]);
    let admin = Address([2; 20]);
    let mut choices = list(&unknown.to_string()).unwrap().with_roles([admin]);
    let notices = found(&with_accounts([]).survey(&mut choices).unwrap().notices);
    assert!(notices.contains(&("excluded_keys".to_owned(), vec![BANK])), "{notices:?}");
    assert!(notices.contains(&("new_keys".to_owned(), vec![unknown, admin])), "{notices:?}");
}
