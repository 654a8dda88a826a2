//! The entries in the list of a board, and the merging of signed copies of a payment request. A board is a directory or
//! a server where payment requests wait while their approvers add signatures.

use crate::error::BoardError;
use quorate_sdk::requests::PaymentRequest;
use quorate_sdk::types::{AccountId, Digest, PublicKey};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// A function that returns the current keys of a paying account, or the reason why they cannot be read.
pub type PayerKeys<'a> = dyn Fn(AccountId) -> Result<Vec<PublicKey>, String> + Send + Sync + 'a;

/// Adds the signatures of `copy` to `request`. A file has room for only so many signers, and anybody can sign. So if the
/// signatures do not fit, those of keys that are not the payer's are dropped. Only then is `payer_keys` called.
///
/// # Errors
/// Fails if the copy is another request, or if the keys are needed and cannot be read.
pub fn merge_copy(
    request: &mut PaymentRequest,
    copy: &PaymentRequest,
    payer_keys: &PayerKeys<'_>,
) -> Result<(), BoardError> {
    if request.merge(copy).is_ok() {
        return Ok(());
    }
    let keys = payer_keys(request.payer()).map_err(BoardError::Keys)?;
    let mut copy = copy.clone();
    copy.retain_signers(&keys);
    request.retain_signers(&keys);
    Ok(request.merge(&copy)?)
}

/// A part of a board.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BoardSection {
    /// The requests that are not known to be finished.
    Open,
    /// The requests that were moved aside, because nothing in them can be paid any more.
    Finished,
}

/// A request in a board's list.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Listed {
    /// The request's id.
    pub id: Digest,
    /// A text that changes whenever the request gets a signature.
    pub version: String,
    /// The request's files in a directory, which saves a scan of it.
    #[serde(skip)]
    pub(crate) files: Vec<PathBuf>,
}

impl From<Digest> for Listed {
    /// Creates the entry of a request that is known only by its id.
    fn from(id: Digest) -> Self {
        Self { id, version: String::new(), files: Vec::new() }
    }
}

/// The response to `GET /board`.
#[derive(Serialize, Deserialize)]
pub(crate) struct Listing {
    pub(crate) requests: Vec<Listed>,
}
