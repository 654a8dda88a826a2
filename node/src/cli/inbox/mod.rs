//! `quorate inbox`: payment requests and governance proposals that await approval.

mod approving;
mod arguments;
mod authoring;
mod reading;
mod serve;
mod text;

pub(crate) use arguments::{BoardArgs, lifetime};
pub(crate) use text::print_request;

use crate::error::{CliError, reject};
use clap::Subcommand;
use quorate_platform::output::Output;
use quorate_procedures::inbox::{Inbox, Reviewed, Wanted};
use quorate_sdk::requests::RequestState;

/// The advice for a command that needs a board and has none.
const NO_BOARD: &str = "no board was given. Pass --board with a shared directory or the URL of an inbox server, or set \
                        QUORATE_BOARD";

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

/// Returns a payment request that must exist.
fn find(inbox: &Inbox<'_>, wanted: &Wanted) -> Result<Reviewed, CliError> {
    inbox.find(wanted)?.map_or_else(|| not_found(inbox, wanted), Ok)
}

fn not_found<T>(inbox: &Inbox<'_>, wanted: &Wanted) -> Result<T, CliError> {
    match wanted {
        Wanted::Id(id) if inbox.has_board() => reject(format!(
            "the board has no payment request {id}. Check the id and --board with `quorate inbox list --all`"
        )),
        _ => reject(NO_BOARD),
    }
}

/// Prints a request that has just been signed. If it has enough approvals and `submit` is set, it is submitted first.
fn conclude(inbox: &Inbox<'_>, reviewed: Reviewed, submit: bool, output: Output) -> Result<(), CliError> {
    if !submit || reviewed.review.state != RequestState::Approved {
        return print_request(&reviewed, output);
    }
    match inbox.submit(reviewed.clone()) {
        Ok(submitted) => print_request(&submitted, output).and_then(|()| submitted.check_done()),
        // The output shows that the approval was saved, and how to submit the request later.
        Err(error) => print_request(&reviewed, output).and(Err(error)),
    }
}
