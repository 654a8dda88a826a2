//! Fetches the committed records that the vault may read but lacks (P20).

use crate::checked::Checked;
use crate::error::Result;
use crate::keeper::Wanted;
use crate::protocol::{Fetched, Request, Response};
use crate::shared::{PeerError, RESPONSE_TIMEOUT, Shared};
use crate::store::Record;
use crate::transport::Unreachable;
use quorate_rpc_types::private::ImportOutcome;
use quorate_types::codec::List;
use quorate_types::{CollectionId, PublicKey};
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The pause before each pass, in which an offer that is slower than its block can still arrive.
const SETTLE: Duration = Duration::from_millis(100);
/// The first pause after a pass that left records missing. It doubles while passes bring nothing.
const FIRST_PAUSE: Duration = Duration::from_millis(250);
const LONGEST_PAUSE: Duration = Duration::from_secs(8);
/// The time for which a vault is not asked after it timed out or sent wrong data.
const SUSPENSION: Duration = Duration::from_secs(10);

/// How useful a vault has been as a source.
#[derive(Clone, Copy, Default)]
struct Standing {
    /// The time per delivered record in its last response. The quickest vault is asked first.
    cost: Duration,
    suspended_until: Option<Instant>,
}

struct Repair<'a> {
    shared: &'a Shared,
    sources: BTreeMap<PublicKey, Standing>,
    /// The number of records that the current pass has stored.
    stored: usize,
}

/// Repairs the vault for as long as it runs.
pub(crate) async fn run(shared: &Shared) {
    let (mut repair, mut pause) = (Repair { shared, sources: BTreeMap::new(), stored: 0 }, FIRST_PAUSE);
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
    /// Tries each missing record once, with the collections taking turns. Returns whether nothing was missing.
    async fn pass(&mut self) -> Result<bool> {
        let incomplete = self.shared.read(|keeper| keeper.incomplete_collections()).await?;
        self.sources.retain(|key, _| self.shared.signals.peers.borrow().iter().any(|peer| peer.key == *key));
        let mut turns: VecDeque<_> = incomplete.iter().map(|id| (*id, u64::MAX)).collect();
        while let Some((id, before)) = turns.pop_front() {
            let Ok(wanted) = self.shared.read(move |keeper| keeper.wanted(id, before)).await else {
                continue;
            };
            if let Some(oldest) = wanted.records.last().and_then(|record| record.number)
                && self.fetch_page(id, wanted).await
            {
                turns.push_back((id, oldest));
            }
        }
        Ok(incomplete.is_empty())
    }

    /// Asks the sources in turn for a page of records. Returns whether any of them responded.
    async fn fetch_page(&mut self, id: CollectionId, Wanted { mut records, sources }: Wanted) -> bool {
        // For each source, the records that it has yet to be asked for start at this number.
        let mut next: BTreeMap<_, _> = sources.into_iter().map(|key| (key, u64::MAX)).collect();
        let mut has_responded = false;
        loop {
            let (now, standing) =
                (Instant::now(), |key: &PublicKey| self.sources.get(key).copied().unwrap_or_default());
            next.retain(|key, before| {
                records.last().is_some_and(|oldest| oldest.number < Some(*before))
                    && standing(key).suspended_until.is_none_or(|until| until <= now)
            });
            let Some((&key, &before)) = next.iter().min_by_key(|(key, _)| standing(key).cost) else {
                return has_responded;
            };
            let asked: Vec<_> = records.iter().filter(|record| record.number < Some(before)).collect();
            let fetched = self.fetch(key, id, &asked).await;
            let delivered = fetched.as_ref().map_or(0, |(_, contents)| contents.len());
            let mut standing =
                Standing { cost: now.elapsed() * 100 / (100 * delivered as u32 + 1), suspended_until: None };
            match fetched {
                Ok((reached, contents)) => {
                    has_responded = true;
                    next.insert(key, reached);
                    let commitments: Vec<_> = contents.iter().map(Checked::commitment).collect();
                    records.retain(|record| !commitments.contains(&record.commitment));
                    if !self.store(contents).await {
                        return false;
                    }
                }
                Err(error) => {
                    next.remove(&key);
                    if let PeerError::Unreachable(Unreachable::Timeout | Unreachable::Invalid) = error {
                        tracing::warn!(vault = %key, %error, "cannot fetch private records from a member. Trying the others");
                        standing =
                            Standing { cost: SUSPENSION, suspended_until: Some(Instant::now() + SUSPENSION) };
                    }
                }
            }
            self.sources.insert(key, standing);
        }
    }

    /// Makes one request. Returns the number of the last record that was answered, and the verified contents.
    async fn fetch(
        &self,
        from: PublicKey,
        id: CollectionId,
        asked: &[&Record],
    ) -> Result<(u64, Vec<Checked>), PeerError> {
        let commitments = List::new(asked.iter().map(|record| record.commitment).collect());
        let request = Request::Fetch(id, commitments.map_err(|_| Unreachable::NotConnected)?);
        let answers = match self.shared.ask(from, request, RESPONSE_TIMEOUT).await? {
            Response::Records(answers) if !answers.is_empty() => answers,
            _ => return Err(self.shared.invalid()),
        };
        let (mut reached, mut contents) = (0, Vec::new());
        for (record, answer) in asked.iter().zip(answers.iter()) {
            let verify = |encoded: &[u8]| {
                Checked::verify(id, record.writer, record.commitment, encoded)
                    .ok_or_else(|| self.shared.invalid())
            };
            reached = record.number.unwrap_or(0);
            match answer {
                Fetched::Absent => {}
                Fetched::Contents(payload) => contents.push(verify(&payload.0)?),
                Fetched::Large(bytes) => {
                    contents
                        .push(verify(&self.shared.fetch_parts(from, id, record.commitment, *bytes).await?)?);
                    break;
                }
            }
        }
        Ok((reached, contents))
    }

    /// Stores fetched records. Returns whether the vault is able to go on.
    async fn store(&mut self, contents: Vec<Checked>) -> bool {
        if contents.is_empty() {
            return true;
        }
        let restore = move |keeper: &mut crate::keeper::Keeper| -> Result<Vec<_>> {
            contents.iter().map(|one| keeper.restore(one, false)).collect()
        };
        let Ok(outcomes) = self.shared.write(restore).await else { return false };
        self.stored += outcomes.iter().filter(|outcome| **outcome == ImportOutcome::Stored).count();
        true
    }
}
