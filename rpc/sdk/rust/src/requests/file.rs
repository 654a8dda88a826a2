//! The file of a payment request, which carries it from its author to the approvers.
//!
//! A request's transactions are its *parts*. Their sender is a *carrier*, an auxiliary account that supplies only the
//! nonces. A payment's *reference* is its idempotency key.

use super::payment::Payment;
use super::terms::Terms;
use crate::error::{Error, ErrorKind};
use crate::host::Signer;
use quorate_rpc_types::idempotency::IdempotencyKey;
use quorate_rpc_types::transaction_file::TransactionFile;
use quorate_types::text::is_hidden;
use quorate_types::transaction::KeyWitness;
use quorate_types::{AccountId, ChainId, Digest, PublicKey, TimestampMs, Transaction};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum size of a payment request's file, in bytes (32 MiB).
pub const REQUEST_BYTES_MAX: usize = 32 * 1024 * 1024;
/// The maximum length of the reason for a decline, in bytes.
pub const DECLINE_REASON_BYTES_MAX: usize = 280;
/// The maximum number of keys that approve or decline in one file. It leaves room for an account's former keys.
const REQUEST_SIGNERS_MAX: usize = 32;
const FORMAT: u32 = 1;
const AUTHOR_TAG: &[u8] = b"quorate/payment-request/1\0";
const DECLINE_TAG: &[u8] = b"quorate/payment-request-decline/1\0";

/// Payments, or cancellations of references, with the approvals that they have collected. All its signatures are valid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Form", into = "Form")]
pub struct PaymentRequest {
    pub(super) terms: Terms,
    pub(super) parts: Vec<TransactionFile>,
    id: Digest,
    author_signature: KeyWitness,
    /// The carrier's signature on the id, without which anybody could claim to be the author.
    carrier_signature: KeyWitness,
    declines: BTreeMap<PublicKey, SignedDecline>,
}

/// A key's statement that it does not approve a request. It is advice to the other approvers, and not a veto.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Decline {
    /// The key that declines.
    pub key: PublicKey,
    /// The reason that the key has signed, which may be empty. It has no control characters.
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct SignedDecline {
    reason: String,
    signature: KeyWitness,
}

/// The JSON form of a [`PaymentRequest`].
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Form {
    payment_request: u32,
    terms: Terms,
    author_signature: KeyWitness,
    carrier_signature: KeyWitness,
    /// The signatures of each part.
    signatures: Vec<Vec<KeyWitness>>,
    declines: Vec<SignedDecline>,
}

impl From<PaymentRequest> for Form {
    fn from(request: PaymentRequest) -> Self {
        Self {
            payment_request: FORMAT,
            signatures: request.parts.iter().map(TransactionFile::witnesses).collect(),
            terms: request.terms,
            author_signature: request.author_signature,
            carrier_signature: request.carrier_signature,
            declines: request.declines.into_values().collect(),
        }
    }
}

impl TryFrom<Form> for PaymentRequest {
    type Error = Error;

    fn try_from(form: Form) -> Result<Self, Error> {
        let Form { payment_request, terms, author_signature, carrier_signature, signatures, declines } = form;
        if payment_request != FORMAT {
            return Err(Error::invalid(format_args!("its format {payment_request} needs a newer release")));
        }
        let bodies = terms.bodies()?;
        let id = terms.id(&bodies);
        let carrier = PublicKey(terms.carrier.0);
        let message = [AUTHOR_TAG, &id.0[..]].concat();
        let is_by = |witness: &KeyWitness, key| witness.name() == key && witness.verify(&message);
        if !is_by(&author_signature, terms.author) || !is_by(&carrier_signature, carrier) {
            return Err(Error::invalid("it was changed after its author signed it"));
        }
        if signatures.len() != bodies.len() {
            return Err(Error::invalid("it must have one list of signatures for each transaction"));
        }
        let mut parts = Vec::new();
        for (body, witnesses) in bodies.into_iter().zip(signatures) {
            let mut part = TransactionFile::new(terms.chain_id, body);
            for witness in witnesses {
                part.add(witness);
            }
            parts.push(part);
        }
        let declines = declines.into_iter().map(|one| (one.signature.name(), one)).collect();
        let request = Self { terms, parts, id, author_signature, carrier_signature, declines };
        request.check_signer_count()?;
        request.check_signatures()?;
        Ok(request)
    }
}

