//! The nodes that a relay (the process that serves a shared folder as local files) queries, with failover. It keeps
//! using one node until a request to it fails.

use crate::error::{FileError, Result};
use parking_lot::Mutex;
use quorate_rpc_client::{Access, Client, ClientError, VerifyingClient};
use quorate_sdk::delivery::Failure;
use quorate_types::proof::{LightClient, ProofError};
use quorate_types::{ChainId, TransactionId};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// The time limit of a read, which exceeds a node's wait for a height. `COMMIT_TIMEOUT` likewise exceeds its
/// wait for a commit.
const READ_TIMEOUT: Duration = Duration::from_secs(8);
const COMMIT_TIMEOUT: Duration = Duration::from_secs(18);
/// The pause before retrying after a request has failed on all nodes.
pub(super) const PAUSE: Duration = Duration::from_millis(100);

/// The HTTP clients through which a file relay reaches one node.
#[derive(Debug)]
pub struct Node {
    pub(super) url: String,
    pub(super) client: Client,
    pub(super) for_commits: Client,
    /// A pool of idle verifying clients, which grows to the number of concurrent requests.
    verifiers: Mutex<Vec<VerifyingClient>>,
    /// A second pool, whose clients accept a block of an ended epoch on its signatures alone.
    lenient_verifiers: Mutex<Vec<VerifyingClient>>,
    /// A reference count of the threads that are waiting for this node's attestations (signed statements of
    /// its latest height).
    pub(super) attesting: Arc<()>,
}

impl Node {
    /// Creates the clients for the node at `url`, without connecting yet.
    ///
    /// # Errors
    /// As [`Client::with_access`].
    pub fn new(url: &str, access: Access) -> Result<Self, ClientError> {
        let client = Client::with_access(url, access)?;
        Ok(Self {
            url: url.to_owned(),
            for_commits: client.within(COMMIT_TIMEOUT)?,
            client: client.within(READ_TIMEOUT)?,
            verifiers: Mutex::default(),
            lenient_verifiers: Mutex::default(),
            attesting: Arc::default(),
        })
    }

    /// Returns the text of an error of this node, with the node's URL.
    pub(super) fn describe(&self, error: &ClientError) -> String {
        match error {
            ClientError::Unreachable { .. } | ClientError::NotANode { .. } => error.to_string(),
            error => format!("{}: {error}", self.url),
        }
    }
}

#[derive(Debug)]
pub(super) struct Nodes {
    pub(super) all: Vec<Node>,
    current: AtomicUsize,
    /// The light client with the most recent validator set that any response has proven.
    trusted: Mutex<Arc<LightClient>>,
    /// How long an operation keeps retrying.
    pub(super) patience: Duration,
}

impl Nodes {
    pub(super) fn new(all: Vec<Node>, trusted: LightClient, patience: Duration) -> Result<Self> {
        if all.is_empty() {
            return Err(FileError::Node("no node URL was given. List at least one in --rpc".to_owned()));
        }
        Ok(Self { all, current: AtomicUsize::new(0), trusted: Mutex::new(Arc::new(trusted)), patience })
    }

    pub(super) fn trusted(&self) -> Arc<LightClient> {
        Arc::clone(&self.trusted.lock())
    }

    pub(super) fn chain(&self) -> ChainId {
        self.trusted().chain()
    }

    /// Runs `call` with a client that verifies a node's responses, and keeps any newer validator set that it learns.
    pub(super) fn verifying<T>(
        &self,
        node: &Node,
        call: impl FnOnce(&mut VerifyingClient) -> Result<T, ClientError>,
    ) -> Result<T, ClientError> {
        self.pooled(&node.verifiers, |trusted| VerifyingClient::new(node.client.clone(), trusted), call)
    }

    /// Works like [`Self::verifying`], but accepts a block of an ended epoch on its signatures alone.
    pub(super) fn verifying_with_retired_keys<T>(
        &self,
        node: &Node,
        call: impl FnOnce(&mut VerifyingClient) -> Result<T, ClientError>,
    ) -> Result<T, ClientError> {
        let create = |trusted| VerifyingClient::new(node.client.clone(), trusted).allow_retired_keys();
        self.pooled(&node.lenient_verifiers, create, call)
    }

