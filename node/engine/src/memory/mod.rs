//! Keeps the node within its memory budget (record 39 in `docs/adr/`).
//!
//! Most parts have a fixed limit that [`MemoryBudget`](quorate_config::MemoryBudget) derives from the budget. Four times per
//! second, `monitor.rs` measures the parts and the process, and `governor.rs` computes the size of the state caches that
//! leaves room for everything else. Only cached copies are ever discarded. Above the budget, the node also
//! rejects most submissions (`mempool/service/submission_gate.rs`) and most gossip of long transactions
//! (`mempool/transaction_cache/gossip_allowance.rs`).

mod governor;
mod monitor;

pub(crate) use monitor::{MemoryMonitor, Sources};
