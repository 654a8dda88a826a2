//! The checks of a transaction that need no state.

use crate::execution::InvalidTransaction;
use crate::ids::{ChainId, Height};
use crate::transaction::{ChainTag, Transaction};

/// Checks a transaction's chain tag (the first four bytes of the chain id), and that it has not expired at
/// `height`. This needs no state and verifies no signatures.
///
/// # Errors
/// Returns [`InvalidTransaction::WrongChain`] or [`InvalidTransaction::Expired`].
pub fn check_form(
    transaction: &Transaction,
    chain: ChainId,
    height: Height,
) -> Result<(), InvalidTransaction> {
    let body = transaction.body();
    let expected = ChainTag::from(chain);
    if body.chain != expected {
        return Err(InvalidTransaction::WrongChain {
            expected: hex::encode(expected.0),
            found: hex::encode(body.chain.0),
        });
    }
    if body.valid_until != Height::ZERO && body.valid_until < height {
        return Err(InvalidTransaction::Expired { valid_until: body.valid_until, height });
    }
    Ok(())
}
