//! Exhaustive Twins scenarios (Twins, Bano et al., OPODIS'21). One of four validators runs its key on two
//! nodes, and the plans cover each of thirty ways to partition the nodes in each of three views.
//!
//! ```text
//!   index ─► the twinned validator × for each of three views: the partitioned messages and the two sides
//!   seed  ─► index (modulo the number of plans), and the remaining choices: depths, delays, transactions
//! ```
//!
//! The view number determines the primary, so leaders are enumerated through the position of the twinned
//! validator: it leads the first, second or third view, or the view after the partitions end. Partitions
//! follow views instead of the clock (`gap.rs`), and each view is limited to a few heights, so nearly every
//! run reaches all three views. Asks, statuses and transactions cross partitions. They advance the views, as
//! the paper's rounds advance by themselves.
//!
//! Each twin is honest on its own and is connected to all nodes on its side, so a twin that is alone on its
//! side reaches nobody. Plans that differ only by swapping the twins or the sides are included once. So are
//! the partitions in which neither side has a quorum.

use super::byzantine::Kind;
use super::fault::Nodes;
use super::gap::{BODY, CHAIN, COMMIT, Gap, Kinds, NEW_VIEW, PREPARE, PROPOSAL, VIEW_CHANGE};
use super::plan::Plan;
use super::random::Random;
use super::scenario::Scenario;
use std::sync::LazyLock;

/// Number of validators.
const REPLICAS: usize = 4;
/// Maximum number of heights in flight.
const WINDOW: u64 = 4;
/// Number of views that are partitioned.
const VIEWS: usize = 3;
/// Maximum number of heights that a view reaches while the network is partitioned.
const DEPTH_MAX: u64 = 4;
/// Multiplier that spreads consecutive plan numbers over all plans. It is coprime to the number of plans.
const STIR: u64 = 38_437;

/// A node's position: the first, second or third validator after the twinned one (whose key runs on two
/// nodes), or one of those two twins.
type Place = u8;
const TWIN: Place = 3;
const OTHER_TWIN: Place = 4;
const PLACES: Place = 5;

/// One side of a partition, as a bit mask of node positions.
type Side = u8;
const FIRST: Side = 1;
const TWINS: Side = 1 << TWIN | 1 << OTHER_TWIN;

/// The way in which the network is partitioned during one view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Cut {
    /// This side is separated from the rest for the whole view, including its view change. An empty side
    /// means no partition.
    Whole(Side),
    /// Only this node receives Prepares, and no node receives Commits.
    PreparesTo(Place),
    /// Only this node receives Commits.
    CommitsTo(Place),
    /// All nodes except this one receive Commits.
    CommitsBut(Place),
    /// No node receives Commits.
    NoCommits,
}

impl Cut {
    /// No partition.
    const NONE: Self = Self::Whole(0);

    /// Returns all partitions, including equivalent ones.
    fn all() -> impl Iterator<Item = Self> {
        let whole = (0..1 << PLACES).map(Self::Whole);
        let votes = [Self::PreparesTo, Self::CommitsTo, Self::CommitsBut];
        let votes = votes.into_iter().flat_map(|cut| (0..PLACES).map(cut));
        whole.chain(votes).chain([Self::NoCommits])
    }

    /// Returns the canonical representative of all partitions that are equivalent to this one.
    const fn normal(self) -> Self {
        const ALL: Side = (1 << PLACES) - 1;
        let Self::Whole(side) = self else { return self };
        if seats(side) < 3 && seats(ALL & !side) < 3 {
            return Self::Whole(TWINS | FIRST << 1);
        }
        Self::Whole(if side & FIRST == 0 { side } else { ALL & !side })
    }

    /// Returns `None` if the partition treats both twins (the two nodes that share a validator key) alike,
    /// and otherwise whether they are swapped relative to the canonical form.
    const fn tells_twins(self) -> Option<bool> {
        match self {
            Self::Whole(side) if side & TWINS != 0 && side & TWINS != TWINS => Some(side >> TWIN & 1 == 0),
            Self::PreparesTo(place) | Self::CommitsTo(place) | Self::CommitsBut(place) if place >= TWIN => {
                Some(place == OTHER_TWIN)
            }
            _ => None,
        }
    }

    /// Returns the partition with the two twins (the nodes that share a validator key) swapped.
    const fn exchanged(self) -> Self {
        if self.tells_twins().is_none() {
            return self;
        }
        match self {
            Self::Whole(side) => Self::Whole(side ^ TWINS),
            Self::PreparesTo(place) => Self::PreparesTo(TWIN + OTHER_TWIN - place),
            Self::CommitsTo(place) => Self::CommitsTo(TWIN + OTHER_TWIN - place),
            Self::CommitsBut(place) => Self::CommitsBut(TWIN + OTHER_TWIN - place),
            Self::NoCommits => self,
        }
    }
}

