//! The transaction file, which carries a transaction from one signer to the next.
//!
//! The file is JSON. Only its `body`, which is the encoded transaction body, is signed. The field `says` repeats the body
//! for people, and adds the labels of its assets.

use crate::description::{AssetLabel, Description, assets_of, describe, describe_unconfirmed};
use crate::json;
use crate::key_signature::plain_signature;
use quorate_types::codec::{decode, encode};
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::transaction::{ChainTag, KeyWitness, WITNESSES_MAX};
use quorate_types::{ChainId, PublicKey, Signature, Transaction, TransactionBody};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// A transaction body with the signatures that it has collected so far.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TransactionFile {
    /// The chain for which the signatures are made.
    pub chain: ChainId,
    /// The content that is signed.
    pub body: TransactionBody,
    /// The signatures by key name (the 32-byte identifier of a key). They are not verified when the file is read.
    witnesses: BTreeMap<PublicKey, KeyWitness>,
    /// The labels (issuer, symbol and decimals) of the issued assets in the body. Their decimals are only a
    /// claim of the file's author.
    pub assets: Vec<AssetLabel>,
    /// Whether the file's `says` field, the readable copy of the transaction, contradicted its body when it
    /// was read.
    pub is_misleading: bool,
}

/// The JSON form of a [`TransactionFile`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileForm {
    chain_id: ChainId,
    body: String,
    signatures: BTreeMap<String, Signature>,
    /// The ECDSA signatures. Earlier releases reject a file with this field, so they cannot drop these
    /// signatures.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    ecdsa_signatures: Vec<KeyWitness>,
    says: Value,
}

const fn is_ecdsa(witness: &KeyWitness) -> bool {
    !matches!(witness, KeyWitness::Ed25519 { .. })
}

impl TryFrom<FileForm> for TransactionFile {
    type Error = String;

    fn try_from(form: FileForm) -> Result<Self, String> {
        let bytes = hex::decode(&form.body).map_err(|error| format!("body: {error}"))?;
        let body: TransactionBody = decode(&bytes).map_err(|error| format!("body: {error}"))?;
        if body.chain != ChainTag::from(form.chain_id) {
            return Err(
                "chain_id: the transaction in `body` is for another chain than this field names".to_owned()
            );
        }
        let mut file = Self::new(form.chain_id, body);
        for (key, signature) in form.signatures {
            let key = key.parse().map_err(|error| format!("signatures: {error}"))?;
            if file.witnesses.insert(key, KeyWitness::Ed25519 { key, signature }).is_some() {
                return Err(format!("signatures: the key {key} is listed twice. Keep only one"));
            }
        }
        for witness in form.ecdsa_signatures {
            let key = witness.name();
            if file.witnesses.insert(key, witness).is_some() {
                return Err(format!("ecdsa_signatures: the key {key} is listed twice. Keep only one"));
            }
        }
        if file.witnesses.values().filter(|witness| is_ecdsa(witness)).count() > WITNESSES_MAX {
            return Err(format!("a transaction can have at most {WITNESSES_MAX} signatures"));
        }
        let used = assets_of(&file.body);
        file.assets = json::read(&form.says["assets"]).unwrap_or_default();
        file.assets.retain(|label| used.contains(&label.id()));
        file.is_misleading = file.says() != form.says;
        Ok(file)
    }
}

impl TransactionFile {
    /// Creates a file without signatures or asset labels.
    #[must_use]
    pub const fn new(chain: ChainId, body: TransactionBody) -> Self {
        Self { chain, body, witnesses: BTreeMap::new(), assets: Vec::new(), is_misleading: false }
    }

    /// Parses the text of a transaction file.
    ///
    /// # Errors
    /// Returns the reason why the text is not a transaction file.
    pub fn from_json(text: &str) -> Result<Self, String> {
        let form = json::parse(text).and_then(|value| json::read::<FileForm>(&value));
        form.map_err(|error| error.to_string())?.try_into()
    }

    /// Returns the text of the file.
    #[must_use]
    pub fn to_json(&self) -> String {
        let (ecdsa_signatures, ed25519) = self.witnesses.values().cloned().partition::<Vec<_>, _>(is_ecdsa);
        let form = FileForm {
            chain_id: self.chain,
            body: hex::encode(encode(&self.body)),
            signatures: ed25519.iter().map(|one| (one.name().to_string(), plain_signature(one))).collect(),
            ecdsa_signatures,
            says: self.says(),
        };
        format!("{:#}\n", json!(form))
    }

    /// Returns the transaction body as JSON, with the labels (issuer, symbol and decimals) of its assets.
    #[must_use]
    pub fn says(&self) -> Value {
        let body = &self.body;
        let mut says = json!({
            "account": body.account,
            "nonce": body.nonce,
            "valid_until": body.valid_until,
            "sponsor": body.sponsor,
            "instructions": body.instructions.to_vec(),
        });
        if !self.assets.is_empty() {
            says["assets"] = json!(self.assets);
        }
        says
    }

    /// Returns the bytes that each signature covers.
    #[must_use]
    pub fn signing_bytes(&self) -> Vec<u8> {
        signed_bytes(Domain::Transaction, self.chain, &self.body)
    }

    /// Returns the names (32-byte identifiers) of all keys that have a signature in the file, in ascending
    /// order.
    #[must_use]
    pub fn keys(&self) -> Vec<PublicKey> {
        self.witnesses.keys().copied().collect()
    }

