//! Verifies the chain of blocks in the journal.

use super::execute::Execution;
use super::findings::{Findings, Part};
use super::store::{StateVerdict, StoreCheck};
use super::{ToolError, Verified, VerifyOptions};
use crate::error::LedgerError;
use crate::executor::WithExecutor;
use crate::journal_records::{self, CommitRecord, LongCommit, read_body};
use crate::snapshot::SnapshotCatalog;
use crate::state_and_index_updates::next_epoch;
use crate::tip::Tip;
use crate::tools::chain_checks::Link;
use borsh::BorshDeserialize;
use quorate_journal::{self as journal, DamageScan, Entry, Position, TornTail};
use quorate_types::block::{Block, Header};
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{ChainId, Epoch, Height, StateRoot, TimestampMs};
use quorate_types::receipt::receipts_root;
use std::collections::BTreeMap;

/// The state of the verification of the journal's commits, which it processes in order.
pub(super) struct Blocks {
    chain: ChainId,
    journal: journal::Reader,
    /// The facts about the last block so far against which the next one is verified.
    link: Link,
    /// The lowest height that is kept. The journal may still hold records of earlier blocks, which are
    /// ignored.
    first: Height,
    /// The first height of the range in which parent links, certificates and receipts are verified.
    from: Height,
    /// The last height of that range.
    to: Height,
    /// The state root after the last block so far.
    pub(super) state_root: StateRoot,
    time_ms: TimestampMs,
    proven: u64,
    transactions: u64,
    epochs: u64,
    /// The block bodies whose commit has not been seen yet, by journal position.
    bodies: BTreeMap<Position, Height>,
    execution: Option<Execution>,
}

impl Blocks {
    pub(super) fn new(
        genesis: &GenesisState,
        catalog: &SnapshotCatalog,
        WithExecutor { options, executor }: &WithExecutor<VerifyOptions>,
        journal: journal::Reader,
    ) -> Result<Self, ToolError> {
        let first = catalog.first();
        let mut tip = Tip::genesis(genesis)?;
        let mut link = Link::tip(&tip);
        let intact = catalog.intact();
        if let Some(snapshot) = intact.iter().find(|snapshot| snapshot.id.height.next() == first) {
            tip = catalog.tip(snapshot)?;
            link = Link::tip(&tip);
        } else if catalog.is_pruned() {
            let (epoch, validators) = catalog.validators_at(first)?;
            link =
                Link { height: first.previous(), parent: None, certifiers: Some((epoch, validators.into())) };
        }
        Ok(Self {
            chain: genesis.chain,
            journal,
            link,
            first,
            from: options.from.unwrap_or(Height(1)),
            to: options.to.unwrap_or(Height(u64::MAX)),
            state_root: tip.result.state_root,
            time_ms: tip.timestamp_ms,
            proven: 0,
            transactions: 0,
            epochs: 0,
            bodies: BTreeMap::new(),
            execution: options
                .execute_in
                .as_deref()
                .map(|directory| Execution::new(directory, genesis, catalog, executor))
                .transpose()?,
        })
    }

    pub(super) const fn tip(&self) -> Height {
        self.link.height
    }

    /// Returns the result of the verification, once the journal and the store have been checked.
    pub(super) fn finish(
        self,
        torn_tail: Option<TornTail>,
        state: StateVerdict,
        findings: Findings,
    ) -> Verified {
        Verified {
            tip: self.tip(),
            tip_time_ms: self.time_ms,
            proven: self.proven,
            transactions: self.transactions,
            epochs: self.epochs,
            uncommitted: self.bodies.len() as u64,
            torn_tail,
            state,
            executed: self.execution.as_ref().map(|execution| execution.height),
            findings,
        }
    }

    /// Stops re-execution after journal records were lost, because the next records may belong to later
    /// heights.
    pub(super) fn stop_execution(&mut self) {
        if let Some(execution) = &mut self.execution {
            execution.stopped = true;
        }
    }

    /// Verifies the next record of the journal.
    pub(super) fn record(
        &mut self,
        entry: &Entry,
        scan: &DamageScan,
        store: &mut StoreCheck,
        findings: &mut Findings,
    ) -> Result<(), ToolError> {
        let place = || format!("{} at byte {}", scan.path(entry.position).display(), entry.position.offset);
        let next = self.tip().next();
        let mut report = |what: &str| findings.add(Part::Journal, Some(next), format!("{}: {what}", place()));
        match entry.kind {
            journal_records::BODY => match Header::deserialize(&mut entry.payload.as_slice()) {
                Ok(header) if header.height < self.first => {}
                Ok(header) => {
                    self.bodies.insert(entry.position, header.height);
                }
                Err(_) => report("cannot decode the block record"),
            },
            // These are checked with the commit that follows them, or are left over from an interrupted
            // commit.
            journal_records::CHANGES => {}
            kind if journal_records::is_commit(kind) => {
                match journal_records::decode_commit(kind, &entry.payload) {
                    Ok(found) if found.commit.height < self.first => {}
                    Ok(found) => {
                        self.commit(&found.commit, entry.position, &place(), store, findings)?;
                        if self.tip() == found.commit.height {
                            self.others(&found, scan, &place(), store, findings);
                        }
                    }
                    Err(_) => report("cannot decode the commit record"),
                }
            }
            kind => report(&format!("the record has the unknown kind {kind}")),
        }
        Ok(())
    }

