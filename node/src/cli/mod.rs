//! The command-line interface. Each command has a file with its arguments and its output. With `--json`, a
//! command prints each result as one JSON object on one line of standard output. Commands that stream, such
//! as `events follow`, print several. Errors go to standard error.
//!
//! The exit code is 0 for success, 1 for a failure and 2 for invalid arguments. A transaction that was
//! committed but failed, and a damaged ledger, count as failures.

mod abi_files;
mod account_keys;
mod allocator;
mod audit;
mod backup;
mod config;
mod contract;
mod devnet;
mod events;
mod evidence;
mod files;
mod genesis;
mod genesis_import;
mod help;
mod inbox;
mod index;
mod keys;
mod ledger;
mod misspelt_variables;
mod node_address;
mod parsing;
mod pay;
mod private;
mod progress;
mod proof;
mod query;
mod service;
mod shortage;
mod signer;
mod start_node;
mod statement;
mod supervise;
mod support;
mod terminal;
#[cfg(test)]
mod tests;
mod token;
mod trust;
mod tx;
mod validator;
mod webhook;
mod why;

use crate::error::CliError;
use crate::version::VERSION;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use parsing::{gist, without_empty};
use quorate_bench::BenchError;
use quorate_engine::process::{PROBE_COMMAND, probe_store, restart_process};
use quorate_ledger::{LedgerError, SledStore};
use quorate_platform::output::Output;
use quorate_supervisor::{LAUNCH_COMMAND, MAINTENANCE_COMMAND};
use quorate_types::text::shown_lines;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

/// Run and use a permissioned blockchain with PBFT consensus.
#[derive(Debug, Parser)]
#[command(name = "quorate", version = VERSION, propagate_version = true, arg_required_else_help = true)]
struct Cli {
    /// Print the result as one JSON object instead of text.
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    #[command(visible_alias = "start")]
    Node(start_node::NodeArgs),
    Supervise(supervise::SuperviseArgs),
    #[command(visible_alias = "remote-signer")]
    Signer(signer::SignerArgs),
    Devnet(devnet::DevnetArgs),
    Bench(quorate_bench::Options),
    /// Create and show validator and account keys.
    #[command(subcommand)]
    Keys(keys::KeysCommand),
    /// Create and check genesis documents.
    #[command(subcommand)]
    Genesis(genesis::GenesisCommand),
    /// Verify, repair, export or import the ledger of a stopped node.
    #[command(subcommand, visible_alias = "blocks")]
    Ledger(ledger::LedgerCommand),
    /// Create, verify and restore backups of the ledger.
    #[command(subcommand, visible_alias = "snapshot")]
    Backup(backup::BackupCommand),
    /// Sign and submit transactions.
    #[command(subcommand)]
    Tx(tx::TxCommand),
    Pay(pay::PayArgs),
    /// Request, list and approve payments and governance proposals.
    #[command(subcommand)]
    Inbox(inbox::InboxCommand),
    /// Deploy, call, trace and prove Solidity contracts.
    #[command(subcommand)]
    Contract(contract::ContractCommand),
    /// Call and query the chain's replicated service.
    #[command(subcommand)]
    Service(service::ServiceCommand),
    /// Share private records that only some members can read.
    #[command(subcommand)]
    Private(private::PrivateCommand),
    /// Query a node for blocks, accounts and its status.
    #[command(subcommand)]
    Query(query::QueryCommand),
    Statement(statement::StatementArgs),
    Index(index::IndexArgs),
    /// Report whether the chain can commit blocks, and if not, why.
    ///
    /// The command prints its report, and then fails unless the node commits blocks.
    #[command(visible_aliases = ["diagnose", "health"])]
    Why(why::WhyArgs),
    #[command(visible_alias = "debug-dump")]
    SupportBundle(support::SupportArgs),
    /// Subscribe to committed transactions and blocks.
    #[command(subcommand)]
    Events(events::EventsCommand),
    /// Save Merkle proofs and verify them offline.
    #[command(subcommand)]
    Proof(proof::ProofCommand),
    /// Share folders whose files are stored on the ledger.
    #[command(subcommand)]
    Files(files::FilesCommand),
    /// Manage validators, key rotation and governance proposals.
    #[command(subcommand, visible_alias = "member")]
    Validator(validator::ValidatorCommand),
    /// Check a node's configuration.
    #[command(subcommand)]
    Config(config::ConfigCommand),
    /// List and acknowledge a node's evidence of double signing.
    #[command(subcommand)]
    Evidence(evidence::EvidenceCommand),
    /// Check a node's audit log.
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    /// Manage the API tokens of a node.
    #[command(subcommand)]
    Token(token::TokenCommand),
    /// Manage the webhooks to which a node delivers events.
    #[command(subcommand, visible_alias = "webhooks")]
    Webhook(webhook::WebhookCommand),
    /// Print a shell completion script.
    #[command(visible_alias = "completion")]
    Completions(help::completions::CompletionsArgs),
    /// Write a man page for every command.
    Man(help::man::ManArgs),
    /// Test whether a state store can be opened. A node runs this in a child process after a crash.
    #[command(name = PROBE_COMMAND, hide = true)]
    ProbeStore {
        /// The directory `data/state` of a stopped node.
        folder: PathBuf,
    },
    #[command(name = MAINTENANCE_COMMAND, hide = true)]
    Chore(supervise::ChoreArgs),
    #[command(name = LAUNCH_COMMAND, hide = true)]
    Launch(supervise::LaunchArgs),
}

