//! Proofs that a node hands out with its answers, and their verification by whoever knows the genesis document.
//!
//! ```text
//!  genesis ─► LightClient ──set changes──► the validators of an epoch
//!                                              │ sign
//!  entry / transaction / receipts ─► roots ─► header and result
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `mod.rs` | [`Proof`]: a certified header, and what hangs on it |
//! | `light.rs` | [`LightClient`]: follows the changes of the validators |
//! | `epoch_end.rs` | [`EpochEnd`]: one such change |
//! | `pin.rs` | [`Pin`]: an epoch's validators, known from outside the chain |
//! | `fork.rs` | [`Fork`]: evidence that validators certified two chains |
//! | `state.rs` | [`ProvenState`]: the proven entries, to be read like any other state |
//! | `attestation.rs` | [`Attestation`]: where one validator is now |
//! | `hexed.rs` | canonical bytes as hex in JSON |
//!
//! Nothing here is trusted but the chain id and the first validators. A proof says what was so at a height; whether
//! that height is recent, the header's time and an [`Attestation`] say.

mod attestation;
mod epoch_end;
mod fork;
mod hexed;
mod light;
mod pin;
mod state;

pub use attestation::{Attestation, SignedAttestation};
pub use epoch_end::EpochEnd;
pub use fork::{Fork, Forked};
pub use hexed::Hexed;
pub use light::LightClient;
pub use pin::{ParsePinError, Pin};
pub use state::ProvenState;

use crate::block::{BLOCK_TRANSACTIONS_MAX, transactions_root};
use crate::certificate::{CertificateError, CertifiedHeader};
use crate::codec::List;
use crate::ids::{Epoch, Height, ValidatorSetHash};
use crate::merkle::MerkleProof;
use crate::receipt::{Receipt, receipts_root};
use crate::state::{StateKey, StateValue, tree, value_hash};
use crate::transaction::Transaction;
use serde::{Deserialize, Serialize};

/// Most entries that one proof is for.
pub const ENTRIES_MAX: usize = 1_024;

/// An entry of the state, or that there is none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EntryProof {
    /// Where it is.
    pub key: Hexed<StateKey>,
    /// What is there; `null`: nothing.
    pub value: Option<Hexed<StateValue>>,
    /// From there up to the state root.
    pub path: Hexed<tree::Proof>,
}

/// A transaction and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TransactionProof {
    /// The transaction.
    pub transaction: Hexed<Transaction>,
    /// Its receipt.
    pub receipt: Hexed<Receipt>,
    /// From the transaction up to the header's `transactions_root`.
    pub transaction_path: MerkleProof,
    /// From the receipt up to the result's `receipts_root`.
    pub receipt_path: MerkleProof,
}

/// What hangs on a certified header.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Content {
    /// Nothing more: header and result are what was asked for.
    Header,
    /// Entries of the state after the block.
    State(List<EntryProof, 1, ENTRIES_MAX>),
    /// One of the block's transactions.
    Transaction(Box<TransactionProof>),
    /// All of the block's transactions.
    Transactions(List<Hexed<Transaction>, 0, BLOCK_TRANSACTIONS_MAX>),
    /// All of the block's receipts.
    Receipts(List<Hexed<Receipt>, 0, BLOCK_TRANSACTIONS_MAX>),
}

/// What proves an answer to whoever knows the validators of its epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Proof {
    /// The block, its result, and the signatures on both.
    pub block: CertifiedHeader,
    /// What hangs on it.
    pub content: Content,
}

