//! Follows the chain's minimum block interval, and decides when a primary's next block must not wait for it (rule R76
//! in `docs/internals/protocol.md`).
//!
//! A block is due if it is full, or if a transaction that it can hold has already waited for a whole interval. The second case
//! covers every other limit that can cut a block short, such as a quota, the write throttle or a governance proposal.

use super::block_space::BlockSpace;
use super::jobs::mempool_time;
use super::{MempoolService, OverdueSearch};
use crate::messages::{BatchRequest, Pacing};
use quorate_mempool::Eligibility;
use quorate_types::state::block_interval_ms;
use quorate_types::{Block, Nonce, TimestampMs, Transaction, TransactionId};

/// How long the result of a search for a transaction that has waited for a whole interval is kept, in milliseconds.
const SEARCH_EVERY_MS: u64 = 100;
/// How long that search pauses after a nearly empty block, in milliseconds, unless the base timeout is shorter.
/// Transactions that wait for an account's usage quota or for the limit on disk writes would otherwise cause a block
/// whenever one of them can go ahead.
const SEARCH_PAUSE_MS: u32 = 1_000;

impl MempoolService {
    /// Reads the interval from the committed state. If the read fails, the node is about to stop.
    pub(super) fn read_interval(&mut self) {
        self.pacing.interval_ms = block_interval_ms(&self.tip).unwrap_or_default();
    }

