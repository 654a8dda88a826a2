//! Looks for settings that have gone stale: certificates that are about to expire, and peers whose keys have changed.
//! The same task follows the evidence of double signing.

use super::double_signing::EvidenceWatch;
use crate::messages::find_validator;
use crate::network::former_keys::FormerKey;
use crate::runtime::clock::now;
use quorate_config::{NodeConfig, TokenSuspension};
use quorate_governance::evidence_files;
use quorate_ledger::Reader;
use quorate_p2p::{Network, NetworkKey, OTHER_KEY};
use quorate_platform::certificate_expiry::{Bundle, of_file, warn_if_near};
use quorate_types::{PublicKey, TimestampMs};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tokio::sync::watch;

const CHECK_EVERY: Duration = Duration::from_secs(2);
const WARN_EVERY: Duration = Duration::from_hours(24);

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
    /// The keys in settings and files that belonged to a validator, as the allowlist has found them.
    outdated: watch::Receiver<BTreeMap<PublicKey, FormerKey>>,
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
        outdated: watch::Receiver<BTreeMap<PublicKey, FormerKey>>,
    ) -> Self {
        let reloaded = config.api_certificate_files();
        let mut fixed =
            expiries(&config.signer.as_ref().map(|signer| signer.certificate_files()).unwrap_or_default());
        fixed.extend(signer_expiry.map(|expires| ("signer".to_owned(), expires)));
        let evidence = EvidenceWatch::new(config.home.join(evidence_files::DIRECTORY), config.audit.clone());
        let tokens = config.token_watcher.suspension();
        Self { network, reader, reloaded, fixed, outdated, evidence, tokens }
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
        let double_signing = self.evidence.poll(&self.reader);
        let suspended_tokens = self.tokens.reason();
        (self, Findings { certificates, stale_peers, double_signing, suspended_tokens, memory: Vec::new() })
    }

    /// Finds the listed peers that are not validators, are not connected, and evidently have another key by now.
    fn stale_peers(&self) -> BTreeMap<PublicKey, String> {
        let tip = self.reader.tip();
        let connected = self.network.connected();
        let unreached = self.network.unreached();
        let is_validator = |key| find_validator(&tip.validators, key).is_some();
        let mut others: Vec<_> = self.network.admitted().into_iter().map(|peer| peer.key).collect();
        let outdated = self.outdated.borrow().clone();
        others.extend(outdated.keys().map(|key| NetworkKey(key.0)));
        others.retain(|key| {
            !is_validator(*key) && !connected.contains(key) && *key != self.network.present_key()
        });
        let why = |key: &NetworkKey| {
            let former = outdated.get(&PublicKey(key.0)).map(|FormerKey { name, is_rotated }| {
                let admits = if *is_rotated { "no longer admits" } else { "still admits" };
                format!("its key is a former network key of {name}, and this node {admits} it")
            });
            former.or_else(|| {
                unreached.get(key).filter(|why| why.ends_with(OTHER_KEY)).map(|why| format!("at {why}"))
            })
        };
        others.iter().filter_map(|key| Some((PublicKey(key.0), why(key)?))).collect()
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
        let (network, _events) = lone().await;
        let chain = Chain::open();
        let old = card(3, 13).validator.network;
        let observer = card(9, 9).validator.network;
        network.set_peers(vec![PeerAddress { key: NetworkKey(observer.0), address: None }]);
        let (allowlist, outdated) = watch::channel(BTreeMap::new());
        let checks = ConfigurationChecks {
            network,
            reader: chain.reader.clone(),
            reloaded: Vec::new(),
            fixed: BTreeMap::new(),
            outdated,
            evidence: EvidenceWatch::default(),
            tokens: TokenSuspension::default(),
        };
        assert_eq!(checks.stale_peers(), BTreeMap::new());
        let former = FormerKey { name: "validator-3".to_owned(), is_rotated: true };
        allowlist.send_replace(BTreeMap::from([(old, former)]));
        let why = "its key is a former network key of validator-3, and this node no longer admits it";
        assert_eq!(checks.stale_peers(), BTreeMap::from([(old, why.to_owned())]));
    }
}