/// Has a signer sign messages in one call, and verifies the signatures.
pub(super) async fn sign_all(signer: &dyn Signer, messages: Vec<Vec<u8>>) -> Result<Vec<KeyWitness>, Error> {
    let key = signer.public_key();
    let witnesses = signer.witnesses(messages.clone()).await?;
    let is_valid =
        |(witness, message): (&KeyWitness, &Vec<u8>)| witness.name() == key && witness.verify(message);
    if witnesses.len() != messages.len() || !witnesses.iter().zip(&messages).all(is_valid) {
        let message = format!("the signer did not return a valid signature by {key}");
        return Err(Error::new(ErrorKind::Signer, message));
    }
    Ok(witnesses)
}

async fn sign_one(signer: &dyn Signer, message: Vec<u8>) -> Result<KeyWitness, Error> {
    Ok(sign_all(signer, vec![message]).await?.remove(0))
}

impl PaymentRequest {
    /// Creates a request with the signatures of its author and its carrier.
    pub(super) async fn sign(terms: Terms, author: &dyn Signer, carrier: &dyn Signer) -> Result<Self, Error> {
        let bodies = terms.bodies()?;
        let id = terms.id(&bodies);
        let message = [AUTHOR_TAG, &id.0[..]].concat();
        let author_signature = sign_one(author, message.clone()).await?;
        let carrier_signature = sign_one(carrier, message).await?;
        let parts = bodies.into_iter().map(|body| TransactionFile::new(terms.chain_id, body)).collect();
        let mut request =
            Self { terms, parts, id, author_signature, carrier_signature, declines: BTreeMap::new() };
        request.sign_parts(0, carrier).await?;
        Ok(request)
    }

