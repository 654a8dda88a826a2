//! Builds the block with the most writes for each kind of instruction.
//!
//! `cargo test --profile optimised -p quorate-engine heaviest -- --nocapture` prints the cost of each.

use super::*;
use quorate_ledger::fixture::commit;
use quorate_types::codec::{List, Text, encode};
use quorate_types::ids::OrganisationId;
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::{
    ACCOUNT_KEYS_MAX, AccountKey, AccountStatus, Asset, AssetRules, Holding, Organisation, Roles, asset_id,
};
use quorate_types::transaction::TRANSACTION_BYTES_BEFORE_V3;
use quorate_types::{AccountId, Amount, AssetId, Digest};
use std::sync::LazyLock;

/// The number of pending transactions of each kind. It exceeds a block's capacity, except in debug builds,
/// which are slow.
const WAITING: usize = if cfg!(debug_assertions) { 20 } else { 500 };
/// The number of extra accounts, each with the maximum number of keys, and of organisations with the longest
/// names.
const OTHERS: usize = 1_024;
/// The number of key-value entries in the test's genesis state, each of the maximum length.
const ENTRIES: usize = 10 * INSTRUCTIONS_MAX;

fn id(kind: u8, number: usize) -> [u8; 32] {
    let mut id = [kind; 32];
    id[..8].copy_from_slice(&number.to_le_bytes());
    id
}

fn account(number: usize) -> AccountId {
    AccountId(id(7, number % OTHERS))
}

fn organisation(number: usize) -> OrganisationId {
    OrganisationId(id(8, number % OTHERS))
}

fn entry_name(number: usize) -> Bytes<128> {
    Bytes::new((number % ENTRIES).to_le_bytes().to_vec()).unwrap()
}

fn asset() -> AssetId {
    asset_id(client().public().into(), &Text::new("A").unwrap())
}

/// As many keys as an account may have; the client's is among them.
static KEYS: LazyLock<List<AccountKey, 0, ACCOUNT_KEYS_MAX>> = LazyLock::new(|| {
    let key = |seed| AccountKey { key: SecretKey::from_seed(&[seed; 32]).public(), weight: 1 };
    let mut keys: Vec<_> = (1..=ACCOUNT_KEYS_MAX as u8).map(key).collect();
    keys.sort_by_key(|one| one.key);
    List::new(keys).unwrap()
});

/// Returns a genesis state in which the client has every permission and owns everything.
fn rich() -> GenesisState {
    let owner: AccountId = client().public().into();
    let plenty = Amount(1 << 100);
    let name = Text::new("n".repeat(64)).unwrap();
    let first = Account { balance: plenty, roles: Roles::ALL, holdings: 1, ..Account::default() };
    let rules = AssetRules { mint: true, burn: true, freeze: true };
    let made = Asset {
        issuer: Some(owner),
        symbol: Text::new("A").unwrap(),
        decimals: 0,
        rules,
        supply_max: None,
        supply: plenty,
    };
    let value = Bytes::new(vec![7; DATA_VALUE_BYTES_MAX]).unwrap();
    let data = DataEntry { owner, payer: owner, value, height: Height::ZERO };
    let other = Account { keys: KEYS.clone(), threshold: 1, ..Account::default() };
    let mut all = std::collections::BTreeMap::from([
        (StateKey::Account(owner), StateValue::Account(first)),
        (StateKey::Asset(asset()), StateValue::Asset(made)),
        (StateKey::Balance(owner, asset()), StateValue::Balance(Holding { amount: plenty, frozen: false })),
    ]);
    for number in 0..OTHERS {
        all.insert(StateKey::Account(account(number)), StateValue::Account(other.clone()));
        let named = StateValue::Organisation(Organisation::new(name.clone()));
        all.insert(StateKey::Organisation(organisation(number)), named);
    }
    for number in 0..ENTRIES {
        all.insert(StateKey::Data(owner, entry_name(number)), StateValue::Data(data.clone()));
    }
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), all)
}

