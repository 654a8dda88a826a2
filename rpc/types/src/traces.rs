//! The method that returns the internal calls of a committed transaction.
//!
//! The node executes the transaction again to find them. Blocks do not commit to traces, so a trace has no proof.

use crate::call::call;
use crate::node::Trust;
use quorate_types::codec::Bytes;
use quorate_types::contracts::{FrameKind, Log};
use quorate_types::{Address, Height, TransactionId, Word};
use serde::{Deserialize, Serialize};

/// The input or output of a call frame. The gas limit keeps it far below this bound.
pub type FrameBytes = Bytes<{ 8 << 20 }>;

call! {
    /// Executes a committed transaction again and returns its internal calls. The result has no proof.
    #[non_exhaustive]
    TraceTx = "trace_tx" -> TraceView {
        /// The transaction's id, or the Keccak-256 hash of an Ethereum transaction.
        id: TransactionId,
    }
}

impl TraceTx {
    /// Creates a request for the transaction with this id or Keccak-256 hash.
    #[must_use]
    pub const fn new(id: TransactionId) -> Self {
        Self { id }
    }
}

/// The internal calls of a transaction, as returned by `trace_tx`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TraceView {
    /// The transaction's id.
    pub id: TransactionId,
    /// The height of the transaction's block.
    pub height: Height,
    /// The transaction's position in its block, starting at 0.
    pub index: u32,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
    /// The cause of the transaction's failure, or `null` if it succeeded. A failure undoes all steps, including those
    /// whose frames succeeded.
    pub error: Option<String>,
    /// The instructions that ran in the EVM, in order.
    pub steps: Vec<StepTrace>,
}

/// The frames of one `ethereum` or `call_contract` instruction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StepTrace {
    /// The instruction's position in the transaction, starting at 0.
    pub step: u32,
    /// The frames in the order of their start. A frame's caller is the nearest earlier frame with a lower depth.
    pub frames: Vec<Frame>,
}

/// One call, creation or self-destruction in a trace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Frame {
    /// The number of callers above the frame. It is 0 for the first frame of a step.
    pub depth: u32,
    /// The operation that started the frame.
    pub kind: FrameKind,
    /// The address that executed the operation.
    pub from: Address,
    /// The address whose code ran, the new contract, or the beneficiary of a self-destruction. It is `null`
    /// for a failed creation.
    pub to: Option<Address>,
    /// The value of `CALLVALUE`, or the balance that a self-destruction moved, as a 256-bit word.
    pub value: Word,
    /// The gas limit. For the first frame, it is that of the instruction.
    pub gas: u64,
    /// The gas that the frame and its callees used. For the first frame, it includes the intrinsic gas and refunds.
    pub gas_used: u64,
    /// The call data or the init code.
    pub input: FrameBytes,
    /// The returned data, the revert data or the new code.
    pub output: FrameBytes,
    /// The cause of the frame's failure, or `null` if it succeeded.
    pub error: Option<String>,
    /// The frame's own logs. The list is empty if a failure has undone them.
    pub logs: Vec<FrameLog>,
}

/// A log with its place among the calls of its frame.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct FrameLog {
    /// The number of inner calls that the frame had started before it emitted this log.
    pub position: u32,
    /// The log's address, topics and data.
    pub log: Log,
}

impl FrameLog {
    /// Creates a log that follows `position` calls.
    #[must_use]
    pub const fn new(position: u32, log: Log) -> Self {
        Self { position, log }
    }
}
