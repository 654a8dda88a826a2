//! Tests with signatures on which Ed25519 implementations disagree. Every verification path must
//! give its intended result: ZIP-215 for transactions, and the strict rules for votes and validator
//! descriptors. Keys are checked before they are registered.
//!
//! | File | Test cases |
//! | --- | --- |
//! | `taming.json` | The twelve vectors of "Taming the many EdDSAs", with the results from its table |
//! | `forged.rs` | ZIP-215's 14 × 14 small-order points, and signatures that need the cofactor |

mod batches;
mod blocks;
mod forged;
mod taming;

use quorate_types::crypto::SignedMessage;
use quorate_types::{PublicKey, Signature};

/// A test signature, and whether it is valid under ZIP-215.
#[derive(Clone, Debug)]
struct Case {
    name: String,
    key: PublicKey,
    message: Vec<u8>,
    signature: Signature,
    valid: bool,
}

impl Case {
    fn signed(&self) -> SignedMessage<'_> {
        SignedMessage { key: self.key, message: &self.message, signature: self.signature }
    }
}
