//! Tests of suspecting a primary that delays transactions or is silent (R39, R41).

use super::fixture::*;
use crate::message::Suspect;
use crate::replica::Phase;
use crate::{Hint, Unsigned};
use quorate_types::{TransactionId, View};

fn suspect(view: u64) -> Unsigned {
    Unsigned::Suspect(Suspect { epoch: EPOCH, view: View(view), transaction: WAITING })
}

#[test]
fn r39_r41_a_timer_for_transactions_suspects_once_and_asks_for_nothing() {
    let mut rig = Rig::new(1, 1);
    rig.step(pending());
    rig.wait(TIMEOUT_MS / 2);
    assert_eq!(rig.wait(TIMEOUT_MS / 2), [sent(suspect(0))]);
    assert_eq!(rig.replica.phase(), Phase::Normal, "without muting");
    let again = rig.wait(TIMEOUT_MS);
    assert!(!again.contains(&sent(suspect(0))), "at most one a view: {again:?}");
    let resent = rig.wait(STATUS_MS);
    assert!(resent.contains(&sent(suspect(0))), "R29: {resent:?}");
    assert!(!resent.contains(&sent(ask(1, 1, 0))), "{resent:?}");
}

#[test]
fn r39_a_timer_that_ran_for_a_block_asks() {
    let mut rig = Rig::new(1, 1);
    rig.step(pending());
    rig.wait(100);
    rig.accept(&first(0, 1));
    rig.wait(TIMEOUT_MS / 2);
    assert_eq!(rig.wait(TIMEOUT_MS / 2), [sent(ask(1, 1, 0))]);
}

#[test]
fn r39_at_q_suspects_a_replica_asks_as_if_its_timer_had_expired() {
    let mut rig = Rig::new(1, 1);
    assert_eq!(rig.say(0, suspect(0)), []);
    assert_eq!(rig.say(2, suspect(0)), []);
    let other =
        Unsigned::Suspect(Suspect { epoch: EPOCH, view: View(0), transaction: TransactionId([6; 32]) });
    assert_eq!(rig.say(3, other), [sent(ask(1, 1, 0))], "whatever the transaction");
    assert_eq!(rig.replica.phase(), Phase::Normal);
}

#[test]
fn r39_an_ask_counts_beside_suspects() {
    // Schedule 16: one Ask and two Suspects form a quorum.
    let mut rig = Rig::new(1, 1);
    assert_eq!(rig.say(3, ask(1, 1, 0)), []);
    assert_eq!(rig.say(2, suspect(0)), []);
    assert_eq!(rig.say(1, suspect(0)), [sent(ask(1, 1, 0))]);
}

#[test]
fn r39_suspects_of_another_view_do_not_count() {
    let mut rig = Rig::new(1, 1);
    for from in [0, 2, 3] {
        assert_eq!(rig.say(from, suspect(4)), []);
    }
    rig.enter(&new_view_of(1, None, None));
    for from in [0, 2, 3] {
        assert_eq!(rig.say(from, suspect(0)), []);
    }
}

#[test]
fn an_idle_network_asks_when_nothing_is_heard_of_the_primary() {
    let mut rig = Rig::new(1, 1);
    let heard = |rig: &mut Rig| rig.say(0, status(0, None, 0));
    for _ in 0..20 {
        rig.wait(STATUS_MS);
        assert_eq!(heard(&mut rig), []);
    }
    let asked = |rig: &mut Rig| rig.wait(STATUS_MS).contains(&sent(ask(1, 1, 0)));
    let asks: Vec<bool> = (0..12).map(|_| asked(&mut rig)).collect();
    assert_eq!(asks.iter().position(|asked| *asked), Some(11), "three Statuses did not come");
    assert_eq!(rig.replica.phase(), Phase::Normal);
}

/// With one block in flight at a time, a replica relays a pending transaction after two non-full blocks omit
/// it, and complains about the primary (`Suspect`) after two more. Downloaded blocks count too, so that a
/// primary cannot avoid suspicion by flooding a replica with empty blocks until it lags.
#[test]
fn r38_blocks_that_come_late_count_as_well() {
    let passes_over = |live: bool| {
        let mut rig = Rig::new(1, 1);
        rig.step(pending());
        let mut seen = Vec::new();
        for block in &blocks(12) {
            if live {
                rig.accept(block);
            }
            rig.commit(block, &c(0, block));
            rig.now.time = rig.now.time + TIMEOUT_MS / 4;
            seen.extend(rig.step(crate::Input::Room(block.height())));
            seen.extend(rig.step(pending()));
        }
        seen.retain(|effect| *effect == relayed(Some(WAITING)) || *effect == sent(suspect(0)));
        seen
    };
    for live in [true, false] {
        assert_eq!(passes_over(live), [relayed(Some(WAITING)), sent(suspect(0))], "live: {live}");
    }
}

pub(super) fn given_up(view: u64) -> Unsigned {
    Unsigned::Suspect(Suspect { epoch: EPOCH, view: View(view), transaction: TransactionId([0; 32]) })
}

#[test]
fn r58_a_primary_that_hands_over_says_so_asks_and_proposes_no_more() {
    let mut primary = Rig::new(0, 1);
    let mut backup = Rig::new(1, 1);
    assert_eq!(
        primary.replica.hand_over(primary.now),
        [relayed(None), sent(given_up(0)), sent(ask(1, 1, 0))]
    );
    assert_eq!(primary.step(pending()), []);
    assert_eq!(primary.replica.phase(), Phase::Normal, "the primary must not go silent if no backup follows");
    assert!(primary.replica.is_handing_over());
    primary.enter(&new_view_of(1, None, None));
    assert_eq!(backup.replica.hand_over(backup.now), []);
    assert!(!primary.replica.is_handing_over() && !backup.replica.is_handing_over());
}

#[test]
fn r58_only_its_primary_gives_a_view_up_and_a_late_commit_does_not_undo_that() {
    let mut rig = Rig::new(1, 1);
    for (from, message) in [(2, given_up(0)), (0, suspect(0)), (0, given_up(4))] {
        assert_eq!(rig.say(from, message), []);
    }
    assert_eq!(rig.say(0, given_up(0)), [sent(ask(1, 1, 0))]);
    let block = first(0, 1);
    rig.commit(&block, &c(0, &block));
    assert!(rig.wait(STATUS_MS).contains(&sent(ask(1, 1, 0))));
}

#[test]
fn r39_a_timer_for_transactions_asks_if_the_primary_is_unreachable() {
    let mut rig = Rig::new(1, 1);
    rig.step(pending());
    rig.hint(Hint::PrimaryUnreachable(true));
    assert!(!rig.wait(TIMEOUT_MS / 2).contains(&sent(ask(1, 1, 0))), "not before its time");
    assert_eq!(rig.wait(TIMEOUT_MS / 2), [sent(ask(1, 1, 0))]);
}
