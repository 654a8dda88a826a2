//! What a supervisor holds, how it waits, and what it shows. It has one thread, and every wait goes through [`Supervisor::pause`].

use super::cell::Cell;
use super::chores::{COMMAND, Chore};
use super::folder::Folder;
use super::identity::Identity;
use super::memory::Memory;
use super::processes::{Errand, Processes};
use crate::clock::now;
use crate::config::{Notice, load_genesis};
use crate::error::NodeError;
use crate::output::Output;
use crate::signals::stop_at_signal;
use quorate_consensus::rota::Rota;
use quorate_genesis::KeyFile;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::recovery::{Recovered, RecoveryOf, RecoveryView, SeatRecovery, Supervised};
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{ChainId, PublicKey, TimestampMs};
use sd_notify::NotifyState;
use serde::de::DeserializeOwned;
use serde_json::json;
use std::ffi::OsString;
use std::process::ExitStatus;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// Between two looks at what is waited for.
pub(super) const LOOK_EVERY: Duration = Duration::from_millis(25);
/// How often it says what it waits for.
const TELL_EVERY: Duration = Duration::from_secs(5);

/// What the operator has said.
pub(crate) struct Orders {
    pub(crate) every: Duration,
    /// Of the node's program.
    pub(crate) arguments: Vec<OsString>,
    pub(crate) cell: Cell,
    pub(crate) identity: Identity,
    /// Sends the change.
    pub(crate) account: KeyFile,
    pub(crate) node: Client,
    /// Other members' nodes. They can help, and are believed in nothing.
    pub(crate) via: Vec<Client>,
    pub(crate) output: Output,
}

/// Why something did not come to its end.
pub(super) enum Break {
    /// The supervisor is to stop.
    Stop,
    /// A recovery has taken a whole period, so its node is not clean any more.
    Overdue,
    /// The node has ended by itself.
    Ended(ExitStatus),
    /// The ledger has failed its check, or crashed a chore.
    Damaged,
    Failed(NodeError),
}

impl<E: Into<NodeError>> From<E> for Break {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

/// What is waited for; or what it lacks, for people.
pub(super) type Awaited<T> = Result<T, String>;

pub(crate) struct Supervisor {
    pub(super) orders: Orders,
    pub(super) folder: Folder,
    pub(super) memory: Memory,
    pub(super) processes: Processes,
    pub(super) chain: ChainId,
    genesis_ms: TimestampMs,
    /// The next turn.
    pub(super) due: TimestampMs,
    /// Of the recovery that is under way, and when that began.
    pub(super) stage: Option<(&'static str, Instant)>,
    /// Whom other members' nodes name as validators.
    pub(super) named: Vec<String>,
    /// See [`Notice::waits`].
    pub(super) waits: Option<String>,
    /// See [`Notice::network`].
    pub(super) network: Option<PublicKey>,
    shown: Option<Notice>,
    stop: Arc<AtomicBool>,
}

impl Supervisor {
    /// Runs the node and recovers it, until a signal comes or something fails that needs the operator.
    pub(crate) fn run(orders: Orders, folder: Folder) -> Result<(), NodeError> {
        let (genesis, stop) = (load_genesis(&folder.clean())?.0, Arc::<AtomicBool>::default());
        stop_at_signal(Arc::clone(&stop))?;
        let mut this = Self {
            memory: Memory::load(&folder, &orders.cell.home, &genesis)?,
            processes: Processes::new()?,
            chain: genesis.chain_id(),
            genesis_ms: genesis.timestamp_ms(),
            due: now(),
            stage: None,
            named: Vec::new(),
            waits: None,
            network: None,
            shown: None,
            orders,
            folder,
            stop,
        };
        // A clock that was far ahead must not put the next turn off.
        this.memory.since_ms = this.memory.since_ms.min(now());
        this.due = this.rota().due(this.memory.place, this.memory.since_ms);
        this.look_for_identity()?;
        this.show()?;
        let _ = sd_notify::notify(&[NotifyState::Ready]);
        loop {
            let why = match if this.memory.unfinished.is_some() { this.recover() } else { this.watch() } {
                Ok(()) | Err(Break::Overdue) => continue,
                Err(Break::Stop) => return Ok(()),
                Err(Break::Failed(error)) => return Err(error),
                Err(Break::Ended(status)) => {
                    format!("{status}, after a clean start too; its log above says why")
                }
                Err(Break::Damaged) => {
                    "its ledger fails the check again and again: look at disk and memory".to_owned()
                }
            };
            return Err(NodeError::Stopped(why));
        }
    }

    /// By the number of seats that a clean node has said.
    pub(super) fn rota(&self) -> Rota {
        let every_ms = u64::try_from(self.orders.every.as_millis()).unwrap_or(u64::MAX);
        Rota { began: self.genesis_ms, every_ms, seats: self.memory.seats }
    }

    pub(super) fn keep(&self) -> Result<(), NodeError> {
        self.memory.keep(&self.folder)
    }

