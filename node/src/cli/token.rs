//! `quorate token`.

use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_config::api_tokens;
use quorate_platform::output::Output;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    /// Make a token and print it: it is shown only once. The node has to be started again, and from then on serves nobody
    /// without a token.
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
    /// Remove a token. The node has to be started again; under a supervisor, after `quorate supervise --accept tokens`.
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
                    "that was the last one: once the node is started again it serves no client. To serve everybody, \
                     remove tokens.toml",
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
