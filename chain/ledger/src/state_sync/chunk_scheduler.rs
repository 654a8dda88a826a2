//! Assigns the requests of a snapshot download to peers. A slow request is also sent to another peer, so no
//! single peer can stall the download.
//!
//! The proof of the snapshot's table of ranges (chunks) comes from one peer at a time, so that a failure can
//! be attributed to that peer. The ranges come from all peers.

use super::chunk_writer::ChunkWriter;
use super::messages::SnapshotRequest;
use super::snapshot_selection::Choice;
use super::snapshot_verification::SnapshotVerifier;
use crate::error::LedgerError;
use crate::snapshot::{SnapshotCatalog, Throttle};
use quorate_types::Header;
use quorate_types::proof::TrustedCheckpoint;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::time::{Duration, Instant};

/// Maximum number of snapshot ranges (chunks) requested from one peer at once, while it answers quickly.
const WINDOW: usize = 8;
/// Maximum number of outstanding requests over all peers.
const ASKED_MAX: usize = 32;
/// Time after which an unanswered request is also sent to another peer.
const RESEND_AFTER: Duration = Duration::from_millis(500);
/// A response time above this indicates a slow link. That peer then gets one request at a time, so that none
/// times out.
const SLOW: Duration = Duration::from_secs(2);
/// Number of consecutive unanswered requests after which a peer is dropped. Requests that were outstanding
/// together count as one.
const SILENCES: u32 = 3;
/// Maximum number of requested parts of a state snapshot that a peer may lack. A peer that lacks more is
/// assumed to have removed the snapshot.
const MISSING_PARTS_MAX: usize = 256;

/// The state of the download from one peer.
#[derive(Debug, Default)]
struct Source {
    verifier: Option<SnapshotVerifier>,
    /// Whether this peer has already been asked to send the certified headers and the chunk table that prove
    /// the state snapshot.
    tried: bool,
    asked: BTreeMap<SnapshotRequest, Instant>,
    /// The parts of the proof that wait for an earlier part before they can be verified. There is at most one
    /// for each of [`SnapshotVerifier::known_requests`].
    unverified: BTreeMap<SnapshotRequest, Vec<u8>>,
    /// Number of outstanding requests that this peer may have in addition to the first.
    credit: usize,
    /// The number of consecutive unanswered requests (see [`SILENCES`]).
    silences: u32,
    /// The requests that were outstanding at the last counted silence. One dropped connection fails them all.
    counted: BTreeSet<SnapshotRequest>,
    /// The requests to which the peer has replied that it lacks the data.
    lacks: BTreeSet<SnapshotRequest>,
}

impl Source {
    /// Updates the number of silences with the outcome of a request that is no longer outstanding.
    fn count_outcome(&mut self, request: SnapshotRequest, is_answered: bool) {
        let is_counted = self.counted.remove(&request);
        if is_answered {
            self.silences = 0;
        } else if !is_counted {
            self.silences += 1;
            self.counted = self.asked.keys().copied().collect();
        }
    }
}

/// One attempt to download a state snapshot from peers. `P` identifies a peer.
#[derive(Debug)]
pub struct Transfer<'a, P> {
    catalog: &'a SnapshotCatalog,
    choice: Choice<P>,
    trust: Option<TrustedCheckpoint>,
    /// The node's disk reserve. The download fails if completing the snapshot's file would leave less than twice this free.
    reserve_bytes: u64,
    sources: BTreeMap<P, Source>,
    /// The time at which a peer was last asked to start sending the headers and the chunk table that prove
    /// the state snapshot.
    turn: Option<Instant>,
    chunk_writer: Option<ChunkWriter<'a>>,
    /// The peers that were dropped from this download, each with the reason, for the node's status.
    blamed: BTreeMap<String, String>,
    received_bytes: u64,
    /// The response time of the last request for a snapshot chunk that was answered quickly.
    range_time: Duration,
}

impl<'a, P: Copy + Ord + Display> Transfer<'a, P> {
    /// Starts the download of a state snapshot. `trust` is the latest epoch that the node trusts, from its
    /// own ledger or from a trusted checkpoint (rule R50 in `docs/internals/protocol.md`). Nothing else may write to the
    /// snapshot catalog `catalog` during the download.
    #[must_use]
    pub fn new(
        catalog: &'a SnapshotCatalog,
        choice: Choice<P>,
        trust: Option<TrustedCheckpoint>,
        reserve_bytes: u64,
    ) -> Self {
        let sources = choice.sources.iter().map(|peer| (*peer, Source::default())).collect();
        // A snapshot that this node already has needs no trusted checkpoint, because its id commits to its
        // table.
        let trust = trust.filter(|_| {
            choice.discards_older_blocks || catalog.at(choice.id.height).is_none_or(|own| own.id != choice.id)
        });
        Self {
            catalog,
            choice,
            trust,
            reserve_bytes,
            sources,
            turn: None,
            chunk_writer: None,
            blamed: BTreeMap::new(),
            received_bytes: 0,
            range_time: Duration::ZERO,
        }
    }

