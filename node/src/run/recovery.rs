//! The node's part in recoveries: it checks its ledger when its supervisor starts it for one (R54), shows what that does, and
//! asks the other validators about theirs.

use super::fatal::Fatal;
use super::wire::Request;
use crate::config::{NodeConfig, Notice};
use crate::error::NodeError;
use bytes::Bytes;
use futures::StreamExt;
use quorate_ledger::{Lack, LedgerError, Opened, Reader};
use quorate_p2p::{Network, NetworkKey};
use quorate_rpc::Recoveries;
use quorate_rpc_client::types::recovery::{Check, Supervised};
use quorate_types::codec::encode;
use serde_json::json;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, TryRecvError, channel};
use std::thread::JoinHandle;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// How often the supervisor's notice is read.
const READ_EVERY: Duration = Duration::from_millis(250);
/// How often the other validators are asked, and how long each may take.
const ASK_EVERY: Duration = Duration::from_secs(3);
/// Validators that are asked at once.
const ASKED_AT_ONCE: usize = 4;
/// What a validator may say of its supervisor.
const SAID_BYTES_MAX: usize = 4 * 1024;
/// Before a check begins again for which the machine lacked something.
const LACKING_PAUSE: Duration = Duration::from_secs(10);

/// What is known of recoveries, and the check while it runs.
pub(super) struct Recovery {
    pub(super) heard: watch::Receiver<Recoveries>,
    /// The thread ends when the sender is dropped.
    check: Option<(Sender<()>, JoinHandle<()>)>,
}

impl Recovery {
    pub(super) fn start(
        config: &NodeConfig,
        opened: &Opened,
        network: &Network,
        fatal: &Fatal,
    ) -> Result<Self, NodeError> {
        let (shown, heard) = watch::channel(Recoveries::default());
        tokio::spawn(
            fatal.task("recoveries", ask_others(network.clone(), opened.reader.clone(), shown.clone())),
        );
        let Some(clean) = &config.clean else { return Ok(Self { heard, check: None }) };
        tokio::spawn(fatal.task("notice", follow_notice(clean.clone(), shown.clone())));
        if Notice::read(clean)?.supervised.stage.is_none() {
            return Ok(Self { heard, check: None });
        }
        let rebuilt =
            opened.report.rebuilt.iter().map(|_| "the store was damaged, and is made again".to_owned());
        shown
            .send_modify(|shown| shown.check = Some(Check { mended: rebuilt.collect(), ..Check::default() }));
        let (reader, (running, stop)) = (opened.reader.clone(), channel());
        let thread = fatal.thread("check", move || {
            check(&reader, &shown, &stop);
            // A thread that ends before its node stops it.
            let _ = stop.recv();
        })?;
        Ok(Self { heard, check: Some((running, thread)) })
    }

    pub(super) async fn stop(self) {
        if let Some((running, thread)) = self.check {
            drop(running);
            let _ = tokio::task::spawn_blocking(move || thread.join()).await;
        }
    }
}

fn check(reader: &Reader, shown: &watch::Sender<Recoveries>, stop: &Receiver<()>) {
    let show =
        |change: &dyn Fn(&mut Check)| shown.send_modify(|shown| change(shown.check.get_or_insert_default()));
    let mut told = 0;
    let mut progress = |percent| {
        if percent != std::mem::replace(&mut told, percent) {
            let has_rotted = reader.shelf().status().bases.iter().any(|(_, damage)| damage.is_some());
            let rotted = has_rotted.then(|| "a base was damaged, and is mended from peers".to_owned());
            show(&|check| {
                check.percent = percent;
                check.mended.extend(rotted.clone().filter(|what| !check.mended.contains(what)));
            });
        }
        if stop.try_recv() == Err(TryRecvError::Empty) {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(())
        }
    };
    let verdict = loop {
        match reader.audit(&mut progress) {
            Err(LedgerError::Interrupted) => return,
            Err(error) if error.lack().is_some_and(Lack::passes) => {
                tracing::warn!(%error, "the check of the ledger waits");
                if stop.recv_timeout(LACKING_PAUSE) != Err(RecvTimeoutError::Timeout) {
                    return;
                }
            }
            verdict => break verdict,
        }
    };
    match &verdict {
        Ok(()) => tracing::info!("the ledger is what genesis and the certificates say"),
        Err(error) => tracing::error!(%error, "the ledger is not what genesis and the certificates say"),
    }
    show(&|check| (check.percent, check.whole) = (100, Some(verdict.is_ok())));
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

/// The answer to [`Request::Recovery`].
pub(super) fn said(heard: &Recoveries) -> Bytes {
    json!(heard.own.and_then(|own| heard.seats.get(&own))).to_string().into()
}

fn understood(answer: &[u8]) -> Option<Supervised> {
    serde_json::from_slice(Some(answer).filter(|answer| answer.len() <= SAID_BYTES_MAX)?).ok()
}

/// What a validator has said stays while it is silent, and goes with its seat.
async fn ask_others(network: Network, reader: Reader, shown: watch::Sender<Recoveries>) {
    while !shown.is_closed() {
        sleep(ASK_EVERY).await;
        let (tip, connected) = (reader.tip(), network.connected());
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
            // Whoever else speaks for the own seat has stolen its key.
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
        let rows = understood(answer.as_bytes()).unwrap().rows(crate::clock::now());
        assert!(!rows[0].1.contains(char::is_control), "{rows:?}");
        assert_eq!(understood((answer + " ").as_bytes()), None);
        assert_eq!(understood(&said(&Recoveries::default())), None);
    }
}
