//! Limits the rate of transactions that make every node write far more than their own size.
//!
//! [`excess`] measures this write amplification. A token bucket pays for it. The bucket holds one block's allowance, refills
//! over time, and is charged when a block is committed. The primary includes such a transaction only if the bucket covers
//! it. Other transactions, such as payments, overtake it.
//!
//! ```text
//!   bucket      │ covers it │ reported to the consensus core as
//!   full        │ yes       │ due: a primary that omits it may be suspected (R38)
//!   not full    │ yes       │ pending but excused: no primary is suspected
//!   not full    │ no        │ absent: no timer runs (R32)
//! ```
//!
//! In every case, a transaction that keeps waiting ends the primary's term (rule R41 in `docs/internals/protocol.md`),
//! unless its own sender has just drained the bucket.
//!
//! A contract call is also due if the bucket covers it with a second's refill to spare. A primary could otherwise censor all
//! calls by emitting a few logs in each block.
//!
//! A contract call could write a byte for every 8 gas of its limit, but most calls write almost nothing. The bucket must cover
//! that worst case for all calls of one block. It is then charged only for the bytes that the block really wrote, and proposals
//! in flight hold nothing back for their calls. A generous gas limit therefore does not lower the rate of calls.
//!
//! Senders whose recent calls really wrote more than their share are *heavy writers*. They must leave enough in the bucket for
//! a call with the highest gas limit, and proposals in flight hold back their worst case. One account that emits large logs
//! therefore slows down only itself.
//!
//! A stream of small writers could keep the bucket too low for a call with a high gas limit forever. Once such a call has waited
//! as long as an empty bucket takes to fill, the others must leave its share in the bucket.
//!
//! Each node keeps its own bucket from the blocks that it commits. By the time that a transaction is due at a backup,
//! the primary has had enough allowance for it for at least a second.

use quorate_chain::{EXCESS_MAX, WRITTEN_PER_BYTE, excess};
use quorate_mempool::Eligibility;
use quorate_rpc_client::types::service::reply;
use quorate_types::contracts::{BASE_GAS, GAS_PER_BYTE, TRANSACTION_GAS_MAX};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::state::StateReader;
use quorate_types::{AccountId, Block, Height, Transaction, TransactionId};
use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

/// The refill rate of the token bucket for write amplification, in bytes per second.
const EXCESS_PER_SECOND: u64 = 1024 * 1024;
/// The maximum write amplification, in bytes, of a new block for which a backup votes Prepare. It is twice
/// what an honest primary proposes.
const EXCESS_PREPARED_MAX: u64 = 2 * EXCESS_MAX;
/// The interval at which the write throttle's token bucket is rechecked while throttled transactions wait.
pub(super) const RECHECK_INTERVAL: Duration = Duration::from_millis(100);

/// The time in which the write throttle's empty token bucket fills.
const REFILL: Duration = Duration::from_secs(EXCESS_MAX / EXCESS_PER_SECOND);

/// The part of the write throttle's token bucket that senders of recent write-heavy contract calls must
/// leave, unless it is full. It covers a call with the highest gas limit.
const HEAVY_WRITERS_LEAVE: u64 = TRANSACTION_GAS_MAX / GAS_PER_BYTE;

/// The time after a sender's heavy write during which its throttled transactions are not overdue (rule R41 in
/// `docs/internals/protocol.md`). An honest primary includes the next one within [`REFILL`], unless other senders write too.
const PACED_FOR: Duration = REFILL.saturating_mul(2);

/// The number of heavy writers that the write throttle remembers.
const HEAVY_WRITERS: usize = 16;

/// The latest senders whose transactions wrote more than their share. A transaction's share is [`WRITTEN_PER_BYTE`] times its
/// size. Each sender is identified by the last eight bytes of its id, which keeps [`Allowance`] cheap to copy.
#[derive(Clone, Copy, Debug, Default)]
struct HeavyWriters([Option<[u8; 8]>; HEAVY_WRITERS]);

