//! Connects the repair of the journal to the peers, the executor and the consensus core.
//!
//! The journal is the ledger's append-only log, and a segment is one of its files. Damaged segments are repaired with
//! blocks from peers while the node votes (rule R70 in `docs/internals/protocol.md`). If damage kept the ledger from
//! opening, the later segments were moved aside at the start. Their blocks go to the core, as if a peer had sent them
//! (rule R71 in `docs/internals/protocol.md`). This module also makes the last request for a missing block before the
//! node gives up on it.

use crate::messages::{Job, ValidatorKeys};
use crate::network::wire_format::{Blocks, Request};
use crate::runtime::cpu_throttle::{CoreShare, CpuThrottle};
use crate::sync::block_sync::Fetcher;
use borsh::BorshDeserialize;
use quorate_consensus::Input;
use quorate_consensus::fetched::certified;
use quorate_consensus::message::EpochContext;
use quorate_ledger::{JournalRepair, Ledger, LedgerError, Reader, UnverifiedBlock};
use quorate_p2p::{Network, NetworkKey};
use quorate_types::Height;
use quorate_types::codec::{decode, encode};
use quorate_types::crypto::strict;
use std::cell::RefCell;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};

/// The pause after an attempt to repair the journal, as a multiple of the time that the attempt took.
const PAUSE_FACTOR: u32 = 10;
/// The shortest and the longest pause between two attempts to repair the journal.
const PAUSES: (Duration, Duration) = (Duration::from_secs(1), Duration::from_mins(10));
/// The pause before a step that has failed on this machine is retried.
const AGAIN_AFTER: Duration = Duration::from_secs(10);
/// The interval at which a wait for a peer or for the core checks whether it is over.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// The time for which the thread waits until the core has committed the blocks that it was given.
const COMMITTED_WITHIN: Duration = Duration::from_secs(1);

/// The part of the snapshot thread that repairs the journal.
pub(super) struct JournalRepairs {
    repair: JournalRepair,
    reader: Reader,
    network: Network,
    runtime: Handle,
    executor: Sender<Job>,
    core: mpsc::UnboundedSender<Input>,
    context: watch::Receiver<Arc<EpochContext>>,
    /// The earliest time for the next attempt to repair segments.
    repair_at: Instant,
    /// The earliest time at which the segments that were set aside are read again.
    read_at: Instant,
}

impl JournalRepairs {
    pub(super) fn new(repair: JournalRepair, reader: Reader, blocks: &Fetcher) -> Self {
        let Fetcher { network, executor, core, context, .. } = blocks.clone();
        let runtime = Handle::current();
        let now = Instant::now();
        Self { repair, reader, network, runtime, executor, core, context, repair_at: now, read_at: now }
    }

    /// Does the work that is due and possible now.
    pub(super) fn step(&mut self, throttle: &mut CpuThrottle) {
        if self.read_at <= Instant::now()
            && let Err(error) = self.commit_set_aside(throttle)
            && throttle.check_stop().is_continue()
        {
            tracing::warn!(%error, "cannot use the journal segments that were set aside. This is tried again");
            self.read_at = Instant::now() + AGAIN_AFTER;
        }
        let began = Instant::now();
        if self.repair_at <= began && self.reader.journal_damage().segments > 0 {
            let mut pause = PAUSES.0;
            if let Err(error) = self.repair_segments(throttle) {
                tracing::warn!(%error, "cannot start the repair of the journal. This is tried again");
                self.repair.report_failure(error);
                pause = AGAIN_AFTER;
            }
            if self.reader.journal_damage().obstacle.is_some() {
                pause = (began.elapsed() * PAUSE_FACTOR).clamp(pause, PAUSES.1);
            }
            self.repair_at = Instant::now() + pause;
        }
    }

    fn repair_segments(&self, throttle: &mut CpuThrottle) -> Result<(), LedgerError> {
        let segments = self.on_executor(Ledger::release_damaged_segments)?;
        let peers = self.network.connected();
        let throttle = RefCell::new(throttle);
        let mut fetch = |peer: usize, from| {
            self.blocks(peers[peer], &Request::Blocks(from), &throttle.borrow()).unwrap_or_default()
        };
        let validators = ValidatorKeys::of(&self.reader.tip().validators);
        // Fetches a block's execution result, receipts and state changes, from validators only.
        let mut outcome = |peer: usize, height, offset| {
            validators.index_of(peers[peer])?;
            self.request(peers[peer], &Request::Outcome(height, offset), &throttle.borrow())?
        };
        let mut pace = || {
            throttle.borrow().check_stop()?;
            // Damage to the store needs a restart, which must not wait for a long repair.
            if self.reader.is_store_damaged() {
                return ControlFlow::Break(());
            }
            throttle.borrow_mut().share(|| CoreShare::Quarter)
        };
        self.repair.repair(&segments, peers.len(), &mut fetch, &mut outcome, &mut pace);
        Ok(())
    }

