//! Tests of the transition from one validator set to the next (R45, R46).

use super::fixture::*;
use crate::message::{EpochContext, Message};
use crate::replica::{Effect, Input, OldEpoch, Peer, Phase};
use crate::vote_log::Record;
use crate::{DurableState, SealedBlock, Unsigned};
use quorate_types::{Epoch, Height, ValidatorIndex, View};
use std::collections::BTreeMap;

fn ending(block: &SealedBlock) -> Input {
    Input::Executed { block: block.hash(), result: result(block.height().0), ends_epoch: true }
}

/// Returns validator 1 (with up to 4 blocks in flight), after it has committed block 1, which ends epoch 0.
fn at_the_end() -> (Rig, SealedBlock) {
    let mut rig = Rig::new(1, 4);
    let last = first(0, 1);
    let effects = rig.certified(&last, &c(0, &last));
    assert_eq!(effects.last(), Some(&Effect::Execute(last.clone())));
    assert_eq!(rig.step(ending(&last)), [committed(&last, &c(0, &last))]);
    (rig, last)
}

fn started(context: EpochContext) -> Input {
    Input::EpochStarted { context, me: Some(ValidatorIndex(1)) }
}

#[test]
fn r45_no_child_of_the_last_block_is_accepted_in_its_epoch() {
    let mut rig = Rig::new(1, 4);
    let chain = blocks(3);
    rig.commit(&chain[0], &c(0, &chain[0]));
    rig.say(0, proposal(0, &chain[1]));
    rig.valid(&chain[1]);
    rig.step(ending(&chain[1]));
    assert_eq!(rig.say(0, proposal(0, &chain[2])), [], "the last block is accepted, its child is not");
    rig.hear(certificate_message(&c(0, &chain[1])));
    assert_eq!(rig.replica.tip().height, Height(2));
    assert_eq!(rig.say(0, proposal(0, &chain[2])), [], "nor once it is committed");
    assert_eq!(rig.step(pending()), []);
    assert_eq!(rig.replica.view.timer.progress, None, "nothing can be waited for");
}

#[test]
fn r45_in_the_next_epoch_view_asks_p_and_timers_start_anew() {
    let mut rig = Rig::new(1, 4);
    let block = first(0, 1);
    let last = child(&first(0, 1), 0, 2);
    rig.accept(&block);
    for from in [0, 2] {
        rig.settled(from, Unsigned::Prepare(prepare_vote(0, &block)));
    }
    assert!(rig.replica.epoch.highest_prepared.is_some());
    for from in [2, 3] {
        rig.settled(from, ask(5, 1, 0));
    }
    assert_eq!(rig.replica.phase(), Phase::Changing { target: View(5) });
    rig.commit(&block, &c(0, &block));
    rig.certified(&last, &c(0, &last));
    rig.step(ending(&last));
    let tip = rig.replica.tip().clone();
    assert_eq!(tip.block, last.hash());
    let effects = rig.step(started(next_context(&last)));
    assert!(matches!(effects[0], Effect::Persist(_, Record::Epoch(Epoch(1)))), "{effects:?}");
    let replica = &rig.replica;
    assert_eq!((replica.epoch(), replica.view(), replica.phase()), (Epoch(1), View(0), Phase::Normal));
    assert_eq!((&replica.epoch.highest_prepared, &replica.epoch.highest_commit), (&None, &None), "R18, R19");
    assert_eq!(replica.primary(), ValidatorIndex(1), "set[(e + v) mod n]");
    assert_eq!(replica.anchor().height, Height(2));
    assert_eq!(replica.timeout_ms(), TIMEOUT_MS);
}

#[test]
fn r45_it_votes_in_the_next_epoch_only_after_it_has_begun() {
    let (mut rig, last) = at_the_end();
    let vote = crate::message::SealedBlock::clone(&last);
    assert_eq!(rig.say(2, Unsigned::Prepare(prepare_vote(0, &vote))), []);
    let other = EpochContext { start_block: CHAIN.genesis_block(), ..next_context(&last) };
    assert_eq!(rig.step(started(other)), [], "not from another block");
    let skipped = EpochContext { epoch: Epoch(2), ..next_context(&last) };
    assert_eq!(rig.step(started(skipped)), [], "not over one");
    rig.step(started(next_context(&last)));
    assert_eq!(rig.replica.epoch(), Epoch(1));
}

