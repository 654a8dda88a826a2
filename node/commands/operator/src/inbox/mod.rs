//! The parts of `quorate inbox` that need the operator's libraries: the server, and the governance proposals.

mod serve;

use crate::error::Error;
use crate::validator::approval::{Member, confirm};
use crate::validator::approve::verify_effect;
use crate::validator::post::{Posting, report_posted};
use crate::validator::posted::{chain_state, pending, pending_by_id};
use crate::validator::proposals::show_proposal;
use clap::Subcommand;
use quorate_client_commands::{Error as ClientCommandError, InboxCommand, MemberArgs, Proposals, Session};
use quorate_keys::{OpenKey, SecretSource};
use quorate_platform::output::Output;
use quorate_rpc_client::types::proposals::PendingProposal;
use serve::ServeArgs;

#[derive(Debug, Subcommand)]
pub enum Command {
    #[command(flatten)]
    Client(Box<InboxCommand>),
    /// Serve a board and the page for approvals in a browser.
    ///
    /// Run this on your own organisation's server, because approvers trust the page that it serves. The server holds no
    /// account key.
    Serve(Box<ServeArgs>),
}

pub(crate) fn run(command: &Command, output: Output) -> Result<(), Error> {
    match command {
        Command::Client(command) => Ok(command.run(&BoardProposals, output)?),
        Command::Serve(args) => serve::run(args, output),
    }
}

/// The governance proposals whose approvals members have posted on the chain.
struct BoardProposals;

impl Proposals for BoardProposals {
    fn pending(&self, session: &Session) -> Result<Vec<PendingProposal>, ClientCommandError> {
        Ok(pending(session)?)
    }

    fn show(&self, session: &Session, id: &str, output: Output) -> Result<(), ClientCommandError> {
        Ok(show_proposal(session, id, output)?)
    }

    fn approve(
        &self,
        session: &Session,
        id: &str,
        member: &MemberArgs,
        key: &OpenKey,
        submit: bool,
        output: Output,
    ) -> Result<(), ClientCommandError> {
        let home = member.home.as_deref();
        let chain = chain_state(session)?;
        let member = Member::load(&chain, member.identity.as_deref(), home, &SecretSource::default())?;
        let proposal = pending_by_id(session, id)?.instruction;
        verify_effect(session, &chain, &proposal, home)?;
        let mut signed = member.approve(&chain, &proposal, None, &*session.user, |rows| {
            confirm(&*session.user, &member.seat, rows)
        })?;
        Posting { session, chain: &chain, key, without: &[] }.post_own(&mut signed)?;
        Ok(report_posted(session, &chain, &signed, submit.then_some(key), output)?)
    }
}
