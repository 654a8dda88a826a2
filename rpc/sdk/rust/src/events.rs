//! Streams committed transactions or blocks, and resumes from a stored position on any node.

use crate::client::Client;
use crate::delivery::PAUSE;
use crate::error::{Error, ErrorKind};
use crate::failover::Attempts;
use quorate_rpc_types::block::{BlockCall, HeaderAt, Tx};
use quorate_rpc_types::query_language::Filter;
use quorate_rpc_types::search::{Cursor, EventsView, Notice, PollEvents};
use quorate_rpc_types::{At, Call};
use quorate_types::Height;
use quorate_types::proof::Content;
use serde_json::json;
use std::collections::VecDeque;

/// The time for which a node waits for an event, in milliseconds.
const WAIT_MS: u64 = 5_000;

/// Durable storage for the position of an event stream.
pub trait Checkpoint: Send + 'static {
    /// Returns the stored position, or `None` if there is none yet.
    ///
    /// # Errors
    /// Fails if the position cannot be read. The error ends the call to [`Events::next`].
    fn load(&mut self) -> Result<Option<Cursor>, Error>;

    /// Stores the position up to which the application has processed the events.
    ///
    /// # Errors
    /// Fails if the position cannot be stored. The error ends the call to [`Events::next`].
    fn save(&mut self, cursor: Cursor) -> Result<(), Error>;
}

/// Orders positions. The end of a block comes after its transactions.
fn order(cursor: Cursor) -> (Height, u64) {
    (cursor.height, cursor.index.map_or(u64::MAX, u64::from))
}

impl Client {
    /// Returns a stream of the transactions that match a query in the syntax of `tx_search`, or of blocks for `type = block`.
    ///
    /// The stream starts after `since`. With `None`, it has every event that is committed after this call has returned.
    ///
    /// # Errors
    /// Without `since`, fails as [`Self::poll_events`] does.
    pub async fn events(&self, query: &str, since: Option<Cursor>) -> Result<Events, Error> {
        let mut events = Events {
            client: self.clone(),
            query: query.to_owned(),
            since,
            cursor: since,
            saved: since,
            page: VecDeque::new(),
            end: since,
            checkpoint: None,
        };
        if since.is_none() {
            let first = self.poll_events(query, None).await?;
            events.page = first.notices.into();
            events.end = Some(first.cursor);
        }
        Ok(events)
    }

    /// Returns the next page of events, and waits some seconds if there are none. It retries after temporary errors.
    ///
    /// If the client has a genesis document, each event is verified. No proof shows that a node has left none out.
    ///
    /// # Errors
    /// Fails if the query is invalid, or if every node has pruned the blocks or sends events that cannot be verified.
    pub async fn poll_events(&self, query: &str, since: Option<Cursor>) -> Result<EventsView, Error> {
        let call =
            PollEvents { query: query.to_owned(), since, wait_ms: if since.is_some() { WAIT_MS } else { 0 } };
        let mut attempts = Attempts::new(self);
        let mut warn_once = self.0.settings.on_warning;
        loop {
            let error = match self.page_at_node(attempts.node, &call).await {
                Ok(page) => {
                    // The chain has not advanced on this node. It may be cut off from the others, so the next poll goes to
                    // another one.
                    if since == Some(page.cursor) {
                        self.leave(attempts.node);
                    }
                    return Ok(page);
                }
                Err(error) => error,
            };
            match attempts.failed(error).await {
                Err(error) if error.is_temporary() => {
                    // A wrong certificate or gateway would otherwise look like a chain without events.
                    if let Some(warn) = warn_once.take() {
                        warn(&format!("cannot read events, and will keep trying: {error}"));
                    }
                    self.0.host.sleep(PAUSE).await;
                    attempts = Attempts::new(self);
                }
                result => result?,
            }
        }
    }

