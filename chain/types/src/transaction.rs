//! Transactions and their signatures.
//!
//! Create a [`TransactionBody`] and pass it to [`Transaction::sign`]. If several parties sign separately,
//! combine their signatures with [`Transaction::with_signatures`]. The [crate documentation](crate) has an
//! example.
//!
//! An encoded transaction is the body followed by its signatures, which the format calls *witnesses*. The
//! transaction id is the BLAKE3 hash of all these bytes. Each witness signs the domain tag, the chain id and
//! the encoded body. A witness omits its key if that key is the sender's address. Witnesses are in strictly
//! ascending order of key, so the same body and signatures always give the same id.

use crate::codec::{Bytes, DecodeError, List, decode, encode};
use crate::crypto::{Domain, SecretKey, SignedMessage, signed_bytes};
use crate::ids::{AccountId, ChainId, Height, Nonce, PublicKey, Signature, TransactionId};
use crate::instruction::{INSTRUCTIONS_MAX, Instruction, Step};
use borsh::io::{Read, Result as IoResult, Write};
use borsh::{BorshDeserialize, BorshSerialize};
use std::sync::Arc;

/// Maximum size of an encoded transaction, in bytes. Two transactions of this size fit into one gossip batch.
pub const TRANSACTION_BYTES_MAX: usize = 30 * 1024;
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
    /// The tag of the chain for which the transaction is meant.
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
    /// The steps, which take effect together or not at all.
    pub instructions: List<Step, 1, INSTRUCTIONS_MAX>,
}

impl TransactionBody {
    /// Creates a body without an expiry height or a sponsor, in which all steps act for `account`.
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
        let (chain, valid_until) = (ChainTag::from(chain), Height::ZERO);
        Ok(Self { chain, account, nonce, valid_until, sponsor: None, instructions })
    }

    /// Returns the account for which `step` acts.
    #[must_use]
    pub fn actor(&self, step: &Step) -> AccountId {
        step.actor.unwrap_or(self.account)
    }

    /// Returns the accounts other than the sender for which steps act, sorted and without duplicates.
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

/// A signature on a transaction body, with the key that made it.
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
    witnesses: List<Witness, 1, WITNESSES_MAX>,
}

