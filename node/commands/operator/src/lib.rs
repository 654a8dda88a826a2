//! The `quorate` commands that need a node's directory, its keys, the ledger or the engine.
//! This crate is internal to Quorate and has no stable API.
//!
//! Each command has a file or directory of its name, with its arguments, its work and its output. `inbox`, `keys` and `private`
//! hold only the operator's subcommands, and take the others from `quorate_client_commands`.

mod audit;
mod backup;
mod chain_settings;
mod config;
mod devnet;
mod error;
mod evidence;
mod genesis;
mod inbox;
mod keys;
mod ledger;
mod node;
mod parsing;
mod private;
mod progress;
mod shortage;
mod signer;
mod supervise;
mod support_bundle;
mod token;
mod validator;
mod webhook;
mod why;

pub use error::Error;
pub use parsing::{gist, without_empty};
pub use shortage::exit_on_shortage;

use audit::AuditCommand;
use backup::BackupCommand;
use clap::Subcommand;
use config::ConfigCommand;
use devnet::DevnetArgs;
use evidence::EvidenceCommand;
use genesis::GenesisCommand;
use keys::KeysCommand;
use ledger::LedgerCommand;
use node::arguments::NodeArgs;
use quorate_client_commands::print_last_messages;
use quorate_engine::process::{PROBE_COMMAND, probe_store, restart_process};
use quorate_ledger::{LedgerError, SledStore};
use quorate_platform::output::Output;
use quorate_supervisor::{LAUNCH_COMMAND, MAINTENANCE_COMMAND};
use signer::SignerArgs;
use std::path::PathBuf;
use supervise::{LaunchArgs, MaintenanceArgs, SuperviseArgs};
use support_bundle::SupportArgs;
use token::TokenCommand;
use validator::ValidatorCommand;
use webhook::WebhookCommand;
use why::WhyArgs;

/// The version of the program.
#[derive(Clone, Copy, Debug)]
pub struct Version {
    /// The text that `--version` prints.
    pub text: &'static str,
    /// The commit at which the program was built, or `unknown`.
    pub commit: &'static str,
}

/// The commands that need a node's directory, its keys, the ledger or the engine.
#[derive(Debug, Subcommand)]
#[expect(missing_docs, reason = "some commands have their help in the type of their arguments")]
pub enum Command {
    #[command(visible_alias = "start")]
    Node(Box<NodeArgs>),
    Supervise(SuperviseArgs),
    #[command(visible_alias = "remote-signer")]
    Signer(SignerArgs),
    Devnet(DevnetArgs),
    Bench(quorate_bench::Options),
    /// Create and show validator and account keys.
    #[command(subcommand)]
    Keys(KeysCommand),
    /// Create and check genesis documents.
    #[command(subcommand)]
    Genesis(GenesisCommand),
    /// Verify, repair, export or import the ledger of a stopped node.
    #[command(subcommand, visible_alias = "blocks")]
    Ledger(LedgerCommand),
    /// Create, verify and restore backups of the ledger.
    #[command(subcommand, visible_alias = "snapshot")]
    Backup(BackupCommand),
    /// Request, list and approve payments and governance proposals.
    #[command(subcommand)]
    Inbox(inbox::Command),
    /// Share private records that only some members can read.
    #[command(subcommand)]
    Private(private::Command),
    /// Report whether the chain can commit blocks, and if not, why.
    ///
    /// The command prints its report, and then fails unless the node commits blocks.
    #[command(visible_aliases = ["diagnose", "health"])]
    Why(WhyArgs),
    #[command(visible_alias = "debug-dump")]
    SupportBundle(SupportArgs),
    /// Manage validators, key rotation and governance proposals.
    #[command(subcommand, visible_alias = "member")]
    Validator(ValidatorCommand),
    /// Check a node's configuration.
    #[command(subcommand)]
    Config(ConfigCommand),
    /// List and acknowledge a node's evidence of double signing.
    #[command(subcommand)]
    Evidence(EvidenceCommand),
    /// Check a node's audit log.
    #[command(subcommand)]
    Audit(AuditCommand),
    /// Manage the API tokens of a node.
    #[command(subcommand)]
    Token(TokenCommand),
    /// Manage the webhooks to which a node delivers events.
    #[command(subcommand, visible_alias = "webhooks")]
    Webhook(WebhookCommand),
    /// Test whether a state store can be opened. A node runs this in a child process after a crash.
    #[command(name = PROBE_COMMAND, hide = true)]
    ProbeStore {
        /// The directory `data/state` of a stopped node.
        folder: PathBuf,
    },
    #[command(name = MAINTENANCE_COMMAND, hide = true)]
    Maintain(MaintenanceArgs),
    #[command(name = LAUNCH_COMMAND, hide = true)]
    Launch(LaunchArgs),
}

impl Command {
    /// Runs the command and prints its result.
    pub fn run(self, version: Version, output: Output) -> Result<(), Error> {
        end_when_stuck(matches!(self, Self::Node(_)), output);
        match self {
            Self::Node(args) => node::run(*args, version.commit),
            Self::Supervise(args) => supervise::run(args, output),
            Self::Maintain(args) => supervise::maintain(&args),
            Self::Launch(args) => supervise::launch(&args),
            Self::Signer(args) => signer::run(&args),
            Self::Devnet(args) => devnet::run(&args, output),
            Self::Bench(options) => Ok(quorate_bench::run(&options, output)?),
            Self::Keys(command) => keys::run(&command, output),
            Self::Genesis(command) => genesis::run(command, output),
            Self::Ledger(command) => ledger::run(&command, output),
            Self::Backup(command) => backup::run(&command, output),
            Self::SupportBundle(args) => support_bundle::run(&args, version.text, output),
            Self::Inbox(command) => inbox::run(&command, output),
            Self::Private(command) => private::run(&command, output),
            Self::Why(args) => why::run(&args, output),
            Self::Config(command) => config::run(command, output),
            Self::Evidence(command) => evidence::run(&command, output),
            Self::Audit(command) => audit::run(&command, output),
            Self::Token(command) => token::run(&command, output),
            Self::Webhook(command) => webhook::run(&command, output),
            Self::Validator(command) => validator::run(&command, output),
            Self::ProbeStore { folder } => {
                probe_store(&folder).map_err(|cause| Error::Usage(format!("the node stopped: {cause}")))
            }
        }
    }
}

/// Installs a handler that ends the process if a call hangs in a damaged state store, since nothing else can
/// interrupt such a call. A node restarts and rebuilds the store.
fn end_when_stuck(is_node: bool, output: Output) {
    SledStore::on_stuck_call(move |error| {
        let error: Error =
            if is_node { Error::other(restart_process()) } else { LedgerError::from(error).into() };
        print_last_messages(Some(&error.into()), output);
        std::process::exit(1);
    });
}
