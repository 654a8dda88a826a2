//! `quorate validator renew`, which rotates keys that have aged, were stolen, or were lost with their disk.

use super::approval::{Approved, attended, check_home, nobody, own_seat};
use super::change::{self, Change, Sender};
use super::old_keys::OldKeys;
use crate::error::CliError;
use clap::Args;
use quorate_config::ConfigFile;
use quorate_consensus::roll_call::Reply;
use quorate_genesis::{HotKeys, KeyFile, member};
use quorate_governance::Reachability;
use quorate_governance::{ChainState, describe_quorum, validator_address};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::replace;
use quorate_platform::interruption::uninterrupted;
use quorate_platform::output::{Output, command_line, quoted, table};
use quorate_procedures::query::age;
use quorate_signer::VoteJournal;
use quorate_types::codec::Text;
use quorate_types::validator::{ADDRESS_BYTES_MAX, Card, KEYS_KEPT_MS, Validator};
use quorate_types::{ChainId, Instruction, PublicKey, TimestampMs, ValidatorSet};
use serde_json::json;
use std::net::{TcpStream, ToSocketAddrs};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

#[derive(Debug, Args)]
pub(crate) struct RenewArgs {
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
    sender: Sender,
}

struct Renewal<'a> {
    home: &'a Path,
    identity: KeyFile,
    old: Validator,
    address: Text<ADDRESS_BYTES_MAX>,
    /// Whether a node is running with the old keys in this directory. It then switches to the new ones by
    /// itself.
    is_in_place: bool,
    /// The new keys and their signed validator descriptor, which are created once all checks have passed.
    /// Keys from an earlier attempt are never reused, because an intruder may have seen them (R54).
    new: Option<(HotKeys, Card)>,
}

impl Change for Renewal<'_> {
    fn is_made(&self, chain: &ChainState) -> bool {
        self.new.as_ref().is_some_and(|(_, card)| chain.set.index_of(card.validator.consensus).is_some())
    }

    fn next(&self, chain: &ChainState) -> Result<ValidatorSet, CliError> {
        check_age(chain, &self.old)?;
        Ok(chain.set.clone())
    }

    fn reply(&self, heard: &Reachability, seat: &Validator) -> Reply {
        if seat.identity == self.old.identity && !self.is_in_place { Reply::Down } else { heard.reply(seat) }
    }

    fn member(&self) -> PublicKey {
        self.old.identity
    }

    fn sign(&mut self, chain: &ChainState) -> Result<Instruction, CliError> {
        let (keys, card) = match &self.new {
            Some(new) => new,
            None => {
                let keys = uninterrupted(|| HotKeys::make(self.home).map_err(CliError::from))?;
                let called = (self.old.name.clone(), self.old.organisation);
                let card = member::sign_card(&self.identity, &keys, called, self.address.clone())?;
                &*self.new.insert((keys, card))
            }
        };
        let (leaves, card) = (Some(self.old.identity), Some(Box::new(card.clone())));
        let change = Instruction::ChangeSeat { leaves, card, approvals: nobody()?, presence: None };
        attended(Approved::sign(chain, &change, &self.identity)?.instruction, chain.id, keys)
    }
}

/// Fails if the validator's current keys are too recent to be rotated again (R53).
fn check_age(chain: &ChainState, seat: &Validator) -> Result<(), CliError> {
    let changed = chain.seat(seat.identity)?.changed_ms;
    let from = TimestampMs(changed.0.saturating_add(KEYS_KEPT_MS));
    if now() >= from {
        return Ok(());
    }
    Err(CliError::Usage(format!(
        "{} got its current keys {} ago, and must keep them for at least ten minutes. If they are in this \
         directory, the rotation has already succeeded. Start the node, if necessary, with the `first \
         start` options from `quorate validator status`. Otherwise, try again after {}",
        &*seat.name,
        age(changed),
        from.utc()
    )))
}

/// Rejects a run as root in another user's directory, because the node could not read the keys that root
/// would create.
fn check_owner(home: &Path) -> Result<(), CliError> {
    let owner = home.join("keys").metadata().or_else(|_| home.metadata());
    let (owner, user) = (owner.map_err(CliError::file("inspect", home))?.uid(), rustix::process::geteuid());
    if !user.is_root() || owner == user.as_raw() {
        return Ok(());
    }
    Err(CliError::Usage(format!(
        "{} belongs to user {owner}, who could not read keys that root creates. Run this command as the \
         node's user",
        home.display()
    )))
}

