//! Disaster recovery: determining the last block of a chain that has permanently lost its quorum.
//!
//! The procedure is a last view change, to a view that never starts:
//!
//! 1. Each surviving validator signs a [`FinalMessage`] with each of its consensus keys, which reports its highest
//!    certificates. It combines them with its uncommitted blocks into a final signed statement, a [`FinalStatement`], and
//!    erases the keys.
//! 2. [`Survivors`] verifies the statements against the longest surviving ledger.
//! 3. [`Survivors::ending`] returns the blocks to execute on top of that ledger, and [`Survivors::counts`] reports
//!    whether there are enough statements. The resulting state can then start a new chain.
//!
//! With n validators and a quorum of q, any n − q + 1 validators overlap with every quorum. So at least one
//! of that many signers has voted for each committed block, and the selected last block extends all of them
//! if the signers are honest. Each Byzantine signer requires one more statement. The remaining q − 1 keys are
//! too few to commit anything else (R19, R49).
//!
//! `docs/operating/disaster-recovery.md` describes the procedure for operators. Rules such as R19 are in
//! `docs/internals/protocol.md`.

mod error;
mod format;
mod survivors;

pub use error::FinalStatementError;
pub use format::{
    FinalMessage, FinalStatement, NO_INDEX, SEAL_BLOCKS_MAX, SEAL_KEYS_MAX, SEAL_MAGIC, SEAL_VIEW,
};
pub use survivors::{FinalBlocks, StatementCount, Survivors};
