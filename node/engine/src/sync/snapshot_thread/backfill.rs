//! The backfill: after a state transfer, fetches the skipped blocks that the retention settings cover, while the node
//! votes (rule R77 in `docs/internals/protocol.md`).
//!
//! The ledger adds the fetched blocks only when it is opened, so this module also decides when the node restarts.

use super::backfill_state::{Backfilling, Running};
use super::{AGAIN_AFTER, Thread};
use crate::messages::ValidatorKeys;
use crate::network::wire_format::Request;
use crate::runtime::cpu_throttle::{CoreShare, CpuThrottle};
use quorate_journal::{Disk, FsDisk};
use quorate_ledger::state_sync::FAR_HEIGHTS;
use quorate_ledger::{Backfill, BackfillStep, LedgerError};
use quorate_types::Height;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::time::{Duration, Instant};

/// The time for which blocks are fetched before the thread's other work gets a turn.
const TURN: Duration = Duration::from_secs(1);
/// The shortest and the longest pause after an attempt that made no progress.
const PAUSES: (Duration, Duration) = (Duration::from_secs(1), Duration::from_mins(5));
/// The time after its start before which a node does not restart. It rejoins consensus first.
const SETTLED_AFTER: Duration = Duration::from_secs(10);
/// The time without progress after which a node restarts to serve the blocks that it could get.
const GIVE_UP_AFTER: Duration = Duration::from_secs(30);
/// An incomplete backfill causes a restart only if the ledger has at most this many blocks for each fetched one.
/// Otherwise a Byzantine validator could cause a restart with each block that it releases.
const OWN_PER_FETCHED: u64 = 10;

/// Keeps the backfill to a quarter of a core, and ends it when the node stops.
fn pace(throttle: &mut CpuThrottle) -> ControlFlow<()> {
    throttle.check_stop()?;
    throttle.share(|| CoreShare::Quarter)
}

impl Thread {
    /// Checks whether the ledger lacks blocks that it should have.
    pub(super) fn start_backfill(&mut self) {
        // With `state_transfer = true` on an archive node, the operator has accepted the loss of the earlier blocks.
        // That is recorded, so it still holds after the setting is removed.
        let started = if self.retention.may_discard_retained && self.retention.upkeep.is_archive() {
            Backfill::give_up(self.reader.snapshot_catalog()).map(|()| None)
        } else {
            Backfill::start(&self.reader, self.retention.upkeep)
        };
        match started {
            Ok(None) => self.backfilling = Backfilling::NotNeeded,
            Ok(Some(backfill)) => {
                let first = self.reader.first_block().0;
                tracing::info!(
                    first,
                    "this node lacks retained blocks below its first one, and will fetch them"
                );
                let running = Running {
                    backfill,
                    waited: BTreeMap::new(),
                    blocked_since: None,
                    is_worth_restart: false,
                };
                self.backfilling = Backfilling::Running(Box::new(running));
            }
            Err(error) => self.postpone_backfill(&error),
        }
    }

    fn postpone_backfill(&mut self, error: &LedgerError) {
        if self.throttle.check_stop().is_continue() {
            tracing::warn!(%error, "cannot fetch the earlier blocks that this node may lack. This is tried again");
        }
        self.backfill_at = Instant::now() + AGAIN_AFTER;
    }

    /// Fetches blocks for one turn. Returns whether the node should restart, which adds them to its ledger.
    pub(super) fn backfill(&mut self) -> bool {
        let is_due = self.backfill_at <= Instant::now();
        let tip = self.reader.tip();
        let is_far_behind = self.reached(&tip).is_some_and(|reached| reached.0 > tip.height.0 + FAR_HEIGHTS);
        match std::mem::take(&mut self.backfilling) {
            Backfilling::Unchecked if is_due => self.start_backfill(),
            Backfilling::Running(mut running) if !is_far_behind => {
                if is_due {
                    match self.fetch_for_a_turn(&mut running) {
                        Ok(BackfillStep::Expired) => {
                            self.backfilling = Backfilling::NotNeeded;
                            return false;
                        }
                        Ok(step) => running.is_worth_restart = self.handle_step(step, &mut running),
                        Err(error) => {
                            running.is_worth_restart = false;
                            self.postpone_backfill(&error);
                        }
                    }
                }
                let restarts = running.is_worth_restart && self.may_restart(&mut running);
                self.backfilling = Backfilling::Running(running);
                return restarts;
            }
            unchanged => self.backfilling = unchanged,
        }
        false
    }

