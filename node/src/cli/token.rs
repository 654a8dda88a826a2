//! `quorate token`.

use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_config::api_tokens;
use quorate_platform::output::Output;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    /// Create an API token and print its secret once.
    ///
    /// From then on, the node rejects clients without a token. A running node applies the change within a
    /// second. Under a supervisor, also run `quorate supervise --accept tokens`.
    #[command(visible_alias = "create")]
    Add {
        /// A name for the token, such as the name of the application that uses it.
        name: String,
        /// Allow the token to read from the API.
        #[arg(long)]
        read: bool,
        /// Allow the token to submit transactions.
        #[arg(long)]
        submit: bool,
        #[command(flatten)]
        home: Home,
    },
    /// Revoke an API token.
    ///
    /// A running node applies the change within a second, and closes the token's event streams and WebSocket
    /// connections. Under a supervisor, also run `quorate supervise --accept tokens`.
    #[command(visible_alias = "revoke")]
    Remove {
        /// The name of the token.
        name: String,
        #[command(flatten)]
        home: Home,
    },
    /// List the API tokens and their permissions, without their secrets.
    List {
        #[command(flatten)]
        home: Home,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Home {
    /// The node directory.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    home: PathBuf,
}

pub(crate) fn run(command: &TokenCommand, output: Output) -> Result<(), CliError> {
    match command {
        TokenCommand::Add { name, read, submit, home } => {
            if !read && !submit {
                return Err(CliError::Usage(
                    "the token needs a permission. Pass --read, --submit or both".to_owned(),
                ));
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
