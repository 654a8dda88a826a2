//! Serves a shared folder over NFS version 3.
//!
//! Every request is committed before its reply, except unstable writes, which are buffered until `COMMIT`. If the relay uses
//! write-behind, `MKDIR` and a `CREATE` that is not exclusive do not wait either.
//!
//! `access.rs` keeps other users out. Its secrets are not encrypted, so the server listens only on a loopback address.

mod access;
mod convert;
mod files;
mod gate;
#[cfg(test)]
mod tests;

use crate::error::{FileError, Result, name};
use crate::folder::{Attributes, ModeAndTime, NameInDirectory};
use crate::relay::{Amendment, Relay};
use access::{Access, SecretHandle};
use convert::{amendment, cookie, fattr, status};
use files::Files;
use nfs3_server::nfs3_types::nfs3::{createverf3, fattr3, filename3, nfspath3, nfsstat3, sattr3, stable_how};
use nfs3_server::tcp::{NFSTcp, NFSTcpListener};
use nfs3_server::vfs::{DirEntryPlus, NextResult, NfsFileSystem, NfsReadFileSystem, ReadDirPlusIterator};
use quorate_rpc_types::folder::{Child, InodeNumber, Kind};
use std::io;
use std::net::SocketAddrV4;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::task::{block_in_place, spawn_blocking};

/// How often the server looks for files whose client has not sent `COMMIT`.
const IDLE_CHECK_INTERVAL: Duration = Duration::from_secs(5);

type Answer<T> = Result<T, nfsstat3>;

/// Binds the NFS server. Returns the secret path for the first mount, and the future that serves requests indefinitely. After
/// dropping that future, call [`Relay::flush`] to commit the unstable writes.
///
/// Each path works once, and `on_mount` then receives the next one.
///
/// # Errors
/// Fails if the address cannot be bound or is not a loopback address.
pub async fn bind(
    relay: Relay,
    address: SocketAddrV4,
    on_mount: impl Fn(&str) + Send + Sync + 'static,
) -> io::Result<(String, impl Future<Output = io::Result<()>>)> {
    if !address.ip().is_loopback() {
        return Err(io::Error::other(
            "NFS is not encrypted, so --nfs must be a loopback address such as 127.0.0.1",
        ));
    }
    let outside = tokio::net::TcpListener::bind(address).await?;
    let server = Server::new(relay, Access::new(on_mount));
    let path = server.access.mount_path();
    // The NFS library listens on a second port. `gate` is a proxy from `outside` to it, which limits the size of requests.
    let library = NFSTcpListener::bind("127.0.0.1:0", server.clone()).await?;
    let inside = (library.get_listen_ip(), library.get_listen_port()).into();
    let commit_idle = async move {
        loop {
            tokio::time::sleep(IDLE_CHECK_INTERVAL).await;
            let files = Arc::clone(&server.files);
            let _ = spawn_blocking(move || files.commit_idle()).await;
        }
    };
    Ok((path, async move {
        tokio::select! {
            ended = library.handle_forever() => ended,
            ended = gate::serve(outside, inside) => ended,
            never = commit_idle => never,
        }
    }))
}

/// Returns the command that mounts the export on this operating system.
#[must_use]
pub fn mount_command(address: SocketAddrV4, path: &str) -> String {
    let port = address.port();
    let options = if cfg!(target_os = "macos") {
        format!("vers=3,tcp,port={port},mountport={port},nolocks")
    } else {
        format!("vers=3,proto=tcp,port={port},mountport={port},mountproto=tcp,nolock")
    };
    format!("mount -t nfs -o {options} {}:{path} DIR", address.ip())
}

#[derive(Clone)]
struct Server {
    relay: Relay,
    /// The same relay for new files and directories. Only they use write-behind, because an NFS client cannot sync a directory.
    creator: Relay,
    files: Arc<Files>,
    access: Arc<Access>,
}

impl Server {
    fn new(creator: Relay, access: Access) -> Self {
        let relay = creator.clone().with_write_behind(false);
        Self { files: Arc::new(Files::new(relay.clone())), relay, creator, access: Arc::new(access) }
    }

