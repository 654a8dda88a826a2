//! Provides TLS with rustls. Certificates and revocation lists are reloaded when their files change.

mod client_verifier;
mod revocation;
#[cfg(test)]
mod tests;

use crate::certificate_name::name_of;
use client_verifier::ClientVerifier;
use quorate_input::{FileKind, pem};
use revocation::RevocationLists;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::CertificateDer;
use rustls::server::danger::ClientCertVerifier;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{CertificateError, RootCertStore, ServerConfig};
use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;

/// The ALPN protocol name of HTTP/2.
pub const ALPN_HTTP2: &[u8] = b"h2";

/// How often the certificate files are checked for changes.
const CHECK_EVERY: Duration = Duration::from_secs(1);
/// The number of checks for which the authorities or revocation lists may fail to load before all clients are refused.
/// It gives the operator time to save those files in several steps.
const GRACE_CHECKS: u32 = 5;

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
    /// The certificate revocation lists. The server refuses the client certificates that they name, and those whose
    /// authority has no current list. It needs `client_ca`.
    pub client_crl: Option<PathBuf>,
}

/// An error in loading a TLS certificate, key or revocation list.
#[derive(Debug, thiserror::Error)]
#[error("{path}: {what}")]
pub struct TlsError {
    path: PathBuf,
    what: String,
}

fn in_file<E: std::fmt::Display>(path: &Path) -> impl FnOnce(E) -> TlsError + '_ {
    |error| TlsError { path: path.to_owned(), what: error.to_string() }
}

fn read(path: &Path) -> Result<Vec<u8>, TlsError> {
    File::open(path).and_then(|file| FileKind::PEM.read_bytes(&file)).map_err(in_file(path))
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let all = pem::certificates(&read(path)?).map_err(in_file(path))?;
    Ok(all.into_iter().map(CertificateDer::from).collect())
}

/// Explains why rustls refuses the server's own certificate or key.
fn explain_own_certificate(error: &rustls::Error) -> String {
    if let rustls::Error::InvalidCertificate(CertificateError::Other(cause)) = error
        && matches!(cause.0.downcast_ref(), Some(webpki::Error::UnsupportedCertVersion))
    {
        return "the certificate has X.509 version 1 or 2, but the node needs version 3. Issue it again with a \
                subjectAltName extension for the node's host name, for example with `openssl x509 -req -extfile FILE`".to_owned();
    }
    error.to_string()
}

/// The authorities of client certificates.
#[derive(Clone, Debug)]
struct Authorities {
    roots: Arc<RootCertStore>,
    /// The subject and the serial number of each root, in the same order.
    names: Vec<String>,
}

/// The files that are reloaded together. A damaged part does not hold back a change of another, which may be a revocation.
#[derive(Clone, Copy)]
enum Part {
    /// The server's certificate and key.
    Own,
    Authorities,
    Lists,
}

const PARTS: [Part; 3] = [Part::Own, Part::Authorities, Part::Lists];

/// The inode and the time of the last change of each file of a part. The modification time is not used, because a
/// deployment tool may keep it.
type Version = Vec<Option<(u64, i64, i64)>>;

/// The content of the TLS files.
#[derive(Clone, Debug)]
struct Content {
    own: Arc<CertifiedKey>,
    authorities: Option<Authorities>,
    revoked: Arc<RevocationLists>,
    /// Whether all clients are refused, because a file that cannot be loaded may revoke any of them.
    is_suspended: bool,
}

impl Content {
    /// Returns the name of an authority whose key has signed none of the revocation lists, if there are any lists.
    fn unlisted_authority(&self) -> Option<String> {
        let Authorities { roots, names } = self.authorities.as_ref().filter(|_| !self.revoked.is_empty())?;
        let position = roots.roots.iter().position(|root| !self.revoked.has_list_of(root))?;
        names.get(position).cloned()
    }
}

/// The content of the TLS files, with everything that is built from it.
#[derive(Debug)]
struct Loaded {
    content: Content,
    /// The configuration for handshakes. It has its own session cache, so no session survives a reload.
    config: Arc<ServerConfig>,
    verifier: Option<Arc<dyn ClientCertVerifier>>,
    unlisted_authority: Option<String>,
}

