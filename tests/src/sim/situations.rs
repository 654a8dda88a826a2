//! Fault plans for particular situations that random plans reach too rarely. Each gets a share of the seeds,
//! which choose its remaining details.

use super::fault::all_nodes;
use super::gap::{CHAIN, COMMIT, PREPARE, PROPOSAL, Trap, VIEW_CHANGE};
use super::plan::Plan;
use super::random::Random;

/// One out of this many seeds gets a fault plan that aims at one particular rare situation.
const SHARE: u64 = 12;
/// Maximum number of heights that a view reaches before it fails.
const DEPTH_MAX: u64 = 3;

/// Returns a fault plan for one particular rare situation and `n` validators, if this seed is among those
/// that get one.
pub(super) fn draw(random: &Random, n: usize) -> Option<Plan> {
    // Use a separate generator, so that the plans of the other seeds are unaffected.
    let mut aside = Random::new(random.clone().next());
    if aside.below(SHARE) > 0 {
        return None;
    }
    let heal_ms = aside.between(2_500, 3_500);
    let transactions = Some(aside.between(24, 40) as usize);
    let mut plan = Plan { heal_ms, transactions, one_disk: aside.chance(50), ..Plan::default() };
    match aside.below(2) {
        0 => hole(&mut plan, &mut aside, n),
        _ => late_commits(&mut plan, &mut aside, n),
    }
    Some(plan)
}

/// Plans for one block to reach nobody while later blocks of the same window reach everybody. The primary
/// then stops permanently, so the block is lost.
fn hole(plan: &mut Plan, random: &mut Random, n: usize) {
    let view = random.below(2);
    let depth = random.between(1, DEPTH_MAX);
    if view > 0 {
        let before = random.below(DEPTH_MAX);
        plan.gap(0, PROPOSAL, all_nodes(n), before);
    }
    // The first matching gap applies, and this one lets the blocks above the missing one pass.
    plan.gap(view, PROPOSAL, all_nodes(n), depth + 1).late_ms = Some(random.between(1, 50));
    plan.gap(view, PROPOSAL, all_nodes(n), depth);
    let node = view as usize % n;
    let sent = random.chance(50);
    plan.traps.push(Trap { node, view: view + 1, kind: VIEW_CHANGE, sent, all: false, down_ms: None });
}

/// Plans for the Commits of a failed view to arrive late, and only at some replicas, which have prepared the
/// same blocks again in the next view. A single replica receives only the lowest commit of that next view,
/// and the following view change omits a replica that is further ahead.
fn late_commits(plan: &mut Plan, random: &mut Random, n: usize) {
    let all = all_nodes(n);
    let view = random.below(2);
    if view > 0 {
        let before = random.below(DEPTH_MAX);
        plan.gap(0, PROPOSAL, all, before);
    }
    let [behind, left_out] = random.two_of(n);
    let depth = random.between(1, DEPTH_MAX);
    let late = all & !(1 << behind) & !(1 << left_out);
    plan.gap(view, COMMIT, late, depth).late_ms = Some(random.between(500, 1_000));
    plan.gap(view, COMMIT, all, depth);
    plan.gap(view, CHAIN, all, 0);
    plan.gap(view + 1, PROPOSAL, all, 0);
    plan.gap(view + 1, PREPARE, 1 << behind, 0);
    plan.gap(view + 1, COMMIT, 1 << behind, random.between(1, 2));
    plan.gap(view + 1, COMMIT, all & !(1 << behind), 0);
    plan.gap(view + 1, CHAIN, all, 0);
    plan.gap(view + 2, VIEW_CHANGE, all, 0).from = 1 << left_out;
}
