//! The executor's operations on blocks: storage, validation, execution and commit.

use super::{Executor, Links, parameters_after};
use crate::mempool::service::is_too_heavy;
use crate::messages::{Committed, MempoolJob};
use crate::telemetry::transaction_trace;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{Input, SealedBlock};
use quorate_ledger::{CommittedBlock, ExecutedBlock, Ledger, LedgerError};
use quorate_types::certificate::PATH_HEADERS_MAX;
use quorate_types::codec::List;
use quorate_types::execution::BlockError;
use quorate_types::rules::ProtocolVersion;
use quorate_types::{BlockHash, CommitCertificate, Header, Transaction};
use std::collections::HashSet;
use std::sync::Arc;

type Path = List<Header, 0, PATH_HEADERS_MAX>;
/// A ledger method that commits a block with its certificate.
type CommitMethod =
    fn(&mut Ledger, BlockHash, Path, CommitCertificate) -> Result<Arc<CommittedBlock>, LedgerError>;

/// The number of transactions from which a block counts as large. For a smaller block, handing work to
/// another thread costs more than it saves. Tests use both paths with small blocks.
const LARGE_FROM: usize = if cfg!(test) { 2 } else { 32 };

impl Executor {
    /// Appends a block body to the journal and has it synced. The consensus core is told when the body of
    /// `announce` is durable.
    pub(super) fn store(
        &mut self,
        block: &SealedBlock,
        announce: Option<BlockHash>,
    ) -> Result<(), LedgerError> {
        self.ledger.append_body(block.block())?;
        if block.block().transactions.len() < LARGE_FROM && !calls_contracts(block) {
            return self.sync(announce);
        }
        self.sync_later(announce);
        Ok(())
    }

    /// Validates a proposal. Its total work (the cost measure of transactions) is checked first, because that
    /// limit bounds the time for its signatures.
    fn check(&self, block: &SealedBlock) -> Result<(), BlockError> {
        let transactions = &block.block().transactions;
        let parent = block.header().parent;
        let parameters = self.ledger.parameters_at(parent).unwrap_or_else(|| self.ledger.parameters());
        if let Ok(rules) = ProtocolVersion::known(self.ledger.version_at(parent))
            && transactions.iter().map(|transaction| rules.work(transaction)).sum::<u64>()
                > parameters.block_work_max
        {
            return Err(BlockError::TooLarge("work"));
        }
        let Links { known, workers, metrics, .. } = &self.links;
        let forged =
            known.forged(self.ledger.reader().chain(), &self.unverified(transactions), workers, metrics);
        self.ledger.validate(block.block(), |id| !forged.contains(&id))
    }

