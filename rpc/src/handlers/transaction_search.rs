//! Searches committed transactions and blocks, newest first and within a time limit. An account's history is such a search.

use super::Api;
use super::blocks::find_block;
use crate::errors::ApiError;
use crate::narrow::Viewer;
use crate::narrow::excerpts::{check_query, matching};
use quorate_access::AccountLimit;
use quorate_history::Query;
use quorate_ledger::{CommittedBlock, Reader};
use quorate_rpc_types::At;
use quorate_rpc_types::block::{HeaderView, TransactionAnswer};
use quorate_rpc_types::node::Trust;
use quorate_rpc_types::query_language::Filter;
use quorate_rpc_types::search::{BlockSearch, Cursor, FoundBlocks, FoundTransactions, TxSearch};
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::codec::encode;
use quorate_types::receipt::Receipt;
use quorate_types::{Height, Transaction};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The time limit of a search. When it expires, the search returns its results so far and a cursor to
/// continue from.
pub const SEARCH_TIME_MAX: Duration = Duration::from_millis(500);
/// The shorter time limit of a transaction search that an explorer page waits for.
pub const PAGE_TIME_MAX: Duration = Duration::from_millis(10);
/// A page of transactions ends early once their encoded instructions and events exceed this size. One
/// contract call can log 2 MiB.
pub(crate) const PAGE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The extra bytes that each contract log adds to a page's size. An empty log has a short encoding, but a client needs much
/// more memory to parse its JSON.
const LOG_BYTES: usize = 100;
/// The number of an account's transaction positions that are read from the index at once.
const HISTORY_STEP: usize = 128;

/// The remaining number of search results to skip and to return for the requested page.
struct Page {
    skip: usize,
    take: usize,
}

impl Page {
    fn new(page: u32, per_page: u32) -> Self {
        let take = per_page.clamp(1, PER_PAGE_MAX) as usize;
        Self { skip: page.saturating_sub(1) as usize * take, take }
    }

    /// Counts one search result, and returns whether it belongs on the page.
    const fn admits_result(&mut self) -> bool {
        if self.skip > 0 {
            self.skip -= 1;
            return false;
        }
        self.take -= 1;
        true
    }

    const fn is_full(&self) -> bool {
        self.take == 0
    }
}

/// An iterator over transaction positions from newest to oldest, either of one account or of the whole chain.
struct Positions<'a> {
    query: &'a Query<'a>,
    filter: &'a Filter,
    /// The position that was examined last.
    at: Cursor,
    until: Instant,
    clock: fn() -> Instant,
    /// The account's positions that were read from the index but not yet examined, newest last.
    found: Vec<(Height, u32)>,
    block: Option<Arc<CommittedBlock>>,
}

impl Positions<'_> {
    /// Returns the block and index of the next candidate transaction, or `None` at the end or when the time
    /// limit expires.
    fn next(&mut self) -> Result<Option<(Arc<CommittedBlock>, u32)>, ApiError> {
        loop {
            if (self.clock)() >= self.until {
                return Ok(None);
            }
            // Use the first account's index. The filter checks the other accounts.
            let next = match self.filter.accounts.first().copied() {
                Some(account) => {
                    if self.found.is_empty() {
                        let before = (self.at.height, self.at.index.unwrap_or(u32::MAX));
                        self.found = self.query.positions_of(account, before, HISTORY_STEP)?;
                        self.found.reverse();
                    }
                    self.found.pop()
                }
                None => match self.at.index {
                    Some(index @ 1..) => Some((self.at.height, index - 1)),
                    Some(0) => self.last_of(self.at.height.previous())?,
                    None => self.last_of(self.at.height)?,
                },
            };
            let Some((height, index)) = next.filter(|(height, _)| *height >= self.first()) else {
                self.at = Cursor { height: Height::ZERO, index: None };
                return Ok(None);
            };
            self.at = Cursor { height, index: Some(index) };
            let block = self.block(height)?;
            let count = block.block.header.transaction_count;
            if index < count {
                return Ok(Some((block, index)));
            }
            // The block is empty, or the position is past its last transaction.
            self.at.index = Some(count);
        }
    }

    /// Returns the lowest height that the filter covers and the node stores.
    fn first(&self) -> Height {
        self.filter.first.max(self.query.reader.first_block())
    }

    fn last_of(&mut self, height: Height) -> Result<Option<(Height, u32)>, ApiError> {
        if height < self.first() {
            return Ok(None);
        }
        let count = self.block(height)?.block.header.transaction_count;
        Ok(Some((height, count.saturating_sub(1))))
    }

    fn block(&mut self, height: Height) -> Result<Arc<CommittedBlock>, ApiError> {
        if let Some(block) = self.block.as_ref().filter(|block| block.block.header.height == height) {
            return Ok(Arc::clone(block));
        }
        let block = find_block(self.query.reader, At::Height(height))?;
        self.block = Some(Arc::clone(&block));
        Ok(block)
    }

    /// Returns the cursor from which the search can continue, or `None` if it is complete.
    fn next_cursor(&self) -> Option<Cursor> {
        (self.at.height >= self.first()).then_some(self.at)
    }
}

/// Returns the size that a transaction counts for against [`PAGE_BYTES_MAX`].
pub(crate) fn page_bytes(answer: &TransactionAnswer) -> usize {
    let events = &answer.committed.receipt.events;
    let bytes = encode(&(&answer.transaction.instructions, events)).len();
    bytes + LOG_BYTES * events.iter().map(|event| event.logs().len()).sum::<usize>()
}

