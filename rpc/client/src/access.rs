//! The API token and TLS certificates for a node that restricts access.

use crate::error::ClientError;
use quorate_input::pem;
use rustls::RootCertStore;
use ureq::tls::{Certificate, ClientCert, PrivateKey, RootCerts, TlsConfig};

/// The credentials and TLS settings for connecting to a node. Pass them to
/// [`Client::with_access`](crate::Client::with_access).
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// The API token, which is sent as a bearer token. Leave it `None` if the node requires none.
    pub token: Option<String>,
    /// Whether the token may be sent over plain HTTP to another host than loopback, where the network can read it.
    pub allow_http_token: bool,
    /// The CA certificates that may sign the node's certificate, in PEM format. With `None`, the client trusts the
    /// public CAs that browsers trust.
    pub ca: Option<Vec<u8>>,
    /// The client's certificate chain and its private key, both in PEM format, for a node that requires mutual TLS.
    pub certificate: Option<(Vec<u8>, Vec<u8>)>,
}

fn unusable(error: impl std::fmt::Display) -> ClientError {
    ClientError::Certificate(error.to_string())
}

fn certificates(file: &[u8]) -> Result<Vec<Certificate<'static>>, ClientError> {
    let all = pem::certificates(file).map_err(unusable)?;
    Ok(all.iter().map(|der| Certificate::from_der(der).to_owned()).collect())
}

/// Reads certificate authorities, and fails for one that ureq would drop without an error.
fn authorities(file: &[u8]) -> Result<RootCerts, ClientError> {
    let all = certificates(file)?;
    for (certificate, number) in all.iter().zip(1..) {
        RootCertStore::empty().add(certificate.der().into()).map_err(|error| {
            unusable(format_args!("entry {number} of the CA file is not a valid certificate: {error}"))
        })?;
    }
    Ok(RootCerts::from(all))
}

impl Access {
    pub(crate) fn tls(&self) -> Result<TlsConfig, ClientError> {
        let mut config = TlsConfig::builder();
        if let Some(ca) = &self.ca {
            config = config.root_certs(authorities(ca)?);
        }
        if let Some((chain, key)) = &self.certificate {
            let key = pem::private_key(key).map_err(unusable)?;
            let key = PrivateKey::from_pem(key.as_bytes()).map_err(unusable)?;
            config = config.client_cert(Some(ClientCert::new_with_certs(&certificates(chain)?, key)));
        }
        Ok(config.build())
    }
}
