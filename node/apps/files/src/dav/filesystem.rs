//! Implements the path-based file system interface of `dav-server`. It shows only committed versions of
//! files.
//!
//! For COPY and MOVE, `dav-server` would first delete the target, which a later failure could not undo. During such a
//! request, removals therefore do nothing, and the first call that would create something carries out the whole request.
//! `is_injected` is true only in tests that put a known bug back.

use super::file::{Download, Meta, Put};
use super::request::{Request, names};
use crate::error::{FileError, Result};
use crate::faults::{Fault, is_injected};
use crate::folder::{Attributes, Durability, ModeAndTime};
use crate::relay::Relay;
use axum::http::StatusCode;
use dav_server::davpath::DavPath;
use dav_server::fs::{
    DavDirEntry, DavFile, DavFileSystem, DavMetaData, DavProp, FsError, FsFuture, FsResult, FsStream,
    OpenOptions, ReadDirMeta,
};
use futures::{FutureExt, StreamExt, future, stream};
use quorate_rpc_types::folder::{FILE_BYTES_MAX, InodeNumber, Kind, Name, PROPERTIES_BYTES_MAX, Property};
use quorate_types::codec::{Bytes, List};
use std::pin::Pin;

impl Request {
    fn properties(&self, path: &DavPath) -> FsFuture<'_, Vec<Property>> {
        self.at(path, |request, number| {
            let inode = request.relay.folder().inode(number)?;
            Ok(inode.properties.into_inner().into_iter().filter(is_xml_safe).collect())
        })
    }

    fn remove(&self, path: &DavPath, is_directory: bool) -> FsFuture<'_, ()> {
        if self.is_transfer() && !is_injected(Fault::Moves) {
            return future::ok(()).boxed();
        }
        self.named(path, move |request, place| {
            request.relay.remove_if(place, is_directory, &request.conditions()?)
        })
    }

    fn transfer_to(&self, to: &DavPath) -> FsFuture<'_, ()> {
        let to = names(to);
        self.run(move |request| {
            to.and_then(|to| request.transfer(&to)).inspect_err(|error| request.fail(error.clone()))
        })
        .boxed()
    }
}

