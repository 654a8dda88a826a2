//! `quorate token`.

use crate::error::NodeError;
use crate::output::Output;
use crate::tokens;
use clap::{Args, Subcommand};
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

pub(crate) fn run(command: &TokenCommand, output: Output) -> Result<(), NodeError> {
    match command {
        TokenCommand::Add { name, read, submit, home } => {
            if !read && !submit {
                return Err(NodeError::Usage("say what it may: --read, --submit, or both".to_owned()));
            }
            let secret = tokens::add(&home.home, name, *read, *submit)?;
            output.answer(&secret, &json!({ "name": name, "token": secret }))
        }
        TokenCommand::Remove { name, home } => {
            tokens::remove(&home.home, name)?;
            if tokens::list(&home.home)?.is_empty() {
                output.progress(
                    "that was the last one: once the node is started again it serves no client. To serve everybody, \
                     remove tokens.toml",
                );
            }
            output.answer("removed", &json!({ "removed": name }))
        }
        TokenCommand::List { home } => {
            let all = tokens::list(&home.home)?;
            let line = |token: &quorate_rpc::Token| {
                let may = [(token.read, "read"), (token.submit, "submit")];
                let may: Vec<_> = may.into_iter().filter(|(may, _)| *may).map(|(_, what)| what).collect();
                format!("{}  {}", token.name, may.join(", "))
            };
            let text = all.iter().map(line).collect::<Vec<_>>().join("\n");
            output.answer(&text, &json!({ "tokens": all }))
        }
    }
}
