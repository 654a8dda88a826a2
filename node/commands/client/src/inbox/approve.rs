//! `quorate inbox approve`, `decline`, `submit` and `post`, which act on a payment request. A request waits on a *board* (a shared
//! directory, a server or the chain) until enough keys of the paying account have approved it.

use super::arguments::{InboxArgs, KeyFiles, MemberArgs, Proposals, SearchArgs};
use super::find_and_submit::{NO_BOARD, find, not_found, submit_and_print};
use super::list::is_proposal;
use super::reading::RequestName;
use super::reviewed::Reviewed;
use super::text;
use super::text::print_request;
use crate::error::{Error, reject};
use crate::options::keys::UnlockArgs;
use crate::sdk::signers;
use crate::terminal::Terminal;
use clap::Args;
use quorate_platform::output::Output;
use quorate_sdk::requests::RequestState;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct ApproveArgs {
    /// The ids of requests or governance proposals, or request files. A file receives the signature.
    #[arg(value_name = "ID|FILE", required = true)]
    requests: Vec<RequestName>,
    #[command(flatten)]
    keys: KeyFiles,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Do not submit the request, even if it now has enough approvals. Anybody with a copy still can.
    #[arg(long)]
    no_submit: bool,
    #[command(flatten)]
    member: MemberArgs,
    #[command(flatten)]
    lookup: SearchArgs,
}

#[derive(Debug, Args)]
pub struct DeclineArgs {
    /// The id of a request, or a request file.
    #[arg(value_name = "ID|FILE")]
    request: RequestName,
    /// The reason, which the author and the other approvers see. It has at most 280 bytes.
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    #[command(flatten)]
    keys: KeyFiles,
    #[command(flatten)]
    lookup: SearchArgs,
}

#[derive(Debug, Args)]
pub struct SubmitArgs {
    /// The id of a request, or a request file.
    #[arg(value_name = "ID|FILE")]
    request: RequestName,
    /// Submit the request despite the warnings in its review, without asking for confirmation.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    lookup: SearchArgs,
}

#[derive(Debug, Args)]
pub struct PostArgs {
    /// The request file.
    file: PathBuf,
    /// The key file of the account that sends the post. Only `--board public` needs it.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    #[command(flatten)]
    unlocking: UnlockArgs,
    #[command(flatten)]
    inbox_args: InboxArgs,
}

/// A payment request or the id of a governance proposal that the user wants to approve.
enum Item<'a> {
    Request(Box<Reviewed>),
    Proposal(&'a str),
}

pub(super) fn approve(args: &ApproveArgs, governance: &dyn Proposals, output: Output) -> Result<(), Error> {
    let inbox = args.lookup.open(Terminal { output, yes: args.yes })?;
    // A mistyped id is reported before the passphrase is asked for, and before anything is signed.
    let mut items = Vec::new();
    for wanted in &args.requests {
        items.push(match (inbox.find(wanted)?, wanted) {
            (Some(reviewed), _) => Item::Request(Box::new(reviewed)),
            (None, RequestName::Id(id)) if args.member.is_given() => Item::Proposal(id),
            (None, RequestName::Id(id)) if is_proposal(governance, &inbox.session, id) => {
                return reject(format!(
                    "{id} is a governance proposal. To approve it, pass --home or --identity"
                ));
            }
            (None, wanted) => return not_found(&inbox, wanted),
        });
    }
    let keys = args.keys.open()?;
    for (position, item) in items.into_iter().enumerate() {
        match item {
            Item::Request(mut reviewed) => {
                // An earlier request may have used this one's references or funds.
                if position > 0 {
                    *reviewed = inbox.refresh(reviewed.request, reviewed.file)?;
                }
                inbox.warn_of_shared_references(&mut reviewed)?;
                let question = "An approval cannot be taken back. Approve this request?";
                inbox.session.user.confirm(&text::details(&reviewed.review), question)?;
                let approved = inbox.approve(*reviewed, &signers(&keys), keys.first())?;
                submit_and_print(&inbox, approved, !args.no_submit, output)?;
            }
            Item::Proposal(id) => {
                governance.approve(&inbox.session, id, &args.member, &keys[0], !args.no_submit, output)?;
            }
        }
    }
    Ok(())
}

pub(super) fn decline(args: &DeclineArgs, output: Output) -> Result<(), Error> {
    let inbox = args.lookup.open(Terminal::new(output))?;
    let reviewed = find(&inbox, &args.request)?;
    let reason = args.reason.as_deref().unwrap_or_default();
    print_request(&inbox.decline(reviewed, &args.keys.open()?, reason)?, output)
}

pub(super) fn submit(args: &SubmitArgs, output: Output) -> Result<(), Error> {
    let inbox = args.lookup.open(Terminal { output, yes: args.yes })?;
    let reviewed = find(&inbox, &args.request)?;
    if reviewed.review.state == RequestState::Approved && !reviewed.review.warnings.is_empty() {
        // This fails if a payment's reference (idempotency key) was already paid in another spelling. The user cannot override
        // that, so it comes before the question.
        inbox.check_spellings(&reviewed)?;
        inbox.session.user.confirm_risk(&reviewed.review.warnings.join(" "), "Submit it anyway?")?;
    }
    let submitted = inbox.submit(reviewed)?;
    print_request(&submitted, output)?;
    submitted.check_done()
}

pub(super) fn post(args: &PostArgs, output: Output) -> Result<(), Error> {
    let inbox = args.inbox_args.inbox(args.inbox_args.session(Terminal::new(output))?, None)?;
    if !inbox.has_board() {
        return reject(NO_BOARD);
    }
    let mut reviewed = find(&inbox, &RequestName::File(args.file.clone()))?;
    reviewed.file = None;
    let key = args.key.as_deref().map(|path| args.unlocking.open(path)).transpose()?;
    print_request(&inbox.save(reviewed, key.as_ref())?, output)
}
