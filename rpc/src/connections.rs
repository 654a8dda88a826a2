//! Limits the number of client connections and the memory held by their unsent responses.
//!
//! There is a fixed number of connection slots. When none is free, the server closes an idle connection. It
//! picks the address with the most connections, and of those the one that has been idle longest.
//!
//! Unsent responses share a memory budget, of which one address may use half. When the budget is exhausted,
//! clients that read too slowly are disconnected, and the other connections stay open.

use crate::api_monitor::OpenConnection;
use crate::errors::ApiError;
use axum::body::Bytes;
use parking_lot::Mutex;
use quorate_access::client_network;
use quorate_types::rejection::Rejection;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

/// The memory budget for unsent responses, in bytes. The server raises it to twice the maximum response size
/// if that is larger.
const ANSWERS_BYTES_MAX: usize = 64 * 1024 * 1024;
/// How long a connection must be idle before it may be closed to free its slot.
const IDLE_MIN: Duration = Duration::from_secs(1);
/// How often the server looks for an idle connection to close while a new one waits for a slot.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// The time that a client has to read its responses while the memory budget is exhausted. It gets one more
/// second per `READING_BYTES_PER_SECOND` unsent bytes.
const READING_MIN: Duration = Duration::from_secs(2);
const READING_BYTES_PER_SECOND: usize = 256 * 1024;

/// The connection slots and the response memory budget of one server.
#[derive(Debug)]
pub(crate) struct Connections {
    slots: Arc<Semaphore>,
    answers_bytes_max: usize,
    table: Mutex<Table>,
}

#[derive(Debug, Default)]
struct Table {
    next: u64,
    /// The total size of all unsent responses, in bytes.
    bytes: usize,
    /// The open connections by number, at most one per slot.
    connections: BTreeMap<u64, Entry>,
}

#[derive(Debug)]
struct Entry {
    address: IpAddr,
    /// The number of requests in progress on this connection.
    requests: usize,
    /// The time since which the connection has been idle. It is meaningful only if `requests` is 0.
    idle_since: Instant,
    /// The size of this connection's unsent responses. `unsent_since` is the time since which it has had any.
    bytes: usize,
    unsent_since: Instant,
    end: Arc<Notify>,
}

impl Entry {
    /// Returns whether the client has exceeded its time for reading its responses.
    fn is_slow(&self, now: Instant) -> bool {
        let more = Duration::from_secs((self.bytes / READING_BYTES_PER_SECOND) as u64);
        self.bytes > 0 && now.saturating_duration_since(self.unsent_since) > READING_MIN + more
    }
}

impl Table {
    fn of_address(&self, address: IpAddr) -> impl Iterator<Item = &Entry> {
        self.connections.values().filter(move |entry| entry.address == address)
    }

    /// Closes one idle connection. It prefers the address with the most connections, and then the longest
    /// idle time.
    fn make_room(&mut self, now: Instant) {
        let is_idle = |entry: &&Entry| {
            entry.requests == 0 && now.saturating_duration_since(entry.idle_since) >= IDLE_MIN
        };
        let mut counts = BTreeMap::<IpAddr, usize>::new();
        for entry in self.connections.values() {
            *counts.entry(entry.address).or_default() += 1;
        }
        let order =
            |entry: &&Entry| (counts.get(&entry.address).copied(), std::cmp::Reverse(entry.idle_since));
        if let Some(entry) = self.connections.values().filter(is_idle).max_by_key(order) {
            entry.end.notify_one();
        }
    }
}

impl Connections {
    pub(crate) fn new(slots: usize, response_bytes_max: usize) -> Arc<Self> {
        Arc::new(Self {
            slots: Arc::new(Semaphore::new(slots)),
            answers_bytes_max: ANSWERS_BYTES_MAX.max(response_bytes_max.saturating_mul(2)),
            table: Mutex::default(),
        })
    }

