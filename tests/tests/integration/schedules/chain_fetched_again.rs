//! Schedule: a validator loses its chain and fetches it again (R8, R14).
//!
//! In view 0, validators A, D and Z commit more blocks than a compacted vote log remembers, and B receives
//! none. D loses its chain but keeps its vote log. The Byzantine Z, still the primary, then offers B and D a
//! different first block.

use quorate_consensus::InjectedBug;
use quorate_tests::schedule::{Kind, Setup, Stage, all, of};

const Z: usize = 0;
const A: usize = 1;
const B: usize = 2;
const D: usize = 3;

/// Number of blocks to commit. It exceeds the number of votes that the log keeps below the last Commit.
const BLOCKS: u64 = 131;

fn schedule(mistakes: &[InjectedBug]) -> Stage {
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).mistakes(mistakes));
    let mut last = None;
    for height in 1..=BLOCKS {
        let block = stage.make_block(Z, last.as_ref(), 0, Vec::new());
        stage.forge_round(Z, 0, &block, &[A, D]);
        let commit = stage.forge_commit(Z, 0, &block);
        stage.tell(&[A, D], Z, &commit);
        stage.run(&of(&[Kind::Commit]).among(&[A, D]));
        assert_eq!([A, B, D].map(|seat| stage.tip(seat)), [height, 0, height]);
        last = Some(block);
    }
    stage.shorten_votes(D);
    stage.lose_power(&[D]);
    stage.lose_ledger(D);
    stage.lose(&all());
    stage.restart(D);
    stage.recall(D, &[B]);
    let newest = stage.forge_newest(Z, D);
    stage.tell(&[D], Z, &newest);
    let other = stage.make_block(Z, None, 7, Vec::new());
    stage.forge_round(Z, 0, &other, &[B, D]);
    stage
}

#[test]
fn r08_what_a_short_record_has_forgotten_is_not_voted_on_again() {
    let mut stage = schedule(&[]);
    assert_eq!(stage.violations(), []);
    assert_eq!(stage.heal(20), Ok(()));
    assert_eq!(stage.violations(), []);
    assert_eq!(stage.deviation(), None);
}

#[test]
fn r08_forks_if_what_is_forgotten_counts_as_unvoted() {
    let stage = schedule(&[InjectedBug::VotesWhereForgotten]);
    assert_eq!(stage.forks(), [1]);
    let deviation = stage.deviation();
    assert!(deviation.is_some_and(|text| text.contains("R8:")), "{deviation:?}");
}
