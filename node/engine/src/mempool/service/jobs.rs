//! The mempool's insertion, expiry, and reports of waiting transactions to other tasks.
//!
//! Backups suspect a primary, and eventually replace it, if it leaves out a transaction that is *due*. An *excused*
//! transaction may be included, but need not be. A *decision* is a governance proposal.

use super::block_space::{BlockSpace, claim};
use super::governance_queue::{COPIES_MAX, Subject};
use super::replacement_rate::Sender;
use super::{MempoolService, next_nonce, quota_time};
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::mempool::limits::{QUOTA_MARGIN_MS, check_contents};
use crate::mempool::mempool_store;
use crate::messages::{Insertion, Progress};
use crate::network::wire_format::{BATCH_BYTES_MAX, BATCH_TRANSACTIONS_MAX, bytes_in_batch};
use crate::runtime::clock::now;
use crate::telemetry::metrics::Outcome;
use crate::telemetry::transaction_trace;
use hashbrown::HashSet;
use quorate_chain::{Admission, check_policy, earliest_block_time};
use quorate_consensus::{Input, Pending};
use quorate_mempool::{Claim, Eligibility, Upcoming};
use quorate_types::execution::InvalidTransaction;
use quorate_types::{AccountId, Block, Nonce, Rejection, TimestampMs, Transaction, TransactionId};
use std::path::Path;
use std::sync::LazyLock;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// No primary is suspected for leaving out a governance proposal that expires within this many milliseconds.
const EXPIRY_MARGIN_MS: u64 = 10_000;

/// The origin of the mempool's monotonic clock.
static BEGAN: LazyLock<Instant> = LazyLock::new(Instant::now);

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// Returns the monotonic time by which the mempool measures ages, so that a jump of the wall clock expires no
/// transaction.
pub(super) fn mempool_time() -> TimestampMs {
    TimestampMs(millis(BEGAN.elapsed()))
}

/// A transaction that is valid in the latest state, with what its insertion needs to know.
struct Candidate {
    transaction: Transaction,
    /// The sender's next nonce.
    next: Nonce,
    /// The transaction's demand on its payer's fair share of a block.
    claim: Claim,
    /// Whether the transaction replaces a pending one with the same nonce, because it is marked as a replacement or
    /// offers a higher fee.
    is_replacement: bool,
}

impl MempoolService {
    /// Determines which pending transactions the next block could include.
    pub(super) fn waiting(&mut self) -> Upcoming {
        let state = &self.tip;
        let parameters = self.tip.chain_parameters();
        let height = self.height().next();
        let at = quota_time(&self.tip);
        // Read once, because many transactions may be pending. If the read fails, the node is about to stop.
        let Ok(rules) = self.tip.rules() else { return Upcoming::default() };
        // A proposal is readable if the releases of a quorum of the validators can decode it.
        let unreadable = self.decisions.waiting(&self.pool).filter(|one| !self.is_readable(one));
        let unreadable: Vec<_> = unreadable.map(Transaction::id).collect();
        let mut is_any_early = self.decisions.waiting(&self.pool).any(|one| earliest_block_time(one) > at);
        // A transaction that no primary could include now must not start the backups' timers (rule R33 in
        // `docs/internals/protocol.md`).
        // `pace` delays the transactions that would cause far more disk writes than their size.
        let mut allowance = self.pace.allowance();
        let clock = now().max(at);
        let eligibility = |transaction: &Transaction| {
            let earliest = earliest_block_time(transaction);
            let check_at =
                |time| Admission::new(state, parameters, time).by(rules).on(state.chain()).check(transaction);
            let is_valid_at = |time| check_at(time).is_ok();
            if earliest > clock
                || unreadable.contains(&transaction.id())
                || check_contents(transaction, state, rules).is_err()
            {
                return Eligibility::None;
            }
            match check_at(at) {
                Ok(_) => {}
                // An Ethereum transaction whose quota has just refilled counts at once, without the margin for slow
                // clocks (rule C32 in `docs/internals/contracts.md`). That is safe because `Excused` means that no
                // primary is suspected for leaving it out.
                Err(InvalidTransaction::Quota { retry_ms: Some(ms), .. })
                    if transaction.ethereum_raw().is_some() =>
                {
                    is_any_early |= ms <= 2 * QUOTA_MARGIN_MS;
                    let is_covered = at.0.saturating_add(ms) <= clock.0
                        && allowance.eligibility(state, transaction) != Eligibility::None;
                    return if is_covered { Eligibility::Excused } else { Eligibility::None };
                }
                Err(_) => return Eligibility::None,
            }
            // The signatures of a governance proposal expire, and the primary judges them by its own clock.
            let steps = &transaction.body().instructions;
            let is_proposal = steps.iter().any(|step| step.instruction.decision().is_some());
            let is_ready = !is_proposal || is_valid_at(clock);
            let expires_soon =
                || is_proposal && !is_valid_at(TimestampMs(clock.0.saturating_add(EXPIRY_MARGIN_MS)));
            match is_ready {
                false => Eligibility::None,
                // The primary's clock may be before the time of the approvals, or past their expiry.
                true if earliest > at || expires_soon() => Eligibility::Excused,
                true => allowance.eligibility(state, transaction),
            }
        };
        let upcoming = self.pool.upcoming(height, |account| next_nonce(state, account), eligibility);
        self.early_since = is_any_early.then(Instant::now);
        self.pace.note_checked(&allowance);
        upcoming
    }

