//! Bugs that tests inject into the engine, to show that the cluster test finds them.
//!
//! One bug is selected for the whole process. The code that injects it is compiled only for this crate's tests.
//!
//! ```console
//! $ QUORATE_MISTAKE=VotesNotDurable QUORATE_SEEDS=200 cargo test --profile optimised -p quorate-engine cluster -- --nocapture
//! ```

use std::sync::OnceLock;

/// A bug that a test can inject into the engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InjectedBug {
    /// `tests/cluster/machine.rs`: vote log records are reported as durable before they are synced.
    VotesNotDurable,
    /// `vote_log_writer.rs`: a disk failure is ignored.
    FailedDiskIgnored,
    /// `service/jobs.rs`: the slot that a batch of validated transactions takes in the mempool's queue is
    /// never released.
    PlaceNotGivenBack,
    /// `service/jobs.rs`: the mempool drops some transactions after telling the client that it accepted them.
    PoolForgets,
    /// `request_server.rs`: the concurrency slot of a response to a peer is never released.
    AnswerKeepsPlace,
    /// `peer_status.rs`: the highest height that any single peer reports is trusted.
    HighestWordCounts,
    /// `block_sync/requests.rs`: fetched blocks are accepted without verifying their certificates.
    UnprovenBlocks,
    /// `message_verifier.rs`: signatures of votes are not checked.
    UnsignedVotes,
    /// `transaction_cache.rs`: signatures of transactions are not checked.
    ForgedPayments,
    /// `startup.rs`: a node that starts has forgotten how it voted.
    VotesForgotten,
    /// `startup.rs`: the block bodies of failed views are never evicted, and fill the consensus core's table
    /// of stored bodies.
    BodiesNeverEvicted,
    /// `memory/governor.rs`: the caches keep their size when the node is above its memory budget.
    CachesNeverShrink,
    /// `journal_syncer.rs`: a body is reported as stored before it is synced (R61).
    StoredBeforeSync,
    /// `service/commits.rs`: the mempool does not wait for a commit that clients can already see (R62).
    MempoolLags,
    /// `worker_pool.rs`: verified transactions enter the mempool as their workers finish (R63).
    ResultsOutOfOrder,
    /// `key_tables.rs`: a signature whose R has small order is accepted, although no client would accept it (R74).
    SmallOrderVotes,
    /// `overload.rs`: an overloaded node rejects all submissions, and not only those that would wait long (R75).
    ShedsEverybody,
}

/// Checks whether this bug is injected into the current process.
pub(crate) fn is_injected(bug: InjectedBug) -> bool {
    static MADE: OnceLock<Option<String>> = OnceLock::new();
    let made = MADE.get_or_init(|| std::env::var("QUORATE_MISTAKE").ok());
    made.as_ref().is_some_and(|made| *made == format!("{bug:?}"))
}

/// Runs the test of each rule in a process into which a violation of that rule is injected, and expects it to fail.
#[test]
fn the_bugs_of_the_threads_are_found() {
    for (bug, test) in [
        (InjectedBug::StoredBeforeSync, "r61_a_body"),
        (InjectedBug::MempoolLags, "r62_a_job"),
        (InjectedBug::ResultsOutOfOrder, "r63_tasks"),
        (InjectedBug::SmallOrderVotes, "r74_points"),
        (InjectedBug::ShedsEverybody, "r75_a_flood"),
    ] {
        let mut command = std::process::Command::new(std::env::current_exe().unwrap());
        let output = command.arg(test).env("QUORATE_MISTAKE", format!("{bug:?}")).output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains("0 passed; 1 failed"), "{bug:?} was not found: {printed}");
    }
}
