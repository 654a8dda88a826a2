//! Finds the accounts and assets that actions and gross lines name by their reserved Ethereum addresses.

use super::Query;
use crate::error::Result;
use quorate_rpc_types::movements::{Action, GrossStep, TransactionRow};
use quorate_rpc_types::statement::Statement;
use quorate_types::contracts::{ESCROW, account_address};
use quorate_types::state::ContractReader;
use quorate_types::{AccountId, Amount};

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

    /// Appends the gross lines of a transaction to a statement. Returns the balance after them, if they fit `balance`.
    pub(super) fn append_gross(
        &self,
        statement: &mut Statement,
        row: &TransactionRow,
        steps: &[GrossStep],
        balance: Amount,
    ) -> Result<Option<Amount>> {
        let mut failure = None;
        let balance = statement.append_gross(row, steps, balance, &mut |address| {
            let link = self.reader.link(address).map_err(|error| failure = Some(error));
            link.ok()?.map(|id| AccountId(id.0))
        });
        failure.map_or(Ok(balance), |error| Err(error.into()))
    }

    /// Returns the native accounts that a transaction's logs name as counterparties of a statement's gross lines.
    pub(super) fn call_parties(
        &self,
        statement: &Statement,
        row: &TransactionRow,
        steps: &[GrossStep],
        balance: Amount,
    ) -> Result<Vec<AccountId>> {
        let mut gross = Statement::default();
        (gross.account, gross.asset) = (statement.account, statement.asset);
        self.append_gross(&mut gross, row, steps, balance)?;
        let parties =
            gross.movements.iter().filter(|line| line.contract).filter_map(|line| line.counterparty);
        Ok(parties.filter(|party| account_address(*party).is_reserved()).collect())
    }

    /// Adds the missing ids to a transaction's actions. A link is permanent, so the latest state serves every height.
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
