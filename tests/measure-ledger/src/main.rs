//! Measures what a transaction costs in each part of the ledger, and prints the results as a Markdown table.
//!
//! ```console
//! $ measure-ledger
//! $ measure-ledger --accounts 10000000 --only root,execution,proof,reopen
//! $ measure-ledger --soak 5000000
//! ```
//!
//! This benchmark has its own harness, because the stages of a block depend on each other and a
//! commit cannot be repeated. The usual harnesses also cannot put opening times in seconds and
//! proof sizes in bytes into one table.
//!
//! | File | Contents |
//! | --- | --- |
//! | `setup.rs` | Genesis, accounts and transactions, to adapt when their formats change |
//! | `meter.rs` | Clocks, and a disk that records when it is synced |
//! | `transactions.rs` | Decoding and signature verification |
//! | `blocks.rs` | The stages of a block in an on-disk ledger |
//! | `instructions.rs` | The worst case of each instruction |
//! | `proofs.rs`, `grinding.rs` | Proofs, and keys that share 24 bits of their hash |
//! | `soak.rs` | Memory and disk use over millions of transactions |
//! | `table.rs` | Collecting and printing the results |

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    reason = "a benchmark stops at the first failure"
)]

mod blocks;
mod grinding;
mod instructions;
mod meter;
mod proofs;
mod setup;
mod soak;
mod table;
mod transactions;

use clap::Parser;
use quorate_features as _;
use quorate_ledger::{IndexLevel, LedgerOptions};
use std::path::PathBuf;
use table::Table;

/// The number of unmeasured rounds for benchmarks that need to warm only the CPU caches.
const WARM_UP: usize = 3;

/// The allocator of the node.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Time each part of the ledger, in µs per transaction on one core. Build this program with --release.
#[derive(Debug, Parser)]
struct Options {
    /// Number of accounts in the state.
    #[arg(long, visible_alias = "keys", default_value_t = 1_000_000)]
    accounts: usize,
    /// Number of blocks to measure.
    #[arg(long, default_value_t = 400)]
    blocks: usize,
    /// Number of unmeasured blocks to run first, so that the recent states are as many as in a running node.
    #[arg(long, default_value_t = 40)]
    warm_up: usize,
    /// Number of accounts that take part in transfers. By default, all do.
    #[arg(long)]
    active: Option<usize>,
    /// Number of transfers in each block.
    #[arg(long, default_value_t = 2_000)]
    transfers: usize,
    /// Measure only the rows whose name contains one of these comma-separated texts.
    #[arg(long, value_delimiter = ',')]
    only: Vec<String>,
    /// Directory in which to create the ledger. The default is the system's temporary directory.
    #[arg(long)]
    folder: Option<PathBuf>,
    /// Index level of the ledger: none, tx or full.
    #[arg(long, default_value_t = IndexLevel::Tx)]
    index: IndexLevel,
    /// Memory for the state's entries, in MiB.
    #[arg(long, default_value_t = 512)]
    cache: u64,
    /// Print the results as JSON instead of a table.
    #[arg(long)]
    json: bool,
    /// Instead of printing the table, execute and commit this many transactions and report memory
    /// and disk use.
    #[arg(long)]
    soak: Option<usize>,
}

impl Options {
    /// Returns whether `--only` selects any of the rows with these names.
    fn wants(&self, names: &[&str]) -> bool {
        self.only.is_empty() || names.iter().any(|name| self.wants_row(name))
    }

    fn wants_row(&self, name: &str) -> bool {
        self.only.is_empty() || self.only.iter().any(|part| name.contains(part.as_str()))
    }

    /// Returns the number of accounts that take part in transfers.
    fn active(&self) -> usize {
        self.active.unwrap_or(self.accounts).min(self.accounts)
    }

    /// Returns the options with which the measured ledger is opened.
    fn ledger(&self) -> LedgerOptions {
        LedgerOptions { index: self.index, cache_bytes: self.cache << 20, ..LedgerOptions::default() }
    }

    fn temporary(&self) -> tempfile::TempDir {
        match &self.folder {
            Some(folder) => tempfile::tempdir_in(folder).unwrap(),
            None => tempfile::tempdir().unwrap(),
        }
    }
}

fn main() {
    let options = &Options::parse();
    if let Some(count) = options.soak {
        return soak::run(options, count);
    }
    let mut table = Table::new(options);
    if options.wants(&transactions::ROWS) {
        transactions::run(options, &mut table);
    }
    if options.wants(&blocks::ROWS) || options.wants(&proofs::ROWS) {
        blocks::run(options, &mut table);
    }
    // This benchmark takes a minute, so it runs only if it is requested by name.
    if options.only.iter().any(|part| part == instructions::ROWS[0]) {
        instructions::run(options, &mut table);
    }
    if options.wants(&grinding::ROWS) {
        grinding::run(options, &mut table);
    }
    table.print(options);
}
