//! The replica: PBFT's states and steps.
//!
//! | file | rules |
//! | --- | --- |
//! | `mod.rs` | what lives as long as the process, and one `match` over everything that can happen |
//! | `epoch_state.rs` | what lives as long as an epoch |
//! | `view_state.rs` | what lives as long as a view |
//! | `normal.rs` | accepting, preparing, committing: R3–R9, R11, R15–R17 |
//! | `primary.rs` | lease, batch, proposal, heartbeat: R6, R10 |
//! | `decide.rs` | certificates, execution, the committed tip: R8, R22, R36, R42, R43 |
//! | `view_change.rs` | asking, falling silent, ViewChange: R13, R18, R26–R28 |
//! | `new_view.rs` | NewView, entering a view, its anchor: R12, R16, R17, R19–R25, R29 |
//! | `suspect.rs` | a primary that keeps transactions waiting, or is not heard of: R39, R41 |
//! | `fairness.rs` | a primary that passes a transaction over: R38, R40 |
//! | `rate.rs` | a primary that is much slower than those before: R41 |
//! | `hand_over.rs` | a primary that is about to stop, or may not propose: R58 |
//! | `overlap.rs` | how long a batch waits behind a block in flight |
//! | `late.rs` | votes that need not be verified yet: R59 |
//! | `sync.rs` | status, resending, helping others, timers: R28–R34, R48 |
//! | `wires.rs` | hints of the transport: R33 |
//! | `recall.rs` | what was signed before the start: R42, R47 |
//! | `epochs.rs` | from one validator set to the next: R45, R46 |
//! | `restart.rs` | from the durable record: R14 |
//! | `outbox.rs` | persist, then send: R9–R13 |
//! | `votes.rs` `asks.rs` `blocks.rs` `timers.rs` | the tables |
//! | `effect.rs` `observe.rs` | the interface |
//! | `mistakes.rs` | rules broken on purpose, in test builds only |

#[macro_use]
mod mistakes;

mod asks;
mod blocks;
mod decide;
mod effect;
mod epoch_state;
mod epochs;
mod fairness;
mod hand_over;
mod late;
mod new_view;
mod normal;
mod observe;
mod outbox;
mod overlap;
mod primary;
mod rate;
mod recall;
mod restart;
mod suspect;
mod sync;
mod timers;
mod view_change;
mod view_state;
mod votes;
mod wires;

#[cfg(test)]
mod tests;

pub use effect::{Effect, Halt, Input, Lost, OldEpoch, Peer, Pending};
#[cfg(feature = "mistakes")]
pub use mistakes::Mistake;
pub use observe::InFlight;

use crate::evidence::Evidence;
use crate::message::{EpochContext, Message, Verified};
use crate::record::{DurableState, PersistId};
use crate::time::Now;
use epoch_state::EpochState;
use quorate_types::block::PROTOCOL_VERSION;
use quorate_types::parameters::Parameters;
use quorate_types::{BlockHash, CommitCertificate, Height, ResultHash, TimestampMs, ValidatorIndex, View};
use std::collections::BTreeMap;
#[cfg(feature = "mistakes")]
use std::collections::BTreeSet;
use view_state::ViewState;

/// Heights above the window for which proposals and votes are buffered.
pub const AHEAD_MAX: u64 = 16;
/// Committed heights whose hash and result are remembered, for anchors below the tip (R17, R36).
const RECENT_MAX: usize = 128;
/// Certificates above the tip that wait for their blocks.
const DECIDED_MAX: usize = 256;

/// What a replica needs to know of its chain and itself.
#[derive(Clone, Debug)]
pub struct Config {
    /// Its epoch and validators.
    pub context: EpochContext,
    /// Its seat; `None` for an observer, who follows without voting.
    pub me: Option<ValidatorIndex>,
    /// W: heights in flight above the committed tip.
    pub window: u64,
    /// First time-out of a view, milliseconds.
    pub timeout_base_ms: u64,
    /// Largest time-out, milliseconds.
    pub timeout_max_ms: u64,
    /// How often unanswered things are sent again, milliseconds.
    pub status_ms: u64,
    /// How far a proposal's time may be ahead of the own clock, milliseconds (R6).
    pub max_ahead_ms: u64,
    /// How long a primary with a block in flight waits for more transactions, milliseconds.
    pub batch_wait_ms: u64,
    /// An empty block after so long without any, milliseconds; 0 is never.
    pub max_idle_ms: u64,
}

