//! `quorate validator`: governance proposals, which members sign with their identity keys, and changes of the validator set.
//!
//! Each member signs an `approval` of a proposal. It is a file, or a post on the chain's *board*, where any account can publish
//! messages. `collected` combines the approvals into an instruction that any account can submit. `join`, `remove` and `renew`
//! submit a `change` of the validator set until it has taken effect. `offline` signs without a node.

mod apply;
pub(crate) mod approval;
pub(crate) mod approve;
mod change;
mod collected;
mod join;
mod offline;
pub(crate) mod post;
pub(crate) mod posted;
mod proposal_options;
pub(crate) mod proposals;
mod remove;
mod renew;
mod review;
mod rotated_keys;
mod seal;
mod status;
mod submission;
mod upgrade;

use crate::error::Error;
use apply::ApplyArgs;
use approve::ApproveArgs;
use clap::Subcommand;
use join::JoinArgs;
use offline::{ExportArgs, SignArgs};
use post::PostArgs;
use proposals::ProposalsArgs;
use quorate_client_commands::NodeAddress;
use quorate_platform::output::Output;
use remove::RemoveArgs;
use renew::RenewArgs;
use seal::SealArgs;
use upgrade::UpgradeArgs;

#[derive(Debug, Subcommand)]
pub enum ValidatorCommand {
    /// Show the validator set, key ages and a trusted checkpoint.
    ///
    /// The `checkpoint` line has the current epoch and the hash of its validator set, which other nodes and
    /// clients pass as --trust. The `first start` line is the command for a node that has no ledger yet.
    #[command(visible_alias = "list")]
    Status(NodeAddress),
    /// List the pending governance proposals and who has approved them.
    ///
    /// The command reads the approvals on the chain's board, and verifies every signature. With --genesis, it also verifies
    /// the validator set and the settings that each proposal is compared with.
    Proposals(ProposalsArgs),
    /// Sign a governance proposal with your identity key.
    ///
    /// A proposal adds, removes or replaces a validator, changes chain parameters, the protocol version or
    /// settings, or appoints an admin. With --key, the command posts your approval on the chain's board, where the other
    /// members find it. Otherwise it writes a file. Once a quorum has approved, `join`, `remove` or `apply` submits the proposal.
    ///
    /// An approval is valid for 30 days and cannot be revoked. An approval of parameters, a protocol version,
    /// settings or an admin expires early when any proposal of these kinds is applied. When you approve a new
    /// validator, the node in --home starts to accept its connections.
    #[command(visible_aliases = ["propose", "vote"])]
    Approve(ApproveArgs),
    /// Export a proposal for a signer without a network.
    ///
    /// The file has the proposal, its approvals, and proofs of the validator set and of the settings that it changes. It
    /// contains no secret. The options that describe the proposal are those of `approve`.
    Export(ExportArgs),
    /// Sign an exported proposal without a network.
    ///
    /// The command verifies the file against your genesis document, shows the proposal's effect and warnings, and writes an
    /// approval file for `post`. The approval is valid for 30 days from the block at which the file was exported.
    Sign(SignArgs),
    /// Post an approval file on the chain's board.
    ///
    /// Any account can post any member's approval. The command also deletes the account's earlier posts that are no longer
    /// valid.
    Post(PostArgs),
    /// Join the validator set with a quorum's approvals.
    ///
    /// The new validator runs this command against its own node, and needs an account on the chain for --key.
    /// The command exits when the node votes. You can safely run it again.
    #[command(visible_alias = "add")]
    Join(JoinArgs),
    /// Remove a validator with a quorum's approvals.
    ///
    /// The command exits when the remaining validators have committed a block, so that the removed node can
    /// be shut down.
    Remove(RemoveArgs),
    /// Rotate your validator's consensus and network keys.
    ///
    /// This works while the node runs, and also after its disk was lost. It needs your identity key, but no
    /// approval from other members. A validator can rotate its keys at most once in ten minutes.
    #[command(visible_alias = "rotate-keys")]
    Renew(RenewArgs),
    /// Review the approvals of a governance proposal, or submit it.
    ///
    /// Without --key, the command shows the proposal, who has approved it and who has not. With --key, it
    /// submits a change of parameters, protocol version, settings or admin. For validator set changes, use `join` or
    /// `remove`.
    ///
    /// The command refuses a proposal that a validator's release does not support, and names that validator.
    Apply(ApplyArgs),
    /// Take the chain to protocol version 4 with the recommended settings.
    ///
    /// The upgrade has up to three proposals: the version, the contract mode `deployers` if the chain never had contracts, and
    /// `explicit_consent`. Without options, the command lists those that remain. With --home, it signs your approval of the next
    /// one. With --key, it posts that approval, or with a quorum submits the proposal and goes on. Repeat it until the upgrade is
    /// complete. The version cannot be reversed.
    Upgrade(UpgradeArgs),
    /// Write a final signed statement and erase the consensus key.
    ///
    /// This cannot be undone. Use it only for disaster recovery, when the chain has permanently lost its
    /// quorum. The statement (the seal) records this validator's latest blocks, and `quorate genesis succeed`
    /// creates a new chain from the survivors' statements. Running the command again writes the same
    /// statement.
    #[command(visible_alias = "final-statement")]
    Seal(SealArgs),
}

pub(crate) fn run(command: &ValidatorCommand, output: Output) -> Result<(), Error> {
    match command {
        ValidatorCommand::Status(node) => status::run(node, output),
        ValidatorCommand::Approve(args) => approve::approve(args, output),
        ValidatorCommand::Proposals(args) => proposals::list(args, output),
        ValidatorCommand::Export(args) => offline::export(args, output),
        ValidatorCommand::Sign(args) => offline::sign(args, output),
        ValidatorCommand::Post(args) => post::post(args, output),
        ValidatorCommand::Join(args) => join::join(args, output),
        ValidatorCommand::Remove(args) => remove::remove(args, output),
        ValidatorCommand::Renew(args) => renew::renew(args, output),
        ValidatorCommand::Seal(args) => seal::seal(args, output),
        ValidatorCommand::Upgrade(args) => upgrade::run(args, output),
        ValidatorCommand::Apply(args) => apply::apply(args, output),
    }
}
