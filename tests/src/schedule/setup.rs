//! The configuration of a scripted schedule (a consensus test with a fixed order of events), including its
//! injected bugs.

use quorate_consensus::{Config, EpochContext, InjectedBug};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{ChainId, Epoch, Height, ResultHash, ValidatorSet};
use std::sync::Arc;

/// Default initial view timeout in milliseconds.
pub(super) const TIMEOUT_BASE_MS: u64 = 1_000;
/// Retransmission interval in milliseconds.
pub(super) const STATUS_MS: u64 = 100;

/// A bug that is injected into the driver (the I/O code around the consensus core) of every honest validator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slip {
    /// The node does not persist that it has entered a view, violating R12.
    ForgetsEntered,
    /// The node stores only a hash of the NewView with which the view was entered, violating R12.
    KeepsNewViewHashOnly,
    /// The node's I/O code reports a block body to the consensus core as durable although it is not,
    /// violating R10.
    BodyNotDurable,
    /// The node's I/O code acknowledges writes to the consensus core before they are durable, violating R10
    /// and R11.
    AnswersBeforeSync,
    /// The node skips block validation and reports every block to the consensus core as valid, violating R6.
    AllValid,
    /// After a key rotation, the node erases the old consensus key as soon as the next epoch starts,
    /// violating R46.
    ErasesOldKeyEarly,
    /// After starting in an old epoch, the node enters the next epoch without restoring the votes that it had
    /// already logged in it, violating R45.
    ForgetsLaterRecord,
    /// The node does not verify received consensus messages, violating R18. This lets all validators share a
    /// bug that verification would catch.
    Unverified,
}

/// A planned end of epoch 0: its last height and the next validator set (R45).
#[derive(Clone, Debug)]
pub struct EpochEnd {
    /// Height of the last block of epoch 0.
    pub height: Height,
    /// The validators of epoch 1.
    pub next: ValidatorSet,
}

/// The configuration of a scripted schedule (a consensus test with a fixed order of events): its validators,
/// timing and injected bugs.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(super) context: EpochContext,
    pub(super) byzantine: Vec<usize>,
    pub(super) mistakes: Vec<InjectedBug>,
    pub(super) slips: Vec<Slip>,
    pub(super) epoch_end: Option<EpochEnd>,
    pub(super) window: u64,
    pub(super) timeout_base_ms: u64,
    pub(super) timeout_max_ms: u64,
    pub(super) latency_ms: u64,
    /// Lead of each validator's wall clock in milliseconds, by validator index. Missing entries are 0.
    pub(super) skew_ms: Vec<i64>,
    pub(super) with_ledger: bool,
}

impl Setup {
    /// `n` validators with the well-known keys of [`quorate_types::validator::fixture`].
    #[must_use]
    pub fn of(n: u16) -> Self {
        let chain = ChainId([4; 32]);
        let context = EpochContext {
            chain,
            epoch: Epoch::ZERO,
            set: Arc::new(validator_set(n)),
            start_height: Height::ZERO,
            start_block: chain.genesis_block(),
            start_result: ResultHash([2; 32]),
        };
        Self {
            context,
            byzantine: Vec::new(),
            mistakes: Vec::new(),
            slips: Vec::new(),
            epoch_end: None,
            window: 4,
            timeout_base_ms: TIMEOUT_BASE_MS,
            timeout_max_ms: 64 * TIMEOUT_BASE_MS,
            latency_ms: 1,
            skew_ms: Vec::new(),
            with_ledger: false,
        }
    }

    /// Makes a validator Byzantine, so that it sends only the messages that the script forges.
    #[must_use]
    pub fn byzantine(mut self, seat: usize) -> Self {
        self.byzantine.push(seat);
        self
    }

    /// Injects these bugs into the consensus core of every honest validator.
    #[must_use]
    pub fn mistakes(mut self, mistakes: &[InjectedBug]) -> Self {
        self.mistakes = mistakes.to_vec();
        self
    }

    /// Injects these bugs into the driver (the I/O code around the consensus core) of every honest validator.
    #[must_use]
    pub fn slips(mut self, slips: &[Slip]) -> Self {
        self.slips = slips.to_vec();
        self
    }

    /// Makes epoch 0 end at the given height, with the given next validator set.
    #[must_use]
    pub fn epoch_ends(mut self, end: EpochEnd) -> Self {
        self.epoch_end = Some(end);
        self
    }

    /// Sets the initial and the maximum view timeout, in milliseconds.
    #[must_use]
    pub const fn timeouts(mut self, base_ms: u64, max_ms: u64) -> Self {
        (self.timeout_base_ms, self.timeout_max_ms) = (base_ms, max_ms);
        self
    }

    /// Sets the message latency that applies while time passes, in milliseconds. It must be at least 1.
    #[must_use]
    pub const fn latency(mut self, ms: u64) -> Self {
        self.latency_ms = ms;
        self
    }

    /// Sets the lead of each validator's wall clock in milliseconds, by validator index.
    #[must_use]
    pub fn clocks_ahead(mut self, skew_ms: &[i64]) -> Self {
        self.skew_ms = skew_ms.to_vec();
        self
    }

    /// Blocks are executed and validated by the real ledger, in memory.
    #[must_use]
    pub fn with_ledger(mut self) -> Self {
        self.with_ledger = true;
        self
    }

    pub(super) fn n(&self) -> usize {
        self.context.set.validators().len()
    }

    pub(super) fn config(&self, context: EpochContext, me: Option<u16>) -> Config {
        Config {
            context,
            me: me.map(quorate_types::ValidatorIndex),
            window: self.window,
            timeout_base_ms: self.timeout_base_ms,
            timeout_max_ms: self.timeout_max_ms,
            status_ms: STATUS_MS,
            max_ahead_ms: 100,
            batch_wait_ms: 0,
            max_idle_ms: 0,
        }
    }
}
