//! API tokens of clients (`HOME/tokens.toml`) and of the operator (`HOME/admin.token`).

use crate::error::ConfigError;
use crate::requirement::Requirement;
use quorate_access::{Collections, Rights, Tokens};
use quorate_input::FileKind;
use quorate_platform::{ErrorContext, files};
use serde::{Deserialize, Serialize};
use std::fs::{File, OpenOptions};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

pub use crate::token_entry::TokenEntry;
pub use crate::token_uses::TokenUses;

/// The maximum number of API tokens of a node.
const TOKENS_MAX: usize = 1_024;
/// Maximum number of private data collections to which one API token can have rights.
const TOKEN_COLLECTIONS_MAX: usize = 256;
/// The Unix time at the start of the year 10000, which `tokens.toml` cannot express.
const YEAR_10000: Duration = Duration::from_secs(253_402_300_800);

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TokenFile {
    /// Whether the public API calls (all but those for private data) need no token. It is set if the file was
    /// created for a token that has rights only to private data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) open: bool,
    #[serde(default)]
    pub(crate) token: Vec<TokenEntry>,
}

impl TokenFile {
    /// Returns whether the public API calls (all but those for private data) need no token. Any token with a
    /// public permission overrides `open`.
    pub(crate) fn is_open(&self) -> bool {
        self.open && self.token.iter().all(|entry| !entry.rights().has_public())
    }

    pub(crate) fn tokens(&self) -> Tokens {
        let none = if self.is_open() { Tokens::default() } else { Tokens::only(&[]) };
        self.token.iter().fold(none, |tokens, entry| tokens.with_rights(&entry.token, entry.rights()))
    }
}

fn path(home: &Path) -> PathBuf {
    home.join("tokens.toml")
}

/// Loads the API tokens of a node. Without the file, they leave public calls open, and
/// [`NodeConfig::lockout`](crate::NodeConfig::lockout) decides whether the node serves those. If the file has no token and lacks
/// `open = true`, no client is served, so that removing the last token does not open the API.
///
/// # Errors
/// Fails if the file cannot be read or is malformed.
pub fn load(home: &Path) -> Result<Tokens, ConfigError> {
    let Some(file) = file(home)? else { return Ok(Tokens::default()) };
    if file.token.is_empty() && !file.open {
        let path = path(home);
        let path = path.display();
        tracing::warn!(
            "{path} contains no tokens, so the API rejects every client without single sign-on. Run `quorate token add`. \
             To serve all clients, see docs/operating/api-access.md#open-a-closed-api"
        );
    }
    Ok(file.tokens())
}

/// Returns whether `tokens.toml` leaves the public API calls (all but those for private data) open.
///
/// # Errors
/// As [`load`].
pub fn is_open(home: &Path) -> Result<bool, ConfigError> {
    Ok(file(home)?.is_none_or(|file| file.is_open()))
}

/// Reads `tokens.toml`. Returns `None` if the file does not exist.
pub(crate) fn file(home: &Path) -> Result<Option<TokenFile>, ConfigError> {
    let path = path(home);
    let Some(text) = files::read_optional(&path, FileKind::TOKENS)? else { return Ok(None) };
    let message = |error: toml::de::Error| error.to_string().trim_end().to_owned();
    toml::from_str(&text).map(Some).map_err(|error| ConfigError::in_file(&path, message(error)))
}

/// Locks the node directory, so that a command cannot overwrite another's change, such as the revocation of a token.
pub(crate) fn lock(home: &Path) -> Result<File, ConfigError> {
    let directory = File::open(home).map_err(ConfigError::file("open", home))?;
    directory.lock().map_err(ConfigError::file("lock", home))?;
    Ok(directory)
}

fn secret() -> Result<String, ConfigError> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes).map_err(|error| {
        ConfigError::Invalid(format!(
            "cannot get random bytes from the operating system for a token: {error}"
        ))
    })?;
    Ok(hex::encode(bytes))
}

