//! Looks for settings that have gone stale: certificates that are about to expire, and peers whose keys have changed.
//! The same task follows the evidence of double signing.

use super::double_signing::EvidenceWatch;
use crate::runtime::clock::now;
use quorate_config::{NodeConfig, TokenSuspension};
use quorate_governance::evidence_files;
use quorate_ledger::Reader;
use quorate_p2p::{Network, NetworkKey, OTHER_KEY};
use quorate_platform::certificate_expiry::{Bundle, of_file, warn_if_near};
use quorate_types::{Epoch, PublicKey, TimestampMs};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tokio::sync::watch;

const CHECK_EVERY: Duration = Duration::from_secs(2);
const WARN_EVERY: Duration = Duration::from_hours(24);
/// The number of past epochs whose network keys are recognised.
const PAST_EPOCHS: u64 = 256;
/// A validator's former network key is admitted as a peer for ten minutes without any setting (R50). If it is
/// still admitted after this time, in milliseconds, a stale setting must name it.
const STALE_AFTER_MS: u64 = 660_000;

/// The results of the configuration checks: certificates' expiry times, peers whose keys have changed, and
/// memory warnings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Findings {
    pub(crate) certificates: BTreeMap<String, TimestampMs>,
    pub(crate) stale_peers: BTreeMap<PublicKey, String>,
    /// The evidence of double signing that the operator has not acknowledged.
    pub(crate) double_signing: Vec<String>,
    /// The reason why the API accepts no token for the time being.
    pub(crate) suspended_tokens: Option<&'static str>,
    /// The warnings about the memory budget, which the task that enforces the budget writes.
    pub(crate) memory: Vec<String>,
}

