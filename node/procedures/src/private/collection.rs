//! Reads a private data collection from the chain, and proposes, checks and signs its terms (members and rules).
//!
//! A proof shows only what the validators have agreed on. Whatever an identity key may sign again must therefore be checked
//! against the identity signatures that it already has.

use super::organisation::check_organisation;
use super::terms_file::{TermsFile, is_signed_by_all};
use super::terms_text;
use crate::error::{Error, bad, reject};
use crate::query::{Read, bad_response, read};
use crate::session::{Session, User};
use quorate_genesis::Genesis;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{CollectionOf, CollectionView};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::private::{MEMBERS_MAX, Member, Terms, TermsSignature};
use quorate_types::{ChainId, CollectionId, OrganisationId, TimestampMs};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The time that a private data collection's member organisations have to sign and submit proposed terms
/// without `--until`, which is seven days.
const SIGNING_TIME_MS: u64 = 7 * 86_400_000;

/// If the latest block is older than this (ten minutes), its time is not used as the default for `--since`,
/// the time from which a new member may read a collection's private records.
const STALE_BLOCK_MS: u64 = 600_000;

/// Returns the ids of the chains for which a private data collection's terms (its members and rules) may
/// have been signed: this chain, and its direct predecessor in a disaster recovery. The predecessor is
/// omitted if neither `genesis` nor `node` provides the chain's genesis document.
pub fn lineage(chain: ChainId, genesis: Option<&Path>, node: Option<&Client>) -> Result<Vec<ChainId>, Error> {
    let genesis = match (genesis, node) {
        (Some(path), _) => Some(Genesis::load(path)?),
        (None, Some(node)) => Genesis::from_json(&node.genesis()?.to_string()).ok(),
        (None, None) => None,
    };
    // The chain id is the document's hash, so a node cannot invent a predecessor.
    let genesis = genesis.filter(|genesis| genesis.chain_id() == chain);
    let predecessor = genesis.and_then(|genesis| genesis.predecessor().map(|before| before.chain));
    Ok(std::iter::once(chain).chain(predecessor).collect())
}

/// Returns the id of the node's chain, and its [`lineage`].
fn chains_of(session: &Session) -> Result<(ChainId, Vec<ChainId>), Error> {
    let genesis = session.trust.as_ref().map(|trust| trust.genesis.as_path());
    let chain = session.chain_id(None, "the node")?;
    Ok((chain, lineage(chain, genesis, Some(&session.node))?))
}

/// Reads a collection, and fails unless all its members have signed its terms.
pub fn read_collection(session: &Session, id: CollectionId) -> Result<Read<CollectionView>, Error> {
    let (_, chains) = chains_of(session)?;
    let collection = read(session, CollectionOf::new(id))?;
    match &collection.found.value {
        Some(view) if !is_signed_by_all(&view.terms, id, &view.signatures, &chains) => {
            Err(bad_response("not all members have signed these terms"))
        }
        _ => Ok(collection),
    }
}

