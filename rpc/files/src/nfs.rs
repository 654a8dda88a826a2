//! The folder by NFS version 3, as Castro and Liskov served theirs.
//!
//! NFS knows no `open` and no `close`. Writes are gathered until `COMMIT` or a stable write; a file that is made or cut and
//! then left alone is published a moment later. Nobody is asked who they are, so it listens on this machine only.

use crate::error::{FileError, Result, name};
use crate::folder::Attributes;
use crate::relay::{Access, Amendment, Handle, Relay};
use crate::{lock, now};
use nfs3_server::nfs3_types::nfs3::{
    Nfs3Option, createverf3, fattr3, filename3, ftype3, nfspath3, nfsstat3, nfstime3, sattr3, set_mtime,
    specdata3, stable_how,
};
use nfs3_server::tcp::{NFSTcp, NFSTcpListener};
use nfs3_server::vfs::{
    DirEntryPlus, FileHandleU64, NextResult, NfsFileSystem, NfsReadFileSystem, ReadDirPlusIterator,
};
use quorate_rpc_types::folder::{Child, InodeNumber, Kind, digest};
use quorate_types::TimestampMs;
use std::collections::HashMap;
use std::io;
use std::net::SocketAddrV4;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// After so long without a request a file is published: one that was only made or cut; one whose client owes a `COMMIT`.
const LEFT_ALONE: Duration = Duration::from_secs(2);
const LEFT_UNCOMMITTED: Duration = Duration::from_secs(60);

type Answer<T> = Result<T, nfsstat3>;

/// Listens; gives what serves for ever.
///
/// # Errors
/// When the address is taken, or others could reach it.
pub async fn bind(relay: Relay, address: SocketAddrV4) -> io::Result<impl Future<Output = io::Result<()>>> {
    if !address.ip().is_loopback() {
        return Err(io::Error::other(
            "NFS has no password protection, so --nfs must be a loopback address such as 127.0.0.1",
        ));
    }
    let server = Server { relay, written: Arc::default() };
    let listener = NFSTcpListener::bind(&address.to_string(), server.clone()).await?;
    let publish = async move {
        loop {
            tokio::time::sleep(LEFT_ALONE / 4).await;
            let server = server.clone();
            let _ = tokio::task::spawn_blocking(move || server.publish_idle()).await;
        }
    };
    Ok(async move {
        tokio::select! { ended = listener.handle_forever() => ended, never = publish => never }
    })
}

#[derive(Debug)]
enum Written {
    /// Until when it may stay so.
    Gathered(Arc<Handle>, Instant),
    /// What was gathered is lost; the client is told with its next request.
    Failed(FileError),
}

#[derive(Clone, Debug)]
struct Server {
    relay: Relay,
    written: Arc<Mutex<HashMap<InodeNumber, Written>>>,
}

