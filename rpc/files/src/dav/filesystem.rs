//! The folder by paths, for one request.

use super::file::{Download, Meta, Put};
use crate::error::{FileError, Result, name};
use crate::folder::Attributes;
use crate::lock;
use crate::relay::{Access, Relay};
use axum::http::StatusCode;
use dav_server::davpath::DavPath;
use dav_server::fs::{
    DavDirEntry, DavFile, DavFileSystem, DavMetaData, DavProp, FsError, FsFuture, FsResult, FsStream,
    OpenOptions, ReadDirMeta,
};
use futures::{FutureExt, StreamExt, future, stream};
use quorate_rpc_types::folder::{FILE_BYTES_MAX, InodeNumber, Name, Property};
use quorate_types::codec::{Bytes, List};
use std::pin::Pin;
use std::sync::{Arc, Mutex};

#[derive(Clone, Debug)]
pub(super) struct Filesystem {
    relay: Relay,
    /// The last error for which the library has no answer.
    failure: Arc<Mutex<Option<FileError>>>,
}

impl Filesystem {
    pub(super) fn new(relay: Relay) -> Self {
        Self { relay, failure: Arc::default() }
    }

    pub(super) fn failure(&self) -> Option<FileError> {
        lock(&self.failure).take()
    }

    pub(super) fn failed(&self, error: FileError) -> FsError {
        match error {
            FileError::NotFound | FileError::NotADirectory => FsError::NotFound,
            FileError::Exists | FileError::IsADirectory => FsError::Exists,
            error => {
                *lock(&self.failure) = Some(error.logged());
                FsError::GeneralFailure
            }
        }
    }

    pub(super) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Relay) -> Result<T> + Send + 'static,
    ) -> FsResult<T> {
        let relay = self.relay.clone();
        let done = tokio::task::spawn_blocking(move || work(&relay)).await;
        done.map_err(|_| FsError::GeneralFailure)?.map_err(|error| self.failed(error))
    }

    /// Works on the inode that a path names.
    pub(super) fn at<T: Send + 'static>(
        &self,
        path: &DavPath,
        work: impl FnOnce(&Relay, InodeNumber) -> Result<T> + Send + 'static,
    ) -> FsFuture<'_, T> {
        let names = names(path);
        self.run(move |relay| work(relay, relay.walk(&names?)?)).boxed()
    }

    /// Works on the last name of a path, and the directory that has it.
    fn named<T: Send + 'static>(
        &self,
        path: &DavPath,
        work: impl FnOnce(&Relay, InodeNumber, &Name) -> Result<T> + Send + 'static,
    ) -> FsFuture<'_, T> {
        let names = names(path);
        self.run(move |relay| {
            place(relay, names?).and_then(|(directory, name)| work(relay, directory, &name))
        })
        .boxed()
    }

    fn properties(&self, path: &DavPath) -> FsFuture<'_, Vec<Property>> {
        self.at(path, |relay, number| match relay.folder().inode(number) {
            // It stays on this machine.
            Err(FileError::NotFound) => Ok(Vec::new()),
            inode => Ok(inode?.properties.into_inner().into_iter().filter(is_plain).collect()),
        })
    }
}

fn names(path: &DavPath) -> Result<Vec<Name>> {
    path.as_bytes().split(|byte| *byte == b'/').filter(|part| !part.is_empty()).map(name).collect()
}

fn place(relay: &Relay, mut names: Vec<Name>) -> Result<(InodeNumber, Name)> {
    let last = names.pop().ok_or(FileError::Exists)?;
    Ok((relay.walk(&names)?, last))
}

/// The names of a directory with their attributes; what goes meanwhile is left out.
pub(super) fn listing(relay: &Relay, directory: InodeNumber) -> Result<Vec<(Name, Attributes)>> {
    let children = relay.list(directory)?;
    let mut all = Vec::new();
    for some in children.chunks(1024) {
        relay.foresee(some);
        for child in some {
            match relay.attributes(child.inode) {
                Err(FileError::NotFound) => {}
                attributes => all.push((child.name.clone(), attributes?)),
            }
        }
    }
    Ok(all)
}

fn property(given: &DavProp) -> Result<Property> {
    let bytes = |bytes: &[u8]| {
        Bytes::new(bytes.to_vec()).map_err(|_| FileError::NoRoom("a WebDAV property is limited to 4 KiB"))
    };
    Ok(Property {
        namespace: bytes(given.namespace.as_deref().unwrap_or_default().as_bytes())?,
        name: bytes(given.name.as_bytes())?,
        xml: bytes(given.xml.as_deref().unwrap_or_default())?,
    })
}

/// The library writes these into its answer as they are, and any writer can have stored anything.
fn is_plain(property: &Property) -> bool {
    !property.name.iter().any(|byte| byte.is_ascii_whitespace() || b"<>&\"'/=".contains(byte))
        && !property.namespace.iter().any(|byte| b"<>\"".contains(byte))
}

fn is_same(one: &Property, other: &Property) -> bool {
    (&one.namespace, &one.name) == (&other.namespace, &other.name)
}

struct Listed(Name, Attributes);

impl DavDirEntry for Listed {
    fn name(&self) -> Vec<u8> {
        self.0.as_str().into()
    }

    fn metadata(&self) -> FsFuture<'_, Box<dyn DavMetaData>> {
        future::ok(Meta::boxed(self.1)).boxed()
    }
}

