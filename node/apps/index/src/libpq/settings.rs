//! The table of libpq's settings, and their values from a connection string and the environment.

use super::syntax;
use crate::error::{IndexError, Result};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt;
use std::path::PathBuf;

/// A function that returns the value of an environment variable.
pub(crate) type Environment<'a> = &'a dyn Fn(&str) -> Option<OsString>;

/// The keywords that the indexer obeys, each with its environment variable, if it has one.
const OBEYED: &[(&str, &str)] = &[
    ("host", "PGHOST"),
    ("hostaddr", "PGHOSTADDR"),
    ("port", "PGPORT"),
    ("dbname", "PGDATABASE"),
    ("user", "PGUSER"),
    ("password", "PGPASSWORD"),
    ("passfile", "PGPASSFILE"),
    ("channel_binding", "PGCHANNELBINDING"),
    ("connect_timeout", "PGCONNECT_TIMEOUT"),
    ("options", "PGOPTIONS"),
    ("application_name", "PGAPPNAME"),
    ("fallback_application_name", ""),
    ("keepalives", ""),
    ("keepalives_idle", ""),
    ("keepalives_interval", ""),
    ("keepalives_count", ""),
    ("tcp_user_timeout", ""),
    ("target_session_attrs", "PGTARGETSESSIONATTRS"),
    ("load_balance_hosts", "PGLOADBALANCEHOSTS"),
    ("sslmode", "PGSSLMODE"),
    ("sslnegotiation", "PGSSLNEGOTIATION"),
    ("sslrootcert", "PGSSLROOTCERT"),
    ("sslcert", "PGSSLCERT"),
    ("sslkey", "PGSSLKEY"),
    ("sslcertmode", "PGSSLCERTMODE"),
    ("sslsni", "PGSSLSNI"),
    ("ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION"),
    ("ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION"),
    // These are rejected for the connections on which libpq would use them.
    ("sslcrl", "PGSSLCRL"),
    ("sslcrldir", "PGSSLCRLDIR"),
    ("requirepeer", "PGREQUIREPEER"),
];

/// The keywords of features that the indexer lacks, each with its variable and the values that do not need the feature.
const UNSUPPORTED: &[(&str, &str, &[&str])] = &[
    ("service", "PGSERVICE", &[]),
    ("require_auth", "PGREQUIREAUTH", &[]),
    ("gssencmode", "PGGSSENCMODE", &["disable", "prefer"]),
    ("min_protocol_version", "PGMINPROTOCOLVERSION", &["3.0"]),
    ("replication", "", &["0", "false", "no", "off"]),
    ("sslpassword", "", &[]),
    ("sslkeylogfile", "", &[]),
    ("scram_client_key", "", &[]),
    ("scram_server_key", "", &[]),
    ("oauth_issuer", "", &[]),
    ("oauth_client_id", "", &[]),
    ("oauth_client_secret", "", &[]),
    ("oauth_scope", "", &[]),
];

/// The keywords that cannot affect the indexer. It uses UTF-8 and protocol 3.0, and neither compression nor GSSAPI.
const WITHOUT_EFFECT: &[&str] =
    &["client_encoding", "max_protocol_version", "sslcompression", "krbsrvname", "gsslib", "gssdelegation"];

/// The keywords whose values appear in descriptions and errors.
const DISPLAYED: &[&str] = &["host", "dbname", "user", "sslrootcert", "sslcert", "sslkey"];

fn variables() -> impl Iterator<Item = (&'static str, &'static str)> {
    OBEYED.iter().copied().chain(UNSUPPORTED.iter().map(|&(keyword, variable, _)| (keyword, variable)))
}

#[derive(Clone)]
struct Value {
    bytes: Vec<u8>,
    /// The environment variable that has supplied the value, unless the connection string has.
    variable: Option<&'static str>,
}

/// The values of libpq's settings. Those of the connection string take precedence over the environment.
#[derive(Clone)]
pub(super) struct Settings {
    values: BTreeMap<&'static str, Value>,
    home: Option<PathBuf>,
}

impl Settings {
    /// Collects the settings, and rejects those that are unknown or not supported.
    pub(super) fn read(text: &str, environment: Environment<'_>) -> Result<Self> {
        let mut settings = Self { values: BTreeMap::new(), home: environment("HOME").map(PathBuf::from) };
        if environment("PGREQUIRESSL").is_some_and(|value| value.into_vec().starts_with(b"1")) {
            settings
                .values
                .insert("sslmode", Value { bytes: b"require".to_vec(), variable: Some("PGREQUIRESSL") });
        }
        for (keyword, variable) in variables().filter(|(_, variable)| !variable.is_empty()) {
            if let Some(value) = environment(variable) {
                settings.values.insert(keyword, Value { bytes: value.into_vec(), variable: Some(variable) });
            }
        }
        settings.add(text)?;
        settings.check()?;
        Ok(settings)
    }

