//! The checks and procedures around the validator set: governance proposals, trusted checkpoints and disaster recovery.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! A command reads the [`ChainState`] from a node to show the effect of a proposal, and checks with [`Reachability`] that the
//! chain can continue after it. The rules that apply a proposal on the chain are in `quorate-types`.

mod chain_state;
pub mod disaster_recovery;
pub mod epoch;
mod error;
pub mod evidence_files;
mod quorum_check;
mod trusted_checkpoint;

pub use chain_state::{ChainState, validator_address, validator_names};
pub use error::GovernanceError;
pub use quorate_rpc_client::types::proposals::{Rows, describe_quorum};
pub use quorum_check::Reachability;
pub use trusted_checkpoint::check_trust;
