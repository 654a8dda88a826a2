//! Turns libpq's `ssl…` settings and the files in `~/.postgresql` into a TLS connector.

use super::settings::Settings;
use crate::error::IndexError;
use quorate_input::{FileKind, pem};
use quorate_tls::{Authorities, Check};
use rustls::SupportedProtocolVersion;
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use std::error::Error;
use std::fs::File;
use std::path::Path;
use std::sync::Arc;
use tokio_postgres_rustls::MakeRustlsConnect;

/// The values of `sslmode`, from the weakest to the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Mode {
    Disable,
    Allow,
    Prefer,
    Require,
    VerifyCa,
    VerifyFull,
}

impl Mode {
    /// Reads `sslmode`. Unlike in libpq, the default verifies the server unless it is on this machine.
    pub(super) fn of(settings: &Settings, is_local: bool) -> Result<Self, IndexError> {
        let words = [
            ("disable", Self::Disable),
            ("allow", Self::Allow),
            ("prefer", Self::Prefer),
            ("require", Self::Require),
            ("verify-ca", Self::VerifyCa),
            ("verify-full", Self::VerifyFull),
        ];
        let verifies = settings.text("sslrootcert") == Some("system") || !is_local;
        let default = if verifies { Self::VerifyFull } else { Self::Prefer };
        Ok(settings.choice("sslmode", &words)?.unwrap_or(default))
    }
}

/// Reads the certificates and the key, and creates the connector.
pub(super) fn connector(settings: &Settings, mode: Mode) -> Result<MakeRustlsConnect, IndexError> {
    let builder = check(settings, mode)?.client(&versions(settings)?).map_err(|_| {
        settings.invalid(
            "ssl_max_protocol_version",
            "must be at least TLSv1.2, and at least ssl_min_protocol_version",
        )
    })?;
    let mut config = match client_certificate(settings, mode)? {
        Some(key) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key))),
        None => builder.with_no_client_auth(),
    };
    config.alpn_protocols = vec![b"postgresql".to_vec()];
    config.enable_sni = settings.text("sslsni").is_none_or(|value| value.starts_with('1'));
    Ok(MakeRustlsConnect::new(config))
}

/// Reads the file that a setting names, and parses its content.
fn read<T>(
    settings: &Settings,
    keyword: &str,
    path: &Path,
    parse: impl FnOnce(&[u8]) -> Result<T, Box<dyn Error>>,
) -> Result<T, IndexError> {
    let content = File::open(path).and_then(|file| FileKind::PEM.read_bytes(&file));
    let parsed = content.map_err(Box::from).and_then(|content| parse(&content));
    parsed
        .map_err(|error| settings.invalid(keyword, &format!("file {} is unusable: {error}", path.display())))
}

/// Decides how the server's certificate is checked. If there is a root certificate, every mode checks the signer.
fn check(settings: &Settings, mode: Mode) -> Result<Check, IndexError> {
    let is_system = settings.text("sslrootcert") == Some("system");
    let file = settings.file("sslrootcert", ".postgresql/root.crt").filter(|_| !is_system);
    let authorities = match (mode, file) {
        (Mode::Disable, _) => return Ok(Check::Nothing),
        (_, Some(path)) => read(settings, "sslrootcert", &path, |file| Ok(Authorities::from_pem(file)?))?,
        (Mode::VerifyFull, None) => Authorities::public(),
        _ if is_system => {
            return Err(settings.invalid("sslmode", "must be verify-full with sslrootcert=system"));
        }
        (Mode::VerifyCa, None) => {
            return Err(settings.invalid("sslmode", "is verify-ca, which needs sslrootcert=FILE"));
        }
        (_, None) => return Ok(Check::Nothing),
    };
    let no_lists = "supplies certificate revocation lists, which are not supported. Remove it";
    if settings.text("sslcrldir").is_some() {
        return Err(settings.invalid("sslcrldir", no_lists));
    }
    if settings.file("sslcrl", ".postgresql/root.crl").is_some_and(|path| path.exists()) {
        return Err(settings.invalid("sslcrl", &format!("or ~/.postgresql/root.crl {no_lists}")));
    }
    Ok(if mode == Mode::VerifyFull { Check::SignerAndHost(authorities) } else { Check::Signer(authorities) })
}

fn versions(settings: &Settings) -> Result<Vec<&'static SupportedProtocolVersion>, IndexError> {
    let minor_version = |keyword: &str, default: usize| {
        let Some(value) = settings.text(keyword) else { return Ok(default) };
        let names = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"];
        let found = names.iter().position(|name| name.eq_ignore_ascii_case(value));
        found.ok_or_else(|| settings.invalid(keyword, "must be TLSv1.2 or TLSv1.3"))
    };
    let range = minor_version("ssl_min_protocol_version", 2)?..=minor_version("ssl_max_protocol_version", 3)?;
    let supported = [(3, &TLS13), (2, &TLS12)].into_iter();
    Ok(supported.filter(|(minor, _)| range.contains(minor)).map(|(_, version)| version).collect())
}

/// Loads the client's certificate and key. Like libpq, it goes on without them if the certificate's file does not exist.
fn client_certificate(settings: &Settings, mode: Mode) -> Result<Option<CertifiedKey>, IndexError> {
    let is_allowed = settings.choice("sslcertmode", &[("allow", true), ("disable", false)])?.unwrap_or(true);
    let file = settings.file("sslcert", ".postgresql/postgresql.crt");
    let Some(file) = file.filter(|path| is_allowed && mode != Mode::Disable && path.exists()) else {
        return Ok(None);
    };
    let chain = read(settings, "sslcert", &file, |file| Ok(pem::certificates(file)?))?;
    let key_file = settings.file("sslkey", ".postgresql/postgresql.key");
    let key_file =
        key_file.ok_or_else(|| settings.invalid("sslkey", "must name the key of the client certificate"))?;
    let key = read(settings, "sslkey", &key_file, |file| {
        Ok(any_supported_type(&PrivateKeyDer::from_pem_slice(pem::private_key(file)?.as_bytes())?)?)
    })?;
    // The server checks that the key matches. The check of rustls would reject a certificate of X.509 version 1.
    Ok(Some(CertifiedKey::new(chain.into_iter().map(Into::into).collect(), key)))
}
