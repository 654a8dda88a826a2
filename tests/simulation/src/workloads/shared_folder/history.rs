//! Checks the requests to a shared folder against the consistency model of the manual.
//!
//! All changes and all reads of a strict relay must be linearizable. Another relay may return an old version, but
//! none that is older than one which its process has already written or returned.

use crate::world::timeline::fail;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::SocketAddr;
use std::time::Duration;

/// The number of file names.
pub(super) const FILES: usize = 3;

/// The version that each file has.
type State = [Option<u64>; FILES];

/// The effect of a request on the files with these numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// The request has found this version, or no file.
    Read(usize, Option<u64>),
    Write(usize, u64),
    Move(usize, usize),
    Delete(usize),
}

/// A request that has or may have taken effect.
#[derive(Clone, Copy, Debug)]
pub(super) struct Operation {
    pub(super) effect: Effect,
    pub(super) start: Duration,
    /// The time of the response. Without one, the change may take effect at any later time, or never.
    pub(super) end: Option<Duration>,
    /// The address of the relay, and the start of its process.
    pub(super) process: (SocketAddr, Duration),
    pub(super) is_strict: bool,
}

impl Effect {
    fn touches(self, file: usize) -> bool {
        match self {
            Self::Read(own, _) | Self::Write(own, _) | Self::Delete(own) => own == file,
            Self::Move(from, to) => from == file || to == file,
        }
    }

    /// Returns the next state, or `None` if the effect is impossible in this one.
    fn apply(self, mut state: State) -> Option<State> {
        match self {
            Self::Read(file, version) => return (state[file] == version).then_some(state),
            Self::Write(file, version) => state[file] = Some(version),
            Self::Move(from, to) => state[to] = Some(state[from].take()?),
            Self::Delete(file) => return state[file].take().and(Some(state)),
        }
        Some(state)
    }
}

impl Operation {
    fn is_read(&self) -> bool {
        matches!(self.effect, Effect::Read(..))
    }

    /// Checks whether this is a read of a file that an earlier request to the same process has touched.
    fn rereads(&self, earlier: &Self) -> bool {
        matches!(self.effect, Effect::Read(file, _) if earlier.effect.touches(file))
            && earlier.process == self.process
            && earlier.start <= self.start
    }

    fn must_follow(&self, other: &Self) -> bool {
        other.end.is_some_and(|end| end < self.start)
            && (self.is_strict || !self.is_read() || self.rereads(other))
    }
}

/// Fails unless some order of the operations explains all of them.
pub(super) fn check(history: &[Operation]) {
    if let Err(unexplained) = find_order(history) {
        fail("folder-consistency", format_args!("no order of the requests explains {unexplained:?}"));
    }
}

/// The start of an order, which explains all operations that it contains. The numbers are indexes of operations.
#[derive(Clone)]
struct Prefix {
    state: State,
    /// The operations with a response that have yet to be ordered.
    left: Vec<usize>,
    /// The changes without a response that have taken effect.
    assumed: BTreeSet<usize>,
}

