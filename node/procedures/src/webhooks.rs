//! Edits a node's `webhooks.toml`, and reads the delivery status that the node saves in its directory.

use crate::error::{Error, reject};
use quorate_config::{load_genesis, webhooks};
use quorate_governance::Rows;
use quorate_platform::clock::now;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::search::Cursor;
use quorate_rpc_client::types::sync::SyncOf;
use quorate_types::{ChainId, Height};
use quorate_webhooks::{Message, Progress, SavedProgress, Secret, Sender, Stop, Target, TargetSettings};
use serde_json::{Value, json};
use std::path::Path;
use std::time::Duration;

/// How long the check of `--since` waits for the node, which may be stopped.
const NODE_WAIT: Duration = Duration::from_secs(2);

/// The webhook with a given name in a node directory. It need not exist yet.
pub struct Webhook<'a> {
    home: &'a Path,
    name: &'a str,
}

impl<'a> Webhook<'a> {
    /// Names a webhook, and fails unless `home` is a node directory.
    pub fn new(home: &'a Path, name: &'a str) -> Result<Self, Error> {
        check_node_directory(home).map(|()| Self { home, name })
    }

    /// Adds the webhook, starting after `since` or else after the latest block of `node`. Returns that start, and a warning if
    /// delivery cannot begin there now.
    pub fn add(
        &self,
        mut settings: TargetSettings,
        since: Option<Cursor>,
        node: Result<Client, Error>,
    ) -> Result<(Cursor, Option<String>), Error> {
        let chain = self.chain()?;
        settings.name = self.name.to_owned();
        settings.chain_id = Some(chain);
        // A target that is removed and added again must not inherit the old cursor.
        settings.revision = now().0;
        // Invalid arguments are reported before the node is contacted.
        Target::new(settings.clone()).map_err(Error::other)?;
        let (since, warning) = match since {
            Some(since) => (since, start_warning(node.ok(), self.home, chain, since)),
            None => (latest_block(&node?, chain)?, None),
        };
        settings.since = since;
        webhooks::edit(self.home, |all| {
            all.push(settings);
            Ok::<_, Error>(())
        })?;
        Ok((since, warning))
    }

    /// Removes the webhook.
    pub fn remove(&self) -> Result<(), Error> {
        webhooks::edit(self.home, |all| {
            let index = all.iter().position(|settings| settings.name == self.name);
            all.remove(index.ok_or_else(|| self.unknown())?);
            Ok(())
        })
    }

    /// Sends a test event. Returns the target, the event and the receiver's HTTP status.
    pub fn test(&self) -> Result<(Target, Message, u16), Error> {
        let target = self.load()?;
        let message = Message::test(self.chain()?, target.name(), now()).map_err(Error::other)?;
        let origin = target.origin();
        let status = Sender::new(&target).send(&message).map_err(|failure| {
            Error::Usage(format!(
                "the test event was not delivered to {origin}: {failure}. Check the receiver, and the URL, \
                 secret and certificate authority in webhooks.toml"
            ))
        })?;
        Ok((target, message, status))
    }

    /// Restarts delivery after `since`, or else at the current cursor. Returns that start, and a warning if the node has not
    /// reached it.
    pub fn resume(&self, since: Option<Cursor>) -> Result<(Cursor, Option<String>), Error> {
        let chain = self.chain()?;
        let since = since.map_or_else(|| self.current_cursor(chain), Ok)?;
        self.edit(|settings| {
            settings.since = since;
            settings.chain_id = Some(chain);
            settings.revision = now().0.max(settings.revision.saturating_add(1));
        })?;
        Ok((since, saved_height_warning(self.home, chain, since)))
    }

    /// Adds a signing secret as the newest one.
    pub fn add_secret(&self, secret: &Secret) -> Result<(), Error> {
        self.edit(|settings| {
            settings.secrets.retain(|old| old != secret.reveal());
            settings.secrets.insert(0, secret.reveal().to_owned());
        })
    }

    /// Removes all signing secrets except the newest.
    pub fn drop_old_secrets(&self) -> Result<(), Error> {
        self.edit(|settings| settings.secrets.truncate(1))
    }

    /// Returns the chain position (cursor) from which a webhook target can continue without skipping anything.
    fn current_cursor(&self, chain: ChainId) -> Result<Cursor, Error> {
        let target = self.load()?;
        let saved = SavedProgress::load(self.home, chain)?;
        let progress = saved
            .as_ref()
            .and_then(|saved| saved.webhooks.get(self.name))
            .filter(|known| known.is_of(&target));
        let is_of_other_chain = target.settings().chain_id.is_some_and(|id| id != chain);
        let stop =
            if is_of_other_chain { Some(Stop::OtherChain) } else { progress.and_then(|known| known.stopped) };
        match stop {
            None | Some(Stop::Gone) => Ok(progress.map_or(target.settings().since, |known| known.cursor)),
            Some(stop) => reject(format!("the webhook cannot continue from its cursor, because {stop}")),
        }
    }

    fn chain(&self) -> Result<ChainId, Error> {
        Ok(load_genesis(self.home)?.0.chain_id())
    }

    fn unknown(&self) -> Error {
        Error::Usage(format!(
            "there is no webhook named {:?}. `quorate webhook list` shows the names",
            self.name
        ))
    }

    fn load(&self) -> Result<Target, Error> {
        let found = webhooks::load(self.home)?.into_iter().find(|target| target.name() == self.name);
        found.ok_or_else(|| self.unknown())
    }

