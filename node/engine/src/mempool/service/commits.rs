//! Keeps the mempool in step with the commits of the executor's thread (R62).

use super::MempoolService;
use super::block_space::claim;
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::messages::Committed;
use quorate_consensus::Input;

impl MempoolService {
    /// Processes every commit that readers of the ledger can see. A client that has seen a block therefore never gets an
    /// answer from before it.
    pub(super) fn catch_up(&mut self) {
        let visible = self.reader.tip().height;
        #[cfg(test)]
        let visible = if is_injected(InjectedBug::MempoolLags) { self.height() } else { visible };
        // The executor reports a commit directly after publishing it. If it fails in between, the channel closes.
        while self.height() < visible
            && let Ok(commit) = self.commits.recv()
        {
            self.committed(commit);
        }
    }

    fn committed(&mut self, Committed { block: committed, state, written }: Committed) {
        self.tip = state;
        let block = &committed.block;
        let height = self.height();
        self.committed_transactions += block.transactions.len() as u64;
        // A claim is what a transaction counts against its payer's fair share of blocks. `written` is the number of bytes
        // that the block made this node write to disk.
        self.pool.committed(height, &block.transactions, |transaction| claim(&self.tip, transaction).ok());
        self.pace.find_heavy_writers(&self.tip, &block.transactions, &committed.receipts, written);
        self.pace.committed(block, written);
        self.count_commit(block);
        self.review_probes(block);
        let waiting = self.waiting();
        // The core counts the blocks that had room for a waiting transaction, to detect a censoring primary.
        if self.had_room(block, &waiting) {
            self.answer(Input::Room(height));
        }
        self.publish_with(waiting);
    }
}
