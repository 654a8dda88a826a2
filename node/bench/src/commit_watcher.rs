//! Observes commits as a client does, with requests that a node answers as soon as it has a new block.

use crate::latency::Timeline;
use crate::schedule::Schedule;
use crate::target_network::Node;
use crate::tracker::Tally;
use crate::workload::Numbers;
use parking_lot::Mutex;
use quorate_types::{Height, TransactionId};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// How long a node is asked to wait for a block.
const WAIT: Duration = Duration::from_millis(500);
/// The pause after a node has failed to respond.
const PAUSE: Duration = Duration::from_millis(50);

/// The commit watcher, which follows the chain and records when each transaction of the run is committed.
pub(crate) struct CommitWatcher<'a> {
    /// All nodes. The watcher uses one at a time, and switches to the next if it does not respond.
    pub(crate) nodes: &'a [Node],
    /// The first height that may hold a transaction of the run.
    pub(crate) from: Height,
    /// The mapping from transaction ids to their numbers in the run.
    pub(crate) numbers: &'a Numbers,
    /// The benchmark's schedule, which gives the time at which each transaction was due.
    pub(crate) schedule: Schedule,
    /// When the run started.
    pub(crate) start: Instant,
    /// The state of each transaction of the run.
    pub(crate) tally: &'a Tally,
    /// The recorded latencies. The lock is taken once per block.
    pub(crate) timeline: &'a Mutex<Timeline>,
    /// Set when the run is over.
    pub(crate) over: &'a AtomicBool,
}

impl CommitWatcher<'_> {
    /// Follows the chain until the run is over, and returns the number of blocks that held transactions of
    /// the run.
    pub(crate) fn run(&self) -> u64 {
        let mut height = self.from;
        let mut blocks = 0;
        let mut nodes = self.nodes.iter().cycle();
        let Some(mut node) = nodes.next() else { return 0 };
        while !self.over.load(Ordering::Relaxed) {
            match node.client.outcomes(height, WAIT) {
                Ok(found) => {
                    let seen = Instant::now().saturating_duration_since(self.start);
                    for block in found {
                        blocks += u64::from(self.see(&block.transactions, seen));
                        height = block.height.next();
                    }
                }
                Err(_) => {
                    std::thread::sleep(PAUSE);
                    node = nodes.next().unwrap_or(node);
                }
            }
        }
        blocks
    }

    /// Records the committed transactions of one block, and returns whether any of them belongs to this run.
    fn see(&self, transactions: &[(TransactionId, bool)], seen: Duration) -> bool {
        let mut timeline = self.timeline.lock();
        let mut any = false;
        for (id, succeeded) in transactions {
            let Some(signed) = self.numbers.get(id) else { continue };
            let number = self.tally.scheduled_as(signed);
            any = true;
            if self.tally.commit(number, *succeeded) {
                timeline.record(self.schedule.due(number), seen);
            }
        }
        any
    }
}
