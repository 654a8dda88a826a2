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
//! All I/O goes through the traits [`Host`] and [`Signer`]. The feature `native` implements them with Tokio. The
//! TypeScript and Python SDKs run this same crate as WebAssembly, and implement them in their own languages.
//!
//! `account.rs` prepares a transaction, and `delivery.rs` sends it. The choice of its nonce, the retries and the verdict
//! come from the crate `quorate-sdk-logic`, which reaches the nodes through `transport.rs`.

mod abi_calls;
mod account;
mod amount;
mod approvals;
mod batch;
mod client;
mod consent;
mod consent_policy;
mod contract_proofs;
mod contracts;
mod delivery;
mod descriptions;
mod error;
mod events;
mod failover;
mod guards;
mod holds;
mod host;
mod lists;
mod lock;
mod many_calls;
mod mistakes;
mod multi_party;
#[cfg(feature = "native")]
mod native;
mod payees;
pub mod private;
mod proxy;
mod reads;
mod receipt;
mod recent_accounts;
mod replacement;
pub mod requests;
#[cfg(test)]
mod scripted_node_tests;
mod service;
mod statements;
mod status;
pub mod steps;
mod transport;
mod trust;
mod verification;

pub use abi_calls::{Contract, ReadContractOptions};
pub use account::{Account, SendOptions};
pub use amount::{Asset, AssetAmount};
pub use approvals::{Approval, Approvals, merge_files, signer_name};
pub use client::{Client, Settings, check_token_url};
pub use consent::consenting;
pub use consent_policy::Consent;
pub use delivery::{Sending, Sent};
pub use error::{Error, ErrorKind};
pub use events::{Checkpoint, Events};
pub use holds::check_claim_is_alone;
pub use host::{BoxFuture, Host, RESPONSE_BYTES_MAX, Request, Response, Signer};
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
pub use quorate_sdk_logic::block_on;
pub use quorate_types as types;
pub use receipt::Receipt;
pub use statements::WholeStatement;
