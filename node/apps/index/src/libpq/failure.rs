//! Explains the errors of the PostgreSQL driver, and decides whether they are temporary.

use crate::error::IndexError;
use quorate_system::tls::RejectedCertificate;
use std::error::Error;
use tokio_postgres::error::DbError;

/// Prefixes of the SQLSTATE codes for lost connections, conflicts, exhausted resources, shutdowns, timeouts and standbys.
const TRANSIENT_STATES: [&str; 7] = ["08", "40", "53", "57", "55P03", "25P03", "25006"];
const CHECK_SERVER: &str = "Check that the server is running, and check the host and the port";

/// The reason why a connection or a statement has failed.
#[derive(Debug)]
pub(super) struct Failure {
    /// The cause, and the next step if one is known.
    pub(super) cause: String,
    pub(super) transient: bool,
    /// Whether the server is absent or not ready, as opposed to rejecting the client or being rejected by it.
    pub(super) is_unavailable: bool,
}

impl Failure {
    pub(super) fn unavailable(cause: &str) -> Self {
        Self { cause: format!("{cause}. {CHECK_SERVER}"), transient: true, is_unavailable: true }
    }

    pub(super) fn into_error(self, database: &str) -> IndexError {
        IndexError::Database { database: database.to_owned(), cause: self.cause, transient: self.transient }
    }

    fn from_server(error: &DbError) -> Self {
        let state = error.code().code();
        let advice = match state {
            // These SQLSTATE codes mean a rejected login, an unknown database, a missing privilege or schema, and an
            // existing table.
            "28P01" | "28000" => ". Check the user, the password and sslmode",
            "3D000" => ". Create it with `createdb`",
            "42501" | "3F000" => {
                ". The user must be able to create tables, for example as the database's owner"
            }
            "42P07" => ". Give the index a database or a schema of its own",
            _ => "",
        };
        Self {
            cause: format!("{}{advice}", error.message()),
            transient: TRANSIENT_STATES.iter().any(|prefix| state.starts_with(prefix)),
            // The server cannot accept connections now, for example because it is starting.
            is_unavailable: state == "57P03",
        }
    }
}

impl From<tokio_postgres::Error> for Failure {
    fn from(error: tokio_postgres::Error) -> Self {
        if let Some(error) = error.as_db_error() {
            return Self::from_server(error);
        }
        let rejected =
            |cause: &str, transient| Self { cause: cause.to_owned(), transient, is_unavailable: false };
        let Some(source) = error.source() else { return Self::unavailable(&error.to_string()) };
        if let Some(certificate) = RejectedCertificate::find(source) {
            return rejected(&certificate.with_remedy("sslrootcert"), true);
        }
        // The driver reveals the kind of its errors only in their text.
        match (error.to_string().as_str(), source.to_string().as_str()) {
            (_, "password missing") => rejected(
                "the server requires a password. Set PGPASSWORD to the user's password, or add it to a ~/.pgpass \
                 that has the mode 0600",
                false,
            ),
            (_, "unsupported authentication method" | "unsupported SASL mechanism") => rejected(
                "the server requires GSSAPI, SSPI or OAuth, which are not supported. Use a password",
                false,
            ),
            (_, "server does not support TLS") => rejected(
                "the server does not offer TLS, which sslmode requires. Enable `ssl` on the server, or accept \
                 plain text with sslmode=disable",
                true,
            ),
            ("authentication error", cause) => {
                rejected(&format!("cannot log in: {cause}. Check channel_binding and sslmode"), true)
            }
            ("error performing TLS handshake", cause) => {
                let supported =
                    "TLS 1.2 and 1.3, with RSA keys of at least 2,048 bits, P-256, P-384, P-521 and Ed25519";
                rejected(
                    &format!("the TLS handshake failed: {cause}. Only these are supported: {supported}"),
                    true,
                )
            }
            (kind, cause) => Self::unavailable(&format!("{kind}: {cause}")),
        }
    }
}
