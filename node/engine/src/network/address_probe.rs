//! Checks that the address of each connected validator can be dialled.
//!
//! A validator with a wrong address still works as long as it can dial all others. The fault shows only when a second
//! validator has the same, and the two then need a relay.

use crate::messages::CoreStatus;
use futures::StreamExt;
use quorate_p2p::{Network, NetworkKey, probe};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The interval between two searches for validator addresses that are due for a test dial.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The interval between two test dials of a validator's address that works.
const AFTER_SUCCESS: Duration = Duration::from_secs(60);
/// The interval between two test dials of a validator's address that is reported as failing.
const AFTER_FAILURE: Duration = Duration::from_secs(10);
/// The number of test dials of validators' addresses that run at once.
const AT_ONCE: usize = 8;

/// The address and the error for each connected validator that cannot be dialled.
pub(crate) type DialFailures = BTreeMap<NetworkKey, String>;

struct Target {
    due: Instant,
    /// The number of consecutive failures to dial the validator's address. One alone may be a restart, and is
    /// not reported.
    failures: u32,
    reason: String,
}

/// Test-dials the connected validators' addresses periodically until nobody reads `failures`.
pub(crate) async fn run(
    network: Network,
    core: watch::Receiver<CoreStatus>,
    failures: watch::Sender<DialFailures>,
) {
    let mut targets: BTreeMap<(NetworkKey, String), Target> = BTreeMap::new();
    let probing = async {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            let keys = core.borrow().validators.clone();
            let connected = network.connected();
            let now = Instant::now();
            let validators = network.admitted().into_iter().filter(|peer| keys.index_of(peer.key).is_some());
            let wanted: Vec<_> =
                validators.filter_map(|peer| Some((peer.key, peer.dialable()?.to_owned()))).collect();
            targets.retain(|target, _| wanted.contains(target) && connected.contains(&target.0));
            for target in wanted.into_iter().filter(|(key, _)| connected.contains(key)) {
                targets.entry(target).or_insert(Target { due: now, failures: 0, reason: String::new() });
            }
            let due = targets.iter_mut().filter(|(_, target)| target.due <= now);
            let probes: Vec<_> = due.map(|((key, address), target)| check(*key, address, target)).collect();
            futures::stream::iter(probes).buffer_unordered(AT_ONCE).count().await;
            let failing = targets.iter().filter(|(_, target)| target.failures >= 2);
            let failing =
                failing.map(|((key, address), target)| (*key, format!("{address}: {}", target.reason)));
            failures.send_replace(failing.collect());
        }
    };
    tokio::select! {
        () = probing => {}
        () = failures.closed() => {}
    }
}

async fn check(key: NetworkKey, address: &str, target: &mut Target) {
    let pause = match probe(address, key).await {
        Ok(()) => {
            target.failures = 0;
            AFTER_SUCCESS
        }
        Err(reason) => {
            (target.failures, target.reason) = (target.failures.saturating_add(1), reason);
            if target.failures == 1 { POLL_INTERVAL } else { AFTER_FAILURE }
        }
    };
    target.due = Instant::now() + pause;
}
