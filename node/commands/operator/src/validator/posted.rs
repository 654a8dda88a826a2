//! Reads the approvals of governance proposals that members have posted on the chain's *board*, where any account can publish
//! messages.

use super::approval::ApprovalFile;
use crate::error::{Error, reject};
use quorate_client_commands::Session;
use quorate_governance::ChainState;
use quorate_platform::clock::now;
use quorate_rpc_client::types::board::INCOMPLETE;
use quorate_rpc_client::types::proposals::{Governance, ID_DIGITS, PendingProposal};
use std::path::PathBuf;

/// Queries the node for the chain's state. Unless the node is trusted, it verifies the parameters and the validator set.
pub(crate) fn chain_state(session: &Session) -> Result<ChainState, Error> {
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
pub(crate) fn pending(session: &Session) -> Result<Vec<PendingProposal>, Error> {
    Ok(read_board(session)?.0)
}

/// Returns the [`pending`] proposals, and whether all posts were examined.
pub(super) fn read_board(session: &Session) -> Result<(Vec<PendingProposal>, bool), Error> {
    // A chain without blocks has no posts, and no proofs either.
    if session.node.status()?.height.0 == 0 {
        return Ok((Vec::new(), true));
    }
    let chain = Governance::read(session, session.chain_id(None, "--chain-id")?)?;
    let found = chain.pending(|call| Ok(session.node.ask(call)?), now())?;
    if !found.complete {
        session.user.warn(INCOMPLETE);
    }
    Ok((found.proposals, found.complete))
}

/// Returns the pending proposal whose id starts with these digits.
pub(crate) fn pending_by_id(session: &Session, id: &str) -> Result<PendingProposal, Error> {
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
pub(super) fn as_file(chain: &ChainState, proposal: PendingProposal) -> (PathBuf, ApprovalFile) {
    let validator = proposal.approved.join(", ");
    let approved =
        ApprovalFile { chain_id: chain.id, validator, instruction: proposal.instruction, is_posted: true };
    ("the chain's board".into(), approved)
}
