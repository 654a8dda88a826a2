//! Concurrent clients of the key-value service in the example `kv_for_tests`, which is upgraded while they run.
//!
//! Each `client` records its calls with their times. In the end, `history` checks them against the chain's order and the `model`.

mod client;
mod history;
mod model;

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::recovery;
use crate::operators::procedure::persist;
use crate::operators::protocol_version::{vote_for_latest_service, vote_for_service, vote_for_version_4};
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::genesis::{GENESIS, Genesis};
use crate::world::node::Node;
use crate::world::timeline::{count, fail, note, or_fail, retry, sleep_ms};
use crate::world::tokens;
use crate::world::{World, block_on};
use client::{Client, text};
use history::{Execution, History, Outcome};
use model::Store;
use quorate_kernel::Random;
use quorate_rpc_types::service::{AvailableServices, replies};
use quorate_rpc_types::state::DataMany;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::SERVICE;
use quorate_types::{Height, Instruction};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread;

const VERSIONS: [&str; 2] = ["kv:1", "kv:2"];
/// The keys for which the clients compete.
const KEYS: [&str; 3] = ["a", "b", "c"];
/// The key that only each client's first call writes, so that no later write can hide damage to it.
const LASTING_KEY: &str = "lasting";
/// The start of the values of the [`LASTING_KEY`].
pub(crate) const LASTING_VALUE: &str = "written-once-";
/// The gas limit of call 0. Each call adds its number, by which even a `get` is found in the chain.
const GAS: u64 = 200_000;

/// Votes for protocol version 4 and for `kv:1`, and runs the clients. Halfway, the members vote for `kv:2`.
#[derive(Serialize, Deserialize)]
pub(crate) struct Service {
    clients: u64,
    /// The time for which the clients use each version. They go on even after the other workloads have ended.
    version_ms: u64,
    longest_pause_ms: u64,
    /// Whether the clients have the genesis document. Without it, a query trusts one node, and need not be linearizable.
    verifies: bool,
}

/// The state that the clients share.
#[derive(Default)]
struct Progress {
    calls: AtomicU64,
    is_upgraded: AtomicBool,
    is_over: AtomicBool,
}

impl Progress {
    fn next_number(&self) -> u64 {
        self.calls.fetch_add(1, Ordering::Relaxed)
    }
}

/// The calls of all clients.
pub(crate) struct Record(History);

impl Activity for Service {
    const NAME: &str = "service";
    const SHARE: f64 = 0.0;
    type Record = Record;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let clients = random.between(3, 4);
        let longest_pause_ms = clients * random.between(80, 160);
        plan.add(0, Self { clients, version_ms: 4_500, longest_pause_ms, verifies: true });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        self.accounts().iter().for_each(|name| genesis.add_account(name, "member"));
        Ok(())
    }

    fn run(&self, world: &World) -> Result<Record> {
        vote_for_version_4(world, || world.validators());
        require_versions(world)?;
        vote_for_service(world, VERSIONS[0]);
        note(format_args!("the chain runs {}", VERSIONS[0]));
        let progress = &Progress::default();
        let mut history: History = thread::scope(|scope| {
            let start =
                |name: String| scope.spawn(move || or_fail(&name, self.run_client(world, progress, &name)));
            let clients: Vec<_> = self.accounts().into_iter().map(start).collect();
            sleep_ms(self.version_ms);
            vote_for_latest_service(world);
            note(format_args!("the chain runs {}", VERSIONS[1]));
            progress.is_upgraded.store(true, Ordering::Relaxed);
            sleep_ms(self.version_ms);
            progress.is_over.store(true, Ordering::Relaxed);
            clients.into_iter().filter_map(|client| client.join().ok()).flatten().collect()
        });
        // Faults excuse any other query that gets no answer.
        history.extend(persist(world, "the last queries of the service", || {
            let mut reader = Client::new(self, world, progress, "service-reader");
            block_on(async {
                for key in all_keys() {
                    reader.query(key).await?;
                }
                Ok(reader.history)
            })
        }));
        note("the service's clients have ended");
        Ok(Record(history))
    }

    fn check(&self, Record(history): Record, world: &World, chain: &Chain) -> Result {
        let order = executions(chain);
        let store = history::check(&history, &order)
            .unwrap_or_else(|violation| fail(violation.check, violation.text));
        count_calls(&history, &order);
        for node in world.nodes_in_service().into_iter().filter(|node| !recovery::has_lasting_damage(node)) {
            check_state(node, &store, chain.height())?;
        }
        Ok(())
    }
}

