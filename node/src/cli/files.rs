//! `quorate files`, which manages a shared folder whose files are stored on the ledger.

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
use quorate_procedures::proof::explanation::file_in_words;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::folder::{FileAt, FolderPath};
use quorate_rpc_client::{ClientError, SavedProof};
use quorate_types::state::{ACCOUNT_KEYS_MAX, Roles};
use quorate_types::text::shown;
use quorate_types::{AccountId, PublicKey};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The interval between two progress lines.
const TELL_EVERY: Duration = Duration::from_secs(2);

#[derive(Debug, Subcommand)]
pub(crate) enum FilesCommand {
    /// Create a shared folder and print the command that mounts it.
    Init(InitArgs),
    /// Mount a shared folder with FUSE, until Ctrl-C (Linux only).
    Mount(relay::MountArgs),
    /// Serve a shared folder over WebDAV, HTTP and NFS, until Ctrl-C.
    Serve(relay::ServeArgs),
    /// Save a proof of a file's content, signers and time of writing.
    ///
    /// Anyone with the genesis document can check the saved proof offline with `quorate proof verify`.
    Evidence(EvidenceArgs),
    /// Show or set the recipients for whom all files are encrypted.
    Encrypt(EncryptArgs),
    /// Check a shared folder by reading all its directories and files.
    Fsck(FsckArgs),
}

#[derive(Debug, Args)]
pub(crate) struct InitArgs {
    /// The key file of the account that creates the folder and becomes its first writer. If the chain
    /// parameter `open` is false, this must be an admin account.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// An additional writer, as the address that `quorate keys account` printed for its key. Repeat the
    /// option for up to 15 writers.
    #[arg(long = "writer", value_name = "ADDRESS")]
    writers: Vec<AccountId>,
    /// The number of writers that must sign each change.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..))]
    threshold: u16,
    /// Encrypt all files for this `age` recipient. Repeat the option for each member who may read them.
    #[arg(long, value_name = "age1…")]
    age_to: Vec<String>,
    #[command(flatten)]
    network: Network,
}

#[derive(Debug, Args)]
pub(crate) struct EncryptArgs {
    /// An `age` recipient. Repeat the option for the complete new list. Existing files are not encrypted again.
    /// Stop all relays first: a write that a running relay has prepared as plain text is refused, but stays in a block.
    #[arg(long, value_name = "age1…", requires = "keys")]
    age_to: Vec<String>,
    #[command(flatten)]
    folder: FolderArgs,
}

#[derive(Debug, Args)]
pub(crate) struct EvidenceArgs {
    /// The file's path within the shared folder, such as contracts/2027.pdf.
    #[arg(value_parser = |text: &str| FolderPath::try_from(text.to_owned()))]
    path: FolderPath,
    /// The proof file to write. An existing file is never overwritten.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// The shared folder's address, as printed by `quorate files init`.
    #[arg(long, env = "QUORATE_FOLDER", value_name = "ADDRESS")]
    folder: AccountId,
    #[command(flatten)]
    network: Network,
}

#[derive(Debug, Args)]
pub(crate) struct FsckArgs {
    /// Also free the storage that unfinished uploads use. An upload that is still running starts again.
    /// Requires --key.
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
        FilesCommand::Encrypt(args) => encrypt(args, output),
        FilesCommand::Fsck(args) => fsck(args, output),
    }
}

fn encrypt(EncryptArgs { age_to, folder }: &EncryptArgs, output: Output) -> Result<(), CliError> {
    let folder = folder.open(false, None, (!age_to.is_empty()).then_some(output))?;
    (!age_to.is_empty()).then(|| folder.set_recipients(age_to)).transpose()?;
    let recipients = folder.recipients()?;
    let lines: Vec<_> = recipients.iter().map(|one| shown(one)).collect();
    let text = if lines.is_empty() { "The folder is not encrypted.".into() } else { lines.join("\n") };
    Ok(output.answer(&text, &json!({ "recipients": recipients }))?)
}

