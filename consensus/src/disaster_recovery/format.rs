//! The final signed statement of its last blocks that a surviving validator writes for disaster recovery, before it
//! erases its consensus keys. Rules such as R43 are in `docs/internals/protocol.md`.

use super::error::FinalStatementError;
use crate::message::{EpochContext, SealedBlock, Signed, ViewChange, ViewChangeClaims};
use crate::vote_log::DurableState;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, decode, encode};
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::{ChainId, CommitCertificate, PublicKey, Signature, ValidatorIndex, View};

/// The bytes with which every encoded disaster recovery statement ([`FinalStatement`]) begins.
pub const SEAL_MAGIC: &[u8; 8] = b"QUORSEAL";
const VERSION: u16 = 1;
/// The target view of the ViewChange in a validator's final signed statement for disaster recovery. It is too
/// high for any running chain to reach.
pub const SEAL_VIEW: View = View(1 << 62);
/// The signer index of a key's last message for disaster recovery ([`FinalMessage`]) if the key is not in the
/// validator set of its epoch. The key may be in the next set.
pub const NO_INDEX: ValidatorIndex = ValidatorIndex(u16::MAX);
/// The maximum number of consensus keys in one validator's disaster recovery statement ([`FinalStatement`]).
pub const SEAL_KEYS_MAX: usize = 64;
/// The maximum number of blocks in one validator's disaster recovery statement ([`FinalStatement`]).
pub const SEAL_BLOCKS_MAX: usize = 1_024;

/// The last message that a consensus key signs, for disaster recovery, which reports the highest certificates
/// that its validator holds.
///
/// The message also declares that the key has signed nothing in any later epoch.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct FinalMessage {
    /// The public consensus key. An index would not identify it, because indices change between epochs and a new
    /// key has none yet.
    pub key: PublicKey,
    /// The key's ViewChange for the view [`SEAL_VIEW`], which never starts. It reports the validator's
    /// highest certificates.
    pub view_change: ViewChange,
}

impl FinalMessage {
    /// Signs the last message of `key`, which reports its validator's highest certificates for disaster
    /// recovery. The key must never sign anything afterwards.
    ///
    /// `context` is the epoch of the ledger's next block, `tip` is the commit certificate of the ledger's highest
    /// block, and `record` is the state of the key's vote log. `sign` must sign the claims with the private
    /// half of `key`, in the domain [`Domain::ViewChange`](quorate_types::crypto::Domain::ViewChange).
    ///
    /// # Errors
    /// Returns [`FinalStatementError::Lost`] if the vote log has been marked as incomplete, and [`FinalStatementError::Ahead`] if
    /// it is from a later epoch than the ledger.
    pub fn sign(
        context: &EpochContext,
        tip: Option<&CommitCertificate>,
        record: &DurableState,
        key: PublicKey,
        sign: impl FnOnce(&ViewChangeClaims) -> Signature,
    ) -> Result<Self, FinalStatementError> {
        if record.lost {
            return Err(FinalStatementError::Lost);
        }
        if record.epoch > context.epoch {
            return Err(FinalStatementError::Ahead { found: record.epoch, ledger: context.epoch });
        }
        let committed = tip.filter(|certificate| certificate.epoch == context.epoch);
        let prepared = record.highest_prepared.as_ref().filter(|p| p.vote.epoch == context.epoch);
        let prepared = prepared.filter(|_| !InjectedBug::SealWithoutPrepared.is_injected());
        let payload = ViewChangeClaims::of(context, SEAL_VIEW, committed, prepared);
        let signer = context.set.index_of(key).unwrap_or(NO_INDEX);
        let claims = Signed { payload, signer, signature: sign(&payload) };
        Ok(Self {
            key,
            view_change: ViewChange { claims, committed: committed.cloned(), prepared: prepared.cloned() },
        })
    }
}

/// A surviving validator's final signed statement, with its highest certificates and its uncommitted blocks.
/// Disaster recovery uses these statements to find the last block of a chain that has lost its quorum.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct FinalStatement {
    /// The id of the chain that has lost its quorum.
    pub chain: ChainId,
    /// The last message of each consensus key that the validator held, which reports the validator's highest
    /// certificates.
    pub words: List<FinalMessage, 1, SEAL_KEYS_MAX>,
    /// The stored blocks above the validator's tip. They are not signed, so only those that a certificate leads to
    /// are used (R43).
    pub blocks: List<SealedBlock, 0, SEAL_BLOCKS_MAX>,
}

impl FinalStatement {
    /// Encodes the disaster recovery statement in its file format: [`SEAL_MAGIC`], the format version and the
    /// contents.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        encode(&(SEAL_MAGIC, VERSION, self))
    }

    /// Decodes a disaster recovery statement from untrusted bytes, without verifying it.
    /// [`Survivors::add`](super::Survivors::add) does the verification.
    ///
    /// # Errors
    /// Returns [`FinalStatementError::Magic`] if the bytes are not a statement, [`FinalStatementError::Version`] if the format version
    /// is unsupported, and [`FinalStatementError::Damaged`] if the contents cannot be decoded.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, FinalStatementError> {
        let versioned = bytes.strip_prefix(SEAL_MAGIC).and_then(<[u8]>::split_first_chunk);
        let (version, rest) = versioned.ok_or(FinalStatementError::Magic)?;
        match u16::from_le_bytes(*version) {
            VERSION => Ok(decode(rest)?),
            other => Err(FinalStatementError::Version(other)),
        }
    }
}
