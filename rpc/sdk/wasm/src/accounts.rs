//! Reads an account and its signers from the JSON arguments of a call into this WebAssembly module. The secret keys stay in
//! the calling SDK, so each signer is only a public key, with which signatures are requested from it.

use crate::tasks::{EffectSigner, argument};
use quorate_sdk::types::PublicKey;
use quorate_sdk::{Account, Client, Error, Signer};
use serde_json::Value;
use std::sync::Arc;

pub(crate) fn signers(arguments: &Value, name: &str) -> Result<Vec<Arc<dyn Signer>>, Error> {
    let keys = argument::<Option<Vec<PublicKey>>>(arguments, name)?.unwrap_or_default();
    Ok(keys.into_iter().map(|key| Arc::new(EffectSigner(key)) as Arc<dyn Signer>).collect())
}

pub(crate) fn account(client: &Client, arguments: &Value) -> Result<Account, Error> {
    Ok(client.account_at(argument(arguments, "address")?, signers(arguments, "signers")?))
}
