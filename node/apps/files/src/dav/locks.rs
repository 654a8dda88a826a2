//! WebDAV locks, which are stored on the chain as leases (locks on a path that expire unless they are
//! renewed).

use super::request::{Request, RequestState, joined, names};
use crate::error::{FileError, Result};
use crate::folder::{Lease, Unlocked};
use crate::now;
use dav_server::davpath::DavPath;
use dav_server::ls::{DavLock, DavLockSystem, LsFuture};
use futures::FutureExt;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use quorate_rpc_types::folder::{Kind, Name};
use quorate_types::TimestampMs;
use std::time::Duration;
use xmltree::{Element, XMLNode};

/// The maximum duration of a lock, which is also the default. A client must renew its lock before it expires.
const TIMEOUT_MAX: Duration = Duration::from_secs(600);
const OWNER_CHARS_MAX: usize = 128;
const SCHEME: &str = "opaquelocktoken:";

/// Formats a lock token as WebDAV's URI with a UUID.
fn token_text(token: u128) -> String {
    let hex = format!("{token:032x}");
    format!("{SCHEME}{}-{}-{}-{}-{}", &hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..])
}

fn parse_token(text: &str) -> Option<u128> {
    u128::from_str_radix(&text.strip_prefix(SCHEME)?.replace('-', ""), 16)
        .ok()
        .filter(|token| token_text(*token) == text)
}

fn end_of(timeout: Option<Duration>) -> TimestampMs {
    TimestampMs(now().0 + timeout.unwrap_or(TIMEOUT_MAX).min(TIMEOUT_MAX).as_millis() as u64)
}

/// Keeps only the text of a WebDAV lock's owner, which may be in a nested element such as `href`.
fn owner_text(owner: &Element) -> String {
    let nested = || owner.children.iter().find_map(|child| child.as_element()?.get_text());
    let text = owner.get_text().filter(|text| !text.trim().is_empty()).or_else(nested);
    text.unwrap_or_default().chars().take(OWNER_CHARS_MAX).collect()
}

/// Converts a lease. The path `asked` stands in if the lease's own path is not valid in WebDAV.
fn to_dav_lock(lease: &Lease, asked: &DavPath) -> DavLock {
    let names = lease.path.split('/').map(|name| utf8_percent_encode(name, NON_ALPHANUMERIC).to_string());
    let path = DavPath::new(&names.collect::<Vec<_>>().join("/")).or_else(|_| DavPath::new("/"));
    let mut owner = Element::new("owner");
    owner.prefix = Some("D".to_owned());
    owner.children.push(XMLNode::Text(lease.owner.replace(char::is_control, " ")));
    let timeout = Duration::from_secs(lease.ends_ms.0.saturating_sub(now().0).div_ceil(1000));
    DavLock {
        token: token_text(lease.token),
        path: Box::new(path.unwrap_or_else(|_| asked.clone())),
        principal: None,
        owner: (!lease.owner.is_empty()).then(|| Box::new(owner)),
        timeout_at: Some(crate::system_time(lease.ends_ms)),
        timeout: Some(timeout),
        shared: !lease.is_exclusive,
        deep: lease.is_deep,
    }
}

/// Returns a placeholder lease (lock), because `dav-server` can refuse a request only by naming a lock. After
/// an error, the response is replaced anyway.
fn no_lease() -> Lease {
    Lease { is_exclusive: true, ends_ms: now(), ..Lease::default() }
}

impl RequestState {
    fn is_directory(&self, names: &[Name]) -> bool {
        self.show(names).is_ok_and(|found| found.kind == Kind::Directory)
    }

    /// Returns the lease (expiring lock) with this token among those that cover a path.
    fn lease(&self, names: &[Name], token: &str) -> Result<Option<Lease>> {
        let all = self.relay.folder().leases(&joined(names), false)?;
        Ok(all.into_iter().find(|lease| Some(lease.token) == parse_token(token)))
    }
}

impl Request {
    /// Runs `work` with the components of a path. If it fails, its error becomes the HTTP response.
    fn with_names<T: Send + 'static>(
        &self,
        path: &DavPath,
        work: impl FnOnce(&RequestState, &[Name]) -> Result<T> + Send + 'static,
    ) -> LsFuture<'_, Option<T>> {
        let names = names(path);
        self.run(move |request| work(request, &names?).inspect_err(|error| request.fail(error.clone())))
            .map(Result::ok)
            .boxed()
    }
}