impl Service {
    fn accounts(&self) -> Vec<String> {
        (0..self.clients).map(|number| format!("service-client-{number}")).collect()
    }

    fn run_client(&self, world: &World, progress: &Progress, name: &str) -> Result<History> {
        let mut client = Client::new(self, world, progress, name);
        block_on(async {
            client.run().await?;
            Ok(client.history)
        })
    }
}

fn all_keys() -> impl Iterator<Item = &'static str> {
    KEYS.into_iter().chain([LASTING_KEY])
}

fn require_versions(world: &World) -> Result {
    let client = &world.node(ARCHIVE)?.client;
    let ask = || Ok(client.ask(&AvailableServices::default())?.services);
    if json!(persist(world, "listing the program's services", ask)) != json!(VERSIONS) {
        return Err(
            format!("the program must have the services {VERSIONS:?}. Use the example kv_for_tests").into()
        );
    }
    Ok(())
}

/// Returns the chain's successful operations in order. A failed transaction has no reply.
fn executions(chain: &Chain) -> Vec<Execution> {
    let mut order = Vec::new();
    for (transaction, committed) in chain.transactions() {
        let calls = transaction.instructions.iter().filter_map(|step| match step.instruction {
            Instruction::CallContract { address: SERVICE, gas, .. } => Some(gas - GAS),
            _ => None,
        });
        let replied = calls.zip(replies(&committed.receipt.events));
        order.extend(replied.map(|(call, reply)| Execution { call, reply: text(reply) }));
    }
    order
}

fn count_calls(history: &History, order: &[Execution]) {
    for (number, call) in history {
        let is_executed = order.iter().any(|execution| execution.call == *number);
        match call.outcome {
            Outcome::Executed { .. } => count(format_args!("service: {}", call.request.action.verb())),
            Outcome::Read { .. } => count("service: query"),
            Outcome::Unknown if is_executed => count("service: unknown outcome, executed"),
            Outcome::Unknown => count("service: unknown outcome, not executed"),
            Outcome::Refused => {}
        }
    }
}

/// Compares a node's proven state with the store that the blocks up to `height` must have left.
fn check_state(node: &Node, store: &Store, height: Height) -> Result {
    let keys = all_keys().map(|key| Bytes::new(key.into())).collect::<std::result::Result<_, _>>()?;
    let mut call = DataMany::new(SERVICE.account(), List::new(keys)?);
    call.min_height = Some(height);
    let read = || {
        block_on(async {
            let client = tokens::sdk([node.url()]).genesis_file(GENESIS).build()?;
            Ok(client.state(call.clone()).await?.value.ok_or("there are no entries")?.entries)
        })
    };
    let entries = retry(recovery::settling_limit(node), read).unwrap_or_else(|error| {
        fail("no-answer", format_args!("{} does not prove the service's store: {error}", node.name))
    });
    for (key, entry) in all_keys().zip(entries) {
        // An operation with an unknown outcome may have been committed since.
        if entry.as_ref().is_some_and(|entry| entry.written > height) {
            continue;
        }
        let found = entry.map(|entry| text(&entry.value)).unwrap_or_default();
        if found != store.get(key) {
            let answer = format!("{} proves {found:?} for {key}", node.name);
            fail("wrong-state", format_args!("{answer}, but the model has {store:?}"));
        }
        count("service: proven value");
    }
    Ok(())
}
