//! Provides TLS with rustls. Certificates and revocation lists are reloaded when their files change.

use crate::api_monitor::PortMonitor;
use crate::audit::Event;
use quorate_input::{FileKind, pem};
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{RootCertStore, ServerConfig};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::sync::watch;
use tokio_rustls::TlsAcceptor;
use x509_cert::Certificate;
use x509_cert::crl::CertificateList;
use x509_cert::der::Decode;

/// The ALPN protocol name of HTTP/2.
pub(crate) const HTTP2: &[u8] = b"h2";

/// How often the certificate files are checked for changes.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// A revocation list counts as overdue in the last of so many parts of its validity. Authorities publish the next one earlier.
const VALIDITY_PARTS: u32 = 20;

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

/// The certificate revocation lists (CRLs) in one file.
#[derive(Clone, Debug, Default)]
struct RevocationLists {
    lists: Vec<CertificateRevocationListDer<'static>>,
    /// The names of the lists' authorities.
    issuers: BTreeSet<String>,
    /// The time of issue of each authority's last list, also from earlier versions of the file.
    issued: BTreeMap<String, SystemTime>,
    /// The time from which the first of the lists is overdue.
    overdue: Option<SystemTime>,
}

impl RevocationLists {
    /// Reads the lists that are to replace `previous`. It refuses an older list, which may undo a revocation.
    fn read(path: &Path, previous: &Self) -> Result<Self, TlsError> {
        let mut all = Self { issued: previous.issued.clone(), ..Self::default() };
        for der in pem::revocation_lists(&read(path)?).map_err(bad(path))? {
            let Ok(CertificateList { tbs_cert_list: list, .. }) = CertificateList::from_der(&der) else {
                return Err(bad(path)(
                    "a revocation list is damaged or is not of version 2. With `openssl ca`, set `crlnumber` in its \
                     configuration",
                ));
            };
            let (issuer, start) = (list.issuer.to_string(), list.this_update.to_system_time());
            // rustls would consult only the first, which may be the outdated one.
            if !all.issuers.insert(issuer.clone()) {
                return Err(bad(path)(format!(
                    "there are two revocation lists of {issuer}. Keep the newer one"
                )));
            }
            // A date that is still in the future comes from a wrong clock, and must not block the next lists.
            let before = all.issued.insert(issuer.clone(), start);
            if before.is_some_and(|before| start < before && before <= SystemTime::now()) {
                return Err(bad(path)(format!(
                    "the revocation list of {issuer} is older than one that was in use"
                )));
            }
            let end = list.next_update.map(|time| time.to_system_time());
            let overdue = end.map(|end| end - end.duration_since(start).unwrap_or_default() / VALIDITY_PARTS);
            all.overdue = all.overdue.into_iter().chain(overdue).min();
            all.lists.push(der.into());
        }
        Ok(all)
    }
}

/// The authorities of client certificates.
#[derive(Clone, Debug)]
struct Authorities {
    roots: Arc<RootCertStore>,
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

/// The inode and the time of the last change of each file of a part. A deployment tool may keep the modification time.
type Version = Vec<Option<(u64, i64, i64)>>;

/// The content of the TLS files.
#[derive(Clone, Debug)]
struct Content {
    own: Arc<CertifiedKey>,
    authorities: Option<Authorities>,
    revoked: RevocationLists,
}

impl Content {
    /// Describes a revocation list whose expiry or absence locks out the clients of an authority.
    fn warning(&self) -> Option<String> {
        let RevocationLists { issuers, overdue, .. } = &self.revoked;
        let mut names = self.authorities.iter().flat_map(|authorities| &authorities.names);
        let problem = if overdue.is_some_and(|time| time <= SystemTime::now()) {
            "a revocation list in tls_client_crl is about to expire or has expired".to_owned()
        } else {
            let name = names.find(|name| !issuers.is_empty() && !issuers.contains(*name))?;
            format!("tls_client_crl has no revocation list of {name}")
        };
        Some(format!(
            "{problem}, and the API server rejects all clients of an authority without a current list. Replace the file"
        ))
    }
}

/// The content of the TLS files, with everything that is built from it.
#[derive(Debug)]
struct Loaded {
    content: Content,
    /// The configuration for handshakes. It has its own session cache, so no session survives a reload.
    config: Arc<ServerConfig>,
    verifier: Option<Arc<dyn ClientCertVerifier>>,
}

impl TlsFiles {
    /// Checks that a server can load these files. Returns a warning if an authority's revocation list is missing,
    /// is about to expire or has expired.
    ///
    /// # Errors
    /// Fails if a file is missing or invalid, or if the key does not belong to the certificate.
    pub fn check(&self) -> Result<Option<String>, TlsError> {
        Ok(self.load()?.content.warning())
    }

