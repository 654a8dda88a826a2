//! The TLS configuration of outgoing connections to nodes, PostgreSQL servers, webhook receivers and identity providers.
//!
//! [`TlsSettings::client_config`] builds it. rustls validates the server's certificate, unless that very certificate is in
//! the user's CA file (see [`Authorities::from_pem`]). [`RejectedCertificate`] explains a rejection to the user.

mod authorities;
mod error;
mod rejection;
mod verifier;

pub use authorities::{Authorities, Verification};
pub use error::TlsError;
pub use rejection::RejectedCertificate;

use authorities::certificates;
use quorate_input::pem;
use rustls::crypto::aws_lc_rs;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, DEFAULT_VERSIONS, SupportedProtocolVersion};
use std::fmt::Display;
use std::sync::Arc;
use verifier::{Verifier, public_key};

/// The settings of a TLS client. By default, it requires a certificate for the host from a public authority.
#[derive(Debug)]
pub struct TlsSettings {
    /// The certificates that the client trusts.
    pub authorities: Authorities,
    /// The checks that the server's certificate must pass.
    pub verification: Verification,
    /// The client's certificate and key, for a server that requires mutual TLS.
    pub identity: Option<Identity>,
    /// The versions of TLS that the client offers.
    pub versions: Vec<&'static SupportedProtocolVersion>,
}

impl Default for TlsSettings {
    fn default() -> Self {
        Self {
            authorities: Authorities::public(),
            verification: Verification::SignerAndHost,
            identity: None,
            versions: DEFAULT_VERSIONS.to_vec(),
        }
    }
}

impl TlsSettings {
    /// Returns the default settings, in which the content of a CA file, if there is one, replaces the public authorities.
    ///
    /// # Errors
    /// Fails in the same cases as [`Authorities::from_pem`].
    pub fn trusting(ca_file: Option<&[u8]>) -> Result<Self, TlsError> {
        let Some(file) = ca_file else { return Ok(Self::default()) };
        Ok(Self { authorities: Authorities::from_pem(file)?, ..Self::default() })
    }

    /// Builds the configuration for rustls. Connections that share it can resume each other's sessions.
    ///
    /// # Errors
    /// Returns [`TlsError::NoVersion`] if no version of TLS is allowed.
    pub fn client_config(self) -> Result<ClientConfig, TlsError> {
        let provider = Arc::new(aws_lc_rs::default_provider());
        let verifier = Verifier {
            authorities: self.authorities,
            verification: self.verification,
            algorithms: provider.signature_verification_algorithms,
        };
        let builder = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&self.versions)
            .map_err(|_| TlsError::NoVersion)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));
        Ok(match self.identity {
            Some(Identity(key)) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key))),
            None => builder.with_no_client_auth(),
        })
    }
}

/// A client's certificate chain and private key.
#[derive(Debug)]
pub struct Identity(CertifiedKey);

impl Identity {
    /// Reads the contents of the two PEM files, which may be the same file.
    ///
    /// # Errors
    /// Fails if a file is invalid, or if the key does not belong to the first certificate.
    pub fn from_pem(chain_file: &[u8], key_file: &[u8]) -> Result<Self, TlsError> {
        let chain = certificates(chain_file)?;
        let key = pem::private_key(key_file).map_err(invalid_key)?;
        let key = aws_lc_rs::sign::any_supported_type(&key).map_err(invalid_key)?;
        // `CertifiedKey::keys_match` rejects certificates of X.509 version 1, which PostgreSQL accepts from clients.
        if chain.first().and_then(|certificate| public_key(certificate).ok()) != key.public_key() {
            return Err(invalid_key("the key does not belong to the client's first certificate"));
        }
        Ok(Self(CertifiedKey::new(chain, key)))
    }
}

fn invalid_key(cause: impl Display) -> TlsError {
    TlsError::Key(cause.to_string())
}
