//! Property tests with arbitrary transactions. Supply is conserved, permissions and quotas are
//! enforced, and nothing panics. One block has the same effect as its transactions in separate
//! blocks.

use super::fixture::check_state;
use super::write_accounting::written_at_most;
use super::*;
use proptest::prelude::*;
use quorate_types::codec::{Text, encode};
use quorate_types::receipt::accounts_of;
use quorate_types::state::Entry;
use std::collections::BTreeMap;

/// The key seeds of the accounts that transactions name. Accounts 60 and 61 do not exist initially.
const PEOPLE: [u8; 9] = [1, 2, ADMIN, ISSUER, BANK_ADMIN, TELLER, AUDITOR, 60, 61];
/// The storage quota in bytes. It is very low, so that transactions reach it.
const STATE_BYTES: u64 = 900;

fn parameters() -> Parameters {
    Parameters {
        account_work_max: 200,
        account_work_per_second: 1_000,
        organisation_work_max: 300,
        organisation_work_per_second: 1_000,
        account_state_bytes_max: STATE_BYTES,
        organisation_state_bytes_max: STATE_BYTES,
        ..Parameters::default()
    }
}

fn person() -> impl Strategy<Value = u8> {
    prop::sample::select(&PEOPLE[..])
}

fn asset() -> impl Strategy<Value = AssetId> {
    (prop::sample::select(vec![ISSUER, ADMIN, 1]), 0..3u8).prop_map(|(issuer, which)| match which {
        0 => AssetId::NATIVE,
        _ => asset_id(id(issuer), &symbol(which)),
    })
}

fn symbol(which: u8) -> Text<16> {
    Text::new(["A", "B", "C"][usize::from(which)]).unwrap()
}

fn amount() -> impl Strategy<Value = Amount> {
    prop_oneof![5 => 0..120u128, 1 => Just(u128::MAX), 1 => u128::MAX - 100..u128::MAX].prop_map(Amount)
}

fn roles() -> impl Strategy<Value = Roles> {
    let all = [Roles::ADMIN, Roles::ISSUER, Roles::MEMBER, Roles::AUDITOR];
    prop::collection::vec(prop::sample::select(all.to_vec()), 0..4)
        .prop_map(|some| some.into_iter().fold(Roles::NONE, |all, one| all | one))
}

fn status() -> impl Strategy<Value = AccountStatus> {
    prop_oneof![
        3 => Just(AccountStatus::Active),
        2 => Just(AccountStatus::Frozen),
        1 => Just(AccountStatus::Closed)
    ]
}

fn name() -> impl Strategy<Value = Bytes<128>> {
    (0..3u8).prop_map(|i| Bytes::new(vec![i]).unwrap())
}

/// Generates an arbitrary instruction. Version 1 excludes `SetAccountOrganisation`.
fn instruction(version: u16) -> impl Strategy<Value = Instruction> {
    let later = (person(), Just(organisation(20)))
        .prop_map(|(i, organisation)| Instruction::SetAccountOrganisation { account: id(i), organisation });
    let organisations = || prop::option::of(prop::sample::select(vec![organisation(20), organisation(40)]));
    let rules = (any::<bool>(), any::<bool>(), any::<bool>()).prop_map(|(mint, burn, freeze)| AssetRules {
        mint,
        burn,
        freeze,
    });
    let on_accounts = prop_oneof![
        (person(), organisations(), roles()).prop_map(|(i, organisation, roles)| {
            Instruction::RegisterAccount { account: id(i), organisation, roles }
        }),
        (person(), roles()).prop_map(|(i, roles)| Instruction::SetAccountRoles { account: id(i), roles }),
        (person(), status()).prop_map(|(i, status)| Instruction::SetAccountStatus { account: id(i), status }),
        (person(), person(), 0..3u16).prop_map(|(i, by, threshold)| {
            let keys = List::new(vec![AccountKey { key: key(by).public(), weight: 1 }]).unwrap();
            Instruction::SetAccountKeys { account: id(i), keys, threshold }
        }),
        status()
            .prop_map(|status| Instruction::SetOrganisationStatus { organisation: organisation(20), status }),
        Just(Instruction::RegisterOrganisation {
            organisation: organisation(40),
            name: Text::new("port").unwrap()
        }),
    ];
    let on_assets = prop_oneof![
        6 => (asset(), person(), amount()).prop_map(|(asset, to, amount)| {
            Instruction::Transfer { to: id(to), asset, amount, memo: Bytes::default() }
        }),
        2 => (0..3u8, rules, prop::option::of(amount()), amount()).prop_map(|(which, rules, supply_max, supply)| {
            Instruction::CreateAsset { symbol: symbol(which), decimals: 2, rules, supply_max, supply }
        }),
        2 => (asset(), person(), amount()).prop_map(|(asset, to, amount)| Instruction::Mint { asset, to: id(to), amount }),
        2 => (asset(), amount()).prop_map(|(asset, amount)| Instruction::Burn { asset, amount }),
        1 => (asset(), person(), any::<bool>()).prop_map(|(asset, holder, frozen)| {
            Instruction::FreezeHolder { asset, holder: id(holder), frozen }
        }),
        1 => (person(), asset(), amount()).prop_map(|(i, asset, at_least)| {
            Instruction::RequireBalance { account: id(i), asset, at_least }
        }),
    ];
    let on_data = prop_oneof![
        (person(), name(), 0..500usize).prop_map(|(i, key, bytes)| {
            Instruction::PutData { namespace: id(i), key, value: Bytes::new(vec![7; bytes]).unwrap() }
        }),
        (person(), name()).prop_map(|(i, key)| Instruction::DeleteData { namespace: id(i), key }),
        (person(), name(), person())
            .prop_map(|(i, key, to)| { Instruction::TransferData { namespace: id(i), key, to: id(to) } }),
        (0..3u8).prop_map(|i| Instruction::AnchorDocument {
            digest: Digest([i; 32]),
            size: 1,
            metadata: Bytes::default()
        }),
    ];
    let weight = if version == 1 { 0 } else { 1 };
    prop_oneof![10 => on_accounts, 20 => on_assets, 10 => on_data, weight => later]
}