impl Server {
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T> + Send + 'static,
    ) -> Answer<T> {
        let server = self.clone();
        let done = tokio::task::spawn_blocking(move || work(&server)).await;
        done.map_err(|_| nfsstat3::NFS3ERR_SERVERFAULT)?.map_err(|error| status(&error.logged()))
    }

    /// The same for a request that names an inode, which may be gone.
    async fn on<T: Send + 'static>(
        &self,
        id: &FileHandleU64,
        work: impl FnOnce(&Self, InodeNumber) -> Result<T> + Send + 'static,
    ) -> Answer<T> {
        let number = InodeNumber(id.as_u64());
        let done = self.run(move |server| work(server, number)).await;
        done.map_err(
            |status| if status == nfsstat3::NFS3ERR_NOENT { nfsstat3::NFS3ERR_STALE } else { status },
        )
    }

    /// What was gathered of a file.
    fn gathered(&self, number: InodeNumber) -> Result<Option<Arc<Handle>>> {
        let mut all = lock(&self.written);
        match all.get(&number) {
            Some(Written::Gathered(handle, _)) => Ok(Some(Arc::clone(handle))),
            Some(Written::Failed(error)) => {
                let error = error.clone();
                all.remove(&number);
                Err(error)
            }
            None => Ok(None),
        }
    }

    /// Changes a file, which then may stay unpublished for so long.
    fn gather<T>(
        &self,
        number: InodeNumber,
        access: Access,
        stay: Duration,
        change: impl FnOnce(&Handle) -> Result<T>,
    ) -> Result<T> {
        let handle =
            self.gathered(number)?.map_or_else(|| self.relay.open(number, access).map(Arc::new), Ok)?;
        let changed = change(&handle)?;
        self.hold(handle, stay);
        Ok(changed)
    }

    fn hold(&self, handle: Arc<Handle>, stay: Duration) {
        let (mut all, until) = (lock(&self.written), Instant::now() + stay);
        let until = if let Some(Written::Gathered(_, before)) = all.get(&handle.number()) {
            until.max(*before)
        } else {
            until
        };
        all.insert(handle.number(), Written::Gathered(handle, until));
    }

    /// Publishes a file, and lets go of it unless more was written meanwhile.
    fn publish(&self, number: InodeNumber) -> Result<()> {
        let Some(handle) = self.gathered(number)? else { return Ok(()) };
        let synced = handle.sync();
        let mut all = lock(&self.written);
        if synced.is_err() || !handle.is_dirty() {
            all.remove(&number);
        }
        synced
    }

    fn publish_idle(&self) {
        let is_idle = |one: &Written| matches!(one, Written::Gathered(_, until) if *until <= Instant::now());
        let idle: Vec<_> =
            lock(&self.written).iter().filter(|(_, one)| is_idle(one)).map(|(number, _)| *number).collect();
        for number in idle {
            if let Err(error) = self.publish(number) {
                lock(&self.written).insert(number, Written::Failed(error.logged()));
            }
        }
    }

    fn amend(&self, number: InodeNumber, amendment: Amendment) -> Result<Attributes> {
        let amend = || self.relay.amend(number, amendment);
        amendment
            .size
            .map_or_else(amend, |size| self.gather(number, Access::to_cut(size), LEFT_ALONE, |_| amend()))
    }

    fn make(&self, directory: InodeNumber, text: &[u8]) -> Result<InodeNumber> {
        let handle = Arc::new(self.relay.create(directory, &name(text)?, 0o644)?);
        let number = handle.number();
        self.hold(handle, LEFT_ALONE);
        Ok(number)
    }
}

const fn status(error: &FileError) -> nfsstat3 {
    match error {
        FileError::NotFound => nfsstat3::NFS3ERR_NOENT,
        FileError::Exists => nfsstat3::NFS3ERR_EXIST,
        FileError::NotADirectory => nfsstat3::NFS3ERR_NOTDIR,
        FileError::IsADirectory => nfsstat3::NFS3ERR_ISDIR,
        FileError::NotEmpty => nfsstat3::NFS3ERR_NOTEMPTY,
        FileError::IntoItself | FileError::BadName => nfsstat3::NFS3ERR_INVAL,
        FileError::TooLong => nfsstat3::NFS3ERR_NAMETOOLONG,
        FileError::Local => nfsstat3::NFS3ERR_XDEV,
        FileError::TooBig => nfsstat3::NFS3ERR_FBIG,
        FileError::NoRoom(_) => nfsstat3::NFS3ERR_NOSPC,
        FileError::Quota => nfsstat3::NFS3ERR_DQUOT,
        FileError::NotWriter | FileError::Encrypted(_) => nfsstat3::NFS3ERR_ACCES,
        FileError::Frozen => nfsstat3::NFS3ERR_ROFS,
        FileError::Stale | FileError::Conflict => nfsstat3::NFS3ERR_STALE,
        FileError::Damaged(_) | FileError::Node(_) | FileError::Waiting | FileError::Unknown(_) => {
            nfsstat3::NFS3ERR_IO
        }
    }
}

fn fattr(attributes: Attributes) -> fattr3 {
    let time = |at: TimestampMs| nfstime3 {
        seconds: u32::try_from(at.0 / 1000).unwrap_or(u32::MAX),
        nseconds: (at.0 % 1000) as u32 * 1_000_000,
    };
    fattr3 {
        type_: match attributes.kind {
            Kind::File => ftype3::NF3REG,
            Kind::Directory => ftype3::NF3DIR,
            Kind::Link => ftype3::NF3LNK,
        },
        mode: attributes.mode.into(),
        nlink: 1,
        uid: rustix::process::getuid().as_raw(),
        gid: rustix::process::getgid().as_raw(),
        size: attributes.size,
        used: attributes.size,
        rdev: specdata3::default(),
        fsid: 0,
        fileid: attributes.number.0,
        atime: time(attributes.modified_ms),
        mtime: time(attributes.modified_ms),
        ctime: time(attributes.changed_ms),
    }
}

