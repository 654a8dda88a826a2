//! The state of one WebDAV request.
//!
//! `dav-server` evaluates preconditions and locks first, and calls the file system afterwards. The request
//! therefore records the state that the library saw, and makes it a condition of the transaction.

use crate::error::{FileError, Result, name};
use crate::folder::{Attributes, Conditions, NameInDirectory, Unlocked};
use crate::relay::Relay;
use axum::http::{HeaderMap, Method, StatusCode, Uri, header};
use dav_server::davpath::DavPath;
use dav_server::fs::{FsError, FsFuture, FsResult};
use futures::FutureExt;
use parking_lot::Mutex;
use quorate_rpc_types::folder::{InodeNumber, Kind, Name};
use quorate_types::TimestampMs;
use std::sync::Arc;

#[derive(Clone, Debug)]
pub(super) struct Request(Arc<RequestState>);

#[derive(Debug)]
pub(super) struct RequestState {
    pub(super) relay: Relay,
    pub(super) method: Method,
    /// The components of the path in the request line. The list is empty if the path is invalid.
    pub(super) names: Vec<Name>,
    /// Whether the request has a precondition such as `If-Match`, so that it must fail if the file has
    /// changed.
    pub(super) is_conditional: bool,
    pub(super) may_overwrite: bool,
    /// Whether a copy of a directory leaves out its contents.
    pub(super) is_shallow: bool,
    /// The modification time in `X-OC-Mtime`, which rclone and Nextcloud's clients send.
    pub(super) modified_ms: Option<TimestampMs>,
    state: Mutex<Recorded>,
}

/// The facts that a request has recorded while `dav-server` handled it.
#[derive(Debug, Default)]
struct Recorded {
    /// The first error that `dav-server` cannot report, or would ignore.
    failure: Option<FileError>,
    reported: Vec<ReportedState>,
    /// The lock checks that `dav-server` has made, which the transaction repeats.
    unlocked: Vec<Unlocked>,
}

/// The state of a path as it was reported to `dav-server`.
#[derive(Clone, Debug)]
struct ReportedState {
    names: Vec<Name>,
    /// The path's parent directory and last component, or `None` for the root.
    place: Option<NameInDirectory>,
    attributes: Option<Attributes>,
}

impl std::ops::Deref for Request {
    type Target = RequestState;

    fn deref(&self) -> &RequestState {
        &self.0
    }
}

pub(super) fn names(path: &DavPath) -> Result<Vec<Name>> {
    path.as_bytes().split(|byte| *byte == b'/').filter(|part| !part.is_empty()).map(name).collect()
}

/// Returns a path in the form in which leases (locks) store it, with a slash before each component.
pub(super) fn joined(names: &[Name]) -> String {
    names.iter().flat_map(|name| ["/", name.as_str()]).collect()
}

impl Request {
    pub(super) fn new(relay: Relay, method: &Method, uri: &Uri, headers: &HeaderMap) -> Self {
        let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok()).map(str::trim);
        let conditions = [header::IF_MATCH, header::IF_NONE_MATCH, header::IF_UNMODIFIED_SINCE];
        let seconds =
            text("x-oc-mtime").and_then(|text| text.parse::<f64>().ok()).filter(|seconds| *seconds >= 0.0);
        Self(Arc::new(RequestState {
            relay,
            method: method.clone(),
            names: DavPath::from_uri(uri).ok().and_then(|path| names(&path).ok()).unwrap_or_default(),
            is_conditional: conditions.iter().any(|name| headers.contains_key(name))
                // WebDAV's `If` header puts entity tags in square brackets. Lock tokens alone do not count.
                || text("if").is_some_and(|conditions| conditions.contains('[')),
            may_overwrite: text("overwrite") != Some("F"),
            is_shallow: text("depth") == Some("0"),
            modified_ms: seconds.map(|seconds| TimestampMs((seconds * 1000.0) as u64)),
            state: Mutex::default(),
        }))
    }

    /// Runs `work` on a blocking thread.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&RequestState) -> Result<T> + Send + 'static,
    ) -> FsResult<T> {
        let request = self.clone();
        let done = tokio::task::spawn_blocking(move || work(&request)).await;
        let done = done.unwrap_or_else(|_| {
            Err(FileError::Node("the relay failed while it handled the request".to_owned()))
        });
        done.map_err(|error| self.failed(error))
    }

    /// Resolves a path and runs `work` on its inode, on a blocking thread.
    pub(super) fn at<T: Send + 'static>(
        &self,
        path: &DavPath,
        work: impl Fn(&RequestState, InodeNumber) -> Result<T> + Send + 'static,
    ) -> FsFuture<'_, T> {
        let names = names(path);
        self.run(move |request| request.with_inode(&names?, |number| work(request, number))).boxed()
    }

    /// Resolves a path's parent directory and runs `work` on the last component, on a blocking thread.
    pub(super) fn named<T: Send + 'static>(
        &self,
        path: &DavPath,
        work: impl FnOnce(&RequestState, &NameInDirectory) -> Result<T> + Send + 'static,
    ) -> FsFuture<'_, T> {
        let names = names(path);
        self.run(move |request| work(request, &request.place(&names?)?)).boxed()
    }
}

