//! Performs the replica's effects. All writes of one call become durable in a single sync. Only then is the replica
//! notified, so that it releases its withheld messages (R10–R12). Rules such as R10 are in
//! `docs/internals/protocol.md`.

use super::host::{Alarm, Host, Output};
use super::pool::Limits;
use super::reply::{Committed, Reply, ReplyProof, receipt_hash};
use super::storage::Key;
use super::wire::{
    BLOCK_BYTES_MAX, BLOCK_OPERATIONS_MAX, CertifiedBlock, RELAY_BYTES_MAX, RELAY_OPERATIONS_MAX, Wire,
};
use super::{Error, Service, Storage, operation};
use crate::message::{Message, Outgoing, SealedBlock, Unsigned, Verified};
use crate::replica::{Effect, Hint, Input, OVERDUE_TIMEOUTS, Pending};
use crate::vote_log::Record;
use quorate_types::codec::{List, encode};
use quorate_types::transaction::TRANSACTION_BYTES_BEFORE_V3;
use quorate_types::{CertifiedHeader, CommitCertificate, Header, Nonce, merkle};

/// The number of vote log records after which the log is compacted into one snapshot record.
pub(super) const SNAPSHOT_RECORDS: u64 = 4096;
/// The number of recently committed blocks that peers can request by hash.
pub(super) const RECENT_MAX: usize = 128;

const BLOCK: Limits = Limits { operations_max: BLOCK_OPERATIONS_MAX, bytes_max: BLOCK_BYTES_MAX };
const RELAY: Limits = Limits { operations_max: RELAY_OPERATIONS_MAX, bytes_max: RELAY_BYTES_MAX };

impl<S: Service, D: Storage> Host<S, D> {
    /// Processes inputs and effects until the host has nothing left to do.
    ///
    /// # Errors
    /// Fails if the storage fails, after which the host stays stopped.
    pub(super) fn run(&mut self) -> Result<(), Error> {
        let done = self.work();
        self.stop_if_fatal(done)
    }

    /// Stops the host permanently if `done` is a fatal error, and returns `done` unchanged.
    pub(super) fn stop_if_fatal<T>(&mut self, done: Result<T, Error>) -> Result<T, Error> {
        self.stopped |= done.as_ref().is_err_and(Error::is_fatal);
        done
    }

    fn work(&mut self) -> Result<(), Error> {
        if self.replica.deadline().is_some_and(|due| due <= self.now.time) {
            self.inputs.push_back(Input::Tick);
            let overdue_ms = OVERDUE_TIMEOUTS * self.settings.timeout_base_ms;
            let overdue = self.pool.overdue(self.execution.next_nonces(), self.now.time, overdue_ms);
            self.inputs.push_front(Input::Hint(Hint::Overdue(overdue)));
        }
        loop {
            while let Some(input) = self.inputs.pop_front() {
                for effect in self.replica.step(self.now, input) {
                    self.perform(effect)?;
                }
            }
            self.report_pending();
            self.sync()?;
            if self.inputs.is_empty() {
                return Ok(());
            }
        }
    }

