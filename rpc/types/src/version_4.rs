//! Finds the calls that need protocol version 4. Earlier versions execute them without effect, so a client must refuse
//! them.
//!
//! The registry (membership and settings), the escrow (holds, which are amounts locked for a conditional payment) and the
//! service (an application's own state machine) are built-in contracts at fixed addresses.

use quorate_types::contracts::{ESCROW, REGISTRY, SERVICE};
use quorate_types::{Instruction, Step};

/// Describes the first call of the registry, the escrow or the service among these steps, or returns `None` if there is none.
#[must_use]
pub fn needs_version_4(steps: &[Step]) -> Option<&'static str> {
    steps.iter().find_map(|step| match step.instruction {
        Instruction::CallContract { address: REGISTRY, .. } => Some("a call of the registry"),
        Instruction::CallContract { address: ESCROW, .. } => Some("a call of the escrow"),
        Instruction::CallContract { address: SERVICE, .. } => Some("an operation of a service"),
        _ => None,
    })
}

/// Checks that a chain with this protocol version supports `call`, which is a result of [`needs_version_4`].
///
/// # Errors
/// Returns a message for the user if the version is below 4.
pub fn check_version_4(call: &str, version: u16) -> Result<(), String> {
    if version >= 4 {
        return Ok(());
    }
    Err(format!(
        "{call} needs protocol version 4, but the chain uses version {version}. The call would have no effect, and any \
         value that it sends would be lost. The validators can upgrade the chain with `quorate validator upgrade`"
    ))
}
