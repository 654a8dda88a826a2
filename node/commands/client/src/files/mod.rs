//! `quorate files`, which manages a shared folder whose files are stored on the ledger.

mod arguments;
mod relay;

use crate::error::{Error, reject};
use crate::options::keys::UnlockArgs;
use crate::proof::explanation::file_in_words;
use crate::terminal::format_bytes;
use arguments::{FolderArgs, NetworkArgs};
use clap::{Args, Subcommand};
use quorate_devnet::program;
use quorate_files::{Report, Writers};
use quorate_platform::files::{check_output_path, write_output};
use quorate_platform::output::{Output, quoted, table};
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::folder::{FileAt, FolderPath};
use quorate_types::state::{ACCOUNT_KEYS_MAX, Roles};
use quorate_types::text::shown;
use quorate_types::{AccountId, PublicKey};
use relay::{MountArgs, ServeArgs};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The interval between two progress lines.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Subcommand)]
pub enum FilesCommand {
    /// Create a shared folder and print the command that mounts it.
    ///
    /// Either encrypt the folder with --age-to, or publish its files with --public.
    Init(InitArgs),
    /// Mount a shared folder with FUSE, until Ctrl-C (Linux only).
    Mount(MountArgs),
    /// Serve a shared folder over WebDAV, HTTP and NFS, until Ctrl-C.
    Serve(ServeArgs),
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
pub struct InitArgs {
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
    /// Store all files as plain text. Every reader of the chain can read them permanently, even after they are deleted.
    #[arg(long, conflicts_with = "age_to")]
    public: bool,
    #[command(flatten)]
    network: NetworkArgs,
}

#[derive(Debug, Args)]
pub struct EncryptArgs {
    /// An `age` recipient. Repeat the option for the complete new list. Existing files are not encrypted again.
    /// Stop all relays first: a write that a running relay has prepared as plain text is refused, but stays in a block.
    #[arg(long, value_name = "age1…", requires = "keys")]
    age_to: Vec<String>,
    #[command(flatten)]
    folder: FolderArgs,
}

#[derive(Debug, Args)]
pub struct EvidenceArgs {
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
    network: NetworkArgs,
}

#[derive(Debug, Args)]
pub struct FsckArgs {
    /// Also free the storage that unfinished uploads use. An upload that is still running starts again.
    /// Requires --key.
    #[arg(long, requires = "keys")]
    repair: bool,
    #[command(flatten)]
    folder: FolderArgs,
}

pub(crate) fn run(command: &FilesCommand, output: Output) -> Result<(), Error> {
    match command {
        FilesCommand::Init(args) => init(args, output),
        FilesCommand::Mount(args) => relay::mount(args, output),
        FilesCommand::Serve(args) => relay::serve(args, output),
        FilesCommand::Evidence(args) => evidence(args, output),
        FilesCommand::Encrypt(args) => encrypt(args, output),
        FilesCommand::Fsck(args) => fsck(args, output),
    }
}

fn encrypt(EncryptArgs { age_to, folder }: &EncryptArgs, output: Output) -> Result<(), Error> {
    let is_change = !age_to.is_empty();
    // Reads need not be strictly current, and no keys for encryption are needed. The last flag says that the command writes.
    let folder = folder.open(false, None, is_change)?;
    if is_change {
        folder.set_recipients(age_to)?;
    }
    let recipients = folder.recipients()?;
    let lines: Vec<_> = recipients.iter().map(|one| shown(one)).collect();
    let text = if lines.is_empty() { "The folder is not encrypted.".into() } else { lines.join("\n") };
    Ok(output.answer(&text, &json!({ "recipients": recipients }))?)
}

fn init(args: &InitArgs, output: Output) -> Result<(), Error> {
    let InitArgs { key: ref key_file, threshold, ref age_to, public, ref network, .. } = *args;
    if age_to.is_empty() && !public {
        return reject(
            "no folder was created, because its files would stay readable on the chain even after they are deleted. \
             Encrypt them with --age-to RECIPIENT, or publish them with --public",
        );
    }
    let key = UnlockArgs::default().secret(key_file)?;
    let nodes = network.nodes()?;
    let keys = args.writers.iter().map(|writer| PublicKey(writer.0)).chain([key.public()]).collect();
    let mut writers = Writers { keys, threshold, organisation: None };
    let count = writers.keys.len();
    if count > ACCOUNT_KEYS_MAX || usize::from(threshold) > count {
        let what = format!(
            "cannot create a folder with {count} writers and --threshold {threshold}. A folder can have at \
             most {ACCOUNT_KEYS_MAX} writers, and the threshold cannot exceed their number"
        );
        return reject(what);
    }
    let trusted = nodes.trusted()?;
    let founder = nodes.first(|node| match node.status()?.chain_id {
        chain if chain == trusted.chain() => Ok(node.account(key.public().into())?),
        chain => reject(format!(
            "the node runs chain {chain}, but --genesis describes chain {}. Check --rpc and --genesis",
            trusted.chain()
        )),
    })?;
    nodes.check_consent(None, &[key.public()])?;
    writers.organisation = founder.organisation.filter(|_| founder.roles.has(Roles::ADMIN));
    // Creates the folder's account, which the writers own together.
    let folder = writers.found(age_to, &key, nodes.all()?, trusted, network.patience)?;
    let rpc = quoted(&network.rpc.join(","));
    let genesis = quoted(network.trust.genesis().unwrap_or(Path::new("")));
    let rows = [
        ("folder", folder.to_string()),
        ("writers", format!("{}, of whom {threshold} must sign each change", writers.keys.len())),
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
         {} files mount shared --folder {folder} --key {} --genesis {genesis} --rpc {rpc}",
        table(&rows),
        program(),
        quoted(key_file)
    );
    Ok(output.answer(&text, &json!({ "folder": folder, "writers": writers.keys, "threshold": threshold }))?)
}

fn evidence(args: &EvidenceArgs, output: Output) -> Result<(), Error> {
    let EvidenceArgs { path, out, folder, network } = args;
    let nodes = network.nodes()?;
    let params = json!({ "folder": folder, "path": path });
    // Never overwrite a proof, because it may be the only evidence of an older version of the file.
    check_output_path(out, |_| false)?;
    let (saved, verified) = nodes.verified_proof(FileAt::METHOD, &params)?;
    if verified.value.is_null() {
        return reject(format!(
            "the shared folder has no {path}. Give the path from the folder's root. To prove that the file \
             does not exist, run: quorate proof save file folder=… path=…"
        ));
    }
    write_output(out, format!("{:#}\n", json!(saved)).as_bytes(), |_| false)?;
    let next = format!(
        "Saved to {0}. Verify it with: quorate proof verify {0} --genesis genesis.json --file YOUR_COPY",
        out.display()
    );
    let text = file_in_words(&verified.value).unwrap_or_default() + &next;
    Ok(output.answer(&text, &json!({ "file": out, "height": verified.height, "value": verified.value }))?)
}

fn fsck(args: &FsckArgs, output: Output) -> Result<(), Error> {
    let folder = args.folder.open(false, None, args.repair)?;
    if args.repair {
        output.progress(&format!(
            "cleaned up {} unfinished uploads and removals",
            folder.sweep(Duration::ZERO)?
        ));
    }
    let mut reported = Instant::now();
    let report = folder.check(|so_far| {
        if reported.elapsed() >= PROGRESS_INTERVAL {
            output.progress(&format!("checked {} files, {}", so_far.files, format_bytes(so_far.bytes)));
            reported = Instant::now();
        }
    })?;
    let Report { directories, files, digest, unfinished, damage, .. } = &report;
    let mut rows = vec![
        ("directories", directories.to_string()),
        ("files", format!("{files}, {}", format_bytes(report.bytes))),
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
    Err(Error::Usage(what.to_owned()))
}
