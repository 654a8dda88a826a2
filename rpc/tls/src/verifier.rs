//! The trusted authorities, and the certificate verifier that rustls calls during a handshake.

use crate::certificate::Certificate;
use crate::chain::Chain;
use crate::error::CertificateError;
use crate::host_name;
use quorate_input::pem;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WantsClientCert, verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{self, WebPkiSupportedAlgorithms, aws_lc_rs};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    ClientConfig, ConfigBuilder, DigitallySignedStruct, Error, PeerMisbehaved, RootCertStore,
    SignatureScheme, SupportedProtocolVersion,
};
use std::sync::Arc;
use x509_cert::der::Encode;

/// The certificates that a client trusts.
#[derive(Clone, Debug)]
pub struct Authorities {
    anchors: RootCertStore,
    /// The certificates that the user has supplied. It is empty for the public authorities.
    supplied: Vec<Certificate>,
}

impl Authorities {
    /// Returns the authorities that browsers trust, from a list that is built into the program.
    pub fn public() -> Self {
        Self {
            anchors: RootCertStore { roots: webpki_roots::TLS_SERVER_ROOTS.to_vec() },
            supplied: Vec::new(),
        }
    }

    /// Reads the certificates of authorities, or a server's self-signed certificate, from the content of a PEM file.
    ///
    /// # Errors
    /// Fails if there is no certificate, or if one is damaged.
    pub fn from_pem(file: &[u8]) -> Result<Self, CertificateError> {
        let mut authorities = Self { anchors: RootCertStore::empty(), supplied: Vec::new() };
        for der in pem::certificates(file).map_err(|error| CertificateError(error.to_string()))? {
            // This parser rejects some old roots that rustls can use, such as those with an overlong serial number.
            authorities.supplied.extend(Certificate::parse(&der).ok());
            authorities.anchors.add(der.into()).map_err(|error| CertificateError(error.to_string()))?;
        }
        Ok(authorities)
    }
}

/// The conditions under which a client accepts a server's certificate. The server must always prove that it has the
/// certificate's key.
#[derive(Clone, Debug)]
pub enum Check {
    /// Every certificate is accepted, so the connection is encrypted but the server is not authenticated.
    Nothing,
    /// One of the authorities must have signed the certificate, for any host.
    Signer(Authorities),
    /// One of the authorities must have signed the certificate, and it must name the host.
    SignerAndHost(Authorities),
}

impl Check {
    /// Starts the configuration of a client that makes this check, and offers these versions of TLS.
    ///
    /// # Errors
    /// Fails if `versions` is empty.
    pub fn client(
        self,
        versions: &[&'static SupportedProtocolVersion],
    ) -> Result<ConfigBuilder<ClientConfig, WantsClientCert>, Error> {
        let provider = Arc::new(aws_lc_rs::default_provider());
        let verifier = Verifier { check: self, algorithms: provider.signature_verification_algorithms };
        let builder = ClientConfig::builder_with_provider(provider).with_protocol_versions(versions)?;
        Ok(builder.dangerous().with_custom_certificate_verifier(Arc::new(verifier)))
    }
}

#[derive(Debug)]
struct Verifier {
    check: Check,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let (authorities, host) = match &self.check {
            Check::Nothing => return Ok(ServerCertVerified::assertion()),
            Check::Signer(authorities) => (authorities, None),
            Check::SignerAndHost(authorities) => (authorities, Some(name)),
        };
        let algorithms = self.algorithms.all;
        let by_web_rules = ParsedCertificate::try_from(certificate).and_then(|parsed| {
            verify_server_cert_signed_by_trust_anchor(
                &parsed,
                &authorities.anchors,
                intermediates,
                now,
                algorithms,
            )?;
            host.map_or(Ok(()), |host| verify_server_name(&parsed, host))
        });
        if by_web_rules.is_ok() || authorities.supplied.is_empty() {
            return by_web_rules.map(|()| ServerCertVerified::assertion());
        }
        // Both checks are repeated, because rustls does not apply an authority's name constraints to a common name.
        let server = Certificate::parse(certificate)?;
        host.map_or(Ok(()), |host| host_name::verify(&server, &host.to_str()))?;
        let presented: Vec<_> = intermediates.iter().filter_map(|der| Certificate::parse(der).ok()).collect();
        Chain { trusted: &authorities.supplied, presented: &presented, algorithms, now }.verify(&server)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if ParsedCertificate::try_from(certificate).is_ok() {
            return crypto::verify_tls12_signature(message, certificate, signed, &self.algorithms);
        }
        let offered = self.algorithms.mapping.iter().find(|(scheme, _)| *scheme == signed.scheme);
        let (_, algorithms) = offered.ok_or(PeerMisbehaved::SignedHandshakeWithUnadvertisedSigScheme)?;
        Certificate::parse(certificate)?.verify(message, signed.signature(), algorithms)?;
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if ParsedCertificate::try_from(certificate).is_ok() {
            return crypto::verify_tls13_signature(message, certificate, signed, &self.algorithms);
        }
        let key = Certificate::parse(certificate)?.fields.subject_public_key_info;
        let key = key.to_der().map_err(CertificateError::from)?;
        crypto::verify_tls13_signature_with_raw_key(message, &key.into(), signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
