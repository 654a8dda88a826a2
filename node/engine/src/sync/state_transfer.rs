//! Downloads a state snapshot from peers. Its functions block, so they must not run on an async task.

use crate::network::wire_format::Request;
use crate::runtime::cpu_throttle::Rest;
use bytes::Bytes;
use quorate_config::NodeConfig;
use quorate_ledger::transfer::{Ask, Need, Offer, Transfer, choose};
use quorate_ledger::{LedgerError, Shelf};
use quorate_p2p::{Network, NetworkKey};
use quorate_types::codec::{decode, encode};
use quorate_types::proof::Pin;
use quorate_types::{Epoch, ValidatorSet};
use std::collections::BTreeMap;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};
use tokio::runtime::Handle;

/// How long offers are waited for.
const PATIENCE: Duration = Duration::from_secs(5);
/// The same once so many have come that one is honest.
const GRACE: Duration = Duration::from_millis(300);
/// Between two looks at what is late.
const LOOK_EVERY: Duration = Duration::from_millis(50);

pub(crate) type Offers = BTreeMap<NetworkKey, Offer>;
/// The channel holds no more than was asked for.
type Answers = Sender<((NetworkKey, Ask), Option<Bytes>)>;

pub(crate) struct Sources {
    network: Network,
    runtime: Handle,
    trust: Option<Pin>,
    reserve_bytes: u64,
}

impl Sources {
    pub(crate) fn new(network: Network, config: &NodeConfig) -> Self {
        Self {
            network,
            runtime: Handle::current(),
            trust: config.trust,
            reserve_bytes: config.disk_reserve_bytes,
        }
    }

    fn ask(&self, (peer, ask): (NetworkKey, Ask), answers: &Answers) {
        let (network, answers) = (self.network.clone(), answers.clone());
        self.runtime.spawn(async move {
            let answer = network.request(peer, encode(&Request::Base(ask)).into()).await;
            let _ = answers.send(((peer, ask), answer.ok()));
        });
    }

    /// Of all connected peers that answer in time.
    pub(crate) fn offers(&self, validators: &ValidatorSet, rest: &Rest) -> Offers {
        let (answers, answered) = channel();
        self.network.connected().into_iter().for_each(|peer| self.ask((peer, Ask::Offer), &answers));
        drop(answers);
        let (mut offers, mut until) = (Offers::new(), Instant::now() + PATIENCE);
        while Instant::now() < until && rest.none().is_continue() {
            match answered.recv_timeout(LOOK_EVERY) {
                Ok(((peer, _), answer)) => {
                    offers.extend(answer.and_then(|bytes| Some((peer, decode(&bytes).ok()?))))
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            if offers.len() > validators.quorum().f() {
                until = until.min(Instant::now() + GRACE);
            }
        }
        offers
    }

    /// Takes the best base that meets a need and proves itself; else says why the best did not, if any was offered. `begins`
    /// hears of each try whether an honest peer is among the sources.
    pub(crate) fn take(
        &self,
        shelf: &Shelf,
        need: Need,
        offers: &Offers,
        (epoch, validators): (Epoch, &ValidatorSet),
        rest: &Rest,
        mut begins: impl FnMut(bool),
    ) -> Result<Result<(), Option<String>>, LedgerError> {
        let trust =
            self.trust.filter(|pin| pin.epoch > epoch).unwrap_or(Pin { epoch, set: validators.hash() });
        let (enough, mut failed) = (validators.quorum().one_honest(), None);
        for choice in choose(shelf, need, offers, enough) {
            let (id, began) = (choice.id, Instant::now());
            begins(choice.sources.len() >= enough);
            match self.run(Transfer::new(shelf, choice, Some(trust), self.reserve_bytes), rest)? {
                Ok(()) => {
                    tracing::info!(
                        height = id.height.0,
                        seconds = began.elapsed().as_secs_f32(),
                        "a base is whole and proven"
                    );
                    return Ok(Ok(()));
                }
                Err(why) => failed = failed.or(Some(why)),
            }
        }
        Ok(Err(failed))
    }

    fn run(
        &self,
        mut transfer: Transfer<'_, NetworkKey>,
        rest: &Rest,
    ) -> Result<Result<(), String>, LedgerError> {
        let ((answers, answered), pace) = (channel(), &mut || rest.none());
        while pace().is_continue() {
            while let Some(asked) = transfer.next(Instant::now()) {
                self.ask(asked, &answers);
            }
            if transfer.is_over() {
                return transfer.finish(Instant::now(), pace);
            }
            if let Ok((asked, answer)) = answered.recv_timeout(LOOK_EVERY) {
                transfer.answered(asked, answer.as_deref(), Instant::now(), pace)?;
            }
        }
        Err(LedgerError::Interrupted)
    }
}
