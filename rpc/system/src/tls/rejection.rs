//! Explains why a server's certificate was rejected, in the same words for every kind of connection.

use quorate_types::text::shown;
use rustls::CertificateError;
use std::error::Error;
use std::io;

/// The maximum length of the cause of a rejection. It quotes names that the server chooses, and is logged and saved.
const CAUSE_CHARACTERS_MAX: usize = 1_000;

/// The error for a bad handshake signature. `BadSignature` is not used, because it also means a bad signature on a
/// certificate.
pub(super) const KEY_NOT_PROVEN: CertificateError = CertificateError::ApplicationVerificationFailure;

/// The client's rejection of a server's certificate. It is displayed with its cause, and [`Self::with_remedy`] adds the
/// next step.
#[derive(Clone, Debug, thiserror::Error)]
#[error("the server's TLS certificate was rejected: {}", cause(.0))]
pub struct RejectedCertificate(CertificateError);

impl RejectedCertificate {
    /// Returns the rejection among the causes of a connection's error, if there is one. For an error of `ureq`, which
    /// hides its causes, use `http::rejected_certificate`.
    pub fn find(error: &(dyn Error + 'static)) -> Option<Self> {
        if let Some(rustls::Error::InvalidCertificate(cause)) = error.downcast_ref() {
            return Some(Self(cause.clone()));
        }
        // `io::Error::source` skips the error that it wraps.
        if let Some(error) = error.downcast_ref::<io::Error>() {
            return Self::find(error.get_ref()?);
        }
        Self::find(error.source()?)
    }

    /// Returns the message with the next step. `ca_setting` names the option or setting that takes this connection's CA file.
    pub fn with_remedy(&self, ca_setting: &str) -> String {
        let own = "the server's own certificate, which is then trusted as it is";
        match self.0 {
            _ if self.0 == KEY_NOT_PROVEN => {
                format!("{self}. Check the server's address, and its certificate and key")
            }
            CertificateError::UnknownIssuer | CertificateError::BadSignature => format!(
                "{self}. Give {ca_setting} a file with its authority's certificate, or with {own}. The server must send any \
                 intermediate certificates"
            ),
            CertificateError::NotValidForNameContext { .. } => format!(
                "{self}. Connect to a host in its subjectAltName, because the common name does not count. Otherwise replace \
                 the certificate, or give {ca_setting} a file with {own}"
            ),
            _ => format!("{self}. Replace the certificate, or give {ca_setting} a file with {own}"),
        }
    }
}

fn cause(error: &CertificateError) -> String {
    let cause = match error {
        _ if *error == KEY_NOT_PROVEN => {
            "the server has not proved that it has the key, or it is an RSA key of under 2,048 bits"
        }
        CertificateError::UnknownIssuer => "no trusted authority has signed it",
        CertificateError::BadSignature => "its signature does not match the trusted authority of that name",
        CertificateError::ExpiredContext { .. } => "it has expired, or an intermediate certificate has",
        CertificateError::NotValidYetContext { .. } => "it is not valid yet by this machine's clock",
        CertificateError::UnsupportedSignatureAlgorithmContext { .. } => {
            "it is signed with an algorithm that is not supported, such as SHA-1"
        }
        CertificateError::Other(other) => match other.0.downcast_ref() {
            Some(webpki::Error::UnsupportedCertVersion) => "it has X.509 version 1 or 2 instead of 3",
            Some(webpki::Error::CaUsedAsEndEntity) => "it is marked as an authority (CA:TRUE)",
            _ => &other.to_string(),
        },
        error => &error.to_string(),
    };
    shown(cause).chars().take(CAUSE_CHARACTERS_MAX).collect()
}
