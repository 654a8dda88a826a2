//! `quorate files`: a folder that the members share.

mod relay;

use super::ledger::bytes;
use super::query::{Credentials, Trust};
use crate::devnet::program;
use crate::error::NodeError;
use crate::files::{check_out, write_out};
use crate::output::{Output, command_line, table};
use clap::{Args, Subcommand};
use quorate_files::{Age, Chain, Folder, Node, Report, Settings, Writers};
use quorate_genesis::{KeyFile, KeyKind};
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::folder::{FileAt, FolderPath};
use quorate_rpc_client::{Client, ClientError, SavedProof};
use quorate_types::crypto::SecretKey;
use quorate_types::proof::LightClient;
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

/// Which nodes, and whom to believe.
#[derive(Debug, Args)]
#[command(mut_arg("genesis", |genesis| genesis.required(true).env("QUORATE_GENESIS")))]
struct Network {
    /// A node to ask. Name several: the next is asked when one fails or lies.
    #[arg(
        long,
        env = "QUORATE_RPC",
        value_name = "URL",
        value_delimiter = ',',
        default_value = "http://127.0.0.1:26600"
    )]
    rpc: Vec<String>,
    #[command(flatten)]
    credentials: Credentials,
    #[command(flatten)]
    trust: Trust,
    /// How long an operation waits for a node or a quorum. A write that has waited so long may still be committed.
    #[arg(long, value_name = "TIME", default_value = "60s", value_parser = parse_patience)]
    patience: Duration,
}

fn parse_patience(text: &str) -> Result<Duration, String> {
    let time =
        humantime::parse_duration(text).map_err(|error| format!("{error}; write it as in 60s or 10m"))?;
    let is_sound = (1..=86_400).contains(&time.as_secs());
    if is_sound { Ok(time) } else { Err("at least a second, at most a day".to_owned()) }
}

impl Network {
    fn nodes(&self) -> Result<Vec<Node>, NodeError> {
        let access = self.credentials.access()?;
        Ok(self.rpc.iter().map(|url| Node::new(url, access.clone())).collect::<Result<_, _>>()?)
    }

    /// What the first node gives that does not fail.
    fn first<T>(&self, ask: impl Fn(Client) -> Result<T, NodeError>) -> Result<T, NodeError> {
        let access = self.credentials.access()?;
        let mut answers = self.rpc.iter().map(|url| ask(Client::with_access(url, access.clone())?));
        let first = answers.next().unwrap_or_else(|| Err(NodeError::Usage("--rpc: name a node".to_owned())));
        first.or_else(|error| answers.find_map(Result::ok).ok_or(error))
    }

    fn trusted(&self) -> Result<LightClient, NodeError> {
        let client = self.first(|node| self.trust.verifying(node))?;
        Ok(client.ok_or_else(|| NodeError::Usage("--genesis is needed".to_owned()))?.trusted().clone())
    }
}

/// Which folder, and by which keys.
#[derive(Debug, Args)]
struct FolderArgs {
    /// The folder's address, as `quorate files init` has printed it.
    #[arg(long, env = "QUORATE_FOLDER", value_name = "ADDRESS")]
    folder: AccountId,
    /// A writer's key file; repeat it where several must sign [default: only read].
    #[arg(long = "key", value_name = "FILE")]
    keys: Vec<PathBuf>,
    #[command(flatten)]
    network: Network,
}

impl FolderArgs {
    fn open(&self, strict: bool, age: Option<Age>) -> Result<Folder, NodeError> {
        let Self { folder, keys, network } = self;
        let keys = keys.iter().map(|path| load_key(path)).collect::<Result<_, _>>()?;
        let (nodes, trusted, patience) = (network.nodes()?, network.trusted()?, network.patience);
        Ok(Folder::new(
            Chain::open(Settings { folder: *folder, nodes, trusted, keys, strict, patience })?,
            age,
        ))
    }
}

fn load_key(path: &Path) -> Result<SecretKey, NodeError> {
    Ok(KeyFile::load(path, KeyKind::Account)?.into_secret())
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

pub(crate) fn run(command: &FilesCommand, output: Output) -> Result<(), NodeError> {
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
) -> Result<(), NodeError> {
    let key = load_key(key_file)?;
    let keys = writers.iter().map(|writer| PublicKey(writer.0)).chain([key.public()]).collect();
    let mut writers = Writers { keys, threshold: *threshold, organisation: None };
    let count = writers.keys.len();
    if count > ACCOUNT_KEYS_MAX || usize::from(*threshold) > count {
        let what = format!(
            "{count} writers, of whom {threshold} must sign: there are at most {ACCOUNT_KEYS_MAX}, and no fewer than --threshold"
        );
        return Err(NodeError::Usage(what));
    }
    let trusted = network.trusted()?;
    let founder = network.first(|node| match node.status()?.chain_id {
        chain if chain == trusted.chain() => Ok(node.account(key.public().into())?),
        chain => {
            Err(NodeError::Usage(format!("the node is of chain {chain}, --genesis of {}", trusted.chain())))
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
    output.answer(&text, &json!({ "folder": folder, "writers": writers.keys, "threshold": threshold }))
}

fn evidence(
    EvidenceArgs { path, out, folder, network }: &EvidenceArgs,
    output: Output,
) -> Result<(), NodeError> {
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
        return Err(NodeError::Usage(format!(
            "the folder has no {path}: name it from the folder's root. For evidence of that: quorate proof save file folder=… path=…"
        )));
    }
    write_out(out, format!("{:#}\n", json!(saved)).as_bytes(), |_| false)?;
    let next = format!(
        "kept in {0}; check it with: quorate proof verify {0} --genesis genesis.json --file YOUR_COPY",
        out.display()
    );
    let text = super::proof::file_in_words(&verified.value).unwrap_or_default() + &next;
    output.answer(&text, &json!({ "file": out, "height": verified.height, "value": verified.value }))
}

fn fsck(args: &FsckArgs, output: Output) -> Result<(), NodeError> {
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
    Err(NodeError::LedgerDamaged(what.to_owned()))
}
