//! Reads the file of a saved proof or of fork evidence.
//!
//! The verifier is kept small for browsers, so its errors name no field and no line. The file is therefore checked here first.

use crate::error::CliError;
use quorate_input::{FileKind, Invalid, json};
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_rpc_client::SavedProof;
use quorate_rpc_client::types::block::LightView;
use quorate_rpc_client::types::fetched_response as response;
use quorate_rpc_client::types::json as strict;
use quorate_rpc_client::types::private::{DISCLOSURE_BYTES_MAX, resembles_disclosure};
use quorate_rpc_client::types::statement::{Evidence, Statement, StatementOf};
use quorate_rpc_client::types::{Call, Time};
use quorate_types::proof::{LightClient, Proof};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

const DISCLOSURE: FileKind = FileKind::binary("a disclosure", DISCLOSURE_BYTES_MAX);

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
    evidence: Option<Evidence>,
}

/// The request and the readable response in the saved proof of an account statement.
#[derive(Serialize, Deserialize)]
struct SavedStatement {
    params: StatementOf,
    result: Option<Statement>,
}

/// Returns the text of a proof file after checking its format. No proof is verified, and the format of a
/// disclosure of private records is not checked either.
pub(super) fn read(path: &Path) -> Result<String, CliError> {
    if path.metadata().is_ok_and(|file| file.len() > FileKind::PROOF.bytes_max() as u64)
        && let Some(text) = read_as(path, DISCLOSURE).ok().filter(|text| resembles_disclosure(text))
    {
        return Ok(text);
    }
    let text = read_as(path, FileKind::PROOF)?;
    // The check's messages quote the file, and so could quote a private field.
    if !resembles_disclosure(&text) {
        check(&text).map_err(|error| CliError::in_file(path, format_args!("not a saved proof: {error}")))?;
    }
    Ok(text)
}

/// Converts the file's text into a saved proof if it is an API response. `light` names responses of the method `light`.
pub(super) fn as_response(
    path: &Path,
    text: &str,
    light: &[PathBuf],
    trusted: &LightClient,
) -> Result<Option<SavedProof>, CliError> {
    let is_own_format =
        |json: &serde_json::Value| json.get("quorate_proof").or(json.get("quorate_fork")).is_some();
    let Some(json) = strict::parse(text).ok().filter(|json| !is_own_format(json)) else { return Ok(None) };
    if response::body(&json).get("movements").is_some() && response::body(&json).get("evidence").is_none() {
        let cause =
            "this statement has no proofs. Save it with `quorate statement --proof FILE`, or with prove=true";
        return Err(CliError::in_file(path, cause));
    }
    let mut saved = as_statement(response::body(&json))
        .map_or_else(|| response::to_saved(&json), Ok)
        .map_err(|why| CliError::in_file(path, format_args!("not a saved proof: {why}")))?;
    for path in light {
        let page = strict::parse(&read_as(path, FileKind::PROOF)?)
            .and_then(|page| LightView::deserialize(response::body(&page)));
        saved.add_ends(
            page.map_err(|error| {
                CliError::in_file(path, format_args!("not a response of /v1/light: {error}"))
            })?
            .ends,
        );
    }
    let epoch = saved.proof().map(|proof| proof.block.header.epoch).unwrap_or_default();
    match saved.lacks_end_of() {
        Some(from) if trusted.epoch() < epoch => Err(CliError::in_file(
            path,
            format_args!(
                "the validator set has changed since genesis. Fetch /v1/light/{from} from a node, and pass it with --light"
            ),
        )),
        _ => Ok(Some(saved)),
    }
}

/// Converts a response of the API method `statement` (an account statement) into a saved proof. The request
/// is derived from it, and the verifier checks both.
fn as_statement(result: &serde_json::Value) -> Option<SavedProof> {
    result.get("evidence")?;
    let statement = Statement::deserialize(result).ok()?;
    let mut call = StatementOf::default();
    call.address = statement.account;
    call.asset = Some(statement.asset);
    call.from = statement.from_ms.map(Time::from);
    call.to = statement.to_ms.map(Time::from);
    Some(SavedProof::new(StatementOf::METHOD, serde_json::json!(call), Ok(result.clone())))
}

fn check(text: &str) -> Result<(), Invalid> {
    if json::parse_extensible::<Outline>(text, FileKind::PROOF)?.quorate_proof.is_some()
        && json::parse_extensible::<SavedProof>(text, FileKind::PROOF)?.method == StatementOf::METHOD
    {
        json::parse_extensible::<SavedStatement>(text, FileKind::PROOF)?;
    }
    Ok(())
}
