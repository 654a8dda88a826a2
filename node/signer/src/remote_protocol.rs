//! The messages between a node and its remote signer.
//!
//! Each request gets one response. Both are encoded with borsh and prefixed with their length as a `u32`.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_consensus::Record;
use quorate_consensus::message::Signable;
use quorate_types::codec::{encode, invalid};
use quorate_types::{ChainId, PublicKey};
use std::io;
use std::time::Duration;

/// Of all that is in this file.
pub(crate) const VERSION: u16 = 1;
/// Longest frame, bytes: a vote record just before its snapshot, or a group of the longest records, has a third of it.
pub(crate) const FRAME_BYTES_MAX: usize = 32 * 1024 * 1024;
/// The interval at which a node must send an empty write to keep its connection to a remote signer.
pub const PING_EVERY: Duration = Duration::from_secs(1);
/// After so long without a word the other end counts as gone.
pub(crate) const PATIENCE: Duration = Duration::from_secs(10);

/// A node's first frame; the answer is `()`, once the keys are this node's alone.
#[derive(BorshSerialize, BorshDeserialize)]
pub(crate) struct Hello {
    pub(crate) version: u16,
    pub(crate) chain: ChainId,
}

/// The methods of [`super::custody::Signer`].
#[derive(BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub(crate) enum Request {
    /// Answered by [`Keys`].
    Keys = 1,
    /// Answered by what the key's record adds up to.
    TakeUp(PublicKey, bool) = 2,
    Write(Vec<Record>) = 3,
    /// Answered by the signature.
    Sign(Signable) = 4,
    Erase(PublicKey) = 5,
}

/// Consensus keys, and the seeds of network keys.
pub(crate) type Keys = (Vec<PublicKey>, Vec<[u8; 32]>);

/// What was asked for, or why not.
pub(crate) type Answer<T> = Result<T, String>;

pub(crate) fn frame<T: BorshSerialize>(content: &T) -> Vec<u8> {
    encode(&encode(content))
}

/// Room for the frame that begins so.
pub(crate) fn room(length: [u8; 4]) -> io::Result<Vec<u8>> {
    match u32::from_le_bytes(length) as usize {
        length if length <= FRAME_BYTES_MAX => Ok(vec![0; length]),
        _ => Err(invalid(
            "received a message that exceeds the size limit of the signer protocol. Check that the other \
             end is a Quorate node or signer",
        )),
    }
}