    fn load(&self) -> Result<Loaded, TlsError> {
        let revoked = self.revoked(&RevocationLists::default())?;
        self.build(Content { own: self.own()?, authorities: self.authorities()?, revoked })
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
        let key = pem::private_key(&read(key_file)?).map_err(bad(key_file))?;
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(bad(key_file))?;
        let own = CertifiedKey::from_der(certificates(certificate)?, key, &aws_lc_rs::default_provider());
        own.map(Arc::new).map_err(bad(certificate))
    }

    fn authorities(&self) -> Result<Option<Authorities>, TlsError> {
        let Some(path) = self.client_ca.as_deref() else { return Ok(None) };
        let (mut roots, mut names) = (RootCertStore::empty(), Vec::new());
        for certificate in certificates(path)? {
            let parsed = Certificate::from_der(&certificate).ok();
            names.extend(parsed.map(|parsed| parsed.tbs_certificate.subject.to_string()));
            roots.add(certificate).map_err(bad(path))?;
        }
        Ok(Some(Authorities { roots: Arc::new(roots), names }))
    }

    fn revoked(&self, previous: &RevocationLists) -> Result<RevocationLists, TlsError> {
        let lists = self.client_crl.as_deref().map(|path| RevocationLists::read(path, previous));
        Ok(lists.transpose()?.unwrap_or_default())
    }

    fn build(&self, content: Content) -> Result<Loaded, TlsError> {
        let config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
            .with_safe_default_protocol_versions()
            .map_err(bad(&self.certificate))?;
        let verifier = self.verifier(&content)?;
        let config = match &verifier {
            None => config.with_no_client_auth(),
            Some(verifier) => config.with_client_cert_verifier(Arc::clone(verifier)),
        };
        let mut config =
            config.with_cert_resolver(Arc::new(SingleCertAndKey::from(Arc::clone(&content.own))));
        config.alpn_protocols = vec![HTTP2.to_vec(), b"http/1.1".to_vec()];
        Ok(Loaded { content, config: Arc::new(config), verifier })
    }

    /// Builds the verifier of client certificates. If there are any lists, it refuses every chain in which an authority
    /// has no list or an expired one.
    fn verifier(&self, content: &Content) -> Result<Option<Arc<dyn ClientCertVerifier>>, TlsError> {
        let client_crl = self.client_crl.as_deref();
        let (Some(Authorities { roots, .. }), Some(client_ca)) =
            (&content.authorities, self.client_ca.as_deref())
        else {
            let why = "a revocation list needs the authorities of client certificates. Set tls_client_ca";
            return client_crl.map_or(Ok(None), |path| Err(bad(path)(why)));
        };
        let provider = Arc::new(aws_lc_rs::default_provider());
        let builder = WebPkiClientVerifier::builder_with_provider(Arc::clone(roots), provider);
        let verifier =
            builder.with_crls(content.revoked.lists.clone()).enforce_revocation_expiration().build();
        verifier.map(Some).map_err(bad(client_crl.unwrap_or(client_ca)))
    }
}

/// The TLS files of one listener, and their current content.
#[derive(Debug)]
pub(crate) struct Tls {
    files: TlsFiles,
    /// The version of each part when it was first loaded.
    first_seen: [Version; 3],
    current: watch::Sender<Loaded>,
}

impl Tls {
    pub(crate) fn load(files: TlsFiles) -> Result<Self, TlsError> {
        let first_seen = PARTS.map(|part| files.version(part));
        let current = watch::Sender::new(files.load()?);
        Ok(Self { files, first_seen, current })
    }

