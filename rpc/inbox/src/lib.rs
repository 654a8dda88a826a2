//! Boards, which carry payment requests between their author and their approvers.
//!
//! ```text
//!  quorate inbox ──────────────────────────► DirectoryBoard (a shared drive)
//!  quorate inbox ─► RemoteBoard ─► routes ─┬─► DirectoryBoard
//!  the inbox page ───────────────► routes ─┴─► the node
//! ```
//!
//! A board is only a transport. Every reader verifies each copy of a request, and asks a node for its state.
//! `docs/building/approvals.md` describes how people use it.

mod directory;
mod error;
mod page;
mod remote;
mod server;
#[cfg(test)]
mod tests;

pub use directory::DirectoryBoard;
pub use error::BoardError;
pub use remote::RemoteBoard;
pub use server::{ServerSettings, routes};

use quorate_input::FileKind;
use quorate_sdk::requests::{PaymentRequest, REQUEST_BYTES_MAX};
use quorate_sdk::types::{AccountId, Digest, PublicKey};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The maximum number of unfinished requests on a board. A full board still accepts their approvals.
pub const BOARD_REQUESTS_MAX: usize = 1000;
/// The maximum number of finished requests that a board lists. Older ones can still be read by their full id.
pub const FINISHED_LISTED_MAX: usize = 200;
/// The size limit of a request file.
pub const REQUEST_FILE: FileKind = FileKind::binary("a payment request", REQUEST_BYTES_MAX);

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
pub enum Shelf {
    /// The requests that are not known to be finished.
    Open,
    /// The requests that were moved aside, because nothing in them can be paid any more.
    Finished,
}

/// A request in a board's list.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Listed {
    /// The request's id.
    pub id: Digest,
    /// A text that changes whenever the request gets a signature.
    pub version: String,
    /// The request's files in a directory, which saves a scan of it.
    #[serde(skip)]
    files: Vec<PathBuf>,
}

impl From<Digest> for Listed {
    /// Creates the entry of a request that is known only by its id.
    fn from(id: Digest) -> Self {
        Self { id, version: String::new(), files: Vec::new() }
    }
}

/// The response to `GET /board`.
#[derive(Serialize, Deserialize)]
struct Listing {
    requests: Vec<Listed>,
}
