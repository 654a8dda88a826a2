//! A test harness that runs a service on several simulated nodes, and compares their results.

use super::error::Error;
use super::interface::{Operation, Service};
use super::invocation::{Invoked, execute};
use super::store::{Key, Writes};
use crate::contracts::{SERVICE, TRANSACTION_GAS_MAX};
use crate::ids::{Height, TimestampMs};
use crate::state::{DataEntry, StateError, StateKey, StateReader, StateValue};
use std::fmt;
use std::time::Duration;

/// The block time of the first operation. Each further one is a second later.
const START_MS: u64 = 1_800_000_000_000;

/// The way in which a simulated node runs, which must not affect its results.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Node {
    Plain,
    Restarting,
    Repeating,
    Late,
}

impl Node {
    const fn describe(self) -> &'static str {
        match self {
            Self::Plain => "another node",
            Self::Restarting => "a node that restarts before each operation",
            Self::Repeating => "a node that executes each operation twice and discards the first result",
            Self::Late => "a node that runs a second later",
        }
    }
}

/// The first operation whose result differs between two nodes.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[error("the operation at index {index}, {operation}, is not deterministic. {difference}")]
#[non_exhaustive]
pub struct Divergence {
    /// The operation's position in the list, starting at 0.
    pub index: usize,
    operation: String,
    difference: String,
}

// `unwrap` prints this form.
impl fmt::Debug for Divergence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Executes the operations in order on five simulated nodes, and returns each one's reply or error. `new_service` starts a node.
///
/// Each node has its own thread and store. One restarts before each operation, one executes each operation twice, and one runs a
/// second later, so the call takes over a second. This finds state outside the store, clocks, randomness and the order of a
/// `HashMap`, if they affect these operations. All nodes run one build on one machine, so it cannot find a dependence on either.
///
/// # Errors
/// Names the first operation whose reply, error, writes or gas differ between the nodes.
///
/// # Panics
/// Panics if `new_service` does, or if no thread can be started.
pub fn check_determinism<S: Service>(
    new_service: impl Fn() -> S + Sync,
    operations: &[Operation<'_>],
) -> Result<Vec<Result<Vec<u8>, Error>>, Divergence> {
    let on_own_thread = |node| {
        let joined = std::thread::scope(|scope| scope.spawn(|| run(node, &new_service, operations)).join());
        joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    };
    let expected = on_own_thread(Node::Plain);
    let others =
        [Node::Plain, Node::Restarting, Node::Repeating, Node::Late].map(|node| (node, on_own_thread(node)));
    for (index, first) in expected.iter().enumerate() {
        if let Some((node, results)) = others.iter().find(|(_, results)| results[index] != *first) {
            let [one, other] = difference(first, &results[index]);
            return Err(Divergence {
                index,
                operation: quoted(operations[index].bytes),
                difference: format!("On one node it {one}, but on {} it {other}", node.describe()),
            });
        }
    }
    Ok(expected.into_iter().map(|result| result.reply).collect())
}

/// The store of a simulated node.
#[derive(Default)]
struct Memory(Writes);

impl StateReader for Memory {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        let StateKey::Data(_, key) = key else { return Ok(None) };
        let owner = SERVICE.account();
        let entry = |value| StateValue::Data(DataEntry { owner, payer: owner, value, height: Height::ZERO });
        Ok(self.0.get(key).cloned().flatten().map(entry))
    }
}

