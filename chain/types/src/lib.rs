//! What a block is and does: everything of the chain that decides about blocks, and so must do the same on every
//! machine.
//!
//! ```text
//!  ids  codec  text  crypto  merkle  quorum      numbers, bytes, words, keys, hashes, sizes of quorums
//!    └──► instruction  transaction  receipt  block  certificate  validator  parameters  decision
//!            │                                   what is signed, hashed and sent
//!            └──► state ──► execution            entries and their root; what a block does to them
//!                   └────► genesis  proof        what the chain starts from; what a client can verify
//! ```
//!
//! No clock, no disk, and no randomness but for new keys and for checking signatures in batches (the feature
//! `random`): whatever decided by one of them would halt the chain.

pub mod block;
pub mod certificate;
pub mod codec;
pub mod crypto;
pub mod decision;
pub mod execution;
pub mod genesis;
pub mod ids;
pub mod instruction;
pub mod limits;
pub mod merkle;
#[doc(hidden)]
pub mod mistakes;
pub mod parameters;
pub mod proof;
pub mod quorum;
pub mod receipt;
pub mod rejection;
#[cfg(feature = "schema")]
mod schema;
pub mod state;
pub mod text;
pub mod transaction;
pub mod validator;
mod words;

pub use block::{Block, BlockResult, Header};
pub use certificate::{CertifiedHeader, CommitCertificate, PreparedCertificate};
pub use ids::{
    AccountId, Amount, AssetId, BlockHash, ChainId, Digest, Epoch, Height, Nonce, OrganisationId, PublicKey,
    ResultHash, ShortId, Signature, StateRoot, TimestampMs, TransactionId, ValidatorIndex, View,
};
pub use instruction::{Instruction, Step};
pub use rejection::Rejection;
pub use transaction::{Transaction, TransactionBody};
pub use validator::ValidatorSet;
