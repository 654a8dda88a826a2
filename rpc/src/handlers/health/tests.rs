//! Tests of the health statuses and the wording of health reports.

use super::clocks::STATUS_FRESH_MS;
use super::*;
use crate::view::Presence;
use quorate_rpc_types::node::PeerSaid;
use quorate_rpc_types::node::PeerView;
use quorate_types::block::BlockResult;
use quorate_types::ids::{MerkleRoot, StateRoot};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{BlockHash, ChainId, Epoch, Height, PublicKey, ValidatorIndex};
use std::sync::Arc;

const NOW: TimestampMs = TimestampMs(1_000_000);

fn tip() -> Tip {
    let set = validator_set(4);
    Tip {
        height: Height(9),
        block: BlockHash([1; 32]),
        timestamp_ms: TimestampMs(999_000),
        result: BlockResult {
            state_root: StateRoot([2; 32]),
            receipts_root: MerkleRoot::default(),
            next_set_hash: set.hash(),
        },
        certificate: None,
        ends_epoch: false,
        epoch: Epoch(0),
        validators: Arc::new(set),
    }
}

fn assess(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Health {
    HealthInputs::new(node, &Diagnosis::default(), tip, now).assess()
}

/// Returns the health status and the whole text of the health report for a node with this status and
/// diagnosis.
fn diagnosed(node: &NodeStatus, diagnosis: &Diagnosis) -> (HealthStatus, String) {
    let health = HealthInputs::new(node, diagnosis, &tip(), NOW).assess();
    (health.status, health.reason.into_iter().chain(health.notes).collect::<Vec<_>>().join(" "))
}

fn with_reachable(present: [bool; 4]) -> NodeStatus {
    let heard = |present| Presence { present, last_heard: Some(TimestampMs(NOW.0 - 5_000)), elsewhere: None };
    NodeStatus { voting: true, validators: present.map(heard).to_vec(), ..NodeStatus::default() }
}

#[test]
fn who_is_missing_and_what_is_needed() {
    assert_eq!(assess(&with_reachable([true; 4]), &tip(), NOW).status, HealthStatus::Ok);
    let one = assess(&with_reachable([true, true, false, true]), &tip(), NOW);
    assert_eq!((one.status, one.present, one.absent.len()), (HealthStatus::Degraded, 3, 1));
    let two = assess(&with_reachable([true, false, false, true]), &tip(), NOW);
    assert_eq!((two.status, two.quorum), (HealthStatus::NoQuorum, 3));
    let reason = two.reason.unwrap();
    let mut dialled = with_reachable([true, false, false, true]);
    dialled.unreached.insert(ValidatorIndex(1), "10.0.0.7:1: Connection refused".to_owned());
    let why = assess(&dialled, &tip(), NOW).reason.unwrap();
    assert!(why.contains("(dialled 10.0.0.7:1: Connection refused), validator 2"), "{why}");
    for word in ["validator 1 (", "validator 2 (", "for 5 s", "3 are needed", "Start 1 of them"] {
        assert!(reason.contains(word), "{word}: {reason}");
    }
}

#[test]
fn a_node_that_is_too_far_behind_to_be_ready_is_not_ok() {
    let status = |highest| assess(&NodeStatus { highest, ..with_reachable([true; 4]) }, &tip(), NOW).status;
    assert_eq!(status(Height(19)), HealthStatus::Ok);
    assert_eq!(status(Height(20)), HealthStatus::CatchingUp);
}

#[test]
fn a_disagreement_about_results_is_named_although_all_validators_vote() {
    let groups = vec![vec![ValidatorIndex(0), ValidatorIndex(2)], vec![ValidatorIndex(1), ValidatorIndex(3)]];
    let disagreement = Some(crate::Disagreement { height: Height(10), groups });
    let (status, text) =
        diagnosed(&with_reachable([true; 4]), &Diagnosis { disagreement, ..Diagnosis::default() });
    assert_eq!(status, HealthStatus::NoQuorum);
    let expected = "block 10. One result comes from validator 0 (validator-0) and validator 2 (validator-2), and another from validator 1";
    assert!(text.contains(expected), "{text}");
}

#[test]
fn the_next_step_is_named_by_its_command() {
    let notes = |node: &NodeStatus, tip: &Tip| assess(node, tip, NOW).notes.join(" ");
    let mut node = NodeStatus { me: Some(ValidatorIndex(0)), ..with_reachable([true, true, false, true]) };
    let one = notes(&node, &tip());
    assert!(one.starts_with("Without validator-2, the chain stops if one more"), "{one}");
    for command in ["renew`", "approve CARD --for validator-2`", "join`", "approve --remove validator-2`"] {
        assert!(one.contains(&format!("`quorate validator {command}")) && !one.contains("seal"), "{one}");
    }
    let mut of_seven = node.clone();
    of_seven.validators.extend([node.validators[0]; 3]);
    let seven = Tip { validators: Arc::new(validator_set(7)), ..tip() };
    assert!(notes(&of_seven, &seven).contains("1 more may fail"));
    node.validators[1].present = false;
    let two = notes(&node, &tip());
    assert!(two.contains("resumes by itself") && !two.contains("seal") && !two.contains("renew"), "{two}");
    assert_eq!(["bänk-c", "a; b", "--all"].map(argument), ["bänk-c", "NAME", "NAME"]);
}

#[test]
fn who_fetches_old_epochs_does_not_miss_their_validators() {
    let peers = clocks_ahead(&[0]).peers;
    let node =
        NodeStatus { catching_up: true, me: Some(ValidatorIndex(0)), peers, ..with_reachable([false; 4]) };
    let behind = assess(&node, &Tip { height: Height(1), ..tip() }, NOW);
    assert_eq!((behind.status, behind.notes.len()), (HealthStatus::CatchingUp, 0));
    assert_eq!(assess(&node, &tip(), NOW).status, HealthStatus::NoQuorum, "nobody has more");
}

#[test]
fn another_genesis_document_is_no_matter_of_the_network() {
    let mut node = with_reachable([true, false, false, true]);
    let reason = |node: &NodeStatus| assess(node, &tip(), NOW).reason.unwrap();
    node.validators[2].elsewhere = Some(ChainId([7; 32]));
    // The silent validator would complete the quorum.
    assert!(reason(&node).contains("of chain 0707") && reason(&node).contains("Start 1 of them"));
    node.validators[1].elsewhere = Some(ChainId([7; 32]));
    assert!(reason(&node).contains("need the same genesis document"));
}

/// Returns a node status in which the clocks of validators 1, 2 and so on are ahead by the given amounts.
fn clocks_ahead(ahead: &[i64]) -> NodeStatus {
    let peer = |(index, ahead): (u16, &i64)| {
        let status = PeerSaid {
            at_ms: NOW,
            height: Height(9),
            version: "1".to_owned(),
            round_trip_us: 900,
            clock_ahead_ms: *ahead,
        };
        let network = PublicKey([1; 32]);
        PeerView { network, validator: Some(ValidatorIndex(index)), said: Some(status) }
    };
    NodeStatus { peers: (1..).zip(ahead).map(peer).collect(), ..with_reachable([true; 4]) }
}

#[test]
fn one_clock_is_noted_and_f_plus_one_say_that_this_node_s_is_wrong() {
    let assessed = |ahead: &[i64]| assess(&clocks_ahead(ahead), &tip(), NOW);
    assert!(assessed(&[1_000, -1_000, 0]).notes.is_empty());
    let one = assessed(&[0, -4_000, 0]);
    assert_eq!((one.status, one.notes.len()), (HealthStatus::Ok, 1));
    assert!(one.notes[0].contains("validator 2 (validator-2) is 4 s behind this"), "{:?}", one.notes);
    let apart = assessed(&[9_000, -4_000, 0]);
    assert_eq!((apart.status, apart.notes.len()), (HealthStatus::Ok, 2), "they do not agree");
    for (ahead, words) in [
        ([5_000, i64::MAX, 6_000], "6 s behind that of validator 3"),
        ([-5_000, i64::MAX, -6_000], "5 s ahead of that of validator 1"),
    ] {
        let own = assessed(&ahead);
        assert_eq!((own.status, own.notes.len()), (HealthStatus::Degraded, 1));
        assert!(own.notes[0].contains(words), "{:?}", own.notes);
    }
    let mut old = clocks_ahead(&[5_000, 5_000, 5_000]);
    old.peers
        .iter_mut()
        .flat_map(|peer| &mut peer.said)
        .for_each(|status| status.at_ms.0 -= STATUS_FRESH_MS + 1);
    assert_eq!(assess(&old, &tip(), NOW).status, HealthStatus::Ok, "nobody has said so lately");
}

#[test]
fn the_note_about_this_node_s_clock_gives_each_validator_s_offset() {
    let health = assess(&clocks_ahead(&[40_000, 5_000, 5_000]), &tip(), NOW);
    assert_eq!(
        health.notes[0],
        "This node's clock is 5 s behind that of validator 2 (validator-2), validator 3 (validator-3), \
         and 40 s behind that of validator 1 (validator-1). Synchronise it with NTP."
    );
}

#[test]
fn transactions_that_wait_are_noted() {
    let stalled_since = Some(TimestampMs(NOW.0 - 3_000));
    let node = NodeStatus { stalled_since, ..clocks_ahead(&[0, -4_000]) };
    let health = assess(&node, &tip(), NOW);
    assert_eq!((health.status, health.notes.len()), (HealthStatus::Degraded, 2));
    assert!(health.notes[0].contains("waited for 3 s"), "{:?}", health.notes);
    assert_eq!(health.reason.as_ref(), health.notes.first());
}

#[test]
fn an_overload_is_noted_but_leaves_the_node_healthy() {
    let (status, text) =
        diagnosed(&with_reachable([true; 4]), &Diagnosis { is_overloaded: true, ..Diagnosis::default() });
    assert!(status == HealthStatus::Ok && text.contains("`pool_full`"), "{text}");
}

#[test]
fn a_validator_that_is_connected_but_does_not_vote_is_named_with_the_cause() {
    let mut diagnosis = Diagnosis::default();
    diagnosis.not_voting.insert(ValidatorIndex(2), NotVoting::VoteLogLost);
    let (status, text) = diagnosed(&with_reachable([true, true, false, true]), &diagnosis);
    assert!(
        status == HealthStatus::Degraded && text.contains("(validator-2) is running but does not vote"),
        "{text}"
    );
    let (status, text) = diagnosed(&with_reachable([true, false, false, true]), &diagnosis);
    assert!(status == HealthStatus::NoQuorum && text.contains("resumes by itself"), "{text}");
    diagnosis.not_voting.insert(ValidatorIndex(1), NotVoting::VoteLogLost);
    diagnosis.is_starting = true;
    let (status, text) = diagnosed(&with_reachable([true, false, false, true]), &diagnosis);
    assert!(status == HealthStatus::NoQuorum && text.contains("waiting will not help"), "{text}");
}

#[test]
fn one_foreign_key_does_not_hide_a_lost_quorum() {
    let diagnosis = Diagnosis { other_keys: [ValidatorIndex(3)].into(), ..Diagnosis::default() };
    assert_eq!(diagnosed(&with_reachable([true, true, false, false]), &diagnosis).0, HealthStatus::NoQuorum);
}

#[test]
fn removal_is_not_suggested_for_a_cause_that_may_pass() {
    for (why, suggests) in
        [(NotVoting::CatchingUp, false), (NotVoting::WrongClock, false), (NotVoting::VoteLogLost, true)]
    {
        let diagnosis = Diagnosis { not_voting: [(ValidatorIndex(3), why)].into(), ..Diagnosis::default() };
        let text = diagnosed(&with_reachable([true, true, true, false]), &diagnosis).1;
        assert_eq!(text.contains("validator remove"), suggests, "{text}");
    }
}

#[test]
fn a_node_that_cannot_see_the_chain_gives_its_own_cause_and_no_lost_quorum() {
    let alone = with_reachable([true, false, false, false]);
    let rotated = Diagnosis { other_keys: [1, 2, 3].map(ValidatorIndex).into(), ..Diagnosis::default() };
    for (diagnosis, expected, words) in [
        (
            Diagnosis { is_starting: true, ..Diagnosis::default() },
            HealthStatus::CatchingUp,
            "has just started",
        ),
        (rotated, HealthStatus::CatchingUp, "--trust and --peer"),
        (Diagnosis { is_partial: true, ..Diagnosis::default() }, HealthStatus::Degraded, "Ask a validator"),
        (Diagnosis::default(), HealthStatus::NoQuorum, "cannot tell whether the chain is running"),
    ] {
        let (status, text) = diagnosed(&alone, &diagnosis);
        assert!(status == expected && text.contains(words), "{status:?}: {text}");
        assert!(!text.contains("No block can be committed") && !text.contains("seal"), "{text}");
    }
}

#[test]
fn faults_that_will_stop_the_chain_later_get_a_note() {
    let seat = ValidatorIndex(1);
    let none = Diagnosis::default;
    let expiring =
        |in_days: u64| [("signer_ca".to_owned(), TimestampMs(NOW.0 + in_days * 86_400_000))].into();
    let refused = [(seat, "10.0.0.7:1: Connection refused".to_owned())].into();
    let stale = [(PublicKey([7; 32]), "it has new keys".to_owned())].into();
    for (diagnosis, expected, words) in [
        (Diagnosis { duplicated: [seat].into(), ..none() }, HealthStatus::Degraded, "Two nodes are running"),
        (
            Diagnosis { certificates: expiring(13), ..none() },
            HealthStatus::Degraded,
            "`signer_ca` expires in 13 days",
        ),
        (
            Diagnosis { undialable: refused, ..none() },
            HealthStatus::Ok,
            "cannot be dialled (10.0.0.7:1: Conn",
        ),
        (Diagnosis { cannot_sign: true, ..none() }, HealthStatus::Degraded, "signer cannot sign"),
        (Diagnosis { stale_peers: stale, ..none() }, HealthStatus::Ok, "peer 0707"),
        (Diagnosis { memory: vec!["Raise it.".to_owned()], ..none() }, HealthStatus::Ok, "Raise it."),
    ] {
        let (status, text) = diagnosed(&with_reachable([true; 4]), &diagnosis);
        assert!(status == expected && text.contains(words), "{status:?}: {text}");
    }
    assert_eq!(
        diagnosed(&with_reachable([true; 4]), &Diagnosis { certificates: expiring(14), ..none() }).1,
        ""
    );
    let waiting = NodeStatus { catching_up: true, ..with_reachable([true; 4]) };
    let (_, text) = diagnosed(&waiting, &Diagnosis { unreached_trust: Some(Epoch(3)), ..none() });
    assert!(text.starts_with("The `trust` setting names epoch 3") && !text.contains("fetching"), "{text}");
}

#[test]
fn saturated_and_stalled_links_are_named_without_degrading_health() {
    let link = |index: u8, saturated, stalled| {
        let mut link = quorate_rpc_types::links::LinkView::new(
            PublicKey([index; 32]),
            Some(ValidatorIndex(index.into())),
        );
        (link.saturated, link.stalled, link.sent_bytes_per_second) = (saturated, stalled, 800_000);
        link
    };
    let diagnosis = Diagnosis {
        links: vec![link(1, false, false), link(2, true, false), link(3, true, true)],
        ..Diagnosis::default()
    };
    let (_, text) = diagnosed(&with_reachable([true, true, false, false]), &diagnosis);
    assert!(text.contains("(validator-2) is connected, but"), "{text}");
    assert!(text.contains("(validator-3) has been unreachable"), "{text}");
    let (status, text) = diagnosed(&with_reachable([true; 4]), &diagnosis);
    assert!(text.contains("link to validator 2 (validator-2) at 6.4 Mbit/s is saturated"), "{text}");
    assert!(
        text.contains("link to validator 3 (validator-3) is stalled") && !text.contains("validator 1"),
        "{text}"
    );
    assert_eq!(status, HealthStatus::Ok);

    let mut after_burst = link(2, true, false);
    after_burst.sent_bytes_per_second = 900;
    let (_, text) = diagnosed(
        &with_reachable([true; 4]),
        &Diagnosis { links: vec![after_burst], ..Diagnosis::default() },
    );
    assert!(text.contains("(validator-2) is saturated"), "{text}");
}

#[test]
fn the_tolerance_follows_the_connections_between_the_validators() {
    let all = with_reachable([true; 4]);
    let pair = vec![[ValidatorIndex(2), ValidatorIndex(3)]];
    let relayed = Diagnosis { relayed: pair.clone(), ..Diagnosis::default() };
    let critical_relays = vec![tip().validators.validators()[0].network];
    let one_relay = Diagnosis { lost_tolerance: 1, critical_relays, ..relayed.clone() };
    let unconnected = Diagnosis { unconnected: pair, lost_tolerance: 1, ..Diagnosis::default() };
    let split = Diagnosis { is_split: true, ..unconnected.clone() };
    for (diagnosis, expected, tolerated, words) in [
        (
            relayed,
            HealthStatus::Ok,
            Some(1),
            "tolerates 1 more failure. Messages pass through a relay between validator 2",
        ),
        (one_relay, HealthStatus::Degraded, Some(0), "are: validator 0 (validator-0). Open a peer port"),
        (
            unconnected,
            HealthStatus::Degraded,
            Some(0),
            "no further failure. There is no connection between validator 2",
        ),
        (split, HealthStatus::NoQuorum, None, "no 3 of them are all connected to each other"),
    ] {
        let (status, text) = diagnosed(&all, &diagnosis);
        assert!(status == expected && text.contains(words), "{status:?}: {text}");
        assert_eq!(diagnosis.tolerated_failures(&all, &tip()), tolerated);
    }
}