/// Searches for an order. Without one, it returns an operation that the longest attempt could not explain.
///
/// A change without a response is optional, so a prefix is useless if another one reaches the same point with a
/// subset of such changes. The search tries the fewest first, because it would otherwise try all subsets.
fn find_order(history: &[Operation]) -> Result<(), Operation> {
    // A relay shows its own users the changes that it is still trying to commit.
    let is_private =
        |read: &&Operation| history.iter().any(|change| change.end.is_none() && read.rereads(change));
    let operations: Vec<_> = history.iter().filter(|operation| !is_private(operation)).collect();
    let (left, optional): (Vec<_>, Vec<_>) =
        (0..operations.len()).partition(|index| operations[*index].end.is_some());
    let mut waiting = VecDeque::from([Prefix { state: [None; FILES], left, assumed: BTreeSet::new() }]);
    let mut tried: BTreeMap<_, Vec<BTreeSet<usize>>> = BTreeMap::new();
    let mut furthest: Option<Operation> = None;
    while let Some(prefix) = waiting.pop_front() {
        let earlier = tried.entry((prefix.state, prefix.left.clone())).or_default();
        if earlier.iter().any(|assumed| assumed.is_subset(&prefix.assumed)) {
            continue;
        }
        earlier.push(prefix.assumed.clone());
        let left = || prefix.left.iter().map(|index| operations[*index]);
        let Some(first) = left().min_by_key(|operation| operation.end) else { return Ok(()) };
        furthest = furthest.filter(|furthest| furthest.end > first.end).or(Some(*first));
        let unused = optional.iter().filter(|index| !prefix.assumed.contains(index));
        let with_state = |index: &usize| Some((*index, operations[*index].effect.apply(prefix.state)?));
        let is_due = |index: usize| !left().any(|other| operations[index].must_follow(other));
        let mut possible: Vec<_> = prefix
            .left
            .iter()
            .chain(unused)
            .filter_map(with_state)
            .filter(|(index, _)| is_due(*index))
            .collect();
        // A read changes nothing, so there is no need to try it later too.
        if let Some(read) = possible.iter().copied().find(|(index, _)| operations[*index].is_read()) {
            possible = vec![read];
        }
        for (index, state) in possible {
            let mut next = Prefix { state, ..prefix.clone() };
            if operations[index].end.is_some() {
                next.left.retain(|other| *other != index);
                waiting.push_front(next);
            } else {
                next.assumed.insert(index);
                waiting.push_back(next);
            }
        }
    }
    furthest.map_or(Ok(()), Err)
}

#[cfg(test)]
mod tests {
    use super::Effect::{Delete, Move, Read, Write};
    use super::*;

    const STRICT: u16 = 0;
    const CACHING: u16 = 1;
    /// A relay whose requests get no response.
    const SILENT: u16 = 2;

    /// Checks requests that are sent one after another, each to the given relay.
    fn is_allowed(requests: &[(u16, Effect)]) -> bool {
        let operation = |(&(relay, effect), second)| Operation {
            effect,
            start: Duration::from_secs(second),
            end: (relay != SILENT).then_some(Duration::from_secs(second) + Duration::from_millis(1)),
            process: (([127, 0, 0, 1], relay).into(), Duration::ZERO),
            is_strict: relay == STRICT,
        };
        find_order(&requests.iter().zip(0..).map(operation).collect::<Vec<_>>()).is_ok()
    }

    #[test]
    fn only_a_caching_relay_may_return_an_old_version() {
        assert!(is_allowed(&[(STRICT, Write(0, 1)), (CACHING, Read(0, None))]));
        assert!(!is_allowed(&[(CACHING, Write(0, 1)), (STRICT, Read(0, None))]));
        assert!(!is_allowed(&[(CACHING, Write(0, 1)), (CACHING, Read(0, None))]));
        assert!(!is_allowed(&[(STRICT, Write(0, 1)), (CACHING, Read(0, Some(1))), (CACHING, Read(0, None))]));
        assert!(!is_allowed(&[(CACHING, Read(0, Some(1))), (STRICT, Write(0, 1))]));
    }

    #[test]
    fn a_change_without_a_response_takes_effect_at_most_once() {
        let late =
            [(SILENT, Write(0, 1)), (STRICT, Read(0, None)), (STRICT, Move(0, 1)), (STRICT, Delete(1))];
        assert!(is_allowed(&late[..2]));
        assert!(is_allowed(&late));
        assert!(!is_allowed(&[&late[..], &[(STRICT, Read(0, Some(1)))]].concat()));
    }

    #[test]
    fn the_search_does_not_try_all_subsets_of_the_changes_without_a_response() {
        let mut requests: Vec<_> = (0..40).map(|version| (SILENT, Write(0, version))).collect();
        requests.push((STRICT, Read(0, Some(7))));
        assert!(is_allowed(&requests));
        requests.push((STRICT, Read(0, None)));
        assert!(!is_allowed(&requests));
    }
}
