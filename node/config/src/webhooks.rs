//! The webhook targets of a node (`HOME/webhooks.toml`). The file contains secrets, so no error quotes it.

use crate::api_tokens::lock;
use crate::error::ConfigError;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_optional, temporary_file_in};
use quorate_webhooks::{Target, TargetSettings};
use serde::{Deserialize, Serialize};
use std::fs::{File, Metadata, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt, fchown};
use std::path::Path;

/// The name of the file with the webhook targets, both in the node's directory and among the copies that a
/// supervisor process keeps.
pub const FILE: &str = "webhooks.toml";

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct WebhookFile {
    #[serde(default)]
    webhook: Vec<TargetSettings>,
}

/// Loads the webhook targets in a directory. Without the file there are none.
///
/// # Errors
/// Fails if the file cannot be read or a target is invalid.
pub fn load(directory: &Path) -> Result<Vec<Target>, ConfigError> {
    let path = directory.join(FILE);
    Target::list(read(&path)?).map_err(|error| ConfigError::in_file(&path, error))
}

/// Changes the webhook targets in a node's directory durably. Nothing is written if `change` fails or leaves
/// an invalid target.
///
/// Only its owner can read the new file. If root writes it, it keeps the owner and group of the old file, and the mode
/// 0640 if it had that. If there was no old file, or root had not shared it with a group, it goes to the owner of the
/// directory. Comments are not preserved.
///
/// # Errors
/// Also fails if the file cannot be read or written, or if it is a symbolic link.
pub fn edit<E: From<ConfigError>>(
    home: &Path,
    change: impl FnOnce(&mut Vec<TargetSettings>) -> Result<(), E>,
) -> Result<(), E> {
    let path = home.join(FILE);
    // Root must not write through a link that the node's user could have planted.
    if path.is_symlink() {
        let problem = "it is a symbolic link, which this command does not follow. Edit the file by hand";
        return Err(ConfigError::in_file(&path, problem).into());
    }
    let directory = lock(home)?;
    let mut webhook = read(&path)?;
    change(&mut webhook)?;
    Target::list(webhook.clone()).map_err(|error| ConfigError::Invalid(error.to_string()))?;
    let text =
        toml::to_string(&WebhookFile { webhook }).map_err(|error| ConfigError::in_file(&path, error))?;
    if text.len() > FileKind::CONFIG.bytes_max() {
        return Err(ConfigError::in_file(&path, FileKind::CONFIG.too_long()).into());
    }
    Ok(write(&directory, home, &text).map_err(ConfigError::file("write", &path))?)
}

fn write(directory: &File, home: &Path, text: &str) -> io::Result<()> {
    let mut file = temporary_file_in(home, 0o600)?;
    if file.as_file().metadata()?.uid() == 0 {
        let old = home.join(FILE).symlink_metadata().ok().filter(Metadata::is_file);
        let is_shared = old.as_ref().is_some_and(|old| old.mode() & 0o077 == 0o040);
        if is_shared {
            file.as_file().set_permissions(Permissions::from_mode(0o640))?;
        }
        let owner = old.filter(|old| is_shared || old.uid() != 0).map_or_else(|| directory.metadata(), Ok)?;
        fchown(file.as_file(), Some(owner.uid()), Some(owner.gid()))?;
    }
    file.write_all(text.as_bytes())?;
    file.as_file().sync_all()?;
    file.persist(home.join(FILE))?;
    directory.sync_all()
}

fn read(path: &Path) -> Result<Vec<TargetSettings>, ConfigError> {
    let Some(text) = read_optional(path, FileKind::CONFIG)? else { return Ok(Vec::new()) };
    let file = toml::from_str::<WebhookFile>(&text);
    file.map(|file| file.webhook).map_err(|error| ConfigError::in_file(path, without_values(&error, &text)))
}

/// Describes a parse error by its line number. The parser's own text would quote the line, and its message the value.
fn without_values(error: &toml::de::Error, text: &str) -> String {
    let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
    let line = before.matches('\n').count() + 1;
    let message = error.message();
    match message.rsplit_once(", expected ") {
        Some((_, expected)) if message.starts_with("invalid ") => format!("line {line}: expected {expected}"),
        _ if message.contains("whsec_") || message.contains("://") => {
            format!("line {line}: a secret or URL is in the wrong place")
        }
        _ => format!("line {line}: {message}"),
    }
}
