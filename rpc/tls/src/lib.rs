//! Checks the TLS certificates of other people's servers: PostgreSQL, webhook receivers and identity providers.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! rustls applies the rules of the public web. Private servers often have certificates that these rules reject and
//! OpenSSL accepts: self-signed ones that are marked as an authority, those of X.509 version 1, and those that name
//! their host only in the common name. `verifier.rs` therefore asks rustls first. If rustls rejects the certificate and
//! the user has supplied the authorities, `host_name.rs` applies the rules of libpq, and `chain.rs` those of OpenSSL.
//! The public authorities never get this second check.

mod certificate;
mod chain;
mod connector;
mod error;
mod host_name;
mod verifier;

pub use connector::{TlsConnector, TlsTransport};
pub use error::CertificateError;
pub use verifier::{Authorities, Check};
