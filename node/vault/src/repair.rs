//! Fetches the committed records that the vault may read but lacks (P20).
//!
//! No member can hold this up for long. Collections alternate page by page, each peer vault has a time limit for a
//! page, and the quickest peer is asked first. Rules such as P20 are in `docs/internals/private-data.md`.

use crate::checked::CheckedContents;
use crate::error::Result;
use crate::protocol::{Fetched, Request, Response, View};
use crate::shared::{PeerError, RESPONSE_TIMEOUT, Shared};
use crate::store::Record;
use crate::transport::Unreachable;
use crate::worker::{MissingRecords, Source, Worker};
use futures::FutureExt;
use quorate_rpc_types::private::ImportOutcome;
use quorate_types::codec::List;
use quorate_types::{CollectionId, Commitment, OrganisationId, PublicKey, TimestampMs};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The pause before each pass over the missing records. A record that its writer has sent directly can still
/// arrive in this time, even though its block came first.
const SETTLE: Duration = Duration::from_millis(100);
/// The first pause after a repair pass that could not fetch all missing records. It doubles while passes
/// fetch nothing.
const FIRST_PAUSE: Duration = Duration::from_millis(250);
const LONGEST_PAUSE: Duration = Duration::from_secs(8);
/// The time that one peer vault may spend on supplying a page of missing records, after which it gets no
/// further request for that page.
const PAGE_TIME: Duration = Duration::from_secs(4);
/// The time for which a peer vault is skipped after it timed out, sent wrong data, or responded slowly
/// without any record.
const SUSPENSION: Duration = Duration::from_secs(10);
/// The time for which a writer's records are not fetched after one of them exceeded a storage limit.
const NO_SPACE_PAUSE: Duration = Duration::from_secs(60);

/// A peer vault's recent performance as a source of missing records.
#[derive(Clone, Copy, Default)]
struct PeerScore {
    /// The time that the peer vault's last response took per record that was stored from it.
    cost: Duration,
    suspended_until: Option<Instant>,
}

/// A peer vault's progress through one page of the missing records that are requested from it.
#[derive(Clone, Copy)]
struct Progress {
    /// The record number below which this peer vault has yet to be asked for missing records.
    before: u64,
    spent: Duration,
}

/// A peer vault's verified response to a request for missing records.
struct Delivery {
    /// The versions of the collection's terms and of the members' vault keys that the peer has used. This vault stores the
    /// records only if it has the same terms, and keys that are no older.
    view: View,
    /// The number of the last record that was answered.
    reached: u64,
    records: Vec<(CheckedContents, Option<TimestampMs>)>,
}

struct Repair<'a> {
    shared: &'a Shared,
    sources: BTreeMap<PublicKey, PeerScore>,
    /// The writing organisations whose records exceeded a storage limit, each with the time until which its
    /// records are not fetched.
    full: BTreeMap<OrganisationId, Instant>,
    /// The number of missing records that the current repair pass has fetched and stored.
    stored: usize,
}

/// Fetches missing records from peer vaults for as long as this vault runs.
pub(crate) async fn run(shared: &Shared) {
    let mut repair = Repair { shared, sources: BTreeMap::new(), full: BTreeMap::new(), stored: 0 };
    let mut pause = FIRST_PAUSE;
    loop {
        sleep(SETTLE).await;
        repair.stored = 0;
        let is_complete = repair.pass().await.unwrap_or(false);
        pause = if is_complete || repair.stored > 0 { FIRST_PAUSE } else { (2 * pause).min(LONGEST_PAUSE) };
        let _ =
            timeout(if is_complete { LONGEST_PAUSE } else { pause }, shared.signals.wanted.notified()).await;
    }
}