    /// Reads a request's file, and verifies all its signatures. This needs no node.
    ///
    /// # Errors
    /// Fails if the file is malformed or too large, or if any signature is invalid.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Error> {
        let invalid =
            |cause: &dyn std::fmt::Display| Error::invalid(format_args!("invalid payment request: {cause}"));
        if bytes.len() > REQUEST_BYTES_MAX {
            return Err(invalid(&format_args!("it has more than {REQUEST_BYTES_MAX} bytes")));
        }
        let form: Form = serde_json::from_slice(bytes).map_err(|error| invalid(&error))?;
        Self::try_from(form).map_err(|error| invalid(&error))
    }

    /// Returns the text of the request's file.
    #[must_use]
    pub fn to_json(&self) -> String {
        // Serialisation fails only for maps whose keys are not text, and the form has no maps.
        serde_json::to_string(self).unwrap_or_default() + "\n"
    }

    /// Returns the hash of the chain, the author and all transactions. Approvals and declines do not change it.
    #[must_use]
    pub const fn id(&self) -> Digest {
        self.id
    }

    /// Returns the chain for which the request was made.
    #[must_use]
    pub const fn chain_id(&self) -> ChainId {
        self.terms.chain_id
    }

    /// Returns the account that pays, and whose keys must approve.
    #[must_use]
    pub const fn payer(&self) -> AccountId {
        self.terms.payer
    }

    /// Returns the key that created the request.
    #[must_use]
    pub const fn author(&self) -> PublicKey {
        self.terms.author
    }

    /// Returns the block time from which the request can no longer take effect, in Unix milliseconds.
    #[must_use]
    pub const fn expires_ms(&self) -> TimestampMs {
        self.terms.expires_ms
    }

    /// Returns the payments in the order of their execution. A cancellation has none.
    #[must_use]
    pub fn payments(&self) -> &[Payment] {
        &self.terms.payments
    }

    /// Returns the references that the request pays or cancels.
    #[must_use]
    pub fn references(&self) -> Vec<&IdempotencyKey> {
        self.terms.references().concat()
    }

    /// Checks whether the request cancels references instead of paying them.
    #[must_use]
    pub const fn is_cancellation(&self) -> bool {
        !self.terms.cancels.is_empty()
    }

    /// Returns the transactions that an approver signs. Each makes up to 21 payments, which succeed or fail together.
    #[must_use]
    pub fn transaction_files(&self) -> &[TransactionFile] {
        &self.parts
    }

    /// Adds the approvals and declines of another copy of this request. This needs no node.
    ///
    /// # Errors
    /// Fails, and changes nothing, if the copy is another request, or if more than 32 keys would have signed. If strangers
    /// can supply copies, call [`Self::retain_signers`] on each first.
    pub fn merge(&mut self, copy: &Self) -> Result<(), Error> {
        if self.id != copy.id {
            return Err(Error::invalid("the files are different payment requests, so they cannot be merged"));
        }
        let mut merged = self.clone();
        for (part, other) in merged.parts.iter_mut().zip(&copy.parts) {
            part.add_missing(other);
        }
        for (key, decline) in &copy.declines {
            // The choice between two reasons of one key must not depend on the order of merging.
            if merged.declines.get(key).is_none_or(|known| known.reason < decline.reason) {
                merged.declines.insert(*key, decline.clone());
            }
        }
        merged.check_signer_count()?;
        *self = merged;
        Ok(())
    }

    /// Removes the approvals and declines of all keys except these, which are usually the payer's.
    pub fn retain_signers(&mut self, keys: &[PublicKey]) {
        let carrier = PublicKey(self.terms.carrier.0);
        for part in &mut self.parts {
            for key in part.keys().into_iter().filter(|key| *key != carrier && !keys.contains(key)) {
                part.remove(key);
            }
        }
        self.declines.retain(|key, _| keys.contains(key));
    }

    /// Returns the transaction of one part, with the signatures of the carrier and of these keys only.
    pub(super) fn transaction(&self, part: usize, keys: &[PublicKey]) -> Result<Transaction, Error> {
        let part = &self.parts[part];
        let carrier = PublicKey(self.terms.carrier.0);
        let mut chosen = part.witnesses();
        chosen.retain(|witness| witness.name() == carrier || keys.contains(&witness.name()));
        Ok(Transaction::with_witnesses(part.body.clone(), chosen)?)
    }

    /// Adds a key's signature to the parts from position `first` on that lack it.
    pub(super) async fn sign_parts(&mut self, first: usize, signer: &dyn Signer) -> Result<(), Error> {
        let key = signer.public_key();
        let unsigned: Vec<_> =
            self.parts.iter_mut().skip(first).filter(|part| !part.keys().contains(&key)).collect();
        if unsigned.is_empty() {
            return Ok(());
        }
        let messages = unsigned.iter().map(|part| part.signing_bytes()).collect();
        for (part, witness) in unsigned.into_iter().zip(sign_all(signer, messages).await?) {
            part.add(witness);
        }
        Ok(())
    }

    /// Adds a key's decline, which replaces its earlier one.
    pub(super) async fn sign_decline(&mut self, signer: &dyn Signer, reason: &str) -> Result<(), Error> {
        let signature = sign_one(signer, self.decline_message(reason)?).await?;
        self.declines.insert(signature.name(), SignedDecline { reason: reason.to_owned(), signature });
        Ok(())
    }

    pub(super) fn decline_of(&self, key: PublicKey) -> Option<Decline> {
        self.declines.get(&key).map(|decline| Decline { key, reason: decline.reason.clone() })
    }

    fn decline_message(&self, reason: &str) -> Result<Vec<u8>, Error> {
        if reason.len() > DECLINE_REASON_BYTES_MAX || reason.contains(is_hidden) {
            return Err(Error::invalid(format_args!(
                "the reason for a decline must be one line of at most {DECLINE_REASON_BYTES_MAX} bytes, without \
                 invisible characters"
            )));
        }
        Ok([DECLINE_TAG, &self.id.0[..], reason.as_bytes()].concat())
    }

    fn check_signer_count(&self) -> Result<(), Error> {
        let mut keys: BTreeSet<_> = self.parts.iter().flat_map(TransactionFile::keys).collect();
        keys.extend(self.declines.keys());
        keys.remove(&PublicKey(self.terms.carrier.0));
        if keys.len() > REQUEST_SIGNERS_MAX {
            return Err(Error::invalid(format_args!(
                "at most {REQUEST_SIGNERS_MAX} keys can sign a payment request"
            )));
        }
        Ok(())
    }

    fn check_signatures(&self) -> Result<(), Error> {
        let invalid = |key: &PublicKey| Error::invalid(format_args!("the signature of {key} is not valid"));
        for part in &self.parts {
            let (valid, forged) = part.signers();
            if let Some(key) = forged.first() {
                return Err(invalid(key));
            }
            if !valid.contains(&PublicKey(self.terms.carrier.0)) {
                return Err(Error::invalid("a transaction lacks the signature of its sender"));
            }
        }
        for (key, decline) in &self.declines {
            if !decline.signature.verify(&self.decline_message(&decline.reason)?) {
                return Err(invalid(key));
            }
        }
        Ok(())
    }
}
