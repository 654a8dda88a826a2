//! Script actions on the validators' machines: power loss, disk and executor faults, and transaction
//! submission.

use super::actor::Actor;
use super::executor::transfer;
use super::letter::{Kind, of};
use super::setup::STATUS_MS;
use super::stage::Stage;
use quorate_consensus::{Input, SealedBlock};
use quorate_types::Transaction;

impl Stage {
    /// The power of these validators fails: the process ends, and what was not synced is lost.
    pub fn lose_power(&mut self, seats: &[usize]) {
        for seat in seats {
            self.note(|| format!("{seat} loses power"));
            self.actor(*seat).lose_power();
        }
    }

    /// Discards a validator's chain. Its key and vote log survive, because they are on another disk.
    pub fn lose_ledger(&mut self, seat: usize) {
        self.actor(seat).disk.lose_ledger();
    }

    /// Compacts a validator's vote log, as a node does after a certain number of records.
    pub fn shorten_votes(&mut self, seat: usize) {
        let actor = self.actor(seat);
        actor.disk.shorten_votes(actor.context.epoch);
    }

    /// Discards a validator's chain and vote log, keeping only its key.
    pub fn lose_disk(&mut self, seat: usize) {
        self.actor(seat).disk = super::disk::Disk::default();
    }

    /// Starts a validator from its disk. Its request for the messages that it signed earlier (R47) is sent
    /// but not yet delivered.
    pub fn restart(&mut self, seat: usize) {
        self.note(|| format!("{seat} starts"));
        let setup = self.setup.clone();
        let effects = self.actor(seat).boot(&setup);
        let Actor { context, disk, .. } = &self.actors[&seat];
        self.monitor.start(seat, context, disk.recall(context.epoch, &setup.slips));
        self.carry_out(seat, effects);
        self.work(seat);
    }

    /// Delivers a restarted validator's `Recall` (its request for the messages that it signed earlier) to the
    /// validators `from`, and their responses (R47). Some time passes, because a validator answers a peer at
    /// most once per `status_ms`.
    pub fn recall(&mut self, seat: usize, from: &[usize]) {
        let question = of(&[Kind::Recall]).from(&[seat]).to(from);
        self.flow(2 * STATUS_MS, &question.and(of(&[Kind::Newest]).from(from).to(&[seat])));
    }

    /// From now on nothing that this validator writes becomes durable.
    pub fn hold_disk(&mut self, seat: usize) {
        self.actor(seat).disk.held = true;
    }

    /// Syncs a validator's writes that the script held back with `hold_disk`, and makes its later writes
    /// durable immediately.
    pub fn release_disk(&mut self, seat: usize) {
        let actor = self.actor(seat);
        actor.disk.held = false;
        actor.sync();
        self.work(seat);
    }

    /// Makes all further execution results of a validator wrong, in a deterministic way.
    pub fn errs(&mut self, seat: usize) {
        self.actor(seat).executor.err();
    }

    /// Keeps a validator's execution of this block from finishing until [`Self::release_execution`] is
    /// called.
    pub fn hold_execution(&mut self, seat: usize, block: &SealedBlock) {
        self.actor(seat).slow_blocks.insert(block.hash());
    }

    /// Completes all of a validator's block executions that the script held back with `hold_execution`.
    pub fn release_execution(&mut self, seat: usize) {
        self.actor(seat).slow_blocks.clear();
        self.execute(seat);
        self.work(seat);
    }

    /// Returns a new transfer of the test's only client, with its next nonce.
    pub fn fresh_transaction(&mut self) -> Transaction {
        self.nonce += 1;
        transfer(self.setup.context.chain, self.nonce - 1)
    }

    /// Submits a new transaction to the given validators only.
    pub fn submit(&mut self, seats: &[usize]) {
        let transaction = self.fresh_transaction();
        self.submit_this(seats, &transaction);
    }

    /// Makes the given validators leave a pending transaction out of their blocks.
    pub fn leaves_out(&mut self, seats: &[usize], transaction: &Transaction) {
        for seat in seats {
            self.actor(*seat).unwanted.insert(transaction.id());
        }
    }

    /// Delays all further proposals of a validator by `late_ms` milliseconds.
    pub fn proposes_late(&mut self, seat: usize, late_ms: u64) {
        self.actor(seat).late_ms = late_ms;
    }

    /// Submits a transaction to each of the given validators.
    pub fn submit_this(&mut self, seats: &[usize], transaction: &Transaction) {
        for seat in seats {
            self.take_in(*seat, std::slice::from_ref(transaction));
        }
    }

    /// Returns whether every running honest validator has committed the transaction.
    #[must_use]
    pub fn has_committed(&self, transaction: &Transaction) -> bool {
        let holds = |actor: &Actor| {
            actor.disk.blocks().iter().any(|c| c.block.block().transactions.contains(transaction))
        };
        self.actors.values().filter(|actor| actor.replica.is_some()).all(holds)
    }

    pub(super) fn take_in(&mut self, seat: usize, transactions: &[Transaction]) {
        let actor = self.actor(seat);
        let in_chain =
            |t: &Transaction| actor.disk.blocks().iter().any(|c| c.block.block().transactions.contains(t));
        let fresh = transactions.iter().filter(|t| !actor.pool.contains(t) && !in_chain(t));
        let fresh: Vec<_> = fresh.cloned().collect();
        actor.pool.extend(fresh);
        let pending = actor.pending();
        self.step(seat, Input::Pending(pending));
    }
}
