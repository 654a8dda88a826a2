//! Builds and commits blocks without running consensus, for tests and benchmarks in this and other crates.
//! Certificates are signed with the well-known keys of [`quorate_types::validator::fixture`].

use crate::error::LedgerError;
use crate::options::LedgerOptions;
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

/// Returns the default options without background threads, so that a test controls every write.
#[must_use]
pub fn without_threads() -> LedgerOptions {
    LedgerOptions { background: false, ..LedgerOptions::default() }
}

/// Builds a child of the tip with these transactions, proposed by validator 0 one millisecond after the tip.
///
/// # Panics
/// Panics if the transactions exceed a block's capacity, or if the chain's protocol version is unknown.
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

/// Builds a child of the tip with one transaction, in which the account of `by` sends `instruction`.
///
/// # Panics
/// Panics like [`next_block`], or if the account does not exist.
#[must_use]
#[allow(clippy::expect_used)]
pub fn block_by(ledger: &Ledger, by: &SecretKey, instruction: Instruction) -> Block {
    let account = AccountId::from(by.public());
    let found = ledger.reader().account_entry(account).ok().flatten();
    let nonce = found.expect("an account that is there").nonce;
    let body = TransactionBody::new(ledger.chain, account, nonce, vec![instruction]).expect("one step");
    next_block(ledger, vec![Transaction::sign(body, ledger.chain, &[by]).expect("one signer")])
}

/// Returns the commit vote for a block and its result in view 0.
#[must_use]
pub fn commit_vote(header: &Header, result: ResultHash) -> CommitVote {
    CommitVote { epoch: header.epoch, view: View(0), height: header.height, block: header.hash(), result }
}

/// Stores, executes and commits a child of the tip, with a certificate from the validators in `signers`.
///
/// # Errors
/// Returns the ledger's error from any of the three steps.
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

/// Returns how many bytes the current thread reads from files while it runs `work`.
///
/// # Panics
/// Panics if the kernel does not report this in `/proc`.
#[cfg(target_os = "linux")]
#[allow(clippy::expect_used)]
pub fn bytes_read_by(work: impl FnOnce()) -> usize {
    let report = || std::fs::read_to_string("/proc/thread-self/io").expect("the kernel's I/O accounting");
    let total = |report: &str| -> usize {
        report.split_whitespace().nth(1).and_then(|bytes| bytes.parse().ok()).expect("the field rchar")
    };
    let before = report();
    work();
    // Reading the first report counts too.
    total(&report()) - total(&before) - before.len()
}