    /// Returns the transactions whose signatures this node has not verified. A long backlog in the mempool outlasts the cache of
    /// verified transactions, so the mempool is asked too, unless that would cost more than it could save.
    fn unverified<'a>(&self, transactions: &'a [Transaction]) -> Vec<&'a Transaction> {
        let mut unknown = self.links.known.unknown(transactions);
        if unknown.len() >= LARGE_FROM {
            let ids = unknown.iter().map(|one| one.id()).collect();
            let pooled = self.links.mempool.ask(|answer| MempoolJob::Pooled(ids, answer));
            let pooled: HashSet<_> = pooled.blocking_recv().iter().flatten().map(Transaction::id).collect();
            unknown.retain(|transaction| !pooled.contains(&transaction.id()));
        }
        unknown
    }

    /// Checks whether this validator may vote Prepare for the block, and sends the verdict to the consensus
    /// core.
    pub(crate) fn validate(&self, block: &SealedBlock) -> bool {
        let verdict = self.check(block);
        let has_parent = self.ledger.executed(block.header().parent).is_some();
        let is_invalid = has_parent && verdict.as_ref().is_err_and(BlockError::is_peer_fault);
        if let Err(error) = &verdict {
            let message = if is_invalid {
                "refused a proposed block because it failed validation"
            } else {
                "not voting for a proposed block, because this node cannot validate it"
            };
            tracing::warn!(height = block.height().0, block = %block.hash(), %error, "{message}");
        }
        // In addition to the validity rules (rule R6 in `docs/internals/protocol.md`), this node does not vote for a new block
        // that would cause excessive disk writes. A block that already has a certificate is committed regardless.
        let parent = self.ledger.reader_at(block.header().parent);
        let heavy = verdict.is_ok() && parent.is_some_and(|state| is_too_heavy(&state, block.block()));
        if heavy {
            tracing::warn!(
                height = block.height().0,
                block = %block.hash(),
                "not voting for a proposed block, because it would cause far more disk writes than its size \
                 justifies"
            );
        }
        if heavy || is_invalid {
            self.links.metrics.invalid_proposals.inc();
        }
        let valid = verdict.is_ok() && !heavy;
        self.answer(Input::Validated { block: block.hash(), valid });
        valid
    }

    /// Executes a block in the ledger. The time that a block with contract calls takes does not count against the primary.
    fn execute_timed(&mut self, block: &SealedBlock) -> Result<ExecutedBlock, LedgerError> {
        let mut execute = || self.ledger.execute(block.block());
        if calls_contracts(block) { self.links.contract_time.count(execute) } else { execute() }
    }

    pub(crate) fn execute(&mut self, block: &SealedBlock) -> Result<(), LedgerError> {
        match self.execute_timed(block) {
            Ok(executed) => {
                transaction_trace::trace(block.block().transactions.iter(), "executed", Some(block.height()));
                if block.block().transactions.iter().any(Transaction::is_decision) {
                    self.decision_block = Some(block.hash());
                    self.answer(parameters_after(&self.ledger, block.hash()));
                }
                self.answer(Input::Executed {
                    block: block.hash(),
                    result: executed.hash(),
                    ends_epoch: executed.ends_epoch,
                });
            }
            // The parent was dropped by a commit or a view change, or it ended the epoch. Nothing waits for
            // this result.
            Err(error) if !error.is_fatal() => {
                tracing::debug!(
                    block = %block.hash(),
                    %error,
                    "skipped the execution of a block that is no longer needed"
                );
            }
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Executes a certified block, commits it with the ledger method `settle`, and notifies the other tasks. If the
    /// certificate is for a descendant, `path` has the headers from the block's child to that descendant.
    pub(crate) fn commit(
        &mut self,
        block: &SealedBlock,
        certificate: CommitCertificate,
        path: Vec<Header>,
        settle: CommitMethod,
    ) -> Result<(), LedgerError> {
        let path = Path::new(path)
            .map_err(|error| LedgerError::Damaged { height: block.height(), what: error.0 })?;
        self.execute_timed(block)?;
        // A quorum of Commits is enough to show the block to clients (rule R47b in `docs/internals/protocol.md`). The
        // journal is synced afterwards.
        let committed = settle(&mut self.ledger, block.hash(), path, certificate)?;
        // The mempool may already be waiting for this report, because it must process every commit that clients can see
        // (R62). If its thread has ended, the node is stopping.
        let state = self.ledger.tip_state();
        let written = self.ledger.written();
        let _ = self.links.commits.send(Committed { block: Arc::clone(&committed), state, written });
        let height = block.height();
        self.links.known.committed(&committed.block.transactions);
        transaction_trace::trace(committed.block.transactions.iter(), "committed", Some(height));
        self.links.metrics.block(&committed.block.transactions);
        self.links.metrics.contracts.committed(&committed.block.transactions, &committed.receipts);
        self.links.committed.send_replace(height);
        if self.ledger.tip().ends_epoch {
            self.begin_epoch();
        }
        if let Err(error) = self.ledger.rules() {
            // The committed blocks are valid, and a newer release continues from this checkpoint.
            self.checkpoint()?;
            return Err(error.into());
        }
        self.links.mempool.send_or_do(MempoolJob::CatchUp);
        Ok(())
    }

    /// Tells the consensus core that it may vote in the next epoch. The certificate of the block that ended
    /// the previous epoch must be durable first (R45).
    fn begin_epoch(&self) {
        let context = epoch_at_tip(&self.ledger);
        tracing::info!(
            epoch = context.epoch.0,
            validators = context.set.quorum().n(),
            "a new epoch has started with a changed validator set"
        );
        // The driver fills in which of this node's keys is in the validator set.
        self.answer(Input::EpochStarted { context, me: None });
    }
}

fn calls_contracts(block: &SealedBlock) -> bool {
    block.block().transactions.iter().any(|transaction| transaction.gas_limit() > 0)
}

/// Returns the epoch that begins after the ledger's tip. The tip must be the last block of the previous
/// epoch.
fn epoch_at_tip(ledger: &Ledger) -> EpochContext {
    let tip = ledger.tip();
    EpochContext {
        chain: ledger.reader().chain(),
        epoch: tip.epoch,
        set: Arc::clone(&tip.validators),
        start_height: tip.height,
        start_block: tip.block,
        start_result: tip.result.hash(),
    }
}