impl Loaded {
    /// Describes a fault of the authorities or the revocation lists that locks out clients.
    fn warning(&self) -> Option<String> {
        if self.content.is_suspended {
            return Some(
                "the API server rejects all clients until tls_client_ca and tls_client_crl can be loaded"
                    .to_owned(),
            );
        }
        if let Some(issuer) = &self.content.revoked.outdated_issuer {
            return Some(format!(
                "the revocation list of {issuer} in tls_client_crl is older than the one in use, which stays in force. \
                 Fetch the current list before you restart the node, because a restart would undo the later revocations"
            ));
        }
        let problem = if self.content.revoked.is_overdue() {
            "a revocation list in tls_client_crl is about to expire or has expired".to_owned()
        } else if let Some(authority) = &self.unlisted_authority {
            format!("tls_client_crl has no revocation list of {authority}")
        } else {
            return Some(format!(
                "tls_client_crl has lost a revocation list of {}, so the API server may reject valid clients, and will \
                 miss later revocations. Put the list back. If you have removed it on purpose, restart the node",
                self.content.revoked.dropped_issuer()?
            ));
        };
        Some(format!(
            "{problem}, and the API server rejects all clients of an authority without a current list. Replace the file"
        ))
    }
}

impl TlsFiles {
    /// Checks that a server can load these files. Returns a warning if an authority's revocation list is missing,
    /// is about to expire or has expired.
    ///
    /// # Errors
    /// Fails if a file is missing or invalid, or if the key does not belong to the certificate.
    pub fn check(&self) -> Result<Option<String>, TlsError> {
        Ok(self.load()?.warning())
    }

    fn load(&self) -> Result<Loaded, TlsError> {
        let revoked = self.revoked(&RevocationLists::default())?;
        self.build(Content {
            own: self.own()?,
            authorities: self.authorities()?,
            revoked,
            is_suspended: false,
        })
    }

    /// Reads one part again, and keeps the others as they are in `content`.
    fn reload(&self, part: Part, content: Content) -> Result<Loaded, TlsError> {
        self.build(match part {
            Part::Own => Content { own: self.own()?, ..content },
            Part::Authorities => Content { authorities: self.authorities()?, ..content },
            Part::Lists => Content { revoked: self.revoked(&content.revoked)?, ..content },
        })
    }

    fn version(&self, part: Part) -> Version {
        let paths = match part {
            Part::Own => [Some(&self.certificate), Some(&self.key)],
            Part::Authorities => [self.client_ca.as_ref(), None],
            Part::Lists => [self.client_crl.as_ref(), None],
        };
        let files = paths.into_iter().flatten().map(|path| path.metadata().ok());
        files.map(|file| file.map(|file| (file.ino(), file.ctime(), file.ctime_nsec()))).collect()
    }

    fn own(&self) -> Result<Arc<CertifiedKey>, TlsError> {
        let Self { certificate, key: key_file, .. } = self;
        let key = pem::private_key(&read(key_file)?).map_err(in_file(key_file))?;
        let own = CertifiedKey::from_der(certificates(certificate)?, key, &aws_lc_rs::default_provider());
        own.map(Arc::new).map_err(|error| in_file(certificate)(explain_own_certificate(&error)))
    }

    fn authorities(&self) -> Result<Option<Authorities>, TlsError> {
        let Some(path) = self.client_ca.as_deref() else { return Ok(None) };
        let mut roots = RootCertStore::empty();
        let mut names = Vec::new();
        for certificate in certificates(path)? {
            names.push(name_of(&certificate));
            roots.add(certificate).map_err(in_file(path))?;
        }
        Ok(Some(Authorities { roots: Arc::new(roots), names }))
    }

    fn revoked(&self, previous: &RevocationLists) -> Result<Arc<RevocationLists>, TlsError> {
        let Some(path) = self.client_crl.as_deref() else { return Ok(Arc::default()) };
        let encoded = pem::revocation_lists(&read(path)?).map_err(in_file(path))?;
        RevocationLists::parse(&encoded, previous).map(Arc::new).map_err(in_file(path))
    }

    fn build(&self, content: Content) -> Result<Loaded, TlsError> {
        let config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
            .with_safe_default_protocol_versions()
            .map_err(in_file(&self.certificate))?;
        let verifier = self.verifier(&content)?;
        let config = match &verifier {
            None => config.with_no_client_auth(),
            Some(verifier) => config.with_client_cert_verifier(Arc::clone(verifier)),
        };
        let mut config =
            config.with_cert_resolver(Arc::new(SingleCertAndKey::from(Arc::clone(&content.own))));
        config.alpn_protocols = vec![ALPN_HTTP2.to_vec(), b"http/1.1".to_vec()];
        Ok(Loaded {
            unlisted_authority: content.unlisted_authority(),
            content,
            config: Arc::new(config),
            verifier,
        })
    }