/// Why a proof proves nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProofError {
    /// The certificate does not hold for the header.
    #[error("{0}")]
    Certificate(#[from] CertificateError),
    /// The validators of that epoch are not known (yet).
    #[error("the validators of epoch {0} are not known: follow the changes of the validators up to there")]
    UnknownEpoch(Epoch),
    /// A set change that does not follow the last known one.
    #[error("the change of the validators at height {height} {what}")]
    SetChange {
        /// Where it says it was.
        height: Height,
        /// What is wrong with it.
        what: &'static str,
    },
    /// An entry does not lead up to the state root.
    #[error("an entry does not fit the state root: {0}")]
    Entry(String),
    /// A transaction, a receipt or a list of them does not lead up to its root.
    #[error("the {0} not those of the block")]
    List(&'static str),
    /// Entries that the answer follows from are not in the proof.
    #[error("the proof lacks what the answer follows from: {0}")]
    Incomplete(String),
    /// The proof holds, but for something else than was asked for or answered.
    #[error("the proof is for {0}")]
    Other(String),
    /// Another set than the pinned one.
    #[error("the validators of epoch {} have the hash {found}, not the pinned {}: check the pin with a member; if it is right, this is a false chain", pin.epoch, pin.set)]
    NotPinned {
        /// What was pinned.
        pin: Pin,
        /// The hash of the other set.
        found: ValidatorSetHash,
    },
    /// A block from before the epoch at which trust begins.
    #[error(
        "it is signed in epoch {epoch}, and no keys from before the pinned epoch {pinned} are believed: get a newer answer, or check an old one by the genesis document alone"
    )]
    BeforePin {
        /// The block's epoch.
        epoch: Epoch,
        /// The first one that is believed.
        pinned: Epoch,
    },
    /// What should be the latest is of an epoch that is over.
    #[error(
        "it is signed in epoch {epoch}, but the chain is known to have reached epoch {known}: the node is behind or lies; ask another"
    )]
    Outdated {
        /// The block's epoch.
        epoch: Epoch,
        /// The last known one.
        known: Epoch,
    },
    /// A certified block that contradicts another.
    #[error("a fork: keys of epoch {} have certified blocks at heights {} and {} that no one chain can have", .0.one.header.epoch, .0.one.header.height, .0.other.header.height)]
    Fork(Box<Fork>),
}

impl Proof {
    /// Proves everything in it, or nothing.
    ///
    /// # Errors
    /// Says what does not hold.
    pub fn verify(&self, trusted: &LightClient) -> Result<(), ProofError> {
        let (header, result) = (&self.block.header, &self.block.result);
        trusted.verify(&self.block)?;
        match &self.content {
            Content::Header => Ok(()),
            Content::State(entries) => entries.iter().try_for_each(|entry| entry.verify(result.state_root)),
            Content::Transaction(proof) => proof.verify(header, result),
            Content::Transactions(transactions) => {
                let transactions: Vec<_> = transactions.iter().map(|one| one.0.clone()).collect();
                let whole = transactions.len() == header.transaction_count as usize
                    && transactions_root(&transactions) == header.transactions_root;
                if whole { Ok(()) } else { Err(ProofError::List("transactions are")) }
            }
            Content::Receipts(receipts) => {
                let receipts: Vec<_> = receipts.iter().map(|one| one.0.clone()).collect();
                let whole = receipts.len() == header.transaction_count as usize
                    && receipts_root(&receipts) == result.receipts_root;
                if whole { Ok(()) } else { Err(ProofError::List("receipts are")) }
            }
        }
    }
}

impl EntryProof {
    fn verify(&self, root: crate::ids::StateRoot) -> Result<(), ProofError> {
        let found = self.path.0.verify(&root.0, &self.key.0.hash());
        let found = found.map_err(|error| ProofError::Entry(error.to_string()))?;
        if found == self.value.as_ref().map(|value| value_hash(&self.key.0, &value.0)) {
            Ok(())
        } else {
            Err(ProofError::Entry("another value is there".to_owned()))
        }
    }
}

impl TransactionProof {
    fn verify(&self, header: &crate::Header, result: &crate::BlockResult) -> Result<(), ProofError> {
        let (of_transaction, of_receipt) = (&self.transaction_path, &self.receipt_path);
        let placed = [of_transaction, of_receipt]
            .iter()
            .all(|path| path.count == header.transaction_count && path.index == of_transaction.index);
        let id = self.transaction.0.id();
        if !placed || !of_transaction.verify(header.transactions_root, &id.0) {
            return Err(ProofError::List("transaction is"));
        }
        let receipt = &self.receipt.0;
        if receipt.transaction != id || !of_receipt.verify(result.receipts_root, &receipt.hash()) {
            return Err(ProofError::List("receipt is"));
        }
        Ok(())
    }
}