    /// Returns the next request and the peer to send it to, if there is one. The outcome of each request must
    /// be passed to [`Self::answered`].
    pub fn next(&mut self, now: Instant) -> Option<(P, SnapshotRequest)> {
        if self.asked().count() >= ASKED_MAX {
            return None;
        }
        let (peer, request) =
            if self.chunk_writer.is_some() { self.next_range(now)? } else { self.next_proof(now)? };
        self.sources.get_mut(&peer)?.asked.insert(request, now);
        Some((peer, request))
    }

    fn asked(&self) -> impl Iterator<Item = (&SnapshotRequest, &Instant)> {
        self.sources.values().flat_map(|source| &source.asked)
    }

    fn next_proof(&mut self, now: Instant) -> Option<(P, SnapshotRequest)> {
        // A further peer is asked for the proof after a delay that grows with the square of those already sending it.
        let active = self.sources.values().filter(|source| source.verifier.is_some()).count() as u32;
        if self.turn.is_none_or(|turn| now >= turn + RESEND_AFTER * active * active)
            && let Some(source) = self.sources.values_mut().find(|source| !source.tried)
        {
            source.verifier = Some(SnapshotVerifier::new(self.catalog, self.choice.id, self.trust));
            (source.tried, self.turn) = (true, Some(now));
        }
        self.sources.iter().find_map(|(peer, source)| {
            let mut requests = source.verifier.as_ref()?.known_requests().into_iter().flatten();
            let request = requests.find(|request| {
                !source.asked.contains_key(request) && !source.unverified.contains_key(request)
            })?;
            Some((*peer, request))
        })
    }

    fn next_range(&self, now: Instant) -> Option<(P, SnapshotRequest)> {
        let missing = &self.chunk_writer.as_ref()?.missing;
        let last_asked = |request: &SnapshotRequest| {
            self.asked().filter(|(other, _)| *other == request).map(|(_, at)| *at).max()
        };
        let mut free: Vec<_> =
            self.sources.iter().filter(|(_, source)| source.asked.len() <= source.credit).collect();
        free.sort_by_key(|(_, source)| source.asked.len());
        free.into_iter().find_map(|(peer, source)| {
            let requests = missing.iter().map(|index| SnapshotRequest::Range(self.choice.id.height, *index));
            let mut requests = requests
                .filter(|request| !source.lacks.contains(request) && !source.asked.contains_key(request));
            let new = requests.clone().find(|request| last_asked(request).is_none());
            // On a long or full link, a second request would only compete with the first.
            let timeout = RESEND_AFTER.max(self.range_time * 3 / 2);
            let late = || requests.find(|request| last_asked(request).is_some_and(|at| now >= at + timeout));
            Some((*peer, new.or_else(late)?))
        })
    }

    /// Processes a peer's response, or `None` if the request got no response.
    ///
    /// # Errors
    /// Fails if this node's disk fails, which ends the transfer.
    pub fn answered(
        &mut self,
        (peer, request): (P, SnapshotRequest),
        answer: Option<&[u8]>,
        now: Instant,
        pace: Throttle<'_>,
    ) -> Result<(), LedgerError> {
        let Some(source) = self.sources.get_mut(&peer) else { return Ok(()) };
        let Some(asked) = source.asked.remove(&request) else { return Ok(()) };
        let is_quick =
            matches!(request, SnapshotRequest::Range(..)) && answer.is_some() && now < asked + SLOW;
        // With each quick response, the peer's window grows from 1 request to 4 and then to `WINDOW`.
        source.credit = if is_quick { (2 * source.credit + 3).min(WINDOW - 1) } else { 0 };
        if is_quick {
            self.range_time = now - asked;
        }
        source.count_outcome(request, answer.is_some());
        let verdict = match (answer, request, &mut self.chunk_writer) {
            (None, ..) if source.silences >= SILENCES => Err("the peer does not answer".to_owned()),
            // An empty response means that the peer lacks the data or cannot read it.
            (Some([]), ..) => {
                source.verifier = None;
                source.lacks.insert(request);
                if source.lacks.len() > MISSING_PARTS_MAX {
                    Err("the peer does not have the state snapshot that it offered".to_owned())
                } else {
                    Ok(())
                }
            }
            (Some(bytes), SnapshotRequest::Range(_, index), Some(chunk_writer)) => {
                chunk_writer.take(index, bytes)?
            }
            (Some(bytes), _, None) => {
                source.unverified.insert(request, bytes.to_vec());
                return self.verify_proof(peer, pace);
            }
            _ => Ok(()),
        };
        match verdict {
            Ok(()) => self.received_bytes += answer.map_or(0, <[u8]>::len) as u64,
            Err(why) => self.blame(peer, why),
        }
        Ok(())
    }

