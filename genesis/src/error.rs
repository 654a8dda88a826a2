//! The errors of genesis documents and validator descriptors.

use quorate_types::codec::DecodeError;
use quorate_types::crypto::KeyError;
use quorate_types::parameters::ParameterError;
use quorate_types::validator::ValidatorError;
use quorate_types::{AccountId, OrganisationId};
use std::path::PathBuf;

/// The reason why a genesis document, validator descriptor or key file was rejected or could not be created.
#[derive(Debug, thiserror::Error)]
pub enum GenesisError {
    /// A file operation failed.
    #[error("cannot {action} {}: {source}", path.display())]
    File {
        /// The operation that failed, such as `read` or `write`.
        action: &'static str,
        /// The file on which the operation failed.
        path: PathBuf,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// An error in the content of a file, together with the file's path.
    #[error("{}: {source}", path.display())]
    InFile {
        /// The file that has the invalid content.
        path: PathBuf,
        /// The error in the file's content.
        source: Box<Self>,
    },
    /// The text is not JSON, or does not have the expected structure.
    #[error("{0}")]
    Json(#[from] serde_json::Error),
    /// The text has an unknown or missing field, or a value that could mislead a reader.
    #[error("{place}: {what}")]
    NotExact {
        /// The path of the field, such as `parameters.window`.
        place: String,
        /// A description of the problem.
        what: String,
    },
    /// The genesis document exceeds the size limit.
    #[error("the genesis document is longer than the {max} bytes that are allowed")]
    TooLong {
        /// The size limit in bytes.
        max: usize,
    },
    /// This release does not support the document's version.
    #[error(
        "this release does not support genesis document version {0}. Use the same release as the other \
         members"
    )]
    Version(u32),
    /// The genesis document has too many accounts.
    #[error("the genesis document has {count} accounts, but the limit is {max}")]
    Accounts {
        /// The number of accounts in the document.
        count: usize,
        /// The maximum number of accounts.
        max: usize,
    },
    /// Two accounts have the same address.
    #[error("the account {0} occurs twice in the genesis document")]
    DuplicateAccount(AccountId),
    /// An account's address or one of its keys is not a valid public key.
    #[error("the account {address} has an invalid address or key: {source}")]
    Address {
        /// The address of the invalid account.
        address: AccountId,
        /// The reason why the key is invalid.
        source: KeyError,
    },
    /// An account's keys and threshold do not form a usable signing policy.
    #[error(
        "the account {address} has invalid keys: they must be sorted and distinct, and their weights must \
         be above 0 and reach a threshold above 0"
    )]
    Keys {
        /// The address of the invalid account.
        address: AccountId,
    },
    /// The chain is not open and has no admin account outside an organisation, so it would start without a
    /// chain admin to create accounts and organisations.
    #[error(
        "the chain is permissioned (`open` is false) but has no admin to create accounts. Give the role \
         `admin` to an account without an organisation"
    )]
    NoAdmin,
    /// An account belongs to an organisation that no member has.
    #[error(
        "the account {address} belongs to the organisation {organisation}, but no member in the genesis \
         document has that organisation"
    )]
    UnknownOrganisation {
        /// The address of the invalid account.
        address: AccountId,
        /// The unknown organisation.
        organisation: OrganisationId,
    },
    /// The sum of all balances overflows the amount type.
    #[error("the sum of all genesis balances exceeds 2^128 - 1")]
    SupplyOverflow,
    /// Two members have the same name.
    #[error("two members have the name {0:?}. Give each member a unique name")]
    DuplicateName(String),
    /// A validator descriptor has the reserved flag `recovering` set, which is not allowed at genesis.
    #[error("the validator descriptor of {0:?} has `recovering` set, but it must be false")]
    Recovering(String),
    /// A member's network address does not have the form `host:port`.
    #[error("the member {name:?} has the address {address:?}, which is not of the form HOST:PORT")]
    HostPort {
        /// The member's name.
        name: String,
        /// The invalid address.
        address: String,
    },
    /// A validator descriptor, or the validator set as a whole, is invalid.
    #[error(transparent)]
    Validator(#[from] ValidatorError),
    /// A parameter is out of its range.
    #[error(transparent)]
    Parameter(#[from] ParameterError),
    /// A text is too long, empty, or has control characters.
    #[error("{what}: {source}")]
    Text {
        /// The name of the invalid field.
        what: &'static str,
        /// The reason why the text is invalid.
        source: DecodeError,
    },
    /// A key file or a vote log (double-sign protection) is invalid, or could not be created.
    #[cfg(feature = "files")]
    #[error(transparent)]
    Key(#[from] crate::KeyFileError),
}

impl GenesisError {
    /// Creates an error for JSON text whose content is invalid.
    pub(crate) fn invalid(cause: impl std::fmt::Display) -> Self {
        Self::Json(serde::de::Error::custom(cause))
    }

    /// Creates a [`Self::NotExact`].
    pub(crate) fn at(place: &str, what: &str) -> Self {
        Self::NotExact { place: place.to_owned(), what: what.to_owned() }
    }
}
