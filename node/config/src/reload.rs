//! Reloads the API tokens, the webhooks and the `peers` setting while the node runs.
//!
//! A file is loaded only when two consecutive polls find it unchanged. A file that is invalid, empty or
//! missing is logged once. Its previous content stays in force, but that of `tokens.toml` only for a few seconds.
//! A node under `quorate supervise` watches the supervisor's tamper-proof copies, so a change takes effect when the operator accepts it.

use crate::api_tokens::{self, TokenEntry, TokenFile};
use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::peers::{PeerConfig, configured};
use crate::vault::VaultTable;
use crate::webhooks;
use parking_lot::Mutex;
use quorate_access::Tokens;
use quorate_webhooks::Target;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The number of polls for which the tokens outlast their file, so that an editor can save it in several steps.
const GRACE_POLLS: u32 = 20;
/// The reason that clients and the health report get while the tokens are suspended. Only the log quotes the file.
const SUSPENDED: &str = "This node accepts no API token, because its tokens.toml has become invalid, empty or missing. Its \
                         operator must correct that file. The node's log has the cause.";
/// The reason that the health report gets instead of [`SUSPENDED`] on a node whose public calls need no token.
const STILL_OPEN: &str = "This node still serves everyone who needed no API token before, because its tokens.toml is invalid or \
                          empty. No token in that file is in force. Its operator must correct the file. The node's log has \
                          the cause.";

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
        if std::mem::replace(&mut self.seen, now) != now || (self.applied == now && self.problem.is_none()) {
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
            // The file is loaded again at the next poll, because the cause may pass, such as a lack of file descriptors.
            Err(problem) => {
                if self.problem.as_ref() != Some(&problem) {
                    let file = self.path.display();
                    tracing::warn!(%file, problem, "cannot reload the file");
                }
                self.problem = Some(problem);
                None
            }
        }
    }
}

/// A watcher of `tokens.toml`. It never opens an API that requires tokens. While the file stays unusable, it suspends all
/// tokens, because the edit may have been meant to revoke any of them.
#[derive(Clone, Debug)]
pub struct TokenWatcher {
    folder: PathBuf,
    file: WatchedFile,
    /// Whether the API's calls, apart from those for private data, have needed no token since the node
    /// started.
    is_open: bool,
    entries: Vec<TokenEntry>,
    /// The number of consecutive polls that have found the file unusable.
    failed_polls: u32,
    suspension: TokenSuspension,
}

/// A handle that shows whether a [`TokenWatcher`] or one of its clones has suspended the tokens.
#[derive(Clone, Debug, Default)]
pub struct TokenSuspension(Arc<Mutex<Option<&'static str>>>);

impl TokenSuspension {
    /// Returns the reason why no token is in force, while the tokens are suspended.
    #[must_use]
    pub fn reason(&self) -> Option<&'static str> {
        *self.0.lock()
    }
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
            failed_polls: 0,
            suspension: TokenSuspension::default(),
        }
    }

    /// Returns the tokens that are in force.
    #[must_use]
    pub fn entries(&self) -> &[TokenEntry] {
        &self.entries
    }

    /// Returns the handle with which the health report learns of a suspension.
    #[must_use]
    pub fn suspension(&self) -> TokenSuspension {
        self.suspension.clone()
    }

    /// Polls the file, and returns the tokens if they are to replace the current ones.
    pub fn poll(&mut self) -> Option<Tokens> {
        let advice = "To revoke all tokens, write `token = []`";
        let loaded = self.file.poll(advice, || Ok(api_tokens::file(&self.folder)?.unwrap_or_default()));
        self.failed_polls = if self.file.problem.is_some() { self.failed_polls.saturating_add(1) } else { 0 };
        // An open node needs no file.
        let is_needed = !self.is_open || self.file.seen.is_some();
        let reason = if self.is_open { STILL_OPEN } else { SUSPENDED };
        *self.suspension.0.lock() = (is_needed && self.failed_polls >= GRACE_POLLS).then_some(reason);
        match loaded {
            Some(file) => Some(self.apply(file)),
            None => (self.failed_polls == GRACE_POLLS).then(|| self.suspend()),
        }
    }

    fn suspend(&mut self) -> Tokens {
        tracing::warn!(
            still_open = self.is_open,
            "no API token is in force until tokens.toml is valid again"
        );
        self.entries.clear();
        if self.is_open { Tokens::default() } else { Tokens::suspended(SUSPENDED) }
    }

    fn apply(&mut self, mut file: TokenFile) -> Tokens {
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
        tokens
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
        let peers = configured(settings.peers.as_deref()).ok()?;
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
    configured(ConfigFile::load(folder)?.peers.as_deref())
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
        api_tokens::add(home.path(), "wallet", quorate_access::Rights::new(true, true)).unwrap();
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
    fn tokens_outlast_their_file_only_for_the_grace_period() {
        for broken in [Some("[[token]]\nname = \"wal"), Some(""), None] {
            let home = tempfile::tempdir().unwrap();
            let path = home.path().join("tokens.toml");
            api_tokens::add(home.path(), "wallet", quorate_access::Rights::new(true, true)).unwrap();
            let valid = fs::read(&path).unwrap();
            let mut watcher = TokenWatcher::new(home.path());
            broken.map_or_else(|| fs::remove_file(&path), |text| fs::write(&path, text)).unwrap();
            assert!((0..GRACE_POLLS).all(|_| watcher.poll().is_none()));
            assert!(watcher.poll().unwrap().are_required());
            assert!(watcher.entries().is_empty() && watcher.suspension().reason().is_some());
            fs::write(&path, valid).unwrap();
            assert!(watcher.poll().is_none() && watcher.poll().is_some());
            assert!(watcher.entries().len() == 1 && watcher.suspension().reason().is_none());
        }
    }

    #[test]
    fn an_open_node_without_the_file_loses_its_private_tokens_and_stays_open() {
        let home = tempfile::tempdir().unwrap();
        let access = quorate_access::PrivateAccess::new(
            quorate_access::Collections::All,
            quorate_access::PrivateRight::ALL,
        );
        let rights = quorate_access::Rights { private: Some(access), ..quorate_access::Rights::default() };
        api_tokens::add(home.path(), "vault", rights).unwrap();
        let mut watcher = TokenWatcher::new(home.path());
        fs::remove_file(home.path().join("tokens.toml")).unwrap();
        assert!(!(0..=GRACE_POLLS).find_map(|_| watcher.poll()).unwrap().are_required());
        assert!(watcher.entries().is_empty() && watcher.suspension().reason().is_none());
    }

    #[test]
    fn an_open_node_whose_first_file_is_invalid_reports_that_it_is_still_open() {
        let home = tempfile::tempdir().unwrap();
        let mut watcher = TokenWatcher::new(home.path());
        fs::write(home.path().join("tokens.toml"), "[[tokne]").unwrap();
        assert!(!(0..=GRACE_POLLS).find_map(|_| watcher.poll()).unwrap().are_required());
        assert!(watcher.suspension().reason().unwrap().contains("still serves everyone"));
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
