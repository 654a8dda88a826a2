//! Replaces a consensus key with its final signed statement (the *seal*), by one `rename` over the key file.
//! The statement reports the validator's last blocks for a disaster recovery.
//!
//! The directory therefore holds the key or its seal, and never both. No program version can vote after the seal exists,
//! and no crash loses the seal. It is returned to the caller only after the rename.
//!
//! | State of `keys/` after a crash | Node | Next attempt |
//! | --- | --- | --- |
//! | `consensus.json` holds a key, perhaps beside `consensus.sealing` | votes | starts over and ignores `consensus.sealing` |
//! | `consensus.json` holds a seal | does not start | renames it |
//! | `consensus.seal` exists | follows the chain | returns it again |
//!
//! A key in a token or behind a command outlives its file, so that file is first copied to `consensus.destroy`. The copy is
//! acted on only once `consensus.seal` exists, and is removed when the key has been destroyed.

use super::inputs::{OldChain, begins_with, read_seal};
use crate::error::GovernanceError;
use quorate_consensus::SealedBlock;
use quorate_consensus::disaster_recovery::{
    FinalMessage, FinalStatement, FinalStatementError, SEAL_BLOCKS_MAX, SEAL_MAGIC,
};
use quorate_genesis::{HotKeyFiles, KeyKind, SecretFile, StoredKey};
use quorate_ledger::LedgerError;
use quorate_platform::ErrorContext;
use quorate_signer::{MemberKey, SecretSource, SignerError, VoteJournal};
use quorate_types::codec::List;
use quorate_types::crypto::Domain;
use quorate_types::{BlockHash, ChainId, Signature};
use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

/// The extension of the copy of a key file whose key is still to be destroyed in its token or behind its command.
const TO_DESTROY: &str = "destroy";

/// Replaces every consensus key that has an intact vote log with its final signed statement, which reports
/// its last blocks for a disaster recovery. Returns the reason for each key that it skipped.
///
/// A key in a PKCS#11 token gets its PIN from [`SecretSource::Environment`]. Call [`destroy_sealed_keys`] afterwards to remove
/// it from the token.
///
/// # Errors
/// Fails without changing anything if a vote log is in use or ahead of the ledger, or if a token or a command does not sign. Also
/// fails if a file cannot be written.
pub fn seal_keys(old: &OldChain, keys: &Path) -> Result<Vec<String>, GovernanceError> {
    for path in consensus_files(keys, "json")? {
        if begins_with(&path, SEAL_MAGIC)? {
            rename(&path, &path.with_extension("seal")).map_err(GovernanceError::file("rename", &path))?;
        }
    }
    let context = old.context()?;
    let tip = old.opened.ledger.tip().certificate.as_ref();
    let mut sealed = Vec::new();
    let mut problems = Vec::new();
    for key_files in HotKeyFiles::found(keys)? {
        let path = key_files.path(KeyKind::Consensus);
        let lost = |why: &str| {
            format!(
                "{}: {why}, so a final signed statement from this key could omit a committed block",
                path.display()
            )
        };
        if key_files.is_lost() {
            problems.push(lost("the key's vote log is lost"));
            continue;
        }
        key_files.check_record()?;
        let journal = VoteJournal::of(&key_files, context.chain, false).map_err(in_use)?;
        let state = journal.state();
        let bodies = bodies(old, state.highest_prepared.as_ref().map(|prepared| prepared.vote.block))?;
        let key = MemberKey::open(key_files.consensus(), &SecretSource::default())?;
        let mut failure = None;
        let message = FinalMessage::sign(&context, tip, &state, key.public(), |claims| {
            key.sign(Domain::ViewChange, context.chain, claims).unwrap_or_else(|error| {
                failure = Some(error);
                Signature([0; 64])
            })
        });
        if let Some(error) = failure {
            return Err(error.into());
        }
        match message {
            // Keep the vote log open, because its lock stops a node or signer from using the key until it is replaced.
            Ok(message) => sealed.push((seal_of(context.chain, vec![message], bodies)?, key_files, journal)),
            Err(error @ FinalStatementError::Lost) => problems.push(lost(&error.to_string())),
            Err(error) => {
                return Err(GovernanceError::Invalid(format!(
                    "cannot create a final signed statement from the vote log {}: {error}. First import the \
                     missing blocks from another member with `quorate ledger import`",
                    key_files.record().display()
                )));
            }
        }
    }
    for (statement, key_files, _journal) in sealed {
        replace_key(&key_files, &statement)?;
    }
    Ok(problems)
}

fn replace_key(key_files: &HotKeyFiles, statement: &FinalStatement) -> Result<(), GovernanceError> {
    let path = key_files.path(KeyKind::Consensus);
    let record = key_files.record();
    if key_files.consensus().reference().is_some() {
        let copy = path.with_extension(TO_DESTROY);
        SecretFile::erase(&copy)?;
        key_files.consensus().write_new(&copy)?;
    }
    replace_with_statement(&path, &statement.to_bytes())
        .map_err(GovernanceError::file("write the final signed statement over the key file", &path))?;
    // Without its vote log, a restored copy of the key cannot vote here either.
    fs::remove_dir_all(&record).map_err(GovernanceError::file("remove", &record))
}

