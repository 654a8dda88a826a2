//! Finds and edits one webhook in a node's `webhooks.toml`, and checks the position at which its delivery starts.

use crate::error::{Error, reject};
use clap::Args;
use quorate_config::{load_genesis, webhooks};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::search::Cursor;
use quorate_rpc_client::types::sync::SyncOf;
use quorate_types::{ChainId, Height};
use quorate_webhooks::{SavedProgress, Stop, Target, TargetSettings};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long the check of `--since` waits for the node, which may be stopped.
const NODE_WAIT: Duration = Duration::from_secs(2);

/// A node directory has at least one of these entries beside its genesis document.
const NODE_ENTRIES: [&str; 3] = ["config.toml", "data", "keys"];

#[derive(Debug, Args)]
pub struct WebhookArgs {
    /// The name of the webhook, of up to 32 letters, digits, hyphens and underscores.
    pub(super) name: String,
    /// The node directory.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    pub(super) home: PathBuf,
}

impl WebhookArgs {
    /// Returns the chain position (cursor) from which a webhook target can continue without skipping anything.
    pub(super) fn current_cursor(&self, chain: ChainId) -> Result<Cursor, Error> {
        let target = self.load()?;
        let saved = SavedProgress::load(&self.home, chain)?;
        let progress = saved
            .as_ref()
            .and_then(|saved| saved.webhooks.get(&self.name))
            .filter(|known| known.is_of(&target));
        let is_of_other_chain = target.settings().chain_id.is_some_and(|id| id != chain);
        let stop =
            if is_of_other_chain { Some(Stop::OtherChain) } else { progress.and_then(|known| known.stopped) };
        match stop {
            None | Some(Stop::Gone) => Ok(progress.map_or(target.settings().since, |known| known.cursor)),
            Some(stop) => reject(format!("the webhook cannot continue from its cursor, because {stop}")),
        }
    }

    pub(super) fn chain(&self) -> Result<ChainId, Error> {
        Ok(load_genesis(&self.home)?.0.chain_id())
    }

    pub(super) fn unknown(&self) -> Error {
        Error::Usage(format!(
            "there is no webhook named {:?}. `quorate webhook list` shows the names",
            self.name
        ))
    }

    pub(super) fn load(&self) -> Result<Target, Error> {
        let found = webhooks::load(&self.home)?.into_iter().find(|target| target.name() == self.name);
        found.ok_or_else(|| self.unknown())
    }

    pub(super) fn edit(&self, change: impl FnOnce(&mut TargetSettings)) -> Result<(), Error> {
        webhooks::edit(&self.home, |all| {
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
pub(super) fn saved_height_warning(home: &Path, chain: ChainId, since: Cursor) -> Option<String> {
    ahead_warning(SavedProgress::load(home, chain).ok()??.height, since)
}

/// Explains why webhook delivery cannot start at the chain position `since` now, or returns `None` if it can. If
/// no node of the chain responds, only the height that is saved in `home` is checked.
///
/// This is no error, because a restored node can be behind a valid cursor, and `--rpc` can name another node than `--home`.
pub(super) fn start_warning(
    node: Option<Client>,
    home: &Path,
    chain: ChainId,
    since: Cursor,
) -> Option<String> {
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

pub(super) fn latest_block(node: &Client, chain: ChainId) -> Result<Cursor, Error> {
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

/// Rejects a directory from which no node would read `webhooks.toml`, such as the top directory of a devnet.
pub(super) fn check_node_directory(home: &Path) -> Result<(), Error> {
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
