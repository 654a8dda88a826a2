//! The rules by which every Quorate client sends a transaction. Applications use them through [`Account`](crate::Account).
//!
//! This module is internal to Quorate and has no stable API.
//!
//! [`Nonces`] chooses the nonce, [`Delivery`] decides whether to retry, and [`status()`] derives the outcome from a proof.
//! They reach the nodes through a [`Transport`], which is implemented for a [`Client`](crate::Client), and for the relay
//! that presents a shared folder on the chain as local files.

mod attempts;
mod failure;
mod nonces;
mod status;
mod transport;

pub(crate) use attempts::PAUSE;
pub use attempts::{Delivered, Delivery, Origin, Undelivered, UndeliveredReason, Wait};
pub use failure::{Failure, is_nonce_conflict, may_be_done};
pub(crate) use failure::{is_node_specific, is_wrong_url};
pub use nonces::{Nonces, Reserved};
pub use status::{Status, status};
pub(crate) use status::{is_final, proven_transaction, require_proof, status_from_proof};
pub use transport::Transport;
