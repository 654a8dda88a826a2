//! The PBFT state machine.
//!
//! A [`Replica`] processes one [`Input`] at a time and returns a list of [`Effect`] values for its driver to
//! perform. It is configured with a [`Config`]. The [crate documentation](crate) explains the protocol and shows a
//! minimal driver.
//!
//! # Source layout
//!
//! The replica's state has three lifetimes: the process, the epoch and the view. Entering a view or an epoch
//! replaces the corresponding state as a whole, so anything that must outlive it belongs one level higher.
//!
//! | File | Contents | Rules |
//! | --- | --- | --- |
//! | `mod.rs` | State of the process, and the dispatch of inputs | |
//! | `epoch_state.rs` | State of one epoch | |
//! | `view_state.rs` | State of one view | |
//! | `prepare_and_commit.rs` | Accepting proposals, and Prepare and Commit votes | R3–R9, R11, R15–R17 |
//! | `primary.rs` | Leases, batches, proposals and empty blocks | R6, R10 |
//! | `block_interval.rs` | The minimum interval between blocks that are not full | R76 |
//! | `proposal_checks.rs` | Checks of a proposal before voting for it | R6, R8 |
//! | `finalization.rs` | Executing and committing certified blocks | R8, R22, R36, R42, R43 |
//! | `view_change.rs` | Ask and ViewChange messages | R13, R18, R26–R28 |
//! | `new_view.rs` | NewView messages, entering a view, and its anchor | R12, R16, R17, R19–R25, R29 |
//! | `primary_suspicion.rs` | Detecting a primary that delays transactions or is silent | R39 |
//! | `censorship_detection.rs` | Detecting censorship | R38, R40 |
//! | `term_limit.rs` | Replacing a primary that keeps transactions waiting or backdates blocks | R41, R72 |
//! | `turnaround.rs` | Detecting a primary that proposes late | R60 |
//! | `hand_over.rs` | Giving up a view voluntarily | R58 |
//! | `pipelining.rs` | Deciding whether to pipeline blocks | |
//! | `late_votes.rs` | Deferred verification of surplus votes | R59 |
//! | `retransmission.rs` | Status messages, retransmission and catching up | R28–R34, R48 |
//! | `connection_events.rs` | Reacting to new and lost connections | R33 |
//! | `startup_vote_check.rs` | Checking the vote log against peers after a start | R42, R47 |
//! | `epochs.rs` | Validator set changes | R45, R46 |
//! | `restart.rs` | Starting from the vote log | R14 |
//! | `outbox.rs` | Withholding messages until their records are durable | R9–R13 |
//! | `votes.rs`, `view_change_requests.rs`, `blocks.rs`, `timers.rs` | Tables of votes, view requests, blocks and timers | |
//! | `effect.rs`, `accessors.rs` | Inputs, effects and accessors | |
//! | `injected_bugs.rs` | Injected bugs, for test builds only | |
//!
//! Rules such as R3 are in `docs/internals/protocol.md`.

#[macro_use]
mod injected_bugs;

mod accessors;
mod block_interval;
mod blocks;
mod censorship_detection;
mod connection_events;
mod effect;
mod epoch_state;
mod epochs;
mod finalization;
mod hand_over;
mod late_votes;
mod new_view;
mod outbox;
mod pipelining;
mod prepare_and_commit;
mod primary;
mod primary_suspicion;
mod proposal_checks;
mod restart;
mod retransmission;
mod startup_vote_check;
mod term_limit;
mod timers;
mod turnaround;
mod view_change;
mod view_change_requests;
mod view_state;
mod votes;

#[cfg(test)]
mod tests;

pub use accessors::InFlight;
pub use effect::{Effect, Halt, Hint, Input, Lost, OldEpoch, Peer, Pending};
#[cfg(debug_assertions)]
pub use injected_bugs::InjectedBug;
pub use term_limit::OVERDUE_TIMEOUTS;

use crate::evidence::Evidence;
use crate::message::{EpochContext, Message, Verified};
use crate::time::Now;
use crate::vote_log::{DurableState, PersistId};
use epoch_state::EpochState;
use quorate_types::block::PROTOCOL_VERSION;
use quorate_types::parameters::Parameters;
use quorate_types::{BlockHash, CommitCertificate, Height, ResultHash, TimestampMs, ValidatorIndex, View};
use std::collections::BTreeMap;
#[cfg(debug_assertions)]
use std::collections::BTreeSet;
use term_limit::Overdue;
use view_state::ViewState;

