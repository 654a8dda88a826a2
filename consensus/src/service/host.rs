//! The host, which combines a replica with a service, a mempool and storage. Rules such as R37 are in
//! `docs/internals/protocol.md`.

use super::execution::Execution;
use super::pool::Pool;
use super::storage::Key;
use super::wire::Wire;
use super::{
    Committed, Error, OPERATION_BYTES_MAX, Reply, Service, Settings, Storage, Ticket, WAITING_MAX, operation,
};
use crate::evidence::Evidence;
use crate::message::{EpochContext, SealedBlock, Signed};
use crate::replica::{CommittedTip, Halt, Input, Lost, Replica};
use crate::time::{Now, Time};
use crate::vote_log::{DurableState, PersistId};
use quorate_types::certificate::CommitVote;
use quorate_types::codec::List;
use quorate_types::crypto::SecretKey;
use quorate_types::{BlockHash, Height, Nonce, Transaction, ValidatorIndex, View};
use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

/// A message to send or an event to handle, returned by [`Host::outputs`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Send these bytes to all other hosts.
    Broadcast(Vec<u8>),
    /// Send these bytes to the host with the given validator index.
    Send(ValidatorIndex, Vec<u8>),
    /// An operation that was submitted to this host has been committed and executed. The reply is final.
    Reply(Box<Reply>),
    /// A block has been committed and executed. It may contain operations from any host.
    Committed(Box<Committed>),
    /// The host has detected a fault that needs an operator's attention.
    Alarm(Alarm),
}

/// A fault that does not pass by itself and needs an operator's attention.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Alarm {
    /// A host has signed two conflicting messages (R37).
    Evidence(Box<Evidence>),
    /// These Commit votes for one block name different execution results, and no result can reach a quorum.
    ///
    /// Check that the service is deterministic and the same on all hosts (R37).
    ResultsDiffer(Vec<Signed<CommitVote>>),
    /// This host has stopped voting because its chain or execution result conflicts with a certificate (R36).
    Halted(Halt),
    /// This host's vote log is incomplete. It keeps following the chain, but never votes or accepts operations
    /// again (R47).
    RecordLost(Lost),
}

/// One replica of a [`Service`] `S`, which keeps its data in a [`Storage`] `D`.
///
/// Run one host on each machine. The [module documentation](crate::service) explains how to drive it.
#[derive(Debug)]
pub struct Host<S, D> {
    pub(super) settings: Settings,
    pub(super) context: EpochContext,
    pub(super) key: SecretKey,
    pub(super) me: ValidatorIndex,
    pub(super) now: Now,
    pub(super) replica: Replica,
    pub(super) execution: Execution<S>,
    /// The uncommitted blocks, all of which are also in the storage (R43).
    pub(super) bodies: BTreeMap<BlockHash, SealedBlock>,
    /// The heights of recently committed blocks by hash, for answering peers' requests.
    pub(super) recent: BTreeMap<BlockHash, Height>,

    pub(super) pool: Pool,
    /// The pending operations that were submitted to this host since it started, by nonce.
    pub(super) own: BTreeMap<Nonce, (Ticket, Transaction)>,
    /// The submitted operations that need a new nonce, because an operation from before a restart
    /// took theirs.
    pub(super) displaced: VecDeque<(Ticket, Vec<u8>)>,
    pub(super) next_ticket: u64,
    /// Whether the replica needs a new summary of the mempool.
    pub(super) mempool_changed: bool,
    /// Whether the last summary of the mempool had ready operations, and the view in which it was computed.
    pub(super) reported_pending: bool,
    pub(super) reported_view: View,

    pub(super) storage: D,
    pub(super) durable: DurableState,
    /// The sequence numbers of the vote log records that are stored or wait in `writes`.
    pub(super) records: Range<u64>,
    /// The entries to write in the next sync.
    pub(super) writes: Vec<(Key, Vec<u8>)>,
    /// The id of the last vote log record in `writes`, which is confirmed to the replica after the sync.
    pub(super) unsynced_record: Option<PersistId>,
    /// The hashes of the uncommitted blocks in `writes`, which are confirmed to the replica after the sync.
    pub(super) unsynced_bodies: Vec<BlockHash>,
    /// The entries to delete after the next sync.
    pub(super) removals: Vec<Key>,

    pub(super) neighbours: BTreeMap<ValidatorIndex, Neighbour>,
    pub(super) inputs: VecDeque<Input>,
    pub(super) outputs: Vec<Output>,
    /// Whether the vote log was found to be incomplete, so that this key must never vote again.
    pub(super) lost: bool,
    pub(super) stopped: bool,
}

