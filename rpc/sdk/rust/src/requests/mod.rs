//! Payment requests, which wait side by side for the approval of a paying account's keys.
//!
//! An author creates a [`PaymentRequest`], which is a file. The payer's keys review and approve copies of it, and anybody
//! submits it. Requests do not use the payer's nonce, so they can be approved and submitted in any order.
//!
//! ```no_run
//! use quorate_sdk::requests::Payment;
//! use quorate_sdk::types::AccountId;
//! use quorate_sdk::{Account, Client, Error, Signer};
//! use std::time::Duration;
//!
//! async fn pay(client: &Client, clerk: &Account, payer: AccountId, keys: [&dyn Signer; 2]) -> Result<(), Error> {
//!     let payment = Payment::of("INV-7", client.payee("quorate1…")?, &client.native().amount("5")?, "")?;
//!     let mut request = clerk.request_payments(payer, vec![payment], Duration::from_secs(86_400)).await?;
//!     for key in keys {
//!         println!("{}", client.review_request(&request).await?.summary.join("\n"));
//!         client.approve_request(&mut request, key).await?;
//!     }
//!     client.submit_request(&request).await.map(drop)
//! }
//! ```
//!
//! # Structure
//!
//! `terms.rs` turns a request's content into transactions, called *parts*. Their sender is a *carrier*, an auxiliary account
//! that `carriers.rs` reserves for one request at a time. `file.rs` reads, writes and merges requests, and `authoring.rs`
//! creates and withdraws them. `standing.rs` compares a request with the chain's state, `review.rs` and `wording.rs` describe
//! it, and `approval.rs` signs and submits. docs/internals/payment-requests.md has the format and the safety argument.

mod approval;
mod authoring;
mod carriers;
mod delivery;
mod file;
mod payment;
mod review;
mod standing;
mod terms;
#[cfg(test)]
mod tests;
mod wording;

pub use file::{DECLINE_REASON_BYTES_MAX, Decline, PaymentRequest, REQUEST_BYTES_MAX};
pub use payment::{Payment, ReferenceState};
pub use review::RequestReview;
pub use standing::{RequestState, known_balance};
pub use terms::REQUEST_PAYMENTS_MAX;
pub use wording::{PaymentReview, PaymentState, Total};
