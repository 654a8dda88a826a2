//! The errors that a host returns.

use super::operation::OPERATION_BYTES_MAX;
use super::pool::WAITING_MAX;
use super::wire::MESSAGE_BYTES_MAX;
use crate::message::Invalid;
use quorate_types::certificate::CertificateError;
use quorate_types::codec::DecodeError;
use quorate_types::{Height, ValidatorIndex};

/// An error returned by a [`Host`](super::Host) or by [`storage::initialise`](super::storage::initialise).
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A storage operation failed. The host stops, because it no longer knows which data is durable.
    #[error("storage: {0}")]
    Storage(#[from] std::io::Error),
    /// The host has stopped after a fatal error in an earlier call.
    #[error("the host has stopped")]
    Stopped,
    /// The host's key is not in the validator set.
    #[error("the key is of none of the validators")]
    NoSeat,
    /// The storage was never initialised, or its contents were lost. A key without its vote log must never
    /// vote (R47).
    #[error("the storage has no record of this key")]
    NoRecord,
    /// The storage belongs to another key or network, or was already initialised before a call to
    /// [`storage::initialise`](super::storage::initialise).
    #[error("the storage is of another key or network")]
    OtherOwner,
    /// A stored entry is corrupt or inconsistent with other entries. The host stops.
    #[error("stored {what}: {why}")]
    Damaged {
        /// The name of the damaged entry.
        what: String,
        /// A description of the damage.
        why: String,
    },
    /// Executing the committed block at this height did not reproduce its certified result. The host stops.
    ///
    /// The service is not deterministic, or it differs from the service that first executed the block.
    #[error("the block at height {0} gives another result than it did")]
    Diverged(Height),
    /// The certificate for the block at this height belongs to such a distant descendant that the proof cannot be
    /// stored.
    ///
    /// The host stops. After a restart, it downloads the block with a shorter proof.
    #[error("the proof of the block at height {0} is too long")]
    LongProof(Height),
    /// [`Service::validate`](super::Service::validate) rejected the submitted operation.
    #[error("the service does not take this operation")]
    InvalidOperation,
    /// The submitted operation has the given size in bytes, which exceeds [`OPERATION_BYTES_MAX`].
    #[error("an operation of {0} bytes, allowed are {OPERATION_BYTES_MAX}")]
    LongOperation(usize),
    /// Too many operations, or too many bytes, are pending on this host. Try again after the next reply.
    #[error("{WAITING_MAX} operations, or too many bytes, wait already")]
    Full,
    /// The vote log is incomplete, so the host no longer votes or accepts operations with this key (R47).
    #[error("the vote record is not whole: this key signs nothing any more")]
    RecordLost,
    /// A message came from the given validator index, which is the host's own or is not in the validator set.
    #[error("seat {0} is of no other host")]
    Stranger(ValidatorIndex),
    /// The given host relayed a message that only its signer may send.
    #[error("host {0} passes on what only its signer sends")]
    SecondHand(ValidatorIndex),
    /// A received message has the given size in bytes, which exceeds [`MESSAGE_BYTES_MAX`].
    #[error("a message of {0} bytes, allowed are {MESSAGE_BYTES_MAX}")]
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
    #[error("an operation that is not signed by a host, or not taken by the service")]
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

    /// Whether the host is at its end.
    pub(super) const fn is_fatal(&self) -> bool {
        matches!(
            self,
            Self::Storage(_) | Self::Stopped | Self::Damaged { .. } | Self::Diverged(_) | Self::LongProof(_)
        )
    }
}
