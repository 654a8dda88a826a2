//! Simulation of state snapshots ("bases"), pruning, state transfer and repair. The real ledger, maintenance
//! and transfer code runs on disks that lose power, corrupt data, drop writes and fill up, with Byzantine
//! snapshot sources. Consensus is left out: the blocks come from a known chain.
//!
//! | File | Contents |
//! | --- | --- |
//! | `chain.rs` | the reference chain, and a fork signed with stolen keys of the first epoch |
//! | `machine.rs` | a node's disk and ledger, and their invariants |
//! | `sources.rs` `lies.rs` | a state transfer with late, lost or false responses |
//! | `world.rs` | four machines, and the faults that a seed injects into them |

#![allow(clippy::unwrap_used, clippy::panic, clippy::missing_panics_doc, reason = "a broken property panics")]

mod chain;
mod lies;
mod machine;
mod sources;
mod world;

pub use chain::Chain;
pub use lies::{Lie, Source};
pub use machine::Machine;
pub use sources::{go_on, transfer};
pub use world::{Tally, run};
