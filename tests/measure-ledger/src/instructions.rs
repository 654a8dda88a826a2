//! Measures each instruction's worst-case CPU time and bytes written to the journal and store, and
//! compares them with its cost in work units. The costs of protocol version 2, and their table in
//! docs/reference/instructions.md, come from this benchmark.

use super::meter::timed;
use super::setup::{CHAIN, id, unsigned_steps};
use super::table::{Budget, Table};
use super::{Options, table::median};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions};
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::{ProtocolVersion, RULES_LATEST};
use quorate_types::state::{
    Account, AccountKey, AccountStatus, AssetRules, DataHead, Roles, RulesEntry, StateKey, StateValue,
    asset_id,
};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{AccountId, Amount, AssetId, Digest, Height, PublicKey, TimestampMs};
use std::collections::BTreeMap;

pub(crate) const ROWS: [&str; 1] = ["instruction"];

/// The assumed write speed of a disk, in bytes per microsecond. An instruction's load is the
/// greater of its CPU time and the time to write its bytes.
const BYTES_A_MICROSECOND: f64 = 200.0;
/// The number of transactions in each measured block.
const TRANSACTIONS: usize = 32;
/// The number of blocks that are measured for each kind of instruction.
const ROUNDS: usize = 5;
/// Maximum number of steps (instructions) in a measured transaction.
const STEPS: usize = 24;
const MANY: usize = TRANSACTIONS * ROUNDS * STEPS;
/// The index of the first account that the measured instructions act on. Each such account has the maximum
/// number of keys.
const TARGETS: usize = 1_000;
/// The first index of the benchmark accounts that do not exist in the initial state.
const NOBODY: usize = 100_000;

/// The worst case of one kind of instruction: the number of steps per transaction, and a function
/// that creates a step from its number and its sender.
struct Kind {
    name: &'static str,
    steps: usize,
    make: fn(usize, AccountId) -> Instruction,
}

fn sound(i: usize) -> AccountId {
    SecretKey::from_seed(&id(i).0).public().into()
}

fn target(i: usize) -> AccountId {
    id(TARGETS + i)
}

fn keys() -> List<AccountKey, 0, 16> {
    let mut keys: Vec<_> =
        (0..16).map(|i| AccountKey { key: PublicKey(sound(NOBODY + i).0), weight: 1 }).collect();
    keys.sort_unstable_by_key(|key| key.key);
    List::new(keys).unwrap()
}

fn name(i: usize) -> Bytes<128> {
    let mut name = vec![7; 120];
    name.extend((i as u64).to_le_bytes());
    Bytes::new(name).unwrap()
}

fn symbol(i: usize) -> Text<16> {
    Text::new(format!("{i:016}")).unwrap()
}

fn pay(to: AccountId, asset: AssetId) -> Instruction {
    Instruction::Transfer { to, asset, amount: Amount(1), memo: Bytes::default() }
}

/// Returns the id of the asset that `sender` issues.
fn own(sender: AccountId) -> AssetId {
    asset_id(sender, &Text::new("OWN").unwrap())
}

fn put(namespace: AccountId, place: usize, bytes: usize) -> Instruction {
    Instruction::PutData { namespace, key: name(place), value: value(bytes) }
}

fn value(bytes: usize) -> Bytes<16_384> {
    Bytes::new(vec![9; bytes]).unwrap()
}

fn digest() -> Digest {
    Digest(*blake3::hash(&value(16_384)).as_bytes())
}

const RULES: AssetRules = AssetRules { mint: true, burn: true, freeze: true };