    pub(super) fn perform(&mut self, effect: Effect) -> Result<(), Error> {
        match effect {
            Effect::Persist(id, record) => {
                self.append(record);
                self.unsynced_record = Some(id);
            }
            Effect::StoreBody(block) => self.store_body(block),
            Effect::Broadcast(outgoing) => {
                let message = self.signed(outgoing);
                self.broadcast(&Wire::Consensus(message));
            }
            Effect::Send(to, outgoing) => {
                let message = self.signed(outgoing);
                self.send(to, &Wire::Consensus(message));
            }
            Effect::Sign(unsigned) => drop(self.sign(unsigned)),
            Effect::RequestBatch { parent, height } => {
                // The host whose operations are taken first changes with each height.
                let first =
                    usize::try_from(height.0 % self.execution.next_nonces().len() as u64).unwrap_or(0);
                // `reach` executes the parent if its state is not available yet.
                self.execution.reach(parent, &self.bodies);
                let next = self.execution.next_after(parent);
                let transactions = next.map(|next| self.pool.take(next, first, BLOCK)).unwrap_or_default();
                self.inputs.push_back(Input::Batch { parent, transactions });
            }
            Effect::Validate(block) => {
                self.execution.reach(block.header().parent, &self.bodies);
                let valid = self.execution.is_valid(&block, &self.pool);
                self.inputs.push_back(Input::Validated { block: block.hash(), valid });
            }
            Effect::Execute(block) => {
                if let Some(result) = self.execution.execute(&block, &self.bodies) {
                    let block = block.hash();
                    self.inputs.push_back(Input::Executed { block, result, ends_epoch: false });
                }
            }
            Effect::Commit { block, certificate, path } => self.commit(&block, certificate, path)?,
            Effect::FetchBlock(hash) => match self.bodies.get(&hash) {
                Some(body) => self.inputs.push_back(Input::Block(body.clone())),
                None => self.broadcast(&Wire::WantBody(hash)),
            },
            Effect::Sync { peer, to } => self.ask_for_blocks(peer, to),
            Effect::RelayTransactions { first } => {
                let first = first.and_then(|first| self.pool.get(first)).cloned();
                let some = self.pool.take(self.execution.next_nonces(), usize::from(self.me.0), RELAY);
                let others = some.into_iter().filter(|other| Some(other) != first.as_ref());
                let waiting = first.iter().cloned().chain(others).take(RELAY_OPERATIONS_MAX).collect();
                if let Ok(waiting) = List::new(waiting) {
                    self.broadcast(&Wire::Operations(waiting));
                }
            }
            Effect::Excuse(operation) => {
                self.pool.excuse(operation);
                self.mempool_changed = true;
            }
            Effect::Discard(block) => {
                self.execution.discard(block);
                self.mempool_changed = true;
            }
            Effect::Evidence(evidence) => self.alarm(Alarm::Evidence(Box::new(evidence))),
            Effect::ResultsDiffer(votes) => self.alarm(Alarm::ResultsDiffer(votes)),
            Effect::Halted(halt) => self.alarm(Alarm::Halted(halt)),
            Effect::RecordLost(lost) => {
                self.lost = true;
                self.alarm(Alarm::RecordLost(lost));
            }
            // The validator set is fixed, so there is only one epoch.
            Effect::ShowEpochEnd { .. } | Effect::SyncWithPeer { .. } | Effect::ReleaseOldEpoch(_) => {}
        }
        Ok(())
    }

    fn alarm(&mut self, alarm: Alarm) {
        self.outputs.push(Output::Alarm(alarm));
    }

    /// Signs a message with this host's key, and queues a copy as an input for the replica.
    fn sign(&mut self, unsigned: Unsigned) -> Message {
        let message = unsigned.sign(self.settings.chain, self.me, &self.key);
        self.inputs.push_back(Input::Message(Verified::vouched(message.clone())));
        message
    }

    fn signed(&mut self, outgoing: Outgoing) -> Message {
        match outgoing {
            Outgoing::Own(unsigned) => self.sign(unsigned),
            Outgoing::Signed(message) => message,
        }
    }

    fn append(&mut self, record: Record) {
        self.writes.push((Key::Record(self.records.end), encode(&record)));
        self.records.end += 1;
        self.durable.apply(record);
    }

    fn store_body(&mut self, block: SealedBlock) {
        self.writes.push((Key::Body(block.hash()), encode(&block)));
        self.unsynced_bodies.push(block.hash());
        self.bodies.insert(block.hash(), block);
    }

    /// Makes all pending writes durable with a single sync.
    fn sync(&mut self) -> Result<(), Error> {
        if self.writes.is_empty() {
            return Ok(());
        }
        if self.records.end - self.records.start >= SNAPSHOT_RECORDS {
            self.durable.forget(self.replica.tip().height);
            let old = self.records.clone();
            self.records.start = self.records.end;
            self.append(Record::Snapshot(Box::new(self.durable.clone())));
            self.removals.extend(old.map(Key::Record));
        }
        self.storage.put(&self.writes)?;
        self.writes.clear();
        self.inputs.extend(self.unsynced_record.take().map(Input::Persisted));
        self.inputs.extend(self.unsynced_bodies.drain(..).map(Input::BodyStored));
        if !self.removals.is_empty() {
            self.storage.remove(&std::mem::take(&mut self.removals))?;
        }
        Ok(())
    }