fn init(
    InitArgs { key: key_file, writers, threshold, age_to, network }: &InitArgs,
    output: Output,
) -> Result<(), CliError> {
    let key = load_key(key_file)?;
    let keys = writers.iter().map(|writer| PublicKey(writer.0)).chain([key.public()]).collect();
    let mut writers = Writers { keys, threshold: *threshold, organisation: None };
    let count = writers.keys.len();
    if count > ACCOUNT_KEYS_MAX || usize::from(*threshold) > count {
        let what = format!(
            "cannot create a folder with {count} writers and --threshold {threshold}. A folder can have at \
             most {ACCOUNT_KEYS_MAX} writers, and the threshold cannot exceed their number"
        );
        return Err(CliError::Usage(what));
    }
    let trusted = network.trusted()?;
    let founder = network.first(|node| match node.status()?.chain_id {
        chain if chain == trusted.chain() => Ok(node.account(key.public().into())?),
        chain => Err(CliError::Usage(format!(
            "the node runs chain {chain}, but --genesis describes chain {}. Check --rpc and --genesis",
            trusted.chain()
        ))),
    })?;
    network.check_consent(output, None, &[key.public()])?;
    writers.organisation = founder.organisation.filter(|_| founder.roles.has(Roles::ADMIN));
    let folder = writers.found_encrypted(age_to, &key, network.nodes()?, trusted, network.patience)?;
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
    let secrecy = match age_to.len() {
        0 => {
            "Every node can read the folder's files, and archive nodes keep them permanently. To encrypt them, \
              run `quorate files encrypt`."
        }
        _ => "The folder is encrypted, so each member must add --age with its identity file.",
    };
    let text = format!(
        "{}\n{secrecy}\n\
         Each member mounts the folder with its own key. On Windows and macOS, or for browsers, use `files \
         serve` instead of `files mount shared`:\n\n  \
         {} files mount shared {}",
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
    // Never overwrite a proof, because it may be the only evidence of an older version of the file.
    check_out(out, |_| false)?;
    let trusted = network.trusted()?;
    let (saved, verified) = network.first(|node| {
        let saved: SavedProof = node.save_proof(FileAt::METHOD, params.clone())?;
        let verified = saved.verify(trusted.clone()).map_err(ClientError::from)?;
        Ok((saved, verified))
    })?;
    if verified.value.is_null() {
        return Err(CliError::Usage(format!(
            "the shared folder has no {path}. Give the path from the folder's root. To prove that the file \
             does not exist, run: quorate proof save file folder=… path=…"
        )));
    }
    write_out(out, format!("{:#}\n", json!(saved)).as_bytes(), |_| false)?;
    let next = format!(
        "Saved to {0}. Verify it with: quorate proof verify {0} --genesis genesis.json --file YOUR_COPY",
        out.display()
    );
    let text = file_in_words(&verified.value).unwrap_or_default() + &next;
    Ok(output.answer(&text, &json!({ "file": out, "height": verified.height, "value": verified.value }))?)
}

fn fsck(args: &FsckArgs, output: Output) -> Result<(), CliError> {
    let folder = args.folder.open(false, None, args.repair.then_some(output))?;
    if args.repair {
        output.progress(&format!(
            "cleaned up {} unfinished uploads and removals",
            folder.sweep(Duration::ZERO)?
        ));
    }
    let mut told = Instant::now();
    let report = folder.check(|so_far| {
        if told.elapsed() >= TELL_EVERY {
            output.progress(&format!("checked {} files, {}", so_far.files, bytes(so_far.bytes)));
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
            format!("{unfinished} uploads or removals. They are harmless, and --repair frees their storage"),
        ));
    }
    rows.push(("damage", if damage.is_empty() { "none".to_owned() } else { damage.join("\n") }));
    output.answer(&table(&rows), &json!(report))?;
    if damage.is_empty() {
        return Ok(());
    }
    let what = "the shared folder is damaged, because a writer changed its data entries without using \
                `quorate files`. The explorer shows which writer. Remove the files that are listed as \
                damaged";
    Err(CliError::LedgerDamaged(what.to_owned()))
}
