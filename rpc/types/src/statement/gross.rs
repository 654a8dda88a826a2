//! Builds gross lines, which show each recorded transfer within a contract call instead of the call's net effect.
//!
//! The net effect still decides the balance after each call. A remainder line covers any difference, so no log can unbalance
//! a statement.

use super::{Line, Statement};
use crate::address::visible;
use crate::movements::{Action, CallTransfer, GrossStep, TransactionRow};
use quorate_types::contracts::{account_address, asset_address};
use quorate_types::state::{ContractReader, StateError, StateReader};
use quorate_types::{AccountId, Address, Amount, AssetId};

/// Returns the native account to which a reserved Ethereum address belongs, if it is known.
type Owner<'a> = &'a mut dyn FnMut(Address) -> Option<AccountId>;

impl Statement {
    /// Marks a statement that has no movements yet as one with gross lines.
    pub fn start_gross(&mut self) {
        self.gross = true;
        self.account_address = Some(visible(self.account));
    }

    /// Appends the gross lines of a transaction as [`Self::append`] does its net ones. `owner` returns the native account to
    /// which a reserved Ethereum address belongs.
    #[must_use]
    pub fn append_gross(
        &mut self,
        row: &TransactionRow,
        steps: &[GrossStep],
        mut balance: Amount,
        owner: Owner<'_>,
    ) -> Option<Amount> {
        let mut rest = &row.movements[..];
        for step in steps {
            let (net, later) = rest.split_at_checked(step.net_movements as usize)?;
            let (first, before) = (self.movements.len(), balance);
            balance = self.append_net(row, net, before)?;
            if let Some(transfers) = &step.transfers {
                self.movements.truncate(first);
                // A node must not be able to hide a reference by withholding its payer.
                let payer = step.reference.as_ref().map(|(payer, _)| *payer);
                let mut owner = |address| {
                    payer.filter(|payer| account_address(*payer) == address).or_else(|| owner(address))
                };
                let mut call = CallLines { statement: self, row, balance: before };
                for transfer in transfers {
                    call.transfer(transfer, &mut owner);
                }
                call.settle(balance);
            }
            if let Some((payer, reference)) = &step.reference {
                let (is_payer, payer) = (*payer == self.account, Some(*payer));
                for line in &mut self.movements[first..] {
                    let is_paid = if line.credit { line.counterparty == payer } else { is_payer };
                    line.reference = is_paid.then(|| reference.clone());
                }
            }
            rest = later;
        }
        self.append_net(row, rest, balance)
    }

    /// Returns whether contract calls can have moved this statement's balance up to `state`. A link is permanent, and calls
    /// cannot reach an asset or a native account without one.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn is_open_to_calls(&self, state: &impl StateReader) -> Result<bool, StateError> {
        let address = account_address(self.account);
        if address.is_reserved() && state.link(address)?.is_none() {
            return Ok(false);
        }
        Ok(self.asset == AssetId::NATIVE || state.link(asset_address(self.asset))?.is_some())
    }
}

/// Writes the lines of one contract call.
struct CallLines<'a> {
    statement: &'a mut Statement,
    row: &'a TransactionRow,
    balance: Amount,
}

impl CallLines<'_> {
    fn transfer(&mut self, transfer: &CallTransfer, owner: Owner<'_>) {
        if transfer.token != Action::token_of(self.statement.asset) {
            return;
        }
        let (own, amount) = (account_address(self.statement.account), transfer.amount.0);
        for (credit, side, other) in [(false, transfer.from, transfer.to), (true, transfer.to, transfer.from)]
        {
            if side != Some(own) {
                continue;
            }
            // A contract can pay from a native amount whose arrival is not recorded.
            let before =
                if credit { self.balance.0.min(u128::MAX - amount) } else { self.balance.0.max(amount) };
            self.settle(Amount(before));
            let counterparty = other.and_then(|address| match address {
                _ if address == own => Some(self.statement.account),
                _ if address.is_reserved() => owner(address),
                _ => Some(address.account()),
            });
            let line = self.line(Amount(if credit { before + amount } else { before - amount }));
            // Without its owner, a reserved address is shown as a wallet's is.
            let counterparty_address = counterparty.or(other.map(Address::account)).map(visible);
            self.statement.movements.push(Line { counterparty, counterparty_address, ..line });
        }
    }

    /// Adds a remainder line if the balance is not yet `balance`.
    fn settle(&mut self, balance: Amount) {
        if balance != self.balance {
            let line = self.line(balance);
            self.statement.movements.push(Line { remainder: true, ..line });
        }
    }

    /// Returns a line without a counterparty that leads to `balance`.
    fn line(&mut self, balance: Amount) -> Line {
        let before = std::mem::replace(&mut self.balance, balance);
        let amount = Amount(balance.0.abs_diff(before.0));
        Line { credit: balance > before, amount, balance, contract: true, ..Line::of(self.row) }
    }
}

#[cfg(test)]
mod tests;