    pub(super) fn pause(&mut self, time: Duration) -> Result<(), Break> {
        let began = Instant::now();
        loop {
            std::thread::sleep(time.saturating_sub(began.elapsed()).min(4 * LOOK_EVERY));
            if self.stop.load(Ordering::Relaxed) {
                return Err(Break::Stop);
            }
            if let Some(status) = self.processes.ended() {
                return Err(Break::Ended(status));
            }
            if self.stage.is_some_and(|(_, began)| began.elapsed() > self.orders.every) {
                tracing::warn!("the recovery has taken a whole period, and begins again");
                return Err(Break::Overdue);
            }
            if began.elapsed() >= time {
                return Ok(());
            }
        }
    }

    /// Looks until something has come about, less often the longer that takes, and says now and then what it lacks.
    pub(super) fn wait<T>(&mut self, mut look: impl FnMut(&mut Self) -> Awaited<T>) -> Result<T, Break> {
        let (mut told, began) = (Instant::now(), Instant::now());
        loop {
            match look(self) {
                Ok(found) => {
                    self.waits = None;
                    return Ok(found);
                }
                Err(what) if self.waits.as_ref() != Some(&what) && told.elapsed() >= TELL_EVERY => {
                    tracing::info!(what, "the recovery waits");
                    (self.waits, told) = (Some(what), Instant::now());
                }
                Err(_) => {}
            }
            self.show()?;
            self.pause((began.elapsed() / 50).clamp(LOOK_EVERY, Duration::from_secs(1)))?;
        }
    }

    pub(super) fn start_node(&mut self) -> Result<(), NodeError> {
        self.show()?;
        self.processes.start(self.orders.cell.command(&self.folder, &self.orders.arguments)?)
    }

    pub(super) fn chore<T: DeserializeOwned>(&mut self, chore: &Chore) -> Result<T, Break> {
        let command = self.orders.cell.command(&self.folder, &[COMMAND])?;
        let mut errand = Errand::start(command, json!(chore).to_string().as_bytes())?;
        let (status, answer) =
            self.wait(|_| errand.answer().ok_or_else(|| "the node's folder is looked through".to_owned()))?;
        let why = "the node's folder cannot be put in order; the lines above say why. If an intruder has left it so, put an empty \
                   folder in its place and start the supervisor again, with --via";
        match status.code() {
            Some(0..=2) => Ok(serde_json::from_slice(&answer).map_err(|_| NodeError::Usage(why.to_owned()))?),
            _ => Err(Break::Damaged),
        }
    }

    /// What the own node says.
    pub(super) fn view(&self) -> Awaited<RecoveryView> {
        let view = self.orders.node.ask(&RecoveryOf {}).map_err(|error| error.to_string())?;
        let is_own = view.own == Some(self.memory.validator.identity) && view.seats.len() <= VALIDATORS_MAX;
        if is_own {
            Ok(view)
        } else {
            Err("another node answers than the supervised one: see --rpc".to_owned())
        }
    }

    pub(super) fn own_seat<'a>(&self, view: &'a RecoveryView) -> Option<&'a SeatRecovery> {
        view.seats.iter().find(|seat| seat.identity == self.memory.validator.identity)
    }

    /// The other validators that genesis does not know as they are.
    pub(super) fn peers_in(&self, view: &RecoveryView) -> Vec<String> {
        let others = view
            .seats
            .iter()
            .take(VALIDATORS_MAX)
            .filter(|seat| seat.identity != self.memory.validator.identity);
        others.filter_map(|seat| Some(format!("{}@{:.256}", seat.network, seat.address.as_ref()?))).collect()
    }

    pub(super) fn supervised(&self) -> Supervised {
        let flaws = [
            (self.memory.identity_was_here, "the identity key is on the node's host"),
            (!self.orders.cell.is_apart(), "the node has the supervisor's rights (no --user)"),
        ];
        let flaws: Vec<_> = flaws.into_iter().filter_map(|(is_so, what)| is_so.then_some(what)).collect();
        Supervised {
            every_ms: self.rota().every_ms,
            due_ms: self.due,
            stage: self.stage.map(|(name, _)| name.to_owned()),
            unprotected: (!flaws.is_empty()).then(|| flaws.join(", and ")),
            last: self.memory.last.clone(),
        }
    }

    /// Tells the node, and through it everybody.
    pub(super) fn show(&mut self) -> Result<(), NodeError> {
        let notice = Notice {
            identity: self.memory.validator.identity,
            supervised: self.supervised(),
            bound_ms: self.rota().window_ms(self.memory.last.as_ref().map_or(0, Recovered::total_ms)),
            waits: self.waits.clone(),
            network: self.stage.and(self.network),
            trust: self.memory.trust,
            peers: if self.stage.is_some() {
                [&self.named[..], &self.memory.peers].concat()
            } else {
                Vec::new()
            },
        };
        if self.shown.as_ref() == Some(&notice) {
            return Ok(());
        }
        let (warning, warned) =
            (notice.supervised.warning(), self.shown.as_ref().and_then(|old| old.supervised.warning()));
        if let Some(warning) = warning.as_ref().filter(|_| warning != warned) {
            tracing::warn!("{warning}");
        }
        let doing = self.stage.map_or_else(
            || format!("next recovery {}", self.due.utc()),
            |(name, _)| format!("recovering: {name}"),
        );
        let _ = sd_notify::notify(&[NotifyState::Status(
            &[doing].into_iter().chain(warning).collect::<Vec<_>>().join("; "),
        )]);
        self.shown.insert(notice).write(&self.folder.clean())
    }
}
