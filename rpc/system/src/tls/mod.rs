//! The TLS configuration of outgoing connections to nodes, PostgreSQL servers, webhook receivers and identity providers.
//!
//! [`TlsSettings::client_config`] builds it. rustls validates the server's certificate, unless that very certificate is in
//! the user's CA file (see [`Authorities::from_pem`]). [`RejectedCertificate`] explains a rejection to the user.

mod rejection;
mod verifier;

pub use rejection::RejectedCertificate;

use quorate_input::pem;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, DEFAULT_VERSIONS, RootCertStore, SupportedProtocolVersion};
use std::fmt::Display;
use std::sync::Arc;
use verifier::{Verifier, public_key};

/// The reason why TLS cannot be set up with the user's files or settings.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TlsError {
    /// A file of certificates is invalid.
    #[error("{0}")]
    Certificate(String),
    /// The client's private key is invalid, or does not belong to its certificate.
    #[error("{0}")]
    Key(String),
    /// [`TlsSettings::versions`] is empty.
    #[error("no version of TLS is allowed")]
    NoVersion,
}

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

/// The checks that a server's certificate must pass. The server must always prove that it has the certificate's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verification {
    /// Every certificate is accepted, so the connection is encrypted but the server is not authenticated.
    Nothing,
    /// One of the authorities must have signed the certificate, for any host.
    Signer,
    /// One of the authorities must have signed the certificate, and it must name the host.
    SignerAndHost,
}

/// The certificates that a client trusts.
#[derive(Debug)]
pub struct Authorities {
    roots: RootCertStore,
    /// The certificates that are accepted without validation if a server presents one as its own.
    pinned: Vec<CertificateDer<'static>>,
}

impl Authorities {
    /// Returns the authorities that browsers trust, from a list that is built into the program.
    pub fn public() -> Self {
        Self { roots: RootCertStore { roots: webpki_roots::TLS_SERVER_ROOTS.to_vec() }, pinned: Vec::new() }
    }

    /// Reads the content of a CA file, which has the certificates of authorities or of servers.
    ///
    /// A server's own certificate in the file is trusted whatever its names, dates, issuer and version are. Checking them
    /// would stop no attacker, because rustls lets the key of any certificate in the file sign a new one for any host and
    /// period. Only name constraints limit such a key, so a certificate that has them counts only as an authority.
    ///
    /// # Errors
    /// Returns [`TlsError::Certificate`] if there is no certificate, or if one is damaged.
    pub fn from_pem(file: &[u8]) -> Result<Self, TlsError> {
        let mut roots = RootCertStore::empty();
        let mut pinned = Vec::new();
        for (certificate, number) in certificates(file)?.into_iter().zip(1..) {
            let root = webpki::anchor_from_trusted_cert(&certificate).map_err(|error| {
                TlsError::Certificate(format!(
                    "entry {number} of the CA file is not a valid certificate: {error}"
                ))
            })?;
            roots.roots.push(root.to_owned());
            if root.name_constraints.is_none() {
                pinned.push(certificate);
            }
        }
        Ok(Self { roots, pinned })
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
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(invalid_key)?;
        let key = aws_lc_rs::sign::any_supported_type(&key).map_err(invalid_key)?;
        // `CertifiedKey::keys_match` rejects certificates of X.509 version 1, which PostgreSQL accepts from clients.
        if chain.first().and_then(|certificate| public_key(certificate).ok()) != key.public_key() {
            return Err(invalid_key("the key does not belong to the client's first certificate"));
        }
        Ok(Self(CertifiedKey::new(chain, key)))
    }
}

fn certificates(file: &[u8]) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let all = pem::certificates(file).map_err(|error| TlsError::Certificate(error.to_string()))?;
    Ok(all.into_iter().map(CertificateDer::from).collect())
}

fn invalid_key(cause: impl Display) -> TlsError {
    TlsError::Key(cause.to_string())
}
