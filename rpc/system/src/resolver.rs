//! Caches the DNS lookup of a server. `ureq` resolves the name before every call, even on an open connection,
//! and starts a thread to do so.

use std::net::SocketAddr;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use ureq::config::Config;
use ureq::http::Uri;
use ureq::unversioned::resolver::{DefaultResolver, ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::NextTimeout;

/// A resolver that caches the last DNS result. One entry is enough, because a client has one server and follows
/// no redirects.
#[derive(Debug)]
pub struct CachingResolver {
    system: DefaultResolver,
    fresh_for: Duration,
    last: Mutex<Option<(Instant, Vec<SocketAddr>)>>,
}

impl CachingResolver {
    /// Creates a resolver that reuses a result for the given time.
    pub fn new(fresh_for: Duration) -> Self {
        Self { system: DefaultResolver::default(), fresh_for, last: Mutex::default() }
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
        let addresses = self.system.resolve(uri, config, timeout)?;
        *last() = Some((Instant::now(), addresses.to_vec()));
        Ok(addresses)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_used_while_it_is_fresh() {
        let resolver = CachingResolver::new(Duration::from_secs(1));
        let (after, reason) = (Duration::from_secs(60).into(), ureq::Timeout::Resolve);
        let timeout = NextTimeout { after, reason, per_read: None, per_write: None };
        let resolve =
            || resolver.resolve(&Uri::from_static("http://127.0.0.1:7"), &Config::default(), timeout);
        let (true_one, moved) =
            (SocketAddr::from(([127, 0, 0, 1], 7)), SocketAddr::from(([127, 0, 0, 2], 7)));
        // One from the future is fresh however slow this machine is.
        *resolver.last.lock().unwrap() = Some((Instant::now() + Duration::from_hours(1), vec![moved]));
        assert_eq!(resolve().unwrap()[..], [moved]);
        *resolver.last.lock().unwrap() = Some((Instant::now() - resolver.fresh_for, vec![moved]));
        assert_eq!(resolve().unwrap()[..], [true_one]);
        assert_eq!(resolver.last.lock().unwrap().as_ref().unwrap().1, [true_one]);
    }
}
