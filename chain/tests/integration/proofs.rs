//! Tests that the proofs from a small ledger verify, and that altered proofs are rejected.

use quorate_ledger::fixture::{block_by, commit, next_block};
use quorate_ledger::{GenesisState, Ledger, LedgerOptions, Reader};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::proof::*;
use quorate_types::state::{Account, AssetRules, BALANCES_MAX, StateKey, StateReader, StateValue, balances};
use quorate_types::validator::fixture::{consensus_key, validator_set};
use quorate_types::{
    AccountId, Amount, AssetId, CertifiedHeader, ChainId, Digest, Epoch, Height, Nonce, TimestampMs,
    Transaction, TransactionBody, ValidatorIndex,
};
use std::collections::BTreeMap;
use tempfile::TempDir;

const CHAIN: ChainId = ChainId([7; 32]);

fn key() -> SecretKey {
    SecretKey::from_seed(&[1; 32])
}

fn alice() -> AccountId {
    key().public().into()
}

/// Returns a ledger with one block, in which Alice creates two assets.
fn ledger() -> (Ledger, Reader, TempDir) {
    let rich = Account { balance: Amount(9), roles: quorate_types::state::Roles::ALL, ..Account::default() };
    let entries = BTreeMap::from([(StateKey::Account(alice()), StateValue::Account(rich))]);
    let genesis = GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries);
    let directory = tempfile::tempdir().unwrap();
    let mut opened = LedgerOptions::default().open(directory.path(), &genesis).unwrap();
    let make = |nonce, symbol: &str| {
        let create = Instruction::CreateAsset {
            symbol: Text::new(symbol).unwrap(),
            decimals: 0,
            rules: AssetRules::default(),
            supply_max: None,
            supply: Amount(5),
        };
        let body = TransactionBody::new(CHAIN, alice(), Nonce(nonce), vec![create]).unwrap();
        Transaction::sign(body, CHAIN, &[&key()]).unwrap()
    };
    let block = next_block(&opened.ledger, vec![make(0, "A"), make(1, "B")]);
    commit(&mut opened.ledger, &block, &[0, 1, 3]).unwrap();
    (opened.ledger, opened.reader, directory)
}

fn light() -> LightClient {
    LightClient::new(CHAIN, validator_set(4))
}

/// Returns the entry proofs with one balance left out.
fn fewer_entries(entries: &[EntryProof]) -> Vec<EntryProof> {
    let balance = entries.iter().position(|entry| matches!(entry.key.0, StateKey::Balance(..))).unwrap();
    entries.iter().enumerate().filter(|(at, _)| *at != balance).map(|(_, entry)| entry.clone()).collect()
}

