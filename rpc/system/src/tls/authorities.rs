//! The certificates that a client trusts, and how strictly it checks a server against them.

use super::error::TlsError;
use quorate_input::pem;
use rustls::RootCertStore;
use rustls::pki_types::CertificateDer;

/// The checks that a server's certificate must pass. The server must always prove that it has the certificate's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verification {
    /// Every certificate is accepted, so the connection is encrypted but the server is not authenticated.
    Nothing,
    /// One of the authorities must have signed the certificate, for any host.
    Signer,
    /// One of the authorities must have signed the certificate, and it must name the host.
    SignerAndHost,
}

/// The certificates that a client trusts.
#[derive(Debug)]
pub struct Authorities {
    pub(super) roots: RootCertStore,
    /// The certificates that are accepted without validation if a server presents one as its own.
    pub(super) pinned: Vec<CertificateDer<'static>>,
}

impl Authorities {
    /// Returns the authorities that browsers trust, from a list that is built into the program.
    pub fn public() -> Self {
        Self { roots: RootCertStore { roots: webpki_roots::TLS_SERVER_ROOTS.to_vec() }, pinned: Vec::new() }
    }

    /// Reads the content of a CA file, which has the certificates of authorities or of servers.
    ///
    /// A server's own certificate in the file is trusted whatever its names, dates, issuer and version are. Checking them
    /// would stop no attacker, because rustls lets the key of any certificate in the file sign a new one for any host and
    /// period. Only name constraints limit such a key, so a certificate that has them counts only as an authority.
    ///
    /// # Errors
    /// Returns [`TlsError::Certificate`] if there is no certificate, or if one is damaged.
    pub fn from_pem(file: &[u8]) -> Result<Self, TlsError> {
        let mut roots = RootCertStore::empty();
        let mut pinned = Vec::new();
        for (certificate, number) in certificates(file)?.into_iter().zip(1..) {
            let root = webpki::anchor_from_trusted_cert(&certificate).map_err(|error| {
                TlsError::Certificate(format!(
                    "entry {number} of the CA file is not a valid certificate: {error}"
                ))
            })?;
            roots.roots.push(root.to_owned());
            if root.name_constraints.is_none() {
                pinned.push(certificate);
            }
        }
        Ok(Self { roots, pinned })
    }
}

pub(super) fn certificates(file: &[u8]) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let all = pem::certificates(file).map_err(|error| TlsError::Certificate(error.to_string()))?;
    Ok(all.into_iter().map(CertificateDer::from).collect())
}