#[test]
fn r45_messages_of_the_old_epoch_do_nothing_any_more() {
    let (mut rig, last) = at_the_end();
    rig.step(started(next_context(&last)));
    for from in [0, 2, 3] {
        let old = crate::Verified::vouched(signed(from, ask(3, 1, 0)));
        assert_eq!(rig.step(Input::Message(old)), []);
    }
    let certificate = crate::Verified::vouched(certificate_message(&c(5, &last)));
    assert_eq!(rig.step(Input::Message(certificate)), []);
    assert_eq!(rig.replica.epoch.highest_commit, None, "schedule 8");
}

#[test]
fn r45_a_restart_after_the_end_begins_the_epoch_it_finds() {
    let (mut rig, last) = at_the_end();
    rig.config.context = next_context(&last);
    let old =
        DurableState { starts: 1, view: View(0), highest_prepared: Some(p(0, &last)), ..rig.durable.clone() };
    let (rig, effects) = rig.boot_again(old, BTreeMap::new());
    assert_eq!(effects[..2], [persist(1, Record::Epoch(Epoch(1))), persist(2, Record::Start(2))]);
    assert_eq!(rig.replica.epoch.highest_prepared, None);
}

#[test]
fn r14_r45_a_record_ahead_of_the_ledger_waits_for_its_epoch() {
    let last = first(0, 1);
    let vote =
        quorate_types::certificate::PrepareVote { epoch: Epoch(1), ..prepare_vote(0, &child(&last, 1, 5)) };
    let mut ahead = DurableState { epoch: Epoch(1), starts: 4, ..DurableState::default() };
    ahead.apply(Record::Prepare(vote));
    let (mut rig, effects) = Rig::new(1, 4).boot_again(ahead, BTreeMap::new());
    assert_eq!(effects, [persist(1, Record::Start(5))], "it says nothing in an epoch that it has left");
    assert_eq!(rig.replica.own_index(), None);
    rig.certified(&last, &c(0, &last));
    rig.step(ending(&last));
    let certificate = c(0, &last);
    rig.hear(Message::NewView(new_view_of(1, None, None)));
    rig.hear(certificate_message(&certificate));
    rig.step(started(next_context(&last)));
    rig.persisted(100);
    assert_eq!(rig.replica.own_index(), Some(ValidatorIndex(1)));
    assert_eq!(rig.replica.view.own_prepares[&Height(2)].vote, vote);
    let recorded = rig.durable.prepares.get(&Height(2));
    assert_eq!((rig.durable.epoch, rig.durable.view, recorded), (Epoch(1), View(0), Some(&vote)));
}

#[test]
fn r46_in_the_epoch_before_its_record_it_goes_on_by_what_it_kept() {
    let last = first(0, 1);
    let mut durable = DurableState { starts: 4, ..DurableState::default() };
    durable.apply(Record::Prepare(prepare_vote(0, &last)));
    durable.apply(Record::Epoch(Epoch(1)));
    let vote =
        quorate_types::certificate::PrepareVote { epoch: Epoch(1), ..prepare_vote(0, &child(&last, 1, 5)) };
    durable.apply(Record::Prepare(vote));
    let (mut rig, _) = Rig::new(1, 4).boot_again(durable, BTreeMap::new());
    rig.settle_recall();
    assert_eq!(rig.replica.own_index(), Some(ValidatorIndex(1)), "the old key is needed until q have left");
    rig.say(0, proposal(0, &first(0, 9)));
    assert_eq!(rig.valid(&first(0, 9)), [], "it has voted for another block");
    rig.certified(&last, &c(0, &last));
    rig.step(ending(&last));
    rig.step(started(next_context(&last)));
    rig.settle_recall_of(Epoch(1));
    rig.persisted(100);
    assert_eq!(rig.replica.view.own_prepares[&Height(2)].vote, vote, "and what it signed here it knows");
    assert_eq!((rig.durable.epoch, rig.durable.prepares.get(&Height(2))), (Epoch(1), Some(&vote)));
}

#[test]
fn r46_who_is_behind_is_shown_the_end_of_its_epoch_and_who_is_ahead_is_asked() {
    let (mut rig, last) = at_the_end();
    rig.step(started(next_context(&last)));
    let from = |peer, epoch| Input::OtherEpoch { peer: Peer(peer), epoch: Epoch(epoch) };
    let shown = Effect::ShowEpochEnd { peer: Peer(7), epoch: Epoch(0) };
    assert_eq!(rig.step(from(7, 0)), std::slice::from_ref(&shown));
    assert_eq!(rig.step(from(7, 0)), [], "R30: once every status_ms");
    assert_eq!(rig.step(from(8, 3)), [Effect::SyncWithPeer { peer: Peer(8) }]);
    rig.now.time = rig.now.time + STATUS_MS;
    assert_eq!(rig.step(from(7, 0)).first(), Some(&shown));
}

