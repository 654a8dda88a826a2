//! Checks that the clients' operations and queries are linearizable.
//!
//! The chain claims an order of the operations, so no search is needed. That order must give every reply in the model, and
//! must respect real time. A query has no place in it, and gets the earliest one that real time and its reply allow.

use super::model::{Request, Store};
use std::collections::BTreeMap;
use std::time::Duration;

/// The calls of all clients by their numbers.
pub(super) type History = BTreeMap<u64, Call>;

/// A query, or an operation with all its repetitions under one idempotency key.
#[derive(Debug)]
pub(super) struct Call {
    pub(super) request: Request,
    /// The time in the plan at which the first attempt began.
    pub(super) invoked: Duration,
    pub(super) outcome: Outcome,
}

/// The result of a call, as its client knows it.
#[derive(Debug)]
pub(super) enum Outcome {
    /// The operation has certainly not been executed.
    Refused,
    /// The operation may be executed at any time after its invocation, or never.
    Unknown,
    /// The operation was first acknowledged at this time. The reply is missing if the nodes had pruned the receipt.
    Executed { returned: Duration, reply: Option<String> },
    /// The query was answered at this time.
    Read { returned: Duration, reply: String },
}

/// A successful operation in the chain.
pub(super) struct Execution {
    /// The number of the call.
    pub(super) call: u64,
    pub(super) reply: String,
}

/// The name of a check that has failed, with the evidence.
#[derive(Debug)]
pub(super) struct Violation {
    pub(super) check: &'static str,
    pub(super) text: String,
}

/// A point in the order. A query of the state after `n` operations is at `2n`, and the next operation is at `2n + 1`.
type Point = usize;

impl Call {
    const fn returned(&self) -> Option<Duration> {
        match self.outcome {
            Outcome::Executed { returned, .. } | Outcome::Read { returned, .. } => Some(returned),
            Outcome::Refused | Outcome::Unknown => None,
        }
    }
}

/// Checks a history against the chain's operations, and returns the store that they must have left.
pub(super) fn check(history: &History, order: &[Execution]) -> Result<Store, Violation> {
    check_exactly_once(history, order)?;
    let mut states = replay(history, order)?;
    check_real_time(history, order, &states)?;
    Ok(states.pop().unwrap_or_default())
}

fn check_exactly_once(history: &History, order: &[Execution]) -> Result<(), Violation> {
    for (number, call) in history {
        let times = order.iter().filter(|execution| execution.call == *number).count();
        let allowed = match call.outcome {
            Outcome::Refused | Outcome::Read { .. } => 0..=0,
            Outcome::Unknown => 0..=1,
            Outcome::Executed { .. } => 1..=1,
        };
        if !allowed.contains(&times) {
            let text = format!("the chain has executed {call:?} {times} times");
            return Err(Violation { check: "exactly-once", text });
        }
    }
    Ok(())
}

/// Compares the replies with the model's, and returns the empty store and the store after each operation.
fn replay(history: &History, order: &[Execution]) -> Result<Vec<Store>, Violation> {
    let mut store = Store::default();
    let mut states = vec![store.clone()];
    for Execution { call, reply } in order {
        let Some(call) = history.get(call) else {
            let text = format!("the chain has executed call {call}, which no client has made");
            return Err(Violation { check: "exactly-once", text });
        };
        let expected = store.execute(&call.request);
        let is_misreported =
            matches!(&call.outcome, Outcome::Executed { reply: Some(received), .. } if received != reply);
        if *reply != expected || is_misreported {
            let text = format!("the chain replies {reply:?} and the model {expected:?} to {call:?}");
            return Err(Violation { check: "wrong-execution", text });
        }
        states.push(store.clone());
    }
    Ok(states)
}