/// Destroys, in their PKCS#11 tokens, the consensus keys that [`seal_keys`] has replaced. Returns the reason for each key that
/// still exists, such as a key behind an external command. It can be called again.
///
/// # Errors
/// Fails if a file cannot be read or removed.
pub fn destroy_sealed_keys(keys: &Path, pin: &SecretSource) -> Result<Vec<String>, GovernanceError> {
    let mut problems = Vec::new();
    for path in consensus_files(keys, TO_DESTROY)? {
        // An attempt that was interrupted before it stored the statement still needs the key.
        if !path.with_extension("seal").exists() {
            continue;
        }
        let key = StoredKey::load(&path, KeyKind::Consensus)?;
        let public = key.public();
        match MemberKey::destroy(&key, pin) {
            Ok(true) => SecretFile::erase(&path)?,
            Ok(false) => problems.push(format!(
                "the consensus key {public} was not generated by Quorate, so destroy it in its token or key service"
            )),
            Err(error) => problems.push(format!(
                "the consensus key {public} is still in its token: {error}. Run this command again, or destroy the key \
                 with your vendor's tools"
            )),
        }
    }
    Ok(problems)
}

/// Selects the uncommitted block bodies for a validator's final signed statement in a disaster recovery:
/// those that lead to the highest prepared block, and then the newest.
fn bodies(old: &OldChain, prepared: Option<BlockHash>) -> Result<Vec<SealedBlock>, GovernanceError> {
    let path = prepared.map(|hash| old.opened.ledger.uncommitted_path(hash)).transpose()?.flatten();
    let mut bodies = BTreeMap::new();
    for block in path.iter().flatten().chain(old.opened.uncommitted.iter().rev()) {
        if bodies.len() < SEAL_BLOCKS_MAX {
            bodies.insert((block.header.height, block.hash()), block.clone());
        }
    }
    Ok(bodies.into_values().filter_map(SealedBlock::new).collect())
}

fn replace_with_statement(key: &Path, statement: &[u8]) -> io::Result<()> {
    let secret = SecretFile::open(key)?;
    let unfinished = key.with_extension("sealing");
    let mut file =
        OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&unfinished)?;
    file.write_all(statement)?;
    file.sync_all()?;
    rename(&unfinished, key)?;
    secret.overwrite()?;
    rename(key, &key.with_extension("seal"))
}

/// Renames a file within one directory, and makes the rename durable.
fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    to.parent().map_or(Ok(()), |directory| File::open(directory)?.sync_all())
}

/// Returns the final signed statements (reports of the last blocks, for disaster recovery) of all consensus
/// keys that the directory had on this chain, merged into one.
///
/// # Errors
/// Fails if a statement cannot be read.
pub fn kept_seal(keys: &Path, chain: ChainId) -> Result<Option<FinalStatement>, GovernanceError> {
    // A statement's `words` are its signed messages, one for each consensus key.
    let mut words = Vec::new();
    let mut blocks = BTreeMap::new();
    for path in consensus_files(keys, "seal")? {
        let statement = read_seal(&path)?;
        if statement.chain == chain {
            words.extend(statement.words.into_inner());
            blocks
                .extend(statement.blocks.iter().map(|block| ((block.height(), block.hash()), block.clone())));
        }
    }
    (!words.is_empty()).then(|| seal_of(chain, words, blocks.into_values().collect())).transpose()
}

fn seal_of(
    chain: ChainId,
    words: Vec<FinalMessage>,
    blocks: Vec<SealedBlock>,
) -> Result<FinalStatement, GovernanceError> {
    let statement =
        List::new(words).and_then(|words| Ok(FinalStatement { chain, words, blocks: List::new(blocks)? }));
    statement.map_err(|error| {
        GovernanceError::Invalid(format!(
            "the final signed statements of this validator's keys are too large to merge into one file \
             ({}). Send the files keys/*.seal to the other members instead",
            error.0
        ))
    })
}

/// Returns the files `keys/consensus*.ENDING`, sorted by name. As everywhere in this file, the parameter `keys` is the
/// directory that contains `keys/`.
fn consensus_files(keys: &Path, ending: &str) -> Result<Vec<PathBuf>, GovernanceError> {
    let directory = keys.join("keys");
    let listed =
        fs::read_dir(&directory).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    let mut paths: Vec<PathBuf> = listed.map_err(GovernanceError::file("list", &directory))?;
    paths.retain(|path| {
        path.extension().is_some_and(|found| found == ending)
            && path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"consensus"))
    });
    paths.sort();
    Ok(paths)
}

fn in_use(error: SignerError) -> GovernanceError {
    match error {
        SignerError::VoteLog(LedgerError::Locked(path)) => GovernanceError::Invalid(format!(
            "{} is in use by another process, so stop the node and its signer first",
            path.display()
        )),
        other => other.into(),
    }
}
