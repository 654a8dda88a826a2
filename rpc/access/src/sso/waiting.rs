//! Limits the logins that wait for the provider, because anybody can start one.

use crate::client_network::client_network;
use parking_lot::Mutex;
use std::net::IpAddr;
use std::sync::Arc;

/// The maximum number of logins that wait for the provider. One address may have half of them.
const WAITING_MAX: usize = 32;

/// The address of every login that waits for the provider. A clone is another handle.
#[derive(Clone, Default)]
pub(super) struct Waiting(Arc<Mutex<Vec<Option<IpAddr>>>>);

/// A guard that counts one login as waiting.
pub(super) struct Place {
    all: Waiting,
    address: Option<IpAddr>,
}

impl Waiting {
    /// Returns a place for a login from `address`, or `None` if there is no room.
    pub(super) fn enter(&self, address: Option<IpAddr>) -> Option<Place> {
        let address = address.map(client_network);
        let mut all = self.0.lock();
        let own = all.iter().filter(|other| **other == address).count();
        if all.len() >= WAITING_MAX || own >= WAITING_MAX / 2 {
            return None;
        }
        all.push(address);
        Some(Place { all: self.clone(), address })
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut all = self.all.0.lock();
        if let Some(index) = all.iter().position(|other| *other == self.address) {
            all.swap_remove(index);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_address_gets_half_of_the_places() {
        let waiting = Waiting::default();
        let take_all = |host: u8| -> Vec<Place> {
            std::iter::from_fn(|| waiting.enter(Some(IpAddr::from([10, 0, 0, host])))).collect()
        };
        let first = take_all(1);
        let second = take_all(2);
        assert_eq!([first.len(), second.len(), take_all(3).len()], [WAITING_MAX / 2, WAITING_MAX / 2, 0]);
        drop(first);
        assert_eq!([take_all(2).len(), take_all(3).len()], [0, WAITING_MAX / 2]);
    }
}
