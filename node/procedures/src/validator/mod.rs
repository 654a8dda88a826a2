//! Governance proposals, which members sign with their identity keys, and changes of the validator set.
//!
//! Each [`Member`] approves a proposal in a file. [`Decided`] combines those files into an instruction that any account can
//! submit. [`join`], [`remove`] and [`renew`] submit a change of the validator set until it has taken effect.

mod approval;
mod change;
mod decided;
mod renew;
mod review;
mod seal;
mod subject;
mod upgrade;

pub use approval::{Member, Signed, proposal, proposal_in};
pub use change::{Changed, join, remove};
pub use decided::{Decided, decision_json};
pub use renew::{Renewed, renew};
pub use review::changed_contracts;
pub use seal::seal;
pub use subject::Subject;
pub use upgrade::{remaining_upgrades, verify_parameters};