/// The instructions to measure, ordered so that each finds the state that it needs.
static KINDS: [Kind; 18] = [
    Kind {
        name: "`require_height_below`",
        steps: STEPS,
        make: |_, _| Instruction::RequireHeightBelow { height: Height(u64::MAX) },
    },
    Kind { name: "`transfer`", steps: STEPS, make: |i, _| pay(target(i), AssetId::NATIVE) },
    Kind {
        name: "`transfer` to a new account",
        steps: STEPS,
        make: |i, _| pay(sound(NOBODY + 20 + i), AssetId::NATIVE),
    },
    Kind {
        name: "`transfer` of an asset",
        steps: STEPS,
        make: |i, sender| pay(target(MANY + i), own(sender)),
    },
    Kind {
        name: "`create_asset`",
        steps: STEPS,
        make: |i, _| Instruction::CreateAsset {
            symbol: symbol(i),
            decimals: 0,
            rules: RULES,
            supply_max: None,
            supply: Amount(1),
        },
    },
    Kind {
        name: "`mint`",
        steps: STEPS,
        make: |i, sender| Instruction::Mint {
            asset: asset_id(sender, &symbol(i)),
            to: target(2 * MANY + i),
            amount: Amount(1),
        },
    },
    Kind {
        name: "`burn`",
        steps: STEPS,
        make: |i, sender| Instruction::Burn { asset: asset_id(sender, &symbol(i)), amount: Amount(1) },
    },
    Kind {
        name: "`freeze_holder`",
        steps: STEPS,
        make: |i, sender| Instruction::FreezeHolder {
            asset: asset_id(sender, &symbol(i)),
            holder: target(3 * MANY + i),
            frozen: true,
        },
    },
    Kind {
        name: "`register_account`",
        steps: STEPS,
        make: |i, _| Instruction::RegisterAccount {
            account: sound(2 * NOBODY + i),
            organisation: None,
            roles: Roles::MEMBER,
        },
    },
    Kind {
        name: "`set_account_keys`, 16 keys",
        steps: STEPS,
        make: |i, _| Instruction::SetAccountKeys {
            account: target(4 * MANY + i),
            keys: keys(),
            threshold: 1,
        },
    },
    Kind {
        name: "`set_account_status`",
        steps: STEPS,
        make: |i, _| Instruction::SetAccountStatus {
            account: target(5 * MANY + i),
            status: AccountStatus::Frozen,
        },
    },
    Kind {
        name: "`require_data`",
        steps: STEPS,
        make: |i, sender| Instruction::RequireData {
            namespace: sender,
            key: name(i),
            digest: Some(digest()),
        },
    },
    Kind {
        name: "`transfer_data`",
        steps: STEPS,
        make: |i, sender| Instruction::TransferData {
            namespace: sender,
            key: name(i),
            to: target(6 * MANY + i),
        },
    },
    Kind {
        name: "`delete_data`",
        steps: STEPS,
        make: |i, sender| Instruction::DeleteData { namespace: sender, key: name(MANY + i) },
    },
    Kind { name: "`put_data`, short", steps: STEPS, make: |i, sender| put(sender, 2 * MANY + i, 1) },
    Kind { name: "`put_data`, 16 KiB", steps: 1, make: |i, sender| put(sender, 3 * MANY + i, 16_384) },
    Kind {
        name: "`anchor_document`",
        steps: STEPS,
        make: |i, _| Instruction::AnchorDocument {
            digest: Digest(id(i).0),
            size: 1,
            metadata: Bytes::new(vec![1; 1_024]).unwrap(),
        },
    },
    Kind {
        name: "`require_balance`",
        steps: STEPS,
        make: |i, sender| Instruction::RequireBalance {
            account: target(7 * MANY + i),
            asset: own(sender),
            at_least: Amount(0),
        },
    },
];

