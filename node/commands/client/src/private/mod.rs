//! `quorate private`: sets up vaults (organisations' stores of private records) and collections (sets of records that
//! organisations share), and writes, reads and erases private records.
//!
//! `vaults` and `collection` work with identity keys and the chain's public state. The other subcommands call your own node's
//! vault. No error message repeats the name or the value of a field. `quorate private key` is among the operator's commands.

mod arguments;
mod backup_file;
mod collection;
mod disclose;
mod erase;
mod export;
mod field_input;
mod get;
mod import;
mod organisation;
mod put;
mod status;
mod vault;
mod vault_descriptor;
mod vaults;

use crate::error::Error;
use crate::options::node::NodeAddress;
use crate::options::shared::WithOptions;
use clap::Subcommand;
use collection::CollectionCommand;
use disclose::DiscloseArgs;
use erase::EraseArgs;
use export::ExportArgs;
use get::{GetArgs, ListArgs};
use import::ImportArgs;
use put::PutArgs;
use quorate_platform::output::Output;
use status::StatusArgs;
use vaults::VaultsCommand;

/// The subcommands of `quorate private`, except `key`.
#[derive(Debug, Subcommand)]
#[expect(missing_docs, reason = "most subcommands have their help in the type of their arguments")]
pub enum PrivateCommand {
    /// Publish and show the vaults of an organisation.
    #[command(subcommand)]
    Vaults(WithOptions<VaultsCommand, NodeAddress>),
    /// Create, change and show collections of private records.
    #[command(subcommand)]
    Collection(WithOptions<CollectionCommand, NodeAddress>),
    Put(PutArgs),
    Get(GetArgs),
    List(ListArgs),
    Erase(EraseArgs),
    Status(StatusArgs),
    Disclose(DiscloseArgs),
    Export(ExportArgs),
    Import(ImportArgs),
}

impl PrivateCommand {
    /// Runs the subcommand and prints its result.
    pub fn run(&self, output: Output) -> Result<(), Error> {
        match self {
            Self::Vaults(shared) => vaults::run(&shared.command, &shared.options, output),
            Self::Collection(shared) => collection::run(&shared.command, &shared.options, output),
            Self::Put(args) => put::put(args, output),
            Self::Get(args) => get::get(args, output),
            Self::List(args) => get::list(args, output),
            Self::Erase(args) => erase::erase(args, output),
            Self::Status(args) => status::status(args, output),
            Self::Disclose(args) => disclose::disclose(args, output),
            Self::Export(args) => export::export(args, output),
            Self::Import(args) => import::import(args, output),
        }
    }
}
