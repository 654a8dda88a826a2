//! `quorate token`, which edits the API tokens in a node's `tokens.toml`. A node's API is *open* if it serves clients without a
//! token.

use crate::error::{Error, reject};
use clap::{Args, Subcommand};
use quorate_access::{AccountLimit, Collections, PrivateAccess, PrivateRight, Rights};
use quorate_config::api_tokens::{TokenEntry, TokenUses};
use quorate_config::{ConfigFile, Requirement, api_tokens, is_supervised};
use quorate_journal::{Disk, FsDisk};
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use quorate_platform::ownership::OwnerGuard;
use quorate_supervisor::Directory;
use quorate_types::{AccountId, OrganisationId};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

#[derive(Debug, Args)]
pub struct RightsArgs {
    /// Allow the token to read from the API. Without --account and --organisation, this includes the metrics.
    #[arg(long)]
    read: bool,
    /// Allow the token to submit transactions.
    #[arg(long)]
    submit: bool,
    /// Allow the token to read /metrics, as Prometheus does.
    #[arg(long)]
    metrics: bool,
    /// Limit --read and --submit to this account. Repeat the option, or separate up to 256 addresses with commas.
    #[arg(long, value_name = "ADDRESS", value_delimiter = ',', conflicts_with_all = ["metrics", "private"])]
    account: Vec<AccountId>,
    /// Limit --read and --submit to the accounts of the organisation with this id.
    #[arg(long, value_name = "ID", conflicts_with_all = ["account", "metrics", "private"])]
    organisation: Option<OrganisationId>,
    /// Give the token these rights to private data: `read` (also search, disclose, export and status), `write`
    /// (also import) and `erase`.
    #[arg(long, value_name = "RIGHT", value_delimiter = ',', requires = "collection")]
    private: Vec<PrivateRight>,
    /// The ids of the collections to which the private rights apply, or `all` for every present and future one.
    #[arg(long, value_name = "ID", value_delimiter = ',', requires = "private")]
    collection: Vec<String>,
    /// Let the token expire after a duration such as 12h or 90d, at the start of a day such as 2030-01-31, or at a time
    /// such as 2030-01-31T12:00:00Z. Days and times are in UTC.
    #[arg(long, value_name = "WHEN", value_parser = expiry)]
    expires: Option<SystemTime>,
}

impl RightsArgs {
    fn rights(&self) -> Result<Rights, Error> {
        let mut rights = Rights::new(self.read, self.submit);
        rights.metrics = self.metrics;
        rights.expires = self.expires;
        rights.limit = self.organisation.map(AccountLimit::Organisation);
        if !self.account.is_empty() {
            rights.limit = Some(AccountLimit::Accounts(self.account.iter().copied().collect()));
        }
        if !self.private.is_empty() {
            let collections = Collections::try_from(self.collection.clone()).map_err(Error::Usage)?;
            rights.private = Some(PrivateAccess::new(collections, self.private.iter().copied()));
        }
        Ok(rights)
    }
}

fn expiry(text: &str) -> Result<SystemTime, &'static str> {
    let after = quorate_input::duration::parse(text)
        .ok()
        .and_then(|duration| SystemTime::now().checked_add(duration));
    after
        .or_else(|| humantime::parse_rfc3339(text).ok())
        .or_else(|| humantime::parse_rfc3339(&format!("{text}T00:00:00Z")).ok())
        .ok_or("write a duration such as 90d, 6months or 30min, a day such as 2030-01-31, or a time in UTC such as 2030-01-31T12:00:00Z")
}

