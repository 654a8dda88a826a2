//! The `[vault]` table of `config.toml`, which makes a node store an organisation's private data.

use crate::error::ConfigError;
use crate::peers::PeerConfig;
use quorate_genesis::{KeyFile, KeyKind};
use quorate_types::crypto::SecretKey;
use quorate_types::{OrganisationId, PublicKey};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Component, Path, PathBuf};
use std::time::Duration;

/// The kind of the key file of a private data vault. Like a node's network key, the key authenticates
/// connections.
pub const KEY_KIND: KeyKind = KeyKind::Network;
/// The default name of the private data vault's key file in the node directory.
pub const KEY_FILE: &str = "vault.key";
/// The default name of the private data vault's directory in the node directory.
pub const DIRECTORY: &str = "vault";
/// The default port on which a private data vault accepts connections from other vaults.
pub const PORT: u16 = 26700;

const HOUR_MS: u64 = 3_600_000;
const WEEK_MS: u64 = 7 * 24 * HOUR_MS;
/// Maximum number of relays that a vault dials.
const RELAYS_MAX: usize = 16;
/// Maximum number of organisations that a relay serves. Each has up to four vaults.
const RELAYED_ORGANISATIONS_MAX: usize = 128;

/// The entries of the node directory that backups copy, or that repairs and the supervisor delete from. The
/// private data vault's files must be outside them.
const NODE_DIRECTORIES: [&str; 3] = ["data", "keys", "peers"];

/// The settings of the `[vault]` table, which configures the node's store of private records. Relative paths
/// start at the node directory.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct VaultTable {
    /// The organisation whose private records the vault stores.
    pub organisation: OrganisationId,
    /// The address on which the private data vault accepts connections from other vaults.
    pub listen: Option<SocketAddr>,
    /// The file with the key that authenticates the private data vault to other vaults.
    pub key_file: Option<PathBuf>,
    /// The directory of the vault's private records.
    pub directory: Option<PathBuf>,
    /// How far in the future the deadline of a pending (stored but uncommitted) private record may be, in
    /// milliseconds.
    pub deadline_max_ms: Option<u64>,
    /// Maximum bytes of private records that the vault stores for each organisation that writes them.
    pub writer_bytes_max: Option<u64>,
    /// Maximum bytes of pending (stored but uncommitted) private records for each organisation that writes
    /// them.
    pub pending_bytes_max: Option<u64>,
    /// The pause between two integrity checks of all stored private records, in milliseconds.
    pub scrub_pause_ms: Option<u64>,
    /// The relays through which the vault reaches vaults that it cannot dial, each as `KEY@HOST:PORT`.
    pub relays: Option<Vec<String>>,
}

/// The settings of the `[vault_relay]` table, which makes a node relay between other nodes' vaults.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct VaultRelayTable {
    /// The address on which the relay accepts connections from vaults.
    pub listen: SocketAddr,
    /// The organisations whose published vaults may connect.
    pub organisations: Vec<OrganisationId>,
}

impl VaultRelayTable {
    /// Validates the settings. `others` has the node's other listening addresses, each with the name of its setting.
    pub(crate) fn check(&self, others: &[(&str, Option<SocketAddr>)]) -> Result<(), ConfigError> {
        let problem = if let Some(name) = user_of_port(self.listen, others) {
            format!("`listen` has the port {}, which `{name}` also uses", self.listen.port())
        } else if !(1..=RELAYED_ORGANISATIONS_MAX).contains(&self.organisations.len()) {
            format!("`organisations` must list 1 to {RELAYED_ORGANISATIONS_MAX} organisations")
        } else {
            return Ok(());
        };
        Err(ConfigError::Invalid(format!("[vault_relay] in config.toml: {problem}")))
    }
}

/// The validated settings of a vault (the node's store of private records), with the defaults filled in.
#[derive(Clone, Debug)]
pub struct VaultConfig {
    /// The organisation whose private records the vault stores.
    pub organisation: OrganisationId,
    /// The address on which the private data vault accepts connections from other vaults.
    pub listen: SocketAddr,
    /// The file with the key that authenticates the private data vault to other vaults.
    pub key_file: PathBuf,
    /// The directory of the vault's private records.
    pub directory: PathBuf,
    /// How far in the future the deadline of a pending (stored but uncommitted) private record may be.
    pub deadline_max: Duration,
    /// Maximum bytes of private records that the vault stores for each organisation that writes them.
    pub writer_bytes_max: u64,
    /// Maximum bytes of pending (stored but uncommitted) private records for each organisation that writes
    /// them.
    pub pending_bytes_max: u64,
    /// The pause between two integrity checks of all stored private records.
    pub scrub_pause: Duration,
    /// The network keys of the vault's relays, each with its `host:port`.
    pub relays: BTreeMap<PublicKey, String>,
    home: PathBuf,
}