fn genesis() -> GenesisState {
    let mut entries = BTreeMap::new();
    let rules = RulesEntry { version: RULES_LATEST, decided: TimestampMs(1) };
    entries.insert(StateKey::Rules, StateValue::Rules(rules));
    for i in 0..TRANSACTIONS {
        let roles = Roles::ADMIN | Roles::ISSUER | Roles::MEMBER;
        let account = Account { balance: Amount(1 << 60), ..Account::new(None, roles) };
        entries.insert(StateKey::Account(id(i)), StateValue::Account(account));
    }
    for i in 0..8 * MANY {
        let account = Account { keys: keys(), ..Account::default() };
        entries.insert(StateKey::Account(target(i)), StateValue::Account(account));
    }
    // Create the entries that steps transfer, read or delete. Other accounts have paid for them.
    for i in 0..2 * MANY {
        let owner = id(i % MANY / STEPS % TRANSACTIONS);
        let head =
            DataHead { owner, payer: target(i % MANY), height: Height(0), digest: digest(), length: 16_384 };
        entries.insert(StateKey::Data(owner, name(i)), StateValue::DataHead(head));
        entries.insert(StateKey::DataValue(owner, name(i)), StateValue::DataValue(value(16_384)));
    }
    let parameters =
        Parameters { block_work_max: 10_000_000, block_bytes_max: 3 << 20, ..Parameters::default() };
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), parameters, entries)
}

/// Returns the microseconds and the bytes written per instruction of one kind, as medians over the measured
/// blocks.
fn measure(ledger: &mut Ledger, nonces: &mut u64, kind: &Kind) -> (f64, f64) {
    let mut times = Vec::new();
    let mut bytes = Vec::new();
    for round in 0..ROUNDS {
        let made = (0..TRANSACTIONS).map(|j| {
            let first = (round * TRANSACTIONS + j) * kind.steps;
            let steps = (first..first + kind.steps).map(|i| (kind.make)(i, id(j)));
            unsigned_steps(id(j), *nonces, steps.collect())
        });
        let block = next_block(ledger, made.collect());
        let ((), span) = timed(|| {
            ledger.validate(&block, |_| true).unwrap();
            let done = commit(ledger, &block, &[0, 1, 2]).unwrap();
            assert!(
                done.receipts
                    .iter()
                    .all(|receipt| !receipt.events.is_empty() || kind.name.contains("require")),
                "{}: {:?}",
                kind.name,
                done.receipts[0]
            );
            while ledger.write_behind(128).unwrap() {}
        });
        *nonces += 1;
        let steps = (TRANSACTIONS * kind.steps) as f64;
        times.push(span.cpu_us / steps);
        bytes.push(ledger.written() as f64 / steps);
    }
    (median(&times), median(&bytes))
}

pub(crate) fn run(options: &Options, table: &mut Table) {
    let folder = options.temporary();
    let rules = ProtocolVersion::of(RULES_LATEST).unwrap();
    let settings = LedgerOptions { background: false, ..options.ledger() };
    let mut ledger = settings.open(folder.path(), &genesis()).unwrap().ledger;
    let mut nonces = 0;
    // Each sender issues its own asset.
    let supply = Amount(1 << 60);
    let symbol = Text::new("OWN").unwrap();
    let own = Instruction::CreateAsset { symbol, decimals: 0, rules: RULES, supply_max: None, supply };
    let made = (0..TRANSACTIONS).map(|j| unsigned_steps(id(j), nonces, vec![own.clone()]));
    let block = next_block(&ledger, made.collect());
    commit(&mut ledger, &block, &[0, 1, 2]).unwrap();
    nonces += 1;
    // The first run only warms the caches.
    let (empty_us, empty_bytes) = {
        measure(&mut ledger, &mut nonces, &KINDS[0]);
        measure(&mut ledger, &mut nonces, &KINDS[0])
    };
    println!("| instruction, at its worst | work | µs | bytes written | load a unit |");
    println!("| --- | --- | --- | --- | --- |");
    for kind in &KINDS[1..] {
        let (us, bytes) = measure(&mut ledger, &mut nonces, kind);
        let us = us - empty_us;
        let bytes = bytes - empty_bytes;
        let step = (kind.make)(MANY - 1, id(0));
        let sent = borsh::object_length(&step).unwrap() as u64 / 1_024;
        let work = (rules.costs.instruction)(&step) + sent;
        let load = us.max(bytes / BYTES_A_MICROSECOND) / work as f64;
        println!("| {} | {work} | {us:.0} | {bytes:.0} | {load:.1} |", kind.name);
        table.values(&format!("instruction {}", kind.name), "µs", vec![us], Budget::None);
    }
}