    /// Returns the block space that transactions take, or `None` if the chain has no interval.
    fn paced_space<'a>(&self, transactions: impl IntoIterator<Item = &'a Transaction>) -> Option<BlockSpace> {
        let rules = self.tip.rules().ok().filter(|_| self.pacing.interval_ms > 0)?;
        Some(BlockSpace::of(rules, transactions))
    }

    /// Counts a transaction that has just entered the mempool, and those whose nonce gap it has closed. Its account's next
    /// nonce is `next`.
    ///
    /// A few contract calls can fill a block with their gas limits. They do not count while their account's next transaction is
    /// invalid, because they would cause early blocks at no cost to their sender.
    pub(super) fn count_arrival(&mut self, id: TransactionId, next: Nonce) {
        if self.pacing.interval_ms == 0 {
            return;
        }
        let (Some(arrived), Ok(rules)) = (self.pool.get(id), self.tip.rules()) else { return };
        let account = arrived.body().account;
        let Some(first) = self.pool.with_nonce(account, next) else { return };
        if arrived.gas_limit() > 0 && self.admission().check(first).is_err() {
            return;
        }
        let end = self.pool.missing_nonce(account).unwrap_or(next);
        for nonce in arrived.body().nonce.0..end.0 {
            let space = BlockSpace::of(rules, self.pool.with_nonce(account, Nonce(nonce)));
            self.unproposed.add(space, nonce.saturating_sub(next.0) + 1);
        }
    }

    /// Counts the transactions of this node's proposal. Call it before the core receives them, because the core would
    /// otherwise still consider a block due, and propose another.
    pub(super) fn count_selection(&mut self, request: BatchRequest, transactions: &[Transaction]) {
        let Some(space) = self.paced_space(transactions) else { return };
        if !transactions.is_empty() {
            self.selected_up_to = request.height;
        }
        self.unproposed.link_bytes = Some(request.bytes);
        self.unproposed.take(space, self.tip.chain_parameters());
        self.publish();
    }

    /// Counts the block that has just become the tip, and applies a change of the interval.
    pub(super) fn count_commit(&mut self, block: &Block) {
        self.read_interval();
        let Some(space) = self.paced_space(block.transactions.iter()) else {
            self.pacing = Pacing::default();
            return;
        };
        let parameters = self.tip.chain_parameters();
        if block.header.height > self.selected_up_to {
            self.unproposed.take(space, parameters);
        }
        if space.transactions > 0 {
            self.pacing.block_transactions = space.capacity(parameters, usize::MAX);
        }
        // A governance proposal (decision) is always alone in its block, so such a block does not count as nearly empty.
        let had_room = self.unproposed.is_nearly_empty(space, parameters)
            && !block.transactions.iter().any(Transaction::is_decision);
        let pause_ms = if had_room { SEARCH_PAUSE_MS.min(parameters.timeout_base_ms) } else { 0 };
        let again_at = TimestampMs(mempool_time().0 + u64::from(pause_ms));
        self.delayed = OverdueSearch { found: None, again_at };
    }

    /// Decides whether a block is due. It tells the consensus driver at once, which needs that for the next report of pending
    /// transactions.
    pub(super) fn update_pacing(&mut self, is_any_ready: bool) {
        self.pacing.is_block_due = self.pacing.interval_ms > 0
            && is_any_ready
            && (self.unproposed.fills_block(self.tip.chain_parameters())
                || self.is_any_delayed(mempool_time()));
        let pacing = self.pacing;
        self.links.progress.send_if_modified(|shown| std::mem::replace(&mut shown.pacing, pacing) != pacing);
    }

    /// Checks whether the next block could hold a transaction that has waited for a whole interval. `now` is the mempool's time.
    fn is_any_delayed(&mut self, now: TimestampMs) -> bool {
        // The search would find the transactions of this node's own uncommitted proposals.
        if self.selected_up_to > self.height() {
            return false;
        }
        if now >= self.delayed.again_at {
            let Some(since) = now.0.checked_sub(self.pacing.interval_ms) else { return false };
            // `pace` is the throttle on disk writes, and is unrelated to `pacing`.
            // Transactions that it holds back do not count.
            let mut allowance = self.pace.allowance();
            let is_covered = |one: &Transaction| allowance.eligibility(&self.tip, one) != Eligibility::None;
            self.delayed.found = self.find_valid(TimestampMs(since), is_covered);
            self.delayed.again_at = TimestampMs(now.0 + SEARCH_EVERY_MS);
        }
        self.delayed.found.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mempool::service::test_pipeline::Pipeline;
    use crate::runtime::clock::now;
    use crate::test_support::{ethereum, genesis, transactions};
    use quorate_ledger::fixture::next_block;
    use quorate_types::installation::system_entries;
    use quorate_types::parameters::Parameters;
    use quorate_types::registry::Setting;
    use quorate_types::state::{StateKey, StateValue};

    const INTERVAL_MS: u64 = 10_000;

    /// Returns a primary whose blocks hold four transactions, and whose mempool has `count` of them.
    fn primary(count: u64) -> Pipeline {
        primary_with(4, count)
    }

    fn primary_with(block_transactions_max: u32, count: u64) -> Pipeline {
        let mut genesis = genesis();
        let parameters = Parameters { block_transactions_max, ..Parameters::default() };
        genesis.entries.insert(StateKey::Parameters, StateValue::Parameters(parameters));
        genesis.entries.extend(system_entries(&[Setting::BlockIntervalMs(INTERVAL_MS as u32)]));
        let mut node = Pipeline::from(&genesis);
        transactions(0..count, 200).into_iter().for_each(|one| node.mempool.insert_one(one).unwrap());
        node.mempool.publish();
        node
    }

    fn shown(node: &Pipeline) -> Pacing {
        node.mempool.links.progress.borrow().pacing
    }

    fn after(ms: u64) -> TimestampMs {
        TimestampMs(mempool_time().0 + ms)
    }

    #[test]
    fn r76_a_block_is_due_while_unproposed_transactions_fill_one() {
        for (count, is_first_due, is_second_due) in [(3, false, false), (7, true, false), (8, true, true)] {
            let mut node = primary(count);
            assert_eq!((shown(&node).interval_ms, shown(&node).is_block_due), (INTERVAL_MS, is_first_due));
            let batch = node.batch(node.request(now()));
            assert_eq!(shown(&node).is_block_due, is_second_due, "{count}");
            node.commit(next_block(&node.executor.ledger, batch));
            let expected =
                Pacing { interval_ms: INTERVAL_MS, is_block_due: is_second_due, block_transactions: 4 };
            assert_eq!(shown(&node), expected, "the commit does not subtract the block again");
        }
    }

    #[test]
    fn r76_transactions_behind_a_nonce_gap_count_only_once_it_is_closed() {
        let mut node = primary(1);
        for (nonces, is_due) in [(2..8, false), (1..2, true)] {
            transactions(nonces, 200).into_iter().for_each(|one| node.mempool.insert_one(one).unwrap());
            node.mempool.publish();
            assert_eq!(shown(&node).is_block_due, is_due);
        }
    }

    #[test]
    fn r76_calls_do_not_count_while_the_next_one_of_their_account_is_invalid() {
        let mut node = primary(1);
        // The wallet has no account, so its calls are as invalid as with an exhausted quota.
        for call in (0..4).map(|nonce| ethereum(nonce, 6_000_000)) {
            node.mempool.pool.insert(call.clone(), None, Nonce::ZERO, mempool_time()).unwrap();
            node.mempool.count_arrival(call.id(), Nonce::ZERO);
        }
        node.mempool.publish();
        assert!(!shown(&node).is_block_due);
    }

    #[test]
    fn r76_an_old_backlog_does_not_cause_one_nearly_empty_block_after_another() {
        let mut node = primary_with(100, 2);
        let pause_ms = u64::from(SEARCH_PAUSE_MS);
        let within_pause = after(pause_ms - 1);
        node.commit(next_block(&node.executor.ledger, transactions(0..1, 200)));
        // The remaining transaction has now waited for a whole interval.
        node.mempool.pacing.interval_ms = 1;
        assert!(!node.mempool.is_any_delayed(within_pause));
        assert!(node.mempool.is_any_delayed(after(pause_ms)));
    }

    #[test]
    fn r76_a_transaction_that_a_block_has_left_behind_waits_for_only_one_interval() {
        let mut node = primary(5);
        let batch = node.batch(node.request(now()));
        assert!(!node.mempool.is_any_delayed(after(INTERVAL_MS)), "the block is uncommitted");
        node.commit(next_block(&node.executor.ledger, batch));
        assert!(!node.mempool.is_any_delayed(after(SEARCH_EVERY_MS)));
        assert!(node.mempool.is_any_delayed(after(INTERVAL_MS)));
    }

    #[test]
    fn r76_a_transaction_is_overdue_one_interval_later() {
        let mut mempool = primary(1).mempool;
        assert_eq!(mempool.overdue(after(3_000)), None);
        assert!(mempool.overdue(after(3_000 + INTERVAL_MS)).is_some());
    }
}
