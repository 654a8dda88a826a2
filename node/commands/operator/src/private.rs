//! `quorate private key`, which manages the key of a *vault*, the part of a node that stores private records. The other
//! subcommands of `quorate private` are among the client's commands.

use crate::error::Error;
use clap::{Args, Subcommand};
use quorate_client_commands::PrivateCommand;
use quorate_config::ConfigFile;
use quorate_config::vault::{KEY_FILE, KEY_KIND};
use quorate_genesis::KeyFile;
use quorate_platform::output::{Output, table};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Create and show the key of a vault.
    #[command(subcommand)]
    Key(KeyCommand),
    #[command(flatten)]
    Client(Box<PrivateCommand>),
}

#[derive(Debug, Subcommand)]
pub enum KeyCommand {
    /// Create the key file of a vault.
    ///
    /// The vault uses this key to connect to other vaults and to sign storage receipts. The command never overwrites a
    /// key. Publish the public key with `quorate private vaults set`.
    #[command(visible_alias = "generate")]
    New(Location),
    /// Show the public key of a vault.
    Show(Location),
}

#[derive(Debug, Args)]
pub struct Location {
    /// The node directory. The key file is the one that its config.toml names, or DIR/vault.key.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR", required_unless_present = "file")]
    home: Option<PathBuf>,
    /// The key file, such as a second one for a key rotation. It takes precedence over --home.
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

impl Location {
    fn path(&self) -> Result<PathBuf, Error> {
        let (None, Some(home)) = (&self.file, &self.home) else {
            return Ok(self.file.clone().unwrap_or_default());
        };
        let table = ConfigFile::load(home)?.vault;
        Ok(table.map_or_else(|| home.join(KEY_FILE), |table| table.key_path(home)))
    }
}

pub(crate) fn run(command: &Command, output: Output) -> Result<(), Error> {
    let command = match command {
        Command::Key(command) => command,
        Command::Client(command) => return Ok(command.run(output)?),
    };
    let (KeyCommand::New(location) | KeyCommand::Show(location)) = command;
    let path = location.path()?;
    if let (None, Some(home)) = (&location.file, &location.home)
        && !["config.toml", "genesis.json", "keys"].iter().any(|name| home.join(name).exists())
    {
        output.progress(&format!("warning: {} is not a node directory. Check --home", home.display()));
    }
    if matches!(command, KeyCommand::New(_)) {
        KeyFile::generate(KEY_KIND).write_new(&path)?;
    }
    let key = KeyFile::load(&path, KEY_KIND)?.public();
    let rows = [("vault key", key.to_string()), ("file", path.display().to_string())];
    Ok(output.answer(&table(&rows), &json!({ "key": key, "file": path.to_string_lossy() }))?)
}
