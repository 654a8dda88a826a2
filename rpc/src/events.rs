//! Streams notifications of committed blocks and transactions, in order and without gaps or duplicates.
//!
//! Each subscriber reads the chain from its own cursor, from memory near the tip and from disk further back.
//! A slow subscriber therefore delays nobody else. One that reconnects resumes after its cursor, even if the
//! node has restarted.

use crate::errors::ApiError;
use crate::handlers::bulk::OUTCOME_WAIT_MAX;
use crate::handlers::{Api, PAGE_BYTES_MAX, SEARCH_TIME_MAX, find_match, page_bytes, stopped};
use crate::narrow::excerpts::check_query;
use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::http::HeaderMap;
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use futures::stream::{self, Stream};
use quorate_access::{AccountLimit, Grant, Scope};
use quorate_ledger::{CommittedBlock, Reader};
use quorate_rpc_types::At;
use quorate_rpc_types::query_language::Filter;
use quorate_rpc_types::search::{Cursor, EventsView, Notice, PollEvents};
use quorate_types::Height;
use quorate_types::rejection::Rejection;
use serde::Deserialize;
use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::{Instant, timeout, timeout_at};

/// How long a subscription waits for a block before it reports its cursor as a keep-alive.
const QUIET_MAX: Duration = Duration::from_secs(15);
/// The maximum number of blocks without a match that a subscription scans before it yields and reports its
/// cursor.
const BLOCKS_AT_ONCE: u64 = 256;
/// The maximum number of notifications in one response of `poll_events`.
const POLLED_NOTICES_MAX: usize = 100;

/// Follows the chain for one subscriber.
#[derive(Debug)]
pub(crate) struct Follower {
    api: Api,
    filter: Filter,
    /// The position of the last block or transaction that was processed.
    pub(crate) at: Cursor,
    committed: watch::Receiver<Height>,
    stopping: watch::Receiver<bool>,
    /// Counts this subscriber towards the server's limit on subscriptions.
    _permit: OwnedSemaphorePermit,
}

impl Follower {
    /// Starts following the chain after the cursor `since`, or after the latest block if there is no cursor.
    pub(crate) fn new(api: Api, filter: Filter, since: Option<Cursor>) -> Result<Self, ApiError> {
        api.check_limit(|viewer| check_query(viewer, &filter))?;
        let permit = Arc::clone(&api.subscriptions).try_acquire_owned().map_err(|_| Rejection::Busy)?;
        let at = since.unwrap_or(Cursor { height: api.height(), index: None });
        let first = api.view.reader.first_block();
        let next = if at.index.is_some() { at.height } else { at.height.next() };
        if (Height(1)..first).contains(&next) {
            return Err(ApiError::Pruned { first, last: api.height() });
        }
        let committed = api.view.committed.clone();
        let stopping = api.stopping.clone();
        Ok(Self { api, filter, at, committed, stopping, _permit: permit })
    }

    /// Waits for the next notifications, and returns `None` if the node stops. The list is empty if nothing
    /// has matched for a while, although the cursor may have advanced.
    pub(crate) async fn next(&mut self) -> Result<Option<Vec<Notice>>, ApiError> {
        for _ in 0..BLOCKS_AT_ONCE {
            match timeout(QUIET_MAX, self.next_block()).await {
                Ok(Ok(Some(notices))) if notices.is_empty() => {}
                Ok(found) => return found,
                Err(_) => break,
            }
        }
        Ok(Some(Vec::new()))
    }

