//! The `sync` method, which reports a node's stored blocks, state snapshots and sync progress.
//!
//! Type and field names call a state snapshot a *base*. The responses have no proof.

use crate::call::{Call, call};
use crate::node::Trust;
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

call! {
    /// Returns the range of blocks and the state snapshots that the node stores, and its sync progress.
    SyncOf = "sync" -> SyncView {}
}

/// A node's stored blocks, state snapshots and sync progress, as returned by `sync`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SyncView {
    /// The height of the oldest stored block. It is 1 on an archive node.
    pub first_block: Height,
    /// The height of the node's latest committed block.
    pub height: Height,
    /// The highest committed height known to the node, including its peers' heights.
    pub highest: Height,
    /// The number of blocks per second that the node has committed over the last five seconds.
    pub blocks_per_s: u64,
    /// The estimated number of seconds until block sync finishes, or `null` if the node is not catching up or has no
    /// estimate.
    pub seconds_left: Option<u64>,
    /// The stored state snapshots, oldest first.
    pub bases: Vec<BaseView>,
    /// The progress of the state snapshot that is being created, downloaded or verified, or `null` if there is none.
    pub work: Option<WorkView>,
    /// The reason why a state snapshot that is due can be neither created nor downloaded, or `null` if nothing is
    /// blocked.
    pub waits: Option<String>,
    /// A report on the blocks below `first_block` that the node lacks although its retention settings cover them, or
    /// `null` if it lacks none. It gives the progress of fetching them, or the reason why that is impossible.
    pub missing_blocks: Option<String>,
    /// The peers that failed during the last snapshot download since the node started, as a map from network key to
    /// cause.
    pub blamed: BTreeMap<String, String>,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}

/// A state snapshot that the node stores.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BaseView {
    /// The height of the block whose resulting state the snapshot contains.
    pub height: Height,
    /// The total size of the snapshot's entries, in bytes.
    pub bytes: u64,
    /// Whether the snapshot is damaged and awaits repair.
    pub damaged: bool,
}

/// The progress of creating, downloading or verifying a state snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WorkView {
    /// The operation on the snapshot, which is `making` (creating), `fetching` (downloading) or `checking` (verifying).
    pub task: String,
    /// The height of the snapshot.
    pub height: Height,
    /// The number of bytes processed so far.
    pub done_bytes: u64,
    /// The total number of bytes to process.
    pub total_bytes: u64,
    /// The average rate so far, in bytes per second.
    pub bytes_per_s: u64,
    /// The estimated number of seconds left, or `null` until the first bytes have been processed.
    pub seconds_left: Option<u64>,
}

/// A number of bytes that is displayed in KiB or MiB.
struct Size(u64);

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            bytes if bytes < 1 << 20 => write!(f, "{} KiB", bytes.div_ceil(1024)),
            bytes => write!(f, "{:.1} MiB", bytes as f64 / f64::from(1 << 20)),
        }
    }
}

impl SyncView {
    /// Formats the sync status as labelled rows for display.
    #[must_use]
    pub fn rows(&self) -> Vec<(&'static str, String)> {
        let Self { first_block: first, height, highest, blocks_per_s, .. } = self;
        let left = |seconds: Option<u64>| seconds.map(|left| format!(", {left} s left")).unwrap_or_default();
        let progress = match highest > height {
            true => format!("{height} of {highest}, {blocks_per_s} blocks/s{}", left(self.seconds_left)),
            false => format!("{height}, the highest known to this node"),
        };
        let kept =
            if first.0 > 1 { format!("kept from height {first} on") } else { "all are kept".to_owned() };
        let mut rows = vec![("Height", progress), ("Blocks", kept)];
        rows.extend(self.missing_blocks.clone().map(|report| ("Missing", report)));
        for BaseView { height, bytes, damaged } in &self.bases {
            let damage = if *damaged { ", damaged" } else { "" };
            rows.push(("Snapshot", format!("at height {height}, {}{damage}", Size(*bytes))));
        }
        rows.extend(self.bases.is_empty().then(|| ("Snapshot", "none yet".to_owned())));
        if let Some(work) = &self.work {
            let [done, total, rate] = [work.done_bytes, work.total_bytes, work.bytes_per_s].map(Size);
            let WorkView { task, height, .. } = work;
            let left = left(work.seconds_left);
            rows.push((
                "Progress",
                format!("{task} the state snapshot at height {height}: {done} of {total}, {rate}/s{left}"),
            ));
        }
        rows.extend(self.waits.clone().map(|why| ("Blocked", why)));
        rows.extend(self.blamed.iter().map(|(peer, why)| ("Failed peer", format!("{peer}: {why}"))));
        rows
    }
}

/// A wrapper around a search request, whose response also reports whether the node has pruned old blocks.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Search<C>(pub C);

impl<C: Call> Call for Search<C> {
    const METHOD: &'static str = C::METHOD;
    type Answer = Searched<C::Answer>;
}

/// Uses the parameters and the description of the wrapped search request.
#[cfg(feature = "schema")]
impl<C: schemars::JsonSchema> schemars::JsonSchema for Search<C> {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        C::schema_name()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        C::json_schema(generator)
    }
}

/// A page of search results, with the lowest height that the node could search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}"))]
pub struct Searched<T> {
    /// The page of results.
    #[serde(flatten)]
    pub found: T,
    /// The height of the oldest stored block. Older blocks are pruned and were not searched. A node that has all blocks
    /// omits this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_block: Option<Height>,
}
