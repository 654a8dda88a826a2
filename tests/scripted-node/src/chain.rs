//! The mock node's chain, which has one validator with a well-known key.

use quorate_genesis::{Genesis, GenesisAccount};
use quorate_rpc_types::block::TransactionAnswer;
use quorate_types::certificate::CommitVote;
use quorate_types::certificate::fixture::commit_certificate;
use quorate_types::codec::List;
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::proof::{Content, HexEncoded, Proof, TransactionProof};
use quorate_types::receipt::{Receipt, ReceiptStatus};
use quorate_types::validator::fixture::{card, validator_set};
use quorate_types::{
    Amount, BlockResult, CertifiedHeader, ChainId, Epoch, Header, Height, TimestampMs, Transaction, View,
    merkle,
};

/// The nonce of the payer's first transaction on the mock node.
pub const FIRST_NONCE: u64 = 5;

/// Returns the key of the chain's only account.
#[must_use]
pub fn payer() -> SecretKey {
    SecretKey::from_seed(&[7; 32])
}

/// Returns the chain's genesis document.
#[must_use]
pub fn genesis() -> Genesis {
    let accounts = vec![GenesisAccount::member(payer().public().into(), Amount(1_000))];
    Genesis::merge(vec![card(0, 0)], accounts, Parameters::default(), "scripted", TimestampMs(1)).unwrap()
}

/// A block with one successful transaction.
#[derive(Clone)]
pub(crate) struct Block {
    pub(crate) transaction: Transaction,
    pub(crate) answer: TransactionAnswer,
    pub(crate) proof: Box<Proof>,
}

impl Block {
    /// Creates a block whose certificate is valid on `chain`.
    pub(crate) fn new(chain: ChainId, height: Height, transaction: Transaction) -> Self {
        let receipt = Receipt {
            transaction: transaction.id(),
            status: ReceiptStatus::Success,
            events: List::default(),
        };
        let ids = [transaction.id().0];
        let receipts = [receipt.hash()];
        let header = Header {
            version: 2,
            height,
            epoch: Epoch::ZERO,
            parent: chain.genesis_block(),
            timestamp_ms: TimestampMs(height.0),
            transactions_root: merkle::root(&ids),
            transaction_count: 1,
            parent_result: Default::default(),
            proposer: Default::default(),
        };
        let result = BlockResult {
            state_root: Default::default(),
            receipts_root: merkle::root(&receipts),
            next_set_hash: validator_set(1).hash(),
        };
        let vote = CommitVote {
            epoch: header.epoch,
            view: View::ZERO,
            height,
            block: header.hash(),
            result: result.hash(),
        };
        let answer = TransactionAnswer::new(&header, 0, &transaction, &receipt);
        let content = Content::Transaction(Box::new(TransactionProof {
            transaction: HexEncoded(transaction.clone()),
            receipt: HexEncoded(receipt),
            transaction_path: merkle::prove(&ids, 0).unwrap(),
            receipt_path: merkle::prove(&receipts, 0).unwrap(),
        }));
        let commit = commit_certificate(chain, vote, &[0]);
        let block = CertifiedHeader { header, result, path: List::default(), commit };
        Self { transaction, answer, proof: Box::new(Proof { block, content }) }
    }
}
