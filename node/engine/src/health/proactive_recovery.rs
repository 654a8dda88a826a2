//! The node's part in proactive recovery (R54).
//!
//! The node audits its ledger when its supervisor restarts it for a recovery. It also reports its recovery status, and polls
//! the other validators for theirs.

use crate::error::EngineError;
use crate::network::wire_format::Request;
use crate::runtime::cpu_throttle::{CoreShare, Rest};
use crate::runtime::failure::Fatal;
use bytes::Bytes;
use futures::StreamExt;
use quorate_config::{NodeConfig, Notice};
use quorate_ledger::{GenesisState, Lack, LedgerError, Opened, Reader};
use quorate_p2p::{Network, NetworkKey};
use quorate_rpc::Recoveries;
use quorate_rpc_client::types::recovery::{Check, Supervised};
use quorate_types::codec::encode;
use serde_json::json;
use std::path::PathBuf;
use std::sync::mpsc::Sender;
use std::thread::JoinHandle;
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
const SAID_BYTES_MAX: usize = 4 * 1024;
/// The pause before retrying a ledger audit that failed for lack of a system resource.
const LACKING_PAUSE: Duration = Duration::from_secs(10);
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
    pub(crate) heard: watch::Receiver<Recoveries>,
    /// The thread that audits the ledger during a proactive recovery. It ends when the sender is dropped.
    check: Option<(Sender<()>, JoinHandle<()>)>,
}

impl Recovery {
    pub(crate) fn start(
        config: &NodeConfig,
        opened: &Opened,
        network: &Network,
        fatal: &Fatal,
    ) -> Result<Self, EngineError> {
        let (shown, heard) = watch::channel(Recoveries::default());
        tokio::spawn(
            fatal.task("recoveries", ask_others(network.clone(), opened.reader.clone(), shown.clone())),
        );
        let Some(clean) = &config.clean else { return Ok(Self { heard, check: None }) };
        tokio::spawn(fatal.task("notice", follow_notice(clean.clone(), shown.clone())));
        if Notice::read(clean)?.supervised.stage.is_none() {
            return Ok(Self { heard, check: None });
        }
        let rebuilt = opened
            .report
            .rebuilt
            .iter()
            .map(|_| "the state store or the journal was damaged, so the store was rebuilt".to_owned());
        shown
            .send_modify(|shown| shown.check = Some(Check { mended: rebuilt.collect(), ..Check::default() }));
        let reader = opened.reader.clone();
        let (running, mut rest) = Rest::new();
        let genesis = config.genesis_state()?;
        let thread = fatal.thread("ledger-audit", move || {
            check(&reader, genesis, &shown, &mut rest);
            // A thread that ends early would stop the node, so wait here.
            let _ = rest.sleep(Duration::MAX);
        })?;
        Ok(Self { heard, check: Some((running, thread)) })
    }

    pub(crate) async fn stop(self) {
        if let Some((running, thread)) = self.check {
            drop(running);
            let _ = tokio::task::spawn_blocking(move || thread.join()).await;
        }
    }
}

