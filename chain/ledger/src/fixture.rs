//! The next block of a ledger and its certificate without consensus, for tests and benches of this and other
//! crates. The certificate is signed by the well-known keys of [`quorate_types::validator::fixture`].

use crate::error::LedgerError;
use crate::reader::CommittedBlock;
use crate::writer::Ledger;
use quorate_types::block::{Block, transactions_root};
use quorate_types::certificate::CommitVote;
use quorate_types::certificate::fixture::commit_certificate;
use quorate_types::codec::List;
use quorate_types::crypto::SecretKey;
use quorate_types::ids::{TimestampMs, ValidatorIndex, View};
use quorate_types::state::StateReader;
use quorate_types::transaction::{Transaction, TransactionBody};
use quorate_types::{AccountId, Header, Instruction, ResultHash};
use std::sync::Arc;

/// A block of these transactions on the tip, made by validator 0 a millisecond after it.
///
/// # Panics
/// When there are more transactions than a block takes, or the chain goes by unknown rules.
#[must_use]
#[allow(clippy::expect_used)]
pub fn next_block(ledger: &Ledger, transactions: Vec<Transaction>) -> Block {
    let tip = ledger.tip();
    let header = Header {
        version: ledger.rules().expect("known rules").version,
        height: tip.height.next(),
        epoch: tip.epoch,
        parent: tip.block,
        timestamp_ms: TimestampMs(tip.timestamp_ms.0 + 1),
        transactions_root: transactions_root(&transactions),
        transaction_count: u32::try_from(transactions.len()).expect("a block's transactions"),
        parent_result: tip.result.hash(),
        proposer: ValidatorIndex(0),
    };
    Block { header, transactions: List::new(transactions).expect("a block's transactions") }
}

/// A block on the tip in which `by` sends this, a millisecond after it.
///
/// # Panics
/// As [`next_block`]; when there is no such account.
#[must_use]
#[allow(clippy::expect_used)]
pub fn block_by(ledger: &Ledger, by: &SecretKey, instruction: Instruction) -> Block {
    let account = AccountId::from(by.public());
    let found = ledger.reader().account_entry(account).ok().flatten();
    let nonce = found.expect("an account that is there").nonce;
    let body = TransactionBody::new(ledger.chain, account, nonce, vec![instruction]).expect("one step");
    next_block(ledger, vec![Transaction::sign(body, ledger.chain, &[by]).expect("one signer")])
}

/// What these validators sign to make the block and its result final, in view 0.
#[must_use]
pub fn commit_vote(header: &Header, result: ResultHash) -> CommitVote {
    CommitVote { epoch: header.epoch, view: View(0), height: header.height, block: header.hash(), result }
}

/// Makes a child of the tip final with a certificate of these validators: body, execution, commit.
///
/// # Errors
/// The ledger's.
pub fn commit(
    ledger: &mut Ledger,
    block: &Block,
    signers: &[u16],
) -> Result<Arc<CommittedBlock>, LedgerError> {
    ledger.append_body(block)?;
    let result = ledger.execute(block)?.hash();
    let certificate = commit_certificate(ledger.chain, commit_vote(&block.header, result), signers);
    ledger.commit(block.hash(), List::default(), certificate)
}