/// Checks the rights of a new token.
fn check(rights: &Rights) -> Result<(), String> {
    let collections = rights.private.as_ref().map(|access| &access.collections);
    if matches!(collections, Some(Collections::Only(ids)) if ids.len() > TOKEN_COLLECTIONS_MAX) {
        return Err(format!(
            "a token can name at most {TOKEN_COLLECTIONS_MAX} collections. Create several tokens, or name `all`"
        ));
    }
    if rights.admin {
        return Err("an API token cannot use the admin API, whose token is in admin.token".to_owned());
    }
    if rights.is_expired(SystemTime::now()) {
        return Err("the token would already have expired. Choose a time in the future".to_owned());
    }
    if rights.expires.is_some_and(|end| end >= SystemTime::UNIX_EPOCH + YEAR_10000) {
        return Err("a token must expire before the year 10000. Choose an earlier time, or none".to_owned());
    }
    rights.validate().map_err(|error| error.to_string())
}

/// Creates a token with any rights, limit and expiry, and returns its secret. A token that has only rights to private
/// data does not change whether public calls need a token.
///
/// # Errors
/// Fails if the name is in use, if the rights are invalid or have expired, or if the file cannot be written.
pub fn add(home: &Path, name: &str, rights: Rights) -> Result<String, ConfigError> {
    check(&rights).map_err(ConfigError::Invalid)?;
    let _lock = lock(home)?;
    // A marker in `data/` records that the node has required tokens, so that a lost `tokens.toml` does not open the API.
    let open = !Requirement::Tokens.is_recorded(&home.join("data"));
    let mut file = file(home)?.unwrap_or_else(|| TokenFile { open, token: Vec::new() });
    file.open = file.is_open() && rights.private.is_some() && !rights.has_public();
    if file.token.iter().any(|entry| entry.token.name == name) {
        return Err(ConfigError::Invalid(format!(
            "a token named {name:?} already exists. Choose another name, or revoke it with `quorate token \
             remove`"
        )));
    }
    if file.token.len() >= TOKENS_MAX {
        return Err(ConfigError::Invalid(format!(
            "cannot add a token, because the node already has the maximum of {TOKENS_MAX}. Revoke one first"
        )));
    }
    let secret = secret()?;
    file.token.push(TokenEntry::new(name, &secret, rights));
    write(home, &file)?;
    Ok(secret)
}

/// Removes an API token from `tokens.toml`.
///
/// # Errors
/// Fails if no token has that name or the file cannot be written.
pub fn remove(home: &Path, name: &str) -> Result<(), ConfigError> {
    let _lock = lock(home)?;
    let mut file = file(home)?.unwrap_or_default();
    // Removing a token must not bring an overridden `open` into force.
    file.open = file.is_open();
    let before = file.token.len();
    file.token.retain(|entry| entry.token.name != name);
    if file.token.len() == before {
        return Err(ConfigError::Invalid(format!(
            "there is no token named {name:?}. `quorate token list` shows the names"
        )));
    }
    write(home, &file)
}

/// Returns all tokens with their rights, without their secrets.
///
/// # Errors
/// As [`load`].
pub fn entries(home: &Path) -> Result<Vec<TokenEntry>, ConfigError> {
    Ok(file(home)?.unwrap_or_default().token)
}

fn write(home: &Path, file: &TokenFile) -> Result<(), ConfigError> {
    let text = toml::to_string(file).map_err(|error| ConfigError::Invalid(error.to_string()))?;
    if text.len() > FileKind::TOKENS.bytes_max() {
        return Err(ConfigError::Invalid(
            "cannot add the token, because tokens.toml would exceed its size limit. Revoke tokens first"
                .to_owned(),
        ));
    }
    Ok(files::replace(&path(home), text.as_bytes())?)
}

