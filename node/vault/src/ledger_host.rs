//! The [`Host`] implementation that gives a private data vault access to the ledger and clock of the node in
//! which it runs.

use crate::host::{Change, CollectionScan, Host, Position, Transfer};
use futures::future::BoxFuture;
use quorate_ledger::{LedgerError, Reader};
use quorate_types::genesis::GenesisState;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use quorate_types::{ChainId, CollectionId, Height, OrganisationId, TimestampMs};

/// The number of failed repairs after which a vault skips a damaged block. The first attempts after a start may run
/// before any peer is connected.
const FAILED_REPAIRS: u64 = 3;

/// A node's ledger and system clock.
pub struct LedgerHost {
    reader: Reader,
    genesis: Box<dyn Fn() -> Result<GenesisState, String> + Send + Sync>,
    is_current: Box<dyn Fn() -> bool + Send + Sync>,
    audit: Box<dyn Fn(Transfer) -> BoxFuture<'static, bool> + Send + Sync>,
}

impl LedgerHost {
    /// Creates a host. `genesis` loads the state at height 0, which is needed only while there is no state snapshot.
    /// `is_current` tells whether the node has caught up with the chain.
    pub fn new(
        reader: Reader,
        genesis: impl Fn() -> Result<GenesisState, String> + Send + Sync + 'static,
        is_current: impl Fn() -> bool + Send + Sync + 'static,
    ) -> Self {
        let genesis = Box::new(genesis);
        let is_current = Box::new(is_current);
        Self { reader, genesis, is_current, audit: Box::new(|_| Box::pin(async { true })) }
    }

    /// Sets the function that implements [`Host::record_transfer`].
    #[must_use]
    pub fn with_audit(
        self,
        audit: impl Fn(Transfer) -> BoxFuture<'static, bool> + Send + Sync + 'static,
    ) -> Self {
        Self { audit: Box::new(audit), ..self }
    }
}

fn unreadable(error: LedgerError) -> StateError {
    StateError::Store(error.to_string())
}

fn collections_of(
    member: OrganisationId,
    entries: impl IntoIterator<Item = (StateKey, StateValue)>,
) -> Vec<CollectionId> {
    let of_member = |entry| match entry {
        (StateKey::Collection(id), StateValue::Collection(entry)) => entry.terms.member(member).map(|_| id),
        _ => None,
    };
    entries.into_iter().filter_map(of_member).collect()
}

impl StateReader for LedgerHost {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        StateReader::get(&self.reader, key)
    }
}

impl Host for LedgerHost {
    fn chain(&self) -> ChainId {
        self.reader.chain()
    }

    fn tip(&self) -> Position {
        let tip = self.reader.tip();
        Position { height: tip.height, time_ms: tip.timestamp_ms }
    }

    fn is_current(&self) -> bool {
        (self.is_current)()
    }

    fn now(&self) -> TimestampMs {
        quorate_system::now()
    }

    fn changes(&self, height: Height) -> Result<Option<Vec<Change>>, StateError> {
        let has_later_state = || self.reader.snapshot_headers().iter().any(|last| last.height >= height);
        let has_repair_failed = || {
            let damage = self.reader.journal_damage();
            // The count also includes failures for earlier damage. `obstacle`, the reason why the last attempt failed, is
            // cleared once a repair makes progress.
            damage.failed_attempts >= FAILED_REPAIRS && damage.obstacle.is_some()
        };
        let committed = match self.reader.block(height) {
            // Skipping a block can miss an erasure, so the vault waits for the repair unless that has failed.
            Err(error) if error.is_under_repair() && has_repair_failed() && has_later_state() => None,
            read => read.map_err(unreadable)?,
        };
        Ok(committed.map(|committed| Change::of_block(&committed.block, &committed.receipts)))
    }

