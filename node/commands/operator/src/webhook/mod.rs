//! `quorate webhook`, which edits a node's `webhooks.toml`. A *target* is a configured receiver of events, and its *cursor* is the
//! chain position up to which they are delivered.

mod list;
mod target;

use crate::error::Error;
use clap::{Args, Subcommand};
use list::{Entry, list};
use quorate_client_commands::NodeAddress;
use quorate_config::webhooks;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::read_as;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::search::Cursor;
use quorate_types::Height;
use quorate_webhooks::{Message, Secret, Sender, Target, TargetSettings};
use serde_json::json;
use std::path::{Path, PathBuf};
use target::{WebhookArgs, check_node_directory, latest_block, saved_height_warning, start_warning};

const APPLIED: &str = "a running node applies this within a second. Under a supervisor, also run `quorate \
                       supervise --accept webhooks`";

#[derive(Debug, Subcommand)]
pub enum WebhookCommand {
    /// Add a webhook target and print its signing secret.
    ///
    /// The node posts every matching event to the URL, in order and at least once, signed as the Standard
    /// Webhooks specification describes. Without --since, the command asks the node at --rpc for its height,
    /// and delivery starts with the next block. With --since, it warns if that node has not reached the cursor or
    /// has pruned the blocks after it.
    #[command(visible_alias = "create")]
    Add(Box<AddArgs>),
    /// List the webhook targets with their status and lag, without secrets.
    ///
    /// The status is the one that the node last saved, so the command also works while the node is stopped.
    #[command(visible_alias = "status")]
    List {
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
    /// Send a signed webhook.test event to a target, and report the response.
    ///
    /// The command sends the request itself, so the node need not run and the target's cursor does not move.
    Test(WebhookArgs),
    /// Restart a stopped or failing target at once, or repeat or skip events.
    ///
    /// The command warns if the cursor is above the height that the node last saved.
    Resume {
        #[command(flatten)]
        target: WebhookArgs,
        /// Continue after this cursor, which is HEIGHT or HEIGHT.INDEX. Undelivered events up to it are
        /// skipped [default: the target's current cursor].
        #[arg(long, value_name = "CURSOR")]
        since: Option<Cursor>,
    },
    /// Give a target a new signing secret and print it.
    ///
    /// Requests carry a signature for the new secret and for the old one, so the receiver can switch at any
    /// time. When it has switched, run the command again with --finish.
    RotateSecret {
        #[command(flatten)]
        target: WebhookArgs,
        /// Remove all secrets except the newest, instead of adding one.
        #[arg(long, conflicts_with = "secret_file")]
        finish: bool,
        /// A file with the new secret (whsec_…) [default: a random secret].
        #[arg(long, value_name = "FILE")]
        secret_file: Option<PathBuf>,
    },
    /// Remove a webhook target.
    ///
    /// Its undelivered events are dropped, and pruning no longer waits for it.
    Remove(WebhookArgs),
}

#[derive(Debug, Args)]
pub struct AddArgs {
    #[command(flatten)]
    target: WebhookArgs,
    /// The address to which events are posted.
    #[arg(long, value_name = "URL")]
    url: String,
    /// The events to deliver, such as "type = transferred" or "type = block" [default: all transactions].
    #[arg(long, value_name = "QUERY")]
    query: Option<String>,
    /// Start after this cursor, which is HEIGHT or HEIGHT.INDEX. Use 0 for the whole chain [default: the
    /// node's latest block].
    #[arg(long, value_name = "CURSOR")]
    since: Option<Cursor>,
    /// A file with the secret (whsec_…), if the receiver already has one [default: a random secret].
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// A PEM file with the certificate authority that signed the receiver's certificate, or with the receiver's
    /// own certificate. Its content is copied into webhooks.toml [default: the public web authorities].
    #[arg(long, value_name = "FILE")]
    receiver_ca: Option<PathBuf>,
    /// Allow an unencrypted http:// URL for a receiver on another host.
    #[arg(long)]
    allow_http: bool,
    #[command(flatten)]
    node: NodeAddress,
}

pub(crate) fn run(command: &WebhookCommand, output: Output) -> Result<(), Error> {
    check_node_directory(match command {
        WebhookCommand::Add(args) => &args.target.home,
        WebhookCommand::List { home } => home,
        WebhookCommand::Test(target)
        | WebhookCommand::Remove(target)
        | WebhookCommand::Resume { target, .. }
        | WebhookCommand::RotateSecret { target, .. } => &target.home,
    })?;
    let applied = |row| table(&[row, ("next", APPLIED.to_owned())]);
    let (text, json) = match command {
        WebhookCommand::Add(args) => return add(args, output),
        WebhookCommand::List { home } => {
            let entries = list(home)?;
            let tables: Vec<_> = entries.iter().map(|entry| table(&entry.rows())).collect();
            let none = "no webhooks. Add one with `quorate webhook add`";
            let text = if entries.is_empty() { none.to_owned() } else { tables.join("\n") };
            (text, json!({ "webhooks": entries.iter().map(Entry::json).collect::<Vec<_>>() }))
        }
        WebhookCommand::Test(target) => return test(target, output),
        WebhookCommand::Resume { target, since } => {
            let chain = target.chain()?;
            let since = since.map_or_else(|| target.current_cursor(chain), Ok)?;
            target.edit(|settings| {
                settings.since = since;
                settings.chain_id = Some(chain);
                // A new revision makes the node discard its saved progress, and continue from `since`.
                settings.revision = now().0.max(settings.revision.saturating_add(1));
            })?;
            let warning = saved_height_warning(&target.home, chain, since);
            print_start_warning(warning.as_deref(), &target.name, output);
            let text = applied(("continues", format!("after cursor {since}")));
            (text, json!({ "name": target.name, "since": since, "warning": warning }))
        }
        WebhookCommand::RotateSecret { target, finish: true, .. } => {
            target.edit(|settings| settings.secrets.truncate(1))?;
            (
                applied(("secrets", "only the newest is left".to_owned())),
                json!({ "name": target.name, "secrets": 1 }),
            )
        }
        WebhookCommand::RotateSecret { target, secret_file, .. } => {
            let secret = new_secret(secret_file.as_deref())?;
            target.edit(|settings| {
                settings.secrets.retain(|old| old != secret.reveal());
                settings.secrets.insert(0, secret.reveal().to_owned());
            })?;
            let generated = secret_file.is_none().then(|| secret.reveal());
            let mut rows = Vec::from_iter(generated.map(|secret| ("secret", secret.to_owned())));
            rows.push(("next", APPLIED.to_owned()));
            rows.push((
                "then",
                "give the receiver the new secret, and run this command with --finish".to_owned(),
            ));
            (table(&rows), json!({ "name": target.name, "secret": generated }))
        }
        WebhookCommand::Remove(target) => {
            webhooks::edit(&target.home, |all| {
                let index = all.iter().position(|settings| settings.name == target.name);
                all.remove(index.ok_or_else(|| target.unknown())?);
                Ok::<_, Error>(())
            })?;
            (applied(("removed", target.name.clone())), json!({ "removed": target.name }))
        }
    };
    Ok(output.answer(&text, &json)?)
}

fn test(named: &WebhookArgs, output: Output) -> Result<(), Error> {
    let target = named.load()?;
    let message = Message::test(named.chain()?, target.name(), now()).map_err(Error::other)?;
    let origin = target.origin();
    let status = Sender::new(&target).send(&message).map_err(|failure| {
        Error::Usage(format!(
            "the test event was not delivered to {origin}: {failure}. Check the receiver, and the URL, \
             secret and certificate authority in webhooks.toml"
        ))
    })?;
    let id = message.id();
    let text = format!("{origin} accepted the test event {id} with HTTP status {status}");
    Ok(output.answer(&text, &json!({ "name": named.name, "id": id, "status": status }))?)
}

/// Reads the secret in a file, or generates one.
fn new_secret(file: Option<&Path>) -> Result<Secret, Error> {
    match file {
        Some(path) => {
            read_as(path, FileKind::SECRET)?.trim().parse().map_err(|error| Error::in_file(path, error))
        }
        None => Secret::generate().map_err(Error::other),
    }
}

fn add(args: &AddArgs, output: Output) -> Result<(), Error> {
    let WebhookArgs { name, home } = &args.target;
    let secret = new_secret(args.secret_file.as_deref())?;
    let start = Cursor { height: Height::ZERO, index: None };
    let mut settings = TargetSettings::new(name, &args.url, start, &secret);
    settings.query = args.query.clone().unwrap_or_default();
    settings.allow_http = args.allow_http;
    settings.ca = args.receiver_ca.as_deref().map(|path| read_as(path, FileKind::PEM)).transpose()?;
    let chain = args.target.chain()?;
    settings.chain_id = Some(chain);
    // A target that is removed and added again must not inherit the old cursor.
    settings.revision = now().0;
    // Invalid arguments are reported before the node is contacted.
    Target::new(settings.clone()).map_err(Error::other)?;
    let (since, warning) = match args.since {
        Some(since) => (since, start_warning(args.node.client().ok(), home, chain, since)),
        None => (latest_block(&args.node.client()?, chain)?, None),
    };
    settings.since = since;
    webhooks::edit(home, |all| {
        all.push(settings);
        Ok::<_, Error>(())
    })?;
    print_start_warning(warning.as_deref(), name, output);
    let generated = args.secret_file.is_none().then(|| secret.reveal());
    let mut rows = vec![("webhook", name.clone())];
    rows.extend(generated.map(|secret| ("secret", secret.to_owned())));
    rows.extend([("starts", format!("after cursor {since}")), ("next", APPLIED.to_owned())]);
    let json = json!({ "name": name, "secret": generated, "since": since, "warning": warning });
    Ok(output.answer(&table(&rows), &json)?)
}

fn print_start_warning(warning: Option<&str>, name: &str, output: Output) {
    if let Some(warning) = warning {
        output.progress(&format!(
            "warning: {warning}. To move the start, run `quorate webhook resume {name} --since CURSOR`"
        ));
    }
}
