//! Lets tasks that want the same data fetch it one after the other, without letting a slow source block the others.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout_at};

/// The maximum number of other tasks' earlier attempts to fetch the same data for which a task waits, so that
/// the delays of many faulty sources cannot add up.
const TURNS: u32 = 3;

/// A cloneable registry of which tasks are fetching which data, by keys of type `K`. Callers bound the number
/// of claims.
#[derive(Clone)]
pub(crate) struct Claims<K>(Arc<Shared<K>>);

/// The claims to fetch one piece of data, as ticket numbers in ascending order with their start times.
type Tickets = Vec<(u64, Instant)>;

struct Shared<K> {
    table: Mutex<Table<K>>,
    released: Notify,
}

struct Table<K> {
    last_ticket: u64,
    /// The tickets of the tasks that want to fetch each key's data.
    queues: HashMap<K, Tickets>,
}

impl<K> Default for Claims<K> {
    fn default() -> Self {
        let table = Mutex::new(Table { last_ticket: 0, queues: HashMap::new() });
        Self(Arc::new(Shared { table, released: Notify::new() }))
    }
}

/// A task's position in the queues for some keys. Dropping it lets the next task fetch the data.
pub(crate) struct Claim<K: Eq + Hash> {
    shared: Arc<Shared<K>>,
    ticket: u64,
    keys: Vec<K>,
}

impl<K: Copy + Eq + Hash> Claims<K> {
    pub(crate) fn claim(&self, keys: Vec<K>) -> Claim<K> {
        let Table { last_ticket: ticket, queues } = &mut *self.0.table.lock();
        *ticket += 1;
        keys.iter().for_each(|key| queues.entry(*key).or_default().push((*ticket, Instant::now())));
        Claim { shared: Arc::clone(&self.0), ticket: *ticket, keys }
    }

    /// Returns how long the first task in the queue has been claiming to fetch the data of `key`.
    pub(crate) fn age(&self, key: K) -> Option<Duration> {
        Some(self.0.table.lock().queues.get(&key)?.first()?.1.elapsed())
    }

    pub(crate) fn is_claimed(&self, key: K) -> bool {
        self.0.table.lock().queues.contains_key(&key)
    }
}

impl<K: Eq + Hash> Claim<K> {
    /// Returns the number of earlier claims in the longest of this claim's queues.
    fn ahead(&self) -> usize {
        let table = self.shared.table.lock();
        let queues = self.keys.iter().filter_map(|key| table.queues.get(key));
        queues.map(|tickets| tickets.partition_point(|(ticket, _)| *ticket < self.ticket)).max().unwrap_or(0)
    }

    /// Waits until the tasks that claimed the same data earlier have finished fetching it, but no longer than
    /// `timeout` for each.
    pub(crate) async fn turn(&self, timeout: Duration) {
        let deadline = Instant::now() + timeout * u32::try_from(self.ahead()).unwrap_or(TURNS).min(TURNS);
        loop {
            let released = self.shared.released.notified();
            if self.ahead() == 0 || timeout_at(deadline, released).await.is_err() {
                return;
            }
        }
    }
}

impl<K: Eq + Hash> Drop for Claim<K> {
    fn drop(&mut self) {
        let table = &mut self.shared.table.lock().queues;
        for key in &self.keys {
            let Some(tickets) = table.get_mut(key) else { continue };
            tickets.retain(|(ticket, _)| *ticket != self.ticket);
            if tickets.is_empty() {
                table.remove(key);
            }
        }
        self.shared.released.notify_waiters();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn a_claim_waits_for_earlier_ones_on_its_keys_but_not_for_ever() {
        let claims = Claims::default();
        let long = Duration::from_secs(3_600);
        let [first, second, other] = [vec![1, 2], vec![2, 3], vec![4]].map(|keys| claims.claim(keys));
        assert!(first.turn(long).now_or_never().is_some() && other.turn(long).now_or_never().is_some());
        second.turn(Duration::from_millis(1)).await;
        let mut waiting = Box::pin(second.turn(long));
        assert!(waiting.as_mut().now_or_never().is_none());
        drop(first);
        assert!(waiting.now_or_never().is_some());
        assert_eq!([1, 2].map(|key| claims.is_claimed(key)), [false, true]);
    }
}
