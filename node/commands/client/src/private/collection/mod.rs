//! `quorate private collection`: proposes, signs and submits the terms (members and rules) of a private data
//! collection, and shows collections.

mod chain_checks;
mod propose;
mod sign;
mod terms_file;
mod terms_text;

use super::arguments::SenderArgs;
use super::organisation::quote;
use crate::error::{Error, reject};
use crate::options::node::NodeAddress;
use crate::options::paging::Paging;
use crate::terminal::Terminal;
use chain_checks::{check_against_chain, read_collection};
use clap::Subcommand;
use propose::{ProposeArgs, propose};
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::private::{CollectionRow, CollectionView, ListCollections};
use quorate_types::{CollectionId, OrganisationId};
use sign::{SignArgs, sign};
use std::path::PathBuf;
use terms_file::TermsFile;

#[derive(Debug, Subcommand)]
pub enum CollectionCommand {
    Propose(ProposeArgs),
    Sign(SignArgs),
    /// Create or change a collection with a signed terms file.
    Submit {
        /// The terms file. If the members have signed separate copies, give all of them.
        #[arg(value_name = "FILE", required = true, requires = "keys")]
        files: Vec<PathBuf>,
        #[command(flatten)]
        sender: SenderArgs,
    },
    /// Show a collection's current terms and its number of records.
    Show {
        /// The collection's id. `quorate private status` shows the ids of your collections.
        #[arg(value_name = "ID")]
        collection: CollectionId,
    },
    /// List the collections on the chain.
    ///
    /// Anybody can create a collection with any name, so check the members before you rely on one.
    List {
        /// List only the collections of which this organisation is a member.
        #[arg(long, value_name = "ORGANISATION")]
        member: Option<OrganisationId>,
        #[command(flatten)]
        paging: Paging,
    },
}

pub(super) fn run(command: &CollectionCommand, node: &NodeAddress, output: Output) -> Result<(), Error> {
    match command {
        CollectionCommand::Propose(args) => propose(args, node, output),
        CollectionCommand::Sign(args) => sign(args, node, output),
        CollectionCommand::Submit { files, sender } => submit(files, sender, node, output),
        CollectionCommand::Show { collection } => show(*collection, node, output),
        CollectionCommand::List { member, paging } => {
            let mut call = ListCollections::default();
            call.member = *member;
            let line = |CollectionRow { id, terms, records, .. }: &CollectionRow| {
                let version = terms.version;
                let members = terms.members.len();
                format!("{id}  {version:>7}  {members:>7}  {records:>9}  {}", quote(&terms.name))
            };
            let heading = format!("{:64}  version  members    records  name", "collection");
            paging.print(&node.checked_session()?, &call, &heading, line, output)
        }
    }
}

fn show(id: CollectionId, node: &NodeAddress, output: Output) -> Result<(), Error> {
    let session = node.session()?;
    let text = |view: &CollectionView| {
        let mut rows = terms_text::rows(id, &view.terms, Some(&session.node));
        rows.push(("records", view.count.to_string()));
        Ok(table(&rows))
    };
    node.show(&read_collection(&session, id)?, text, output)
}

fn submit(paths: &[PathBuf], sender: &SenderArgs, node: &NodeAddress, output: Output) -> Result<(), Error> {
    let Some((path, copies)) = paths.split_first() else { return Ok(()) };
    let file = TermsFile::read(path, copies)?;
    let session = node.session()?;
    check_against_chain(&file, path, &session)?;
    let node = Some(&session.node);
    if !file.is_complete() {
        return reject(format!(
            "the terms were not submitted, because signatures are missing. Each member signs with `quorate private \
             collection sign`.\n{}",
            terms_text::signers(&file, node).trim_end()
        ));
    }
    let mut result = file.summary();
    let text = table(&terms_text::rows(file.collection, &file.terms, node));
    sender.open()?.commit(session, file.instruction()?, &mut result, Terminal::new(output))?;
    Ok(output.answer(&text, &result)?)
}
