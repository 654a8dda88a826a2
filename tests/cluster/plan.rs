//! The faults of one run of the cluster test. The seed determines them, but not the timing of the threads.

use super::byzantine::{Attack, ResponseMode};
use super::greedy_client::Greed;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use std::ops::Range;

/// The number of validators in a test cluster.
pub(super) const VALIDATORS: u16 = 4;
/// The range in which faults begin, in milliseconds after the nodes have started.
const FAULTS_MS: Range<u64> = 0..1000;
/// The range of fault durations, in milliseconds.
const LASTS_MS: Range<u64> = 20..700;

/// A fault that is injected into an honest node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    /// The node is stopped gracefully and restarted later.
    Stop,
    /// The node is killed and restarted later.
    Kill,
    /// The node loses power and is restarted later. The seed determines how much unsynced data is lost.
    PowerLoss(u64),
    /// The node's disk completes this many more syncs, and then fails until the node is restarted.
    DiskFails(u64),
    /// The node's async tasks are paused. Its threads run on until they block on those tasks.
    Pause,
    /// The node is partitioned from all others.
    CutOff,
    /// All messages to and from the node are delayed by this many milliseconds.
    Late(u64),
    /// The node's links are limited to this many bytes per second.
    Slow(u32),
    /// The node's connections break without the node being notified.
    Lost,
}

/// A scheduled fault, with the affected node and its start and end times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ScheduledFault {
    pub(super) node: usize,
    pub(super) fault: Fault,
    pub(super) ms: Range<u64>,
}

/// The faults, attacks and client load of one run of the cluster test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Plan {
    pub(super) seed: u64,
    /// The Byzantine validator's index, its way of responding to requests, and its attacks.
    pub(super) traitor: Option<(usize, ResponseMode, Vec<Attack>)>,
    /// The abusive clients of this run, which try to use more than their fair share of a node.
    pub(super) greedy: Vec<Greed>,
    pub(super) mishaps: Vec<ScheduledFault>,
    /// Whether the nodes store their data on the real disk, as in production, instead of on simulated disks
    /// that can lose power.
    pub(super) in_folders: bool,
    /// The delay in milliseconds and the bytes per second of all links, for the whole run.
    pub(super) distance: Option<(u64, u32)>,
    /// The number of honest clients, each of which makes the same number of payments.
    pub(super) payers: u8,
    pub(super) payments: u64,
}

impl Plan {
    /// Generates the faults, attacks and client load that a random seed determines.
    pub(super) fn of(seed: u64) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let traitor = random.random_bool(0.7).then(|| {
            let validator = random.random_range(0..usize::from(VALIDATORS));
            let manner = *ResponseMode::ALL.choose(&mut random).unwrap();
            let count = random.random_range(1..=3);
            (validator, manner, Attack::ALL.sample(&mut random, count).copied().collect())
        });
        let count = random.random_range(0..=2);
        let greedy = Greed::ALL.sample(&mut random, count).copied().collect();
        let honest = |node: &usize| traitor.as_ref().is_none_or(|(validator, ..)| validator != node);
        let honest: Vec<_> = (0..usize::from(VALIDATORS)).filter(honest).collect();
        let mut mishap = |_| {
            let begins = random.random_range(FAULTS_MS);
            ScheduledFault {
                node: *honest.choose(&mut random).unwrap(),
                fault: fault(&mut random),
                ms: begins..begins + random.random_range(LASTS_MS),
            }
        };
        let count = 1 + seed % 4;
        let mut mishaps: Vec<_> = (0..count).map(&mut mishap).collect();
        let in_folders = random.random_bool(0.25);
        if random.random_bool(0.15) {
            let begins = random.random_range(FAULTS_MS);
            let torn = random.random();
            let ms = begins..begins + random.random_range(LASTS_MS);
            let all = honest.iter();
            mishaps.extend(all.map(|node| ScheduledFault {
                node: *node,
                fault: Fault::PowerLoss(torn),
                ms: ms.clone(),
            }));
        }
        let payers = random.random_range(1..=4);
        let payments = random.random_range(2..=12);
        let distance =
            (seed % 4 == 2).then(|| (random.random_range(3..25), random.random_range(200_000..2_000_000)));
        Self { seed, traitor, greedy, mishaps, in_folders, distance, payers, payments }
    }
}

fn fault(random: &mut StdRng) -> Fault {
    match random.random_range(0..9) {
        0 => Fault::Stop,
        1 => Fault::Kill,
        2 => Fault::Pause,
        3 => Fault::CutOff,
        4 => Fault::Late(random.random_range(1..150)),
        5 | 6 => Fault::PowerLoss(random.random()),
        7 => Fault::DiskFails(random.random_range(0..20)),
        8 => Fault::Slow(random.random_range(2_000..500_000)),
        _ => Fault::Lost,
    }
}
