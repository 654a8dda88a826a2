//! Fuzzes the consensus core with three honest replicas and one Byzantine replica.
//!
//! The input bytes reorder and drop the honest replicas' messages, delay and reorder their drivers'
//! responses, restart them, and send any message that the Byzantine replica can sign. That replica sees all
//! messages, equivocates, and assembles every certificate that two honest signatures and its own allow (f =
//! 1).
//!
//! | File | Contents |
//! | --- | --- |
//! | `mod.rs` | the targets, and the meaning of each input byte |
//! | `world.rs` | one run: nodes, message history, delivery and time |
//! | `node.rs` `disk.rs` `effects.rs` | an honest replica and its driver |
//! | `byzantine.rs` `blocks.rs` | the messages of the Byzantine replica |
//! | `oracle.rs` | the safety invariants |
//! | `novelty.rs` | coarse coverage, which guides the search for inputs |
//! | `signing.rs` | real signatures, or placeholders for speed |

mod blocks;
mod byzantine;
mod disk;
mod effects;
mod node;
mod novelty;
mod oracle;
mod signing;
mod world;

use super::script::Script;
pub use novelty::Novelty;
use quorate_consensus::{Effect, Input, Peer, Pending, Phase};
use quorate_types::{Epoch, ValidatorIndex};

use signing::Signing;
use world::World;

/// Maximum number of actions that one run reads from the fuzz input. The rest of the input is ignored.
const DECISIONS_MAX: usize = 2_000;
/// Maximum number of deliveries of messages and I/O responses that one action of the fuzz input causes.
const SETTLE_MAX: usize = 200;
/// Maximum length of a replica's state as text, which checks that its memory stays bounded for any input.
const STATE_CHARACTERS_MAX: usize = 1_500_000;

/// Fuzzes the consensus core's safety. An honest replica must not panic, sign twice for one slot, vote after
/// its ViewChange, send a message before it is durable, fork, or be accused by evidence. Its ticks and
/// effects must be bounded.
///
/// # Panics
/// Panics if a property is violated.
pub fn replica_step(data: &[u8]) {
    run(data, Signing::Vouched, Watch::default());
}

/// Runs [`replica_step`] with real signatures and verifies each message before delivery. This shows that real
/// nodes would accept the Byzantine messages of that target.
///
/// # Panics
/// Panics if a property is violated.
pub fn replica_verified(data: &[u8]) {
    run(data, Signing::Real, Watch::default());
}

/// Runs the input twice to check that the consensus core is deterministic.
///
/// # Panics
/// Panics if a property is violated or the effects of the two runs differ.
pub fn replica_twice(data: &[u8]) {
    let log = || Watch { log: Some(Vec::new()), novelty: None };
    let [first, second] = [log(), log()].map(|watch| run(data, Signing::Vouched, watch).watch.log);
    assert!(first == second, "the same inputs gave other effects");
}

/// Fuzzes liveness. After [`replica_step`], the Byzantine replica stops and no more messages are lost. All
/// three honest replicas must then commit a new block.
///
/// # Panics
/// Panics if a property is violated or the network makes no progress.
pub fn replica_heals(data: &[u8]) {
    let mut world = run(data, Signing::Vouched, Watch::default());
    world.heal();
}

/// The progress of a fuzz run. Tests use it to show that the inputs reach the important parts of the
/// protocol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Reach {
    /// The highest committed height.
    pub height: u64,
    /// The highest view that any replica entered.
    pub view: u64,
    /// The highest epoch that any replica entered.
    pub epoch: u64,
    /// Number of times that a replica proved a double signature of the Byzantine replica.
    pub evidence: u64,
    /// Number of restarts of honest replicas.
    pub restarts: u64,
    /// Number of times that an honest replica entered a view through a Byzantine NewView.
    pub byzantine_views: u64,
}

/// Runs [`replica_step`] and returns the progress that the run made.
///
/// # Panics
/// Panics if a property is violated.
#[must_use]
pub fn replica_reach(data: &[u8]) -> Reach {
    run(data, Signing::Vouched, Watch::default()).reach
}

/// Runs [`replica_step`] and adds the kinds of consensus steps that it took (its coverage) to `seen`. Returns
/// whether any of them was new.
///
/// # Panics
/// Panics if a property is violated.
pub fn replica_is_new(data: &[u8], seen: &mut Novelty) -> bool {
    let watch = Watch { novelty: Some(Novelty::default()), log: None };
    run(data, Signing::Vouched, watch).watch.novelty.is_some_and(|run| seen.add(&run))
}

/// Optional observations that are recorded during a run.
#[derive(Debug, Default)]
struct Watch {
    /// Every effect (requested action) that the consensus cores returned during the run, if they are
    /// recorded.
    log: Option<Vec<Effect>>,
    /// The run's coverage: the kinds of consensus steps that it took, by input, effects and replica state.
    novelty: Option<Novelty>,
}

fn run(data: &[u8], signing: Signing, watch: Watch) -> World {
    let mut script = Script::new(data);
    let mut world = World::new(&mut script, signing);
    world.watch = watch;
    world.begin(script.byte());
    for _ in 0..DECISIONS_MAX {
        if script.is_empty() {
            break;
        }
        world.decide(&mut script);
    }
    for node in &world.nodes {
        let characters = format!("{:?}", node.replica).len();
        assert!(characters <= STATE_CHARACTERS_MAX, "the state of {} has {characters} characters", node.seat);
    }
    world
}

