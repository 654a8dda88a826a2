//! `quorate files`: a folder that the members share.

mod arguments;
mod relay;

use super::ledger::bytes;
use crate::error::CliError;
use arguments::{FolderArgs, Network, load_key};
use clap::{Args, Subcommand};
use quorate_devnet::program;
use quorate_files::{Report, Writers};
use quorate_platform::files::{check_out, write_out};
use quorate_platform::output::{Output, command_line, table};
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::folder::{FileAt, FolderPath};
use quorate_rpc_client::{ClientError, SavedProof};
use quorate_types::state::{ACCOUNT_KEYS_MAX, Roles};
use quorate_types::{AccountId, PublicKey};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Between two lines of progress.
const TELL_EVERY: Duration = Duration::from_secs(2);

#[derive(Debug, Subcommand)]
pub(crate) enum FilesCommand {
    /// Make a shared folder, and say how to mount it.
    Init(InitArgs),
    /// Mount a folder on this machine, until Ctrl-C.
    Mount(relay::MountArgs),
    /// Serve a folder by WebDAV and to browsers, and by NFS if wanted, until Ctrl-C.
    Serve(relay::ServeArgs),
    /// Keep what proves a file without any node: its digest, who signed for it, and when.
    Evidence(EvidenceArgs),
    /// Read every directory and every byte of a folder.
    Fsck(FsckArgs),
}

#[derive(Debug, Args)]
pub(crate) struct InitArgs {
    /// The key file of who makes it, and is its first writer. Where the chain is not open, an admin's.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Another writer: the address that `quorate keys account` has printed for its key. Repeat it, up to 15 times.
    #[arg(long = "writer", value_name = "ADDRESS")]
    writers: Vec<AccountId>,
    /// How many of the writers must sign each change.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..))]
    threshold: u16,
    #[command(flatten)]
    network: Network,
}

#[derive(Debug, Args)]
pub(crate) struct EvidenceArgs {
    /// The file, from the root of the folder, as in contracts/2027.pdf.
    #[arg(value_parser = |text: &str| FolderPath::try_from(text.to_owned()))]
    path: FolderPath,
    /// The file to write.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// The folder's address.
    #[arg(long, env = "QUORATE_FOLDER", value_name = "ADDRESS")]
    folder: AccountId,
    #[command(flatten)]
    network: Network,
}

#[derive(Debug, Args)]
pub(crate) struct FsckArgs {
    /// Also give back the space of unfinished uploads; one that still goes on begins again. Needs --key.
    #[arg(long, requires = "keys")]
    repair: bool,
    #[command(flatten)]
    folder: FolderArgs,
}

pub(crate) fn run(command: &FilesCommand, output: Output) -> Result<(), CliError> {
    match command {
        FilesCommand::Init(args) => init(args, output),
        FilesCommand::Mount(args) => relay::mount(args, output),
        FilesCommand::Serve(args) => relay::serve(args, output),
        FilesCommand::Evidence(args) => evidence(args, output),
        FilesCommand::Fsck(args) => fsck(args, output),
    }
}

