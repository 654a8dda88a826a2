//! Schedule 6: a single validator asks for a view change (R26).
//!
//! Validator D receives nothing for a while and its timer expires. The Byzantine Z is silent. The network
//! then heals, and A proposes. If an expired timer alone stopped a replica from voting, A and B would be only
//! two of the three that a quorum needs. Nothing would commit until they too had timed out and left a good
//! primary.

use quorate_consensus::InjectedBug;
use quorate_tests::schedule::{Setup, Stage, all};

const A: usize = 0;
const Z: usize = 2;
const D: usize = 3;

fn schedule(mistakes: &[InjectedBug]) -> Stage {
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).mistakes(mistakes));
    stage.pass_for(&[D], 3_000);
    stage.submit(&[A]);
    stage.run(&all());
    stage
}

#[test]
fn r26_an_expired_timer_asks_and_keeps_voting() {
    let mut stage = schedule(&[]);
    assert!(stage.all_at(1), "at once");
    assert_eq!(stage.heal(1), Ok(()));
    assert_eq!(stage.view(A), 0, "the primary stays");
    assert_eq!(stage.violations(), []);
}

#[test]
fn r26_stands_if_one_expired_timer_silences() {
    let mut stage = schedule(&[InjectedBug::SilentAsker]);
    assert_eq!(stage.target(D), Some(1));
    assert!(!stage.is_certified(1));
    assert!(!stage.flow_until(900, &all(), |s| s.is_certified(1)), "not before the others' time-out");
}
