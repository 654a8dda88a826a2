//! What a light client has learnt, read from where it was kept: a file, or a browser's storage.

use crate::json;
use quorate_types::proof::LightClient;

/// The light client that was kept as this JSON, if it is of the same chain as `genesis`.
///
/// # Errors
/// Says in words why it is none.
pub fn resume(kept: &str, genesis: &LightClient) -> Result<LightClient, String> {
    let kept = read(kept)?;
    if kept.chain() != genesis.chain() {
        Err(format!("it is of the chain {}, not of {}", kept.chain(), genesis.chain()))
    } else if kept.continues(genesis) {
        Ok(kept)
    } else {
        Err("its validators do not follow from the genesis document".to_owned())
    }
}

fn read(kept: &str) -> Result<LightClient, String> {
    let read = json::parse(kept).and_then(|kept| json::read(&kept));
    read.map_err(|error| format!("it is no record of validators ({error})"))
}
