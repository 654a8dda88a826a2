//! Measures the node's memory, applies the limits that change while it runs, and reports the results.

use super::governor::Governor;
use crate::health::configuration_checks::Findings;
use crate::mempool::limits::{budgeted_limits, estimated_memory};
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::telemetry::memory_metrics::Part;
use crate::telemetry::metrics::Metrics;
use quorate_config::MemoryBudget;
use quorate_history::History;
use quorate_ledger::Reader;
use quorate_platform::memory::{available, resident};
use quorate_rpc::NodeStatus;
use std::convert::Infallible;
use std::time::Duration;
use tokio::sync::watch;

const STEP_EVERY: Duration = Duration::from_millis(250);
const MIB: u64 = 1024 * 1024;

/// The parts of the node that are measured and limited to enforce the memory budget, and the places where the
/// results are reported.
pub(crate) struct Sources {
    pub(crate) reader: Reader,
    pub(crate) history: History,
    pub(crate) transactions: VerifiedTransactions,
    /// Where each step tells the mempool whether the node is above its budget.
    pub(crate) above_budget: watch::Sender<bool>,
    pub(crate) status: watch::Receiver<NodeStatus>,
    pub(crate) metrics: Metrics,
    pub(crate) findings: watch::Sender<Findings>,
}

/// The task that keeps the node within its memory budget.
pub(crate) struct MemoryMonitor {
    sources: Sources,
    budget: MemoryBudget,
    /// Derives the limit of the state caches from the measured memory.
    governor: Governor,
    /// Whether the process runs only this node. Otherwise its resident memory says nothing about the node.
    dedicated: bool,
    /// The warning that the budget is larger than the machine's memory.
    oversized: Option<String>,
}

impl MemoryMonitor {
    /// Applies the limits that do not change, and warns if the machine has less memory than the budget.
    pub(crate) fn new(budget: MemoryBudget, sources: Sources, dedicated: bool) -> Self {
        sources.reader.limit_recent_states(budget.recent_states_bytes);
        let metrics = &sources.metrics.memory;
        let mempool = budgeted_limits(&budget);
        metrics.set_budget(budget.total_bytes, &mempool);
        for (part, bytes) in [
            (Part::StoreCache, budget.store_cache_bytes),
            // The tail consists of the index entries of committed blocks that are not in the store yet.
            (Part::Tail, budget.tail_bytes),
            (Part::RecentStates, budget.recent_states_bytes),
            (Part::Mempool, estimated_memory(mempool.transactions_max as u64, budget.mempool_bytes)),
            (Part::Proposals, budget.proposals_bytes),
            (Part::HistoryIndex, budget.history_index_bytes),
        ] {
            metrics.set_limit(part, bytes);
        }
        let oversized = available().and_then(|bytes| oversized_warning(budget.total_bytes, bytes));
        if let Some(warning) = &oversized {
            tracing::warn!("{warning}");
        }
        let governor = Governor::new(budget.total_bytes, budget.state_caches_bytes);
        Self { sources, budget, governor, dedicated, oversized }
    }

    /// Keeps the node within its memory budget until the future is dropped.
    pub(crate) async fn run(mut self) -> Infallible {
        let above_budget = self.sources.above_budget.clone();
        // A step waits for the ledger's locks and may evict many entries, so it must not run on the runtime's thread.
        while let Ok(this) = tokio::task::spawn_blocking(move || self.step()).await {
            self = this;
            tokio::time::sleep(STEP_EVERY).await;
        }
        tracing::error!(
            "the task that keeps the memory budget has failed, so the caches keep their current size"
        );
        above_budget.send_replace(false);
        std::future::pending().await
    }

