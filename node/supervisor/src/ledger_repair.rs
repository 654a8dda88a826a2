//! Repairs the ledger after the node has failed to start from trusted files during proactive recovery, by
//! discarding as little as possible.
//!
//! The node then rebuilds or fetches the missing part. A journal is moved aside and never deleted, because an archive
//! node's old blocks may exist nowhere else.

use crate::error::SupervisorError;
use crate::home_cleanup::{erase_consensus_key, has_signer, is_shortage_or_lock, remove};
use quorate_config::{ConfigFile, Notice, load_genesis};
use quorate_genesis::{Genesis, HotKeys};
use quorate_governance::{GovernanceError, check_trust};
use quorate_journal::{Disk, FsDisk};
use quorate_ledger::tools::{ToolError, VerifyOptions, complete_replacement};
use quorate_ledger::{GenesisState, LedgerOptions, MemoryStore, NativeExecutor, SledStore};
use quorate_platform::ErrorContext;
use quorate_platform::clock::now;
use quorate_platform::files::sync_parent_directory;
use quorate_signer::{SignerError, VoteJournal};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

/// The part of a ledger that is suspected of being damaged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum SuspectedDamage {
    /// No particular part is suspected. The node has exited, perhaps only because a port was in use, or it
    /// has reported damage before the recovery. The ledger is verified, and is moved aside only if that
    /// fails.
    Nothing,
    /// The state store is suspected, because the ledger failed its audit or crashed the process that opened
    /// it.
    Store,
    /// The block journal is suspected, because the ledger failed again with a state store that was rebuilt
    /// from it.
    Journal,
}

impl SuspectedDamage {
    pub(crate) const fn escalate(self) -> Self {
        match self {
            Self::Nothing => Self::Store,
            Self::Store | Self::Journal => Self::Journal,
        }
    }
}

/// Repairs the ledger as far as the suspected damage (`suspected`) requires, and returns a description of each
/// problem that it found. `home` is the node's directory, and `clean` has the supervisor's tamper-proof copies of its files.
pub(crate) fn repair_ledger(
    home: &Path,
    clean: &Path,
    suspected: SuspectedDamage,
) -> Result<Vec<String>, SupervisorError> {
    let document = load_genesis(clean)?.0;
    let data = home.join("data");
    let genesis = document.load_state(&clean.join("genesis.json"))?;
    let mut found = Vec::new();
    let held = if has_signer(clean) { Vec::new() } else { HotKeys::found(home)? };
    for keys in held.iter().filter(|keys| is_refused(keys, &document)) {
        erase_consensus_key(keys)?;
        found.push("consensus keys that did not match this chain were erased");
    }
    if unlink_store(&data)? {
        found.push("data/state was a symbolic link, which was removed. The state store is rebuilt");
    }
    let is_whole = suspected != SuspectedDamage::Journal && passes(verify_journal(&data, &genesis))?;
    if is_whole && suspected == SuspectedDamage::Store {
        delete_store(&data.join("state"))?;
        found.push("the state store was damaged, and is rebuilt from the block journal");
    } else if !is_whole || !passes(open(&data, &genesis, clean))? {
        set_aside(&data)?;
        found.push(
            "the journal of blocks was damaged or forged, so it was moved aside and the ledger is fetched \
             from peers again",
        );
    }
    Ok(found.into_iter().map(str::to_owned).collect())
}

/// Checks whether a node would refuse to start with these keys although their files are intact, because they
/// do not match the chain.
fn is_refused(keys: &HotKeys, genesis: &Genesis) -> bool {
    let set = genesis.validator_set();
    let validator = set.index_of(keys.consensus().public()).and_then(|index| set.get(index));
    let record = VoteJournal::was_taken_up(keys.files())
        .then(|| VoteJournal::of(keys.files(), genesis.chain_id(), false));
    validator
        .zip(keys.network().ok())
        .is_some_and(|(validator, network)| validator.network != network.public())
        || matches!(record, Some(Err(SignerError::VotedElsewhere { .. })))
}

/// Converts the result of a ledger check into whether the ledger is usable. A resource shortage remains an
/// error, because it says nothing about the ledger.
fn passes(trial: Result<(), SupervisorError>) -> Result<bool, SupervisorError> {
    match trial {
        Ok(()) => Ok(true),
        Err(SupervisorError::Ledger(error)) if is_shortage_or_lock(&error) => Err(error.into()),
        Err(
            error @ (SupervisorError::Ledger(_)
            | SupervisorError::LedgerDamaged(_)
            | SupervisorError::Governance(GovernanceError::Untrusted { .. })),
        ) => {
            tracing::error!(%error, "the ledger failed verification and cannot be used");
            Ok(false)
        }
        Err(error) => Err(error),
    }
}