    /// Adds a signature of any kind without verifying it. It replaces an earlier one by the same key.
    pub fn add(&mut self, witness: KeyWitness) {
        self.witnesses.insert(witness.name(), witness);
    }

    /// Returns all signatures, starting with those of Ed25519 keys.
    #[must_use]
    pub fn witnesses(&self) -> Vec<KeyWitness> {
        let mut witnesses: Vec<_> = self.witnesses.values().cloned().collect();
        witnesses.sort_by_key(is_ecdsa);
        witnesses
    }

    /// Adds the signatures in a copy of this file by keys that have not signed here, without verifying them. A second signature
    /// by the same key would only change the transaction's id.
    pub fn add_missing(&mut self, copy: &Self) {
        for (key, witness) in &copy.witnesses {
            self.witnesses.entry(*key).or_insert_with(|| witness.clone());
        }
    }

    /// Removes the signature of a key, if the file has one.
    pub fn remove(&mut self, key: PublicKey) {
        self.witnesses.remove(&key);
    }

    /// Returns the keys whose signatures are valid, and then those whose signatures are not.
    #[must_use]
    pub fn signers(&self) -> (Vec<PublicKey>, Vec<PublicKey>) {
        let message = self.signing_bytes();
        self.keys().into_iter().partition(|key| self.witnesses[key].verify(&message))
    }

    /// Checks that all signatures are valid and that a transaction can hold them.
    ///
    /// # Errors
    /// Fails if there are too many signatures, or names the first key whose signature is invalid.
    pub fn check_signatures(&self) -> Result<(), String> {
        if self.keys().len() > WITNESSES_MAX {
            return Err(format!("a transaction can have at most {WITNESSES_MAX} signatures"));
        }
        self.signers().1.first().map_or(Ok(()), |key| {
            Err(format!(
                "the signature of {key} is not valid: the transaction was changed after it was signed. Ask for a new signature"
            ))
        })
    }

    /// Returns the transaction with the signatures that the file has.
    ///
    /// # Errors
    /// Fails if there are no signatures or too many, or if the transaction is too large.
    pub fn transaction(&self) -> Result<Transaction, String> {
        Transaction::with_witnesses(self.body.clone(), self.witnesses()).map_err(|error| error.0)
    }

    /// Describes the transaction. Pass the asset labels from a node as `confirmed`. Without them, amounts are shown in
    /// smallest units, because the file cannot prove its decimals.
    #[must_use]
    pub fn describe(&self, confirmed: Option<&[AssetLabel]>) -> Description {
        let mut description = match confirmed {
            Some(labels) => describe(&self.body, labels),
            None => describe_unconfirmed(&self.body, &self.assets),
        };
        let is_false = |label| confirmed.is_some_and(|confirmed| !confirmed.contains(label));
        if self.is_misleading || self.assets.iter().any(is_false) {
            description.warnings.push(
                "The file's `says` field does not match the actual transaction, which is described here."
                    .to_owned(),
            );
        }
        description
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::{Bytes, Text};
    use quorate_types::crypto::SecretKey;
    use quorate_types::{AccountId, Amount, Instruction, Nonce};

    fn signed_file() -> TransactionFile {
        let chain = ChainId([1; 32]);
        let key = SecretKey::from_seed(&[2; 32]);
        let label = AssetLabel { issuer: AccountId([3; 32]), symbol: Text::new("EUR").unwrap(), decimals: 2 };
        let pay = Instruction::Transfer {
            to: label.issuer,
            asset: label.id(),
            amount: Amount(525),
            memo: Bytes::default(),
        };
        let body = TransactionBody::new(chain, key.public().into(), Nonce(0), vec![pay]).unwrap();
        let mut file = TransactionFile { assets: vec![label], ..TransactionFile::new(chain, body) };
        file.add(KeyWitness::Ed25519 {
            key: key.public(),
            signature: key.sign(Domain::Transaction, chain, &file.body),
        });
        file
    }

    #[test]
    fn a_file_is_read_back_and_a_changed_body_invalidates_its_signature() {
        let mut file = signed_file();
        assert_eq!(TransactionFile::from_json(&file.to_json()), Ok(file.clone()));
        assert_eq!(file.check_signatures(), Ok(()));
        file.body.nonce = Nonce(1);
        assert!(file.check_signatures().unwrap_err().contains("not valid"));
    }

    #[test]
    fn a_false_symbol_is_dropped_and_false_decimals_are_found_with_a_node() {
        let file = signed_file();
        let edited = |from, to| TransactionFile::from_json(&file.to_json().replace(from, to)).unwrap();
        let is_exposed =
            |description: Description| description.warnings.iter().any(|one| one.contains("does not match"));
        let renamed = edited("EUR", "JPY");
        assert!(renamed.assets.is_empty() && is_exposed(renamed.describe(None)));
        let scaled = edited("\"decimals\": 2", "\"decimals\": 4");
        assert_eq!(scaled.describe(None), file.describe(None));
        assert!(file.describe(None).lines.concat().contains("pays 525 units of EUR issued by"));
        assert!(
            is_exposed(scaled.describe(Some(&file.assets))) && !is_exposed(file.describe(Some(&file.assets)))
        );
    }
}
