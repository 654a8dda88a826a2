//! Follows the chain into SQLite or PostgreSQL, as `quorate index` does.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//! node ──► fetch (several threads) ──► rows ──► batch ──► database ──► sqlite or postgres
//!          downloads and checks        decodes  collects  computes balances and commits
//! ```
//!
//! Each batch of blocks is committed in one database transaction together with the height that it reaches. That
//! transaction holds a lock and first checks the stored height, so a crash cannot apply a block twice. A second indexer
//! on the same database is rejected when it connects.
//!
//! ```no_run
//! use quorate_index::{Location, Options, run};
//! use std::sync::atomic::AtomicBool;
//!
//! let node = quorate_rpc_client::Client::new("http://127.0.0.1:26600")?;
//! let mut options = Options::new(Location::parse("index.sqlite", None)?);
//! options.exit_when_caught_up = true;
//! let progress = run(&node, &options, &AtomicBool::new(false), &mut |_| {})?;
//! println!("indexed up to height {}", progress.height);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod actions;
mod backfill;
mod batch;
mod database;
mod error;
mod fetch;
mod follow;
mod genesis;
mod implicit_accounts;
mod libpq;
mod location;
mod movements;
mod postgres;
mod private_data;
mod rows;
mod sqlite;
mod store;
mod tables;
mod writer;

pub use error::IndexError;
pub use follow::{Options, Progress, Report, run};
pub use location::Location;
