//! Methods that read blocks, transactions and receipts.
//!
//! The methods that support proofs implement [`BlockCall`], which derives the response from a proof. The node builds
//! its responses with the same functions.

mod ethereum;
mod replay;

pub use ethereum::parse_id_or_hash;

use crate::Call;
use crate::call::{At, call};
use crate::movement::Movement;
use quorate_types::block::BlockResult;
use quorate_types::certificate::PATH_HEADERS_MAX;
use quorate_types::codec::List;
use quorate_types::ids::{MerkleRoot, ValidatorSetHash};
use quorate_types::instruction::Step;
use quorate_types::proof::{EpochEnd, Proof, ProofError};
use quorate_types::receipt::{Event, ExecutionError, Receipt, ReceiptStatus};
use quorate_types::transaction::ChainTag;
use quorate_types::{
    AccountId, BlockHash, CertifiedHeader, CommitCertificate, Epoch, Header, Height, Nonce, PublicKey,
    ResultHash, StateRoot, TimestampMs, Transaction, TransactionBody, TransactionId,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The maximum number of epoch ends (last blocks of epochs, with the next validator set) in one response of
/// the `light` method.
pub const EPOCH_ENDS_MAX: usize = 100;

/// A method that reads a committed block, transaction or receipt, and that supports proofs.
pub trait BlockCall: Call<Answer = BlockAnswer<Self::Value>> {
    /// The data that the method returns, without the proof.
    type Value: Serialize + DeserializeOwned + PartialEq;

    /// Returns this request with `prove` set, so that the response includes a proof.
    #[must_use]
    fn proven(self) -> Self;

    /// Checks whether the request is for the latest block, as opposed to a specific one.
    fn wants_latest(&self) -> bool {
        false
    }

    /// Derives the method's result from a proof. The caller must verify the proof first.
    ///
    /// # Errors
    /// Fails if the proof is for other data than this request asks for.
    fn replay(&self, proof: &Proof) -> Result<Self::Value, ProofError>;
}

/// The response to a request for a committed block, transaction or receipt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}Answer"))]
pub struct BlockAnswer<T> {
    /// The requested data.
    #[serde(flatten)]
    pub value: T,
    /// The proof of the data. It is present only if the request set `prove`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Box<Proof>>,
}

call! {
    /// Returns the block at a height, with its transactions.
    Block = "block" -> BlockAnswer<BlockView> {
        /// The height of the block. The default is the latest block.
        #[serde(default)]
        height: At,
        /// Whether to include a proof in the response.
        prove: bool = false,
    }
}

call! {
    /// Returns the block with a given hash, with its transactions.
    BlockByHash = "block_by_hash" -> BlockAnswer<BlockView> {
        /// The hash of the block.
        hash: BlockHash,
        /// Whether to include a proof in the response.
        prove: bool = false,
    }
}

call! {
    /// Returns the receipts of all transactions in a block.
    BlockResults = "block_results" -> BlockAnswer<ResultsView> {
        /// The height of the block. The default is the latest block.
        #[serde(default)]
        height: At,
        /// Whether to include a proof in the response.
        prove: bool = false,
    }
}

call! {
    /// Returns a block's header and execution result.
    HeaderAt = "header" -> BlockAnswer<HeaderView> {
        /// The height of the block. The default is the latest block.
        #[serde(default)]
        height: At,
        /// Whether to include a proof in the response.
        prove: bool = false,
    }
}

call! {
    /// Returns a block's header and execution result, with the commit certificate that proves them.
    Commit = "commit" -> CommitView {
        /// The height of the block. The default is the latest block.
        #[serde(default)]
        height: At,
    }
}

call! {
    /// Returns a committed transaction and its receipt.
    Tx = "tx" -> BlockAnswer<TransactionAnswer> {
        /// The id of the transaction, or the hash of an Ethereum transaction.
        #[serde(alias = "hash")]
        #[serde(deserialize_with = "ethereum::id_or_hash")]
        #[cfg_attr(
            feature = "schema",
            schemars(extend("pattern" = "^([0-9a-f]{64}|0x[0-9a-fA-F]{64})$"))
        )]
        id: TransactionId,
        /// Whether to include a proof in the response.
        prove: bool = false,
    }
}

call! {
    /// Returns the committed transaction that an account sent with a given nonce. Unlike `tx`, this method still finds
    /// a transaction whose id changed because a surplus signature was removed.
    SentTx = "sent_tx" -> BlockAnswer<TransactionAnswer> {
        /// The address of the account that sent the transaction.
        address: AccountId,
        /// The nonce of the transaction.
        nonce: Nonce,
    }
}

