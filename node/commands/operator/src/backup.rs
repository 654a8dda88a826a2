//! `quorate backup`, which creates, verifies and restores backups of a ledger.

use crate::error::{Error, reject};
use crate::ledger::stopped::{genesis_state, is_piped, open_input};
use crate::node::file_limit::raise_file_limit;
use crate::progress::ProgressDisplay;
use clap::{Args, Subcommand};
use flate2::Compression;
use flate2::bufread::MultiGzDecoder;
use flate2::write::GzEncoder;
use quorate_client_commands::format_bytes;
use quorate_config::{ConfigFile, Requirement};
use quorate_evm::EvmExecutor;
use quorate_genesis::{HotKeyFiles, HotKeys, member};
use quorate_journal::{Disk, FsDisk};
use quorate_ledger::GenesisState;
use quorate_ledger::tools::{
    ARCHIVE_MAGIC, Backup, BackupError, ToolError, create_backup, restore_backup_with_executor,
};
use quorate_platform::ErrorContext;
use quorate_platform::data_permissions::restrict_data;
use quorate_platform::files::parent_directory;
use quorate_platform::interruption::{Temporary, create_file, uninterrupted};
use quorate_platform::leftovers::remove_abandoned;
use quorate_platform::output::{Output, quoted, table};
use quorate_platform::ownership::OwnerGuard;
use quorate_types::proof::TrustedCheckpoint;
use serde_json::json;
use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, ErrorKind, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};
use tempfile::TempDir;

/// Everything in a node directory that a backup does not contain, apart from the vault.
const LEFT_OUT: &str = "keys, vote log, validator descriptor, genesis files, settings, tokens, TLS files, peers/,\n\
                        blocks before the snapshot, the index of lists and history, webhooks and their cursors,\n\
                        consumer positions, evidence of double signing, and the mempool";

/// The first byte of a gzip stream.
const GZIP: u8 = 0x1f;

/// The entries of a data directory that make up a ledger, in the order in which a restore moves them into
/// place. The state store comes last, because it can be rebuilt from the others.
const LEDGER: [&str; 3] = ["chain", "journal/chain", "state"];

#[derive(Debug, Subcommand)]
pub enum BackupCommand {
    /// Write a backup of the ledger, even while the node runs.
    ///
    /// The backup is one gzip stream with the newest state snapshot, its proofs and the blocks after it. It
    /// contains nothing else, so no keys, settings, older blocks or private records. The command lists what
    /// it leaves out. To save older blocks, use `quorate ledger export`. To save a vault's records, use
    /// `quorate private export --all`.
    #[command(visible_alias = "save")]
    Create {
        /// The node directory.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
        /// The backup file to write, or `-` for standard output. An existing file is never overwritten.
        #[arg(long, value_name = "FILE|-")]
        to: PathBuf,
    },
    /// Check a backup by restoring it into a temporary directory.
    Verify {
        #[command(flatten)]
        source: Source,
        /// The chain's genesis document.
        #[arg(long, env = "QUORATE_GENESIS", value_name = "FILE")]
        genesis: PathBuf,
        /// A directory with enough free space for the restored ledger [default: the system's temporary
        /// directory].
        #[arg(long, value_name = "DIR")]
        scratch: Option<PathBuf>,
    },
    /// Restore a node's ledger from a backup.
    ///
    /// The command verifies the state snapshot and executes the blocks after it. A validator that has also
    /// lost its consensus key or its vote log must rotate its keys afterwards.
    Restore {
        #[command(flatten)]
        source: Source,
        /// The node directory. It must contain genesis.json and no ledger.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
    },
}

#[derive(Debug, Args)]
pub struct Source {
    /// The backup file to read, or `-` for standard input.
    #[arg(long, value_name = "FILE|-")]
    from: PathBuf,
    /// A trusted checkpoint: the backup's last epoch and the hash of its validator set. The backup is
    /// rejected if it does not match. Use this if someone else could have modified the file.
    #[arg(long, value_name = "EPOCH:HASH")]
    trust: Option<TrustedCheckpoint>,
}

