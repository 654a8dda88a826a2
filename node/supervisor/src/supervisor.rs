//! The supervisor's state, main loop and status. It has one thread, and its polling loops notice a stop
//! request or the node's exit in [`Supervisor::pause`].

use crate::clean_copies::Directory;
use crate::error::SupervisorError;
use crate::identity_signing::Identity;
use crate::maintenance::{COMMAND, MaintenanceTask};
use crate::processes::{HelperProcess, Processes};
use crate::sandbox::Sandbox;
use crate::saved_state::SavedState;
use quorate_config::{Notice, load_genesis};
use quorate_consensus::recovery_schedule::RecoverySchedule;
use quorate_genesis::KeyFile;
use quorate_platform::clock::now;
use quorate_platform::interruption::stop_flag;
use quorate_platform::output::Output;
use quorate_platform::signals::ignore_hangup_without_terminal;
use quorate_rpc_client::types::recovery::{Recovered, RecoveryOf, RecoveryView, SeatRecovery, Supervised};
use quorate_rpc_client::{Client, ClientError};
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{ChainId, PublicKey, TimestampMs};
use rustix::process::Signal;
use sd_notify::NotifyState;
use serde::de::DeserializeOwned;
use serde_json::json;
use std::ffi::OsString;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The initial interval at which the supervisor checks a condition that it is waiting for.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(25);
/// The interval between two log messages about what the supervisor is waiting for.
const LOG_INTERVAL: Duration = Duration::from_secs(5);
/// The maximum pause between two attempts at a costly operation, such as a signature or a transaction.
pub(crate) const LONGEST_PAUSE: Duration = Duration::from_secs(600);

/// The options of `quorate supervise`.
pub struct Options {
    /// The interval between two proactive recoveries.
    pub every: Duration,
    /// The command-line arguments of the node.
    pub arguments: Vec<OsString>,
    /// The sandbox in which the node runs.
    pub sandbox: Sandbox,
    /// The identity key, which signs the key rotation.
    pub identity: Identity,
    /// The key of the account that submits the key rotation.
    pub account: KeyFile,
    /// The client of the supervised node's API.
    pub node: Client,
    /// Other members' nodes, through which the key rotation can be submitted. They are not trusted.
    pub via: Vec<Client>,
    /// For a node with a remote signer, a command that runs `quorate supervise --signer-home DIR` on the signer's machine. It is
    /// run with `sh -c`.
    pub signer_command: Option<String>,
    /// The destination of the supervisor's messages.
    pub output: Output,
}

/// The reason why a wait or a recovery was cut short.
pub(crate) enum Interruption {
    /// The supervisor is to stop.
    Stop,
    /// The proactive recovery must start over, because the node may have been compromised again. The recovery has lasted as long
    /// as the interval between two recoveries, or the node has run with an old ticket for its remote signer.
    StartOver,
    /// The node has ended by itself.
    Ended(ExitStatus),
    /// The ledger has failed its audit, or has crashed a maintenance process.
    Damaged,
    Failed(SupervisorError),
}

