//! From a chain that has lost its quorum for good to its successor (R49).
//!
//! ```text
//!  each survivor:  keys + vote records + ledger ──► NAME.seal
//!  any member:     seals + a ledger + others' blocks ──► Outcome ──► genesis.json  genesis.state  genesis.history
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `sealing.rs` | a seal takes the place of each consensus key |
//! | `remains.rs` | what the members have brought; the old ledger with all its blocks |
//! | `outcome.rs` | where the old chain ends, and whether that is certain |

mod outcome;
mod remains;
mod sealing;

pub(crate) use outcome::{Outcome, Terms, last_block};
pub(crate) use remains::{OldChain, Remains};
pub(crate) use sealing::{kept_seal, seal_keys};
