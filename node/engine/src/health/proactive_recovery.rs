//! The node's part in proactive recovery (rule R54 in `docs/internals/protocol.md`).
//!
//! In a proactive recovery, the supervisor process (`quorate supervise`) periodically restarts a validator from clean
//! files and replaces its keys, to evict an undetected intruder. The node then audits its ledger. It also reports its
//! recovery status, and polls the other validators for theirs.

use crate::error::EngineError;
use crate::network::wire_format::Request;
use crate::runtime::cpu_throttle::{CoreShare, CpuThrottle, ThrottledThread};
use crate::runtime::failure::Fatal;
use bytes::Bytes;
use futures::StreamExt;
use quorate_config::{NodeConfig, Notice};
use quorate_ledger::{GenesisState, LedgerError, Opened, Reader, ResourceShortage};
use quorate_p2p::{Network, NetworkKey};
use quorate_rpc::Recoveries;
use quorate_rpc_client::types::recovery::{Check, Supervised};
use quorate_types::codec::encode;
use serde_json::json;
use std::path::PathBuf;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// How often the node reads the file in which its supervisor process reports the status of proactive
/// recovery.
const READ_EVERY: Duration = Duration::from_millis(250);
/// The interval at which other validators are polled for their proactive recovery status, and the timeout of
/// each request.
const ASK_EVERY: Duration = Duration::from_secs(3);
/// The maximum number of validators that are polled for their proactive recovery status concurrently.
const ASKED_AT_ONCE: usize = 4;
/// The maximum size of a validator's proactive recovery status, in bytes.
const STATUS_BYTES_MAX: usize = 4 * 1024;
/// The pause before retrying a ledger audit that failed for lack of a system resource.
const SHORTAGE_PAUSE: Duration = Duration::from_secs(10);
/// The interval at which a ledger audit checks whether the journal is repaired. Peers connect within this time.
const REPAIR_PAUSE: Duration = Duration::from_secs(5);
/// The number of repair attempts that must fail after the first [`REPAIR_PAUSE`] before a ledger audit fails. The first one may
/// have begun before any peer was connected.
const FAILED_ATTEMPTS: u64 = 2;
/// The number of times that a ledger audit waits for a repair of the journal and starts again.
const REPAIRS_AWAITED: u32 = 16;

/// The proactive recovery status of all validators, and the thread that audits the ledger while an audit
/// runs.
pub(crate) struct Recovery {
    /// Its map `seats` has the status of each validator, by identity key.
    pub(crate) recoveries: watch::Receiver<Recoveries>,
    /// The thread that audits the ledger during a proactive recovery.
    pub(crate) audit: Option<ThrottledThread>,
}

impl Recovery {
    pub(crate) fn start(
        config: &NodeConfig,
        opened: &Opened,
        network: &Network,
        fatal: &Fatal,
    ) -> Result<Self, EngineError> {
        let (shown, recoveries) = watch::channel(Recoveries::default());
        tokio::spawn(
            fatal.task("recoveries", ask_others(network.clone(), opened.reader.clone(), shown.clone())),
        );
        // Only a supervised node has `clean`, the directory of the supervisor's trusted files. The `Notice` there has a `stage`
        // while a recovery is in progress, and only then is the ledger audited.
        let Some(clean) = &config.clean else { return Ok(Self { recoveries, audit: None }) };
        tokio::spawn(fatal.task("notice", follow_notice(clean.clone(), shown.clone())));
        if Notice::read(clean)?.supervised.stage.is_none() {
            return Ok(Self { recoveries, audit: None });
        }
        let rebuilt = opened
            .report
            .rebuilt
            .iter()
            .map(|_| "the state store or the journal was damaged, so the store was rebuilt".to_owned());
        shown
            .send_modify(|shown| shown.check = Some(Check { mended: rebuilt.collect(), ..Check::default() }));
        let reader = opened.reader.clone();
        let (stop, mut throttle) = CpuThrottle::new();
        let genesis = config.genesis_state()?;
        let thread = fatal.thread("ledger-audit", move || {
            check(&reader, genesis, &shown, &mut throttle);
            // A thread that ends early would stop the node, so wait here.
            let _ = throttle.sleep(Duration::MAX);
        })?;
        Ok(Self { recoveries, audit: Some(ThrottledThread { stop, thread }) })
    }
}

/// Audits the ledger. A proactive recovery waits only for the first pass, over blocks and state. The passes
/// over state changes and older certificates run slowly afterwards, and withdraw the verdict if they find
/// damage.
fn check(
    reader: &Reader,
    genesis: GenesisState,
    shown: &watch::Sender<Recoveries>,
    throttle: &mut CpuThrottle,
) -> Option<()> {
    // `whole` is whether the ledger is intact, once that is known.
    let show = |percent, whole| {
        shown.send_modify(|shown| {
            shown.check = shown.check.take().map(|check| Check { percent, whole, ..check })
        });
    };
    let is_intact = verdict("blocks and state", reader, throttle, |throttle| {
        reader.audit(&mut |percent| {
            show(percent, None);
            throttle.check_stop()
        })
    })?;
    show(100, Some(is_intact));
    let changes = move |throttle: &mut CpuThrottle| {
        reader.audit_changes(&genesis, &mut || throttle.share(|| CoreShare::ThirtySecond)).map(drop)
    };
    let certificates = |throttle: &mut CpuThrottle| {
        reader.audit_certificates(&mut || throttle.share(|| CoreShare::ThirtySecond))
    };
    if is_intact
        && !(verdict("state changes", reader, throttle, changes)?
            && verdict("older certificates", reader, throttle, certificates)?)
    {
        show(100, Some(false));
    }
    Some(())
}

