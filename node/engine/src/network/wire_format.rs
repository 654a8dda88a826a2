//! The frames, requests and responses that nodes exchange, apart from gossip.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_consensus::Message;
use quorate_consensus::message::CompactProposal;
use quorate_ledger::state_sync::SnapshotRequest;
use quorate_types::block::BLOCK_TRANSACTIONS_MAX;
use quorate_types::certificate::PATH_HEADERS_MAX;
use quorate_types::codec::{List, Text};
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{
    Block, BlockHash, CommitCertificate, Epoch, Header, Height, PublicKey, TimestampMs, Transaction,
    TransactionId, ValidatorIndex,
};

/// The maximum number of transactions in a gossip batch or relay frame. The byte limit is normally reached
/// first.
pub(crate) const BATCH_TRANSACTIONS_MAX: usize = 1_024;
/// The maximum size of a gossip batch, in bytes.
pub(crate) const BATCH_BYTES_MAX: usize = 60 * 1024;
/// The maximum number of blocks in one response.
pub(crate) const ANSWER_BLOCKS_MAX: usize = 64;
/// The size in bytes after which no more blocks are added to a response.
pub(crate) const ANSWER_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A batch of transactions that one node's mempool sends to another's.
pub(crate) type Batch = List<Transaction, 1, BATCH_TRANSACTIONS_MAX>;

/// The ids of at most one batch of transactions.
pub(crate) type Ids = List<TransactionId, 1, BATCH_TRANSACTIONS_MAX>;

/// Returns the size of a transaction in an encoded [`Batch`], which includes its length prefix.
pub(crate) fn bytes_in_batch(transaction: &Transaction) -> usize {
    transaction.bytes().len() + size_of::<u32>()
}

/// A message that one node sends to another over a direct stream.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub(crate) enum Frame {
    /// A message for the consensus core.
    Consensus(Message) = 1,
    /// Transactions for the mempool that bypass gossip. They are relayed by a validator that waits for their
    /// commit (rule R33 in `docs/internals/protocol.md`), forwarded only to the primary, or too new for older releases
    /// to decode.
    Transactions(Batch) = 2,
    /// A compact proposal, which goes to the consensus core once its transactions have been found.
    Proposal(CompactProposal) = 3,
    /// Transactions in the sender's mempool, which the receiver requests if it lacks them.
    Announcement(Ids) = 4,
    /// An announcement of transaction ids to the primary, whose sender measures the time until the last of
    /// the transactions is proposed (R60).
    Probe(Ids) = 5,
}

/// Longest frame that is verified by the task that reads it.
const SHORT_BYTES_MAX: usize = 4 * 1024;

impl Frame {
    /// The first byte of [`Self::Consensus`].
    pub(crate) const CONSENSUS: u8 = 1;
    /// The first byte of [`Self::Transactions`].
    pub(crate) const TRANSACTIONS: u8 = 2;
    /// The first byte of [`Self::Announcement`].
    pub(crate) const ANNOUNCEMENT: u8 = 4;
    /// The first byte of [`Self::Probe`].
    pub(crate) const PROBE: u8 = 5;

    /// Checks whether a frame is a consensus message that costs at most a few signature verifications.
    pub(crate) fn is_short_message(frame: &[u8]) -> bool {
        frame.len() <= SHORT_BYTES_MAX && frame.first() == Some(&Self::CONSENSUS)
    }

    /// Checks whether a frame holds so few transactions that decoding them is cheaper than waking another
    /// thread.
    pub(crate) fn is_short_batch(frame: &[u8]) -> bool {
        frame.len() <= SHORT_BYTES_MAX && frame.first() == Some(&Self::TRANSACTIONS)
    }
}

