//! Creates, verifies and restores backups of a ledger.

use crate::error::{Error, reject};
use crate::ledger::{genesis_state, is_piped, open_input};
use crate::node::raise_file_limit;
use crate::session::User;
use flate2::Compression;
use flate2::bufread::MultiGzDecoder;
use flate2::write::GzEncoder;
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
use quorate_platform::files::folder_of;
use quorate_platform::interruption::{Temporary, create_file, passively, uninterrupted};
use quorate_platform::leftovers::remove_abandoned;
use quorate_platform::output::quoted;
use quorate_platform::ownership::OwnerGuard;
use quorate_types::proof::Pin;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, ErrorKind, IsTerminal, Read, Write};
use std::path::Path;
use std::sync::Arc;
use tempfile::TempDir;

/// The first byte of a gzip stream.
const GZIP: u8 = 0x1f;
/// The entries of a data directory that make up a ledger, in the order in which a restore moves them into
/// place. The state store comes last, because it can be rebuilt from the others.
const LEDGER: [&str; 3] = ["chain", "journal/chain", "state"];

/// Writes a backup of the ledger in a node directory to a new file, or to standard output if `to` is `-`. The node may be running.
pub fn create(home: &Path, to: &Path, user: &dyn User) -> Result<Backup, Error> {
    let genesis = genesis_state(&home.join("genesis.json"))?;
    let mut meter = user.meter()?;
    // The backup keeps the journal segments above the snapshot open.
    raise_file_limit();
    let mut write = |sink: &mut dyn Write| {
        let mut packed = GzEncoder::new(BufWriter::new(sink), Compression::fast());
        let made = create_backup(&home.join("data"), &genesis, &mut packed, &mut *meter);
        let made = made.and_then(|made| Ok(packed.finish()?.flush().map(|()| made)?));
        made.map_err(|error| match error {
            BackupError::Io(error) => Error::file("write", to)(error),
            BackupError::Tool(error) => Error::from(*error),
            other => Error::LedgerDamaged(format!(
                "{other}. Run `quorate ledger verify` to check the ledger for damage"
            )),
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
    passively(|| create_file(to, 0o600, |file| write(file)))
}

/// Checks a backup by restoring it into a temporary directory in `scratch`. It is read from standard input if `from` is `-`, and
/// rejected unless it ends with the checkpoint `trust`.
pub fn verify(
    from: &Path,
    trust: Option<Pin>,
    genesis: &Path,
    scratch: &Path,
    user: &dyn User,
) -> Result<Backup, Error> {
    unpack(from, trust, &genesis_state(genesis)?, scratch, user)
        .map(|(_registered, _directory, backup)| backup)
}

/// Restores the ledger of a node directory from a backup, as [`verify`] reads it.
pub fn restore(from: &Path, trust: Option<Pin>, home: &Path, user: &dyn User) -> Result<Backup, Error> {
    let genesis = genesis_state(&home.join("genesis.json"))?;
    let data = home.join("data");
    // A restore that was killed between two of its last steps has left both a ledger and a temporary directory.
    remove_abandoned(&data);
    if LEDGER[1..].iter().any(|part| data.join(part).exists()) {
        let why = "this directory already contains a ledger. To replace it, stop the node and move \
                   journal/chain and state elsewhere. Leave all other files in place, especially the vote \
                   log in journal/votes";
        return Err(Error::in_file(&data, why.to_owned()));
    }
    {
        // A new directory gets its owner at once, so that it is right for the next attempt if this one is killed.
        let _owner = OwnerGuard::new(data.clone());
        FsDisk.create_dir_all(&data.join("journal")).map_err(Error::file("create", &data))?;
    }
    let _owner = OwnerGuard::new(data.clone());
    restrict_data(home);
    let (_registered, scratch, backup) = unpack(from, trust, &genesis, &data, user)?;
    for requirement in
        Requirement::ALL.into_iter().filter(|requirement| requirement.is_recorded(scratch.path()))
    {
        requirement.record(&data)?;
    }
    let install = |part| {
        let to = data.join(part);
        let moved = fs::rename(scratch.path().join(part), &to);
        moved.and_then(|()| File::open(folder_of(&to))?.sync_all()).map_err(Error::file("create", &to))
    };
    passively(|| uninterrupted(|| LEDGER.into_iter().try_for_each(install)))?;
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
    from: &Path,
    trust: Option<Pin>,
    genesis: &GenesisState,
    within: &Path,
    user: &dyn User,
) -> Result<(Temporary, TempDir, Backup), Error> {
    let source = open(from)?;
    let mut meter = user.meter()?;
    let (registered, scratch) = passively(|| Temporary::directory(within, "restoring-"))?;
    let executor = Arc::new(EvmExecutor::default());
    let restored =
        restore_backup_with_executor(scratch.path(), genesis, source, trust, executor, &mut *meter);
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
pub fn after_restore(home: &Path) -> String {
    let consensus_keys = HotKeyFiles::found(home).unwrap_or_default();
    let has_signer = ConfigFile::load(home).is_ok_and(|settings| settings.signer.is_some());
    let is_observer = consensus_keys.is_empty()
        && !member::card_path(home).exists()
        && HotKeys::network_keys(home).is_ok_and(|keys| !keys.is_empty());
    // A failed `validator renew` leaves a key that the chain never had.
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