/// Rejects the directory of a node whose keys are with a remote signer. New keys there would replace the
/// signer's keys in the validator set, and would be stored on the machine from which the signer is meant to
/// keep them.
fn check_keys_belong_here(home: &Path, chain: ChainId, seat: &Validator) -> Result<(), CliError> {
    let is_configured = ConfigFile::load(home).is_ok_and(|settings| settings.signer.is_some());
    // The signer may be named on the command line instead. Only with a signer does a node run without a network key, or
    // without opening the intact vote log of its current key.
    let keys = HotKeys::found(home)?;
    let has_copy = keys.iter().any(|keys| keys.consensus().public() == seat.consensus && !keys.is_lost());
    let is_running_without = (has_copy || HotKeys::network_keys(home)?.is_empty())
        && quorate_ledger::tools::is_in_use(&home.join("data"), chain);
    if (is_configured || is_running_without) && !keys.iter().any(VoteJournal::is_open) {
        return Err(CliError::Usage(format!(
            "{} is the directory of a node that uses a remote signer. Run this command on the signer's \
             machine, with the signer's directory as --home. To stop using the signer, stop the node and \
             remove its `signer` setting first. If there is no signer, wait until the node has caught up and no \
             `quorate ledger` command is running",
            home.display()
        )));
    }
    Ok(())
}

/// Warns if a running validator's new address accepts no connection. The node may be about to move, so this is no error.
fn warn_if_unreachable(address: &str, output: Output) {
    let connects = |target| TcpStream::connect_timeout(&target, Duration::from_secs(2)).is_ok();
    if !address.to_socket_addrs().is_ok_and(|mut targets| targets.any(connects)) {
        output.progress(&format!(
            "warning: {address} cannot be reached from this machine. Unless the node is about to move there, other validators \
             will be unable to dial it. The address can be changed again after ten minutes"
        ));
    }
}

pub(super) fn run(args: &RenewArgs, output: Output) -> Result<(), CliError> {
    let home = &args.home;
    let (key, chain) = args.sender.begin(output)?;
    let genesis = chain.genesis_in(home)?;
    check_owner(home)?;
    let (identity, old) = own_seat(&chain, args.identity.as_deref(), Some(home))?;
    check_keys_belong_here(home, chain.id, &old)?;
    check_home(home, &old, &chain)?;
    let (name, was_at) = (old.name.to_string(), validator_address(&chain.seat(old.identity)?, &genesis));
    let address = member::dialled(&name, args.address.as_ref().unwrap_or(&was_at))?;
    output.progress(&table(&[
        ("new keys for", format!("{name} at {}", &*address)),
        ("quorum", format!("stays {}", describe_quorum(&chain.set))),
    ]));
    let before = HotKeys::found(home)?;
    let is_old = |keys: &HotKeys| keys.consensus().public() == old.consensus;
    let is_in_place = before.iter().any(|keys| is_old(keys) && VoteJournal::is_open(keys));
    // These keys will never vote, because their vote log is lost or they come from earlier attempts that this
    // one invalidates (R53). A key that can still vote is left for the node to erase, because the node has
    // verified the chain.
    let is_useless = |keys: &&HotKeys| keys.is_lost() || !is_old(keys) && !VoteJournal::was_taken_up(keys);
    let useless: Vec<_> = before.iter().filter(is_useless).collect();
    if is_in_place && *address != *was_at {
        warn_if_unreachable(&address, output);
    }
    let mut renewal = Renewal { home, identity, old: old.clone(), address, is_in_place, new: None };
    let after = change::make(&mut renewal, &key, &chain.node, output)?;
    uninterrupted(|| -> Result<(), CliError> {
        if let Some((_, card)) = &renewal.new {
            replace(&member::card_path(home), &member::card_json(card)?)?;
        }
        Ok(useless.into_iter().try_for_each(HotKeys::erase)?)
    })?;
    let mut json = json!({ "validator": name, "start_with": null });
    let next = if is_in_place {
        let mut old_keys = OldKeys::InUse;
        change::wait(output, || {
            old_keys = OldKeys::look(home, old.consensus)?;
            let is_done = !matches!(old_keys, OldKeys::InUse)
                && Reachability::ask(&ChainState::ask(&chain.node)?)?.votes(&old);
            Ok((!is_done).then(|| {
                "the node to switch to the new keys and erase the old ones. If this takes long, check its \
                 log"
                .to_owned()
            }))
        })?;
        json["old_keys_erased"] = json!(matches!(old_keys, OldKeys::Erased));
        old_keys.describe()
    } else {
        let options = change::patiently(output, || Ok(after.first_start()?))?;
        json["start_with"] = json!(options);
        format!(
            "Start the node with this command. It votes once it has caught up:\n  quorate node --home {} {}",
            quoted(home),
            command_line(&options)
        )
    };
    change::report(&after, &format!("{name} has new keys."), &next, json, output)
}
