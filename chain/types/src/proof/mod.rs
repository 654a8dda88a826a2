//! Proofs that let a client verify a node's answers without trusting the node.
//!
//! A [`Proof`] links state entries, transactions or receipts to a block header and its commit certificate. A
//! [`LightClient`] supplies the validator set that must have signed the certificate. It starts from the
//! genesis document or a trusted checkpoint ([`TrustedCheckpoint`]), and learns each later set from an [`EpochEnd`]. If it
//! finds two conflicting certified blocks, it returns [`Fork`] evidence.
//!
//! A proof shows what was true at one height, but not that this height is the latest. To check that, compare
//! the block's time with your clock, or ask validators for an [`Attestation`].
//!
//! # Example
//!
//! This example verifies the proof of an account and then reads the balance from it. A real client receives
//! `proof` from a node, and takes `chain` and `validators` from the genesis document.
//!
//! ```
//! use quorate_types::proof::{LightClient, ProvenState};
//! use quorate_types::state::StateReader;
//! use quorate_types::{AccountId, Amount};
//! # use quorate_types::certificate::{CommitVote, fixture::commit_certificate};
//! # use quorate_types::codec::List;
//! # use quorate_types::proof::{Content, EntryProof, HexEncoded, Proof};
//! # use quorate_types::state::tree::{Error, LeafSource, Pair, Prefix, Tree};
//! # use quorate_types::state::{Account, StateKey, StateValue, value_hash};
//! # use quorate_types::{BlockResult, CertifiedHeader, ChainId, Epoch, Header, Height, StateRoot, View};
//! # struct NoStore;
//! # impl LeafSource for NoStore {
//! #     fn leaf(&self, _: &Prefix) -> Result<Vec<Pair>, Error> {
//! #         Ok(Vec::new())
//! #     }
//! # }
//! # let chain = ChainId([7; 32]);
//! # let validators = quorate_types::validator::fixture::validator_set(4);
//! # let alice = AccountId([1; 32]);
//! # let key = StateKey::Account(alice);
//! # let value = StateValue::Account(Account { balance: Amount(100), ..Account::default() });
//! # let changes = std::collections::BTreeMap::from([(key.hash(), Some(value_hash(&key, &value)))]);
//! # let tree = Tree::EMPTY.update(&NoStore, &changes)?;
//! # let path = tree.prove(&NoStore, &key.hash())?;
//! # let header = Header {
//! #     version: 2,
//! #     height: Height(1),
//! #     epoch: Epoch::ZERO,
//! #     parent: chain.genesis_block(),
//! #     timestamp_ms: Default::default(),
//! #     transactions_root: Default::default(),
//! #     transaction_count: 0,
//! #     parent_result: Default::default(),
//! #     proposer: Default::default(),
//! # };
//! # let result = BlockResult {
//! #     state_root: StateRoot(tree.root()),
//! #     receipts_root: Default::default(),
//! #     next_set_hash: validators.hash(),
//! # };
//! # let vote = CommitVote {
//! #     epoch: header.epoch,
//! #     view: View::ZERO,
//! #     height: header.height,
//! #     block: header.hash(),
//! #     result: result.hash(),
//! # };
//! # let commit = commit_certificate(chain, vote, &[0, 1, 2]);
//! # let entry = EntryProof { key: HexEncoded(key), value: Some(HexEncoded(value)), path: HexEncoded(path) };
//! # let proof = Proof {
//! #     block: CertifiedHeader { header, result, path: List::default(), commit },
//! #     content: Content::State(List::new(vec![entry])?),
//! # };
//!
//! let client = LightClient::new(chain, validators);
//! proof.verify(&client)?;
//!
//! let state = ProvenState::of(&proof)?;
//! let balance = state.account_entry(alice)?.map(|account| account.balance);
//! assert_eq!(balance, Some(Amount(100)));
//!
//! // An account that the proof does not cover is an error, and is not reported as absent.
//! assert!(state.account_entry(AccountId([2; 32])).is_err());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod attestation;
mod epoch_end;
mod fork;
mod hex_encoded;
mod light_client;
mod state;
mod trusted_checkpoint;

pub use attestation::{Attestation, SignedAttestation};
pub use epoch_end::EpochEnd;
pub use fork::{Fork, Forked};
pub use hex_encoded::HexEncoded;
pub use light_client::LightClient;
pub use state::ProvenState;
pub use trusted_checkpoint::{ParseCheckpointError, TrustedCheckpoint};

use crate::block::{BLOCK_TRANSACTIONS_MAX, transactions_root};
use crate::certificate::{CertificateError, CertifiedHeader};
use crate::codec::List;
use crate::ids::{Epoch, Height, ValidatorSetHash};
use crate::merkle::MerkleProof;
use crate::receipt::{Receipt, receipts_root};
use crate::state::{StateKey, StateValue, tree, value_hash};
use crate::transaction::Transaction;
use serde::{Deserialize, Serialize};

/// Maximum number of state entries in one proof.
pub const ENTRIES_MAX: usize = 1_024;

/// A Merkle proof of a state entry's value, or of its absence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EntryProof {
    /// The entry's key, canonically encoded.
    pub key: HexEncoded<StateKey>,
    /// The entry's value, canonically encoded, or null if the entry does not exist.
    pub value: Option<HexEncoded<StateValue>>,
    /// The Merkle path from the entry to the state root, canonically encoded.
    pub path: HexEncoded<tree::Proof>,
}

