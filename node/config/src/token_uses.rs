//! The time of each API token's latest use (`HOME/data/token-uses.json`).
//!
//! The file is under `data/`, because a supervised node cannot write its `tokens.toml`. It never affects access, so a
//! damaged one is ignored.

use crate::error::ConfigError;
use quorate_access::Token;
use quorate_input::FileKind;
use quorate_platform::{ErrorContext, files};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// The time by which the file may lag behind a token's latest use while the node runs.
const LAG: Duration = Duration::from_secs(60);

/// The recorded times at which a node's API tokens were last used.
#[derive(Clone, Debug)]
pub struct TokenUses {
    path: PathBuf,
    /// The times by the tokens' hashes, so that a new token with an old name starts unused.
    times: BTreeMap<String, SystemTime>,
}

impl TokenUses {
    /// Reads the times of the node in `home`. There are none if the file is missing or damaged.
    #[must_use]
    pub fn load(home: &Path) -> Self {
        let path = home.join("data/token-uses.json");
        let text = path.is_file().then(|| files::read_as(&path, FileKind::TOKENS).ok()).flatten();
        let saved = text.and_then(|text| serde_json::from_str::<BTreeMap<String, String>>(&text).ok());
        let parse = |(hash, time): (String, String)| Some((hash, humantime::parse_rfc3339(&time).ok()?));
        Self { times: saved.into_iter().flatten().filter_map(parse).collect(), path }
    }

    /// Returns the time of a token's latest recorded use.
    #[must_use]
    pub fn of(&self, token: &Token) -> Option<SystemTime> {
        self.times.get(&token.blake3.to_ascii_lowercase()).copied()
    }

    /// Takes over the times from `LiveTokens::last_uses` if they are worth a write, and returns whether they are. That
    /// is so after a token's first use, and after a use a minute later than the recorded one. With `is_final`, any new
    /// use counts.
    pub fn update(&mut self, live: &BTreeMap<String, Option<SystemTime>>, is_final: bool) -> bool {
        let lag = if is_final { Duration::ZERO } else { LAG };
        let is_due = live.iter().any(|(hash, used)| match (used, self.times.get(hash)) {
            (None, _) => false,
            (Some(_), None) => true,
            (Some(used), Some(saved)) => !used.duration_since(*saved).is_ok_and(|later| later <= lag),
        });
        if is_due {
            let latest = |(hash, used): (&String, &Option<SystemTime>)| {
                Some((hash.clone(), used.or(self.times.get(hash).copied())?))
            };
            self.times = live.iter().filter_map(latest).collect();
        }
        is_due
    }

    /// Writes the times to the file.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn save(&self) -> Result<(), ConfigError> {
        let text = |time: &SystemTime| humantime::format_rfc3339_seconds(*time).to_string();
        let times: BTreeMap<_, _> = self.times.iter().map(|(hash, time)| (hash, text(time))).collect();
        // An intruder may have left a link to a key file here, and the supervisor's periodic cleanup does not remove it.
        if self.path.is_symlink() {
            std::fs::remove_file(&self.path).map_err(ConfigError::file("remove", &self.path))?;
        }
        Ok(files::replace(&self.path, serde_json::json!(times).to_string().as_bytes())?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    fn at(seconds: u64) -> Option<SystemTime> {
        SystemTime::UNIX_EPOCH.checked_add(Duration::from_secs(seconds))
    }

    #[test]
    fn uses_are_written_at_most_once_a_minute_and_outlast_a_restart() {
        let home = tempfile::tempdir().unwrap();
        fs::create_dir(home.path().join("data")).unwrap();
        let busy = Token::new("busy", "a", true, true);
        let idle = Token::new("idle", "b", true, true);
        let live = |of_busy, of_idle| {
            BTreeMap::from([(busy.blake3.clone(), of_busy), (idle.blake3.clone(), of_idle)])
        };
        let mut uses = TokenUses::load(home.path());
        assert!(!uses.update(&live(None, None), true));
        assert!(uses.update(&live(at(100), at(90)), false));
        assert!(!uses.update(&live(at(160), at(90)), false));
        assert!(uses.update(&live(at(160), at(90)), true));
        uses.save().unwrap();

        let mut uses = TokenUses::load(home.path());
        assert!(uses.update(&live(at(221), None), false));
        assert_eq!((uses.of(&busy), uses.of(&idle)), (at(221), at(90)));
        assert!(uses.update(&BTreeMap::from([(busy.blake3.clone(), at(300))]), false));
        assert_eq!(uses.of(&idle), None, "it was removed");
    }

    #[test]
    fn a_planted_link_is_replaced_and_its_target_stays() {
        let home = tempfile::tempdir().unwrap();
        fs::create_dir(home.path().join("data")).unwrap();
        let key = home.path().join("key.json");
        fs::write(&key, "a key").unwrap();
        std::os::unix::fs::symlink(&key, home.path().join("data/token-uses.json")).unwrap();
        TokenUses::load(home.path()).save().unwrap();
        assert_eq!(fs::read_to_string(key).unwrap(), "a key");
    }
}
