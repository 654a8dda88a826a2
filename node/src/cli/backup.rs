//! `quorate backup`.

use super::progress::bytes;
use super::terminal::Terminal;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_config::ConfigFile;
use quorate_ledger::tools::Backup;
use quorate_platform::output::{Output, quoted, table};
use quorate_procedures::backup;
use quorate_procedures::ledger::is_piped;
use quorate_types::proof::Pin;
use serde_json::json;
use std::path::{Path, PathBuf};

/// Everything in a node directory that a backup does not contain, apart from the vault.
const LEFT_OUT: &str = "keys, vote log, validator descriptor, genesis files, settings, tokens, TLS files, peers/,\n\
                        blocks before the snapshot, the index of lists and history, webhooks and their cursors,\n\
                        consumer positions, evidence of double signing, and the mempool";

#[derive(Debug, Subcommand)]
pub(crate) enum BackupCommand {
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
pub(crate) struct Source {
    /// The backup file to read, or `-` for standard input.
    #[arg(long, value_name = "FILE|-")]
    from: PathBuf,
    /// A trusted checkpoint: the backup's last epoch and the hash of its validator set. The backup is
    /// rejected if it does not match. Use this if someone else could have modified the file.
    #[arg(long, value_name = "EPOCH:HASH")]
    trust: Option<Pin>,
}

pub(crate) fn run(command: &BackupCommand, output: Output) -> Result<(), CliError> {
    let user = &Terminal::new(output);
    let mut notes = Vec::new();
    let (path, backup) = match command {
        BackupCommand::Create { home, to } => {
            let genesis = quoted(&home.join("genesis.json"));
            let vault =
                "not included, and neither is its key. Save its records with `quorate private export --all`";
            notes.push(("left out", LEFT_OUT.to_owned()));
            notes.extend(has_vault(home).then(|| ("vault", vault.to_owned())));
            notes.push(("next", format!("quorate backup verify --from {} --genesis {genesis}", quoted(to))));
            (to, backup::create(home, to, user)?)
        }
        BackupCommand::Verify { source: Source { from, trust }, genesis, scratch } => {
            let scratch = scratch.clone().unwrap_or_else(std::env::temp_dir);
            let verdict = "valid: the backup was restored, and its state matches the commit certificate";
            notes.push(("verdict", verdict.to_owned()));
            (from, backup::verify(from, *trust, genesis, &scratch, user)?)
        }
        BackupCommand::Restore { source: Source { from, trust }, home } => {
            let restored = backup::restore(from, *trust, home, user)?;
            let vault = "not restored. It fetches missing records from the other members' vaults";
            notes.extend(has_vault(home).then(|| ("vault", vault.to_owned())));
            notes.push(("next", backup::after_restore(home)));
            (from, restored)
        }
    };
    let Backup { base, tip, timestamp_ms, epoch } = backup;
    let blocks = tip.0 - base.map_or(0, |base| base.height.0);
    let snapshot = base.map(|base| format!("at height {}, {}", base.height, bytes(base.bytes)));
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
