//! The errors of the `quorate` program. Their text is printed after `error:`, or as JSON with `--json`.

pub(crate) use quorate_procedures::Error as CliError;
use quorate_rpc_client::{ClientError, RpcError};
use serde_json::{Value, json};

/// Returns the object that `--json` prints for an error.
pub(crate) fn error_json(error: &CliError) -> Value {
    let said = |rpc: &RpcError| json!({ "message": rpc.message, "code": rpc.code, "reason": rpc.reason(), "data": rpc.data });
    let more = match error {
        CliError::Client(ClientError::Rpc(rpc)) => said(rpc),
        // This error already says that the outcome is unknown, and names the transaction.
        CliError::Unknown { source, .. }
            if let CliError::Client(ClientError::Rpc(rpc)) = &**source
                && rpc.reason() == "commit_timeout" =>
        {
            said(rpc)
        }
        CliError::Unknown { id, .. } => {
            json!({ "message": error.to_string(), "reason": "outcome_unknown", "id": id })
        }
        CliError::Fork { evidence, .. } => {
            json!({ "message": error.to_string(), "reason": "fork", "evidence": evidence.as_ref().map(|path| path.to_string_lossy()) })
        }
        CliError::Refused(said) => {
            json!({ "message": error.to_string(), "reason": "proves_nothing", "said": said })
        }
        _ => json!({ "message": error.to_string() }),
    };
    json!({ "error": more })
}