fn verify_journal(data: &Path, genesis: &GenesisState) -> Result<(), SupervisorError> {
    let journal = data.join("journal/chain");
    let no_store = Box::new(MemoryStore::default());
    if !journal.is_dir() {
        return Ok(());
    }
    complete_replacement(data, genesis)?;
    let mut ignore_progress = |_, _, _| ControlFlow::Continue(());
    let options = VerifyOptions::default().with_executor(Arc::new(NativeExecutor));
    match options.verify_with(Arc::new(FsDisk), &journal, no_store, genesis, &mut ignore_progress) {
        Ok(verified) => match verified.findings.first_height() {
            Some(height) => Err(SupervisorError::LedgerDamaged(format!(
                "the block journal is damaged, starting at height {height}"
            ))),
            None => Ok(()),
        },
        Err(ToolError::Ledger(error)) => Err(error.into()),
        Err(error) => Err(SupervisorError::LedgerDamaged(error.to_string())),
    }
}

fn open(data: &Path, genesis: &GenesisState, clean: &Path) -> Result<(), SupervisorError> {
    let mut options = LedgerOptions { background: false, ..LedgerOptions::default() };
    // With another index level, opening the ledger would build or drop indexes.
    options.index =
        SledStore::read_checkpoint(&data.join("state")).map_or(options.index, |applied| applied.index);
    options.cache_bytes = ConfigFile::load(clean)?.ledger()?.cache_bytes;
    let opened = options.open(data, genesis)?;
    check_trust(Notice::read(clean)?.trust, &opened.reader)?;
    opened.reader.audit_changes(genesis, &mut || ControlFlow::Continue(()))?;
    Ok(())
}

/// Removes a symbolic link in the place of the state store, and returns whether there was one. An intruder may have
/// planted it, so that the repair deletes or moves files elsewhere.
fn unlink_store(data: &Path) -> Result<bool, SupervisorError> {
    let store = data.join("state");
    if store.is_symlink() { remove(&store).map(|()| true) } else { Ok(false) }
}

/// Deletes the state store, or whatever an intruder has put in the place of its directory.
fn delete_store(store: &Path) -> Result<(), SupervisorError> {
    if store.is_dir() {
        SledStore::delete(store).map_err(SupervisorError::file("remove", store))
    } else {
        remove(store)
    }
}

/// Moves the ledger aside, so that the node fetches it again. The vote logs stay in place.
fn set_aside(data: &Path) -> Result<(), SupervisorError> {
    let aside = data.join(format!("set-aside-{}", now()));
    FsDisk
        .create_dir_all(&aside.join("journal"))
        .map_err(SupervisorError::file("create the directory", &aside))?;
    let store = data.join("state");
    if store.symlink_metadata().is_ok() {
        SledStore::move_aside(&store)
            .and_then(|moved| sync_parent_directory(&moved))
            .map_err(SupervisorError::file("move aside", &store))?;
    }
    for part in
        ["journal/chain", "chain"].into_iter().filter(|part| data.join(part).symlink_metadata().is_ok())
    {
        let from = data.join(part);
        let to = aside.join(part);
        std::fs::rename(&from, &to)
            .and_then(|()| sync_parent_directory(&to))
            .and_then(|()| sync_parent_directory(&from))
            .map_err(SupervisorError::file("move aside", &from))?;
    }
    tracing::warn!(
        aside = %aside.display(),
        "moved the unusable ledger aside. You can delete that directory once the node has fetched all the \
         blocks that it should keep"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_in_the_place_of_the_store_is_removed_and_its_target_is_kept() {
        let data = tempfile::tempdir().unwrap();
        let target = tempfile::tempdir().unwrap();
        let store = data.path().join("state");
        std::fs::write(target.path().join("applied"), "other").unwrap();
        std::os::unix::fs::symlink(target.path(), &store).unwrap();
        assert!(unlink_store(data.path()).unwrap());
        assert!(!store.is_symlink() && target.path().join("applied").exists());
        std::fs::create_dir(&store).unwrap();
        assert!(!unlink_store(data.path()).unwrap() && store.is_dir());
    }
}