impl HeavyWriters {
    fn of(senders: &VecDeque<(AccountId, Instant)>) -> Self {
        Self(std::array::from_fn(|index| senders.get(index)?.0.0.last_chunk().copied()))
    }

    fn contains(&self, transaction: &Transaction) -> bool {
        transaction.gas_limit() > 0 && self.0.contains(&transaction.body().account.0.last_chunk().copied())
    }
}

/// A contract call whose worst-case writes exceeded the bytes left in the write throttle's token bucket.
#[derive(Clone, Copy, Debug)]
struct ThrottledCall {
    id: TransactionId,
    excess: u64,
    since: Instant,
}

/// The fill level of the token bucket for write amplification.
#[derive(Clone, Copy, Debug)]
struct Bucket {
    spent: u64,
    at: Instant,
}

impl Bucket {
    fn spent(&self, now: Instant) -> u64 {
        let back =
            now.saturating_duration_since(self.at).as_micros() * u128::from(EXCESS_PER_SECOND) / 1_000_000;
        self.spent.saturating_sub(u64::try_from(back).unwrap_or(u64::MAX))
    }

    /// Takes `bytes` from the bucket. The bucket never goes into debt, because another node's block may have
    /// any write amplification.
    fn spend(&mut self, now: Instant, bytes: u64) {
        *self = Self { spent: self.spent(now).saturating_add(bytes).min(EXCESS_MAX), at: now };
    }
}

/// The state of the write throttle, which tracks the writes of recent blocks and the transactions that wait
/// for the bucket to refill.
#[derive(Debug)]
pub(super) struct WriteThrottle {
    bucket: Bucket,
    /// The write amplification of this node's uncommitted proposals, in bytes by height.
    proposed: BTreeMap<Height, u64>,
    /// When the token bucket was found too low for the writes of a pending transaction.
    short_since: Option<Instant>,
    /// The throttled contract call that is next to get bytes reserved in the token bucket. The reservation
    /// lasts from one to two [`REFILL`] periods after the call was found.
    throttled: Option<ThrottledCall>,
    /// The latest heavy writers, newest first, each with the time at which its last heavy write was committed.
    heavy_writers: VecDeque<(AccountId, Instant)>,
}

impl WriteThrottle {
    pub(super) fn new() -> Self {
        Self {
            bucket: Bucket { spent: 0, at: Instant::now() },
            proposed: BTreeMap::new(),
            short_since: None,
            throttled: None,
            heavy_writers: VecDeque::new(),
        }
    }

    /// Returns the write allowance that is currently available for the next block.
    pub(super) fn allowance(&self) -> Allowance {
        let spent = self.bucket.spent(Instant::now());
        let proposed = self.proposed.values().sum();
        let left = (EXCESS_MAX - spent).saturating_sub(proposed);
        // Nothing is reserved in a full bucket. Backups then expect every transaction to be included, and may not know
        // of the waiting call.
        let has_waited = |call: &ThrottledCall| (REFILL..2 * REFILL).contains(&call.since.elapsed());
        let reserved = self.throttled.filter(|call| spent > 0 && has_waited(call));
        let heavy_writers =
            if spent > 0 { HeavyWriters::of(&self.heavy_writers) } else { HeavyWriters::default() };
        Allowance {
            left,
            reserved,
            heavy_writers,
            throttled: None,
            expected: 0,
            is_full: spent == 0,
            is_short: false,
        }
    }

    /// Records how much of the write allowance this node's proposal at `height` has taken.
    pub(super) fn proposed(&mut self, height: Height, after: &Allowance) {
        self.proposed.insert(height, after.expected);
    }

    /// Records the outcome of checking all pending transactions against the write allowance.
    pub(super) fn note_checked(&mut self, allowance: &Allowance) {
        self.short_since = allowance.is_short.then(Instant::now);
        self.throttled =
            self.throttled.filter(|call| call.since.elapsed() < 2 * REFILL).or(allowance.throttled);
    }