impl RequestState {
    pub(super) fn is_transfer(&self) -> bool {
        matches!(self.method.as_str(), "COPY" | "MOVE")
    }

    pub(super) fn only_reads(&self) -> bool {
        matches!(self.method.as_str(), "GET" | "HEAD" | "OPTIONS" | "PROPFIND")
    }

    pub(super) fn place(&self, names: &[Name]) -> Result<NameInDirectory> {
        let (last, above) = names.split_last().ok_or(FileError::Exists)?;
        Ok(NameInDirectory::new(self.relay.walk(above)?, last))
    }

    /// Runs `work` on the inode of a path, as [`Relay::with_inode`] does.
    pub(super) fn with_inode<T>(&self, names: &[Name], work: impl Fn(InodeNumber) -> Result<T>) -> Result<T> {
        if names.is_empty() {
            return work(InodeNumber::ROOT);
        }
        self.relay.with_inode(&self.place(names)?, work)
    }

    /// Returns the attributes of a path, which stay the same throughout the request. A request that changes
    /// anything fetches them from a node instead of the cache.
    pub(super) fn show(&self, names: &[Name]) -> Result<Attributes> {
        if let Some(reported) = self.state.lock().reported.iter().find(|reported| reported.names == names) {
            return reported.attributes.ok_or(FileError::NotFound);
        } else if !self.only_reads() {
            self.relay.folder().refresh_path(names)?;
        }
        let place = (!names.is_empty()).then(|| self.place(names)).transpose()?;
        let attributes = match self.with_inode(names, |number| self.relay.folder().attributes(number)) {
            Err(FileError::NotFound) => None,
            attributes => Some(attributes?),
        };
        self.state.lock().reported.push(ReportedState { names: names.to_vec(), place, attributes });
        attributes.ok_or(FileError::NotFound)
    }

    pub(super) fn require_unlocked(&self, unlocked: Unlocked) {
        self.state.lock().unlocked.push(unlocked);
    }

    /// Returns the preconditions of the transaction that carries out this request. Fails if an earlier error
    /// was recorded, which `dav-server` may have ignored.
    pub(super) fn conditions(&self) -> Result<Conditions> {
        let state = self.state.lock();
        state.failure.clone().map_or(Ok(()), Err)?;
        let identity = |one: Attributes| (one.number, if one.kind == Kind::Directory { 0 } else { one.tag });
        let names = state
            .reported
            .iter()
            .filter_map(|reported| Some((reported.place.clone()?, reported.attributes.map(identity))));
        let needs_names = self.is_conditional || self.is_transfer() || self.method == Method::DELETE;
        Ok(Conditions { names: names.filter(|_| needs_names).collect(), unlocked: state.unlocked.clone() })
    }

    /// Records an error that must decide the response, however `dav-server` handles it.
    pub(super) fn fail(&self, error: FileError) {
        self.state.lock().failure.get_or_insert(error);
    }

    /// Converts an error for `dav-server`, and records it if that library has no equivalent.
    pub(super) fn failed(&self, error: FileError) -> FsError {
        match error {
            FileError::NotFound | FileError::NotADirectory => FsError::NotFound,
            FileError::Exists | FileError::IsADirectory => FsError::Exists,
            error => {
                self.fail(error);
                FsError::GeneralFailure
            }
        }
    }

    /// Logs the request's error, and returns it with its status.
    pub(super) fn failure(&self) -> Option<(StatusCode, FileError)> {
        let error = self.state.lock().failure.take()?;
        let status = match error {
            FileError::Conflict | FileError::Exists if self.is_conditional || !self.may_overwrite => {
                return Some((StatusCode::PRECONDITION_FAILED, error));
            }
            FileError::NotFound => StatusCode::NOT_FOUND,
            FileError::BadName => StatusCode::BAD_REQUEST,
            FileError::TooLong => StatusCode::URI_TOO_LONG,
            FileError::TooBig => StatusCode::PAYLOAD_TOO_LARGE,
            FileError::NoRoom(_) | FileError::Quota => StatusCode::INSUFFICIENT_STORAGE,
            FileError::NotWriter | FileError::Encrypted(_) | FileError::Frozen => StatusCode::FORBIDDEN,
            FileError::Damaged(_) | FileError::Node(_) => StatusCode::BAD_GATEWAY,
            FileError::Waiting | FileError::Unknown(_) => StatusCode::GATEWAY_TIMEOUT,
            _ => StatusCode::CONFLICT,
        };
        tracing::warn!(method = %self.method, path = joined(&self.names), "a WebDAV request failed: {error}");
        Some((status, error))
    }
}
