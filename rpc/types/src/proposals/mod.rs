//! Governance proposals: their effect in words, and the approvals that members have posted on the [chain's board](crate::board).
//!
//! A node and the commands run the same code. [`Governance`] reads the state that a proposal is judged against, and
//! [`Governance::pending`] verifies the posts. The method `proposals` returns a node's result, which has no proof.

mod compatibility;
mod effect;
mod governance;
mod pending;
mod subject;
#[cfg(test)]
mod tests;
mod validator_reports;
mod warnings;

pub use compatibility::can_decode;
pub use effect::{Rows, describe_quorum, differences};
pub use governance::Governance;
pub use pending::{Effect, ListProposals, PendingProposal, ProposalsView, encode_post};
pub use subject::{ID_DIGITS, Subject};
pub use validator_reports::ValidatorReports;
pub use warnings::{contract_warnings, slow_blocks};
