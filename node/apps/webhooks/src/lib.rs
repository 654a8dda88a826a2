//! Delivers committed events to HTTP endpoints as [Standard Webhooks](https://www.standardwebhooks.com).
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! Delivery is in order and at least once. There is no queue: each [`Target`] has a cursor and a thread that reads the
//! ledger's durable blocks after that cursor, so a slow receiver delays neither commits nor other receivers.
//!
//! ```text
//!   ledger ──blocks──► worker ──message──► sender ──signed POST──► receiver
//!     ▲                  │ cursor
//!     │                  ▼
//! retention ◄──after── service ──once a second──► data/webhooks.json
//! ```
//!
//! A cursor is saved before pruning may pass it. If blocks are lost nevertheless, the target stops and reports a [`Stop`].
//! The operator's guide is `docs/operating/webhooks.md`.

mod error;
mod message;
mod progress;
mod read_budget;
mod retention;
mod retry;
mod secret;
mod sender;
mod service;
mod shared_target;
mod target;
mod worker;

pub use error::WebhookError;
pub use message::Message;
pub use progress::{Pending, Progress, SavedProgress, Stop};
pub use retention::is_webhook;
pub use retry::{BACKOFF_MAX, Failure, RETRY_AFTER_MAX};
pub use secret::Secret;
pub use sender::{RESPONSE_BYTES_MAX, Sender};
pub use service::{Monitor, Report, Webhooks};
pub use shared_target::Status;
pub use target::{NAME_BYTES_MAX, SECRETS_MAX, TARGETS_MAX, Target, TargetSettings};
