//! `quorate webhook list`, which shows the delivery status that the node saves in its directory. A *target* is a configured
//! receiver of events, and its *cursor* is the chain position up to which they are delivered.

use crate::error::Error;
use quorate_config::{load_genesis, webhooks};
use quorate_governance::Rows;
use quorate_platform::clock::now;
use quorate_types::Height;
use quorate_webhooks::{Progress, SavedProgress, Target};
use serde_json::{Value, json};
use std::path::Path;

/// One webhook target, as `webhooks.toml` and the node's saved status describe it.
pub(super) struct Entry {
    name: String,
    /// The webhook target's settings, or `None` if the target is removed but the node has not applied that.
    target: Option<Target>,
    /// The webhook's delivery progress, or `None` if the node has not applied the target's start position.
    progress: Option<Progress>,
    height: Height,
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
    pub(super) fn rows(&self) -> Rows {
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
    pub(super) fn json(&self) -> Value {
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

/// Lists the webhooks of a node directory, including removed ones that the node still delivers.
pub(super) fn list(home: &Path) -> Result<Vec<Entry>, Error> {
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
