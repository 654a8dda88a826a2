//! Names the state entries that a verified transaction will change, which are then loaded before the executor needs them.
//!
//! The sender's account is read when the transaction is checked. A contract's storage is not known before it runs.

use quorate_types::state::StateKey;
use quorate_types::{AssetId, Instruction, Transaction};

/// The number of a transaction's first instructions for which entries are read. It is small because the mempool may
/// still refuse the transaction, and its sender then pays nothing for the reads.
const STEPS: usize = 4;

pub(super) fn prefetch(transaction: &Transaction, mut read: impl FnMut(StateKey)) {
    let body = transaction.body();
    for step in body.instructions.iter().take(STEPS) {
        match &step.instruction {
            Instruction::Transfer { to, asset, .. } => {
                read(StateKey::Account(*to));
                if *asset != AssetId::NATIVE {
                    read(StateKey::Balance(body.actor(step), *asset));
                    read(StateKey::Balance(*to, *asset));
                }
            }
            Instruction::Mint { to, asset, .. } => {
                read(StateKey::Account(*to));
                read(StateKey::Balance(*to, *asset));
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::CHAIN;
    use quorate_types::crypto::SecretKey;
    use quorate_types::{AccountId, Amount, Nonce, TransactionBody};

    #[test]
    fn a_payment_fetches_its_receiver_and_the_balances_of_an_issued_asset() {
        let key = SecretKey::from_seed(&[1; 32]);
        let to = AccountId([2; 32]);
        let issued = AssetId([3; 32]);
        let from = key.public().into();
        let mut keys = Vec::new();
        let pay = |asset| Instruction::Transfer { to, asset, amount: Amount(1), memo: Default::default() };
        let body =
            TransactionBody::new(CHAIN, from, Nonce::ZERO, vec![pay(AssetId::NATIVE), pay(issued)]).unwrap();
        prefetch(&Transaction::sign(body, CHAIN, &[&key]).unwrap(), |key| keys.push(key));
        let [receiver, debited, credited] =
            [StateKey::Account(to), StateKey::Balance(from, issued), StateKey::Balance(to, issued)];
        assert_eq!(keys, [receiver.clone(), receiver, debited, credited]);
    }
}
