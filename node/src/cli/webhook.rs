//! `quorate webhook`. The commands edit `webhooks.toml`, and read the status that the node saves in its directory.

mod list;

use super::node_address::NodeAddress;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_config::{load_genesis, webhooks};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::read_as;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::search::Cursor;
use quorate_rpc_client::types::sync::SyncOf;
use quorate_types::{ChainId, Height};
use quorate_webhooks::{Message, SavedProgress, Secret, Sender, Stop, Target, TargetSettings};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::Duration;

const APPLIED: &str = "a running node applies this within a second. Under a supervisor, also run `quorate \
                       supervise --accept webhooks`";
/// A node directory has at least one of these entries beside its genesis document.
const NODE_ENTRIES: [&str; 3] = ["config.toml", "data", "keys"];
/// How long the check of `--since` waits for the node, which may be stopped.
const NODE_WAIT: Duration = Duration::from_secs(2);

#[derive(Debug, Subcommand)]
pub(crate) enum WebhookCommand {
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
    Test(Named),
    /// Restart a stopped or failing target at once, or repeat or skip events.
    ///
    /// The command warns if the cursor is above the height that the node last saved.
    Resume {
        #[command(flatten)]
        target: Named,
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
        target: Named,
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
    Remove(Named),
}

#[derive(Debug, Args)]
pub(crate) struct Named {
    /// The name of the webhook, of up to 32 letters, digits, hyphens and underscores.
    name: String,
    /// The node directory.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    home: PathBuf,
}

#[derive(Debug, Args)]
pub(crate) struct AddArgs {
    #[command(flatten)]
    target: Named,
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
    /// self-signed certificate. Its content is copied into webhooks.toml [default: the public web authorities].
    #[arg(long, value_name = "FILE")]
    receiver_ca: Option<PathBuf>,
    /// Allow an unencrypted http:// URL for a receiver on another host.
    #[arg(long)]
    allow_http: bool,
    #[command(flatten)]
    node: NodeAddress,
}

pub(crate) fn run(command: &WebhookCommand, output: Output) -> Result<(), CliError> {
    check_node_directory(command.home())?;
    match command {
        WebhookCommand::Add(args) => add(args, output),
        WebhookCommand::List { home } => list::run(home, chain_of(home)?, output),
        WebhookCommand::Test(target) => test(target, output),
        WebhookCommand::Resume { target, since } => resume(target, *since, output),
        WebhookCommand::RotateSecret { target, finish: true, .. } => {
            target.edit(|settings| settings.secrets.truncate(1))?;
            let rows = [("secrets", "only the newest is left".to_owned()), ("next", APPLIED.to_owned())];
            Ok(output.answer(&table(&rows), &json!({ "name": target.name, "secrets": 1 }))?)
        }
        WebhookCommand::RotateSecret { target, secret_file, .. } => {
            rotate(target, secret_file.as_deref(), output)
        }
        WebhookCommand::Remove(target) => {
            webhooks::edit(&target.home, |all| {
                let index = all.iter().position(|settings| settings.name == target.name);
                all.remove(index.ok_or_else(|| target.unknown())?);
                Ok::<_, CliError>(())
            })?;
            let rows = [("removed", target.name.clone()), ("next", APPLIED.to_owned())];
            Ok(output.answer(&table(&rows), &json!({ "removed": target.name }))?)
        }
    }
}

impl WebhookCommand {
    fn home(&self) -> &Path {
        match self {
            Self::Add(args) => &args.target.home,
            Self::List { home } => home,
            Self::Test(target)
            | Self::Remove(target)
            | Self::Resume { target, .. }
            | Self::RotateSecret { target, .. } => &target.home,
        }
    }
}

/// Rejects a directory from which no node would read `webhooks.toml`, such as the top directory of a devnet.
fn check_node_directory(home: &Path) -> Result<(), CliError> {
    // An entry that cannot be examined causes a more precise error when it is read.
    let lacks = |name: &str| matches!(home.join(name).try_exists(), Ok(false));
    let cause = if lacks(".") {
        "it does not exist"
    } else if lacks("genesis.json") {
        "it has no genesis.json"
    } else if NODE_ENTRIES.into_iter().all(lacks) {
        "it has no config.toml, data or keys"
    } else {
        return Ok(());
    };
    let devnet_node = home.join("validator-0");
    let example = if devnet_node.is_dir() {
        format!(". The devnet's first node is in {}", devnet_node.display())
    } else {
        String::new()
    };
    Err(CliError::Usage(format!(
        "{} is not a node directory, because {cause}. Check --home{example}",
        home.display()
    )))
}

impl Named {
    fn unknown(&self) -> CliError {
        CliError::Usage(format!(
            "there is no webhook named {:?}. `quorate webhook list` shows the names",
            self.name
        ))
    }

