//! Verifies a client's certificate chain, and looks it up in the revocation lists.

use super::revocation::RevocationLists;
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{VerifierBuilderError, WebPkiClientVerifier};
use rustls::{
    CertRevocationListError, CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError,
    RootCertStore, SignatureScheme,
};
use std::sync::Arc;
use webpki::{EndEntityCert, KeyUsage, VerifiedPath};

/// A verifier that refuses every chain in which a certificate is revoked or lacks a current list.
#[derive(Debug)]
pub(super) struct ClientVerifier {
    /// rustls's verifier, which checks the handshake's signatures.
    without_lists: Arc<dyn ClientCertVerifier>,
    roots: Arc<RootCertStore>,
    lists: Arc<RevocationLists>,
}

impl ClientVerifier {
    /// Builds the verifier of client certificates. With `None`, it does not check for revocation.
    pub(super) fn build(
        roots: Arc<RootCertStore>,
        lists: Option<Arc<RevocationLists>>,
    ) -> Result<Arc<dyn ClientCertVerifier>, VerifierBuilderError> {
        let provider = Arc::new(aws_lc_rs::default_provider());
        let without_lists =
            WebPkiClientVerifier::builder_with_provider(Arc::clone(&roots), provider).build()?;
        let Some(lists) = lists else { return Ok(without_lists) };
        Ok(Arc::new(Self { without_lists, roots, lists }))
    }
}

/// Converts the errors that the audit log or a TLS alert tells apart. rustls's own conversion is private.
fn refusal(error: webpki::Error) -> Error {
    match error {
        webpki::Error::UnknownIssuer => CertificateError::UnknownIssuer.into(),
        webpki::Error::CertExpired { time, not_after } => {
            CertificateError::ExpiredContext { time, not_after }.into()
        }
        webpki::Error::CertNotValidYet { time, not_before } => {
            CertificateError::NotValidYetContext { time, not_before }.into()
        }
        webpki::Error::CertRevoked => CertificateError::Revoked.into(),
        webpki::Error::CrlExpired { time, next_update } => {
            CertificateError::ExpiredRevocationListContext { time, next_update }.into()
        }
        webpki::Error::InvalidCrlSignatureForPublicKey => CertRevocationListError::BadSignature.into(),
        webpki::Error::UnknownRevocationStatus => CertificateError::UnknownRevocationStatus.into(),
        other => CertificateError::Other(OtherError(Arc::new(other))).into(),
    }
}

impl ClientCertVerifier for ClientVerifier {
    fn verify_client_cert(
        &self,
        own: &CertificateDer<'_>,
        issuers: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        // rustls does not reveal the chain that it has found, so call webpki as rustls does, with the lists as a further check.
        let own = EndEntityCert::try_from(own).map_err(refusal)?;
        let algorithms = aws_lc_rs::default_provider().signature_verification_algorithms.all;
        let check = |path: &VerifiedPath<'_>| self.lists.check(path, &self.roots.roots, now);
        let usage = KeyUsage::client_auth();
        own.verify_for_usage(algorithms, &self.roots.roots, issuers, now, usage, None, Some(&check))
            .map_err(refusal)?;
        Ok(ClientCertVerified::assertion())
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.without_lists.root_hint_subjects()
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.without_lists.verify_tls12_signature(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.without_lists.verify_tls13_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.without_lists.supported_verify_schemes()
    }
}
