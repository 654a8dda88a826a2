//! A PostgreSQL database whose settings are valid: its hosts, and the driver's configuration.

use super::password_file;
use super::settings::{Environment, Settings};
use super::tls::{self, SslMode};
use crate::error::Result;
use std::fmt;
use std::net::IpAddr;
use std::time::Duration;
use tokio_postgres::Config;
use tokio_postgres::config::{ChannelBinding, LoadBalanceHosts, SslNegotiation, TargetSessionAttrs};
use tokio_postgres_rustls::MakeRustlsConnect;

const DEFAULT_PORT: u16 = 5432;
/// The directory of the server's socket, as the Linux distributions configure libpq.
const DEFAULT_SOCKET_DIRECTORY: &str = "/var/run/postgresql";
/// The default of `connect_timeout`. Unlike `psql`, the indexer has no user who would notice that it waits.
const CONNECT_SECONDS: u32 = 10;
/// The default time after which a server that does not acknowledge packets counts as lost.
const SILENCE_SECONDS: u32 = 30;

/// One entry of the lists `host`, `hostaddr` and `port`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Host {
    /// A host name, an IP address or the directory of a Unix socket.
    pub(super) name: String,
    /// The address to use instead of looking up the name.
    pub(super) address: Option<IpAddr>,
    pub(super) port: u16,
}

impl Host {
    pub(super) fn is_socket(&self) -> bool {
        self.name.starts_with('/')
    }

    /// Returns whether a connection stays on this machine.
    fn is_local(&self) -> bool {
        match self.address.or_else(|| self.name.parse().ok()) {
            Some(address) => address.to_canonical().is_loopback(),
            None => self.is_socket() || self.name.eq_ignore_ascii_case("localhost"),
        }
    }
}

/// A PostgreSQL database, and the way to connect to it. It is displayed without the password.
#[derive(Clone)]
pub(crate) struct Server {
    settings: Settings,
    /// The hosts in the order in which they are tried. There is at least one.
    pub(super) hosts: Vec<Host>,
    pub(super) mode: SslMode,
    pub(super) tls: MakeRustlsConnect,
    /// The time limit for connecting and logging in at one address.
    pub(super) connect_timeout: Option<Duration>,
    /// The part of the driver's configuration that is the same for all hosts.
    pub(super) config: Config,
}

impl Server {
    /// Reads a connection string and the environment, and the TLS files that they name.
    pub(crate) fn parse(text: &str, environment: Environment<'_>) -> Result<Self> {
        let settings = Settings::read(text, environment)?;
        let hosts = hosts(&settings)?;
        if hosts.iter().any(Host::is_socket) && settings.text("requirepeer").is_some() {
            return Err(settings.invalid("requirepeer", "is not supported by the indexer. Remove it"));
        }
        let mut config = session_config(&settings)?;
        configure_tcp(&settings, &mut config)?;
        let mode = SslMode::from_settings(&settings, hosts.iter().all(Host::is_local))?;
        if config.get_ssl_negotiation() == SslNegotiation::Direct && mode < SslMode::Require {
            return Err(
                settings.invalid("sslnegotiation", "is direct, which needs sslmode=require or stronger")
            );
        }
        let mode = if hosts.iter().all(Host::is_socket) { SslMode::Disable } else { mode };
        let seconds = settings.number("connect_timeout")?.unwrap_or(CONNECT_SECONDS);
        let connect_timeout = (seconds > 0).then(|| Duration::from_secs(seconds.max(2).into()));
        let tls = tls::connector(&settings, mode)?;
        Ok(Self { settings, hosts, mode, tls, connect_timeout, config })
    }

    /// Returns the password for a host, from the settings or else from the password file.
    pub(super) fn password(&self, host: &Host) -> Option<Vec<u8>> {
        self.settings.bytes("password").map(<[u8]>::to_vec).or_else(|| {
            let name = if host.name == DEFAULT_SOCKET_DIRECTORY { "localhost" } else { &host.name };
            let wanted = [name, &host.port.to_string(), self.config.get_dbname()?, self.config.get_user()?];
            password_file::look_up(&self.settings.file("passfile", ".pgpass")?, wanted)
        })
    }
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let hosts: Vec<_> = self.hosts.iter().map(|host| format!("{}:{}", host.name, host.port)).collect();
        let name = self.config.get_dbname().unwrap_or_default();
        write!(f, "the PostgreSQL database {name} at {}", hosts.join(", "))
    }
}

