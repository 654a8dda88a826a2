//! The errors of a private data vault. None of them contains the name or value of a private record's field.

use quorate_rpc_types::private::{RecordState, SilentMember};
use quorate_types::private::ContentsError;
use quorate_types::state::StateError;
use quorate_types::text::shown;
use quorate_types::{CollectionId, Commitment, OrganisationId, PublicKey};

/// The reason why a vault cannot start, or cannot do what a client asked for.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VaultError {
    /// The given fields do not form a valid private record.
    #[error("{0}")]
    Contents(#[from] ContentsError),
    /// A request parameter other than the record's fields is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The chain has no such collection.
    #[error("the collection {0} does not exist")]
    UnknownCollection(CollectionId),
    /// The vault's organisation is not a member of the collection.
    #[error("this vault's organisation is not a member of the collection {0}")]
    NotMember(CollectionId),
    /// The vault's organisation is a read-only member of the private data collection.
    #[error("this vault's organisation may read the collection {0}, but not write to it")]
    NotWriter(CollectionId),
    /// The collection's terms (members and rules) lack a valid signature for this chain, as they do after
    /// disaster recovery.
    #[error(
        "the terms of the collection {0} are not signed by all members for this chain. After disaster recovery, the \
         members must sign the next version"
    )]
    TermsNotSigned(CollectionId),
    /// The vault's key is not in its organisation's on-chain vault descriptor, which lists the keys of its
    /// vaults.
    #[error(
        "this vault's key {0} is not in its organisation's vault descriptor. Check that the node has the right key file, and \
         restart it if you have replaced that. Publish a new key with `quorate private vaults set`"
    )]
    KeyNotPublished(PublicKey),
    /// The vault's organisation is frozen or closed.
    #[error("this vault's organisation is frozen or closed, so it cannot write records")]
    Frozen,
    /// The record is in a state that does not allow the request.
    #[error("the record {commitment} {}", describe_state(*.state))]
    Record {
        /// The record's commitment.
        commitment: Commitment,
        /// The record's state in this vault.
        state: RecordState,
    },
    /// The record to be replaced has already been replaced.
    #[error("the record {0} has already been replaced. Read its successor, and replace that")]
    Replaced(Commitment),
    /// Too few members of the collection stored the new private record. Nothing has reached the chain.
    #[error(
        "only {stored} of the {needed} required members stored the record, so nothing was committed. {}",
        missing(.silent)
    )]
    TooFewCopies {
        /// The number of members that signed a storage receipt, including this one.
        stored: usize,
        /// The number of members that must store a record, which is the collection's `copies`.
        needed: usize,
        /// The collection's member organisations that did not store the record.
        silent: Vec<SilentMember>,
    },
    /// The records of this writing organisation have reached a storage limit of the vault.
    #[error("the records of the organisation {0} have reached this vault's limit `{1}`")]
    StorageLimit(OrganisationId, &'static str),
    /// The vault's disk has no more than the reserved space left.
    #[error("the vault's disk is nearly full. Free some space")]
    DiskFull,
    /// The vault has not applied the latest block yet.
    #[error("the vault is catching up with the chain. Try again shortly")]
    CatchingUp,
    /// Too many requests are under way.
    #[error("the vault is busy. Try again shortly")]
    Busy,
    /// The vault's files or the node's state cannot be read or written.
    #[error("the vault cannot use its storage: {0}")]
    Storage(String),
    /// The vault cannot start.
    #[error("cannot start the vault: {0}")]
    Start(String),
    /// The vault has stopped.
    #[error("the vault has stopped")]
    Stopped,
}

pub(crate) type Result<T, E = VaultError> = std::result::Result<T, E>;

const fn describe_state(state: RecordState) -> &'static str {
    match state {
        RecordState::Pending => "is not committed yet",
        RecordState::NotFetched => "has not been fetched by this vault yet. Try again shortly",
        RecordState::NotReadable => "is not readable for this vault's organisation",
        RecordState::Erased => "has been erased",
        RecordState::Expired => "has expired",
        _ => "does not exist in this collection",
    }
}

fn missing(silent: &[SilentMember]) -> String {
    let one = |member: &SilentMember| {
        format!("{} ({}): {}", shown(&member.name), member.organisation, member.reason)
    };
    format!("Missing: {}", silent.iter().map(one).collect::<Vec<_>>().join("; "))
}

impl From<StateError> for VaultError {
    fn from(error: StateError) -> Self {
        Self::Storage(error.to_string())
    }
}

impl From<rusqlite::Error> for VaultError {
    fn from(error: rusqlite::Error) -> Self {
        use rusqlite::ErrorCode::{DatabaseCorrupt, NotADatabase};
        Self::Storage(match error.sqlite_error_code() {
            Some(DatabaseCorrupt | NotADatabase) => format!(
                "{error}. Stop the node and move the vault's directory away. The vault then fetches its records from the \
                 other members"
            ),
            _ => error.to_string(),
        })
    }
}

impl From<std::io::Error> for VaultError {
    fn from(error: std::io::Error) -> Self {
        Self::Storage(error.to_string())
    }
}

impl From<getrandom::Error> for VaultError {
    fn from(error: getrandom::Error) -> Self {
        Self::Storage(format!("the operating system gave no random numbers: {error}"))
    }
}