    /// Passes the state changes that a commit keeps in other journal records to the check of the state store,
    /// and reports missing ones.
    fn others(
        &self,
        found: &LongCommit,
        scan: &DamageScan,
        place: &str,
        store: &mut StoreCheck,
        findings: &mut Findings,
    ) {
        let height = found.commit.height;
        for changes in found.others(&self.journal) {
            match changes {
                Ok(changes) => store.changes(height, &changes),
                Err(error) => {
                    let error = match error {
                        // The ledger keeps this block, so pruning has not removed the file.
                        LedgerError::Journal(journal::Error::Pruned { position, .. }) => {
                            format!("the file {} does not exist", scan.path(position).display())
                        }
                        error => error.to_string(),
                    };
                    let what =
                        format!("{place}: block {height}: some of its state changes are missing: {error}");
                    findings.add(Part::Journal, Some(height), what);
                }
            }
        }
    }

    fn commit(
        &mut self,
        commit: &CommitRecord,
        position: Position,
        place: &str,
        store: &mut StoreCheck,
        findings: &mut Findings,
    ) -> Result<(), ToolError> {
        let height = commit.height;
        let next = self.tip().next();
        let mut report = |height, what: String| {
            findings.add(Part::Journal, Some(height), format!("{place}: block {height}: {what}"));
        };
        if height < next {
            report(height, format!("the block is committed a second time, where block {next} was expected"));
            return Ok(());
        }
        if height > next {
            report(
                next,
                format!("the journal continues with block {height}, so the blocks before that are missing"),
            );
            // The missing blocks may have changed the validator set.
            let same_epoch = |(epoch, _): &(Epoch, _)| *epoch == commit.certificate.epoch;
            let certifiers = self.link.certifiers.take().filter(same_epoch);
            self.link = Link { height: height.previous(), parent: None, certifiers };
            self.stop_execution();
        }
        let body = read_body(&self.journal, commit.body).ok();
        let body = body.filter(|block| block.hash() == commit.block && block.header.height == height);
        let Some(block) = body else {
            report(
                height,
                format!("the block's body at {} is missing or belongs to another block", commit.body),
            );
            self.skip(commit);
            store.changes(height, &commit.changes);
            return Ok(());
        };
        if (self.from..=self.to).contains(&height) {
            match self.check(commit, &block) {
                Ok(()) => {
                    self.proven += 1;
                    self.transactions += block.transactions.len() as u64;
                }
                Err(what) => report(height, what),
            }
        }
        let change = next_epoch(&commit.changes).map(|(epoch, set)| (epoch, set.clone()));
        self.epochs += u64::from(change.is_some());
        if let Err(error) = self.link.follow(&block, &commit.result, change) {
            report(height, error.to_string());
        }
        self.advance(commit, block.header.timestamp_ms);
        if let Some(execution) = &mut self.execution
            && height <= self.to
            && let Some(what) = execution.block(&block, commit)?
        {
            report(height, what);
        }
        store.block(commit, position, &block, findings);
        Ok(())
    }

    /// Verifies one block's link to its parent, its certificate and its receipts.
    fn check(&self, commit: &CommitRecord, block: &Block) -> Result<(), String> {
        let CommitRecord { result, certificate, path, receipts, .. } = commit;
        self.link.check(self.chain, block, result, path, certificate).map_err(|error| error.to_string())?;
        if self.link.certifiers.is_none() {
            return Err(
                "cannot verify the block, because earlier damage has made its validator set unknown".into()
            );
        }
        if receipts.len() != block.transactions.len() || receipts_root(receipts) != result.receipts_root {
            return Err("the block's receipts do not match its execution result".into());
        }
        Ok(())
    }

    /// Advances past a block whose body is lost, using the block hash and the result from its commit record.
    fn skip(&mut self, commit: &CommitRecord) {
        self.link.height = commit.height;
        self.link.parent = Some((commit.block, commit.result.hash()));
        if let Some((epoch, set)) = next_epoch(&commit.changes) {
            self.link.certifiers = Some((epoch, std::sync::Arc::new(set.clone())));
        }
        self.stop_execution();
        self.advance(commit, self.time_ms);
    }

    /// Records the time and the state root of the new last block, and forgets the bodies up to its height.
    fn advance(&mut self, commit: &CommitRecord, time_ms: TimestampMs) {
        self.time_ms = time_ms;
        self.state_root = commit.result.state_root;
        self.bodies.retain(|_, height| *height > commit.height);
    }
}
