//! A deterministic simulation of a network of nodes in virtual time. One seed decides everything that
//! happens.
//!
//! ```text
//!   seed ─► Plan (faults, set changes) ─► World: queue of events by virtual time ─► SimNode: core, executor, votes
//!                                           │  ▲ weather                               │        └─ Storage: MemDisk
//!                                           └──┴──────────── Checker ◄── signed, committed ┘
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `settings.rs` | the settings and the outcome of a run |
//! | `scenario.rs` | named generators of fault plans |
//! | `known.rs` | plans that reproduce bugs of other implementations |
//! | `byzantine/` | Byzantine validators |
//! | `membership/` | validator set changes: keys, operators, attackers, disaster recovery |
//! | `sound.rs` | validation of loaded and shrunk plans |
//! | `mutation.rs` `slip.rs` | injected bugs that the checker must detect, including the driver's |
//! | `random.rs` | the generator behind every choice |
//! | `fault.rs` `plan.rs` | the kinds of fault, and the plan of when each occurs |
//! | `gap.rs` | message losses and crashes that are triggered by a view |
//! | `liar.rs` | a new primary that names a wrong certificate |
//! | `guided.rs` `hunt.rs` | plans that search for forks, and the search for each injected bug |
//! | `enumerate.rs` | all combinations of twins and partitions in three views |
//! | `situations.rs` | guided plans for single rare situations |
//! | `roster.rs` | the validators and keys of each epoch |
//! | `weather.rs` | message loss, delay and duplication |
//! | `geography.rs` | distance and bandwidth, and the scenarios of slow and good primaries |
//! | `storage.rs` | a node's disk: the chain journal, the vote logs and the store |
//! | `votes.rs` | the vote log |
//! | `executor.rs` | ledger and mempool, and their job queue |
//! | `node.rs` | one node: its process, its durable state and its faults |
//! | `signing.rs` | real signatures or keyed hashes in their place, and their verification |
//! | `clients.rs` | accounts, and clients that resubmit transactions until they are committed |
//! | `setup.rs` | the initial state of a run |
//! | `world.rs` | the clock and the queue of events: safety phase, healing, liveness phase |
//! | `liveness.rs` | the deadlines for commits after healing |
//! | `waiting_times.rs` | the bound on the delay that faulty primaries cause |
//! | `block_interval.rs` | the minimum block interval, and the check that primaries keep it |
//! | `aftermath.rs` | the check that a healthy view survives f late faults |
//! | `effects.rs` | the driver that carries out a core's effects |
//! | `jobs.rs` | the timing and durability of executor jobs and vote log writes |
//! | `faults.rs` | applies faults, crashes and restarts |
//! | `wire.rs` `describe.rs` | network messages, their handling and their descriptions |
//! | `chart.rs` | a run as a sequence diagram |
//! | `checker/` | the safety invariants |
//!
//! A run starts with a phase of faults. The network is then healed: all nodes except the permanently faulty
//! ones are up, and no messages are lost. Every node must then commit every submitted transaction within a
//! time bound. The checker sees every signed message, whether or not it arrived. Cores, ledgers, mempools and
//! journals are the real ones, while network, clocks and disks are simulated. Each step of an honest core must
//! also be an action of the protocol's model, which `../conformance/` checks.

mod aftermath;
mod block_interval;
mod byzantine;
mod chart;
mod checker;
mod clients;
mod describe;
mod effects;
mod enumerate;
mod executor;
mod fault;
mod faults;
mod gap;
mod geography;
pub mod guided;
mod hunt;
mod jobs;
mod known;
mod liar;
mod liveness;
mod membership;
mod mutation;
mod node;
mod plan;
mod random;
mod roster;
mod scenario;
mod settings;
mod setup;
mod signing;
mod situations;
mod slip;
mod sound;
mod storage;
mod votes;
mod waiting_times;
mod weather;
mod wire;
mod world;

pub use byzantine::Kind as Byzantine;
pub use checker::Violation;
pub use enumerate::Enumeration;
pub use fault::{Fault, Nodes};
pub use gap::{Gap, Trap};
pub use hunt::{Find, TABLE_HEAD, hunt, table_row};
pub use known::NEEDED_AT_MS;
pub use membership::Story;
pub use mutation::Mutation;
pub use plan::Plan;
pub use random::Random;
pub use roster::SetChangePlan;
pub use scenario::Scenario;
pub use settings::{Outcome, RESUMED_TIMEOUTS, Settings, TIMEOUT_BASE_MS, TIMEOUT_MAX_MS};
pub use world::{deviation, plan_of, run, run_plan, run_scenario, run_variant};
