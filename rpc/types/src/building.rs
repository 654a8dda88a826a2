//! Methods that encode and decode transactions, so that a client needs only HTTP and a signature library.

use crate::call::call;
use crate::description::Description;
use crate::idempotency::IdempotencyKey;
use crate::steps::WrittenStep;
use quorate_types::codec::{Bytes, encode};
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::transaction::{signing_digest, wallet_message, wallet_message_hash};
use quorate_types::{
    AccountId, ChainId, Height, Nonce, PublicKey, Signature, Step, Transaction, TransactionBody,
    TransactionId,
};
use serde::{Deserialize, Serialize};

call! {
    /// Encodes a transaction that is given as JSON, and returns the bytes to sign. Nothing is submitted.
    #[derive(Default)]
    #[non_exhaustive]
    PrepareTx = "prepare_tx" -> EncodedTxView {
        /// The address of the sending account.
        account: AccountId,
        /// The steps, which take effect together or not at all.
        #[cfg_attr(feature = "schema", schemars(with = "Vec<crate::steps::StepInput>"))]
        instructions: Vec<WrittenStep>,
        /// The transaction's nonce. The default is the account's pending nonce. In that case, a transaction without an
        /// idempotency key gets an extra step with a random number, so that equal payments never have the same id.
        nonce: Option<Nonce> = None,
        /// The last height at which the transaction can be committed. By default, it never expires.
        valid_until: Option<Height> = None,
        /// An account whose quota pays for the transaction. It must sign too.
        sponsor: Option<AccountId> = None,
        /// A name for the payment, such as an invoice number. Of all transactions of the account with this key, at most
        /// one succeeds.
        idempotency_key: Option<IdempotencyKey> = None,
        /// Whether to pay an address at which nobody may be able to spend, such as an unknown one without a checksum.
        allow_unchecked_payees: bool = false,
        /// Whether to change an account's keys so that fewer of its present keys suffice.
        allow_weaker_keys: bool = false,
    }
}

call! {
    /// Verifies signatures and attaches them to a transaction body. Nothing is submitted.
    AssembleTx = "assemble_tx" -> AssembledView {
        /// The encoded transaction body in hexadecimal, as returned by `prepare_tx`.
        body: String,
        /// The signatures, in any order. Their keys can be of different kinds.
        signatures: Vec<KeySignature>,
    }
}

call! {
    /// Decodes a signed transaction or a transaction body into JSON, and describes it in sentences.
    DecodeTx = "decode_tx" -> EncodedTxView {
        /// The binary encoding of a signed transaction or of a transaction body, in hexadecimal.
        tx: String,
    }
}

/// A signature on a transaction in the form that its signer returned, with the name of the key that made it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct KeySignature {
    /// The name of the signer's key, which also shows its kind. The name of an Ed25519 key is its public key. For a
    /// secp256k1 key, you can give its Ethereum address instead.
    #[serde(deserialize_with = "key_name")]
    #[cfg_attr(feature = "schema", schemars(with = "AccountId"))]
    pub key: PublicKey,
    /// The signature in hexadecimal. An Ed25519 signature has 64 bytes. An ECDSA signature is in DER form, or is `r`
    /// and `s` with an optional `v`. Its `s` may be high.
    pub signature: Bytes<72>,
    /// The `authenticatorData` of a passkey's assertion, in hexadecimal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authenticator_data: Option<Bytes<512>>,
    /// The `clientDataJSON` of a passkey's assertion, in hexadecimal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client_data: Option<Bytes<1_024>>,
}

/// Reads a key's name (its 32-byte identifier) in any of the forms of an account's address, such as an Ethereum address.
fn key_name<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<PublicKey, D::Error> {
    <AccountId as Deserialize>::deserialize(deserializer).map(|id| PublicKey(id.0))
}

impl KeySignature {
    /// Creates a signature without the data of a passkey.
    #[must_use]
    pub const fn new(key: PublicKey, signature: Bytes<72>) -> Self {
        Self { key, signature, authenticator_data: None, client_data: None }
    }

    /// Returns the key and the signature as Ed25519 values, without verifying them.
    ///
    /// # Errors
    /// Fails if the signature does not have 64 bytes.
    pub fn ed25519(&self) -> Result<(PublicKey, Signature), String> {
        let signature = self.signature[..].try_into().map_err(|_| {
            format!(
                "an Ed25519 signature has 64 bytes, but that of {} has {}",
                self.key,
                self.signature.len()
            )
        })?;
        Ok((self.key, Signature(signature)))
    }
}

/// A transaction as JSON and as bytes, as returned by `prepare_tx` and `decode_tx`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct EncodedTxView {
    /// The chain for which `signing_bytes` are made.
    pub chain_id: ChainId,
    /// The account that sends the transaction.
    pub account: AccountId,
    /// The transaction's sequence number among those of the sending account.
    pub nonce: Nonce,
    /// The last height at which the transaction can be committed, or 0 if it does not expire.
    pub valid_until: Height,
    /// The account whose quota pays for the transaction instead of the sender's, if any.
    pub sponsor: Option<AccountId>,
    /// All steps in execution order, including those that enforce an idempotency key.
    pub instructions: Vec<Step>,
    /// The encoded transaction body in hexadecimal. Pass it to `assemble_tx`.
    pub body: String,
    /// The message to sign, in hexadecimal. Decode it, and sign the bytes with plain Ed25519 (RFC 8032).
    pub signing_bytes: String,
    /// The text that an Ethereum wallet signs with `personal_sign`.
    #[serde(default)]
    pub wallet_message: String,
    /// The 32-byte digest that a secp256k1 key signs without hashing it again, in hexadecimal.
    #[serde(default)]
    pub secp256k1_digest: String,
    /// The SHA-256 hash of `signing_bytes`, in hexadecimal. A P-256 key signs it, and it is a passkey's challenge.
    #[serde(default)]
    pub p256_digest: String,
    /// The transaction's id, or `null` if it is not signed yet.
    pub id: Option<TransactionId>,
    /// The key names of the attached signatures. The signatures are not verified.
    pub signers: Vec<PublicKey>,
    /// An explanation for the people who must sign.
    pub description: Description,
}

impl EncodedTxView {
    /// Creates the response for a transaction body, and for the signed transaction if there is one.
    #[must_use]
    pub fn new(
        chain: ChainId,
        body: &TransactionBody,
        signed: Option<&Transaction>,
        description: Description,
    ) -> Self {
        let message = signed_bytes(Domain::Transaction, chain, body);
        Self {
            chain_id: chain,
            account: body.account,
            nonce: body.nonce,
            valid_until: body.valid_until,
            sponsor: body.sponsor,
            instructions: body.instructions.to_vec(),
            body: hex::encode(encode(body)),
            signing_bytes: hex::encode(&message),
            wallet_message: wallet_message(&message),
            secp256k1_digest: hex::encode(wallet_message_hash(&message).0),
            p256_digest: hex::encode(signing_digest(&message).0),
            id: signed.map(Transaction::id),
            signers: signed.into_iter().flat_map(Transaction::signers).collect(),
            description,
        }
    }
}

/// A signed transaction, as returned by `assemble_tx`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AssembledView {
    /// The transaction's id.
    pub id: TransactionId,
    /// The binary encoding of the signed transaction in hexadecimal. Store it, and pass it to `broadcast_tx_commit`.
    pub tx: String,
}

impl From<&Transaction> for AssembledView {
    fn from(transaction: &Transaction) -> Self {
        Self { id: transaction.id(), tx: hex::encode(transaction.bytes()) }
    }
}
