//! Mistakes that a test makes on purpose in the code around the consensus core, to show that the seeds find them. One is
//! chosen for the whole process; the code that makes it is compiled for tests only.
//!
//! ```console
//! $ QUORATE_MISTAKE=VotesNotDurable QUORATE_SEEDS=200 cargo test --release -p quorate world -- --nocapture
//! ```

use std::sync::OnceLock;

/// A guarantee broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mistake {
    /// `signer/journal.rs`: records are said to be durable before they are.
    VotesNotDurable,
    /// `votes.rs`: a failed disk is passed over.
    FailedDiskIgnored,
    /// `executor/pool.rs`: ingest's place in the executor's queue is not given back.
    PlaceNotGivenBack,
    /// `executor/pool.rs`: some transactions that a client was told are taken are forgotten.
    PoolForgets,
    /// `serve.rs`: an answer's place is not given back.
    AnswerKeepsPlace,
    /// `neighbours.rs`: the highest word of anybody counts.
    HighestWordCounts,
    /// `sync/ask.rs`: fetched blocks are taken without a look at their certificates.
    UnprovenBlocks,
    /// `verifier.rs`: signatures of votes are not checked.
    UnsignedVotes,
    /// `known.rs`: signatures of transactions are not checked.
    ForgedPayments,
    /// `start.rs`: a node that starts has forgotten how it voted.
    VotesForgotten,
}

/// Whether this process makes the mistake.
pub(crate) fn makes(mistake: Mistake) -> bool {
    static MADE: OnceLock<Option<String>> = OnceLock::new();
    let made = MADE.get_or_init(|| std::env::var("QUORATE_MISTAKE").ok());
    made.as_ref().is_some_and(|made| *made == format!("{mistake:?}"))
}