#[test]
fn what_was_read_is_proven_and_nothing_can_be_left_out() {
    let (_ledger, reader, _folder) = ledger();
    let read = |state: &quorate_ledger::RecordingReader<'_>| {
        let account = state.account_entry(alice())?.unwrap();
        balances(state, alice(), &account)
    };
    let (held, content) = reader.latest().unwrap().prove_read(read).unwrap();
    assert_eq!(held.len(), 3);
    let proof = Proof { block: reader.block(Height(1)).unwrap().unwrap().certified(), content };
    let json = serde_json::to_string(&proof).unwrap();
    assert_eq!(serde_json::from_str::<Proof>(&json).unwrap(), proof);
    proof.verify(&light()).unwrap();
    let state = ProvenState::of(&proof).unwrap();
    let account = state.account_entry(alice()).unwrap().unwrap();
    assert_eq!(balances(&state, alice(), &account).unwrap(), held);
    assert!(state.parameters().is_err(), "not in the proof, so not known");
    // Try an omitted balance, a changed value and a false absence.
    let Content::State(entries) = &proof.content else { panic!("entries of the state") };
    let with = |entries: Vec<EntryProof>| {
        let content = Content::State(List::new(entries).unwrap());
        Proof { block: proof.block.clone(), content }
    };
    let fewer = with(fewer_entries(entries));
    fewer.verify(&light()).unwrap();
    assert!(balances(&ProvenState::of(&fewer).unwrap(), alice(), &account).is_err());
    for changed in [None, entries[1].value.clone()] {
        let mut entries = entries.to_vec();
        entries[0].value = changed;
        assert!(matches!(with(entries).verify(&light()), Err(ProofError::Entry(_))));
    }
    // Proofs of absent balances must not stand in for a balance that exists.
    let unknown =
        |i: u64| StateKey::Balance(alice(), AssetId([i.to_le_bytes(); 4].concat().try_into().unwrap()));
    let read = |state: &quorate_ledger::RecordingReader<'_>| {
        (1..=BALANCES_MAX as u64).try_for_each(|i| state.get(&unknown(i)).map(drop))
    };
    let ((), absences) = reader.latest().unwrap().prove_read(read).unwrap();
    let Content::State(absences) = absences else { panic!("entries of the state") };
    let padded = with(fewer_entries(entries).into_iter().chain(absences.to_vec()).collect());
    padded.verify(&light()).unwrap();
    assert!(balances(&ProvenState::of(&padded).unwrap(), alice(), &account).is_err());
    let absent = StateKey::Asset(AssetId([9; 32]));
    let (none, content) = reader.latest().unwrap().prove_read(|state| state.get(&absent)).unwrap();
    assert_eq!(none, None);
    Proof { block: proof.block.clone(), content }.verify(&light()).unwrap();
}

#[test]
fn transactions_and_receipts_are_proven_one_by_one_and_together() {
    let (_ledger, reader, _folder) = ledger();
    let block = reader.block(Height(1)).unwrap().unwrap();
    let of = |content| Proof { block: block.certified(), content };
    let check = |content| of(content).verify(&light());
    let one = |index| Box::new(block.prove_transaction(index).unwrap());
    assert_eq!(check(Content::Transaction(one(0))), Ok(()));
    assert_eq!(check(Content::Transaction(one(1))), Ok(()));
    assert!(block.prove_transaction(2).is_none());
    let changes: [fn(&mut TransactionProof, TransactionProof); 3] = [
        |one, other| one.transaction = other.transaction,
        |one, other| one.receipt = other.receipt,
        |one, other| (one.receipt, one.receipt_path) = (other.receipt, other.receipt_path),
    ];
    for change in changes {
        let mut changed = one(0);
        change(&mut changed, *one(1));
        assert!(matches!(check(Content::Transaction(changed)), Err(ProofError::List(_))));
    }
    let transactions: Vec<_> = block.block.transactions.iter().cloned().map(HexEncoded).collect();
    let receipts: Vec<_> = block.receipts.iter().cloned().map(HexEncoded).collect();
    let all = |n: usize| Content::Transactions(List::new(transactions[..n].to_vec()).unwrap());
    assert_eq!((check(all(2)), check(all(1)).is_err()), (Ok(()), true));
    let all = |n: usize| Content::Receipts(List::new(receipts[..n].to_vec()).unwrap());
    assert_eq!((check(all(2)), check(all(1)).is_err()), (Ok(()), true));
    let mut other = of(Content::Header);
    other.verify(&light()).unwrap();
    other.block.result.state_root.0[0] ^= 1;
    assert!(matches!(other.verify(&light()), Err(ProofError::Certificate(_))));
}

