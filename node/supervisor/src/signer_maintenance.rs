//! A supervisor's maintenance operations in the directory of a remote signer (`quorate supervise --signer-home`).
//!
//! Each runs in a short-lived process beside the running signer, with the signer's privileges. No answer contains a
//! secret. The new consensus key signs only its own descriptor and its own key rotation, so a caller gets no vote.
//! In names, a *card* is a validator descriptor, and *hot keys* are a consensus key with its network key.
//! Rules such as R46 are in `docs/internals/protocol.md`.

use crate::error::SupervisorError;
use crate::home_cleanup::remove_orphaned_network_keys;
use quorate_config::load_genesis;
use quorate_genesis::{HotKeyFiles, member};
use quorate_platform::ErrorContext;
use quorate_platform::files::replace;
use quorate_signer::{
    MemberKey, NodeTicket, SecretSource, erase_hot_keys, finish_erasing, make_hot_keys, next_key_place,
};
use quorate_types::codec::Text;
use quorate_types::crypto::Domain;
use quorate_types::validator::{ADDRESS_BYTES_MAX, Card, Presence, Validator, ValidatorSetChange};
use quorate_types::{ChainId, PublicKey, Signature, TimestampMs};
use rustix::process::geteuid;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::io::{self, Read, Write};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// The number of bytes that are read of a request. It exceeds the size of any validator descriptor in JSON.
const REQUEST_BYTES: u64 = 16 * 1024;

