//! Follows the provider's key rotation. One task fetches the keys, and requests read its latest result.

use crate::sso::error::SsoError;
use crate::sso::provider::{Published, REQUEST_TIMEOUT};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

/// The shortest time between two fetches that clients cause, and the longest pause after a failed fetch.
const FETCH_PAUSE: Duration = Duration::from_secs(10);

/// The clients' request for an early fetch.
#[derive(Clone, Copy)]
struct Demand {
    is_pending: bool,
    /// The time at which a client last caused a fetch.
    last: Option<Instant>,
}

/// The provider's current keys and endpoints.
pub(super) struct KeyStore {
    /// The value is empty before the first fetch, and once the last successful one is too old.
    published: watch::Sender<Arc<Published>>,
    demand: watch::Sender<Demand>,
    is_failing: AtomicBool,
}

impl KeyStore {
    pub(super) fn new() -> Self {
        Self {
            published: watch::Sender::new(Arc::default()),
            // The first clients wait for the first fetch.
            demand: watch::Sender::new(Demand { is_pending: true, last: None }),
            is_failing: AtomicBool::new(false),
        }
    }

    pub(super) fn current(&self) -> Arc<Published> {
        Arc::clone(&self.published.borrow())
    }

    /// Returns whether the latest fetch failed, or found no signing key.
    pub(super) fn is_failing(&self) -> bool {
        self.is_failing.load(Ordering::Relaxed)
    }

    /// Returns the current keys and endpoints. If they are not sufficient, it first waits for an early fetch, unless
    /// a client has caused one within [`FETCH_PAUSE`].
    pub(super) async fn current_or_fetched(
        &self,
        is_sufficient: impl Fn(&Published) -> bool,
    ) -> Arc<Published> {
        let current = self.current();
        if is_sufficient(&current) {
            return current;
        }
        self.demand.send_if_modified(|demand| {
            let is_due = !demand.is_pending
                && demand.last.is_none_or(|last| last.elapsed() >= FETCH_PAUSE)
                // A fetch may have ended just now.
                && !is_sufficient(&self.current());
            if is_due {
                *demand = Demand { is_pending: true, last: Some(Instant::now()) };
            }
            is_due
        });
        let mut demand = self.demand.subscribe();
        let _ = timeout(REQUEST_TIMEOUT, demand.wait_for(|demand| !demand.is_pending)).await;
        self.current()
    }

    /// Returns whether the key with this thumbprint is accepted.
    pub(super) fn has(&self, thumbprint: &str) -> bool {
        self.current().keys.iter().any(|key| *key.thumbprint == *thumbprint)
    }

    /// Waits until the key with this thumbprint is no longer accepted.
    pub(super) async fn retired(&self, thumbprint: &str) {
        let mut changes = self.published.subscribe();
        while self.has(thumbprint) && changes.changed().await.is_ok() {}
    }

    /// Fetches the keys at the interval `every` and on demand, and never returns. While that fails, the old keys are accepted
    /// until they reach the age `lifetime`.
    pub(super) async fn follow<F>(&self, fetch: impl Fn() -> F, every: Duration, lifetime: Duration)
    where
        F: Future<Output = Result<Published, SsoError>>,
    {
        let mut demand = self.demand.subscribe();
        let mut fetched = Instant::now();
        loop {
            // A demand that arises during a fetch needs another one, which can see a newer key.
            let is_demanded = demand.borrow().is_pending;
            match fetch().await {
                Ok(published) => {
                    fetched = Instant::now();
                    self.replace(published);
                }
                Err(error) => self.fail(&error, fetched.elapsed() >= lifetime),
            }
            if is_demanded {
                self.demand.send_modify(|demand| demand.is_pending = false);
            }
            let pause = if self.is_failing() { every.min(FETCH_PAUSE) } else { every };
            let _ = timeout(pause, demand.wait_for(|demand| demand.is_pending)).await;
        }
    }

