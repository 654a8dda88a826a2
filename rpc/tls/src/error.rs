//! The error type of this crate.

use std::io;
use std::sync::Arc;

/// The maximum length of the reason for a rejection. It quotes names that the server chooses, and is logged and saved.
const REASON_CHARACTERS_MAX: usize = 1_000;

/// The reason why a certificate is unusable or was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct CertificateError(pub(crate) String);

impl CertificateError {
    /// Returns the reason why the server's certificate was rejected, if that has caused an error of a connection.
    pub fn behind(error: &io::Error) -> Option<Self> {
        let rustls::Error::InvalidCertificate(cause) = error.get_ref()?.downcast_ref()? else { return None };
        let reason = match cause {
            rustls::CertificateError::Other(other) if other.0.is::<Self>() => other.to_string(),
            rustls::CertificateError::Other(other) => {
                format!("it is self-signed, or breaks another rule of the public authorities ({other})")
            }
            rustls::CertificateError::UnknownIssuer => "no public authority has signed it".to_owned(),
            cause => cause.to_string(),
        };
        Some(Self(reason.chars().take(REASON_CHARACTERS_MAX).collect()))
    }
}

impl From<x509_cert::der::Error> for CertificateError {
    fn from(error: x509_cert::der::Error) -> Self {
        Self(format!("a certificate is not valid X.509: {error}"))
    }
}

impl From<CertificateError> for rustls::Error {
    fn from(error: CertificateError) -> Self {
        rustls::CertificateError::Other(rustls::OtherError(Arc::new(error))).into()
    }
}
