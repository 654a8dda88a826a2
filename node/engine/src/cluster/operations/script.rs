//! The cluster test script that a random seed generates: each node's block retention settings, and the
//! actions to perform.

use super::model::{BEHIND_MS, FAR_AHEAD_MS, Model, validators};
use crate::cluster::byzantine::{Attack, ResponseMode};
use crate::cluster::plan::VALIDATORS;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};

/// The first random seed whose test script has a long outage, in which thousands of views fail. Every
/// [`OUTAGE_EVERY`]th seed after it has one too, because each takes a minute.
pub(super) const OUTAGE_SEED: u64 = 7;
const OUTAGE_EVERY: u64 = 100;
/// The number of random actions in a script.
const ACTIONS: usize = 8;
/// The attacks that leave the Byzantine validator's vote log intact, so that its node can vote again afterwards.
const MISDEEDS: [Attack; 3] = [Attack::FalseHeights, Attack::Chatter, Attack::ForgedGossip];

/// The block retention setting of a test node, which decides how much it prunes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Keeps {
    All,
    TenYears,
    Last(u64),
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Action {
    /// Commits this many payments, each in its own block.
    Pay(u64),
    Stop {
        node: usize,
        kills: bool,
    },
    /// Starts every stopped node, which also ends an attack.
    StartAll,
    SetClock {
        node: usize,
        offset_ms: i64,
    },
    FixClock,
    /// Gives the validator with this index new consensus and network keys.
    Rotate(usize),
    /// Changes chain parameters by a governance proposal, whose approvals are dated `ahead_ms` milliseconds
    /// in the future.
    Vote {
        window: u16,
        block_transactions_max: u32,
        ahead_ms: u64,
    },
    /// Starts a validator from a copy of its disk that lacks its latest votes.
    RestoreDisk(usize),
    /// Replaces the Byzantine validator's node with an attacker that never votes.
    Attack {
        manner: ResponseMode,
        misdeed: Attack,
    },
    /// Sends the Byzantine validator's key rotation just before its signature expires.
    ExpiringRotation,
    /// Fails thousands of views by stopping one validator and setting another one's clock wrong.
    LongOutage {
        stopped: usize,
        wrong_clock: usize,
    },
}

#[derive(Debug)]
pub(super) struct Script {
    pub(super) seed: u64,
    pub(super) byzantine: usize,
    /// The block retention setting of each validator, followed by that of the observer if there is one.
    pub(super) keeps: Vec<Keeps>,
    pub(super) actions: Vec<Action>,
}

impl Script {
    pub(super) fn of(seed: u64) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let mut order: Vec<_> = validators().collect();
        order.shuffle(&mut random);
        let nodes = usize::from(VALIDATORS) + usize::from(random.random_bool(0.3));
        // Two honest validators keep every block, so that every node can catch up without its operator.
        let keeps = |node| {
            let choices =
                [Keeps::All, Keeps::TenYears, Keeps::Last(100_000), Keeps::Last(1), Keeps::Last(20)];
            *choices[..if order[1..3].contains(&node) { 3 } else { 5 }].choose(&mut random).unwrap()
        };
        let keeps = (0..nodes).map(keeps).collect();
        let (mut model, mut actions) = (Model::new(order[0]), Vec::new());
        if seed % OUTAGE_EVERY == OUTAGE_SEED {
            actions.push(Action::LongOutage { stopped: order[0], wrong_clock: order[1] });
        }
        while actions.len() < ACTIONS {
            let action = draw(&mut random, nodes, &model);
            if model.allows(&action) {
                model.apply(&action);
                actions.push(action);
            }
        }
        actions.extend(model.repairs());
        Self { seed, byzantine: order[0], keeps, actions }
    }

    pub(super) fn has_outage(&self) -> bool {
        self.actions.iter().any(|action| matches!(action, Action::LongOutage { .. }))
    }
}

fn draw(random: &mut StdRng, nodes: usize, model: &Model) -> Action {
    let validator = random.random_range(0..usize::from(VALIDATORS));
    match random.random_range(0..14) {
        // A node that misses this many blocks is far enough behind for state transfer.
        0..3 if !model.stopped.is_empty() => Action::Pay(random.random_range(20..90)),
        0..4 => Action::Stop { node: random.random_range(0..nodes), kills: random.random() },
        4 | 5 => Action::StartAll,
        6 => Action::SetClock {
            node: validator,
            offset_ms: *[FAR_AHEAD_MS, BEHIND_MS].choose(random).unwrap(),
        },
        7 => Action::FixClock,
        8 | 9 => Action::Rotate(model.restored.filter(|_| random.random()).unwrap_or(validator)),
        10 => Action::Vote {
            window: random.random_range(1..=16),
            block_transactions_max: random.random_range(1..=100),
            ahead_ms: random.random_range(0..300),
        },
        11 => Action::RestoreDisk(validator),
        12 => Action::Attack {
            manner: *ResponseMode::ALL.choose(random).unwrap(),
            misdeed: *MISDEEDS.choose(random).unwrap(),
        },
        _ => Action::ExpiringRotation,
    }
}
