//! The `[sso]` table of `config.toml`, which makes a node accept the tokens of an OpenID Connect provider.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::named_files::find_named;
use quorate_access::sso::{Sso, SsoError, SsoSettings};
use std::path::Path;

impl ConfigFile {
    /// Validates the `[sso]` table without reading any file.
    pub(crate) fn check_sso(&self) -> Result<(), ConfigError> {
        self.sso.iter().try_for_each(SsoSettings::validate).map_err(|error| invalid(&error))
    }

    /// Validates the `[sso]` table and reads the files that it names, without contacting the provider. Relative paths start at
    /// `home`, and a supervisor's copy in `clean` replaces its original.
    pub(crate) fn load_sso(&self, home: &Path, clean: Option<&Path>) -> Result<Option<Sso>, ConfigError> {
        let find = |named: &Path| find_named(home, clean, named);
        let sso = self.sso.as_ref().map(|settings| Sso::new(settings, find));
        sso.transpose().map_err(|error| invalid(&error))
    }
}

fn invalid(error: &SsoError) -> ConfigError {
    ConfigError::Invalid(format!("[sso]: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::named_files::clean_copy_name;

    const TABLE: &str = "[sso]\nissuer = 'https://login.example'\naudience = 'node'\n";
    const RULE: &str = "[[sso.rule]]\nwhen = { 'realm_access.roles' = 'auditor' }\nread = true\n";

    fn settings(rest: &str) -> ConfigFile {
        toml::from_str(&format!("{TABLE}{rest}")).unwrap()
    }

    #[test]
    fn the_table_is_checked_with_its_files_and_without_the_provider() {
        assert!(settings("").validate().unwrap_err().to_string().starts_with("[sso]: no login"));
        assert!(toml::from_str::<ConfigFile>(&format!("{TABLE}[[sso.rule]]\nread = true")).is_err());

        let home = tempfile::tempdir().unwrap();
        let clean = tempfile::tempdir().unwrap();
        let load = |settings: &ConfigFile| {
            let sso = settings.load_sso(home.path(), Some(clean.path()));
            sso.map(|sso| format!("{sso:?}")).map_err(|error| error.to_string())
        };
        std::fs::write(home.path().join("empty"), "\n").unwrap();
        assert!(load(&settings(&format!("ca_file = 'empty'\n{RULE}"))).unwrap_err().contains("ca_file"));
        let explorer =
            "explorer = { url = 'https://node.example', client_id = 'a', client_secret_file = 'empty' }";
        let with_secret = settings(&format!("{explorer}\n{RULE}"));
        assert!(load(&with_secret).unwrap_err().contains("must contain the client secret"));
        assert_eq!(with_secret.named_files()["sso"], [Path::new("empty")]);
        std::fs::write(clean.path().join(clean_copy_name("empty".as_ref())), "hunter2\n").unwrap();
        assert!(!load(&with_secret).unwrap().contains("hunter2"));
    }

    #[test]
    fn the_examples_of_the_manual_are_valid_and_safe() {
        let manual = include_str!("../../../docs/operating/single-sign-on.md");
        let examples = manual.split("```toml").skip(1).filter_map(|rest| rest.split("```").next());
        let settings: ConfigFile = toml::from_str(&examples.collect::<String>()).unwrap();
        settings.validate().unwrap();
        assert!(settings.sso.unwrap().warnings().is_empty());
    }
}
