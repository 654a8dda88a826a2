//! What a survivor writes out before it erases its keys.

use super::error::SealError;
use crate::message::{EpochContext, SealedBlock, Signed, ViewChange, ViewChangeClaims};
use crate::record::DurableState;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, decode, encode};
use quorate_types::crypto::{Domain, SecretKey};
use quorate_types::mistakes::Mistake;
use quorate_types::{ChainId, CommitCertificate, PublicKey, Signature, ValidatorIndex, View};

/// What a seal's bytes begin with.
pub const SEAL_MAGIC: &[u8; 8] = b"QUORSEAL";
const VERSION: u16 = 1;
/// The view that a seal changes to; no chain gets there by counting.
pub const SEAL_VIEW: View = View(1 << 62);
/// The signer of a last word whose key has no seat in its epoch. It may have one in the next.
pub const NO_SEAT: ValidatorIndex = ValidatorIndex(u16::MAX);
/// Most keys of a seal.
pub const SEAL_KEYS_MAX: usize = 64;
/// Most blocks of a seal: all that a ledger keeps above its tip.
pub const SEAL_BLOCKS_MAX: usize = 1_024;

/// The last thing that a consensus key signs. It also says that the key has signed nothing in any later epoch.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct LastWord {
    /// The key: seats move from epoch to epoch, and a new key has none yet.
    pub key: PublicKey,
    /// For [`SEAL_VIEW`].
    pub view_change: ViewChange,
}

impl LastWord {
    /// Of a key with this record, beside a ledger whose next block is of `context` and whose tip has this certificate.
    ///
    /// # Errors
    /// [`SealError::Lost`]; [`SealError::Ahead`] when the ledger has lost an epoch that the record was in.
    pub fn sign(
        context: &EpochContext,
        tip: Option<&CommitCertificate>,
        record: &DurableState,
        key: &SecretKey,
    ) -> Result<Self, SealError> {
        let sign = |claims: &ViewChangeClaims| key.sign(Domain::ViewChange, context.chain, claims);
        Self::sign_by(context, tip, record, key.public(), sign)
    }

    /// The same, with another way to sign for [`Domain::ViewChange`].
    ///
    /// # Errors
    /// As [`Self::sign`].
    pub fn sign_by(
        context: &EpochContext,
        tip: Option<&CommitCertificate>,
        record: &DurableState,
        key: PublicKey,
        sign: impl FnOnce(&ViewChangeClaims) -> Signature,
    ) -> Result<Self, SealError> {
        if record.lost {
            return Err(SealError::Lost);
        }
        if record.epoch > context.epoch {
            return Err(SealError::Ahead { found: record.epoch, ledger: context.epoch });
        }
        let committed = tip.filter(|certificate| certificate.epoch == context.epoch);
        let prepared = record.highest_prepared.as_ref().filter(|p| p.vote.epoch == context.epoch);
        let prepared = prepared.filter(|_| !Mistake::SealWithoutPrepared.is_made());
        let payload = ViewChangeClaims::of(context, SEAL_VIEW, committed, prepared);
        let signer = context.set.index_of(key).unwrap_or(NO_SEAT);
        let claims = Signed { payload, signer, signature: sign(&payload) };
        Ok(Self {
            key,
            view_change: ViewChange { claims, committed: committed.cloned(), prepared: prepared.cloned() },
        })
    }
}

/// What one survivor knows beyond its ledger.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Seal {
    /// The chain that ends.
    pub chain: ChainId,
    /// One for each consensus key that it had.
    pub words: List<LastWord, 1, SEAL_KEYS_MAX>,
    /// The bodies above its tip (R43). Nobody signs them: only those count that a certificate leads to.
    pub blocks: List<SealedBlock, 0, SEAL_BLOCKS_MAX>,
}

impl Seal {
    /// As its file has it.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        encode(&(SEAL_MAGIC, VERSION, self))
    }

    /// Decodes what anybody wrote; [`Survivors::add`](super::Survivors::add) verifies it.
    ///
    /// # Errors
    /// [`SealError::Magic`], [`SealError::Version`], [`SealError::Damaged`].
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, SealError> {
        let versioned = bytes.strip_prefix(SEAL_MAGIC).and_then(<[u8]>::split_first_chunk);
        let (version, rest) = versioned.ok_or(SealError::Magic)?;
        match u16::from_le_bytes(*version) {
            VERSION => Ok(decode(rest)?),
            other => Err(SealError::Version(other)),
        }
    }
}
