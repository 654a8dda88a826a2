//! Outages in which every failed view leaves a prepared but uncommitted block behind (R43).

use super::fixture::*;
use crate::replica::blocks::{ABANDONED_MAX, BLOCKS_MAX};
use crate::replica::{Effect, Input};
use crate::{Message, Outgoing, SealedBlock, Unsigned, Verified};
use std::sync::Arc;

/// Enters a view without verifying its NewView, which would take most of the time of these tests.
fn enter(rig: &mut Rig, view: u64, template: &crate::message::NewView) {
    let mut new_view = template.clone();
    new_view.contents.view.0 = view;
    let effects = rig.step(Input::Message(Verified::vouched(Message::NewView(Arc::new(new_view)))));
    rig.settle(effects);
}

/// Lets validator 1 prepare a block in each of `count` views that validator 0 leads. Returns the blocks.
fn fail_views(rig: &mut Rig, count: usize) -> Vec<SealedBlock> {
    let template = new_view_of(4, None, None);
    let fail = |round: u64| {
        enter(rig, 4 * round, &template);
        let block = first(0, round);
        rig.accept(&block);
        block
    };
    (1..=count as u64).map(fail).collect()
}

#[test]
fn r43_blocks_are_accepted_after_any_number_of_failed_views_and_after_a_restart() {
    let mut rig = Rig::new(1, 1);
    fail_views(&mut rig, BLOCKS_MAX + 8);
    let (mut rig, _) = rig.restart();
    let view = 8 * BLOCKS_MAX as u64;
    let block = first(0, 5_000);
    rig.enter(&new_view_of(view, None, None));
    rig.accept(&block);
    rig.commit(&block, &c(view, &block));
}

#[test]
fn r43_an_evicted_body_is_fetched_when_it_becomes_the_anchor() {
    let mut rig = Rig::new(1, 1);
    let blocks = fail_views(&mut rig, ABANDONED_MAX + 1);
    rig.enter(&new_view_of(2_000, None, None));
    let kept = rig.enter(&new_view_of(2_004, None, Some(&p(8, &blocks[1]))));
    assert!(kept.contains(&sent(Unsigned::Prepare(prepare_vote(2_004, &blocks[1])))), "{kept:?}");
    let evicted = rig.enter(&new_view_of(2_008, None, Some(&p(4, &blocks[0]))));
    assert!(evicted.contains(&Effect::FetchBlock(blocks[0].hash())), "{evicted:?}");
    let effects = rig.step(Input::Block(blocks[0].clone()));
    assert!(rig.settle(effects).contains(&sent(Unsigned::Prepare(prepare_vote(2_008, &blocks[0])))));
}

#[test]
fn r43_in_a_long_outage_a_view_begins_with_an_empty_block() {
    for (failed, probes) in [(ABANDONED_MAX - 1, false), (ABANDONED_MAX, true)] {
        let mut rig = Rig::new(1, 1);
        fail_views(&mut rig, failed);
        rig.step(pending());
        let effects = rig.enter(&new_view_of(2_001, None, None));
        let proposes =
            |effect: &Effect| matches!(effect, Effect::Broadcast(Outgoing::Own(Unsigned::Proposal(..))));
        let requests = |effect: &Effect| matches!(effect, Effect::RequestBatch { .. });
        assert_eq!((effects.iter().any(proposes), effects.iter().any(requests)), (probes, !probes));
    }
}