/// A transaction to generate: the sender, the sponsor that pays, the instructions with the accounts that they
/// act for, and whether it has all required signatures. Each `u8` is an account's key seed.
type Plan = (u8, Option<u8>, Vec<(Option<u8>, Instruction)>, bool);

fn plan(version: u16) -> impl Strategy<Value = Plan> {
    let step = (prop::option::weighted(0.3, person()), instruction(version));
    let sponsor = prop::option::weighted(0.1, person());
    (person(), sponsor, prop::collection::vec(step, 1..5), prop::bool::weighted(0.95))
}

/// Builds a planned transaction, and signs it with the accounts' current keys.
fn transaction(state: &Memory, (from, sponsor, steps, complete): &Plan) -> Transaction {
    let steps = steps
        .iter()
        .map(|(actor, instruction)| Step { actor: actor.map(id), instruction: instruction.clone() });
    let next = match state.get(&StateKey::Account(id(*from))).unwrap() {
        Some(StateValue::Account(account)) => account.nonce,
        _ => Nonce(0),
    };
    let body = TransactionBody {
        sponsor: sponsor.map(id),
        instructions: List::new(steps.collect()).unwrap(),
        ..TransactionBody::new(CHAIN, id(*from), next, vec![pay(1, 1)]).unwrap()
    };
    let involved = [body.account].into_iter().chain(body.parties()).chain(body.sponsor);
    let acts = |i: &u8| {
        involved.clone().any(|account| match state.get(&StateKey::Account(account)).unwrap() {
            Some(StateValue::Account(entry)) => entry.acts(account, key(*i).public()),
            _ => false,
        })
    };
    let mut signers: Vec<u8> = PEOPLE.into_iter().filter(acts).collect();
    if !complete || signers.is_empty() {
        signers = vec![*from];
    }
    sign(body, &signers)
}

fn accounts(state: &Memory) -> impl Iterator<Item = (AccountId, &Account)> {
    state.0.iter().filter_map(|entry| match entry {
        (StateKey::Account(id), Some(StateValue::Account(account))) => Some((*id, account)),
        _ => None,
    })
}

/// Asserts the invariants that must hold in every state.
fn check(state: &Memory) {
    let entries = state.0.iter().filter_map(|(key, value)| Some((key, value.as_ref()?)));
    check_state(entries, &parameters(), Amount(200));
}

/// Asserts that only a permitted actor changed an account's roles, organisation, status or keys.
fn check_permissions(before: &Memory, after: &Memory, transaction: &Transaction) {
    let body = transaction.body();
    let acting: Vec<_> = [body.account].into_iter().chain(body.parties()).collect();
    let admin = |of: Option<OrganisationId>| {
        accounts(before).any(|(id, account)| {
            let reaches = account.organisation.is_none() || account.organisation == of;
            acting.contains(&id) && account.roles.has(Roles::ADMIN) && reaches
        })
    };
    let chain_admin = admin(Some(organisation(99)));
    let old: BTreeMap<_, _> = accounts(before).collect();
    for (id, now) in accounts(after) {
        let Some(was) = old.get(&id) else {
            let plain = now.organisation.is_none() && now.roles == Roles::MEMBER;
            assert!(plain || admin(now.organisation), "made without permission");
            continue;
        };
        let given = was.organisation.is_none() && chain_admin;
        assert!(was.organisation == now.organisation || given, "another organisation");
        assert!(was.roles == now.roles || admin(now.organisation), "roles without permission");
        let issuer = was.roles.has(Roles::ISSUER) != now.roles.has(Roles::ISSUER);
        assert!(!issuer || chain_admin, "an issuer without the chain's admin");
        let closed_itself = now.status == AccountStatus::Closed && acting.contains(&id);
        assert!(was.status == now.status || admin(now.organisation) || closed_itself, "status");
        let keys = was.keys == now.keys && was.threshold == now.threshold;
        assert!(keys || admin(now.organisation) || acting.contains(&id), "keys without permission");
        assert!(was.balance <= now.balance || acting.contains(&id), "spent without its keys");
    }
}

