//! Fuzz targets for bytes from peers, clients and disk. Decoding must never panic, and each value must have
//! only one encoding.

use super::genuine;
use super::script::Script;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_consensus::message::verify;
use quorate_consensus::{
    CommittedTip, Config, DurableState, Evidence, Input, Message, Now, Record, Replica, Time,
};
use quorate_ledger::{StoreCheckpoint, journal::Position};
use quorate_types::block::BlockResult;
use quorate_types::certificate::CertifiedHeader;
use quorate_types::codec::{decode, encode};
use quorate_types::contracts::EthereumTransaction;
use quorate_types::crypto::{SignedMessage, verify_batch, verify_zip215};
use quorate_types::instruction::Instruction;
use quorate_types::merkle::MerkleProof;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{Event, Receipt};
use quorate_types::state::tree::{Prefix, Proof};
use quorate_types::state::{Changes, StateKey, StateValue, value_hash};
use quorate_types::transaction::{TransactionBody, verify_transactions};
use quorate_types::validator::{Card, Presence};
use quorate_types::{
    Address, Block, CommitCertificate, Header, Height, PreparedCertificate, TimestampMs, Transaction,
    ValidatorIndex, ValidatorSet, Word,
};
use std::fmt::Debug;

/// Maximum number of input bytes in which length fields are falsified.
const HOSTILE_BYTES_MAX: usize = 2 * 1024;

/// Decodes the whole input, and asserts that the value encodes to the same bytes.
pub(super) fn canonical<T: BorshSerialize + BorshDeserialize + PartialEq + Debug>(data: &[u8]) -> Option<T> {
    let value = decode::<T>(data).ok()?;
    assert!(encode(&value) == data, "another encoding of {value:?}");
    Some(value)
}

/// Fuzzes consensus messages. The encoding must be canonical, and verification must accept exactly the
/// genuine messages.
pub fn message(data: &[u8]) {
    let Some(message) = canonical::<Message>(data) else { return };
    let expected = genuine::message(&message);
    let verdict = verify(message.clone(), &genuine::context());
    assert_eq!(verdict.is_ok(), expected, "{verdict:?} of {message:?}");
    let again = message.signer(&genuine::context());
    assert!(again.is_some() || matches!(message, Message::Certificate(_)));
}

/// Fuzzes the records of the vote log, in which a validator persists what it has signed. The encoding must be
/// canonical. Applying the record, compacting the state and starting a replica from it must not panic.
pub fn record(data: &[u8]) {
    let Some(record) = canonical::<Record>(data) else { return };
    let mut state = DurableState::default();
    state.apply(record.clone());
    state.apply(record);
    state.forget(Height(u64::MAX));
    let snapshot = Record::Snapshot(Box::new(state.clone()));
    let mut again = DurableState::default();
    again.apply(decode(&encode(&snapshot)).expect("a snapshot decodes"));
    assert_eq!(again, state);
    let context = genuine::context();
    let tip = CommittedTip {
        height: context.start_height,
        block: context.start_block,
        result: context.start_result,
        timestamp_ms: TimestampMs(1),
        certificate: None,
    };
    let config = Config {
        context,
        me: Some(ValidatorIndex(0)),
        window: 4,
        timeout_base_ms: 300,
        timeout_max_ms: 10_000,
        status_ms: 100,
        max_ahead_ms: 2_000,
        batch_wait_ms: 5,
        max_idle_ms: 0,
    };
    let now = Now { time: Time(0), clock: TimestampMs(10) };
    let (mut replica, _) = Replica::start(now, config, state, tip, [], Vec::new());
    for _ in 0..4 {
        let Some(time) = replica.deadline() else { return };
        replica.step(Now { time, ..now }, Input::Tick);
    }
}

/// Fuzzes evidence of misbehaviour. The encoding must be canonical, and verification must accept exactly the
/// valid evidence.
pub fn evidence(data: &[u8]) {
    let Some(evidence) = canonical::<Evidence>(data) else { return };
    let expected = genuine::evidence(&evidence);
    let verdict = evidence.verify(&genuine::context());
    assert_eq!(verdict.is_ok(), expected, "{verdict:?} of {evidence:?}");
    assert!(verdict.is_err() || verdict == Ok(evidence.accused()));
}