fn init(
    InitArgs { key: key_file, writers, threshold, network }: &InitArgs,
    output: Output,
) -> Result<(), CliError> {
    let key = load_key(key_file)?;
    let keys = writers.iter().map(|writer| PublicKey(writer.0)).chain([key.public()]).collect();
    let mut writers = Writers { keys, threshold: *threshold, organisation: None };
    let count = writers.keys.len();
    if count > ACCOUNT_KEYS_MAX || usize::from(*threshold) > count {
        let what = format!(
            "{count} writers, of whom {threshold} must sign: there are at most {ACCOUNT_KEYS_MAX}, and no fewer than --threshold"
        );
        return Err(CliError::Usage(what));
    }
    let trusted = network.trusted()?;
    let founder = network.first(|node| match node.status()?.chain_id {
        chain if chain == trusted.chain() => Ok(node.account(key.public().into())?),
        chain => {
            Err(CliError::Usage(format!("the node is of chain {chain}, --genesis of {}", trusted.chain())))
        }
    })?;
    writers.organisation = founder.organisation.filter(|_| founder.roles.has(Roles::ADMIN));
    let folder = writers.found(&key, network.nodes()?, trusted, network.patience)?;
    let (address, rpc, genesis) =
        (folder.to_string(), network.rpc.join(","), network.trust.genesis().unwrap_or(Path::new("")));
    let words: [&Path; 8] = [
        "--folder".as_ref(),
        address.as_ref(),
        "--key".as_ref(),
        key_file,
        "--genesis".as_ref(),
        genesis,
        "--rpc".as_ref(),
        rpc.as_ref(),
    ];
    let rows = [
        ("folder", address.clone()),
        ("writers", format!("{count}, of whom {threshold} must sign each change")),
    ];
    let text = format!(
        "{}\nEvery node can read what is written there, and those that keep all blocks never erase it: for secrets add --age.\n\
         Each member mounts it with its own key; `files serve` in place of `files mount shared` is for Windows, macOS and browsers:\
         \n\n  {} files mount shared {}",
        table(&rows),
        program(),
        command_line(&words)
    );
    Ok(output.answer(&text, &json!({ "folder": folder, "writers": writers.keys, "threshold": threshold }))?)
}

fn evidence(
    EvidenceArgs { path, out, folder, network }: &EvidenceArgs,
    output: Output,
) -> Result<(), CliError> {
    let params = json!({ "folder": folder, "path": path });
    // A newer one would take the place of what may be the only evidence of an older version.
    check_out(out, |_| false)?;
    let trusted = network.trusted()?;
    let (saved, verified) = network.first(|node| {
        let saved: SavedProof = node.save_proof(FileAt::METHOD, params.clone())?;
        let verified = saved.verify(trusted.clone()).map_err(ClientError::from)?;
        Ok((saved, verified))
    })?;
    if verified.value.is_null() {
        return Err(CliError::Usage(format!(
            "the folder has no {path}: name it from the folder's root. For evidence of that: quorate proof save file folder=… path=…"
        )));
    }
    write_out(out, format!("{:#}\n", json!(saved)).as_bytes(), |_| false)?;
    let next = format!(
        "kept in {0}; check it with: quorate proof verify {0} --genesis genesis.json --file YOUR_COPY",
        out.display()
    );
    let text = super::proof::file_in_words(&verified.value).unwrap_or_default() + &next;
    Ok(output.answer(&text, &json!({ "file": out, "height": verified.height, "value": verified.value }))?)
}

fn fsck(args: &FsckArgs, output: Output) -> Result<(), CliError> {
    let folder = args.folder.open(false, None)?;
    if args.repair {
        output.progress(&format!(
            "{} unfinished uploads and removals were ended",
            folder.sweep(Duration::ZERO)?
        ));
    }
    let mut told = Instant::now();
    let report = folder.check(|so_far| {
        if told.elapsed() >= TELL_EVERY {
            output.progress(&format!("{} files, {}", so_far.files, bytes(so_far.bytes)));
            told = Instant::now();
        }
    })?;
    let Report { directories, files, digest, unfinished, damage, .. } = &report;
    let mut rows = vec![
        ("directories", directories.to_string()),
        ("files", format!("{files}, {}", bytes(report.bytes))),
        ("digest", format!("{digest}  (of all paths and contents)")),
    ];
    if *unfinished > 0 {
        rows.push((
            "unfinished",
            format!("{unfinished} uploads or removals; they only take space, which --repair gives back"),
        ));
    }
    rows.push(("damage", if damage.is_empty() { "none".to_owned() } else { damage.join("\n") }));
    output.answer(&table(&rows), &json!(report))?;
    if damage.is_empty() {
        return Ok(());
    }
    let what = "a writer has changed the folder's entries by other means than a relay; the explorer shows who. Remove the files that are named";
    Err(CliError::LedgerDamaged(what.to_owned()))
}
