//! The inbox, in which payment requests wait for the approval of a paying account's keys.
//!
//! The SDK creates, verifies, signs and submits requests. An [`Inbox`] reads them from a [`Board`] or from files, and writes
//! new signatures back. It signs only the request inside a [`Reviewed`], which is the one that the caller has shown.

mod authoring;
mod board;
mod reading;
mod setup;
mod signing;

pub use authoring::withdraw_all;
pub use board::{Board, keys_source};
pub use reading::{Listing, Selection, Wanted};
pub use setup::{allow_requests, identity_key, server_token, write_setup};

use crate::session::Session;
use quorate_sdk::requests::{PaymentRequest, PaymentState, RequestReview};
use quorate_types::{AccountId, Digest};
use std::path::PathBuf;

/// The number of hex digits in a short id. An author would need about 2^64 hashes to give two requests the same one.
pub const SHORT_ID_DIGITS: usize = 32;

/// A node and a board.
pub struct Inbox<'a> {
    session: &'a Session,
    board: Option<Board>,
    payer: Option<AccountId>,
}

impl<'a> Inbox<'a> {
    /// Creates an inbox. Without a board, requests exist only as files. With a `payer`, lists have only that account's
    /// requests. The chain's board cannot be searched without one.
    pub const fn new(session: &'a Session, board: Option<Board>, payer: Option<AccountId>) -> Self {
        Self { session, board, payer }
    }

    /// Checks whether the inbox has a board.
    pub const fn has_board(&self) -> bool {
        self.board.is_some()
    }
}

/// A payment request with its description and its state on the chain.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Reviewed {
    /// The request with all known signatures.
    pub request: PaymentRequest,
    /// The description of `request`.
    pub review: RequestReview,
    /// The user's file of the request, which receives new signatures.
    pub file: Option<PathBuf>,
}

impl Reviewed {
    /// Returns the short id by which users name the request.
    pub fn short_id(&self) -> String {
        short_id(self.review.id)
    }
}

/// Returns the short form of a request's id.
pub fn short_id(id: Digest) -> String {
    id.to_string()[..SHORT_ID_DIGITS].to_owned()
}

/// Checks whether a request can have no further effect. A closed request can still have payments that a signed copy makes.
fn is_finished(review: &RequestReview) -> bool {
    !review.state.is_open() && review.payments.iter().all(|payment| payment.state != PaymentState::Waiting)
}
