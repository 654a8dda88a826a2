//! `quorate validator`: what the members decide by their validators' identity keys.
//!
//! | file | what |
//! | --- | --- |
//! | `approve.rs` `apply.rs` `join.rs` `remove.rs` `renew.rs` `status.rs` `seal.rs` | a command each |
//! | `approval.rs` `decided.rs` | an approval in a file; who has approved, and who is missing |
//! | `change.rs` | having a change of seats committed |

mod apply;
mod approval;
mod approve;
mod change;
mod decided;
mod join;
mod old_keys;
mod remove;
mod renew;
mod review;
mod seal;
mod status;

pub(super) use approve::changed_parameters;

use super::node_address::NodeAddress;
use crate::error::CliError;
use clap::Subcommand;
use quorate_platform::output::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum ValidatorCommand {
    /// Show the seats, the ages of their keys, and the epoch and hash to read out to a node's first start.
    Status(NodeAddress),
    /// Approve a newcomer, a removal, other parameters or rules, or an admin, with a validator's identity key.
    ///
    /// The approval goes into a file for whoever sends those of a quorum. It counts for 30 days; one of parameters, rules or
    /// an admin only until the validators decide another of these. A newcomer's node is admitted by the one in --home.
    Approve(approve::ApproveArgs),
    /// Take the seat that a quorum has approved; ends when the new node votes.
    Join(join::JoinArgs),
    /// Take a seat away as a quorum has approved; ends when its node may be switched off.
    Remove(remove::RemoveArgs),
    /// Give the own seat new keys: while its node runs, or after its disk was lost. No other member has to approve.
    Renew(renew::RenewArgs),
    /// Show what validators have approved and who is missing; with --key, set the parameters, rules or admin.
    Apply(apply::ApplyArgs),
    /// When the quorum is lost for good: write out what this validator knows, and erase its consensus key.
    ///
    /// This cannot be undone. `quorate genesis succeed` makes a new chain from the survivors' seals. Run again, it writes the
    /// same seal.
    Seal(seal::SealArgs),
}

pub(crate) fn run(command: &ValidatorCommand, output: Output) -> Result<(), CliError> {
    match command {
        ValidatorCommand::Status(node) => status::run(node, output),
        ValidatorCommand::Approve(args) => approve::run(args, output),
        ValidatorCommand::Join(args) => join::run(args, output),
        ValidatorCommand::Remove(args) => remove::run(args, output),
        ValidatorCommand::Renew(args) => renew::run(args, output),
        ValidatorCommand::Seal(args) => seal::run(args, output),
        ValidatorCommand::Apply(args) => apply::run(args, output),
    }
}