impl<E: Into<SupervisorError>> From<E> for Interruption {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

/// The result of checking a condition: its value, or a human-readable description of what is still missing.
pub(crate) type Awaited<T> = Result<T, String>;

/// The process that runs a node and recovers it on a schedule.
pub struct Supervisor {
    pub(crate) options: Options,
    pub(crate) directory: Directory,
    /// The state that is saved to disk, so that it survives a restart of the supervisor.
    pub(crate) memory: SavedState,
    pub(crate) processes: Processes,
    pub(crate) chain: ChainId,
    genesis_ms: TimestampMs,
    /// The time of the next scheduled recovery.
    pub(crate) due: TimestampMs,
    /// The stage of the current recovery, and the time at which the recovery began.
    pub(crate) stage: Option<(&'static str, Instant)>,
    /// The validators that other members' nodes report, as peers to admit during a recovery.
    pub(crate) named: Vec<String>,
    /// The condition that the recovery is waiting for. The node shows it to its operator. See
    /// [`Notice::waits`].
    pub(crate) waits: Option<String>,
    /// The new peer-to-peer key with which the node should try to connect during a key rotation. See
    /// [`Notice::network`].
    pub(crate) network: Option<PublicKey>,
    shown: Option<Notice>,
    stop: Arc<AtomicBool>,
}

impl Supervisor {
    /// Runs and recovers the node until a shutdown signal arrives or a failure needs the operator.
    pub fn run(options: Options, directory: Directory) -> Result<(), SupervisorError> {
        let genesis = load_genesis(&directory.clean())?.0;
        ignore_hangup_without_terminal();
        let stop = stop_flag()?;
        let mut this = Self {
            memory: SavedState::load(&directory, &options.sandbox.home, &genesis)?,
            processes: Processes::new(options.sandbox.root.is_some())?,
            chain: genesis.chain_id(),
            genesis_ms: genesis.timestamp_ms(),
            due: now(),
            stage: None,
            named: Vec::new(),
            waits: None,
            network: None,
            shown: None,
            options,
            directory,
            stop,
        };
        // A time that was saved while the clock was far ahead must not postpone the next recovery.
        this.memory.since_ms = this.memory.since_ms.min(now());
        this.due = this.recovery_schedule().due(this.memory.place, this.memory.since_ms);
        this.check_identity_file()?;
        // A ticket is a random secret that admits the node to its remote signer until the next recovery.
        this.prepare_ticket()?;
        this.publish_status()?;
        let _ = sd_notify::notify(&[NotifyState::Ready]);
        loop {
            let why = match if this.memory.unfinished.is_some() { this.recover() } else { this.watch() } {
                Ok(()) | Err(Interruption::StartOver) => continue,
                Err(Interruption::Stop) => return Ok(()),
                Err(Interruption::Failed(error)) => return Err(error),
                Err(Interruption::Ended(status)) => {
                    format!(
                        "it keeps exiting ({status}), even after a restart from the clean copies. See the \
                         node's log above for the cause"
                    )
                }
                Err(Interruption::Damaged) => {
                    "its ledger keeps failing verification, even after repairs. Check \
                     this host's disk and memory"
                        .to_owned()
                }
            };
            return Err(SupervisorError::Stopped(why));
        }
    }

    /// Returns the recovery schedule, based on the number of validators that the node reported after it had
    /// restarted from trusted files, or on a higher number that it has reported since.
    pub(crate) fn recovery_schedule(&self) -> RecoverySchedule {
        let every_ms = u64::try_from(self.options.every.as_millis()).unwrap_or(u64::MAX);
        RecoverySchedule { began: self.genesis_ms, every_ms, seats: self.memory.seats }
    }

    pub(crate) const fn sandbox(&self) -> &Sandbox {
        &self.options.sandbox
    }

    pub(crate) fn save(&self) -> Result<(), SupervisorError> {
        self.memory.save(&self.directory)
    }

    /// Sleeps for `time`, but returns early on a stop request, on the node's exit, or if a recovery takes too long.
    pub(crate) fn pause(&mut self, time: Duration) -> Result<(), Interruption> {
        let began = Instant::now();
        loop {
            std::thread::sleep(time.saturating_sub(began.elapsed()).min(4 * POLL_INTERVAL));
            if self.stop.load(Ordering::Relaxed) {
                return Err(Interruption::Stop);
            }
            if let Some(status) = self.processes.ended() {
                return Err(Interruption::Ended(status));
            }
            if self.stage.is_some_and(|(_, began)| began.elapsed() > self.options.every) {
                tracing::warn!(
                    "the proactive recovery did not finish within one recovery period (--every), so it \
                     starts over"
                );
                return Err(Interruption::StartOver);
            }
            if began.elapsed() >= time {
                return Ok(());
            }
        }
    }

