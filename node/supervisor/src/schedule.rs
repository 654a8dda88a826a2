//! Keeps the node running between two proactive recoveries, until this validator's next one is due (R55). Rules such as
//! R55 are in `docs/internals/protocol.md`.
//!
//! `memory` is the supervisor's saved state, which survives its restarts. A *seat* is a validator in the set.

use crate::error::SupervisorError;
use crate::identity_signing::Identity;
use crate::supervisor::{Interruption, Supervisor, rejection};
use quorate_consensus::recovery_schedule::RecoverySchedule;
use quorate_genesis::{KeyKind, StoredKey};
use quorate_platform::clock::now;
use quorate_rpc_client::types::recovery::{Recovered, RecoveryOf, RecoveryView, SeatRecovery};
use std::path::Path;
use std::time::{Duration, Instant};

/// The interval at which the supervisor checks the node and the clock between recoveries.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A node that exits twice within this time gets a full proactive recovery instead of a plain restart. The
/// supervisor also logs an unresponsive API only once it has watched the node for this long.
const SETTLED_AFTER: Duration = Duration::from_secs(60);
/// How long the disk with the identity key may stay attached after a recovery, in milliseconds.
const DETACH_WITHIN_MS: u64 = 600_000;

impl Supervisor {
    /// Keeps the node running, and returns once a recovery must begin.
    pub(crate) fn watch(&mut self) -> Result<(), Interruption> {
        let mut ended = None::<Instant>;
        let mut reported = String::new();
        let began = Instant::now();
        let why = loop {
            self.check_identity_file()?;
            let response = self.options.node.ask(&RecoveryOf {});
            self.report_rejection(response.as_ref().err().and_then(rejection));
            let view = self.own_view(response);
            let missing = view.as_ref().ok().and_then(|view| self.update_schedule(view));
            let begins = self.recovery_schedule().begins(self.due, missing.is_some());
            if self.directory.request().exists() {
                break "the operator requested it";
            }
            if view.as_ref().is_ok_and(has_failed_check) {
                break "the node has found damage in its ledger since the last recovery";
            }
            if now() >= begins {
                break "it is this validator's turn in the schedule";
            }
            let doing = match (missing, view) {
                (Some(name), _) if now() >= self.due => {
                    format!(
                        "postponed while the validator {name:?} is missing or recovering, until {} at the \
                         latest",
                        begins.utc()
                    )
                }
                (_, Err(why)) if began.elapsed() > SETTLED_AFTER => {
                    format!("it needs the node's API, which the supervisor cannot query: {why}")
                }
                _ => format!("scheduled for {}", self.due.utc()),
            };
            if doing != reported {
                tracing::info!(what = doing, "status of the next proactive recovery");
                reported = doing;
            }
            if !self.processes.has_node() {
                self.directory.check()?;
                self.start_node()?;
            }
            self.publish_status()?;
            match self.pause(POLL_INTERVAL) {
                Err(Interruption::Ended(status)) => {
                    tracing::error!(%status, "the node exited unexpectedly");
                    self.processes.end()?;
                    if ended.replace(Instant::now()).is_some_and(|before| before.elapsed() < SETTLED_AFTER) {
                        break "the node exited twice within a minute";
                    }
                }
                paused => paused?,
            }
        };
        tracing::info!(why, "starting a proactive recovery");
        self.memory.identity_was_here |= self.is_identity_here();
        self.memory.unfinished = Some(Recovered::default());
        Ok(self.save()?)
    }

    /// Logs that the node rejects its supervisor, and keeps that for `--show`, long before a recovery is due.
    fn report_rejection(&mut self, rejection: Option<String>) {
        if let Some(why) = rejection.as_ref().filter(|_| self.waits.is_none()) {
            tracing::error!(why, "the supervisor cannot use the node's API");
        }
        self.waits = rejection;
    }

    /// Updates this validator's next scheduled recovery time and its peers from the node's report. Returns
    /// another validator that is unreachable or is recovering, if there is one.
    fn update_schedule(&mut self, view: &RecoveryView) -> Option<String> {
        let own = self.own_validator(view)?;
        self.due = RecoverySchedule { seats: view.seats.len(), ..self.recovery_schedule() }
            .due(own.validator, self.memory.since_ms);
        // A larger number of validators only shortens the wait.
        self.memory.seats = self.memory.seats.max(view.seats.len());
        let peers = self.peers_in(view);
        if peers != self.memory.peers {
            self.memory.peers = peers;
            let _ = self.save();
        }
        let is_missing = |validator: &&SeatRecovery| {
            !validator.present
                || validator.supervised.as_ref().is_some_and(|reported| reported.stage.is_some())
        };
        view.seats
            .iter()
            .filter(|validator| validator.identity != own.identity)
            .find(is_missing)
            .map(|validator| validator.name.clone())
    }

    /// Returns whether the identity key is on this host. A file that only names a token or a command does not count.
    pub(crate) fn is_identity_here(&self) -> bool {
        let sandbox = self.sandbox();
        // A file that the node can replace is not opened, because it may be a named pipe.
        let is_reference = |path: &Path| {
            !sandbox.exposes(path)
                && StoredKey::load(path, KeyKind::Identity).is_ok_and(|key| key.reference().is_some())
        };
        KeyKind::Identity.path(&sandbox.home).exists()
            || matches!(&self.options.identity, Identity::File(path) if path.exists() && !is_reference(path))
    }

    /// Records if the identity key file is accessible outside a recovery. It may be present during a recovery
    /// and for a short time afterwards.
    pub(crate) fn check_identity_file(&mut self) -> Result<(), SupervisorError> {
        let is_fresh =
            self.memory.last.as_ref().is_some_and(|last| now().0 < last.ended_ms.0 + DETACH_WITHIN_MS);
        if is_fresh
            || self.memory.unfinished.is_some()
            || self.memory.identity_was_here
            || !self.is_identity_here()
        {
            return Ok(());
        }
        self.memory.identity_was_here = true;
        self.save()
    }
}

/// Returns whether the node reports that the verification of its ledger has found damage.
pub(crate) fn has_failed_check(view: &RecoveryView) -> bool {
    view.check.as_ref().is_some_and(|check| check.whole == Some(false))
}