/// Lists a directory's names with their attributes. Entries that are removed in the meantime are left out.
pub(super) fn listing(relay: &Relay, directory: InodeNumber) -> Result<Vec<(Name, Attributes)>> {
    let folder = relay.folder();
    let children = folder.list(directory)?;
    let mut all = Vec::new();
    for some in children.chunks(1024) {
        folder.prefetch(some);
        for child in some {
            match folder.attributes(child.inode) {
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

/// Checks that a property's name and namespace are safe in XML. `dav-server` writes them unescaped, and any
/// writer can have stored arbitrary bytes.
fn is_xml_safe(property: &Property) -> bool {
    !property.name.iter().any(|byte| byte.is_ascii_whitespace() || b"<>&\"'/=".contains(byte))
        && !property.namespace.iter().any(|byte| b"<>\"".contains(byte))
}

fn is_same(one: &Property, other: &Property) -> bool {
    (&one.namespace, &one.name) == (&other.namespace, &other.name)
}

struct Listed(Name, Meta);

impl DavDirEntry for Listed {
    fn name(&self) -> Vec<u8> {
        self.0.as_str().into()
    }

    fn metadata(&self) -> FsFuture<'_, Box<dyn DavMetaData>> {
        future::ok(self.1.boxed()).boxed()
    }
}

impl DavFileSystem for Request {
    fn open<'a>(&'a self, path: &'a DavPath, options: OpenOptions) -> FsFuture<'a, Box<dyn DavFile>> {
        let own = self.clone();
        if !options.write {
            return self.at(path, move |request, number| {
                Download::begin(own.clone(), request.relay.open_private(number, false)?)
            });
        }
        self.named(path, move |request, place| {
            let relay = &request.relay;
            let conditions = request.conditions()?;
            match (relay.number(place)?.is_some(), options.create, options.create_new) {
                (true, _, true) => return Err(FileError::Exists),
                (false, false, _) => return Err(FileError::NotFound),
                _ if options.size.is_some_and(|size| size > FILE_BYTES_MAX) => return Err(FileError::TooBig),
                // A lock on a free name makes an empty file, and writes nothing.
                (false, ..) if request.method == "LOCK" => {
                    _ = relay.create_committed(place, ModeAndTime::default())?
                }
                _ => {}
            }
            let mut upload = relay.upload(place.directory, &place.name, !options.truncate)?;
            upload.require(conditions, request.is_conditional);
            Ok(Put::begin(own, upload, &options))
        })
    }

    fn read_dir<'a>(
        &'a self,
        path: &'a DavPath,
        _: ReadDirMeta,
    ) -> FsFuture<'a, FsStream<Box<dyn DavDirEntry>>> {
        let names = names(path);
        self.run(move |request| {
            let list = || {
                if request.is_transfer() && !is_injected(Fault::Moves) {
                    return Ok(Vec::new());
                }
                let names = names?;
                let children = listing(&request.relay, request.relay.walk(&names)?)?;
                // WebDAV hides symbolic links, so a client that deletes this directory takes it for empty.
                let is_hidden =
                    !children.is_empty() && children.iter().all(|(_, child)| child.kind == Kind::Link);
                let is_refused = is_hidden && request.method == "DELETE" && names == request.names;
                if is_refused { Err(FileError::NotEmpty) } else { Ok(children) }
            };
            let children = match list() {
                Err(_) if is_injected(Fault::Listings) => Vec::new(),
                // The library would take any error for an empty directory.
                children => children.inspect_err(|error| request.fail(error.clone()))?,
            };
            let entry = |(name, attributes)| {
                Ok(Box::new(Listed(name, Meta::new(attributes, request))) as Box<dyn DavDirEntry>)
            };
            Ok(stream::iter(children.into_iter().map(entry).collect::<Vec<_>>()).boxed())
        })
        .boxed()
    }

    fn metadata<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, Box<dyn DavMetaData>> {
        let names = names(path);
        self.run(move |request| Ok(Meta::new(request.show(&names?)?, request).boxed())).boxed()
    }

    fn create_dir<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, ()> {
        if self.is_transfer() {
            return self.transfer_to(path);
        }
        self.named(path, |request, place| {
            request.relay.make_directory_if(place, 0o755, &request.conditions()?).map(drop)
        })
    }

    fn remove_dir<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, ()> {
        self.remove(path, true)
    }

    fn remove_file<'a>(&'a self, path: &'a DavPath) -> FsFuture<'a, ()> {
        self.remove(path, false)
    }

    fn rename<'a>(&'a self, _: &'a DavPath, to: &'a DavPath) -> FsFuture<'a, ()> {
        self.transfer_to(to)
    }

    fn copy<'a>(&'a self, _: &'a DavPath, to: &'a DavPath) -> FsFuture<'a, ()> {
        self.transfer_to(to)
    }

    fn have_props<'a>(&'a self, _: &'a DavPath) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        future::ready(true).boxed()
    }

    fn patch_props<'a>(
        &'a self,
        path: &'a DavPath,
        patch: Vec<(bool, DavProp)>,
    ) -> FsFuture<'a, Vec<(StatusCode, DavProp)>> {
        self.at(path, move |request, number| {
            let changes = patch.iter().map(|(is_set, given)| Ok((*is_set, property(given)?)));
            let changes = changes.collect::<Result<Vec<_>>>()?;
            let conditions = request.conditions()?;
            request.relay.folder().amend(number, &conditions, &Durability::Committed, move |inode| {
                let mut all = inode.properties.to_vec();
                for (is_set, changed) in &changes {
                    all.retain(|one| !is_same(one, changed));
                    all.extend(is_set.then(|| changed.clone()));
                }
                // A list that is too long also exceeds the limit in bytes, so the change still fails.
                all.truncate(PROPERTIES_BYTES_MAX);
                inode.properties = List::new(all).unwrap_or_default();
            })?;
            let accepted = |given: &DavProp| (StatusCode::OK, DavProp { xml: None, ..given.clone() });
            Ok(patch.iter().map(|(_, given)| accepted(given)).collect())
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
