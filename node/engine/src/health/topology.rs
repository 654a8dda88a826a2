//! Combines the validators' reports into a picture of who reaches whom, and through which relays.
//!
//! A report counts only for its sender's own connections. A Byzantine validator can therefore make itself look cut off, which
//! it could also bring about, but it cannot change the picture of two others.

use super::tolerance::{Graph, Pair, Relays, ValidatorMask, bit};
use crate::messages::ValidatorKeys;
use crate::network::wire_format::{REPORTED_RELAYS_MAX, Report, Routes};
use quorate_p2p::NetworkKey;
use quorate_rpc::Diagnosis;
use quorate_types::codec::List;
use quorate_types::{PublicKey, ValidatorIndex};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The time for which two validators must lack a direct connection before that counts. Reports lag behind, and a restarted
/// validator connects to its peers one after the other.
const SETTLED_AFTER: Duration = Duration::from_secs(3);

/// The validators that vote.
pub(super) struct Voters<'a> {
    pub(super) validators: &'a ValidatorKeys,
    /// The index of each voting validator in ascending order, with its report if this node has one.
    pub(super) reports: Vec<(ValidatorIndex, Option<&'a Report>)>,
}

/// The connections that one validator reports.
struct Connections<'a> {
    connected: ValidatorMask,
    relayed: ValidatorMask,
    relays: &'a [PublicKey],
}

impl<'a> Connections<'a> {
    fn of(report: &'a Report) -> Self {
        let mask =
            |list: &[ValidatorIndex]| list.iter().fold(0, |mask: ValidatorMask, index| mask | bit(*index));
        let connected = mask(&report.voting) | mask(&report.not_voting);
        match &report.routes {
            Some(routes) => Self { connected, relayed: mask(&routes.relayed), relays: &routes.relays },
            None => Self { connected, relayed: 0, relays: &[] },
        }
    }
}

/// The connection between two validators.
enum Path {
    Direct,
    /// The connection is relayed, and needs one of these relays. `None` stands for more than can be reported.
    Relayed(Option<Relays>),
    Missing,
}

