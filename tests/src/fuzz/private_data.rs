//! Fuzzing of private data: its instructions for the fuzz target `instructions`, the invariants of the state
//! entries that they write, and a fuzz target for the contents of private records.
//!
//! The messages between vaults (the organisations' stores of private records) are fuzzed in
//! `node/vault/tests/vault/fuzz.rs`, because this crate must not link libp2p.

use super::decoders::canonical;
use super::genuine::CHAIN;
use super::script::Script;
use quorate_types::codec::{List, Text, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::private::{
    Contents, ErasureConsent, Field, Member, RecordEntry, StorageClaim, Terms, VaultAddress, VaultDescriptor,
    VaultSignatures, VaultStatement, commitment,
};
use quorate_types::state::{PrivateReader, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, CollectionId, Commitment, Digest, Instruction, OrganisationId, TimestampMs};
use std::sync::LazyLock;

/// The identity keys of the two organisations in `instructions.rs`, in ascending order. They also serve as
/// the keys of their private data vaults.
static IDENTITIES: LazyLock<[SecretKey; 2]> = LazyLock::new(|| {
    let mut keys = [60, 61].map(|seed| SecretKey::from_seed(&[seed; 32]));
    keys.sort_by_key(SecretKey::public);
    keys
});

fn organisation(index: usize) -> OrganisationId {
    OrganisationId(IDENTITIES[index].public().0)
}

/// Returns whether the fuzz input makes a generated private data instruction deviate from a valid one, which
/// happens for one byte value in 16.
fn deviates(script: &mut Script<'_>) -> bool {
    script.byte() >= 240
}

fn signers(script: &mut Script<'_>) -> Vec<usize> {
    if deviates(script) { vec![script.below(2)] } else { vec![0, 1] }
}

fn deadline(script: &mut Script<'_>) -> TimestampMs {
    TimestampMs(if deviates(script) { script.byte().into() } else { u64::MAX })
}

fn descriptor(index: usize, serial: u64) -> VaultDescriptor {
    let vault = VaultAddress { key: IDENTITIES[index].public(), address: Text::new("vault:1").unwrap() };
    VaultDescriptor { organisation: organisation(index), serial, vaults: List::new(vec![vault]).unwrap() }
}

fn first_terms() -> Terms {
    let member = |index| Member { organisation: organisation(index), writes: true, since_ms: TimestampMs(0) };
    Terms {
        name: Text::new("c").unwrap(),
        version: 1,
        members: List::new(vec![member(0), member(1)]).unwrap(),
        copies: 1,
        erasers: 1,
        lifetime_ms: 0,
        until_ms: TimestampMs(u64::MAX),
    }
}

fn set_vaults(script: &mut Script<'_>, state: &impl StateReader, index: usize) -> Instruction {
    let stored = state.vaults_entry(organisation(index)).unwrap().map_or(0, |entry| entry.descriptor.serial);
    let serial =
        if deviates(script) { [stored, u64::MAX][script.below(2)] } else { stored.saturating_add(1) };
    let mut descriptor = descriptor(index, serial);
    if deviates(script) {
        descriptor.vaults = List::default();
    }
    let signature = descriptor.sign(CHAIN, &IDENTITIES[index ^ usize::from(deviates(script))]);
    Instruction::SetVaults { descriptor, signature }
}

fn set_collection(script: &mut Script<'_>, collection: CollectionId, version: u32) -> Instruction {
    let mut terms = first_terms();
    if version > 0 || deviates(script) {
        let member = |index| Member {
            organisation: organisation(index),
            writes: !deviates(script),
            since_ms: TimestampMs(script.below(16) as u64),
        };
        let mut members: Vec<_> = (0..2).map(member).collect();
        members.truncate(if deviates(script) { 1 } else { 2 });
        terms.members = List::new(members).unwrap();
        terms.version = if deviates(script) { script.below(4) as u32 } else { version + 1 };
        terms.copies = [1, 1, 2, 3][script.below(4)];
        terms.erasers = [1, 1, 2, 0][script.below(4)];
        terms.lifetime_ms = [0, 25, u64::MAX][script.below(3)];
        terms.until_ms = deadline(script);
    }
    let sign = |index: usize| terms.sign(CHAIN, collection, &IDENTITIES[index]);
    let signatures = List::new(signers(script).into_iter().map(sign).collect()).unwrap();
    Instruction::SetCollection { collection, terms, signatures }
}

fn vault_signatures(script: &mut Script<'_>, statement: &impl VaultStatement) -> VaultSignatures {
    let sign = |index: usize| statement.sign(CHAIN, &descriptor(index, 1), &IDENTITIES[index]).unwrap();
    let mut signatures: Vec<_> = signers(script).into_iter().map(sign).collect();
    if deviates(script) {
        signatures[0].key_index = script.byte();
    }
    List::new(signatures).unwrap()
}

/// Returns a private data instruction that is valid in this state, unless the fuzz input makes it deviate.
/// Instructions that create missing prerequisites come first.
pub(super) fn step(script: &mut Script<'_>, state: &impl StateReader, actor: AccountId) -> Instruction {
    let collection = first_terms().id();
    let version = state.collection_entry(collection).unwrap().map_or(0, |entry| entry.terms.version);
    let written_by = organisation(script.below(2));
    let digest = Digest([script.byte() % 4; 32]);
    let named = commitment(collection, written_by, digest);
    let other = if deviates(script) { named } else { state.collection_head(collection).unwrap().last };
    let lacks_vaults = (0..2).find(|index| state.vaults_entry(organisation(*index)).unwrap().is_none());
    match (script.below(10), lacks_vaults) {
        (0, _) => Instruction::RequirePrivate { collection, commitment: other },
        (1, _) => {
            let index = script.below(2);
            set_vaults(script, state, index)
        }
        (2, _) => set_collection(script, collection, version),
        (3..=8, Some(index)) => set_vaults(script, state, index),
        (3..=8, None) if version == 0 => set_collection(script, collection, version),
        (3..=4, _) => {
            let signatures =
                vault_signatures(script, &ErasureConsent { collection, version, commitment: other });
            Instruction::ErasePrivate { collection, commitment: other, signatures }
        }
        _ => {
            let replaces = (script.byte() >= 160).then_some(other);
            let until_ms = deadline(script);
            let claim = StorageClaim { collection, version, commitment: named, actor, replaces, until_ms };
            let receipts = vault_signatures(script, &claim);
            Instruction::PutPrivate { collection, written_by, digest, replaces, until_ms, receipts }
        }
    }
}

/// Asserts that a block changed a private data entry of the state only as permitted. None is deleted,
/// versions only rise, and a record can only be marked as replaced or erased.
pub(super) fn check_change(before: Option<&StateValue>, after: Option<&StateValue>) {
    match (before, after) {
        (Some(StateValue::Vaults(old)), Some(StateValue::Vaults(new))) => {
            assert!(old == new || old.descriptor.serial < new.descriptor.serial, "{old:?} became {new:?}");
        }
        (Some(StateValue::Collection(old)), Some(StateValue::Collection(new))) => {
            assert!(old == new || old.terms.version < new.terms.version, "{old:?} became {new:?}");
        }
        (Some(StateValue::PrivateRecord(old)), Some(StateValue::PrivateRecord(new))) => {
            let replaced_by = old.replaced_by.some().unwrap_or(new.replaced_by);
            assert_eq!(**new, RecordEntry { replaced_by, erased: old.erased || new.erased, ..**old });
        }
        (Some(StateValue::Vaults(_) | StateValue::Collection(_) | StateValue::PrivateRecord(_)), _) => {
            panic!("{before:?} became {after:?}");
        }
        _ => {}
    }
}

/// Asserts that each private data collection's linked list leads from its head through all its records, and
/// that every member organisation has signed the collection's terms (its members and rules).
pub(super) fn check_collections<'a>(
    state: &impl StateReader,
    keys: impl Iterator<Item = &'a StateKey> + Clone,
) {
    for key in keys.clone() {
        let StateKey::Collection(id) = *key else { continue };
        let Some(entry) = state.collection_entry(id).unwrap() else { continue };
        assert_eq!(entry.terms.check(TimestampMs(u64::MAX)), Ok(()));
        let has_signed =
            |member: &Member| entry.signatures.iter().any(|one| one.organisation == member.organisation);
        assert!(entry.terms.members.iter().all(has_signed), "{entry:?}");
        let head = state.collection_head(id).unwrap();
        let mut next = head.last;
        for number in (1..=head.count).rev() {
            let record = state.record_entry(id, next).unwrap().expect("a listed record exists");
            let successor =
                record.replaced_by.some().map(|one| state.record_entry(id, one).unwrap().unwrap());
            assert!(record.number == number && successor.is_none_or(|one| one.number > number), "{record:?}");
            next = record.previous;
        }
        let records = keys.clone().filter(|key| matches!(key, StateKey::PrivateRecord(of, _) if *of == id));
        assert_eq!((next, records.count() as u64), (Commitment::NONE, head.count));
    }
}

