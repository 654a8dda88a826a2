//! The request and response types of a Quorate node's API, and the functions that verify responses.
//!
//! This crate is internal to Quorate and has no stable API, except where the manual shows it as `quorate_sdk::api` or
//! `quorate_rpc_client::types`.
//!
//! The node and the client in `quorate-rpc-client` both use these types. This crate does no I/O, so it also runs in the
//! WebAssembly verifier.
//!
//! # Requests and responses
//!
//! Each API method has a request struct that implements [`Call`], which gives the method's name and response type. For
//! example, [`state::Account`] is the request of the method `account`, and its response contains a
//! [`state::AccountView`].
//!
//! - [`state`] reads accounts, assets, data entries, chain parameters and validators.
//! - [`block`] reads blocks, transactions and receipts.
//! - `contracts` reads the contract settings, Ethereum addresses, code and storage.
//! - `private` writes, reads, erases and discloses private records.
//! - `system_state` reads consent, issuer's controls and holds, which `operations` changes.
//! - `board` reads the posts on the chain's board, and `proposals` the pending governance proposals.
//! - `traces` returns the internal calls of a transaction.
//! - [`submit`] submits, checks and simulates transactions.
//! - [`status`] reports what became of a transaction, and an account's pending nonce.
//! - [`building`] encodes and decodes transactions for clients that have no SDK.
//! - [`search`] searches the chain, and defines the notifications of subscriptions.
//! - [`node`], [`sync`], [`epochs`] and [`recovery`] report the status of a node and of the validators.
//! - [`folder`] reads shared folders, which are file trees stored in an account's data entries.
//!
//! A failed request returns an [`RpcError`].
//!
//! # Transactions
//!
//! The node, the command line and the SDKs share these modules, so that they treat transactions alike. [`steps`] reads
//! instructions from JSON, [`amount`] reads written amounts, [`idempotency`] makes a payment execute at most once,
//! [`payees`] and [`similar_payments`] find a payment that would be lost or repeated, [`description`] explains a
//! transaction to its signers, and [`transaction_file`] carries it from one signer to the next.
//!
//! # Verification
//!
//! The functions in [`proven`] verify a response against its proof. A [`SavedProof`] holds a response with everything
//! needed to verify it offline, and a [`SavedFork`] holds evidence of a fork. The module [`json`] parses such untrusted
//! input within fixed limits.
//!
//! # JSON encoding
//!
//! Heights are numbers, amounts are decimal strings, and hashes and keys are lower-case hexadecimal strings. A field that
//! is documented as `null` is `None` in Rust. Responses may gain fields in later releases, which older clients ignore.
//!
//! Some names differ from the terms in the manual. A *seat* is a validator, a *base* is a state snapshot, the *rules* are
//! the protocol version, and a *pin* is a trusted checkpoint.
//!
//! # Features
//!
//! The feature `schema` implements `schemars::JsonSchema` for the requests and responses.

pub mod account_names;
pub mod address;
pub mod amount;
pub mod block;
pub mod board;
pub mod building;
pub mod call;
pub mod contract_calls;
mod contract_state;
pub mod contracts;
pub mod description;
pub mod epochs;
mod error;
pub mod fetched_response;
pub mod folder;
mod fork;
mod health_status;
pub mod history;
pub mod idempotency;
pub mod json;
pub mod key_changes;
pub mod key_signature;
mod known;
pub mod links;
pub mod lists;
mod movement;
pub mod movements;
pub mod node;
pub mod node_url;
pub mod operations;
pub mod payees;
pub mod private;
pub mod proposals;
pub mod proven;
pub mod publishers;
pub mod query_language;
pub mod recovery;
mod saved;
#[doc(hidden)]
pub mod schemas;
pub mod search;
pub mod service;
pub mod similar_payments;
pub mod state;
pub mod statement;
pub mod status;
pub mod steps;
pub mod submit;
mod symbols;
pub mod sync;
pub mod system_state;
mod time;
mod token_call;
pub mod traces;
pub mod transaction_file;
pub mod version_3;
pub mod version_4;

pub use call::{At, Call};
pub use error::{RpcError, Unproven};
pub use fork::{Saved, SavedFork, fork_in_words};
pub use json::{VALUES_MAX, fits};
pub use known::resume;
pub use saved::{ALLOW_OTHER_PAYMENTS, SAVED_BYTES_MAX, SavedProof};
pub use symbols::{ascii_look_alikes, display_symbol};
pub use time::Time;
