//! The legacy Ethereum transaction that stands for a native transaction in the Ethereum API (rule C34 in
//! `docs/internals/contracts.md`).
//!
//! go-ethereum ignores a transaction's `hash` and computes it from the other fields. The signature's `s` therefore
//! carries the transaction's id, which makes that hash unique, and the index finds the transaction by it.

use crate::logs;
use alloy_rlp::Encodable;
use quorate_types::receipt::Receipt;
use quorate_types::{Address, Instruction, Transaction, Word};

/// The gas limit that is shown without a contract call. Tools such as Foundry cannot replay a block that has a
/// transaction with a lower limit.
const INTRINSIC_GAS: u64 = 21_000;

/// The fields of the legacy transaction. Its gas price is 0.
#[derive(Clone, Copy, Debug)]
pub struct LegacyForm<'a> {
    /// The sender's nonce.
    pub nonce: u64,
    /// The sum of the calls' gas limits, or 21,000 without a call.
    pub gas: u64,
    /// The target of the first call, or else the address of the first log.
    pub to: Address,
    /// The value of the first call.
    pub value: u128,
    /// The input of the first call.
    pub input: &'a [u8],
    /// The signature's `s`: the transaction's id without its two highest bits, so that it is in the range of EIP-2.
    pub s: Word,
}

impl<'a> LegacyForm<'a> {
    /// The signature's `v`.
    pub const V: u64 = 27;
    /// The signature's `r`. No point of the curve has this x coordinate, so no tool can recover a false sender.
    pub const R: u128 = 5;

    /// Returns `None` for an Ethereum transaction, and for one that [is not shown](logs::is_shown).
    #[must_use]
    pub fn new(transaction: &'a Transaction, receipt: &Receipt) -> Option<Self> {
        if transaction.ethereum_raw().is_some() || !logs::is_shown(transaction, receipt) {
            return None;
        }
        let nonce = transaction.body().nonce.0;
        let mut s = Word(transaction.id().0);
        s.0[0] &= 0x3f;
        for step in transaction.body().instructions.iter() {
            if let Instruction::CallContract { address, value, input, .. } = &step.instruction {
                return Some(Self {
                    nonce,
                    gas: transaction.gas_limit(),
                    to: *address,
                    value: value.0,
                    input,
                    s,
                });
            }
        }
        let to = logs::of_receipt(receipt).next().map(|log| log.address).unwrap_or_default();
        Some(Self { nonce, gas: INTRINSIC_GAS, to, value: 0, input: &[], s })
    }

    /// Returns the RLP encoding.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let s = &self.s.0[self.s.0.iter().take_while(|byte| **byte == 0).count()..];
        let fields: [&dyn Encodable; 9] =
            [&self.nonce, &0u8, &self.gas, &self.to.0, &self.value, &self.input, &Self::V, &Self::R, &s];
        let mut bytes = Vec::new();
        alloy_rlp::encode_list::<_, dyn Encodable>(&fields, &mut bytes);
        bytes
    }

    /// Returns the hash that go-ethereum computes.
    #[must_use]
    pub fn hash(&self) -> Word {
        Word::keccak(&self.encode())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::{Bytes, List};
    use quorate_types::contracts::asset_address;
    use quorate_types::crypto::SecretKey;
    use quorate_types::receipt::{Event, ReceiptStatus};
    use quorate_types::{AccountId, Amount, AssetId, ChainId, Nonce, TransactionBody};

    fn transfer(asset: AssetId) -> (Transaction, Receipt) {
        let chain = ChainId([7; 32]);
        let key = SecretKey::from_seed(&[1; 32]);
        let account: AccountId = key.public().into();
        let amount = Amount(5);
        let step = Instruction::Transfer { to: account, asset, amount, memo: Bytes::default() };
        let body = TransactionBody::new(chain, account, Nonce(3), vec![step]).unwrap();
        let transaction = Transaction::sign(body, chain, &[&key]).unwrap();
        let events =
            List::new(vec![Event::Transferred { from: account, to: account, asset, amount }]).unwrap();
        let receipt = Receipt { transaction: transaction.id(), status: ReceiptStatus::Success, events };
        (transaction, receipt)
    }

    #[test]
    fn a_transfer_of_an_asset_has_the_lowest_gas_limit_of_ethereum() {
        let asset = AssetId([9; 32]);
        let (transaction, receipt) = transfer(asset);
        let form = LegacyForm::new(&transaction, &receipt).unwrap();
        assert_eq!((form.gas, form.nonce, form.to, form.value), (21_000, 3, asset_address(asset), 0));
    }

    #[test]
    fn a_transfer_of_the_native_unit_has_no_legacy_form() {
        let (transaction, receipt) = transfer(AssetId::NATIVE);
        assert!(LegacyForm::new(&transaction, &receipt).is_none());
    }
}
