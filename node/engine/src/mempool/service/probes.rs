//! Chooses the transactions by which the consensus core times the primary (rule R60 in `docs/internals/protocol.md`).
//!
//! A backup announces such a transaction, called a probe, to the primary and measures the time until a block contains it. A
//! probe must be a transaction that a correct primary has no reason to delay. Otherwise a client could cause view changes.

use super::block_space::BlockSpace;
use super::{MempoolService, next_nonce, quota_time};
use crate::mempool::limits::{QUOTA_MARGIN_MS, check_contents};
use crate::mempool::probe_offers::PROBES_MAX;
use crate::messages::Probe;
use crate::network::link_limits::SMALL_BLOCK_BYTES;
use crate::network::transaction_broadcast::is_common;
use crate::network::wire_format::{BATCH_BYTES_MAX, bytes_in_batch};
use quorate_chain::Admission;
use quorate_mempool::Eligibility;
use quorate_types::{AccountId, Block, Nonce, TimestampMs, TransactionId};
use std::time::{Duration, Instant};

/// The maximum number of an account's uncommitted transactions that may precede a probe, which is a
/// transaction that times how fast the primary proposes.
const EARLIER_MAX: u64 = 64;
/// The minimum interval between two offers to the consensus core of a probe, which is a transaction that
/// times how fast the primary proposes.
const OFFER_EVERY: Duration = Duration::from_millis(50);
/// How long no probe (a transaction that times the primary) is offered after a block that was half full,
/// because transactions may then be waiting for block space.
const CROWDED_FOR: Duration = Duration::from_secs(1);

impl MempoolService {
    /// Offers a transaction that has just entered the mempool to the consensus core as a probe, which times
    /// how fast the primary proposes. Does nothing if no probe is due or the transaction is unsuitable.
    pub(super) fn offer_probe(&mut self, id: TransactionId) {
        // The channel always keeps room for the withdrawal of every offer.
        let has_room = self.probes.offered.len() < PROBES_MAX && self.links.probes.capacity() > PROBES_MAX;
        if has_room
            && self.probes.paused_until.is_none_or(|until| until <= Instant::now())
            && let Some(earlier) = self.path_to_probe(id)
            && self.links.probes.try_send(Probe::Ready(id, earlier)).is_ok()
        {
            self.probes.offered.push(id);
            self.probes.paused_until = Some(Instant::now() + OFFER_EVERY);
        }
    }

    /// After a commit, withdraws the probes (transactions that time the primary) that a correct primary may
    /// now delay.
    pub(super) fn review_probes(&mut self, block: &Block) {
        let is_crowded = self.is_half_full(block);
        if is_crowded {
            self.probes.paused_until = Some(Instant::now() + CROWDED_FOR);
        }
        self.keep_probes(|this, id| !is_crowded && this.path_to_probe(id).is_some());
    }

    /// Withdraws the probes of an account that has replaced a transaction. The primary may hold either of the two.
    pub(super) fn withdraw_probes_of(&mut self, account: AccountId) {
        self.keep_probes(|this, id| this.pool.get(id).is_some_and(|probe| probe.body().account != account));
    }

    fn keep_probes(&mut self, is_kept: impl Fn(&Self, TransactionId) -> bool) {
        for id in std::mem::take(&mut self.probes.offered) {
            if is_kept(self, id) {
                self.probes.offered.push(id);
            } else {
                let _ = self.links.probes.try_send(Probe::Blocked(id));
            }
        }
    }

    fn is_half_full(&self, block: &Block) -> bool {
        let (parameters, Ok(rules)) = (self.tip.chain_parameters(), self.tip.rules()) else { return true };
        let space = BlockSpace::of(rules, block.transactions.iter());
        2 * space.transactions >= parameters.block_transactions_max as usize
            || 2 * space.bytes >= SMALL_BLOCK_BYTES.min(parameters.block_bytes_max as usize)
            || space.is_half_reserved(parameters)
    }

