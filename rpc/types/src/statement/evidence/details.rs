//! Derives gross lines and actions from the proven receipts of a statement, and names the limits of that.

use super::Evidence;
use crate::movements::{Action, GrossStep, TransactionRow};
use crate::statement::Statement;
use crate::statement::counters::COUNTING_VERSION;
use quorate_types::AccountId;
use quorate_types::contracts::account_address;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use std::collections::BTreeMap;

/// The first protocol version that has actions.
const ACTIONS_VERSION: u16 = 4;

/// Rebuilds the movements with their details. Unverified evidence whose movements do not balance changes nothing.
pub(super) fn add(evidence: &Evidence, statement: &mut Statement) {
    let has_actions = evidence.closing.version() >= ACTIONS_VERSION;
    if (evidence.gross || has_actions)
        && let Some(detailed) = rebuilt(evidence, statement, has_actions)
    {
        *statement = detailed;
    }
}

fn rebuilt(evidence: &Evidence, net: &Statement, lists_actions: bool) -> Option<Statement> {
    let mut statement = Statement { lists_actions, movements: Vec::new(), ..net.clone() };
    if evidence.gross {
        statement.start_gross();
    }
    let mut owners = BTreeMap::new();
    for party in evidence.parties.iter().chain([&statement.account]) {
        owners.insert(account_address(*party), party.0);
    }
    owners.insert(Action::token_of(statement.asset), statement.asset.0);
    let mut balance = statement.opening.balance;
    for block in &evidence.blocks {
        for proof in &block.transactions {
            let (transaction, receipt) = (&proof.transaction.0, &proof.receipt.0);
            let row =
                TransactionRow::new(&block.block.header, proof.transaction_path.index, transaction, receipt);
            let steps = if evidence.gross {
                GrossStep::all_of(transaction.body(), &receipt.events)
            } else {
                Vec::new()
            };
            let mut owner = |address| owners.get(&address).copied();
            balance = statement
                .append_gross(&row, &steps, balance, &mut |address| owner(address).map(AccountId))?;
            for mut action in row.actions {
                action.identify(&mut owner);
                statement.add_action(row.height, row.index, action);
            }
        }
    }
    Some(statement)
}

/// Returns the limit of the proof that concerns contract calls, if there is one.
pub(super) fn unproven(evidence: &Evidence, statement: &Statement) -> Option<&'static str> {
    if !statement.gross {
        return statement.movements.iter().any(|line| line.contract && line.counterparty.is_some()).then_some(
            "Contract calls appear with their net effect. Their counterparties are inferred from the balances, and may not be \
             the real payers or payees.",
        );
    }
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
