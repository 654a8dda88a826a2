//! Reloads the API tokens, the webhooks and the `peers` setting while the node runs.
//!
//! A file is loaded only when two consecutive polls find it unchanged. A file that is invalid, empty or
//! missing leaves the previous state in force and is logged once. A supervised node watches the supervisor's
//! clean copies, so a change takes effect when the operator accepts it.

use crate::api_tokens::{self, TokenEntry};
use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::peers::{PeerConfig, configured};
use crate::vault::VaultTable;
use crate::webhooks;
use quorate_rpc::Tokens;
use quorate_webhooks::Target;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The inode, length, and time of the last change (seconds and nanoseconds) of a file. It is `None` for a
/// missing file.
type Version = Option<(u64, u64, i64, i64)>;

fn version(path: &Path) -> Version {
    path.metadata().ok().map(|file| (file.ino(), file.len(), file.ctime(), file.ctime_nsec()))
}

#[derive(Clone, Debug)]
struct WatchedFile {
    path: PathBuf,
    /// The file's version at the last poll.
    seen: Version,
    /// The version of the file that is currently applied.
    applied: Version,
    /// The last error in loading the file that has been logged.
    problem: Option<String>,
}

impl WatchedFile {
    fn new(path: PathBuf) -> Self {
        let seen = version(&path);
        Self { path, seen, applied: seen, problem: None }
    }

    /// Returns the result of `load` if the file has a new, complete and valid version. `if_empty` is the advice for an
    /// empty or missing file.
    fn poll<T>(&mut self, if_empty: &str, load: impl FnOnce() -> Result<T, ConfigError>) -> Option<T> {
        let now = version(&self.path);
        if std::mem::replace(&mut self.seen, now) != now || self.applied == now {
            return None;
        }
        let has_content = self.path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0);
        let loaded = if has_content {
            load().map_err(|error| error.to_string())
        } else {
            Err(format!("the file is empty or missing. {if_empty}"))
        };
        if version(&self.path) != now {
            return None;
        }
        match loaded {
            Ok(value) => {
                (self.applied, self.problem) = (now, None);
                Some(value)
            }
            // The file is loaded again at the next look, because the cause may pass, such as a lack of file descriptors.
            Err(problem) => {
                if self.problem.as_ref() != Some(&problem) {
                    let file = self.path.display();
                    tracing::warn!(%file, problem, "cannot reload the file, so its previous content stays in force");
                }
                self.problem = Some(problem);
                None
            }
        }
    }
}

/// A watcher of `tokens.toml`. It never opens an API that requires tokens.
#[derive(Clone, Debug)]
pub struct TokenWatcher {
    folder: PathBuf,
    file: WatchedFile,
    /// Whether the API's calls, apart from those for private data, have needed no token since the node
    /// started.
    is_open: bool,
    entries: Vec<TokenEntry>,
}

impl TokenWatcher {
    /// Starts watching. Call it before the tokens are first loaded, so that no change is missed.
    pub(crate) fn new(folder: &Path) -> Self {
        let file = WatchedFile::new(folder.join("tokens.toml"));
        let is_open = api_tokens::is_open(folder).unwrap_or(false);
        Self {
            folder: folder.to_owned(),
            file,
            is_open,
            entries: api_tokens::entries(folder).unwrap_or_default(),
        }
    }

    /// Returns the tokens that are in force.
    #[must_use]
    pub fn entries(&self) -> &[TokenEntry] {
        &self.entries
    }

    /// Polls the file, and returns the tokens if they are to replace the current ones.
    pub fn poll(&mut self) -> Option<Tokens> {
        let advice = "To revoke all tokens, write `token = []`";
        let mut file = self.file.poll(advice, || Ok(api_tokens::file(&self.folder)?.unwrap_or_default()))?;
        if file.is_open() && !self.is_open {
            tracing::warn!(
                "tokens.toml has `open = true`, but this node has required tokens, so public calls still need one"
            );
        }
        self.is_open &= file.is_open();
        file.open = self.is_open;
        tracing::info!(tokens = file.token.len(), "reloaded the API tokens");
        let tokens = file.tokens();
        self.entries = file.token;
        Some(tokens)
    }
}

/// A watcher of the `[vault]` table (the settings for private data) in `config.toml`, which cannot be
/// reloaded.
#[derive(Clone, Debug)]
pub struct VaultWatcher {
    folder: PathBuf,
    seen: Version,
    table: Option<VaultTable>,
}

