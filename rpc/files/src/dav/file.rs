//! The bytes of one request.

use super::filesystem::Filesystem;
use crate::error::Result;
use crate::folder::Attributes;
use crate::relay::{Handle, Upload};
use crate::system_time;
use bytes::{Buf, Bytes};
use dav_server::fs::{DavFile, DavMetaData, FsError, FsFuture, FsResult, OpenOptions};
use futures::{FutureExt, future};
use quorate_rpc_types::folder::Kind;
use std::io::SeekFrom;
use std::sync::Arc;
use std::time::SystemTime;

#[derive(Clone, Debug)]
pub(super) struct Meta(Attributes);

impl Meta {
    pub(super) fn boxed(attributes: Attributes) -> Box<dyn DavMetaData> {
        Box::new(Self(attributes))
    }
}

impl DavMetaData for Meta {
    fn len(&self) -> u64 {
        self.0.size
    }

    fn modified(&self) -> FsResult<SystemTime> {
        Ok(system_time(self.0.modified_ms))
    }

    fn is_dir(&self) -> bool {
        self.0.kind == Kind::Directory
    }

    fn is_symlink(&self) -> bool {
        self.0.kind == Kind::Link
    }

    fn etag(&self) -> Option<String> {
        Some(format!("{:016x}", self.0.tag))
    }

    fn status_changed(&self) -> FsResult<SystemTime> {
        Ok(system_time(self.0.changed_ms))
    }
}

fn refused<'a, T: Send + 'a>() -> FsFuture<'a, T> {
    future::err(FsError::Forbidden).boxed()
}

/// The library seeks from the start only.
fn seek(position: &mut u64, to: SeekFrom) -> FsFuture<'static, u64> {
    let SeekFrom::Start(offset) = to else { return refused() };
    *position = offset;
    future::ok(offset).boxed()
}

#[derive(Debug)]
pub(super) struct Download {
    filesystem: Filesystem,
    handle: Arc<Handle>,
    attributes: Attributes,
    position: u64,
}

impl Download {
    /// Reads a byte, so that most that can fail does before the answer begins.
    pub(super) fn begin(filesystem: Filesystem, handle: Handle) -> Result<Box<dyn DavFile>> {
        handle.read(0, 1)?;
        Ok(Box::new(Self {
            filesystem,
            attributes: handle.attributes()?,
            handle: Arc::new(handle),
            position: 0,
        }))
    }
}

impl DavFile for Download {
    fn metadata(&mut self) -> FsFuture<'_, Box<dyn DavMetaData>> {
        future::ok(Meta::boxed(self.attributes)).boxed()
    }

    fn read_bytes(&mut self, count: usize) -> FsFuture<'_, Bytes> {
        async move {
            let (handle, position) = (Arc::clone(&self.handle), self.position);
            let bytes = self.filesystem.run(move |_| handle.read(position, count)).await?;
            self.position += bytes.len() as u64;
            // The library would send zeros for what is missing.
            if bytes.is_empty() { Err(FsError::GeneralFailure) } else { Ok(bytes.into()) }
        }
        .boxed()
    }

    fn seek(&mut self, to: SeekFrom) -> FsFuture<'_, u64> {
        seek(&mut self.position, to)
    }

    fn write_buf(&mut self, _: Box<dyn Buf + Send>) -> FsFuture<'_, ()> {
        refused()
    }

    fn write_bytes(&mut self, _: Bytes) -> FsFuture<'_, ()> {
        refused()
    }

    fn flush(&mut self) -> FsFuture<'_, ()> {
        refused()
    }
}

#[derive(Debug)]
pub(super) struct Put {
    filesystem: Filesystem,
    upload: Option<Upload>,
    appends: bool,
    position: u64,
    /// Bytes that the client has announced, and those that have come.
    announced: Option<u64>,
    received: u64,
    done: Option<Attributes>,
}

impl Put {
    pub(super) fn begin(filesystem: Filesystem, upload: Upload, options: &OpenOptions) -> Box<dyn DavFile> {
        let (upload, appends, announced) = (Some(upload), options.append, options.size);
        Box::new(Self { filesystem, upload, appends, position: 0, announced, received: 0, done: None })
    }
}

impl DavFile for Put {
    fn metadata(&mut self) -> FsFuture<'_, Box<dyn DavMetaData>> {
        future::ready(self.done.map(Meta::boxed).ok_or(FsError::NotFound)).boxed()
    }

    fn write_buf(&mut self, mut bytes: Box<dyn Buf + Send>) -> FsFuture<'_, ()> {
        self.write_bytes(bytes.copy_to_bytes(bytes.remaining()))
    }

    fn write_bytes(&mut self, bytes: Bytes) -> FsFuture<'_, ()> {
        let Some(upload) = &mut self.upload else { return refused() };
        let written = upload.write((!self.appends).then_some(self.position), &bytes);
        self.position = self.position.saturating_add(bytes.len() as u64);
        self.received += bytes.len() as u64;
        future::ready(written.map_err(|error| self.filesystem.failed(error))).boxed()
    }

    fn seek(&mut self, to: SeekFrom) -> FsFuture<'_, u64> {
        seek(&mut self.position, to)
    }

    /// The library flushes before it looks whether all has come, and refuses afterwards.
    fn flush(&mut self) -> FsFuture<'_, ()> {
        async move {
            if let Some(upload) =
                self.upload.take().filter(|_| self.announced.is_none_or(|all| all == self.received))
            {
                self.done = Some(self.filesystem.run(|_| upload.finish()).await?);
            }
            Ok(())
        }
        .boxed()
    }

    fn read_bytes(&mut self, _: usize) -> FsFuture<'_, Bytes> {
        refused()
    }
}
