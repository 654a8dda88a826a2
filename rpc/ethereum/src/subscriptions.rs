//! The streams of `eth_subscribe`.
//!
//! Each subscription is a cursor into the ledger, so a slow client holds only one small batch of notifications. A
//! stream ends if its next item is gone, and the server then closes the connection.

use crate::chain::Chain;
use crate::chain::blocks::Detail;
use crate::context::Context;
use crate::encoding::{Json, json};
use crate::error::{Error, Result};
use crate::logs::{Budget, Criteria, Position, new_logs};
use crate::lookups;
use crate::narrow::without_transactions;
use crate::params::Params;
use crate::workers::Deadline;
use futures::{StreamExt, future, stream};
use quorate_rpc::Notifications;
use quorate_types::Height;
use std::sync::Arc;
use std::time::Duration;

/// The number of headers in one batch.
const BATCH_HEADERS: usize = 64;
/// The number of logs or hashes in one batch.
const BATCH_ITEMS: usize = 256;
/// The size at which a batch of logs ends, in bytes.
const BATCH_BYTES: usize = 128 * 1024;
/// The time after which a batch of notifications ends, so that other reads get their turn.
const BATCH_TIME: Duration = Duration::from_millis(20);

enum Cursor {
    Heads(Height),
    Logs(Arc<Criteria>, Position),
    Pending { next: u64, is_full: bool },
}

pub(crate) fn start(context: &Arc<Context>, params: &Params<'_>) -> Result<Notifications> {
    let next = context.chain.head()?.height.next();
    let cursor = match params.required::<String>(0)?.as_str() {
        "newHeads" => Cursor::Heads(next),
        "logs" => {
            let criteria: Criteria = params.or_default(1)?;
            criteria.check_open_ended()?;
            Cursor::Logs(Arc::new(criteria), Position::start_of(next))
        }
        "newPendingTransactions" => {
            Cursor::Pending { next: *context.submissions.count().borrow(), is_full: params.or_default(1)? }
        }
        _ => {
            return Err(Error::invalid_params(
                "unknown subscription. Subscribe to newHeads, logs or newPendingTransactions",
            ));
        }
    };
    let batches = stream::unfold((Arc::clone(context), cursor), |(context, mut cursor)| async move {
        let batch = cursor.next_batch(&context).await.ok()?;
        Some((stream::iter(batch), (context, cursor)))
    });
    Ok(batches.flatten().boxed())
}

/// Starts a subscription for a credential that is limited to some accounts, which can follow only the headers.
pub(crate) fn start_limited(context: &Arc<Context>, params: &Params<'_>) -> Result<Notifications> {
    if params.required::<String>(0)? != "newHeads" {
        return Err(Error::forbidden(
            "it can subscribe only to newHeads. The native API streams the events of your accounts",
        ));
    }
    let headers =
        start(context, params)?.scan((), |(), header| future::ready(without_transactions(&header).ok()));
    Ok(headers.boxed())
}

impl Cursor {
    /// Waits for the subscription's next headers, logs or hashes. The batch is empty if none of them matches.
    async fn next_batch(&mut self, context: &Arc<Context>) -> Result<Vec<Json>> {
        match self {
            Self::Heads(next) => {
                let first = *next;
                committed(context, first).await?;
                let headers = context.read(move |chain| headers(chain, first)).await?;
                next.0 += headers.len() as u64;
                Ok(headers)
            }
            Self::Logs(criteria, position) => {
                let criteria = Arc::clone(criteria);
                let start = *position;
                committed(context, start.height).await?;
                let read = move |chain: &Chain| {
                    let deadline = Deadline::after(BATCH_TIME);
                    let budget = Budget { logs: BATCH_ITEMS, bytes: BATCH_BYTES, deadline };
                    new_logs(chain, &criteria, start, budget)
                };
                let (logs, end) = context.read(read).await?;
                *position = end;
                Ok(logs)
            }
            Self::Pending { next, is_full } => pending(context, next, *is_full).await,
        }
    }
}

async fn committed(context: &Context, height: Height) -> Result<()> {
    let mut committed = context.node.committed.clone();
    committed.wait_for(|tip| *tip >= height).await.map(drop).map_err(|_| Error::stopping())
}

fn headers(chain: &Chain, first: Height) -> Result<Vec<Json>> {
    let head = chain.head()?;
    let deadline = Deadline::after(BATCH_TIME);
    let heights = (first.0..=head.height.0).take(BATCH_HEADERS).map(Height);
    let heights = heights.take_while(|height| *height == first || !deadline.has_passed());
    heights.map(|height| chain.block_object(head, height, Detail::Header)).collect()
}

async fn pending(context: &Arc<Context>, next: &mut u64, is_full: bool) -> Result<Vec<Json>> {
    let mut count = context.submissions.count();
    count.wait_for(|count| *count > *next).await.map(drop).map_err(|_| Error::stopping())?;
    let (hashes, has_gap) = context.submissions.since(next, if is_full { 1 } else { BATCH_ITEMS });
    if has_gap {
        return Err(Error::limit("the subscriber has missed pending transactions"));
    }
    match hashes.first().filter(|_| is_full) {
        Some(hash) => Ok(Vec::from_iter(lookups::transaction(context, *hash, lookups::Form::Object).await?)),
        None => hashes.iter().map(json).collect(),
    }
}
