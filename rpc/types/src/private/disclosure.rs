//! The part of a saved proof that reveals fields of private records, and its verification. Rule P26 in
//! `docs/internals/private-data.md` specifies it. The chain holds only each record's *commitment*, a hash that covers the
//! Merkle root of its salted fields.
//!
//! A disclosure file is a saved proof of `collection_record`, or of the first page of `collection_records`, with the
//! additional member `disclosure`. No error in this file repeats a field's name or value.

use super::collections::{CollectionRecords, RecordView, RecordsView};
use super::fields::{FieldValue, hidden_debug};
use crate::proven::other;
use crate::state::StateCall;
use quorate_types::codec::List;
use quorate_types::ids::MerkleRoot;
use quorate_types::merkle::{DEPTH_MAX, MerkleProof};
use quorate_types::private::{FIELDS_MAX, Field, OpenedField, Opening, commitment};
use quorate_types::proof::{Content, LightClient, Proof, ProofError};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::{
    AccountId, Commitment, Digest, Epoch, Height, Instruction, OrganisationId, TransactionId,
};
use serde::{Deserialize, Serialize};

/// The maximum size of a disclosure file (a proof of chosen fields of private records), in bytes (256 MiB).
/// The proof of a record's entry takes up to 6 KiB.
pub const DISCLOSURE_BYTES_MAX: usize = 256 * 1024 * 1024;

/// Returns whether a JSON text has a member named `disclosure`, without parsing it. This selects the size limit.
#[must_use]
pub fn resembles_disclosure(text: &str) -> bool {
    text.contains("\"disclosure\":")
}

/// The unverified private record fields in a disclosure file, and the proofs that they need beside the saved
/// proof itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Disclosure {
    /// The proofs of the remaining pages of `collection_records`, if the file is for a whole private data
    /// collection.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pages: Vec<Proof>,
    /// The private records with their revealed fields, newest first.
    pub records: Vec<OpenedRecord>,
}

/// Chosen fields of a private record, with everything that is needed to compute the record's digest from
/// them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct OpenedRecord {
    /// The record's commitment.
    pub commitment: Commitment,
    /// The number of fields in the record, including the hidden ones.
    pub count: u32,
    /// The Merkle root of the leaves of all fields.
    pub root: MerkleRoot,
    /// The chosen fields, in the record's order.
    pub fields: List<SaltedField, 1, FIELDS_MAX>,
    /// The proof of the transaction that committed the record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transaction: Option<Box<Proof>>,
}

/// A private record's field with its salt and its Merkle proof.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct SaltedField {
    /// The field's position in the record, starting at 0.
    pub index: u32,
    /// The field's name.
    pub name: String,
    /// The field's value.
    pub value: FieldValue,
    /// The field's salt, which reveals nothing about the other fields.
    pub salt: Digest,
    /// The hashes of the sibling nodes on the path from the field's leaf to the root, starting at the leaf.
    pub siblings: List<MerkleRoot, 0, DEPTH_MAX>,
}

/// The verified result of a disclosure, which proves chosen fields of private records to an outsider. It is
/// the JSON member `disclosure` of the saved proof's verified value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Disclosed {
    /// Whether `records` lists every private record that the collection had at the saved proof's height.
    pub complete: bool,
    /// The disclosed private records, newest first.
    pub records: Vec<DisclosedRecord>,
}

/// A private record in a verified disclosure (a proof of chosen fields for an outsider).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DisclosedRecord {
    /// The public facts about the private record.
    pub entry: RecordView,
    /// The height at which `entry` is proven. It is at least the saved proof's height.
    pub height: Height,
    /// The proven fields of the private record. The list is empty if the record is withheld.
    pub fields: Vec<DisclosedField>,
    /// The number of the private record's fields that stay hidden, or `null` if the record is withheld.
    pub hidden: Option<u32>,
    /// The transaction that committed the private record, or `null` if the file does not prove it.
    pub transaction: Option<CommittingTransaction>,
}

/// A proven field of a private record.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosedField {
    /// The field's name.
    pub name: String,
    /// The field's value.
    pub value: FieldValue,
}

/// The proven transaction that committed a private record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CommittingTransaction {
    /// The transaction's id.
    pub id: TransactionId,
    /// The height of the transaction's block.
    pub height: Height,
    /// The epoch of the transaction's block if that epoch is known to have ended, and otherwise `null`.
    pub ended: Option<Epoch>,
    /// The account for which the `put_private` instruction, which committed the record, acted.
    pub actor: AccountId,
    /// The organisations whose vaults (record stores) signed receipts for storing the private record. A
    /// receipt does not mean approval.
    pub receipts: Vec<OrganisationId>,
}

impl OpenedRecord {
    /// Converts the opening (the revealed fields with their salts and Merkle paths) of the private record
    /// with this commitment. Returns `None` only if the opening has no field.
    #[must_use]
    pub fn new(commitment: Commitment, opening: &Opening) -> Option<Self> {
        let salted = |opened: &OpenedField| SaltedField {
            index: opened.proof.index,
            name: (*opened.field.name).to_owned(),
            value: FieldValue(opened.field.value.to_vec()),
            salt: Digest(opened.salt),
            siblings: opened.proof.siblings.clone(),
        };
        let fields = List::new(opening.fields.iter().map(salted).collect()).ok()?;
        Some(Self { commitment, count: opening.count, root: opening.root, fields, transaction: None })
    }

    fn digest(&self) -> Option<Digest> {
        let mut fields = Vec::new();
        for one in self.fields.iter() {
            fields.push(OpenedField {
                field: Field::new(one.name.clone(), one.value.0.clone()).ok()?,
                salt: one.salt.0,
                proof: MerkleProof { index: one.index, count: self.count, siblings: one.siblings.clone() },
            });
        }
        Opening { count: self.count, root: self.root, fields: List::new(fields).ok()? }.digest()
    }