pub(crate) fn run(command: &BackupCommand, output: Output) -> Result<(), Error> {
    let mut notes = Vec::new();
    let (path, backup) = match command {
        BackupCommand::Create { home, to } => {
            let genesis = quoted(&home.join("genesis.json"));
            let vault =
                "not included, and neither is its key. Save its records with `quorate private export --all`";
            notes.push(("left out", LEFT_OUT.to_owned()));
            notes.extend(has_vault(home).then(|| ("vault", vault.to_owned())));
            notes.push(("next", format!("quorate backup verify --from {} --genesis {genesis}", quoted(to))));
            (to, create(home, to, output)?)
        }
        BackupCommand::Verify { source, genesis, scratch } => {
            let scratch = scratch.clone().unwrap_or_else(std::env::temp_dir);
            let verdict = "valid: the backup was restored, and its state matches the commit certificate";
            notes.push(("verdict", verdict.to_owned()));
            let (_registered, _directory, backup) =
                unpack(source, &genesis_state(genesis)?, &scratch, output)?;
            (&source.from, backup)
        }
        BackupCommand::Restore { source, home } => {
            let restored = restore(source, home, output)?;
            let vault = "not restored. It fetches missing records from the other members' vaults";
            notes.extend(has_vault(home).then(|| ("vault", vault.to_owned())));
            notes.push(("next", after_restore(home)));
            (&source.from, restored)
        }
    };
    // `base` is the state snapshot, and `tip` the height of the last block.
    let Backup { base, tip, timestamp_ms, epoch } = backup;
    let blocks = tip.0 - base.map_or(0, |base| base.height.0);
    let snapshot = base.map(|base| format!("at height {}, {}", base.height, format_bytes(base.bytes)));
    let rows = vec![
        ("backup", path.display().to_string()),
        ("snapshot", snapshot.unwrap_or_else(|| "none yet".to_owned())),
        ("blocks", format!("{blocks}, up to height {tip} of {}, in epoch {epoch}", timestamp_ms.utc())),
    ];
    let text = table(&[rows, notes].concat());
    if matches!(command, BackupCommand::Create { .. }) && is_piped(path) {
        output.progress(text.trim_end());
        return Ok(());
    }
    let json = json!({
        "backup": path.to_string_lossy(), "base_height": base.map(|base| base.height), "blocks": blocks, "height": tip,
        "timestamp_ms": timestamp_ms, "epoch": epoch,
    });
    Ok(output.answer(&text, &json)?)
}

fn has_vault(home: &Path) -> bool {
    ConfigFile::load(home).is_ok_and(|settings| settings.vault.is_some())
}

/// Writes a backup of the ledger in a node directory to a new file, or to standard output if `to` is `-`. The node may be running.
fn create(home: &Path, to: &Path, output: Output) -> Result<Backup, Error> {
    let genesis = genesis_state(&home.join("genesis.json"))?;
    let mut progress = ProgressDisplay::new(output)?;
    // The backup keeps the journal segments above the snapshot open.
    raise_file_limit();
    let mut write = |sink: &mut dyn Write| {
        let mut packed = GzEncoder::new(BufWriter::new(sink), Compression::fast());
        let made = create_backup(&home.join("data"), &genesis, &mut packed, &mut progress);
        let made = made.and_then(|made| Ok(packed.finish()?.flush().map(|()| made)?));
        made.map_err(|error| match error {
            BackupError::Io(error) => Error::file("write", to)(error),
            BackupError::Tool(error) => Error::from(*error),
            other => {
                Error::Usage(format!("{other}. Run `quorate ledger verify` to check the ledger for damage"))
            }
        })
    };
    if is_piped(to) {
        if io::stdout().is_terminal() {
            return reject(
                "cannot write a binary backup to a terminal. Give --to a file name, or redirect standard \
                 output",
            );
        }
        return write(&mut io::stdout().lock());
    }
    create_file(to, 0o600, |file| write(file))
}