    /// Charges the bucket for a committed block that made this node write `written` bytes.
    pub(super) fn committed(&mut self, block: &Block, written: u64) {
        self.proposed = self.proposed.split_off(&block.header.height.next());
        self.throttled
            .take_if(|call| block.transactions.iter().any(|transaction| transaction.id() == call.id));
        self.bucket.spend(Instant::now(), measured_excess(&block.transactions, written));
    }

    /// Records the senders whose transactions wrote more than their share in a committed block, which made this node write
    /// `written` bytes. `state` is the state after the block. Call it before [`Self::committed`].
    pub(super) fn find_heavy_writers<R: StateReader>(
        &mut self,
        state: &R,
        transactions: &[Transaction],
        receipts: &[Receipt],
        written: u64,
    ) {
        let now = Instant::now();
        if self.bucket.spent(now) == 0 {
            self.heavy_writers.clear();
        }
        let calls = transactions.iter().zip(receipts).filter(|(one, _)| one.gas_limit() > 0);
        let mut heavy: Vec<_> =
            calls.filter(|(call, receipt)| shows_heavy_call(call, receipt)).map(|(call, _)| call).collect();
        if measured_excess(transactions, written) > 0 {
            // A receipt does not show a call's changes of storage. A call is therefore blamed for the block's excess
            // only if no other sender can have caused it.
            let throttled: Vec<_> = transactions.iter().filter(|one| is_throttled(state, one)).collect();
            let has_one_sender =
                throttled.iter().all(|one| one.body().account == throttled[0].body().account);
            heavy.extend(throttled.into_iter().filter(|one| has_one_sender || one.gas_limit() == 0));
        }
        for sender in heavy.into_iter().map(|transaction| transaction.body().account) {
            self.heavy_writers.retain(|(writer, _)| *writer != sender);
            self.heavy_writers.push_front((sender, now));
            self.heavy_writers.truncate(HEAVY_WRITERS);
        }
    }

    /// Checks whether a transaction waits because of its sender's own recent writes. No primary can arrange that for a sender
    /// without committing one of its transactions.
    pub(super) fn paces<R: StateReader>(&self, state: &R, transaction: &Transaction) -> bool {
        let sender = transaction.body().account;
        self.heavy_writers
            .iter()
            .any(|(writer, wrote_at)| *writer == sender && wrote_at.elapsed() < PACED_FOR)
            && is_throttled(state, transaction)
    }

    /// Checks whether a transaction is waiting for the bucket to refill.
    pub(super) const fn is_short(&self) -> bool {
        self.short_since.is_some()
    }

    /// Checks whether it is time to test again if the bucket covers the throttled transactions.
    pub(super) fn is_recheck_due(&self) -> bool {
        self.short_since.is_some_and(|since| since.elapsed() >= RECHECK_INTERVAL)
    }
}

/// Returns how many of the bytes that a block has written exceed the share of its transactions.
fn measured_excess(transactions: &[Transaction], written: u64) -> u64 {
    let bytes: usize = transactions.iter().map(|transaction| transaction.bytes().len()).sum();
    written.saturating_sub(WRITTEN_PER_BYTE * bytes as u64)
}

/// Checks whether the receipt of a contract call shows that it wrote more than its share.
fn shows_heavy_call(call: &Transaction, receipt: &Receipt) -> bool {
    let in_receipt = borsh::object_length(receipt).unwrap_or_default() as u64;
    in_receipt.max(written_by_service(receipt)) > WRITTEN_PER_BYTE * call.bytes().len() as u64
}

/// Checks whether a transaction needs bytes from the token bucket.
fn is_throttled<R: StateReader>(state: &R, transaction: &Transaction) -> bool {
    excess(state, transaction, 0).is_ok_and(|bytes| bytes > 0)
}

