//! The rules by which every Quorate client sends a transaction. Applications use them through `quorate-sdk`.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! [`Nonces`] chooses the nonce, [`Delivery`] decides whether to retry, and [`status`] gives the verdict from a proof.
//! The crate does no I/O. Each client supplies a [`Transport`], and a blocking one runs it with [`block_on`].

mod delivery;
mod failure;
mod nonces;
mod token_url;
mod transport;
mod verdict;

pub use delivery::{Delivered, Delivery, Fate, Origin, PAUSE, Undelivered, Wait};
pub use failure::{Failure, is_nonce_conflict, is_of_node, is_wrong_url, may_be_done};
pub use nonces::{Nonces, Reserved};
pub use token_url::check_token_url;
pub use transport::{Transport, block_on};
pub use verdict::{Status, is_final, judge, proven_transaction, required, status};