    /// Checks whether a committed block also had room for the transaction that has waited longest, which
    /// indicates a censoring primary (R38).
    pub(super) fn had_room(&self, block: &Block, waiting: &Upcoming) -> bool {
        let (Some(oldest), Ok(rules)) = (&waiting.oldest, self.tip.rules()) else { return false };
        BlockSpace::of(rules, block.transactions.iter().chain([oldest])).fits(self.tip.chain_parameters())
    }

    /// Publishes the current state of the mempool and the chain to the consensus core and other tasks.
    pub(super) fn publish(&mut self) {
        let waiting = self.waiting();
        self.publish_with(waiting);
    }

    /// Publishes the mempool's state like [`Self::publish`], using an earlier result of `waiting`.
    pub(super) fn publish_with(&mut self, Upcoming { any, oldest, .. }: Upcoming) {
        let oldest = oldest.as_ref().map(Transaction::id);
        self.update_pacing(any);
        // The report is repeated even if nothing has changed, because the core forgets it when a batch turns out empty.
        if any || self.pending {
            let parameters = self.tip.chain_parameters();
            let count = parameters.block_transactions_max;
            let bytes = parameters.block_bytes_max;
            let full = self.pool.fills(count as usize, bytes as usize);
            let pending = if any { Pending::Some { oldest, full } } else { Pending::Nothing };
            self.answer(Input::Pending(pending));
        }
        self.pending = any;
        self.links.metrics.pool_bytes.set(self.pool.bytes() as i64);
        self.links.metrics.pool_gapped.set(self.pool.gapped() as i64);
        let height = self.height();
        let waiting = self.pool.len();
        let proposals = self.decisions.describe(&self.pool, &self.tip);
        let overdue = self.overdue(mempool_time());
        let backlog = self.pool.backlog();
        let committed_transactions = self.committed_transactions;
        self.links.progress.send_replace(Progress {
            height,
            waiting,
            backlog,
            committed_transactions,
            is_any_ready: any,
            pacing: self.pacing,
            overdue,
            proposals,
        });
    }

    /// Inserts transactions into the mempool, and returns the accepted ones that came from local clients.
    pub(super) fn insert(&mut self, insertions: Vec<Insertion>) -> Vec<Transaction> {
        let count = insertions.len();
        let mut taken = 0;
        let mut newest = None;
        let mut clients = Vec::new();
        for Insertion { transaction, client } in insertions {
            let id = transaction.id();
            let from_client = client.is_some().then(|| transaction.clone());
            let verdict = if client.is_some() {
                self.insert_submitted(transaction)
            } else {
                self.insert_one(transaction)
            };
            if verdict.is_ok() {
                (taken, newest) = (taken + 1, Some(id));
            }
            transaction_trace::trace_one(id, if verdict.is_ok() { "waiting" } else { "refused" }, None);
            if let Some(client) = client {
                if verdict.is_ok() {
                    self.pool.sent(id, mempool_time());
                    clients.extend(from_client);
                }
                let _ = client.send(verdict);
            }
        }
        if let Some(id) = newest {
            // A probe is a transaction by which the consensus core times how fast the primary proposes.
            self.offer_probe(id);
        }
        self.links.metrics.incoming(Outcome::Taken, taken);
        self.links.metrics.incoming(Outcome::Refused, count - taken);
        #[cfg(test)]
        if is_injected(InjectedBug::PlaceNotGivenBack) {
            self.publish();
            return clients;
        }
        // This frees a slot, so that the intake thread can send its next batch.
        let _ = self.links.inserted.try_recv();
        self.publish();
        clients
    }

