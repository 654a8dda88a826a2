//! Follows a server's certificate to a trusted self-signed one, with the checks that OpenSSL makes by default.

use crate::certificate::{Algorithms, Certificate};
use crate::error::CertificateError;
use rustls::pki_types::UnixTime;
use x509_cert::Version;
use x509_cert::der::oid::db::rfc5280::ID_KP_SERVER_AUTH;
use x509_cert::der::oid::{AssociatedOid, ObjectIdentifier};
use x509_cert::ext::pkix::{
    BasicConstraints, CertificatePolicies, ExtendedKeyUsage, KeyUsage, NameConstraints, SubjectAltName,
};

/// The maximum number of certificates in a chain, including the server's and the root.
const CHAIN_LENGTH_MAX: usize = 8;
/// The extensions that may be critical. No policy is required, so every list of policies is acceptable.
const UNDERSTOOD: [ObjectIdentifier; 5] = [
    BasicConstraints::OID,
    KeyUsage::OID,
    ExtendedKeyUsage::OID,
    SubjectAltName::OID,
    CertificatePolicies::OID,
];

/// The certificates from which a chain is built, and the conditions under which it is checked.
pub(crate) struct Chain<'a> {
    pub(crate) trusted: &'a [Certificate],
    /// The further certificates that the server has sent.
    pub(crate) presented: &'a [Certificate],
    pub(crate) algorithms: Algorithms<'a>,
    pub(crate) now: UnixTime,
}

impl Chain<'_> {
    /// Checks that a chain of valid certificates leads from the server's to a root. It may be that root itself.
    pub(crate) fn verify(&self, server: &Certificate) -> Result<(), CertificateError> {
        let usage = server.extension::<KeyUsage>()?;
        if usage.is_some_and(|it| !(it.digital_signature() || it.key_encipherment() || it.key_agreement())) {
            return Err(server.rejected("has a keyUsage that does not allow TLS"));
        }
        let mut current = server;
        for intermediates in 0..CHAIN_LENGTH_MAX {
            self.check_period(current)?;
            check_extensions(current)?;
            if self.is_root(current) {
                return Ok(());
            }
            current = self.issuer_of(current)?;
            self.check_authority(current, intermediates)?;
        }
        Err(server.rejected(format_args!("has a chain of more than {CHAIN_LENGTH_MAX} certificates")))
    }

    fn is_root(&self, certificate: &Certificate) -> bool {
        certificate.fields.subject == certificate.fields.issuer && self.trusted.contains(certificate)
    }

    /// Finds the certificate that has signed another. It prefers those that are valid now, and then trusted ones.
    fn issuer_of(&self, certificate: &Certificate) -> Result<&Certificate, CertificateError> {
        let name = &certificate.fields.issuer;
        let all = self.trusted.iter().chain(self.presented);
        let mut candidates: Vec<_> =
            all.filter(|one| one.fields.subject == *name && *one != certificate).collect();
        candidates.sort_by_key(|one| self.check_period(one).is_err());
        let mut failure = certificate
            .rejected(format_args!("is signed by {:?}, which is not a trusted root", name.to_string()));
        for candidate in candidates {
            match certificate.verify_issuer(candidate, self.algorithms) {
                Ok(()) => return Ok(candidate),
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }

    fn check_period(&self, certificate: &Certificate) -> Result<(), CertificateError> {
        let period = certificate.fields.validity;
        let seconds =
            period.not_before.to_unix_duration().as_secs()..=period.not_after.to_unix_duration().as_secs();
        if seconds.contains(&self.now.as_secs()) {
            return Ok(());
        }
        Err(certificate
            .rejected(format_args!("is valid only from {} to {}", period.not_before, period.not_after)))
    }

    /// Checks that a certificate may sign others, with this many intermediate authorities below it.
    fn check_authority(&self, issuer: &Certificate, intermediates: usize) -> Result<(), CertificateError> {
        let usage = issuer.extension::<KeyUsage>()?;
        let constraints = issuer.extension::<BasicConstraints>()?;
        let is_authority = match &constraints {
            Some(constraints) => constraints.ca,
            None => self.is_root(issuer) && (issuer.fields.version == Version::V1 || usage.is_some()),
        };
        if !is_authority || usage.is_some_and(|usage| !usage.key_cert_sign()) {
            return Err(issuer.rejected("is not an authority, but has signed another certificate"));
        }
        let limit = constraints.and_then(|constraints| constraints.path_len_constraint);
        if limit.is_some_and(|limit| intermediates > usize::from(limit)) {
            return Err(issuer.rejected("has more authorities below it than its path length allows"));
        }
        Ok(())
    }
}

fn check_extensions(certificate: &Certificate) -> Result<(), CertificateError> {
    for extension in certificate.fields.extensions.iter().flatten() {
        if extension.extn_id == NameConstraints::OID {
            return Err(certificate.rejected(
                "has name constraints, which are supported only if the server's certificate has a subjectAltName \
                 within them and is not an authority",
            ));
        }
        if extension.critical && !UNDERSTOOD.contains(&extension.extn_id) {
            let id = extension.extn_id;
            return Err(
                certificate.rejected(format_args!("has the critical extension {id}, which is not supported"))
            );
        }
    }
    if certificate.extension::<ExtendedKeyUsage>()?.is_some_and(|usage| !usage.0.contains(&ID_KP_SERVER_AUTH))
    {
        return Err(certificate.rejected("has an extendedKeyUsage without serverAuth"));
    }
    Ok(())
}