fn made(attributes: Attributes) -> (FileHandleU64, fattr3) {
    (attributes.number.0.into(), fattr(attributes))
}

fn amendment(set: &sattr3) -> Amendment {
    let size = if let Nfs3Option::Some(size) = set.size { Some(size) } else { None };
    let modified_ms = match set.mtime {
        set_mtime::DONT_CHANGE => None,
        set_mtime::SET_TO_SERVER_TIME => size.is_none().then(now),
        set_mtime::SET_TO_CLIENT_TIME(at) => {
            Some(TimestampMs(u64::from(at.seconds) * 1000 + u64::from(at.nseconds) / 1_000_000))
        }
    };
    Amendment {
        mode: if let Nfs3Option::Some(mode) = set.mode { Some(mode as u16) } else { None },
        modified_ms,
        size,
    }
}

/// Where a listing goes on: a number that follows from a name, so that it outlasts the removal of others.
fn cookie(child: &Child) -> u64 {
    let [a, b, c, d, e, f, g, h, ..] = digest(child.name.as_str().as_bytes()).0;
    (u64::from_le_bytes([a, b, c, d, e, f, g, h]) >> 2) + 1
}

struct Listing(Server, std::vec::IntoIter<Child>);

impl ReadDirPlusIterator<FileHandleU64> for Listing {
    async fn next(&mut self) -> NextResult<DirEntryPlus<FileHandleU64>> {
        let Some(child) = self.1.next() else { return NextResult::Eof };
        let number = child.inode;
        NextResult::Ok(DirEntryPlus {
            fileid: number.0,
            name: child.name.as_str().as_bytes().to_vec().into(),
            cookie: cookie(&child),
            name_attributes: self.0.run(move |server| server.relay.attributes(number)).await.ok().map(fattr),
            name_handle: Some(number.0.into()),
        })
    }
}

impl NfsReadFileSystem for Server {
    type Handle = FileHandleU64;

    fn root_dir(&self) -> FileHandleU64 {
        InodeNumber::ROOT.0.into()
    }

    async fn lookup(&self, directory: &FileHandleU64, text: &filename3<'_>) -> Answer<FileHandleU64> {
        let (directory, text) = (InodeNumber(directory.as_u64()), text.as_ref().to_vec());
        let find = move |server: &Self| match &text[..] {
            b"." => Ok(directory),
            b".." => Ok(server.relay.folder().inode(directory)?.parent),
            text => {
                server.relay.folder().store().catch_up()?;
                server.relay.number(directory, &name(text)?)?.ok_or(FileError::NotFound)
            }
        };
        Ok(self.run(find).await?.0.into())
    }

    async fn getattr(&self, id: &FileHandleU64) -> Answer<fattr3> {
        let get = |server: &Self, number| {
            server.relay.folder().store().catch_up().and_then(|()| server.relay.attributes(number))
        };
        self.on(id, get).await.map(fattr)
    }

    async fn read(&self, id: &FileHandleU64, offset: u64, count: u32) -> Answer<(Vec<u8>, bool)> {
        // No more than FSINFO has offered.
        let count = count.min(1 << 20) as usize;
        let read = move |server: &Self, number| {
            let handle = server.relay.open(number, Access::Read)?;
            let bytes = handle.read(offset, count)?;
            let is_end = offset.saturating_add(bytes.len() as u64) >= handle.attributes()?.size;
            Ok((bytes, is_end))
        };
        self.on(id, read).await
    }

    async fn readdirplus(
        &self,
        id: &FileHandleU64,
        after: u64,
    ) -> Answer<impl ReadDirPlusIterator<FileHandleU64>> {
        let list = move |server: &Self, number| {
            let mut children = server.relay.list(number)?;
            children.retain(|child| cookie(child) > after);
            children.sort_by_cached_key(cookie);
            server.relay.foresee(&children[..children.len().min(256)]);
            Ok(children)
        };
        Ok(Listing(self.clone(), self.on(id, list).await?.into_iter()))
    }

