//! `quorate private collection`: signs and submits the terms (members and rules) of a private data
//! collection, and shows collections.

use super::chain_state::ChainState;
use super::propose::{self, ProposeArgs};
use super::quoting::quote;
use super::signing::{SenderArgs, identity_key};
use super::terms_file::{TermsFile, is_signed_by_all};
use super::terms_text;
use crate::cli::account_keys::Unlocking;
use crate::cli::query::{self, Paging};
use crate::cli::terminal::confirm;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::replace;
use quorate_platform::output::{Output, quoted, table};
use quorate_rpc_client::types::private::{CollectionOf, CollectionRow, CollectionView, ListCollections};
use quorate_types::{CollectionId, OrganisationId};
use std::path::{Path, PathBuf};

#[derive(Debug, Subcommand)]
pub(crate) enum CollectionCommand {
    Propose(ProposeArgs),
    Sign(SignArgs),
    /// Create or change a collection with a signed terms file.
    Submit {
        /// The terms file. If the members have signed separate copies, give all of them.
        #[arg(value_name = "FILE", required = true, requires = "keys")]
        files: Vec<PathBuf>,
        #[command(flatten)]
        sender: SenderArgs,
        #[command(flatten)]
        chain: ChainState,
    },
    /// Show a collection's current terms and its number of records.
    Show {
        /// The collection's id. `quorate private status` shows the ids of your collections.
        #[arg(value_name = "ID")]
        collection: CollectionId,
        #[command(flatten)]
        chain: ChainState,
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

/// Review proposed terms, and sign them with your identity key.
///
/// The command shows the terms, what they change, and who gains access to existing records. Chain admins choose the display
/// names, so confirm each member's id with that member over another channel. A signature cannot be withdrawn.
#[derive(Debug, Args)]
pub(crate) struct SignArgs {
    /// The terms file, to which the signature is added.
    file: PathBuf,
    /// The file with your organisation's identity key. Without it, the terms are only displayed.
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// Another copy of the terms file, whose signatures are added too. Repeat the option for several.
    #[arg(long, value_name = "FILE")]
    merge: Vec<PathBuf>,
    /// Sign without asking for confirmation.
    #[arg(long, short)]
    yes: bool,
    /// Contact no node. The command then cannot check the chain id, or that the file's previous terms are the current ones.
    #[arg(long)]
    offline: bool,
    #[command(flatten)]
    unlocking: Unlocking,
    #[command(flatten)]
    chain: ChainState,
}

pub(super) fn run(command: &CollectionCommand, output: Output) -> Result<(), CliError> {
    match command {
        CollectionCommand::Propose(args) => propose::run(args, output),
        CollectionCommand::Sign(args) => sign(args, output),
        CollectionCommand::Submit { files, sender, chain } => submit(files, sender, chain, output),
        CollectionCommand::Show { collection, chain } => show(*collection, chain, output),
        CollectionCommand::List { member, paging } => {
            let mut call = ListCollections::default();
            call.member = *member;
            let line = |CollectionRow { id, terms, records, .. }: &CollectionRow| {
                format!(
                    "{id}  {:>7}  {:>7}  {records:>9}  {}",
                    terms.version,
                    terms.members.len(),
                    quote(&terms.name)
                )
            };
            paging.print(
                &call,
                &format!("{:64}  version  members    records  name", "collection"),
                line,
                output,
            )
        }
    }
}

fn show(id: CollectionId, chain: &ChainState, output: Output) -> Result<(), CliError> {
    let chains = chain.lineage(chain.chain_id(None, "the node")?, false)?;
    let check = |view: &CollectionView| {
        let is_signed = is_signed_by_all(&view.terms, id, &view.signatures, &chains);
        is_signed.then_some(()).ok_or_else(|| query::bad_response("not all members have signed these terms"))
    };
    let text = |view: &CollectionView| {
        let mut rows = terms_text::rows(id, &view.terms, &|id| chain.label(id));
        rows.push(("records", view.count.to_string()));
        table(&rows)
    };
    query::checked_state(&chain.node, &chain.trust, &CollectionOf::new(id), check, text, output)
}

fn sign(args: &SignArgs, output: Output) -> Result<(), CliError> {
    let mut file = TermsFile::read(&args.file, &args.merge)?;
    if !args.offline {
        check_against_chain(&file, &args.file, &args.chain).map_err(|error| match error {
            CliError::Client(cause) if cause.is_transient() => {
                CliError::Usage(format!("{cause}. To sign without a node, pass --offline"))
            }
            error => error,
        })?;
    }
    let label = |id: OrganisationId| if args.offline { id.to_string() } else { args.chain.label(id) };
    let identity = args.identity.as_ref().map(|path| identity_key(path, &args.unlocking)).transpose()?;
    let signer = identity.as_ref().map(|identity| OrganisationId(identity.public().0));
    let chains = args.chain.lineage(file.chain_id, args.offline)?;
    let mut review = terms_text::proposal(&file, file.verified_previous(&chains, signer), &label);
    if let Some((identity, organisation)) = identity.zip(signer) {
        if !file.may_sign(organisation) {
            return Err(CliError::Usage(format!(
                "cannot sign for {organisation}, because it is a member of neither these terms nor the current ones. Check \
                 --identity"
            )));
        }
        review += "\nChain admins choose the display names. Confirm each id with its member over another channel.\n";
        confirm(
            &std::mem::take(&mut review),
            &format!("Sign these terms for {organisation}?"),
            args.yes,
            output,
        )?;
        file.add(file.terms.sign(file.chain_id, file.collection, &identity));
    }
    if args.identity.is_some() || !args.merge.is_empty() {
        replace(&args.file, &file.to_bytes())?;
    }
    let path = quoted(&args.file);
    let next = if file.is_complete() {
        format!("To submit:  quorate private collection submit {path} --key FILE")
    } else {
        format!("To sign:  quorate private collection sign {path} --identity FILE")
    };
    let text = format!("{review}\n{}\n{next}", terms_text::signers(&file, &label));
    Ok(output.answer(text.trim_start(), &file.summary())?)
}

fn submit(
    paths: &[PathBuf],
    sender: &SenderArgs,
    chain: &ChainState,
    output: Output,
) -> Result<(), CliError> {
    let Some((path, copies)) = paths.split_first() else { return Ok(()) };
    let file = TermsFile::read(path, copies)?;
    check_against_chain(&file, path, chain)?;
    let label = |id| chain.label(id);
    if !file.is_complete() {
        return Err(CliError::Usage(format!(
            "the terms were not submitted, because signatures are missing. Each member signs with `quorate private \
             collection sign`.\n{}",
            terms_text::signers(&file, &label).trim_end()
        )));
    }
    let mut result = file.summary();
    sender.open()?.commit(&chain.client()?, &file.instruction()?, &mut result, output)?;
    Ok(output.answer(&table(&terms_text::rows(file.collection, &file.terms, &label)), &result)?)
}

/// Fails unless the proposed terms (members and rules) of a private data collection are for the node's chain,
/// follow its current terms, and have not expired.
fn check_against_chain(file: &TermsFile, path: &Path, chain: &ChainState) -> Result<(), CliError> {
    chain.chain_id(Some(file.chain_id), "the file")?;
    let current = chain.collection(file.collection)?.map(|(view, _)| view.terms);
    let problem = if current.as_ref() == Some(&file.terms) {
        return Err(CliError::in_file(
            path,
            "the chain has already adopted these terms, so nothing is left to do",
        ));
    } else if current != file.previous {
        let version = current
            .map_or_else(|| "no such collection".to_owned(), |terms| format!("version {}", terms.version));
        format!("the previous terms in the file are not those on the chain, which has {version}")
    } else if file.terms.until_ms < now() {
        format!("the terms could be adopted only until {}", file.terms.until_ms.utc())
    } else {
        return Ok(());
    };
    Err(CliError::in_file(
        path,
        format!("{problem}. Create a new file with `quorate private collection propose`"),
    ))
}
