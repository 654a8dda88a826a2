//! Why a proof does not hold, in plain words.

use quorate_rpc_types::Unproven;
use quorate_types::proof::ProofError;

/// A sentence for people, with the exact error at its end.
pub(crate) fn of(error: &Unproven) -> String {
    let what = match error {
        Unproven::Saved(what) => return format!("This is no saved proof that can be read: {what}."),
        Unproven::Rpc(error) => {
            return format!("The node only refused to answer, which proves nothing: {}.", error.message);
        }
        Unproven::Proof(error) => match error {
            ProofError::Certificate(_) => {
                "The block behind this answer is not signed by the validators of this chain. Either the file was \
                 changed, or it is of another chain"
            }
            ProofError::UnknownEpoch(_) => {
                "The chain's validators have changed since its beginning, and the file does not show how"
            }
            ProofError::SetChange { .. } => {
                "The file does not fit the changes of the chain's validators: who signed had no say there"
            }
            ProofError::Entry(_) | ProofError::List(_) => {
                "The file says something else than the block that the validators signed"
            }
            ProofError::NotPinned { .. } => "These are not the validators that you pinned",
            ProofError::BeforePin { .. } | ProofError::Outdated { .. } => {
                "The keys that signed this are too old"
            }
            ProofError::Fork(_) => "The file contradicts another block that the same validators signed",
            ProofError::Incomplete(_) => "The file lacks a part of what would prove its answer",
            ProofError::Other(_) => "The file proves something else than what it answers",
        },
    };
    let Unproven::Proof(error) = error else { return what.to_owned() };
    format!("{what} ({error}).")
}
