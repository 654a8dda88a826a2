//! The API token and TLS certificates for a node that restricts access.

use quorate_system::tls::{Identity, TlsError, TlsSettings};
use rustls::ClientConfig;

/// The credentials and TLS settings for connecting to a node. Pass them to
/// [`Client::with_access`](crate::Client::with_access).
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// The API token, which is sent as a bearer token. Leave it `None` if the node requires none.
    pub token: Option<String>,
    /// Whether the token may be sent over plain HTTP to another host than loopback, where the network can read it.
    pub allow_http_token: bool,
    /// The CA certificates that may sign the node's certificate, or the node's own certificate, in PEM format. With
    /// `None`, the client trusts the public CAs that browsers trust.
    pub ca: Option<Vec<u8>>,
    /// The client's certificate chain and its private key, both in PEM format, for a node that requires mutual TLS.
    pub certificate: Option<(Vec<u8>, Vec<u8>)>,
}

impl Access {
    pub(crate) fn tls(&self) -> Result<ClientConfig, TlsError> {
        let mut settings = TlsSettings::trusting(self.ca.as_deref())?;
        if let Some((chain, key)) = &self.certificate {
            settings.identity = Some(Identity::from_pem(chain, key)?);
        }
        settings.client_config()
    }
}
