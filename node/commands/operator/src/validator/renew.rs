//! `quorate validator renew`, which rotates a validator's keys that have aged, were stolen, or were lost with their disk.
//!
//! Only the *hot* keys (the consensus key and the network key) change, and the offline *identity* key signs the change. Each
//! consensus key has a *vote log* (`VoteJournal`), which prevents double signing. A `Card` is a validator's signed descriptor, and
//! a *seat* is its entry in the validator set.

use super::approval::{ApprovalFile, Member, with_presence_proof};
use super::change;
use super::change::{Change, Changed, SenderArgs, report};
use super::rotated_keys::{describe, erase_useless, erasure, place_for};
use crate::error::{Error, reject};
use crate::keys::KeyPlaceArgs;
use clap::Args;
use quorate_client_commands::{User, age};
use quorate_config::ConfigFile;
use quorate_consensus::readiness::ValidatorState;
use quorate_genesis::{HotKeyFiles, HotKeys, member};
use quorate_governance::{ChainState, Reachability, describe_quorum, validator_address};
use quorate_platform::clock::now;
use quorate_platform::files::replace;
use quorate_platform::interruption::uninterrupted;
use quorate_platform::output::{Output, command_line, quoted, table};
use quorate_platform::{ErrorContext, interruption};
use quorate_signer::{KeyPlace, MemberKey, SecretSource, VoteJournal, make_hot_keys};
use quorate_types::codec::Text;
use quorate_types::decision::GovernanceProposal;
use quorate_types::validator::{ADDRESS_BYTES_MAX, Card, KEYS_KEPT_MS, Validator, ValidatorSetChange};
use quorate_types::{ChainId, TimestampMs};
use serde_json::{Value, json};
use std::cell::OnceCell;
use std::net::{TcpStream, ToSocketAddrs};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

#[derive(Debug, Args)]
pub struct RenewArgs {
    /// The directory with the validator's keys. After a disk loss, use a new directory that contains
    /// genesis.json. The command creates the new keys there, and signs the change with your identity key.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// Your identity key file [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// A new peer-to-peer address for the validator [default: its current address].
    #[arg(long, value_name = "HOST:PORT")]
    address: Option<String>,
    #[command(flatten)]
    place: KeyPlaceArgs,
    #[command(flatten)]
    sender: SenderArgs,
}

/// Fails if the validator's current keys are too recent for the chain to accept another rotation.
fn check_age(chain: &ChainState, seat: &Validator) -> Result<(), Error> {
    let changed = chain.seat(seat.identity)?.changed_ms;
    let from = TimestampMs(changed.0.saturating_add(KEYS_KEPT_MS));
    if now() >= from {
        return Ok(());
    }
    reject(format!(
        "{} got its current keys {} ago, and must keep them for at least ten minutes. If they are in this \
         directory, the rotation has already succeeded. Start the node, if necessary, with the `first \
         start` options from `quorate validator status`. Otherwise, try again after {}",
        &*seat.name,
        age(changed),
        from.utc()
    ))
}

/// Rejects a run as root in another user's directory, because the node could not read the keys that root
/// would create.
fn check_owner(home: &Path) -> Result<(), Error> {
    let owner = home.join("keys").metadata().or_else(|_| home.metadata());
    let owner = owner.map_err(Error::file("inspect", home))?.uid();
    let user = rustix::process::geteuid();
    if !user.is_root() || owner == user.as_raw() {
        return Ok(());
    }
    reject(format!(
        "{} belongs to user {owner}, who could not read keys that root creates. Run this command as the \
         node's user",
        home.display()
    ))
}

