//! Checks that the vaults end with the records that they must have and no others, and that no disk has plain text.

use super::SECRET;
use super::client::list;
use super::model::{Model, Read, Written};
use crate::Result;
use crate::checks::recovery;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, retry};
use crate::world::tokens;
use crate::world::vaults::Vault;
use crate::world::{World, block_on};
use quorate_rpc_types::private::PrivateStatus;
use quorate_sdk::private::RecordState;
use std::fs;
use std::io::BufRead;
use std::path::Path;
use std::time::Duration;

/// The time in which a vault must delete an erased record.
const DELETION_LIMIT: Duration = Duration::from_secs(60);
/// The time that a damaged vault gets to repair itself, before its operator rebuilds it.
const SELF_REPAIR_LIMIT: Duration = Duration::from_secs(10);

/// The message after which the manual orders a rebuild.
const BROKEN: &str = "the vault serves nothing until its storage works again";
/// The message of a supervised node whose vault has failed to start.
const NOT_STARTED: &str = "the node runs without its vault";

pub(super) fn check(world: &World, model: &Model<'_>) -> Result {
    let mut vaults = world.vaults();
    vaults.retain(|vault| vault.node.is_in_service());
    for vault in &vaults {
        let node = vault.node;
        if node.has_ever_suffered(&[Fault::VaultDamage]) {
            rebuild_if_broken(world, vault, model)?;
        } else if node.has_ever_suffered(Fault::FAILED_CALLS)
            && node.logged(NOT_STARTED, Duration::ZERO).is_some()
        {
            node.stop();
            node.start();
        }
    }
    for vault in vaults {
        let name = &vault.node.name;
        if let Err(why) = retry(recovery::limit(world), || require_records(world, vault, model)) {
            fail("lost-record", format_args!("{name}: {why}"));
        }
        if let Err(why) = retry(DELETION_LIMIT, || require_no_others(vault, model)) {
            fail("undeleted-record", format_args!("{name}: {why}"));
        }
    }
    for node in world.nodes() {
        check_no_plain_text(&node.home);
        if let Some(line) = node.logged(SECRET, Duration::ZERO) {
            fail("plain-text", format_args!("{} has logged a record's field: {line}", node.name));
        }
    }
    Ok(())
}

/// Follows "Repair a damaged database" in the manual.
fn rebuild_if_broken(world: &World, vault: &'static Vault, model: &Model<'_>) -> Result {
    let is_sound = || require_records(world, vault, model).and_then(|()| require_no_others(vault, model));
    if let Err(why) = retry(SELF_REPAIR_LIMIT, is_sound)
        && [BROKEN, NOT_STARTED].iter().any(|message| vault.node.logged(message, Duration::ZERO).is_some())
    {
        note(format_args!("the damaged vault of {} is rebuilt: {why}", vault.node.name));
        count("vault: rebuilt after damage");
        vault.node.stop();
        vault.node.wipe_vault()?;
        vault.node.start();
    }
    Ok(())
}

/// Reads all records, and returns an error if the vault lacks one that it must have.
fn require_records(world: &World, vault: &'static Vault, model: &Model<'_>) -> Result {
    let min_height = model.chain.height();
    let records = block_on(async {
        let collection = vault.open(&tokens::sdk([vault.node.url()]).build()?)?.with_min_height(min_height);
        if model.is_member(vault.organisation()) {
            return Ok(list(collection.list(), &model.written).await?);
        }
        let mut records = Vec::new();
        for written in &model.written {
            records.push(collection.get(written.commitment).await?);
        }
        Ok(records)
    })?;
    let time_ms = vault.node.client.block(None)?.block.header.timestamp_ms;
    let reads: Vec<_> = records.into_iter().map(|record| Read { vault, min_height, record }).collect();
    reads.iter().for_each(|read| model.check_before(read, time_ms));
    let vaults = world.vaults();
    for written in model.written.iter().filter(|written| model.must_have(vault, written, &vaults)) {
        let id = written.commitment;
        let state = reads.iter().find(|read| read.record.commitment == id).map(|read| read.record.state);
        if state == Some(RecordState::Available) {
            check_was_never_destroyed(vault, written);
        } else if !model.is_expired(id, time_ms) {
            return Err(format!("the record {id} is {state:?}").into());
        }
    }
    Ok(())
}

/// Returns an error if the vault stores more committed records than are live and open to its organisation.
fn require_no_others(vault: &Vault, model: &Model<'_>) -> Result {
    let mut call = PrivateStatus::default();
    call.local = true;
    let client = || tokens::sdk([vault.node.url()]).build();
    let status = block_on(async { Ok(vault.connect(&client()?)?.ask(&call).await?) })?;
    let commitments = model.written.iter().map(|written| written.commitment);
    let live = commitments.filter(|id| model.is_live(*id, model.chain.height()));
    let allowed = live.filter(|id| model.may_have(vault.organisation(), *id)).count() as u64;
    let is_member = model.is_member(vault.organisation());
    for found in status.collections {
        let retained = if is_member { 0 } else { found.retained };
        if !model.was_member(vault.organisation()) || found.stored > allowed + found.pending + retained {
            return Err(format!("it may store {allowed} committed records, but reports {found:?}").into());
        }
    }
    Ok(())
}

/// Checks that an available record has never needed a repair, unless the vault's disk was at fault.
fn check_was_never_destroyed(vault: &Vault, written: &Written) {
    let warning = format!("Check the disk record={}", written.commitment);
    if let Some(line) = vault.node.logged(&warning, written.asked)
        && vault.has_kept_its_disk(written.asked)
    {
        fail("destroyed-record", format_args!("{}: {line}", vault.node.name));
    }
}

/// Searches a file or a directory tree. The running node may delete files meanwhile.
fn check_no_plain_text(path: &Path) {
    if let Ok(entries) = fs::read_dir(path) {
        return entries.flatten().for_each(|entry| check_no_plain_text(&entry.path()));
    }
    let bytes = fs::read(path).unwrap_or_default();
    let (first, others) = SECRET.as_bytes().split_at(1);
    // Unlike an iterator, `skip_until` is fast in a build without optimisation.
    let mut rest = bytes.as_slice();
    while rest.skip_until(first[0]).is_ok_and(|skipped| skipped > 0) {
        if rest.starts_with(others) {
            fail("plain-text", format_args!("{} contains a record's field", path.display()));
        }
    }
}
