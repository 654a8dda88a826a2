//! Reads the file of a saved proof or of fork evidence.
//!
//! The verifier is kept small for browsers, so its errors name no field and no line. The file is therefore checked here first.

use crate::error::CliError;
use quorate_input::{FileKind, Invalid, json};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_rpc_client::SavedProof;
use quorate_types::proof::Proof;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// The parts of a file that show whether it is a saved proof, and the proof inside its answer.
#[derive(Serialize, Deserialize)]
struct Outline {
    #[serde(skip_serializing)]
    quorate_proof: Option<IgnoredAny>,
    result: Option<Answer>,
}

#[derive(Serialize, Deserialize)]
struct Answer {
    proof: Option<Proof>,
}

/// Returns the text of a file that is well formed. Nothing is verified.
pub(super) fn read(path: &Path) -> Result<String, CliError> {
    let text = read_as(path, FileKind::PROOF)?;
    check(&text).map_err(|error| CliError::in_file(path, format_args!("not a saved proof: {error}")))?;
    Ok(text)
}

fn check(text: &str) -> Result<(), Invalid> {
    if json::parse_extensible::<Outline>(text, FileKind::PROOF)?.quorate_proof.is_some() {
        json::parse_extensible::<SavedProof>(text, FileKind::PROOF)?;
    }
    Ok(())
}