/// A supervisor's request. Its JSON form must stay compatible, because the two machines may run different releases.
#[derive(Serialize, Deserialize)]
pub(crate) struct Request {
    /// The identity key of the supervised validator, which guards against a command that leads to another validator's signer.
    pub(crate) identity: PublicKey,
    pub(crate) task: Task,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Task {
    /// Makes the signer serve only the node whose ticket (its secret for connecting) has this fingerprint.
    Admit(PublicKey),
    /// Creates the next keys of this validator at this address, and returns [`NewKeys`].
    MakeKeys(Box<Validator>, Text<ADDRESS_BYTES_MAX>),
    /// Returns the new consensus key's signature on the key rotation to this descriptor, dated as given.
    Attend(Box<Card>, TimestampMs),
    /// Records that the keys of this descriptor have signed a commit certificate, and erases all other keys (R46).
    Settle(Box<Card>),
}

/// A validator's new public keys, each with its signature on the new descriptor.
#[derive(Serialize, Deserialize)]
pub(crate) struct NewKeys {
    pub(crate) consensus: (PublicKey, Signature),
    pub(crate) network: (PublicKey, Signature),
}

/// Runs the request that a supervisor has sent through its `--signer-command` in the signer's directory `home`, and returns the
/// answer.
pub fn run_signer_maintenance(home: &Path, input: impl Read) -> Result<Value, SupervisorError> {
    check_user(home)?;
    let request: Request = serde_json::from_reader(input.take(REQUEST_BYTES)).map_err(|error| {
        SupervisorError::Invalid(format!(
            "standard input is not a request that this release supports: {error}. Only `quorate supervise \
             --signer-command` should run this command"
        ))
    })?;
    let own = member::load_card(&member::card_path(home))?.validator.identity;
    let described = match &request.task {
        Task::Admit(_) => own,
        Task::MakeKeys(validator, _) => validator.identity,
        Task::Attend(descriptor, _) | Task::Settle(descriptor) => descriptor.validator.identity,
    };
    if let Some(other) = [request.identity, described].into_iter().find(|identity| *identity != own) {
        return Err(SupervisorError::Invalid(format!(
            "{} belongs to the validator with the identity key {own}, but the request is for {other}. Check \
             --signer-command",
            home.display()
        )));
    }
    Ok(match request.task {
        Task::Admit(fingerprint) => NodeTicket::require(home, fingerprint).map(|()| Value::Null)?,
        Task::MakeKeys(validator, address) => json!(make_keys(home, *validator, address)?),
        Task::Attend(descriptor, time) => json!(attend(home, &descriptor, time)?),
        Task::Settle(descriptor) => settle(home, &descriptor).map(|()| Value::Null)?,
    })
}

/// Rejects a run as another user than the signer's, who could not read the new keys.
fn check_user(home: &Path) -> Result<(), SupervisorError> {
    let keys = home.join("keys");
    let owner = keys.metadata().map_err(SupervisorError::file("find the signer's keys in", &keys))?.uid();
    if owner == geteuid().as_raw() {
        return Ok(());
    }
    Err(SupervisorError::Invalid(format!(
        "{} belongs to user {owner}, who could not read keys that another user creates. Run this command as the \
         signer's user",
        keys.display()
    )))
}

fn make_keys(
    home: &Path,
    old: Validator,
    address: Text<ADDRESS_BYTES_MAX>,
) -> Result<NewKeys, SupervisorError> {
    let (files, consensus) = make_hot_keys(home, &next_key_place(home)?, &SecretSource::Unattended)?;
    let network = MemberKey::from(files.network()?);
    let fields = (Validator { consensus: consensus.public(), network: network.public(), ..old }, address);
    let prove = |key: &MemberKey| {
        key.sign(Domain::CardPossession, ChainId::default(), &fields)
            .map(|signature| (key.public(), signature))
    };
    Ok(NewKeys { consensus: prove(&consensus)?, network: prove(&network)? })
}

/// Returns the files of the keys in a descriptor, after verifying that the identity key has signed it.
fn keys_of(home: &Path, descriptor: &Card) -> Result<HotKeyFiles, SupervisorError> {
    descriptor
        .verify()
        .map_err(|error| SupervisorError::Invalid(format!("the validator descriptor is invalid: {error}")))?;
    let key = descriptor.validator.consensus;
    HotKeyFiles::found(home)?.into_iter().find(|keys| keys.consensus().public() == key).ok_or_else(|| {
        SupervisorError::Invalid(format!(
            "the consensus key {key} is not in {}. Restart the supervisor, so that it creates new keys",
            home.display()
        ))
    })
}

fn attend(home: &Path, descriptor: &Card, time: TimestampMs) -> Result<Presence, SupervisorError> {
    let key = MemberKey::open(keys_of(home, descriptor)?.consensus(), &SecretSource::Unattended)?;
    let change = ValidatorSetChange { leaves: Some(descriptor.validator.identity), card: Some(descriptor) };
    Ok(key.attend(&change, load_genesis(home)?.0.chain_id(), time)?)
}

fn settle(home: &Path, descriptor: &Card) -> Result<(), SupervisorError> {
    let kept = keys_of(home, descriptor)?.consensus().public();
    let pin = SecretSource::Unattended;
    replace(&member::card_path(home), &member::card_json(descriptor)?)?;
    for keys in HotKeyFiles::found(home)?.iter().filter(|keys| keys.consensus().public() != kept) {
        erase_hot_keys(keys, &pin)?;
        if !MemberKey::can_destroy(keys.consensus()) {
            // This command has no log of its own, and its standard error goes to the supervisor's.
            let key = keys.consensus().public();
            let _ = writeln!(io::stderr(), "warning: destroy the retired consensus key {key} in its token");
        }
    }
    finish_erasing(home, &pin)?;
    remove_orphaned_network_keys(home)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_genesis::{HotKeys, KeyFile, KeyKind};
    use quorate_types::validator::fixture;

    fn signer() -> (tempfile::TempDir, Card) {
        let home = tempfile::tempdir().unwrap();
        let descriptor = member::create(home.path(), "bank", "bank.example:26601", None).unwrap();
        (home, descriptor)
    }

    fn ask(home: &Path, identity: PublicKey, task: Task) -> Result<Value, String> {
        let request = json!(Request { identity, task }).to_string();
        run_signer_maintenance(home, request.as_bytes()).map_err(|error| error.to_string())
    }

    fn held(home: &Path) -> Vec<PublicKey> {
        HotKeyFiles::found(home).unwrap().iter().map(|keys| keys.consensus().public()).collect()
    }

    /// Has the signer create new keys, and signs their descriptor as a supervisor does.
    fn next_card(home: &Path, old: &Card) -> Card {
        let task = Task::MakeKeys(Box::new(old.validator.clone()), old.address.clone());
        let keys: NewKeys = serde_json::from_value(ask(home, old.validator.identity, task).unwrap()).unwrap();
        let new = Validator { consensus: keys.consensus.0, network: keys.network.0, ..old.validator.clone() };
        let fields = (new, old.address.clone());
        let identity = KeyFile::load(&KeyKind::Identity.path(home), KeyKind::Identity).unwrap();
        Card {
            identity_signature: identity.secret().sign(Domain::Card, ChainId::default(), &fields),
            consensus_signature: keys.consensus.1,
            network_signature: keys.network.1,
            validator: fields.0,
            address: fields.1,
        }
    }

    #[test]
    fn r46_old_and_abandoned_keys_are_erased_only_for_a_signed_descriptor_of_held_keys() {
        let (directory, old) = signer();
        let home = directory.path();
        let [abandoned, new] = [(); 2].map(|()| next_card(home, &old));
        let settle =
            |descriptor: &Card| ask(home, old.validator.identity, Task::Settle(Box::new(descriptor.clone())));
        let unsigned = Card { identity_signature: old.identity_signature, ..new.clone() };
        assert!(settle(&unsigned).unwrap_err().contains("descriptor is invalid"));
        assert_eq!(held(home).len(), 3);

        // The supervisor repeats a request whose answer was lost.
        for _ in 0..2 {
            assert_eq!(settle(&new), Ok(Value::Null));
        }
        assert!(settle(&abandoned).unwrap_err().contains("is not in"));
        assert_eq!(held(home), [new.validator.consensus]);
        assert_eq!(HotKeys::network_keys(home).unwrap().len(), 1);
        assert_eq!(member::load_card(&member::card_path(home)).unwrap(), new);
    }

    #[test]
    fn requests_for_another_validator_and_invalid_input_change_nothing() {
        let (directory, descriptor) = signer();
        let home = directory.path();
        let own = descriptor.validator.identity;
        let other = fixture::card(1, 9);
        let refused = [
            (other.validator.identity, Task::Admit(own)),
            (own, Task::MakeKeys(Box::new(other.validator.clone()), other.address.clone())),
            (own, Task::Attend(Box::new(other.clone()), TimestampMs(1))),
            (own, Task::Settle(Box::new(other))),
        ];
        for (identity, task) in refused {
            assert!(ask(home, identity, task).unwrap_err().contains("Check --signer-command"));
        }
        let endless = run_signer_maintenance(home, std::io::repeat(b' ')).unwrap_err();
        assert!(endless.to_string().contains("not a request"), "{endless}");
        assert_eq!(
            (held(home), NodeTicket::is_required(home)),
            (vec![descriptor.validator.consensus], false)
        );
    }

    #[test]
    fn the_form_of_a_request_is_stable() {
        let (directory, descriptor) = signer();
        let own = descriptor.validator.identity;
        let request = format!(r#"{{"identity":"{own}","task":{{"admit":"{own}"}}}}"#);
        assert_eq!(run_signer_maintenance(directory.path(), request.as_bytes()).unwrap(), Value::Null);
        assert!(NodeTicket::is_required(directory.path()));
    }
}
