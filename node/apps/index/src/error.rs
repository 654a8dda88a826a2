//! The indexer's error type.

use quorate_genesis::GenesisError;
use quorate_rpc_client::ClientError;
use quorate_types::proof::ProofError;
use quorate_types::{ChainId, Height};

pub(crate) type Result<T, E = IndexError> = std::result::Result<T, E>;

/// The reason why indexing stopped. The database is consistent up to its stored height after every error.
#[derive(Debug, thiserror::Error)]
pub enum IndexError {
    /// The database's path or one of its connection settings is invalid. The text never contains the password.
    #[error("invalid database location: {0}")]
    Location(String),
    /// The database cannot be reached, or has rejected a statement.
    #[error("cannot use {database}: {cause}")]
    Database {
        /// The database's description, without a password.
        database: String,
        /// The cause, and the next step if one is known.
        cause: String,
        /// Whether a later attempt may succeed.
        transient: bool,
    },
    /// Another indexer is connected to the database, which is described without a password.
    #[error("another `quorate index` is writing to {0}. Stop it first, or use another database")]
    InUse(String),
    /// A newer release has migrated the database.
    #[error(
        "the database has schema version {found}, but this release supports only versions up to {supported}. \
         Upgrade quorate, or use another database"
    )]
    NewerSchema {
        /// The database's schema version.
        found: u64,
        /// The latest schema version of this release.
        supported: u64,
    },
    /// A migration rewrites rows on which these triggers and foreign keys of a user depend.
    #[error(
        "the database was not migrated, because that rewrites `movements` and `balances`, on which this depends: {0}. Drop that \
         first. The ids of movements change, so refer to them by height and transaction"
    )]
    Dependants(String),
    /// The database or the genesis document belongs to another chain than the node.
    #[error(
        "the {what} belongs to chain {found}, but the node serves chain {node}. Check --rpc, or use another {what}"
    )]
    OtherChain {
        /// The item that belongs to another chain: `database` or `genesis document`.
        what: &'static str,
        /// The chain of the database or the genesis document.
        found: ChainId,
        /// The node's chain.
        node: ChainId,
    },
    /// The node no longer stores the next block.
    #[error(
        "the index needs block {0} next, but the node has pruned it or started from a later state snapshot. \
         Use --rpc with a node that has this block, such as an archive node"
    )]
    Pruned(Height),
    /// The chain starts from the state of an earlier chain after a disaster recovery, which the API does not
    /// serve.
    #[error(
        "this chain began with a disaster recovery or an import, so its opening balances are not in its blocks. Pass \
         --genesis genesis.json, with the file genesis.state from a node's directory beside it"
    )]
    InheritedState,
    /// A block does not match its proof or its signatures.
    #[error("cannot verify block {height}, so it was not indexed: {source}. Try another node")]
    Unverified {
        /// The block's height.
        height: Height,
        /// The failed check.
        source: ProofError,
    },
    /// The node's blocks and the indexed blocks are not one hash chain.
    #[error(
        "the node's chain differs from the indexed one at height {0}. Either this node or the one that was \
         indexed before is wrong. Compare both with `quorate query block {0} --genesis genesis.json`"
    )]
    Diverged(Height),
    /// The tables contradict the chain.
    #[error(
        "the index is inconsistent: {0}. Another program may have changed its tables. Index into a new database"
    )]
    Inconsistent(String),
    /// The genesis document or the state that the chain inherited in a disaster recovery cannot be read.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// A request to the node failed.
    #[error(transparent)]
    Client(#[from] ClientError),
}

impl IndexError {
    /// Checks whether the error may pass by itself.
    pub(crate) fn is_transient(&self) -> bool {
        match self {
            Self::Database { transient, .. } => *transient,
            // After a lost connection, the server may still have this indexer's previous session.
            Self::InUse(_) => true,
            // Behind a load balancer, the node that is asked for a block may not have it yet.
            Self::Client(error) => error.is_transient() || error.reason() == Some("not_found"),
            _ => false,
        }
    }
}
