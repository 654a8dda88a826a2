//! The thread that syncs the journal, so that the executor does not wait for the disk (rule R61 in
//! `docs/internals/protocol.md`).

use crate::error::EngineError;
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::runtime::failure::Fatal;
use crate::telemetry::metrics::{Metrics, Stage};
use quorate_consensus::Input;
use quorate_ledger::{JournalSync, LedgerError};
use quorate_types::{BlockHash, Height};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::JoinHandle;
use std::time::Instant;
use tokio::sync::{mpsc, watch};

/// The number of sync requests that can wait for the journal's sync thread. The executor then waits too.
const SYNCS_WAITING_MAX: usize = 64;

/// A request to sync the journal to disk, and the block whose body the consensus core is waiting for, if any.
pub(crate) type SyncRequest = (JournalSync, Option<BlockHash>);

/// Syncs the journal to disk, and tells the consensus core and block streams which blocks are durable.
#[derive(Clone)]
pub(crate) struct JournalSyncer {
    pub(crate) core: mpsc::UnboundedSender<Input>,
    /// The height of the last block that survives a power loss, for block streams.
    pub(crate) durable: watch::Sender<Height>,
    pub(crate) metrics: Metrics,
}

impl JournalSyncer {
    /// Starts the thread, which runs until the sender is dropped or a sync fails.
    pub(crate) fn start(
        self,
        fatal: &Fatal,
    ) -> Result<(SyncSender<SyncRequest>, JoinHandle<()>), EngineError> {
        let (requests, queue) = sync_channel(SYNCS_WAITING_MAX);
        let failed = fatal.clone();
        let run = move || self.run(&queue).unwrap_or_else(|error| failed.failed("the ledger", &error));
        Ok((requests, fatal.thread("journal", run)?))
    }

    fn run(&self, queue: &Receiver<SyncRequest>) -> Result<(), LedgerError> {
        while let Ok(first) = queue.recv() {
            let group: Vec<_> =
                std::iter::once(first).chain(queue.try_iter().take(SYNCS_WAITING_MAX)).collect();
            self.sync(&group)?;
        }
        Ok(())
    }

    /// Serves several journal sync requests, which are in the order of their creation, with one disk sync.
    /// The last one covers the others.
    pub(crate) fn sync(&self, requests: &[SyncRequest]) -> Result<(), LedgerError> {
        let Some((last, _)) = requests.last() else { return Ok(()) };
        let announce_bodies = || {
            for block in requests.iter().filter_map(|(_, block)| *block) {
                // Without a core the node is stopping.
                let _ = self.core.send(Input::BodyStored(block));
            }
        };
        #[cfg(test)]
        if is_injected(InjectedBug::StoredBeforeSync) {
            announce_bodies();
        }
        let began = (!last.is_done()).then(Instant::now);
        let height = last.run()?;
        announce_bodies();
        self.announce_durable(height);
        if let Some(began) = began {
            self.metrics.stage(Stage::Sync, began);
        }
        Ok(())
    }

    pub(crate) fn announce_durable(&self, height: Height) {
        self.durable.send_if_modified(|known| std::mem::replace(known, height.max(*known)) < height);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{genesis, transaction};
    use quorate_journal::{MemDisk, PowerLoss};
    use quorate_ledger::MemoryStore;
    use quorate_ledger::fixture::{next_block, without_threads};
    use std::path::Path;
    use std::sync::Arc;

    #[test]
    fn r61_a_body_is_announced_only_if_it_survives_a_power_loss() {
        for is_failing in [false, true] {
            let disk = MemDisk::new(1);
            let store = MemoryStore::default();
            let open = || {
                without_threads()
                    .open_with(Arc::new(disk.clone()), Path::new("/j"), Box::new(store.clone()), &genesis())
                    .unwrap()
            };
            let (core, mut told) = mpsc::unbounded_channel();
            let mut ledger = open().ledger;
            let (requests, queue) = sync_channel(SYNCS_WAITING_MAX);
            for bytes in 0..SYNCS_WAITING_MAX {
                let block = next_block(&ledger, vec![transaction(0, bytes)]);
                ledger.append_body(&block).unwrap();
                assert!(requests.try_send((ledger.prepare_sync(), Some(block.hash()))).is_ok());
            }
            drop(requests);
            disk.fail_syncs_after(is_failing.then_some(0));
            let syncer = JournalSyncer { core, durable: watch::Sender::default(), metrics: Metrics::new() };
            assert_eq!(syncer.run(&queue).is_err(), is_failing);
            let announced = std::iter::from_fn(|| told.try_recv().ok()).count();
            assert_eq!(announced, if is_failing { 0 } else { SYNCS_WAITING_MAX });
            drop(ledger);
            disk.fail_syncs_after(None);
            disk.power_loss(PowerLoss::Drop);
            assert_eq!(open().uncommitted.len(), announced);
        }
    }
}