/// The number of heights beyond the window (the heights that may be in flight) for which a replica buffers
/// proposals, votes and downloaded blocks.
pub const AHEAD_MAX: u64 = 16;
/// Maximum number of recently committed blocks whose hash and result are kept, for views that start
/// below the tip (R17, R36).
const RECENT_MAX: usize = 128;
/// Maximum number of commit certificates above the tip that wait for their blocks.
const DECIDED_MAX: usize = 256;

/// The configuration with which a [`Replica`] starts.
#[derive(Clone, Debug)]
pub struct Config {
    /// The current epoch and its validator set.
    pub context: EpochContext,
    /// The replica's index in the validator set, or `None` for an observer, which follows the chain without voting.
    pub me: Option<ValidatorIndex>,
    /// The maximum number of heights above the highest committed block that may be in progress at once.
    pub window: u64,
    /// The initial and minimum view timeout, in milliseconds. A replica asks for a view change if its view makes no
    /// progress within the timeout.
    pub timeout_base_ms: u64,
    /// The maximum view timeout, in milliseconds. The timeout doubles up to this limit when views keep failing.
    pub timeout_max_ms: u64,
    /// The interval in milliseconds at which the replica retransmits unanswered messages.
    pub status_ms: u64,
    /// The maximum time in milliseconds by which a proposal's timestamp may be ahead of the local clock. A proposal
    /// with a later timestamp waits (R6).
    pub max_ahead_ms: u64,
    /// The minimum time in milliseconds that the primary waits for more transactions while its previous block is
    /// uncommitted. A full block does not wait.
    pub batch_wait_ms: u64,
    /// Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable these
    /// blocks.
    pub max_idle_ms: u64,
}

impl Config {
    /// Creates a configuration that takes the window and all time intervals from the chain parameters.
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

/// The fields of a [`Config`] that do not depend on the epoch. A governance proposal can change them (R52).
#[derive(Clone, Debug)]
struct Settings {
    /// The protocol version of the block that follows the tip.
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

/// The highest committed block, called the tip.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommittedTip {
    /// The height of the block, which is 0 for the genesis state.
    pub height: Height,
    /// The hash of the block. At height 0, it is the chain id.
    pub block: BlockHash,
    /// The hash of the block's execution result.
    pub result: ResultHash,
    /// The timestamp in the block's header.
    pub timestamp_ms: TimestampMs,
    /// The commit certificate of the block or of a descendant. It is `None` at the start of an epoch.
    pub certificate: Option<CommitCertificate>,
}

/// The state of a replica with respect to view changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The replica has entered its view and takes part in PBFT's normal case.
    Normal,
    /// The replica has stopped voting and sends a ViewChange. It resumes when view `target` or a later view starts.
    Changing {
        /// The view that the replica is changing to.
        target: View,
    },
}

/// The PBFT state machine of one validator or observer.
///
/// Create a replica with [`Replica::start`], pass every event to [`Replica::step`], and perform the returned
/// effects in order. The replica does no I/O and reads no clock, so the same inputs always produce the same
/// effects. The [crate documentation](crate) has an example.
#[derive(Debug)]
pub struct Replica {
    /// The current settings, as given at startup or changed since by a governance proposal.
    settings: Settings,
    /// The settings that uncommitted blocks will put into effect, by block hash.
    decisions: BTreeMap<BlockHash, Settings>,
    /// The state that is replaced when the next epoch starts.
    epoch: EpochState,
    /// The state that is replaced when another view is entered.
    view: ViewState,

    /// The time that the driver passed to the current step.
    now: Now,
    /// The effects that the current step will return to the driver.
    out: Vec<Effect>,

    /// The hash and the execution result of recently committed blocks, by height.
    recent: BTreeMap<Height, (BlockHash, ResultHash)>,
    /// The latest summary of the transactions that are waiting in the mempool (R32).
    pending: Pending,
    /// The driver's latest report of a transaction that has waited too long (R41).
    overdue: Overdue,
    /// The parent block on top of which the mempool has no transactions left to propose. The transactions
    /// that are still pending may already be in uncommitted blocks.
    exhausted_parent: Option<BlockHash>,

    /// The network's round trip to a quorum in milliseconds, as far as the driver has measured it.
    round_trip_ms: u64,
    /// The minimum time in milliseconds from a proposal to the next one that is not full (R76).
    block_interval_ms: u64,
    /// The primary that the driver has reported as unreachable, if any.
    unreachable: Option<ValidatorIndex>,

