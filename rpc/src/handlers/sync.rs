//! Reports which blocks and state snapshots the node stores, and how far it has caught up.

use super::{Api, now};
use crate::errors::ApiError;
use quorate_ledger::{Reader, TaskProgress};
use quorate_rpc_types::node::Trust;
use quorate_rpc_types::sync::{BaseView, Searched, SyncView, WorkView};
use quorate_types::Height;

/// Returns the height of the oldest stored block, or `None` if the node has all blocks.
pub(crate) fn pruned_below(reader: &Reader) -> Option<Height> {
    reader.snapshot_catalog().is_pruned().then(|| reader.first_block())
}

impl Api {
    /// Returns the blocks and state snapshots that the node stores, and its sync progress.
    #[must_use]
    pub fn sync(&self) -> SyncView {
        let status = self.view.reader.snapshot_catalog().status();
        let node = self.node();
        let height = self.height();
        let blocks_per_s = self.recent.blocks_per_s(height, now());
        let highest = node.highest.max(height);
        let work = |work: TaskProgress| WorkView {
            task: work.task.name().to_owned(),
            height: work.height,
            done_bytes: work.done,
            total_bytes: work.total,
            bytes_per_s: work.rate(),
            seconds_left: work.left().map(|left| left.as_secs()),
        };
        let bases = status.bases.iter();
        SyncView {
            first_block: self.view.reader.first_block(),
            height,
            highest,
            blocks_per_s,
            seconds_left: (highest.0 - height.0).checked_div(blocks_per_s).filter(|_| node.catching_up),
            bases: bases
                .map(|(id, damage)| BaseView {
                    height: id.height,
                    bytes: id.bytes,
                    damaged: damage.is_some(),
                })
                .collect(),
            work: status.work.map(work),
            waits: status.waits,
            missing_blocks: status.missing_blocks,
            blamed: status.blamed,
            trust: Trust::Node,
        }
    }

    /// Runs a search, and adds the oldest stored height to the result if the node has pruned blocks.
    pub(crate) async fn searched<T>(
        self,
        search: impl Future<Output = Result<T, ApiError>>,
    ) -> Result<Searched<T>, ApiError> {
        Ok(Searched { found: search.await?, first_block: pruned_below(&self.view.reader) })
    }
}
