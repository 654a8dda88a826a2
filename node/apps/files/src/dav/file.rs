//! Downloads and uploads of file contents, as the `dav-server` library's `DavFile` objects.

use super::request::{Request, RequestState};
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

/// A file's attributes in the form that `dav-server` reads.
#[derive(Clone, Copy, Debug)]
pub(super) struct Meta {
    attributes: Attributes,
    /// Whether the entity tag needs quotes. `dav-server` adds them in headers, but not in the property `getetag`.
    quotes_tag: bool,
}

impl Meta {
    pub(super) fn new(attributes: Attributes, request: &RequestState) -> Self {
        Self { attributes, quotes_tag: request.method == "PROPFIND" }
    }

    pub(super) fn boxed(self) -> Box<dyn DavMetaData> {
        Box::new(self)
    }
}

impl DavMetaData for Meta {
    fn len(&self) -> u64 {
        self.attributes.size
    }

    fn modified(&self) -> FsResult<SystemTime> {
        Ok(system_time(self.attributes.modified_ms))
    }

    fn is_dir(&self) -> bool {
        self.attributes.kind == Kind::Directory
    }

    fn is_symlink(&self) -> bool {
        self.attributes.kind == Kind::Link
    }

    fn etag(&self) -> Option<String> {
        let quote = if self.quotes_tag { "\"" } else { "" };
        Some(format!("{quote}{:016x}{quote}", self.attributes.tag))
    }

    fn status_changed(&self) -> FsResult<SystemTime> {
        Ok(system_time(self.attributes.changed_ms))
    }
}

fn refused<'a, T: Send + 'a>() -> FsFuture<'a, T> {
    future::err(FsError::Forbidden).boxed()
}

/// Sets the file position. Only seeks from the start are supported, because `dav-server` uses no others.
fn seek(position: &mut u64, to: SeekFrom) -> FsFuture<'static, u64> {
    let SeekFrom::Start(offset) = to else { return refused() };
    *position = offset;
    future::ok(offset).boxed()
}

#[derive(Debug)]
pub(super) struct Download {
    request: Request,
    handle: Arc<Handle>,
    attributes: Attributes,
    position: u64,
}

impl Download {
    /// Starts a download. It reads one byte first, so that most errors occur before the response begins.
    pub(super) fn begin(request: Request, handle: Handle) -> Result<Box<dyn DavFile>> {
        handle.read(0, 1)?;
        Ok(Box::new(Self {
            request,
            attributes: handle.attributes()?,
            handle: Arc::new(handle),
            position: 0,
        }))
    }
}

impl DavFile for Download {
    fn metadata(&mut self) -> FsFuture<'_, Box<dyn DavMetaData>> {
        future::ok(Meta::new(self.attributes, &self.request).boxed()).boxed()
    }

    fn read_bytes(&mut self, count: usize) -> FsFuture<'_, Bytes> {
        async move {
            let handle = Arc::clone(&self.handle);
            let position = self.position;
            let bytes = self.request.run(move |_| handle.read(position, count)).await?;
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
    request: Request,
    upload: Option<Upload>,
    appends: bool,
    position: u64,
    /// The body length that the client has announced, in bytes. `received` counts the bytes that have
    /// arrived.
    announced: Option<u64>,
    received: u64,
    /// The file's attributes, once the upload is committed.
    done: Option<Attributes>,
}

impl Put {
    pub(super) fn begin(request: Request, upload: Upload, options: &OpenOptions) -> Box<dyn DavFile> {
        Box::new(Self {
            request,
            upload: Some(upload),
            appends: options.append,
            position: 0,
            announced: options.size,
            received: 0,
            done: None,
        })
    }
}

impl DavFile for Put {
    fn metadata(&mut self) -> FsFuture<'_, Box<dyn DavMetaData>> {
        future::ready(self.done.map(|done| Meta::new(done, &self.request).boxed()).ok_or(FsError::NotFound))
            .boxed()
    }

    fn write_buf(&mut self, mut bytes: Box<dyn Buf + Send>) -> FsFuture<'_, ()> {
        self.write_bytes(bytes.copy_to_bytes(bytes.remaining()))
    }

    fn write_bytes(&mut self, bytes: Bytes) -> FsFuture<'_, ()> {
        let Some(mut upload) = self.upload.take() else { return refused() };
        let offset = (!self.appends).then_some(self.position);
        self.position = self.position.saturating_add(bytes.len() as u64);
        self.received += bytes.len() as u64;
        async move {
            self.upload =
                Some(self.request.run(move |_| upload.write(offset, &bytes).map(|()| upload)).await?);
            Ok(())
        }
        .boxed()
    }

    fn seek(&mut self, to: SeekFrom) -> FsFuture<'_, u64> {
        seek(&mut self.position, to)
    }

    /// Publishes the upload only if it is complete, because `dav-server` flushes before it checks the body's
    /// length.
    fn flush(&mut self) -> FsFuture<'_, ()> {
        async move {
            if let Some(mut upload) =
                self.upload.take().filter(|_| self.announced.is_none_or(|all| all == self.received))
            {
                let finish = move |request: &RequestState| {
                    upload.set_time(request.modified_ms).and_then(|()| upload.finish())
                };
                self.done = Some(self.request.run(finish).await?);
            }
            Ok(())
        }
        .boxed()
    }

    fn read_bytes(&mut self, _: usize) -> FsFuture<'_, Bytes> {
        refused()
    }
}
