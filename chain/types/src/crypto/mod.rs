//! Ed25519 keys and signatures, and BLAKE3 hashes.
//!
//! Signatures and the results of [`hash`] include a [`Domain`] tag that binds them to one purpose. Signatures
//! also include the chain id.
//!
//! There are two verification rules. Votes, certificates and validator descriptors use [`verify_strict`],
//! which rejects the crafted signatures on which implementations disagree. Transactions use ZIP-215
//! ([`verify_zip215`]), which gives the same result in a batch and individually. A crafted signature
//! therefore cannot cause disagreement between validators that form their batches differently.

#[cfg(feature = "random")]
mod batch;
pub(crate) mod compress;
mod domain;
pub mod ecdsa;
mod key_names;
#[cfg(feature = "key-tables")]
#[doc(hidden)]
pub mod key_table;
mod keys;
#[cfg(feature = "random")]
mod points;
mod strict;
mod transactions;

#[cfg(feature = "random")]
pub use batch::verify_batch;
pub use domain::{Domain, hash, signed_bytes};
pub use key_names::{KeyKind, check_key_name};
pub use keys::{KeyError, SecretKey, SecretText, check_registrable};
pub use strict::{SignatureCheck, strict, verify_strict};
pub use transactions::{SignedMessage, verify_zip215};