    fn edit(&self, change: impl FnOnce(&mut TargetSettings)) -> Result<(), Error> {
        webhooks::edit(self.home, |all| {
            all.iter_mut()
                .find(|settings| settings.name == self.name)
                .map(change)
                .ok_or_else(|| self.unknown())
        })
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
fn start_warning(node: Option<Client>, home: &Path, chain: ChainId, since: Cursor) -> Option<String> {
    let ask = || {
        let client = node?.within(NODE_WAIT).ok()?;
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

fn latest_block(node: &Client, chain: ChainId) -> Result<Cursor, Error> {
    let advice = "Pass your node's address with --rpc, or choose the start with --since";
    let status = node.status().map_err(|error| {
        Error::Usage(format!(
            "cannot ask the node for the height at which the webhook starts: {error}. {advice}"
        ))
    })?;
    if status.chain_id != chain {
        return reject(format!("the node at --rpc runs another chain than the one in --home. {advice}"));
    }
    Ok(Cursor { height: status.height, index: None })
}

/// A node directory has at least one of these entries beside its genesis document.
const NODE_ENTRIES: [&str; 3] = ["config.toml", "data", "keys"];

/// Rejects a directory from which no node would read `webhooks.toml`, such as the top directory of a devnet.
fn check_node_directory(home: &Path) -> Result<(), Error> {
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
    reject(format!("{} is not a node directory, because {cause}. Check --home{example}", home.display()))
}

/// One webhook target, as `webhooks.toml` and the node's saved status describe it.
pub struct Entry {
    name: String,
    /// The webhook target's settings, or `None` if the target is removed but the node has not applied that.
    target: Option<Target>,
    /// The webhook's delivery progress, or `None` if the node has not applied the target's start position.
    progress: Option<Progress>,
    height: Height,
}

/// Lists the webhooks of a node directory, including removed ones that the node still delivers.
pub fn list(home: &Path) -> Result<Vec<Entry>, Error> {
    check_node_directory(home)?;
    let chain = load_genesis(home)?.0.chain_id();
    let targets = webhooks::load(home)?;
    let saved = SavedProgress::load(home, chain)?;
    let height = saved.as_ref().map_or(Height::ZERO, |saved| saved.height);
    let mut known = saved.map(|saved| saved.webhooks).unwrap_or_default();
    let mut entries = Vec::new();
    for target in targets {
        let progress = known.remove(target.name()).filter(|progress| progress.is_of(&target));
        entries.push(Entry { name: target.name().to_owned(), target: Some(target), progress, height });
    }
    let removed = |(name, progress)| Entry { name, target: None, progress: Some(progress), height };
    entries.extend(known.into_iter().map(removed));
    Ok(entries)
}

impl Entry {
    /// Returns the webhook's delivery status as one word and as a sentence.
    fn status(&self) -> (&'static str, String) {
        let not_applied = "Start the node, or run `quorate supervise --accept webhooks` under a supervisor";
        let Some(progress) = &self.progress else {
            return ("not_applied", format!("not applied by the node yet. {not_applied}"));
        };
        match progress.stopped {
            _ if self.target.is_none() => {
                ("removing", format!("removed, but not applied by the node yet. {not_applied}"))
            }
            Some(stop) => (stop.label(), format!("stopped, because {stop}")),
            None if progress.failures > 0 => {
                ("retrying", format!("retrying (failed attempts: {})", progress.failures))
            }
            None if progress.cursor.height > self.height => (
                "ahead",
                format!("waiting, because the cursor is ahead of the node's height {}", self.height),
            ),
            None if progress.lag_blocks(self.height) > 0 => ("delivering", "delivering".to_owned()),
            None => ("up_to_date", "up to date".to_owned()),
        }
    }

    /// Returns the table rows that describe the webhook, without secrets.
    pub fn rows(&self) -> Rows {
        let mut rows = vec![("webhook", self.name.clone())];
        if let Some(target) = &self.target {
            let query = &target.settings().query;
            rows.push(("receiver", target.origin().to_owned()));
            rows.push((
                "query",
                if query.is_empty() { "all transactions".to_owned() } else { query.clone() },
            ));
        }
        rows.push(("status", self.status().1));
        if let Some(progress) = &self.progress {
            let blocks = progress.lag_blocks(self.height);
            let unit = if blocks == 1 { "block" } else { "blocks" };
            rows.push(("cursor", progress.cursor.to_string()));
            rows.push(("lag", format!("{blocks} {unit}, {} s", progress.lag_seconds(now()))));
            rows.extend(progress.pending.map(|pending| ("next event", pending.cursor.to_string())));
            rows.extend(progress.last_error.clone().map(|error| ("last error", error)));
        }
        // The node writes the status file, and a compromised node must not send escape sequences to the terminal.
        for (_, value) in &mut rows {
            *value = value.replace(char::is_control, " ");
        }
        rows
    }

    /// Describes the webhook as JSON, without secrets.
    pub fn json(&self) -> Value {
        let target = self.target.as_ref();
        let progress = self.progress.as_ref();
        json!({
            "name": self.name,
            "receiver": target.map(Target::origin),
            "query": target.map(|target| &target.settings().query),
            "secrets": target.map(|target| target.settings().secrets.len()),
            "status": self.status().0,
            "cursor": progress.map(|progress| progress.cursor),
            "lag_blocks": progress.map(|progress| progress.lag_blocks(self.height)),
            "lag_seconds": progress.map(|progress| progress.lag_seconds(now())),
            "next_event": progress.and_then(|progress| progress.pending).map(|pending| pending.cursor),
            "failures": progress.map(|progress| progress.failures),
            "last_error": progress.and_then(|progress| progress.last_error.as_ref()),
            "stopped": progress.and_then(|progress| progress.stopped),
        })
    }
}
