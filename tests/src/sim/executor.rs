//! The ledger and mempool of a running node, and their job queue. Jobs run one at a time, as on a real node's
//! executor thread.

use super::clients::{self, BATCH_MAX, next_nonce};
use super::membership::Waiting;
use quorate_consensus::{Pending, SealedBlock};
use quorate_ledger::{CommittedBlock, ExecutedBlock, Ledger, LedgerError, Opened, Reader, Tip};
use quorate_mempool::{Limits, Mempool};
use quorate_types::certificate::PATH_HEADERS_MAX;
use quorate_types::codec::List;
use quorate_types::rules::check_form;
use quorate_types::{
    AccountId, BlockHash, CommitCertificate, Header, Height, Nonce, ResultHash, TimestampMs, Transaction,
    TransactionId,
};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// Maximum number of transactions that are relayed to the other validators at once (R33).
const RELAYED_MAX: usize = 64;

/// A job for a node's executor.
#[derive(Clone)]
pub(super) enum Job {
    /// Make a block body durable. The flag selects whether the core gets an acknowledgement.
    Store(SealedBlock, bool),
    /// Validate a newly proposed block (R6).
    Validate(SealedBlock),
    /// Execute a block on its parent's state.
    Execute(SealedBlock),
    /// Commit a block with its certificate and the headers that lead to the certified block.
    Commit(SealedBlock, CommitCertificate, Vec<Header>),
    /// Choose transactions for a child of this block.
    Batch(BlockHash, Height),
    /// Drop a tentative execution.
    Discard(BlockHash),
}

pub(super) struct Executor {
    ledger: Ledger,
    reader: Reader,
    pool: Mempool,
    pub(super) changes: Waiting,
    /// The uncommitted blocks whose bodies are stored in the ledger's journal.
    pub(super) uncommitted: Vec<SealedBlock>,
    pub(super) jobs: VecDeque<Job>,
    pub(super) running: Option<Job>,
    /// The state of the mempool that was last reported to the consensus core.
    pub(super) told: Pending,
    /// Each account's next nonce at the tip.
    nonces: BTreeMap<AccountId, Nonce>,
}

impl Executor {
    pub(super) fn new(opened: Opened, uncommitted: Vec<SealedBlock>, changes: Waiting) -> Self {
        let Opened { ledger, reader, .. } = opened;
        let nonces = clients::nonces(&reader);
        Self {
            ledger,
            reader,
            pool: Mempool::new(Limits::default()),
            changes,
            uncommitted,
            jobs: VecDeque::new(),
            running: None,
            told: Pending::Nothing,
            nonces,
        }
    }

    pub(super) fn tip(&self) -> &Tip {
        self.ledger.tip()
    }

    /// Injects a bug that makes this node's state roots ignore changes to a part of the key space from now
    /// on.
    pub(super) const fn skip_bucket(&mut self) {
        self.ledger.skip_bucket();
    }

    pub(super) const fn reader(&self) -> &Reader {
        &self.reader
    }

    pub(super) fn append_body(&mut self, block: &SealedBlock) -> Result<(), LedgerError> {
        self.ledger.append_body(block.block()).map(|()| self.uncommitted.push(block.clone()))
    }

    /// Returns the height of the highest block that would survive a power loss.
    pub(super) fn durable(&self) -> Height {
        let tip = self.ledger.tip().height;
        if self.ledger.is_unsynced() { Height(tip.0.saturating_sub(1)) } else { tip }
    }

    pub(super) fn sync(&mut self) -> Result<(), LedgerError> {
        self.ledger.sync()
    }

    /// Validates a block (R6). Unless `verify` is set, the signatures of known client transactions are not
    /// checked.
    pub(super) fn validate(&self, block: &SealedBlock, verify: bool) -> Result<(), String> {
        let authentic = |id| !verify && clients::is_authentic(id);
        let validate = || self.ledger.validate(block.block(), authentic).map_err(|error| error.to_string());
        let has_parent = self.ledger.executed(block.header().parent).is_some();
        if verify || !has_parent { validate() } else { self.changes.validate(block, validate) }
    }

