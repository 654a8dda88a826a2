//! Tests of blocks that change the chain parameters or the protocol version (R6, R51).

use super::fixture::*;
use super::primary::{full, in_flight};
use crate::replica::{Effect, Input, Replica};
use crate::{Outgoing, SealedBlock, Unsigned};
use quorate_types::TimestampMs;
use quorate_types::parameters::Parameters;

const HOUR_MS: u64 = 3_600_000;
const LONGEST_MS: u64 = 8 * TIMEOUT_MS;

/// Returns a block at height 1 from validator 0, with the given protocol version and timestamp.
fn of_version(version: u16, timestamp_ms: u64) -> SealedBlock {
    changed(&first(0, timestamp_ms), |header| header.version = version)
}

#[test]
fn r06_from_version_2_on_a_block_is_no_older_than_clocks_may_differ() {
    let now = 9 * HOUR_MS;
    let oldest = now - 2 * HOUR_MS - LONGEST_MS;
    for (version, time, is_looked_at) in
        [(2, oldest, true), (2, oldest - 1, false), (1, oldest - 1, true), (1, 1, true)]
    {
        let mut rig = Rig::new(1, 1);
        rig.now.clock = TimestampMs(now);
        let block = of_version(version, time);
        let effects = rig.say(0, proposal(0, &block));
        assert_eq!(effects == [Effect::Validate(block)], is_looked_at, "version {version}, {time}");
    }
}

#[test]
fn r51_a_decision_holds_for_the_next_block_and_at_its_commit_for_the_core() {
    let (mut rig, [_, block]) = in_flight();
    let parameters = Parameters { timeout_base_ms: 3_000, window: 2, ..Parameters::default() };
    let told = Input::Parameters { block: block.hash(), parameters: Box::new(parameters), rules: 2 };
    assert_eq!(rig.step(told), []);
    let known = |replica: &Replica| (replica.timeout_ms(), replica.settings.window, replica.settings.rules);
    assert_eq!(known(&rig.replica), (TIMEOUT_MS, 4, 1), "nobody has committed it");
    rig.step(full());
    let effects = rig.step(Input::Batch { parent: block.hash(), transactions: vec![transaction()] });
    let [Effect::Broadcast(Outgoing::Own(Unsigned::Proposal(_, _, child)))] = &effects[..] else {
        panic!("{effects:?}")
    };
    assert_eq!((block.header().version, child.header().version), (1, 2));
    rig.commit(&block, &c(0, &block));
    assert_eq!(known(&rig.replica), (3_000, 2, 2));
    assert!(rig.replica.decisions.is_empty());
}

#[test]
fn r51_a_decision_in_a_block_that_is_dropped_goes_with_it() {
    let mut rig = Rig::new(1, 1);
    let block = first(0, 1);
    let other = first(0, 2);
    rig.accept(&block);
    let parameters = Box::new(Parameters { window: 2, ..Parameters::default() });
    rig.step(Input::Parameters { block: block.hash(), parameters: parameters.clone(), rules: 2 });
    rig.step(Input::Parameters { block: other.hash(), parameters, rules: 2 });
    assert_eq!(rig.replica.decisions.len(), 1, "nothing is kept for blocks that are not there");
    rig.commit(&other, &c(0, &other));
    assert_eq!((rig.replica.tip().block, rig.replica.settings.rules), (other.hash(), 1));
    assert!(rig.replica.decisions.is_empty());
}
