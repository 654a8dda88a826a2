//! Every way in which the binary can fail. The text is what its user reads after `error:`.

use quorate_genesis::GenesisError;
use quorate_ledger::tools::ToolError;
use quorate_ledger::{Lack, LedgerError};
use quorate_rpc::ServeError;
use quorate_rpc_client::{ClientError, RpcError};
use quorate_types::proof::Pin;
use quorate_types::{ChainId, TransactionId};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

/// Why a command, or the node, ended.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NodeError {
    /// A file or folder could not be used.
    #[error("cannot {action} {}: {source}{}", path.display(), Lack::next_step(source))]
    File {
        /// What was tried: `read`, `write`, …
        action: &'static str,
        /// On which file.
        path: PathBuf,
        /// What the system said.
        source: std::io::Error,
    },
    /// Something else of the system: a signal handler, standard output, a socket.
    #[error("{what}: {source}")]
    System {
        /// What was tried.
        what: &'static str,
        /// What the system said.
        source: std::io::Error,
    },
    /// The configuration file is not what it should be.
    #[error("{}: {message}", path.display())]
    Config {
        /// The file.
        path: PathBuf,
        /// What is wrong, and where.
        message: String,
    },
    /// An argument, environment variable or combination of them makes no sense.
    #[error("{0}")]
    Usage(String),
    /// Genesis document, key file or vote record.
    #[error(transparent)]
    Genesis(#[from] GenesisError),
    /// A node's answer, or none.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// A shared folder.
    #[error(transparent)]
    Folder(#[from] quorate_files::FileError),
    /// A node that was asked for proven answers gave none.
    #[error("the node refused, which proves nothing: {0}. Ask another node")]
    Refused(RpcError),
    /// An answer is certified, and contradicts another block that is.
    #[error("the answer is not proven: there is a fork. {message}")]
    Fork {
        /// Who signed what, and what to do.
        message: String,
        /// The file that shows it, if it could be written.
        evidence: Option<PathBuf>,
    },
    /// A transaction was sent, and nobody could say what became of it.
    #[error(
        "whether the transaction {id} is committed is not known: {source}. Before you send it anew, ask: quorate query tx {id}"
    )]
    Unknown {
        /// Which.
        id: TransactionId,
        /// What happened.
        source: Box<ClientError>,
    },
    /// The data folder could not be opened or used.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// A tool for the ledger ended early.
    #[error(transparent)]
    LedgerTool(Box<ToolError>),
    /// A tool did its work and found damage.
    #[error("{0}")]
    LedgerDamaged(String),
    /// Clients cannot be served.
    #[error(transparent)]
    Serve(#[from] ServeError),
    /// The node stopped itself.
    #[error("the node stopped: {0}")]
    Stopped(String),
    /// Peers can't be served.
    #[error(transparent)]
    Network(#[from] quorate_p2p::Error),
    /// The consensus key was used on another chain.
    #[error(
        "this consensus key has voted on the chain {found}; on {expected} it can't. Put the right genesis.json back; \
         or, if the members begin a new chain, make new keys and a new card (quorate keys new, in another folder)"
    )]
    VotedElsewhere {
        /// Where it has voted.
        found: String,
        /// The chain of the genesis document.
        expected: ChainId,
    },
    /// The genesis document has another card in the place of the own one.
    #[error(
        "this node's consensus key has no seat in the genesis document, and another member is called {name:?} there: it was \
         made of another card. Compare them (quorate genesis check genesis.json CARD...). If this node is to take that \
         member's place, start it with --trust EPOCH:HASH, which `quorate validator status` prints"
    )]
    NoSeat {
        /// On both cards.
        name: String,
    },
    /// The chain is not the one that the node was told to trust (R50).
    #[error(
        "this node was told to trust {trusted}, and the chain that it has got has {found}. Ask other members for theirs \
         (quorate validator status). If they say the first, stolen old keys have made this chain: replace the ledger, and \
         name a member's node with --peer"
    )]
    Untrusted {
        /// What it was told.
        trusted: Pin,
        /// What the ledger has for that epoch.
        found: Pin,
    },
    /// The process that has the keys does not answer, or serves another node.
    #[error("the signer at {address} is not to be had: {why}")]
    SignerGone {
        /// Where it listens.
        address: String,
        /// What came of it.
        why: String,
    },
    /// The network key is not the one on the validator's card.
    #[error(
        "the consensus key has seat {seat:?} of the genesis document, but the network key is another than on \
         its card; a node needs the keys that were made together"
    )]
    NetworkKey {
        /// The seat's name.
        seat: String,
    },
    /// A transaction was committed, but failed.
    #[error("the transaction was committed at height {height}, but failed: {reason}")]
    ReceiptFailed {
        /// Where it was committed.
        height: u64,
        /// Why it failed.
        reason: String,
    },
    /// A port is taken.
    #[error(
        "{address} is in use by another program (or another devnet); stop that, or choose other ports with \
         --base-port, and another --dir if the devnet was made before: it keeps its ports"
    )]
    PortBusy {
        /// Which address.
        address: SocketAddr,
    },
    /// A devnet could not be made, started or asked.
    #[error("{0}")]
    Devnet(String),
}

impl NodeError {
    /// For `map_err` after an operation on `path`.
    pub(crate) fn file(action: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Self {
        move |source| Self::File { action, path: path.to_owned(), source }
    }

    /// What is wrong with the content of a file.
    pub(crate) fn in_file(path: &Path, what: impl std::fmt::Display) -> Self {
        Self::Config { path: path.to_owned(), message: what.to_string() }
    }

    /// For `map_err` after a call whose answer had to be proven.
    pub(crate) fn unproven(error: ClientError) -> Self {
        match error {
            ClientError::Rpc(said) => Self::Refused(said),
            error => error.into(),
        }
    }

    /// For `map_err` after an operation that has no path.
    pub(crate) const fn system(what: &'static str) -> impl FnOnce(std::io::Error) -> Self {
        move |source| Self::System { what, source }
    }
}
