//! `quorate private`: sets up vaults (organisations' stores of private records) and collections (sets of
//! records that organisations share), and writes, reads and erases private records.
//!
//! `key` works on a vault's key file. `vaults` and `collection` work with identity keys and the chain's
//! public state. The other commands call the node's vault through `vault_access`, with a token. No error
//! message repeats the name or the value of a field.

mod age_program;
mod chain_state;
mod collection;
mod disclose;
mod erase;
mod export;
mod field_input;
mod get;
mod import;
mod key;
mod list;
mod propose;
mod put;
mod quoting;
mod signing;
mod status;
mod terms_file;
mod terms_text;
mod vault_access;
mod vaults;

use crate::error::CliError;
use clap::Subcommand;
use quorate_platform::output::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum PrivateCommand {
    /// Create and show the key of a vault.
    #[command(subcommand)]
    Key(key::KeyCommand),
    /// Publish and show the vaults of an organisation.
    #[command(subcommand)]
    Vaults(vaults::VaultsCommand),
    /// Create, change and show collections of private records.
    #[command(subcommand)]
    Collection(collection::CollectionCommand),
    Put(put::PutArgs),
    Get(get::GetArgs),
    List(list::ListArgs),
    Erase(erase::EraseArgs),
    Status(status::StatusArgs),
    Disclose(disclose::DiscloseArgs),
    Export(export::ExportArgs),
    Import(import::ImportArgs),
}

pub(crate) fn run(command: &PrivateCommand, output: Output) -> Result<(), CliError> {
    match command {
        PrivateCommand::Key(command) => key::run(command, output),
        PrivateCommand::Vaults(command) => vaults::run(command, output),
        PrivateCommand::Collection(command) => collection::run(command, output),
        PrivateCommand::Put(args) => put::run(args, output),
        PrivateCommand::Get(args) => get::run(args, output),
        PrivateCommand::List(args) => list::run(args, output),
        PrivateCommand::Erase(args) => erase::run(args, output),
        PrivateCommand::Status(args) => status::run(args, output),
        PrivateCommand::Disclose(args) => disclose::run(args, output),
        PrivateCommand::Export(args) => export::run(args, output),
        PrivateCommand::Import(args) => import::run(args, output),
    }
}