    /// Polls `check` at growing intervals until it succeeds, and periodically logs what is still missing.
    pub(crate) fn wait<T>(
        &mut self,
        mut check: impl FnMut(&mut Self) -> Awaited<T>,
    ) -> Result<T, Interruption> {
        let mut logged_at = Instant::now();
        let began = Instant::now();
        loop {
            match check(self) {
                Ok(found) => {
                    self.waits = None;
                    return Ok(found);
                }
                Err(what) if self.waits.as_ref() != Some(&what) && logged_at.elapsed() >= LOG_INTERVAL => {
                    tracing::info!(what, "proactive recovery is waiting");
                    (self.waits, logged_at) = (Some(what), Instant::now());
                }
                Err(_) => {}
            }
            self.publish_status()?;
            self.pause((began.elapsed() / 50).clamp(POLL_INTERVAL, Duration::from_secs(1)))?;
        }
    }

    /// Repeats a costly operation at growing intervals until it succeeds. `failure` begins the report of each failed attempt.
    pub(crate) fn retry<T>(
        &mut self,
        failure: &str,
        mut attempt: impl FnMut(&mut Self) -> Result<Awaited<T>, Interruption>,
    ) -> Result<T, Interruption> {
        let mut pause = Duration::from_secs(1);
        loop {
            let why = match attempt(self)? {
                Ok(done) => {
                    self.waits = None;
                    return Ok(done);
                }
                Err(why) => why,
            };
            tracing::error!(why, again_in_s = pause.as_secs(), "{failure}. The supervisor will retry");
            self.waits = Some(format!("{failure}: {why}"));
            self.publish_status()?;
            self.pause(pause)?;
            pause = (4 * pause).min(LONGEST_PAUSE);
        }
    }

    pub(crate) fn start_node(&mut self) -> Result<(), SupervisorError> {
        self.publish_status()?;
        self.processes.start(self.sandbox().command(&self.directory.clean(), &self.options.arguments)?)
    }

    /// Runs a task in a child process with the node's privileges, and returns its decoded output.
    pub(crate) fn run_maintenance<T: DeserializeOwned>(
        &mut self,
        task: &MaintenanceTask,
    ) -> Result<T, Interruption> {
        let command = self.sandbox().command(&self.directory.clean(), &[COMMAND])?;
        let mut helper = HelperProcess::start(command, json!(task).to_string().as_bytes())?;
        let (status, answer) = self.wait(|_| {
            helper
                .answer()
                .ok_or_else(|| "a maintenance step is still running in the node's directory".to_owned())
        })?;
        let why = "a maintenance step failed in the node's directory. See the log lines above for the \
             cause. If an intruder has made the directory unusable, move it aside, create an empty \
             directory in its place, and start the supervisor again with --via";
        match status.code() {
            // These are the program's ordinary exit codes. A task that has failed prints no JSON.
            Some(0..=2) => {
                Ok(serde_json::from_slice(&answer).map_err(|_| SupervisorError::Invalid(why.to_owned()))?)
            }
            _ if matches!(task, MaintenanceTask::Mend(_)) && is_crash(status) => Err(Interruption::Damaged),
            _ => Err(SupervisorError::Invalid(format!("a maintenance step ended with {status}")).into()),
        }
    }

    /// Requests the recovery status from the supervised node.
    pub(crate) fn recovery_status(&self) -> Awaited<RecoveryView> {
        self.own_view(self.options.node.ask(&RecoveryOf {}))
    }

    /// Checks that a response with the recovery status comes from the supervised node.
    pub(crate) fn own_view(&self, response: Result<RecoveryView, ClientError>) -> Awaited<RecoveryView> {
        let view = response.map_err(|error| rejection(&error).unwrap_or_else(|| error.to_string()))?;
        let is_own = view.own == Some(self.memory.validator.identity) && view.seats.len() <= VALIDATORS_MAX;
        if is_own {
            Ok(view)
        } else {
            Err("the API address belongs to a different node than the supervised one. Check --rpc".to_owned())
        }
    }

    pub(crate) fn own_validator<'a>(&self, view: &'a RecoveryView) -> Option<&'a SeatRecovery> {
        view.seats.iter().find(|validator| validator.identity == self.memory.validator.identity)
    }

