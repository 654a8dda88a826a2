//! Provides TLS with rustls. Certificates are reloaded when their files change, and then apply to new
//! connections.

use quorate_input::{FileKind, pem};
use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::sync::watch;
use tokio_rustls::TlsAcceptor;

/// The ALPN protocol name of HTTP/2.
pub(crate) const HTTP2: &[u8] = b"h2";

/// How often the certificate files are checked for changes.
const LOOK_EVERY: Duration = Duration::from_secs(5);

/// The paths of the server's TLS files, which are all in PEM format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFiles {
    /// The server's certificate chain, starting with its own certificate.
    pub certificate: PathBuf,
    /// The private key of the server's certificate.
    pub key: PathBuf,
    /// The certificate authorities for client certificates. If this is set, every client must present a
    /// certificate.
    pub client_ca: Option<PathBuf>,
}

/// An error in loading a TLS certificate or key file.
#[derive(Debug, thiserror::Error)]
#[error("{path}: {what}")]
pub struct TlsError {
    path: PathBuf,
    what: String,
}

fn bad<E: std::fmt::Display>(path: &Path) -> impl FnOnce(E) -> TlsError + '_ {
    |error| TlsError { path: path.to_owned(), what: error.to_string() }
}

fn read(path: &Path) -> Result<Vec<u8>, TlsError> {
    File::open(path).and_then(|file| FileKind::PEM.read_bytes(&file)).map_err(bad(path))
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let all = pem::certificates(&read(path)?).map_err(bad(path))?;
    Ok(all.into_iter().map(CertificateDer::from).collect())
}

impl TlsFiles {
    fn load(&self) -> Result<Arc<ServerConfig>, TlsError> {
        let provider = Arc::new(ring::default_provider());
        let config = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()
            .map_err(bad(&self.certificate))?;
        let config = match &self.client_ca {
            None => config.with_no_client_auth(),
            Some(path) => {
                let mut roots = RootCertStore::empty();
                for certificate in certificates(path)? {
                    roots.add(certificate).map_err(bad(path))?;
                }
                let clients = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider);
                config.with_client_cert_verifier(clients.build().map_err(bad(path))?)
            }
        };
        let key = pem::private_key(&read(&self.key)?).map_err(bad(&self.key))?;
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(bad(&self.key))?;
        let chain = certificates(&self.certificate)?;
        let mut config = config.with_single_cert(chain, key).map_err(bad(&self.certificate))?;
        config.alpn_protocols = vec![HTTP2.to_vec(), b"http/1.1".to_vec()];
        Ok(Arc::new(config))
    }

    /// Returns the modification time of each file.
    fn changed(&self) -> Vec<Option<SystemTime>> {
        let files = [Some(&self.certificate), Some(&self.key), self.client_ca.as_ref()];
        let time = |path: &PathBuf| path.metadata().and_then(|file| file.modified()).ok();
        files.into_iter().flatten().map(time).collect()
    }
}

/// A handle to the current TLS configuration, which is replaced when the files change.
#[derive(Clone, Debug)]
pub(crate) struct Tls(watch::Receiver<Arc<ServerConfig>>);

impl Tls {
    /// Loads the files, and starts a task that reloads them on every change until the handle is dropped.
    pub(crate) fn start(files: TlsFiles) -> Result<Self, TlsError> {
        let mut seen = files.changed();
        let (config, shown) = watch::channel(files.load()?);
        tokio::spawn(async move {
            loop {
                tokio::select! {
                    () = tokio::time::sleep(LOOK_EVERY) => {}
                    () = config.closed() => return,
                }
                let changed = files.changed();
                if changed == seen {
                    continue;
                }
                // If only one of the files has been replaced so far, loading fails. The old ones then stay
                // until the next try.
                match files.load() {
                    Ok(new) => {
                        tracing::info!(
                            "reloaded the API server's TLS certificates, because their files changed"
                        );
                        config.send_replace(new);
                        seen = changed;
                    }
                    Err(error) => {
                        tracing::warn!(%error, "cannot reload the changed TLS files, so the API server \
                                                keeps its previous certificates and will retry")
                    }
                }
            }
        });
        Ok(Self(shown))
    }

    pub(crate) fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(Arc::clone(&self.0.borrow()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_has_so_many_bytes_and_no_more() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("key.pem");
        let with = |bytes: usize| {
            std::fs::write(&path, " ".repeat(bytes)).unwrap();
            read(&path).map(|text| text.len()).map_err(|error| error.to_string())
        };
        assert_eq!(with(FileKind::PEM.bytes_max()), Ok(FileKind::PEM.bytes_max()));
        assert!(with(FileKind::PEM.bytes_max() + 1).unwrap_err().contains("key.pem"));
    }
}