    fn replace(&self, published: Published) {
        let keys = published.keys.len();
        let has_changed =
            keys != self.current().keys.len() || published.keys.iter().any(|key| !self.has(&key.thumbprint));
        self.published.send_replace(Arc::new(published));
        if keys == 0 {
            self.fail(&SsoError("its key set has no RSA, EC or Ed25519 signing key".to_owned()), false);
        } else if self.is_failing.swap(false, Ordering::Relaxed) || has_changed {
            tracing::info!(keys, "fetched the identity provider's signing keys");
        }
    }

    fn fail(&self, error: &SsoError, are_keys_stale: bool) {
        if !self.is_failing.swap(true, Ordering::Relaxed) {
            tracing::warn!(%error, "cannot fetch the identity provider's signing keys, retrying");
        }
        if are_keys_stale && !self.current().keys.is_empty() {
            self.published.send_replace(Arc::default());
            tracing::error!(
                %error,
                "the identity provider's keys are older than key_lifetime_s, so the node refuses single sign-on until \
                 it can fetch them again"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sso::keys::Key;
    use futures::FutureExt;
    use serde_json::json;
    use std::cell::Cell;

    const EVERY: Duration = Duration::from_secs(300);
    const LIFETIME: Duration = Duration::from_secs(3600);

    fn key(modulus: &str) -> Key {
        Key::read(&json!({ "kid": "same", "kty": "RSA", "n": modulus, "e": "AQAB" })).unwrap()
    }

    /// A provider that publishes the key with one modulus, or is unreachable.
    #[derive(Default)]
    struct Scripted {
        modulus: Cell<Option<&'static str>>,
        fetches: Cell<usize>,
    }

    impl Scripted {
        /// Runs a test while `store` follows this provider.
        async fn serve(&self, store: &KeyStore, test: impl Future<Output = ()>) {
            let fetch = || {
                self.fetches.set(self.fetches.get() + 1);
                let published =
                    self.modulus.get().map(|n| Published { keys: vec![key(n)], ..Published::default() });
                std::future::ready(published.ok_or_else(|| SsoError("unreachable".to_owned())))
            };
            tokio::select! {
                biased;
                () = test => {}
                () = store.follow(fetch, EVERY, LIFETIME) => unreachable!(),
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_unknown_key_causes_one_early_fetch_at_a_time() {
        let provider = Scripted::default();
        let store = KeyStore::new();
        provider.modulus.set(Some("AQAB"));
        let test = async {
            assert_eq!(store.current_or_fetched(|_| false).await.keys.len(), 1);
            provider.modulus.set(Some("AQAC"));
            for _ in 0..100 {
                store.current_or_fetched(|_| false).await;
            }
            assert_eq!(provider.fetches.get(), 2);
            assert!(store.has(&key("AQAC").thumbprint) && !store.has(&key("AQAB").thumbprint));
            tokio::time::advance(FETCH_PAUSE).await;
            store.current_or_fetched(|_| true).await;
            assert_eq!(provider.fetches.get(), 2);
            store.current_or_fetched(|_| false).await;
            assert_eq!(provider.fetches.get(), 3);
        };
        provider.serve(&store, test).await;
    }

    #[tokio::test(start_paused = true)]
    async fn keys_end_when_they_are_retired_or_too_old() {
        let provider = Scripted::default();
        let store = KeyStore::new();
        let old = key("AQAB").thumbprint;
        let new = key("AQAC").thumbprint;
        let test = async {
            assert!(store.current_or_fetched(|_| false).await.keys.is_empty() && store.is_failing());
            provider.modulus.set(Some("AQAB"));
            store.current_or_fetched(|_| false).await;
            assert!(store.retired(&old).now_or_never().is_none() && !store.is_failing());

            provider.modulus.set(Some("AQAC"));
            timeout(2 * EVERY, store.retired(&old)).await.unwrap();

            provider.modulus.set(None);
            assert!(
                timeout(LIFETIME - FETCH_PAUSE, store.retired(&new)).await.is_err() && store.is_failing()
            );
            timeout(3 * FETCH_PAUSE, store.retired(&new)).await.unwrap();
        };
        provider.serve(&store, test).await;
    }
}