#[test]
fn a_light_client_follows_the_validators_and_nobody_else() {
    let (mut ledger, reader, _folder) = ledger();
    let at = ledger.tip().timestamp_ms.next();
    let change = change_seat(CHAIN, &validator_set(4), Some(3), Some((3, 10)), at);
    let block = block_by(&ledger, &key(), change);
    commit(&mut ledger, &block, &[0, 1, 2]).unwrap();
    let next = (*ledger.tip().validators).clone();
    let block = next_block(&ledger, Vec::new());
    commit(&mut ledger, &block, &[0, 1, 2]).unwrap();
    let last = reader.epoch_end(Epoch(0)).unwrap().unwrap().certified();
    let end = EpochEnd { last, validators: next.clone() };
    let tip =
        Proof { block: reader.block(Height(3)).unwrap().unwrap().certified(), content: Content::Header };
    let mut client = light();
    assert_eq!(tip.verify(&client), Err(ProofError::UnknownEpoch(Epoch(1))));
    let other = EpochEnd { validators: validator_set(7), ..end.clone() };
    assert!(matches!(client.follow(&other), Err(ProofError::SetChange { .. })));
    let not_the_last = reader.block(Height(1)).unwrap().unwrap().certified();
    let early = EpochEnd { last: not_the_last, validators: validator_set(4) };
    assert!(matches!(client.follow(&early), Err(ProofError::SetChange { .. })), "the epoch goes on there");
    client.follow(&end).unwrap();
    assert_eq!((client.epoch(), tip.verify(&client)), (Epoch(1), Ok(())));
    assert!(matches!(client.follow(&end), Err(ProofError::SetChange { .. })), "once");
    // The old epoch's keys sign a block after its end, and the new epoch's keys one before its start.
    for (epoch, height) in [(Epoch(0), Height(3)), (Epoch(0), Height(1 << 40)), (Epoch(1), Height(2))] {
        let mut header = tip.block.header.clone();
        (header.epoch, header.height) = (epoch, height);
        let vote = quorate_ledger::fixture::commit_vote(&header, tip.block.result.hash());
        let commit = quorate_types::certificate::fixture::commit_certificate(CHAIN, vote, &[0, 1, 2]);
        let block = CertifiedHeader { header, commit, ..tip.block.clone() };
        assert!(block.verify(epoch, client.validators(epoch).unwrap(), CHAIN).is_ok(), "the signatures hold");
        let refused = (epoch, client.verify(&block).unwrap_err());
        assert!(
            matches!(refused, (Epoch(0), ProofError::Fork(_)) | (Epoch(1), ProofError::SetChange { .. })),
            "{refused:?}"
        );
    }
    let kept = serde_json::to_string(&client).unwrap();
    let kept: LightClient = serde_json::from_str(&kept).unwrap();
    assert!(kept == client && kept.continues(&light()) && !light().continues(&kept));
}

#[test]
fn an_attestation_answers_one_challenge_of_one_validator() {
    let attestation = Attestation {
        challenge: Digest([1; 32]),
        timestamp_ms: TimestampMs(5),
        epoch: Epoch(0),
        height: Height(7),
        block_hash: quorate_types::BlockHash([2; 32]),
        result_hash: quorate_types::ResultHash([3; 32]),
    };
    let signature = consensus_key(2).sign(quorate_types::crypto::Domain::Attest, CHAIN, &attestation);
    let signed = SignedAttestation { attestation, validator: ValidatorIndex(2), signature };
    let set = validator_set(4);
    assert_eq!(signed.verify(Digest([1; 32]), &set, CHAIN), Ok(()));
    assert!(signed.verify(Digest([2; 32]), &set, CHAIN).is_err(), "an answer of before");
    assert!(
        SignedAttestation { validator: ValidatorIndex(1), ..signed }
            .verify(Digest([1; 32]), &set, CHAIN)
            .is_err()
    );
}

#[test]
fn a_proof_is_for_so_many_entries_and_no_more() {
    let (_ledger, reader, _folder) = ledger();
    let state = reader.latest().unwrap();
    let read = |count: usize| {
        state.prove_read(|state| {
            let key = |i: usize| StateKey::Asset(AssetId([i.to_le_bytes(); 4].concat().try_into().unwrap()));
            (0..count).try_for_each(|i| state.get(&key(i)).map(drop))
        })
    };
    let ((), content) = read(ENTRIES_MAX).unwrap();
    let block = reader.block(Height(1)).unwrap().unwrap().certified();
    assert_eq!(Proof { block, content }.verify(&light()), Ok(()));
    assert!(read(ENTRIES_MAX + 1).is_err());
}