/// Returns instruction number `number` of the given kind, or `None` if `kind` is past the last one.
fn instruction(kind: usize, number: usize) -> Option<Instruction> {
    let own: AccountId = client().public().into();
    let to = account(number);
    let key = entry_name(number);
    let memo = Bytes::default();
    let asset = asset();
    // Only a valid public key can be registered.
    let new = |kind| SecretKey::from_seed(&id(kind, number)).public().0;
    Some(match kind {
        0 => Instruction::RegisterOrganisation {
            organisation: OrganisationId(new(9)),
            name: Text::new("o").unwrap(),
        },
        1 => Instruction::SetOrganisationStatus {
            organisation: organisation(number),
            status: AccountStatus::Frozen,
        },
        2 => Instruction::RegisterAccount {
            account: AccountId(new(10)),
            organisation: None,
            roles: Roles::MEMBER,
        },
        3 => Instruction::SetAccountKeys { account: own, keys: KEYS.clone(), threshold: 1 },
        4 => Instruction::SetAccountRoles { account: to, roles: Roles::AUDITOR },
        5 => Instruction::SetAccountStatus { account: to, status: AccountStatus::Frozen },
        6 => Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo },
        7 => Instruction::Transfer { to, asset, amount: Amount(1), memo },
        8 => Instruction::CreateAsset {
            symbol: Text::new(format!("B{number}")).unwrap(),
            decimals: 0,
            rules: AssetRules::default(),
            supply_max: None,
            supply: Amount(1),
        },
        9 => Instruction::Mint { asset, to, amount: Amount(1) },
        10 => Instruction::Burn { asset, amount: Amount(1) },
        11 => Instruction::FreezeHolder { asset, holder: to, frozen: true },
        12 => Instruction::PutData { namespace: own, key, value: Bytes::default() },
        13 => Instruction::DeleteData { namespace: own, key },
        14 => Instruction::TransferData { namespace: own, key, to: own },
        15 => Instruction::AnchorDocument {
            digest: Digest(id(11, number)),
            size: 1,
            metadata: Bytes::default(),
        },
        16 => Instruction::RequireHeightBelow { height: Height(u64::MAX) },
        _ => return None,
    })
}

#[test]
fn the_heaviest_blocks_write_no_more_than_their_share() {
    let genesis = rich();
    for (kind, first) in (0..).map_while(|kind| Some((kind, instruction(kind, 0)?))) {
        let mut node = Node::from(&genesis);
        let fit = (TRANSACTION_BYTES_BEFORE_V3 - 1_024) / encode(&first).len();
        let at_once = fit.min(INSTRUCTIONS_MAX);
        // What is deleted once is gone.
        let waiting = match first {
            Instruction::DeleteData { .. } => WAITING.min(ENTRIES / INSTRUCTIONS_MAX),
            _ => WAITING,
        };
        for nonce in 0..waiting {
            let steps = nonce * at_once..(nonce + 1) * at_once;
            let steps = steps.map(|number| instruction(kind, number).unwrap()).collect();
            // Until its quota is spent, or the pool has enough of it.
            if node.mempool.insert_one(signed(nonce as u64, steps)).is_err() {
                break;
            }
        }
        let chosen = node.next_batch();
        let block = next_block(&node.executor.ledger, chosen);
        assert!(!block.transactions.is_empty());
        let begun = Instant::now();
        let committed = commit(&mut node.executor.ledger, &block, &[0, 1, 2]).unwrap();
        let took = begun.elapsed();
        let failed = committed.receipts.iter().find(|receipt| receipt.status != ReceiptStatus::Success);
        assert_eq!(failed, None, "{:?}", first);
        let sent: usize = block.transactions.iter().map(|one| one.bytes().len()).sum();
        let written = node.executor.ledger.written();
        println!(
            "{:<24} {:>4} transactions, {:>8} bytes; {:>9} written; {} ms",
            format!("{:?}", first).split(' ').next().unwrap(),
            block.transactions.len(),
            sent,
            written,
            took.as_millis()
        );
        assert!(written <= WRITTEN_PER_BYTE * sent as u64 + EXCESS_MAX, "{written} of {sent}");
    }
}