impl DavFileSystem for Filesystem {
    fn open<'a>(&'a self, path: &'a DavPath, options: OpenOptions) -> FsFuture<'a, Box<dyn DavFile>> {
        let filesystem = self.clone();
        if !options.write {
            return self.at(path, move |relay, number| {
                Download::begin(filesystem, relay.open(number, Access::Read)?)
            });
        }
        self.named(path, move |relay, directory, name| {
            let is_there = relay.number(directory, name)?.is_some();
            match (is_there, options.create, options.create_new) {
                (true, _, true) => return Err(FileError::Exists),
                (false, false, _) => return Err(FileError::NotFound),
                _ if options.size.is_some_and(|size| size > FILE_BYTES_MAX) => return Err(FileError::TooBig),
                // A lock on a free name makes an empty file, and writes nothing.
                (false, ..) if !options.truncate => drop(relay.upload(directory, name, false)?.finish()?),
                _ => {}
            }
            Ok(Put::begin(filesystem, relay.upload(directory, name, !options.truncate)?, &options))
        })
    }

    fn read_dir<'a>(
        &'a self,
        path: &'a DavPath,
        _: ReadDirMeta,
    ) -> FsFuture<'a, FsStream<Box<dyn DavDirEntry>>> {
        self.at(path, |relay, number| {
            let entry = |(name, attributes)| Ok(Box::new(Listed(name, attributes)) as Box<dyn DavDirEntry>);
            Ok(stream::iter(listing(relay, number)?.into_iter().map(entry)).boxed())
        })
    }

    fn metadata<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, Box<dyn DavMetaData>> {
        self.at(path, |relay, number| relay.attributes(number).map(Meta::boxed))
    }

    fn create_dir<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, ()> {
        self.named(path, |relay, directory, name| relay.make_directory(directory, name, 0o755).map(drop))
    }

    fn remove_dir<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, ()> {
        self.named(path, |relay, directory, name| relay.remove(directory, name, true))
    }

    fn remove_file<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, ()> {
        self.named(path, |relay, directory, name| relay.remove(directory, name, false))
    }

    fn rename<'a>(&'a self, from: &'a DavPath, to: &'a DavPath) -> FsFuture<'a, ()> {
        let to = names(to);
        self.named(from, |relay, from, old| {
            place(relay, to?).and_then(|(to, new)| relay.rename((from, old), (to, &new), true))
        })
    }

    fn copy<'a>(&'a self, from: &'a DavPath, to: &'a DavPath) -> FsFuture<'a, ()> {
        let to = names(to);
        self.at(from, |relay, number| {
            let (directory, name) = place(relay, to?)?;
            let mut upload = relay.upload(directory, &name, false)?;
            upload.write(None, &relay.open(number, Access::Read)?.read(0, usize::MAX)?)?;
            upload.finish().map(drop)
        })
    }

    fn have_props<'a>(&'a self, _: &'a DavPath) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        future::ready(true).boxed()
    }

    fn patch_props<'a>(
        &'a self,
        path: &'a DavPath,
        patch: Vec<(bool, DavProp)>,
    ) -> FsFuture<'a, Vec<(StatusCode, DavProp)>> {
        self.at(path, |relay, number| {
            let changes = patch.iter().map(|(is_set, given)| Ok((*is_set, property(given)?)));
            let changes = changes.collect::<Result<Vec<_>>>()?;
            let amended = relay.folder().amend(number, |inode| {
                let mut all = inode.properties.to_vec();
                for (is_set, changed) in &changes {
                    all.retain(|one| !is_same(one, changed));
                    all.extend(is_set.then(|| changed.clone()));
                }
                // More than a list holds are too many bytes, too.
                all.truncate(quorate_rpc_types::folder::PROPERTIES_BYTES_MAX);
                inode.properties = List::new(all).unwrap_or_default();
            });
            // A file that stays on this machine keeps none.
            amended.or_else(|error| {
                if error == FileError::NotFound { relay.attributes(number).map(drop) } else { Err(error) }
            })?;
            Ok(patch.into_iter().map(|(_, given)| (StatusCode::OK, DavProp { xml: None, ..given })).collect())
        })
    }

    fn get_props<'a>(&'a self, path: &'a DavPath, with_values: bool) -> FsFuture<'a, Vec<DavProp>> {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let shown = move |one: Property| DavProp {
            name: text(&one.name),
            prefix: None,
            namespace: Some(text(&one.namespace)).filter(|namespace| !namespace.is_empty()),
            xml: with_values.then(|| one.xml.to_vec()),
        };
        self.properties(path).map(move |all| Ok(all?.into_iter().map(shown).collect())).boxed()
    }

    fn get_prop<'a>(&'a self, path: &'a DavPath, wanted: DavProp) -> FsFuture<'a, Vec<u8>> {
        let find = move |all: FsResult<Vec<Property>>| {
            let wanted = property(&wanted).map_err(|_| FsError::NotFound)?;
            all?.iter().find(|one| is_same(one, &wanted)).map(|one| one.xml.to_vec()).ok_or(FsError::NotFound)
        };
        self.properties(path).map(find).boxed()
    }

    fn get_quota(&self) -> FsFuture<'_, (u64, Option<u64>)> {
        let space = self.relay.folder().store().space();
        future::ok((space.used, Some(space.total))).boxed()
    }
}