/// Fuzzes the contents of a private data record. If they decode, they have no other encoding, and revealing
/// all fields or a single one (an opening) proves their digest.
pub fn private_contents(data: &[u8]) {
    let Some(contents) = canonical::<Contents>(data) else { return };
    assert_eq!(contents.encoded_len(), data.len());
    let reversed = contents.fields().iter().rev().cloned().collect();
    assert_eq!(Contents::new(*contents.seed(), reversed).as_ref(), Ok(&contents));
    let digest = contents.digest();
    let chosen = &contents.fields()[usize::from(contents.seed()[0]) % contents.fields().len()];
    for opening in [contents.open(|_| true), contents.open(|name| name == &*chosen.name)] {
        let mut opening = opening.expect("the field exists");
        assert_eq!(opening.digest(), Some(digest));
        let mut fields = opening.fields.to_vec();
        let longer = [&fields[0].field.value[..], &[0]].concat();
        fields[0].field = Field::new(&*fields[0].field.name, longer).unwrap();
        opening.fields = List::new(fields).unwrap();
        assert_eq!(opening.digest(), None, "a changed value is proven");
    }
}

/// Returns encoded contents of private data records with 1 to 40 fields, as fuzz seeds.
pub(super) fn contents_seeds() -> Vec<Vec<u8>> {
    let field = |index: u8| Field::new(format!("é{index}"), vec![index; usize::from(index % 7)]).unwrap();
    let contents = |count: u8| encode(&Contents::new([count; 32], (0..count).map(field).collect()).unwrap());
    [1, 2, 3, 5, 17, 40].map(contents).into()
}

/// Returns one private data instruction of each kind, for the fuzz seeds.
pub(super) fn seed_instructions() -> Vec<Instruction> {
    let collection = first_terms().id();
    let script = &mut Script::new(&[]);
    let written_by = organisation(0);
    let digest = Digest([1; 32]);
    let until_ms = TimestampMs(9);
    let commitment = commitment(collection, written_by, digest);
    let signatures = vault_signatures(script, &ErasureConsent { collection, version: 1, commitment });
    let descriptor = descriptor(0, 1);
    let receipts = signatures.clone();
    vec![
        Instruction::RequirePrivate { collection, commitment },
        Instruction::SetVaults { signature: descriptor.sign(CHAIN, &IDENTITIES[0]), descriptor },
        set_collection(script, collection, 0),
        Instruction::PutPrivate {
            collection,
            written_by,
            digest,
            replaces: Some(commitment),
            until_ms,
            receipts,
        },
        Instruction::ErasePrivate { collection, commitment, signatures },
    ]
}
