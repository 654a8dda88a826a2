//! `quorate private`: sets up vaults (organisations' stores of private records) and collections (sets of
//! records that organisations share), and writes, reads and erases private records.

mod arguments;
mod collection;
mod files;
mod key;
mod records;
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
    Put(records::PutArgs),
    Get(records::GetArgs),
    List(records::ListArgs),
    Erase(records::EraseArgs),
    Status(records::StatusArgs),
    Disclose(files::DiscloseArgs),
    Export(files::ExportArgs),
    Import(files::ImportArgs),
}

pub(crate) fn run(command: &PrivateCommand, output: Output) -> Result<(), CliError> {
    match command {
        PrivateCommand::Key(command) => key::run(command, output),
        PrivateCommand::Vaults(command) => vaults::run(command, output),
        PrivateCommand::Collection(command) => collection::run(command, output),
        PrivateCommand::Put(args) => records::put(args, output),
        PrivateCommand::Get(args) => records::get(args, output),
        PrivateCommand::List(args) => records::list(args, output),
        PrivateCommand::Erase(args) => records::erase(args, output),
        PrivateCommand::Status(args) => records::status(args, output),
        PrivateCommand::Disclose(args) => files::disclose(args, output),
        PrivateCommand::Export(args) => files::export(args, output),
        PrivateCommand::Import(args) => files::import(args, output),
    }
}
