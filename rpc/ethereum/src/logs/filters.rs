//! Filters that clients install and then poll with `eth_getFilterChanges`.

use super::criteria::Criteria;
use super::scan::{Budget, Position, new_logs, query};
use crate::chain::Chain;
use crate::context::Context;
use crate::encoding::{BigQuantity, Json, json};
use crate::error::{Error, Result};
use crate::workers::Deadline;
use parking_lot::Mutex;
use quorate_types::{Height, Word};
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// Maximum number of installed filters on a node. One client can have half of them.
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

/// A filter behind a mutex. Concurrent polls run one at a time, so that each item is returned once.
type SharedFilter = Arc<tokio::sync::Mutex<Filter>>;

#[derive(Debug)]
struct InstalledFilter {
    filter: SharedFilter,
    client: IpAddr,
    expiry: Instant,
}

/// The installed filters. Ids are random, so that clients cannot use each other's filters.
#[derive(Debug, Default)]
pub(crate) struct Filters(Mutex<HashMap<Word, InstalledFilter>>);

impl Filters {
    pub(crate) fn install(&self, client: IpAddr, filter: Filter) -> Result<BigQuantity> {
        let mut id = Word::ZERO;
        // An id has 128 bits, which are the lower half of the word.
        getrandom::fill(&mut id.0[16..]).map_err(Error::internal)?;
        // Some libraries treat an id as bytes and others as a number, so it must not start with a zero.
        id.0[16] |= 0x80;
        let mut table = self.0.lock();
        let now = Instant::now();
        table.retain(|_, installed| installed.expiry > now);
        let own = table.values().filter(|installed| installed.client == client).count();
        if table.len() >= FILTERS_MAX || own >= FILTERS_MAX / 2 {
            return Err(Error::limit(
                "too many filters are installed on this node. Uninstall one, or use eth_getLogs or eth_subscribe",
            ));
        }
        table.insert(
            id,
            InstalledFilter { filter: Arc::new(filter.into()), client, expiry: now + FILTER_LIFETIME },
        );
        Ok(BigQuantity(id))
    }

    pub(crate) fn uninstall(&self, id: BigQuantity) -> bool {
        self.0.lock().remove(&id.0).is_some_and(|installed| installed.expiry > Instant::now())
    }

    /// Returns a filter and extends its lifetime.
    fn get(&self, id: BigQuantity) -> Result<SharedFilter> {
        let mut table = self.0.lock();
        let now = Instant::now();
        let installed =
            table.get_mut(&id.0).filter(|installed| installed.expiry > now).ok_or_else(not_found)?;
        installed.expiry = now + FILTER_LIFETIME;
        Ok(Arc::clone(&installed.filter))
    }

    /// Returns all logs in the range of a log filter.
    pub(crate) async fn logs(&self, context: &Arc<Context>, client: IpAddr, id: BigQuantity) -> Result<Json> {
        let criteria = match &*self.get(id)?.lock().await {
            Filter::Logs(criteria, _) => Arc::clone(criteria),
            _ => return Err(not_found()),
        };
        context.scan_blocks(client, move |chain, deadline| query(chain, &criteria, deadline)).await
    }

    /// Returns what is new since the last poll. The filter advances only if this succeeds.
    pub(crate) async fn changes(
        &self,
        context: &Arc<Context>,
        client: IpAddr,
        id: BigQuantity,
    ) -> Result<Json> {
        let filter = self.get(id)?;
        match &mut *filter.lock().await {
            Filter::Logs(criteria, position) => {
                let criteria = Arc::clone(criteria);
                let start = *position;
                let job = move |chain: &Chain, deadline| {
                    new_logs(chain, &criteria, start, Budget::of_query(deadline))
                };
                let (logs, end) = context.scan_blocks(client, job).await?;
                *position = end;
                json(&logs)
            }
            Filter::Blocks(next) => {
                let first = *next;
                let job = move |chain: &Chain, deadline| block_hashes(chain, first, deadline);
                let hashes = context.scan_blocks(client, job).await?;
                next.0 += hashes.len() as u64;
                json(&hashes)
            }
            Filter::PendingTransactions(cursor) => {
                json(&context.submissions.since(cursor, HASHES_PER_POLL).0)
            }
        }
    }
}

fn block_hashes(chain: &Chain, first: Height, deadline: Deadline) -> Result<Vec<Word>> {
    let head = chain.head()?;
    let heights = (first.0..=head.height.0).take(HASHES_PER_POLL).take_while(|_| !deadline.has_passed());
    heights.map(|height| chain.block_hash(head, Height(height))).collect()
}

fn not_found() -> Error {
    Error::rejected("filter not found")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_gets_half_of_the_filters_and_an_expired_one_makes_room() {
        let filters = Filters::default();
        let install = |client: u8| filters.install([10, 0, 0, client].into(), Filter::Blocks(Height::ZERO));
        let fill = |client| std::iter::from_fn(|| install(client).ok()).take(FILTERS_MAX).collect::<Vec<_>>();
        let ids = fill(1);
        assert_eq!([ids.len(), fill(2).len(), fill(3).len()], [FILTERS_MAX / 2, FILTERS_MAX / 2, 0]);
        filters.0.lock().get_mut(&ids[0].0).unwrap().expiry = Instant::now();
        assert_eq!(filters.get(ids[0]).unwrap_err(), not_found());
        assert!(install(3).is_ok() && filters.get(ids[1]).is_ok());
    }
}