    /// Asks the peers in turn for the blocks from a height on, and passes the first valid ones to the core. Returns
    /// whether there were any.
    pub(super) fn fetch_for_core(&self, from: Height, throttle: &CpuThrottle) -> bool {
        let peers = self.network.connected().into_iter();
        let mut answers = peers.filter_map(|peer| self.blocks(peer, &Request::Blocks(from), throttle));
        answers.any(|blocks| self.pass_to_core(blocks, from).is_some())
    }

    /// Verifies the blocks from a height on and passes them to the core. Returns the last height, or `None` if there
    /// is no block, a proof is invalid or an epoch has ended meanwhile.
    fn pass_to_core(&self, blocks: Vec<UnverifiedBlock>, from: Height) -> Option<Height> {
        let context = Arc::clone(&self.context.borrow());
        let blocks = certified(blocks, from, &context, strict).ok()?;
        let last = blocks.last()?.0.height();
        for (block, certificate) in blocks {
            let _ = self.core.send(Input::Certified { block, certificate });
        }
        Some(last)
    }

    /// Sends a request for blocks. Returns `None` if the peer fails or the node stops.
    pub(super) fn blocks(
        &self,
        peer: NetworkKey,
        request: &Request,
        throttle: &CpuThrottle,
    ) -> Option<Vec<UnverifiedBlock>> {
        let blocks = self.request::<Blocks>(peer, request, throttle)?.into_inner().into_iter();
        Some(blocks.map(|one| (one.block, one.path, one.certificate)).collect())
    }

    /// Sends a request and decodes the response. Returns `None` if the peer fails or the node stops.
    pub(super) fn request<T: BorshDeserialize>(
        &self,
        peer: NetworkKey,
        request: &Request,
        throttle: &CpuThrottle,
    ) -> Option<T> {
        let network = self.network.clone();
        let (answer, answered) = channel();
        let request = encode(request).into();
        self.runtime.spawn(async move {
            let _ = answer.send(network.request(peer, request).await);
        });
        let response = loop {
            match answered.recv_timeout(POLL_INTERVAL) {
                Err(RecvTimeoutError::Timeout) => throttle.check_stop().continue_value()?,
                response => break response.ok()?.ok()?,
            }
        };
        decode(&response).ok()
    }

    /// Passes blocks from the segments that were set aside to the core, for as long as it commits them.
    fn commit_set_aside(&mut self, throttle: &mut CpuThrottle) -> Result<(), LedgerError> {
        loop {
            let blocks = self.repair.set_aside_blocks(&mut || throttle.check_stop())?;
            let Some(from) = blocks.first().map(|(block, ..)| block.header.height) else { break };
            // A block with an invalid proof is left to block sync.
            let Some(last) = self.pass_to_core(blocks, from) else { break };
            let until = Instant::now() + COMMITTED_WITHIN;
            while self.reader.tip().height < last && Instant::now() < until {
                throttle.sleep(POLL_INTERVAL).continue_value().ok_or(LedgerError::Interrupted)?;
            }
            if self.reader.tip().height < from {
                break;
            }
        }
        let bodies = self.repair.set_aside_bodies(&mut || throttle.check_stop())?;
        if bodies.is_empty() {
            return Ok(());
        }
        self.on_executor(move |ledger| {
            bodies.iter().try_for_each(|body| ledger.append_body(body))?;
            ledger.sync()
        })
    }

    /// Runs `work` on the thread that owns the ledger, and waits for its result.
    fn on_executor<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Ledger) -> Result<T, LedgerError> + Send + 'static,
    ) -> Result<T, LedgerError> {
        let (answer, answered) = channel();
        let _ = self.executor.send(Job::Repair(Box::new(move |ledger| drop(answer.send(work(ledger))))));
        answered.recv().unwrap_or(Err(LedgerError::Interrupted))
    }
}
