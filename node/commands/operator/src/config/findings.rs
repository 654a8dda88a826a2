//! Checks a node's configuration before a restart, and lists what is unsafe for production. It changes no file.

use crate::error::{Error, reject};
use crate::node::file_permissions;
use quorate_config::{ConfigFile, NodeConfig, api_tokens};
use quorate_genesis::{HotKeys, KeyKind, StoredKey};
use quorate_platform::certificate_expiry::{WARNING_MS, of_file};
use quorate_platform::clock::now;
use quorate_platform::files::read_optional_text;
use quorate_types::ChainId;
use quorate_types::text::shown;
use serde::Serialize;
use std::io::ErrorKind;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;

/// The names of all findings.
pub(super) const FINDINGS: [&str; 16] = [
    "admin_exposed",
    "any_origin",
    "api_closed",
    "api_open",
    "certificate_expires",
    "consensus_key_on_host",
    "demo_accounts",
    "file_mode",
    "identity_key_on_host",
    "no_audit_log",
    "no_rate_limit",
    "no_tls",
    "single_sign_on",
    "storage_checks_off",
    "token_never_expires",
    "webhook_unencrypted",
];

/// A setting with which the node starts, but which is unsafe for production.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Finding {
    /// The kind of the finding, which is one of [`FINDINGS`].
    pub name: &'static str,
    /// The risk and its remedy.
    pub message: String,
}

#[derive(Default)]
struct Findings(Vec<Finding>);

impl Findings {
    fn add(&mut self, applies: bool, name: &'static str, message: impl Into<String>) {
        debug_assert!(FINDINGS.contains(&name));
        self.0.extend(applies.then(|| Finding { name, message: message.into() }));
    }
}

/// Loads everything that the node in `home` loads when it starts, except its ledger, and returns the unsafe settings.
///
/// # Errors
/// Fails with the first fault that would keep the node from starting.
pub(super) fn check(home: &Path, settings: &ConfigFile) -> Result<Vec<Finding>, Error> {
    let config = NodeConfig::load(home, None, settings)?;
    config.genesis_state()?;
    check_chain(&config)?;
    let mut findings = Findings::default();
    if let Some(tls) = &config.rpc.tls
        && let Some(warning) = tls.check().map_err(Error::other)?
    {
        findings.add(true, "certificate_expires", warning);
    }
    if let Some(signer) = &config.signer {
        signer.check_certificates()?;
    }
    if let Some(vault) = &config.vault {
        vault.load_key()?;
    }
    check_listeners(&[
        ("rpc_listen", Some(config.rpc.listen)),
        ("p2p_listen", Some(config.p2p_listen)),
        ("ethereum_listen", settings.ethereum_listen),
        ("admin_listen", settings.admin_listen),
        ("probe_listen", settings.probe_listen),
        ("[vault] listen", config.vault.as_ref().map(|vault| vault.listen)),
        ("[vault_relay] listen", config.vault_relay.as_ref().map(|relay| relay.listen)),
    ])?;

    examine_ports(&config, settings, &mut findings);
    examine_credentials(&config, settings, &mut findings)?;
    examine_keys(&config, settings, &mut findings)?;
    examine_data(&config, settings, &mut findings);
    Ok(findings.0)
}

/// Checks that an existing ledger belongs to the genesis document. The node repairs a `data/chain` that is unreadable.
fn check_chain(config: &NodeConfig) -> Result<(), Error> {
    let text = read_optional_text(&config.home.join("data/chain")).ok().flatten().unwrap_or_default();
    let expected = config.genesis.chain_id();
    match text.split(' ').next().and_then(|id| id.parse::<ChainId>().ok()) {
        Some(found) if found != expected => reject(format!(
            "the ledger in data/ belongs to chain {found}, but genesis.json is that of chain {expected}"
        )),
        _ => Ok(()),
    }
}

/// Checks that this machine has the addresses, and that no two settings need the same port. It does not try the ports
/// themselves, because the node may be running.
fn check_listeners(listeners: &[(&str, Option<SocketAddr>)]) -> Result<(), Error> {
    let mut earlier: Vec<(&str, SocketAddr)> = Vec::new();
    for (name, address) in listeners.iter().filter_map(|(name, address)| Some((*name, (*address)?))) {
        let mut any_port = address;
        any_port.set_port(0);
        if TcpListener::bind(any_port).is_err_and(|error| error.kind() == ErrorKind::AddrNotAvailable) {
            return reject(format!("`{name}` is {address}, but this machine does not have that address"));
        }
        let covers = |wide: SocketAddr, other: SocketAddr| {
            wide.port() == other.port()
                && (wide.ip() == other.ip()
                    || wide.ip().is_unspecified() && (wide.is_ipv6() || other.is_ipv4()))
        };
        let clash = earlier.iter().find(|(_, other)| covers(address, *other) || covers(*other, address));
        if let Some((other, _)) = clash.filter(|_| address.port() != 0) {
            return reject(format!("`{other}` and `{name}` both need the port {}", address.port()));
        }
        earlier.push((name, address));
    }
    Ok(())
}

