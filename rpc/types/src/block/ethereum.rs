//! The Ethereum hashes and key kinds of transactions, from protocol version 3.
//!
//! The JSON form of [`TransactionView`] derives `signer_kinds` and `ethereum_hash` from its other fields. Both are omitted
//! for a transaction that earlier protocol versions could contain, because the verifiers of earlier releases reject a
//! response with any additional field.

use super::TransactionView;
use quorate_types::crypto::KeyKind;
use quorate_types::{AccountId, Height, Instruction, Nonce, PublicKey, Step, TransactionId, Word};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

impl TransactionView {
    /// Returns the hash under which Ethereum tools know the transaction, or `None` if it is a native transaction.
    #[must_use]
    pub fn ethereum_hash(&self) -> Option<Word> {
        match &self.instructions.first()?.instruction {
            Instruction::Ethereum { raw, .. } => Some(Word::keccak(raw)),
            _ => None,
        }
    }

    /// Returns the kind of each key in [`Self::signers`].
    pub fn signer_kinds(&self) -> impl Iterator<Item = KeyKind> + '_ {
        self.signers.iter().copied().map(KeyKind::of)
    }
}

/// The JSON form of a [`TransactionView`].
#[derive(Serialize)]
struct Fields<'a> {
    id: &'a TransactionId,
    account: &'a AccountId,
    nonce: &'a Nonce,
    valid_until: &'a Height,
    sponsor: &'a Option<AccountId>,
    instructions: &'a [Step],
    signers: &'a [PublicKey],
    #[serde(skip_serializing_if = "Option::is_none")]
    signer_kinds: Option<Vec<KeyKind>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ethereum_hash: Option<Word>,
}

impl Serialize for TransactionView {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { id, account, nonce, valid_until, sponsor, instructions, signers } = self;
        let is_mixed = self.signer_kinds().any(|kind| kind != KeyKind::Ed25519);
        let signer_kinds = is_mixed.then(|| self.signer_kinds().collect());
        let ethereum_hash = self.ethereum_hash();
        Fields {
            id,
            account,
            nonce,
            valid_until,
            sponsor,
            instructions,
            signers,
            signer_kinds,
            ethereum_hash,
        }
        .serialize(serializer)
    }
}

/// Adds the derived fields to the schema of [`TransactionView`].
#[cfg(feature = "schema")]
pub(super) fn add_derived_fields(schema: &mut schemars::Schema) {
    let Some(serde_json::Value::Object(fields)) = schema.get_mut("properties") else { return };
    let kinds = serde_json::json!({
        "description": "The kind of each key in `signers`. It is omitted if all are Ed25519 keys.",
        "type": "array",
        "items": { "type": "string", "enum": [KeyKind::Ed25519, KeyKind::Secp256k1, KeyKind::P256, KeyKind::Passkey] },
    });
    let hash = serde_json::json!({
        "description": "The hash under which Ethereum tools know the transaction. It is omitted for a native transaction.",
        "type": "string",
        "pattern": "^0x[0-9a-f]{64}$",
    });
    fields.extend([("signer_kinds".to_owned(), kinds), ("ethereum_hash".to_owned(), hash)]);
}

/// Parses a transaction id, or the `0x` hash of an Ethereum transaction, for [`Tx`](super::Tx).
///
/// # Errors
/// Fails unless the text is 64 lower-case hexadecimal digits, or `0x` and 64 digits of any case.
pub fn parse_id_or_hash(text: &str) -> Result<TransactionId, String> {
    if text.starts_with("0x") {
        let hash = text.parse::<Word>().map_err(|error| format!("invalid transaction hash: {error}"))?;
        return Ok(TransactionId(hash.0));
    }
    text.parse::<TransactionId>().map_err(|error| error.to_string())
}

pub(super) fn id_or_hash<'de, D: Deserializer<'de>>(deserializer: D) -> Result<TransactionId, D::Error> {
    parse_id_or_hash(&String::deserialize(deserializer)?).map_err(serde::de::Error::custom)
}
