//! `quorate files mount` and `serve`, which run a file relay until they are stopped. The relay presents a
//! shared folder on the ledger as ordinary files.

use super::arguments::FolderArgs;
use crate::error::{Error, reject};
use crate::terminal;
use clap::Args;
use quorate_files::{Age, FileError, Relay, dav, fuse, nfs, reserve_threads};
use quorate_input::FileKind;
use quorate_logging::Log;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_platform::output::{Output, quoted, table};
use quorate_platform::signals::{BACKGROUND_WORK_TIMEOUT, exit_after_stop_timeout, stop_signals};
use serde_json::json;
use std::net::{SocketAddr, SocketAddrV4};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tokio::runtime::Runtime;

/// The interval at which the command checks whether the folder was unmounted from outside.
const UNMOUNT_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The length of the shortest password that a relay accepts, in characters.
const PASSWORD_CHARS_MIN: usize = 10;

#[derive(Debug, Args)]
struct RelayArgs {
    #[command(flatten)]
    folder: FolderArgs,
    /// Make every opened file reflect all writes that were committed before, from any machine. With --rpc,
    /// name at least a quorum of the validators, and preferably all.
    #[arg(long)]
    strict: bool,
    /// An identity file of the program `age`, with which file contents are encrypted and decrypted. File
    /// names are not encrypted.
    #[arg(long, value_name = "FILE")]
    age: Option<PathBuf>,
    /// An additional `age` recipient who can decrypt the files that you write. Repeat the option for several. It
    /// is ignored in an encrypted folder, which has its own recipients.
    #[arg(long, value_name = "age1…", requires = "age")]
    age_to: Vec<String>,
    /// The log filter, such as `warn` or `debug`.
    #[arg(
        long,
        env = "QUORATE_LOG",
        value_name = "FILTER",
        default_value = "info,fuser=error,nfs3_server=off"
    )]
    log: String,
}

#[derive(Debug, Args)]
pub struct MountArgs {
    /// The mount point. It must be an empty directory, and is created if it does not exist.
    place: PathBuf,
    /// Acknowledge changes before they are committed. Until `fsync` returns, they are lost if the relay dies.
    #[arg(long)]
    write_behind: bool,
    #[command(flatten)]
    relay: RelayArgs,
}

#[derive(Debug, Args)]
pub struct ServeArgs {
    /// The address on which to serve WebDAV and the web pages.
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "127.0.0.1:26900")]
    listen: SocketAddr,
    /// A file that other users cannot read, with a password in its first line. A client that gives this password, with
    /// any user name, reads and writes with your keys. Only a relay on loopback that has no keys and no API credentials
    /// can do without it.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Accept the password over plain HTTP on other addresses than loopback too, although the network can read it.
    #[arg(long, requires = "password_file")]
    allow_http_password: bool,
    /// Also serve NFS version 3 on this loopback address, such as 127.0.0.1:26949. Each mount needs a new secret path,
    /// which the command prints.
    #[arg(long, value_name = "ADDRESS:PORT")]
    nfs: Option<SocketAddrV4>,
    /// Acknowledge new files and directories over NFS before they are committed. They are committed with the next
    /// written file, or after 50 ms.
    #[arg(long, requires = "nfs")]
    write_behind: bool,
    #[command(flatten)]
    relay: RelayArgs,
}

impl RelayArgs {
    /// Starts logging and the relay, and runs `work`. That also gets the words that say whether the user may read and write the
    /// folder.
    fn run(
        &self,
        output: Output,
        work: impl FnOnce(&Runtime, Relay, String) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let filter = if self.log.trim().is_empty() { "info" } else { &self.log };
        let runtime = Runtime::new().map_err(Error::system("cannot start the async runtime"))?;
        reserve_threads(&runtime);
        // From here on a shortage of threads only delays or fails a request, because exiting would lose the unsaved files.
        let _log = Log::start(filter, false, None).map_err(Error::other)?;
        let age = self.age.clone().map(|identity| Age { identity, recipients: self.age_to.clone() });
        age.iter().try_for_each(Age::check).map_err(|error| match error {
            FileError::Encrypted(why) => Error::Usage(format!("--age: {why}")),
            error => error.into(),
        })?;
        // The last argument says that the relay may change the folder.
        let relay = Relay::new(self.folder.open(self.strict, age, true)?);
        // A relay runs until it is stopped, so its warnings cannot wait for the end.
        terminal::print_last_messages(None, output);
        let rights = match relay.folder().may_write_files() {
            Ok(()) => "to read and write".to_owned(),
            Err(FileError::Encrypted(why)) => format!("only to list its names, because {why}"),
            Err(_) if self.folder.keys.is_empty() => "to read; with --key also to write".to_owned(),
            Err(why) => format!("only to read: {why}"),
        };
        relay.start_sweeping().map_err(Error::system("cannot start a thread"))?;
        let done = work(&runtime, relay, rights);
        runtime.shutdown_timeout(BACKGROUND_WORK_TIMEOUT);
        done
    }
}

