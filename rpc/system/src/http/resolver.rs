//! Caches the DNS lookup of a server. `ureq` resolves the name before every call, even on an open connection,
//! and starts a thread to do so. It panics if that fails, even if the name is an IP address.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Mutex, PoisonError, mpsc};
use std::thread;
use std::time::{Duration, Instant};
use ureq::config::Config;
use ureq::http::Uri;
use ureq::unversioned::resolver::{DefaultResolver, ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{NextTimeout, time};

/// How long a DNS result is reused. A server's new address is found after this time.
const FRESH_FOR: Duration = Duration::from_secs(1);

/// A resolver that caches the last DNS result. One entry is enough, because a busy client has only one server.
#[derive(Debug, Default)]
pub(super) struct CachingResolver {
    last: Mutex<Option<Lookup>>,
}

#[derive(Debug)]
struct Lookup {
    uri: Uri,
    time: Instant,
    addresses: Vec<SocketAddr>,
}

impl Lookup {
    fn applies_to(&self, uri: &Uri) -> bool {
        self.time.elapsed() < FRESH_FOR
            && self.uri.scheme() == uri.scheme()
            && self.uri.authority() == uri.authority()
    }
}

impl Resolver for CachingResolver {
    fn resolve(
        &self,
        uri: &Uri,
        config: &Config,
        timeout: NextTimeout,
    ) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let last = || self.last.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(lookup) = last().as_ref().filter(|lookup| lookup.applies_to(uri)) {
            let mut addresses = self.empty();
            lookup.addresses.iter().for_each(|address| addresses.push(*address));
            return Ok(addresses);
        }
        let addresses = look_up(uri, config, timeout)?;
        *last() = Some(Lookup { uri: uri.clone(), time: Instant::now(), addresses: addresses.to_vec() });
        Ok(addresses)
    }
}

fn look_up(uri: &Uri, config: &Config, timeout: NextTimeout) -> Result<ResolvedSocketAddrs, ureq::Error> {
    let is_address = uri.host().is_some_and(|host| host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok());
    // Without a time limit, `ureq` starts no thread.
    let unlimited = NextTimeout { after: time::Duration::NotHappening, ..timeout };
    let uri = uri.clone();
    let config = config.clone();
    let resolve = move || DefaultResolver::default().resolve(&uri, &config, unlimited);
    if is_address {
        return resolve();
    }
    let (sender, receiver) = mpsc::sync_channel(1);
    thread::Builder::new().name("resolver".to_owned()).spawn(move || drop(sender.send(resolve())))?;
    receiver.recv_timeout(*timeout.after).unwrap_or(Err(ureq::Error::Timeout(timeout.reason)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_is_reused_for_the_same_server_while_it_is_fresh() {
        let resolver = CachingResolver::default();
        let after = Duration::from_secs(60).into();
        let reason = ureq::Timeout::Resolve;
        let timeout = NextTimeout { after, reason, per_read: None, per_write: None };
        let actual = SocketAddr::from(([127, 0, 0, 1], 7));
        let cached = SocketAddr::from(([127, 0, 0, 2], 7));
        // A result from the future is fresh however slow this machine is.
        let fresh = Instant::now() + Duration::from_hours(1);
        for (cached_url, time, expected) in [
            ("http://127.0.0.1:7/other", fresh, cached),
            ("http://127.0.0.1:7", Instant::now() - FRESH_FOR, actual),
            ("http://127.0.0.2:7", fresh, actual),
            ("https://127.0.0.1:7", fresh, actual),
        ] {
            let lookup = Lookup { uri: Uri::from_static(cached_url), time, addresses: vec![cached] };
            *resolver.last.lock().unwrap() = Some(lookup);
            let found =
                resolver.resolve(&Uri::from_static("http://127.0.0.1:7"), &Config::default(), timeout);
            assert_eq!(found.unwrap()[..], [expected], "{cached_url}");
            assert_eq!(resolver.last.lock().unwrap().as_ref().unwrap().addresses, [expected]);
        }
    }

    #[test]
    fn a_name_is_looked_up_and_an_address_needs_no_time() {
        let resolve = |url, after: Duration| {
            let reason = ureq::Timeout::Resolve;
            let timeout = NextTimeout { after: after.into(), reason, per_read: None, per_write: None };
            look_up(&Uri::from_static(url), &Config::default(), timeout).unwrap()[0]
        };
        assert!(resolve("http://localhost:7", Duration::from_secs(60)).ip().is_loopback());
        assert_eq!(resolve("http://127.0.0.1:7", Duration::ZERO).to_string(), "127.0.0.1:7");
        assert_eq!(resolve("http://[::1]:7", Duration::ZERO).to_string(), "[::1]:7");
    }
}