call! {
    /// Returns the last block of each epoch with the next validator set, so that a light client can verify validator
    /// set changes.
    Light = "light" -> LightView {
        /// The first epoch to return. The default is 0, the epoch that starts at genesis.
        #[serde(default)]
        from: Epoch,
    }
}

/// A decoded transaction.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(transform = ethereum::add_derived_fields))]
pub struct TransactionView {
    /// The transaction's id, which is the hash of its encoded bytes.
    pub id: TransactionId,
    /// The account that sent the transaction.
    pub account: AccountId,
    /// The transaction's sequence number among those of the sending account.
    pub nonce: Nonce,
    /// The last height at which the transaction can be committed, or 0 if it does not expire.
    pub valid_until: Height,
    /// The account whose quota pays for the transaction instead of the sender's, if any.
    pub sponsor: Option<AccountId>,
    /// The transaction's instructions, in execution order.
    pub instructions: Vec<Step>,
    /// The names of the keys that signed the transaction. The name of an Ed25519 key is the public key.
    pub signers: Vec<PublicKey>,
}

/// The result of executing a block.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultView {
    /// The hash of the execution result. The commit certificate and the next block's header both commit to it.
    pub hash: ResultHash,
    /// The Merkle root of the state after the block.
    pub state_root: StateRoot,
    /// The Merkle root of the block's receipts.
    pub receipts_root: MerkleRoot,
    /// The hash of the validator set that signs the next block.
    pub next_set_hash: ValidatorSetHash,
}

/// A block with its transactions, as returned by `block` and `block_by_hash`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BlockView {
    /// The block's header, execution result and commit certificate.
    #[serde(flatten)]
    pub block: CommitView,
    /// The block's transactions, in execution order.
    pub transactions: Vec<TransactionView>,
}

/// A block's header and execution result, as returned by `header`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct HeaderView {
    /// The hash of the block.
    pub hash: BlockHash,
    /// The header of the block.
    pub header: Header,
    /// The result of executing the block.
    pub result: ResultView,
}

/// A block's header and execution result with the signatures that prove them, as returned by `commit`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CommitView {
    /// The hash of the block.
    pub hash: BlockHash,
    /// The header of the block.
    pub header: Header,
    /// The result of executing the block.
    pub result: ResultView,
    /// The commit certificate of this block or, if `path` is not empty, of the last header in `path`.
    pub commit: CommitCertificate,
    /// The headers from the next block up to the block that `commit` signs. The list is empty or omitted if this block
    /// has its own commit certificate.
    #[serde(default, skip_serializing_if = "<[Header]>::is_empty")]
    pub path: List<Header, 0, PATH_HEADERS_MAX>,
}

/// The receipts of a block's transactions, as returned by `block_results`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultsView {
    /// The height of the block.
    pub height: Height,
    /// The hash of the block.
    pub hash: BlockHash,
    /// One receipt for each transaction in the block, in execution order.
    pub receipts: Vec<ResultOf>,
}

/// A receipt together with the id of its transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultOf {
    /// The id of the transaction.
    pub id: TransactionId,
    /// The receipt of the transaction.
    #[serde(flatten)]
    pub receipt: ReceiptView,
}

/// The outcome of a committed transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// All instructions of the transaction took effect.
    Success,
    /// An instruction failed, so none took effect. The transaction still used up its nonce.
    Failed,
}

/// A receipt, which records the outcome and the events of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ReceiptView {
    /// Whether the transaction succeeded or failed.
    pub status: Outcome,
    /// The reason why the transaction failed, or `null` if it succeeded.
    pub error: Option<ExecutionError>,
    /// The index of the instruction that failed, counted from 0, or `null` if the transaction succeeded.
    pub instruction: Option<u8>,
    /// The events that the transaction emitted. A failed transaction has none, except for the `contract_failed` event of a
    /// contract call.
    pub events: Vec<Event>,
    /// The transaction's movements, in the rare case that they cannot be derived from its steps and events. The SDKs use the
    /// field for `movements`, which is always complete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub movements: Option<Vec<Movement>>,
}

/// The position and receipt of a committed transaction, as returned by `broadcast_tx_commit`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CommittedView {
    /// The id under which the transaction was committed.
    pub id: TransactionId,
    /// The height of the block that contains the transaction.
    pub height: Height,
    /// The transaction's index in its block, counted from 0.
    pub index: u32,
    /// The receipt of the transaction. Check its `status`, because a committed transaction may have failed.
    pub receipt: ReceiptView,
}

