//! Explains in plain language why a proof is invalid.

use quorate_rpc_types::Unproven;
use quorate_types::proof::ProofError;

/// Returns an explanation of a verification error for the user, followed by the exact error message.
pub(crate) fn of(error: &Unproven) -> String {
    let error = match error {
        Unproven::Saved(what) => return format!("This is not a valid proof file: {what}."),
        Unproven::Rpc(error) => {
            return format!(
                "The file contains only an error from the node, without a proof: {}.",
                error.message
            );
        }
        Unproven::Proof(error) => error,
    };
    let what = match error {
        ProofError::Certificate(_) => {
            "The block in this proof is not signed by the validators of this chain. The file was \
                 changed or belongs to another chain"
        }
        ProofError::UnknownEpoch(_) => {
            "The validator set has changed since genesis, and the file does not prove those changes"
        }
        ProofError::SetChange { .. } => "The file does not match the chain's validator set changes",
        ProofError::Entry(_) | ProofError::List(_) => {
            "The data in the file does not match the block that the validators signed"
        }
        ProofError::NotPinned { .. } => "The validator set does not match your trusted checkpoint",
        ProofError::BeforePin { .. } | ProofError::Outdated { .. } => {
            "The proof is signed by an outdated validator set"
        }
        ProofError::Fork(_) => "The file contradicts another block that the same validators signed",
        ProofError::Incomplete(_) => "The proof in the file is incomplete",
        ProofError::Other(_) => "The proof does not match the request or response in the file",
    };
    format!("{what} ({error}).")
}