    /// Verifies a peer's proof in order, up to the first part that has not arrived. A complete proof starts the
    /// download of the ranges.
    fn verify_proof(&mut self, peer: P, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let Some(source) = self.sources.get_mut(&peer) else { return Ok(()) };
        let Some(mut verifier) = source.verifier.take() else { return Ok(()) };
        while let Some(request) = verifier.wants() {
            let Some(bytes) = source.unverified.remove(&request) else {
                source.verifier = Some(verifier);
                return Ok(());
            };
            verifier = match verifier.take(&bytes) {
                Ok(further) => further,
                Err(why) => {
                    self.blame(peer, why.to_string());
                    return Ok(());
                }
            };
            self.received_bytes += bytes.len() as u64;
        }
        self.chunk_writer = Some(ChunkWriter::begin(self.catalog, verifier, self.reserve_bytes, pace)?);
        Ok(())
    }

    /// Returns the total size of the answers that passed their checks.
    #[must_use]
    pub const fn received_bytes(&self) -> u64 {
        self.received_bytes
    }

    /// Returns the header of the snapshot's block, once a peer has proven it.
    #[must_use]
    pub fn proven_header(&self) -> Option<&Header> {
        self.chunk_writer.as_ref().map(ChunkWriter::header)
    }

    fn blame(&mut self, peer: P, why: String) {
        tracing::warn!(
            %peer,
            height = self.choice.id.height.0,
            why,
            "no longer using this peer as a source of the state snapshot"
        );
        self.sources.remove(&peer);
        self.blamed.insert(peer.to_string(), why);
        self.catalog.blame(self.blamed.clone());
    }

    /// Returns whether the transfer is complete or has no outstanding request. Call it after [`Self::next`]
    /// has returned `None`.
    #[must_use]
    pub fn is_over(&self) -> bool {
        let is_complete = self.chunk_writer.as_ref().is_some_and(|writer| writer.missing.is_empty());
        is_complete || self.asked().next().is_none()
    }

    /// Adds the downloaded snapshot to the catalog. If `Choice::discards_older_blocks` is set, the ledger also gives up its
    /// blocks up to the snapshot, and must be reopened. If parts are missing, the inner error describes them,
    /// and the received ranges (chunks) are kept for the next attempt.
    ///
    /// The snapshot's header is passed to `confirm` just before the ledger would give up its
    /// blocks. If that returns false, the snapshot is removed and the ledger stays as it is.
    ///
    /// # Errors
    /// Fails if this node's disk fails.
    pub fn finish(
        mut self,
        now: Instant,
        pace: Throttle<'_>,
        confirm: impl FnOnce(&Header) -> bool,
    ) -> Result<Result<(), String>, LedgerError> {
        let Some(chunk_writer) = self.chunk_writer.take_if(|chunk_writer| chunk_writer.missing.is_empty())
        else {
            return Ok(Err(self.describe_missing_parts()));
        };
        let is_late = |source: &Source| source.asked.values().any(|at| now >= *at + RESEND_AFTER);
        let silent = self.sources.iter().filter(|(_, source)| source.credit == 0 && is_late(source));
        let silent: Vec<_> = silent.map(|(peer, _)| *peer).collect();
        silent.into_iter().for_each(|peer| self.blame(peer, "the peer does not answer in time".into()));
        for peer in std::mem::take(&mut self.choice.disagreeing) {
            self.blame(peer, "the peer offers a different state snapshot for this height".into());
        }
        self.catalog.blame(self.blamed);
        let header = chunk_writer.header().clone();
        let height = self.choice.id.height;
        chunk_writer.finish(pace)?;
        if !self.choice.discards_older_blocks {
            return Ok(Ok(()));
        }
        // Reading the snapshot back can take minutes, so the decision comes after it.
        if confirm(&header) {
            return self.catalog.skip_to(height.next()).map(Ok);
        }
        self.catalog.remove(height)?;
        Ok(Err(format!("the state snapshot at height {height} is no longer needed")))
    }

    fn describe_missing_parts(&self) -> String {
        let height = self.choice.id.height;
        match (&self.chunk_writer, self.sources.values().find_map(|source| source.lacks.first())) {
            (Some(chunk_writer), _) => {
                format!(
                    "{} ranges of the state snapshot at height {height} could not be fetched from any peer",
                    chunk_writer.missing.len()
                )
            }
            (None, Some(SnapshotRequest::Opening(epoch))) => format!(
                "no peer has a block of the trusted epoch {epoch}, which is needed to verify the state \
                 snapshot at height {height}. If that epoch cannot commit a block without this node, set \
                 --trust to the previous epoch"
            ),
            (None, _) => format!("no peer has sent a valid proof of the state snapshot at height {height}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::Height;

    #[test]
    fn requests_that_fail_together_count_as_one_silence() {
        let now = Instant::now();
        let requests = [0, 1, 2, 3].map(|index| SnapshotRequest::Range(Height(1), index));
        let mut source = Source { asked: requests.map(|request| (request, now)).into(), ..Source::default() };
        for round in 1..=SILENCES {
            for request in requests {
                source.asked.remove(&request);
                source.count_outcome(request, false);
                source.asked.insert(request, now);
                assert_eq!(source.silences, round);
            }
        }
        source.asked.remove(&requests[0]);
        source.count_outcome(requests[0], true);
        assert_eq!(source.silences, 0);
    }
}
