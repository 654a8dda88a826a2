//! Removes anything from the node's directory that could block its restart during proactive recovery or let an intruder
//! back in. Rules such as R47 are in `docs/internals/protocol.md`.

use crate::error::SupervisorError;
use quorate_config::{ConfigFile, newcomers_folder, webhooks};
use quorate_genesis::{HotKeys, KeyFile, KeyKind, SecretFile, member};
use quorate_ledger::{LedgerError, ResourceShortage};
use quorate_platform::ErrorContext;
use quorate_signer::{NodeTicket, VoteJournal};
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

/// The directory depth to which the node's home is cleaned up. It exceeds the depth of the node's own files.
const LEVELS: usize = 6;

/// Cleans up the node's directory, and returns a description of each problem that it found. `clean` is the
/// directory of the supervisor's trusted copies of the node's files.
pub(crate) fn clean_home(home: &Path, clean: &Path) -> Result<Vec<String>, SupervisorError> {
    let mut had_obstacles = false;
    // The vault's records and key stay, because nothing could replace them. The vault checks its records itself.
    let vault = ConfigFile::load(clean)?.vault.map(|vault| vault.directory_path(home));
    let own = ["keys", "data", "peers", "audit", "card.json", "admin.token"].map(|name| home.join(name));
    for path in own.into_iter().chain(vault) {
        had_obstacles |= remove_obstacles(&path, LEVELS).map_err(SupervisorError::file("clean up", &path))?;
    }
    let mut descriptors = listed(&newcomers_folder(home));
    descriptors.retain(|path| path.extension().is_some_and(|ending| ending == "json" || ending == "peer"));
    descriptors.iter().try_for_each(|descriptor| remove(descriptor))?;
    // An intruder may have read or chosen this token. The node generates a new one.
    remove(&home.join("admin.token"))?;
    retire_index(&home.join("data/history"))?;
    // A planted consumer would block pruning and state transfer. The only genuine ones belong to webhooks, and the node
    // registers those again from the cursors in data/webhooks.json.
    let consumers = home.join("data/consumers");
    let had_consumers = consumers.symlink_metadata().is_ok() && !clean.join(webhooks::FILE).exists();
    remove(&consumers)?;
    let found = [
        (
            had_consumers,
            "the block consumer positions in data/consumers were removed, because a supervised node has no \
             consumers",
        ),
        (
            had_obstacles,
            "special files were removed from the node's directory, or file permissions that locked the node \
             out were reset",
        ),
        (
            !descriptors.is_empty(),
            "the peer files in peers/ were removed. A validator that is waiting to join must be approved \
             again, and observers must be listed in the `peers` setting",
        ),
        (
            !has_signer(clean) && drop_unsound_keys(home)?,
            "a consensus key, network key or vote log was damaged or missing, so the affected keys are no \
             longer used",
        ),
    ];
    Ok(found.into_iter().filter(|(is_so, _)| *is_so).map(|(_, what)| what.to_owned()).collect())
}

/// Returns whether the node has a remote signer, and so never reads the keys in its own directory.
pub(crate) fn has_signer(clean: &Path) -> bool {
    clean.join(NodeTicket::FILE).exists()
}

/// Makes the node rebuild its index from the verified ledger, because nothing proves that the index is complete.
/// The old index stays for that rebuild, which verifies everything that it takes from it.
fn retire_index(index: &Path) -> Result<(), SupervisorError> {
    if !index.is_dir() || index.is_symlink() {
        return remove(index);
    }
    let kept = |outcome: io::Result<Option<PathBuf>>| match outcome {
        Ok(kept) => Ok(kept),
        Err(error) if ResourceShortage::from_io_error(&error).is_some_and(ResourceShortage::is_temporary) => {
            Err(SupervisorError::file("move aside", index)(error))
        }
        // Any other error is tolerated, because an intruder could provoke it to make every recovery fail.
        Err(error) => {
            tracing::warn!(%error, "cannot set an index of lists and history aside, so it is removed");
            Ok(None)
        }
    };
    let old = kept(quorate_history::set_aside(index).map(Some))?;
    let damaged = kept(quorate_history::distrust_damaged(index))?;
    // The directory may be a mount point, whose lost+found belongs to root.
    let is_kept =
        |path: &PathBuf| path.ends_with("lost+found") || old.iter().chain(&damaged).any(|kept| kept == path);
    listed(index).iter().filter(|path| !is_kept(path)).try_for_each(|path| remove(path))
}

