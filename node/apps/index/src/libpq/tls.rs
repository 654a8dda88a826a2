//! Turns libpq's `ssl…` settings and the files in `~/.postgresql` into a TLS connector.

use super::settings::Settings;
use crate::error::{IndexError, Result};
use quorate_input::FileKind;
use quorate_system::tls::{Authorities, Identity, TlsError, TlsSettings, Verification};
use rustls::SupportedProtocolVersion;
use rustls::version::{TLS12, TLS13};
use std::fmt::Display;
use std::fs::File;
use std::path::Path;
use tokio_postgres_rustls::MakeRustlsConnect;

/// The values of `sslmode`, from the weakest to the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum SslMode {
    Disable,
    Allow,
    Prefer,
    Require,
    VerifyCa,
    VerifyFull,
}

impl SslMode {
    /// Reads `sslmode`. Unlike in libpq, the default verifies the server unless it is on this machine.
    pub(super) fn from_settings(settings: &Settings, is_local: bool) -> Result<Self> {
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
        settings.choice("sslmode", &words, default)
    }
}

/// Reads the certificates and the key, and creates the connector.
pub(super) fn connector(settings: &Settings, mode: SslMode) -> Result<MakeRustlsConnect> {
    let (verification, authorities) = server_verification(settings, mode)?;
    let versions = versions(settings)?;
    let identity = client_identity(settings, mode)?;
    let mut config =
        TlsSettings { authorities, verification, identity, versions }.client_config().map_err(|_| {
            settings.invalid(
                "ssl_max_protocol_version",
                "must be at least TLSv1.2, and at least ssl_min_protocol_version",
            )
        })?;
    config.alpn_protocols = vec![b"postgresql".to_vec()];
    config.enable_sni = settings.text("sslsni").is_none_or(|value| value.starts_with('1'));
    Ok(MakeRustlsConnect::new(config))
}

/// Reads the file that a setting names.
fn read(settings: &Settings, keyword: &str, path: &Path) -> Result<Vec<u8>> {
    let content = File::open(path).and_then(|file| FileKind::PEM.read_bytes(&file));
    content.map_err(|error| unusable(settings, keyword, path, error))
}

fn unusable(settings: &Settings, keyword: &str, path: &Path, cause: impl Display) -> IndexError {
    settings.invalid(keyword, &format!("file {} is unusable: {cause}", path.display()))
}

/// Decides how the server's certificate is checked. If there is a root certificate, every mode checks the signer.
fn server_verification(settings: &Settings, mode: SslMode) -> Result<(Verification, Authorities)> {
    let is_system = settings.text("sslrootcert") == Some("system");
    let file = settings.file("sslrootcert", ".postgresql/root.crt").filter(|_| !is_system);
    let authorities = match (mode, file) {
        (SslMode::Disable, _) => return Ok((Verification::Nothing, Authorities::public())),
        (_, Some(path)) => Authorities::from_pem(&read(settings, "sslrootcert", &path)?)
            .map_err(|error| unusable(settings, "sslrootcert", &path, error))?,
        (SslMode::VerifyFull, None) => Authorities::public(),
        _ if is_system => {
            return Err(settings.invalid("sslmode", "must be verify-full with sslrootcert=system"));
        }
        (SslMode::VerifyCa, None) => {
            return Err(settings.invalid("sslmode", "is verify-ca, which needs sslrootcert=FILE"));
        }
        (_, None) => return Ok((Verification::Nothing, Authorities::public())),
    };
    let no_lists = "supplies certificate revocation lists, which are not supported. Remove it";
    if settings.text("sslcrldir").is_some() {
        return Err(settings.invalid("sslcrldir", no_lists));
    }
    if settings.file("sslcrl", ".postgresql/root.crl").is_some_and(|path| path.exists()) {
        return Err(settings.invalid("sslcrl", &format!("or ~/.postgresql/root.crl {no_lists}")));
    }
    let verification =
        if mode == SslMode::VerifyFull { Verification::SignerAndHost } else { Verification::Signer };
    Ok((verification, authorities))
}

fn versions(settings: &Settings) -> Result<Vec<&'static SupportedProtocolVersion>> {
    let minor_version = |keyword: &str, default: usize| {
        let Some(value) = settings.text(keyword) else { return Ok(default) };
        let names = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"];
        let found = names.iter().position(|name| name.eq_ignore_ascii_case(value));
        found.ok_or_else(|| settings.invalid(keyword, "must be TLSv1.2 or TLSv1.3"))
    };
    // A version is represented by its minor number, so 2 is TLS 1.2.
    let range = minor_version("ssl_min_protocol_version", 2)?..=minor_version("ssl_max_protocol_version", 3)?;
    let supported = [(3, &TLS13), (2, &TLS12)].into_iter();
    Ok(supported.filter(|(minor, _)| range.contains(minor)).map(|(_, version)| version).collect())
}

/// Loads the client's certificate and key. Like libpq, it goes on without them if the certificate's file does not exist.
fn client_identity(settings: &Settings, mode: SslMode) -> Result<Option<Identity>> {
    let is_allowed = settings.choice("sslcertmode", &[("allow", true), ("disable", false)], true)?;
    let file = settings.file("sslcert", ".postgresql/postgresql.crt");
    let Some(file) = file.filter(|path| is_allowed && mode != SslMode::Disable && path.exists()) else {
        return Ok(None);
    };
    let chain = read(settings, "sslcert", &file)?;
    let key_file = settings.file("sslkey", ".postgresql/postgresql.key");
    let key_file =
        key_file.ok_or_else(|| settings.invalid("sslkey", "must name the key of the client certificate"))?;
    let key = read(settings, "sslkey", &key_file)?;
    Identity::from_pem(&chain, &key).map(Some).map_err(|error| match error {
        TlsError::Key(_) => unusable(settings, "sslkey", &key_file, error),
        _ => unusable(settings, "sslcert", &file, error),
    })
}