    /// Returns the other validators for which the node reports an address, each as `KEY@HOST:PORT`.
    pub(crate) fn peers_in(&self, view: &RecoveryView) -> Vec<String> {
        let others = view
            .seats
            .iter()
            .take(VALIDATORS_MAX)
            .filter(|validator| validator.identity != self.memory.validator.identity);
        others
            .filter_map(|validator| {
                Some(format!("{}@{:.256}", validator.network, validator.address.as_ref()?))
            })
            .collect()
    }

    pub(crate) fn supervised(&self) -> Supervised {
        let flaws = [
            (self.memory.identity_was_here, "the identity key is on the node's host"),
            (
                !self.sandbox().has_fewer_privileges(),
                "the node runs with the supervisor's privileges (no --user)",
            ),
        ];
        let flaws: Vec<_> = flaws.into_iter().filter_map(|(is_so, what)| is_so.then_some(what)).collect();
        Supervised {
            every_ms: self.recovery_schedule().every_ms,
            due_ms: self.due,
            stage: self.stage.map(|(name, _)| name.to_owned()),
            unprotected: (!flaws.is_empty()).then(|| flaws.join(", and ")),
            last: self.memory.last.clone(),
        }
    }

    /// Writes the current recovery status to the notice file, from which the node passes it on to its peers
    /// and clients.
    pub(crate) fn publish_status(&mut self) -> Result<(), SupervisorError> {
        let bound_ms =
            self.recovery_schedule().window_ms(self.memory.last.as_ref().map_or(0, Recovered::total_ms));
        let mut notice = Notice::new(self.memory.validator.identity, self.supervised(), bound_ms);
        notice.waits.clone_from(&self.waits);
        notice.trust = self.memory.trust;
        if self.stage.is_some() {
            notice.network = self.network;
            notice.peers = [&self.named[..], &self.memory.peers].concat();
        }
        if self.shown.as_ref() == Some(&notice) {
            return Ok(());
        }
        let warning = notice.supervised.warning();
        let warned = self.shown.as_ref().and_then(|old| old.supervised.warning());
        if let Some(warning) = warning.as_ref().filter(|_| warning != warned) {
            tracing::warn!("{warning}");
        }
        let doing = self.stage.map_or_else(
            || format!("next proactive recovery at {}", self.due.utc()),
            |(name, _)| format!("proactive recovery in progress: {name}"),
        );
        let _ = sd_notify::notify(&[NotifyState::Status(
            &[doing].into_iter().chain(warning).collect::<Vec<_>>().join("; "),
        )]);
        Ok(self.shown.insert(notice).write(&self.directory.clean())?)
    }
}

/// Describes the error if the node has rejected the supervisor's credentials, which only the operator can change.
pub(crate) fn rejection(error: &ClientError) -> Option<String> {
    matches!(error.reason(), Some("unauthenticated" | "forbidden")).then(|| {
        format!(
            "the node rejects its supervisor, so no proactive recovery can finish. Unless the API is open, restart the \
             supervisor with an accepted token that has --read and --submit in QUORATE_TOKEN. The node's error: {error}"
        )
    })
}

/// Checks whether a forged ledger can explain the abnormal end of a process. It can exhaust the memory, so only
/// a request to stop and a failure of the dynamic loader are excluded.
fn is_crash(status: ExitStatus) -> bool {
    const NOT_LOADED: i32 = 127;
    // Like a shell, the sandbox reports a signal as the exit code 128 plus the signal's number.
    let is_by = |signal: &Signal| {
        status.signal() == Some(signal.as_raw()) || status.code() == Some(128 + signal.as_raw())
    };
    status.code() != Some(NOT_LOADED) && ![Signal::TERM, Signal::INT, Signal::HUP].iter().any(is_by)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[test]
    fn a_maintenance_step_that_was_stopped_or_never_ran_shows_no_damage() {
        let crashes = |script| is_crash(Command::new("sh").args(["-c", script]).status().unwrap());
        assert!(["exit 101", "kill -SEGV $$", "kill -KILL $$", "exit 134"].into_iter().all(crashes));
        assert!(!["exit 127", "kill -TERM $$", "exit 143"].into_iter().any(crashes));
    }
}