/// Rejects the directory of a node whose keys are with a remote signer. New keys there would replace the
/// signer's keys in the validator set, and would be stored on the machine from which the signer is meant to
/// keep them.
fn check_keys_belong_here(home: &Path, chain: ChainId, seat: &Validator) -> Result<(), Error> {
    let is_configured = ConfigFile::load(home).is_ok_and(|settings| settings.signer.is_some());
    // The signer may be named on the command line instead. Only with a signer does a node run without a network key, or
    // without opening the intact vote log of its current key.
    let keys = HotKeyFiles::found(home)?;
    let has_copy = keys.iter().any(|keys| keys.consensus().public() == seat.consensus && !keys.is_lost());
    let is_running_without = (has_copy || HotKeys::network_keys(home)?.is_empty())
        && quorate_ledger::tools::is_in_use(&home.join("data"), chain);
    if (is_configured || is_running_without) && !keys.iter().any(VoteJournal::is_open) {
        return reject(format!(
            "{} is the directory of a node that uses a remote signer. Run this command on the signer's \
             machine, with the signer's directory as --home. To stop using the signer, stop the node and \
             remove its `signer` setting first. If there is no signer, wait until the node has caught up and no \
             `quorate ledger` command is running",
            home.display()
        ));
    }
    Ok(())
}

/// Warns if a running validator's new address accepts no connection. The node may be about to move, so this is no error.
fn warn_if_unreachable(address: &str, user: &dyn User) {
    let connects = |target| TcpStream::connect_timeout(&target, Duration::from_secs(2)).is_ok();
    if !address.to_socket_addrs().is_ok_and(|mut targets| targets.any(connects)) {
        user.progress(&format!(
            "warning: {address} cannot be reached from this machine. Unless the node is about to move there, other validators \
             will be unable to dial it. The address can be changed again after ten minutes"
        ));
    }
}

/// Creates new hot keys in `home`. Returns the consensus key, and the member's descriptor with the new keys.
fn new_keys(
    own: &Member<'_>,
    home: &Path,
    address: Text<ADDRESS_BYTES_MAX>,
    place: &KeyPlace,
    pin: &SecretSource,
) -> Result<(MemberKey, Card), Error> {
    let (files, consensus) = uninterrupted(|| make_hot_keys(home, place, pin))?;
    let network = files.network()?;
    let validator = Validator {
        consensus: consensus.public(),
        network: network.public(),
        recovering: false,
        ..own.seat.clone()
    };
    let card = own.identity.sign_descriptor(validator, address, &consensus, network.secret())?;
    Ok((consensus, card))
}

/// Checks whether keys will never vote, because their vote log is lost or damaged, or because they come from an earlier attempt
/// that this rotation invalidates. A key that can still vote is left for the node to erase, because the node has verified the
/// chain.
fn is_useless(keys: &HotKeyFiles, is_current: bool, is_node_running: bool) -> bool {
    keys.is_lost()
        || !is_current && !VoteJournal::was_taken_up(keys)
        || !is_node_running && VoteJournal::is_damaged(keys)
}