    pub(crate) fn current(&self) -> CurrentTls {
        CurrentTls(self.current.subscribe())
    }

    /// Reloads the files on every change, and logs each problem with them once. It never returns.
    pub(crate) async fn follow_files(&self, monitor: &PortMonitor) {
        let (mut seen, mut logged) = (self.first_seen.clone(), Vec::new());
        loop {
            let mut problems = self.reload(&mut seen, monitor);
            problems.extend(self.current.borrow().content.warning());
            for problem in problems.iter().filter(|problem| !logged.contains(*problem)) {
                tracing::warn!("{problem}");
            }
            monitor.set_tls_stale(!problems.is_empty());
            logged = problems;
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    /// Loads the parts whose versions differ from `seen`, and describes the failures. If only one of the certificate and
    /// its key has been replaced so far, the old ones stay until the next try.
    fn reload(&self, seen: &mut [Version; 3], monitor: &PortMonitor) -> Vec<String> {
        let (mut failures, mut has_reloaded) = (Vec::new(), false);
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
                    has_reloaded = true;
                }
                Err(error) => failures.push(format!(
                    "cannot reload a changed TLS file, so the API server keeps its previous content and will retry: \
                     {error}"
                )),
            }
        }
        if has_reloaded {
            tracing::info!("reloaded the API server's TLS certificates, because their files changed");
            monitor.note(Event::new("tls_reloaded"));
        }
        failures
    }
}

/// A handle to the current content of a listener's TLS files.
#[derive(Debug)]
pub(crate) struct CurrentTls(watch::Receiver<Loaded>);

impl CurrentTls {
    pub(crate) fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(Arc::clone(&self.0.borrow().config))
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

#[cfg(test)]
mod tests {
    use super::*;
    use rcgen::{
        BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer, IsCa,
        KeyIdMethod, KeyPair, date_time_ymd,
    };

    #[test]
    fn a_reload_refuses_a_list_that_is_older_than_the_one_in_use() {
        let folder = tempfile::tempdir().unwrap();
        let (own, crl) = (folder.path().join("authority.pem"), folder.path().join("list.crl"));
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let authority = CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap();
        std::fs::write(&own, authority.pem() + authority.key().serialize_pem().as_str()).unwrap();
        let issue = |year| {
            let list = CertificateRevocationListParams {
                this_update: date_time_ymd(year, 1, 1),
                next_update: date_time_ymd(4000, 1, 1),
                crl_number: 1.into(),
                issuing_distribution_point: None,
                revoked_certs: Vec::new(),
                key_identifier_method: KeyIdMethod::Sha256,
            };
            std::fs::write(&crl, list.signed_by(&authority).unwrap().der()).unwrap();
        };
        let files = TlsFiles {
            certificate: own.clone(),
            key: own.clone(),
            client_ca: Some(own),
            client_crl: Some(crl.clone()),
        };
        issue(2020);
        let mut content = files.load().unwrap().content;
        for (year, is_accepted) in [(2019, false), (2020, true), (3000, true), (2021, true), (2020, false)] {
            issue(year);
            let reloaded = files.reload(Part::Lists, content.clone());
            assert_eq!(reloaded.is_ok(), is_accepted, "{year}");
            content = reloaded.map_or(content, |loaded| loaded.content);
        }
    }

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
