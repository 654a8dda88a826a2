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
    /// The time limit of `Backend::search` for a later page of transactions or for a file's versions, and of
    /// the pages' own searches, such as those for past validator sets, the latest transactions and ABIs.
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
    /// The display name.
    pub name: String,
    /// The signing key.
    pub key: SecretKey,
}

/// The chain that the current one replaced in a disaster recovery.
#[derive(Clone, Debug)]
pub struct PreviousChain {
    /// The chain's name.
    pub name: String,
    /// The chain's last block.
    pub last: LastBlock,
    /// Whether enough validators signed a final statement to prove that no later block was committed.
    pub is_complete: bool,
    /// Whether it is an Ethereum chain whose state was imported.
    pub is_import: bool,
}

/// One call on the API reference page.
#[derive(Clone, Debug)]
pub struct CallDescription {
    /// The JSON-RPC method.
    pub method: &'static str,
    /// The REST resource, below `/v1`.
    pub path: &'static str,
    /// Whether the resource takes POST instead of GET.
    pub posted: bool,
    /// The JSON schema of the parameters.
    pub params: Value,
    /// The JSON schema of the result.
    pub answer: Value,
}