/// Places each call at or after all those that had returned before its invocation. The earliest place for a query leaves
/// the most room for later calls, so this finds a linearization if the order has one.
fn check_real_time(history: &History, order: &[Execution], states: &[Store]) -> Result<(), Violation> {
    let mut calls: Vec<_> = history.iter().collect();
    calls.sort_by_key(|(_, call)| call.invoked);
    let mut placed: Vec<(Point, &Call)> = Vec::new();
    for (number, call) in calls {
        let has_returned = |other: &Call| other.returned().is_some_and(|returned| returned < call.invoked);
        let latest = placed.iter().filter(|(_, other)| has_returned(other)).max_by_key(|(point, _)| *point);
        let earliest = latest.map_or(0, |(point, _)| *point);
        let point = if let Outcome::Read { reply, .. } = &call.outcome {
            let matching = (0..states.len()).filter(|at| states[*at].get(call.request.key) == reply);
            matching.map(|at| 2 * at).find(|point| *point >= earliest)
        } else if let Some(at) = order.iter().position(|execution| execution.call == *number) {
            Some(2 * at + 1).filter(|point| *point >= earliest)
        } else {
            continue;
        };
        let Some(point) = point else {
            let text = format!("{call:?} cannot take effect after {:?}", latest.map(|(_, other)| other));
            return Err(Violation { check: "not-linearizable", text });
        };
        placed.push((point, call));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::model::Action;
    use super::*;
    use std::ops::Range;

    fn call(action: Action, invoked: u64, outcome: Outcome) -> Call {
        Call { request: Request { key: "a", action }, invoked: Duration::from_secs(invoked), outcome }
    }

    fn put(value: &str) -> Action {
        Action::Put(value.to_owned())
    }

    fn executed(action: Action, seconds: Range<u64>, reply: &str) -> Call {
        let returned = Duration::from_secs(seconds.end);
        call(action, seconds.start, Outcome::Executed { returned, reply: Some(reply.to_owned()) })
    }

    fn read(seconds: Range<u64>, reply: &str) -> Call {
        let returned = Duration::from_secs(seconds.end);
        call(Action::Get, seconds.start, Outcome::Read { returned, reply: reply.to_owned() })
    }

    /// Returns the key's final value, or the check that fails. `order` has the calls' indexes with the chain's replies.
    fn verdict<const N: usize>(calls: [Call; N], order: &[(u64, &str)]) -> Result<String, &'static str> {
        let order: Vec<_> =
            order.iter().map(|(call, reply)| Execution { call: *call, reply: (*reply).to_owned() }).collect();
        let checked = check(&(0..).zip(calls).collect(), &order);
        checked.map(|store| store.get("a").to_owned()).map_err(|violation| violation.check)
    }

    #[test]
    fn overlapping_calls_take_effect_in_any_order() {
        let swap = |old: &str, new: &str| Action::Swap { old: old.to_owned(), new: new.to_owned() };
        let calls = [
            executed(swap("x", "y"), 0..9, "x"),
            executed(put("x"), 1..9, ""),
            read(2..8, "y"),
            read(3..4, ""),
            executed(swap("x", "z"), 10..11, "y"),
            executed(Action::Append("!".to_owned()), 12..13, "y"),
        ];
        assert_eq!(verdict(calls, &[(1, ""), (0, "x"), (4, "y"), (5, "y")]).unwrap(), "y!");
    }

    #[test]
    fn a_stale_read_fails() {
        let calls = [executed(put("x"), 0..1, ""), read(2..3, "")];
        assert_eq!(verdict(calls, &[(0, "")]), Err("not-linearizable"));
    }

    #[test]
    fn a_read_that_is_older_than_an_earlier_one_fails() {
        let calls = [executed(put("x"), 0..9, ""), read(1..2, "x"), read(3..4, "")];
        assert_eq!(verdict(calls, &[(0, "")]), Err("not-linearizable"));
    }

    #[test]
    fn a_read_of_a_later_or_uncommitted_write_fails() {
        let later = [read(0..1, "x"), executed(put("x"), 2..3, "")];
        assert_eq!(verdict(later, &[(1, "")]), Err("not-linearizable"));
        let uncommitted = [call(put("x"), 0, Outcome::Unknown), read(1..2, "x")];
        assert_eq!(verdict(uncommitted, &[]), Err("not-linearizable"));
    }

    #[test]
    fn an_order_against_real_time_fails() {
        let calls = [executed(put("x"), 0..1, "y"), executed(put("y"), 2..3, "")];
        assert_eq!(verdict(calls, &[(1, ""), (0, "y")]), Err("not-linearizable"));
    }

    #[test]
    fn a_lost_operation_fails() {
        assert_eq!(verdict([executed(put("x"), 0..1, "")], &[]), Err("exactly-once"));
    }

    #[test]
    fn a_repeated_operation_fails() {
        for call in [executed(put("x"), 0..1, ""), call(put("x"), 0, Outcome::Unknown)] {
            assert_eq!(verdict([call], &[(0, ""), (0, "x")]), Err("exactly-once"));
        }
    }

    #[test]
    fn an_operation_that_was_refused_or_never_sent_fails() {
        assert_eq!(verdict([call(put("x"), 0, Outcome::Refused)], &[(0, "")]), Err("exactly-once"));
        assert_eq!(verdict([], &[(0, "")]), Err("exactly-once"));
    }

    #[test]
    fn a_wrong_reply_fails_in_the_chain_and_at_the_client() {
        for in_chain in ["wrong", ""] {
            let calls = [executed(put("x"), 0..1, "wrong")];
            assert_eq!(verdict(calls, &[(0, in_chain)]), Err("wrong-execution"));
        }
    }

    #[test]
    fn an_unknown_operation_takes_effect_late_or_never() {
        let calls = || [call(put("x"), 0, Outcome::Unknown), executed(put("y"), 1..2, ""), read(3..4, "y")];
        assert_eq!(verdict(calls(), &[(1, ""), (0, "y")]).unwrap(), "x");
        assert_eq!(verdict(calls(), &[(1, "")]).unwrap(), "y");
    }
}