    /// Adds the revealed fields and the committing transaction to a private record whose state entry is
    /// proven.
    fn reveal(&self, record: &mut DisclosedRecord, trusted: &LightClient) -> Result<(), ProofError> {
        let entry = &record.entry;
        if self.digest().map(|digest| commitment(entry.collection, entry.writer, digest))
            != Some(entry.commitment)
        {
            return Err(ProofError::Other(format!(
                "other fields than the file gives for record {}",
                entry.number
            )));
        }
        if let Some(proof) = &self.transaction {
            proof.verify(trusted)?;
            let found = committing(entry, proof, trusted);
            record.transaction =
                Some(found.ok_or_else(|| other("a transaction that did not commit the record"))?);
        }
        let mut hidden = self.count;
        for one in self.fields.iter() {
            record.fields.push(DisclosedField { name: one.name.clone(), value: one.value.clone() });
            hidden = hidden.saturating_sub(1);
        }
        record.hidden = Some(hidden);
        Ok(())
    }
}

/// Reads a verified transaction proof. Only one successful transaction can commit a private record, because
/// the chain rejects a commitment that the collection has contained.
fn committing(entry: &RecordView, proof: &Proof, trusted: &LightClient) -> Option<CommittingTransaction> {
    let Content::Transaction(proven) = &proof.content else { return None };
    let header = &proof.block.header;
    let transaction = &proven.transaction.0;
    if proven.receipt.0.status != ReceiptStatus::Success || header.timestamp_ms != entry.time_ms {
        return None;
    }
    transaction.body().instructions.iter().find_map(|step| match &step.instruction {
        Instruction::PutPrivate { collection, written_by, digest, receipts, .. }
            if commitment(*collection, *written_by, *digest) == entry.commitment =>
        {
            Some(CommittingTransaction {
                id: transaction.id(),
                height: header.height,
                ended: (header.epoch < trusted.epoch()).then_some(header.epoch),
                actor: step.actor.unwrap_or(transaction.body().account),
                receipts: receipts.iter().map(|receipt| receipt.organisation).collect(),
            })
        }
        _ => None,
    })
}

/// Returns a record of which no field has been revealed yet.
fn withheld(entry: RecordView, proof: &Proof) -> DisclosedRecord {
    let height = proof.block.header.height;
    DisclosedRecord { entry, height, fields: Vec::new(), hidden: None, transaction: None }
}

impl Disclosure {
    /// Returns the latest epoch among the proofs in [`Self::pages`], without verifying them.
    pub(crate) fn epoch(&self) -> Epoch {
        self.pages.iter().fold(Epoch::ZERO, |latest, page| latest.max(page.block.header.epoch))
    }

    /// Verifies the disclosed fields of one private record, whose state entry `proof` has proven.
    pub(crate) fn of_record(
        &self,
        entry: RecordView,
        proof: &Proof,
        trusted: &LightClient,
    ) -> Result<Disclosed, ProofError> {
        if !self.pages.is_empty() || self.records.len() != 1 {
            return Err(other("one record, but the file discloses none or has further pages or records"));
        }
        self.reveal(Disclosed { complete: false, records: vec![withheld(entry, proof)] }, trusted)
    }

    /// Verifies the disclosure of a whole private data collection, whose head and newest records `proof` has
    /// proven.
    ///
    /// A record's link to its predecessor never changes, so the further pages may come from later states. A node that
    /// keeps only recent states can therefore prove a list of any length.
    pub(crate) fn of_collection(
        &self,
        first: &RecordsView,
        proof: &Proof,
        trusted: &LightClient,
    ) -> Result<Disclosed, ProofError> {
        let mut records: Vec<_> = first.records.iter().map(|entry| withheld(*entry, proof)).collect();
        let mut next = first.next;
        for page in &self.pages {
            page.verify(trusted)?;
            trusted.compare(&proof.block, &page.block)?;
            // An older state could show a record as current although it has since been replaced or erased.
            if page.block.header.height < proof.block.header.height {
                return Err(other("a page of records that is older than the collection's head"));
            }
            // A page's proof has one state entry for the collection's head (its count and newest record), and one for each
            // record.
            let limit = match &page.content {
                Content::State(entries) => u32::try_from(entries.len() - 1).unwrap_or(0),
                _ => 0,
            };
            let call = next
                .filter(|_| limit > 0)
                .map(|_| CollectionRecords::new(first.collection, next, Some(limit)));
            let found = call.and_then(|call| call.replay(page).ok()?);
            let found = found.ok_or_else(|| other("a page that does not continue the list of records"))?;
            records.extend(found.records.iter().map(|entry| withheld(*entry, page)));
            next = found.next;
        }
        if next.is_some() || records.len() as u64 != first.count {
            let listed = records.len();
            let count = first.count;
            return Err(ProofError::Incomplete(format!(
                "the file lists {listed} of the collection's {count} records"
            )));
        }
        self.reveal(Disclosed { complete: true, records }, trusted)
    }

    fn reveal(&self, mut disclosed: Disclosed, trusted: &LightClient) -> Result<Disclosed, ProofError> {
        let mut rest = disclosed.records.iter_mut();
        for opened in &self.records {
            let record = rest.find(|record| record.entry.commitment == opened.commitment);
            let record =
                record.ok_or_else(|| other("other records than the file discloses, or for another order"))?;
            opened.reveal(record, trusted)?;
        }
        Ok(disclosed)
    }
}

hidden_debug!(SaltedField, DisclosedField);