    fn scan(&self, member: OrganisationId) -> Result<CollectionScan, StateError> {
        if let Some(header) = self.reader.snapshot_headers().last() {
            let batches = self.reader.snapshot_entries(header.height).map_err(unreadable)?;
            let batches =
                batches.map(move |entries| Ok(collections_of(member, entries.map_err(unreadable)?)));
            return Ok(CollectionScan { height: header.height, batches: Box::new(batches) });
        }
        if self.reader.first_block() > Height(1) {
            return Err(StateError::Store("the ledger is pruned and has no intact state snapshot".into()));
        }
        let found = collections_of(member, (self.genesis)().map_err(StateError::Store)?.entries);
        Ok(CollectionScan { height: Height::ZERO, batches: Box::new(std::iter::once(Ok(found))) })
    }

    fn record_transfer(&self, transfer: Transfer) -> BoxFuture<'static, bool> {
        (self.audit)(transfer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_ledger::fixture::{commit, next_block};
    use quorate_ledger::{JournalRepair, LedgerOptions, Upkeep, UpkeepOptions};
    use quorate_types::Epoch;
    use quorate_types::parameters::Parameters;
    use quorate_types::validator::fixture::validator_set;
    use std::collections::BTreeMap;
    use std::fs::File;
    use std::ops::ControlFlow;
    use std::os::unix::fs::FileExt;
    use std::sync::Arc;

    fn genesis() -> GenesisState {
        let entries = BTreeMap::from([
            (StateKey::Parameters, StateValue::Parameters(Parameters::default())),
            (StateKey::Validators, StateValue::Validators(Epoch(0), validator_set(4))),
        ]);
        GenesisState {
            chain: ChainId([7; 32]),
            timestamp_ms: TimestampMs(1),
            validators: validator_set(4),
            entries,
        }
    }

    #[test]
    fn a_damaged_block_is_skipped_if_its_repair_has_failed_and_a_state_snapshot_covers_it() {
        for has_snapshot in [false, true] {
            let directory = tempfile::tempdir().unwrap();
            let options = LedgerOptions { background: false, ..LedgerOptions::default() };
            let mut opened = options.open(directory.path(), &genesis()).unwrap();
            // The first block leaves the cache of recent blocks.
            for _ in 0..70 {
                let block = next_block(&opened.ledger, Vec::new());
                commit(&mut opened.ledger, &block, &[0, 1, 2]).unwrap();
            }
            opened.ledger.checkpoint().unwrap();
            if has_snapshot {
                let mut options = UpkeepOptions::default();
                options.distance_bytes = 8 * 1024;
                let mut upkeep = Upkeep::new(&opened.ledger, Arc::new(genesis()), options);
                assert!(upkeep.step(&mut || ControlFlow::Continue(())).unwrap());
            }
            let segment = directory.path().join("journal/chain/0000000001.journal");
            let segment = File::options().read(true).write(true).open(segment).unwrap();
            let mut intact = [0; 512];
            segment.read_exact_at(&mut intact, 512).unwrap();
            segment.write_all_at(&[0xaa; 512], 512).unwrap();
            let host = LedgerHost::new(opened.reader.clone(), || Ok(genesis()), || true);
            assert_eq!(host.changes(Height(1)).ok(), None);
            let segments = opened.ledger.release_damaged_segments().unwrap();
            let repair =
                JournalRepair::new(&opened.ledger, Arc::new(genesis()), directory.path().join("scratch"), 0);
            let attempt = || {
                repair.repair(&segments, 1, &mut |_, _| Vec::new(), &mut |_, _, _| None, &mut || {
                    ControlFlow::Continue(())
                })
            };
            for _ in 0..FAILED_REPAIRS {
                assert_eq!(host.changes(Height(1)).ok(), None);
                attempt();
            }
            assert_eq!(host.changes(Height(1)).ok(), has_snapshot.then_some(None));

            segment.write_all_at(&intact, 512).unwrap();
            attempt();
            segment.write_all_at(&[0xaa; 512], 512).unwrap();
            assert_eq!(host.changes(Height(1)).ok(), None, "new damage waits for its own repair");
        }
    }
}
