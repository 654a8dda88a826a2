//! The optional parts of a node, which the node gives to the API server.

use crate::diagnosis::Diagnosis;
use crate::mempool_access::MempoolAccess;
use crate::trace_source::TraceSource;
use crate::vault_access::VaultAccess;
use crate::view::Recoveries;
use quorate_history::History;
use tokio::sync::watch;

/// The optional parts of a node from which the public API reads.
#[derive(Debug, Default)]
pub struct Sources {
    /// The validators' reports on their proactive recoveries (scheduled clean restarts).
    pub recoveries: Option<watch::Receiver<Recoveries>>,
    /// The node's diagnosis of validator and configuration faults, for health reports and metrics.
    pub diagnosis: Option<watch::Receiver<Diagnosis>>,
    /// The mempool. Without it, `tx_status`, `pending_nonce` and `check_tx` see no pending transaction.
    pub mempool: Option<Box<dyn MempoolAccess>>,
    /// The index. Without it, lists, statements and historical state fail with `not_indexed`.
    pub history: Option<History>,
    /// The tracing service. Without it, `trace_tx` and `contract_read` fail with `not_indexed`.
    pub traces: Option<Box<dyn TraceSource>>,
    /// The node's vault (its store of private records). Without it, calls for private data fail with `no_vault`.
    pub vault: Option<Box<dyn VaultAccess>>,
}