/// Runs one pass of the ledger audit and returns whether the data is intact. Returns `None` if the node stops
/// first.
fn verdict(
    of: &str,
    reader: &Reader,
    throttle: &mut CpuThrottle,
    walk: impl Fn(&mut CpuThrottle) -> Result<(), LedgerError>,
) -> Option<bool> {
    let mut repairs = 0..REPAIRS_AWAITED;
    loop {
        match walk(throttle) {
            // A failed audit makes the supervisor replace the whole ledger.
            Err(LedgerError::Journal(error))
                if error.is_damage() && repairs.next().is_some() && is_repaired(reader, throttle)? => {}
            Ok(()) => {
                tracing::info!(
                    of,
                    "verified a part of the ledger against the genesis document and the commit certificates"
                );
                return Some(true);
            }
            Err(LedgerError::Interrupted) => return None,
            Err(error) if error.resource_shortage().is_some_and(ResourceShortage::is_temporary) => {
                tracing::warn!(
                    %error,
                    "the ledger verification ran out of disk space, memory or file descriptors, and \
                     restarts in 10 seconds"
                );
                throttle.sleep(SHORTAGE_PAUSE).continue_value()?;
            }
            Err(error) => {
                tracing::error!(
                    %error,
                    "the ledger failed verification against the genesis document and the commit certificates"
                );
                return Some(false);
            }
        }
    }
}

/// Waits until the repair of the journal has succeeded or failed. Returns `None` if the node stops first.
fn is_repaired(reader: &Reader, throttle: &mut CpuThrottle) -> Option<bool> {
    let mut earlier_failures = None;
    loop {
        throttle.sleep(REPAIR_PAUSE).continue_value()?;
        let damage = reader.journal_damage();
        let limit = *earlier_failures.get_or_insert(damage.failed_attempts) + FAILED_ATTEMPTS;
        if damage.segments == 0 || damage.failed_attempts >= limit {
            return Some(damage.segments == 0);
        }
    }
}

/// Publishes this node's recovery status, which the supervisor writes to a file in the directory `clean`.
async fn follow_notice(clean: PathBuf, shown: watch::Sender<Recoveries>) {
    while !shown.is_closed() {
        let clean = clean.clone();
        if let Ok(Ok(notice)) = tokio::task::spawn_blocking(move || Notice::read(&clean)).await {
            shown.send_modify(|shown| {
                (shown.own, shown.bound_ms) = (Some(notice.identity), Some(notice.bound_ms));
                shown.seats.insert(notice.identity, notice.supervised);
            });
        }
        sleep(READ_EVERY).await;
    }
}

/// Returns this node's proactive recovery status as JSON, which is the response to a peer's
/// [`Request::Recovery`].
pub(crate) fn encode_status(recoveries: &Recoveries) -> Bytes {
    json!(recoveries.own.and_then(|own| recoveries.seats.get(&own))).to_string().into()
}

fn parse_status(answer: &[u8]) -> Option<Supervised> {
    serde_json::from_slice(Some(answer).filter(|answer| answer.len() <= STATUS_BYTES_MAX)?).ok()
}

/// Polls the other validators for their recovery status. A validator's last status is kept while it is
/// unreachable, and dropped when it leaves the validator set.
async fn ask_others(network: Network, reader: Reader, shown: watch::Sender<Recoveries>) {
    while !shown.is_closed() {
        sleep(ASK_EVERY).await;
        let tip = reader.tip();
        let connected = network.connected();
        let validators = tip
            .validators
            .validators()
            .iter()
            .map(|validator| (validator.identity, NetworkKey(validator.network.0)));
        let validators: Vec<_> = validators.filter(|(_, peer)| connected.contains(peer)).collect();
        let ask = |(identity, peer)| {
            let network = network.clone();
            async move {
                (identity, timeout(ASK_EVERY, network.request(peer, encode(&Request::Recovery).into())).await)
            }
        };
        let mut answers = futures::stream::iter(validators).map(ask).buffer_unordered(ASKED_AT_ONCE);
        while let Some((identity, answer)) = answers.next().await {
            let Ok(Ok(answer)) = answer else { continue };
            // A peer that responds under this node's own identity has stolen its key, and is ignored.
            shown.send_modify(|shown| match parse_status(&answer) {
                _ if shown.own == Some(identity) => {}
                Some(status) => drop(shown.seats.insert(identity, status)),
                None => drop(shown.seats.remove(&identity)),
            });
        }
        shown.send_modify(|shown| {
            shown.seats.retain(|identity, _| tip.validators.find_by_identity(*identity).is_some())
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_validator_may_say_so_much_and_it_stays_text() {
        let words = Supervised { stage: Some("a\nwarning  \u{1b}[2J".to_owned()), ..Supervised::default() };
        let answer = format!("{:STATUS_BYTES_MAX$}", json!(words).to_string());
        let rows = parse_status(answer.as_bytes()).unwrap().rows(crate::runtime::clock::now());
        assert!(!rows[0].1.contains(char::is_control), "{rows:?}");
        assert_eq!(parse_status((answer + " ").as_bytes()), None);
        assert_eq!(parse_status(&encode_status(&Recoveries::default())), None);
    }
}