    /// Waits for the next block and returns its notices, or `None` if the node stops. Cancelling it loses nothing.
    async fn next_block(&mut self) -> Result<Option<Vec<Notice>>, ApiError> {
        let height = if self.at.index.is_some() { self.at.height } else { self.at.height.next() };
        let is_reached = async { self.committed.wait_for(|tip| *tip >= height).await.is_ok() };
        let is_committed = tokio::select! {
            biased;
            () = stopped(&mut self.stopping) => false,
            is_reached = is_reached => is_reached,
        };
        if !is_committed {
            return Ok(None);
        }
        let block = self.api.committed_block(At::Height(height)).await?;
        let mut notices = match self.api.limit.clone() {
            _ if !self.filter.covers(height) => Vec::new(),
            Some(limit) if !self.filter.blocks => {
                let filter = self.filter.clone();
                let seen = self.at.index;
                let read = move |reader: &Reader| narrow_notices(reader, &limit, &filter, &block, seen);
                self.api.reads.run(read).await?
            }
            _ => self.filter.notices(&block.block, &block.receipts, self.at).collect(),
        };
        if notices.iter().any(Notice::lacks_ids) {
            notices = self.api.reads.run(move |reader| with_ids(reader, notices)).await?;
        }
        self.at = Cursor { height, index: None };
        Ok(Some(notices))
    }
}

/// Adds the ids of the accounts and assets that the notices name only by their Ethereum addresses.
fn with_ids(reader: &Reader, mut notices: Vec<Notice>) -> Result<Vec<Notice>, ApiError> {
    for notice in &mut notices {
        notice.identify(reader)?;
    }
    Ok(notices)
}

/// Returns the notices of a block for a credential that is limited to some accounts. `seen` is the index of the last
/// transaction that was processed.
fn narrow_notices(
    reader: &Reader,
    limit: &AccountLimit,
    filter: &Filter,
    block: &CommittedBlock,
    seen: Option<u32>,
) -> Result<Vec<Notice>, ApiError> {
    let header = &block.block.header;
    let mut notices = Vec::new();
    for index in (0..header.transaction_count).filter(|index| Some(*index) > seen) {
        if let Some(answer) = find_match(reader, Some(limit), filter, block, index)? {
            let cursor = Cursor { height: header.height, index: Some(index) };
            notices.push(Notice::Transaction { cursor, transaction: Box::new(answer) });
        }
    }
    Ok(notices)
}