fn examine_ports(config: &NodeConfig, settings: &ConfigFile, findings: &mut Findings) {
    for server in std::iter::once(&config.rpc).chain(&config.ethereum) {
        let listen = server.listen;
        let is_exposed = !server.listen.ip().is_loopback();
        findings.add(
            is_exposed && server.tls.is_none(),
            "no_tls",
            format!("{listen} serves other machines without TLS. Set `tls_certificate` and `tls_key`."),
        );
        findings.add(
            is_exposed && server.requests_per_second == 0,
            "no_rate_limit",
            format!(
                "{listen} has no rate limit. Set `rpc_requests_per_second`, unless a proxy limits the rate."
            ),
        );
    }
    findings.add(
        settings.admin_listen.is_some_and(|listen| !listen.ip().is_loopback()),
        "admin_exposed",
        "Other machines can reach the admin API. Set `admin_listen` to a loopback address.",
    );
    findings.add(
        config.rpc.origins.iter().any(|origin| origin == "*"),
        "any_origin",
        "Every web page may call the API from its visitor's browser. List your own sites in `rpc_origins`.",
    );
    findings.add(
        !config.rpc.demo_accounts.is_empty(),
        "demo_accounts",
        "Every visitor of the explorer can spend the funds of the demo accounts. Remove `demo_accounts`.",
    );
}

fn examine_credentials(
    config: &NodeConfig,
    settings: &ConfigFile,
    findings: &mut Findings,
) -> Result<(), Error> {
    let mut serves_anyone = false;
    for server in std::iter::once(&config.rpc).chain(&config.ethereum) {
        match config.lockout(server) {
            Some(lockout) => {
                findings.add(true, "api_closed", format!("On {}, {}.", server.listen, lockout.reason()))
            }
            None => serves_anyone |= !server.requires_credentials(),
        }
    }
    findings.add(
        serves_anyone,
        "api_open",
        "Everyone who can reach the API can read the ledger and submit transactions. Run `quorate token add`.",
    );
    let entries = api_tokens::entries(&config.home)?;
    let lasting = entries.iter().filter(|entry| entry.rights().expires.is_none());
    let lasting: Vec<_> = lasting.map(|entry| shown(&entry.token.name).to_string()).collect();
    findings.add(
        !lasting.is_empty(),
        "token_never_expires",
        format!(
            "These tokens never expire: {}. Replace them with `quorate token add --expires`.",
            lasting.join(", ")
        ),
    );
    for warning in settings.sso.iter().flat_map(|sso| sso.warnings()) {
        findings.add(true, "single_sign_on", warning);
    }
    let mut files = config.signer.as_ref().map(|signer| signer.certificate_files()).unwrap_or_default();
    files.extend(config.api_certificate_files());
    for (setting, path, bundle) in files {
        let Some(expires) = of_file(&path, bundle, now()) else { continue };
        findings.add(
            expires.0 < now().0.saturating_add(WARNING_MS),
            "certificate_expires",
            format!("The certificate in `{setting}` is valid only until {}. Replace it.", expires.utc()),
        );
    }
    Ok(())
}

fn examine_keys(config: &NodeConfig, settings: &ConfigFile, findings: &mut Findings) -> Result<(), Error> {
    let identity = KeyKind::Identity.path(&config.home);
    let is_external = StoredKey::load(&identity, KeyKind::Identity).is_ok_and(|key| key.key_file().is_none());
    findings.add(
        identity.exists() && !is_external,
        "identity_key_on_host",
        "The identity key is in the node directory, where an intruder can take over the membership. Move it offline.",
    );
    findings.add(
        config.signer.is_none() && !HotKeys::found(&config.home)?.is_empty(),
        "consensus_key_on_host",
        "An intruder in the node can copy the consensus key. Use a remote signer.",
    );
    file_permissions::check_foreign(&config.home, settings)?;
    for message in file_permissions::describe(&config.home, settings) {
        findings.add(true, "file_mode", message);
    }
    Ok(())
}

fn examine_data(config: &NodeConfig, settings: &ConfigFile, findings: &mut Findings) {
    findings.add(
        !config.audit.is_enabled(),
        "no_audit_log",
        "Refused credentials, administrative actions and access to private records leave no trace. Set `audit = true`.",
    );
    for (setting, value, risk) in [
        ("disk_reserve_bytes", settings.disk_reserve_bytes, "does not pause before its disk is full"),
        ("scrub_interval_s", settings.scrub_interval_s, "finds damaged data only when it needs it"),
    ] {
        let message = format!("`{setting}` is 0, so the node {risk}. Remove that setting.");
        findings.add(value == Some(0), "storage_checks_off", message);
    }
    for target in config.webhooks.iter().map(|target| target.settings()) {
        let message =
            format!("The webhook {} may receive events without TLS. Use an https URL.", shown(&target.name));
        findings.add(target.allow_http, "webhook_unencrypted", message);
    }
}
