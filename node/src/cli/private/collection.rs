//! `quorate private collection`: proposes, signs and submits the terms (members and rules) of a private data
//! collection, and shows collections.

use super::arguments::{SenderArgs, identity_key};
use crate::cli::account_keys::Unlocking;
use crate::cli::query::{Paging, Source};
use crate::cli::terminal::Terminal;
use crate::error::{CliError, reject};
use clap::{Args, Subcommand};
use quorate_input::duration;
use quorate_platform::files::{replace, write_out};
use quorate_platform::output::{Output, quoted, table};
use quorate_procedures::private::collection::{self, Changes, check_against_chain, lineage, read_collection};
use quorate_procedures::private::organisation::quote;
use quorate_procedures::private::terms_file::TermsFile;
use quorate_procedures::private::terms_text;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::Time;
use quorate_rpc_client::types::private::{CollectionRow, CollectionView, ListCollections};
use quorate_types::{CollectionId, OrganisationId, TimestampMs};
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
        chain: Source,
    },
    /// Show a collection's current terms and its number of records.
    Show {
        /// The collection's id. `quorate private status` shows the ids of your collections.
        #[arg(value_name = "ID")]
        collection: CollectionId,
        #[command(flatten)]
        chain: Source,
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

/// Write the terms of a new collection, or its next version, to a file.
///
/// Each member then signs the file with `quorate private collection sign`. A next version starts from the current terms, so
/// give only the changes. The name, the members and all other terms are public.
#[derive(Debug, Args)]
pub(crate) struct ProposeArgs {
    /// The terms file to create.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Propose the next version of the collection with this id. `quorate private status` shows the ids of your collections.
    #[arg(long, value_name = "ID")]
    collection: Option<CollectionId>,
    /// The collection's name, of at most 64 bytes.
    #[arg(long, value_name = "TEXT", required_unless_present = "collection")]
    name: Option<String>,
    /// An organisation that writes and reads. Repeat the option for each one, including your own.
    #[arg(long, visible_alias = "writer", value_name = "ORGANISATION", value_delimiter = ',')]
    member: Vec<OrganisationId>,
    /// An organisation that only reads, such as a permanent auditor.
    #[arg(long, value_name = "ORGANISATION", value_delimiter = ',')]
    reader: Vec<OrganisationId>,
    /// A member that leaves the collection.
    #[arg(long, value_name = "ORGANISATION", value_delimiter = ',', requires = "collection")]
    remove: Vec<OrganisationId>,
    /// The time of the oldest records that a member may read, such as 2027-01-31, or `all` [default: now for a member that
    /// joins an existing collection].
    #[arg(long, value_name = "ORGANISATION=TIME", value_parser = since)]
    since: Vec<(OrganisationId, TimestampMs)>,
    /// The number of members that must store a record before it is committed [default: 2, or 1 with a single member].
    #[arg(long, value_name = "N")]
    copies: Option<u8>,
    /// The number of members that must agree to erase a record [default: all members].
    #[arg(long, value_name = "N")]
    erasers: Option<u8>,
    /// The time after which a new record expires and is deleted, such as 90days, or `never` [default: never].
    #[arg(long, value_name = "DURATION")]
    lifetime: Option<String>,
    /// The latest time at which the terms can be adopted [default: in seven days].
    #[arg(long, value_name = "TIME")]
    until: Option<Time>,
    #[command(flatten)]
    chain: Source,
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
    chain: Source,
}

pub(super) fn run(command: &CollectionCommand, output: Output) -> Result<(), CliError> {
    match command {
        CollectionCommand::Propose(args) => propose(args, output),
        CollectionCommand::Sign(args) => sign(args, output),
        CollectionCommand::Submit { files, sender, chain } => submit(files, sender, chain, output),
        CollectionCommand::Show { collection, chain } => show(*collection, chain, output),
        CollectionCommand::List { member, paging } => {
            let mut call = ListCollections::default();
            call.member = *member;
            let line = |CollectionRow { id, terms, records, .. }: &CollectionRow| {
                let version = terms.version;
                let members = terms.members.len();
                format!("{id}  {version:>7}  {members:>7}  {records:>9}  {}", quote(&terms.name))
            };
            let heading = format!("{:64}  version  members    records  name", "collection");
            paging.print(&call, &heading, line, output)
        }
    }
}

fn show(id: CollectionId, chain: &Source, output: Output) -> Result<(), CliError> {
    let session = chain.session()?;
    let text = |view: &CollectionView| {
        let mut rows = terms_text::rows(id, &view.terms, Some(&session.node));
        rows.push(("records", view.count.to_string()));
        Ok(table(&rows))
    };
    chain.show(&read_collection(&session, id)?, text, output)
}

fn propose(args: &ProposeArgs, output: Output) -> Result<(), CliError> {
    let changes = Changes {
        name: args.name.as_deref(),
        member: &args.member,
        reader: &args.reader,
        remove: &args.remove,
        since: &args.since,
        copies: args.copies,
        erasers: args.erasers,
        lifetime_ms: args.lifetime.as_deref().map(lifetime_ms).transpose()?,
        until_ms: args.until.map(Time::last),
    };
    let session = args.chain.session()?;
    let (file, review) = collection::propose(&session, args.collection, &changes)?;
    write_out(&args.out, &file.to_bytes(), |_| false)?;
    print_signers(&review, &file, &args.out, Some(&session.node), output)
}

fn sign(args: &SignArgs, output: Output) -> Result<(), CliError> {
    let mut file = TermsFile::read(&args.file, &args.merge)?;
    let session = (!args.offline).then(|| args.chain.session()).transpose()?;
    if let Some(session) = &session {
        check_against_chain(&file, &args.file, session).map_err(|error| match error {
            CliError::Client(cause) if cause.is_transient() => {
                CliError::Usage(format!("{cause}. To sign without a node, pass --offline"))
            }
            error => error,
        })?;
    }
    let node = session.as_ref().map(|session| &session.node);
    let identity = args.identity.as_ref().map(|path| identity_key(path, &args.unlocking)).transpose()?;
    let chains = lineage(file.chain_id, args.chain.node.trust.genesis(), node)?;
    let review = if let Some(identity) = identity {
        collection::sign(&mut file, &identity, &chains, node, &Terminal { output, yes: args.yes })?;
        String::new()
    } else {
        terms_text::proposal(&file, file.verified_previous(&chains, None), node)
    };
    if args.identity.is_some() || !args.merge.is_empty() {
        replace(&args.file, &file.to_bytes())?;
    }
    print_signers(&review, &file, &args.file, node, output)
}

/// Prints a review of the terms, their signers, and the next command to run.
fn print_signers(
    review: &str,
    file: &TermsFile,
    path: &Path,
    node: Option<&Client>,
    output: Output,
) -> Result<(), CliError> {
    let path = quoted(path);
    let next = if file.is_complete() {
        format!("To submit:  quorate private collection submit {path} --key FILE")
    } else {
        format!("To sign:  quorate private collection sign {path} --identity FILE")
    };
    let text = format!("{review}\n{}\n{next}", terms_text::signers(file, node));
    Ok(output.answer(text.trim_start(), &file.summary())?)
}

fn submit(paths: &[PathBuf], sender: &SenderArgs, chain: &Source, output: Output) -> Result<(), CliError> {
    let Some((path, copies)) = paths.split_first() else { return Ok(()) };
    let file = TermsFile::read(path, copies)?;
    let session = chain.session()?;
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

fn lifetime_ms(text: &str) -> Result<u64, CliError> {
    if text == "never" {
        return Ok(0);
    }
    let invalid = |why: &str| CliError::Usage(format!("invalid --lifetime {text:?}: {why}"));
    let lifetime = duration::parse(text).map_err(|why| invalid(&why))?;
    let milliseconds = u64::try_from(lifetime.as_millis()).ok().filter(|ms| *ms > 0);
    milliseconds.ok_or_else(|| invalid("it is out of range. For records that do not expire, write `never`"))
}

fn since(text: &str) -> Result<(OrganisationId, TimestampMs), String> {
    let (id, time) = text.split_once('=').ok_or("expected an organisation's id, `=`, and a time or `all`")?;
    let time = if time == "all" { TimestampMs::ZERO } else { time.parse::<Time>()?.start() };
    Ok((id.parse().map_err(|error| format!("invalid organisation id: {error}"))?, time))
}