/// Returns an upper bound on the bytes that a transaction's calls of the chain's native service have written. A receipt
/// shows only their gas.
fn written_by_service(receipt: &Receipt) -> u64 {
    let written = receipt.events.iter().filter_map(|event| match event {
        Event::ContractRan { gas_used, .. } if reply(event).is_some() => {
            Some(gas_used.saturating_sub(BASE_GAS) / GAS_PER_BYTE)
        }
        _ => None,
    });
    written.sum()
}

/// A snapshot of how many bytes transactions may make a node write beyond what their size entitles them to.
#[derive(Clone, Copy, Debug)]
pub(super) struct Allowance {
    left: u64,
    /// The long-throttled contract call for which other transactions must leave enough of the write
    /// allowance.
    reserved: Option<ThrottledCall>,
    /// The senders whose recent contract calls wrote more bytes than their share. It is empty while the write
    /// throttle's token bucket is full.
    heavy_writers: HeavyWriters,
    /// The first contract call that the write allowance did not cover.
    throttled: Option<ThrottledCall>,
    /// The bytes of write allowance that were taken by non-contract transactions and by senders of
    /// write-heavy calls, whose estimates are close to what they really write.
    expected: u64,
    is_full: bool,
    /// Whether the write allowance was too small for at least one transaction.
    is_short: bool,
}

impl Allowance {
    /// Returns the part of the write allowance, in bytes, that is not reserved for another transaction.
    fn left_for(&self, transaction: &Transaction) -> u64 {
        let reserved = self.reserved.filter(|call| call.id != transaction.id());
        let for_others = if self.heavy_writers.contains(transaction) { HEAVY_WRITERS_LEAVE } else { 0 };
        self.left.saturating_sub(reserved.map_or(0, |call| call.excess).max(for_others))
    }

    /// Decides whether the write allowance covers a pending transaction, and whether a primary is expected to
    /// include it.
    pub(super) fn eligibility<R: StateReader>(
        &mut self,
        state: &R,
        transaction: &Transaction,
    ) -> Eligibility {
        match excess(state, transaction, self.left) {
            Ok(0) => Eligibility::Due,
            Ok(excess) if excess <= self.left_for(transaction) => {
                let has_margin =
                    transaction.gas_limit() > 0 && excess + EXCESS_PER_SECOND <= self.left_for(transaction);
                if self.is_full || has_margin { Eligibility::Due } else { Eligibility::Excused }
            }
            _ => {
                self.is_short = true;
                if self.throttled.is_none()
                    && transaction.gas_limit() > 0
                    && !self.heavy_writers.contains(transaction)
                {
                    let id = transaction.id();
                    let excess = excess(state, transaction, EXCESS_MAX).unwrap_or(0);
                    self.throttled = Some(ThrottledCall { id, excess, since: Instant::now() });
                }
                Eligibility::None
            }
        }
    }

    /// Returns the write allowance that remains after a transaction, or `None` if the transaction exceeds it.
    pub(super) fn after<R: StateReader>(self, state: &R, transaction: &Transaction) -> Option<Self> {
        let excess = excess(state, transaction, self.left)
            .ok()
            .filter(|excess| *excess <= self.left_for(transaction))?;
        let left = self.left - excess;
        let is_likely = transaction.gas_limit() == 0 || self.heavy_writers.contains(transaction);
        let expected = self.expected + if is_likely { excess } else { 0 };
        Some(Self { left, expected, ..self })
    }
}

/// Checks whether a new block has more write amplification than any honest primary proposes. Do not apply
/// this check to a block that is certified or was prepared in an earlier view.
pub(crate) fn is_too_heavy<R: StateReader>(parent_state: &R, block: &Block) -> bool {
    let mut left = EXCESS_PREPARED_MAX;
    !block.transactions.iter().all(|transaction| {
        let excess = excess(parent_state, transaction, left).unwrap_or(0);
        let fits = excess <= left;
        left = left.saturating_sub(excess);
        fits
    })
}

#[cfg(test)]
mod tests;
