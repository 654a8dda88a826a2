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

/// A resolver that caches the last DNS result. One entry is enough, because a client has one server and follows
/// no redirects.
#[derive(Debug)]
pub struct CachingResolver {
    fresh_for: Duration,
    last: Mutex<Option<(Instant, Vec<SocketAddr>)>>,
}

impl CachingResolver {
    /// Creates a resolver that reuses a result for the given time.
    pub fn new(fresh_for: Duration) -> Self {
        Self { fresh_for, last: Mutex::default() }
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
        if let Some((_, known)) = last().as_ref().filter(|(at, _)| at.elapsed() < self.fresh_for) {
            let mut addresses = self.empty();
            known.iter().for_each(|address| addresses.push(*address));
            return Ok(addresses);
        }
        let addresses = look_up(uri, config, timeout)?;
        *last() = Some((Instant::now(), addresses.to_vec()));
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
    fn an_answer_is_used_while_it_is_fresh() {
        let resolver = CachingResolver::new(Duration::from_secs(1));
        let after = Duration::from_secs(60).into();
        let reason = ureq::Timeout::Resolve;
        let timeout = NextTimeout { after, reason, per_read: None, per_write: None };
        let resolve =
            || resolver.resolve(&Uri::from_static("http://127.0.0.1:7"), &Config::default(), timeout);
        let true_one = SocketAddr::from(([127, 0, 0, 1], 7));
        let moved = SocketAddr::from(([127, 0, 0, 2], 7));
        // One from the future is fresh however slow this machine is.
        *resolver.last.lock().unwrap() = Some((Instant::now() + Duration::from_hours(1), vec![moved]));
        assert_eq!(resolve().unwrap()[..], [moved]);
        *resolver.last.lock().unwrap() = Some((Instant::now() - resolver.fresh_for, vec![moved]));
        assert_eq!(resolve().unwrap()[..], [true_one]);
        assert_eq!(resolver.last.lock().unwrap().as_ref().unwrap().1, [true_one]);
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