fn hosts(settings: &Settings) -> Result<Vec<Host>> {
    let list = |keyword| settings.text(keyword).map_or_else(Vec::new, |text| text.split(',').collect());
    let names: Vec<&str> = list("host");
    let addresses = list("hostaddr");
    let ports = list("port");
    if !names.is_empty() && !addresses.is_empty() && names.len() != addresses.len() {
        return Err(settings.invalid("hostaddr", "must have one entry for each host"));
    }
    let count = names.len().max(addresses.len()).max(1);
    if ports.len() > 1 && ports.len() != count {
        return Err(settings.invalid("port", "must have one entry, or one for each host"));
    }
    let host = |index: usize| {
        let address = addresses.get(index).filter(|text| !text.is_empty()).map(|text| text.parse::<IpAddr>());
        let address =
            address.transpose().map_err(|_| settings.invalid("hostaddr", "must be an IP address"))?;
        let port = ports.get(index).or(ports.first()).filter(|text| !text.is_empty());
        let port = port.map_or(Some(DEFAULT_PORT), |text| text.trim().parse().ok().filter(|port| *port > 0));
        let port = port.ok_or_else(|| settings.invalid("port", "must be a number from 1 to 65535"))?;
        let name = match (names.get(index).copied().unwrap_or_default(), address) {
            (name, _) if name.starts_with('@') => {
                return Err(settings.invalid("host", "names an abstract socket, which is not supported"));
            }
            (name, Some(address)) if name.is_empty() || name.starts_with('/') => address.to_string(),
            ("", _) => DEFAULT_SOCKET_DIRECTORY.to_owned(),
            (name, _) => name.to_owned(),
        };
        Ok(Host { name, address, port })
    };
    (0..count).map(host).collect()
}

fn session_config(settings: &Settings) -> Result<Config> {
    let user = settings.text("user").map(str::to_owned).or_else(|| whoami::username().ok());
    let user =
        user.ok_or_else(|| settings.invalid("user", "must be set, because this process has no user name"))?;
    let application = settings.text("application_name").or(settings.text("fallback_application_name"));
    let mut config = Config::new();
    config.dbname(settings.text("dbname").unwrap_or(&user)).user(&user);
    config.application_name(application.unwrap_or("quorate index"));
    if let Some(options) = settings.text("options") {
        config.options(options);
    }
    let bindings = [
        ("disable", ChannelBinding::Disable),
        ("prefer", ChannelBinding::Prefer),
        ("require", ChannelBinding::Require),
    ];
    config.channel_binding(settings.choice("channel_binding", &bindings, ChannelBinding::Prefer)?);
    let negotiations = [("postgres", SslNegotiation::Postgres), ("direct", SslNegotiation::Direct)];
    config.ssl_negotiation(settings.choice("sslnegotiation", &negotiations, SslNegotiation::Postgres)?);
    let orders = [("disable", LoadBalanceHosts::Disable), ("random", LoadBalanceHosts::Random)];
    config.load_balance_hosts(settings.choice("load_balance_hosts", &orders, LoadBalanceHosts::Disable)?);
    let targets = [
        ("any", TargetSessionAttrs::Any),
        ("read-write", TargetSessionAttrs::ReadWrite),
        // The indexer cannot use a primary whose sessions are read-only.
        ("primary", TargetSessionAttrs::ReadWrite),
        ("read-only", TargetSessionAttrs::ReadOnly),
    ];
    config.target_session_attrs(settings.choice(
        "target_session_attrs",
        &targets,
        TargetSessionAttrs::Any,
    )?);
    Ok(config)
}

/// Applies the settings that detect a lost server. For each number, 0 selects the default of the operating system.
fn configure_tcp(settings: &Settings, config: &mut Config) -> Result<()> {
    config.keepalives(settings.number("keepalives")? != Some(0));
    if let seconds @ 1.. = settings.number("keepalives_idle")?.unwrap_or(SILENCE_SECONDS) {
        config.keepalives_idle(Duration::from_secs(seconds.into()));
    }
    if let Some(seconds @ 1..) = settings.number("keepalives_interval")? {
        config.keepalives_interval(Duration::from_secs(seconds.into()));
    }
    if let Some(count @ 1..) = settings.number("keepalives_count")? {
        config.keepalives_retries(count);
    }
    if let milliseconds @ 1.. = settings.number("tcp_user_timeout")?.unwrap_or(SILENCE_SECONDS * 1000) {
        config.tcp_user_timeout(Duration::from_millis(milliseconds.into()));
    }
    Ok(())
}
