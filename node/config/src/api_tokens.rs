//! API tokens of clients (`HOME/tokens.toml`) and of the operator (`HOME/admin.token`).

use crate::error::ConfigError;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files;
use quorate_rpc::{Token, Tokens};
use serde::{Deserialize, Serialize};
use std::fs::OpenOptions;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

/// Most tokens of a node.
const TOKENS_MAX: usize = 1_024;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct TokenFile {
    #[serde(default, deserialize_with = "tables")]
    token: Vec<Token>,
}

/// Reads tokens from tables only. Serde would also fill a token from a list, and so grant rights by position.
fn tables<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Vec<Token>, D::Error> {
    #[derive(Deserialize)]
    #[serde(try_from = "toml::Table")]
    struct Entry(Token);

    impl TryFrom<toml::Table> for Entry {
        type Error = toml::de::Error;

        fn try_from(table: toml::Table) -> Result<Self, Self::Error> {
            table.try_into().map(Self)
        }
    }
    Ok(Vec::<Entry>::deserialize(deserializer)?.into_iter().map(|entry| entry.0).collect())
}

fn path(home: &Path) -> PathBuf {
    home.join("tokens.toml")
}

/// Loads the API tokens of a node. Without the file, every client is served. If the file has no token, no client is served,
/// so that removing the last token does not open the API.
///
/// # Errors
/// Fails if the file cannot be read or is malformed.
pub fn load(home: &Path) -> Result<Tokens, ConfigError> {
    let Some(file) = file(home)? else { return Ok(Tokens::default()) };
    if file.token.is_empty() {
        let path = path(home);
        let path = path.display();
        tracing::warn!(
            "{path} contains no tokens, so the API rejects every client. To serve clients without tokens, \
             remove the file and restart the node"
        );
    }
    Ok(Tokens::only(&file.token))
}

/// `None`: there is no such file.
fn file(home: &Path) -> Result<Option<TokenFile>, ConfigError> {
    let path = path(home);
    let Some(text) = files::read_optional(&path, FileKind::TOKENS)? else { return Ok(None) };
    let message = |error: toml::de::Error| error.to_string().trim_end().to_owned();
    toml::from_str(&text).map(Some).map_err(|error| ConfigError::in_file(&path, message(error)))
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

/// Creates a token and returns its secret, which is not stored.
///
/// # Errors
/// Fails if the name is in use or the file cannot be written.
pub fn add(home: &Path, name: &str, read: bool, submit: bool) -> Result<String, ConfigError> {
    let mut file = file(home)?.unwrap_or_default();
    if file.token.iter().any(|token| token.name == name) {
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
    file.token.push(Token::new(name, &secret, read, submit));
    write(home, &file)?;
    Ok(secret)
}

/// Removes a token.
///
/// # Errors
/// Fails if no token has that name or the file cannot be written.
pub fn remove(home: &Path, name: &str) -> Result<(), ConfigError> {
    let mut file = file(home)?.unwrap_or_default();
    let before = file.token.len();
    file.token.retain(|token| token.name != name);
    if file.token.len() == before {
        return Err(ConfigError::Invalid(format!(
            "there is no token named {name:?}. `quorate token list` shows the names"
        )));
    }
    write(home, &file)
}

/// Returns all tokens, without their secrets.
///
/// # Errors
/// As [`load`].
pub fn list(home: &Path) -> Result<Vec<Token>, ConfigError> {
    Ok(file(home)?.unwrap_or_default().token)
}

fn write(home: &Path, file: &TokenFile) -> Result<(), ConfigError> {
    let text = toml::to_string(file).map_err(|error| ConfigError::Invalid(error.to_string()))?;
    Ok(files::replace(&path(home), text.as_bytes())?)
}

/// The operator's token, made if there is none yet; readable by the node's user only.
///
/// # Errors
/// When it can be neither read nor written.
pub(crate) fn admin(home: &Path) -> Result<String, ConfigError> {
    let path = home.join("admin.token");
    // An empty one was left by a crash.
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
    use std::os::unix::fs::PermissionsExt;

    #[test]
    fn tokens_are_made_listed_and_removed() {
        let home = tempfile::tempdir().unwrap();
        let secret = add(home.path(), "wallet", true, false).unwrap();
        assert!(add(home.path(), "wallet", true, true).is_err(), "twice");
        let all = list(home.path()).unwrap();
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
        assert!(remove(home.path(), "wallet").is_err() && list(home.path()).unwrap().is_empty());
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
        let token = (1..TOKENS_MAX).map(|i| Token::new(&i.to_string(), "x", true, true)).collect();
        write(home.path(), &TokenFile { token }).unwrap();
        add(home.path(), "the last", true, true).unwrap();
        assert!(add(home.path(), "one more", true, true).is_err());
    }
}
