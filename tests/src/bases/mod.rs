//! Bases, pruning, state transfer and repair, simulated: the real ledger, upkeep and transfer on disks that lose power, rot, lie
//! and fill, among sources that lie. Consensus is left out: the blocks come from a chain that is known.
//!
//! | file | what |
//! | --- | --- |
//! | `chain.rs` | the true chain, and one that thieves of the first epoch's keys have made |
//! | `machine.rs` | a node's disk and ledger, and what must hold of them at all times |
//! | `sources.rs` `lies.rs` | a transfer, with answers that are late, lost or false |
//! | `world.rs` | four machines, and what a seed does to them |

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