    /// Returns the channel to which each measurement of the memory reports whether the node is above its budget.
    pub(crate) fn above_budget(&self) -> watch::Sender<bool> {
        self.gate.above_budget.clone()
    }

    /// Checks a transaction whose signatures are verified against the current state.
    fn examine(&self, transaction: Transaction) -> Result<Candidate, Rejection> {
        let next = self.check_at_tip(&transaction)?;
        let claim = claim(&self.tip, &transaction)?;
        let is_replacement = self.pool.is_replacement(&transaction);
        Ok(Candidate { transaction, next, claim, is_replacement })
    }

    /// Inserts a client's transaction, unless it is a replacement beyond its sender's rate.
    fn insert_submitted(&mut self, transaction: Transaction) -> Result<(), Rejection> {
        let account = transaction.body().account;
        let bytes = transaction.bytes().len();
        let candidate = self.examine(transaction)?;
        if !candidate.is_replacement {
            return self.insert_within_budget(candidate);
        }
        let sender = Sender::new(candidate.claim.organisation(), account, bytes);
        let now = Instant::now();
        self.replacements.check(sender, now)?;
        self.insert_within_budget(candidate)?;
        self.replacements.charge(sender, bytes, now);
        Ok(())
    }

    /// Inserts a client's transaction, unless the node is short of memory and its organisation's allowance is
    /// used up. An admin's freeze and a governance proposal need no allowance.
    fn insert_within_budget(&mut self, candidate: Candidate) -> Result<(), Rejection> {
        let Candidate { transaction, claim, .. } = &candidate;
        if !self.gate.is_limiting()
            || claim.is_freeze()
            || transaction.is_decision()
            || self.pool.contains(transaction.id())
        {
            return self.insert_candidate(candidate);
        }
        let charge = self.gate.check(claim.organisation(), transaction)?;
        self.insert_candidate(candidate)?;
        self.gate.charge(charge);
        Ok(())
    }

    /// Inserts a transaction whose signatures are verified, after checking it against the current state.
    pub(super) fn insert_one(&mut self, transaction: Transaction) -> Result<(), Rejection> {
        let candidate = self.examine(transaction)?;
        self.insert_candidate(candidate)
    }

    fn insert_candidate(&mut self, candidate: Candidate) -> Result<(), Rejection> {
        let Candidate { transaction, next, claim, is_replacement } = candidate;
        #[cfg(test)]
        if is_injected(InjectedBug::PoolForgets) && transaction.id().0[0] < 32 {
            return Ok(());
        }
        if let Some(invalid) = self.replaced_by(&transaction).map(Transaction::id) {
            self.pool.remove(invalid);
        }
        let id = transaction.id();
        let account = transaction.body().account;
        let before = self.pool.displaced();
        self.drop_void_decisions(account);
        let subject = Subject::of(&transaction, transaction.body().nonce == next, self.tip.validators());
        if let Some(subject) = subject.filter(|_| !self.pool.contains(id)) {
            self.make_room_for(subject, earliest_block_time(&transaction))?;
        }
        let displaced = self.pool.insert(transaction, Some(claim), next, mempool_time())?;
        if is_replacement {
            self.withdraw_probes_of(account);
            self.links.metrics.pool_replaced.inc();
        } else {
            self.count_arrival(id, next);
        }
        if let Some(subject) = subject {
            self.decisions.push(id, subject, &self.pool);
        }
        self.links.metrics.pool_displaced.inc_by(displaced.len() as u64);
        transaction_trace::trace(&displaced, "displaced", None);
        // Logged only at powers of two, so that a flood does not fill the log.
        let displaced = self.pool.displaced();
        if before.checked_ilog2() != displaced.checked_ilog2() {
            tracing::warn!(
                displaced,
                "the mempool is full, so it evicted transactions of the organisations and accounts with the \
                 most pending ones. Clients can safely resubmit an evicted transaction"
            );
        }
        Ok(())
    }