fn listed(directory: &Path) -> Vec<PathBuf> {
    fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
}

/// Removes a file, symbolic link or directory tree, if it exists.
pub(crate) fn remove(path: &Path) -> Result<(), SupervisorError> {
    let Ok(metadata) = path.symlink_metadata() else { return Ok(()) };
    if metadata.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }
        .map_err(SupervisorError::file("remove", path))
}

/// Overwrites and removes a key file. A link or directory in its place is only removed, because it may lead anywhere.
fn erase(path: &Path) -> Result<(), SupervisorError> {
    if path.symlink_metadata().is_ok_and(|file| file.is_file())
        && let Err(error) = SecretFile::erase(path)
    {
        // This is no error, because an intruder could make every recovery fail with another user's file.
        tracing::warn!(%error, "cannot overwrite a key file, so it is only removed");
    }
    remove(path)
}

/// Erases a consensus key and its vote log. The network key stays until the key rotation is complete, because it
/// may be the only one that peers admit, even if an interrupted rotation has left others.
pub(crate) fn erase_consensus_key(keys: &HotKeys) -> Result<(), SupervisorError> {
    erase(&keys.files().path(KeyKind::Consensus))?;
    remove(&keys.files().record())
}

/// Removes named pipes and other special files that would block a reader, and restores the owner's
/// permissions. Returns whether it found anything. A link to a directory is followed only at the top level,
/// where operators use one for another disk.
fn remove_obstacles(path: &Path, levels: usize) -> io::Result<bool> {
    let Ok(metadata) = path.metadata() else { return Ok(false) };
    if !metadata.is_file() && !metadata.is_dir() {
        return fs::remove_file(path).map(|()| true);
    }
    if path.is_symlink() && levels < LEVELS {
        return Ok(false);
    }
    let needed = match path.parent() {
        _ if metadata.is_dir() => 0o700,
        // Operators install keys read-only.
        Some(parent) if parent.ends_with("keys") => 0o400,
        _ => 0o600,
    };
    let mode = metadata.permissions().mode();
    let mut found =
        mode & needed != needed && fs::set_permissions(path, Permissions::from_mode(mode | needed)).is_ok();
    for inner in if levels > 0 { listed(path) } else { Vec::new() } {
        found |= remove_obstacles(&inner, levels - 1)?;
    }
    Ok(found)
}

/// Lists the key files of one kind, each with the part of its file name that follows the kind.
fn key_files(home: &Path, kind: KeyKind) -> impl Iterator<Item = (String, PathBuf)> {
    listed(&home.join("keys")).into_iter().filter_map(move |path| {
        let rest = path.file_name()?.to_str()?.strip_prefix(&kind.to_string())?.to_owned();
        rest.ends_with(".json").then_some((rest, path))
    })
}

/// Erases unreadable key files, and consensus keys whose vote log or network key is damaged or missing. A key
/// without an intact vote log must never vote again (R47). A node without any network key gets a placeholder
/// that no peer admits, to run with until its key rotation is committed.
fn drop_unsound_keys(home: &Path) -> Result<bool, SupervisorError> {
    let mut found = false;
    for kind in [KeyKind::Consensus, KeyKind::Network] {
        for (_, path) in key_files(home, kind).filter(|(_, path)| KeyFile::load(path, kind).is_err()) {
            found = true;
            erase(&path)?;
        }
    }
    // A file that awaits its key's destruction in a token names a library, which an intruder may have chosen.
    let is_retired = |path: &PathBuf| path.extension().is_some_and(|ending| ending == "retired");
    listed(&home.join("keys")).into_iter().filter(is_retired).try_for_each(|path| erase(&path))?;
    for keys in HotKeys::found(home)? {
        // Check that the vote log (`record`) exists first, because opening a missing one would create it.
        let is_there = keys.files().check_record().is_ok() && keys.network().is_ok();
        match is_there.then(|| VoteJournal::open(&keys.files().record(), keys.files().owner())) {
            Some(Ok(_)) => continue,
            Some(Err(error)) if is_shortage_or_lock(&error) => return Err(error.into()),
            _ => found = true,
        }
        erase_consensus_key(&keys)?;
    }
    if HotKeys::network_keys(home)?.is_empty() {
        found = true;
        member::create_observer(home)?;
    }
    Ok(found)
}