    /// The reason why the replica has halted and no longer votes, if it has (R36).
    halted: Option<Halt>,
    /// Whether a peer has shown that this key's vote log is incomplete (R47).
    has_lost_record: bool,
    /// The state of the vote log, if it belongs to an epoch that the ledger has not reached yet (R14).
    later_vote_log: Option<Box<DurableState>>,
    /// The number of times that the replica has started.
    starts: u64,
    /// The id of the vote log record that counts this start of the replica. No view change request (`Ask`) is
    /// sent until it is durable (R26).
    start_record: PersistId,
    /// The sequence number of this replica's next view change request (`Ask`), counted from the latest start
    /// (R26).
    next_ask_sequence: u64,

    /// The id of the last vote log record that the driver was asked to write.
    last_persist: PersistId,
    /// The id up to which the driver has confirmed all vote log records as durable.
    persisted: PersistId,
    /// The bugs that a test has injected.
    #[cfg(debug_assertions)]
    injected_bugs: BTreeSet<InjectedBug>,
    /// An injected wrong number of slow probes (transactions that a backup times until they are proposed)
    /// after which the primary is suspected (R60).
    #[cfg(debug_assertions)]
    slow_probes_needed: Option<u32>,
}

impl Replica {
    /// Processes one input at time `now`, and returns the effects that the driver must perform in order.
    ///
    /// Read [`Self::deadline`] again after each step, because any input can change it.
    pub fn step(&mut self, now: Now, input: Input) -> Vec<Effect> {
        self.now = now;
        match input {
            Input::Hint(hint) => {
                self.on_hint(hint);
                return Vec::new();
            }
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
            Input::Pending(pending) => self.on_pending(pending),                          // R32, R38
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

    fn on_hint(&mut self, hint: Hint) {
        match hint {
            Hint::RoundTripMs(round_trip_ms) => self.round_trip_ms = round_trip_ms, // R31
            Hint::PrimaryUnreachable(is_unreachable) => {
                self.unreachable = is_unreachable.then(|| self.primary()); // R39
            }
            Hint::Overdue(transaction) => self.overdue = term_limit::Overdue::Reported(transaction), // R41
            Hint::BlockIntervalMs(interval_ms) => self.block_interval_ms = interval_ms,              // R76
        }
    }

    fn on_message(&mut self, message: Verified<Message>) {
        let message = message.into_inner();
        // The message was verified against an epoch that has just ended, or has not started here yet.
        if message.epoch() != self.epoch.context.epoch {
            return;
        }
        // Remember the message's signatures for their signers' startup checks (R42). This replica's own signatures among them
        // can reveal that its vote log is incomplete (R47).
        self.see(&message);
        self.notice_loss();
        // A message that others may relay does not show that the primary is alive.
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

    /// Takes every protocol action that has become possible, in an order in which each can enable the next.
    fn advance(&mut self) {
        self.decide();
        self.limit_term();
        self.follow_asks();
        if self.votes_now() {
            // The anchor is the block from which the view starts. If it is only prepared, it is voted on again (R20).
            self.adopt_anchor();
            self.accept();
            #[cfg(debug_assertions)]
            self.accept_without_parent();
            self.prepare();
            self.commit();
            self.propose();
        }
        // Send the withheld messages whose vote log records and blocks have become durable.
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

    /// Returns whether this replica may sign proposals, votes and view changes. It must be a validator that
    /// has not halted, and its vote log must have passed the startup check against its peers (R36, R47).
    fn may_sign(&self) -> bool {
        self.epoch.me.is_some() && self.halted.is_none() && self.epoch.recalling.is_none()
    }

    /// Returns whether this replica currently votes. It must be allowed to sign, must not be
    /// changing views, and its epoch must not have ended (R45).
    fn votes_now(&self) -> bool {
        let normal = self.view.phase == Phase::Normal || has_bug!(self, VotesAfterViewChange);
        self.may_sign() && normal && !self.epoch.has_ended() && !self.waits_with_new_key()
    }

    /// Returns the quorum size of the current validator set.
    fn q(&self) -> usize {
        if has_bug!(self, QuorumOf2f) {
            return 2 * self.epoch.quorum().f();
        }
        if has_bug!(self, QuorumOf2fPlus1) {
            return 2 * self.epoch.quorum().f() + 1;
        }
        self.epoch.quorum().q()
    }

    /// Reports evidence of equivocation to the driver, once for each validator and kind of message (R37).
    fn accuse(&mut self, evidence: Evidence) {
        if self.epoch.accused.insert((evidence.accused(), evidence.kind())) {
            self.out.push(Effect::Evidence(evidence));
        }
    }

    fn is_primary(&self) -> bool {
        self.epoch.me == Some(self.primary())
    }
}
