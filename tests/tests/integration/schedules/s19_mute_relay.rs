//! Schedule 19: a validator that has stopped voting must still relay transactions (R33).
//!
//! Validator D leaves for view 1 after one view change request (`Ask`) from the Byzantine Z, which then falls
//! silent. D's timer is off, because no other validator asks. A client's transaction reaches only D. A and B
//! have no work and no running timer, so if D relayed nothing while it does not vote, the transaction would
//! never commit.

use quorate_consensus::InjectedBug;
use quorate_tests::schedule::{Setup, Stage, all};

const D: usize = 3;
const Z: usize = 2;

fn schedule(mistakes: &[InjectedBug]) -> Stage {
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).mistakes(mistakes));
    let ask = stage.forge_ask(Z, 1, 0);
    stage.tell(&[D], Z, &ask);
    stage.pass_for(&[D], 3_000);
    assert_eq!(stage.target(D), Some(1));
    stage.lose(&all());
    stage.submit(&[D]);
    stage
}

#[test]
fn r33_a_mute_replica_relays_what_waits() {
    let mut stage = schedule(&[]);
    assert_eq!(stage.progress(20), Ok(()));
    assert_eq!(stage.violations(), []);
}

#[test]
fn r33_stalls_if_it_relays_nothing() {
    assert!(schedule(&[InjectedBug::MuteRelaysNothing]).progress(60).is_err());
}
