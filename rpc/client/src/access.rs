//! What a node wants to see before it answers: a token, a certificate.

use crate::error::ClientError;
use quorate_input::pem;
use rustls::RootCertStore;
use ureq::tls::{Certificate, ClientCert, PrivateKey, RootCerts, TlsConfig};

/// How a node is reached that does not serve everybody. All PEM.
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// The token that the node wants.
    pub token: Option<String>,
    /// Who signed the node's certificate; `None`: the authorities that browsers trust.
    pub ca: Option<Vec<u8>>,
    /// The own certificate, with those between it and one that the node trusts, and its key.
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
            unusable(format_args!("entry {number} of the CA file is no valid certificate: {error}"))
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