#[derive(Debug)]
struct Inner {
    parts: Parts,
    bytes: Vec<u8>,
    id: TransactionId,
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
        if parts.witnesses.iter().any(|w| w.key == Some(account)) {
            return Err(DecodeError(
                "a signature includes the sender's own key, which the encoding must omit".into(),
            ));
        }
        let keys: Vec<_> = parts.witnesses.iter().map(|w| w.key.unwrap_or(account)).collect();
        if !keys.is_sorted_by(|a, b| a < b) {
            return Err(DecodeError(
                "the signatures are not sorted by key, or a key has signed twice".into(),
            ));
        }
        let id = TransactionId(*blake3::hash(&bytes).as_bytes());
        Ok(Self(Arc::new(Inner { parts, bytes, id })))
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
        let witnesses = signatures.into_iter().map(witness).collect();
        let parts = Parts { body, witnesses: List::new(witnesses)? };
        let bytes = encode(&parts);
        Self::from_bytes(&bytes)
    }

    /// Returns the transaction id, which is the hash of the body and the signatures.
    #[must_use]
    pub fn id(&self) -> TransactionId {
        self.0.id
    }

    /// Returns an upper estimate of the memory that the transaction occupies, in bytes.
    #[must_use]
    pub fn footprint(&self) -> usize {
        const SURROUNDING: usize = 512;
        SURROUNDING + 2 * self.bytes().len() + size_of_val(&*self.body().instructions)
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
        steps.map(|step| step.instruction.readable_since()).max().unwrap_or(1)
    }

    /// Returns the public keys of the signers in ascending order.
    pub fn signers(&self) -> impl Iterator<Item = PublicKey> + '_ {
        let account = PublicKey(self.body().account.0);
        self.0.parts.witnesses.iter().map(move |w| w.key.unwrap_or(account))
    }

    /// Returns the bytes that each signer must have signed for the given chain.
    #[must_use]
    pub fn signed_bytes(&self, chain: ChainId) -> Vec<u8> {
        signed_bytes(Domain::Transaction, chain, self.body())
    }

    /// Returns each signature with its key and message, for verification in a batch. Pass the result of
    /// [`Self::signed_bytes`] as `message`.
    pub fn signed_messages<'a>(&'a self, message: &'a [u8]) -> impl Iterator<Item = SignedMessage<'a>> {
        self.signers().zip(self.0.parts.witnesses.iter()).map(move |(key, witness)| SignedMessage {
            key,
            message,
            signature: witness.signature,
        })
    }

    /// Returns whether all signatures are valid for the given chain. It does not check that the keys are
    /// authorised for the accounts.
    #[must_use]
    pub fn verify_signatures(&self, chain: ChainId) -> bool {
        let message = self.signed_bytes(chain);
        self.signed_messages(&message).all(crate::crypto::verify_zip215)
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
        let bytes = Bytes::<TRANSACTION_BYTES_MAX>::deserialize_reader(reader)?;
        Self::from_bytes(&bytes).map_err(|error| crate::codec::invalid(&error.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::Bytes;
    use crate::ids::Digest;
    use crate::ids::{Amount, AssetId};
    use crate::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, MEMO_BYTES_MAX, METADATA_BYTES_MAX};

    fn body(account: AccountId) -> TransactionBody {
        let transfer = Instruction::Transfer {
            to: AccountId([9; 32]),
            asset: AssetId::NATIVE,
            amount: Amount(5),
            memo: Bytes::default(),
        };
        TransactionBody {
            chain: ChainTag([1; 4]),
            account,
            nonce: Nonce(7),
            valid_until: Height(100),
            sponsor: None,
            instructions: List::new(vec![transfer.into()]).unwrap(),
        }
    }

    const CHAIN: ChainId = ChainId([1; 32]);

    #[test]
    fn golden_bytes() {
        let key = SecretKey::from_seed(&[5; 32]);
        let transaction = Transaction::sign(body(key.public().into()), CHAIN, &[&key]).unwrap();
        let expected = [
            &[1; 4][..],
            &key.public().0,
            &7u64.to_le_bytes(),
            &100u64.to_le_bytes(),
            &[0],
            &[1, 0, 0, 0, 0, 32],
            &[9; 32],
            &[0; 32],
            &5u128.to_le_bytes(),
            &[0; 4],
            &[1, 0, 0, 0, 0],
        ]
        .concat();
        assert_eq!(&transaction.bytes()[..expected.len()], expected);
        assert_eq!(transaction.bytes().len(), expected.len() + 64);
        assert_eq!(transaction.id().0, *blake3::hash(transaction.bytes()).as_bytes());
        assert!(transaction.verify_signatures(CHAIN));
        assert!(!transaction.verify_signatures(ChainId([2; 32])));
    }

    #[test]
    fn one_body_and_signature_have_one_id() {
        let (first, second) = (SecretKey::from_seed(&[5; 32]), SecretKey::from_seed(&[6; 32]));
        let body = body(first.public().into());
        let signed = Transaction::sign(body.clone(), CHAIN, &[&second, &first]).unwrap();
        assert!(signed.verify_signatures(CHAIN));
        let witness = |key, secret: &SecretKey| Witness {
            key,
            signature: secret.sign(Domain::Transaction, CHAIN, &body),
        };
        let form = |witnesses| {
            let parts = Parts { body: body.clone(), witnesses: List::new(witnesses).unwrap() };
            Transaction::from_bytes(&encode(&parts))
        };
        assert!(form(vec![witness(None, &first)]).is_ok());
        assert!(form(vec![witness(Some(first.public()), &first)]).is_err(), "named though left out");
        assert!(form(vec![witness(None, &first), witness(None, &first)]).is_err(), "twice");
        let other = witness(Some(second.public()), &second);
        let orders = [vec![witness(None, &first), other.clone()], vec![other, witness(None, &first)]];
        assert_eq!(orders.into_iter().filter(|w| form(w.clone()).is_ok()).count(), 1, "one order");
    }

    #[test]
    fn parties_are_whoever_acts_beside_the_account() {
        let own = AccountId([5; 32]);
        let pay = body(own).instructions[0].instruction.clone();
        let steps = vec![
            pay.clone().by(AccountId([7; 32])),
            pay.clone().into(),
            pay.clone().by(own),
            pay.clone().by(AccountId([6; 32])),
            pay.by(AccountId([7; 32])),
        ];
        let body = TransactionBody { instructions: List::new(steps).unwrap(), ..body(own) };
        assert_eq!(body.parties(), [AccountId([6; 32]), AccountId([7; 32])]);
        assert_eq!(body.actor(&body.instructions[1]), own);
        assert_eq!(body.actor(&body.instructions[3]), AccountId([6; 32]));
        let json = serde_json::to_value(&body.instructions[1]).unwrap();
        assert_eq!(json["type"], "transfer");
        assert!(json.get("actor").is_none());
        let json = serde_json::to_value(&body.instructions[0]).unwrap();
        assert_eq!(serde_json::from_value::<Step>(json).unwrap(), body.instructions[0]);
    }

    #[test]
    fn limits_hold_when_decoding() {
        let key = SecretKey::from_seed(&[5; 32]);
        let bytes = Transaction::sign(body(key.public().into()), CHAIN, &[&key]).unwrap().bytes().to_vec();
        for cut in 0..bytes.len() {
            assert!(Transaction::from_bytes(&bytes[..cut]).is_err());
        }
        assert!(Transaction::from_bytes(&[&bytes[..], &[0]].concat()).is_err());
        assert!(Transaction::from_bytes(&vec![0; TRANSACTION_BYTES_MAX + 1]).is_err());
    }

    #[test]
    fn everything_that_a_transaction_lists_is_filled_and_takes_no_more() {
        let keys: Vec<_> = (1..=17).map(|i| SecretKey::from_seed(&[i; 32])).collect();
        let plain = body(keys[0].public().into());
        let round_trip = |instructions, signers: &[&SecretKey]| {
            let body = TransactionBody::new(CHAIN, plain.account, plain.nonce, instructions)?;
            let signed = Transaction::sign(body, CHAIN, signers)?;
            assert_eq!(Transaction::from_bytes(signed.bytes())?, signed);
            Ok::<_, DecodeError>(())
        };
        let pay = plain.instructions[0].instruction.clone();
        assert_eq!(round_trip(vec![pay.clone(); INSTRUCTIONS_MAX], &[&keys[0]]), Ok(()));
        assert!(round_trip(vec![pay.clone(); INSTRUCTIONS_MAX + 1], &[&keys[0]]).is_err());
        let signers: Vec<_> = keys.iter().collect();
        assert_eq!(round_trip(vec![pay.clone()], &signers[..WITNESSES_MAX]), Ok(()));
        assert!(round_trip(vec![pay], &signers).is_err());
        let memo = Bytes::new(vec![1; MEMO_BYTES_MAX]).unwrap();
        let (to, asset, amount) = (AccountId([9; 32]), AssetId::NATIVE, Amount(5));
        assert_eq!(round_trip(vec![Instruction::Transfer { to, asset, amount, memo }], &[&keys[0]]), Ok(()));
        assert!(Bytes::<MEMO_BYTES_MAX>::new(vec![1; MEMO_BYTES_MAX + 1]).is_err());
        let key = Bytes::new(vec![1; DATA_KEY_BYTES_MAX]).unwrap();
        let value = Bytes::new(vec![1; DATA_VALUE_BYTES_MAX]).unwrap();
        let put = Instruction::PutData { namespace: plain.account, key, value };
        assert_eq!(round_trip(vec![put], &[&keys[0]]), Ok(()));
        let metadata = Bytes::new(vec![1; METADATA_BYTES_MAX]).unwrap();
        let anchor = Instruction::AnchorDocument { digest: Digest([1; 32]), size: u64::MAX, metadata };
        assert_eq!(round_trip(vec![anchor], &[&keys[0]]), Ok(()));
        assert!(Bytes::<METADATA_BYTES_MAX>::new(vec![1; METADATA_BYTES_MAX + 1]).is_err());
        assert!(Bytes::<DATA_KEY_BYTES_MAX>::new(vec![1; DATA_KEY_BYTES_MAX + 1]).is_err());
        assert!(Bytes::<DATA_VALUE_BYTES_MAX>::new(vec![1; DATA_VALUE_BYTES_MAX + 1]).is_err());
    }
}
