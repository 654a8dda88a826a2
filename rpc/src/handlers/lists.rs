//! Serves the pages of lists. A credential that is limited to some accounts sees only a part of the lists of accounts
//! and of transactions.

use super::Api;
use crate::errors::ApiError;
use crate::narrow::excerpts::cut_row;
use crate::narrow::rules::require_organisation;
use crate::narrow::{Viewer, refusal};
use quorate_access::AccountLimit;
use quorate_history::{HistoryError, Query};
use quorate_ledger::Reader;
use quorate_rpc_types::idempotency::IdempotencyKey;
use quorate_rpc_types::lists::{AccountRow, ListAccounts, ListTransactions, Order, Page};
use quorate_rpc_types::movements::{Action, TransactionRow};
use quorate_rpc_types::state::ReadOptions;
use quorate_types::AccountId;
use quorate_types::state::StateReader;
use std::collections::BTreeSet;

impl Api {
    /// Reads a page of a list, and marks it if it may be out of date.
    pub(crate) async fn list<T, F: Future<Output = Result<Page<T>, ApiError>>>(
        self,
        read: impl FnOnce(Self) -> F,
    ) -> Result<Page<T>, ApiError> {
        let stale = self.staleness(ReadOptions::default());
        Ok(Page { stale, ..read(self).await? })
    }

    /// Reads a page of a list from the index, as [`Self::list`] does.
    pub(crate) async fn indexed_list<T: Send + 'static>(
        self,
        query: impl Fn(&Query<'_>) -> Result<Page<T>, HistoryError> + Send + 'static,
    ) -> Result<Page<T>, ApiError> {
        self.list(|api| api.indexed(query)).await
    }

    pub(crate) async fn list_accounts(self, mut call: ListAccounts) -> Result<Page<AccountRow>, ApiError> {
        let Some(limit) = self.limit.clone() else {
            return self.indexed(move |query| query.list_accounts(&call)).await;
        };
        let organisation = match &*limit {
            AccountLimit::Accounts(accounts) => {
                let accounts = accounts.clone();
                return self.reads.run(move |reader| listed_accounts(reader, &accounts, &call)).await;
            }
            AccountLimit::Organisation(own) => *call.organisation.get_or_insert(*own),
        };
        self.check_limit(|viewer| require_organisation(viewer, organisation))?;
        let mut page = self.clone().indexed(move |query| query.list_accounts(&call)).await?;
        let filter = move |viewer: &Viewer<'_>| {
            page.items.retain(|row| viewer.owns(row.address));
            Ok(page)
        };
        self.reads.run(move |reader| Viewer::with(&limit, reader, filter)).await
    }

    pub(crate) async fn list_transactions(
        self,
        call: ListTransactions,
    ) -> Result<Page<TransactionRow>, ApiError> {
        let Some(limit) = self.limit.clone() else {
            return self.searched_or_scanned(move |query| query.list_transactions(&call)).await;
        };
        self.check_limit(|viewer| check_conditions(viewer, &call))?;
        let search = move |query: &Query<'_>| {
            Viewer::read(&limit, query.reader, |viewer| {
                query.list_visible_transactions(&call, &|row| {
                    cut_row(viewer, row);
                    shows_asset_and_reference(viewer, row, &call)
                })
            })?
        };
        self.searched_or_scanned(search).await
    }
}

/// Returns whether the visible part of a row has the asset and the reference of a search, which the index finds anywhere in a
/// transaction. The sender of a transaction knows all of its references.
fn shows_asset_and_reference(viewer: &Viewer<'_>, row: &TransactionRow, call: &ListTransactions) -> bool {
    let has_asset = |asset| {
        row.movements.iter().any(|movement| movement.asset == asset)
            || row.actions.iter().any(|action| action.token == Some(Action::token_of(asset)))
    };
    let has_reference = |reference: &IdempotencyKey| {
        viewer.owns(row.sender)
            || row.movements.iter().any(|movement| movement.reference.as_deref() == Some(reference.as_str()))
    };
    call.asset.is_none_or(has_asset) && call.reference.as_ref().is_none_or(has_reference)
}

/// Returns all existing accounts of a credential on one page.
fn listed_accounts(
    reader: &Reader,
    accounts: &BTreeSet<AccountId>,
    call: &ListAccounts,
) -> Result<Page<AccountRow>, ApiError> {
    let height = reader.tip().height;
    let mut rows = Vec::new();
    for id in accounts {
        let account = reader.account_entry(*id)?;
        rows.extend(account.map(|account| AccountRow::new(*id, &account)));
    }
    rows.retain(|row| call.organisation.is_none_or(|wanted| row.organisation == Some(wanted)));
    if call.order == Some(Order::Desc) {
        rows.reverse();
    }
    Ok(Page::new(rows, None, height))
}

/// Checks that a search tests only what the credential may see. The conditions that this allows are matched against
/// the visible movements and actions, whereas the index matches all others against the whole transaction.
fn check_conditions(viewer: &Viewer<'_>, call: &ListTransactions) -> Result<(), ApiError> {
    call.account.map_or(Ok(()), |account| viewer.require(account))?;
    let [is_sender, is_receiver] =
        [call.sender, call.receiver].map(|party| party.is_some_and(|party| viewer.owns(party)));
    let mut allowed = ListTransactions::default();
    allowed.account = call.account;
    allowed.asset = call.asset;
    allowed.action = call.action;
    allowed.hold = call.hold;
    allowed.from = call.from;
    allowed.to = call.to;
    allowed.order = call.order;
    allowed.cursor.clone_from(&call.cursor);
    allowed.limit = call.limit;
    if is_sender || is_receiver {
        allowed.sender = call.sender;
        allowed.receiver = call.receiver;
        allowed.memo.clone_from(&call.memo);
    }
    allowed.reference = call.reference.clone().filter(|_| is_sender);
    if allowed == *call && (is_sender || is_receiver || call.account.is_some()) {
        return Ok(());
    }
    Err(refusal(
        "a list of transactions needs one of them as account, sender or receiver. It can also have an asset, an action, \
         a hold and a period, a memo together with sender or receiver, and a reference together with sender",
    ))
}