#[derive(Debug, Subcommand)]
pub enum TokenCommand {
    /// Create an API token and print its secret once.
    ///
    /// Once a token has --read, --submit or --metrics, the node rejects clients without a token. A token that
    /// has only --private rights leaves an open API open. Private calls always need a token.
    ///
    /// A running node applies the change within a second. Under a supervisor, also run `quorate supervise
    /// --accept tokens`.
    #[command(visible_aliases = ["create", "new"])]
    Add {
        /// A name for the token, such as the name of the application that uses it.
        name: String,
        #[command(flatten)]
        rights: RightsArgs,
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
    /// Revoke an API token.
    ///
    /// A running node applies the change within a second, and ends the token's event streams, downloads and
    /// WebSocket connections.
    #[command(visible_alias = "revoke")]
    Remove {
        /// The name of the token.
        name: String,
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
        /// The directory of the node's supervisor, such as HOME.supervisor. A supervised node needs it, because it
        /// obeys only the supervisor's copy of the tokens.
        #[arg(long, value_name = "DIR")]
        supervisor: Option<PathBuf>,
    },
    /// List the API tokens with their rights, expiry and last use.
    ///
    /// While the node runs, the last use can lag by a minute. The secrets are not stored, so they are not shown.
    List {
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
}

pub(crate) fn run(command: &TokenCommand, output: Output) -> Result<(), Error> {
    match command {
        TokenCommand::Add { name, rights, home } => {
            let secret = add_token(home, name, rights.rights()?, output)?;
            Ok(output.answer(&secret, &json!({ "name": name, "token": secret }))?)
        }
        TokenCommand::Remove { name, home, supervisor } => {
            remove(home, supervisor.as_deref(), name)?;
            if api_tokens::entries(home)?.is_empty() && !api_tokens::is_open(home)? {
                output.progress(
                    "that was the last token, so the node now rejects every client without single sign-on. To serve all \
                     clients, see docs/operating/api-access.md#open-a-closed-api",
                );
            }
            Ok(output.answer("removed", &json!({ "removed": name }))?)
        }
        TokenCommand::List { home } => list(home, output),
    }
}

/// Removes a token from the supervisor's copy, if the node has one, and from the node's own file.
fn remove(home: &Path, supervisor: Option<&Path>, name: &str) -> Result<(), Error> {
    let is_revoked = match supervisor {
        Some(directory) => Directory::open(directory)?.revoke_token(home, name)?,
        None if is_supervised(home) => {
            return reject(
                "the token was not revoked, because this node obeys its supervisor's copy of the tokens. Run the \
                 command as the supervisor's user, and pass the supervisor's directory with --supervisor",
            );
        }
        None => false,
    };
    if is_revoked { remove_revoked(home, name) } else { Ok(api_tokens::remove(home, name)?) }
}

/// Removes a token that the supervisor has revoked from the node's own file, if that lists it.
fn remove_revoked(home: &Path, name: &str) -> Result<(), Error> {
    let removed = api_tokens::entries(home).and_then(|entries| {
        let is_listed = entries.iter().any(|entry| entry.token.name == name);
        if is_listed { api_tokens::remove(home, name) } else { Ok(()) }
    });
    removed.or_else(|error| {
        reject(format!(
            "the token is revoked in the supervisor's copy, but could not be removed from the node's own tokens.toml. \
             Correct that file and run this command again, or else `quorate supervise --accept tokens` makes the token \
             valid again. The cause: {error}"
        ))
    })
}

fn list(home: &Path, output: Output) -> Result<(), Error> {
    let uses = TokenUses::load(home);
    let now = SystemTime::now();
    let mut lines = Vec::new();
    let mut objects = Vec::new();
    for entry in api_tokens::entries(home)? {
        let last_use = uses.of(&entry.token);
        lines.push(line(&entry, last_use, now));
        let mut object = json!(entry);
        object["expired"] = json!(entry.rights().is_expired(now));
        object["last_used"] = json!(last_use.map(shown));
        objects.push(object);
    }
    if lines.is_empty() {
        lines.push("There are no tokens, because tokens.toml is missing or lists none.".to_owned());
    }
    Ok(output.answer(&lines.join("\n"), &json!({ "tokens": objects }))?)
}

fn line(entry: &TokenEntry, last_use: Option<SystemTime>, now: SystemTime) -> String {
    let rights = entry.rights();
    let public = [(rights.read, "read"), (rights.submit, "submit"), (rights.metrics, "metrics")];
    let public = public.into_iter().filter(|(may, _)| *may).map(|(_, what)| what.to_owned());
    let may: Vec<_> = public.chain(rights.private.as_ref().map(ToString::to_string)).collect();
    let mut parts = vec![entry.token.name.clone(), may.join(", ")];
    parts.extend(rights.limit.as_ref().map(|limit| format!("only {limit}")));
    let verb = if rights.is_expired(now) { "expired" } else { "expires" };
    parts.extend(rights.expires.map(|end| format!("{verb} {}", shown(end))));
    parts.push(
        last_use.map_or_else(|| "no use recorded".to_owned(), |time| format!("last used {}", shown(time))),
    );
    parts.join("  ")
}

fn shown(time: SystemTime) -> String {
    humantime::format_rfc3339_seconds(time).to_string()
}

/// Creates an API token and returns its secret.
fn add_token(home: &Path, name: &str, rights: Rights, output: Output) -> Result<String, Error> {
    if !rights.read && !rights.submit && !rights.metrics && rights.private.is_none() {
        return reject(
            "the token needs a permission. Pass --read, --submit or --metrics, or --private with --collection",
        );
    }
    let has_sso = ConfigFile::load(home).is_ok_and(|settings| settings.sso.is_some());
    let was_open =
        api_tokens::is_open(home)? && !has_sso && !Requirement::Tokens.is_recorded(&home.join("data"));
    let has_public = rights.has_public();
    // The first token with a public right closes an open API. An operator may not expect that of such a narrow token.
    let is_narrow = rights.metrics || rights.limit.is_some();
    let secret = api_tokens::add(home, name, rights)?;
    // The token exists by now, so a failure must not withhold its secret.
    if let Err(error) = record_token_requirement(home) {
        output.progress(&format!("warning: {error}. Keep tokens.toml until the node has loaded it"));
    }
    if is_narrow || api_tokens::entries(home)?.iter().any(|entry| entry.private.is_some()) {
        public_effect(was_open, has_public).into_iter().for_each(|note| output.progress(note));
    }
    Ok(secret)
}

/// Records that a node requires tokens, if it does, so that losing `tokens.toml` before its next start cannot open the API.
fn record_token_requirement(home: &Path) -> Result<(), Error> {
    if api_tokens::is_open(home)? {
        return Ok(());
    }
    let data = home.join("data");
    let _owner = OwnerGuard::new(data.clone());
    FsDisk.create_dir_all(&data).map_err(Error::file("create", &data))?;
    Ok(Requirement::Tokens.record(&data)?)
}

/// Returns a note on what a new API token means for the calls that involve no private data.
const fn public_effect(was_open: bool, has_public_permission: bool) -> Option<&'static str> {
    match (was_open, has_public_permission) {
        (true, true) => Some(
            "the node now requires a token for all calls, including the explorer and /metrics, because this token has \
             --read, --submit or --metrics. Tokens with only private rights can no longer make public calls",
        ),
        (true, false) => {
            Some("this token does not close the node's public calls. Only private calls need it")
        }
        (false, false) => Some(
            "this token allows only private calls. To also read the chain and commit records with it, create it with \
             --read --submit",
        ),
        (false, true) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_typo_in_the_nodes_own_file_does_not_hide_a_revocation() {
        let home = tempfile::tempdir().unwrap();
        std::fs::write(home.path().join("tokens.toml"), "[[token").unwrap();
        let error = remove_revoked(home.path(), "a").unwrap_err().to_string();
        assert!(error.starts_with("the token is revoked") && error.contains("TOML"), "{error}");
    }

    #[test]
    fn an_expiry_is_a_duration_a_day_or_a_time() {
        let before = SystemTime::now();
        assert!(expiry("90d").unwrap() >= before + Duration::from_secs(90 * 86_400));
        assert_eq!(shown(expiry("2030-01-31").unwrap()), "2030-01-31T00:00:00Z");
        assert_eq!(shown(expiry("2030-01-31T12:00:00Z").unwrap()), "2030-01-31T12:00:00Z");
        for invalid_value in
            ["", "90", "6m", "6M", "soon", "2030-02-30", "2030-01-31T12:00:00+01:00", "500000000000y"]
        {
            assert!(expiry(invalid_value).is_err(), "{invalid_value}");
        }
    }
}