fn of_next_epoch(block: &SealedBlock) -> SealedBlock {
    changed(block, |header| header.epoch = Epoch(1))
}

fn certificate_of_next_epoch(block: &SealedBlock) -> quorate_types::CommitCertificate {
    quorate_types::CommitCertificate { epoch: Epoch(1), ..c(0, block) }
}

fn released(effects: &[Effect]) -> Vec<Effect> {
    effects.iter().filter(|e| matches!(e, Effect::ReleaseOldEpoch(_))).cloned().collect()
}

#[test]
fn r46_an_epoch_opens_with_an_empty_block_at_once() {
    let (mut rig, last) = at_the_end();
    rig.step(started(next_context(&last)));
    assert!(rig.replica.view.timer.progress.is_some(), "everybody waits for it");
    rig.settle_recall_of(Epoch(1));
    // Validator 1 leads view 0 of epoch 1.
    let effects = rig.persisted(100);
    let proposed = effects.iter().find_map(|effect| match effect {
        Effect::Broadcast(crate::Outgoing::Own(Unsigned::Proposal(Epoch(1), View(0), block))) => Some(block),
        _ => None,
    });
    let block = proposed.unwrap_or_else(|| panic!("no proposal: {effects:?}"));
    assert_eq!((block.height(), block.block().transactions.len()), (Height(2), 0));
}

/// Old keys are released with the next epoch's first certificate, because its signers have all
/// committed the end of the old epoch.
#[test]
fn r46_the_old_keys_go_with_the_first_certificate_of_the_epoch() {
    for me in [Some(ValidatorIndex(1)), None] {
        let (mut rig, last) = at_the_end();
        let effects = rig.step(Input::EpochStarted { context: next_context(&last), me });
        assert_eq!(released(&effects), []);
        for from in [0, 2, 3] {
            let Unsigned::Status(mut status) = status(0, Some(&last), 1) else { panic!("not a Status") };
            status.epoch = Epoch(1);
            let message: Message = signed(from, Unsigned::Status(status));
            assert_eq!(released(&rig.step(Input::Message(crate::Verified::vouched(message)))), []);
        }
        let first = of_next_epoch(&child(&last, 1, 1));
        let mut effects = rig.certified(&first, &certificate_of_next_epoch(&first));
        effects.extend(rig.executed(&first));
        assert_eq!(released(&effects), [Effect::ReleaseOldEpoch(OldEpoch::Key)], "seat {me:?}");
        let at = effects.iter().position(|e| matches!(e, Effect::Persist(_, Record::Released)));
        assert!(at < effects.iter().position(|e| matches!(e, Effect::ReleaseOldEpoch(_))) && at.is_some());
        let second = of_next_epoch(&child(&first, 1, 2));
        let mut effects = rig.certified(&second, &certificate_of_next_epoch(&second));
        effects.extend(rig.executed(&second));
        assert_eq!(released(&effects), [], "once");
    }
}

#[test]
fn r46_a_key_is_retired_once_its_seat_is_over_and_never_before_it_had_one() {
    let key = |number| quorate_types::validator::fixture::consensus_key(number).public();
    let (mut rig, last) = at_the_end();
    rig.step(started(next_context(&last)));
    assert!(!rig.replica.is_retired(key(9), Some(Epoch(0))), "the epoch has no C yet");
    let first = of_next_epoch(&child(&last, 1, 1));
    rig.certified(&first, &certificate_of_next_epoch(&first));
    rig.step(ending(&first));
    assert!(rig.replica.is_retired(key(9), Some(Epoch(0))));
    assert!(!rig.replica.is_retired(key(1), Some(Epoch(0))), "it has a seat, whatever this block does to it");
    assert!(!rig.replica.is_retired(key(9), Some(Epoch(2))), "this block gives it its seat");
    assert!(!rig.replica.is_retired(key(9), None));
}

#[test]
fn r47_who_comes_into_the_epoch_late_is_asked_again_at_once() {
    let (mut rig, last) = at_the_end();
    rig.step(started(next_context(&last)));
    let question = Unsigned::Recall(rig.replica.epoch.recalling.as_ref().unwrap().request);
    let again = Effect::Send(ValidatorIndex(2), crate::Outgoing::Own(question.clone()));
    let theirs = Input::Message(crate::Verified::vouched(signed(2, question)));
    for sign in [theirs, Input::Connected(ValidatorIndex(2))] {
        assert!(rig.step(sign.clone()).contains(&again));
        assert!(!rig.step(sign).contains(&again), "once in `status_ms`");
    }
}

