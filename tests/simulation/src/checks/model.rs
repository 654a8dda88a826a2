//! A reference model of balances, nonces and idempotency keys, which shares no code with the node's executor.

use super::chain::Block;
use crate::world::genesis::BALANCE;
use crate::world::timeline::fail;
use quorate_rpc_types::block::{Outcome, TransactionView};
use quorate_types::{AccountId, AssetId, Height, Instruction};
use std::collections::{BTreeMap, BTreeSet};

/// The state of one account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Holding {
    /// The balance in the native asset.
    pub balance: u128,
    /// The nonce of the next transaction.
    pub nonce: u64,
}

type Holdings = BTreeMap<AccountId, Holding>;

/// The [modelled accounts](crate::world::genesis::Genesis::add_modelled_account) at every height.
pub struct Model {
    /// The accounts after each block, starting with the genesis state.
    states: Vec<Holdings>,
    /// The data entries that record the used idempotency keys.
    entries: BTreeSet<(AccountId, Vec<u8>)>,
}

impl Model {
    pub(super) fn new(accounts: &[AccountId]) -> Self {
        let first = accounts.iter().map(|account| (*account, Holding { balance: BALANCE, nonce: 0 }));
        Self { states: vec![first.collect()], entries: BTreeSet::new() }
    }

    /// Returns an account's state after the block at a height, if the model has both.
    pub fn holding(&self, account: AccountId, height: Height) -> Option<Holding> {
        self.states.get(usize::try_from(height.0).ok()?)?.get(&account).copied()
    }

    /// Executes the next block, and fails if a modelled account's transaction has another nonce or outcome.
    pub(super) fn apply(&mut self, block: &Block) {
        let mut holdings = self.states.last().cloned().unwrap_or_default();
        for (transaction, committed) in block.transactions() {
            let has_succeeded = committed.receipt.status == Outcome::Success;
            let Some(sender) = holdings.get_mut(&transaction.account) else {
                if has_succeeded {
                    holdings = transfer(&holdings, transaction).unwrap_or(holdings);
                }
                continue;
            };
            let nonce = sender.nonce;
            sender.nonce += 1;
            let after = transfer(&holdings, transaction).filter(|_| self.claim_key(transaction));
            if transaction.nonce.0 != nonce || after.is_some() != has_succeeded {
                let expected = format!("the model expects nonce {nonce} and success {}", after.is_some());
                fail("wrong-execution", format_args!("{expected} for {transaction:?}, {committed:?}"));
            }
            holdings = after.unwrap_or(holdings);
        }
        self.states.push(holdings);
    }

    /// Uses up the transaction's idempotency key. Returns `false` if it was already used.
    fn claim_key(&mut self, transaction: &TransactionView) -> bool {
        transaction.instructions.iter().all(|step| match &step.instruction {
            Instruction::RequireData { namespace, key, digest: None } => {
                self.entries.insert((*namespace, key.to_vec()))
            }
            _ => true,
        })
    }
}

/// Returns the accounts after the transaction's transfers, or `None` if one of them is not covered.
fn transfer(before: &Holdings, transaction: &TransactionView) -> Option<Holdings> {
    let mut after = before.clone();
    for step in &transaction.instructions {
        let Instruction::Transfer { to, asset: AssetId::NATIVE, amount, .. } = step.instruction else {
            continue;
        };
        if let Some(payer) = after.get_mut(&step.actor.unwrap_or(transaction.account)) {
            payer.balance = payer.balance.checked_sub(amount.0)?;
        }
        if let Some(payee) = after.get_mut(&to) {
            payee.balance += amount.0;
        }
    }
    Some(after)
}
