//! The file of encryption keys, one for each stored private record. It starts with a random id of 32 bytes,
//! and the key of slot n follows at offset 32 (n + 1).

use crate::error::{Result, VaultError};
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use std::fs::{File, OpenOptions};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;
use zeroize::Zeroizing;

const KEY_BYTES: u64 = 32;
/// The number of bytes by which the file grows.
const GROWTH_BYTES: usize = 64 * 1024;

/// The open file of encryption keys, which has one slot for each stored private record.
pub(super) struct KeyFile(File);

fn offset(slot: i64) -> u64 {
    slot.cast_unsigned().saturating_add(1).saturating_mul(KEY_BYTES)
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

    /// Returns the file's id, or `None` if the file is too short to contain the key of `last_slot`.
    pub(super) fn id(&self, last_slot: i64) -> Result<Option<[u8; 32]>> {
        let mut id = [0; 32];
        let is_whole = self.0.metadata()?.len() >= offset(last_slot + 1);
        Ok(is_whole.then(|| self.0.read_exact_at(&mut id, 0).map(|()| id)).transpose()?)
    }

    /// Gives the file a new id, which is durable after the next sync.
    pub(super) fn new_id(&self) -> Result<[u8; 32]> {
        let mut id = [0; 32];
        getrandom::fill(&mut id)?;
        self.0.write_all_at(&id, 0)?;
        Ok(id)
    }

    /// Overwrites the keys from `first_slot` to the end of the file, and syncs it.
    pub(super) fn replace_from(&self, first_slot: i64) -> Result<()> {
        let length = self.0.metadata()?.len();
        for at in (offset(first_slot)..length).step_by(GROWTH_BYTES) {
            self.write_random(
                at,
                usize::try_from(length - at).map_or(GROWTH_BYTES, |rest| rest.min(GROWTH_BYTES)),
            )?;
        }
        Ok(self.0.sync_all()?)
    }

    fn read(&self, slot: i64) -> Result<Zeroizing<[u8; 32]>> {
        let mut key = Zeroizing::new([0; 32]);
        self.0.read_exact_at(&mut *key, offset(slot))?;
        Ok(key)
    }

    fn write_random(&self, at: u64, bytes: usize) -> Result<()> {
        let mut random = Zeroizing::new(vec![0; bytes]);
        getrandom::fill(&mut random)?;
        Ok(self.0.write_all_at(&random, at)?)
    }

    /// Overwrites the keys of these slots with new ones, after which nobody can decrypt what the old ones encrypted.
    pub(super) fn replace(&self, slots: &[i64]) -> Result<()> {
        slots.iter().try_for_each(|slot| self.write_random(offset(*slot), 32))?;
        Ok(self.0.sync_data()?)
    }

    /// Returns the durable key of a slot that is about to be used.
    fn unused_key(&self, slot: i64) -> Result<Zeroizing<[u8; 32]>> {
        let length = self.0.metadata()?.len();
        if length < offset(slot + 1) {
            let grown = self.write_random(offset(slot), GROWTH_BYTES).and_then(|()| Ok(self.0.sync_all()?));
            // Keys that may not be on disk must not be found by the next call.
            grown.inspect_err(|_| drop(self.0.set_len(length)))?;
        }
        // A power loss during the file's growth can leave zeros.
        if *self.read(slot)? == [0; 32] {
            self.replace(&[slot])?;
        }
        self.read(slot)
    }

    /// Encrypts contents with a slot's key and a random nonce. `label` is authenticated, but not stored.
    pub(super) fn seal(&self, slot: i64, label: &[u8], contents: &[u8]) -> Result<Vec<u8>> {
        let key = UnboundKey::new(&CHACHA20_POLY1305, &*self.unused_key(slot)?).map_err(unusable)?;
        let mut nonce = [0; NONCE_LEN];
        getrandom::fill(&mut nonce)?;
        let mut sealed = Vec::with_capacity(contents.len() + CHACHA20_POLY1305.tag_len() + NONCE_LEN);
        sealed.extend_from_slice(contents);
        LessSafeKey::new(key)
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(label), &mut sealed)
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
        let key =
            LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &*self.read(slot)?).map_err(unusable)?);
        let mut bytes = Zeroizing::new(sealed);
        let Some((encrypted, nonce)) = bytes.split_last_chunk_mut::<NONCE_LEN>() else { return Ok(None) };
        let opened = key.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(label), encrypted);
        Ok(opened.map(|plain| plain.len()).ok().map(|length| {
            bytes.truncate(length);
            bytes
        }))
    }
}
