//! Reads the arguments from which a proof is verified: the genesis document, the trusted checkpoint and the proof file.

use crate::tasks::{argument, text_file};
use quorate_genesis::Genesis;
use quorate_sdk::api::SavedProof;
use quorate_sdk::types::proof::{LightClient, TrustedCheckpoint};
use quorate_sdk::{Error, ErrorKind};
use serde_json::Value;

pub(crate) fn unverified(cause: impl std::fmt::Display) -> Error {
    Error::new(ErrorKind::Unverified, cause)
}

/// Reads a proof file, and the light client with which to verify it.
pub(crate) fn proof_file(arguments: &Value) -> Result<(SavedProof, LightClient), Error> {
    let genesis = Genesis::from_json(&text_file(arguments, "genesis")?);
    let mut trusted = genesis
        .map_err(|error| Error::invalid(format_args!("the genesis document is invalid: {error}")))?
        .to_light_client();
    if let Some(checkpoint) = checkpoint(arguments)? {
        trusted = trusted.pinned(checkpoint).map_err(Error::invalid)?;
    }
    let text = text_file(arguments, "proof").map_err(unverified)?;
    Ok((SavedProof::from_json(&text).map_err(unverified)?, trusted))
}

pub(crate) fn checkpoint(arguments: &Value) -> Result<Option<TrustedCheckpoint>, Error> {
    let text: Option<String> = argument(arguments, "trusted_checkpoint")?;
    text.map(|text| {
        text.parse().map_err(|error| Error::invalid(format_args!("invalid trusted checkpoint: {error}")))
    })
    .transpose()
}