    /// Removes an account's governance proposals that have become invalid, so that they do not block its nonces.
    fn drop_void_decisions(&mut self, account: AccountId) {
        let is_void = |transaction: &&Transaction| {
            let verdict = self.admission().check(transaction);
            matches!(verdict, Err(InvalidTransaction::Undecided(_)))
                || check_policy(&self.tip, transaction, self.tip.chain_parameters()).is_err()
        };
        let own =
            self.decisions.waiting(&self.pool).filter(|transaction| transaction.body().account == account);
        for id in own.filter(is_void).map(Transaction::id).collect::<Vec<_>>() {
            self.pool.remove(id);
        }
    }

    /// Frees a mempool slot for a governance proposal if other copies of it take all the slots that one
    /// proposal may have. Copies that cannot be included give way, so that nobody can block a proposal by
    /// submitting it from accounts that they then freeze, or with an approval that is dated ahead.
    fn make_room_for(&mut self, subject: Subject, earliest: TimestampMs) -> Result<(), Rejection> {
        if self.decisions.copies(subject, &self.pool).count() < COPIES_MAX {
            return Ok(());
        }
        let is_stuck = |copy: &&Transaction| {
            earliest_block_time(copy) > earliest.max(now()) || self.admission().check(copy).is_err()
        };
        let stuck = self.decisions.copies(subject, &self.pool).find(is_stuck).map(Transaction::id);
        self.pool.remove(stuck.ok_or(Rejection::PoolFull)?);
        Ok(())
    }

    /// Returns one batch to relay to peers: `first` if it is pending, then the ready transactions that are at least `age` old.
    pub(super) fn oldest(&self, first: Option<TransactionId>, age: Duration) -> Vec<Transaction> {
        let since = TimestampMs(mempool_time().0.saturating_sub(millis(age)));
        let mut bytes = 0;
        let some = self.pool.relayed(first, since).take(BATCH_TRANSACTIONS_MAX);
        let some = some.take_while(|transaction| {
            bytes += bytes_in_batch(transaction);
            bytes <= BATCH_BYTES_MAX
        });
        some.cloned().collect()
    }

    /// Returns batches of local clients' transactions that were last sent to peers at least `age` ago.
    pub(super) fn sent_before(&mut self, age: Duration, batches: usize) -> Vec<Vec<Transaction>> {
        // Quotas refill over time, and on an idle chain no other event would report that.
        self.publish();
        let now = mempool_time();
        let age_ms = millis(age);
        let mut all = Vec::new();
        while all.len() < batches {
            let batch = self.pool.send_again(now, age_ms, BATCH_TRANSACTIONS_MAX, BATCH_BYTES_MAX);
            if batch.is_empty() {
                break;
            }
            all.push(batch);
        }
        all
    }

    /// Saves all pending transactions, including those behind a nonce gap, to a file for the next start.
    pub(super) fn keep(&self, path: &Path) {
        // In the order of their arrival, transactions could wait for a nonce again, and the room for that is small.
        let mut seen = HashSet::new();
        let accounts = self.pool.page(0, usize::MAX).map(|transaction| transaction.body().account);
        let accounts = accounts.filter(|account| seen.insert(*account));
        match mempool_store::write(path, accounts.flat_map(|account| self.pool.of_account(account))) {
            Ok(0) => {}
            Ok(transactions) => tracing::info!(transactions, "saved the mempool for the next start"),
            Err(error) => {
                tracing::warn!(
                    path = %path.display(),
                    %error,
                    "cannot save the mempool, so its transactions will not be restored at the next start"
                )
            }
        }
    }

    /// Removes the transactions that have been pending for too long.
    pub(super) fn expire(&mut self) {
        let given_up = self.pool.expire(mempool_time()).len();
        if given_up > 0 {
            tracing::warn!(given_up, "removed expired transactions that had waited too long in the mempool");
        }
    }
}
