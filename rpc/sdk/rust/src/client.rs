//! The client, its settings, and the state that its clones share.

use crate::causes::ForkFound;
use crate::consent_policy::Consent;
use crate::delivery::Nonces;
use crate::error::Error;
use crate::host::Host;
use crate::lock::lock;
use crate::recent_accounts::RecentAccounts;
use crate::trust::Trust;
use crate::trust_file::TrustFile;
use crate::urls::parse_url;
use quorate_genesis::Genesis;
use quorate_rpc_types::node::StatusOf;
use quorate_types::proof::{LightClient, TrustedCheckpoint};
use quorate_types::{AccountId, ChainId, Height};
use std::collections::{HashMap, HashSet};
use std::sync::atomic::{AtomicBool, AtomicU16, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

/// When a client knows this many accounts, it forgets those that are not in use.
const IDLE_ACCOUNTS: usize = 1_024;

/// The settings of a [`Client`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// The URLs of the nodes, in order of preference.
    pub urls: Vec<String>,
    /// The text of the genesis document. With it, the client verifies state, blocks and receipts against
    /// their proofs. Without it, it trusts the nodes.
    pub genesis: Option<String>,
    /// Verified validator sets to start from. They take the place of `genesis`, and of the sets in `trust_file`.
    pub light_client: Option<LightClient>,
    /// The protocol version that the genesis document behind `light_client` names, or 0. No node can prove it before the first block.
    pub genesis_rules: u16,
    /// A recent validator set from a source that you trust, which protects against stolen keys of earlier epochs.
    pub trusted_checkpoint: Option<TrustedCheckpoint>,
    /// The file in which the client remembers the verified validator sets between runs.
    pub trust_file: Option<TrustFile>,
    /// The time for which a call tries to determine the outcome of a transaction. The default is 60 seconds.
    pub timeout: Duration,
    /// The time limit of one request, apart from the time that the node is asked to wait. The default is 10 seconds.
    pub request_timeout: Duration,
    /// The organisations to which this client may give an account's consent, which lets their admins replace its keys.
    pub consent: Consent,
    /// The function that receives warnings.
    pub on_warning: Option<fn(&str)>,
    /// The function that receives the number of remaining headers, before each request for the headers that link an old block
    /// to the end of its epoch.
    pub on_headers_left: Option<fn(u64)>,
    /// The function that receives each fork that the client finds, even if the call then succeeds or fails for another reason.
    pub on_fork: Option<fn(&ForkFound)>,
    /// Whether [`Client::check_holds`] demands no margin before the deadline of a hash-locked hold.
    pub allow_short_deadlines: bool,
    /// Whether [`Client::check_claims`] accepts a hold from which forced transfers have taken a part.
    pub allow_seized_holds: bool,
    /// Whether the client pays an address at which nobody may be able to spend. See [`Client::check_payees`].
    pub allow_unchecked_payees: bool,
    /// Whether the client changes an account's keys so that fewer of its present keys suffice. See [`Client::check_transaction`].
    pub allow_weaker_keys: bool,
    /// Whether the client accepts the latest state of a node that is catching up or reaches no quorum.
    pub allow_stale: bool,
    /// Whether the client accepts a block of an ended epoch on its signatures alone, although those keys may have been stolen
    /// since. By default, it downloads the headers from that block to the end of the epoch, with one request for each 100.
    pub allow_retired_keys: bool,
}

impl Settings {
    /// Creates the default settings for the given nodes.
    #[must_use]
    pub const fn new(urls: Vec<String>) -> Self {
        Self {
            urls,
            genesis: None,
            light_client: None,
            genesis_rules: 0,
            trusted_checkpoint: None,
            trust_file: None,
            timeout: Duration::from_secs(60),
            request_timeout: Duration::from_secs(10),
            consent: Consent::Explicit,
            on_warning: None,
            on_headers_left: None,
            on_fork: None,
            allow_short_deadlines: false,
            allow_seized_holds: false,
            allow_unchecked_payees: false,
            allow_weaker_keys: false,
            allow_stale: false,
            allow_retired_keys: false,
        }
    }
}

/// A client of one or more nodes of a chain. Clones share their connections, nonces and verified validator sets.
#[derive(Clone)]
pub struct Client(pub(crate) Arc<Shared>);

pub(crate) struct Shared {
    pub(crate) host: Box<dyn Host>,
    /// The settings, without `genesis` and `light_client`, which have become `trust`.
    pub(crate) settings: Settings,
    /// The payees whose addresses are known not to be mistyped.
    pub(crate) sound_payees: RecentAccounts,
    /// The accounts whose next signature needs no further check of consent.
    pub(crate) consent_checked: RecentAccounts,
    /// The positions of the nodes whose chain id must still be compared with the genesis document.
    pub(crate) unchecked: Mutex<HashSet<usize>>,
    /// The position of the node that is tried first.
    pub(crate) preferred: AtomicUsize,
    /// The light client, if responses are verified.
    pub(crate) trust: Option<Mutex<Trust>>,
    /// Whether the light client has yet to take over the validator sets of the trust file.
    pub(crate) is_trust_file_unread: AtomicBool,
    pub(crate) is_saving_trust: AtomicBool,
    pub(crate) nonces: Mutex<HashMap<AccountId, Arc<Nonces>>>,
    /// The highest protocol version that a node has reported, or 0. The version never falls.
    pub(crate) version: AtomicU16,
    pub(crate) chain: OnceLock<ChainId>,
    /// The highest height that a state query or a proof has shown. Later queries of the latest state never
    /// return an older one.
    seen: AtomicU64,
}