/// A request from one node to another.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub(crate) enum Request {
    /// Requests certified blocks, starting at this height.
    Blocks(Height) = 1,
    /// Requests the body of a block, whether it is committed or not.
    Body(BlockHash) = 2,
    /// Requests transactions of a block that the peer has proposed or relayed, by their positions in the
    /// block.
    Transactions(BlockHash, Positions) = 3,
    /// Requests the peer's status: its committed height, clock and program version.
    Hello = 4,
    /// Requests a range of certified blocks. The response ends with the block that exceeds `bytes`.
    Range {
        /// The first height.
        from: Height,
        /// The last height, inclusive.
        to: Height,
        /// The size in bytes after which the response should end.
        bytes: u32,
    } = 5,
    /// Requests information about a state snapshot, or a part of one.
    Snapshot(SnapshotRequest) = 6,
    /// Requests the peer's proactive recovery status as JSON, which is `null` if no supervisor process
    /// (`quorate supervise`) runs the peer.
    Recovery = 7,
    /// Requests the peer's status, as [`Request::Hello`] does, followed by its health [`Report`]. Release 0.6.0
    /// sends this if [`Request::Routes`] has failed.
    Report = 8,
    /// Requests pending transactions whose ids the peer has announced. The response is an optional [`Batch`]
    /// of those that it still has.
    Pending(Ids) = 9,
    /// Requests the response to [`Request::Report`], followed by the peer's [`Routes`].
    Routes = 10,
    /// Requests a block's result, receipts and state changes from a byte offset on. The response is an optional
    /// [`OutcomePart`](quorate_ledger::OutcomePart). Release 0.6.0 does not respond.
    Outcome(Height, u64) = 11,
}

/// A node's report of its own state and of the validators that it sees.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Report {
    /// A random number that is drawn at each start. It tells two running copies of a node apart.
    pub(crate) instance: u64,
    /// The time since the node started, in seconds.
    pub(crate) uptime_s: u64,
    /// The epoch to which the validator indices refer.
    pub(crate) epoch: Epoch,
    pub(crate) role: Role,
    /// The validators that the node is connected to and that vote.
    pub(crate) voting: List<ValidatorIndex, 0, VALIDATORS_MAX>,
    /// The validators that the node is connected to and that do not vote.
    pub(crate) not_voting: List<ValidatorIndex, 0, VALIDATORS_MAX>,
    /// Whether the node has recently seen two running copies of the requester.
    pub(crate) sees_copies: bool,
    /// Why the node cannot dial the requester's address, if it cannot.
    pub(crate) dial_failure: Option<Text<DIAL_FAILURE_BYTES_MAX>>,
    /// The node's use of relays, or `None` if it does not relay. It follows the report in the response to [`Request::Routes`].
    #[borsh(skip)]
    pub(crate) routes: Option<Routes>,
}

/// A node's report of its relayed connections to validators. It is empty if there are none.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Routes {
    /// The validators that the node reaches through a relay.
    pub(crate) relayed: List<ValidatorIndex, 0, VALIDATORS_MAX>,
    /// The network keys of the directly connected peers that can relay, starting with those in use.
    pub(crate) relays: List<PublicKey, 0, REPORTED_RELAYS_MAX>,
}

/// Maximum number of relays that a node reports.
pub(crate) const REPORTED_RELAYS_MAX: usize = 16;

/// Maximum length of [`Report::dial_failure`], in bytes.
pub(crate) const DIAL_FAILURE_BYTES_MAX: usize = 512;

/// Whether a node votes, by its own account.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
pub(crate) enum Role {
    /// The node has no consensus key of the current validator set.
    #[default]
    Observer = 0,
    Voting = 1,
    VoteLogLost = 2,
    /// The node has halted or paused.
    Halted = 3,
    CatchingUp = 4,
}

/// A node's status, which is the response to [`Request::Hello`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct StatusResponse {
    /// The responding node's wall clock.
    pub(crate) clock: TimestampMs,
    /// The responding node's committed height.
    pub(crate) height: Height,
    /// The program's version.
    pub(crate) version: Text<VERSION_BYTES_MAX>,
}

/// The maximum length of a version string, in bytes.
pub(crate) const VERSION_BYTES_MAX: usize = 64;

/// Zero-based positions of transactions in a block.
pub(crate) type Positions = List<u16, 1, BLOCK_TRANSACTIONS_MAX>;

