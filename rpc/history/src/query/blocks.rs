//! Converts times to heights, and lists the blocks of a period.

use super::{Query, invalid_cursor, is_reverse, page_size};
use crate::error::{HistoryError, Result};
use crate::keys::Table;
use crate::store::Store;
use quorate_rpc_types::Time;
use quorate_rpc_types::history::{BlockAt, BlockAtView};
use quorate_rpc_types::lists::{BlockRow, ListBlocks, Order, Page};
use quorate_types::{Header, Height, TimestampMs};

/// The blocks of a period.
#[derive(Clone, Copy, Debug)]
pub(super) struct Period {
    /// The last height before the period.
    pub(super) opening: Height,
    /// The last height before the end of the period.
    pub(super) closing: Height,
    /// The first block of the period if no start was requested and earlier blocks are missing.
    pub(super) first_block: Option<Height>,
}

impl Query<'_> {
    fn header(&self, height: Height) -> Result<Header> {
        self.reader.header(height)?.ok_or_else(|| self.pruned(None))
    }

    pub(super) fn indexed_header(&self, store: &Store, height: Height) -> Result<Header> {
        let header = store.version(Table::Headers, &[], height)?.map(|bytes| store.decode::<Header>(&bytes));
        header.transpose()?.filter(|header| header.height == height).ok_or_else(|| self.pruned(Some(store)))
    }

    /// Returns the time of the block at `height`, or of genesis.
    pub(super) fn time_of(&self, index: Option<&Store>, height: Height) -> Result<TimestampMs> {
        match index {
            _ if height == Height::ZERO => Ok(self.genesis_time),
            None => Ok(self.header(height)?.timestamp_ms),
            Some(store) => {
                self.indexed_up_to(height)?;
                store.decode(&store.version(Table::Blocks, &[], height)?.ok_or_else(|| self.pruned(index))?)
            }
        }
    }

    /// Returns the height of the last block before `time`, or 0 if there is none.
    pub(super) fn last_before(&self, index: Option<&Store>, time: TimestampMs) -> Result<Height> {
        let height = match index {
            Some(store) => {
                // Times are stored inverted, so the first key from this one on belongs to the last block before `time`.
                let key = Table::Times.key(&[&(!time.0.saturating_sub(1)).to_be_bytes()]);
                let found =
                    store.find(&key, 1, self.height)?.map(|bytes| store.decode(&bytes)).transpose()?;
                let height = found.map_or(Height::ZERO, |(height, _): (Height, TimestampMs)| height);
                // Only the next block shows that this one is the last.
                self.indexed_up_to(height.next().min(self.height))?;
                height
            }
            None => self.search_headers(time)?,
        };
        self.check_kept(index, height)?;
        Ok(height.min(self.height))
    }

    fn search_headers(&self, time: TimestampMs) -> Result<Height> {
        let floor = self.floor(None);
        let mut low = floor;
        let mut high = self.height;
        while low < high {
            let middle = Height(low.0.midpoint(high.0)).next();
            if self.header(middle)?.timestamp_ms < time {
                low = middle;
            } else {
                high = middle.previous();
            }
        }
        let is_pruned = low == floor && floor > Height::ZERO && self.header(floor)?.timestamp_ms >= time;
        if is_pruned { Err(self.pruned(None)) } else { Ok(low) }
    }

    /// Finds the blocks of a period. Fails if a requested start or end lies in pruned history.
    pub(super) fn period(
        &self,
        index: Option<&Store>,
        from: Option<Time>,
        to: Option<Time>,
    ) -> Result<Period> {
        if let Some((from, to)) = from.zip(to).filter(|(from, to)| from.start() >= to.end()) {
            return Err(HistoryError::Invalid(format!(
                "the period from {from} to {to} is empty. Its end must be later than its start"
            )));
        }
        if self.has_predecessor && from.is_some_and(|from| from.start() < self.genesis_time) {
            return Err(HistoryError::Invalid(format!(
                "the period starts before {}, when this chain replaced another one in a disaster recovery or an import. Start \
                 the period at that time or later. Earlier movements are in the history of the previous chain",
                self.genesis_time.utc()
            )));
        }
        let opening = from.map_or(Ok(self.floor(index)), |from| self.last_before(index, from.start()))?;
        if opening > self.height || self.is_outdated() {
            return Err(HistoryError::Overtaken);
        }
        let closing = to.map_or(Ok(self.height), |to| self.last_before(index, to.end()))?;
        let first_block = (from.is_none() && opening > Height::ZERO).then_some(opening.next());
        Ok(Period { opening, closing, first_block })
    }

    /// Returns the last block at or before a time.
    ///
    /// # Errors
    /// Fails if the time is before genesis or in pruned history.
    pub fn block_at(&self, call: &BlockAt) -> Result<BlockAtView> {
        let index = self.block_index();
        self.check_begun(TimestampMs(call.time.last().0 + 1))?;
        let mut view = BlockAtView::default();
        view.height = self.last_before(index, TimestampMs(call.time.last().0 + 1))?;
        view.timestamp_ms = self.time_of(index, view.height)?;
        view.latest = view.height == self.height;
        Ok(view)
    }

    /// Fails unless the chain began before `end`.
    pub(super) fn check_begun(&self, end: TimestampMs) -> Result<()> {
        if end <= self.genesis_time {
            let genesis = self.genesis_time.utc();
            return Err(HistoryError::Invalid(format!(
                "the requested time is before the chain began at {genesis}"
            )));
        }
        Ok(())
    }

    /// Lists the blocks of a period.
    ///
    /// # Errors
    /// Fails if a parameter is invalid, or if the period or the cursor lies in pruned history.
    pub fn list_blocks(&self, call: &ListBlocks) -> Result<Page<BlockRow>> {
        let limit = page_size(call.limit)?;
        let reverse = is_reverse(call.order, Order::Desc);
        let index = self.block_index();
        let period = self.period(index, call.from, call.to)?;
        let mut low = period.opening.next();
        let mut high = period.closing;
        if let Some(cursor) = &call.cursor {
            let cursor = Height(cursor.parse().map_err(|_| invalid_cursor())?);
            self.check_kept(None, cursor)?;
            if reverse {
                high = high.min(cursor.previous());
            } else {
                low = low.max(cursor.next());
            }
        }
        let mut heights = low.0..=high.0;
        let mut items = Vec::new();
        while items.len() < limit
            && let Some(height) = if reverse { heights.next_back() } else { heights.next() }
        {
            let height = Height(height);
            let header =
                index.map_or_else(|| self.header(height), |store| self.indexed_header(store, height))?;
            let mut row = BlockRow::default();
            row.height = header.height;
            row.hash = header.hash();
            row.timestamp_ms = header.timestamp_ms;
            row.epoch = header.epoch;
            row.transaction_count = header.transaction_count;
            items.push(row);
        }
        let next = items.last().filter(|_| !heights.is_empty()).map(|row| row.height.to_string());
        let mut page = Page::new(items, next, self.height);
        page.first_block = period.first_block;
        Ok(page)
    }
}