    /// Waits for a slot for a new connection, and closes idle connections if none is free.
    pub(crate) async fn enter(self: &Arc<Self>, address: IpAddr) -> Option<Arc<Connection>> {
        let slot = loop {
            match timeout(LOOK_EVERY, Arc::clone(&self.slots).acquire_owned()).await {
                Ok(slot) => break slot.ok()?,
                Err(_) => self.table.lock().make_room(Instant::now()),
            }
        };
        let mut table = self.table.lock();
        let now = Instant::now();
        let end = Arc::new(Notify::new());
        let number = table.next;
        table.next += 1;
        let address = client_network(address);
        let entry = Entry {
            address,
            requests: 0,
            idle_since: now,
            bytes: 0,
            unsent_since: now,
            end: Arc::clone(&end),
        };
        table.connections.insert(number, entry);
        let all = Arc::clone(self);
        Some(Arc::new(Connection { number, address, all, end, counted: OnceLock::new(), _slot: slot }))
    }
}

/// A guard that holds a connection's slot until it is dropped.
#[derive(Debug)]
pub(crate) struct Connection {
    number: u64,
    /// The client's IPv4 address or IPv6 network.
    pub(crate) address: IpAddr,
    all: Arc<Connections>,
    end: Arc<Notify>,
    counted: OnceLock<OpenConnection>,
    _slot: OwnedSemaphorePermit,
}

impl Connection {
    fn change<T>(&self, change: impl FnOnce(&mut Entry) -> T) -> Option<T> {
        self.all.table.lock().connections.get_mut(&self.number).map(change)
    }

    /// Keeps the connection in the metrics for as long as it holds its slot, which includes its time as a WebSocket.
    pub(crate) fn count(&self, open: OpenConnection) {
        let _ = self.counted.set(open);
    }

    /// Waits until the server wants this connection closed, because it is idle or reads too slowly.
    pub(crate) async fn ended(&self) {
        self.end.notified().await;
    }

    /// Counts a request as in progress on this connection until the returned guard is dropped.
    pub(crate) fn begin_request(self: &Arc<Self>) -> ActiveRequest {
        self.change(|entry| entry.requests += 1);
        ActiveRequest(Arc::clone(self))
    }

    /// Reserves `bytes` of the response memory budget until the returned guard is dropped.
    ///
    /// # Errors
    /// Returns [`Rejection::Busy`] if the budget is exhausted.
    pub(crate) fn hold(self: &Arc<Self>, bytes: usize) -> Result<ResponseReservation, ApiError> {
        let mut held = ResponseReservation { connection: Arc::clone(self), bytes: 0 };
        held.grow(bytes)?;
        Ok(held)
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.all.table.lock().connections.remove(&self.number);
    }
}

/// A guard that marks a request as in progress, so that its connection does not count as idle.
#[derive(Debug)]
pub(crate) struct ActiveRequest(Arc<Connection>);

impl Drop for ActiveRequest {
    fn drop(&mut self) {
        self.0.change(|entry| {
            entry.requests -= 1;
            entry.idle_since = Instant::now();
        });
    }
}

/// A reservation in the response memory budget, which is held until the response has been sent.
#[derive(Debug)]
pub(crate) struct ResponseReservation {
    connection: Arc<Connection>,
    bytes: usize,
}

impl ResponseReservation {
    /// Enlarges the reservation by `bytes`.
    ///
    /// # Errors
    /// Fails like [`Connection::hold`], and then leaves the reservation unchanged.
    pub(crate) fn grow(&mut self, bytes: usize) -> Result<(), ApiError> {
        let all = &self.connection.all;
        let number = self.connection.number;
        let now = Instant::now();
        let mut table = all.table.lock();
        let address = self.connection.address;
        let exceeds_total = table.bytes + bytes > all.answers_bytes_max;
        // Summing per address scans all connections, so it is done only when half of the budget is in use.
        let exceeds_share = table.bytes + bytes > all.answers_bytes_max / 2
            && table.of_address(address).map(|entry| entry.bytes).sum::<usize>() + bytes
                > all.answers_bytes_max / 2;
        if exceeds_total || exceeds_share {
            let slow = table.connections.values().filter(|entry| entry.is_slow(now));
            slow.for_each(|entry| entry.end.notify_one());
            return Err(Rejection::Busy.into());
        }
        table.bytes += bytes;
        if let Some(entry) = table.connections.get_mut(&number) {
            entry.unsent_since = if entry.bytes == 0 { now } else { entry.unsent_since };
            entry.bytes += bytes;
        }
        self.bytes += bytes;
        Ok(())
    }

