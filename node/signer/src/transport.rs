//! The transport between a node and its remote signer: a Unix socket, or TLS with certificates on both sides.

use crate::error::SignerError;
use quorate_genesis::is_host_port;
use quorate_input::{FileKind, pem};
use quorate_platform::ErrorContext;
use quorate_platform::certificate_expiry::Bundle;
use quorate_platform::files::read_bytes;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The address of a remote signer, with the credentials of one side.
#[derive(Clone, Debug)]
pub enum SignerAddress {
    /// A Unix socket. The signer serves any process that may open it.
    Socket(PathBuf),
    /// A TLS address as `host:port`. The signer serves any client with a certificate from the trusted
    /// authority.
    Tls(String, Certificates),
}

/// The PEM files with which one side authenticates itself and its peer.
#[derive(Clone, Debug)]
pub struct Certificates {
    /// The file with this side's certificate and private key.
    identity: PathBuf,
    /// The file with the certificate authority that signed the other side's certificate.
    ca: PathBuf,
}

impl SignerAddress {
    /// Parses `tls://HOST:PORT`, which needs both files, or the path of a socket, which needs neither. Paths are relative
    /// to `directory`.
    pub fn new(
        address: &str,
        directory: &Path,
        identity: Option<&Path>,
        ca: Option<&Path>,
    ) -> Result<Self, SignerError> {
        match (address.strip_prefix("tls://"), identity, ca) {
            (Some(address), Some(identity), Some(ca)) if is_host_port(address) => {
                let files = Certificates { identity: directory.join(identity), ca: directory.join(ca) };
                Ok(Self::Tls(address.to_owned(), files))
            }
            (None, None, None) if !address.contains(':') => Ok(Self::Socket(directory.join(address))),
            _ => Err(SignerError::Invalid(format!(
                "invalid remote signer address {address:?}. Use either the path of a Unix socket without \
                 TLS options, or tls://HOST:PORT with both --signer-identity and --signer-ca"
            ))),
        }
    }

    /// Loads a node's certificate files without connecting.
    ///
    /// # Errors
    /// Fails if a file is unreadable, or if the key does not match the certificate.
    pub fn check_certificates(&self) -> Result<(), SignerError> {
        match self {
            Self::Socket(_) => Ok(()),
            Self::Tls(_, certificates) => certificates.of_node().map(drop),
        }
    }

    /// Returns this side's certificate files, each with the name of its setting.
    pub fn certificate_files(&self) -> Vec<(&'static str, PathBuf, Bundle)> {
        let Self::Tls(_, Certificates { identity, ca }) = self else { return Vec::new() };
        vec![
            ("signer_identity", identity.clone(), Bundle::Chain),
            ("signer_ca", ca.clone(), Bundle::Authorities),
        ]
    }
}

impl fmt::Display for SignerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Socket(path) => path.display().fmt(f),
            Self::Tls(address, _) => write!(f, "tls://{address}"),
        }
    }
}

fn bad<E: fmt::Display>(path: &Path) -> impl FnOnce(E) -> SignerError + '_ {
    |error| SignerError::in_file(path, error)
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, SignerError> {
    let all = pem::certificates(&read_bytes(path, FileKind::PEM)?).map_err(bad(path))?;
    Ok(all.into_iter().map(CertificateDer::from).collect())
}

/// Explains why rustls has rejected a certificate. Without extensions, OpenSSL creates version 1
/// certificates, for which the message of rustls is unhelpful.
fn explain_rejection(error: &rustls::Error) -> String {
    format!(
        "cannot use this TLS identity: {error}. The private key must match the certificate, and the \
         certificate needs a subjectAltName. See docs/operating/remote-signer.md"
    )
}

impl Certificates {
    fn authority(&self) -> Result<RootCertStore, SignerError> {
        let mut roots = RootCertStore::empty();
        certificates(&self.ca)?.into_iter().try_for_each(|one| roots.add(one)).map_err(bad(&self.ca))?;
        Ok(roots)
    }

    fn key(&self) -> Result<PrivateKeyDer<'static>, SignerError> {
        pem::private_key(&read_bytes(&self.identity, FileKind::PEM)?).map_err(bad(&self.identity))
    }

    pub(crate) fn of_node(&self) -> Result<ClientConfig, SignerError> {
        ClientConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
            .with_protocol_versions(&[&TLS13])
            .map_err(bad(&self.identity))?
            .with_root_certificates(self.authority()?)
            .with_client_auth_cert(certificates(&self.identity)?, self.key()?)
            .map_err(|error| bad(&self.identity)(explain_rejection(&error)))
    }

    pub(crate) fn of_signer(&self) -> Result<ServerConfig, SignerError> {
        let provider = Arc::new(aws_lc_rs::default_provider());
        let nodes =
            WebPkiClientVerifier::builder_with_provider(self.authority()?.into(), Arc::clone(&provider));
        ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .map_err(bad(&self.identity))?
            .with_client_cert_verifier(nodes.build().map_err(bad(&self.ca))?)
            .with_single_cert(certificates(&self.identity)?, self.key()?)
            .map_err(|error| bad(&self.identity)(explain_rejection(&error)))
    }
}
