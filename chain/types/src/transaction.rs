//! Transactions and their signatures.
//!
//! Create a [`TransactionBody`] and pass it to [`Transaction::sign`]. If several parties sign separately,
//! combine their signatures with [`Transaction::with_signatures`]. The [crate documentation](crate) has an
//! example.
//!
//! An encoded transaction is the body followed by its signatures, which the format calls *witnesses*. The
//! transaction id is the BLAKE3 hash of all these bytes. Each witness signs the domain tag, the chain id and
//! the encoded body. An Ed25519 witness omits its key if that key is the sender's address. Witnesses are in
//! strictly ascending order of key, so the same body and signatures always give the same id.

mod ethereum_wrapper;
mod key_witness;
mod private_form;
mod replacement;
#[cfg(feature = "random")]
mod signatures;
mod stored_witness;

pub use key_witness::{
    AUTHENTICATOR_DATA_BYTES_MAX, CLIENT_DATA_BYTES_MAX, KeyWitness, passkey_challenge, signing_digest,
    wallet_message, wallet_message_hash,
};
pub use replacement::replacement_marker;
#[cfg(feature = "random")]
pub use signatures::verify_transactions;

use crate::codec::{Bytes, DecodeError, List, decode, encode};
use crate::crypto::{Domain, SecretKey, SignedMessage, signed_bytes, verify_zip215};
use crate::ids::{AccountId, ChainId, Height, Nonce, PublicKey, Signature, TransactionId};
use crate::instruction::{INSTRUCTIONS_MAX, Instruction, Step};
use borsh::io::{Read, Result as IoResult, Write};
use borsh::{BorshDeserialize, BorshSerialize};
use std::sync::Arc;
use stored_witness::StoredWitness;

/// Maximum size of an encoded transaction, in bytes. One transaction of this size fits into a gossip batch. A chain
/// accepts more than [`TRANSACTION_BYTES_BEFORE_V3`] only from protocol version 3.
pub const TRANSACTION_BYTES_MAX: usize = 60_000;
/// Maximum size of an encoded transaction in protocol versions 1 and 2, in bytes.
pub const TRANSACTION_BYTES_BEFORE_V3: usize = 30 * 1024;
/// Maximum number of signatures on a transaction.
pub const WITNESSES_MAX: usize = 16;
/// The first four bytes of a chain id. The tag lets a node report that a transaction is for another chain,
/// instead of reporting an invalid signature. The signature itself covers the whole chain id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ChainTag(pub [u8; 4]);

impl From<ChainId> for ChainTag {
    fn from(chain: ChainId) -> Self {
        let [a, b, c, d, ..] = chain.0;
        Self([a, b, c, d])
    }
}

/// The signed content of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct TransactionBody {
    /// The first four bytes of the id of the chain for which the transaction is meant.
    pub chain: ChainTag,
    /// The account that sends the transaction.
    pub account: AccountId,
    /// The transaction's sequence number, which must equal the sender's next nonce when it executes.
    pub nonce: Nonce,
    /// The last height at which the transaction can execute. The value 0 means that it never expires.
    pub valid_until: Height,
    /// The account whose work quota pays for the transaction instead of the sender's, if any. It must sign
    /// too.
    pub sponsor: Option<AccountId>,
    /// The steps (instructions, each with the account that it acts for), which take effect together or not at
    /// all.
    pub instructions: List<Step, 1, INSTRUCTIONS_MAX>,
}

impl TransactionBody {
    /// Creates a body without an expiry height or a sponsor (another account that pays), in which all steps
    /// act for `account`.
    ///
    /// # Errors
    /// Fails if there are no instructions or more than [`INSTRUCTIONS_MAX`].
    pub fn new(
        chain: ChainId,
        account: AccountId,
        nonce: Nonce,
        instructions: Vec<Instruction>,
    ) -> Result<Self, DecodeError> {
        let instructions = List::new(instructions.into_iter().map(Step::from).collect())?;
        let chain = ChainTag::from(chain);
        Ok(Self { chain, account, nonce, valid_until: Height::ZERO, sponsor: None, instructions })
    }

    /// Returns the account for which `step` acts.
    #[must_use]
    pub fn actor(&self, step: &Step) -> AccountId {
        step.actor.unwrap_or(self.account)
    }

    /// Returns the accounts other than the sender for which the transaction's instructions act, sorted and
    /// without duplicates.
    #[must_use]
    pub fn parties(&self) -> Vec<AccountId> {
        let mut parties: Vec<_> = self
            .instructions
            .iter()
            .filter_map(|step| step.actor)
            .filter(|actor| *actor != self.account)
            .collect();
        parties.sort_unstable();
        parties.dedup();
        parties
    }
}

/// An Ed25519 signature on a transaction body, with the key that made it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Witness {
    /// The signer's public key, or `None` if the key is the sender's address.
    pub key: Option<PublicKey>,
    /// The signature on the domain tag, the chain id and the encoded body. It is verified under the ZIP-215
    /// rules.
    pub signature: Signature,
}

