//! The async Rust SDK for Quorate.
//!
//! A [`Client`] talks to one or more nodes, fails over between them, and verifies state, blocks and receipts
//! if it has the genesis document. An [`Account`] sends transactions and manages its nonces. The module
//! [`private`] shares records that only some organisations can read, and [`requests`] lets several payments wait for
//! approval side by side.
//!
//! ```no_run
//! use quorate_sdk::{Client, Error, SendOptions, signer_from_file, steps};
//!
//! async fn pay() -> Result<(), Error> {
//!     let client = Client::builder(["http://127.0.0.1:26600"]).genesis_file("genesis.json").build()?;
//!     let me = client.account(signer_from_file("treasury.json")?);
//!     let transfer = steps::transfer(client.payee("quorate1…")?, &client.native().amount("5")?, "INV-7")?;
//!     let receipt = me.send(vec![transfer], SendOptions::idempotent("INV-7")?).await?;
//!     println!("paid at height {}", receipt.committed.height);
//!     Ok(())
//! }
//! ```
//!
//! # Structure
//!
//! All I/O goes through the traits [`Host`] and [`Signer`]. The feature `native` implements them with Tokio. The SDKs of
//! the other languages run this same crate as WebAssembly, and `quorate-rpc-client` runs it with blocking I/O.
//!
//! `account.rs` prepares a transaction, and `sending.rs` signs and sends it. The module [`delivery`] chooses its nonce,
//! retries it and determines its outcome.
//!
//! `verification.rs` is the light client. It follows validator set changes, `trust_file.rs` saves them between runs, and
//! `header_chain.rs` rejects old blocks that retired keys have forged.

mod abi_calls;
mod account;
mod amount;
mod ancestors;
mod approvals;
mod batch;
mod causes;
mod client;
mod consent;
mod consent_policy;
mod contract_proofs;
mod contracts;
pub mod delivery;
mod descriptions;
mod error;
mod events;
mod failover;
mod guards;
mod header_chain;
mod holds;
mod host;
mod lists;
#[cfg(feature = "trust-file")]
mod local_file;
mod lock;
mod many_calls;
mod mistakes;
mod multi_party;
#[cfg(feature = "native")]
mod native;
mod payees;
pub mod private;
mod proof_files;
mod proxy;
mod reads;
mod receipt;
mod recent_accounts;
mod replacement;
pub mod requests;
mod route;
#[cfg(test)]
mod scripted_node_tests;
mod sending;
mod service;
mod single_node;
mod statements;
mod status;
pub mod steps;
mod trust;
mod trust_file;
mod trust_storage;
mod urls;
mod verification;

pub use abi_calls::{Contract, ReadContractOptions};
pub use account::{Account, SendOptions};
pub use amount::{Asset, AssetAmount};
pub use approvals::{Approval, Approvals, merge_files, signer_name};
pub use causes::{ForkFound, InvalidResponse, RequestError, TrustFileError};
pub use client::{Client, Settings};
pub use consent::consenting;
pub use consent_policy::Consent;
pub use error::{Error, ErrorKind};
pub use events::{Checkpoint, Events};
pub use holds::check_claim_is_alone;
pub use host::{BoxFuture, Host, RESPONSE_BYTES_MAX, Request, Response, Signer, block_on};
pub use lists::{Items, ListCall};
pub use many_calls::Answers;
pub use mistakes::find_mistakes;
pub use multi_party::sign_file;
#[cfg(feature = "native")]
pub use native::{
    ClientBuilder, FileCheckpoint, identity_from_file, save_proof, signer_from_file, signer_from_key,
};
pub use proxy::Proxy;
pub use quorate_abi as abi;
pub use quorate_keys as keys;
pub use quorate_rpc_types as api;
pub use quorate_rpc_types::proven::Verified;
pub use quorate_rpc_types::transaction_file::TransactionFile;
pub use quorate_types as types;
pub use receipt::Receipt;
pub use sending::{Sending, Sent};
pub use single_node::SingleNode;
pub use statements::WholeStatement;
pub use trust_file::TrustFile;
pub use trust_storage::TrustStorage;
pub use urls::check_token_url;