    fn load(&self) -> Result<Target, CliError> {
        let found = webhooks::load(&self.home)?.into_iter().find(|target| target.name() == self.name);
        found.ok_or_else(|| self.unknown())
    }

    fn edit(&self, change: impl FnOnce(&mut TargetSettings)) -> Result<(), CliError> {
        webhooks::edit(&self.home, |all| {
            all.iter_mut()
                .find(|settings| settings.name == self.name)
                .map(change)
                .ok_or_else(|| self.unknown())
        })
    }
}

fn chain_of(home: &Path) -> Result<ChainId, CliError> {
    Ok(load_genesis(home)?.0.chain_id())
}

fn usage(error: impl ToString) -> CliError {
    CliError::Usage(error.to_string())
}

/// Reads the secret in a file, or generates one.
fn new_secret(file: Option<&Path>) -> Result<Secret, CliError> {
    match file {
        Some(path) => {
            read_as(path, FileKind::SECRET)?.trim().parse().map_err(|error| CliError::in_file(path, error))
        }
        None => Secret::generate().map_err(usage),
    }
}

fn add(args: &AddArgs, output: Output) -> Result<(), CliError> {
    let Named { name, home } = &args.target;
    let chain = chain_of(home)?;
    let secret = new_secret(args.secret_file.as_deref())?;
    let start = Cursor { height: Height::ZERO, index: None };
    let mut settings = TargetSettings::new(name, &args.url, start, &secret);
    settings.query = args.query.clone().unwrap_or_default();
    settings.chain_id = Some(chain);
    // A target that is removed and added again must not inherit the old cursor.
    settings.revision = now().0;
    settings.allow_http = args.allow_http;
    settings.ca = args.receiver_ca.as_deref().map(|path| read_as(path, FileKind::PEM)).transpose()?;
    // Invalid arguments are reported before the node is contacted.
    Target::new(settings.clone()).map_err(usage)?;
    let since = args.since.map_or_else(|| latest_block(&args.node, chain), Ok)?;
    settings.since = since;
    webhooks::edit(home, |all| {
        all.push(settings);
        Ok::<_, CliError>(())
    })?;
    let warning = args.since.and_then(|since| start_warning(&args.node, home, chain, since));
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

/// Returns a warning if the chain position `since` is above the node's height.
fn ahead_warning(height: Height, since: Cursor) -> Option<String> {
    (since.height > height).then(|| {
        format!(
            "the node last reported height {height}, so nothing is delivered until it has passed block {}. --since \
             takes a block height, not a date",
            since.height
        )
    })
}

/// Returns a warning if `since` is above the height that the node last saved with its webhook cursors.
fn saved_height_warning(home: &Path, chain: ChainId, since: Cursor) -> Option<String> {
    ahead_warning(SavedProgress::load(home, chain).ok()??.height, since)
}

/// Explains why webhook delivery cannot start at the chain position `since` now, or returns `None` if it can. If
/// no node of the chain responds, only the height that is saved in `home` is checked.
///
/// This is no error, because a restored node can be behind a valid cursor, and `--rpc` can name another node than `--home`.
fn start_warning(node: &NodeAddress, home: &Path, chain: ChainId, since: Cursor) -> Option<String> {
    let ask = || {
        let client = node.client().ok()?.within(NODE_WAIT).ok()?;
        client.status().ok().filter(|status| status.chain_id == chain)?;
        client.ask(&SyncOf {}).ok()
    };
    let Some(sync) = ask() else { return saved_height_warning(home, chain, since) };
    let needed = if since.index.is_some() { since.height.max(Height(1)) } else { since.height.next() };
    if needed < sync.first_block {
        Some(format!(
            "the node has no blocks before {}, so the webhook will stop with the status blocks_lost. The earliest \
             possible --since is {}",
            sync.first_block,
            sync.first_block.previous()
        ))
    } else {
        ahead_warning(sync.height, since)
    }
}

fn latest_block(node: &NodeAddress, chain: ChainId) -> Result<Cursor, CliError> {
    let advice = "Pass your node's address with --rpc, or choose the start with --since";
    let status = node.client()?.status().map_err(|error| {
        CliError::Usage(format!(
            "cannot ask the node for the height at which the webhook starts: {error}. {advice}"
        ))
    })?;
    if status.chain_id != chain {
        return Err(CliError::Usage(format!(
            "the node at --rpc runs another chain than the one in --home. {advice}"
        )));
    }
    Ok(Cursor { height: status.height, index: None })
}

fn test(named: &Named, output: Output) -> Result<(), CliError> {
    let target = named.load()?;
    let message = Message::test(chain_of(&named.home)?, target.name(), now()).map_err(usage)?;
    let status = Sender::new(&target).send(&message).map_err(|failure| {
        CliError::Usage(format!(
            "the test event was not delivered to {}: {failure}. Check the receiver, and the URL, secret and \
             certificate authority in webhooks.toml",
            target.origin()
        ))
    })?;
    let text =
        format!("{} accepted the test event {} with HTTP status {status}", target.origin(), message.id());
    Ok(output.answer(&text, &json!({ "name": named.name, "id": message.id(), "status": status }))?)
}

fn resume(named: &Named, since: Option<Cursor>, output: Output) -> Result<(), CliError> {
    let chain = chain_of(&named.home)?;
    let since = since.map_or_else(|| current_cursor(named, chain), Ok)?;
    named.edit(|settings| {
        settings.since = since;
        settings.chain_id = Some(chain);
        settings.revision = now().0.max(settings.revision.saturating_add(1));
    })?;
    let warning = saved_height_warning(&named.home, chain, since);
    print_start_warning(warning.as_deref(), &named.name, output);
    let rows = [("continues", format!("after cursor {since}")), ("next", APPLIED.to_owned())];
    Ok(output.answer(&table(&rows), &json!({ "name": named.name, "since": since, "warning": warning }))?)
}

/// Returns the chain position (cursor) from which a webhook target can continue without skipping anything.
fn current_cursor(named: &Named, chain: ChainId) -> Result<Cursor, CliError> {
    let target = named.load()?;
    let saved = SavedProgress::load(&named.home, chain)?;
    let progress =
        saved.as_ref().and_then(|saved| saved.webhooks.get(&named.name)).filter(|known| known.is_of(&target));
    let is_of_other_chain = target.settings().chain_id.is_some_and(|id| id != chain);
    let stop =
        if is_of_other_chain { Some(Stop::OtherChain) } else { progress.and_then(|known| known.stopped) };
    match stop {
        None | Some(Stop::Gone) => Ok(progress.map_or(target.settings().since, |known| known.cursor)),
        Some(stop) => {
            Err(CliError::Usage(format!("the webhook cannot continue from its cursor, because {stop}")))
        }
    }
}

fn rotate(named: &Named, file: Option<&Path>, output: Output) -> Result<(), CliError> {
    let secret = new_secret(file)?;
    named.edit(|settings| {
        settings.secrets.retain(|old| old != secret.reveal());
        settings.secrets.insert(0, secret.reveal().to_owned());
    })?;
    let generated = file.is_none().then(|| secret.reveal());
    let mut rows = Vec::from_iter(generated.map(|secret| ("secret", secret.to_owned())));
    rows.push(("next", APPLIED.to_owned()));
    rows.push(("then", "give the receiver the new secret, and run this command with --finish".to_owned()));
    Ok(output.answer(&table(&rows), &json!({ "name": named.name, "secret": generated }))?)
}
