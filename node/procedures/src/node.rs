//! Prepares a node: creates its keys and API tokens, and fits its configuration to the limit on open files.

use crate::error::{Error, reject};
use crate::session::User;
use quorate_config::{ConfigFile, NodeConfig, Requirement, api_tokens};
use quorate_genesis::member::NewMember;
use quorate_genesis::{GenesisError, KeyFileError, KeyKind, member, vote_record};
use quorate_journal::{Disk, FsDisk};
use quorate_platform::ErrorContext;
use quorate_platform::files::folder_of;
use quorate_platform::interruption::{all_or_nothing, passively};
use quorate_platform::leftovers::remove_abandoned;
use quorate_platform::ownership::OwnerGuard;
use quorate_rpc::Rights;
use quorate_signer::{KeyPlace, MemberKey, SecretSource};
use quorate_types::validator::Card;
use quorate_types::{OrganisationId, PublicKey};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::{Path, PathBuf};

/// The number of file descriptors that are reserved for the journals, the state store, the log and the async
/// runtimes.
const LEDGER_FILES_MAX: usize = 96;
/// The number of file descriptors that are reserved for index files, all of which stay open. Each of the ledger's three
/// indexes has about eight per merge level, and reaches eight levels after a year of constant load. A rebuild of one
/// takes up to 32. The index of lists and history has up to 64, and a few more that are being written. Its rebuild
/// reads up to 64 of the previous index.
const INDEX_FILES: usize = 3 * 8 * 8 + 32 + 72 + 64;
/// The number of connections that are reserved per peer, because a peer may reconnect before its old
/// connection is closed.
const CONNECTIONS_PER_PEER: usize = 2;
/// The number of other organisations' private data vaults for whose connections a node with a vault keeps
/// file descriptors free.
const VAULT_PEERS: usize = 32;
/// The minimum number of client connections, however low the limit on open files is.
const CLIENTS_MIN: usize = 16;

/// `OPEN_MAX` on macOS, which may reject a higher soft limit even if the hard limit is unlimited.
const MACOS_FILES_MAX: u64 = 10_240;

/// Returns the soft limit on open files to request on macOS. It never lowers the current one.
fn macos_file_limit(limit: Rlimit) -> Option<u64> {
    let allowed = limit.maximum.unwrap_or(u64::MAX).min(MACOS_FILES_MAX);
    limit.current.map(|current| current.max(allowed))
}

/// Raises the limit on open files as far as the system allows, and returns the resulting limit.
pub(crate) fn raise_file_limit() -> usize {
    let limit = getrlimit(Resource::Nofile);
    let wanted = if cfg!(target_os = "macos") { macos_file_limit(limit) } else { limit.maximum };
    // If this fails, the node runs with the lower limit.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: wanted, maximum: limit.maximum });
    let files = getrlimit(Resource::Nofile).current;
    files.and_then(|files| usize::try_from(files).ok()).unwrap_or(usize::MAX)
}

/// Returns how many of `files` file descriptors are left for client connections after the ledger, the
/// indexes and the peers.
fn clients_share(files: usize, peers: usize) -> usize {
    let left = files.saturating_sub(LEDGER_FILES_MAX + INDEX_FILES + CONNECTIONS_PER_PEER * peers);
    if left < CLIENTS_MIN {
        tracing::warn!(
            files,
            "the limit on open files is low, so the API accepts only a few connections at a time. Raise it \
             with ulimit -n"
        );
    }
    left.max(CLIENTS_MIN)
}

/// Loads the configuration from which a node starts. It raises the process's limit on open files, and allows as many client
/// connections as fit into it. `clean` is the directory with a supervisor's clean copies.
pub fn load_config(home: &Path, clean: Option<&Path>, settings: &ConfigFile) -> Result<NodeConfig, Error> {
    let files = raise_file_limit();
    remove_abandoned(&home.join("data"));
    let mut config = NodeConfig::load(home, clean, settings)?;
    // Opening the ledger can take long, so a missing key is reported first. A supervised node runs without its vault.
    if let Some(vault) = config.vault.as_ref().filter(|_| clean.is_none()) {
        vault.load_key()?;
    }
    let vaults = if config.vault.is_some() { VAULT_PEERS } else { 0 };
    let share = clients_share(files, config.genesis.members().len() + config.configured.len() + vaults);
    let share = if config.ethereum.is_some() { share / 2 } else { share };
    for server in std::iter::once(&mut config.rpc).chain(&mut config.ethereum) {
        server.connections_max = server.connections_max.min(share);
    }
    Ok(config)
}

/// Returns the URL at which a node with these settings serves its API to its own machine.
pub fn own_url(settings: &ConfigFile) -> String {
    let mut address = settings.rpc_listen();
    match address.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => address.set_ip(Ipv4Addr::LOCALHOST.into()),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => address.set_ip(Ipv6Addr::LOCALHOST.into()),
        _ => {}
    }
    format!("{}://{address}", if settings.tls_certificate.is_some() { "https" } else { "http" })
}