    async fn page_at_node(&self, node: usize, call: &PollEvents) -> Result<EventsView, Error> {
        let mut page: EventsView = self.call_node(node, PollEvents::METHOD, &json!(call)).await?;
        let cursors = || call.since.into_iter().chain(page.notices.iter().map(Notice::cursor)).map(order);
        if !cursors().is_sorted_by(|a, b| a < b) || cursors().any(|cursor| cursor > order(page.cursor)) {
            return Err(Error::unverified("its events are not in order"));
        }
        if !self.is_verifying() {
            return Ok(page);
        }
        let filter: Filter = call.query.parse().map_err(Error::invalid)?;
        for notice in &mut page.notices {
            let proven = self.proven_notice(node, notice, &filter).await?;
            if proven.cursor() != notice.cursor() {
                return Err(Error::unverified("an event is not at the position that the node reported"));
            }
            *notice = proven;
        }
        // A stored cursor beyond the end of the chain would make every node skip the events up to it, so its block must be
        // proven.
        if call.since != Some(page.cursor) && page.cursor.height > self.seen_height() {
            let header = self
                .block_at_node(node, &HeaderAt { height: At::Height(page.cursor.height), prove: true })
                .await;
            header.map_err(|error| match error.kind() {
                ErrorKind::NotFound => Error::unverified("its cursor is beyond its latest block"),
                _ => error,
            })?;
        }
        Ok(page)
    }

    async fn proven_notice(&self, node: usize, notice: &Notice, filter: &Filter) -> Result<Notice, Error> {
        let unasked = || Error::unverified("an event does not match the query");
        if filter.blocks != matches!(notice, Notice::Block { .. }) || !filter.covers(notice.cursor().height) {
            return Err(unasked());
        }
        Ok(match notice {
            Notice::Transaction { transaction, .. } => {
                let call = Tx { id: transaction.committed.id, prove: true };
                let proof = self.verified_proof(node, &call).await?;
                let Content::Transaction(one) = &proof.content else { return Err(unasked()) };
                if !filter.matches(&one.transaction.0, &one.receipt.0) {
                    return Err(unasked());
                }
                let mut proven = call.replay(&proof)?;
                proven.identify_like(transaction);
                let cursor = Cursor { height: proven.committed.height, index: Some(proven.committed.index) };
                Notice::Transaction { cursor, transaction: Box::new(proven) }
            }
            Notice::Block { height, .. } => {
                let proven = self
                    .block_at_node(node, &HeaderAt { height: At::Height(*height), prove: true })
                    .await?
                    .value;
                let cursor = Cursor { height: *height, index: None };
                let header = proven.header;
                Notice::Block {
                    cursor,
                    height: *height,
                    hash: proven.hash,
                    timestamp_ms: header.timestamp_ms,
                    transactions: header.transaction_count,
                }
            }
        })
    }
}

/// A stream of events in chain order, from [`Client::events`].
pub struct Events {
    client: Client,
    query: String,
    /// The position that the application asked to start after.
    since: Option<Cursor>,
    /// The position of the last event that was returned, or of the end of the last page.
    cursor: Option<Cursor>,
    /// The position that was last stored in `checkpoint`.
    saved: Option<Cursor>,
    page: VecDeque<Notice>,
    /// The position up to which the current page has searched.
    end: Option<Cursor>,
    checkpoint: Option<Box<dyn Checkpoint>>,
}

impl Events {
    /// Resumes from a stored position. Without one, the stream starts after its `since`, or else at the first block.
    ///
    /// An event's position is stored when you ask for the next event. After a crash, the last event can therefore come again.
    ///
    /// # Errors
    /// Fails if the position cannot be loaded.
    pub fn resuming(self, mut checkpoint: impl Checkpoint) -> Result<Self, Error> {
        let saved = checkpoint.load()?;
        let cursor = saved.or(self.since).or(Some(Cursor { height: Height::ZERO, index: None }));
        Ok(Self {
            cursor,
            saved,
            end: cursor,
            page: VecDeque::new(),
            checkpoint: Some(Box::new(checkpoint)),
            ..self
        })
    }

    /// Waits for the next event. Dropping the future loses no event.
    ///
    /// # Errors
    /// Fails as [`Client::poll_events`] does, or if the position cannot be stored.
    pub async fn next(&mut self) -> Result<Notice, Error> {
        loop {
            if self.page.is_empty() {
                self.cursor = self.end;
            }
            if let (Some(checkpoint), Some(cursor)) = (&mut self.checkpoint, self.cursor)
                && self.saved != self.cursor
            {
                checkpoint.save(cursor)?;
                self.saved = self.cursor;
            }
            if let Some(notice) = self.page.pop_front() {
                self.cursor = Some(notice.cursor());
                return Ok(notice);
            }
            let page = self.client.poll_events(&self.query, self.cursor).await?;
            (self.page, self.end) = (page.notices.into(), Some(page.cursor));
        }
    }
}
