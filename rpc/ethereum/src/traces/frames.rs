//! Converts the call frames that the EVM has recorded into those of the API.

use crate::error::{Error, Result};
use quorate_evm as evm;
use quorate_rpc_types::traces::{Frame, FrameBytes, FrameLog};

/// Converts the call frames of one transaction step (instruction), and drops the logs that a failure has
/// undone. `is_undone` is set if the step's transaction failed.
pub(crate) fn convert(recorded: Vec<evm::Frame>, is_undone: bool) -> Result<Vec<Frame>> {
    // The depth of the outermost failed frame that is still running.
    let mut failed: Option<usize> = None;
    let convert = |recorded: evm::Frame| {
        failed.take_if(|depth| *depth >= recorded.depth);
        failed = failed.or(recorded.error.as_ref().map(|_| recorded.depth));
        let mut frame = Frame::default();
        frame.depth = recorded.depth as u32;
        frame.kind = recorded.kind;
        frame.from = recorded.from;
        frame.to = recorded.to;
        frame.value = recorded.value;
        frame.gas = recorded.gas;
        frame.gas_used = recorded.gas_used;
        frame.error = recorded.error;
        frame.input = bytes(recorded.input)?;
        // The engine also records the code that a halted creation has returned, which its caller never sees.
        if frame.error.as_deref().is_none_or(|error| error == "execution reverted") {
            frame.output = bytes(recorded.output)?;
        }
        if failed.is_none() && !is_undone {
            let logs = recorded.logs.into_iter();
            frame.logs = logs.map(|(position, log)| FrameLog::new(position as u32, log)).collect();
        }
        Ok(frame)
    };
    recorded.into_iter().map(convert).collect()
}

fn bytes(data: Vec<u8>) -> Result<FrameBytes> {
    FrameBytes::new(data).map_err(|error| Error::internal(error.0))
}
