//! The `quorate` commands that need only a node's API, and therefore neither the ledger nor the engine.
//! This crate is internal to Quorate and has no stable API.
//!
//! Each command has a file or directory of its name, with its arguments, its work and its output: `contract`, `events`, `files`,
//! `inbox`, `index`, `keys`, `pay` (with `payment_file`), `private`, `proof`, `query`, `service`, `statement` and `tx`.
//!
//! The other modules are shared. A command turns its `options` into a [`Session`], which reaches the node through `reads` and the
//! `sdk`, and the user through the `terminal`. The operator's commands use the items that this file exports.

mod account_keys;
mod amounts;
mod chain_board;
mod contract;
mod contract_output;
mod error;
mod events;
mod files;
mod inbox;
mod index;
mod keys;
mod links;
mod options;
mod pay;
mod payment_file;
mod private;
mod proof;
mod proof_files;
mod query;
mod reads;
mod receipts;
mod references;
mod sdk;
mod service;
mod session;
mod statement;
mod system_state;
mod terminal;
mod trust;
mod tx;

pub use chain_board::Poster;
pub use error::{Error, invalid_value};
pub use inbox::arguments::{MemberArgs, Proposals};
pub use inbox::board::keys_source;
pub use inbox::reading::Selection;
pub use inbox::{Board, Inbox, InboxCommand};
pub use keys::AccountKeyCommand;
pub use options::keys::{UnlockArgs, absolute, secret_source};
pub use options::node::{Credentials, NodeAddress};
pub use options::trust::TrustAnchors;
pub use private::PrivateCommand;
pub use reads::age;
pub use session::{Session, User};
pub use terminal::{Terminal, format_bytes, print_last_messages};
pub use tx::send::send_alone;
pub use tx::sender::commit;

use clap::Subcommand;
use contract::ContractCommand;
use events::EventsCommand;
use files::FilesCommand;
use index::IndexArgs;
use options::shared::WithOptions;
use pay::PayArgs;
use proof::ProofCommand;
use query::QueryCommand;
use quorate_platform::output::Output;
use service::ServiceCommand;
use statement::StatementArgs;
use tx::TxCommand;

/// The commands that need only a node's API.
#[derive(Debug, Subcommand)]
#[expect(missing_docs, reason = "some commands have their help in the type of their arguments")]
pub enum Command {
    /// Sign and submit transactions.
    #[command(subcommand)]
    Tx(TxCommand),
    Pay(PayArgs),
    /// Deploy, call, trace and prove Solidity contracts.
    #[command(subcommand)]
    Contract(Box<ContractCommand>),
    /// Call and query the chain's replicated service.
    #[command(subcommand)]
    Service(ServiceCommand),
    /// Query a node for blocks, accounts and its status.
    #[command(subcommand)]
    Query(WithOptions<QueryCommand, NodeAddress>),
    Statement(StatementArgs),
    Index(IndexArgs),
    /// Subscribe to committed transactions and blocks.
    #[command(subcommand)]
    Events(EventsCommand),
    /// Save Merkle proofs and verify them offline.
    #[command(subcommand)]
    Proof(ProofCommand),
    /// Share folders whose files are stored on the ledger.
    #[command(subcommand)]
    Files(FilesCommand),
}

impl Command {
    /// Runs the command and prints its result.
    pub fn run(self, output: Output) -> Result<(), Error> {
        match self {
            Self::Tx(command) => tx::run(command, output),
            Self::Pay(args) => pay::run(&args, output),
            Self::Contract(command) => contract::run(&command, output),
            Self::Service(command) => service::run(command, output),
            Self::Query(WithOptions { command, options }) => query::run(&command, &options, output),
            Self::Statement(args) => statement::run(&args, output),
            Self::Index(args) => index::run(&args, output),
            Self::Events(command) => events::run(&command, output),
            Self::Proof(command) => proof::run(&command, output),
            Self::Files(command) => files::run(&command, output),
        }
    }
}
