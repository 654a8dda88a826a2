//! Verifies the client certificate of an open connection again and again, because it may expire or be revoked, and its
//! authority may be removed.

use crate::certificate_name::name_of;
use crate::tls::CurrentTls;
use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use rustls::CertificateError;
use rustls::pki_types::{CertificateDer, UnixTime};
use std::io;
use std::sync::Arc;
use std::time::Duration;

/// The time between two verifications of a certificate that will still be valid at the second one.
const CHECK_EVERY: Duration = Duration::from_secs(60);
/// The time between two verifications shortly before a certificate or a revocation list expires.
const CHECK_NEAR_EXPIRY: Duration = Duration::from_secs(5);

/// The certificate with which the client of a connection has authenticated.
#[derive(Clone, Debug)]
pub struct ClientCertificate {
    /// The certificate's subject and serial number.
    pub(crate) name: Arc<str>,
    /// Completes once a handshake with this certificate would fail. The connection and all its streams share it.
    pub refused: Shared<BoxFuture<'static, ()>>,
}

impl ClientCertificate {
    /// Starts to watch the chain that a client has presented. Returns `None` if it is empty. Once the chain is refused,
    /// `report` receives the reason for the audit log and the certificate's name.
    pub fn watch(
        chain: &[CertificateDer<'static>],
        tls: CurrentTls,
        report: impl FnOnce(&'static str, &str) + Send + 'static,
    ) -> Option<Self> {
        let (own, issuers) = chain.split_first()?;
        let own = own.clone();
        let issuers = issuers.to_vec();
        let name: Arc<str> = name_of(&own).into();
        let shown = Arc::clone(&name);
        let refused = async move {
            let error = refusal(&own, &issuers, tls, || UnixTime::now().as_secs()).await;
            report(reason(&error).unwrap_or("invalid"), &shown);
        };
        Some(Self { name, refused: refused.boxed().shared() })
    }
}

/// Waits until the current TLS files no longer accept a chain, and returns the cause. `now` returns the Unix time in
/// seconds.
async fn refusal(
    own: &CertificateDer<'static>,
    issuers: &[CertificateDer<'static>],
    mut tls: CurrentTls,
    now: impl Fn() -> u64,
) -> rustls::Error {
    loop {
        let Some(verifier) = tls.verifier() else { return CertificateError::UnknownIssuer.into() };
        let time = Duration::from_secs(now());
        let verify = |time| verifier.verify_client_cert(own, issuers, UnixTime::since_unix_epoch(time));
        // Each verification hashes the whole revocation list, so the usual case needs only one.
        let pause = if verify(time + CHECK_EVERY).is_ok() {
            CHECK_EVERY
        } else if let Err(error) = verify(time) {
            return error;
        } else {
            CHECK_NEAR_EXPIRY
        };
        let _ = tokio::time::timeout(pause, tls.reloaded()).await;
    }
}

/// Returns the reason for the audit log if the client's certificate has made a handshake fail.
#[must_use]
pub fn handshake_refusal(error: &io::Error) -> Option<&'static str> {
    reason(error.get_ref()?.downcast_ref()?)
}

/// Returns the reason for the audit log, or `None` if the error does not concern the client's certificate.
fn reason(error: &rustls::Error) -> Option<&'static str> {
    Some(match error {
        rustls::Error::NoCertificatesPresented => "missing",
        rustls::Error::InvalidCertificate(error) => match error {
            CertificateError::UnknownIssuer => "unknown",
            CertificateError::Revoked => "revoked",
            CertificateError::Expired | CertificateError::ExpiredContext { .. } => "expired",
            CertificateError::UnknownRevocationStatus => "crl_missing",
            CertificateError::ExpiredRevocationList
            | CertificateError::ExpiredRevocationListContext { .. } => "crl_expired",
            _ => "invalid",
        },
        rustls::Error::InvalidCertRevocationList(_) => "crl_invalid",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tls::{Tls, TlsFiles};
    use rcgen::{
        BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer, DnType, IsCa,
        KeyIdMethod, KeyPair, SerialNumber, date_time_ymd,
    };
    use tokio::time::Instant;

    /// The Unix time at the start of 2030.
    const END: u64 = 1_893_456_000;

    /// Returns a client's certificate and the files that accept it. Both it and the list expire on a New Year's Day.
    fn expiring(certificate_year: i32, list_year: i32) -> (CertificateDer<'static>, Tls) {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let authority = CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap();
        let mut params = CertificateParams::new(vec!["teller".to_owned()]).unwrap();
        params.distinguished_name.push(DnType::CommonName, "teller");
        params.serial_number = Some(SerialNumber::from_slice(&[7]));
        params.not_after = date_time_ymd(certificate_year, 1, 1);
        let certificate = params.signed_by(&KeyPair::generate().unwrap(), &authority).unwrap();
        let list = CertificateRevocationListParams {
            this_update: date_time_ymd(2020, 1, 1),
            next_update: date_time_ymd(list_year, 1, 1),
            crl_number: SerialNumber::from_slice(&[1]),
            issuing_distribution_point: None,
            revoked_certs: Vec::new(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        let directory = tempfile::tempdir().unwrap();
        let own = directory.path().join("authority.pem");
        let crl = directory.path().join("list.crl");
        std::fs::write(&own, authority.pem() + authority.key().serialize_pem().as_str()).unwrap();
        std::fs::write(&crl, list.signed_by(&authority).unwrap().der()).unwrap();
        let files = TlsFiles {
            certificate: own.clone(),
            key: own.clone(),
            client_ca: Some(own),
            client_crl: Some(crl),
        };
        (certificate.der().clone(), Tls::load(files).unwrap())
    }

    #[tokio::test(start_paused = true)]
    async fn an_open_connection_ends_when_its_certificate_or_the_list_expires() {
        for (certificate_year, list_year, expected) in [(2030, 2031, "expired"), (2031, 2030, "crl_expired")]
        {
            let (certificate, tls) = expiring(certificate_year, list_year);
            assert_eq!(name_of(&certificate), "CN=teller, serial 07");
            let start = Instant::now();
            let now = || END - 200 + start.elapsed().as_secs();
            let error = refusal(&certificate, &[], tls.current(), now).await;
            assert_eq!(reason(&error), Some(expected));
            assert!((END..=END + CHECK_NEAR_EXPIRY.as_secs()).contains(&now()), "{}", now());
        }
    }
}