    fn fetch_for_a_turn(&mut self, running: &mut Running) -> Result<BackfillStep, LedgerError> {
        let began = Instant::now();
        let validators = ValidatorKeys::of(&self.reader.tip().validators);
        let mut peers = self.network.connected();
        peers.retain(|peer| validators.index_of(*peer).is_some());
        running.waited.retain(|peer, _| validators.index_of(*peer).is_some());
        let journal = &self.journal;
        let waited = RefCell::new(&mut running.waited);
        let throttle = RefCell::new(&mut self.throttle);
        loop {
            peers.sort_by_key(|peer| waited.borrow().get(peer).copied());
            let charge = |peer: usize, asked_at: Instant| {
                *waited.borrow_mut().entry(peers[peer]).or_default() += asked_at.elapsed();
            };
            let mut fetch = |peer: usize, height: Height| {
                let asked_at = Instant::now();
                // A response ends with the block that exceeds `bytes`, so this asks for one whole block.
                let request = Request::Range { from: height, to: height, bytes: 1 };
                let blocks = journal.blocks(peers[peer], &request, &throttle.borrow());
                charge(peer, asked_at);
                blocks.unwrap_or_default()
            };
            let mut outcome = |peer: usize, height, offset| {
                let asked_at = Instant::now();
                let part =
                    journal.request(peers[peer], &Request::Outcome(height, offset), &throttle.borrow());
                charge(peer, asked_at);
                part?
            };
            let mut pace = || pace(&mut throttle.borrow_mut());
            let step = running.backfill.step(peers.len(), &mut fetch, &mut outcome, &mut pace)?;
            if step == BackfillStep::Fetched {
                running.blocked_since = None;
            }
            if step != BackfillStep::Fetched || began.elapsed() >= TURN {
                return Ok(step);
            }
        }
    }

    /// Schedules the next turn, and returns whether the fetched blocks are worth a restart.
    fn handle_step(&mut self, step: BackfillStep, running: &mut Running) -> bool {
        if step != BackfillStep::Blocked {
            return step == BackfillStep::Complete;
        }
        let blocked_for = running.blocked_since.get_or_insert_with(Instant::now).elapsed();
        self.backfill_at = Instant::now() + (blocked_for / 4).clamp(PAUSES.0, PAUSES.1);
        let own = self.reader.tip().height.next().0 - self.reader.first_block().0;
        blocked_for >= GIVE_UP_AFTER && running.backfill.fetched_blocks() * OWN_PER_FETCHED >= own.max(1)
    }

    /// Checks whether the other validators can spare this node now. They can always spare an observer.
    fn is_restart_turn(&self) -> bool {
        let tip = self.reader.tip();
        let index = ValidatorKeys::of(&tip.validators).index_of(self.network.present_key());
        let own = index.or(self.core.borrow().me);
        own.is_none_or(|own| self.turn.is_now(own, &tip, &self.neighbours.borrow()))
    }

    /// Lets the next start add the fetched blocks if that is safe, and returns whether the node may restart now.
    fn may_restart(&mut self, running: &mut Running) -> bool {
        let free_bytes = FsDisk.free_bytes(&self.store_directory).unwrap_or_default();
        match running.backfill.prepare(free_bytes, &mut || pace(&mut self.throttle)) {
            Ok(is_ready) => is_ready && self.started_at.elapsed() >= SETTLED_AFTER && self.is_restart_turn(),
            Err(error) => {
                running.is_worth_restart = false;
                self.postpone_backfill(&error);
                false
            }
        }
    }
}
