//! Delays the JSON-RPC calls that have no HTTP request of their own, which are those in batches and in WebSocket messages.
//!
//! The middleware rejects HTTP requests beyond the rate limit. Calls have a separate allowance of the same size, because
//! a batch that used up a shared one would get its client's next request rejected.

use crate::errors::ApiError;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::net::IpAddr;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep_until};

/// Maximum number of delayed HTTP batches from one address. Each holds one of the server's slots for requests.
const DELAYED_BATCHES_MAX: u32 = 128;
/// Maximum time that the delayed HTTP batches from one address may take from its allowance, in milliseconds. A single
/// batch may take more.
const DELAYED_MS_MAX: u32 = 60_000;
/// The size of an allowance. A client may make the calls of this much time in one burst.
const BURST: Duration = Duration::from_secs(1);
/// How often addresses without recent calls are removed.
const EVICT_EVERY: Duration = Duration::from_secs(10);

/// The rate limit for calls, which all connections from one address share.
#[derive(Debug)]
pub(crate) struct CallRate {
    /// The time that one call takes from an allowance.
    interval: Duration,
    clients: Mutex<Clients>,
    /// The number of calls that have had to wait, for the metrics.
    delayed_calls: Arc<AtomicU64>,
}

#[derive(Debug)]
struct Clients {
    allowances: HashMap<IpAddr, Arc<Allowance>>,
    evict_at: Instant,
}

/// The allowance of one address. It is a token bucket in which each call costs `CallRate::interval`.
#[derive(Debug)]
struct Allowance {
    /// The time at which the allowance is full again. A delayed caller holds the lock, so that callers go in the order
    /// of their arrival, and one that is cancelled has used nothing.
    full_at: tokio::sync::Mutex<Instant>,
    /// One permit for each millisecond that further delayed HTTP batches may take.
    delayed_ms: Semaphore,
}

impl CallRate {
    pub(crate) fn new(per_second: NonZeroU32, delayed_calls: Arc<AtomicU64>) -> Self {
        let clients = Clients { allowances: HashMap::new(), evict_at: Instant::now() + EVICT_EVERY };
        Self {
            interval: Duration::from_secs(1) / per_second.get(),
            clients: Mutex::new(clients),
            delayed_calls,
        }
    }

    /// Waits until `client` may make this number of calls.
    pub(crate) async fn delay(&self, client: IpAddr, calls: usize) {
        let allowance = self.allowance(client);
        let arrived = Instant::now();
        let mut full_at = allowance.full_at.lock().await;
        if full_at.saturating_duration_since(arrived) + self.cost(calls) > BURST {
            self.delayed_calls.fetch_add(calls as u64, Ordering::Relaxed);
        }
        let now = Instant::now();
        let later = now.max(*full_at) + self.cost(calls);
        if later > now + BURST {
            sleep_until(later - BURST).await;
        }
        *full_at = later;
    }

    /// Waits until `client` may make the calls of a batch that it has sent over HTTP.
    ///
    /// # Errors
    /// Fails with `rate_limited` if the client's delayed batches would be too many, or take too long.
    pub(crate) async fn delay_batch(&self, client: IpAddr, calls: usize) -> Result<(), ApiError> {
        let allowance = self.allowance(client);
        let cost_ms = u32::try_from(self.cost(calls).as_millis()).unwrap_or(u32::MAX);
        let permits = cost_ms.clamp(DELAYED_MS_MAX / DELAYED_BATCHES_MAX, DELAYED_MS_MAX);
        let _delayed = allowance.delayed_ms.try_acquire_many(permits).map_err(|_| ApiError::RateLimited)?;
        self.delay(client, calls).await;
        Ok(())
    }

    fn cost(&self, calls: usize) -> Duration {
        self.interval * u32::try_from(calls).unwrap_or(u32::MAX)
    }

    fn allowance(&self, client: IpAddr) -> Arc<Allowance> {
        let mut clients = self.clients.lock();
        let now = Instant::now();
        if now >= clients.evict_at {
            clients.evict_at = now + EVICT_EVERY;
            clients.allowances.retain(|_, allowance| {
                // An allowance to which only the map refers has no caller that waits.
                Arc::get_mut(allowance).is_none_or(|idle| *idle.full_at.get_mut() > now)
            });
        }
        let new = || {
            Arc::new(Allowance { full_at: now.into(), delayed_ms: Semaphore::new(DELAYED_MS_MAX as usize) })
        };
        Arc::clone(clients.allowances.entry(client).or_insert_with(new))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::future::join_all;
    use tokio::time::{sleep, timeout};

    fn ten_per_second() -> CallRate {
        CallRate::new(NonZeroU32::new(10).unwrap(), Arc::default())
    }

    fn address(last: u8) -> IpAddr {
        IpAddr::from([10, 0, 0, last])
    }

    /// Returns the delay of these calls in milliseconds.
    async fn delay_ms(rate: &CallRate, client: u8, calls: usize) -> u128 {
        let started = Instant::now();
        rate.delay(address(client), calls).await;
        started.elapsed().as_millis()
    }

    #[tokio::test(start_paused = true)]
    async fn calls_beyond_the_burst_wait_in_turn_and_delay_no_other_address() {
        let rate = ten_per_second();
        let calls = [(1, 10), (1, 1), (1, 300), (2, 10), (1, 1)];
        let delays = join_all(calls.map(|(client, calls)| delay_ms(&rate, client, calls))).await;
        assert_eq!(delays, [0, 100, 30_100, 0, 30_200]);
        assert_eq!(rate.delayed_calls.load(Ordering::Relaxed), 302);

        assert_eq!(delay_ms(&rate, 1, 1).await, 100, "an address with a used allowance is remembered");
        assert_eq!(rate.clients.lock().allowances.len(), 1, "the quiet address is forgotten");
    }

    #[tokio::test(start_paused = true)]
    async fn a_cancelled_batch_uses_nothing() {
        let rate = ten_per_second();
        assert!(timeout(BURST, rate.delay(address(1), 1_000)).await.is_err());
        assert_eq!(delay_ms(&rate, 1, 10).await, 0);
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_limited_number_of_batches_from_one_address_are_delayed() {
        let by_time = DELAYED_MS_MAX / 10_000;
        for (batches, calls) in [(DELAYED_BATCHES_MAX, 2), (by_time, 100), (1, 1_000)] {
            let rate = ten_per_second();
            rate.delay(address(1), 10).await;
            let delayed = join_all((0..batches).map(|_| rate.delay_batch(address(1), calls)));
            let further = async {
                sleep(Duration::from_millis(1)).await;
                [rate.delay_batch(address(1), 1).await, rate.delay_batch(address(2), 1).await]
            };
            let (delayed, further) = tokio::join!(delayed, further);
            assert!(delayed.iter().all(Result::is_ok));
            assert_eq!(further, [Err(ApiError::RateLimited), Ok(())], "after {batches} batches");
        }
    }
}
