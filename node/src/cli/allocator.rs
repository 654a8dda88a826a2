//! Adapts the memory allocator to a node's memory budget (ADR 39).

use quorate_config::MemoryBudget;
use std::io;
use std::os::unix::process::CommandExt;
use std::process::Command;

/// The variable with the time for which mimalloc keeps freed memory. It is read only when a process starts.
const PURGE_DELAY: &str = "MIMALLOC_PURGE_DELAY";
/// The budget from which a node can afford the freed memory that the allocator keeps for reuse.
const PURGE_DELAY_FROM_BYTES: u64 = 512 * 1024 * 1024;

/// Makes the allocator return freed memory at once if the budget is small and the operator has not chosen a delay.
/// This replaces the process with one that has the same id and arguments, so it must precede all other work.
pub(super) fn purge_at_once(budget: &MemoryBudget) -> io::Result<()> {
    if budget.total_bytes >= PURGE_DELAY_FROM_BYTES || std::env::var_os(PURGE_DELAY).is_some() {
        return Ok(());
    }
    let mut arguments = std::env::args_os();
    let name = arguments.next().unwrap_or_default();
    Err(Command::new(std::env::current_exe()?).arg0(name).args(arguments).env(PURGE_DELAY, "0").exec())
}