impl World {
    /// Starts a run. The bits of `how` decide whether all nodes have pending transactions and whether the
    /// first messages are delivered.
    fn begin(&mut self, how: u8) {
        if how & 3 > 0 {
            for node in self.masked(0) {
                self.tell_pending(node, usize::from(how >> 3));
            }
        }
        if how & 4 == 0 {
            self.settle(0, SETTLE_MAX);
        }
    }

    /// Performs the next decision of the input. Five bits of a byte select the action, and three select the
    /// nodes.
    fn decide(&mut self, script: &mut Script<'_>) {
        let byte = script.byte();
        let kind = byte & 31;
        let mask = byte >> 5;
        match kind {
            0 | 1 => self.settle(0, SETTLE_MAX),
            2 => self.settle(mask, SETTLE_MAX),
            3 => {
                self.tick_at_deadline(0);
                self.settle(0, SETTLE_MAX);
            }
            4 => {
                for _ in 0..=script.below(8) {
                    self.tick_at_deadline(mask);
                    self.settle(mask, SETTLE_MAX);
                }
            }
            5..=15 => self.disturb(kind, mask, script),
            16 | 17 => self.propose(mask, script),
            18 => self.vote(mask, false, script),
            19 => self.vote(mask, true, script),
            20 => self.ask(mask, script),
            21 => self.view_change(mask, script),
            22 | 23 => self.new_view(mask, script),
            24 | 25 => self.small_talk(mask, script),
            26 => self.newest(mask, script),
            27 => self.show_certificate(mask, script),
            28 => self.feed(mask, script),
            29 => self.masked(mask).for_each(|node| self.nodes[node].refuses = true),
            30 => {
                let what = script.below(6) as u64;
                let number = script.below(4) as u64;
                let input = match what {
                    4 => Input::Connected(ValidatorIndex(number as u16)),
                    5 => Input::Disconnected(ValidatorIndex(number as u16)),
                    _ => Input::OtherEpoch { peer: Peer(what), epoch: Epoch(number) },
                };
                self.masked(mask).for_each(|node| self.step(node, input.clone()));
            }
            _ => self.support(mask, script),
        }
    }

    /// Delays, reorders or drops messages and driver responses, advances time, or restarts nodes, depending
    /// on `kind`.
    fn disturb(&mut self, kind: u8, mask: u8, script: &mut Script<'_>) {
        let number = usize::from(script.byte());
        if kind == 13 {
            self.now_ms += 4 * number as u64;
        }
        for node in self.masked(mask) {
            let answers = self.nodes[node].answers.len();
            let inbox = self.nodes[node].inbox.len();
            match kind {
                5 => (0..=number & 7).for_each(|_| self.answer(node, 0)),
                6 => self.answer(node, number % answers.max(1)),
                7 => (0..=number & 15).for_each(|_| self.deliver(node, 0)),
                8 => self.hear(node, self.history.len().wrapping_sub(1 + number)),
                9 => self.hear(node, 4 * number),
                10 => self.nodes[node].inbox.clear(),
                11 => self.deliver(node, number % inbox.max(1)),
                12 => self.tick_at_deadline(1 << node),
                13 => self.tick(node),
                14 => self.tell_pending(node, number),
                _ if number.is_multiple_of(4) => return self.restart(node, number & 128 == 128, script),
                _ => self.settle(1 << node, SETTLE_MAX),
            }
        }
    }

    /// Sets whether a node has pending transactions, as the bits of `number` select.
    fn tell_pending(&mut self, node: usize, number: usize) {
        let oldest = self.transactions[number % self.transactions.len()].id();
        let pending = Pending::Some { oldest: Some(oldest), full: number & 8 == 8 };
        let pending = if number & 7 == 7 { Pending::Nothing } else { pending };
        self.nodes[node].pending = pending;
        self.nodes[node].batches_waiting = 1 + (number >> 4 & 3) as u8;
        if number & 64 == 64 {
            let tip = self.nodes[node].replica.tip().height;
            self.step(node, Input::Room(tip));
        }
        self.step(node, Input::Pending(pending));
    }

    /// Delivers a block body or certified blocks to the nodes in `mask`, even if they did not request them.
    fn feed(&mut self, mask: u8, script: &mut Script<'_>) {
        let from = script.below(self.nodes.len());
        let block = script.recent(&self.blocks, 16).cloned();
        for node in self.masked(mask) {
            if let Some(block) = &block {
                self.step(node, Input::Block(block.clone()));
            }
            self.send_certified(from, node);
        }
    }

    /// Ends all faults, and asserts that all three honest replicas then commit a new block.
    fn heal(&mut self) {
        /// Maximum number of rounds of timer ticks that the replicas may need to commit again after the
        /// faults end.
        const ROUNDS_MAX: usize = 4_000;
        let goal = self.oracle.height().next().next();
        for node in self.masked(0) {
            self.nodes[node].refuses = false;
            self.tell_pending(node, 0);
        }
        for _ in 0..ROUNDS_MAX {
            self.settle(0, SETTLE_MAX);
            if self.nodes.iter().all(|node| node.replica.tip().height >= goal) {
                return;
            }
            for node in self.masked(0) {
                if self.nodes[node].pending == Pending::Nothing {
                    self.tell_pending(node, 0);
                }
            }
            self.tick_at_deadline(0);
        }
        let place = |node: &node::Node| {
            let changing = matches!(node.replica.phase(), Phase::Changing { .. });
            (node.replica.epoch(), node.replica.view(), changing, node.replica.tip().height)
        };
        let places: Vec<_> = self.nodes.iter().map(place).collect();
        panic!("L: after {} ms nothing is committed at height {goal}: {places:?}", self.now_ms);
    }
}
