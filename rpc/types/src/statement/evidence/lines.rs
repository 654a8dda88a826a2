//! Derives the lines (debits and credits) of an account statement from the transactions in its proof, the [`Evidence`].

use super::{Evidence, incomplete, require};
use crate::movements::{Effects, Movement, Owners, TransactionRow};
use crate::statement::Statement;
use crate::statement::counters::COUNTING_VERSION;
use quorate_types::AccountId;
use quorate_types::proof::{ProofError, TransactionProof};
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};

const UNBALANCED: &str = "a movement is omitted, so the movements do not lead to the closing balance";

impl Evidence {
    fn rows(&self) -> impl Iterator<Item = (TransactionRow, &TransactionProof)> {
        self.blocks.iter().flat_map(|block| {
            block.transactions.iter().map(|proof| {
                let index = proof.transaction_path.index;
                (
                    TransactionRow::new(&block.block.header, index, &proof.transaction.0, &proof.receipt.0),
                    proof,
                )
            })
        })
    }

    /// Replaces a statement's movements with those of the transactions in the evidence, without verifying them.
    ///
    /// # Errors
    /// Fails if the movements do not lead to the closing balance.
    pub fn add_movements(&self, statement: &mut Statement) -> Result<(), ProofError> {
        let mut owners = Owners::default();
        owners.add_asset(statement.asset);
        owners.add_account(statement.account);
        self.parties.iter().for_each(|party| owners.add_account(*party));
        statement.account_address = Some(crate::address::visible(statement.account));
        statement.movements.clear();
        let mut balance = statement.opening.balance;
        for (mut row, _) in self.rows() {
            row.movements.iter_mut().for_each(|movement| movement.identify(&|address| owners.get(address)));
            balance = statement.append(&row, balance).ok_or_else(|| incomplete(UNBALANCED))?;
            for mut action in row.actions {
                action.identify(&mut |address| owners.get(address));
                statement.add_action(row.height, row.index, action);
            }
        }
        require(balance == statement.closing.balance, UNBALANCED)
    }

    /// Returns the outline of a statement that accompanies its evidence in a response or a proof file. The verifiers of all
    /// releases compare it with the one that they derive, so it keeps the original form: it lists a contract call's [net
    /// changes](Effects::net), and lacks the fields that later releases added.
    ///
    /// # Errors
    /// Fails if the changes do not lead to the closing balance.
    pub fn outline(&self, statement: &Statement) -> Result<Statement, ProofError> {
        let mut outline = Statement { account_address: None, movements: Vec::new(), ..statement.clone() };
        let mut balance = outline.opening.balance;
        for (mut row, proof) in self.rows() {
            row.movements = Effects::of(proof.transaction.0.body(), &proof.receipt.0.events).net;
            balance = outline.append(&row, balance).ok_or_else(|| incomplete(UNBALANCED))?;
        }
        outline.movements.iter_mut().for_each(|line| line.counterparty_address = None);
        require(balance == outline.closing.balance, UNBALANCED).map(|()| outline)
    }

    /// Counts the movements in the evidence that neither left nor reached an account. A contract's debit with an unknown
    /// payee (a remainder) is not counted, because its payees have movements of their own.
    #[must_use]
    pub fn other_payments(&self, account: AccountId) -> usize {
        let mut owners = Owners::default();
        owners.add_account(account);
        let is_foreign = |mut movement: Movement| {
            movement.identify(&|address| owners.get(address));
            !movement.involves(account) && (movement.to.is_some() || !movement.remainder)
        };
        self.rows().flat_map(|(row, _)| row.movements).map(is_foreign).map(usize::from).sum()
    }
}

/// Returns a caveat if the evidence cannot prove that it has all contract calls that concern the account.
pub(super) fn unproven(evidence: &Evidence, statement: &Statement) -> Option<&'static str> {
    let has_calls =
        statement.opening.height < statement.closing.height && evidence.closing.version() >= COUNTING_VERSION;
    (has_calls && statement.is_open_to_calls(&ClosingState(evidence)).unwrap_or(true)).then_some(
        "A contract call in another account's transaction could be missing, but only if this account received and paid the \
         same total in it.",
    )
}

/// Reads the entries that the evidence proves for the end of the period.
struct ClosingState<'a>(&'a Evidence);

impl StateReader for ClosingState<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        let entry = self.0.closing.entries.iter().find(|entry| entry.key.0 == *key);
        let entry = entry.ok_or_else(|| StateError::Store("the proof lacks an entry".to_owned()))?;
        Ok(entry.value.as_ref().map(|value| value.0.clone()))
    }
}
