//! Fault plans that reproduce known bugs of other PBFT-style implementations. Each drives the network to the
//! point at which those implementations stalled or forked.

use super::fault::Fault;
use super::plan::Plan;
use super::random::Random;
use super::settings::TIMEOUT_BASE_MS;

const SECOND_MS: u64 = 1_000;
const HOUR_MS: u64 = 3_600 * SECOND_MS;

/// Plans for the new primary and the backups to see different sets of ViewChanges. A replica that computed
/// the new view from its own set, instead of the NewView's, would get a different anchor, the block on which
/// the view starts (R25).
pub(super) fn different_sets(random: &mut Random, n: usize, _: usize) -> Plan {
    let mut faults = Vec::new();
    for round in 0..5 {
        let at = 1_000 + round * 1_200;
        faults.push((at, Fault::CrashPrimary { down_ms: random.between(300, 1_200) }));
        let nodes = random.two_of(n);
        faults.push((at + 10, Fault::SlowLink { nodes, delay_ms: 1_500, for_ms: 1_100 }));
        faults.push((at + 20, Fault::Lossy { percent: 30, for_ms: 900 }));
    }
    Plan { faults, heal_ms: 8_000, ..Plan::default() }
}

/// Plans for the primary to commit ahead of its slow backups, propose beyond their window of heights in
/// flight, and then crash.
pub(super) fn window_moves_first(random: &mut Random, n: usize, _: usize) -> Plan {
    let slow = |node, random: &mut Random| {
        let execute_ms = random.between(150, 400);
        (1_000, Fault::SlowExecutor { node, execute_ms, for_ms: 4_000 })
    };
    let mut faults: Vec<_> = (1..n).map(|node| slow(node, random)).collect();
    faults.push((2_500 + random.below(1_000), Fault::CrashPrimary { down_ms: 1_000 }));
    Plan { faults, heal_ms: 7_000, ..Plan::default() }
}

/// Plans for a delayed ViewChange to arrive after the heights that it refers to were committed and pruned
/// from memory.
pub(super) fn view_change_after_forgetting(random: &mut Random, n: usize, _: usize) -> Plan {
    let late = random.below(n as u64) as usize;
    let links = (0..n).filter(|other| *other != late);
    let slow = |other| (1_000, Fault::SlowLink { nodes: [late, other], delay_ms: 3_500, for_ms: 2_500 });
    let mut faults: Vec<_> = links.map(slow).collect();
    faults.push((1_200, Fault::CrashPrimary { down_ms: 400 }));
    faults.push((2_600, Fault::CrashPrimary { down_ms: 400 }));
    Plan { faults, heal_ms: 8_000, ..Plan::default() }
}

/// Time in milliseconds at which the plan `caught-up-and-needed` stops f validators, so that the replica that
/// has just caught up is needed for a quorum.
pub const NEEDED_AT_MS: u64 = 6_500;

/// Plans for a replica to miss a view change and catch up on blocks. Then f others stop, so it must vote in a
/// view whose start it never saw.
pub(super) fn caught_up_and_needed(_: &mut Random, n: usize, f: usize) -> Plan {
    let away = n - 1;
    let mut faults = vec![
        (1_000, Fault::Isolate { node: away, hears: false, heard: false, for_ms: 4_500 }),
        (1_500, Fault::CrashPrimary { down_ms: 600 }),
    ];
    faults.extend((1..=f).map(|node| (NEEDED_AT_MS, Fault::Crash { node, down_ms: 60_000 })));
    Plan { faults, heal_ms: NEEDED_AT_MS + 4 * TIMEOUT_BASE_MS, ..Plan::default() }
}

/// Plans for messages of earlier views to arrive repeatedly and late. A replica that took the primary from
/// its latest message would follow the wrong validator.
pub(super) fn late_echoes(random: &mut Random, n: usize, _: usize) -> Plan {
    let mut faults = vec![(500, Fault::Lossy { percent: 30, for_ms: 6_000 })];
    for round in 0..5 {
        faults.push((1_000 + round * 1_000, Fault::CrashPrimary { down_ms: random.between(50, 700) }));
        let nodes = random.two_of(n);
        faults.push((900 + round * 1_000, Fault::SlowLink { nodes, delay_ms: 2_500, for_ms: 1_000 }));
    }
    faults.sort_by_key(|(at, _)| *at);
    Plan { faults, heal_ms: 8_000, ..Plan::default() }
}

/// Plans a partition into two halves for an hour, during which nothing commits and the timeouts keep
/// doubling.
pub(super) fn split_for_an_hour(_: &mut Random, n: usize, _: usize) -> Plan {
    let side = (1 << (n / 2)) - 1;
    let faults = vec![(2_000, Fault::Partition { side, one_way: false, for_ms: HOUR_MS })];
    Plan { faults, heal_ms: 2_000 + HOUR_MS, ..Plan::default() }
}

/// Plans for the monotonic clocks of f+1 validators to pause while primaries crash, as when a virtual machine
/// is migrated or a clock is set back.
pub(super) fn stalled_clocks(random: &mut Random, n: usize, f: usize) -> Plan {
    let first = random.below(n as u64) as usize;
    let mut faults = Vec::new();
    for node in (first..=first + f).map(|node| node % n) {
        let for_ms = random.between(2_000, 5_000);
        faults.push((1_000 + random.below(500), Fault::StalledClock { node, for_ms }));
    }
    for round in 0..3 {
        faults.push((1_500 + 1_200 * round, Fault::CrashPrimary { down_ms: random.between(300, 900) }));
    }
    faults.sort_by_key(|(at, _)| *at);
    Plan { faults, heal_ms: 7_000, ..Plan::default() }
}

/// Plans repeated crashes at vote log writes. A replica that replays its log must not sign anything new.
pub(super) fn replays(random: &mut Random, n: usize, _: usize) -> Plan {
    let one = |i: u64, random: &mut Random| {
        let node = random.below(n as u64) as usize;
        let synced = random.chance(50);
        (150 * i, Fault::CrashAtPersist { node, synced, down_ms: random.between(5, 120) })
    };
    Plan { faults: (1..48).map(|i| one(i, random)).collect(), heal_ms: 8_000, ..Plan::default() }
}
