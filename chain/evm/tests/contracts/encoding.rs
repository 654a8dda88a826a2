//! Pins the encoding of everything that protocol version 3 adds, written out as `docs/reference/formats.md`
//! describes them (C28).

use crate::world::*;
use quorate_types::codec::{Bytes, List, decode, encode};
use quorate_types::contracts::*;
use quorate_types::crypto::Domain;
use quorate_types::receipt::{Event, ExecutionError::*};
use quorate_types::state::{Roles, StateKey as Key, StateValue as Value};
use quorate_types::transaction::KeyWitness;
use quorate_types::*;

/// Asserts that a value encodes to the concatenated parts, and decodes from them.
macro_rules! golden {
    ($($value:expr => $($part:expr),+;)*) => {$(
        let value = $value;
        let bytes = [$(&$part[..]),+].concat();
        assert_eq!((encode(&value), decode(&bytes)), (bytes, Ok(value)));
    )*};
}

const ADDRESS: Address = Address([1; 20]);
const WORD: Word = Word([2; 32]);
const ID: [u8; 32] = [3; 32];
const SETTINGS: ContractSettings = ContractSettings::new(ContractMode::Deployers, 7);
const SEVEN: [u8; 8] = 7u64.to_le_bytes();
const ONE: [u8; 4] = 1u32.to_le_bytes();

fn byte<const MAX: usize>() -> Bytes<MAX> {
    Bytes::new(vec![9]).unwrap()
}

#[test]
fn instructions_and_witnesses() {
    let approvals = List::new(vec![decision::Approval::default()]).unwrap();
    let r = WORD;
    let s = Word(ID);
    let authenticator_data = byte();
    let client_data = byte();
    golden! {
        Instruction::RequireTimeBefore { time_ms: TimestampMs(7) } => [68], SEVEN;
        Instruction::RequireTimeFrom { time_ms: TimestampMs(7) } => [69], SEVEN;
        Instruction::SetContracts { settings: SETTINGS, approvals } => [83, 1], SEVEN, ONE, [0; 74];
        Instruction::Ethereum { gas: 7, raw: byte() } => [96], SEVEN, ONE, [9];
        Instruction::CallContract { address: ADDRESS, value: Amount(7), gas: 7, input: byte() } => [97], ADDRESS.0, SEVEN, [0; 8], SEVEN, ONE, [9];
        Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(ID) } => [98, 1], ID;
        KeyWitness::Secp256k1 { address: ADDRESS, r, s, parity: true } => [2], ADDRESS.0, WORD.0, ID, [1];
        KeyWitness::P256 { key: [4; 33], r, s } => [3], [4; 33], WORD.0, ID;
        KeyWitness::Passkey { key: [4; 33], r, s, authenticator_data, client_data } => [4], [4; 33], WORD.0, ID, ONE, [9], ONE, [9];
        Roles::DEPLOYER => [16, 0];
    }
}

#[test]
fn state_entries() {
    golden! {
        (Key::Contracts, Value::Contracts(ContractsEntry::new(SETTINGS, 7))) => [7, 7, 1], SEVEN, SEVEN;
        (Key::DebitsByOthers(AccountId(ID)), Value::DebitsByOthers(7)) => [19], ID, [19], SEVEN;
        (Key::Contract(ADDRESS), Value::Contract(WORD)) => [64], ADDRESS.0, [64], WORD.0;
        (Key::Code(WORD), Value::Code(byte())) => [65], WORD.0, [65], ONE, [9];
        (Key::Slot(ADDRESS, WORD), Value::Slot(WORD, AccountId(ID))) => [66], ADDRESS.0, WORD.0, [66], WORD.0, ID;
        (Key::Link(ADDRESS), Value::Link(Digest(ID))) => [67], ADDRESS.0, [67], ID;
        (Key::RecentBlock(7), Value::RecentBlock(7, BlockHash(ID))) => [68, 7, 68], SEVEN, ID;
    }
}

#[test]
fn events_and_errors() {
    let logs = List::new(vec![Log::new(ADDRESS, List::new(vec![WORD]).unwrap(), byte())]).unwrap();
    let balances = List::new(vec![BalanceChange {
        account: AccountId(ID),
        asset: AssetId::NATIVE,
        before: Amount(0),
        after: Amount(7),
    }])
    .unwrap();
    golden! {
        Event::ContractsSet { settings: SETTINGS } => [83, 1], SEVEN;
        Event::ContractRan { gas_used: 7, created: Some(ADDRESS), contracts: List::new(vec![ADDRESS]).unwrap(), logs, balances } =>
            [96], SEVEN, [1], ADDRESS.0, ONE, ADDRESS.0, ONE, ADDRESS.0, ONE, WORD.0, ONE, [9], ONE, ID, [0; 48], SEVEN, [0; 8];
        Event::ContractFailed { gas_used: 7, revert_data: byte() } => [97], SEVEN, ONE, [9];
        Event::AddressLinked { address: ADDRESS, id: Digest(ID) } => [98], ADDRESS.0, ID;
        [Reverted, Halted, EngineFault, AddressTaken, ConditionTime] => [30, 31, 32, 33, 68];
    }
}

#[test]
fn names_and_reserved_addresses() {
    assert_eq!(ADDRESS.account().0[..], [&b"quorate/evm/"[..], &ADDRESS.0].concat());
    assert!(PublicKey::of_p256(&[2; 33]).0.starts_with(b"quorate/p256"));
    assert!(PublicKey::of_passkey(&[2; 33]).0.starts_with(b"quorate/pkey"));
    assert_eq!(
        [Domain::Address.tag(), Domain::Contracts.tag()],
        [&b"quorate/address/1\0"[..], b"quorate/contracts/1\0"]
    );
    let hash = crypto::hash(Domain::Address, &id(1).0);
    assert_eq!(account_address(id(1)).0[..], [&[0xff, 0xff, 0xff, 0xfe], &hash[..16]].concat());
    assert_eq!(asset_address(AssetId(ID)).0[..], [&[0xff; 4], &ID[..16]].concat());
}
