//! Names a certificate in logs and alerts.

use x509_cert::Certificate;
use x509_cert::der::Decode;

/// The number of characters of a certificate's subject that the audit log shows.
const SUBJECT_CHARACTERS: usize = 180;

/// Returns the subject and the serial number of a certificate.
pub(crate) fn name_of(certificate: &[u8]) -> String {
    let Ok(Certificate { tbs_certificate: fields, .. }) = Certificate::from_der(certificate) else {
        return "a certificate with an unreadable subject".to_owned();
    };
    let subject: String = fields.subject.to_string().chars().take(SUBJECT_CHARACTERS).collect();
    format!("{subject}, serial {}", hex::encode(fields.serial_number.as_bytes()))
}