impl Repair<'_> {
    /// Tries to fetch each missing record at least once. Returns whether nothing was missing.
    async fn pass(&mut self) -> Result<bool> {
        // For each collection under way, the next page has the records with lower numbers.
        let mut cursors = BTreeMap::new();
        let mut has_changed = true;
        let mut is_complete = true;
        while has_changed || !cursors.is_empty() {
            self.sources
                .retain(|key, _| self.shared.signals.peers.borrow().iter().any(|peer| peer.key == *key));
            self.full.retain(|_, until| *until > Instant::now());
            let incomplete = if has_changed {
                self.shared.read(|worker| worker.incomplete_collections()).await?
            } else {
                Vec::new()
            };
            for id in incomplete {
                is_complete = false;
                // New records do not wait until a long backlog has been tried.
                if cursors.contains_key(&id) {
                    self.page(id, u64::MAX).await;
                }
                cursors.entry(id).or_insert(u64::MAX);
            }
            for (id, before) in std::mem::take(&mut cursors) {
                cursors.extend(self.page(id, before).await.map(|next| (id, next)));
            }
            has_changed =
                !cursors.is_empty() && self.shared.signals.wanted.notified().now_or_never().is_some();
        }
        Ok(is_complete)
    }

    /// Tries to fetch the missing records with numbers below `before`. Returns the start of the next page, or
    /// `None` if continuing is pointless.
    async fn page(&mut self, id: CollectionId, before: u64) -> Option<u64> {
        let mut wanted = self.shared.read(move |worker| worker.wanted(id, before)).await.ok()?;
        let oldest = wanted.records.last()?.number;
        wanted.records.retain(|record| !self.full.contains_key(&record.writer));
        if wanted.records.is_empty() || self.ask_sources(id, wanted).await { oldest } else { None }
    }

    /// Asks one peer vault after another for a page of missing records. Returns whether any of them
    /// responded.
    async fn ask_sources(
        &mut self,
        id: CollectionId,
        MissingRecords { mut records, sources }: MissingRecords,
    ) -> bool {
        let start = Progress { before: u64::MAX, spent: Duration::ZERO };
        let mut open: BTreeMap<_, _> = sources.into_iter().map(|key| (key, start)).collect();
        let mut has_responded = false;
        loop {
            let now = Instant::now();
            let score = |key: &PublicKey| self.sources.get(key).copied().unwrap_or_default();
            open.retain(|key, progress| {
                records.last().is_some_and(|oldest| oldest.number < Some(progress.before))
                    && progress.spent < PAGE_TIME
                    && score(key).suspended_until.is_none_or(|until| until <= now)
            });
            let Some((&key, &progress)) = open.iter().min_by_key(|(key, _)| score(key).cost) else {
                return has_responded;
            };
            let asked: Vec<_> =
                records.iter().filter(|record| record.number < Some(progress.before)).collect();
            let fetched = self.fetch(key, id, &asked).await;
            let elapsed = now.elapsed();
            let mut spent = progress.spent + elapsed;
            let mut finished = Vec::new();
            open.remove(&key);
            match fetched {
                Ok(delivery) => {
                    has_responded = true;
                    open.insert(key, Progress { before: delivery.reached, spent });
                    finished = self.store(delivery).await;
                    records.retain(|record| {
                        !finished.contains(&record.commitment) && !self.full.contains_key(&record.writer)
                    });
                }
                Err(error @ PeerError::Unreachable(Unreachable::Timeout | Unreachable::Invalid)) => {
                    tracing::warn!(vault = %key, %error, "cannot fetch private records from a member. Trying the others");
                    spent = SUSPENSION;
                }
                Err(_) => {}
            }
            let is_useless = finished.is_empty() && spent >= PAGE_TIME;
            // The cost is the time per stored record. A response without any record costs 100 times its duration.
            let cost =
                if is_useless { SUSPENSION * 100 } else { elapsed * 100 / (100 * finished.len() as u32 + 1) };
            self.sources.insert(
                key,
                PeerScore { cost, suspended_until: is_useless.then(|| Instant::now() + SUSPENSION) },
            );
        }
    }

    /// Requests missing records from one peer vault, and verifies the response.
    async fn fetch(
        &self,
        from: PublicKey,
        id: CollectionId,
        asked: &[&Record],
    ) -> Result<Delivery, PeerError> {
        let commitments = List::new(asked.iter().map(|record| record.commitment).collect());
        let request = Request::Fetch(id, commitments.map_err(|_| Unreachable::NotConnected)?);
        let (view, answers) = match self.shared.ask(from, request, RESPONSE_TIMEOUT).await? {
            Response::Records(view, answers) if !answers.is_empty() => (view, answers),
            _ => return Err(self.shared.invalid()),
        };
        let mut delivery = Delivery { view, reached: 0, records: Vec::new() };
        for (record, answer) in asked.iter().zip(answers.iter()) {
            let verify = |encoded: &[u8]| {
                CheckedContents::verify(id, record.writer, record.commitment, encoded)
                    .ok_or_else(|| self.shared.invalid())
            };
            delivery.reached = record.number.unwrap_or(0);
            match answer {
                Fetched::Absent => {}
                Fetched::Contents(time_ms, payload) => delivery.records.push((verify(&payload.0)?, *time_ms)),
                Fetched::Large(time_ms, bytes) => {
                    let encoded = self.shared.fetch_parts(from, id, record.commitment, *bytes).await?;
                    delivery.records.push((verify(&encoded)?, *time_ms));
                    break;
                }
            }
        }
        Ok(delivery)
    }

    /// Stores fetched records. Returns those that no other peer vault needs to be asked for.
    async fn store(&mut self, Delivery { view, records, .. }: Delivery) -> Vec<Commitment> {
        if records.is_empty() {
            return Vec::new();
        }
        let restore = move |worker: &mut Worker| -> Result<Vec<_>> {
            let one = |(contents, time_ms): (CheckedContents, _)| {
                let outcome = worker.restore(&contents, Source::Vault(&view), time_ms)?;
                Ok((contents.commitment(), contents.writer(), outcome))
            };
            records.into_iter().map(one).collect()
        };
        let mut finished = Vec::new();
        for (commitment, writer, outcome) in self.shared.write(restore).await.unwrap_or_default() {
            match outcome {
                ImportOutcome::Behind => continue,
                ImportOutcome::Stored => self.stored += 1,
                ImportOutcome::NoSpace => {
                    self.full.insert(writer, Instant::now() + NO_SPACE_PAUSE);
                }
                _ => {}
            }
            finished.push(commitment);
        }
        finished
    }
}