/// Fuzzes client transactions. The encoding must be canonical, and single and batch signature verification
/// must agree.
pub fn transaction(data: &[u8]) {
    let Ok(transaction) = Transaction::from_bytes(data) else { return };
    assert_eq!(transaction.bytes(), data);
    let again = encode(&(transaction.body().clone(), ()));
    assert!(data.starts_with(&again), "another encoding of {:?}", transaction.body());
    let signers: Vec<_> = transaction.signers().collect();
    assert!(signers.windows(2).all(|two| two[0] < two[1]), "signers out of order");
    let message = transaction.signed_bytes(genuine::CHAIN);
    let signed: Vec<SignedMessage<'_>> = transaction.signed_messages(&message).collect();
    let singly: Vec<_> = signed.iter().map(|one| verify_zip215(*one)).collect();
    let many: Vec<_> = signed.iter().cycle().take(4.max(signed.len())).copied().collect();
    assert_eq!(verify_batch(&many)[..singly.len()], singly);
    let valid = transaction.verify_signatures(genuine::CHAIN);
    assert_eq!(verify_transactions(genuine::CHAIN, &[&transaction; 4]), [valid; 4]);
    if let Some(raw) = transaction.ethereum_raw() {
        ethereum_transaction(raw);
    } else {
        let witnesses: Vec<_> = transaction.witnesses().collect();
        assert_eq!(valid, witnesses.iter().all(|witness| witness.verify(&message)));
        assert_eq!(
            Transaction::with_witnesses(transaction.body().clone(), witnesses).as_ref(),
            Ok(&transaction)
        );
    }
    let inside = encode(&vec![transaction.clone()]);
    assert_eq!(decode::<Vec<Transaction>>(&inside), Ok(vec![transaction]));
}

/// Encodes an RLP list of items that are already encoded.
pub(super) fn rlp_list(items: &[u8]) -> Vec<u8> {
    let mut header = Vec::new();
    alloy_rlp::Header { list: true, payload_length: items.len() }.encode(&mut header);
    [&header, items].concat()
}

/// Decodes a raw Ethereum transaction. If it decodes, encoding its fields with the RLP library gives the same bytes.
pub fn ethereum_transaction(data: &[u8]) {
    let Ok(decoded) = EthereumTransaction::decode(data) else { return };
    let number =
        |word: Word| alloy_rlp::encode(&word.0[word.0.iter().take_while(|byte| **byte == 0).count()..]);
    let list = |items: Vec<Vec<u8>>| rlp_list(&items.concat());
    let access = |(address, slots): &(Address, Vec<Word>)| {
        list(vec![
            alloy_rlp::encode(address.0),
            list(slots.iter().map(|slot| alloy_rlp::encode(slot.0)).collect()),
        ])
    };
    let is_typed = decoded.kind > 0;
    let fields = [
        decoded.chain_id.filter(|_| is_typed).map(alloy_rlp::encode),
        Some(alloy_rlp::encode(decoded.nonce)),
        decoded.priority_fee.map(number),
        Some([number(decoded.gas_price), alloy_rlp::encode(decoded.gas)].concat()),
        Some(alloy_rlp::encode(decoded.to.as_ref().map_or(&[][..], |to| &to.0))),
        Some([number(decoded.value), alloy_rlp::encode(decoded.input)].concat()),
        is_typed.then(|| list(decoded.access_list.iter().map(access).collect())),
        Some([alloy_rlp::encode(decoded.v()), number(decoded.r), number(decoded.s)].concat()),
    ];
    let again =
        [Vec::from_iter(is_typed.then_some(decoded.kind)), list(fields.into_iter().flatten().collect())];
    assert!(again.concat() == data, "another encoding of {decoded:?}");
    let wrapper =
        decoded.sender().and_then(|sender| Transaction::wrap_ethereum(genuine::CHAIN, sender, data).ok());
    let is_valid = decoded.has_replay_protection_or_is_keyless();
    assert!(wrapper.is_none_or(|wrapper| wrapper.verify_signatures(genuine::CHAIN) == is_valid));
}

/// Number of types that [`chain_value`] can decode.
pub const CHAIN_VALUES: u8 = 23;

