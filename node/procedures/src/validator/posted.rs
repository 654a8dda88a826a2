//! Reads and posts the approvals of governance proposals on the chain's board.

use super::approval::{Approved, Signed, read};
use super::board::Poster;
use crate::error::{Error, bad, reject};
use crate::session::Session;
use quorate_governance::ChainState;
use quorate_keys::OpenKey;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_rpc_client::types::board::{INCOMPLETE, Listing, Topic};
use quorate_rpc_client::types::proposals::{Governance, ID_DIGITS, PendingProposal, Subject, encode_post};
use quorate_types::decision::{APPROVAL_MS, Approval};
use quorate_types::TimestampMs;
use std::path::{Path, PathBuf};

/// Queries the node for the chain's state. Unless the node is trusted, it verifies the parameters and the validator set.
pub fn chain_state(session: &Session) -> Result<ChainState, Error> {
    let chain = ChainState::ask(&session.node)?;
    if session.trust.is_some() {
        let proven = Governance::read(session, session.chain_id(Some(chain.id), "its status")?)?;
        if (&proven.parameters, proven.rules, &proven.set) != (&chain.parameters, chain.rules, &chain.set) {
            return reject(
                "the node reported parameters or validators that differ from the proven ones. Check --rpc, and try again",
            );
        }
    }
    Ok(chain)
}

/// Returns the proposals that have a valid approval on the board. It verifies every signature itself, and warns if the board has
/// more posts than a reader examines.
pub fn pending(session: &Session) -> Result<Vec<PendingProposal>, Error> {
    // A chain without blocks has no posts, and no proofs either.
    if session.node.status()?.height.0 == 0 {
        return Ok(Vec::new());
    }
    let chain = Governance::read(session, session.chain_id(None, "--chain-id")?)?;
    let found = chain.pending(|call| Ok(session.node.ask(call)?), now())?;
    if !found.complete {
        session.user.warn(INCOMPLETE);
    }
    Ok(found.proposals)
}

/// Returns the pending proposal whose id starts with these digits.
pub fn pending_by_id(session: &Session, id: &str) -> Result<PendingProposal, Error> {
    if id.len() < ID_DIGITS || !id.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        return reject(format!(
            "{id:?} is not the id of a proposal, which has at least {ID_DIGITS} hexadecimal digits. `quorate validator \
             proposals` lists them"
        ));
    }
    let id = id.to_ascii_lowercase();
    pending(session)?.into_iter().find(|proposal| proposal.id.to_string().starts_with(&id)).ok_or_else(|| {
        Error::Usage(format!(
            "no proposal {id} is pending. It may have been applied, or its approvals have expired or were invalidated by another \
             proposal. `quorate validator proposals` lists the pending ones"
        ))
    })
}

/// Returns a pending proposal's approvals in the form of an approval file.
pub(super) fn as_file(chain: &ChainState, proposal: PendingProposal) -> (PathBuf, Approved) {
    let validator = proposal.approved.join(", ");
    let approved =
        Approved { chain_id: chain.id, validator, instruction: proposal.instruction, is_posted: true };
    ("the chain's board".into(), approved)
}

/// Posts one approval, and deletes the account's earlier posts that are no longer valid.
fn post(
    session: &Session,
    chain: &ChainState,
    key: &OpenKey,
    subject: Subject<'_>,
    approval: Approval,
) -> Result<(), Error> {
    let Some(validator) = chain.set.get(approval.seat) else {
        return reject("the approval is not by a current validator");
    };
    let expires_ms = TimestampMs(approval.time_ms.0.saturating_add(APPROVAL_MS));
    let bytes = encode_post(validator.identity, &subject.with(vec![approval]).map_err(bad("the approvals"))?);
    let governance = chain.governance();
    if governance.verify_post(&bytes, now())?.is_none() {
        return reject(format!(
            "the approval of {} was not posted, because it is not valid now. It is over 30 days old or dated in the future, \
             or a proposal has been applied since. That member must approve again",
            &*validator.name
        ));
    }
    let poster = Poster::new(session, key.public().into(), std::slice::from_ref(key), Topic::governance());
    let is_obsolete = |listing: &Listing| match poster.read(listing)? {
        Some(post) => Ok(governance.verify_post(&post, now())?.is_none()),
        None => Ok(true),
    };
    poster.post(&bytes, expires_ms, &is_obsolete)
}

fn post_all(
    session: &Session,
    chain: &ChainState,
    key: &OpenKey,
    path: &Path,
    file: &Approved,
) -> Result<(), Error> {
    let subject =
        Subject::of(&file.instruction).ok_or_else(|| Error::in_file(path, "this is not an approval"))?;
    file.approvals(chain, path)?
        .into_iter()
        .try_for_each(|approval| post(session, chain, key, subject, approval))
}

/// Posts an approval that has just been signed. The account of `key` pays for it.
pub fn post_signed(
    session: &Session,
    chain: &ChainState,
    key: &OpenKey,
    signed: &mut Signed,
) -> Result<(), Error> {
    post_all(session, chain, key, Path::new("your approval"), &signed.approved)?;
    signed.approved.is_posted = true;
    Ok(())
}

/// Posts the approval in a file. If its proposal adds a validator, the node in `home` starts to accept that one's connections.
pub fn post_file(
    session: &Session,
    chain: &ChainState,
    key: &OpenKey,
    path: &Path,
    home: Option<&Path>,
) -> Result<Signed, Error> {
    let approved = Approved { is_posted: true, ..read(path, chain)? };
    post_all(session, chain, key, path, &approved)?;
    let mut signed = Signed::new(approved, Vec::new());
    signed.admit(chain, home).map(|()| signed)
}
