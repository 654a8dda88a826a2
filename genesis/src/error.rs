//! Why a document or card is refused.

use quorate_types::codec::DecodeError;
use quorate_types::crypto::KeyError;
use quorate_types::parameters::ParameterError;
use quorate_types::validator::ValidatorError;
use quorate_types::{AccountId, OrganisationId};
use std::path::PathBuf;

/// Why a document, card or key file is refused, or could not be made.
#[derive(Debug, thiserror::Error)]
pub enum GenesisError {
    /// A file could not be used.
    #[error("cannot {action} {}: {source}", path.display())]
    File {
        /// What was tried: `read`, `write`, …
        action: &'static str,
        /// On which file.
        path: PathBuf,
        /// What the system said.
        source: std::io::Error,
    },
    /// Another error, with the file that it is in.
    #[error("{}: {source}", path.display())]
    InFile {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: Box<Self>,
    },
    /// Not JSON, or not of the right form.
    #[error("{0}")]
    Json(#[from] serde_json::Error),
    /// A text says more or less than what can be understood of it, or something that deceives people.
    #[error("{place}: {what}")]
    NotExact {
        /// Where, as in `parameters.window`.
        place: String,
        /// What is wrong there.
        what: String,
    },
    /// Longer than a document may be.
    #[error("the genesis document is longer than the {max} bytes that are allowed")]
    TooLong {
        /// How long it may be.
        max: usize,
    },
    /// A version that this program does not know.
    #[error(
        "this release does not support genesis document version {0}. Use the same release as the other \
         members"
    )]
    Version(u32),
    /// More accounts than a document may have.
    #[error("the genesis document has {count} accounts, but the limit is {max}")]
    Accounts {
        /// How many there are.
        count: usize,
        /// How many there may be.
        max: usize,
    },
    /// Two accounts of one address.
    #[error("the account {0} occurs twice in the genesis document")]
    DuplicateAccount(AccountId),
    /// An account's address is no sound key.
    #[error("the account {address} has an invalid address or key: {source}")]
    Address {
        /// Which account.
        address: AccountId,
        /// What is wrong with it.
        source: KeyError,
    },
    /// An account's keys and threshold cannot act.
    #[error(
        "the account {address} has invalid keys: they must be sorted and distinct, and their weights must \
         be above 0 and reach a threshold above 0"
    )]
    Keys {
        /// Which account.
        address: AccountId,
    },
    /// Nobody could ever register an account.
    #[error(
        "the chain is permissioned (`open` is false) but has no admin to create accounts. Give the role \
         `admin` to an account without an organisation"
    )]
    NoAdmin,
    /// An account of an organisation that is no member's.
    #[error(
        "the account {address} belongs to the organisation {organisation}, but no member in the genesis \
         document has that organisation"
    )]
    UnknownOrganisation {
        /// Which account.
        address: AccountId,
        /// Its organisation.
        organisation: OrganisationId,
    },
    /// All balances together do not fit into an amount.
    #[error("the sum of all genesis balances exceeds 2^128 - 1")]
    SupplyOverflow,
    /// Two members of one name.
    #[error("two members have the name {0:?}. Give each member a unique name")]
    DuplicateName(String),
    /// A card that asks to start as recovering.
    #[error("the validator descriptor of {0:?} has `recovering` set, but it must be false")]
    Recovering(String),
    /// An address that nobody can be reached at.
    #[error("the member {name:?} has the address {address:?}, which is not of the form HOST:PORT")]
    HostPort {
        /// Whose.
        name: String,
        /// What it has.
        address: String,
    },
    /// A card or the set of all is unsound.
    #[error(transparent)]
    Validator(#[from] ValidatorError),
    /// A parameter is out of its range.
    #[error(transparent)]
    Parameter(#[from] ParameterError),
    /// A text is too long, empty, or has control characters.
    #[error("{what}: {source}")]
    Text {
        /// Which text.
        what: &'static str,
        /// What is wrong with it.
        source: DecodeError,
    },
    /// A key file or a vote record is unsound, or could not be made.
    #[cfg(feature = "files")]
    #[error(transparent)]
    Key(#[from] crate::KeyFileError),
}

impl GenesisError {
    /// Converts an error of the strict JSON reader.
    pub(crate) fn invalid(error: quorate_input::Invalid) -> Self {
        Self::Json(serde::de::Error::custom(error))
    }
}