#[derive(Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
struct Parts {
    body: TransactionBody,
    witnesses: List<StoredWitness, 1, WITNESSES_MAX>,
}

#[derive(Debug)]
struct Inner {
    parts: Parts,
    bytes: Vec<u8>,
    id: TransactionId,
    /// Whether this process has recovered the sender of the wrapped Ethereum transaction, and found that this
    /// transaction wraps it correctly.
    is_recovered: bool,
}

/// A well-formed signed transaction, with its encoding and id. It is cheap to clone.
///
/// Decoding does not verify the signatures. Call [`Self::verify_signatures`] to do that.
#[derive(Clone, Debug)]
pub struct Transaction(Arc<Inner>);

impl Transaction {
    /// Decodes a transaction that occupies all of `bytes`.
    ///
    /// # Errors
    /// Fails if the input is too long, is not canonically encoded or has its witnesses out of order.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, DecodeError> {
        if bytes.len() > TRANSACTION_BYTES_MAX {
            return Err(DecodeError(format!(
                "the transaction has {} bytes, but the limit is {TRANSACTION_BYTES_MAX}",
                bytes.len()
            )));
        }
        Self::from_parts(decode(bytes)?, bytes.to_vec())
    }

    fn from_parts(parts: Parts, bytes: Vec<u8>) -> Result<Self, DecodeError> {
        let account = PublicKey(parts.body.account.0);
        if parts.witnesses.iter().any(|w| w.ed25519().is_some_and(|w| w.key == Some(account))) {
            return Err(DecodeError(
                "a signature includes the sender's own key, which the encoding must omit".into(),
            ));
        }
        if !parts.witnesses.iter().map(|w| w.name(account)).is_sorted_by(|a, b| a < b) {
            return Err(DecodeError(
                "the signatures are not sorted by key, or a key has signed twice".into(),
            ));
        }
        ethereum_wrapper::check_form(&parts).and_then(|()| private_form::check(&parts.body))?;
        let id = TransactionId(*blake3::hash(&bytes).as_bytes());
        Ok(Self(Arc::new(Inner { parts, bytes, id, is_recovered: false })))
    }

    /// Signs a body with 1 to 16 distinct keys.
    ///
    /// # Errors
    /// Fails if there are no keys or too many, if a key is repeated, or if the transaction exceeds
    /// [`TRANSACTION_BYTES_MAX`].
    pub fn sign(body: TransactionBody, chain: ChainId, keys: &[&SecretKey]) -> Result<Self, DecodeError> {
        let sign = |key: &&SecretKey| (key.public(), key.sign(Domain::Transaction, chain, &body));
        let signatures = keys.iter().map(sign).collect();
        Self::with_signatures(body, signatures)
    }

    /// Combines a body with 1 to 16 signatures from distinct keys, without verifying them. Create each
    /// signature by calling [`SecretKey::sign`] on the body with [`Domain::Transaction`].
    ///
    /// # Errors
    /// Fails if there are no signatures or too many, if a key is repeated, or if the transaction exceeds
    /// [`TRANSACTION_BYTES_MAX`].
    pub fn with_signatures(
        body: TransactionBody,
        mut signatures: Vec<(PublicKey, Signature)>,
    ) -> Result<Self, DecodeError> {
        let account = PublicKey(body.account.0);
        signatures.sort_unstable_by_key(|(key, _)| *key);
        let witness = |(key, signature)| Witness { key: Some(key).filter(|key| *key != account), signature };
        Self::assemble(body, signatures.into_iter().map(witness).map(StoredWitness::Ed25519).collect())
    }

    fn assemble(body: TransactionBody, witnesses: Vec<StoredWitness>) -> Result<Self, DecodeError> {
        Self::from_bytes(&encode(&Parts { body, witnesses: List::new(witnesses)? }))
    }

    /// Returns the transaction id, which is the hash of the body and the signatures.
    #[must_use]
    pub fn id(&self) -> TransactionId {
        self.0.id
    }

    /// Returns an upper estimate of the memory that the transaction occupies, in bytes.
    #[must_use]
    pub fn footprint(&self) -> usize {
        // The bytes count twice, because the transaction keeps both its encoding and the decoded values.
        const FIXED_BYTES: usize = 512;
        FIXED_BYTES + 2 * self.bytes().len() + size_of_val(&*self.body().instructions)
    }

    /// Returns the encoded transaction, as it is submitted to a node.
    #[must_use]
    pub fn bytes(&self) -> &[u8] {
        &self.0.bytes
    }

    /// Returns the transaction's signed content.
    #[must_use]
    pub fn body(&self) -> &TransactionBody {
        &self.0.parts.body
    }

    /// Returns whether the two transactions have the same body and at least one identical signature.
    ///
    /// Adding or removing a surplus signature changes a transaction's id, but not its effect. Two
    /// transactions that were signed separately with randomised signatures have no signature in common.
    #[must_use]
    pub fn is_another_form_of(&self, other: &Self) -> bool {
        let theirs = &other.0.parts.witnesses;
        self.body() == other.body() && self.0.parts.witnesses.iter().any(|witness| theirs.contains(witness))
    }

    /// Returns whether the transaction contains a governance proposal. Such a transaction must be alone in
    /// its block.
    #[must_use]
    pub fn is_decision(&self) -> bool {
        self.body().instructions.iter().any(|step| step.instruction.decision().is_some())
    }

    /// Returns the oldest generation of releases that can decode the transaction. See
    /// [`crate::Instruction::readable_since`].
    #[must_use]
    pub fn readable_since(&self) -> u16 {
        let steps = self.body().instructions.iter();
        // Generations are numbered separately from protocol versions. The forms of protocol version 3 are generation 4.
        let least = if self.has_form_of_version_3() { 4 } else { 1 };
        steps.map(|step| step.instruction.readable_since()).fold(least, u16::max)
    }

    /// Returns the lowest protocol version whose blocks can contain the transaction.
    #[must_use]
    pub fn protocol_version(&self) -> u16 {
        let steps = self.body().instructions.iter();
        let least = if self.has_form_of_version_3() { 3 } else { 1 };
        steps.map(|step| step.instruction.protocol_version()).fold(least, u16::max)
    }

    fn has_form_of_version_3(&self) -> bool {
        self.bytes().len() > TRANSACTION_BYTES_BEFORE_V3 || !self.has_only_ed25519()
    }

    fn has_only_ed25519(&self) -> bool {
        self.0.parts.witnesses.iter().all(|witness| witness.ed25519().is_some())
    }

    /// Returns the cost of verifying the signatures in work units, if an Ed25519 signature costs `ed25519`.
    #[must_use]
    pub fn signature_work(&self, ed25519: u64) -> u64 {
        self.0.parts.witnesses.iter().map(|witness| witness.work(ed25519)).sum()
    }

    /// Returns the 32-byte identifiers (names) of the signers' keys in ascending order. The name of an
    /// Ed25519 key is the public key.
    pub fn signers(&self) -> impl Iterator<Item = PublicKey> + '_ {
        let account = PublicKey(self.body().account.0);
        self.0.parts.witnesses.iter().map(move |w| w.name(account))
    }

    /// Returns the bytes that each signer must have signed for the given chain.
    #[must_use]
    pub fn signed_bytes(&self, chain: ChainId) -> Vec<u8> {
        signed_bytes(Domain::Transaction, chain, self.body())
    }

    /// Returns each signature with its key and message, for verification in a batch. Pass the result of
    /// [`Self::signed_bytes`] as `message`.
    ///
    /// A witness that is not Ed25519 yields an invalid signature. Use [`Self::verify_signatures`] or
    /// `verify_transactions` to verify all kinds.
    pub fn signed_messages<'a>(&'a self, message: &'a [u8]) -> impl Iterator<Item = SignedMessage<'a>> {
        self.signers().zip(self.0.parts.witnesses.iter()).map(move |(key, witness)| SignedMessage {
            key,
            message,
            // The scalar of this signature is out of range, so no key accepts it.
            signature: witness.ed25519().map_or(Signature([0xff; 64]), |witness| witness.signature),
        })
    }

    /// Returns whether all signatures are valid for the given chain. It does not check that the keys are
    /// authorised for the accounts. For a wrapped Ethereum transaction, it ignores `chain`, and `Admission`
    /// checks the EVM chain id instead.
    #[must_use]
    pub fn verify_signatures(&self, chain: ChainId) -> bool {
        if self.0.is_recovered {
            return true;
        }
        let message = self.signed_bytes(chain);
        let mut witnesses = self.signed_messages(&message).zip(self.0.parts.witnesses.iter());
        witnesses.all(|(signed, witness)| witness.verify(signed, self.body()))
    }
}

