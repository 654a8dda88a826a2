//! `quorate private collection propose`, which writes the first or next *terms* of a collection to a file. A collection is a set
//! of private records that organisations share, and its terms are its members and rules.

use super::chain_checks::chains_of;
use super::sign::print_signers;
use super::terms_file::{TermsFile, is_signed_by_all};
use super::terms_text;
use crate::error::{Error, invalid_value, reject};
use crate::options::node::NodeAddress;
use crate::private::organisation::check_organisation;
use crate::reads::read;
use clap::Args;
use quorate_input::duration;
use quorate_platform::clock::now;
use quorate_platform::files::write_output;
use quorate_platform::output::Output;
use quorate_rpc_client::types::Time;
use quorate_rpc_client::types::private::CollectionOf;
use quorate_types::codec::{List, Text};
use quorate_types::private::{MEMBERS_MAX, Member, Terms};
use quorate_types::{CollectionId, OrganisationId, TimestampMs};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// The time that the members have to sign and submit the terms without `--until`, which is seven days.
const SIGNING_TIME_MS: u64 = 7 * 86_400_000;

/// If the latest block is older than this (ten minutes), its time is not used as the default for `--since`,
/// the time from which a new member may read a collection's private records.
const STALE_BLOCK_MS: u64 = 600_000;

/// Write the terms of a new collection, or its next version, to a file.
///
/// Each member then signs the file with `quorate private collection sign`. A next version starts from the current terms, so
/// give only the changes. The name, the members and all other terms are public.
#[derive(Debug, Args)]
pub struct ProposeArgs {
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
}

pub(super) fn propose(args: &ProposeArgs, node: &NodeAddress, output: Output) -> Result<(), Error> {
    let lifetime = args.lifetime.as_deref().map(lifetime_ms).transpose()?;
    let session = node.session()?;
    let (chain_id, chains) = chains_of(&session)?;
    let mut previous = None;
    let mut previous_signatures = Vec::new();
    let mut joining = TimestampMs::ZERO;
    if let Some(id) = args.collection {
        let unknown = Error::Usage(format!("the chain has no collection {id}. Check --collection and --rpc"));
        let found = match read(&session, CollectionOf::new(id)) {
            Err(Error::Client(error)) if error.reason() == Some("not_found") => return Err(unknown),
            read => read?.found,
        };
        let view = found.value.ok_or(unknown)?;
        // The instant after the latest block excludes every existing record, and is valid whatever this machine's clock says.
        joining = TimestampMs(found.timestamp_ms.0.saturating_add(1));
        if !is_signed_by_all(&view.terms, id, &view.signatures, &chains) {
            check_nothing_is_copied(args, &view.terms)?;
        }
        check_joining_time(args, &view.terms, joining)?;
        (previous, previous_signatures) = (Some(view.terms), view.signatures.to_vec());
    }
    let terms = terms(args, lifetime, previous.as_ref(), joining)?;
    terms.check(now().max(joining)).map_err(|error| Error::Usage(format!("invalid terms: {error}")))?;
    if terms.until_ms <= now() {
        return reject("--until must be in the future");
    }
    terms.members.iter().try_for_each(|member| check_organisation(&session, member.organisation))?;
    let collection = args.collection.unwrap_or_else(|| terms.id());
    let file =
        TermsFile { chain_id, collection, terms, previous, previous_signatures, signatures: Vec::new() };
    file.check().map_err(|problem| Error::Usage(format!("invalid terms: {problem}")))?;
    let review = terms_text::proposal(&file, file.verified_previous(&chains, None), Some(&session.node));
    // The closure tells which existing content may be overwritten, which is none.
    write_output(&args.out, &file.to_bytes(), |_| false)?;
    print_signers(&review, &file, &args.out, Some(&session.node), output)
}

fn lifetime_ms(text: &str) -> Result<u64, Error> {
    if text == "never" {
        return Ok(0);
    }
    let invalid = |why: &str| Error::Usage(format!("invalid --lifetime {text:?}: {why}"));
    let lifetime = duration::parse(text).map_err(|why| invalid(&why))?;
    let milliseconds = u64::try_from(lifetime.as_millis()).ok().filter(|ms| *ms > 0);
    milliseconds.ok_or_else(|| invalid("it is out of range. For records that do not expire, write `never`"))
}

fn since(text: &str) -> Result<(OrganisationId, TimestampMs), String> {
    let (id, time) = text.split_once('=').ok_or("expected an organisation's id, `=`, and a time or `all`")?;
    let time = if time == "all" { TimestampMs::ZERO } else { time.parse::<Time>()?.start() };
    Ok((id.parse().map_err(|error| format!("invalid organisation id: {error}"))?, time))
}

impl ProposeArgs {
    fn has_since(&self, id: OrganisationId) -> bool {
        self.since.iter().any(|(named, _)| *named == id)
    }
}

