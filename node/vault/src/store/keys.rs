//! The file of encryption keys, one for each stored private record. It starts with a [`FileId`] of 32 bytes,
//! and the key of slot n follows at offset 32 (n + 1).

use crate::error::{Result, VaultError};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{decode, encode};
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use std::fs::{File, OpenOptions};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;
use zeroize::Zeroizing;

const KEY_BYTES: u64 = 32;
/// The size of the [`FileId`], and so of a file without keys.
pub(super) const ID_BYTES: u64 = 32;
/// The number of bytes of unused keys that one write overwrites.
const OVERWRITE_BYTES: usize = 64 * 1024;

/// The start of the key file, of which the database has a copy. It identifies the vault, and by a random
/// *stamp* the last transaction that added keys. `pairing.rs` uses it to detect files that were not saved together.
#[derive(Clone, Copy, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct FileId {
    /// A random value that stays the same for as long as the file has keys.
    pub(super) vault: [u8; 16],
    /// The stamp that the database has until the last transaction that added keys is committed.
    pub(super) previous_stamp: [u8; 8],
    /// A random value that is chosen by each transaction that adds keys.
    pub(super) stamp: [u8; 8],
}

/// The open file of encryption keys, which has one slot for each stored private record.
pub(super) struct KeyFile(File);

fn offset(slot: i64) -> u64 {
    slot.cast_unsigned().saturating_mul(KEY_BYTES).saturating_add(ID_BYTES)
}

fn unusable(_: ring::error::Unspecified) -> VaultError {
    VaultError::Storage("a record cannot be encrypted".into())
}

impl KeyFile {
    /// Opens or creates the file.
    pub(super) fn open(path: &Path) -> Result<Self> {
        Ok(Self(
            OpenOptions::new().read(true).write(true).create(true).truncate(false).mode(0o600).open(path)?,
        ))
    }

    /// Returns the file's id, or `None` if the file is too short to have one.
    pub(super) fn id(&self) -> Result<Option<FileId>> {
        if self.0.metadata()?.len() < ID_BYTES {
            return Ok(None);
        }
        let mut bytes = [0; ID_BYTES as usize];
        self.0.read_exact_at(&mut bytes, 0)?;
        Ok(decode(&bytes).ok())
    }

    /// Replaces the file's id, which is durable after the next sync.
    pub(super) fn set_id(&self, id: FileId) -> Result<()> {
        Ok(self.0.write_all_at(&encode(&id), 0)?)
    }

    /// Returns whether the file is long enough to contain the key of a slot.
    pub(super) fn has_slot(&self, slot: i64) -> Result<bool> {
        Ok(self.0.metadata()?.len() >= offset(slot).saturating_add(KEY_BYTES))
    }

    pub(super) fn sync(&self) -> Result<()> {
        Ok(self.0.sync_data()?)
    }

    /// Overwrites the keys from `first_slot` to the end of the file, and syncs it.
    pub(super) fn replace_from(&self, first_slot: i64) -> Result<()> {
        let length = self.0.metadata()?.len();
        for at in (offset(first_slot)..length).step_by(OVERWRITE_BYTES) {
            self.write_random(at, (length - at).min(OVERWRITE_BYTES as u64) as usize)?;
        }
        Ok(self.0.sync_all()?)
    }

    /// Reads the key of a slot. `ring` calls it "less safe" because the caller chooses the nonces.
    fn read(&self, slot: i64) -> Result<LessSafeKey> {
        let mut key = Zeroizing::new([0; 32]);
        self.0.read_exact_at(&mut *key, offset(slot))?;
        Ok(LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &*key).map_err(unusable)?))
    }

    fn write_random(&self, at: u64, bytes: usize) -> Result<()> {
        let mut random = Zeroizing::new(vec![0; bytes]);
        getrandom::fill(&mut random)?;
        Ok(self.0.write_all_at(&random, at)?)
    }

    /// Overwrites the keys of these slots with new ones, after which nobody can decrypt what the old ones encrypted.
    pub(super) fn replace(&self, slots: &[i64]) -> Result<()> {
        slots.iter().try_for_each(|slot| self.write_random(offset(*slot), 32))?;
        self.sync()
    }

    /// Gives a slot a new key, which is durable after the next sync, and encrypts contents with it. `label` is
    /// authenticated, but not stored.
    pub(super) fn seal(&self, slot: i64, label: &[u8], contents: &[u8]) -> Result<Vec<u8>> {
        self.write_random(offset(slot), 32)?;
        let key = self.read(slot)?;
        let mut nonce = [0; NONCE_LEN];
        getrandom::fill(&mut nonce)?;
        let mut sealed = Vec::with_capacity(contents.len() + CHACHA20_POLY1305.tag_len() + NONCE_LEN);
        sealed.extend_from_slice(contents);
        key.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(label), &mut sealed)
            .map_err(unusable)?;
        sealed.extend_from_slice(&nonce);
        Ok(sealed)
    }

    /// Decrypts the result of [`Self::seal`]. Returns `None` if it or its key is damaged.
    pub(super) fn unseal(
        &self,
        slot: i64,
        label: &[u8],
        sealed: Vec<u8>,
    ) -> Result<Option<Zeroizing<Vec<u8>>>> {
        let key = self.read(slot)?;
        let mut bytes = Zeroizing::new(sealed);
        let Some((encrypted, nonce)) = bytes.split_last_chunk_mut::<NONCE_LEN>() else { return Ok(None) };
        let opened = key.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(label), encrypted);
        Ok(opened.map(|plain| plain.len()).ok().map(|length| {
            bytes.truncate(length);
            bytes
        }))
    }
}