/// Returns the number of validators on one side of a partition, counting the two nodes that share a key (the
/// twins) as one.
const fn seats(side: Side) -> u32 {
    let twins = side & TWINS == TWINS;
    side.count_ones() - twins as u32
}

/// The partition of each of the three views, in order.
type Path = [Cut; VIEWS];

/// Returns the canonical form of a sequence of partitions, up to swapping the twins (the two nodes that share
/// a validator key) or the sides of a partition.
fn normal(path: Path) -> Path {
    let path = path.map(Cut::normal);
    let exchanged = path.into_iter().find_map(Cut::tells_twins).unwrap_or(false);
    if exchanged { path.map(Cut::exchanged) } else { path }
}

/// All canonical sequences of partitions, in a fixed order.
static PATHS: LazyLock<Vec<Path>> = LazyLock::new(|| {
    let cuts: Vec<_> = Cut::all().filter(|cut| cut.normal() == *cut).collect();
    let mut paths = vec![[Cut::NONE; VIEWS]];
    for view in 0..VIEWS {
        let with = |cut: Cut, mut path: Path| {
            path[view] = cut;
            path
        };
        paths = paths.into_iter().flat_map(|path| cuts.iter().map(move |cut| with(*cut, path))).collect();
    }
    paths.retain(|path| normal(*path) == *path);
    paths
});

/// Returns the number of fault plans in the exhaustive enumeration of network partitions with one validator
/// on two nodes (Twins).
fn count() -> u64 {
    (REPLICAS * PATHS.len()) as u64
}

/// Returns the validator whose key runs on two nodes, and the network partitions, of fault plan `index`. Any
/// hundred consecutive indices sample all plans evenly.
fn decode(index: u64) -> (usize, Path) {
    let stirred = (index * STIR % count()) as usize;
    (stirred / PATHS.len(), PATHS[stirred % PATHS.len()])
}

/// The parameters of a scenario whose seeds enumerate a finite set of fault plans.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Enumeration {
    /// Number of plans. The seeds below it cover all plans, and higher seeds repeat them with different
    /// delays.
    pub plans: u64,
    /// Number of validators that the plans are made for.
    pub replicas: usize,
    /// Maximum number of heights in flight.
    pub window: u64,
}

impl Scenario {
    /// Returns the parameters of the enumeration, if this scenario's seeds enumerate its plans.
    #[must_use]
    pub fn enumeration(&self) -> Option<Enumeration> {
        let all = || Enumeration { plans: count(), replicas: REPLICAS, window: WINDOW };
        (self.name == scenario().name).then(all)
    }
}

/// Returns the scenario that enumerates the Twins fault plans: one validator's key on two nodes, under each
/// network partition in each of three views.
pub(super) const fn scenario() -> Scenario {
    Scenario { name: "twins-enumerated", about: "one key on two nodes, all partitions of three views", plan }
}

/// Returns the enumerated fault plan whose number is the seed of `random`. Validators beyond the first four
/// share the positions of those four.
fn plan(random: &mut Random, n: usize, _: usize) -> Plan {
    let (twinned, path) = decode(random.seed() % count());
    let mut plan = Plan {
        byzantine: vec![(twinned, Kind::Twins)],
        whole_twins: true,
        heal_ms: random.between(2_400, 3_200),
        transactions: Some(random.between(12, 24) as usize),
        one_disk: random.chance(50),
        ..Plan::default()
    };
    for (view, cut) in path.into_iter().enumerate() {
        part(&mut plan.gaps, random, view as u64, cut, |side| nodes(n, twinned, side));
    }
    plan
}

/// Converts one side of a partition to a bit mask of nodes, for `n` validators and the extra node that shares
/// the key of validator `twinned`.
fn nodes(n: usize, twinned: usize, side: Side) -> Nodes {
    let place = |node: usize| match (node + REPLICAS - twinned) % REPLICAS {
        _ if node == n => OTHER_TWIN,
        0 if node == twinned => TWIN,
        after => after.saturating_sub(1) as Place,
    };
    (0..=n).filter(|node| side >> place(*node) & 1 == 1).map(|node| 1 << node).sum()
}