impl Config {
    /// That of a chain with these parameters.
    #[must_use]
    pub fn new(context: EpochContext, me: Option<ValidatorIndex>, parameters: &Parameters) -> Self {
        Self {
            context,
            me,
            window: parameters.window.into(),
            timeout_base_ms: parameters.timeout_base_ms.into(),
            timeout_max_ms: parameters.timeout_max_ms.into(),
            status_ms: parameters.status_ms.into(),
            max_ahead_ms: parameters.max_ahead_ms.into(),
            batch_wait_ms: parameters.batch_wait_ms.into(),
            max_idle_ms: parameters.max_idle_ms.into(),
        }
    }
}

/// What no epoch changes of a [`Config`]; each field is explained there. The validators may (R52).
#[derive(Clone, Debug)]
struct Settings {
    /// The version of the rules by which the tip's children are made.
    rules: u16,
    window: u64,
    timeout_base_ms: u64,
    timeout_max_ms: u64,
    status_ms: u64,
    max_ahead_ms: u64,
    batch_wait_ms: u64,
    max_idle_ms: u64,
}

impl Settings {
    const fn of(config: &Config) -> Self {
        Self {
            rules: PROTOCOL_VERSION,
            window: config.window,
            timeout_base_ms: config.timeout_base_ms,
            timeout_max_ms: config.timeout_max_ms,
            status_ms: config.status_ms,
            max_ahead_ms: config.max_ahead_ms,
            batch_wait_ms: config.batch_wait_ms,
            max_idle_ms: config.max_idle_ms,
        }
    }
}

/// The highest committed block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommittedTip {
    /// Its height; 0 is genesis.
    pub height: Height,
    /// The block; the chain id at height 0.
    pub block: BlockHash,
    /// Its result.
    pub result: ResultHash,
    /// Its time.
    pub timestamp_ms: TimestampMs,
    /// Its certificate, or that of a descendant; `None` at the start of an epoch.
    pub certificate: Option<CommitCertificate>,
}

/// What [`CommittedTip`] was called.
pub use CommittedTip as Tip;

/// Whether a replica votes in its view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// It has entered its view and votes in it.
    Normal,
    /// It has asked for `target` by a ViewChange and is silent until that or a later view starts.
    Changing {
        /// The view asked for.
        target: View,
    },
}

/// A replica of PBFT. Feed it with [`Replica::step`], carry out what it returns, in order.
///
/// Each value is replaced as a whole when its time is over: `view` by the next view, `epoch` and `view` by the
/// next epoch. Whatever is to survive that is a field here.
#[derive(Debug)]
pub struct Replica {
    /// What it was told at start, or the validators have decided since.
    settings: Settings,
    /// What they decide in blocks above the tip.
    decisions: BTreeMap<BlockHash, Settings>,
    /// What lives as long as an epoch.
    epoch: EpochState,
    /// What lives as long as a view.
    view: ViewState,

    /// The time of the present step.
    now: Now,
    /// What is to be done after the present step.
    out: Vec<Effect>,

    /// Hash and result of the last committed heights.
    recent: BTreeMap<Height, (BlockHash, ResultHash)>,
    /// Which transactions wait (R32).
    pending: Pending,
    /// The block for whose child nothing was left in the pool; what waits may be in the blocks in flight.
    nothing_on: Option<BlockHash>,

    /// R36: why nothing is signed any more.
    halted: Option<Halt>,
    /// R47: whether others have shown that the vote record is not whole.
    has_lost_record: bool,
    /// R14: the durable record of an epoch that the ledger has not reached yet.
    later: Option<Box<DurableState>>,
    /// How often the replica has started.
    starts: u64,
    /// The record of this start, before which no ask leaves (R26).
    start_record: PersistId,
    /// Counts the own asks of this start (R26).
    next_ask_sequence: u64,

    /// The last record given to the disk.
    last_persist: PersistId,
    /// Up to here all records are durable.
    persisted: PersistId,
    /// Rules that are broken on purpose.
    #[cfg(feature = "mistakes")]
    mistakes: BTreeSet<Mistake>,
}