impl VaultTable {
    /// Returns the address on which the private data vault listens, or its default.
    pub fn listen(&self) -> SocketAddr {
        self.listen.unwrap_or((Ipv4Addr::UNSPECIFIED, PORT).into())
    }

    /// Returns the path of the private data vault's key file for the node directory `home`.
    pub fn key_path(&self, home: &Path) -> PathBuf {
        home.join(self.key_file.as_deref().unwrap_or(KEY_FILE.as_ref()))
    }

    /// Returns the path of the private data vault's directory for the node directory `home`.
    pub fn directory_path(&self, home: &Path) -> PathBuf {
        home.join(self.directory.as_deref().unwrap_or(DIRECTORY.as_ref()))
    }

    /// Validates the settings without reading any file. `others` has the node's other listening addresses, each with the name of its setting.
    pub(crate) fn resolve(
        &self,
        home: &Path,
        others: &[(&str, Option<SocketAddr>)],
    ) -> Result<VaultConfig, ConfigError> {
        let listen = self.listen();
        if let Some(name) = user_of_port(listen, others) {
            return Err(invalid(format_args!(
                "`listen` has the port {}, which `{name}` also uses. A vault needs its own port",
                listen.port()
            )));
        }
        let positive = |name: &str, value: Option<u64>, default: u64| match value {
            Some(0) => Err(invalid(format_args!("`{name}` must be at least 1. Its default is {default}"))),
            value => Ok(value.unwrap_or(default)),
        };
        Ok(VaultConfig {
            organisation: self.organisation,
            listen,
            key_file: self.key_path(home),
            directory: self.directory_path(home),
            home: home.to_owned(),
            deadline_max: Duration::from_millis(positive("deadline_max_ms", self.deadline_max_ms, WEEK_MS)?),
            writer_bytes_max: positive("writer_bytes_max", self.writer_bytes_max, 16 << 30)?,
            pending_bytes_max: positive("pending_bytes_max", self.pending_bytes_max, 1 << 30)?,
            scrub_pause: Duration::from_millis(positive("scrub_pause_ms", self.scrub_pause_ms, 6 * HOUR_MS)?),
            relays: relays(self.relays.as_deref().unwrap_or_default())?,
        })
    }
}

impl VaultConfig {
    /// Checks where the private data vault's files are, and reads the vault key.
    ///
    /// # Errors
    /// Fails if a path overlaps with the node's own files, or if the key file is missing, readable by other users,
    /// of another kind, or a copy of the node's network key.
    pub fn load_key(&self) -> Result<SecretKey, ConfigError> {
        check_place("key_file", &self.key_file, &self.home)?;
        check_place("directory", &self.directory, &self.home)?;
        // Opening a named pipe would block.
        if self.key_file.try_exists().is_ok() && !self.key_file.is_file() {
            return Err(invalid(format_args!(
                "there is no key file at {}. Create it with `quorate private key new`, or correct `key_file`",
                self.key_file.display()
            )));
        }
        let key = KeyFile::load(&self.key_file, KEY_KIND)?;
        let is_same = |path: &Path| {
            path.is_file() && KeyFile::load(path, KEY_KIND).is_ok_and(|other| other.public() == key.public())
        };
        if std::fs::read_dir(self.home.join("keys"))
            .into_iter()
            .flatten()
            .flatten()
            .any(|file| is_same(&file.path()))
        {
            return Err(invalid(format_args!(
                "{} contains the node's network key, but a vault needs its own. Remove the file, and run `quorate \
                 private key new`",
                self.key_file.display()
            )));
        }
        Ok(key.into_secret())
    }
}

fn invalid(problem: std::fmt::Arguments<'_>) -> ConfigError {
    ConfigError::Invalid(format!("[vault] in config.toml: {problem}"))
}

fn relays(texts: &[String]) -> Result<BTreeMap<PublicKey, String>, ConfigError> {
    if texts.len() > RELAYS_MAX {
        return Err(invalid(format_args!(
            "`relays` has {} entries, but the maximum is {RELAYS_MAX}",
            texts.len()
        )));
    }
    let parse = |text: &String| {
        let relay: PeerConfig = text.parse().map_err(|error| invalid(format_args!("`relays`: {error}")))?;
        let lacks_address =
            || invalid(format_args!("`relays`: {text:?} has no address. Write KEY@HOST:PORT"));
        Ok((relay.network, relay.address.ok_or_else(lacks_address)?))
    };
    texts.iter().map(parse).collect()
}