    fn verifier(&self, content: &Content) -> Result<Option<Arc<dyn ClientCertVerifier>>, TlsError> {
        let client_crl = self.client_crl.as_deref();
        let (Some(Authorities { roots, .. }), Some(client_ca)) =
            (&content.authorities, self.client_ca.as_deref())
        else {
            let why = "a revocation list needs the authorities of client certificates. Set tls_client_ca";
            return client_crl.map_or(Ok(None), |path| Err(in_file(path)(why)));
        };
        // No certificate passes an empty set of lists.
        let lists = if content.is_suspended {
            Some(Arc::default())
        } else {
            client_crl.map(|_| Arc::clone(&content.revoked))
        };
        let verifier = ClientVerifier::build(Arc::clone(roots), lists);
        verifier.map(Some).map_err(in_file(client_ca))
    }
}

/// The result of one periodic check of the TLS files.
#[derive(Clone, Copy, Debug)]
pub struct TlsPoll {
    /// Whether a changed file was loaded.
    pub has_reloaded: bool,
    /// Whether the files need the operator's attention. The log has the cause.
    pub is_stale: bool,
}

/// The TLS files of one listener, and their current content.
#[derive(Debug)]
pub struct Tls {
    files: TlsFiles,
    /// The version of each part when it was first loaded.
    first_seen: [Version; 3],
    current: watch::Sender<Loaded>,
}

impl Tls {
    /// Loads the files.
    ///
    /// # Errors
    /// Fails as [`TlsFiles::check`] does.
    pub fn load(files: TlsFiles) -> Result<Self, TlsError> {
        let first_seen = PARTS.map(|part| files.version(part));
        let current = watch::Sender::new(files.load()?);
        Ok(Self { files, first_seen, current })
    }

    /// Returns a handle that sees every later reload.
    #[must_use]
    pub fn current(&self) -> CurrentTls {
        CurrentTls(self.current.subscribe())
    }

    /// Reloads the files on every change, and logs each problem with them once. It passes the result of every check to
    /// `report`, and never returns.
    pub async fn follow_files(&self, report: impl Fn(TlsPoll)) {
        let mut seen = self.first_seen.clone();
        let mut logged = Vec::new();
        let mut failed_checks = 0_u32;
        loop {
            let previous = seen.clone();
            let failures = self.reload(&mut seen);
            let has_reloaded = seen != previous;
            if has_reloaded {
                tracing::info!("reloaded the API server's TLS certificates, because their files changed");
            }
            let may_miss_revocation = failures.iter().any(|(part, _)| !matches!(part, Part::Own));
            failed_checks = if may_miss_revocation { failed_checks.saturating_add(1) } else { 0 };
            let mut problems: Vec<_> = failures.into_iter().map(|(_, problem)| problem).collect();
            problems.extend(
                self.set_suspended(failed_checks > GRACE_CHECKS).err().map(|error| error.to_string()),
            );
            problems.extend(self.current.borrow().warning());
            for problem in problems.iter().filter(|problem| !logged.contains(*problem)) {
                tracing::warn!("{problem}");
            }
            report(TlsPoll { has_reloaded, is_stale: !problems.is_empty() });
            logged = problems;
            tokio::time::sleep(CHECK_EVERY).await;
        }
    }

    fn set_suspended(&self, is_suspended: bool) -> Result<(), TlsError> {
        let content = self.current.borrow().content.clone();
        if content.is_suspended != is_suspended {
            self.current.send_replace(self.files.build(Content { is_suspended, ..content })?);
        }
        Ok(())
    }

    /// Loads the parts whose versions differ from `seen`, and describes the failures. If only one of the certificate and
    /// its key has been replaced so far, the old ones stay until the next try.
    fn reload(&self, seen: &mut [Version; 3]) -> Vec<(Part, String)> {
        let mut failures = Vec::new();
        for (part, seen) in PARTS.into_iter().zip(seen) {
            let version = self.files.version(part);
            if version == *seen {
                continue;
            }
            let content = self.current.borrow().content.clone();
            match self.files.reload(part, content) {
                Ok(loaded) => {
                    self.current.send_replace(loaded);
                    *seen = version;
                }
                Err(error) => failures
                    .push((part, format!("cannot reload a changed TLS file, and will retry: {error}"))),
            }
        }
        failures
    }
}

/// A handle to the current content of a listener's TLS files.
#[derive(Debug)]
pub struct CurrentTls(watch::Receiver<Loaded>);

impl CurrentTls {
    /// Returns the configuration for a handshake.
    #[must_use]
    pub fn handshake_config(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.0.borrow().config)
    }

    /// Returns the verifier of client certificates, if clients need one.
    pub(crate) fn verifier(&mut self) -> Option<Arc<dyn ClientCertVerifier>> {
        self.0.borrow_and_update().verifier.clone()
    }

    /// Waits for a reload after the latest call of [`Self::verifier`].
    pub(crate) async fn reloaded(&mut self) {
        if self.0.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
    }
}
