//! Validates the settings of the API server: listen address, TLS, host names, origins and demo accounts.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::named_files::{clean_copy, find_named};
use quorate_access::{DemoAccount, ServerConfig, TlsFiles};
use quorate_genesis::{KeyFile, KeyKind};
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use url::Url;

/// The default limit on requests per second from one IP address, if the port is reachable from other
/// machines.
pub(crate) const REQUESTS_PER_SECOND: u32 = 1_000;

/// The maximum number of calls in a batch of the Ethereum API, which is also geth's limit.
const ETHEREUM_BATCH: usize = 1_000;
/// The size limit of a response of the Ethereum API, in bytes. It holds the logs of any one block.
const ETHEREUM_RESPONSE_BYTES: usize = 64 * 1024 * 1024;

impl ConfigFile {
    /// Returns the configuration of the Ethereum API if it is enabled. It has the access controls of `rpc`.
    pub(crate) fn ethereum(&self, rpc: &ServerConfig) -> Option<ServerConfig> {
        self.ethereum_listen.map(|listen| ServerConfig {
            listen,
            requests_per_second: self.requests_per_second(listen),
            batch_max: ETHEREUM_BATCH,
            response_bytes_max: ETHEREUM_RESPONSE_BYTES,
            demo_accounts: Vec::new(),
            ..rpc.clone()
        })
    }

    fn requests_per_second(&self, listen: SocketAddr) -> u32 {
        self.rpc_requests_per_second.unwrap_or(if listen.ip().is_loopback() {
            0
        } else {
            REQUESTS_PER_SECOND
        })
    }

    /// Returns the configuration of the client API. Relative paths start at `home`, and a supervisor's copy
    /// in `clean` replaces its original.
    ///
    /// # Errors
    /// Fails if a certificate lacks its key, if a revocation list lacks its authority, or if a key cannot be read.
    pub(crate) fn rpc(&self, home: &Path, clean: Option<&Path>) -> Result<ServerConfig, ConfigError> {
        let find = |named: &Path| find_named(home, clean, named);
        let listen = self.rpc_listen();
        let tls = match (&self.tls_certificate, &self.tls_key) {
            (Some(certificate), Some(key)) => Some(TlsFiles {
                certificate: find(certificate),
                key: find(key),
                client_ca: self.tls_client_ca.as_deref().map(find),
                client_crl: self.tls_client_crl.as_deref().map(find),
            }),
            (None, None) if self.tls_client_ca.is_none() => None,
            _ => {
                return Err(ConfigError::Invalid(
                    "the TLS settings are incomplete. Set both tls_certificate and tls_key".to_owned(),
                ));
            }
        };
        if self.tls_client_crl.is_some() && self.tls_client_ca.is_none() {
            return Err(ConfigError::Invalid(
                "tls_client_crl has no effect unless clients need a certificate. Also set tls_client_ca"
                    .to_owned(),
            ));
        }
        let demo_accounts = self.demo_accounts.iter().flatten().map(|path| demo_account(path, home, clean));
        self.check_hosts_and_origins()?;
        Ok(ServerConfig {
            hosts: self.rpc_hosts.clone().unwrap_or_default(),
            origins: self.rpc_origins.clone().unwrap_or_default(),
            requests_per_second: self.requests_per_second(listen),
            tls,
            sso: self.load_sso(home, clean)?,
            demo_accounts: demo_accounts.collect::<Result<_, _>>()?,
            ..ServerConfig::new(listen)
        })
    }

    /// Validates the settings `rpc_hosts` and `rpc_origins`.
    pub(crate) fn check_hosts_and_origins(&self) -> Result<(), ConfigError> {
        self.rpc_hosts.iter().flatten().try_for_each(|host| check_host(host))?;
        self.rpc_origins.iter().flatten().try_for_each(|origin| check_origin(origin))
    }
}

/// Rejects a host name that no request's `Host` header could match.
fn check_host(host: &str) -> Result<(), ConfigError> {
    let (name, port) = host.rsplit_once(':').unwrap_or((host, "1"));
    let is_name = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_'));
    if host.is_empty() || is_name && port.parse::<u16>().is_ok() || host.parse::<IpAddr>().is_ok() {
        return Ok(());
    }
    let example = Url::parse(host).ok().and_then(|url| url.host_str().map(str::to_owned));
    let example = example.unwrap_or_else(|| "node.example".to_owned());
    Err(ConfigError::Invalid(format!(
        "rpc_hosts: {host:?} is not a valid host name. Write it without a scheme, path or wildcard, as in \
         {example:?}"
    )))
}