/// Returns the token of the admin API, and creates it if it is missing. Only the node's user can read its
/// file.
///
/// # Errors
/// Fails if the file cannot be read, or if it must be created and cannot be written.
pub(crate) fn admin(home: &Path) -> Result<String, ConfigError> {
    let path = home.join("admin.token");
    // An empty file was left by a crash.
    if let Some(secret) =
        files::read_optional(&path, FileKind::SECRET)?.filter(|secret| !secret.trim().is_empty())
    {
        return Ok(secret.trim().to_owned());
    }
    let secret = secret()?;
    let private = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&path);
    let written = private.and_then(|mut file| writeln!(file, "{secret}"));
    written.map_err(ConfigError::file("write", &path))?;
    Ok(secret)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_access::Token;
    use std::os::unix::fs::PermissionsExt;

    #[test]
    fn a_private_token_does_not_declare_a_closed_api_open() {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join("data")).unwrap();
        Requirement::Tokens.record(&home.path().join("data")).unwrap();
        let mut rights = Rights::new(false, false);
        rights.private =
            Some(quorate_access::PrivateAccess::new(Collections::All, [quorate_access::PrivateRight::Read]));
        add(home.path(), "private", rights).unwrap();
        assert!(!is_open(home.path()).unwrap());
    }

    #[test]
    fn tokens_are_made_listed_and_removed() {
        let home = tempfile::tempdir().unwrap();
        let secret = add(home.path(), "wallet", Rights::new(true, false)).unwrap();
        assert!(add(home.path(), "wallet", Rights::new(true, true)).is_err(), "twice");
        let all: Vec<_> = entries(home.path()).unwrap().into_iter().map(|entry| entry.token).collect();
        assert_eq!(all, [Token::new("wallet", &secret, true, false)]);
        assert!(!std::fs::read_to_string(path(home.path())).unwrap().contains(&secret));
        let nobody = format!("{:?}", Tokens::only(&[]));
        assert_eq!(format!("{:?}", load(home.path()).unwrap()), format!("{:?}", Tokens::new(&all)));
        remove(home.path(), "wallet").unwrap();
        assert_eq!(
            format!("{:?}", load(home.path()).unwrap()),
            nobody,
            "the last one is gone, and the door stays shut"
        );
        assert!(remove(home.path(), "wallet").is_err() && entries(home.path()).unwrap().is_empty());
    }

    #[test]
    fn simultaneous_commands_lose_no_revocation() {
        let directory = tempfile::tempdir().unwrap();
        let home = directory.path();
        std::thread::scope(|threads| {
            for number in 0..8 {
                threads.spawn(move || {
                    let name = number.to_string();
                    add(home, &name, Rights::new(true, true)).unwrap();
                    remove(home, &name).unwrap();
                });
            }
        });
        assert!(entries(home).unwrap().is_empty());
    }

    #[test]
    fn a_token_names_a_limited_number_of_collections() {
        let home = tempfile::tempdir().unwrap();
        let add = |count: usize| {
            let ids = (0..count).map(|id| format!("{id:064}").parse().unwrap()).collect();
            let access =
                quorate_access::PrivateAccess::new(Collections::Only(ids), quorate_access::PrivateRight::ALL);
            add(home.path(), &count.to_string(), Rights { private: Some(access), ..Rights::default() })
        };
        assert!(add(TOKEN_COLLECTIONS_MAX).is_ok() && add(TOKEN_COLLECTIONS_MAX + 1).is_err());
    }

    #[test]
    fn a_restricted_token_closes_the_api_and_is_never_listed_as_a_full_one() {
        let organisation = quorate_types::OrganisationId([1; 32]);
        let mut narrow = Rights::new(true, true);
        let mut expiring = Rights::new(true, true);
        let mut metrics = Rights::default();
        narrow.limit = Some(quorate_access::AccountLimit::Organisation(organisation));
        expiring.expires = Some(SystemTime::UNIX_EPOCH + YEAR_10000 - Duration::from_secs(1));
        metrics.metrics = true;
        for rights in [narrow, expiring, metrics] {
            let home = tempfile::tempdir().unwrap();
            add(home.path(), "app", rights.clone()).unwrap();
            assert!(!is_open(home.path()).unwrap());
            assert_eq!(entries(home.path()).unwrap()[0].rights(), rights);
        }
    }

    #[test]
    fn the_operators_token_is_made_once_and_private() {
        let home = tempfile::tempdir().unwrap();
        let secret = admin(home.path()).unwrap();
        assert_eq!(admin(home.path()).unwrap(), secret);
        assert_eq!(secret.len(), 64);
        let mode = std::fs::metadata(home.path().join("admin.token")).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
    }

    #[test]
    fn a_node_has_so_many_tokens_and_no_more() {
        let home = tempfile::tempdir().unwrap();
        let entry = |i: usize| TokenEntry::new(&i.to_string(), "x", Rights::new(true, true));
        let token = (1..TOKENS_MAX).map(entry).collect();
        write(home.path(), &TokenFile { open: false, token }).unwrap();
        add(home.path(), "the last", Rights::new(true, true)).unwrap();
        assert!(add(home.path(), "one more", Rights::new(true, true)).is_err());
    }
}
