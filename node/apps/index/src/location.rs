//! Parses the path or connection string of a database. No error or description contains the password.

use crate::error::{IndexError, Result};
use crate::libpq::{self, Environment, Server};
use crate::postgres::Postgres;
use crate::sqlite::Sqlite;
use crate::store::Store;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::{env, fmt};

/// An SQLite file or a PostgreSQL database. It is displayed without the password.
#[derive(Clone, derive_more::Debug)]
#[debug("{}", self)]
pub struct Location(Kind);

#[derive(Clone)]
enum Kind {
    Sqlite(PathBuf),
    Postgres(Box<Server>),
}

impl Location {
    /// Parses a `postgres://` URL, a connection string such as `host=db dbname=books`, or the path of an SQLite file.
    ///
    /// As in `psql`, the `PG…` environment variables supply the settings that the text lacks. `password` takes the place
    /// of `PGPASSWORD`.
    ///
    /// # Errors
    /// Returns [`IndexError::Location`] if a setting is invalid or not supported, or if a certificate or key cannot be
    /// read. The error names the setting.
    pub fn parse(text: &str, password: Option<&str>) -> Result<Self> {
        Self::parse_in(text, &|variable| match (variable, password) {
            ("PGPASSWORD", Some(password)) => Some(password.into()),
            ("HOME", _) => env::home_dir().map(PathBuf::into_os_string),
            _ => env::var_os(variable),
        })
    }

    fn parse_in(text: &str, environment: Environment<'_>) -> Result<Self> {
        if libpq::is_connection_string(text) {
            return Ok(Self(Kind::Postgres(Box::new(Server::parse(text, environment)?))));
        }
        // A mistyped URL must not become the name of a file, which would also reveal its password.
        let has_credentials = text.split_once('@').is_some_and(|(before, _)| before.contains(':'));
        let signs = [":/", "postgres:", "postgresql:", "password=", "host=", "dbname="];
        if text.is_empty() || has_credentials || signs.iter().any(|sign| text.contains(sign)) {
            let expected = "expected the path of an SQLite file, a URL that starts with postgres://, or settings such as \
                host=HOST dbname=DATABASE";
            return Err(IndexError::Location(expected.to_owned()));
        }
        Ok(Self(Kind::Sqlite(text.into())))
    }

    /// Connects to the database. Setting `stop` ends any wait for a PostgreSQL server.
    pub(crate) fn open<'a>(&self, stop: &'a AtomicBool) -> Result<Box<dyn Store + 'a>> {
        Ok(match &self.0 {
            Kind::Sqlite(path) => Box::new(Sqlite::open(path, self.to_string())?),
            Kind::Postgres(server) => Box::new(Postgres::open(server, stop)?),
        })
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Kind::Sqlite(path) => write!(f, "the SQLite database {}", path.display()),
            Kind::Postgres(server) => server.fmt(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_location_is_shown_without_its_password() {
        for (text, shown) in [
            ("reports/chain.sqlite", "the SQLite database reports/chain.sqlite"),
            ("user=ann port=1", "the PostgreSQL database ann at /var/run/postgresql:1"),
            ("year=2026/chain.sqlite", "the SQLite database year=2026/chain.sqlite"),
            ("postgres://ann:s3cret@db.example/books", "the PostgreSQL database books at db.example:5432"),
            ("postgresql://ann@db:6432/books?password=s3cret", "the PostgreSQL database books at db:6432"),
            (
                "postgres://ann:s3cret%40%2F@[::1]?sslmode=verify-full",
                "the PostgreSQL database ann at ::1:5432",
            ),
            (
                "postgres:///books?host=/run/postgresql",
                "the PostgreSQL database books at /run/postgresql:5432",
            ),
            ("postgres:///books", "the PostgreSQL database books at /var/run/postgresql:5432"),
            ("user = ann password = s3cret host = a,b", "the PostgreSQL database ann at a:5432, b:5432"),
        ] {
            let location = Location::parse_in(text, &|_| None).unwrap();
            assert_eq!([location.to_string(), format!("{location:?}")], [shown; 2]);
        }
    }

    #[test]
    fn a_mistyped_url_is_not_taken_for_a_file() {
        for text in [
            "postgre://ann:s3cret@db/books",
            "postgres:/ann:s3cret@db",
            "ann:s3cret@db",
            "db password=s3cret",
            "",
        ] {
            let error = Location::parse_in(text, &|_| None).unwrap_err().to_string();
            assert!(
                error.contains("starts with postgres://") && !error.contains("s3cret"),
                "{text}: {error}"
            );
        }
    }
}
