//! Reads of blocks, transactions and receipts. Each says how its answer follows from a proof; the node makes its answers
//! by the same functions.

use crate::Call;
use crate::call::{At, Provable, call, is_false};
use quorate_types::block::BlockResult;
use quorate_types::certificate::PATH_HEADERS_MAX;
use quorate_types::codec::List;
use quorate_types::ids::{MerkleRoot, ValidatorSetHash};
use quorate_types::instruction::Step;
use quorate_types::proof::{Content, EpochEnd, Proof, ProofError};
use quorate_types::receipt::{Event, ExecutionError, Receipt, ReceiptStatus};
use quorate_types::{
    AccountId, BlockHash, CertifiedHeader, CommitCertificate, Epoch, Header, Height, Nonce, PublicKey,
    ResultHash, StateRoot, TimestampMs, Transaction, TransactionId,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// Most ends of epochs in an answer.
pub const EPOCH_ENDS_MAX: usize = 100;

/// A read of something that is final.
pub trait BlockCall: Call<Answer = BlockAnswer<Self::Value>> {
    /// What is read.
    type Value: Serialize + DeserializeOwned + PartialEq;

    /// The same, proven.
    #[must_use]
    fn proven(self) -> Self;

    /// Whether it asks for the latest block, whichever that is.
    fn wants_latest(&self) -> bool {
        false
    }

    /// What follows from a proof, once that has been verified.
    ///
    /// # Errors
    /// When it is no proof of what this call asks for.
    fn replay(&self, proof: &Proof) -> Result<Self::Value, ProofError>;
}

/// What a read of something final answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}Answer"))]
pub struct BlockAnswer<T> {
    /// What was asked for.
    #[serde(flatten)]
    pub value: T,
    /// What proves it, if that was asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Box<Proof>>,
}

impl<T: PartialEq> Provable for BlockAnswer<T> {
    type Value = T;

    fn split(self) -> (T, Option<Box<Proof>>) {
        (self.value, self.proof)
    }
}

call! {
    /// A block with its transactions.
    Block = "block" -> BlockAnswer<BlockView> {
        /// Its height; the latest if it is left out.
        #[serde(default)]
        height: At,
        /// Whether the answer is to carry its proof.
        #[serde(default, skip_serializing_if = "is_false")]
        prove: bool,
    }
}

call! {
    /// A block with its transactions, by its hash.
    BlockByHash = "block_by_hash" -> BlockAnswer<BlockView> {
        /// Its hash.
        hash: BlockHash,
        /// Whether the answer is to carry its proof.
        #[serde(default, skip_serializing_if = "is_false")]
        prove: bool,
    }
}

call! {
    /// What became of a block's transactions.
    BlockResults = "block_results" -> BlockAnswer<ResultsView> {
        /// Its height; the latest if it is left out.
        #[serde(default)]
        height: At,
        /// Whether the answer is to carry its proof.
        #[serde(default, skip_serializing_if = "is_false")]
        prove: bool,
    }
}

call! {
    /// A block's header and result.
    HeaderAt = "header" -> BlockAnswer<HeaderView> {
        /// Its height; the latest if it is left out.
        #[serde(default)]
        height: At,
        /// Whether the answer is to carry its proof.
        #[serde(default, skip_serializing_if = "is_false")]
        prove: bool,
    }
}

call! {
    /// A block's header and result with the signatures that prove them.
    Commit = "commit" -> CommitView {
        /// Its height; the latest if it is left out.
        #[serde(default)]
        height: At,
    }
}

call! {
    /// A committed transaction, and what became of it.
    Tx = "tx" -> BlockAnswer<TransactionAnswer> {
        /// Its id.
        #[serde(alias = "hash")]
        id: TransactionId,
        /// Whether the answer is to carry its proof.
        #[serde(default, skip_serializing_if = "is_false")]
        prove: bool,
    }
}

call! {
    /// The transaction with which an account used a nonce. Who cuts off a signature that was not needed changes a
    /// transaction's id, and nothing that it does: this finds it all the same.
    SentTx = "sent_tx" -> BlockAnswer<TransactionAnswer> {
        /// The account that acts.
        address: AccountId,
        /// The nonce.
        nonce: Nonce,
    }
}

call! {
    /// The ends of epochs from one on: who knows that epoch's validators learns the next ones'.
    Light = "light" -> LightView {
        /// The first epoch.
        #[serde(default)]
        from: Epoch,
    }
}

/// A transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TransactionView {
    /// Hash of its bytes.
    pub id: TransactionId,
    /// The account that acts.
    pub account: AccountId,
    /// Its place among the account's transactions.
    pub nonce: Nonce,
    /// Last height at which it may execute; 0 is no limit.
    pub valid_until: Height,
    /// The account that pays instead.
    pub sponsor: Option<AccountId>,
    /// What it does.
    pub instructions: Vec<Step>,
    /// The keys that signed it.
    pub signers: Vec<PublicKey>,
}

