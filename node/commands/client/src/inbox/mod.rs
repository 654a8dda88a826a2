//! `quorate inbox`: payment requests and governance proposals that await approval.
//!
//! The SDK creates, verifies, signs and submits requests. They wait on a [`Board`], which is a shared directory, a server or the
//! chain. An [`Inbox`] reads them from there or from files (`reading`), creates them (`authoring`) and writes new signatures back
//! (`signing`). It signs only the request inside a [`Reviewed`], which is the one that the user was shown. `quorate inbox serve`
//! is among the operator's commands.

mod approve;
pub(crate) mod arguments;
mod authoring;
pub(crate) mod board;
mod find_and_submit;
mod handle;
mod list;
pub(crate) mod reading;
mod request;
mod reviewed;
mod setup;
mod signing;
pub(crate) mod text;

pub use board::Board;
pub use handle::Inbox;
pub(crate) use reviewed::Reviewed;

use crate::error::Error;
use approve::{ApproveArgs, DeclineArgs, PostArgs, SubmitArgs};
use arguments::Proposals;
use clap::Subcommand;
use list::{ListArgs, ShowArgs};
use quorate_platform::output::Output;
use request::{CancelArgs, RequestArgs};
use setup::SetupArgs;

/// The subcommands of `quorate inbox`, except `serve`.
#[derive(Debug, Subcommand)]
pub enum InboxCommand {
    /// Ask an account's keys to approve a payment.
    ///
    /// The first --key is the author, and needs an account of its own. Each --key that belongs to the paying account also
    /// approves, and the payment is made at once if that is enough. Repeating the command with the same board creates no second request. For a CSV file of payments, use
    /// `quorate pay`.
    Request(RequestArgs),
    /// List the payments and proposals that await approval.
    ///
    /// With --key or --signer, the list has only the payments that await that key. With --home or --identity, it also has the
    /// governance proposals that await that member.
    List(ListArgs),
    /// Show a request or proposal in full, with its approvals.
    Show(ShowArgs),
    /// Approve requests or proposals.
    ///
    /// The command shows each one, asks for confirmation, and signs exactly what it has shown. An approval cannot be taken
    /// back. The approval that completes a request also submits it.
    ///
    /// A governance proposal needs --home or --identity. The account of --key then posts the approval on the chain.
    Approve(ApproveArgs),
    /// Tell the other approvers that you do not approve a request.
    ///
    /// A decline is not a veto, so the other keys can still approve the request. To stop it, use `quorate inbox cancel`.
    Decline(DeclineArgs),
    /// Carry out a request that has enough approvals.
    ///
    /// The command needs no key. It is safe to repeat, and continues an interrupted submission.
    Submit(SubmitArgs),
    /// Stop a request, so that it can never be paid.
    ///
    /// The author's key withdraws the request at once, and its references stay free for a corrected request. Any other key
    /// creates a cancellation, which needs the same approvals as a payment and blocks the references for ever. Until the
    /// state is withdrawn or cancelled, the request can still be paid.
    Cancel(CancelArgs),
    /// Add a request file and its signatures to the board.
    Post(PostArgs),
    /// Allow a key to create requests on a permissioned chain.
    ///
    /// Run this once for each author. It is not needed on an open chain, or if the author is an admin.
    Setup(SetupArgs),
}

impl InboxCommand {
    /// Runs the subcommand and prints its result.
    pub fn run(&self, governance: &dyn Proposals, output: Output) -> Result<(), Error> {
        match self {
            Self::Request(args) => request::request(args, output),
            Self::List(args) => list::list(args, governance, output),
            Self::Show(args) => list::show(args, governance, output),
            Self::Approve(args) => approve::approve(args, governance, output),
            Self::Decline(args) => approve::decline(args, output),
            Self::Submit(args) => approve::submit(args, output),
            Self::Cancel(args) => request::cancel(args, output),
            Self::Post(args) => approve::post(args, output),
            Self::Setup(args) => setup::setup(args, output),
        }
    }
}
