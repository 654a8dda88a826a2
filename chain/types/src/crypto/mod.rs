//! Keys, signatures and hashes, each bound to what it is for by a domain tag.
//!
//! | file | what |
//! | --- | --- |
//! | `batch.rs` | transaction signatures in batches |
//! | `compress.rs` | several keyed hashes side by side |
//! | `domain.rs` | the table of tags; the bytes that are signed and hashed |
//! | `keys.rs` | secret keys; the check that a registered key is a sound one |
//! | `points.rs` | the keys that have signed of late, as points of the curve |
//! | `strict.rs` | votes, cards, certificates: `verify_strict` |
//! | `transactions.rs` | transaction signatures: ZIP-215, one by one |
//!
//! Two predicates on purpose. Votes and certificates are verified strictly: every implementation, a
//! browser's too, gives the same verdict. Transactions are verified by ZIP-215 everywhere: its batch and
//! single verdicts agree, so no crafted signature splits replicas that batch differently.

#[cfg(feature = "random")]
mod batch;
pub(crate) mod compress;
mod domain;
mod keys;
#[cfg(feature = "random")]
mod points;
mod strict;
mod transactions;

#[cfg(feature = "random")]
pub use batch::verify_batch;
pub use domain::{Domain, hash, signed_bytes};
pub use keys::{KeyError, SecretKey, check_registrable};
pub use strict::{SignatureCheck, strict, verify_strict};
pub use transactions::{SignedMessage, verify_zip215};
