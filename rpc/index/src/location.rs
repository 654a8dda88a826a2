//! Parses the path or URL of a database. No error or description contains the password.

use crate::error::IndexError;
use crate::postgres::Postgres;
use crate::sqlite::Sqlite;
use crate::store::Store;
use crate::tls;
use percent_encoding::percent_decode_str;
use postgres::Config;
use postgres::config::Host;
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;
use tokio_postgres_rustls::MakeRustlsConnect;

const URL_FORM: &str = "a PostgreSQL URL has the form postgres://USER:PASSWORD@HOST:PORT/DATABASE?sslmode=MODE. Check \
    its port and options, and percent-encode special characters in the password, such as @ as %40";
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The time after which a server that does not acknowledge packets counts as lost.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(30);

/// An SQLite file or a PostgreSQL database. It is displayed without the password.
#[derive(Clone)]
pub struct Location(Kind);

#[derive(Clone)]
enum Kind {
    Sqlite(PathBuf),
    Postgres(Box<Config>, MakeRustlsConnect),
}

impl Location {
    /// Parses a `postgres://` URL or the path of an SQLite file. `password` applies if a URL has none.
    ///
    /// # Errors
    /// Returns [`IndexError::Location`] if the text is an invalid or unsupported URL, or if its `sslrootcert` file cannot be
    /// read.
    pub fn parse(text: &str, password: Option<&str>) -> Result<Self, IndexError> {
        if let Some(("postgres" | "postgresql", rest)) = text.split_once("://") {
            return parse_postgres(rest, password).map(Self);
        }
        // A mistyped URL must not become the name of a file, which would also reveal its password.
        let has_credentials = text.split_once('@').is_some_and(|(before, _)| before.contains(':'));
        let signs = [":/", "postgres:", "postgresql:", "password=", "host=", "dbname="];
        if text.is_empty() || has_credentials || signs.iter().any(|sign| text.contains(sign)) {
            let expected = "expected the path of an SQLite file, or a URL that starts with postgres://";
            return Err(IndexError::Location(expected.to_owned()));
        }
        Ok(Self(Kind::Sqlite(text.into())))
    }

    pub(crate) fn open(&self) -> Result<Box<dyn Store>, IndexError> {
        Ok(match &self.0 {
            Kind::Sqlite(path) => Box::new(Sqlite::open(path, self.to_string())?),
            Kind::Postgres(config, tls) => Box::new(Postgres::open(config, tls.clone(), self.to_string())?),
        })
    }
}

/// Parses a URL without its scheme. The driver's errors are not shown, because they can quote a part of the password.
fn parse_postgres(url: &str, password: Option<&str>) -> Result<Kind, IndexError> {
    let invalid = || IndexError::Location(URL_FORM.to_owned());
    if url.rsplit_once('@').is_some_and(|(credentials, _)| credentials.contains(['@', '/', '?'])) {
        return Err(invalid());
    }
    let (address, query) = url.split_once('?').unwrap_or((url, ""));
    let (mut mode, mut root_file, mut others) = ("prefer", None, Vec::new());
    for option in query.split('&').filter(|option| !option.is_empty()) {
        match option.split_once('=') {
            Some(("sslmode", value)) => mode = value,
            Some(("sslrootcert", value)) => root_file = Some(percent_decode_str(value).decode_utf8_lossy()),
            Some(("sslcert" | "sslkey", _)) => {
                return Err(IndexError::Location(
                    "client certificates are not supported. Use a password".to_owned(),
                ));
            }
            _ => others.push(option),
        }
    }
    let mut config: Config =
        format!("postgres://{address}?{}", others.join("&")).parse().map_err(|_| invalid())?;
    if config.get_hosts().is_empty() {
        return Err(invalid());
    }
    let (negotiation, connector) = tls::configure(mode, root_file.as_deref())?;
    config.ssl_mode(negotiation);
    if let (None, Some(password)) = (config.get_password(), password) {
        config.password(password);
    }
    if config.get_application_name().is_none() {
        config.application_name("quorate index");
    }
    config.connect_timeout(config.get_connect_timeout().copied().unwrap_or(CONNECT_TIMEOUT));
    config.tcp_user_timeout(config.get_tcp_user_timeout().copied().unwrap_or(SILENCE_TIMEOUT));
    config.keepalives_idle(config.get_keepalives_idle().min(SILENCE_TIMEOUT));
    Ok(Kind::Postgres(Box::new(config), connector))
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Kind::Sqlite(path) => write!(f, "the SQLite database {}", path.display()),
            Kind::Postgres(config, _) => {
                let name = config.get_dbname().or(config.get_user()).unwrap_or("of this user");
                let host = match config.get_hosts().first() {
                    Some(Host::Tcp(host)) => host.clone(),
                    Some(Host::Unix(directory)) => directory.display().to_string(),
                    None => String::new(),
                };
                write!(
                    f,
                    "the PostgreSQL database {name} at {host}:{}",
                    config.get_ports().first().unwrap_or(&5432)
                )
            }
        }
    }
}

impl fmt::Debug for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
