//! `quorate webhook list`.

use crate::error::CliError;
use quorate_config::webhooks;
use quorate_platform::clock::now;
use quorate_platform::output::{Output, table};
use quorate_types::{ChainId, Height};
use quorate_webhooks::{Progress, SavedProgress, Target};
use serde_json::{Value, json};
use std::path::Path;

/// One webhook target, as `webhooks.toml` and the node's saved status describe it.
struct Entry<'a> {
    name: &'a str,
    /// The webhook target's settings, or `None` if the target is removed but the node has not applied that.
    target: Option<&'a Target>,
    /// The webhook's delivery progress, or `None` if the node has not applied the target's start position.
    progress: Option<&'a Progress>,
    height: Height,
}

pub(super) fn run(home: &Path, chain: ChainId, output: Output) -> Result<(), CliError> {
    let targets = webhooks::load(home)?;
    let saved = SavedProgress::load(home, chain)?;
    let height = saved.as_ref().map_or(Height::ZERO, |saved| saved.height);
    let known = saved.map(|saved| saved.webhooks).unwrap_or_default();
    let configured = targets.iter().map(|target| {
        let progress = known.get(target.name()).filter(|progress| progress.is_of(target));
        Entry { name: target.name(), target: Some(target), progress, height }
    });
    let removed = known.iter().filter(|(name, _)| targets.iter().all(|target| target.name() != *name));
    let removed =
        removed.map(|(name, progress)| Entry { name, target: None, progress: Some(progress), height });
    let entries: Vec<_> = configured.chain(removed).collect();
    let text = if entries.is_empty() {
        "no webhooks. Add one with `quorate webhook add`".to_owned()
    } else {
        entries.iter().map(Entry::text).collect::<Vec<_>>().join("\n")
    };
    Ok(output.answer(&text, &json!({ "webhooks": entries.iter().map(Entry::json).collect::<Vec<_>>() }))?)
}

impl Entry<'_> {
    /// Returns the webhook's delivery status as one word and as a sentence.
    fn status(&self) -> (&'static str, String) {
        let not_applied = "Start the node, or run `quorate supervise --accept webhooks` under a supervisor";
        let Some(progress) = self.progress else {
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

    fn text(&self) -> String {
        let mut rows = vec![("webhook", self.name.to_owned())];
        if let Some(target) = self.target {
            let query = &target.settings().query;
            rows.push(("receiver", target.origin().to_owned()));
            rows.push((
                "query",
                if query.is_empty() { "all transactions".to_owned() } else { query.clone() },
            ));
        }
        rows.push(("status", self.status().1));
        if let Some(progress) = self.progress {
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
        table(&rows)
    }

    fn json(&self) -> Value {
        let progress = self.progress;
        json!({
            "name": self.name,
            "receiver": self.target.map(Target::origin),
            "query": self.target.map(|target| &target.settings().query),
            "secrets": self.target.map(|target| target.settings().secrets.len()),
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