    /// Runs `call` with an idle client that knows the latest validator set, or else with a new one.
    fn pooled<T>(
        &self,
        pool: &Mutex<Vec<VerifyingClient>>,
        create: impl FnOnce(LightClient) -> VerifyingClient,
        call: impl FnOnce(&mut VerifyingClient) -> Result<T, ClientError>,
    ) -> Result<T, ClientError> {
        let trusted = self.trusted();
        let idle = pool.lock().pop().filter(|client| client.trusted().epoch() == trusted.epoch());
        let mut client = idle.unwrap_or_else(|| create((*trusted).clone()));
        let answer = call(&mut client);
        let learned = client.trusted();
        if learned.epoch() > trusted.epoch() {
            // Another call may have learned the end of the same epoch in the meantime, from another node.
            let mut known = self.trusted.lock();
            if learned.continues(&known) {
                *known = Arc::new(learned.clone());
            } else if !known.continues(learned) {
                let conflict = "validator set changes that contradict those of another response";
                return Err(ProofError::Other(conflict.to_owned()).into());
            }
        }
        pool.lock().push(client);
        answer
    }

    pub(super) fn current(&self) -> usize {
        self.current.load(Ordering::Relaxed)
    }

    /// Makes a node that has given a valid response the one that is tried first.
    pub(super) fn prefer(&self, place: usize) {
        if self.current.swap(place, Ordering::Relaxed) != place {
            tracing::info!(
                node = self.all[place].url,
                "switched to another node, because a request to the previous one failed"
            );
        }
    }

    /// Tries each node at most once. Returns the first success, or else the errors of all nodes.
    pub(super) fn once<T>(&self, call: impl FnMut(&Node) -> Result<T, ClientError>) -> Result<T> {
        self.ask_until(Instant::now(), call)
    }

    /// Tries all nodes repeatedly until one succeeds, no error is temporary, or the time limit expires.
    pub(super) fn ask<T>(&self, call: impl FnMut(&Node) -> Result<T, ClientError>) -> Result<T> {
        self.ask_until(Instant::now() + self.patience, call)
    }

    /// Tries the nodes in rounds, each of which starts with the current node. The first round ignores the deadline.
    fn ask_until<T>(
        &self,
        deadline: Instant,
        mut call: impl FnMut(&Node) -> Result<T, ClientError>,
    ) -> Result<T> {
        loop {
            let first = self.current();
            let mut failures = Vec::new();
            let mut is_temporary = false;
            for place in (first..).take(self.all.len()).map(|place| place % self.all.len()) {
                let node = &self.all[place];
                match call(node) {
                    Ok(answer) => {
                        if place != first {
                            self.prefer(place);
                        }
                        return Ok(answer);
                    }
                    Err(error) => {
                        log_invalid_response(node, &error);
                        is_temporary |= error.is_temporary();
                        failures.push(node.describe(&error));
                    }
                }
            }
            if !is_temporary || Instant::now() >= deadline {
                return Err(failed_everywhere(&failures));
            }
            std::thread::sleep(PAUSE);
        }
    }

    /// Checks that a node can look up transactions by id, which a writer needs to prove its commits.
    pub(super) fn check_index(&self) -> Result<()> {
        self.once(|node| match node.client.tx(TransactionId([0; 32])) {
            Err(error) if error.reason() != Some("not_found") => Err(error),
            _ => Ok(()),
        })
    }
}

/// Logs the node's URL if the error is one that no honest node causes.
pub(super) fn log_invalid_response(node: &Node, error: &ClientError) {
    if is_invalid_response(error) {
        tracing::error!(
            node = node.url,
            %error,
            "a node's response failed verification. The node is faulty, dishonest or on another chain, or the \
             response was altered in transit"
        );
    }
}

fn is_invalid_response(error: &ClientError) -> bool {
    match error {
        ClientError::Proof(error) => !matches!(error, ProofError::Outdated { .. }),
        error => matches!(error, ClientError::NotANode { status: 200, .. }),
    }
}

pub(super) fn failed_everywhere(descriptions: &[String]) -> FileError {
    FileError::Node(format!("the request failed on every node: {}", descriptions.join("; ")))
}
