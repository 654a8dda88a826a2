//! Adapts the memory allocator to a node's memory budget.

use crate::error::{Error, reject};
use quorate_config::MemoryBudget;
use quorate_engine::process::restart_process_with;

/// The variable with the time for which mimalloc keeps freed memory. It is read only when a process starts.
const PURGE_DELAY: &str = "MIMALLOC_PURGE_DELAY";

/// The budget from which a node can afford the freed memory that the allocator keeps for reuse.
const PURGE_DELAY_FROM_BYTES: u64 = 512 * 1024 * 1024;

/// Makes the allocator return freed memory at once if the budget is small and the operator has not chosen a delay.
/// This replaces the process with one that has the same id and arguments, so it must precede all other work.
pub(super) fn purge_at_once(budget: &MemoryBudget) -> Result<(), Error> {
    if budget.total_bytes >= PURGE_DELAY_FROM_BYTES || std::env::var_os(PURGE_DELAY).is_some() {
        return Ok(());
    }
    let error = restart_process_with(&[(PURGE_DELAY, "0")]);
    reject(format!("{error}. A node with this memory budget skips that step if you set {PURGE_DELAY}=0"))
}
