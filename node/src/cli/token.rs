//! `quorate token`.

use super::terminal::Terminal;
use crate::error::CliError;
use clap::Subcommand;
use quorate_config::api_tokens::{self, TokenEntry};
use quorate_platform::output::Output;
use quorate_procedures::node::add_token;
use quorate_rpc::{Collections, PrivateAccess, PrivateRight};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    /// Create an API token and print its secret once.
    ///
    /// Once a token has --read or --submit, the node rejects clients without a token. A token that has only
    /// --private rights leaves an open API open. Private calls always need a token.
    ///
    /// A running node applies the change within a second. Under a supervisor, also run `quorate supervise
    /// --accept tokens`.
    #[command(visible_aliases = ["create", "new"])]
    Add {
        /// A name for the token, such as the name of the application that uses it.
        name: String,
        /// Allow the token to read from the API.
        #[arg(long)]
        read: bool,
        /// Allow the token to submit transactions.
        #[arg(long)]
        submit: bool,
        /// Give the token these rights to private data: `read` (also search, disclose, export and status), `write`
        /// (also import) and `erase`.
        #[arg(long, value_name = "RIGHT", value_delimiter = ',', requires = "collection")]
        private: Vec<PrivateRight>,
        /// The ids of the collections to which the private rights apply, or `all` for every present and future one.
        #[arg(long, value_name = "ID", value_delimiter = ',', requires = "private")]
        collection: Vec<String>,
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
    /// Revoke an API token.
    ///
    /// A running node applies the change within a second, and closes the token's event streams and WebSocket
    /// connections. Under a supervisor, also run `quorate supervise --accept tokens`.
    #[command(visible_alias = "revoke")]
    Remove {
        /// The name of the token.
        name: String,
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
    /// List the API tokens and their permissions, without their secrets.
    List {
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
}

pub(crate) fn run(command: &TokenCommand, output: Output) -> Result<(), CliError> {
    match command {
        TokenCommand::Add { name, read, submit, private, collection, home } => {
            let collections = (!private.is_empty()).then(|| Collections::try_from(collection.clone()));
            let collections = collections.transpose().map_err(CliError::Usage)?;
            let access =
                collections.map(|collections| PrivateAccess::new(collections, private.iter().copied()));
            let secret = add_token(home, name, *read, *submit, access, &Terminal::new(output))?;
            Ok(output.answer(&secret, &json!({ "name": name, "token": secret }))?)
        }
        TokenCommand::Remove { name, home } => {
            api_tokens::remove(home, name)?;
            if api_tokens::list(home)?.is_empty() && !api_tokens::is_open(home)? {
                output.progress(
                    "that was the last token, so the node now rejects every client. To serve all clients, remove tokens.toml \
                     and restart the node",
                );
            }
            Ok(output.answer("removed", &json!({ "removed": name }))?)
        }
        TokenCommand::List { home } => {
            let all = api_tokens::entries(home)?;
            let line = |TokenEntry { token, private, .. }: &TokenEntry| {
                let may = [(token.read, "read"), (token.submit, "submit")];
                let may = may.into_iter().filter(|(may, _)| *may).map(|(_, what)| what.to_owned());
                let may: Vec<_> = may.chain(private.as_ref().map(ToString::to_string)).collect();
                format!("{}  {}", token.name, may.join(", "))
            };
            let text = all.iter().map(line).collect::<Vec<_>>().join("\n");
            Ok(output.answer(&text, &json!({ "tokens": all }))?)
        }
    }
}
