//! `quorate inbox approve`, `decline`, `submit` and `post`.

use super::arguments::{KeyFiles, Lookup, Membership, Places};
use super::find_and_submit::{NO_BOARD, conclude, find, not_found};
use super::reading::is_proposal;
use super::text::{self, print_request};
use crate::cli::account_keys::Unlocking;
use crate::cli::terminal::Terminal;
use crate::cli::validator::approve_proposal;
use crate::error::{CliError, reject};
use clap::Args;
use quorate_platform::output::Output;
use quorate_procedures::inbox::{Reviewed, Wanted};
use quorate_sdk::requests::RequestState;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct ApproveArgs {
    /// The ids of requests or governance proposals, or request files. A file receives the signature.
    #[arg(value_name = "ID|FILE", required = true)]
    requests: Vec<Wanted>,
    #[command(flatten)]
    keys: KeyFiles,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Do not submit the request, even if it now has enough approvals. Anybody with a copy still can.
    #[arg(long)]
    no_submit: bool,
    #[command(flatten)]
    member: Membership,
    #[command(flatten)]
    lookup: Lookup,
}

#[derive(Debug, Args)]
pub(crate) struct DeclineArgs {
    /// The id of a request, or a request file.
    #[arg(value_name = "ID|FILE")]
    request: Wanted,
    /// The reason, which the author and the other approvers see. It has at most 280 bytes.
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    #[command(flatten)]
    keys: KeyFiles,
    #[command(flatten)]
    lookup: Lookup,
}

#[derive(Debug, Args)]
pub(crate) struct SubmitArgs {
    /// The id of a request, or a request file.
    #[arg(value_name = "ID|FILE")]
    request: Wanted,
    /// Submit the request despite the warnings in its review, without asking for confirmation.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    lookup: Lookup,
}

#[derive(Debug, Args)]
pub(crate) struct PostArgs {
    /// The request file.
    file: PathBuf,
    /// The key file of the account that sends the post. Only `--board public` needs it.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
    #[command(flatten)]
    places: Places,
}

enum Item<'a> {
    Request(Box<Reviewed>),
    Proposal(&'a str),
}

pub(super) fn approve(args: &ApproveArgs, output: Output) -> Result<(), CliError> {
    let session = args.lookup.session(Terminal { output, yes: args.yes })?;
    let inbox = args.lookup.inbox(&session)?;
    // A mistyped id is reported before the passphrase is asked for, and before anything is signed.
    let mut items = Vec::new();
    for wanted in &args.requests {
        items.push(match (inbox.find(wanted)?, wanted) {
            (Some(reviewed), _) => Item::Request(Box::new(reviewed)),
            (None, Wanted::Id(id)) if args.member.is_given() => Item::Proposal(id),
            (None, Wanted::Id(id)) if is_proposal(&session, id) => {
                return reject(format!(
                    "{id} is a governance proposal. To approve it, pass --home or --identity"
                ));
            }
            (None, wanted) => return not_found(&inbox, wanted),
        });
    }
    let keys = args.keys.open()?;
    let Membership { home, identity } = &args.member;
    for (position, item) in items.into_iter().enumerate() {
        match item {
            Item::Request(mut reviewed) => {
                // An earlier request may have used this one's references or funds.
                if position > 0 {
                    *reviewed = inbox.refresh(reviewed.request, reviewed.file)?;
                }
                inbox.note_rivals(&mut reviewed)?;
                let question = "An approval cannot be taken back. Approve this request?";
                session.user.confirm(&text::details(&reviewed.review), question)?;
                conclude(&inbox, inbox.approve(*reviewed, &keys)?, !args.no_submit, output)?;
            }
            Item::Proposal(id) => {
                approve_proposal(
                    &session,
                    id,
                    identity.as_deref(),
                    home.as_deref(),
                    &keys[0],
                    !args.no_submit,
                    output,
                )?;
            }
        }
    }
    Ok(())
}

pub(super) fn decline(args: &DeclineArgs, output: Output) -> Result<(), CliError> {
    let session = args.lookup.session(Terminal::new(output))?;
    let inbox = args.lookup.inbox(&session)?;
    let reviewed = find(&inbox, &args.request)?;
    let reason = args.reason.as_deref().unwrap_or_default();
    print_request(&inbox.decline(reviewed, &args.keys.open()?, reason)?, output)
}

pub(super) fn submit(args: &SubmitArgs, output: Output) -> Result<(), CliError> {
    let session = args.lookup.session(Terminal { output, yes: args.yes })?;
    let inbox = args.lookup.inbox(&session)?;
    let reviewed = find(&inbox, &args.request)?;
    if reviewed.review.state == RequestState::Approved && !reviewed.review.warnings.is_empty() {
        // No answer overrides this refusal, so it comes before the question.
        inbox.check_spellings(&reviewed)?;
        session.user.confirm_risk(&reviewed.review.warnings.join(" "), "Submit it anyway?")?;
    }
    let submitted = inbox.submit(reviewed)?;
    print_request(&submitted, output)?;
    submitted.check_done()
}

pub(super) fn post(args: &PostArgs, output: Output) -> Result<(), CliError> {
    let session = args.places.session(Terminal::new(output))?;
    let inbox = args.places.inbox(&session, None)?;
    if !inbox.has_board() {
        return reject(NO_BOARD);
    }
    let mut reviewed = find(&inbox, &Wanted::File(args.file.clone()))?;
    reviewed.file = None;
    let key = args.key.as_deref().map(|path| args.unlocking.open(path)).transpose()?;
    print_request(&inbox.save(reviewed, key.as_ref())?, output)
}