/// Adds the message filters that implement the partition `cut` in one view.
fn part(gaps: &mut Vec<Gap>, random: &mut Random, view: u64, cut: Cut, nodes: impl Fn(Side) -> Nodes) {
    const COMMITS: Kinds = COMMIT | CHAIN;
    const WHOLE: Kinds = PROPOSAL | PREPARE | COMMITS | VIEW_CHANGE | NEW_VIEW | BODY;
    let all = nodes(Side::MAX);
    let but = |place: Place| all & !nodes(1 << place);
    // A prepared certificate that only one node has matters only above a committed block and next to a
    // competing one (R7).
    let depth_min = if matches!(cut, Cut::PreparesTo(_)) { 2 } else { 0 };
    let depth = random.below(DEPTH_MAX + 1).max(depth_min);
    let early = random.below(2);
    let above = early + random.below(2);
    let delay_ms = random.between(50, 1_500);
    let late_ms = random.chance(25).then_some(delay_ms);
    let mut gap = |kinds, from, to, above, late_ms| {
        gaps.push(Gap { view, kinds, from, to, above, late_ms });
    };
    match cut {
        Cut::NONE => {}
        Cut::Whole(side) => {
            let side = nodes(side);
            gap(WHOLE, side, all & !side, 0, late_ms);
            gap(WHOLE, all & !side, side, 0, late_ms);
        }
        Cut::PreparesTo(place) => {
            gap(PREPARE, all, but(place), above, late_ms);
            gap(COMMITS, all, all, early, None);
        }
        Cut::CommitsTo(place) => gap(COMMITS, all, but(place), above, late_ms),
        Cut::CommitsBut(place) => gap(COMMITS, all, all & !but(place), above, late_ms),
        Cut::NoCommits => gap(COMMITS, all, all, above, late_ms),
    }
    gap(PROPOSAL, all, all, depth, None);
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// The part of an enumerated fault plan that its number determines: the validator whose key runs on two
    /// nodes, and the view, message kinds, senders and receivers of each rule that drops messages.
    type Frame = (usize, Vec<(u64, Kinds, Nodes, Nodes)>);

    fn frame(seed: u64) -> Frame {
        let plan = plan(&mut Random::new(seed), REPLICAS, 1);
        (plan.byzantine[0].0, plan.gaps.iter().map(|gap| (gap.view, gap.kinds, gap.from, gap.to)).collect())
    }

    #[test]
    fn each_number_has_a_plan_of_its_own() {
        let frames: BTreeSet<_> = (0..count()).map(frame).collect();
        assert_eq!(frames.len() as u64, count());
    }

    #[test]
    fn beyond_the_last_number_they_come_again_with_other_delays() {
        let draw = |seed| plan(&mut Random::new(seed), REPLICAS, 1);
        for seed in (0..count()).step_by(997) {
            assert_eq!(frame(seed), frame(seed + count()));
            assert_ne!(draw(seed), draw(seed + count()));
        }
    }

    /// Checks the number of plans with Burnside's lemma. There are thirty partitions, sixteen of which treat
    /// the twins (two nodes with one key) alike, and sequences that differ only by swapping the twins count
    /// once.
    #[test]
    fn all_paths_are_there_but_for_names() {
        let cuts: BTreeSet<_> = Cut::all().map(Cut::normal).collect();
        let same = cuts.iter().filter(|cut| cut.exchanged() == **cut).count();
        assert_eq!((cuts.len(), same), (30, 16));
        assert_eq!(PATHS.len(), (cuts.len().pow(3) + same.pow(3)) / 2);
        let paths: BTreeSet<_> = PATHS.iter().copied().collect();
        for first in Cut::all() {
            for second in Cut::all() {
                for third in Cut::all() {
                    let path = [first, second, third];
                    assert!(paths.contains(&normal(path)), "{path:?}");
                    assert_eq!(normal(path.map(Cut::normal).map(Cut::exchanged)), normal(path), "{path:?}");
                }
            }
        }
    }

    #[test]
    fn only_partitions_without_a_quorum_stand_for_others() {
        let whole = (0..1 << PLACES).map(Cut::Whole);
        let stands: BTreeSet<_> = whole.clone().map(Cut::normal).collect();
        // Swapping sides leaves sixteen partitions. In three of them, two validators face two.
        assert_eq!((whole.count(), stands.len()), (32, 14));
        for side in [0b11010, 0b11001, 0b11100, 0b00101, 0b00110, 0b00011] {
            assert_eq!(Cut::Whole(side).normal(), Cut::Whole(0b11010));
        }
    }

    #[test]
    fn places_follow_the_doubled_validator() {
        assert_eq!(nodes(4, 2, FIRST), 1 << 3);
        assert_eq!(nodes(4, 2, 0b110), 0b11);
        assert_eq!((nodes(4, 2, 1 << TWIN), nodes(4, 2, 1 << OTHER_TWIN)), (1 << 2, 1 << 4));
        assert_eq!(nodes(4, 0, Side::MAX), 0b11111);
        assert_eq!((nodes(7, 1, FIRST), nodes(7, 1, 1 << OTHER_TWIN)), (1 << 2 | 1 << 5 | 1 << 6, 1 << 7));
    }
}