/// What a block did.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultView {
    /// The result's hash, which the certificate and the next header bind.
    pub hash: ResultHash,
    /// State after the block.
    pub state_root: StateRoot,
    /// Merkle root over the receipts.
    pub receipts_root: MerkleRoot,
    /// The set that certifies the next block.
    pub next_set_hash: ValidatorSetHash,
}

/// Of `block`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BlockView {
    /// Header, result and what proves them.
    #[serde(flatten)]
    pub block: CommitView,
    /// Its transactions in the order in which they executed.
    pub transactions: Vec<TransactionView>,
}

/// Of `header`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct HeaderView {
    /// The block's hash.
    pub hash: BlockHash,
    /// Its header.
    pub header: Header,
    /// What it did.
    pub result: ResultView,
}

/// Of `commit`: all that proves a block's header and result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CommitView {
    /// The block's hash.
    pub hash: BlockHash,
    /// Its header.
    pub header: Header,
    /// What it did.
    pub result: ResultView,
    /// Proof of block and result: of the block itself, or of the last header of `path`.
    pub commit: CommitCertificate,
    /// Headers from the block's child to the certified one, where the block has no certificate of its own.
    #[serde(default, skip_serializing_if = "is_empty")]
    pub path: List<Header, 0, PATH_HEADERS_MAX>,
}

fn is_empty(path: &[Header]) -> bool {
    path.is_empty()
}

/// Of `block_results`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultsView {
    /// The block's height.
    pub height: Height,
    /// The block's hash.
    pub hash: BlockHash,
    /// Its transactions' receipts, in their order.
    pub receipts: Vec<ResultOf>,
}

/// A receipt and the transaction that it is of.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultOf {
    /// Which transaction.
    pub id: TransactionId,
    /// What became of it.
    #[serde(flatten)]
    pub receipt: ReceiptView,
}

/// How a transaction ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// Every instruction took effect.
    Success,
    /// None did; the nonce is used.
    Failed,
}

/// What became of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ReceiptView {
    /// How it ended.
    pub status: Outcome,
    /// Why it failed.
    pub error: Option<ExecutionError>,
    /// The first instruction that failed, from 0.
    pub instruction: Option<u8>,
    /// What it did.
    pub events: Vec<Event>,
}

/// Of `broadcast_tx_commit`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CommittedView {
    /// Which transaction.
    pub id: TransactionId,
    /// Where it was committed.
    pub height: Height,
    /// Its place in the block, from 0.
    pub index: u32,
    /// What became of it.
    pub receipt: ReceiptView,
}

/// Of `tx`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TransactionAnswer {
    /// Where it is, and what became of it.
    #[serde(flatten)]
    pub committed: CommittedView,
    /// The block's time.
    pub timestamp_ms: TimestampMs,
    /// What it said.
    pub transaction: TransactionView,
}

