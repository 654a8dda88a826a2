//! Continues a chain that has permanently lost its quorum in a successor chain (R49).
//!
//! ```text
//!   each survivor:  keys + vote logs + ledger ──► NAME.seal, its final signed statement
//!   any member:     seals + a ledger + others' blocks ──► ChainEnd ──► genesis.json  genesis.state  genesis.history
//! ```
//!
//! Rules such as R49 are in `docs/internals/protocol.md`.

mod chain_end;
mod final_statement;
mod inputs;

pub use chain_end::{ChainEnd, SealPolicy, last_block};
pub use final_statement::{destroy_sealed_keys, kept_seal, seal_keys};
pub use inputs::{Inputs, OldChain};
