//! Parses the command line and runs the command. With `--json`, a command prints each result as one JSON object on one line of
//! standard output. Commands that stream, such as `events follow`, print several. Errors go to standard error.
//!
//! The exit code is 0 for success, 1 for a failure and 2 for invalid arguments. A transaction that was
//! committed but failed, and a damaged ledger, count as failures.

use crate::help;
use crate::version::{COMMIT, VERSION};
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use quorate_client_commands::{Error, print_last_messages};
use quorate_operator_commands::{Version, exit_on_shortage, gist, without_empty};
use quorate_platform::output::Output;
use quorate_types::text::shown_lines;
use serde_json::json;
use std::process::ExitCode;

/// Run and use a permissioned blockchain with PBFT consensus.
#[derive(Debug, Parser)]
#[command(name = "quorate", version = VERSION, propagate_version = true, arg_required_else_help = true)]
pub(crate) struct Cli {
    /// Print the result as one JSON object instead of text.
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    #[command(flatten)]
    Client(Box<quorate_client_commands::Command>),
    #[command(flatten)]
    Operator(Box<quorate_operator_commands::Command>),
    /// Print a shell completion script.
    #[command(visible_alias = "completion")]
    Completions(help::completions::CompletionsArgs),
    /// Write a man page for every command.
    Man(help::man::ManArgs),
}

/// Returns the argument parser with its complete help.
pub(crate) fn command_tree() -> clap::Command {
    help::groups::with_groups(help::examples::with_examples(Cli::command()))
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

/// Parses the command line, runs the command and returns the exit code.
pub fn run() -> ExitCode {
    quorate_platform::core_dumps::prevent();
    let cli = match parse() {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    let output = Output::new(cli.json);
    exit_on_shortage(output);
    let done = match cli.command {
        Command::Client(command) => command.run(output),
        Command::Operator(command) => {
            command.run(Version { text: VERSION, commit: COMMIT }, output).map_err(Error::from)
        }
        Command::Completions(args) => help::completions::run(&args, &command_tree(), output),
        Command::Man(args) => help::man::run(&args, command_tree(), output),
    };
    print_last_messages(done.as_ref().err(), output);
    if done.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
