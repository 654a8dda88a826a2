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

/// Who asks sooner after the last pages waits for so long, and is then told what is there then.
const EVERY: Duration = Duration::from_millis(100);
/// Readers that are answered together.
pub(crate) const READERS_MAX: usize = 1_024;
/// Transactions that the mempool gives at a time, and as many as a page has: its other jobs come between.
const TOGETHER: usize = 1_000;

/// So many transactions, after so many that have waited longer.
#[derive(Debug)]
pub(crate) struct Page {
    pub(crate) skip: usize,
    pub(crate) take: usize,
    pub(crate) answer: oneshot::Sender<Vec<Transaction>>,
}

/// Works until nobody can ask any more, or the mempool is gone.
pub(crate) async fn run(mut asked: mpsc::Receiver<Page>, mempool: Mailbox<MempoolJob>) {
    let mut next = Instant::now();
    loop {
        let mut pages = Vec::new();
        if asked.recv_many(&mut pages, READERS_MAX).await == 0 {
            return;
        }
        loop {
            // With none left nothing comes, at once.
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

/// Gives everybody their page; those that begin near each other are of one look at the pool.
async fn answer(pages: Vec<Page>, mempool: &Mailbox<MempoolJob>) -> Option<()> {
    let mut near = BTreeMap::<usize, Vec<Page>>::new();
    for page in pages {
        near.entry(page.skip / TOGETHER).or_default().push(page);
    }
    for pages in near.into_values() {
        let first = pages.iter().map(|page| page.skip).min()?;
        let end = pages.iter().map(|page| page.skip.saturating_add(page.take)).max()?;
        let (answer, some) = oneshot::channel();
        mempool.send(MempoolJob::Page(first, end - first, answer)).ok()?;
        let some = some.await.ok()?;
        for Page { skip, take, answer } in pages {
            let page = some.iter().skip(skip - first).take(take);
            let _ = answer.send(page.cloned().collect());
        }
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::transactions;

    /// As many as are answered together have asked before anybody is answered.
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
        // What the mempool is asked for.
        let looks = std::thread::spawn(move || {
            let look = |job| {
                let MempoolJob::Page(skip, take, answer) = job else { panic!("another job") };
                answer.send(waiting.iter().skip(skip).take(take).cloned().collect()).unwrap();
                (skip, take)
            };
            jobs.iter().map(look).collect::<Vec<_>>()
        });
        let answering = tokio::spawn(run(asked, mempool));
        for (skip, page) in readers {
            assert_eq!(page.await.unwrap(), all[skip.min(40)..(skip + 7).min(40)]);
        }
        drop(ask);
        answering.await.unwrap();
        assert_eq!(looks.join().unwrap(), [(0, 46), (70_000, 7)]);
    }
}