fn run<S: Service>(node: Node, new_service: &impl Fn() -> S, operations: &[Operation<'_>]) -> Vec<Invoked> {
    if node == Node::Late {
        std::thread::sleep(Duration::from_secs(1));
    }
    let mut service = new_service();
    let mut memory = Memory::default();
    let mut results = Vec::new();
    for (operation, seconds) in operations.iter().zip(0..) {
        if node == Node::Restarting {
            service = new_service();
        }
        let time_ms = TimestampMs(START_MS + 1_000 * seconds);
        let attempt = || execute(&service, &memory, time_ms, TRANSACTION_GAS_MAX, operation);
        if node == Node::Repeating {
            drop(attempt());
        }
        let Ok(result) = attempt() else { unreachable!("a read from memory cannot fail") };
        memory.0.extend(result.writes.clone());
        results.push(result);
    }
    results
}

/// Describes the first part in which two results differ, once for each.
fn difference(one: &Invoked, other: &Invoked) -> [String; 2] {
    let is_different = |key: &&Key| one.writes.get(*key) != other.writes.get(*key);
    let key = one.writes.keys().chain(other.writes.keys()).find(is_different);
    [one, other].map(|result| match (&result.reply, key) {
        (Ok(reply), _) if one.reply != other.reply => format!("replied {}", quoted(reply)),
        (Err(error), _) if one.reply != other.reply => format!("failed with {:?}", error.to_string()),
        (_, Some(key)) => match result.writes.get(key) {
            Some(Some(value)) => format!("set {} to {}", quoted(key), quoted(value)),
            Some(None) => format!("deleted {}", quoted(key)),
            None => format!("did not write {}", quoted(key)),
        },
        (_, None) => format!("used {} gas", result.gas_used),
    })
}

fn quoted(bytes: &[u8]) -> String {
    format!("\"{}\"", bytes.escape_ascii())
}

#[cfg(test)]
#[allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "these services must not be deterministic"
)]
mod tests {
    use super::*;
    use crate::ids::AccountId;
    use crate::service::store::Store;
    use std::collections::HashSet;
    use std::sync::atomic::{AtomicU8, Ordering};
    use std::time::UNIX_EPOCH;

    /// A service that makes the mistake which its operation names.
    #[derive(Default)]
    struct Careless {
        cached: AtomicU8,
    }

    impl Service for Careless {
        fn name(&self) -> &str {
            "careless"
        }

        fn execute(&self, operation: &Operation<'_>, store: &mut Store<'_>) -> Result<Vec<u8>, Error> {
            match operation.bytes {
                b"fill cache" => self.cached.store(1, Ordering::Relaxed),
                b"use cache" => store.charge(self.cached.load(Ordering::Relaxed).into())?,
                b"count" => return Ok(vec![self.cached.fetch_add(1, Ordering::Relaxed) / 2]),
                b"clock" => store.put("time", UNIX_EPOCH.elapsed().unwrap().as_secs().to_string())?,
                b"hash order" => return Ok((0..100).collect::<HashSet<u8>>().into_iter().collect()),
                b"panic" => panic!("on {:?}", std::thread::current().id()),
                b"read" => return Ok(store.get("time")?.unwrap_or_default()),
                _ => store.put("time", store.time_ms().0.to_string())?,
            }
            Ok(Vec::new())
        }
    }

    fn check(texts: &[&str]) -> Result<Vec<Result<Vec<u8>, Error>>, Divergence> {
        let operations: Vec<_> =
            texts.iter().map(|text| Operation::new(AccountId([1; 32]), text.as_bytes())).collect();
        check_determinism(Careless::default, &operations)
    }

    #[test]
    fn a_deterministic_service_passes_even_if_it_panics() {
        let expected = vec![Err(Error::Panicked), Ok(Vec::new()), Ok(b"1800000001000".to_vec())];
        assert_eq!(check(&["panic", "write", "read"]), Ok(expected));
    }

    #[test]
    fn each_usual_mistake_is_named_at_its_first_operation() {
        let cases = [
            (["fill cache", "use cache", "clock"], "used 1 gas, but on a node that restarts"),
            (
                ["count", "count", "clock"],
                "replied \"\\x00\", but on a node that executes each operation twice",
            ),
            (["write", "clock", "read"], "it set \"time\" to"),
            (["write", "hash order", "clock"], "but on another node it replied"),
        ];
        std::thread::scope(|scope| {
            for (operations, words) in cases {
                scope.spawn(move || {
                    let divergence = check(&operations).unwrap_err();
                    assert_eq!(divergence.index, 1, "{divergence}");
                    assert!(divergence.to_string().contains(words), "{divergence}");
                });
            }
        });
    }
}