impl Replica {
    /// Takes one input at time `now`; gives what is to be done, in order.
    pub fn step(&mut self, now: Now, input: Input) -> Vec<Effect> {
        self.now = now;
        match input {
            Input::Message(message) => self.on_message(message), // R1
            Input::Tick => self.on_tick(),                       // R26, R28, R29, R33
            Input::Persisted(id) => self.persisted = self.persisted.max(id), // R10–R12
            Input::BodyStored(block) => self.epoch.blocks.stored(block), // R9, R10
            Input::Validated { block, valid } => self.on_validated(block, valid), // R6
            Input::Executed { block, result, ends_epoch } => {
                // R15, R45
                self.epoch.blocks.executed(block, blocks::Execution { result, ends_epoch });
            }
            Input::Parameters { block, parameters, rules } => {
                let config = Config::new(self.epoch.context.clone(), None, &parameters);
                self.on_parameters(block, Settings { rules, ..Settings::of(&config) }); // R51
            }
            Input::Batch { parent, transactions } => self.on_batch(parent, transactions), // R6
            Input::Pending(pending) => self.on_pending(pending),                          // R32, R38, R41
            Input::Room(height) => self.on_room(height),                                  // R38
            Input::Block(block) => self.on_block(block),                                  // R20
            Input::Certified { block, certificate } => self.on_certified(block, certificate.into_inner()), // R22
            Input::EpochStarted { context, me } => self.on_epoch_started(context, me, None), // R45
            Input::KeyChanged { context, me, record } => {
                self.on_epoch_started(context, Some(me), Some(*record)); // R45, R47
            }
            Input::Connected(peer) => self.on_connected(peer), // R33
            Input::Disconnected(peer) => self.on_disconnected(peer), // R33
            Input::OtherEpoch { peer, epoch } => self.on_other_epoch(peer, epoch), // R46
        }
        self.advance();
        std::mem::take(&mut self.out)
    }

    fn on_message(&mut self, message: Verified<Message>) {
        let message = message.into_inner();
        // Verified against the epoch that has just ended, or one that has not begun here.
        if message.epoch() != self.epoch.context.epoch {
            return;
        }
        self.see(&message);
        self.notice_loss();
        // What others may pass on says nothing of the primary's health.
        if message.is_first_hand() && message.signer(&self.epoch.context) == Some(self.primary()) {
            self.view.primary_heard_at = self.now.time;
        }
        match message {
            Message::Proposal(proposal) => self.on_proposal(proposal), // R4
            Message::Prepare(vote) => self.on_prepare(&vote),          // R2
            Message::Commit(vote) => self.on_commit(&vote),            // R2, R35
            Message::Ask(ask) => self.on_ask(&ask),                    // R26, R27
            Message::ViewChange(view_change) => self.on_view_change(&view_change), // R18, R27, R30
            Message::NewView(new_view) => self.on_new_view(new_view),  // R25, R29
            Message::Status(status) => self.on_status(&status),        // R30, R34, R46
            Message::Certificate(certificate) => self.on_certificate((*certificate).clone()), // R8, R35
            Message::Suspect(suspect) => self.on_suspect(&suspect),    // R39
            Message::Recall(recall) => self.on_recall(&recall),        // R42, R47
            Message::Newest(newest) => self.on_newest(&newest),        // R47
        }
    }

    /// Everything that has become possible, in the order in which one thing enables the next.
    fn advance(&mut self) {
        self.decide();
        self.measure();
        self.follow_asks();
        if self.votes_now() {
            self.adopt_anchor();
            self.accept();
            self.accept_without_parent();
            self.prepare();
            self.commit();
            self.propose();
        }
        self.release();
        self.arm_timers();
    }

    fn on_parameters(&mut self, block: BlockHash, settings: Settings) {
        if block == self.epoch.tip.block {
            self.epoch.timeout.bound(settings.timeout_base_ms, settings.timeout_max_ms);
            self.settings = settings;
        } else if self.epoch.blocks.get(block).is_some() {
            self.decisions.insert(block, settings);
        }
    }

    /// Whether this replica signs anything that counts: it has a seat, has not halted, and its record is
    /// known to be whole (R36, R47).
    fn may_sign(&self) -> bool {
        self.epoch.me.is_some() && self.halted.is_none() && self.epoch.recalling.is_none()
    }

    /// Whether it votes: it may sign, is Normal in its view, and its epoch goes on (R45).
    fn votes_now(&self) -> bool {
        let normal = self.view.phase == Phase::Normal || mistaken!(self, VotesAfterViewChange);
        self.may_sign() && normal && !self.epoch.has_ended() && !self.waits_with_new_key()
    }

    /// q of the epoch's set.
    fn q(&self) -> usize {
        if mistaken!(self, QuorumOf2f) {
            return 2 * self.epoch.quorum().f();
        }
        if mistaken!(self, QuorumOf2fPlus1) {
            return 2 * self.epoch.quorum().f() + 1;
        }
        self.epoch.quorum().q()
    }

    /// R37: once for each validator and kind.
    fn accuse(&mut self, evidence: Evidence) {
        if self.epoch.accused.insert((evidence.accused(), evidence.kind())) {
            self.out.push(Effect::Evidence(evidence));
        }
    }

    fn is_primary(&self) -> bool {
        self.epoch.me == Some(self.primary())
    }
}