/// Fuzzes the chain's other types, selected by the first byte. The encoding must be canonical, and computing
/// derived values such as hashes must not panic.
pub fn chain_value(data: &[u8]) {
    let mut script = Script::new(data);
    let kind = script.byte() % CHAIN_VALUES;
    let data = script.rest();
    match kind {
        0 => block(data),
        1 => drop(canonical::<Header>(data).map(|header| header.hash())),
        2 => certificate(data),
        3 => drop(canonical::<PreparedCertificate>(data).map(|p| {
            let set = &genuine::context().set;
            assert_eq!(p.verify(set, genuine::CHAIN).is_ok(), genuine::prepared(&p), "{p:?}");
        })),
        4 => drop(canonical::<CertifiedHeader>(data)),
        5 => drop(canonical::<Receipt>(data).map(|receipt| receipt.hash())),
        6 => validator_set(data),
        7 => drop(canonical::<Parameters>(data).map(|parameters| parameters.check())),
        8 => drop(canonical::<StateKey>(data).map(|key| key.hash())),
        9 => drop(canonical::<StateValue>(data).map(|value| value_hash(&StateKey::Parameters, &value))),
        10 => drop(canonical::<MerkleProof>(data)),
        11 => drop(canonical::<Proof>(data).map(|proof| proof.depth())),
        12 => drop(
            canonical::<Prefix>(data).map(|prefix| (prefix.range(), prefix.child(1), format!("{prefix}"))),
        ),
        13 => drop(canonical::<Changes>(data)),
        14 => drop(canonical::<Presence>(data)),
        15 => drop(canonical::<Card>(data).map(|card| card.verify())),
        16 => drop(canonical::<BlockResult>(data).map(|result| result.hash())),
        17 => drop(canonical::<Event>(data)),
        18 => drop(canonical::<Instruction>(data)),
        19 => drop(canonical::<TransactionBody>(data)),
        20 => drop(canonical::<Position>(data)),
        21 => drop(canonical::<StoreCheckpoint>(data)),
        _ => drop(canonical::<(StateKey, StateValue)>(data)),
    }
}

fn block(data: &[u8]) {
    let Some(block) = canonical::<Block>(data) else { return };
    let hash = block.hash();
    let sealed = quorate_consensus::SealedBlock::new(block.clone());
    assert_eq!(sealed.is_some(), block.is_bound());
    assert!(sealed.is_none_or(|sealed| sealed.hash() == hash && encode(&sealed) == data));
}

fn certificate(data: &[u8]) {
    let Some(certificate) = canonical::<CommitCertificate>(data) else { return };
    let verdict = certificate.verify(&genuine::context().set, genuine::CHAIN);
    assert_eq!(verdict.is_ok(), genuine::committed(&certificate), "{verdict:?} of {certificate:?}");
}

fn validator_set(data: &[u8]) {
    let Some(set) = canonical::<ValidatorSet>(data) else { return };
    let quorum = set.quorum();
    assert!(2 * quorum.q() > quorum.n() + quorum.f() && quorum.q() <= quorum.n());
    for view in [0, 1, 7, u64::MAX] {
        let primary = set.primary(quorate_types::Epoch(u64::MAX), quorate_types::View(view));
        assert!(set.get(primary).is_some());
    }
    // Decoding does not validate keys, but constructing the set again does.
    let made = ValidatorSet::new(set.validators().to_vec());
    assert!(made.is_err() || made.is_ok_and(|made| made.hash() == set.hash()));
}

/// Fuzzes length fields. The first byte selects a type, and each possible length field in the rest is in turn
/// set to a huge value. Decoding must not spend memory or time on data that is absent.
pub fn hostile_lengths(data: &[u8]) {
    let mut script = Script::new(data);
    let kind = script.byte();
    let data = script.rest();
    let mut hostile = data[..data.len().min(HOSTILE_BYTES_MAX)].to_vec();
    for at in 0..hostile.len().saturating_sub(3) {
        for lie in [u32::MAX, i32::MAX as u32, 20_000] {
            let kept: [u8; 4] = [hostile[at], hostile[at + 1], hostile[at + 2], hostile[at + 3]];
            hostile[at..at + 4].copy_from_slice(&lie.to_le_bytes());
            match kind % 6 {
                0 => drop(decode::<Message>(&hostile)),
                1 => drop(decode::<Record>(&hostile)),
                2 => drop(decode::<Evidence>(&hostile)),
                3 => drop(Transaction::from_bytes(&hostile)),
                4 => drop(decode::<Block>(&hostile)),
                _ => drop(decode::<CertifiedHeader>(&hostile)),
            }
            hostile[at..at + 4].copy_from_slice(&kept);
        }
    }
}
