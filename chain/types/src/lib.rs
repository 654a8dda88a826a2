//! The data types and proofs of a Quorate blockchain.
//!
//! This crate defines transactions, blocks, commit certificates, the state and its Merkle proofs. Use it to build and
//! sign transactions or to verify a node's answers. Nodes run the same code, and execute blocks with `quorate-chain`.
//!
//! # Where to start
//!
//! - [`transaction`] and [`instruction`] build and sign transactions, and [`receipt`] describes their outcome.
//! - [`block`], [`certificate`], [`validator`] and [`quorum`] define blocks and their finality.
//! - [`proof`] verifies a node's answers as a light client.
//! - [`state`] defines accounts, assets and data entries, and [`genesis`] defines the initial state.
//! - [`rules`] defines the protocol versions and costs, and [`execution`] the outcomes of validating and executing a block.
//! - [`parameters`] and [`decision`] define the chain parameters and governance proposals.
//! - [`ids`], [`codec`], [`crypto`] and [`merkle`] provide identifiers, the encoding, signatures and hashes.
//!
//! Every node must compute the same result for a block, so the crate does not read the clock or the disk.
//!
//! # Example
//!
//! This example signs a transfer and verifies the transaction as a node receives it.
//!
//! ```
//! use quorate_types::codec::Bytes;
//! use quorate_types::crypto::SecretKey;
//! use quorate_types::{AccountId, Amount, AssetId, ChainId, Instruction, Nonce};
//! use quorate_types::{Transaction, TransactionBody};
//!
//! // A real program takes the chain id from the genesis document and the key from a key file.
//! let chain = ChainId([7; 32]);
//! let key = SecretKey::from_seed(&[1; 32]);
//! let sender = AccountId::from(key.public());
//! let recipient = AccountId::from(SecretKey::from_seed(&[2; 32]).public());
//!
//! let transfer = Instruction::Transfer {
//!     to: recipient,
//!     asset: AssetId::NATIVE,
//!     amount: Amount(25),
//!     memo: Bytes::new(b"invoice 17".to_vec())?,
//! };
//! let body = TransactionBody::new(chain, sender, Nonce::ZERO, vec![transfer])?;
//! let signed = Transaction::sign(body, chain, &[&key])?;
//!
//! let received = Transaction::from_bytes(signed.bytes())?;
//! assert_eq!(received.id(), signed.id());
//! assert!(received.verify_signatures(chain));
//! assert!(!received.verify_signatures(ChainId([8; 32])));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Cargo features
//!
//! - `random` enables the functions that need the operating system's random numbers: key generation,
//!   randomised signing and batch verification of signatures.
//! - `schema` implements `schemars::JsonSchema` for the types that appear in the API.
//! - `libsecp256k1` verifies secp256k1 signatures with the faster C library.
//! - `key-tables` is internal to Quorate's engine and SDKs, and adds nothing to the public API.

pub mod block;
pub mod certificate;
pub mod codec;
pub mod contracts;
pub mod crypto;
pub mod execution;
mod formatting;
pub mod genesis;
mod governance;
pub mod ids;
#[doc(hidden)]
pub mod injected_bugs;
pub mod installation;
pub mod instruction;
mod invalid_transaction;
pub mod limits;
pub mod merkle;
pub mod parallel;
pub mod parameters;
pub mod private;
pub mod proof;
pub mod quorum;
pub mod receipt;
pub mod registry;
pub mod rejection;
pub mod rules;
#[cfg(feature = "schema")]
mod schema;
pub mod service;
pub mod state;
pub mod text;
pub mod transaction;
pub mod validator;

pub use block::{Block, BlockResult, Header};
pub use certificate::{CertifiedHeader, CommitCertificate, PreparedCertificate};
pub use ids::{
    AccountId, Amount, AssetId, BlockHash, ChainId, Digest, Epoch, Height, Nonce, OrganisationId, PublicKey,
    ResultHash, ShortId, Signature, StateRoot, TimestampMs, TransactionId, ValidatorIndex, View,
};
pub use ids::{Address, CollectionId, Commitment, Word};
pub use instruction::{Instruction, Step};
pub use rejection::Rejection;
pub use transaction::{Transaction, TransactionBody};
pub use validator::ValidatorSet;

pub mod decision {
    //! Governance proposals and their approvals.
    //!
    //! A governance proposal ([`GovernanceProposal`]) changes the validator set, the chain parameters or the protocol
    //! version, changes the contract settings, or appoints a chain admin. It needs approvals from the
    //! identity keys of a quorum of the validators. A key rotation needs only the approval of that
    //! validator's own identity key. Accounts have no vote.
    //!
    //! An [`Approval`] signs the whole proposal and a time, and is valid for 30 days from that time. An
    //! approval of parameters, contract settings or an admin also expires when any proposal of those kinds is
    //! applied. An approval to remove a validator must be newer than the validator's admission. An approval
    //! to rotate its keys must be dated at least 10 minutes after its last key change.

    pub use crate::governance::*;
}