    fn add(&mut self, text: &str) -> Result<()> {
        for (keyword, bytes) in syntax::parse(text)? {
            if keyword == "requiressl" {
                let mode = if bytes.starts_with(b"1") { "require" } else { "prefer" };
                self.values.insert("sslmode", Value { bytes: mode.into(), variable: None });
            } else if let Some((known, _)) = variables().find(|(known, _)| *known == keyword) {
                self.values.insert(known, Value { bytes, variable: None });
            } else if !WITHOUT_EFFECT.contains(&keyword.as_str()) {
                return Err(unknown(&keyword, text));
            }
        }
        Ok(())
    }

    fn check(&self) -> Result<()> {
        for (&keyword, value) in &self.values {
            if value.bytes.contains(&0) || (keyword != "password" && str::from_utf8(&value.bytes).is_err()) {
                return Err(self.invalid(keyword, "must be UTF-8 text without a NUL character"));
            }
        }
        for (keyword, _, harmless) in UNSUPPORTED {
            if self.text(keyword).is_some_and(|value| !harmless.contains(&value)) {
                return Err(self.invalid(keyword, "is not supported by the indexer. Remove it"));
            }
        }
        for keyword in DISPLAYED {
            if self.text(keyword).is_some_and(|value| value.contains("password=") || value.contains("://")) {
                return Err(self.invalid(keyword, "contains other settings. Check the separators and quotes"));
            }
        }
        Ok(())
    }

    /// Returns an error that names a setting, and its variable if the value is from there. It never quotes the value.
    pub(super) fn invalid(&self, keyword: &str, cause: &str) -> IndexError {
        IndexError::Location(match self.values.get(keyword).and_then(|value| value.variable) {
            Some(variable) => format!("{keyword} (set by {variable}) {cause}"),
            None => format!("{keyword} {cause}"),
        })
    }

    /// Returns a value, unless it is absent or empty.
    pub(super) fn bytes(&self, keyword: &str) -> Option<&[u8]> {
        self.values.get(keyword).map(|value| value.bytes.as_slice()).filter(|bytes| !bytes.is_empty())
    }

    /// Returns a value as text, unless it is absent or empty.
    pub(super) fn text(&self, keyword: &str) -> Option<&str> {
        str::from_utf8(self.bytes(keyword)?).ok()
    }

    /// Returns a whole number, unless it is absent. A negative one counts as 0.
    pub(super) fn number(&self, keyword: &str) -> Result<Option<u32>> {
        let number = self.text(keyword).map(|text| text.trim().parse::<i32>()).transpose();
        let number = number.map_err(|_| self.invalid(keyword, "must be a whole number"))?;
        Ok(number.map(|number| u32::try_from(number).unwrap_or(0)))
    }

    /// Returns the meaning of a value that must be one of several words, or `default` if it is absent.
    pub(super) fn choice<T: Copy>(&self, keyword: &str, words: &[(&str, T)], default: T) -> Result<T> {
        let Some(value) = self.values.get(keyword) else { return Ok(default) };
        let found = words.iter().find(|(word, _)| word.as_bytes() == value.bytes);
        found.map(|(_, meaning)| *meaning).ok_or_else(|| {
            let words: Vec<_> = words.iter().map(|(word, _)| *word).collect();
            self.invalid(keyword, &format!("must be one of the supported values: {}", words.join(", ")))
        })
    }

    /// Returns the path that a setting names, or else the path `default` in the home directory if a file exists there.
    pub(super) fn file(&self, keyword: &str, default: &str) -> Option<PathBuf> {
        let in_home = || self.home.as_ref().map(|home| home.join(default)).filter(|path| path.exists());
        self.text(keyword).map(PathBuf::from).or_else(in_home)
    }
}

/// Returns the error for an unknown keyword in a connection string. It does not quote one that may be a piece of a
/// password whose special characters were not escaped.
fn unknown(keyword: &str, text: &str) -> IndexError {
    let text: String = text.split_whitespace().collect();
    let follows_password = text.rsplit_once(keyword).is_none_or(|(before, _)| before.contains("password="));
    let precedes_host = text.split_once(keyword).is_some_and(|(_, after)| after.contains('@'));
    IndexError::Location(if follows_password || precedes_host || !syntax::is_word(keyword) {
        "an unknown setting is not shown, because it may be a part of the password. Quote or percent-encode the \
         password, or move it to PGPASSWORD"
            .to_owned()
    } else {
        format!("{keyword} is not a PostgreSQL connection setting. Correct or remove it")
    })
}
