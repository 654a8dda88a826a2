//! Proactive recovery (R54, R55): a parent process that restarts a node on a schedule from clean (trusted)
//! copies of its program and configuration, and rotates its keys.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! The supervisor assumes that the node is compromised until a clean node has verified its ledger. It therefore never writes in
//! the node's directory itself, and no response of the node can delay a recovery for longer than R55 allows.
//!
//! [`Supervisor::run`] alternates between `schedule.rs`, which waits for this validator's scheduled recovery time, and
//! `recovery.rs`, which runs the stages of one recovery. The keys are rotated by a maintenance process, either in the
//! node's directory (`maintenance.rs`) or in that of its remote signer (`signer_maintenance.rs`). Rules such as R54 are
//! in `docs/internals/protocol.md`.

mod acceptance;
mod clean_copies;
mod error;
mod home_cleanup;
mod identity_signing;
mod key_rotation;
mod launcher;
mod ledger_repair;
mod maintenance;
mod processes;
mod recovery;
mod sandbox;
mod saved_state;
mod schedule;
mod signer_command;
mod signer_maintenance;
mod supervisor;

pub use clean_copies::{Changed, Directory};
pub use error::SupervisorError;
pub use identity_signing::{Identity, sign_rotation};
pub use launcher::{COMMAND as LAUNCH_COMMAND, User, run_launcher};
pub use maintenance::{COMMAND as MAINTENANCE_COMMAND, work as run_maintenance};
pub use sandbox::Sandbox;
pub use signer_maintenance::run_signer_maintenance;
pub use supervisor::{Options, Supervisor};
