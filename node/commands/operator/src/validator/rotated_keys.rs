//! Decides where a key rotation creates a validator's new consensus key, and erases the old keys afterwards. A key's *place* is a
//! file, a PKCS#11 token or an external service. Its *vote log* (`VoteJournal`) prevents double signing.

use crate::error::{Error, reject};
use quorate_client_commands::User;
use quorate_genesis::{HotKeyFiles, KeyKind};
use quorate_governance::ChainState;
use quorate_keys::AccountKeyFile;
use quorate_rpc_client::types::board::Source;
use quorate_rpc_client::types::state::QueryState;
use quorate_signer::{
    KeyPlace, MemberKey, NodeTicket, SecretSource, VoteJournal, erase_hot_keys, finish_erasing,
    next_key_place,
};
use quorate_types::proof::HexEncoded;
use quorate_types::state::StateKey;
use std::path::Path;

/// Returns the place of the new consensus key, which is `chosen` or else that of the current key.
pub(super) fn place_for(
    chain: &ChainState,
    home: &Path,
    chosen: Option<KeyPlace>,
) -> Result<KeyPlace, Error> {
    let place = chosen.map_or_else(|| next_key_place(home), Ok)?;
    if let KeyPlace::Existing(path) = &place {
        check_unused(chain, path)?;
    }
    let is_held_here =
        |keys: &HotKeyFiles| keys.consensus().key_file().is_some() && VoteJournal::is_open(keys);
    if place != KeyPlace::File
        && HotKeyFiles::found(home)?.iter().any(is_held_here)
        && quorate_ledger::tools::is_in_use(&home.join("data"), chain.id)
    {
        return reject(format!(
            "the node in {} signs by itself, so it could not use a key in a token or behind a command. First move its \
             keys to a remote signer, as docs/operating/remote-signer.md describes",
            home.display()
        ));
    }
    Ok(place)
}

/// Rejects an existing key that the chain already knows. A former consensus key would get an empty vote log, and could then
/// contradict its earlier votes. Any other key would be exposed to the signer's host.
fn check_unused(chain: &ChainState, path: &Path) -> Result<(), Error> {
    let key = AccountKeyFile::load(path)?.public;
    let exists = |name: StateKey| -> Result<bool, Error> {
        Ok(chain.state(QueryState::new(HexEncoded(name)))?.is_some_and(|entry| entry.value.is_some()))
    };
    let what = if chain.set.find_by_identity(key).is_some() {
        "a validator's identity key"
    } else if chain.set.index_of(key).is_some() || exists(StateKey::Seated(key))? {
        "a key that has already been a consensus key"
    } else if exists(StateKey::Account(key.into()))? {
        "the key of an account"
    } else {
        return Ok(());
    };
    reject(format!("{} names {what} on this chain. Create a new key for --consensus-key", path.display()))
}

/// Describes the place of a new consensus key.
pub(super) fn describe(place: &KeyPlace) -> String {
    match place {
        KeyPlace::Token { module, token, .. } => format!("the PKCS#11 token {token:?} of {module:?}"),
        KeyPlace::Existing(path) => format!("the token or key service that {} names", path.display()),
        _ => "a key file".to_owned(),
    }
}

/// Erases keys that will never vote. An unavailable token causes only a warning, because the rotation has succeeded.
pub(super) fn erase_useless(keys: &[&HotKeyFiles], pin: &SecretSource, user: &dyn User) -> Result<(), Error> {
    for keys in keys {
        match (erase_hot_keys(keys, pin), keys.consensus().reference()) {
            (Err(error), Some(reference)) => {
                user.progress(&format!(
                    "warning: {reference} is no longer used, but is not destroyed: {error}"
                ));
            }
            (Ok(()), Some(reference)) if !MemberKey::can_destroy(keys.consensus()) => {
                user.progress(&format!("warning: {reference} is no longer used. Destroy its key yourself"));
            }
            (erased, _) => erased?,
        }
    }
    Ok(())
}

/// Returns the result of erasing a replaced consensus key, or `None` if the node has not begun to erase it. An erasure that
/// the node has begun is completed here, because that reveals why it fails. An error ends with the operator's next step.
pub(super) fn erasure(home: &Path, old: &HotKeyFiles, pin: &SecretSource) -> Option<Result<(), String>> {
    let is_there = || old.path(KeyKind::Consensus).try_exists().unwrap_or(true);
    let erased = if !is_there() {
        finish_erasing(home, pin)
    } else if NodeTicket::is_required(home) && !VoteJournal::is_open(old) {
        // A remote signer under a supervisor does not trust its node, so it erases nothing at that node's request.
        erase_hot_keys(old, pin)
    } else {
        match old.check_erasable() {
            // The node may have renamed the file in the meantime.
            Err(error) if is_there() => Err(error.into()),
            _ => return None,
        }
    };
    Some(match (erased, old.consensus().reference()) {
        (Ok(()), _) if MemberKey::can_destroy(old.consensus()) => Ok(()),
        (Ok(()), _) => Err(format!(
            "Quorate destroys only keys that it has generated. Destroy {} in its token or key service",
            old.consensus().public()
        )),
        (Err(error), None) => {
            Err(format!("{error}. Destroy that file and its source, such as a mounted secret"))
        }
        (Err(error), Some(_)) => Err(format!("{error}. `quorate signer` tries again at its next start")),
    })
}