/// Creates the keys, the vote log and the descriptor of a validator. `identity` and `consensus` say where those two keys are
/// kept. After a failure, the key pairs that it has generated in a token are removed again.
pub fn create_validator(
    home: &Path,
    name: &str,
    address: &str,
    organisation: Option<OrganisationId>,
    identity: &KeyPlace,
    consensus: &KeyPlace,
    pin: &SecretSource,
) -> Result<Card, Error> {
    let new = NewMember::check(home, name, address, organisation)?;
    let mut paths = vec![member::card_path(home), folder_of(&vote_record::path(home)).to_owned()];
    for kind in [KeyKind::Identity, KeyKind::Consensus, KeyKind::Network] {
        paths.extend([kind.path(home), kind.path(home).with_extension("new")]);
    }
    let identity = MemberKey::create(KeyKind::Identity, identity, pin)?;
    let consensus =
        MemberKey::create(KeyKind::Consensus, consensus, pin).inspect_err(|_| identity.discard())?;
    if identity.public() == consensus.public() {
        return reject("the identity key and the consensus key must be two different keys");
    }
    let created = create(&paths, || {
        new.write(identity.stored(), consensus.stored(), |validator, address, network| {
            identity.sign_card(validator, address, &consensus, network).map_err(Error::from)
        })
    });
    created.inspect_err(|_| {
        identity.discard();
        consensus.discard();
    })
}

/// Creates the network key of an observer.
pub fn create_observer(home: &Path) -> Result<PublicKey, Error> {
    create(&[KeyKind::Network.path(home)], || Ok(member::create_observer(home)?))
}

/// Creates keys completely or not at all, because a partial set would block the next attempt.
fn create<T>(paths: &[PathBuf], work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    // Any other error means that nothing was written, or that the keys belong to a concurrent run.
    let is_incomplete = |error: &Error| match error {
        Error::Genesis(GenesisError::Key(error)) => {
            matches!(error, KeyFileError::VoteJournal(_) | KeyFileError::VoteRecordOther { .. })
        }
        error => matches!(error, Error::Genesis(GenesisError::File { .. }) | Error::Signer(_)),
    };
    passively(|| all_or_nothing(paths, work, is_incomplete))
}

/// Records that a node requires tokens, if it does, so that losing `tokens.toml` before its next start cannot open the API.
fn record_token_requirement(home: &Path) -> Result<(), Error> {
    if api_tokens::is_open(home)? {
        return Ok(());
    }
    let data = home.join("data");
    let _owner = OwnerGuard::new(data.clone());
    FsDisk.create_dir_all(&data).map_err(Error::file("create", &data))?;
    Ok(Requirement::Tokens.record(&data)?)
}

/// Creates an API token and returns its secret.
pub fn add_token(home: &Path, name: &str, rights: Rights, user: &dyn User) -> Result<String, Error> {
    if !rights.read && !rights.submit && !rights.metrics && rights.private.is_none() {
        return reject(
            "the token needs a permission. Pass --read, --submit or --metrics, or --private with --collection",
        );
    }
    let has_sso = ConfigFile::load(home).is_ok_and(|settings| settings.sso.is_some());
    let was_open =
        api_tokens::is_open(home)? && !has_sso && !Requirement::Tokens.is_recorded(&home.join("data"));
    let has_public = rights.has_public();
    // An operator may not expect so small a right to close the API.
    let is_small = rights.metrics || rights.limit.is_some();
    let secret = api_tokens::add(home, name, rights)?;
    // The token exists by now, so a failure must not withhold its secret.
    if let Err(error) = record_token_requirement(home) {
        user.progress(&format!("warning: {error}. Keep tokens.toml until the node has loaded it"));
    }
    if is_small || api_tokens::entries(home)?.iter().any(|entry| entry.private.is_some()) {
        public_effect(was_open, has_public).into_iter().for_each(|note| user.progress(note));
    }
    Ok(secret)
}

/// Returns a note on what a new API token means for the calls that involve no private data.
const fn public_effect(was_open: bool, has_public_permission: bool) -> Option<&'static str> {
    match (was_open, has_public_permission) {
        (true, true) => Some(
            "the node now requires a token for all calls, including the explorer and /metrics, because this token has \
             --read, --submit or --metrics. Tokens with only private rights can no longer make public calls",
        ),
        (true, false) => {
            Some("this token does not close the node's public calls. Only private calls need it")
        }
        (false, false) => Some(
            "this token allows only private calls. To also read the chain and commit records with it, create it with \
             --read --submit",
        ),
        (false, true) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_limit_on_macos_is_raised_to_open_max_at_most() {
        let wanted = |current, maximum| macos_file_limit(Rlimit { current: Some(current), maximum });
        assert_eq!(wanted(256, None), Some(MACOS_FILES_MAX));
        assert_eq!(wanted(256, Some(1_000)), Some(1_000));
        assert_eq!(wanted(MACOS_FILES_MAX + 1, None), Some(MACOS_FILES_MAX + 1));
    }

    #[test]
    fn clients_have_what_ledger_and_peers_leave() {
        assert_eq!(clients_share(1_024, 4), 560);
        assert_eq!(clients_share(64, 100), CLIENTS_MIN);
        assert!(clients_share(usize::MAX, 4) > 1 << 20);
    }
}
