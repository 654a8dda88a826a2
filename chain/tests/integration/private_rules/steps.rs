//! Builds the transaction steps (instructions) for private data. Each signature is made over the bytes that
//! the specification lists, without the signing functions of the crate.

use crate::private_rules::chain::{CHAIN, Chain, account, identity, organisation, vault_key};
use borsh::BorshSerialize;
use quorate_types::codec::{List, Text, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::private::{
    Member, Terms, TermsSignature, VaultAddress, VaultDescriptor, VaultSignature, VaultSignatures,
};
use quorate_types::{
    AccountId, ChainId, CollectionId, Commitment, Digest, Instruction, PublicKey, Signature, Step,
    TimestampMs,
};

/// The deadline of a private data collection's signed terms and of signed storage receipts, unless a test
/// sets another one.
pub(crate) const UNTIL_MS: u64 = 1_000_000;

pub(crate) fn tagged_hash(tag: &str, value: &impl BorshSerialize) -> [u8; 32] {
    *blake3::hash(&[tag.as_bytes(), &[0], &encode(value)].concat()).as_bytes()
}

pub(crate) fn sign(key: &SecretKey, tag: &str, chain: ChainId, value: &impl BorshSerialize) -> Signature {
    key.sign_bytes(&[tag.as_bytes(), &[0], &chain.0, &encode(value)].concat())
}

/// Returns an organisation's descriptor of its vaults (private data stores), with their keys in the given
/// order.
pub(crate) fn descriptor(owner: usize, serial: u64, keys: &[PublicKey]) -> VaultDescriptor {
    let vault = |key: &PublicKey| VaultAddress { key: *key, address: Text::new("vault:1").unwrap() };
    let vaults = List::new(keys.iter().map(vault).collect()).unwrap();
    VaultDescriptor { organisation: organisation(owner), serial, vaults }
}

pub(crate) fn signed_descriptor(descriptor: VaultDescriptor, key: &SecretKey, chain: ChainId) -> Instruction {
    Instruction::SetVaults { signature: sign(key, "quorate/vaults/1", chain, &descriptor), descriptor }
}

pub(crate) fn set_vaults(owner: usize, serial: u64, keys: &[PublicKey]) -> Instruction {
    signed_descriptor(descriptor(owner, serial, keys), identity(owner), CHAIN)
}

pub(crate) fn member(index: usize) -> Member {
    Member { organisation: organisation(index), writes: true, since_ms: TimestampMs(0) }
}

/// Returns the terms (rules) of a private data collection in which two members must store each record, and
/// two must agree to erase it.
pub(crate) fn terms(version: u32, members: impl IntoIterator<Item = usize>) -> Terms {
    Terms {
        name: Text::new("invoices").unwrap(),
        version,
        members: List::new(members.into_iter().map(member).collect()).unwrap(),
        copies: 2,
        erasers: 2,
        lifetime_ms: 0,
        until_ms: TimestampMs(UNTIL_MS),
    }
}

pub(crate) fn id_of(terms: &Terms) -> CollectionId {
    CollectionId(tagged_hash("quorate/collection/1", terms))
}

pub(crate) fn set_collection_on(
    chain: ChainId,
    collection: CollectionId,
    terms: &Terms,
    signers: impl IntoIterator<Item = usize>,
) -> Instruction {
    let signed = |index| TermsSignature {
        organisation: organisation(index),
        signature: sign(identity(index), "quorate/terms/1", chain, &(collection, terms)),
    };
    let signatures = List::new(signers.into_iter().map(signed).collect()).unwrap();
    Instruction::SetCollection { collection, terms: terms.clone(), signatures }
}

pub(crate) fn set_collection(
    collection: CollectionId,
    terms: &Terms,
    signers: impl IntoIterator<Item = usize>,
) -> Instruction {
    set_collection_on(CHAIN, collection, terms, signers)
}

/// Returns a chain on which the first `vaults` organisations have a vault (a store of private records), and
/// which has a private data collection with the members and rules in `terms`.
pub(crate) fn chain_with(vaults: usize, terms: &Terms) -> (Chain, CollectionId) {
    let mut chain = Chain::new();
    let id = id_of(terms);
    chain
        .run_all((0..vaults).map(|index| set_vaults(index, 1, &[vault_key(index).public()]).into()).collect())
        .unwrap();
    chain.run(set_collection(id, terms, 0..terms.members.len())).unwrap();
    (chain, id)
}

/// Returns a chain with four vaults (stores of private records), and a private data collection of the
/// organisations 0, 1 and 2.
pub(crate) fn chain_with_collection() -> (Chain, CollectionId) {
    chain_with(4, &terms(1, 0..3))
}

fn vault_signatures(
    tag: &str,
    chain: ChainId,
    statement: &impl BorshSerialize,
    signers: &[usize],
) -> VaultSignatures {
    let signed = |index: &usize| VaultSignature {
        organisation: organisation(*index),
        key_index: 0,
        signature: sign(&vault_key(*index), tag, chain, &(organisation(*index), statement)),
    };
    List::new(signers.iter().map(signed).collect()).unwrap()
}

/// The fields of a `put_private` instruction that a member's vault signs to confirm that it stores the
/// private record.
#[derive(Clone, Copy)]
pub(crate) struct Put {
    pub(crate) chain: ChainId,
    pub(crate) collection: CollectionId,
    pub(crate) version: u32,
    pub(crate) writer: usize,
    pub(crate) digest: Digest,
    pub(crate) actor: AccountId,
    pub(crate) replaces: Option<Commitment>,
    pub(crate) until_ms: u64,
}

impl Put {
    /// Describes a private record that organisation 0 writes under version 1 of the collection's rules.
    /// `digest` is repeated to make the digest.
    pub(crate) fn new(collection: CollectionId, digest: u8) -> Self {
        let digest = Digest([digest; 32]);
        Self {
            chain: CHAIN,
            collection,
            version: 1,
            writer: 0,
            digest,
            actor: account(0),
            replaces: None,
            until_ms: UNTIL_MS,
        }
    }

    pub(crate) fn commitment(self) -> Commitment {
        Commitment(tagged_hash(
            "quorate/private-record/1",
            &(self.collection, organisation(self.writer), self.digest),
        ))
    }

    pub(crate) fn replacing(self, other: Self) -> Self {
        Self { replaces: Some(other.commitment()), ..self }
    }

    pub(crate) fn receipts(self, signers: &[usize]) -> VaultSignatures {
        let claim =
            (self.collection, self.version, self.commitment(), self.actor, self.replaces, self.until_ms);
        vault_signatures("quorate/private-held/1", self.chain, &claim, signers)
    }

    pub(crate) fn with(self, receipts: VaultSignatures) -> Step {
        let Self { collection, digest, replaces, .. } = self;
        let written_by = organisation(self.writer);
        let until_ms = TimestampMs(self.until_ms);
        let instruction =
            Instruction::PutPrivate { collection, written_by, digest, replaces, until_ms, receipts };
        Step { actor: (self.actor != account(0)).then_some(self.actor), instruction }
    }

    pub(crate) fn signed_by(self, signers: &[usize]) -> Step {
        self.with(self.receipts(signers))
    }

    /// Returns the `put_private` instruction, with the signed receipts in which the organisations 0 and 1
    /// confirm that they store the record.
    pub(crate) fn step(self) -> Step {
        self.signed_by(&[0, 1])
    }

    pub(crate) fn consents(self, signers: &[usize]) -> VaultSignatures {
        let consent = (self.collection, self.version, self.commitment());
        vault_signatures("quorate/private-erase/1", self.chain, &consent, signers)
    }

    pub(crate) fn erase_with(self, signatures: VaultSignatures) -> Instruction {
        Instruction::ErasePrivate { collection: self.collection, commitment: self.commitment(), signatures }
    }

    pub(crate) fn erase(self, signers: &[usize]) -> Instruction {
        self.erase_with(self.consents(signers))
    }
}