    /// Executes a block. Returns `None` if a commit or a view change has discarded its parent in the
    /// meantime. The block is then executed again if it is ever needed.
    pub(super) fn execute(&mut self, block: &SealedBlock) -> Result<Option<ExecutedBlock>, LedgerError> {
        match self.ledger.execute(block.block()) {
            Ok(executed) => Ok(Some(executed)),
            Err(LedgerError::NotExecuted(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// The result of an executed block.
    pub(super) fn result(&self, block: BlockHash) -> Option<ResultHash> {
        self.ledger.executed(block).map(|executed| executed.hash())
    }

    /// Whether the block's execution waits or runs.
    pub(super) fn will_execute(&self, hash: BlockHash) -> bool {
        let mut jobs = self.running.iter().chain(&self.jobs);
        jobs.any(|job| matches!(job, Job::Execute(block) if block.hash() == hash))
    }

    /// Discards the tentative execution of a block (R23).
    pub(super) fn discard(&mut self, block: BlockHash) {
        self.ledger.discard(block);
    }

    pub(super) fn commit(
        &mut self,
        block: &SealedBlock,
        certificate: CommitCertificate,
        path: Vec<Header>,
    ) -> Result<Arc<CommittedBlock>, LedgerError> {
        let path = List::<Header, 0, PATH_HEADERS_MAX>::new(path)
            .map_err(|error| LedgerError::Damaged { height: block.height(), what: error.0 })?;
        self.ledger.execute(block.block())?;
        let committed = self.ledger.settle(block.hash(), path, certificate)?;
        self.nonces = clients::nonces(&self.reader);
        self.pool.committed(block.height(), &committed.block.transactions, |_| None);
        self.uncommitted.retain(|body| body.height() > block.height());
        self.changes.committed(&self.ledger);
        Ok(committed)
    }

    /// Writes up to `entries` pending state entries to the store, as a node's background thread does.
    pub(super) fn write_behind(&self, entries: usize) -> Result<(), LedgerError> {
        self.ledger.write_behind(entries).map(drop)
    }

    /// Makes the state store durable, so that the next start replays fewer blocks.
    pub(super) fn checkpoint(&mut self) -> Result<(), LedgerError> {
        self.ledger.checkpoint()
    }

    /// Selects the transactions for a child of `parent`. Validator set changes are selected only if they are
    /// valid at the time `clock`, and never if it is `None` (R51).
    pub(super) fn batch(
        &mut self,
        parent: BlockHash,
        height: Height,
        clock: Option<TimestampMs>,
    ) -> Vec<Transaction> {
        if let Some(change) = self.changes.ready(&self.ledger, parent, clock).next() {
            return vec![change.clone()];
        }
        let Some(state) = self.ledger.reader_at(parent) else { return Vec::new() };
        let bytes = self.ledger.parameters().block_bytes_max as usize;
        self.pool.batch(height, BATCH_MAX, bytes, |account| next_nonce(&state, account), |_| true)
    }

    /// Adds a transaction to the mempool. Returns false if the mempool rejects it.
    pub(super) fn insert(&mut self, transaction: &Transaction, now_ms: u64) -> bool {
        if transaction.is_decision() {
            return self.changes.insert(&self.ledger, transaction);
        }
        let id = transaction.id();
        if self.pool.contains(id) || !clients::is_authentic(id) {
            return false;
        }
        let height = self.ledger.tip().height.next();
        let Some(next) = self.nonces.get(&transaction.body().account) else { return false };
        let sound = check_form(transaction, clients::CHAIN, height).is_ok();
        sound && self.pool.insert(transaction.clone(), None, *next, TimestampMs(now_ms)).is_ok()
    }

    /// Returns the pending transactions that the next block could include. Validator set changes count only
    /// if they are valid at the time `clock`, and never if it is `None`.
    pub(super) fn pending(&self, clock: Option<TimestampMs>) -> Pending {
        let height = self.ledger.tip().height.next();
        let next = |account| self.nonces.get(&account).copied();
        let changes = self.changes.ready(&self.ledger, self.tip().block, clock);
        let mut includable =
            self.pool.includable(height, next, |_| true).chain(changes).map(Transaction::id).peekable();
        if includable.peek().is_none() {
            return Pending::Nothing;
        }
        let oldest = includable.find(|id| !self.pool.is_excused(*id) && !self.changes.excused.contains(id));
        Pending::Some { oldest, full: self.pool.fills(BATCH_MAX, usize::MAX) }
    }

    /// Returns a transaction that the next block could include and that arrived no later than `since_ms` (R41).
    pub(super) fn overdue(&self, since_ms: u64) -> Option<TransactionId> {
        self.pool.overdue(TimestampMs(since_ms), |_| true).map(Transaction::id)
    }

    /// Marks a transaction so that its omission no longer counts as censorship by the primary (R40).
    pub(super) fn excuse(&mut self, transaction: TransactionId) {
        self.pool.excuse(transaction);
        self.changes.excuse(transaction);
    }

    /// Returns pending transactions to relay to the other validators, starting with `first`.
    pub(super) fn relayed(&self, first: Option<TransactionId>) -> Vec<Transaction> {
        self.pool
            .relayed(first, TimestampMs(u64::MAX))
            .take(RELAYED_MAX)
            .chain(self.changes.all())
            .cloned()
            .collect()
    }

    pub(super) fn holds(&self, transaction: &Transaction) -> bool {
        self.pool.contains(transaction.id())
    }

    /// Checks whether a transaction has the next nonce of a client's account.
    pub(super) fn is_next(&self, transaction: &Transaction) -> bool {
        self.nonces.get(&transaction.body().account) == Some(&transaction.body().nonce)
    }

    pub(super) fn has_committed(&self, transaction: &Transaction) -> bool {
        let body = transaction.body();
        self.nonces.get(&body.account).is_some_and(|next| *next > body.nonce)
    }

    /// Returns the number of client transactions that this node has committed, which is the sum of the
    /// nonces.
    pub(super) fn committed(&self) -> usize {
        self.nonces.values().map(|nonce| nonce.0 as usize).sum()
    }

    pub(super) fn waiting(&self) -> usize {
        self.pool.len()
    }

    /// Returns a stored block body, whether or not it is committed.
    pub(super) fn body(&self, hash: BlockHash) -> Result<Option<SealedBlock>, LedgerError> {
        Ok(self.ledger.body(hash)?.and_then(SealedBlock::new))
    }

    /// Committed blocks above a height.
    pub(super) fn blocks(&self, above: Height, max: usize) -> Result<Vec<Arc<CommittedBlock>>, LedgerError> {
        let tip = self.ledger.tip().height;
        let heights = (above.0 + 1..=tip.0).take(max).map(Height);
        heights.filter_map(|height| self.reader.block(height).transpose()).collect()
    }
}