    /// Runs `work`, which may block. Most requests take a few calls that the cache answers, and waiting for another thread would
    /// take far longer than they do.
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T> + Send + 'static,
    ) -> Answer<T> {
        let done = if Handle::current().runtime_flavor() == RuntimeFlavor::MultiThread {
            block_in_place(|| catch_unwind(AssertUnwindSafe(|| work(self)))).ok()
        } else {
            let server = self.clone();
            spawn_blocking(move || work(&server)).await.ok()
        };
        done.ok_or(nfsstat3::NFS3ERR_SERVERFAULT)?.map_err(|error| status(&error.logged()))
    }

    /// Runs `work` for a file handle. A missing file is reported as a stale handle.
    async fn on<T: Send + 'static>(
        &self,
        id: &SecretHandle,
        work: impl FnOnce(&Self, u64) -> Result<T> + Send + 'static,
    ) -> Answer<T> {
        let id = self.access.id(id)?;
        let done = self.run(move |server| work(server, id)).await;
        done.map_err(
            |status| if status == nfsstat3::NFS3ERR_NOENT { nfsstat3::NFS3ERR_STALE } else { status },
        )
    }

    /// Runs `work` for a name in a directory.
    async fn at<T: Send + 'static>(
        &self,
        id: &SecretHandle,
        text: &filename3<'_>,
        work: impl FnOnce(&Self, &NameInDirectory) -> Result<T> + Send + 'static,
    ) -> Answer<T> {
        let place = place(self.access.id(id)?, text);
        self.run(move |server| work(server, &place?)).await
    }

    /// Returns an inode's handle and attributes. The id in a handle stands for one version of a file. For a directory or a
    /// link, it is the inode number.
    fn found(&self, number: InodeNumber, kind: Kind) -> Result<(SecretHandle, fattr3)> {
        let id = self.files.id(number, kind)?;
        Ok((self.access.handle(id), fattr(self.files.attributes(id)?)))
    }

    fn lookup(&self, place: &NameInDirectory) -> Result<u64> {
        let Attributes { number, kind, .. } = self.relay.lookup(place.directory, &place.name)?;
        self.files.id(number, kind)
    }

    fn create(&self, place: &NameInDirectory, set: Amendment) -> Result<(SecretHandle, fattr3)> {
        let metadata = ModeAndTime { mode: set.mode.map(|mode| mode & 0o777), modified_ms: set.modified_ms };
        let id = self.files.id(self.creator.make_file(place, metadata)?, Kind::File)?;
        let attributes = match set.size {
            None | Some(0) => self.files.attributes(id)?,
            size => self.files.amend(id, Amendment { size, ..Amendment::default() })?,
        };
        Ok((self.access.handle(id), fattr(attributes)))
    }
}

fn place(directory: u64, text: &filename3<'_>) -> Result<NameInDirectory> {
    if files::is_file(directory) {
        return Err(FileError::NotADirectory);
    }
    Ok(NameInDirectory { directory: InodeNumber(directory), name: name(text.as_ref())? })
}

/// The remaining entries of a `READDIRPLUS` reply.
struct Listing {
    server: Server,
    directory: InodeNumber,
    children: std::vec::IntoIter<Child>,
}

impl ReadDirPlusIterator<SecretHandle> for Listing {
    async fn next(&mut self) -> NextResult<DirEntryPlus<SecretHandle>> {
        let Some(child) = self.children.next() else { return NextResult::Eof };
        let Child { inode, kind, .. } = child.clone();
        let place = NameInDirectory::new(self.directory, &child.name);
        let find = move |server: &Server| {
            server.relay.found(inode, &place);
            server.found(inode, kind)
        };
        // Without a handle and attributes, the client looks the name up and gets the error then.
        let (name_handle, name_attributes) = self.server.run(find).await.ok().unzip();
        let name = child.name.as_str().as_bytes().to_vec().into();
        NextResult::Ok(DirEntryPlus {
            fileid: inode.0,
            name,
            cookie: cookie(&child),
            name_attributes,
            name_handle,
        })
    }
}

impl NfsReadFileSystem for Server {
    type Handle = SecretHandle;

    fn root_dir(&self) -> SecretHandle {
        self.access.handle(InodeNumber::ROOT.0)
    }

    async fn lookup_by_path(&self, path: &str) -> Answer<SecretHandle> {
        self.access.mount(path).map(|()| self.root_dir())
    }

    async fn lookup(&self, directory: &SecretHandle, text: &filename3<'_>) -> Answer<SecretHandle> {
        let parent = |server: &Self, id| Ok(server.relay.folder().inode(InodeNumber(id))?.parent.0);
        let child = |server: &Self, place: &NameInDirectory| {
            server.relay.folder().catch_up().and_then(|()| server.lookup(place))
        };
        let id = match text.as_ref() {
            b"." => self.access.id(directory)?,
            b".." => self.on(directory, parent).await?,
            _ => self.at(directory, text, child).await?,
        };
        Ok(self.access.handle(id))
    }

    async fn getattr(&self, id: &SecretHandle) -> Answer<fattr3> {
        self.on(id, |server, id| server.relay.folder().catch_up().and_then(|()| server.files.attributes(id)))
            .await
            .map(fattr)
    }

    async fn read(&self, id: &SecretHandle, offset: u64, count: u32) -> Answer<(Vec<u8>, bool)> {
        // The server announces a maximum read size of 1 MiB in its reply to `FSINFO`.
        self.on(id, move |server, id| server.files.read(id, offset, count.min(1 << 20) as usize)).await
    }

