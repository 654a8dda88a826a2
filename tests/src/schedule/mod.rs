//! A test harness in which a script controls everything: message delivery, each validator's clock and disk,
//! and the messages that Byzantine validators sign. It runs the schedules that random search misses, which
//! docs/RULES.tsv lists.
//!
//! ```text
//!   script ──verbs──► Stage ──► Actor: the real core + disk + executor (one per honest validator)
//!                      │  ▲                      │ signs, sends
//!                      │  └── mail: Letters ◄────┘
//!                      └────► Checker: all signatures that exist
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `setup.rs` | the configuration of a stage, including injected bugs |
//! | `stage.rs` | actions on messages and time: deliver, lose, let time pass, heal |
//! | `machine.rs` | actions on machines: crash, restart, slow disk, transactions |
//! | `look.rs` | read-only queries for scripts |
//! | `letter.rs` | messages in transit, and filters that select them |
//! | `actor.rs` | one validator's machine |
//! | `effects.rs` | the driver that carries out a core's effects |
//! | `disk.rs` | the simulated disk |
//! | `executor.rs` | block execution by a hash chain or the real ledger |
//! | `forge.rs` | the messages of Byzantine validators |
//! | `checker.rs` | the safety invariants |
//! | `replay/` | scripts that come from the model of the protocol |
//!
//! Nothing happens by itself: a message stays in the mail until the script delivers it, and no timer expires
//! before the script lets time pass. Disk and executor answer at once unless they are held.

#![allow(clippy::expect_used, reason = "a script that asks for what does not exist is wrong")]

mod actor;
mod checker;
mod disk;
mod effects;
mod executor;
mod forge;
mod letter;
mod look;
mod machine;
mod replay;
mod setup;
mod stage;

pub use crate::slot::Slot;
pub use checker::Violation;
pub use executor::PAYEE;
pub use letter::{Kind, Which, all, of};
pub use replay::Replay;
pub use setup::{EpochEnd, Setup, Slip};
pub use stage::{Stage, Stall};
