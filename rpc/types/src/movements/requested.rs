//! The movements that a pending or failed transaction asks for.

use super::Movement;
use crate::block::TransactionAnswer;
use crate::idempotency::keyed_payments;
use quorate_types::contracts::EthereumTransaction;
use quorate_types::state::asset_id;
use quorate_types::{AccountId, Amount, AssetId, Instruction, Step, TransactionBody};

impl Movement {
    /// Returns the transfers, mints and burns that a transaction causes if it succeeds. Of a contract call, only its value counts.
    #[must_use]
    pub fn requested(body: &TransactionBody) -> Vec<Self> {
        let payments = keyed_payments(body);
        let requested = |(position, step): (usize, &Step)| {
            let actor = body.actor(step);
            let mut movement = requested_by(actor, &step.instruction)?;
            // The reference is the payment's idempotency key. Anybody can attach one to another account's step, so the
            // payer must be the account that acts.
            let payment = payments.iter().find(|one| one.payer == actor && one.steps.contains(&position));
            movement.reference = payment.map(|payment| payment.key.to_string());
            Some(movement)
        };
        body.instructions.iter().enumerate().filter_map(requested).collect()
    }
}

impl TransactionAnswer {
    /// Returns the amounts that a failed transaction asked for. The list is empty if the transaction succeeded.
    #[must_use]
    pub fn unmoved(&self) -> Vec<Movement> {
        let body = self.committed.receipt.error.and_then(|_| self.transaction.body_without_chain());
        body.as_ref().map(Movement::requested).unwrap_or_default()
    }
}

/// Returns the transfer, mint or burn that an instruction causes if it succeeds.
fn requested_by(actor: AccountId, instruction: &Instruction) -> Option<Movement> {
    let mut movement = Movement::default();
    (movement.from, movement.to, movement.asset, movement.amount) = match instruction {
        Instruction::Transfer { to, asset, amount, memo } => {
            movement.memo = memo.clone();
            (Some(actor), Some(*to), *asset, *amount)
        }
        Instruction::Mint { asset, to, amount } => (None, Some(*to), *asset, *amount),
        Instruction::Burn { asset, amount } => (Some(actor), None, *asset, *amount),
        Instruction::CreateAsset { symbol, supply, .. } if supply.0 > 0 => {
            (None, Some(actor), asset_id(actor, symbol), *supply)
        }
        Instruction::CallContract { address, value, .. } if value.0 > 0 => {
            (Some(actor), Some(address.account()), AssetId::NATIVE, *value)
        }
        Instruction::Ethereum { raw, .. } => {
            let inner = EthereumTransaction::decode(raw).ok()?;
            let value = inner.value.to_u128().filter(|value| *value > 0)?;
            (Some(actor), Some(inner.to?.account()), AssetId::NATIVE, Amount(value))
        }
        _ => return None,
    };
    // The payee of a call is an Ethereum address, which may stand for a native account.
    movement.contract =
        matches!(instruction, Instruction::CallContract { .. } | Instruction::Ethereum { .. });
    Some(movement)
}