impl PartialEq for Transaction {
    fn eq(&self, other: &Self) -> bool {
        self.0.bytes == other.0.bytes
    }
}

impl Eq for Transaction {}

/// Encodes the transaction with a length prefix, as it appears in a block or a gossip batch.
impl BorshSerialize for Transaction {
    fn serialize<W: Write>(&self, writer: &mut W) -> IoResult<()> {
        BorshSerialize::serialize(&self.0.bytes, writer)
    }
}

impl BorshDeserialize for Transaction {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let mut bytes = Bytes::<TRANSACTION_BYTES_MAX>::deserialize_reader(reader)?.into_vec();
        bytes.shrink_to_fit();
        let transaction = decode(&bytes).and_then(|parts| Self::from_parts(parts, bytes));
        transaction.map_err(|error| crate::codec::invalid(&error.0))
    }
}

impl StoredWitness {
    /// Verifies this transaction signature. `signed` is its item in [`Transaction::signed_messages`].
    fn verify(&self, signed: SignedMessage<'_>, body: &TransactionBody) -> bool {
        match self {
            Self::Ed25519(_) => verify_zip215(signed),
            Self::Ecdsa(_, witness) => witness.verify(signed.message),
            Self::Ethereum => ethereum_wrapper::verify(body),
        }
    }
}

#[cfg(test)]
mod tests;