/// The response to [`Request::Transactions`], with all requested transactions in the requested order.
pub(crate) type TransactionsResponse = Option<List<Transaction, 1, BLOCK_TRANSACTIONS_MAX>>;

/// A block with the certificate that proves that it was committed.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct CertifiedBlock {
    pub(crate) block: Block,
    /// The headers that link the block to a descendant, if the certificate is that descendant's.
    pub(crate) path: List<Header, 0, PATH_HEADERS_MAX>,
    pub(crate) certificate: CommitCertificate,
}

/// Answer to [`Request::Blocks`] and [`Request::Range`], ascending; empty if there are none.
pub(crate) type Blocks = List<CertifiedBlock, 0, ANSWER_BLOCKS_MAX>;

/// Answer to [`Request::Body`].
pub(crate) type Body = Option<Block>;

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_consensus::Unsigned;
    use quorate_types::block::transactions_root;
    use quorate_types::certificate::{PrepareVote, ValidatorSignature};
    use quorate_types::codec::{Bytes, decode, encode};
    use quorate_types::crypto::SecretKey;
    use quorate_types::instruction::Instruction;
    use quorate_types::transaction::TransactionBody;
    use quorate_types::{
        Amount, AssetId, ChainId, Epoch, Nonce, ResultHash, Signature, ValidatorIndex, View,
    };

    #[test]
    fn golden_requests() {
        assert_eq!(encode(&Request::Blocks(Height(5))), [1, 5, 0, 0, 0, 0, 0, 0, 0]);
        assert_eq!(encode(&Request::Body(BlockHash([9; 32]))), [&[2][..], &[9; 32]].concat());
        assert_eq!(encode(&Request::Hello), [4]);
        assert_eq!(
            encode(&Request::Outcome(Height(5), 6)),
            [11, 5, 0, 0, 0, 0, 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0]
        );
        let ids = Ids::new(vec![TransactionId([9; 32])]).unwrap();
        assert_eq!(encode(&Request::Pending(ids.clone())), [&[9, 1, 0, 0, 0][..], &[9; 32]].concat());
        assert_eq!(encode(&Frame::Probe(ids.clone()))[0], Frame::PROBE);
        assert_eq!(encode(&Frame::Announcement(ids)), [&[4, 1, 0, 0, 0][..], &[9; 32]].concat());
        let range = Request::Range { from: Height(5), to: Height(6), bytes: 7 };
        assert_eq!(encode(&range), [5, 5, 0, 0, 0, 0, 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0]);
        assert_eq!(
            encode(&Request::Snapshot(SnapshotRequest::Range(Height(5), 2))),
            [6, 7, 5, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0]
        );
        let said = |length: usize| encode(&(TimestampMs(1), Height(2), "v".repeat(length)));
        assert!(decode::<StatusResponse>(&said(VERSION_BYTES_MAX)).is_ok());
        assert!(decode::<StatusResponse>(&said(VERSION_BYTES_MAX + 1)).is_err());
        assert!(decode::<Frame>(&[2, 0, 0, 0, 0]).is_err(), "an empty batch");
        assert!(decode::<Request>(&[3]).is_err());
    }

    #[test]
    fn golden_report() {
        assert_eq!(encode(&Request::Report), [8]);
        let report = Report {
            instance: 1,
            uptime_s: 2,
            epoch: Epoch(3),
            role: Role::VoteLogLost,
            voting: List::new(vec![ValidatorIndex(4)]).unwrap(),
            not_voting: List::default(),
            sees_copies: true,
            dial_failure: Text::new("x").ok(),
            routes: Some(Routes::default()),
        };
        let numbers = [1_u64, 2, 3].map(u64::to_le_bytes).concat();
        let rest = [2, 1, 0, 0, 0, 4, 0, 0, 0, 0, 0, 1, 1, 1, 0, 0, 0, b'x'];
        assert_eq!(encode(&report), [&numbers[..], &rest].concat());
        let with_failure = |length: usize| {
            let head = encode(&Report::default());
            [&head[..head.len() - 1], &encode(&Some("x".repeat(length)))].concat()
        };
        assert!(decode::<Report>(&with_failure(DIAL_FAILURE_BYTES_MAX)).is_ok());
        assert!(decode::<Report>(&with_failure(DIAL_FAILURE_BYTES_MAX + 1)).is_err());
    }

    #[test]
    fn golden_routes() {
        assert_eq!(encode(&Request::Routes), [10]);
        let routes = Routes {
            relayed: List::new(vec![ValidatorIndex(4)]).unwrap(),
            relays: List::new(vec![PublicKey([9; 32])]).unwrap(),
        };
        assert_eq!(encode(&routes), [&[1, 0, 0, 0, 4, 0, 1, 0, 0, 0][..], &[9; 32]].concat());
        let with_relays = |count: usize| encode(&(0_u32, vec![PublicKey([9; 32]); count]));
        assert!(decode::<Routes>(&with_relays(REPORTED_RELAYS_MAX)).is_ok());
        assert!(decode::<Routes>(&with_relays(REPORTED_RELAYS_MAX + 1)).is_err());
    }

    fn transaction() -> Transaction {
        let key = SecretKey::from_seed(&[1; 32]);
        let account = key.public().into();
        let pay = Instruction::Transfer {
            to: account,
            asset: AssetId::NATIVE,
            amount: Amount(1),
            memo: Bytes::default(),
        };
        let chain = ChainId([1; 32]);
        let body = TransactionBody::new(chain, account, Nonce(0), vec![pay]).unwrap();
        Transaction::sign(body, chain, &[&key]).unwrap()
    }

    #[test]
    fn messages_for_the_core_are_short_up_to_so_many_bytes() {
        let bytes = encode(&Frame::Transactions(Batch::new(vec![transaction()]).unwrap()));
        assert!(!Frame::is_short_message(&bytes), "not for the core");
        let vote =
            PrepareVote { epoch: Epoch(0), view: View(0), height: Height(1), block: BlockHash([1; 32]) };
        let vote = Unsigned::Prepare(vote).sign(
            ChainId([1; 32]),
            ValidatorIndex(0),
            &SecretKey::from_seed(&[1; 32]),
        );
        let mut frame = encode(&Frame::Consensus(vote));
        for (length, short) in [(frame.len(), true), (SHORT_BYTES_MAX, true), (SHORT_BYTES_MAX + 1, false)] {
            frame.resize(length, 0);
            assert_eq!(Frame::is_short_message(&frame), short, "{length}");
        }
    }

    #[test]
    fn a_batch_and_an_answer_are_filled_and_take_no_more() {
        let batch = Batch::new(vec![transaction(); BATCH_TRANSACTIONS_MAX]).unwrap();
        let bytes = encode(&Frame::Transactions(batch.clone()));
        assert_eq!(decode::<Frame>(&bytes), Ok(Frame::Transactions(batch)));
        assert!(Batch::new(vec![transaction(); BATCH_TRANSACTIONS_MAX + 1]).is_err());
        let header = Header {
            version: 1,
            height: Height(1),
            epoch: Epoch(0),
            parent: BlockHash([1; 32]),
            timestamp_ms: TimestampMs(1),
            transactions_root: transactions_root(&[]),
            transaction_count: 0,
            parent_result: ResultHash([2; 32]),
            proposer: ValidatorIndex(0),
        };
        let signature = ValidatorSignature { validator: ValidatorIndex(0), signature: Signature([4; 64]) };
        let certificate = CommitCertificate {
            epoch: Epoch(0),
            view: View(0),
            height: Height(1),
            block_hash: header.hash(),
            result_hash: ResultHash([3; 32]),
            signatures: List::new(vec![signature]).unwrap(),
        };
        let block = Block { header, transactions: List::default() };
        let block = CertifiedBlock { block, path: List::default(), certificate };
        let blocks = Blocks::new(vec![block.clone(); ANSWER_BLOCKS_MAX]).unwrap();
        assert_eq!(decode::<Blocks>(&encode(&blocks)), Ok(blocks));
        assert!(Blocks::new(vec![block; ANSWER_BLOCKS_MAX + 1]).is_err());
    }
}