/// Of `light`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LightView {
    /// The ends of the epochs, in order; at most 100. None: the epoch goes on.
    pub ends: Vec<EpochEnd>,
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
    /// What can be verified.
    #[must_use]
    pub fn into_certified(self) -> CertifiedHeader {
        let ResultView { state_root, receipts_root, next_set_hash, .. } = self.result;
        let result = BlockResult { state_root, receipts_root, next_set_hash };
        CertifiedHeader { header: self.header, result, path: self.path, commit: self.commit }
    }
}

impl BlockView {
    /// Of a block and its transactions.
    pub fn new<'a>(block: CertifiedHeader, transactions: impl IntoIterator<Item = &'a Transaction>) -> Self {
        Self { block: block.into(), transactions: transactions.into_iter().map(Into::into).collect() }
    }
}

impl ResultsView {
    /// Of a block and its receipts.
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
        Self { status, error, instruction, events: receipt.events.to_vec() }
    }
}

impl CommittedView {
    /// Of a transaction's receipt and its place.
    #[must_use]
    pub fn new(height: Height, index: u32, receipt: &Receipt) -> Self {
        Self { id: receipt.transaction, height, index, receipt: receipt.into() }
    }
}

impl TransactionAnswer {
    /// Of a transaction, its receipt, and its place in a block.
    #[must_use]
    pub fn new(header: &Header, index: u32, transaction: &Transaction, receipt: &Receipt) -> Self {
        Self {
            committed: CommittedView::new(header.height, index, receipt),
            timestamp_ms: header.timestamp_ms,
            transaction: transaction.into(),
        }
    }
}

fn whole_block(proof: &Proof) -> Result<BlockView, ProofError> {
    match &proof.content {
        Content::Transactions(all) => Ok(BlockView::new(proof.block.clone(), all.iter().map(|one| &one.0))),
        _ => Err(ProofError::Other("no whole block".to_owned())),
    }
}

impl BlockCall for Block {
    type Value = BlockView;

    fn wants_latest(&self) -> bool {
        self.height == At::Latest
    }

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<BlockView, ProofError> {
        self.height.check(proof)?;
        whole_block(proof)
    }
}

impl BlockCall for BlockByHash {
    type Value = BlockView;

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<BlockView, ProofError> {
        let found = proof.block.header.hash();
        if found != self.hash {
            return Err(ProofError::Other(format!("block {found}, not {}", self.hash)));
        }
        whole_block(proof)
    }
}

impl BlockCall for BlockResults {
    type Value = ResultsView;

    fn wants_latest(&self) -> bool {
        self.height == At::Latest
    }

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<ResultsView, ProofError> {
        self.height.check(proof)?;
        match &proof.content {
            Content::Receipts(all) => Ok(ResultsView::new(&proof.block.header, all.iter().map(|one| &one.0))),
            _ => Err(ProofError::Other("no receipts".to_owned())),
        }
    }
}

impl BlockCall for HeaderAt {
    type Value = HeaderView;

    fn wants_latest(&self) -> bool {
        self.height == At::Latest
    }

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<HeaderView, ProofError> {
        self.height.check(proof)?;
        Ok((&proof.block).into())
    }
}

impl BlockCall for Tx {
    type Value = TransactionAnswer;

    fn proven(self) -> Self {
        Self { prove: true, ..self }
    }

    fn replay(&self, proof: &Proof) -> Result<TransactionAnswer, ProofError> {
        let Content::Transaction(one) = &proof.content else {
            return Err(ProofError::Other("no transaction".to_owned()));
        };
        let found = one.transaction.0.id();
        if found != self.id {
            return Err(ProofError::Other(format!("transaction {found}, not {}", self.id)));
        }
        let index = one.transaction_path.index;
        Ok(TransactionAnswer::new(&proof.block.header, index, &one.transaction.0, &one.receipt.0))
    }
}
