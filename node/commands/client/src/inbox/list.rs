//! `quorate inbox list` and `show`, which print the payment requests and governance proposals that await approval. Requests are
//! read from a *board*, which is a shared directory, a server or the chain.

use super::arguments::{MemberArgs, Proposals, SearchArgs};
use super::find_and_submit::{NO_BOARD, not_found};
use super::reading::{RequestName, Selection, write_file};
use super::text;
use crate::error::{Error, reject};
use crate::options::values::account_id;
use crate::session::Session;
use crate::terminal::Terminal;
use clap::Args;
use quorate_keys::AccountKeyFile;
use quorate_platform::output::{Output, table};
use quorate_types::{AccountId, PublicKey};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct ListArgs {
    /// List the payments that await the key in this file. The key is not unlocked.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// List the payments that await the key with this address or name.
    #[arg(long, value_name = "ADDRESS", value_parser = account_id, conflicts_with = "key")]
    signer: Option<AccountId>,
    /// Also list those that you have created, approved or declined, and the latest finished ones.
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    member: MemberArgs,
    #[command(flatten)]
    lookup: SearchArgs,
}

#[derive(Debug, Args)]
pub struct ShowArgs {
    /// The id of a request or a governance proposal, or a request file.
    #[arg(value_name = "ID|FILE")]
    request: RequestName,
    /// Also write the request to this file, so that it can be approved without the board.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    member: MemberArgs,
    #[command(flatten)]
    lookup: SearchArgs,
}

pub(super) fn list(args: &ListArgs, governance: &dyn Proposals, output: Output) -> Result<(), Error> {
    let in_file = args.key.as_deref().map(AccountKeyFile::load).transpose()?.map(|file| file.public);
    let selection =
        Selection { key: in_file.or(args.signer.map(|signer| PublicKey(signer.0))), all: args.all };
    let identity = args.member.identity_key()?;
    let inbox = args.lookup.open(Terminal::new(output))?;
    if !inbox.has_board() && identity.is_none() {
        return reject(format!("{NO_BOARD}. For governance proposals, pass --home or --identity"));
    }
    let listing = inbox.list(selection)?;
    let mut proposals = if identity.is_some() { governance.pending(&inbox.session)? } else { Vec::new() };
    let all_proposals = proposals.len();
    // A proposal with enough approvals still waits for somebody to submit it.
    proposals.retain(|one| {
        args.all || one.missing() == 0 || identity.is_some_and(|key| !one.identities.contains(&key))
    });
    let others = listing.others + all_proposals - proposals.len();

    let mut blocks: Vec<_> = listing.requests.iter().map(text::overview).collect();
    blocks.extend(proposals.iter().map(|proposal| table(&proposal.rows())));
    let count = match blocks.len() {
        0 if args.all => "The inbox is empty.".to_owned(),
        0 => "Nothing awaits approval.".to_owned(),
        count => format!("Listed: {count}. For details, run:  quorate inbox show ID"),
    };
    blocks.push(if others == 0 {
        count
    } else {
        format!("{count}\nUnfinished, but not waiting for you: {others}.")
    });
    let requests: Vec<_> = listing.requests.iter().map(text::to_json).collect();
    let json = json!({ "requests": requests, "proposals": proposals, "others": others, "verified": inbox.session.trust.is_some() });
    Ok(output.answer(&blocks.join("\n"), &json)?)
}

pub(super) fn show(args: &ShowArgs, governance: &dyn Proposals, output: Output) -> Result<(), Error> {
    let inbox = args.lookup.open(Terminal::new(output))?;
    let Some(mut reviewed) = inbox.find(&args.request)? else {
        return match &args.request {
            RequestName::Id(id)
                if args.out.is_none()
                    && (args.member.is_given() || is_proposal(governance, &inbox.session, id)) =>
            {
                governance.show(&inbox.session, id, output)
            }
            wanted => not_found(&inbox, wanted),
        };
    };
    inbox.warn_of_shared_references(&mut reviewed)?;
    args.out.iter().try_for_each(|path| write_file(path, reviewed.request.clone()))?;
    Ok(output.answer(&text::details(&reviewed.review), &text::to_json(&reviewed.review))?)
}

/// Checks whether a pending governance proposal has an id. A node that cannot list proposals counts as having none.
pub(super) fn is_proposal(governance: &dyn Proposals, session: &Session, id: &str) -> bool {
    governance
        .pending(session)
        .is_ok_and(|proposals| proposals.iter().any(|one| one.id.to_string().starts_with(id)))
}
