//! TLS by rustls. Certificates are read again when their files change, for all connections from then on.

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

/// What clients and server call HTTP/2.
pub(crate) const HTTP2: &[u8] = b"h2";

/// How often the files are looked at.
const LOOK_EVERY: Duration = Duration::from_secs(5);

/// Where the certificates are; all files are PEM.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFiles {
    /// The server's chain, its own certificate first.
    pub certificate: PathBuf,
    /// The key of the first one.
    pub key: PathBuf,
    /// Who signs the clients' certificates; with it, nobody is served who has none.
    pub client_ca: Option<PathBuf>,
}

/// Why there is no TLS.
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

    /// When each file changed last.
    fn changed(&self) -> Vec<Option<SystemTime>> {
        let files = [Some(&self.certificate), Some(&self.key), self.client_ca.as_ref()];
        let time = |path: &PathBuf| path.metadata().and_then(|file| file.modified()).ok();
        files.into_iter().flatten().map(time).collect()
    }
}

/// The present certificates.
#[derive(Clone, Debug)]
pub(crate) struct Tls(watch::Receiver<Arc<ServerConfig>>);

impl Tls {
    /// Reads the files, and again whenever they change, until nobody needs them any more.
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
                // Both files may not have been replaced yet: then the old ones stay, and are looked at again.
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
