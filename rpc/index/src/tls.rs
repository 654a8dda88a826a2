//! TLS for PostgreSQL, with the meaning that libpq gives to `sslmode` and `sslrootcert`. Unlike in libpq,
//! `allow` is rejected, and `verify-full` uses built-in public authorities if `sslrootcert` is absent or
//! `system`.

use crate::error::IndexError;
use postgres::config::SslMode;
use quorate_input::{FileKind, pem};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{WebPkiSupportedAlgorithms, ring, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use std::fs::File;
use std::sync::Arc;
use tokio_postgres_rustls::MakeRustlsConnect;

#[derive(Debug)]
struct Verifier {
    /// The authorities that may have signed the certificate, or `None` to accept any certificate.
    roots: Option<RootCertStore>,
    checks_name: bool,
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
        if let Some(roots) = &self.roots {
            let certificate = ParsedCertificate::try_from(certificate)?;
            verify_server_cert_signed_by_trust_anchor(
                &certificate,
                roots,
                intermediates,
                now,
                self.algorithms.all,
            )?;
            if self.checks_name {
                verify_server_name(&certificate, name)?;
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

fn read_roots(path: &str) -> Result<RootCertStore, IndexError> {
    let unusable =
        |cause: String| IndexError::Location(format!("cannot use the sslrootcert file {path}: {cause}"));
    let file = File::open(path).and_then(|file| FileKind::PEM.read_bytes(&file));
    let file = file.map_err(|error| unusable(error.to_string()))?;
    let mut roots = RootCertStore::empty();
    for certificate in pem::certificates(&file).map_err(|error| unusable(error.to_string()))? {
        roots.add(certificate.into()).map_err(|error| unusable(error.to_string()))?;
    }
    Ok(roots)
}

/// Returns whether to negotiate TLS, and the connector that checks the server's certificate.
pub(crate) fn configure(
    mode: &str,
    root_file: Option<&str>,
) -> Result<(SslMode, MakeRustlsConnect), IndexError> {
    let invalid = |text: &str| IndexError::Location(text.to_owned());
    let negotiation = match mode {
        "disable" => SslMode::Disable,
        "prefer" => SslMode::Prefer,
        "require" | "verify-ca" | "verify-full" => SslMode::Require,
        _ => return Err(invalid("sslmode must be disable, prefer, require, verify-ca or verify-full")),
    };
    let roots = match (mode, root_file) {
        ("disable", _) | ("prefer" | "require", None) => None,
        ("verify-full", None | Some("system")) => {
            Some(RootCertStore { roots: webpki_roots::TLS_SERVER_ROOTS.to_vec() })
        }
        (_, Some(path)) => Some(read_roots(path)?),
        (_, None) => return Err(invalid("sslmode=verify-ca needs sslrootcert=FILE")),
    };
    let provider = Arc::new(ring::default_provider());
    let algorithms = provider.signature_verification_algorithms;
    let verifier = Arc::new(Verifier { roots, checks_name: mode == "verify-full", algorithms });
    let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let builder = builder.map_err(|error| invalid(&error.to_string()))?;
    let mut config = builder.dangerous().with_custom_certificate_verifier(verifier).with_no_client_auth();
    config.alpn_protocols = vec![b"postgresql".to_vec()];
    Ok((negotiation, MakeRustlsConnect::new(config)))
}