    fn step(mut self) -> Self {
        let Sources { reader, history, transactions, above_budget, status, metrics, .. } = &self.sources;
        let ledger = reader.memory();
        let process = if self.dedicated { resident() } else { None };
        let waiting = status.borrow().mempool_transactions as u64;
        let mempool = estimated_memory(waiting, metrics.pool_bytes.get().unsigned_abs());
        let (verified, unverified) = transactions.memory_bytes();
        let proposals_max = if *above_budget.borrow() { 0 } else { self.budget.proposals_bytes };
        let proposals = transactions.trim_proposals(reader.tip().height, proposals_max);
        let parts = [
            (Part::Program, process.map_or(0, |process| process.files)),
            (Part::StateCaches, ledger.caches),
            (Part::MerkleTree, ledger.tree),
            (Part::Tail, ledger.tail),
            (Part::RecentStates, ledger.recent_states),
            (Part::RecentBlocks, ledger.recent_blocks),
            // The latest proposals share their transactions with the recent blocks.
            (Part::Proposals, proposals.saturating_sub(ledger.recent_blocks)),
            (Part::Mempool, mempool),
            // The mempool shares its transactions with this cache.
            (Part::VerifiedTransactions, verified.saturating_sub(mempool)),
            (Part::PeerQueues, unverified),
            (Part::HistoryIndex, history.memory_bytes() as u64),
        ];
        let counted: u64 = parts.iter().map(|(_, bytes)| bytes).sum();
        let total = process.map_or(counted + self.budget.store_cache_bytes, |process| process.total);
        metrics.memory.set_use(total, &parts);
        metrics.store.set(reader.store_usage());
        metrics.damage.history_damaged.set(history.is_damaged().into());

        let is_above_budget = total > self.budget.total_bytes;
        above_budget.send_replace(is_above_budget);
        transactions.apply_measurement(is_above_budget);
        let was_exceeded = self.governor.is_exceeded();
        let limit = self.governor.step(total, ledger.caches);
        reader.resize_caches(limit);
        metrics.memory.set_limit(Part::StateCaches, limit);
        // Dividing by the validators, and not by the connected peers, keeps a peer's room independent of who connects.
        let peers = reader.tip().validators.validators().len().saturating_sub(1).max(1) as u64;
        let queues = if is_above_budget { 0 } else { self.budget.peer_queues_bytes };
        let each = transactions.limit_peer_queues(queues / peers);
        metrics.memory.set_limit(Part::PeerQueues, each * peers);
        self.report(was_exceeded, total, ledger.tree);
        self
    }

    /// Publishes the warnings for the health report, and logs when the node exceeds its budget or returns to it.
    fn report(&self, was_exceeded: bool, resident: u64, tree: u64) {
        let exceeded =
            self.governor.is_exceeded().then(|| exceeded_warning(self.budget.total_bytes, resident, tree));
        match &exceeded {
            Some(warning) if !was_exceeded => tracing::warn!("{warning}"),
            None if was_exceeded => tracing::info!("this node is within its memory budget again"),
            _ => {}
        }
        let warnings = self.oversized.iter().cloned().chain(exceeded).collect();
        self.sources.findings.send_modify(|findings| findings.memory = warnings);
    }
}

fn oversized_warning(budget: u64, available: u64) -> Option<String> {
    (budget > available).then(|| {
        format!(
            "The memory budget is {} MiB, but this machine or container has only {} MiB, so the system may kill the \
             node. Lower `memory_bytes` or add memory.",
            budget / MIB,
            available / MIB
        )
    })
}

fn exceeded_warning(budget: u64, resident: u64, tree: u64) -> String {
    format!(
        "This node uses {} MiB of memory, which exceeds its budget of {} MiB although its caches are at their minimum. \
         The Merkle tree takes {} MiB, and `quorate_memory_used_bytes` shows the other parts. The node keeps running, \
         but limits the rate of submissions. Raise `memory_bytes`.",
        resident / MIB,
        budget / MIB,
        tree / MIB
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{CHAIN, Chain, genesis, transactions};
    use quorate_config::ConfigFile;
    use quorate_history::{Follower, Options};

    #[test]
    fn above_its_budget_a_node_limits_submissions_until_it_has_freed_enough() {
        let chain = Chain::open();
        let directory = tempfile::tempdir().unwrap();
        let metrics = Metrics::new();
        let options = Options::new(directory.path().join("index"), || Ok(genesis()));
        let index = Follower::start(chain.reader.clone(), options).unwrap();
        let cache = VerifiedTransactions::default();
        let (above_budget, is_limiting) = watch::channel(false);
        let flood = transactions(0..900, 16_000);
        cache.verify(CHAIN, &flood.iter().collect::<Vec<_>>(), &metrics);
        let mut budget = ConfigFile::default().memory().unwrap();
        budget.total_bytes = budget.store_cache_bytes + 24 * MIB;
        let sources = Sources {
            reader: chain.reader.clone(),
            history: index.history(),
            transactions: cache,
            above_budget,
            status: watch::channel(NodeStatus::default()).1,
            metrics,
            findings: watch::Sender::default(),
        };
        let mut monitor = MemoryMonitor::new(budget, sources, false);
        for expected in [true, false] {
            monitor = monitor.step();
            assert_eq!(*is_limiting.borrow(), expected);
        }
    }

    #[test]
    fn a_budget_above_the_available_memory_gets_a_warning() {
        assert_eq!(oversized_warning(512 * MIB, 512 * MIB), None);
        let warning = oversized_warning(1_536 * MIB, 1_024 * MIB).unwrap();
        assert!(warning.contains("is 1536 MiB") && warning.contains("only 1024 MiB"), "{warning}");
    }
}
