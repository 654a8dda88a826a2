//! An executor and its mempool without their threads, for tests.

use super::{Links, MempoolService};
use crate::execution::executor::{self, Executor};
use crate::execution::journal_syncer::JournalSyncer;
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::messages::{BatchRequest, Probe};
use crate::network::transaction_broadcast::Readers;
use crate::runtime::mailbox::Mailbox;
use crate::telemetry::metrics::Metrics;
use crate::test_support::{CHAIN, genesis, readers};
use quorate_consensus::{Input, SealedBlock};
use quorate_journal::MemDisk;
use quorate_ledger::fixture::{commit_vote, without_threads};
use quorate_ledger::{GenesisState, Ledger, MemoryStore};
use quorate_types::certificate::fixture::commit_certificate;
use quorate_types::{Block, TimestampMs, Transaction, ValidatorIndex};
use std::path::Path;
use std::sync::Arc;
use tokio::sync::{mpsc, watch};

pub(super) struct Pipeline {
    pub(super) executor: Executor,
    pub(super) mempool: MempoolService,
    pub(super) core: mpsc::UnboundedReceiver<Input>,
    pub(super) probes: mpsc::Receiver<Probe>,
}

impl Pipeline {
    pub(super) fn open() -> Self {
        Self::from(&genesis())
    }

    pub(super) fn from(genesis: &GenesisState) -> Self {
        let disk = Arc::new(MemDisk::new(1));
        let store = Box::new(MemoryStore::default());
        Self::new(
            without_threads().open_with(disk, Path::new("/journal"), store, genesis).unwrap().ledger,
            readers(),
        )
    }

    pub(super) fn new(ledger: Ledger, readers: Readers) -> Self {
        let (inputs, core) = mpsc::unbounded_channel();
        let metrics = Metrics::new();
        let (links, ends) = Links::new(inputs.clone(), readers, metrics.clone());
        let (mempool, commits) = MempoolService::new(&ledger, links);
        let links = executor::Links {
            core: inputs.clone(),
            committed: watch::Sender::default(),
            mempool: Mailbox::channel().0,
            commits,
            syncer: JournalSyncer {
                core: inputs,
                durable: watch::Sender::default(),
                metrics: metrics.clone(),
            },
            syncs: std::sync::mpsc::sync_channel(0).0,
            known: VerifiedTransactions::default(),
            workers: Default::default(),
            contract_time: Default::default(),
            metrics,
        };
        Self { executor: Executor::new(ledger, links), mempool, core, probes: ends.probes }
    }

    /// Returns a request to select transactions for the block after the tip, without a size limit.
    pub(super) fn request(&self, clock: TimestampMs) -> BatchRequest {
        let tip = self.executor.ledger.tip();
        BatchRequest {
            parent: tip.block,
            height: tip.height.next(),
            proposer: ValidatorIndex(0),
            clock,
            bytes: usize::MAX,
        }
    }

    /// Returns the mempool's selection of transactions for a proposal. Earlier inputs for the core are
    /// dropped.
    pub(super) fn batch(&mut self, request: BatchRequest) -> Vec<Transaction> {
        self.mempool.batch(request, self.executor.parent_of(request).as_deref());
        let batch = std::iter::from_fn(|| self.core.try_recv().ok()).find_map(|input| match input {
            Input::Batch { transactions, .. } => Some(transactions),
            _ => None,
        });
        batch.unwrap()
    }

    /// Commits a block and lets the mempool process it. The inputs for the core are dropped.
    pub(super) fn commit(&mut self, block: Block) {
        commit(&mut self.executor, block);
        self.mempool.catch_up();
        while self.core.try_recv().is_ok() {}
    }
}

/// Executes and commits a block, as the executor's thread does.
pub(super) fn commit(executor: &mut Executor, block: Block) {
    let block = SealedBlock::new(block).unwrap();
    executor.execute(&block).unwrap();
    let result = executor.ledger.executed(block.hash()).unwrap().hash();
    let certificate = commit_certificate(CHAIN, commit_vote(block.header(), result), &[0, 1, 2]);
    executor.commit(&block, certificate, Vec::new(), Ledger::settle).unwrap();
}
