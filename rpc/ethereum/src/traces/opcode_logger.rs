//! Writes an opcode log as the result of geth's default tracer.

use crate::encoding::Json;
use crate::error::{Error, Result};
use quorate_evm::OpcodeLog;
use quorate_rpc_types::traces::Frame;
use serde_json::value::RawValue;

/// Returns the log together with the gas, outcome and output of the first frame, which is the root of the call tree.
pub(super) fn result(frames: &[Frame], log: &OpcodeLog) -> Result<Json> {
    let root = frames.first().ok_or_else(|| Error::internal("a trace has no root frame"))?;
    let text = format!(
        r#"{{"gas":{gas},"failed":{failed},"returnValue":"{output}",{truncated}"structLogs":[{entries}]}}"#,
        gas = root.gas_used,
        failed = root.error.is_some(),
        output = hex::encode_prefixed(&*root.output),
        truncated = if log.is_truncated { r#""truncated":true,"# } else { "" },
        entries = log.entries,
    );
    RawValue::from_string(text).map_err(Error::internal)
}
