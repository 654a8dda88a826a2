//! The inputs of the explorer that do not change while the node runs.

use quorate_ledger::tools::LastBlock;
use quorate_types::TimestampMs;
use quorate_types::crypto::SecretKey;
use serde_json::{Map, Value};
use std::sync::Arc;
use std::time::Duration;

/// The settings of the explorer. The default is empty and all its time limits are zero, so set every field that applies.
#[derive(Clone, Debug, Default)]
pub struct ExplorerConfig {
    /// The genesis document as JSON, which provides the display names of accounts.
    pub genesis_json: Arc<str>,
    /// The timestamp of the genesis document, shown as the creation time of keys that were never rotated.
    pub genesis_time: Option<TimestampMs>,
    /// The accounts from which visitors may send transfers. An empty list disables the page `/explorer/send`.
    pub demo_accounts: Vec<DemoAccount>,
    /// The chain that this one replaced in a disaster recovery, if any.
    pub previous_chain: Option<PreviousChain>,
    /// The calls that the API reference page lists, in display order.
    pub calls: Vec<CallDescription>,
    /// The named JSON schemas that the answers of the calls refer to.
    pub schemas: Map<String, Value>,
    /// The time for which a demo transfer is retried after nonce conflicts.
    pub commit_timeout: Duration,
    /// The time limit of `Backend::search` for a later page of transactions or for a file's versions, and of
    /// the search box's scan of past validator sets.
    pub search_time: Duration,
    /// The time limit of `Backend::search` for the first page of a transaction list. Lists that come from
    /// `Backend::query` do not use it.
    pub first_page_search_time: Duration,
    /// The maximum number of recent PBFT views that the backend returns.
    pub recent_views: usize,
}

/// An account whose secret key the node holds, so that visitors of a test network can send transfers.
#[derive(Clone, Debug)]
pub struct DemoAccount {
    pub(crate) name: String,
    pub(crate) key: SecretKey,
}

impl DemoAccount {
    /// Creates a demo account from its display name and signing key.
    #[must_use]
    pub const fn new(name: String, key: SecretKey) -> Self {
        Self { name, key }
    }
}

/// The chain that the current one replaced in a disaster recovery.
#[derive(Clone, Debug)]
pub struct PreviousChain {
    pub(crate) name: String,
    pub(crate) last: LastBlock,
    pub(crate) is_complete: bool,
    pub(crate) is_import: bool,
}

impl PreviousChain {
    /// Describes the chain that a disaster recovery replaced, by its name and last block. `is_complete` is
    /// true if enough validators signed a final statement of their last block to prove that no later block
    /// was committed.
    #[must_use]
    pub const fn new(name: String, last: LastBlock, is_complete: bool) -> Self {
        Self { name, last, is_complete, is_import: false }
    }

    /// States whether the previous chain is an Ethereum chain whose state was imported.
    #[must_use]
    pub const fn imported(mut self, is_import: bool) -> Self {
        self.is_import = is_import;
        self
    }
}

/// One call on the API reference page.
#[derive(Clone, Debug)]
pub struct CallDescription {
    pub(crate) method: &'static str,
    pub(crate) path: &'static str,
    pub(crate) posted: bool,
    pub(crate) params: Value,
    pub(crate) answer: Value,
}

impl CallDescription {
    /// Describes the JSON-RPC `method` whose REST resource is `path` below `/v1`. `posted` is true if the resource takes
    /// POST instead of GET. `params` and `answer` are JSON schemas.
    #[must_use]
    pub const fn new(
        method: &'static str,
        path: &'static str,
        posted: bool,
        params: Value,
        answer: Value,
    ) -> Self {
        Self { method, path, posted, params, answer }
    }
}
