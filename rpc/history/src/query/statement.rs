//! Account statements, page by page.

use super::{Query, bounded, invalid_cursor};
use crate::error::{HistoryError, Result};
use crate::keys::{Position, damaged, short_hash};
use crate::rows;
use crate::terms::{Postings, Term};
use quorate_rpc_types::movements::Action;
use quorate_rpc_types::statement::{
    AlwaysTrue, BalanceAt, STATEMENT_PAGE_MAX, Statement, StatementAnswer, StatementOf, balance_of,
};
use quorate_types::codec::{decode, encode};
use quorate_types::contracts::account_address;
use quorate_types::{Amount, AssetId, Height};

/// A page of an account statement ends early once it has this many movements (debits and credits) and actions,
/// because one transaction can have many.
const PAGE_MOVEMENTS: usize = 2_000;

/// The progress of a paged account statement. It fixes the closing block, so that all pages belong to the
/// same statement.
#[derive(Clone, Copy, borsh::BorshSerialize, borsh::BorshDeserialize)]
struct Progress {
    closing: Height,
    period_ended: bool,
    /// The height and index of the next transaction.
    next: (Height, u32),
    balance: Amount,
}

impl Progress {
    /// Returns a checksum that detects a cursor from a request for another account statement.
    fn checksum(&self, call: &StatementOf) -> [u8; 16] {
        let period = (call.from.map(|from| from.start()), call.to.map(|to| to.end()));
        let request = encode(&(self, call.address, call.asset.unwrap_or(AssetId::NATIVE), period));
        // The two constants only separate this hash from others. Changing them would invalidate open cursors.
        short_hash(8, &[&request, b"gross"])
    }

    fn to_cursor(self, call: &StatementOf) -> String {
        hex::encode(encode(&(self, self.checksum(call))))
    }

    fn from_cursor(cursor: &str, call: &StatementOf) -> Result<Self> {
        let decoded = hex::decode(cursor).ok().and_then(|bytes| decode::<(Self, [u8; 16])>(&bytes).ok());
        let valid = decoded.filter(|(progress, checksum)| progress.checksum(call) == *checksum);
        valid.map(|(progress, _)| progress).ok_or_else(invalid_cursor)
    }
}

/// Returns the search terms of the transactions that have a line in a statement.
pub(super) fn terms_of(statement: &Statement) -> [Term; 2] {
    let in_calls = Term::call_transfer(Action::token_of(statement.asset), account_address(statement.account));
    [Term::holding(statement.account, statement.asset), in_calls]
}

/// Returns the first position at or after `target` in any of the lists.
fn seek_any(lists: &mut [Postings<'_>], target: Position) -> Result<Option<Position>> {
    let found = lists.iter_mut().map(|list| list.seek(target)).collect::<Result<Vec<_>>>()?;
    Ok(found.into_iter().flatten().min())
}

impl Query<'_> {
    /// Returns an account statement with its opening and closing balances, but without its debits and
    /// credits. `pinned` has the closing height and `period_ended` of the statement's first page.
    pub(super) fn balances(&self, call: &StatementOf, pinned: Option<(Height, bool)>) -> Result<Statement> {
        let index = Some(self.past()?);
        let asset = call.asset.unwrap_or(AssetId::NATIVE);
        self.require_account(call.address)?;
        self.require_asset(asset)?;
        let period = self.period(index, call.from, call.to)?;
        if period.first_block.is_some() {
            return Err(self.pruned(index));
        }
        call.to.map_or(Ok(()), |to| self.check_begun(to.end()))?;
        let (closing, period_ended) = pinned.unwrap_or((period.closing, period.closing < self.height));
        let balance_at = |height: Height| {
            let state = self.state_at(height)?;
            let mut at = BalanceAt::default();
            at.height = height;
            at.timestamp_ms = (height > Height::ZERO).then_some(state.after.timestamp_ms);
            at.balance = balance_of(&state, call.address, asset)?;
            Ok::<_, HistoryError>(at)
        };
        let too_early =
            || HistoryError::Invalid(format!("the asset {asset} was created after the end of the period"));
        let mut statement = Statement::new(call, &self.state_at(closing)?)?.ok_or_else(too_early)?;
        statement.period_ended = period_ended;
        statement.opening = balance_at(period.opening)?;
        statement.closing = balance_at(closing)?;
        Ok(statement)
    }

    /// Returns one page of an account statement, or the whole statement with its proof.
    ///
    /// # Errors
    /// Fails if the history is not indexed, the account or asset does not exist, any part of the period is pruned, a
    /// parameter is invalid, or the proof would be too large.
    pub fn statement(&self, call: &StatementOf) -> Result<StatementAnswer> {
        if call.prove {
            return self.proven_statement(call);
        }
        let store = self.past()?;
        let limit = bounded("limit", call.limit, 100, STATEMENT_PAGE_MAX)?;
        let resumed = call.cursor.as_ref().map(|cursor| Progress::from_cursor(cursor, call)).transpose()?;
        let mut statement =
            self.balances(call, resumed.map(|progress| (progress.closing, progress.period_ended)))?;
        let mut progress = resumed.unwrap_or(Progress {
            closing: statement.closing.height,
            period_ended: statement.period_ended,
            next: (statement.opening.height.next(), 0),
            balance: statement.opening.balance,
        });

        let list = |term| Postings::new(store, Some(term), Position::end_of(progress.closing), false);
        let mut postings = terms_of(&statement).map(list);
        let mut next = seek_any(&mut postings, Position::new(progress.next.0, progress.next.1))?;
        let mut balance = Some(progress.balance);
        let mut room = PAGE_MOVEMENTS;
        for _ in 0..limit {
            let Some(position) = next.filter(|_| statement.movements.len() < room) else { break };
            let mut row = rows::get(store, position)?.ok_or_else(|| self.pruned(Some(store)))?;
            self.complete_movements(&mut row)?;
            balance = balance.and_then(|before| statement.append(&row, before));
            for action in self.actions_for(&statement, row)? {
                statement.add_action(position.height(), position.index(), action);
                room = room.saturating_sub(1);
            }
            next = seek_any(&mut postings, position.step(false))?;
        }
        self.check_kept(Some(store), statement.opening.height)?;
        let Some(balance) = balance.filter(|balance| next.is_some() || *balance == statement.closing.balance)
        else {
            // A client can forge a cursor, which must not cause a rebuild.
            let unbalanced = damaged("the movements of a statement do not lead to its closing balance");
            return if resumed.is_some() {
                Err(invalid_cursor())
            } else {
                store.note_damage(Err(unbalanced))
            };
        };
        let mut answer = StatementAnswer::default();
        answer.statement = statement;
        // This flag exists only for clients of release 0.6.0, which need it to show payment references.
        answer.gross = Some(AlwaysTrue);
        if let Some(position) = next {
            progress.next = (position.height(), position.index());
            progress.balance = balance;
            answer.next = Some(progress.to_cursor(call));
        }
        Ok(answer)
    }
}
