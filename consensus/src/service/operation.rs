//! Wraps an operation in a transaction that its host signs. The transaction writes one data entry,
//! whose value is the operation. An *operation* is a request to a replicated service, and a *host* is a validator that runs it.

use quorate_types::codec::{Bytes, DecodeError};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::{DATA_VALUE_BYTES_MAX, Instruction};
use quorate_types::transaction::{ChainTag, TransactionBody};
use quorate_types::{
    AccountId, ChainId, Height, Nonce, PublicKey, Transaction, ValidatorIndex, ValidatorSet,
};

/// The maximum size of an operation, in bytes.
pub const OPERATION_BYTES_MAX: usize = DATA_VALUE_BYTES_MAX;

/// An operation, with the host and the nonce from its transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Operation<'a> {
    /// The validator index of the host that signed the operation.
    pub(super) host: ValidatorIndex,
    /// The operation's sequence number among those of its host.
    pub(super) nonce: Nonce,
    /// The bytes that are passed to the service.
    pub(super) bytes: &'a [u8],
}

/// Wraps an operation in a signed transaction.
///
/// # Errors
/// Fails if the operation exceeds the size limit.
pub(super) fn sign(
    operation: &[u8],
    nonce: Nonce,
    chain: ChainId,
    key: &SecretKey,
) -> Result<Transaction, DecodeError> {
    let account = AccountId::from(key.public());
    let value = Bytes::new(operation.to_vec())?;
    let put = Instruction::PutData { namespace: account, key: Bytes::default(), value };
    let body = TransactionBody::new(chain, account, nonce, vec![put])?;
    Transaction::sign(body, chain, &[key])
}

/// Extracts the operation from a transaction, without verifying the signature. Returns `None` if
/// the transaction does not have the form that [`sign`] creates.
pub(super) fn read<'a>(
    transaction: &'a Transaction,
    set: &ValidatorSet,
    chain: ChainId,
) -> Option<Operation<'a>> {
    let body = transaction.body();
    let [step] = &body.instructions[..] else { return None };
    let Instruction::PutData { namespace, key, value } = &step.instruction else { return None };
    let host = PublicKey(body.account.0);
    // Accept none of the optional features of a transaction, including those that protocol version 3 added.
    let plain = body.chain == ChainTag::from(chain)
        && step.actor.is_none()
        && *namespace == body.account
        && key.is_empty()
        && body.valid_until == Height::ZERO
        && body.sponsor.is_none()
        && transaction.protocol_version() < 3
        && transaction.signers().eq([host]);
    let host = set.index_of(host).filter(|_| plain)?;
    Some(Operation { host, nonce: body.nonce, bytes: value })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::validator::fixture::{consensus_key, validator_set};

    const CHAIN: ChainId = ChainId([1; 32]);

    #[test]
    fn an_operation_survives_its_journey_and_nothing_else_is_one() {
        let set = validator_set(4);
        let key = consensus_key(2);
        let signed = sign(b"put a 1", Nonce(7), CHAIN, &key).unwrap();
        assert!(signed.verify_signatures(CHAIN));
        let expected = Operation { host: ValidatorIndex(2), nonce: Nonce(7), bytes: b"put a 1" };
        assert_eq!(read(&signed, &set, CHAIN), Some(expected));
        assert_eq!(read(&signed, &set, ChainId([2; 32])), None);
        assert_eq!(read(&signed, &validator_set(2), CHAIN), None, "not a host's key");
        let other = |change: fn(&mut TransactionBody)| {
            let mut body = signed.body().clone();
            change(&mut body);
            read(&Transaction::sign(body, CHAIN, &[&key]).unwrap(), &set, CHAIN).map(|o| o.nonce)
        };
        assert_eq!(other(|_| {}), Some(Nonce(7)));
        assert_eq!(other(|body| body.valid_until = Height(9)), None);
        assert_eq!(other(|body| body.sponsor = Some(body.account)), None);
        let cosigned = Transaction::sign(signed.body().clone(), CHAIN, &[&key, &consensus_key(1)]).unwrap();
        assert_eq!(read(&cosigned, &set, CHAIN), None);
        assert!(sign(&[0; OPERATION_BYTES_MAX], Nonce(0), CHAIN, &key).is_ok());
        assert!(sign(&[0; OPERATION_BYTES_MAX + 1], Nonce(0), CHAIN, &key).is_err());
    }
}