/// A Merkle proof that a block contains a transaction and its receipt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TransactionProof {
    /// The transaction, canonically encoded.
    pub transaction: HexEncoded<Transaction>,
    /// The transaction's receipt, canonically encoded.
    pub receipt: HexEncoded<Receipt>,
    /// The Merkle path from the transaction's id to `transactions_root` in the block header.
    pub transaction_path: MerkleProof,
    /// The Merkle path from the receipt's hash to `receipts_root` in the execution result.
    pub receipt_path: MerkleProof,
}

/// The data that a proof links to a certified block header.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Content {
    /// No further data. The proof covers only the header and the execution result.
    Header,
    /// Entries of the state after the block, each with its Merkle proof.
    State(List<EntryProof, 1, ENTRIES_MAX>),
    /// One transaction of the block with its receipt and their Merkle proofs.
    Transaction(Box<TransactionProof>),
    /// All transactions of the block, in order.
    Transactions(List<HexEncoded<Transaction>, 0, BLOCK_TRANSACTIONS_MAX>),
    /// All receipts of the block, in order.
    Receipts(List<HexEncoded<Receipt>, 0, BLOCK_TRANSACTIONS_MAX>),
}

/// A proof of an answer, which anyone who knows the validator set of the block's epoch can verify.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Proof {
    /// The block's header and execution result, with the commit certificate that proves them.
    pub block: CertifiedHeader,
    /// The data that is proven against the block's Merkle roots.
    pub content: Content,
}

/// The reason why a proof is rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProofError {
    /// The commit certificate is invalid or does not certify the header.
    #[error("{0}")]
    Certificate(#[from] CertificateError),
    /// The light client does not know the validator set of this epoch.
    #[error(
        "the validator set of epoch {0} is unknown: the validator set changes up to that epoch are needed \
         first"
    )]
    UnknownEpoch(Epoch),
    /// A validator set change is invalid, or a block lies outside its epoch.
    #[error("the validator set change at height {height} {what}")]
    SetChange {
        /// The height of the validator set change.
        height: Height,
        /// A description of the problem.
        what: &'static str,
    },
    /// The Merkle proof of a state entry does not match the state root.
    #[error("the Merkle proof of a state entry is invalid: {0}")]
    Entry(String),
    /// The transactions or receipts in the proof do not match the block's Merkle root.
    #[error("the {0} not what the block's Merkle root commits to")]
    List(&'static str),
    /// The proof lacks data that the answer depends on.
    #[error("the proof lacks data that the answer depends on: {0}")]
    Incomplete(String),
    /// The proof is for something other than the request or the answer. The value describes what it is for.
    #[error("the proof is for {0}")]
    Other(String),
    /// A validator set differs from the one in the trusted checkpoint.
    #[error(
        "the validator set of epoch {} has the hash {found}, but the trusted checkpoint has {}. Confirm the \
         checkpoint with a member. If it is correct, this chain is forged", pin.epoch, pin.set)]
    NotPinned {
        /// The trusted checkpoint.
        pin: TrustedCheckpoint,
        /// The hash of the validator set that was found.
        found: ValidatorSetHash,
    },
    /// The block is from an epoch before the trusted checkpoint.
    #[error(
        "the block is from epoch {epoch}, before the trusted checkpoint in epoch {pinned}. Request a newer \
         answer, or verify the old one with only the genesis document"
    )]
    BeforePin {
        /// The block's epoch.
        epoch: Epoch,
        /// The first epoch that the client trusts.
        pinned: Epoch,
    },
    /// A block that was presented as the latest is from an epoch that has ended.
    #[error(
        "the block is from epoch {epoch}, but the chain is known to have reached epoch {known}. The node is \
         behind or dishonest, so query another one"
    )]
    Outdated {
        /// The block's epoch.
        epoch: Epoch,
        /// The latest epoch that the client knows.
        known: Epoch,
    },
    /// Two certified blocks conflict. The value is the evidence of the fork.
    #[error(
        "found a fork: keys of epoch {} certified conflicting blocks at heights {} and {}",
        .0.one.header.epoch, .0.one.header.height, .0.other.header.height
    )]
    Fork(Box<Fork>),
}

impl Proof {
    /// Verifies the block's certificate and all content of the proof. The caller must also check that the
    /// content is what it requested.
    ///
    /// # Errors
    /// Returns the errors of [`LightClient::verify`], or fails if any content does not match the block's
    /// Merkle roots.
    pub fn verify(&self, trusted: &LightClient) -> Result<(), ProofError> {
        trusted.verify(&self.block)?;
        self.verify_content()
    }

    /// Verifies only that the content matches the block's Merkle roots. This proves nothing unless the caller has
    /// already passed the same block to [`LightClient::verify`].
    ///
    /// # Errors
    /// Fails if any content does not match the block's Merkle roots.
    pub fn verify_content(&self) -> Result<(), ProofError> {
        let header = &self.block.header;
        let result = &self.block.result;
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
            Err(ProofError::Entry("the proven value differs from the given one".to_owned()))
        }
    }
}

impl TransactionProof {
    fn verify(&self, header: &crate::Header, result: &crate::BlockResult) -> Result<(), ProofError> {
        let of_transaction = &self.transaction_path;
        let of_receipt = &self.receipt_path;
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