/// Checks whether an error is caused by a resource shortage or a held lock, and so is no evidence of damaged
/// data.
pub(crate) fn is_shortage_or_lock(error: &LedgerError) -> bool {
    error.resource_shortage().is_some() || matches!(error, LedgerError::Locked(_))
}

/// Removes each of the node's peer-to-peer keys whose matching consensus key file is gone. It runs after a
/// key rotation has created new keys.
pub(crate) fn remove_orphaned_network_keys(home: &Path) -> Result<(), SupervisorError> {
    let is_lone = |(rest, path): &(String, PathBuf)| {
        let consensus = path.with_file_name(format!("{}{rest}", KeyKind::Consensus));
        // An `.erased` file means that the node is erasing both keys itself right now.
        !consensus.exists() && !consensus.with_extension("erased").exists()
    };
    key_files(home, KeyKind::Network).filter(is_lone).try_for_each(|(_, path)| erase(&path))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_genesis::OwnKeys;
    use rustix::fs::{CWD, Mode, mkfifoat};

    #[test]
    fn planted_consumer_positions_are_removed() {
        let home = tempfile::tempdir().unwrap();
        HotKeys::make(home.path()).unwrap();
        let consumers = home.path().join("data/consumers");
        fs::create_dir_all(&consumers).unwrap();
        assert!(
            clean_home(home.path(), home.path()).unwrap().concat().contains("data/consumers")
                && !consumers.exists()
        );
    }

    #[test]
    fn the_index_is_set_aside_and_a_link_in_its_place_is_not_followed() {
        let home = tempfile::tempdir().unwrap();
        HotKeys::make(home.path()).unwrap();
        let index = home.path().join("data/history");
        fs::create_dir_all(&index).unwrap();
        std::os::unix::fs::symlink(home.path().join("keys"), index.join("old")).unwrap();
        // The second recovery interrupts the rebuild.
        for content in ["first", "second"] {
            fs::write(index.join("manifest"), content).unwrap();
            fs::create_dir(index.join("manifest.new")).unwrap();
            assert_eq!(clean_home(home.path(), home.path()).unwrap(), [""; 0]);
            assert_eq!(listed(&index), [index.join("old")]);
            assert_eq!(fs::read_to_string(index.join("old/manifest")).unwrap(), "first");
        }

        let damaged = index.join(quorate_history::DAMAGED_DIRECTORY);
        fs::create_dir_all(damaged.join("7")).unwrap();
        std::os::unix::fs::symlink(home.path().join("keys"), damaged.join("8")).unwrap();
        clean_home(home.path(), home.path()).unwrap();
        assert!(damaged.join("7/untrusted").exists() && !home.path().join("keys/untrusted").exists());

        fs::remove_dir_all(&index).unwrap();
        std::os::unix::fs::symlink(home.path().join("keys"), &index).unwrap();
        clean_home(home.path(), home.path()).unwrap();
        assert!(!index.is_symlink() && !listed(&home.path().join("keys")).is_empty());
    }

    #[test]
    fn the_vault_keeps_its_key_and_records_and_loses_planted_pipes() {
        let home = tempfile::tempdir().unwrap();
        let path = |name: &str| home.path().join(name);
        HotKeys::make(home.path()).unwrap();
        fs::write(path("config.toml"), format!("[vault]\norganisation = '{:064}'", 1)).unwrap();
        fs::create_dir(path("vault")).unwrap();
        let kept = ["vault.key", "vault/records.sqlite"].map(path);
        kept.iter().for_each(|file| fs::write(file, "kept").unwrap());
        mkfifoat(CWD, path("vault/record-keys"), Mode::RUSR).unwrap();
        assert!(clean_home(home.path(), home.path()).unwrap().concat().contains("special files"));
        assert!(!path("vault/record-keys").exists());
        assert!(kept.iter().all(|file| fs::read(file).unwrap() == b"kept"));
    }

    #[test]
    fn a_node_with_a_remote_signer_gets_no_key_and_keeps_its_audit_log() {
        let home = tempfile::tempdir().unwrap();
        let path = |name: &str| home.path().join(name);
        fs::write(path(NodeTicket::FILE), NodeTicket::generate().as_bytes()).unwrap();
        fs::create_dir(path("audit")).unwrap();
        fs::write(path("audit/0000000001.jsonl"), "kept").unwrap();
        assert_eq!(clean_home(home.path(), home.path()).unwrap(), [""; 0]);
        assert!(!path("keys").exists());
        assert_eq!(fs::read(path("audit/0000000001.jsonl")).unwrap(), b"kept");
    }

    #[test]
    fn planted_key_files_that_name_a_command_are_removed() {
        use quorate_genesis::{KeyReference, StoredKey};
        let home = tempfile::tempdir().unwrap();
        let public = HotKeys::make(home.path()).unwrap().consensus().public();
        let planted = ["keys/consensus.json", "keys/consensus.retired"].map(|name| home.path().join(name));
        let key =
            StoredKey::external(KeyKind::Consensus, public, KeyReference::Command(vec!["false".into()]));
        planted.iter().for_each(|path| key.write_new(path).unwrap());
        assert_eq!(clean_home(home.path(), home.path()).unwrap().len(), 1);
        assert!(planted.iter().all(|path| !path.exists()));
    }

    #[test]
    fn the_admin_token_is_discarded_and_read_only_keys_are_no_finding() {
        let home = tempfile::tempdir().unwrap();
        let key = HotKeys::make(home.path()).unwrap().files().path(KeyKind::Consensus);
        fs::set_permissions(key, Permissions::from_mode(0o400)).unwrap();
        let token = home.path().join("admin.token");
        fs::write(&token, "chosen by an intruder").unwrap();
        assert_eq!(clean_home(home.path(), home.path()).unwrap(), [""; 0]);
        assert!(!token.exists());
    }

    #[test]
    fn sound_keys_stay_and_nothing_keeps_the_node_from_starting() {
        type Harm = fn(&HotKeys);
        let harms: [(Harm, usize); 5] = [
            (|_| (), 1),
            (|keys| fs::write(keys.files().path(KeyKind::Consensus), "{").unwrap(), 0),
            (|keys| fs::remove_dir_all(keys.files().record()).unwrap(), 0),
            (|keys| fs::remove_file(keys.files().path(KeyKind::Network)).unwrap(), 0),
            (
                |keys| {
                    mkfifoat(
                        CWD,
                        keys.files().path(KeyKind::Network).with_file_name("network.json"),
                        Mode::RUSR,
                    )
                    .unwrap()
                },
                1,
            ),
        ];
        for (number, (harm, left)) in harms.into_iter().enumerate() {
            let home = tempfile::tempdir().unwrap();
            harm(&HotKeys::make(home.path()).unwrap());
            assert_eq!(clean_home(home.path(), home.path()).unwrap().len(), number.min(1), "harm {number}");
            assert_eq!(OwnKeys::load(home.path()).unwrap().hot().len(), left, "harm {number}");
        }
    }

    #[test]
    fn the_admitted_network_key_stays_until_a_pending_rotation_is_complete() {
        let home = tempfile::tempdir().unwrap();
        let [in_set, pending] = [(); 2].map(|()| HotKeys::make(home.path()).unwrap());
        fs::remove_dir_all(in_set.files().record()).unwrap();
        clean_home(home.path(), home.path()).unwrap();
        assert!(!in_set.files().path(KeyKind::Consensus).exists() && in_set.network().is_ok());
        remove_orphaned_network_keys(home.path()).unwrap();
        assert!(in_set.network().is_err() && pending.network().is_ok());
    }
}
