//! Schedule 2: two NewViews and a restart (R12).
//!
//! Only validator B prepares block b2 in view 0. The Byzantine Z, the primary of view 1, signs two NewViews:
//! one from {A, Z, D}, which omits b2, and one from {Z, B, D}. Under the first, A, D and Z certify a
//! different b2. D restarts. If it has forgotten which NewView it used, it enters the view by the second, and
//! B then certifies the original b2 with D and Z.

use quorate_consensus::{Effect, Evidence, InjectedBug};
use quorate_tests::schedule::{Kind, Setup, Slip, Stage, all, of};

const A: usize = 0;
const Z: usize = 1;
const B: usize = 2;
const D: usize = 3;

fn schedule(slips: &[Slip], mistakes: &[InjectedBug]) -> Stage {
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).slips(slips).mistakes(mistakes));
    stage.submit(&[A]);
    stage.run(&all());
    // b2: P at B alone.
    stage.submit(&[A]);
    stage.run(&of(&[Kind::Proposal]).to(&[B]));
    let b2 = stage.proposed(0, 2);
    let prepare = stage.forge_prepare(Z, 0, &b2);
    stage.tell(&[B], Z, &prepare);
    stage.run(&of(&[Kind::Prepare]).from(&[A]).to(&[B]));
    stage.lose(&all());
    let change = of(&[Kind::Ask, Kind::ViewChange]);
    assert!(stage.flow_until(5_000, &change, |s| [A, B, D].iter().all(|seat| s.target(*seat) == Some(1))));
    assert_eq!(stage.view_change_of(B, 1).claims.payload.prepared.map(|p| p.block), Some(b2.hash()));
    // Two NewViews.
    let nothing = stage.forge_view_change(Z, 1, None, None);
    let [a, b, d] = [A, B, D].map(|seat| stage.view_change_of(seat, 1));
    let first = stage.forge_new_view(Z, 1, &[a, nothing.clone(), d.clone()]);
    let second = stage.forge_new_view(Z, 1, &[nothing, b, d]);
    stage.tell(&[A, D], Z, &first);
    stage.tell(&[B], Z, &second);
    // Under the first, another b2.
    let b1 = stage.proposed(0, 1);
    let other = stage.make_block(Z, Some(&b1), 7, Vec::new());
    stage.forge_round(Z, 1, &other, &[A, D]);
    assert!(stage.certificate(1, &other).is_some());
    // D restarts; A, who knows what it signed, is not heard (R47 is best effort).
    stage.lose_power(&[D]);
    stage.lose(&all());
    stage.restart(D);
    stage.recall(D, &[B]);
    let newest = stage.forge_newest(Z, D);
    stage.tell(&[D], Z, &newest);
    // It is shown the second.
    stage.tell(&[D], Z, &second);
    let prepare = stage.forge_prepare(Z, 1, &b2);
    stage.tell(&[B, D], Z, &prepare);
    stage.forge_commit(Z, 1, &b2);
    stage.run(&of(&[Kind::Prepare, Kind::Body]).among(&[B, D]));
    stage
}

#[test]
fn r12_a_restarted_replica_knows_by_which_new_view_it_entered() {
    let mut stage = schedule(&[], &[]);
    assert_eq!(stage.violations(), []);
    let evidence =
        |e: &Effect| matches!(e, Effect::Evidence(Evidence::NewViews(primary, ..)) if primary.0 == 1);
    assert!(stage.alarms(D).iter().any(evidence), "Z is found out");
    assert_eq!(stage.heal(20), Ok(()));
    assert_eq!(stage.violations(), []);
}

#[test]
fn r12_forks_if_the_entered_view_is_forgotten() {
    let guarded = schedule(&[Slip::ForgetsEntered], &[]);
    assert!(guarded.forks().is_empty(), "R47: its own P shows it a vote that its record does not know of");
    let stage = schedule(&[Slip::ForgetsEntered], &[InjectedBug::VotesUnasked]);
    assert_eq!(stage.forks(), [2]);
}