    async fn readdirplus(
        &self,
        id: &SecretHandle,
        after: u64,
    ) -> Answer<impl ReadDirPlusIterator<SecretHandle>> {
        let list = move |server: &Self, id| {
            let mut children = server.relay.list(InodeNumber(id))?;
            children.retain(|child| cookie(child) > after);
            children.sort_by_cached_key(cookie);
            server.relay.folder().prefetch(&children[..children.len().min(256)]);
            Ok(children)
        };
        let directory = InodeNumber(self.access.id(id)?);
        Ok(Listing { server: self.clone(), directory, children: self.on(id, list).await?.into_iter() })
    }

    async fn readlink(&self, id: &SecretHandle) -> Answer<nfspath3<'_>> {
        Ok(self.on(id, |server, id| server.relay.read_link(InodeNumber(id))).await?.into())
    }
}

impl NfsFileSystem for Server {
    async fn setattr(&self, id: &SecretHandle, set: sattr3) -> Answer<fattr3> {
        self.on(id, move |server, id| server.files.amend(id, amendment(&set))).await.map(fattr)
    }

    async fn write(
        &self,
        id: &SecretHandle,
        offset: u64,
        data: &[u8],
        how: stable_how,
    ) -> Answer<(fattr3, stable_how)> {
        let data = data.to_vec();
        let is_stable = how != stable_how::UNSTABLE;
        let written = self.on(id, move |server, id| server.files.write(id, offset, &data, is_stable)).await?;
        Ok((fattr(written), if is_stable { stable_how::FILE_SYNC } else { how }))
    }

    async fn create(
        &self,
        id: &SecretHandle,
        text: &filename3<'_>,
        set: sattr3,
    ) -> Answer<(SecretHandle, fattr3)> {
        let create = move |server: &Self, place: &NameInDirectory| match server.lookup(place) {
            Ok(id) if files::is_file(id) => {
                let size = Amendment { size: amendment(&set).size, ..Amendment::default() };
                Ok((server.access.handle(id), fattr(server.files.amend(id, size)?)))
            }
            Ok(_) | Err(FileError::NotFound) => server.create(place, amendment(&set)),
            Err(error) => Err(error),
        };
        self.at(id, text, create).await
    }

    async fn create_exclusive(
        &self,
        id: &SecretHandle,
        text: &filename3<'_>,
        _: createverf3,
    ) -> Answer<SecretHandle> {
        let create = |server: &Self, place: &NameInDirectory| {
            server.files.id(server.relay.create_committed(place, ModeAndTime::default())?, Kind::File)
        };
        Ok(self.access.handle(self.at(id, text, create).await?))
    }

    async fn mkdir(&self, id: &SecretHandle, text: &filename3<'_>) -> Answer<(SecretHandle, fattr3)> {
        let make = |server: &Self, place: &NameInDirectory| {
            let made = server.creator.make_directory(place.directory, &place.name, 0o755)?;
            server.found(made.number, Kind::Directory)
        };
        self.at(id, text, make).await
    }

    async fn remove(&self, id: &SecretHandle, text: &filename3<'_>) -> Answer<()> {
        let remove = |server: &Self, place: &NameInDirectory| {
            let is_directory = server.relay.lookup(place.directory, &place.name)?.kind == Kind::Directory;
            server.relay.remove(place, is_directory).inspect(|()| server.files.drop_removed())
        };
        self.at(id, text, remove).await
    }

    async fn rename<'a>(
        &self,
        from: &SecretHandle,
        old: &filename3<'a>,
        to: &SecretHandle,
        new: &filename3<'a>,
    ) -> Answer<()> {
        let to = place(self.access.id(to)?, new);
        let rename = move |server: &Self, from: &NameInDirectory| server.relay.rename(from, &to?, true);
        // After `NFS3ERR_STALE`, the client would repeat the request and might replace the other version after all.
        let conflict = |status| if status == nfsstat3::NFS3ERR_STALE { nfsstat3::NFS3ERR_IO } else { status };
        self.at(from, old, rename).await.map_err(conflict)
    }

    async fn symlink<'a>(
        &self,
        id: &SecretHandle,
        text: &filename3<'a>,
        target: &nfspath3<'a>,
        _: &sattr3,
    ) -> Answer<(SecretHandle, fattr3)> {
        let target = target.as_ref().to_vec();
        let make = move |server: &Self, place: &NameInDirectory| {
            server.found(server.relay.make_link(place, &target)?.number, Kind::Link)
        };
        self.at(id, text, make).await
    }

    async fn commit(&self, id: &SecretHandle, _: u64, _: u32) -> Answer<()> {
        self.on(id, |server, id| server.files.commit(id)).await
    }
}