/// Returns the argument parser with its complete help.
fn command_tree() -> clap::Command {
    help::examples::with_examples(Cli::command())
}

/// Parses the command line. If the program must exit instead, prints why and returns the exit code.
fn parse() -> Result<Cli, ExitCode> {
    let mut command = without_empty(command_tree());
    let read = command.try_get_matches_from_mut(std::env::args_os());
    let read =
        read.and_then(|matches| Cli::from_arg_matches(&matches).map_err(|error| error.format(&mut command)));
    read.map_err(|error| {
        let text = error.render().to_string();
        if error.use_stderr() && std::env::args_os().any(|argument| argument == "--json") {
            let json = json!({ "error": { "message": gist(&error), "reason": "arguments" } });
            Output::new(true).error("", &json);
        } else if error.use_stderr() && shown_lines(&text) != text {
            // The parser would print the invisible characters of a rejected value as they are.
            Output::new(false).error(text.trim_start_matches("error: ").trim_end(), &json!(null));
        } else {
            let _ = error.print();
        }
        ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(2))
    })
}

/// Installs a handler that ends the process if a call hangs in a damaged state store, since nothing else can
/// interrupt such a call. A node restarts and rebuilds the store.
fn end_when_stuck(is_node: bool, output: Output) {
    SledStore::when_stuck(move |error| {
        let error: CliError =
            if is_node { CliError::other(restart_process()) } else { LedgerError::from(error).into() };
        terminal::conclude(Some(&error), output);
        std::process::exit(1);
    });
}

/// Parses the command line, runs the command and returns the exit code.
pub fn run() -> ExitCode {
    quorate_platform::core_dumps::prevent();
    let cli = match parse() {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    let output = Output::new(cli.json);
    shortage::exit_on_shortage(output);
    end_when_stuck(matches!(cli.command, Command::Node(_)), output);
    let done = match cli.command {
        Command::Node(args) => start_node::run(args),
        Command::Supervise(args) => supervise::run(args, output),
        Command::Chore(args) => supervise::chore(&args),
        Command::Launch(args) => supervise::launch(&args),
        Command::Signer(args) => signer::run(&args),
        Command::Devnet(args) => devnet::run(&args, output),
        Command::Bench(options) => quorate_bench::run(&options, output).map_err(|error| match error {
            BenchError::Client(error) => error.into(),
            error => CliError::other(error),
        }),
        Command::Keys(command) => keys::run(&command, output),
        Command::Genesis(command) => genesis::run(command, output),
        Command::Ledger(command) => ledger::run(command, output),
        Command::Backup(command) => backup::run(&command, output),
        Command::SupportBundle(args) => support::run(&args, output),
        Command::Tx(command) => tx::run(command, output),
        Command::Pay(args) => pay::run(&args, output),
        Command::Inbox(command) => inbox::run(&command, output),
        Command::Contract(command) => contract::run(&command, output),
        Command::Service(command) => service::run(command, output),
        Command::Private(command) => private::run(&command, output),
        Command::Query(command) => query::run(&command, output),
        Command::Statement(args) => statement::run(&args, output),
        Command::Index(args) => index::run(&args, output),
        Command::Why(args) => why::run(&args, output),
        Command::Events(command) => events::run(&command, output),
        Command::Proof(command) => proof::run(&command, output),
        Command::Files(command) => files::run(&command, output),
        Command::Config(command) => config::run(command, output),
        Command::Evidence(command) => evidence::run(&command, output),
        Command::Audit(command) => audit::run(&command, output),
        Command::Token(command) => token::run(&command, output),
        Command::Webhook(command) => webhook::run(&command, output),
        Command::Validator(command) => validator::run(&command, output),
        Command::Completions(args) => help::completions::run(&args, &command_tree(), output),
        Command::Man(args) => help::man::run(&args, command_tree(), output),
        Command::ProbeStore { folder } => {
            probe_store(&folder).map_err(|cause| CliError::Usage(format!("the node stopped: {cause}")))
        }
    };
    terminal::conclude(done.as_ref().err(), output);
    if done.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