impl DavLockSystem for Request {
    fn lock(
        &self,
        path: &DavPath,
        _: Option<&str>,
        owner: Option<&Element>,
        timeout: Option<Duration>,
        is_shared: bool,
        is_deep: bool,
    ) -> LsFuture<'_, Result<DavLock, DavLock>> {
        let owner = owner.map(owner_text).unwrap_or_default();
        let asked = path.clone();
        let taken = self.with_names(path, move |request, names| {
            let is_deep = is_deep && request.is_directory(names);
            let ends_ms = end_of(timeout);
            let lease = Lease {
                token: rand::random(),
                path: joined(names),
                is_exclusive: !is_shared,
                is_deep,
                ends_ms,
                owner,
            };
            Ok(request.relay.folder().take_lease(&lease)?.map_or(Ok(lease), Err))
        });
        let convert =
            move |taken: Option<Result<Lease, Lease>>| match taken.unwrap_or_else(|| Err(no_lease())) {
                Ok(lease) => Ok(DavLock { deep: is_deep, ..to_dav_lock(&lease, &asked) }),
                Err(rival) => Err(to_dav_lock(&rival, &asked)),
            };
        taken.map(convert).boxed()
    }

    fn unlock(&self, path: &DavPath, token: &str) -> LsFuture<'_, Result<(), ()>> {
        let token = token.to_owned();
        let released = self.with_names(path, move |request, names| {
            let lease = request.lease(names, &token)?;
            lease.map(|lease| request.relay.folder().release_lease(&lease)).transpose()
        });
        released.map(|released| released.flatten().ok_or(())).boxed()
    }

    fn refresh(
        &self,
        path: &DavPath,
        token: &str,
        timeout: Option<Duration>,
    ) -> LsFuture<'_, Result<DavLock, ()>> {
        let token = token.to_owned();
        let asked = path.clone();
        let renewed = self.with_names(path, move |request, names| {
            let Some(lease) = request.lease(names, &token)? else { return Ok(None) };
            let lease = Lease { ends_ms: end_of(timeout), ..lease };
            Ok(request.relay.folder().take_lease(&lease)?.is_none().then_some(lease))
        });
        renewed.map(move |lease| lease.flatten().map(|lease| to_dav_lock(&lease, &asked)).ok_or(())).boxed()
    }

    /// Checks the locks on a path. `dav-server` sets `is_condition` when it evaluates a token in an `If`
    /// header, and clears it for the check before a change.
    fn check(
        &self,
        path: &DavPath,
        _: Option<&str>,
        is_condition: bool,
        is_deep: bool,
        tokens: &[String],
    ) -> LsFuture<'_, Result<(), DavLock>> {
        let tokens: Vec<_> = tokens.iter().filter_map(|text| parse_token(text)).collect();
        let asked = path.clone();
        let rival = self.with_names(path, move |request, names| {
            let folder = request.relay.folder();
            if is_condition {
                // Some clients attach the token of a move's target to its source, so any lease of the folder counts.
                let is_held = |all: Vec<Lease>| all.iter().any(|lease| tokens.contains(&lease.token));
                let is_held =
                    is_held(folder.leases(&joined(names), false)?) || is_held(folder.leases("", true)?);
                return Ok((!is_held).then(no_lease));
            }
            let unlocked =
                Unlocked { path: joined(names), is_deep: is_deep && request.is_directory(names), tokens };
            request.require_unlocked(unlocked.clone());
            folder.blocking_lease(&unlocked)
        });
        let verdict = move |rival: Option<Option<Lease>>| match rival.unwrap_or_else(|| Some(no_lease())) {
            Some(rival) => Err(to_dav_lock(&rival, &asked)),
            None => Ok(()),
        };
        rival.map(verdict).boxed()
    }

    fn discover(&self, path: &DavPath) -> LsFuture<'_, Vec<DavLock>> {
        let all =
            self.with_names(path, |request, names| request.relay.folder().leases(&joined(names), false));
        let asked = path.clone();
        all.map(move |all| all.iter().flatten().map(|lease| to_dav_lock(lease, &asked)).collect()).boxed()
    }

    /// Releases the locks on the path that the request has deleted or moved away. The target of a copy or
    /// move keeps its locks.
    fn delete(&self, path: &DavPath) -> LsFuture<'_, Result<(), ()>> {
        let names = names(path).ok().filter(|names| *names == self.names);
        let released = self.run(move |request| {
            let (Some(names), folder) = (names, request.relay.folder()) else { return Ok(()) };
            let path = joined(&names);
            let leases = folder.leases(&path, request.is_directory(&names)).unwrap_or_default();
            let mut covered = leases.iter().filter(|lease| lease.path.starts_with(&path));
            let released = covered.try_for_each(|lease| folder.release_lease(lease));
            // The change itself has succeeded, and a lease that remains ends by itself.
            drop(released.map_err(FileError::logged));
            Ok(())
        });
        released.map(|released| released.map_err(drop)).boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_has_a_longest_timeout_and_owner() {
        assert!(end_of(Some(Duration::MAX)).0 <= now().0 + TIMEOUT_MAX.as_millis() as u64);
        let mut owner = Element::new("owner");
        owner.children.push(XMLNode::Text("é".repeat(OWNER_CHARS_MAX + 1)));
        assert_eq!(owner_text(&owner), "é".repeat(OWNER_CHARS_MAX));
    }
}
