//! Adds the ids of accounts and assets to movements (transfers, mints and burns) and actions (such as holds and forced
//! transfers). Those that come from contract logs name them only by their Ethereum addresses.

use super::Query;
use crate::error::Result;
use quorate_rpc_types::movements::{Action, Movement, TransactionRow};
use quorate_rpc_types::statement::Statement;
use quorate_types::contracts::ESCROW;
use quorate_types::state::ContractReader;

impl Query<'_> {
    /// Returns the identified actions of a transaction that can belong to a statement. One call can have thousands of others.
    pub(super) fn actions_for(&self, statement: &Statement, mut row: TransactionRow) -> Result<Vec<Action>> {
        row.actions.retain(|action| {
            action.amount.is_some_and(|amount| amount.0 > 0)
                && action.token == Some(Action::token_of(statement.asset))
                && (statement.account == ESCROW.account() || action.names(statement.account))
        });
        Ok(self.identified(row)?.actions)
    }

    /// Adds the ids that a transaction's movements lack, and the references of mints, which release 0.6.0 did not index.
    pub(super) fn complete_movements(&self, row: &mut TransactionRow) -> Result<()> {
        let is_bare_mint = |one: &Movement| one.from.is_none() && !one.contract && one.reference.is_none();
        // These two steps record the reference (idempotency key) of a payment.
        let has_guard = row.instructions.windows(2).any(|pair| pair == ["require_data", "put_data"]);
        if has_guard
            && row.movements.iter().any(is_bare_mint)
            && let Some(found) = self.reader.block(row.height)?.and_then(|block| block.transaction(row.index))
        {
            row.movements = Movement::all_of(found.transaction.body(), &found.receipt.events);
        }
        Ok(Movement::identify_all(&mut row.movements, self.reader)?)
    }

    /// Adds the missing ids to a transaction's actions. The link from an address to an id is permanent, so the latest
    /// state serves every height.
    pub(super) fn identified(&self, mut row: TransactionRow) -> Result<TransactionRow> {
        let mut failure = None;
        for action in &mut row.actions {
            action.identify(&mut |address| match self.reader.link(address) {
                Ok(id) => id.map(|id| id.0),
                Err(error) => {
                    failure = Some(error);
                    None
                }
            });
        }
        failure.map_or(Ok(row), |error| Err(error.into()))
    }
}