pub(crate) struct ConfigurationChecks {
    network: Network,
    reader: Reader,
    /// The API's certificate files, which the server reloads when they change.
    reloaded: Vec<(&'static str, PathBuf, Bundle)>,
    /// The expiry times of the certificates that are read only when the node starts.
    fixed: BTreeMap<String, TimestampMs>,
    /// The network keys of past epochs, each with its validator's name and the time at which its last epoch ended.
    former: BTreeMap<NetworkKey, (String, TimestampMs)>,
    /// The first epoch whose network keys have not been added to the keys of past epochs (`former`) yet.
    next_epoch: Epoch,
    evidence: EvidenceWatch,
    tokens: TokenSuspension,
}

fn expiries(files: &[(&'static str, PathBuf, Bundle)]) -> BTreeMap<String, TimestampMs> {
    files
        .iter()
        .filter_map(|(name, path, bundle)| Some(((*name).to_owned(), of_file(path, *bundle, now())?)))
        .collect()
}

impl ConfigurationChecks {
    /// Creates the configuration checks. `signer_expiry` is the expiry time of the certificate that the
    /// remote signer has presented.
    pub(crate) fn new(
        config: &NodeConfig,
        network: Network,
        reader: Reader,
        signer_expiry: Option<TimestampMs>,
    ) -> Self {
        let reloaded = config.api_certificate_files();
        let mut fixed =
            expiries(&config.signer.as_ref().map(|signer| signer.certificate_files()).unwrap_or_default());
        fixed.extend(signer_expiry.map(|expires| ("signer".to_owned(), expires)));
        let evidence = EvidenceWatch::new(config.home.join(evidence_files::DIRECTORY), config.audit.clone());
        let tokens = config.token_watcher.suspension();
        Self {
            network,
            reader,
            reloaded,
            fixed,
            former: BTreeMap::new(),
            next_epoch: Epoch::ZERO,
            evidence,
            tokens,
        }
    }

    /// Repeats the checks for expiring certificates and outdated peer keys until nobody reads their results
    /// from `findings`.
    pub(crate) async fn run(mut self, findings: watch::Sender<Findings>) {
        let mut warn_at = Instant::now();
        while let Ok((this, found)) = tokio::task::spawn_blocking(move || self.check()).await {
            self = this;
            if warn_at <= Instant::now() {
                found
                    .certificates
                    .iter()
                    .for_each(|(setting, expires)| warn_if_near(setting, *expires, now()));
                warn_at = Instant::now() + WARN_EVERY;
            }
            findings.send_modify(|all| *all = Findings { memory: std::mem::take(&mut all.memory), ..found });
            if tokio::time::timeout(CHECK_EVERY, findings.closed()).await.is_ok() {
                return;
            }
        }
    }

    fn check(mut self) -> (Self, Findings) {
        let mut certificates = expiries(&self.reloaded);
        certificates.extend(self.fixed.clone());
        let stale_peers = self.stale_peers();
        let double_signing = self.evidence.look(&self.reader);
        let suspended_tokens = self.tokens.reason();
        (self, Findings { certificates, stale_peers, double_signing, suspended_tokens, memory: Vec::new() })
    }

    /// Finds the admitted peers that are not validators, are not connected, and evidently have another key by now.
    fn stale_peers(&mut self) -> BTreeMap<PublicKey, String> {
        let (tip, connected, unreached) =
            (self.reader.tip(), self.network.connected(), self.network.unreached());
        let is_validator =
            |key: NetworkKey| tip.validators.validators().iter().any(|seat| seat.network.0 == key.0);
        let mut others: Vec<_> = self.network.admitted().into_iter().map(|peer| peer.key).collect();
        others.retain(|key| {
            !is_validator(*key) && !connected.contains(key) && *key != self.network.present_key()
        });
        if !others.is_empty() {
            self.learn_former_keys(tip.epoch);
        }
        let why = |key: &NetworkKey| {
            let former =
                self.former.get(key).filter(|(_, ended)| ended.0.saturating_add(STALE_AFTER_MS) < now().0);
            let former = former.map(|(name, _)| {
                format!("its key is a former network key of {name}, and this node still admits it")
            });
            former.or_else(|| {
                unreached.get(key).filter(|why| why.ends_with(OTHER_KEY)).map(|why| format!("at {why}"))
            })
        };
        others.iter().filter_map(|key| Some((PublicKey(key.0), why(key)?))).collect()
    }

    fn learn_former_keys(&mut self, current: Epoch) {
        for epoch in (self.next_epoch.0.max(current.0.saturating_sub(PAST_EPOCHS))..current.0).map(Epoch) {
            let (Ok(Some(end)), Ok(Some(set))) =
                (self.reader.end_of(epoch), self.reader.validators_of(epoch))
            else {
                continue;
            };
            for seat in set.validators() {
                self.former.insert(
                    NetworkKey(seat.network.0),
                    (seat.name.to_string(), end.last.header.timestamp_ms),
                );
            }
        }
        self.next_epoch = current;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{Chain, lone};
    use quorate_p2p::PeerAddress;
    use quorate_types::validator::fixture::card;

    #[tokio::test]
    async fn a_configured_key_is_stale_once_its_validator_has_rotated_it() {
        let ((network, _events), mut chain) = (lone().await, Chain::open());
        let (old, observer) = (card(3, 3).validator.network, card(9, 9).validator.network);
        network.set_peers(
            [old, observer].map(|key| PeerAddress { key: NetworkKey(key.0), address: None }).into(),
        );
        let (reader, fixed, former) = (chain.reader.clone(), BTreeMap::new(), BTreeMap::new());
        let mut checks = ConfigurationChecks {
            network,
            reader,
            reloaded: Vec::new(),
            fixed,
            former,
            next_epoch: Epoch::ZERO,
            evidence: EvidenceWatch::default(),
            tokens: TokenSuspension::default(),
        };
        assert_eq!(checks.stale_peers(), BTreeMap::new());
        chain.change_seat(Some(3), Some((3, 13)));
        let stale = checks.stale_peers();
        assert!(stale.len() == 1 && stale[&old].contains("former network key of validator-3"), "{stale:?}");
    }
}