impl<S: Service, D: Storage> Host<S, D> {
    /// Submits an operation for ordering and execution. Returns the ticket that its [`Output::Reply`] will carry.
    ///
    /// # Errors
    /// Returns [`Error::InvalidOperation`], [`Error::LongOperation`], [`Error::Full`] or [`Error::RecordLost`] if
    /// the operation is rejected, in which case the host keeps running. Any other error means that the host has
    /// stopped.
    pub fn submit(&mut self, now: Now, operation: &[u8]) -> Result<Ticket, Error> {
        self.begin(now)?;
        if self.lost {
            return Err(Error::RecordLost);
        }
        if operation.len() > OPERATION_BYTES_MAX {
            return Err(Error::LongOperation(operation.len()));
        }
        if !self.execution.service().validate(operation) {
            return Err(Error::InvalidOperation);
        }
        if self.own.len() + self.displaced.len() >= WAITING_MAX {
            return Err(Error::Full);
        }
        let ticket = Ticket(self.next_ticket);
        self.enqueue(ticket, operation)?;
        self.next_ticket += 1;
        self.run()?;
        Ok(ticket)
    }

    /// Processes a message from the host with the validator index `from`.
    ///
    /// The transport should authenticate the sender. Safety does not depend on this, but an attacker who
    /// impersonates a host can exhaust the rate limit for responses to that host and so delay it.
    ///
    /// # Errors
    /// If [`Error::is_peer_fault`] returns `true`, the message was rejected and the host keeps running. Any other
    /// error means that the host has stopped.
    pub fn receive(&mut self, now: Now, from: ValidatorIndex, bytes: &[u8]) -> Result<(), Error> {
        self.begin(now)?;
        let taken = self.on_message(from, bytes);
        self.stop_if_fatal(taken)?;
        self.run()
    }

    /// Processes expired timers. Call this at [`Self::deadline`]. Additional calls are harmless.
    ///
    /// # Errors
    /// Returns an error if the host has stopped, or stops during this call.
    pub fn tick(&mut self, now: Now) -> Result<(), Error> {
        self.begin(now)?;
        self.run()
    }

    /// Returns the time at which [`Self::tick`] must be called next, or `None` if no timer is running or the host
    /// has stopped.
    #[must_use]
    pub fn deadline(&self) -> Option<Time> {
        self.replica.deadline().filter(|_| !self.stopped)
    }

    /// Removes and returns the outputs that were produced since the previous call, oldest first.
    pub fn outputs(&mut self) -> Vec<Output> {
        std::mem::take(&mut self.outputs)
    }

    /// Returns the service in this host's latest committed state, which may lag behind other hosts.
    #[must_use]
    pub const fn service(&self) -> &S {
        self.execution.service()
    }

    /// Returns the highest block that this host has committed.
    #[must_use]
    pub const fn tip(&self) -> &CommittedTip {
        self.replica.tip()
    }

    /// Returns the view that this host entered most recently.
    #[must_use]
    pub const fn view(&self) -> View {
        self.replica.view()
    }

    /// Returns the validator index of the current view's primary.
    #[must_use]
    pub fn primary(&self) -> ValidatorIndex {
        self.replica.primary()
    }

    /// Stops the host and returns its storage. As in a crash, all state that is not in the storage is lost.
    pub fn into_storage(self) -> D {
        self.storage
    }

    /// Signs an operation, adds it to the mempool and broadcasts it to the other hosts.
    pub(super) fn enqueue(&mut self, ticket: Ticket, operation: &[u8]) -> Result<(), Error> {
        let next = self.execution.next_nonces().get(usize::from(self.me.0)).copied().unwrap_or_default();
        let nonce = self.pool.free_nonce(self.me, next);
        let signed = operation::sign(operation, nonce, self.settings.chain, &self.key)?;
        self.pool.insert(self.me, next, signed.clone(), self.now.time)?;
        self.own.insert(nonce, (ticket, signed.clone()));
        self.mempool_changed = true;
        self.broadcast(&Wire::Operations(List::new(vec![signed])?));
        Ok(())
    }

    pub(super) fn broadcast(&mut self, wire: &Wire) {
        self.outputs.push(Output::Broadcast(wire.to_bytes()));
    }

    pub(super) fn send(&mut self, to: ValidatorIndex, wire: &Wire) {
        self.outputs.push(Output::Send(to, wire.to_bytes()));
    }

    fn begin(&mut self, now: Now) -> Result<(), Error> {
        if self.stopped {
            return Err(Error::Stopped);
        }
        self.now = Now { time: self.now.time.max(now.time), clock: now.clock };
        Ok(())
    }
}

/// The state of block requests to and from another host.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Neighbour {
    /// The target height of the outstanding block request to this host, if any.
    pub(super) asked: Option<Height>,
    /// The start of the current rate limit period, and the bytes sent to this host since then.
    pub(super) answered: (Time, usize),
}
