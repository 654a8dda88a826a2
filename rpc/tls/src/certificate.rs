//! One X.509 certificate of any version, and the signatures that its key has made.

use crate::error::CertificateError;
use rustls::pki_types::SignatureVerificationAlgorithm;
use x509_cert::TbsCertificate;
use x509_cert::der::oid::AssociatedOid;
use x509_cert::der::{Any, AnyRef, Decode, DecodeOwned, Reader, SliceReader};

/// The signature algorithms that may be used.
pub(crate) type Algorithms<'a> = &'a [&'static dyn SignatureVerificationAlgorithm];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Certificate {
    pub(crate) fields: TbsCertificate,
    /// The encoding of `fields` that the issuer has signed.
    signed: Vec<u8>,
    signature: Vec<u8>,
}

impl Certificate {
    pub(crate) fn parse(der: &[u8]) -> Result<Self, CertificateError> {
        let parsed = x509_cert::Certificate::from_der(der)?;
        let signed = SliceReader::new(AnyRef::from_der(der)?.value())?.tlv_bytes()?.to_vec();
        let is_consistent = parsed.signature_algorithm == parsed.tbs_certificate.signature;
        let signature = parsed.signature.as_bytes().filter(|_| is_consistent);
        let signature =
            signature.ok_or_else(|| CertificateError("a certificate's signature is damaged".to_owned()))?;
        Ok(Self { signature: signature.to_vec(), fields: parsed.tbs_certificate, signed })
    }

    /// Returns an error that names this certificate. The server chooses the name, so it is escaped.
    pub(crate) fn rejected(&self, cause: impl std::fmt::Display) -> CertificateError {
        CertificateError(format!("the certificate {:?} {cause}", self.fields.subject.to_string()))
    }

    /// Returns an extension. Fails if it is damaged or occurs twice.
    pub(crate) fn extension<T: DecodeOwned + AssociatedOid>(&self) -> Result<Option<T>, CertificateError> {
        Ok(self.fields.get::<T>()?.map(|(_critical, value)| value))
    }

    /// Checks that this certificate's key has signed a message with one of the algorithms.
    pub(crate) fn verify(
        &self,
        message: &[u8],
        signature: &[u8],
        algorithms: Algorithms<'_>,
    ) -> Result<(), CertificateError> {
        let key = &self.fields.subject_public_key_info;
        let key_type = Any::encode_from(&key.algorithm)?;
        let algorithm = algorithms.iter().find(|one| *one.public_key_alg_id() == *key_type.value());
        let algorithm = algorithm.ok_or_else(|| {
            self.rejected("has a key type that is not supported. Use RSA, P-256, P-384, P-521 or Ed25519")
        })?;
        algorithm.verify_signature(key.subject_public_key.raw_bytes(), message, signature).map_err(|_| {
            self.rejected("has a key that does not match the signature, as after a renewal, or an RSA key of under 2,048 bits")
        })
    }

    /// Checks that `issuer` has signed this certificate.
    pub(crate) fn verify_issuer(
        &self,
        issuer: &Self,
        algorithms: Algorithms<'_>,
    ) -> Result<(), CertificateError> {
        let used = Any::encode_from(&self.fields.signature)?;
        let matching: Vec<_> =
            algorithms.iter().copied().filter(|one| *one.signature_alg_id() == *used.value()).collect();
        if matching.is_empty() {
            return Err(self.rejected(format_args!(
                "has the signature algorithm {}, which is not supported. Sign it with SHA-256 or SHA-384",
                self.fields.signature.oid
            )));
        }
        issuer.verify(&self.signed, &self.signature, &matching)
    }
}