pub(super) fn renew(args: &RenewArgs, output: Output) -> Result<(), Error> {
    let RenewArgs { home, identity, address, place, sender } = args;
    let (key, session) = sender.open(output)?;
    interruption::listen()?;
    let place = place.consensus()?;
    let pin = &sender.unlocking.pin();
    let chain = change::wait_until_caught_up(&session)?;
    let user = &*session.user;
    let genesis = chain.genesis_in(home)?;
    check_owner(home)?;
    let own = Member::load(&chain, identity.as_deref(), Some(home), pin)?;
    let old = &own.seat;
    check_keys_belong_here(home, chain.id, old)?;
    own.check_home(&chain)?;
    let place = place_for(&chain, home, place)?;
    let name = old.name.to_string();
    let was_at = validator_address(&chain.seat(old.identity)?, &genesis);
    let address = member::dialled(&name, address.as_deref().unwrap_or(&was_at))?;
    user.progress(&table(&[
        ("new keys for", format!("{name} at {}", &*address)),
        ("stored in", describe(&place)),
        ("quorum", format!("stays {}", describe_quorum(&chain.set))),
    ]));
    let before = HotKeyFiles::found(home)?;
    let is_old = |keys: &HotKeyFiles| keys.consensus().public() == old.consensus;
    // A node that is running with the old keys in this directory switches to the new ones by itself.
    let in_use = before.iter().find(|keys| is_old(keys) && VoteJournal::is_open(keys));
    let is_in_place = in_use.is_some();
    let useless: Vec<_> = before.iter().filter(|keys| is_useless(keys, is_old(keys), is_in_place)).collect();
    if is_in_place && *address != *was_at {
        warn_if_unreachable(&address, user);
    }
    // The new keys are created once all checks have passed. Keys from an earlier attempt are never reused, because an intruder may
    // have seen them.
    let new = OnceCell::<(MemberKey, Card)>::new();
    let sign = |chain: &ChainState, reachability: &Reachability| -> Result<_, Error> {
        let time = reachability.check_clock(old).or_else(reject)?;
        let (consensus, card) = match new.get() {
            Some(new) => new,
            None => {
                let made = new_keys(&own, home, address.clone(), &place, pin)?;
                new.get_or_init(|| made)
            }
        };
        let rotation =
            GovernanceProposal::Seat(ValidatorSetChange { leaves: Some(old.identity), card: Some(card) });
        let approved = ApprovalFile::sign(&chain.governance(), rotation.into(), &own.identity, time)?;
        with_presence_proof(approved.instruction, chain.id, consensus)
    };
    let is_stopped = |seat: &Validator| seat.identity == old.identity && !is_in_place;
    let change = Change {
        member: old,
        is_made: &|chain| {
            new.get().is_some_and(|(_, card)| chain.set.index_of(card.validator.consensus).is_some())
        },
        // The new keys may not exist yet, so the current set stands for the next one.
        next: &|chain| check_age(chain, old).map(|()| chain.set.clone()),
        // This tells whether a validator can be expected to vote after the change.
        reply: &|reachability, seat| {
            if is_stopped(seat) { ValidatorState::Down } else { reachability.reply(seat) }
        },
        sign: &sign,
    };
    let changed = change.make(&session, &key, &chain)?;
    let settle = || -> Result<(), Error> {
        if let Some((_, card)) = new.get() {
            replace(&member::card_path(home), &member::card_json(card)?)?;
        }
        erase_useless(&useless, pin, user)
    };
    uninterrupted(settle)?;
    let (next, json) = match in_use {
        Some(old_keys) => await_switch(&changed, home, old_keys, pin, user)?,
        None => start_commands(&changed, home, &place, user)?,
    };
    report(&changed, "has new keys", &next, json, output)
}

/// Returns the commands that start a stopped node with its new keys, and the JSON result.
fn start_commands(
    changed: &Changed,
    home: &Path,
    place: &KeyPlace,
    user: &dyn User,
) -> Result<(String, Value), Error> {
    let start_with = change::retry_while_unreachable(user, || Ok(changed.after.first_start()?))?;
    let home = quoted(home);
    let options = command_line(&start_with);
    let next = if *place == KeyPlace::File {
        format!(
            "Start the node with this command. It votes once it has caught up:\n  quorate node --home {home} {options}"
        )
    } else {
        format!(
            "Start the signer and the node. The node votes once it has caught up:\n  \
             quorate signer --home {home} --listen ADDRESS\n  \
             quorate node --home NODE --signer ADDRESS {options}"
        )
    };
    Ok((next, json!({ "validator": changed.validator.name, "start_with": start_with })))
}

/// Waits until a running node has switched to the new keys. Returns the operator's next step, and the JSON result.
fn await_switch(
    changed: &Changed,
    home: &Path,
    old_keys: &HotKeyFiles,
    pin: &SecretSource,
    user: &dyn User,
) -> Result<(String, Value), Error> {
    let Changed { validator: old, after, .. } = changed;
    let mut erased: Option<Result<(), String>> = None;
    change::wait(user, || {
        erased = erased.take().or_else(|| erasure(home, old_keys, pin));
        let is_done =
            erased.is_some() && Reachability::ask(&ChainState::ask(&after.node)?)?.reports.votes(old);
        let what =
            "the node to switch to the new keys and erase the old ones. If this takes long, check its log";
        Ok((!is_done).then(|| what.to_owned()))
    })?;
    let not_erased = erased.and_then(Result::err);
    let json = json!({ "validator": old.name, "start_with": null, "old_keys_erased": not_erased.is_none() });
    let state = match not_erased {
        None => "The node votes with the new keys and has erased the old ones.".to_owned(),
        Some(why) => format!("Warning: the old keys are NOT erased: {why}."),
    };
    Ok((format!("{state} Return the identity key to offline storage."), json))
}
