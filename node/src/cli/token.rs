//! `quorate token`.

use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_config::api_tokens;
use quorate_platform::output::Output;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    /// Create a token and print it once. From then on, the node rejects clients without a token.
    ///
    /// A running node applies the change within a second. Under a supervisor, run `quorate supervise --accept tokens` too.
    Add {
        /// Who it is for.
        name: String,
        /// It may read.
        #[arg(long)]
        read: bool,
        /// It may hand over transactions.
        #[arg(long)]
        submit: bool,
        #[command(flatten)]
        home: Home,
    },
    /// Revoke a token, and end its open event streams and WebSocket connections.
    ///
    /// A running node applies the change within a second. Under a supervisor, run `quorate supervise --accept tokens` too.
    Remove {
        /// Who it was for.
        name: String,
        #[command(flatten)]
        home: Home,
    },
    /// List the tokens, without their secrets.
    List {
        #[command(flatten)]
        home: Home,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Home {
    /// The node's folder.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    home: PathBuf,
}

pub(crate) fn run(command: &TokenCommand, output: Output) -> Result<(), CliError> {
    match command {
        TokenCommand::Add { name, read, submit, home } => {
            if !read && !submit {
                return Err(CliError::Usage("say what it may: --read, --submit, or both".to_owned()));
            }
            let secret = api_tokens::add(&home.home, name, *read, *submit)?;
            Ok(output.answer(&secret, &json!({ "name": name, "token": secret }))?)
        }
        TokenCommand::Remove { name, home } => {
            api_tokens::remove(&home.home, name)?;
            if api_tokens::list(&home.home)?.is_empty() {
                output.progress(
                    "that was the last token, so the node now rejects every client. To serve all clients, remove tokens.toml \
                     and restart the node",
                );
            }
            Ok(output.answer("removed", &json!({ "removed": name }))?)
        }
        TokenCommand::List { home } => {
            let all = api_tokens::list(&home.home)?;
            let line = |token: &quorate_rpc::Token| {
                let may = [(token.read, "read"), (token.submit, "submit")];
                let may: Vec<_> = may.into_iter().filter(|(may, _)| *may).map(|(_, what)| what).collect();
                format!("{}  {}", token.name, may.join(", "))
            };
            let text = all.iter().map(line).collect::<Vec<_>>().join("\n");
            Ok(output.answer(&text, &json!({ "tokens": all }))?)
        }
    }
}