/// Rejects an origin that is not in the exact form that browsers send.
fn check_origin(origin: &str) -> Result<(), ConfigError> {
    let named = Url::parse(origin).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    let named = named.map(|url| url.origin().ascii_serialization());
    // Browser extensions and desktop applications send origins with their own URL schemes.
    let is_other = origin.contains("://") && !origin.starts_with("http") && !origin.ends_with('/');
    if origin.is_empty() || is_other || matches!(origin, "*" | "null") || named.as_deref() == Some(origin) {
        return Ok(());
    }
    let example = named.unwrap_or_else(|| "https://wallet.example".to_owned());
    Err(ConfigError::Invalid(format!(
        "rpc_origins: {origin:?} would never match the Origin header that a browser sends. Write it as in \
         {example:?}"
    )))
}

/// Loads a demo account from its key file, and names the account after the file.
fn demo_account(path: &Path, home: &Path, clean: Option<&Path>) -> Result<DemoAccount, ConfigError> {
    let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let key = match clean_copy(clean, path) {
        Some(copy) => KeyFile::load_shared(&copy, KeyKind::Account)?,
        None => KeyFile::load(&home.join(path), KeyKind::Account)?,
    };
    Ok(DemoAccount { name, key: key.into_secret() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r54_a_clean_copy_takes_the_place_of_a_named_file() {
        let home = Path::new("/home");
        let clean = tempfile::tempdir().unwrap();
        let copy = clean.path().join(crate::named_files::clean_copy_name("ca.pem".as_ref()));
        std::fs::write(&copy, "").unwrap();
        let text = "tls_certificate = '/etc/node.crt'\ntls_key = 'node.key'\ntls_client_ca = 'ca.pem'";
        let tls =
            toml::from_str::<ConfigFile>(text).unwrap().rpc(home, Some(clean.path())).unwrap().tls.unwrap();
        assert_eq!((tls.certificate, tls.client_ca), ("/etc/node.crt".into(), Some(copy)));
    }

    #[test]
    fn a_revocation_list_needs_a_client_authority() {
        let find = |text: &str| toml::from_str::<ConfigFile>(text).unwrap().rpc(Path::new("/home"), None);
        assert!(find("tls_client_crl = 'crl.pem'").unwrap_err().to_string().contains("set tls_client_ca"));
        let text =
            "tls_certificate = 'a'\ntls_key = 'b'\ntls_client_crl = 'crl.pem'\ntls_client_ca = 'ca.pem'";
        let rpc = find(text).unwrap();
        let file: ConfigFile = toml::from_str("ethereum_listen = '127.0.0.1:8545'").unwrap();
        for server in [file.ethereum(&rpc).unwrap(), rpc] {
            assert_eq!(server.tls.unwrap().client_crl, Some("/home/crl.pem".into()));
        }
    }

    #[test]
    fn names_that_nobody_can_have_are_refused_with_the_right_ones() {
        for good in ["node.bank.example", "rpc.banks.svc:26600", "node_1", "10.0.0.7", "::1", ""] {
            assert!(check_host(good).is_ok(), "{good}");
        }
        for good in ["https://wallet.example", "http://localhost:3000", "*", "null", "chrome-extension://abc"]
        {
            assert!(check_origin(good).is_ok(), "{good}");
        }
        let host = |bad| check_host(bad).unwrap_err().to_string();
        assert!(host("https://node.example:443/").contains("as in \"node.example\""));
        assert!(host("node.example/").contains("rpc_hosts") && host("*").contains("rpc_hosts"));
        let origin = |bad| check_origin(bad).unwrap_err().to_string();
        for bad in ["https://wallet.example/", "https://Wallet.Example", "https://wallet.example:443"] {
            assert!(origin(bad).ends_with("as in \"https://wallet.example\""), "{bad}");
        }
        assert!(origin("wallet.example").contains("as in"));
    }
}