/// Asserts that `written_at_most` bounds the bytes that a node writes for a transaction. The journal gets the
/// transaction, its receipt and its state changes. The store gets the changes and the indexes of holdings and
/// account history.
fn check_writes(before: &Memory, transaction: &Transaction, executed: &Executed) {
    let entry = |Entry { key, value }: &Entry| {
        let key_bytes = encode(key).len();
        let value_bytes = value.as_ref().map_or(0, |value| encode(value).len());
        let stored = 32 + if value.is_some() { 8 + key_bytes + value_bytes } else { 0 };
        let held = if matches!(key, StateKey::Balance(..)) { 64 + 8 } else { 0 };
        key_bytes + 1 + value_bytes + stored + held
    };
    let receipt = &executed.receipts[0];
    let index = (32 + 12) + accounts_of(transaction, receipt).len() * 44;
    let written = 4 + transaction.bytes().len() + encode(receipt).len() + index;
    let written = written + executed.changes.iter().map(entry).sum::<usize>();
    let foreseen = written_at_most(before, transaction);
    assert!(written as u64 <= foreseen, "{written} bytes, foreseen {foreseen}: {transaction:?}");
}

/// Asserts that version 2 charges storage quotas for exactly the bytes of the stored entries.
/// Accounts from the initial state are charged only for their keys.
fn check_charges(first: &Memory, state: &Memory) {
    let stored = |(key, value): (&StateKey, &Option<StateValue>)| {
        let value = value.as_ref()?;
        let bytes = (encode(key).len() + encode(value).len()) as u64;
        match value {
            StateValue::Account(account) if first.0.contains_key(key) => Some(34 * account.keys.len() as u64),
            // An organisation that came later is not charged.
            StateValue::Account(_) | StateValue::Balance(_) | StateValue::HoldingNote(_) => Some(bytes),
            StateValue::Asset(_) | StateValue::Data(_) | StateValue::DataHead(_) => Some(bytes),
            StateValue::DataValue(_) | StateValue::Document(_) => Some(bytes),
            _ => None,
        }
    };
    let stored: u64 = state.0.iter().filter_map(stored).sum();
    let charged: u64 = accounts(state).map(|(_, account)| account.quota.state_bytes).sum();
    let later = 32 * accounts(state).count() as u64;
    assert!(charged <= stored && stored <= charged + later, "charged {charged}, stored {stored}");
}

fn run(version: u16, plans: &[Plan]) -> (Memory, Vec<Transaction>) {
    let first = with_protocol_version(version, state());
    let mut state = first.clone();
    let mut accepted = Vec::new();
    for (step, plan) in plans.iter().enumerate() {
        let transaction = transaction(&state, plan);
        let block = versioned(&state, block_at(1001 + 10 * step as u64, vec![transaction.clone()]));
        if validate_with(&state, &parameters(), &block).is_err() {
            continue;
        }
        let before = state.clone();
        let executed = execute_block(&state, &parameters(), &block).unwrap();
        check_writes(&before, &transaction, &executed);
        state.0.extend(executed.changes);
        check(&state);
        check_permissions(&before, &state, &transaction);
        if version == 2 {
            check_charges(&first, &state);
        }
        accepted.push(transaction);
    }
    (state, accepted)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn supply_permissions_and_quotas_hold_whatever_is_asked(plans in prop::collection::vec(plan(1), 1..40)) {
        run(1, &plans);
    }

    #[test]
    fn they_hold_by_version_2_as_well(plans in prop::collection::vec(plan(2), 1..40)) {
        run(2, &plans);
    }

    #[test]
    fn a_block_does_what_its_transactions_do_one_by_one(
        (version, plans) in (1..3u16).prop_flat_map(|version| (Just(version), prop::collection::vec(plan(version), 1..12)))
    ) {
        let first = with_protocol_version(version, state());
        let mut one_by_one = first.clone();
        let mut together = Vec::new();
        for plan in &plans {
            let transaction = transaction(&one_by_one, plan);
            // Include only transactions that are valid together in one block, based on the state at
            // its start.
            let all = [together.clone(), vec![transaction.clone()]].concat();
            let valid = validate_with(&first, &parameters(), &versioned(&first, block(all.clone()))).is_ok();
            let alone = versioned(&first, block(vec![transaction.clone()]));
            if !valid || validate_with(&one_by_one, &parameters(), &alone).is_err() {
                continue;
            }
            let alone = execute_block(&one_by_one, &parameters(), &alone).unwrap();
            one_by_one.0.extend(alone.changes);
            together = all;
        }
        let executed = execute_block(&first, &parameters(), &versioned(&first, block(together))).unwrap();
        let mut at_once = first;
        at_once.0.extend(executed.changes);
        for state in [&mut one_by_one, &mut at_once] {
            state.0.retain(|_, value| value.is_some());
        }
        prop_assert_eq!(one_by_one.0, at_once.0);
    }
}
