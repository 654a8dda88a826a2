//! The inbox, in which payment requests wait for the approval of a paying account's keys.
//!
//! The SDK creates, verifies, signs and submits requests. An [`Inbox`] reads them from a [`Board`] or from files, and writes
//! new signatures back. It signs only the request inside a [`Reviewed`], which is the one that the caller has shown.

mod authoring;
mod board;
mod handle;
mod reading;
mod reviewed;
mod setup;
mod signing;

pub use authoring::withdraw_all;
pub use board::{Board, keys_source};
pub use handle::Inbox;
pub use reading::{Listing, Selection, Wanted};
pub use reviewed::{Reviewed, SHORT_ID_DIGITS, short_id};
pub use setup::{allow_requests, identity_key, server_token, write_setup};