/// Fails unless the changes restate all terms of a private data collection. This applies if the signatures on its
/// current terms are invalid, so that only the version number is taken from terms that may be forged.
fn check_nothing_is_copied(args: &ProposeArgs, unverified: &Terms) -> Result<(), Error> {
    let is_stated = |id: &OrganisationId| {
        args.remove.contains(id)
            || ((args.member.contains(id) || args.reader.contains(id)) && args.has_since(*id))
    };
    let settings = [
        ("--name", args.name.is_some()),
        ("--copies", args.copies.is_some()),
        ("--erasers", args.erasers.is_some()),
        ("--lifetime", args.lifetime.is_some()),
    ];
    let member = unverified.members.iter().map(|member| member.organisation).find(|id| !is_stated(id));
    let mut steps = Vec::from_iter(member.map(|id| {
        format!("name {id} and every other member with --remove, or with --since and --member or --reader")
    }));
    let omitted: Vec<_> =
        settings.iter().filter(|(_, is_given)| !is_given).map(|(option, _)| *option).collect();
    if !omitted.is_empty() {
        steps.push(format!("pass {}", omitted.join(", ")));
    }
    if steps.is_empty() {
        return Ok(());
    }
    reject(format!(
        "not all members have signed the terms that the node returned, so they may be forged. Try another node. To \
         continue anyway, {}",
        steps.join(". Also ")
    ))
}

/// Fails if a new member's access to a private data collection would start at a block time that is long past,
/// which would give it existing records.
fn check_joining_time(args: &ProposeArgs, previous: &Terms, joining: TimestampMs) -> Result<(), Error> {
    let is_stale = now().0.saturating_sub(joining.0) > STALE_BLOCK_MS;
    let mut named = args.member.iter().chain(&args.reader);
    let newcomer = named.find(|id| is_stale && previous.member(**id).is_none() && !args.has_since(**id));
    newcomer.map_or(Ok(()), |id| {
        reject(format!(
            "the node's latest block is from {}, so a newcomer would read all records since then. Check that the node has \
             caught up, or pass --since {id}=TIME",
            joining.utc()
        ))
    })
}

fn terms(
    args: &ProposeArgs,
    lifetime_ms: Option<u64>,
    previous: Option<&Terms>,
    joining: TimestampMs,
) -> Result<Terms, Error> {
    let members = members(args, previous, joining)?;
    // A count that had its default value follows the number of members. Any other count is kept if it still fits.
    let count = |get: fn(&Terms) -> u8, default: fn(usize) -> usize| {
        let chosen = previous.filter(|terms| usize::from(get(terms)) != default(terms.members.len()));
        let count =
            chosen.map_or_else(|| default(members.len()), |terms| members.len().min(get(terms).into()));
        u8::try_from(count).unwrap_or(u8::MAX)
    };
    let name = args.name.as_deref().or(previous.map(|terms| &*terms.name)).unwrap_or_default();
    Ok(Terms {
        name: Text::new(name).map_err(invalid_value("--name"))?,
        version: previous.map_or(1, |terms| terms.version.saturating_add(1)),
        copies: args.copies.unwrap_or_else(|| count(|terms| terms.copies, |members| members.min(2))),
        erasers: args.erasers.unwrap_or_else(|| count(|terms| terms.erasers, |members| members)),
        lifetime_ms: lifetime_ms.or(previous.map(|terms| terms.lifetime_ms)).unwrap_or(0),
        until_ms: args.until.map_or_else(|| TimestampMs(now().0.saturating_add(SIGNING_TIME_MS)), Time::last),
        members: List::new(members).map_err(invalid_value("the members"))?,
    })
}

/// Applies the options to the previous members, and returns the new ones in ascending order. `joining` is the time from which a
/// new member may read records.
fn members(args: &ProposeArgs, previous: Option<&Terms>, joining: TimestampMs) -> Result<Vec<Member>, Error> {
    let mut named = BTreeSet::new();
    if let Some(id) =
        args.member.iter().chain(&args.reader).chain(&args.remove).find(|id| !named.insert(**id))
    {
        return reject(format!("{id} is named twice. Give it one of --member, --reader and --remove"));
    }
    let before = previous.iter().flat_map(|terms| terms.members.iter());
    let mut members: BTreeMap<_, _> = before.map(|member| (member.organisation, *member)).collect();
    for organisation in args.member.iter().chain(&args.reader).copied() {
        let new = Member { organisation, writes: false, since_ms: joining };
        members.entry(organisation).or_insert(new).writes = args.member.contains(&organisation);
    }
    let no_member = |option, id| Error::Usage(format!("{option} names {id}, which is not a member"));
    for id in &args.remove {
        members.remove(id).ok_or_else(|| no_member("--remove", *id))?;
    }
    for (id, since) in &args.since {
        members.get_mut(id).ok_or_else(|| no_member("--since", *id))?.since_ms = *since;
    }
    if !(1..=MEMBERS_MAX).contains(&members.len()) {
        return reject(format!(
            "the collection would have {} members, but must have 1 to {MEMBERS_MAX}. Name each with --member or --reader",
            members.len()
        ));
    }
    Ok(members.into_values().collect())
}