    /// Returns the transactions that must precede a probe transaction (one that times the primary), if the
    /// next block could hold all of them and one request can fetch them.
    fn path_to_probe(&self, id: TransactionId) -> Option<Vec<TransactionId>> {
        let state = &self.tip;
        let body = self.pool.get(id)?.body();
        let rules = state.rules().ok()?;
        let next = next_nonce(state, body.account)
            .filter(|next| body.nonce.0.checked_sub(next.0).is_some_and(|count| count <= EARLIER_MAX))?;
        // The primary's mempool must accept them too, although its clock or its tip may be behind.
        let earlier = TimestampMs(quota_time(&self.tip).0.saturating_sub(QUOTA_MARGIN_MS));
        let mut admission = Admission::new(state, self.tip.chain_parameters(), earlier);
        let mut allowance = self.pace.allowance();
        let mut bytes = 0;
        let mut ids = Vec::new();
        for nonce in next.0..=body.nonce.0 {
            let transaction = self.pool.with_nonce(body.account, Nonce(nonce))?;
            bytes += bytes_in_batch(transaction);
            // Every peer must be able to decode it, and it must not be a governance proposal, which needs its own block.
            let is_plain = is_common(transaction) && !transaction.is_decision() && bytes <= BATCH_BYTES_MAX;
            if !is_plain
                || admission.admit(transaction).is_err()
                || check_contents(transaction, state, rules).is_err()
                // A block that is less than half full must have room for them.
                || 2 * admission.work() > self.tip.chain_parameters().block_work_max
                || allowance.eligibility(state, transaction) != Eligibility::Due
            {
                return None;
            }
            allowance = allowance.after(state, transaction)?;
            ids.push(transaction.id());
        }
        // The last id is that of the probe itself.
        ids.pop().map(|_| ids)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mempool::service::test_pipeline::Pipeline;
    use crate::test_support::{transaction, transactions};
    use quorate_ledger::fixture::next_block;
    use quorate_types::Transaction;

    fn holding(pooled: &[Transaction]) -> Pipeline {
        let mut node = Pipeline::open();
        pooled.iter().for_each(|transaction| node.mempool.insert_one(transaction.clone()).unwrap());
        node
    }

    #[test]
    fn a_probe_brings_its_predecessors_and_has_no_gap_before_it() {
        let all = transactions(0..EARLIER_MAX + 2, 200);
        let ids: Vec<_> = all.iter().map(Transaction::id).collect();
        let whole = holding(&all).mempool;
        let last = EARLIER_MAX as usize;
        assert_eq!(
            [0, last, last + 1].map(|index| whole.path_to_probe(ids[index])),
            [Some(vec![]), Some(ids[..last].to_vec()), None]
        );
        assert_eq!(holding(&all[1..3]).mempool.path_to_probe(ids[2]), None);
    }

    #[test]
    fn a_replacement_withdraws_only_the_probes_of_its_account() {
        let one = transaction(0, 1);
        let mut node = holding(std::slice::from_ref(&one));
        node.mempool.offer_probe(one.id());
        node.mempool.withdraw_probes_of(AccountId([9; 32]));
        assert_eq!((node.probes.try_recv().is_ok(), node.probes.len()), (true, 0));
        node.mempool.withdraw_probes_of(one.body().account);
        assert_eq!(node.probes.try_recv(), Ok(Probe::Blocked(one.id())));
    }

    #[test]
    fn offers_are_bounded_and_a_crowded_block_withdraws_them() {
        let one = transaction(0, 1);
        let node = &mut holding(std::slice::from_ref(&one));
        let ledger = &node.executor.ledger;
        let mempool = &mut node.mempool;
        let heard = &mut node.probes;
        for _ in 0..2 * PROBES_MAX {
            mempool.probes.paused_until = None;
            mempool.offer_probe(one.id());
        }
        mempool.review_probes(&next_block(ledger, Vec::new()));
        assert_eq!((heard.len(), heard.try_recv()), (PROBES_MAX, Ok(Probe::Ready(one.id(), Vec::new()))));
        mempool.review_probes(&next_block(ledger, transactions(0..9, 16_000)));
        assert_eq!(
            std::iter::from_fn(|| heard.try_recv().ok())
                .filter(|probe| *probe == Probe::Blocked(one.id()))
                .count(),
            PROBES_MAX
        );
        assert!(mempool.probes.paused_until > Some(Instant::now()));
    }
}
