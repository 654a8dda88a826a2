//! Schedule 12: a rotated key is still needed to end its epoch (R46).
//!
//! Block b1 ends epoch 0 and rotates validator D's key. Only D gets the commit certificate and enters
//! epoch 1. The Byzantine Z is silent. D then loses its chain, but keeps its keys and their vote logs on
//! another disk. If D had erased the old key as soon as the new epoch started, only A and B could vote in
//! epoch 0, which could then never end.

use quorate_consensus::{Effect, OldEpoch};
use quorate_tests::schedule::{EpochEnd, Kind, Setup, Slip, Stage, all, of};
use quorate_types::validator::fixture::{consensus_key, validator_set};
use quorate_types::{Epoch, Height, ValidatorSet};

const A: usize = 0;
const B: usize = 1;
const Z: usize = 2;
const D: usize = 3;

/// Returns the validator set of epoch 1, in which validator D has a new key.
fn next() -> ValidatorSet {
    let mut seats = validator_set(4).validators().to_vec();
    seats[D].consensus = consensus_key(7).public();
    ValidatorSet::new(seats).expect("distinct keys")
}

/// Returns a network in which only validator D has entered epoch 1.
fn entered(slips: &[Slip]) -> Stage {
    let end = EpochEnd { height: Height(1), next: next() };
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).epoch_ends(end).slips(slips));
    stage.submit(&[A]);
    stage.run(&of(&[Kind::Proposal, Kind::Prepare]));
    stage.run(&of(&[Kind::Commit]).to(&[D]));
    stage.lose(&all());
    assert_eq!([A, B, D].map(|seat| stage.epoch(seat)), [Epoch(0), Epoch(0), Epoch(1)]);
    stage
}

fn schedule(slips: &[Slip]) -> Stage {
    let mut stage = entered(slips);
    stage.lose_power(&[D]);
    stage.lose_ledger(D);
    stage.restart(D);
    stage.recall(D, &[A, B]);
    stage
}

fn releases(stage: &Stage, seat: usize) -> Vec<OldEpoch> {
    let released = |alarm: &Effect| match alarm {
        Effect::ReleaseOldEpoch(what) => Some(*what),
        _ => None,
    };
    stage.alarms(seat).iter().filter_map(released).collect()
}

#[test]
fn r46_the_old_key_waits_for_a_certificate_of_the_next_epoch() {
    let mut stage = entered(&[]);
    stage.flow(500, &of(&[Kind::Status]).from(&[D]));
    assert_eq!(releases(&stage, D), [], "nobody else is there");
    assert_eq!(stage.heal(20), Ok(()));
    assert_eq!([A, B, D].map(|seat| stage.epoch(seat)), [Epoch(1); 3], "D has shown them the C");
    assert_eq!(releases(&stage, D), [OldEpoch::Key]);
    assert_eq!(stage.violations(), []);
}

#[test]
fn r46_with_the_old_key_the_epoch_can_be_ended_again() {
    let mut stage = schedule(&[]);
    assert_eq!(stage.heal(20), Ok(()));
    assert_eq!(stage.heal(20), Ok(()), "and on in the next");
    assert_eq!([A, B, D].map(|seat| stage.epoch(seat)), [Epoch(1); 3]);
    assert_eq!(stage.violations(), []);
}

#[test]
fn r46_stalls_if_the_old_key_goes_too_early() {
    assert!(schedule(&[Slip::ErasesOldKeyEarly]).heal(60).is_err());
}
