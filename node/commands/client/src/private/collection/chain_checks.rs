//! Reads a private data collection from the chain, and checks proposed *terms* (its members and rules) against it.
//!
//! A proof shows only that the validators have agreed on some terms, and members do not trust the validators with access to
//! private data. So before a member signs anything that is based on the current terms, the members' own signatures on those are
//! verified.

use super::terms_file::{TermsFile, is_signed_by_all, unusable};
use crate::error::Error;
use crate::reads::{Read, bad_response, read};
use crate::session::Session;
use quorate_genesis::Genesis;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::private::{CollectionOf, CollectionView};
use quorate_types::{ChainId, CollectionId};
use std::path::Path;

/// Returns the ids of the chains for which terms may have been signed: this chain, and its direct predecessor in a disaster
/// recovery. The predecessor is omitted if neither `genesis` nor `node` provides the chain's genesis document.
pub(super) fn lineage(
    chain: ChainId,
    genesis: Option<&Path>,
    node: Option<&Client>,
) -> Result<Vec<ChainId>, Error> {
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
pub(super) fn chains_of(session: &Session) -> Result<(ChainId, Vec<ChainId>), Error> {
    let genesis = session.trust.as_ref().map(|trust| trust.genesis.as_path());
    let chain = session.chain_id(None, "the node")?;
    Ok((chain, lineage(chain, genesis, Some(&session.node))?))
}

/// Reads a collection, and fails unless all its members have signed its terms.
pub(super) fn read_collection(session: &Session, id: CollectionId) -> Result<Read<CollectionView>, Error> {
    let (_, chains) = chains_of(session)?;
    let collection = read(session, CollectionOf::new(id))?;
    match &collection.found.value {
        Some(view) if !is_signed_by_all(&view.terms, id, &view.signatures, &chains) => {
            Err(bad_response("not all members have signed these terms"))
        }
        _ => Ok(collection),
    }
}

/// Fails unless the proposed terms are for the node's chain, follow the collection's current terms, and have not expired.
pub(super) fn check_against_chain(file: &TermsFile, path: &Path, session: &Session) -> Result<(), Error> {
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
    Err(unusable(path, &problem))
}
