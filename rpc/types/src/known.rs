//! Restores a light client from its saved state, such as a trust file or a browser's storage.

use crate::json;
use quorate_types::proof::LightClient;

/// Restores a light client from the JSON in `kept`, and checks that it belongs to the same chain as `genesis`.
///
/// # Errors
/// Returns a description of the problem if the JSON is malformed, belongs to another chain, or does not continue from
/// the genesis validator set.
pub fn resume(kept: &str, genesis: &LightClient) -> Result<LightClient, String> {
    let kept = json::parse(kept).and_then(|kept| json::read::<LightClient>(&kept));
    let kept = kept.map_err(|error| format!("it is not a valid list of validator sets ({error})"))?;
    if kept.chain() != genesis.chain() {
        Err(format!(
            "it belongs to chain {}, but the genesis document is for chain {}",
            kept.chain(),
            genesis.chain()
        ))
    } else if kept.continues(genesis) {
        Ok(kept)
    } else {
        Err("its validator sets do not start from the validators in the genesis document".to_owned())
    }
}