/// Fails unless the proposed terms (members and rules) of a private data collection are for the node's chain,
/// follow its current terms, and have not expired.
pub fn check_against_chain(file: &TermsFile, path: &Path, session: &Session) -> Result<(), Error> {
    session.chain_id(Some(file.chain_id), "the file")?;
    let current = session.find(CollectionOf::new(file.collection))?.map(|view| view.terms);
    let problem = if current.as_ref() == Some(&file.terms) {
        return Err(Error::in_file(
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
    Err(Error::in_file(
        path,
        format!("{problem}. Create a new file with `quorate private collection propose`"),
    ))
}

/// Shows proposed terms to the user, and signs them if the user agrees. `chains` is the [`lineage`] of the file's chain.
pub fn sign(
    file: &mut TermsFile,
    identity: &OpenKey,
    chains: &[ChainId],
    node: Option<&Client>,
    user: &dyn User,
) -> Result<(), Error> {
    let organisation = OrganisationId(identity.public().0);
    if !file.may_sign(organisation) {
        return reject(format!(
            "cannot sign for {organisation}, because it is a member of neither these terms nor the current ones. Check \
             --identity"
        ));
    }
    let mut review = terms_text::proposal(file, file.verified_previous(chains, Some(organisation)), node);
    review +=
        "\nChain admins choose the display names. Confirm each id with its member over another channel.\n";
    user.confirm(&review, &format!("Sign these terms for {organisation}?"))?;
    let message = signed_bytes(Domain::Terms, file.chain_id, &(file.collection, &file.terms));
    file.add(TermsSignature { organisation, signature: identity.sign(&message)? });
    Ok(())
}

/// The differences from a collection's current terms, or from the defaults of a new collection.
#[derive(Debug, Default)]
pub struct Changes<'a> {
    /// The collection's name.
    pub name: Option<&'a str>,
    /// The organisations that write and read.
    pub member: &'a [OrganisationId],
    /// The organisations that only read.
    pub reader: &'a [OrganisationId],
    /// The members that leave.
    pub remove: &'a [OrganisationId],
    /// The time of the oldest records that a member may read.
    pub since: &'a [(OrganisationId, TimestampMs)],
    /// The number of members that must store a record before it is committed.
    pub copies: Option<u8>,
    /// The number of members that must agree to erase a record.
    pub erasers: Option<u8>,
    /// The time in milliseconds after which a new record expires, or 0 for never.
    pub lifetime_ms: Option<u64>,
    /// The latest time at which the terms can be adopted.
    pub until_ms: Option<TimestampMs>,
}

/// Returns the unsigned terms of a new collection, or the next ones of the collection `id`, and their review.
pub fn propose(
    session: &Session,
    id: Option<CollectionId>,
    changes: &Changes<'_>,
) -> Result<(TermsFile, String), Error> {
    let (chain_id, chains) = chains_of(session)?;
    let mut previous = None;
    let mut previous_signatures = Vec::new();
    let mut joining = TimestampMs::ZERO;
    if let Some(id) = id {
        let unknown = Error::Usage(format!("the chain has no collection {id}. Check --collection and --rpc"));
        let found = match read(session, CollectionOf::new(id)) {
            Err(Error::Client(error)) if error.reason() == Some("not_found") => return Err(unknown),
            read => read?.found,
        };
        let view = found.value.ok_or(unknown)?;
        // The instant after the latest block excludes every existing record, and is valid whatever this machine's clock says.
        joining = TimestampMs(found.timestamp_ms.0.saturating_add(1));
        if !is_signed_by_all(&view.terms, id, &view.signatures, &chains) {
            check_nothing_is_copied(changes, &view.terms)?;
        }
        check_joining_time(changes, &view.terms, joining)?;
        (previous, previous_signatures) = (Some(view.terms), view.signatures.to_vec());
    }
    let terms = terms(changes, previous.as_ref(), joining)?;
    terms.check(now().max(joining)).map_err(|error| Error::Usage(format!("invalid terms: {error}")))?;
    if terms.until_ms <= now() {
        return reject("--until must be in the future");
    }
    terms.members.iter().try_for_each(|member| check_organisation(session, member.organisation))?;
    let collection = id.unwrap_or_else(|| terms.id());
    let file =
        TermsFile { chain_id, collection, terms, previous, previous_signatures, signatures: Vec::new() };
    file.check().map_err(|problem| Error::Usage(format!("invalid terms: {problem}")))?;
    let review = terms_text::proposal(&file, file.verified_previous(&chains, None), Some(&session.node));
    Ok((file, review))
}

impl Changes<'_> {
    fn has_since(&self, id: OrganisationId) -> bool {
        self.since.iter().any(|(named, _)| *named == id)
    }
}

/// Fails unless the changes restate all terms of a private data collection. This applies if the signatures on its
/// current terms are invalid, so that only the version number is taken from terms that may be forged.
fn check_nothing_is_copied(changes: &Changes<'_>, unverified: &Terms) -> Result<(), Error> {
    let is_stated = |id: &OrganisationId| {
        changes.remove.contains(id)
            || ((changes.member.contains(id) || changes.reader.contains(id)) && changes.has_since(*id))
    };
    let settings = [
        ("--name", changes.name.is_some()),
        ("--copies", changes.copies.is_some()),
        ("--erasers", changes.erasers.is_some()),
        ("--lifetime", changes.lifetime_ms.is_some()),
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
fn check_joining_time(changes: &Changes<'_>, previous: &Terms, joining: TimestampMs) -> Result<(), Error> {
    let is_stale = now().0.saturating_sub(joining.0) > STALE_BLOCK_MS;
    let mut named = changes.member.iter().chain(changes.reader);
    let newcomer = named.find(|id| is_stale && previous.member(**id).is_none() && !changes.has_since(**id));
    newcomer.map_or(Ok(()), |id| {
        reject(format!(
            "the node's latest block is from {}, so a newcomer would read all records since then. Check that the node has \
             caught up, or pass --since {id}=TIME",
            joining.utc()
        ))
    })
}

fn terms(changes: &Changes<'_>, previous: Option<&Terms>, joining: TimestampMs) -> Result<Terms, Error> {
    let members = members(changes, previous, joining)?;
    // A count that had its default value follows the number of members. Any other count is kept if it still fits.
    let count = |get: fn(&Terms) -> u8, default: fn(usize) -> usize| {
        let chosen = previous.filter(|terms| usize::from(get(terms)) != default(terms.members.len()));
        let count =
            chosen.map_or_else(|| default(members.len()), |terms| members.len().min(get(terms).into()));
        u8::try_from(count).unwrap_or(u8::MAX)
    };
    let name = changes.name.or(previous.map(|terms| &*terms.name)).unwrap_or_default();
    Ok(Terms {
        name: Text::new(name).map_err(bad("--name"))?,
        version: previous.map_or(1, |terms| terms.version.saturating_add(1)),
        copies: changes.copies.unwrap_or_else(|| count(|terms| terms.copies, |members| members.min(2))),
        erasers: changes.erasers.unwrap_or_else(|| count(|terms| terms.erasers, |members| members)),
        lifetime_ms: changes.lifetime_ms.or(previous.map(|terms| terms.lifetime_ms)).unwrap_or(0),
        until_ms: changes.until_ms.unwrap_or_else(|| TimestampMs(now().0.saturating_add(SIGNING_TIME_MS))),
        members: List::new(members).map_err(bad("the members"))?,
    })
}

/// Applies the changes to a private data collection's previous member organisations, and returns
/// the new members in ascending order.
fn members(
    changes: &Changes<'_>,
    previous: Option<&Terms>,
    joining: TimestampMs,
) -> Result<Vec<Member>, Error> {
    let mut named = BTreeSet::new();
    if let Some(id) =
        changes.member.iter().chain(changes.reader).chain(changes.remove).find(|id| !named.insert(**id))
    {
        return reject(format!("{id} is named twice. Give it one of --member, --reader and --remove"));
    }
    let before = previous.iter().flat_map(|terms| terms.members.iter());
    let mut members: BTreeMap<_, _> = before.map(|member| (member.organisation, *member)).collect();
    for organisation in changes.member.iter().chain(changes.reader).copied() {
        let new = Member { organisation, writes: false, since_ms: joining };
        members.entry(organisation).or_insert(new).writes = changes.member.contains(&organisation);
    }
    let no_member = |option, id| Error::Usage(format!("{option} names {id}, which is not a member"));
    for id in changes.remove {
        members.remove(id).ok_or_else(|| no_member("--remove", *id))?;
    }
    for (id, since) in changes.since {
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
