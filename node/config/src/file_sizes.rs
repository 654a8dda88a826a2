//! Checks the size of the files that a node reads only after it has opened its ledger, which can take long.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::named_files::find_named;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use std::path::Path;

/// Rejects a certificate, TLS key or admin token that is too long. Nothing is read, because a pipe can be read only once.
/// `clean` is the directory with the supervisor's tamper-proof copies of the files, if the node is supervised.
pub(crate) fn check(home: &Path, clean: Option<&Path>, settings: &ConfigFile) -> Result<(), ConfigError> {
    let ConfigFile { tls_certificate, tls_key, tls_client_ca, signer_identity, signer_ca, .. } = settings;
    let pem = [tls_certificate, tls_key, tls_client_ca, &settings.tls_client_crl, signer_identity, signer_ca];
    let pem = pem.into_iter().flatten().map(|name| (find_named(home, clean, name), FileKind::PEM));
    let token = settings.admin_listen.map(|_| (home.join("admin.token"), FileKind::SECRET));
    for (path, kind) in pem.chain(token) {
        if path.metadata().is_ok_and(|file| file.len() > kind.bytes_max() as u64) {
            return Err(ConfigError::in_file(&path, kind.too_long()));
        }
    }
    Ok(())
}