    async fn readlink(&self, id: &FileHandleU64) -> Answer<nfspath3<'_>> {
        Ok(self.on(id, |server, number| server.relay.read_link(number)).await?.into())
    }
}

impl NfsFileSystem for Server {
    async fn setattr(&self, id: &FileHandleU64, set: sattr3) -> Answer<fattr3> {
        self.on(id, move |server, number| server.amend(number, amendment(&set))).await.map(fattr)
    }

    async fn write(
        &self,
        id: &FileHandleU64,
        offset: u64,
        data: &[u8],
        how: stable_how,
    ) -> Answer<(fattr3, stable_how)> {
        let (data, is_stable) = (data.to_vec(), how != stable_how::UNSTABLE);
        let write = move |server: &Self, number| {
            server.gather(number, Access::Write, LEFT_UNCOMMITTED, |handle| {
                handle.write(Some(offset), &data)
            })?;
            if is_stable {
                server.publish(number)?;
            }
            server.relay.attributes(number)
        };
        Ok((fattr(self.on(id, write).await?), if is_stable { stable_how::FILE_SYNC } else { how }))
    }

    async fn create(
        &self,
        id: &FileHandleU64,
        text: &filename3<'_>,
        set: sattr3,
    ) -> Answer<(FileHandleU64, fattr3)> {
        let text = text.as_ref().to_vec();
        let create = move |server: &Self, directory| match server.relay.number(directory, &name(&text)?)? {
            Some(number) => {
                server.amend(number, Amendment { size: amendment(&set).size, ..Amendment::default() })
            }
            None => server.amend(server.make(directory, &text)?, amendment(&set)),
        };
        self.on(id, create).await.map(made)
    }

    async fn create_exclusive(
        &self,
        id: &FileHandleU64,
        text: &filename3<'_>,
        _: createverf3,
    ) -> Answer<FileHandleU64> {
        let text = text.as_ref().to_vec();
        let create = move |server: &Self, directory| {
            // Programs lock by it: of two machines only one must succeed.
            let number = server.make(directory, &text)?;
            server
                .publish(number)
                .map_err(|error| if error == FileError::Conflict { FileError::Exists } else { error })?;
            Ok(number.0.into())
        };
        self.on(id, create).await
    }

    async fn mkdir(&self, id: &FileHandleU64, text: &filename3<'_>) -> Answer<(FileHandleU64, fattr3)> {
        let text = text.as_ref().to_vec();
        self.on(id, move |server, parent| server.relay.make_directory(parent, &name(&text)?, 0o755))
            .await
            .map(made)
    }

    async fn remove(&self, id: &FileHandleU64, text: &filename3<'_>) -> Answer<()> {
        let (directory, text) = (InodeNumber(id.as_u64()), text.as_ref().to_vec());
        let remove = move |server: &Self| {
            let name = name(&text)?;
            server.relay.remove(
                directory,
                &name,
                server.relay.lookup(directory, &name)?.kind == Kind::Directory,
            )
        };
        self.run(remove).await
    }

    async fn rename<'a>(
        &self,
        from: &FileHandleU64,
        old: &filename3<'a>,
        to: &FileHandleU64,
        new: &filename3<'a>,
    ) -> Answer<()> {
        let (from, to) = (InodeNumber(from.as_u64()), InodeNumber(to.as_u64()));
        let (old, new) = (old.as_ref().to_vec(), new.as_ref().to_vec());
        self.run(move |server| server.relay.rename((from, &name(&old)?), (to, &name(&new)?), true)).await
    }

    async fn symlink<'a>(
        &self,
        id: &FileHandleU64,
        text: &filename3<'a>,
        target: &nfspath3<'a>,
        _: &sattr3,
    ) -> Answer<(FileHandleU64, fattr3)> {
        let (text, target) = (text.as_ref().to_vec(), target.as_ref().to_vec());
        self.on(id, move |server, directory| server.relay.make_link(directory, &name(&text)?, &target))
            .await
            .map(made)
    }

    async fn commit(&self, id: &FileHandleU64, _: u64, _: u32) -> Answer<()> {
        self.on(id, Self::publish).await
    }
}
