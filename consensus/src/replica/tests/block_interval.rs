//! Tests of the minimum block interval (R76).

use super::fixture::*;
use super::primary::full;
use crate::message::Suspect;
use crate::time::Time;
use crate::{Effect, Hint, Input, Outgoing, Pending, SealedBlock, Unsigned};
use quorate_types::{Height, View};

/// An interval that is longer than the view timeout. It ends, with a further timeout, before the first retransmission.
const INTERVAL_MS: u64 = 3 * TIMEOUT_MS;

fn suspect() -> Effect {
    sent(Unsigned::Suspect(Suspect { epoch: EPOCH, view: View::ZERO, transaction: WAITING }))
}

fn second_batch(first: &SealedBlock) -> Effect {
    Effect::RequestBatch { parent: first.hash(), height: Height(2) }
}

/// Performs the effects, and returns the block that the replica proposes meanwhile.
fn proposed(rig: &mut Rig, effects: Vec<Effect>) -> Option<SealedBlock> {
    rig.settle(effects).into_iter().find_map(|effect| match effect {
        Effect::Broadcast(Outgoing::Own(Unsigned::Proposal(_, _, block))) => Some(block),
        _ => None,
    })
}

/// Returns the primary of view 0, which has proposed and committed its first block at time 0.
fn primary() -> (Rig, SealedBlock) {
    let mut rig = Rig::new(0, 4);
    let parent = CHAIN.genesis_block();
    rig.hint(Hint::BlockIntervalMs(INTERVAL_MS));
    let effects = rig.step(pending());
    let first_batch = Effect::RequestBatch { parent, height: Height(1) };
    assert!(rig.settle(effects).contains(&first_batch), "the first block does not wait");
    let effects = rig.step(Input::Batch { parent, transactions: vec![transaction()] });
    let block = proposed(&mut rig, effects).unwrap();
    rig.commit(&block, &c(0, &block));
    assert_eq!(rig.step(Input::Pending(Pending::Nothing)), []);
    (rig, block)
}

/// Returns a backup that has committed a block at time 0, and has had a pending transaction for half a timeout since.
fn backup(interval_ms: u64) -> (Rig, SealedBlock) {
    let mut rig = Rig::new(1, 1);
    let block = first(0, 1);
    rig.commit(&block, &c(0, &block));
    rig.hint(Hint::BlockIntervalMs(interval_ms));
    assert_eq!(rig.step(pending()), []);
    assert_eq!(rig.wait(TIMEOUT_MS / 2), [sent(status(0, Some(&block), 1)), relayed(Some(WAITING))]);
    (rig, block)
}

/// Moves the time forward to `ms`, and delivers a tick.
fn at(rig: &mut Rig, ms: u64) -> Vec<Effect> {
    rig.wait(ms - rig.now.time.0)
}

#[test]
fn r76_a_block_that_is_not_full_waits_for_the_interval() {
    let (mut rig, block) = primary();
    at(&mut rig, INTERVAL_MS - 100);
    assert_eq!(rig.step(pending()), []);
    assert_eq!(rig.replica.deadline(), Some(Time(INTERVAL_MS)));
    assert_eq!(at(&mut rig, INTERVAL_MS - 1), []);
    assert_eq!(at(&mut rig, INTERVAL_MS), [second_batch(&block)]);
}

#[test]
fn r76_a_full_block_or_a_lowered_interval_ends_the_wait() {
    let (mut rig, block) = primary();
    assert_eq!(rig.step(pending()), []);
    assert_eq!(rig.step(full()), [second_batch(&block)]);
    let (mut rig, block) = primary();
    assert_eq!(rig.step(pending()), []);
    rig.hint(Hint::BlockIntervalMs(0));
    assert_eq!(rig.step(Input::Tick), [second_batch(&block)]);
}

#[test]
fn r76_an_empty_block_waits_too_and_gives_way_to_transactions() {
    let idle = || {
        let (mut rig, block) = primary();
        rig.replica.settings.max_idle_ms = 100;
        assert_eq!(at(&mut rig, INTERVAL_MS - 1), []);
        (rig, block)
    };
    let (mut rig, _) = idle();
    let effects = at(&mut rig, INTERVAL_MS);
    assert!(proposed(&mut rig, effects).unwrap().block().transactions.is_empty());
    let (mut rig, block) = idle();
    assert_eq!(rig.step(pending()), []);
    assert_eq!(at(&mut rig, INTERVAL_MS), [second_batch(&block)]);
}

#[test]
fn r76_a_backup_suspects_the_primary_one_timeout_after_the_interval() {
    let (mut rig, _) = backup(INTERVAL_MS);
    assert_eq!(at(&mut rig, INTERVAL_MS + TIMEOUT_MS - 1), []);
    assert_eq!(at(&mut rig, INTERVAL_MS + TIMEOUT_MS), [suspect()]);
}

#[test]
fn r76_a_change_of_the_interval_reaches_a_running_timer_and_leaves_it_a_whole_timeout() {
    let (mut raised, _) = backup(0);
    raised.hint(Hint::BlockIntervalMs(INTERVAL_MS));
    let (mut lowered, _) = backup(INTERVAL_MS);
    lowered.hint(Hint::BlockIntervalMs(0));
    for rig in [&mut raised, &mut lowered] {
        assert_eq!(rig.step(Input::Tick), []);
        assert_eq!(rig.replica.deadline(), Some(Time(INTERVAL_MS + TIMEOUT_MS)));
    }
}

#[test]
fn r76_a_proposal_gets_only_the_usual_timeout_and_extends_no_deadline() {
    let deadline = INTERVAL_MS + TIMEOUT_MS;
    for (proposed_at, asks_at) in [(TIMEOUT_MS, 2 * TIMEOUT_MS), (deadline - 100, deadline)] {
        let (mut rig, block) = backup(INTERVAL_MS);
        at(&mut rig, proposed_at);
        rig.accept(&child(&block, 0, 2));
        assert!(!at(&mut rig, asks_at - 1).contains(&sent(ask(1, 1, 0))));
        assert_eq!(at(&mut rig, asks_at), [sent(ask(1, 1, 0))]);
    }
}

#[test]
fn r76_a_new_view_gets_no_interval_for_its_first_block_and_a_restart_a_whole_one() {
    let mut rig = Rig::new(3, 1);
    let block = first(0, 1);
    rig.commit(&block, &c(0, &block));
    rig.wait(TIMEOUT_MS);
    let (mut rig, _) = rig.restart();
    rig.hint(Hint::BlockIntervalMs(INTERVAL_MS));
    rig.step(pending());
    assert_eq!(rig.replica.view.timer.progress, Some(rig.now.time + INTERVAL_MS + TIMEOUT_MS));
    rig.enter(&new_view_of(1, Some(&c(0, &block)), None));
    assert_eq!(rig.replica.view.timer.progress, Some(rig.now.time + TIMEOUT_MS));
}
