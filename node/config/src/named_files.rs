//! The files that settings name, such as TLS certificates. A node under `quorate supervise` reads the
//! supervisor's clean copies in their place, because an intruder cannot have changed those.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::peers::configured;
use crate::workers::workers;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Returns the name that the copy of a file has among the clean (tamper-proof) copies that the node's
/// supervisor process keeps. `named` is the path as the setting gives it.
pub fn clean_copy_name(named: &Path) -> String {
    format!("file-{:.32}", blake3::hash(named.as_os_str().as_encoded_bytes()).to_hex().as_str())
}

/// Returns the tamper-proof copy of a file that the node's supervisor process keeps in `clean`, if there is
/// one. The supervisor does not copy a file that the node cannot write.
pub(crate) fn clean_copy(clean: Option<&Path>, named: &Path) -> Option<PathBuf> {
    clean.map(|clean| clean.join(clean_copy_name(named))).filter(|copy| copy.symlink_metadata().is_ok())
}

/// Returns the path to open for a setting. That is a supervisor's copy in `clean`, or else the path from `home`.
pub(crate) fn find_named(home: &Path, clean: Option<&Path>, named: &Path) -> PathBuf {
    clean_copy(clean, named).unwrap_or_else(|| home.join(named))
}

impl ConfigFile {
    /// Returns the paths that the settings name, by setting. The key of the private data vault is left out,
    /// because it must never be copied.
    pub fn named_files(&self) -> BTreeMap<String, Vec<PathBuf>> {
        let one = |path: &Option<PathBuf>| path.clone().map(|path| vec![path]);
        let settings = [
            ("tls_certificate", one(&self.tls_certificate)),
            ("tls_key", one(&self.tls_key)),
            ("tls_client_ca", one(&self.tls_client_ca)),
            ("tls_client_crl", one(&self.tls_client_crl)),
            ("signer_identity", one(&self.signer_identity)),
            ("signer_ca", one(&self.signer_ca)),
            ("demo_accounts", self.demo_accounts.clone()),
            ("sso", self.sso.as_ref().map(quorate_access::sso::SsoSettings::files)),
        ];
        settings.into_iter().filter_map(|(name, paths)| Some((name.to_owned(), paths?))).collect()
    }

    /// Validates the settings that do not depend on other files.
    ///
    /// # Errors
    /// Fails for the first setting with which a node would not start.
    pub fn validate(&self) -> Result<(), ConfigError> {
        self.ledger()?;
        self.retention()?;
        workers(self.workers)?;
        self.check_hosts_and_origins()?;
        self.check_sso()?;
        self.vault_config(Path::new(""))?;
        configured(self.peers.as_deref()).map(drop)
    }
}
