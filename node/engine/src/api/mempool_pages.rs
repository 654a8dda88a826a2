//! Serves pages of the mempool to API clients.
//!
//! The mempool builds the pages between blocks. Requests are therefore batched a few times per second, so that hundreds of
//! clients cost no more than one.

use crate::messages::MempoolJob;
use crate::runtime::mailbox::Mailbox;
use quorate_types::Transaction;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, timeout_at};

/// The minimum interval between two batches of page requests. A request that arrives sooner waits, and then
/// gets the mempool's contents at that later time.
const EVERY: Duration = Duration::from_millis(100);
/// The maximum number of page requests that are served in one batch.
pub(crate) const READERS_MAX: usize = 1_024;
/// The largest page size, and the span of offsets whose pages share one mempool job. A job therefore returns
/// fewer than twice as many transactions. The mempool runs its other jobs in between.
const PAGE_SIZE_MAX: usize = 1_000;

/// A request for one page of the mempool, as an offset and a count. Transactions are ordered oldest first.
#[derive(Debug)]
pub(crate) struct Page {
    pub(crate) skip: usize,
    pub(crate) take: usize,
    pub(crate) answer: oneshot::Sender<Vec<Transaction>>,
}

/// Serves page requests until all senders are dropped or the mempool stops.
pub(crate) async fn run(mut asked: mpsc::Receiver<Page>, mempool: Mailbox<MempoolJob>) {
    let mut next = Instant::now();
    loop {
        let mut pages = Vec::new();
        if asked.recv_many(&mut pages, READERS_MAX).await == 0 {
            return;
        }
        loop {
            // If the batch is already full, receiving returns at once with nothing.
            let places = READERS_MAX - pages.len();
            if !matches!(timeout_at(next, asked.recv_many(&mut pages, places)).await, Ok(1..)) {
                break;
            }
        }
        if answer(pages, &mempool).await.is_none() {
            return;
        }
        next = Instant::now() + EVERY;
    }
}

/// Responds to a batch of page requests. Pages with nearby offsets share one mempool query.
async fn answer(pages: Vec<Page>, mempool: &Mailbox<MempoolJob>) -> Option<()> {
    let mut near = BTreeMap::<usize, Vec<Page>>::new();
    for page in pages {
        near.entry(page.skip / PAGE_SIZE_MAX).or_default().push(page);
    }
    for pages in near.into_values() {
        let first = pages.iter().map(|page| page.skip).min()?;
        let end = pages.iter().map(|page| page.skip.saturating_add(page.take)).max()?;
        let span = mempool.ask(|answer| MempoolJob::Page(first, end - first, answer)).await.ok()?;
        for Page { skip, take, answer } in pages {
            let page = span.iter().skip(skip - first).take(take);
            let _ = answer.send(page.cloned().collect());
        }
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::transactions;

    /// A full batch of requests is queued before the first one is served.
    #[tokio::test]
    async fn many_readers_cost_the_executor_one_look_a_thousand() {
        let all = transactions(0..40, 200);
        let (mempool, jobs) = Mailbox::channel();
        let (ask, asked) = mpsc::channel(READERS_MAX);
        let mut readers = Vec::new();
        for skip in (0..READERS_MAX - 1).map(|at| at % 40).chain([70_000]) {
            let (answer, page) = oneshot::channel();
            ask.try_send(Page { skip, take: 7, answer }).unwrap();
            readers.push((skip, page));
        }
        let waiting = all.clone();
        // Records the queries that the mempool receives.
        let replica_requests = std::thread::spawn(move || {
            let request = |job| {
                let MempoolJob::Page(skip, take, answer) = job else { panic!("another job") };
                answer.send(waiting.iter().skip(skip).take(take).cloned().collect()).unwrap();
                (skip, take)
            };
            jobs.iter().map(request).collect::<Vec<_>>()
        });
        let answering = tokio::spawn(run(asked, mempool));
        for (skip, page) in readers {
            assert_eq!(page.await.unwrap(), all[skip.min(40)..(skip + 7).min(40)]);
        }
        drop(ask);
        answering.await.unwrap();
        assert_eq!(replica_requests.join().unwrap(), [(0, 46), (70_000, 7)]);
    }
}
