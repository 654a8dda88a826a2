//! The download of a state snapshot in simulated time, in which each serving peer sends its responses one at
//! a time.

use super::lies::Source;
use quorate_ledger::state_sync::{SnapshotRequest, SyncReason, Transfer, choose};
use quorate_ledger::{LedgerError, SnapshotCatalog};
use quorate_types::codec::decode;
use quorate_types::proof::TrustedCheckpoint;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::time::{Duration, Instant};

const ANSWER_MS: u64 = 20;
/// Request timeout in milliseconds, equal to that of the real network.
const TIMEOUT_MS: u64 = 10_000;

/// A pacing callback that never pauses or cancels the work.
pub const fn go_on() -> ControlFlow<()> {
    ControlFlow::Continue(())
}

/// Downloads a state snapshot as a node does. Returns whether the ledger skips ahead to the snapshot and how
/// many milliseconds the transfer took, or `None` if no snapshot could be obtained.
///
/// # Errors
/// Fails if the receiving machine's disk fails.
pub fn transfer(
    catalog: &SnapshotCatalog,
    need: SyncReason,
    trust: Option<TrustedCheckpoint>,
    sources: &mut [Source<'_>],
) -> Result<Option<(bool, u64)>, LedgerError> {
    let offers = sources
        .iter_mut()
        .enumerate()
        .filter_map(|(peer, source)| Some((peer, decode(&source(SnapshotRequest::Offer)?).ok()?)));
    let offers = offers.collect();
    let began = Instant::now();
    let mut ms = 0;
    let at = |ms| began + Duration::from_millis(ms);
    for choice in choose(catalog, need, &offers, 2, |_| true) {
        let leaps = choice.discards_older_blocks;
        let mut transfer = Transfer::new(catalog, choice, trust, 0);
        let mut under_way = BTreeMap::new();
        let mut free = vec![0; sources.len()];
        loop {
            while let Some((peer, ask)) = transfer.next(at(ms)) {
                let answer = sources[peer](ask);
                free[peer] = free[peer].max(ms) + ANSWER_MS;
                under_way
                    .insert((if answer.is_some() { free[peer] } else { ms + TIMEOUT_MS }, peer, ask), answer);
            }
            if transfer.is_over() {
                break;
            }
            match under_way
                .first_entry()
                .filter(|first| first.key().0 <= ms)
                .map(|first| first.remove_entry())
            {
                Some(((_, peer, ask), answer)) => {
                    transfer.answered((peer, ask), answer.as_deref(), at(ms), &mut go_on)?
                }
                None => ms += ANSWER_MS,
            }
        }
        if transfer.finish(at(ms), &mut go_on, |_| true)?.is_ok() {
            return Ok(Some((leaps, ms)));
        }
    }
    Ok(None)
}