/// Restores the ledger of a node directory from a backup.
fn restore(source: &Source, home: &Path, output: Output) -> Result<Backup, Error> {
    let genesis = genesis_state(&home.join("genesis.json"))?;
    let data = home.join("data");
    // A restore that was killed between two of its last steps has left both a ledger and a temporary directory.
    remove_abandoned(&data);
    // The file `chain` only names the chain, so it is not yet a ledger.
    if LEDGER[1..].iter().any(|part| data.join(part).exists()) {
        let why = "this directory already contains a ledger. To replace it, stop the node and move \
                   journal/chain and state elsewhere. Leave all other files in place, especially the vote \
                   log in journal/votes";
        return Err(Error::in_file(&data, why.to_owned()));
    }
    {
        // Dropping the guard gives new files to the node's user. That happens at once here, so that a new directory has the right
        // owner for the next attempt if this one is killed.
        let _owner = OwnerGuard::new(data.clone());
        FsDisk.create_dir_all(&data.join("journal")).map_err(Error::file("create", &data))?;
    }
    let _owner = OwnerGuard::new(data.clone());
    restrict_data(home);
    let (_registered, scratch, backup) = unpack(source, &genesis, &data, output)?;
    // A requirement is a marker file which records that clients must use, for example, tokens or TLS.
    for requirement in
        Requirement::ALL.into_iter().filter(|requirement| requirement.is_recorded(scratch.path()))
    {
        requirement.record(&data)?;
    }
    let install = |part| {
        let to = data.join(part);
        let moved = fs::rename(scratch.path().join(part), &to);
        moved.and_then(|()| File::open(parent_directory(&to))?.sync_all()).map_err(Error::file("create", &to))
    };
    uninterrupted(|| LEDGER.into_iter().try_for_each(install))?;
    Ok(backup)
}

/// Opens a backup for reading, whether or not it is still compressed.
fn open(from: &Path) -> Result<Box<dyn Read>, Error> {
    let (mut raw, _) = open_input(from)?;
    match raw.fill_buf().map_err(Error::file("read", from))? {
        [GZIP, ..] => Ok(Box::new(BufReader::new(MultiGzDecoder::new(raw)))),
        start if start.starts_with(ARCHIVE_MAGIC) => Err(Error::in_file(
            from,
            "this is a block archive, not a backup. Load it with `quorate ledger import`",
        )),
        _ => Ok(Box::new(raw)),
    }
}

/// Restores a backup into a temporary data directory inside `within`, which is removed when it is dropped or when a signal ends
/// the process. After a kill, the next command that writes beside it removes it.
fn unpack(
    source: &Source,
    genesis: &GenesisState,
    within: &Path,
    output: Output,
) -> Result<(Temporary, TempDir, Backup), Error> {
    let from = &source.from;
    let input = open(from)?;
    let mut progress = ProgressDisplay::new(output)?;
    let (registered, scratch) = Temporary::directory(within, "restoring-")?;
    let executor = Arc::new(EvmExecutor::default());
    let restored =
        restore_backup_with_executor(scratch.path(), genesis, input, source.trust, executor, &mut progress);
    let why = match restored {
        Ok(backup) => return Ok((registered, scratch, backup)),
        Err(BackupError::Tool(error)) if matches!(*error, ToolError::Ledger(_) | ToolError::Interrupted) => {
            return Err(Error::from(*error));
        }
        Err(BackupError::Io(error)) if error.kind() == ErrorKind::UnexpectedEof => {
            "the backup is truncated".to_owned()
        }
        Err(error) => error.to_string(),
    };
    Err(Error::in_file(
        from,
        format!("{why}. Nothing was restored. You can use a backup of this chain from any member"),
    ))
}

/// Returns the next step after a restore, which depends on the keys in the node directory.
fn after_restore(home: &Path) -> String {
    let consensus_keys = HotKeyFiles::found(home).unwrap_or_default();
    let has_signer = ConfigFile::load(home).is_ok_and(|settings| settings.signer.is_some());
    let is_observer = consensus_keys.is_empty()
        && !member::card_path(home).exists()
        && HotKeys::network_keys(home).is_ok_and(|keys| !keys.is_empty());
    // A key can vote if the descriptor names it or the node has used it. A failed `validator renew` leaves one that the chain
    // never had.
    let named = member::load_card(&member::card_path(home)).ok().map(|card| card.validator.consensus);
    let can_vote = |keys: &HotKeyFiles| {
        !keys.is_lost()
            && (named == Some(keys.consensus().public()) || quorate_signer::VoteJournal::was_taken_up(keys))
    };
    if has_signer || is_observer {
        "start the node".to_owned()
    } else if consensus_keys.iter().any(can_vote) {
        "start the node. Its consensus key and vote log are in place, so it needs new keys only if\n\
         you restored these two from a copy as well"
            .to_owned()
    } else {
        format!(
            "this directory has no consensus key with a vote log. If the node is a validator, rotate its \
             keys:\n  \
             quorate validator renew --home {} --identity FILE --key ACCOUNT_KEY --rpc ANOTHER_NODE\n\
             then start the node",
            quoted(home)
        )
    }
}
