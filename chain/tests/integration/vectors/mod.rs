//! Golden vectors for the bytes of everything that is signed, hashed or stored, and for the values
//! computed from them. They are generated from fixed seeds and compared with
//! `tests/vectors/*.json`. `tests/vectors/check.py` recomputes those files independently.
//!
//! Any change to a format fails these tests. If the change is intended, rewrite the files with
//! `QUORATE_WRITE_VECTORS=1 cargo test -p quorate-chain --test integration vectors::`.
//!
//! | Module | Vectors |
//! | --- | --- |
//! | `keys.rs` | Domain tags, keys, and signatures with their ZIP-215 and strict results |
//! | `transactions.rs` | An instruction of every kind, transactions and asset ids |
//! | `receipts.rs` | An event of every kind, every error, receipts and their root |
//! | `blocks.rs` | Headers, blocks and execution results |
//! | `certificates.rs` | Validator sets, their changes, descriptors, votes and certificates |
//! | `state.rs` | A state entry of every kind, and state roots |
//! | `proofs.rs` | Proofs of entries, absences and list elements |
//! | `stored.rs` | The journal, store and archive of a short chain |

mod blocks;
mod certificates;
mod document;
mod every;
mod file;
mod keys;
mod proofs;
mod receipts;
mod state;
mod stored;
mod transactions;

use borsh::BorshSerialize;
use quorate_types::codec::encode;
use quorate_types::crypto::SecretKey;
use quorate_types::{AccountId, ChainId};

/// The chain id for which all vectors are signed.
const CHAIN: ChainId = ChainId([0x51; 32]);
/// A different chain id, for vectors that must be rejected.
const OTHER_CHAIN: ChainId = ChainId([0x52; 32]);

/// Returns the secret key of the test account with this number.
fn key(number: u8) -> SecretKey {
    SecretKey::from_seed(&[number; 32])
}

/// Returns the id of the test account with this number, which is the public half of [`key`].
fn account(number: u8) -> AccountId {
    key(number).public().into()
}

/// Returns a value's canonical encoding in hexadecimal.
fn bytes<T: BorshSerialize + ?Sized>(value: &T) -> String {
    hex::encode(encode(value))
}
