//! `quorate inbox`: payment requests and governance proposals that await approval.

mod approving;
mod arguments;
mod authoring;
mod find_and_submit;
mod reading;
mod serve;
mod text;

pub(crate) use arguments::BoardArgs;
pub(crate) use text::print_request;

use crate::error::CliError;
use clap::Subcommand;
use quorate_platform::output::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum InboxCommand {
    /// Ask an account's keys to approve a payment.
    ///
    /// The first --key is the author, and needs an account of its own. Each --key that belongs to the paying account also
    /// approves, and the payment is made at once if that is enough. Repeating the command with the same board creates no second request. For a CSV file of payments, use
    /// `quorate pay`.
    Request(authoring::RequestArgs),
    /// List the payments and proposals that await approval.
    ///
    /// With --key or --signer, the list has only the payments that await that key. With --home or --identity, it also has the
    /// governance proposals that await that member.
    List(reading::ListArgs),
    /// Show a request or proposal in full, with its approvals.
    Show(reading::ShowArgs),
    /// Approve requests or proposals.
    ///
    /// The command shows each one, asks for confirmation, and signs exactly what it has shown. An approval cannot be taken
    /// back. The approval that completes a request also submits it.
    ///
    /// A governance proposal needs --home or --identity. The account of --key then posts the approval on the chain.
    Approve(approving::ApproveArgs),
    /// Tell the other approvers that you do not approve a request.
    ///
    /// A decline is not a veto, so the other keys can still approve the request. To stop it, use `quorate inbox cancel`.
    Decline(approving::DeclineArgs),
    /// Carry out a request that has enough approvals.
    ///
    /// The command needs no key. It is safe to repeat, and continues an interrupted submission.
    Submit(approving::SubmitArgs),
    /// Stop a request, so that it can never be paid.
    ///
    /// The author's key withdraws the request at once, and its references stay free for a corrected request. Any other key
    /// creates a cancellation, which needs the same approvals as a payment and blocks the references for ever. Until the
    /// state is withdrawn or cancelled, the request can still be paid.
    Cancel(authoring::CancelArgs),
    /// Add a request file and its signatures to the board.
    Post(approving::PostArgs),
    /// Allow a key to create requests on a permissioned chain.
    ///
    /// Run this once for each author. It is not needed on an open chain, or if the author is an admin.
    Setup(authoring::SetupArgs),
    /// Serve a board and the page for approvals in a browser.
    ///
    /// Run this on your own organisation's server, because approvers trust the page that it serves. The server holds no
    /// account key.
    Serve(serve::ServeArgs),
}

pub(crate) fn run(command: &InboxCommand, output: Output) -> Result<(), CliError> {
    match command {
        InboxCommand::Request(args) => authoring::request(args, output),
        InboxCommand::List(args) => reading::list(args, output),
        InboxCommand::Show(args) => reading::show(args, output),
        InboxCommand::Approve(args) => approving::approve(args, output),
        InboxCommand::Decline(args) => approving::decline(args, output),
        InboxCommand::Submit(args) => approving::submit(args, output),
        InboxCommand::Cancel(args) => authoring::cancel(args, output),
        InboxCommand::Post(args) => approving::post(args, output),
        InboxCommand::Setup(args) => authoring::setup(args, output),
        InboxCommand::Serve(args) => serve::run(args, output),
    }
}
