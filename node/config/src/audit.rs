//! The settings of the audit log.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::retention::DISK_RESERVE_BYTES;
use quorate_access::audit::{AuditLog, DIRECTORY, Space};
use std::path::Path;

/// The lowest value of `audit_bytes`. A smaller log would hold only a few pages of record ids.
const BYTES_MIN: u64 = 16 * 1024 * 1024;

impl ConfigFile {
    /// Returns the audit log of the node in `home`, which may be disabled. This touches no file.
    pub(crate) fn audit_log(&self, home: &Path) -> Result<AuditLog, ConfigError> {
        let space = self.audit_space()?;
        let is_enabled = self.audit.unwrap_or(self.vault.is_some());
        Ok(if is_enabled { AuditLog::new(home.join(DIRECTORY), space) } else { AuditLog::default() })
    }

    fn audit_space(&self) -> Result<Space, ConfigError> {
        match self.audit_bytes {
            None => {
                Ok(Space::KeepAll { reserve_bytes: self.disk_reserve_bytes.unwrap_or(DISK_RESERVE_BYTES) })
            }
            Some(bytes_max @ BYTES_MIN..) => Ok(Space::Rotate { bytes_max }),
            Some(bytes) => {
                Err(ConfigError::Invalid(format!("audit_bytes is {bytes}, but must be at least {BYTES_MIN}")))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vault_has_an_audit_log_unless_it_is_turned_off() {
        let load = |text: &str| toml::from_str::<ConfigFile>(text).unwrap().audit_log(Path::new("home"));
        let vault = format!("[vault]\norganisation = '{:064}'", 1);
        let texts = [String::new(), "audit = true".to_owned(), format!("audit = false\n{vault}"), vault];
        assert_eq!(texts.map(|text| load(&text).unwrap().is_enabled()), [false, true, false, true]);
        assert!(load(&format!("audit_bytes = {BYTES_MIN}")).is_ok());
        let error = load(&format!("audit_bytes = {}", BYTES_MIN - 1)).unwrap_err().to_string();
        assert!(error.contains("audit_bytes"), "{error}");
    }

    #[test]
    fn entries_are_removed_only_with_a_size_limit() {
        let space = |text: &str| toml::from_str::<ConfigFile>(text).unwrap().audit_space().unwrap();
        assert_eq!(space("disk_reserve_bytes = 7"), Space::KeepAll { reserve_bytes: 7 });
        assert_eq!(space("audit_bytes = 20000000"), Space::Rotate { bytes_max: 20_000_000 });
    }
}