fn transaction_at(block: &CommittedBlock, index: u32) -> Option<(&Transaction, &Receipt)> {
    block.block.transactions.get(index as usize).zip(block.receipts.get(index as usize))
}

/// Returns a block's transaction if it matches a query. With a limit, only its visible part is matched and returned.
pub(crate) fn find_match(
    reader: &Reader,
    limit: Option<&AccountLimit>,
    filter: &Filter,
    block: &CommittedBlock,
    index: u32,
) -> Result<Option<TransactionAnswer>, ApiError> {
    let Some((transaction, receipt)) = transaction_at(block, index) else { return Ok(None) };
    let header = &block.block.header;
    let Some(limit) = limit else {
        if !filter.matches(transaction, receipt) {
            return Ok(None);
        }
        let mut answer = TransactionAnswer::new(header, index, transaction, receipt);
        answer.identify(reader)?;
        return Ok(Some(answer));
    };
    Viewer::with(limit, reader, |viewer| matching(viewer, filter, header, index, (transaction, receipt)))
}

impl Api {
    pub(crate) async fn tx_search(self, call: TxSearch) -> Result<FoundTransactions, ApiError> {
        self.search_within(call, SEARCH_TIME_MAX).await
    }

    /// Searches transactions for at most `time`, and returns the results found by then.
    ///
    /// # Errors
    /// Fails if the query is invalid, or if the node lacks the blocks or the index.
    pub async fn search_within(self, call: TxSearch, time: Duration) -> Result<FoundTransactions, ApiError> {
        let filter: Filter = call.query.parse()?;
        self.check_limit(|viewer| check_query(viewer, &filter))?;
        let limit = self.limit.clone();
        let read = move |mut positions: Positions<'_>| {
            let mut page = Page::new(call.page, call.per_page);
            let mut transactions = Vec::new();
            let mut bytes = 0;
            while !page.is_full()
                && bytes <= PAGE_BYTES_MAX
                && let Some((block, index)) = positions.next()?
            {
                if let Some(answer) =
                    find_match(positions.query.reader, limit.as_deref(), positions.filter, &block, index)?
                    && page.admits_result()
                {
                    bytes += page_bytes(&answer);
                    transactions.push(answer);
                }
            }
            Ok(FoundTransactions { transactions, next: positions.next_cursor(), trust: Trust::Node })
        };
        self.search(filter, call.before, time, read).await
    }

    pub(crate) async fn block_search(self, call: BlockSearch) -> Result<FoundBlocks, ApiError> {
        let filter: Filter = call.query.parse()?;
        let read = move |mut positions: Positions<'_>| {
            let mut page = Page::new(call.page, call.per_page);
            let mut blocks = Vec::new();
            while !page.is_full()
                && let Some((block, index)) = positions.next()?
            {
                let Some((transaction, receipt)) = transaction_at(&block, index) else { continue };
                if positions.filter.matches(transaction, receipt) {
                    // Skip the block's other transactions.
                    positions.at.index = Some(0);
                    positions.found.retain(|(height, _)| *height < positions.at.height);
                    if page.admits_result() {
                        blocks.push(HeaderView::from(&block.certified()));
                    }
                }
            }
            Ok(FoundBlocks { blocks, next: positions.next_cursor(), trust: Trust::Node })
        };
        self.search(filter, call.before, SEARCH_TIME_MAX, read).await
    }

    /// Passes the candidates of a search to `read`. A search for an account waits for the index of the history, if there is one.
    async fn search<T: Send + 'static>(
        self,
        filter: Filter,
        before: Option<Cursor>,
        time: Duration,
        read: impl FnOnce(Positions<'_>) -> Result<T, ApiError> + Send + 'static,
    ) -> Result<T, ApiError> {
        let clock = self.search_clock;
        let wait = self.has_history() && !filter.accounts.is_empty();
        let run = move |query: &Query<'_>| {
            let top = Cursor { height: filter.last.min(query.reader.tip().height), index: None };
            // A cursor without an index sorts after all transactions of its block.
            let at = before.filter(|before| before.height <= top.height).unwrap_or(top);
            let until = clock() + time;
            Ok(read(Positions { query, filter: &filter, at, until, clock, found: Vec::new(), block: None }))
        };
        self.indexed_at(self.view.reader.tip().height, wait, run).await?
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_chain::TestChain;

    #[tokio::test]
    async fn a_search_stops_at_the_time_limit_and_resumes_from_its_cursor() {
        let mut chain = TestChain::new();
        // A search runs on one thread, so other tests cannot advance its clock.
        thread_local!(static NOW: std::cell::Cell<Instant> = std::cell::Cell::new(Instant::now()));
        chain.api = chain.api.clone().with_search_clock(|| NOW.replace(NOW.get() + Duration::from_millis(1)));
        // Each transaction takes one millisecond, and the last tick only detects the deadline.
        let examined = usize::try_from(SEARCH_TIME_MAX.as_millis()).unwrap() - 1;
        chain.commit(examined + 10);
        let query = "status = 'failed'";
        let search = |before| {
            chain.api.clone().tx_search(TxSearch { query: query.to_owned(), page: 1, per_page: 1, before })
        };
        let stop = Some(Cursor { height: Height(1), index: Some(10) });

        let first = search(None).await.unwrap();
        assert_eq!((first.transactions.len(), first.next), (0, stop));
        assert_eq!(
            search(stop).await.unwrap().next,
            None,
            "the second search reaches the start of the chain"
        );

        let blocks = BlockSearch { query: query.to_owned(), page: 1, per_page: 1, before: None };
        assert_eq!(chain.api.clone().block_search(blocks).await.unwrap().next, stop);
    }
}