impl std::fmt::Debug for Client {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Client").field("urls", &self.0.settings.urls).finish_non_exhaustive()
    }
}

impl Client {
    /// Creates a client that does its I/O through `host`. It connects on the first request.
    ///
    /// # Errors
    /// Fails if there is no URL, or if a URL, the genesis document or the trusted checkpoint is invalid.
    pub fn with_host(mut settings: Settings, host: impl Host) -> Result<Self, Error> {
        if settings.urls.is_empty() {
            return Err(Error::invalid("a client needs the URL of at least one node"));
        }
        settings.urls.iter().try_for_each(|url| parse_url(url).map(drop))?;
        let genesis = settings.genesis.take().map(|text| Genesis::from_json(&text)).transpose();
        let genesis = genesis
            .map_err(|error| Error::invalid(format_args!("the genesis document is invalid: {error}")))?;
        let unchecked = Mutex::new((0..settings.urls.len()).filter(|_| genesis.is_some()).collect());
        let version = genesis.as_ref().map_or(settings.genesis_rules, Genesis::rules);
        let is_trust_file_unread = settings.trust_file.is_some() && settings.light_client.is_none();
        let light = settings.light_client.take().or_else(|| genesis.map(|genesis| genesis.to_light_client()));
        let light = match (light, settings.trusted_checkpoint) {
            (Some(light), Some(checkpoint)) => Some(light.pinned(checkpoint).map_err(Error::invalid)?),
            (None, checkpoint) if checkpoint.is_some() || settings.trust_file.is_some() => {
                return Err(Error::invalid(
                    "a trusted checkpoint or a trust file needs the genesis document too",
                ));
            }
            (light, _) => light,
        };
        Ok(Self(Arc::new(Shared {
            host: Box::new(host),
            settings,
            sound_payees: RecentAccounts::default(),
            consent_checked: RecentAccounts::default(),
            unchecked,
            preferred: AtomicUsize::new(0),
            chain: light.as_ref().map_or_else(OnceLock::new, |light| light.chain().into()),
            trust: light.map(|light| Mutex::new(Trust::new(light))),
            is_trust_file_unread: is_trust_file_unread.into(),
            is_saving_trust: AtomicBool::new(false),
            nonces: Mutex::default(),
            version: AtomicU16::new(version),
            seen: AtomicU64::new(0),
        })))
    }

    /// Checks whether the client has a genesis document, and therefore verifies responses.
    #[must_use]
    pub fn is_verifying(&self) -> bool {
        self.0.trust.is_some()
    }

    /// Returns the chain's id, from the genesis document or else from a node.
    ///
    /// # Errors
    /// Fails if a node must be asked and none responds.
    pub async fn chain_id(&self) -> Result<ChainId, Error> {
        if let Some(chain) = self.0.chain.get() {
            return Ok(*chain);
        }
        let chain = self.ask(&StatusOf {}).await?.chain_id;
        Ok(*self.0.chain.get_or_init(|| chain))
    }

    /// Returns the nonces of an account, which all its [`Account`](crate::Account) values share.
    pub(crate) fn nonces_of(&self, address: AccountId) -> Arc<Nonces> {
        let mut accounts = lock(&self.0.nonces);
        if !accounts.contains_key(&address) && accounts.len().is_multiple_of(IDLE_ACCOUNTS) {
            accounts.retain(|_, nonces| Arc::strong_count(nonces) > 1);
        }
        Arc::clone(accounts.entry(address).or_default())
    }

    pub(crate) fn seen_height(&self) -> Height {
        Height(self.0.seen.load(Ordering::Relaxed))
    }

    pub(crate) fn note_height(&self, height: Height) {
        self.0.seen.fetch_max(height.0, Ordering::Relaxed);
    }

    /// Returns the reading of the host's clock at which a call that starts now runs out of time.
    pub(crate) fn deadline(&self) -> Duration {
        self.0.host.elapsed().saturating_add(self.0.settings.timeout)
    }

    pub(crate) fn time_left(&self, deadline: Duration) -> Duration {
        deadline.saturating_sub(self.0.host.elapsed())
    }

    pub(crate) fn unavailable(&self, node: usize, cause: impl std::fmt::Display) -> Error {
        Error::no_response(&self.0.settings.urls[node], cause.to_string().into())
    }
}