#[test]
fn r47_a_question_that_came_before_its_wire_was_ready_is_answered_again() {
    let (mut rig, last) = at_the_end();
    rig.step(started(next_context(&last)));
    let question = Unsigned::Recall(rig.replica.epoch.recalling.as_ref().unwrap().request);
    let effects = rig.step(Input::Message(crate::Verified::vouched(signed(2, question))));
    let is_answer =
        |effect: &&Effect| matches!(effect, Effect::Send(_, crate::Outgoing::Own(Unsigned::Newest(_))));
    let answer = effects.iter().find(is_answer).unwrap();
    assert!(rig.step(Input::Connected(ValidatorIndex(2))).contains(answer));
    assert!(!rig.step(Input::Connected(ValidatorIndex(2))).contains(answer), "once in `status_ms`");
}

/// A validator's new key votes from its first epoch on, and uses its own vote log.
#[test]
fn r47_a_new_key_has_a_record_of_its_own() {
    let (mut rig, last) = at_the_end();
    rig.replica.has_lost_record = true;
    let key_changed = |last: &SealedBlock, record| Input::KeyChanged {
        context: next_context(last),
        me: ValidatorIndex(1),
        record: Box::new(record),
    };
    let effects = rig.step(key_changed(&last, DurableState::default()));
    assert!(!rig.replica.has_lost_record(), "the loss was the old key's");
    assert_eq!(rig.replica.own_index(), Some(ValidatorIndex(1)));
    let records: Vec<_> = effects
        .iter()
        .filter_map(|effect| match effect {
            Effect::Persist(_, record) => Some(record.clone()),
            _ => None,
        })
        .collect();
    let starts = rig.replica.starts;
    assert_eq!(records, [Record::Epoch(Epoch(1)), Record::Start(starts)], "nothing of the old key's");
    // A key that has already voted in this epoch continues from its vote log.
    let (mut rig, last) = at_the_end();
    let vote =
        quorate_types::certificate::PrepareVote { epoch: Epoch(1), ..prepare_vote(0, &child(&last, 1, 5)) };
    let mut record = DurableState { epoch: Epoch(1), starts: 9, ..DurableState::default() };
    record.apply(Record::Prepare(vote));
    rig.step(key_changed(&last, record));
    assert_eq!(rig.replica.view.own_prepares[&Height(2)].vote, vote);
    assert!(rig.replica.starts >= 10, "asks carry a number that this key never used");
    // A key whose vote log is known to be incomplete does not vote.
    let (mut rig, last) = at_the_end();
    let record = DurableState { epoch: Epoch(1), lost: true, ..DurableState::default() };
    rig.step(key_changed(&last, record));
    assert_eq!((rig.replica.own_index(), rig.replica.has_lost_record()), (None, true));
}

/// A replica that has lost its ledger and passes through epoch 1 again, with a vote log of epoch 2, must keep
/// its votes of epoch 1.
#[test]
fn r46_what_is_kept_of_the_epoch_it_goes_through_again_is_not_released() {
    let of = |epoch| DurableState { epoch: Epoch(epoch), starts: 1, ..DurableState::default() };
    let durable = DurableState { previous: Some(Box::new(of(1))), ..of(2) };
    let mut rig = Rig::new(1, 4);
    rig.config.context = EpochContext { epoch: Epoch(1), ..context(4) };
    let (mut rig, effects) = rig.boot_again(durable, BTreeMap::new());
    let mut all = effects;
    let block = of_next_epoch(&first(0, 1));
    all.extend(rig.certified(&block, &certificate_of_next_epoch(&block)));
    all.extend(rig.executed(&block));
    assert_eq!(released(&all), [Effect::ReleaseOldEpoch(OldEpoch::Key)]);
    assert_eq!(rig.replica.own_index(), Some(ValidatorIndex(1)), "it votes in epoch 1");
    assert!(!all.iter().any(|e| matches!(e, Effect::Persist(_, Record::Released))), "{all:?}");
}

/// An incomplete vote log that is detected while passing through the previous epoch again still
/// disables the key after a restart.
#[test]
fn r47_a_loss_found_in_the_epoch_before_the_records_is_kept() {
    let of = |epoch| DurableState { epoch: Epoch(epoch), starts: 1, ..DurableState::default() };
    let mut durable = DurableState { previous: Some(Box::new(of(0))), ..of(1) };
    durable.apply(Record::Lost);
    let (rig, _) = Rig::new(1, 4).boot_again(durable, BTreeMap::new());
    assert_eq!((rig.replica.own_index(), rig.replica.has_lost_record()), (None, true));
}
