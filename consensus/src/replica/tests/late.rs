//! Tests of the deferred verification of surplus votes (R59).

use super::fixture::*;
use crate::message::{Message, Recall, Unsigned};
use crate::replica::Effect;
use crate::{Evidence, Outgoing, SealedBlock};
use quorate_types::{TimestampMs, ValidatorIndex};

fn prepare(from: u16, block: &SealedBlock) -> Message {
    signed(from, Unsigned::Prepare(prepare_vote(0, block)))
}

fn commit(from: u16, block: &SealedBlock) -> Message {
    signed(from, Unsigned::Commit(commit_vote(0, block)))
}

/// Delivers a message as a node does, which stores it unverified if it is a vote that arrives after a quorum.
fn hear(rig: &mut Rig, from: u16, message: Message) -> Vec<Effect> {
    if rig.replica.set_aside(ValidatorIndex(from), &message) {
        return Vec::new();
    }
    let first = rig.replica.needs_first(&message);
    first.into_iter().chain([message]).flat_map(|message| rig.hear(message)).collect()
}

/// Returns validator 1 one vote short of a prepared certificate, with its own Prepare and that of
/// validator 0.
fn one_short(block: &SealedBlock) -> Rig {
    let mut rig = Rig::new(1, 4);
    rig.accept(block);
    rig.hear(prepare(0, block));
    rig
}

#[test]
fn r59_only_a_vote_beyond_the_quorum_is_set_aside_and_only_from_its_signer() {
    let block = first(0, 1);
    let other = first(0, 2);
    let mut rig = one_short(&block);
    let is_late = |rig: &mut Rig, from, vote| rig.replica.set_aside(ValidatorIndex(from), &vote);
    assert!(!is_late(&mut rig, 2, prepare(2, &block)), "it makes the quorum");
    rig.hear(prepare(2, &block));
    assert!(!is_late(&mut rig, 2, prepare(3, &block)), "anybody can make up another's");
    assert!(!is_late(&mut rig, 3, prepare(3, &other)) && !is_late(&mut rig, 3, commit(3, &block)));
    assert!(!is_late(&mut rig, 3, signed(3, Unsigned::Prepare(prepare_vote(1, &block)))), "of a later view");
    assert!(is_late(&mut rig, 3, prepare(3, &block)));
    assert_eq!(rig.replica.in_flight()[0].prepared, [0, 1, 2, 3].map(ValidatorIndex), "nobody misses it");
}

#[test]
fn r37_r59_a_late_vote_is_half_of_a_proof_whichever_comes_first() {
    let block = first(0, 1);
    let other = first(0, 2);
    for [before, after] in [[&block, &other], [&other, &block]] {
        let mut rig = one_short(&block);
        rig.hear(prepare(2, &block));
        assert_eq!(hear(&mut rig, 3, prepare(3, before)), []);
        let effects = hear(&mut rig, 3, prepare(3, after));
        assert!(matches!(effects[..], [Effect::Evidence(Evidence::Prepares(..))]), "{effects:?}");
    }
}

/// All votes of the slowest validator arrive after the quorum and are stored unverified, so only these votes
/// can show it after a restart that its vote log is outdated.
#[test]
fn r47_r59_who_asks_what_it_signed_is_shown_its_newest_late_votes_and_no_more_are_kept() {
    let mut rig = Rig::new(1, 4);
    let chain = blocks(20);
    for block in &chain {
        rig.commit(block, &c(0, block));
        for vote in [prepare(3, block), commit(3, block), prepare(3, &chain[0])] {
            assert!(rig.replica.set_aside(ValidatorIndex(3), &vote));
        }
        assert_eq!(rig.replica.epoch.late.len(), 2);
    }
    let recall = Recall { epoch: EPOCH, start: 1, clock: TimestampMs(CLOCK) };
    let effects = hear(&mut rig, 3, signed(3, Unsigned::Recall(recall)));
    let [Effect::Send(_, Outgoing::Own(Unsigned::Newest(newest)))] = &effects[..] else {
        panic!("{effects:?}")
    };
    assert_eq!(newest.seen.prepare.clone().map(Message::Prepare), Some(prepare(3, &chain[19])));
    assert_eq!(newest.seen.commit.clone().map(Message::Commit), Some(commit(3, &chain[19])));
}