impl Api {
    pub(crate) async fn poll_events(self, call: PollEvents) -> Result<EventsView, ApiError> {
        let mut follower = Follower::new(self.clone(), call.query.parse()?, call.since)?;
        let deadline = Instant::now() + Duration::from_millis(call.wait_ms).min(OUTCOME_WAIT_MAX);
        // Blocks that are already committed are searched for some time even if the client does not want to wait.
        let search_end = Instant::now() + SEARCH_TIME_MAX;
        let mut notices = Vec::new();
        let mut bytes = 0;
        let is_full =
            |notices: &[Notice], bytes| notices.len() >= POLLED_NOTICES_MAX || bytes > PAGE_BYTES_MAX;
        while !is_full(&notices, bytes) {
            let is_behind = follower.at.index.is_some() || follower.at.height < self.height();
            let end = match (is_behind, notices.is_empty()) {
                (true, true) => search_end.max(deadline),
                (true, false) => search_end,
                (false, true) => deadline,
                (false, false) => break,
            };
            if Instant::now() >= end {
                break;
            }
            let Ok(found) = timeout_at(end, follower.next_block()).await else { break };
            for notice in found?.ok_or(ApiError::Stopping)? {
                if is_full(&notices, bytes)
                    && let Some(cursor) = notices.last().map(Notice::cursor)
                {
                    return Ok(EventsView::new(notices, cursor));
                }
                if let Notice::Transaction { transaction, .. } = &notice {
                    bytes += page_bytes(transaction);
                }
                notices.push(notice);
            }
        }
        Ok(EventsView::new(notices, follower.at))
    }
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct EventsQuery {
    #[serde(default)]
    query: String,
    since: Option<Cursor>,
}

/// Serves `GET /v1/events`, a subscription as server-sent events. A client that reconnects sends its cursor
/// in `Last-Event-ID`.
pub(crate) async fn stream(
    State(api): State<Api>,
    Extension(grant): Extension<Grant>,
    headers: HeaderMap,
    query: Result<Query<EventsQuery>, QueryRejection>,
) -> Result<Response, ApiError> {
    let api = api.granted(&grant);
    api.authorise(grant.allowed, Scope::Read)?;
    let Query(query) = query.map_err(|error| ApiError::BadParameters(error.body_text()))?;
    let last = headers.get("last-event-id").and_then(|id| id.to_str().ok()).filter(|id| !id.is_empty());
    let last = last.map(str::parse).transpose().map_err(ApiError::BadParameters)?;
    let follower = Follower::new(api, query.query.parse()?, last.or(query.since))?;
    // The header stops nginx from buffering the stream, so that each event is forwarded at once.
    Ok(([("x-accel-buffering", "no")], Sse::new(events(follower))).into_response())
}

fn events(follower: Follower) -> impl Stream<Item = Result<Event, Infallible>> {
    // The first event tells the client the starting cursor.
    let at = follower.at;
    let height = follower.api.height();
    let beyond = if at.height > height {
        format!("; the cursor is beyond this node's latest block, {height}")
    } else {
        String::new()
    };
    let first = Event::default().id(at.to_string()).comment(format!("quorate{beyond}"));
    let state = (Some(follower), VecDeque::from([first]));
    stream::unfold(state, async |(mut follower, mut waiting)| {
        while waiting.is_empty() {
            match follower.as_mut()?.next().await {
                Ok(Some(notices)) if notices.is_empty() => {
                    let at = follower.as_ref()?.at;
                    waiting.push_back(Event::default().id(at.to_string()).comment("quiet"));
                }
                Ok(Some(notices)) => waiting.extend(notices.iter().map(event)),
                Ok(None) => return None,
                Err(error) => {
                    let data = serde_json::json!(error.object()).to_string();
                    waiting.push_back(Event::default().event("error").data(data));
                    follower = None;
                }
            }
        }
        let event = waiting.pop_front()?;
        Some((Ok(event), (follower, waiting)))
    })
}

fn event(notice: &Notice) -> Event {
    let name = if matches!(notice, Notice::Block { .. }) { "block" } else { "transaction" };
    // Compact JSON has no line breaks, so it fits into one `data` line.
    let data = serde_json::to_string(notice).unwrap_or_default();
    Event::default().event(name).id(notice.cursor().to_string()).data(data)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_chain::TestChain;
    use futures::StreamExt;

    #[tokio::test]
    async fn polling_returns_each_transaction_once_in_limited_pages() {
        let mut chain = TestChain::new();
        [POLLED_NOTICES_MAX + 5, 0, 2].into_iter().for_each(|count| chain.commit(count));
        let mut since = "0".parse().ok();
        let mut cursors = Vec::new();
        while since != "3".parse().ok() {
            let page = chain
                .api
                .clone()
                .poll_events(PollEvents { query: String::new(), since, wait_ms: 0 })
                .await
                .unwrap();
            assert!(page.notices.len() <= POLLED_NOTICES_MAX);
            cursors.extend(page.notices.iter().map(|notice| notice.cursor().to_string()));
            since = Some(page.cursor);
        }
        let first_block = (0..POLLED_NOTICES_MAX + 5).map(|index| format!("1.{index}"));
        assert_eq!(cursors, first_block.chain(["3.0".into(), "3.1".into()]).collect::<Vec<_>>());
    }

    #[tokio::test(start_paused = true)]
    async fn an_idle_stream_repeats_its_cursor_after_each_quiet_period() {
        let mut chain = TestChain::new();
        let follower = Follower::new(chain.api.clone(), "type = 'block'".parse().unwrap(), None).unwrap();
        let mut body = Sse::new(events(follower)).into_response().into_body().into_data_stream();
        let mut next = async || String::from_utf8(body.next().await.unwrap().unwrap().to_vec()).unwrap();
        assert_eq!(next().await, "id: 0\n: quorate\n\n");

        let started = Instant::now();
        for periods in 1..=2 {
            assert_eq!(next().await, "id: 0\n: quiet\n\n");
            assert_eq!(started.elapsed(), QUIET_MAX * periods);
        }
        chain.commit(0);
        assert!(next().await.starts_with("event: block\nid: 1\n"), "the stream is still open");
    }
}