/// Audits the ledger. A proactive recovery waits only for the first pass, over blocks and state. The passes
/// over state changes and older certificates run slowly afterwards, and withdraw the verdict if they find
/// damage.
fn check(
    reader: &Reader,
    genesis: GenesisState,
    shown: &watch::Sender<Recoveries>,
    rest: &mut Rest,
) -> Option<()> {
    let show = |percent, whole| {
        shown.send_modify(|shown| {
            shown.check = shown.check.take().map(|check| Check { percent, whole, ..check })
        });
    };
    let is_whole = verdict("blocks and state", reader, rest, |rest| {
        reader.audit(&mut |percent| {
            show(percent, None);
            rest.none()
        })
    })?;
    show(100, Some(is_whole));
    let changes = move |rest: &mut Rest| {
        reader.audit_changes(&genesis, &mut || rest.share(|| CoreShare::ThirtySecond)).map(drop)
    };
    let certificates =
        |rest: &mut Rest| reader.audit_certificates(&mut || rest.share(|| CoreShare::ThirtySecond));
    if is_whole
        && !(verdict("state changes", reader, rest, changes)?
            && verdict("older certificates", reader, rest, certificates)?)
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
    rest: &mut Rest,
    walk: impl Fn(&mut Rest) -> Result<(), LedgerError>,
) -> Option<bool> {
    let mut repairs = 0..REPAIRS_AWAITED;
    loop {
        match walk(rest) {
            // A failed audit makes the supervisor replace the whole ledger.
            Err(LedgerError::Journal(error))
                if error.is_damage() && repairs.next().is_some() && is_repaired(reader, rest)? => {}
            Ok(()) => {
                tracing::info!(
                    of,
                    "verified a part of the ledger against the genesis document and the commit certificates"
                );
                return Some(true);
            }
            Err(LedgerError::Interrupted) => return None,
            Err(error) if error.lack().is_some_and(Lack::passes) => {
                tracing::warn!(
                    %error,
                    "the ledger verification ran out of disk space, memory or file descriptors, and \
                     restarts in 10 seconds"
                );
                rest.sleep(LACKING_PAUSE).continue_value()?;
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
fn is_repaired(reader: &Reader, rest: &mut Rest) -> Option<bool> {
    let mut earlier_failures = None;
    loop {
        rest.sleep(REPAIR_PAUSE).continue_value()?;
        let damage = reader.journal_damage();
        let limit = *earlier_failures.get_or_insert(damage.failed_attempts) + FAILED_ATTEMPTS;
        if damage.segments == 0 || damage.failed_attempts >= limit {
            return Some(damage.segments == 0);
        }
    }
}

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
pub(crate) fn said(heard: &Recoveries) -> Bytes {
    json!(heard.own.and_then(|own| heard.seats.get(&own))).to_string().into()
}

fn understood(answer: &[u8]) -> Option<Supervised> {
    serde_json::from_slice(Some(answer).filter(|answer| answer.len() <= SAID_BYTES_MAX)?).ok()
}

/// Polls the other validators for their recovery status. A validator's last status is kept while it is
/// unreachable, and dropped when it leaves the validator set.
async fn ask_others(network: Network, reader: Reader, shown: watch::Sender<Recoveries>) {
    while !shown.is_closed() {
        sleep(ASK_EVERY).await;
        let tip = reader.tip();
        let connected = network.connected();
        let seats =
            tip.validators.validators().iter().map(|seat| (seat.identity, NetworkKey(seat.network.0)));
        let seats: Vec<_> = seats.filter(|(_, peer)| connected.contains(peer)).collect();
        let ask = |(identity, peer)| {
            let network = network.clone();
            async move {
                (identity, timeout(ASK_EVERY, network.request(peer, encode(&Request::Recovery).into())).await)
            }
        };
        let mut answers = futures::stream::iter(seats).map(ask).buffer_unordered(ASKED_AT_ONCE);
        while let Some((identity, answer)) = answers.next().await {
            let Ok(Ok(answer)) = answer else { continue };
            // A peer that responds as this validator has stolen its key.
            shown.send_modify(|shown| match understood(&answer) {
                _ if shown.own == Some(identity) => {}
                Some(said) => drop(shown.seats.insert(identity, said)),
                None => drop(shown.seats.remove(&identity)),
            });
        }
        shown.send_modify(|shown| {
            shown.seats.retain(|identity, _| tip.validators.seat_of(*identity).is_some())
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_validator_may_say_so_much_and_it_stays_text() {
        let words = Supervised { stage: Some("a\nwarning  \u{1b}[2J".to_owned()), ..Supervised::default() };
        let answer = format!("{:SAID_BYTES_MAX$}", json!(words).to_string());
        let rows = understood(answer.as_bytes()).unwrap().rows(crate::runtime::clock::now());
        assert!(!rows[0].1.contains(char::is_control), "{rows:?}");
        assert_eq!(understood((answer + " ").as_bytes()), None);
        assert_eq!(understood(&said(&Recoveries::default())), None);
    }
}
