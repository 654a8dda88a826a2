//! Decides for whom a shared folder's files are encrypted with the program `age`. A recipient is a public key that can
//! decrypt a file. If the folder lists recipients, that list applies to every writer. A *relay* is the process that
//! presents the folder as local files.

use super::Folder;
use super::attempt::{Attempt, RECIPIENTS};
use super::read::Version;
use crate::age::{Age, count_recipients, encrypt_for};
use crate::error::{FileError, Result};
use crate::store::{Change, Step};
use hashlink::LruCache;
use parking_lot::Mutex;
use quorate_rpc_types::folder::{CHUNK_BYTES, Entries, Key, MARK_ENCRYPTED};
use quorate_types::Digest;
use quorate_types::codec::{decode, encode};
use std::sync::Arc;

const RECIPIENTS_BYTES_MAX: usize = 12 * 1024;
/// The number of encrypted files that are kept decrypted.
const DECRYPTED: usize = 4;

#[derive(Debug)]
pub(super) struct Keys {
    age: Option<Age>,
    decrypted: Mutex<LruCache<Digest, Arc<Vec<u8>>>>,
    /// The latest list of `age` recipients that was verified to include this file relay's own key.
    checked: Mutex<Vec<String>>,
}

impl Keys {
    pub(super) fn new(age: Option<Age>) -> Self {
        Self { age, decrypted: Mutex::new(LruCache::new(DECRYPTED)), checked: Mutex::default() }
    }

    fn age(&self, what: &str) -> Result<&Age> {
        self.age.as_ref().ok_or_else(|| {
            FileError::Encrypted(format!(
                "the {what} is encrypted, but the relay has no key for it. Restart the relay with --age and the identity \
                 file of one of the {what}'s recipients"
            ))
        })
    }
}

impl Attempt<'_> {
    /// Returns the folder's `age` recipients, and makes the change conditional on them staying the same.
    pub(super) fn recipients(&mut self) -> Result<Vec<String>> {
        let Some(entry) = self.get(RECIPIENTS)? else { return Ok(Vec::new()) };
        self.require(RECIPIENTS);
        decode(&entry.value)
            .ok()
            .filter(|all: &Vec<String>| !all.is_empty())
            .ok_or(FileError::Damaged(RECIPIENTS))
    }
}

fn check_recipients(recipients: &[String]) -> Result<()> {
    if recipients.is_empty() || encode(recipients).len() > RECIPIENTS_BYTES_MAX {
        return Err(FileError::Encrypted(
            "a folder needs at least one recipient, and at most 12 KiB of them".to_owned(),
        ));
    }
    encrypt_for(recipients, b"").map(drop)
}

impl Folder {
    /// Returns the change that creates an empty folder, which is encrypted unless there are no recipients.
    pub(crate) fn first_change_for(recipients: &[String]) -> Result<Change> {
        let mut steps = Self::first_change();
        if !recipients.is_empty() {
            check_recipients(recipients)?;
            steps.retain(|step| !matches!(step, Step::Put(Key::Mark, _)));
            steps.extend([
                Step::Put(RECIPIENTS, encode(recipients)),
                Step::Put(Key::Mark, MARK_ENCRYPTED.to_vec()),
            ]);
        }
        Ok(steps)
    }

    /// Returns the `age` recipients for whom every writer encrypts. The list is empty if the folder is not encrypted.
    ///
    /// # Errors
    /// Fails if no node answers, or if the list is damaged.
    pub fn recipients(&self) -> Result<Vec<String>> {
        self.reading(|attempt| attempt.recipients())
    }

    /// Makes every writer encrypt for these `age` recipients from now on. Existing files stay as they are.
    ///
    /// # Errors
    /// Fails if `age` rejects a recipient, the list is empty, or the change cannot be committed.
    pub fn set_recipients(&self, recipients: &[String]) -> Result<()> {
        check_recipients(recipients)?;
        let recipients = recipients.to_vec();
        self.changing(move |attempt| {
            attempt.get(RECIPIENTS)?;
            attempt.put(RECIPIENTS, &recipients);
            Ok(())
        })
    }

    /// Checks that this file relay may write, and can encrypt files as the folder requires.
    ///
    /// # Errors
    /// Returns the reason why the relay cannot write or encrypt.
    pub fn may_write_files(&self) -> Result<()> {
        self.may_write().and_then(|()| self.encrypts(None).map(drop))
    }

    /// Checks that this file relay may store a file in the place of `old`, and returns whether it would
    /// encrypt it.
    pub(crate) fn encrypts(&self, old: Option<&Version>) -> Result<bool> {
        self.encrypts_with(&self.recipients()?, old)
    }

    /// Works as [`Self::encrypts`] does, for a folder with these recipients.
    pub(super) fn encrypts_with(&self, recipients: &[String], old: Option<&Version>) -> Result<bool> {
        if !recipients.is_empty() {
            let age = self.keys.age("folder")?;
            if *self.keys.checked.lock() != recipients {
                let foreign = "the identity in --age is not one of the folder's recipients. A writer can add it with \
                               `quorate files encrypt`";
                age.decrypt(&encrypt_for(recipients, b"")?)
                    .map_err(|_| FileError::Encrypted(foreign.to_owned()))?;
                *self.keys.checked.lock() = recipients.to_vec();
            }
        } else if old.is_some_and(Version::is_encrypted) {
            self.keys.age("file")?;
        }
        Ok(self.keys.age.is_some())
    }

    /// Encrypts for the folder's recipients, or else for this relay's own. It refuses to leave a file with fewer
    /// recipients than its version `old` has.
    pub(super) fn encrypt(
        &self,
        plain: &[u8],
        recipients: &[String],
        old: Option<&Version>,
    ) -> Result<Vec<u8>> {
        if !recipients.is_empty() {
            return encrypt_for(recipients, plain);
        }
        let stored = self.keys.age("file")?.encrypt(plain)?;
        if let Some(old) = old.filter(|old| old.is_encrypted()) {
            let header = self.stored(old, 0..CHUNK_BYTES.min(old.contents.size as usize), false)?;
            let before = count_recipients(&header);
            let after = count_recipients(&stored);
            if after < before {
                return Err(FileError::Encrypted(format!(
                    "the file has {before} recipients, but this relay would encrypt it for {after}. Add the others with \
                     --age-to, or set the folder's recipients with `quorate files encrypt`"
                )));
            }
        }
        Ok(stored)
    }

    pub(super) fn decrypted(&self, version: &Version) -> Result<Arc<Vec<u8>>> {
        let age = self.keys.age("file")?;
        let known = self.keys.decrypted.lock().get(&version.contents.digest).cloned();
        let plain = known.map_or_else(|| age.decrypt(&self.whole(version)?).map(Arc::new), Ok)?;
        if plain.len() as u64 != version.contents.length() {
            return Err(FileError::Damaged(Key::Inode(version.number)));
        }
        self.keys.decrypted.lock().insert(version.contents.digest, Arc::clone(&plain));
        Ok(plain)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_has_some_recipients_and_not_too_many() {
        for recipients in [Vec::new(), vec!["x".repeat(RECIPIENTS_BYTES_MAX)]] {
            assert!(check_recipients(&recipients).unwrap_err().to_string().contains("at most 12 KiB"));
        }
    }
}
