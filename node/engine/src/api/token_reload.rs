//! Applies changes of `tokens.toml` to the running API server, records the use of the tokens and the credentials that
//! the node requires, and reports changes of the private data settings (`[vault]`), which need a restart.

use quorate_access::LiveTokens;
use quorate_access::audit::Event;
use quorate_config::api_tokens::{TokenEntry, TokenUses};
use quorate_config::{NodeConfig, Requirement, record_supervision};
use std::path::PathBuf;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// The interval at which `tokens.toml` is polled. A change takes effect at the second poll that sees it.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The interval at which the node checks whether a use of a token is worth a write.
const RECORD_EVERY: Duration = Duration::from_secs(1);

/// Applies the changes that were made while the ledger was being opened. Returns the task that applies later changes until
/// the sender of `stopped` is dropped.
pub(super) fn start(
    config: &NodeConfig,
    tokens: LiveTokens,
    mut stopped: watch::Receiver<()>,
) -> impl Future<Output = ()> + use<> {
    if let Err(error) = record_supervision(&config.home, config.clean.is_some()) {
        tracing::warn!(%error, "cannot record whether the node has a supervisor, which `quorate token remove` needs to know");
    }
    let mut watcher = config.token_watcher.clone();
    let mut vault = config.vault_watcher.clone();
    let audit = config.audit.clone();
    let mut before = watcher.entries().to_vec();
    let mut records = RequirementRecords::new(config);
    let mut reload = move || {
        vault.poll();
        if let Some(new) = watcher.poll() {
            tokens.replace(new);
            audit.note(reloaded(&before, watcher.entries()));
            before = watcher.entries().to_vec();
        }
        records.write(tokens.are_required());
    };
    // A change takes effect at the second poll.
    reload();
    reload();
    async move {
        while timeout(POLL_INTERVAL, stopped.changed()).await.is_err() {
            reload();
        }
    }
}

/// Writes a marker file for each kind of credential as soon as the node requires it, and again after the loss of the
/// data directory. With the marker, a lost setting closes the API instead of opening it.
struct RequirementRecords {
    data: PathBuf,
    /// The requirements that the node has enforced since its start.
    enforced: Vec<Requirement>,
    unwritten: Vec<Requirement>,
    has_failed: bool,
}

impl RequirementRecords {
    fn new(config: &NodeConfig) -> Self {
        Self {
            data: config.home.join("data"),
            enforced: Requirement::ALL.into_iter().filter(|one| one.is_enforced_by(&config.rpc)).collect(),
            unwritten: Requirement::ALL.into(),
            has_failed: false,
        }
    }

    /// Writes the records that are due. One that fails, as on a full disk, stays due for the next call.
    fn write(&mut self, has_tokens: bool) {
        // A deleted record is not written again, because that is how an operator opens the API. But if `data/chain` is
        // missing too, the whole directory was lost.
        if !self.data.join("chain").exists() {
            self.unwritten = Requirement::ALL.into();
        }
        self.unwritten.retain(|requirement| {
            let is_due = self.enforced.contains(requirement) || (*requirement == Requirement::Tokens && has_tokens);
            if !is_due {
                return true;
            }
            let Err(error) = requirement.record(&self.data) else { return false };
            if !std::mem::replace(&mut self.has_failed, true) {
                tracing::warn!(%error, "cannot record that the API requires credentials. The node keeps trying");
            }
            true
        });
    }
}

/// Returns the audit log's entry for a reload, with the names of the tokens that it concerns.
fn reloaded(before: &[TokenEntry], after: &[TokenEntry]) -> Event {
    let differing = |all: &[TokenEntry], others: &[TokenEntry]| -> Vec<String> {
        all.iter().filter(|entry| !others.contains(entry)).map(|entry| entry.token.name.clone()).collect()
    };
    let new = differing(after, before);
    let mut removed = differing(before, after);
    let (changed, added): (Vec<String>, Vec<String>) =
        new.into_iter().partition(|name| removed.contains(name));
    removed.retain(|name| !changed.contains(name));
    Event::new("tokens_reloaded").with("added", added).with("removed", removed).with("changed", changed)
}

/// Saves the times at which the tokens were last used, until the sender of `stopped` is dropped, and once more then.
pub(super) async fn record_uses(home: PathBuf, tokens: LiveTokens, mut stopped: watch::Receiver<()>) {
    let mut uses = TokenUses::load(&home);
    let mut is_stopping = false;
    let mut has_failed = false;
    while !is_stopping {
        is_stopping = timeout(RECORD_EVERY, stopped.changed()).await.is_ok();
        if !uses.update(&tokens.last_uses(), is_stopping) {
            continue;
        }
        let copy = uses.clone();
        let Ok(saved) = tokio::task::spawn_blocking(move || copy.save()).await else { return };
        if let (Err(error), false) = (&saved, has_failed) {
            tracing::warn!(%error, "cannot save when the API tokens were last used, so `quorate token list` shows older times");
        }
        has_failed = saved.is_err();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    #[test]
    fn a_record_returns_after_the_loss_of_the_directory_but_not_after_its_own_deletion() {
        let data = tempfile::tempdir().unwrap();
        let mut records = RequirementRecords {
            data: data.path().to_owned(),
            enforced: Vec::new(),
            unwritten: Requirement::ALL.into(),
            has_failed: false,
        };
        fs::write(data.path().join("chain"), "").unwrap();
        records.write(true);
        fs::remove_file(data.path().join(Requirement::Tokens.file_name())).unwrap();
        records.write(true);
        assert!(!Requirement::Tokens.is_recorded(data.path()));

        fs::remove_file(data.path().join("chain")).unwrap();
        records.write(true);
        assert!(Requirement::Tokens.is_recorded(data.path()));
    }
}