/// Returns the connection between two validators. `ends` has the reported connections of each, if there is a report,
/// and the index of the other.
fn path(ends: [(Option<&Connections<'_>>, ValidatorIndex); 2]) -> Path {
    let known = ends.into_iter().filter_map(|(reported, other)| Some((reported?, bit(other))));
    if known.clone().any(|(reported, other)| reported.connected & other == 0) {
        return Path::Missing;
    }
    let is_relayed = known.clone().all(|(reported, other)| reported.relayed & other != 0);
    let lists = known.map(|(reported, _)| reported.relays);
    let Some(shortest) = lists.clone().min_by_key(|list| list.len()).filter(|_| is_relayed) else {
        return Path::Direct;
    };
    // A full list may omit any relay.
    let mut complete = lists.filter(|list| list.len() < REPORTED_RELAYS_MAX).peekable();
    if complete.peek().is_none() {
        return Path::Relayed(None);
    }
    let common = shortest.iter().filter(|relay| complete.clone().all(|list| list.contains(relay)));
    let common: Relays = common.map(|relay| NetworkKey(relay.0)).collect();
    // The lists are disjoint while one end has already moved to another relay.
    if common.is_empty() { Path::Missing } else { Path::Relayed(Some(common)) }
}

/// Tracks since when each pair of voting validators has had no direct connection, by their network keys.
#[derive(Default)]
pub(super) struct Topology(BTreeMap<[Option<NetworkKey>; 2], Instant>);

impl Topology {
    /// Adds the findings about missing and relayed connections to a diagnosis.
    pub(super) fn diagnose(&mut self, now: Instant, voters: &Voters<'_>, diagnosis: &mut Diagnosis) {
        let before = std::mem::take(&mut self.0);
        let connections: Vec<_> =
            voters.reports.iter().map(|(index, report)| (*index, report.map(Connections::of))).collect();
        let mut graph = Graph::new(voters.validators, connections.iter().map(|(index, _)| *index));
        for (position, (one, of_one)) in connections.iter().enumerate() {
            for (other, of_other) in &connections[position + 1..] {
                let path = path([(of_one.as_ref(), *other), (of_other.as_ref(), *one)]);
                if matches!(path, Path::Direct) {
                    continue;
                }
                let pair: Pair = [*one, *other];
                let keys = pair.map(|index| voters.validators.key(index));
                let since = before.get(&keys).copied().unwrap_or(now);
                self.0.insert(keys, since);
                if now < since + SETTLED_AFTER {
                    continue;
                }
                if let Path::Relayed(relays) = path {
                    diagnosis.relayed.push(pair);
                    relays.into_iter().for_each(|relays| graph.depend(pair, relays));
                } else {
                    diagnosis.unconnected.push(pair);
                    graph.depend(pair, Relays::new());
                }
            }
        }
        let verdict = graph.assess();
        (diagnosis.is_split, diagnosis.lost_tolerance) = (verdict.is_split, verdict.lost_tolerance);
        diagnosis.critical_relays = verdict.critical_relays.iter().map(|relay| PublicKey(relay.0)).collect();
    }
}

/// Returns this node's report of its relayed connections. `capable` has the connected peers that report that they relay.
pub(super) fn routes(
    validators: &ValidatorKeys,
    relayed: &BTreeMap<NetworkKey, NetworkKey>,
    capable: impl Iterator<Item = NetworkKey>,
) -> Routes {
    let routed: Vec<_> =
        validators.iter().filter_map(|(index, key)| Some((index, *relayed.get(&key)?))).collect();
    if routed.is_empty() {
        return Routes::default();
    }
    let in_use: Relays = routed.iter().map(|(_, relay)| *relay).collect();
    let spare = capable.filter(|peer| !relayed.contains_key(peer) && !in_use.contains(peer));
    let relays =
        in_use.iter().copied().chain(spare).take(REPORTED_RELAYS_MAX).map(|relay| PublicKey(relay.0));
    Routes {
        relayed: List::new(routed.iter().map(|(index, _)| *index).collect()).unwrap_or_default(),
        relays: List::new(relays.collect()).unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn key(number: u8) -> NetworkKey {
        NetworkKey([number; 32])
    }

    fn validator_keys() -> ValidatorKeys {
        (0..4).map(key).collect()
    }

    /// Returns the report of a validator that reaches the others directly, except those in `missing` and `relayed`.
    fn report(missing: &[u16], relayed: &[u8], relays: &[u8]) -> Report {
        let voting = (0..4).filter(|index| !missing.contains(index)).map(ValidatorIndex).collect();
        let relayed = relayed.iter().map(|peer| (key(*peer), key(relays[0]))).collect();
        let routes = routes(&validator_keys(), &relayed, relays.iter().copied().map(key));
        Report { voting: List::new(voting).unwrap(), routes: Some(routes), ..Report::default() }
    }

    /// Returns the diagnosis for the first validators, once their reports have stayed the same for long enough.
    fn diagnose(reports: &[Option<Report>]) -> Diagnosis {
        let validators = validator_keys();
        let now = Instant::now();
        let mut topology = Topology::default();
        let reports = (0..).map(ValidatorIndex).zip(reports.iter().map(Option::as_ref)).collect();
        let voters = Voters { validators: &validators, reports };
        let mut diagnosis = Diagnosis::default();
        topology.diagnose(now, &voters, &mut diagnosis);
        assert_eq!(diagnosis, Diagnosis::default(), "nothing counts at once");
        topology.diagnose(now + SETTLED_AFTER, &voters, &mut diagnosis);
        diagnosis
    }

    #[test]
    fn a_missing_connection_costs_the_tolerance_and_then_the_quorum() {
        let reports = [Some(report(&[1], &[], &[])), None, Some(report(&[], &[], &[])), None];
        let four = diagnose(&reports);
        let three = diagnose(&reports[..3]);
        assert_eq!(four.unconnected, [[ValidatorIndex(0), ValidatorIndex(1)]]);
        assert_eq!((four.lost_tolerance, four.is_split, three.is_split), (1, false, true));
    }

    #[test]
    fn only_relays_that_both_ends_reach_count() {
        let with = |one: &[u8], other: &[u8]| {
            diagnose(&[Some(report(&[], &[1], one)), Some(report(&[], &[0], other)), None, None])
        };
        let single = with(&[3, 7], &[3, 9]);
        assert_eq!((single.lost_tolerance, single.relayed.len()), (1, 1));
        assert_eq!(single.critical_relays, [PublicKey([3; 32])]);
        assert_eq!(with(&[3, 8], &[3, 8]).lost_tolerance, 0);
        let many: Vec<u8> = (10..50).collect();
        assert_eq!([with(&many, &many).lost_tolerance, with(&many, &[3]).lost_tolerance], [0, 1]);
    }

    #[test]
    fn one_false_report_cannot_split_the_others() {
        let honest = || Some(report(&[], &[], &[]));
        let mut false_report = report(&[0, 1, 2, 3], &[0, 1], &[9]);
        false_report.not_voting = List::new(vec![ValidatorIndex(u16::MAX)]).unwrap();
        let diagnosis = diagnose(&[honest(), honest(), honest(), Some(false_report)]);
        assert!(!diagnosis.is_split && diagnosis.unconnected.iter().all(|pair| pair[1] == ValidatorIndex(3)));
    }
}