pub(super) fn mount(
    MountArgs { place, write_behind, relay: args }: &MountArgs,
    output: Output,
) -> Result<(), Error> {
    if !cfg!(target_os = "linux") {
        return reject(
            "`quorate files mount` needs Linux. On this system, use `quorate files serve`, which offers the folder \
             over WebDAV and NFS",
        );
    }
    args.run(output, |runtime, relay, rights| {
        let signals = runtime.block_on(async { stop_signals() })?;
        let relay = relay.with_write_behind(*write_behind);
        let mounted = mount_fuse(relay.clone(), place)?;
        let text = format!("ready: {} is the folder, {rights}; Ctrl-C unmounts it", place.display());
        output.answer(&text, &json!({ "folder": args.folder.folder, "mounted": place.to_string_lossy() }))?;
        runtime.block_on(async {
            let unmounted = async {
                while !mounted.has_ended() {
                    tokio::time::sleep(UNMOUNT_POLL_INTERVAL).await;
                }
            };
            tokio::select! { () = signals.received() => (), () = unmounted => () }
        });
        let flushed = relay.flush();
        exit_after_stop_timeout();
        mounted.unmount().map_err(Error::system(
            "the folder was still in use and has been detached, so open files keep their last committed version",
        ))?;
        Ok(flushed.and_then(|()| relay.flush())?)
    })
}

pub(super) fn serve(args: &ServeArgs, output: Output) -> Result<(), Error> {
    let password = args.password_file.as_deref().map(read_password).transpose()?;
    if password.is_none() && (args.relay.age.is_some() || args.relay.folder.has_secrets()) {
        return reject(
            "every user of this machine could use the relay's keys or API credentials. Protect it with --password-file",
        );
    }
    if password.is_some() && !args.listen.ip().to_canonical().is_loopback() && !args.allow_http_password {
        return reject(
            "the network could read the password, because the relay has no TLS. Listen on a loopback address behind a TLS \
             reverse proxy, or pass --allow-http-password",
        );
    }
    let refused =
        |address: SocketAddr| move |error| Error::Usage(format!("cannot listen on {address}: {error}"));
    args.relay.run(output, |runtime, relay, rights| {
        runtime.block_on(async {
            let signals = stop_signals()?;
            let (stopped, stop) = tokio::sync::oneshot::channel();
            let mut nfs_server = tokio::task::JoinSet::new();
            let stop = async { drop(stop.await) };
            let (address, webdav) = dav::bind(relay.clone(), args.listen, password.as_deref(), stop).await.map_err(refused(args.listen))?;
            let mut rows = vec![("WebDAV, browser", format!("http://{address}/"))];
            let mut nfs_path = None;
            if let Some(at) = args.nfs {
                let on_mount = move |next: &str| print_next_mount(at, next, output);
                let (path, nfs) = nfs::bind(relay.clone().with_write_behind(args.write_behind), at, on_mount).await.map_err(refused(at.into()))?;
                nfs_server.spawn(async move { nfs.await.inspect_err(|error| tracing::error!(%error, "the NFS server has stopped")) });
                rows.push(("NFS", nfs::mount_command(at, &path)));
                nfs_path = Some(path);
            }
            let text = format!("{}ready: the folder is served, {rights}; Ctrl-C stops that", table(&rows));
            output.answer(&text, &json!({ "folder": args.relay.folder.folder, "url": format!("http://{address}/"), "nfs": args.nfs, "nfs_path": nfs_path }))?;
            let flush = async {
                signals.received().await;
                let _ = stopped.send(());
                nfs_server.shutdown().await;
                let save = move || {
                    let flushed = relay.flush();
                    exit_after_stop_timeout();
                    flushed
                };
                tokio::task::spawn_blocking(save).await
            };
            let (served, flushed) = tokio::join!(webdav, flush);
            served.map_err(Error::system("the WebDAV server failed"))?;
            Ok(flushed.unwrap_or(Err(FileError::Waiting))?)
        })
    })
}

fn print_next_mount(address: SocketAddrV4, path: &str, output: Output) {
    let text =
        format!("A client has mounted the folder. The next one needs: {}", nfs::mount_command(address, path));
    if let Err(error) = output.answer(&text, &json!({ "nfs_path": path })) {
        tracing::warn!(%error, "cannot print the next NFS mount command. Restart the relay to get one");
    }
}

fn read_password(path: &Path) -> Result<String, Error> {
    let text = read_as(path, FileKind::SECRET)?;
    // The bit 0o004 lets all users read the file.
    if path.metadata().map_err(Error::file("read", path))?.mode() & 0o004 != 0 {
        let why = "every user can read this password. Choose a new one, and protect its file with chmod 600";
        return Err(Error::in_file(path, why));
    }
    let password = text.lines().next().unwrap_or_default();
    if password.chars().count() < PASSWORD_CHARS_MIN {
        let why =
            format!("the first line must contain a password of at least {PASSWORD_CHARS_MIN} characters");
        return Err(Error::in_file(path, why));
    }
    Ok(password.to_owned())
}

/// Mounts a folder with FUSE. It creates the mount point if it is missing, and fails if it is not empty, because the mount would
/// hide its content.
fn mount_fuse(relay: Relay, place: &Path) -> Result<fuse::Mounted, Error> {
    match place.read_dir().map(|mut names| names.next().is_none()) {
        Ok(true) => Ok(()),
        Ok(false) => reject(format!(
            "cannot mount on {}, because it is not empty. Choose an empty directory",
            place.display()
        )),
        Err(error) if error.kind() == std::io::ErrorKind::NotConnected => reject(format!(
            "the directory is still mounted by a process that has exited. Unmount it first with: \
             fusermount3 -u {}",
            quoted(place)
        )),
        Err(_) => std::fs::create_dir_all(place).map_err(Error::file("create the directory", place)),
    }?;
    fuse::mount(relay, place).map_err(|error| {
        Error::Usage(format!(
            "cannot mount {}: {error}. Mounting needs /dev/fuse and fusermount3 (on Debian: apt-get \
             install fuse3). `quorate files serve` needs neither",
            place.display()
        ))
    })
}
