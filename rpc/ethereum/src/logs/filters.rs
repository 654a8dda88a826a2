//! Filters that clients install and then poll with `eth_getFilterChanges`.

use super::criteria::Criteria;
use super::scan::{Budget, Position, get_logs, new_logs};
use crate::context::Context;
use crate::encoding::{BigQuantity, Json, json};
use crate::error::{Error, Result};
use crate::workers::Deadline;
use quorate_types::{Height, Word};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// Maximum number of installed filters on a node.
const FILTERS_MAX: usize = 1_024;
/// A filter is removed if it is not polled for this long.
const FILTER_LIFETIME: Duration = Duration::from_secs(300);
/// The number of block or transaction hashes after which a poll stops. The next poll returns the rest.
const HASHES_PER_POLL: usize = 10_000;

/// The subject of a filter, and the first item that its client has not received.
#[derive(Debug)]
pub(crate) enum Filter {
    Logs(Arc<Criteria>, Position),
    Blocks(Height),
    PendingTransactions(u64),
}

impl Filter {
    pub(crate) fn logs(context: &Context, criteria: Criteria) -> Result<Self> {
        criteria.check_open_ended()?;
        Ok(Self::Logs(Arc::new(criteria), Position::start_of(context.chain.head()?.height.next())))
    }

    pub(crate) fn blocks(context: &Context) -> Result<Self> {
        Ok(Self::Blocks(context.chain.head()?.height.next()))
    }

    pub(crate) fn pending_transactions(context: &Context) -> Self {
        Self::PendingTransactions(*context.submissions.count().borrow())
    }
}

/// A filter whose polls take turns, so that each item is returned once.
type SharedFilter = Arc<tokio::sync::Mutex<Filter>>;

/// The installed filters with their expiry times. Ids are random, so that clients cannot use each other's filters.
#[derive(Debug, Default)]
pub(crate) struct Filters(Mutex<HashMap<Word, (SharedFilter, Instant)>>);

impl Filters {
    fn table(&self) -> MutexGuard<'_, HashMap<Word, (SharedFilter, Instant)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn install(&self, filter: Filter) -> Result<BigQuantity> {
        let mut id = Word::ZERO;
        getrandom::fill(&mut id.0[16..]).map_err(Error::internal)?;
        // Some libraries treat an id as bytes and others as a number, so it must not start with a zero.
        id.0[16] |= 0x80;
        let (mut table, now) = (self.table(), Instant::now());
        table.retain(|_, (_, expiry)| *expiry > now);
        if table.len() >= FILTERS_MAX {
            return Err(Error::limit(format!(
                "this node already has {FILTERS_MAX} filters. Uninstall one, or use eth_getLogs or eth_subscribe"
            )));
        }
        table.insert(id, (Arc::new(filter.into()), now + FILTER_LIFETIME));
        Ok(BigQuantity(id))
    }

    pub(crate) fn uninstall(&self, id: BigQuantity) -> bool {
        self.table().remove(&id.0).is_some_and(|(_, expiry)| expiry > Instant::now())
    }

    /// Returns a filter and extends its lifetime.
    fn get(&self, id: BigQuantity) -> Result<SharedFilter> {
        let (mut table, now) = (self.table(), Instant::now());
        let (filter, expiry) =
            table.get_mut(&id.0).filter(|(_, expiry)| *expiry > now).ok_or_else(not_found)?;
        *expiry = now + FILTER_LIFETIME;
        Ok(Arc::clone(filter))
    }

    /// Returns all logs in the range of a log filter.
    pub(crate) async fn logs(&self, context: &Arc<Context>, id: BigQuantity) -> Result<Json> {
        let criteria = match &*self.get(id)?.lock().await {
            Filter::Logs(criteria, _) => Arc::clone(criteria),
            _ => return Err(not_found()),
        };
        get_logs(context, criteria).await
    }

    /// Returns what is new since the last poll. The filter advances only if this succeeds.
    pub(crate) async fn changes(&self, context: &Arc<Context>, id: BigQuantity) -> Result<Json> {
        let (filter, shared) = (self.get(id)?, Arc::clone(context));
        match &mut *filter.lock().await {
            Filter::Logs(criteria, position) => {
                let (criteria, start) = (Arc::clone(criteria), *position);
                let job =
                    move |deadline| new_logs(&shared.chain, &criteria, start, Budget::of_query(deadline));
                let (logs, end) = context.log_queries.run(job).await?;
                *position = end;
                json(&logs)
            }
            Filter::Blocks(next) => {
                let first = *next;
                let hashes =
                    context.log_queries.run(move |deadline| block_hashes(&shared, first, deadline)).await?;
                next.0 += hashes.len() as u64;
                json(&hashes)
            }
            Filter::PendingTransactions(cursor) => {
                json(&context.submissions.since(cursor, HASHES_PER_POLL).0)
            }
        }
    }
}

fn block_hashes(context: &Context, first: Height, deadline: Deadline) -> Result<Vec<Word>> {
    let head = context.chain.head()?;
    let heights = (first.0..=head.height.0).take(HASHES_PER_POLL).take_while(|_| !deadline.has_passed());
    heights.map(|height| context.chain.block_hash(head, Height(height))).collect()
}

fn not_found() -> Error {
    Error::rejected("filter not found")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_expired_filter_is_gone_and_makes_room() {
        let (filters, filter) = (Filters::default(), || Filter::Blocks(Height::ZERO));
        let ids: Vec<_> = (0..FILTERS_MAX).map(|_| filters.install(filter()).unwrap()).collect();
        assert!(filters.install(filter()).is_err());
        filters.table().get_mut(&ids[0].0).unwrap().1 = Instant::now();
        assert_eq!(filters.get(ids[0]).unwrap_err(), not_found());
        assert!(filters.install(filter()).is_ok() && filters.get(ids[1]).is_ok());
    }
}