/// A committed transaction with its position and receipt, as returned by `tx` and `sent_tx`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TransactionAnswer {
    /// The transaction's position in the chain, and its receipt.
    #[serde(flatten)]
    pub committed: CommittedView,
    /// The timestamp of the block that contains the transaction, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The decoded transaction.
    pub transaction: TransactionView,
}

/// The validator set changes that a light client needs, as returned by `light`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LightView {
    /// The last block of each completed epoch together with the next validator set, oldest first and at most 100. The
    /// list is empty if the requested epoch has not ended.
    pub ends: Vec<EpochEnd>,
}

impl TransactionView {
    /// Returns the transaction's body for functions that explain it, or `None` if the number of instructions is impossible.
    ///
    /// The view does not name its chain, so the body's `chain` is zero. Do not sign or hash it.
    #[must_use]
    pub fn body_without_chain(&self) -> Option<TransactionBody> {
        let &Self { account, nonce, valid_until, sponsor, .. } = self;
        let instructions = List::new(self.instructions.clone()).ok()?;
        Some(TransactionBody { chain: ChainTag([0; 4]), account, nonce, valid_until, sponsor, instructions })
    }
}

impl From<&Transaction> for TransactionView {
    fn from(transaction: &Transaction) -> Self {
        let body = transaction.body();
        Self {
            id: transaction.id(),
            account: body.account,
            nonce: body.nonce,
            valid_until: body.valid_until,
            sponsor: body.sponsor,
            instructions: body.instructions.to_vec(),
            signers: transaction.signers().collect(),
        }
    }
}

impl From<&BlockResult> for ResultView {
    fn from(result: &BlockResult) -> Self {
        Self {
            hash: result.hash(),
            state_root: result.state_root,
            receipts_root: result.receipts_root,
            next_set_hash: result.next_set_hash,
        }
    }
}

impl From<&CertifiedHeader> for HeaderView {
    fn from(block: &CertifiedHeader) -> Self {
        Self { hash: block.header.hash(), header: block.header.clone(), result: (&block.result).into() }
    }
}

impl From<CertifiedHeader> for CommitView {
    fn from(block: CertifiedHeader) -> Self {
        let HeaderView { hash, header, result } = (&block).into();
        Self { hash, header, result, commit: block.commit, path: block.path }
    }
}

impl CommitView {
    /// Converts the response into a [`CertifiedHeader`], which a light client can verify.
    #[must_use]
    pub fn into_certified(self) -> CertifiedHeader {
        let ResultView { state_root, receipts_root, next_set_hash, .. } = self.result;
        let result = BlockResult { state_root, receipts_root, next_set_hash };
        CertifiedHeader { header: self.header, result, path: self.path, commit: self.commit }
    }
}

impl BlockView {
    /// Creates the response for a certified block and its transactions.
    pub fn new<'a>(block: CertifiedHeader, transactions: impl IntoIterator<Item = &'a Transaction>) -> Self {
        Self { block: block.into(), transactions: transactions.into_iter().map(Into::into).collect() }
    }
}

impl ResultsView {
    /// Creates the response for a block's header and its receipts.
    pub fn new<'a>(header: &Header, receipts: impl IntoIterator<Item = &'a Receipt>) -> Self {
        let one = |receipt: &Receipt| ResultOf { id: receipt.transaction, receipt: receipt.into() };
        let receipts = receipts.into_iter().map(one).collect();
        Self { height: header.height, hash: header.hash(), receipts }
    }
}

impl From<&Receipt> for ReceiptView {
    fn from(receipt: &Receipt) -> Self {
        let (status, error, instruction) = match receipt.status {
            ReceiptStatus::Success => (Outcome::Success, None, None),
            ReceiptStatus::Failed { instruction, error } => (Outcome::Failed, Some(error), Some(instruction)),
        };
        Self { status, error, instruction, events: receipt.events.to_vec(), movements: None }
    }
}

impl CommittedView {
    /// Creates the response for a receipt, given the block's height and the transaction's index in that block.
    #[must_use]
    pub fn new(height: Height, index: u32, receipt: &Receipt) -> Self {
        Self { id: receipt.transaction, height, index, receipt: receipt.into() }
    }
}

impl TransactionAnswer {
    /// Creates the response for a transaction and its receipt, given the block's header and the transaction's index in
    /// that block.
    #[must_use]
    pub fn new(header: &Header, index: u32, transaction: &Transaction, receipt: &Receipt) -> Self {
        Self {
            committed: CommittedView::new(header.height, index, receipt),
            timestamp_ms: header.timestamp_ms,
            transaction: transaction.into(),
        }
    }
}
