//! Reads the expiry times of X.509 certificates, so that operators can be warned in time.

use crate::files::read_bytes;
use quorate_input::{FileKind, pem};
use quorate_types::TimestampMs;
use std::path::Path;
use x509_cert::certificate::{CertificateInner, Raw};
use x509_cert::der::Decode;

/// Operators are warned this long before a certificate expires, in milliseconds (14 days).
pub const WARNING_MS: u64 = 14 * 86_400_000;

/// The use of a file with several certificates, which decides when it stops working.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bundle {
    /// A certificate with its chain, which fails when the first of them expires.
    Chain,
    /// Certificate authorities. An expired one may remain beside its successor, so only unexpired ones count if there are any.
    Authorities,
}

/// Returns the next expiry time that matters in a file. Returns `None` if the file has no readable certificate, which is
/// reported where the file is loaded.
pub fn of_file(path: &Path, bundle: Bundle, now: TimestampMs) -> Option<TimestampMs> {
    let certificates = pem::certificates(&read_bytes(path, FileKind::PEM).ok()?).ok()?;
    let times: Vec<_> = certificates.iter().filter_map(|certificate| of_certificate(certificate)).collect();
    let unexpired = times.iter().filter(|time| bundle == Bundle::Chain || **time > now).min();
    unexpired.or(times.iter().max()).copied()
}

/// Returns the `notAfter` time of a DER-encoded certificate (RFC 5280, section 4.1).
pub fn of_certificate(certificate: &[u8]) -> Option<TimestampMs> {
    // The raw profile accepts the overlong serial numbers of some authorities, as rustls does.
    let validity = CertificateInner::<Raw>::from_der(certificate).ok()?.tbs_certificate.validity;
    u64::try_from(validity.not_after.to_unix_duration().as_millis()).ok().map(TimestampMs)
}

/// Logs a warning if the certificate named by `setting` expires within [`WARNING_MS`].
pub fn warn_if_near(setting: &str, expires: TimestampMs, now: TimestampMs) {
    if expires.0 < now.0.saturating_add(WARNING_MS) {
        tracing::warn!(
            setting,
            expires = %expires.utc(),
            "a TLS certificate has expired or expires within 14 days. Replace it"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The start of 2030, and of 2060, which certificates encode in another format.
    const TIMES: [TimestampMs; 2] = [TimestampMs(1_893_456_000_000), TimestampMs(2_840_140_800_000)];

    fn certificate(year: i32) -> rcgen::Certificate {
        let mut parameters = rcgen::CertificateParams::new(["node.example".to_owned()]).unwrap();
        parameters.serial_number = Some(vec![1; 32].into());
        parameters.not_after = rcgen::date_time_ymd(year, 1, 1);
        parameters.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap()
    }

    #[test]
    fn a_chain_ends_with_its_first_certificate_and_an_expired_authority_is_ignored() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, certificate(2060).pem() + &certificate(2030).pem()).unwrap();
        let expiry = |bundle, now| of_file(file.path(), bundle, now);
        assert_eq!(expiry(Bundle::Chain, TIMES[1]), Some(TIMES[0]));
        assert_eq!(expiry(Bundle::Authorities, TimestampMs(0)), Some(TIMES[0]));
        assert_eq!(expiry(Bundle::Authorities, TIMES[0]), Some(TIMES[1]));
        assert_eq!(expiry(Bundle::Authorities, TIMES[1]), Some(TIMES[1]));
    }

    #[test]
    fn a_truncated_certificate_has_no_expiry() {
        let certificate = certificate(2030);
        let bytes: &[u8] = certificate.der();
        assert!((0..bytes.len()).all(|length| of_certificate(&bytes[..length]).is_none()));
    }
}