    /// Attaches the reservation to a response body, so that it is released with the last reference to the
    /// body.
    pub(crate) fn around(self, answer: Bytes) -> Bytes {
        Bytes::from_owner(Answer { answer, _held: self })
    }
}

impl Drop for ResponseReservation {
    fn drop(&mut self) {
        let mut table = self.connection.all.table.lock();
        table.bytes -= self.bytes;
        if let Some(entry) = table.connections.get_mut(&self.connection.number) {
            entry.bytes -= self.bytes;
        }
    }
}

struct Answer {
    answer: Bytes,
    _held: ResponseReservation,
}

impl AsRef<[u8]> for Answer {
    fn as_ref(&self) -> &[u8] {
        &self.answer
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: usize = 1024 * 1024;

    fn address(last: u8) -> IpAddr {
        IpAddr::from([10, 0, 0, last])
    }

    fn later(connection: &Connection, by: Duration) {
        connection.change(|entry| {
            entry.idle_since -= by;
            entry.unsent_since -= by;
        });
    }

    async fn is_ended(connection: &Connection) -> bool {
        timeout(Duration::ZERO, connection.ended()).await.is_ok()
    }

    #[test]
    fn ipv4_clients_of_a_dual_stack_listener_are_told_apart() {
        assert_eq!(client_network("::ffff:10.0.0.7".parse().unwrap()), address(7));
    }

    #[tokio::test]
    async fn who_asks_for_nothing_makes_room_for_who_comes() {
        let all = Connections::new(4, 0);
        let mut there = Vec::new();
        for last in [1, 2, 2, 2] {
            there.push(all.enter(address(last)).await.unwrap());
        }
        all.table.lock().make_room(Instant::now());
        for connection in &there {
            assert!(!is_ended(connection).await, "it has just come");
        }
        there.iter().zip([9, 5, 7, 8]).for_each(|(one, s)| later(one, Duration::from_secs(s)));
        let asking = there[3].begin_request();
        all.table.lock().make_room(Instant::now());
        let mut ended = Vec::new();
        for connection in &there {
            ended.push(is_ended(connection).await);
        }
        assert_eq!(ended, [false, false, true, false], "idle, of those who have most, for longest");
        drop((asking, there.remove(2)));
        assert!(all.enter(address(3)).await.is_some());
    }

    #[tokio::test]
    async fn answers_have_so_many_bytes_and_a_slow_reader_goes() {
        let all = Connections::new(4, 0);
        let [deaf, other, third] = [
            all.enter(address(1)).await.unwrap(),
            all.enter(address(1)).await.unwrap(),
            all.enter(address(2)).await.unwrap(),
        ];
        let half = ANSWERS_BYTES_MAX / 2;
        let mut held = deaf.hold(half - MIB).unwrap();
        held.grow(MIB).unwrap();
        assert!(other.hold(1).is_err(), "its address has its half");
        assert!(!is_ended(&deaf).await, "there is time to read so much");
        let kept = third.hold(half).unwrap().around(Bytes::from_static(b"answer"));
        assert!(third.hold(1).is_err(), "nobody has more");
        later(&deaf, READING_MIN + Duration::from_secs((half / READING_BYTES_PER_SECOND) as u64 + 1));
        assert!(third.hold(1).is_err() && is_ended(&deaf).await && !is_ended(&third).await);
        drop((held, deaf));
        assert!(other.hold(half).is_ok());
        assert_eq!(&kept[..], b"answer");
        drop(kept);
        assert_eq!(all.table.lock().bytes, 0);
    }
}