    fn commit(
        &mut self,
        block: &SealedBlock,
        certificate: CommitCertificate,
        path: Vec<Header>,
    ) -> Result<(), Error> {
        let Some((result, replies)) = self.execution.commit(block) else {
            return Err(Error::Diverged(block.height()));
        };
        let path = List::new(path).map_err(|_| Error::LongProof(block.height()))?;
        let certified = CertifiedBlock { block: block.clone(), path, certificate };
        self.writes.push((Key::Block(block.height()), encode(&certified)));
        let CertifiedBlock { path, certificate, .. } = certified;
        self.remember(block);
        let header = block.header().clone();
        let proof = CertifiedHeader { header, result, path, commit: certificate };
        self.reply(block, &proof, replies);
        self.outputs.push(Output::Committed(Box::new(Committed { block: block.clone(), proof })));
        self.pool.settle(self.execution.next_nonces());
        self.renumber();
        self.mempool_changed = true;
        let operations = &block.block().transactions;
        let bytes: usize = operations.iter().map(|operation| operation.bytes().len()).sum();
        if operations.len() < BLOCK.operations_max && bytes + TRANSACTION_BYTES_BEFORE_V3 <= BLOCK.bytes_max {
            self.inputs.push_back(Input::Room(block.height()));
        }
        Ok(())
    }

    /// Indexes a committed block by its hash, and removes the uncommitted blocks at or below its
    /// height (R42, R43).
    fn remember(&mut self, block: &SealedBlock) {
        let tip = block.height();
        self.recent.insert(block.hash(), tip);
        self.recent.retain(|_, height| height.0 + RECENT_MAX as u64 > tip.0);
        let obsolete = self.bodies.extract_if(.., |_, body| body.height() <= tip);
        self.removals.extend(obsolete.map(|(hash, _)| Key::Body(hash)));
    }

    /// Emits the replies to those operations in a block that were submitted to this host.
    fn reply(&mut self, block: &SealedBlock, proof: &CertifiedHeader, replies: Vec<Vec<u8>>) {
        let transactions = &block.block().transactions;
        let all = transactions.iter().zip(&replies);
        let receipts: Vec<_> =
            all.map(|(transaction, reply)| receipt_hash(transaction.id(), reply)).collect();
        for (place, (transaction, bytes)) in transactions.iter().zip(replies).enumerate() {
            let nonce = transaction.body().nonce;
            let ticket =
                self.own.get(&nonce).filter(|(_, own)| own == transaction).map(|(ticket, _)| *ticket);
            let Some((ticket, receipt)) = ticket.zip(merkle::prove(&receipts, place)) else { continue };
            self.own.remove(&nonce);
            let proof = ReplyProof { transaction: transaction.clone(), block: proof.clone(), receipt };
            self.outputs.push(Output::Reply(Box::new(Reply { ticket, bytes, proof })));
        }
    }

    /// Signs submitted operations again with new nonces if a pending operation from before a restart has
    /// taken their nonce. Their original transactions can never execute.
    fn renumber(&mut self) {
        let next = self.execution.next_nonces().get(usize::from(self.me.0)).copied().unwrap_or(Nonce::ZERO);
        while let Some(first) = self.own.first_entry().filter(|first| *first.key() < next) {
            let (ticket, transaction) = first.remove();
            if let Some(operation) = operation::read(&transaction, &self.settings.set, self.settings.chain) {
                self.displaced.push_back((ticket, operation.bytes.to_vec()));
            }
        }
        while let Some((ticket, operation)) = self.displaced.pop_front() {
            if self.lost || self.enqueue(ticket, &operation).is_err() {
                self.displaced.push_front((ticket, operation));
                return;
            }
        }
    }

    /// Sends the replica a summary of the mempool. This is repeated after each commit, new
    /// operation and dropped block, because an empty batch makes the replica assume that nothing is
    /// pending.
    fn report_pending(&mut self) {
        let view = self.replica.view();
        if !self.mempool_changed && view == self.reported_view {
            return;
        }
        (self.mempool_changed, self.reported_view) = (false, view);
        let waits = self.pool.has_ready(self.execution.next_nonces());
        let pending = if waits {
            let oldest = self.pool.oldest(self.execution.next_nonces());
            Pending::Some { oldest, full: self.pool.fills(self.execution.next_nonces(), BLOCK) }
        } else {
            Pending::Nothing
        };
        if waits || self.reported_pending {
            self.reported_pending = waits;
            self.inputs.push_back(Input::Pending(pending));
        }
    }
}
