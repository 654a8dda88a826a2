//! A facade that exports the chain's crates under one name.
//!
//! This crate is internal to Quorate and has no stable API, except for the items that the examples of `quorate-consensus` use.
//!
//! ```text
//!  quorate-types      ids, keys, transactions, certificates, state, execution, proofs: no disk, no clock
//!    ├──► quorate-mempool    transactions that wait for a block
//!    └──► quorate-journal    an append-only log that survives a loss of power
//!           └──► quorate-ledger    journal (the truth) and sled (state, indexes)
//! ```
//!
//! A transaction arrives as bytes ([`transaction`]), waits in the [`mempool`], is ordered into a [`block`],
//! is executed ([`execution`]) on a version of the [`state`], and is made durable by the [`ledger`]. A
//! [`certificate`] proves a block and its result to anyone who knows the [`validator`] set. A [`proof`]
//! extends that to a transaction, a receipt or a state entry.
//!
//! Without the feature `ledger`, the crate has only what a verifier needs. It then uses no disk and no
//! randomness, and also compiles for browsers.

#[cfg(feature = "ledger")]
pub use quorate_ledger as ledger;
#[cfg(feature = "ledger")]
pub use quorate_mempool as mempool;
pub use quorate_types::{
    block, certificate, codec, crypto, decision, execution, ids, instruction, limits, merkle, parameters,
    proof, quorum, receipt, rejection, state, text, transaction, validator,
};

pub use quorate_types::{
    AccountId, Amount, AssetId, Block, BlockHash, BlockResult, CertifiedHeader, ChainId, CommitCertificate,
    Digest, Epoch, Header, Height, Instruction, Nonce, OrganisationId, PreparedCertificate, PublicKey,
    ResultHash, ShortId, Signature, StateRoot, Step, TimestampMs, Transaction, TransactionBody,
    TransactionId, ValidatorIndex, ValidatorSet, View,
};
