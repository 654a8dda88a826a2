//! Why no block is committed, in words.

use super::now;
use crate::view::{NodeStatus, NodeView};
use quorate_ledger::Tip;
use quorate_rpc_types::node::{AbsentView, Health, HealthStatus};
use quorate_types::text::shown;
use quorate_types::{TimestampMs, ValidatorIndex};

/// Clocks that are so far apart get a note: half of what a block's time may be ahead by default.
const CLOCK_APART_MS: u64 = 1_000;
/// What a validator said of its clock counts for so long.
const SAID_MS: u64 = 5_000;
/// Transactions that wait for so long without any commit get a note.
const STALLED_MS: u64 = 2_000;

impl NodeView {
    /// Whether blocks are committed, and if not, what is missing.
    #[must_use]
    pub fn health(&self) -> Health {
        let (node, tip) = self.seated();
        let (mut health, bases) = (judge(&node, &tip, now()), self.reader.shelf().status());
        let damaged = bases.bases.iter().filter(|(_, damage)| damage.is_some());
        health.notes.extend(
            damaged
                .map(|(id, _)| format!("The base at height {} is damaged; this node mends it.", id.height)),
        );
        health.notes.extend(bases.waits.map(|why| format!("This node waits: {why}.")));
        health
    }
}

/// What the node knows, judged at a time.
fn judge(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Health {
    let set = &tip.validators;
    let quorum = set.quorum().q();
    let mut absent = Vec::new();
    for (index, validator) in set.seats() {
        let heard = node.validators.get(usize::from(index.0)).copied().unwrap_or_default();
        if !heard.present {
            let (name, last_heard_ms) = (validator.name.to_string(), heard.last_heard);
            absent.push(AbsentView { validator: index, name, last_heard_ms, chain_id: heard.elsewhere });
        }
    }
    let present = set.validators().len() - absent.len();
    // What one validator says of itself is worth a look, and says nothing of the network.
    let (counting, hearsay) = (notes(node, tip, now), single_clocks(node, tip, now));
    // Who lacks blocks may know only validators of long ago, whose keys nobody uses any more.
    let is_behind = node.catching_up
        && node.peers.iter().flat_map(|peer| &peer.said).any(|said| said.height > tip.height);
    let steps = if is_behind { Vec::new() } else { next_steps(node, &absent, present.checked_sub(quorum)) };
    let (status, reason) = if let Some(halted) = &node.halted {
        (HealthStatus::Halted, Some(format!("This node takes no part: {halted}.")))
    } else if present < quorum && !is_behind {
        (HealthStatus::NoQuorum, Some(no_quorum(&absent, node, present, quorum, now)))
    } else if node.catching_up {
        let reason = "This node lacks committed blocks and is fetching them.";
        (HealthStatus::CatchingUp, Some(reason.to_owned()))
    } else if let Some(lost) = &node.record_lost {
        (HealthStatus::RecordLost, Some(format!("This node follows without voting: {lost}.")))
    } else if !absent.is_empty() {
        let reason = format!("Blocks can be committed, but {}.", missing(&absent, node, now));
        (HealthStatus::Degraded, Some(reason))
    } else if let Some(note) = counting.first() {
        (HealthStatus::Degraded, Some(note.clone()))
    } else {
        (HealthStatus::Ok, None)
    };
    // A set has at most 128 seats.
    let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
    Health {
        status,
        reason,
        height: tip.height,
        timestamp_ms: tip.timestamp_ms,
        quorum: count(quorum),
        present: count(present),
        absent,
        notes: counting.into_iter().chain(hearsay).chain(steps).collect(),
    }
}

/// What to do about seats that are not heard. `spare`: how many more may fail; `None`: too many have.
fn next_steps(node: &NodeStatus, absent: &[AbsentView], spare: Option<usize>) -> Vec<String> {
    // This node says itself what it lacks, and another genesis document needs no other seat.
    let gone = absent.iter().filter(|one| Some(one.validator) != node.me && one.chain_id.is_none());
    let names: Vec<_> = gone.map(|one| shown(&one.name)).collect();
    let (is, them, name) = match &names[..] {
        [] => return Vec::new(),
        [name] => ("is", "it", argument(name)),
        _ => ("are", "them", "NAME"),
    };
    let gone = format!("{} {is} gone", names.join(", "));
    let danger = match spare {
        // An observer may merely be connected to few.
        None if node.me.is_none() => {
            let unheard = "This node has no seat, so the validators may be well and merely not let it in: ask one of them. \
                Members admit a newcomer by `quorate validator approve`, an observer by `peers`.";
            return vec![unheard.to_owned()];
        }
        None => {
            let last_resort = "No seat can change without a quorum. Only if so many disks or keys are lost for good that \
                there will be none again: each survivor stops its node and runs `quorate validator seal`, which cannot be \
                undone; `quorate genesis succeed` then carries the state into a new chain.";
            return vec![last_resort.to_owned()];
        }
        Some(0) => format!("{gone}; one more and nothing is committed: start or replace {them} now."),
        Some(spare) => format!("{gone}; {spare} more may fail and blocks are still committed."),
    };
    let ways = format!(
        "A lost disk or key: its operator runs `quorate validator renew`. To replace it: a quorum runs `quorate validator \
         approve CARD --for {name}`, then the newcomer `quorate validator join`. To go on without it: `quorate validator \
         approve --remove {name}`, then `quorate validator remove`."
    );
    vec![danger, ways]
}

/// A name in a command that people paste into a shell. Members choose their names, so only a plain one goes there.
fn argument(name: &str) -> &str {
    let plain = name.starts_with(char::is_alphanumeric)
        && name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
    if plain { name } else { "NAME" }
}

fn no_quorum(
    absent: &[AbsentView],
    node: &NodeStatus,
    present: usize,
    quorum: usize,
    now: TimestampMs,
) -> String {
    let needed = quorum - present;
    let those = if needed == absent.len() { "them".to_owned() } else { format!("{needed} of them") };
    let silent = absent.iter().filter(|one| one.chain_id.is_none()).count();
    let remedy = if silent < needed {
        "all need the same genesis document".to_owned()
    } else {
        format!("start {those}, or mend the network between")
    };
    format!(
        "No block can be committed: {}. {present} of {} validators are here, {quorum} are needed: {remedy}.",
        missing(absent, node, now),
        present + absent.len(),
    )
}

/// Who is not heard, since when, and what came of dialling them.
fn missing(absent: &[AbsentView], node: &NodeStatus, now: TimestampMs) -> String {
    let one = |one: &AbsentView| {
        if let Some(chain) = one.chain_id {
            return format!(
                "validator {} ({}) has another genesis document, that of chain {chain}",
                one.validator,
                shown(&one.name)
            );
        }
        let since = match one.last_heard_ms {
            Some(heard) => format!("for {}", span(now.0.saturating_sub(heard.0))),
            None => "since this node started".to_owned(),
        };
        let dialled = node.unreached.get(&one.validator);
        let dialled = dialled.map_or_else(String::new, |why| format!(" (dialled {why})"));
        format!("validator {} ({}) has not been heard {since}{dialled}", one.validator, shown(&one.name))
    };
    absent.iter().map(one).collect::<Vec<_>>().join(", ")
}

/// How a seat is called.
fn named(tip: &Tip, index: ValidatorIndex) -> String {
    let name = tip.validators.get(index).map_or_else(String::new, |seat| format!(" ({})", shown(&seat.name)));
    format!("validator {index}{name}")
}

/// How far the clocks of other validators are ahead, where that is more than what asking them took.
fn clocks(node: &NodeStatus, now: TimestampMs) -> Vec<(ValidatorIndex, i64)> {
    let said = node.peers.iter().filter_map(|peer| Some((peer.validator?, peer.said.as_ref()?)));
    let said = said.filter(|(_, said)| now.0.saturating_sub(said.at_ms.0) <= SAID_MS);
    let apart = said.filter(|(_, said)| {
        said.clock_ahead_ms.unsigned_abs() > CLOCK_APART_MS.max(said.round_trip_us / 2_000)
    });
    apart.map(|(index, said)| (index, said.clock_ahead_ms)).collect()
}

/// By how much this node's clock differs from others: the least of what f+1 validators say, one of which is honest.
fn own_clock(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Option<i64> {
    let mut apart: Vec<_> = clocks(node, now).into_iter().map(|(_, ahead)| ahead).collect();
    apart.sort_unstable();
    let (f, last) = (tip.validators.quorum().f(), apart.len().checked_sub(1)?);
    let ahead = last.checked_sub(f).map(|at| apart[at]).filter(|ahead| *ahead > 0);
    ahead.or_else(|| apart.get(f).copied().filter(|ahead| *ahead < 0))
}

/// The clocks that are apart, if they are too few to say anything of this node's.
fn single_clocks(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Vec<String> {
    let few = own_clock(node, tip, now).is_none();
    let note = |(index, ahead): (ValidatorIndex, i64)| {
        let (way, apart) = (if ahead > 0 { "ahead of" } else { "behind" }, span(ahead.unsigned_abs()));
        format!("The clock of {} is {apart} {way} this node's: set both by NTP.", named(tip, index))
    };
    clocks(node, now).into_iter().filter(|_| few).map(note).collect()
}

/// What somebody should look at.
fn notes(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Vec<String> {
    let mut notes = Vec::new();
    if let Some(ahead) = own_clock(node, tip, now) {
        let (way, apart) = (if ahead > 0 { "behind" } else { "ahead of" }, span(ahead.unsigned_abs()));
        let of = clocks(node, now).into_iter().filter(|(_, one)| (*one > 0) == (ahead > 0));
        let of: Vec<_> = of.map(|(index, _)| named(tip, index)).collect();
        notes.push(format!("This node's clock is {apart} {way} that of {}: set it by NTP.", of.join(", ")));
    }
    let stalled = node.stalled_since.map_or(0, |since| now.0.saturating_sub(since.0));
    if stalled >= STALLED_MS {
        notes.push(format!(
            "{} transactions have waited for {} without a block; view {} is led by {}.",
            node.mempool_transactions,
            span(stalled),
            node.view,
            named(tip, node.primary),
        ));
    }
    notes
}

/// A time as people say it.
fn span(ms: u64) -> String {
    match ms / 1_000 {
        0 => format!("{ms} ms"),
        seconds @ 1..120 => format!("{seconds} s"),
        seconds @ 120..7_200 => format!("{} min", seconds / 60),
        seconds @ 7_200..172_800 => format!("{} h", seconds / 3_600),
        seconds => format!("{} days", seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::{PeerInfo, Presence};
    use quorate_rpc_types::node::PeerSaid;
    use quorate_types::block::BlockResult;
    use quorate_types::ids::{MerkleRoot, StateRoot};
    use quorate_types::validator::fixture::validator_set;
    use quorate_types::{BlockHash, ChainId, Epoch, Height, PublicKey};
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

    fn hearing(present: [bool; 4]) -> NodeStatus {
        let heard =
            |present| Presence { present, last_heard: Some(TimestampMs(NOW.0 - 5_000)), elsewhere: None };
        NodeStatus { voting: true, validators: present.map(heard).to_vec(), ..NodeStatus::default() }
    }

    #[test]
    fn who_is_missing_and_what_is_needed() {
        assert_eq!(judge(&hearing([true; 4]), &tip(), NOW).status, HealthStatus::Ok);
        let one = judge(&hearing([true, true, false, true]), &tip(), NOW);
        assert_eq!((one.status, one.present, one.absent.len()), (HealthStatus::Degraded, 3, 1));
        let two = judge(&hearing([true, false, false, true]), &tip(), NOW);
        assert_eq!((two.status, two.quorum), (HealthStatus::NoQuorum, 3));
        let reason = two.reason.unwrap();
        let mut dialled = hearing([true, false, false, true]);
        dialled.unreached.insert(ValidatorIndex(1), "10.0.0.7:1: Connection refused".to_owned());
        let why = judge(&dialled, &tip(), NOW).reason.unwrap();
        assert!(why.contains("(dialled 10.0.0.7:1: Connection refused), validator 2"), "{why}");
        for word in ["validator 1 (", "validator 2 (", "for 5 s", "3 are needed", "start 1 of them"] {
            assert!(reason.contains(word), "{word}: {reason}");
        }
    }

    #[test]
    fn the_next_step_is_named_by_its_command() {
        let notes = |node: &NodeStatus, tip: &Tip| judge(node, tip, NOW).notes.join(" ");
        let mut node = NodeStatus { me: Some(ValidatorIndex(0)), ..hearing([true, true, false, true]) };
        let one = notes(&node, &tip());
        assert!(one.starts_with("validator-2 is gone; one more and nothing is committed"), "{one}");
        for command in ["renew`", "approve CARD --for validator-2`", "join`", "approve --remove validator-2`"]
        {
            assert!(one.contains(&format!("`quorate validator {command}")) && !one.contains("seal"), "{one}");
        }
        let mut of_seven = node.clone();
        of_seven.validators.extend([node.validators[0]; 3]);
        let seven = Tip { validators: Arc::new(validator_set(7)), ..tip() };
        assert!(notes(&of_seven, &seven).contains("is gone; 1 more may fail"));
        node.validators[1].present = false;
        let two = notes(&node, &tip());
        assert!(two.contains("`quorate validator seal`") && !two.contains("renew"), "{two}");
        let observer = notes(&NodeStatus { me: None, ..node }, &tip());
        assert!(
            observer.contains("not let it in") && !observer.contains("seal"),
            "it cannot know: {observer}"
        );
        assert_eq!(["bänk-c", "a; b", "--all"].map(argument), ["bänk-c", "NAME", "NAME"]);
    }

    #[test]
    fn who_fetches_old_epochs_does_not_miss_their_validators() {
        let peers = clocks_ahead(&[0]).peers;
        let node =
            NodeStatus { catching_up: true, me: Some(ValidatorIndex(0)), peers, ..hearing([false; 4]) };
        let behind = judge(&node, &Tip { height: Height(1), ..tip() }, NOW);
        assert_eq!((behind.status, behind.notes.len()), (HealthStatus::CatchingUp, 0));
        assert_eq!(judge(&node, &tip(), NOW).status, HealthStatus::NoQuorum, "nobody has more");
    }

    #[test]
    fn another_genesis_document_is_no_matter_of_the_network() {
        let mut node = hearing([true, false, false, true]);
        let reason = |node: &NodeStatus| judge(node, &tip(), NOW).reason.unwrap();
        node.validators[2].elsewhere = Some(ChainId([7; 32]));
        // The silent one would do.
        assert!(reason(&node).contains("of chain 0707") && reason(&node).contains("start 1 of them"));
        node.validators[1].elsewhere = Some(ChainId([7; 32]));
        assert!(reason(&node).contains("all need the same genesis document"));
    }

    /// The clocks of validators from 1 on are so far ahead.
    fn clocks_ahead(ahead: &[i64]) -> NodeStatus {
        let peer = |(index, ahead): (u16, &i64)| {
            let said = PeerSaid {
                at_ms: NOW,
                height: Height(9),
                version: "1".to_owned(),
                round_trip_us: 900,
                clock_ahead_ms: *ahead,
            };
            let network = PublicKey([1; 32]);
            PeerInfo { network, validator: Some(ValidatorIndex(index)), said: Some(said) }
        };
        NodeStatus { peers: (1..).zip(ahead).map(peer).collect(), ..hearing([true; 4]) }
    }

    #[test]
    fn one_clock_is_noted_and_f_plus_one_say_that_this_node_s_is_wrong() {
        let judged = |ahead: &[i64]| judge(&clocks_ahead(ahead), &tip(), NOW);
        assert!(judged(&[1_000, -1_000, 0]).notes.is_empty());
        let one = judged(&[0, -4_000, 0]);
        assert_eq!((one.status, one.notes.len()), (HealthStatus::Ok, 1));
        assert!(one.notes[0].contains("validator 2 (validator-2) is 4 s behind this"), "{:?}", one.notes);
        let apart = judged(&[9_000, -4_000, 0]);
        assert_eq!((apart.status, apart.notes.len()), (HealthStatus::Ok, 2), "they do not agree");
        for (ahead, words) in [
            ([5_000, i64::MAX, 6_000], "6 s behind that of validator 1"),
            ([-5_000, i64::MAX, -6_000], "5 s ahead of that of validator 1"),
        ] {
            let own = judged(&ahead);
            assert_eq!((own.status, own.notes.len()), (HealthStatus::Degraded, 1));
            assert!(own.notes[0].contains(words), "{:?}", own.notes);
        }
        let mut old = clocks_ahead(&[5_000, 5_000, 5_000]);
        old.peers.iter_mut().flat_map(|peer| &mut peer.said).for_each(|said| said.at_ms.0 -= SAID_MS + 1);
        assert_eq!(judge(&old, &tip(), NOW).status, HealthStatus::Ok, "nobody has said so lately");
    }

    #[test]
    fn transactions_that_wait_are_noted() {
        let stalled_since = Some(TimestampMs(NOW.0 - 3_000));
        let node = NodeStatus { stalled_since, ..clocks_ahead(&[0, -4_000]) };
        let health = judge(&node, &tip(), NOW);
        assert_eq!((health.status, health.notes.len()), (HealthStatus::Degraded, 2));
        assert!(health.notes[0].contains("waited for 3 s"), "{:?}", health.notes);
        assert_eq!(health.reason.as_ref(), health.notes.first());
    }
}