impl VaultWatcher {
    pub(crate) fn new(folder: &Path) -> Self {
        let seen = version(&folder.join("config.toml"));
        Self {
            folder: folder.to_owned(),
            seen,
            table: ConfigFile::load(folder).ok().and_then(|file| file.vault),
        }
    }

    /// Polls the file, and logs that a restart is needed if the table has changed.
    pub fn poll(&mut self) {
        let now = version(&self.folder.join("config.toml"));
        if std::mem::replace(&mut self.seen, now) != now
            && let Ok(file) = ConfigFile::load(&self.folder)
            && file.vault != self.table
        {
            tracing::warn!(
                "the [vault] settings in config.toml have changed. Restart the node to apply them"
            );
            self.table = file.vault;
        }
    }
}

/// A watcher of `webhooks.toml`.
#[derive(Clone, Debug)]
pub struct WebhookWatcher {
    folder: PathBuf,
    file: WatchedFile,
}

impl WebhookWatcher {
    /// Starts watching. Call it before the webhook targets are first loaded, so that no change is missed.
    pub(crate) fn new(folder: &Path) -> Self {
        Self { folder: folder.to_owned(), file: WatchedFile::new(folder.join(webhooks::FILE)) }
    }

    /// Polls the file, and returns the webhook targets if they are to replace the current ones.
    pub fn poll(&mut self) -> Option<Vec<Target>> {
        self.file.poll("To remove all webhooks, write `webhook = []`", || webhooks::load(&self.folder))
    }
}

/// A watcher of the `peers` setting in `config.toml`.
#[derive(Clone, Debug)]
pub struct PeerWatcher {
    folder: PathBuf,
    file: WatchedFile,
    peers: Vec<PeerConfig>,
}

impl PeerWatcher {
    /// Starts watching. Returns `None` if `settings` has other peers than the file, because those take precedence.
    pub(crate) fn new(folder: &Path, settings: &ConfigFile) -> Option<Self> {
        let file = WatchedFile::new(folder.join("config.toml"));
        let peers = configured(settings).ok()?;
        (load_peers(folder).ok()? == peers).then(|| Self { folder: folder.to_owned(), file, peers })
    }

    /// Polls the file, and returns the configured peers if they have changed.
    pub fn poll(&mut self) -> Option<Vec<PeerConfig>> {
        let peers = self.file.poll("To remove all peers, write `peers = []`", || load_peers(&self.folder))?;
        (peers != self.peers).then(|| {
            tracing::info!(peers = peers.len(), "reloaded the `peers` setting");
            self.peers.clone_from(&peers);
            peers
        })
    }
}

fn load_peers(folder: &Path) -> Result<Vec<PeerConfig>, ConfigError> {
    configured(&ConfigFile::load(folder)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::crypto::SecretKey;
    use std::fs;

    #[test]
    fn only_a_settled_and_valid_token_file_is_applied() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("tokens.toml");
        let mut watcher = TokenWatcher::new(home.path());
        let mut looks = || [(); 3].map(|()| watcher.poll().is_some());
        assert_eq!(looks(), [false; 3]);
        api_tokens::add(home.path(), "wallet", quorate_rpc::Rights::new(true, true)).unwrap();
        assert_eq!(looks(), [false, true, false]);
        for broken in ["[[token]]\nname = \"wal", ""] {
            fs::write(&path, broken).unwrap();
            assert_eq!(looks(), [false; 3], "{broken}");
        }
        fs::remove_file(&path).unwrap();
        assert_eq!(looks(), [false; 3], "removing the file does not open the API");
        fs::write(&path, "token = []").unwrap();
        assert_eq!(looks(), [false, true, false]);
    }

    #[test]
    fn peers_follow_the_file_unless_they_are_overridden() {
        let home = tempfile::tempdir().unwrap();
        let key = SecretKey::from_seed(&[1; 32]).public();
        let overridden = ConfigFile { peers: Some(vec![key.to_string()]), ..ConfigFile::default() };
        assert!(PeerWatcher::new(home.path(), &overridden).is_none());
        let mut watcher = PeerWatcher::new(home.path(), &ConfigFile::default()).unwrap();
        let mut write = |text: &str| {
            fs::write(home.path().join("config.toml"), text).unwrap();
            assert_eq!(watcher.poll(), None);
            watcher.poll()
        };
        assert_eq!(
            write(&format!("peers = ['{key}']")),
            Some(vec![PeerConfig { network: key, address: None }])
        );
        for broken in ["peers = ['", "peers = ['no key']", ""] {
            assert_eq!(write(broken), None, "{broken}");
        }
        assert_eq!(write("peers = []"), Some(Vec::new()));
    }
}
