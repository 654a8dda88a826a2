//! Which blocks a node keeps, its bases, and how far it has caught up. It is the node's word.

use crate::call::{Call, call};
use crate::node::Trust;
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

call! {
    /// Which blocks the node keeps, its bases, and how far it has caught up.
    SyncOf = "sync" -> SyncView {}
}

/// Of `sync`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SyncView {
    /// No block below it is kept; 1 on an archive node.
    pub first_block: Height,
    /// The committed height.
    pub height: Height,
    /// The highest that the node has heard of.
    pub highest: Height,
    /// Blocks that it has committed in a second, lately.
    pub blocks_per_s: u64,
    /// While it catches up by blocks: how long those that it lacks now take at that rate.
    pub seconds_left: Option<u64>,
    /// Copies of the whole state, ascending.
    pub bases: Vec<BaseView>,
    /// What is being done with one.
    pub work: Option<WorkView>,
    /// Why what is due cannot be done.
    pub waits: Option<String>,
    /// Peers that failed the last transfer since the node's start, by network key, and how.
    pub blamed: BTreeMap<String, String>,
    /// Whom to trust for this.
    pub trust: Trust,
}

/// A base.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BaseView {
    /// The block after which it is the state.
    pub height: Height,
    /// Of its entries.
    pub bytes: u64,
    /// Whether it waits to be mended.
    pub damaged: bool,
}

/// Long work on a base.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WorkView {
    /// `making`, `fetching` or `checking`.
    pub task: String,
    /// The base's.
    pub height: Height,
    /// So far.
    pub done_bytes: u64,
    /// In all.
    pub total_bytes: u64,
    /// On average.
    pub bytes_per_s: u64,
    /// At that rate; `null` before the first bytes.
    pub seconds_left: Option<u64>,
}

/// Bytes for people.
struct Size(u64);

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            bytes @ ..0x10_0000 => write!(f, "{} KiB", bytes.div_ceil(1024)),
            bytes => write!(f, "{:.1} MiB", bytes as f64 / f64::from(1 << 20)),
        }
    }
}

impl SyncView {
    /// In words, each row with its name.
    #[must_use]
    pub fn rows(&self) -> Vec<(&'static str, String)> {
        let Self { first_block: first, height, highest, blocks_per_s, .. } = self;
        let left = |seconds: Option<u64>| seconds.map(|left| format!(", {left} s left")).unwrap_or_default();
        let mut rows = vec![
            (
                "Height",
                match highest > height {
                    true => {
                        format!("{height} of {highest}, {blocks_per_s} blocks/s{}", left(self.seconds_left))
                    }
                    false => format!("{height}, the highest that it knows of"),
                },
            ),
            (
                "Blocks",
                if first.0 > 1 { format!("kept from height {first} on") } else { "all are kept".to_owned() },
            ),
        ];
        for BaseView { height, bytes, damaged } in &self.bases {
            rows.push((
                "Base",
                format!("at height {height}, {}{}", Size(*bytes), if *damaged { ", damaged" } else { "" }),
            ));
        }
        rows.extend(self.bases.is_empty().then(|| ("Base", "none yet".to_owned())));
        if let Some(work) = &self.work {
            let [done, total, rate] = [work.done_bytes, work.total_bytes, work.bytes_per_s].map(Size);
            let (task, height, left) = (&work.task, work.height, left(work.seconds_left));
            rows.push((
                "Now",
                format!("{task} the base at height {height}: {done} of {total}, {rate}/s{left}"),
            ));
        }
        rows.extend(self.waits.clone().map(|why| ("Waits", why)));
        rows.extend(self.blamed.iter().map(|(peer, why)| ("Bad source", format!("{peer}: {why}"))));
        rows
    }
}

/// A search whose answer says from which height on the node has looked.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Search<C>(pub C);

impl<C: Call> Call for Search<C> {
    const METHOD: &'static str = C::METHOD;
    type Answer = Searched<C::Answer>;
}

/// The parameters, and what the call is said to do, are those of the search itself.
#[cfg(feature = "schema")]
impl<C: schemars::JsonSchema> schemars::JsonSchema for Search<C> {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        C::schema_name()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        C::json_schema(generator)
    }
}

/// What a search has found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}"))]
pub struct Searched<T> {
    /// The page.
    #[serde(flatten)]
    pub found: T,
    /// The node has pruned the blocks below it, and has not looked there. Left out by a node that has all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_block: Option<Height>,
}