/// Returns the name of the setting among `others` that needs the port of `listen`.
fn user_of_port<'a>(listen: SocketAddr, others: &[(&'a str, Option<SocketAddr>)]) -> Option<&'a str> {
    others
        .iter()
        .find(|(_, other)| other.is_some_and(|other| share_a_port(listen, other)))
        .map(|(name, _)| *name)
}

/// Returns whether two listeners would need the same port.
fn share_a_port(one: SocketAddr, other: SocketAddr) -> bool {
    let overlap = one.ip() == other.ip() || one.ip().is_unspecified() || other.ip().is_unspecified();
    overlap && one.port() == other.port() && one.port() != 0
}

/// Rejects a path for the private data vault's files that overlaps with the node's own files, which backups
/// copy and repairs delete (rule P21 in `docs/internals/private-data.md`).
fn check_place(setting: &str, path: &Path, home: &Path) -> Result<(), ConfigError> {
    let path = resolved(path);
    for name in NODE_DIRECTORIES {
        let taken = resolved(&home.join(name));
        if path.starts_with(&taken) || taken.starts_with(&path) {
            return Err(invalid(format_args!(
                "`{setting}` is {}, which overlaps with the node's {name}/ directory. Backups copy the node's files and \
                 repairs delete them, so the vault needs a separate place. The defaults are {DIRECTORY}/ and {KEY_FILE} \
                 in the node directory",
                path.display()
            )));
        }
    }
    Ok(())
}

/// Returns an absolute path without `..` and symbolic links. Its last components need not exist.
fn resolved(path: &Path) -> PathBuf {
    let mut resolved = PathBuf::new();
    for component in std::path::absolute(path).as_deref().unwrap_or(path).components() {
        if component == Component::ParentDir {
            resolved.pop();
        } else {
            resolved.push(component);
            resolved = resolved.canonicalize().unwrap_or(resolved);
        }
    }
    resolved
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relays_need_an_address_a_port_of_their_own_and_some_organisations() {
        let key = SecretKey::from_seed(&[1; 32]).public();
        let entries = |count| vec![format!("{key}@relay.example:26700"); count];
        assert_eq!(relays(&entries(RELAYS_MAX)).unwrap()[&key], "relay.example:26700");
        assert!(relays(&entries(RELAYS_MAX + 1)).is_err() && relays(&[key.to_string()]).is_err());
        let listen = SocketAddr::from((Ipv4Addr::UNSPECIFIED, PORT));
        let table = |count| VaultRelayTable { listen, organisations: vec![OrganisationId(key.0); count] };
        let counts = [0, 1, RELAYED_ORGANISATIONS_MAX, RELAYED_ORGANISATIONS_MAX + 1];
        assert_eq!(counts.map(|count| table(count).check(&[]).is_ok()), [false, true, true, false]);
        assert!(
            table(1).check(&[("p2p_listen", Some(listen))]).unwrap_err().to_string().contains("p2p_listen")
        );
    }

    #[test]
    fn p21_a_vault_needs_its_own_place_and_port() {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join("data")).unwrap();
        std::os::unix::fs::symlink("data", home.path().join("link")).unwrap();
        let resolve = |more: &str| {
            let table: VaultTable = toml::from_str(&format!("organisation = '{:064}'\n{more}", 1)).unwrap();
            let others = [("rpc_listen", "127.0.0.1:26600".parse().ok()), ("admin_listen", None)];
            table.resolve(home.path(), &others).map_err(|error| error.to_string())
        };
        let load = |more: &str| resolve(more)?.load_key().map(drop).map_err(|error| error.to_string());
        assert!(load("").unwrap_err().contains("quorate private key new"));
        KeyFile::generate(KEY_KIND).write_new(&home.path().join(KEY_FILE)).unwrap();
        assert_eq!(resolve("").unwrap().directory, home.path().join("vault"));
        for good in ["directory = 'data/../data-private'", "listen = '127.0.0.2:26600'"] {
            assert_eq!(load(good), Ok(()), "{good}");
        }
        for inside in ["data", "data/vault", "new/../data/vault", "link/vault", ".", ".."] {
            assert!(load(&format!("directory = '{inside}'")).unwrap_err().contains("data/"), "{inside}");
        }
        assert!(load("key_file = 'keys/vault.json'").unwrap_err().contains("keys/"));
        assert!(load("listen = '0.0.0.0:26600'").unwrap_err().contains("rpc_listen"));
        assert!(load("writer_bytes_max = 0").unwrap_err().contains("writer_bytes_max"));
    }
}
