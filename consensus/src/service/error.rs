//! The errors that a host (one replica of a replicated service) returns. Rules such as R47 are in
//! `docs/internals/protocol.md`.

use super::operation::OPERATION_BYTES_MAX;
use super::{MESSAGE_BYTES_MAX, WAITING_MAX};
use crate::message::Invalid;
use quorate_types::certificate::CertificateError;
use quorate_types::codec::DecodeError;
use quorate_types::{Height, ValidatorIndex};

/// An error returned by a [`Host`](super::Host) or by [`storage::initialise`](super::storage::initialise).
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A storage operation failed. The host stops, because it no longer knows which data is durable.
    #[error("cannot read or write the host's storage: {0}. Fix the cause, then start the host again")]
    Storage(#[from] std::io::Error),
    /// The host has stopped after a fatal error in an earlier call.
    #[error("the host has stopped after an earlier fatal error. Fix that error, then start the host again")]
    Stopped,
    /// The host's key is not in the validator set.
    #[error("cannot start the host: its key is not in the validator set. Check the key and `Settings::set`")]
    NoSeat,
    /// The storage was never initialised, or its contents were lost. A key without its vote log must never
    /// vote (R47).
    #[error(
        "cannot start the host: the storage contains no vote log. For a new key, call \
         `storage::initialise` first. For a key that has voted before, use its original storage, because \
         it could otherwise double sign"
    )]
    NoRecord,
    /// The storage belongs to another key or network, or was already initialised before a call to
    /// [`storage::initialise`](super::storage::initialise).
    #[error(
        "the storage belongs to a different key or network, or has already been initialised. Check that \
         the storage, the key and the chain id belong together"
    )]
    OtherOwner,
    /// A stored entry is corrupt or inconsistent with other entries. The host stops.
    #[error("the entry for {what} in the host's storage is damaged: {why}")]
    Damaged {
        /// The name of the damaged entry.
        what: String,
        /// A description of the damage.
        why: String,
    },
    /// Executing the committed block at this height did not reproduce its certified result. The host stops.
    ///
    /// The service is not deterministic, or it differs from the service that first executed the block.
    #[error(
        "executing the committed block at height {0} did not reproduce its certified result. Check that \
         the service is deterministic, unchanged, and started from its initial state"
    )]
    Diverged(Height),
    /// The block at this height is certified only through such a distant descendant that the headers linking
    /// them cannot be stored.
    ///
    /// The host stops. After a restart, it downloads the block with a shorter proof.
    #[error(
        "cannot store the block at height {0}, because the chain of headers that links it to a commit \
         certificate is too long. Start the host again to download a shorter proof"
    )]
    LongProof(Height),
    /// [`Service::validate`](super::Service::validate) rejected the submitted operation.
    #[error("the operation was rejected, because the service's `validate` function returned false")]
    InvalidOperation,
    /// The submitted operation has the given size in bytes, which exceeds [`OPERATION_BYTES_MAX`].
    #[error("the operation is too large: it has {0} bytes, and the limit is {OPERATION_BYTES_MAX} bytes")]
    LongOperation(usize),
    /// Too many operations, or too many bytes, are pending on this host. Try again after the next reply.
    #[error(
        "cannot accept the operation: this host has reached its limit of {WAITING_MAX} pending \
         operations, or the limit on their total size. Try again after the next reply"
    )]
    Full,
    /// The vote log is incomplete, so the host no longer votes or accepts operations with this key (R47).
    #[error(
        "this host no longer votes or accepts operations, because its vote log is missing messages that \
         its key has signed. Submit the operation to another host"
    )]
    RecordLost,
    /// A message came from the given validator index, which is the host's own or is not in the validator set.
    #[error(
        "rejected a message from validator index {0}, which is this host's own index or is not in the \
         validator set"
    )]
    Stranger(ValidatorIndex),
    /// The given host relayed a message that only its signer may send.
    #[error(
        "rejected a message that host {0} relayed, because this kind of message must come directly from \
         its signer"
    )]
    SecondHand(ValidatorIndex),
    /// A received message has the given size in bytes, which exceeds [`MESSAGE_BYTES_MAX`].
    #[error(
        "rejected a message that is too large: it has {0} bytes, and the limit is {MESSAGE_BYTES_MAX} bytes"
    )]
    LongMessage(usize),
    /// A received message cannot be decoded.
    #[error("{0}")]
    Encoding(#[from] DecodeError),
    /// A received consensus message failed verification.
    #[error("{0}")]
    Message(#[from] Invalid),
    /// The commit certificate of a received block failed verification.
    #[error("{0}")]
    Certificate(#[from] CertificateError),
    /// Received blocks are not consecutive, or are not linked to their certificates. The text gives the reason.
    #[error("{0}")]
    Blocks(&'static str),
    /// A relayed operation is not validly signed by a host, or the service rejects it.
    #[error(
        "rejected an operation from another host, because it lacks a host's valid signature or fails the \
         service's `validate` function"
    )]
    ForgedOperation,
}

impl Error {
    /// Checks whether the error was caused by a message that no correct host would send.
    ///
    /// The host has rejected the message and keeps running. If the transport authenticates senders, you may
    /// disconnect the sender. A message from another epoch also counts as a fault, because a service has only one
    /// epoch.
    #[must_use]
    pub const fn is_peer_fault(&self) -> bool {
        matches!(
            self,
            Self::Stranger(_)
                | Self::SecondHand(_)
                | Self::LongMessage(_)
                | Self::Encoding(_)
                | Self::Message(_)
                | Self::Certificate(_)
                | Self::Blocks(_)
                | Self::ForgedOperation
        )
    }

    /// Checks whether the same call may succeed if it is repeated later.
    #[must_use]
    pub const fn is_transient(&self) -> bool {
        matches!(self, Self::Full)
    }

    /// Returns whether the error stops the host permanently.
    pub(super) const fn is_fatal(&self) -> bool {
        matches!(
            self,
            Self::Storage(_) | Self::Stopped | Self::Damaged { .. } | Self::Diverged(_) | Self::LongProof(_)
        )
    }
}
