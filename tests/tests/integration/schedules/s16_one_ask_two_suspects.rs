//! Schedule 16: one view change request (`Ask`) and two suspicions of the primary (`Suspect`) must together
//! end a view (R39).
//!
//! The Byzantine Z, the primary of view 0, sends a valid proposal only to D. It sends A and B an unacceptable
//! one, so D's relay of the valid one comes too late. After that, Z sends only its Status. D is waiting for a
//! block and asks for a view change, which is one of the two Asks needed. A and B are waiting for
//! transactions and suspect the primary, which is two of the three Suspects needed. Counted together, they
//! are three.

use quorate_consensus::InjectedBug;
use quorate_tests::schedule::{Setup, Stage};
use quorate_types::ResultHash;

const Z: usize = 0;
const A: usize = 1;
const B: usize = 2;
const D: usize = 3;

fn schedule(mistakes: &[InjectedBug]) -> Stage {
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).mistakes(mistakes));
    stage.submit(&[A, B, D]);
    let good = stage.make_block(Z, None, 0, Vec::new());
    let mut header = good.header().clone();
    header.parent_result = ResultHash([9; 32]);
    let bad = stage.make_from(header, Vec::new());
    let [good, bad] = [good, bad].map(|block| stage.forge_proposal(Z, 0, &block));
    stage.tell(&[D], Z, &good);
    stage.tell(&[A, B], Z, &bad);
    let status = stage.forge_status(Z, 0, A);
    stage.keeps_saying(Z, &[A, B, D], status);
    stage
}

#[test]
fn r39_asks_and_suspects_count_together() {
    let mut stage = schedule(&[]);
    assert_eq!(stage.progress(20), Ok(()));
    assert_eq!(stage.violations(), []);
}

#[test]
fn r39_stalls_if_each_is_counted_apart() {
    let mut stage = schedule(&[InjectedBug::SuspectsLiterally]);
    assert!(stage.progress(60).is_err());
    assert_eq!([A, B, D].map(|seat| (stage.view(seat), stage.target(seat))), [(0, None); 3]);
}
