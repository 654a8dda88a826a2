//! Methods that find the block at a given time, and that return series of values for charts.

use crate::call::call;
use crate::node::Trust;
use crate::time::Time;
use quorate_types::{AccountId, Amount, AssetId, Height, OrganisationId, TimestampMs};
use serde::{Deserialize, Serialize};

/// The maximum number of intervals in a series.
pub const POINTS_MAX: u32 = 366;

call! {
    /// Returns the last block at or before a time. Pass its height to a state query to read the state at that time.
    #[derive(Default)]
    #[non_exhaustive]
    BlockAt = "block_at" -> BlockAtView {
        /// An instant, or a year, month or day, which stands for its last millisecond.
        time: Time,
    }
}

call! {
    /// Returns an account's balance at regular times in a period. The node must have `history` turned on.
    #[derive(Default)]
    #[non_exhaustive]
    BalanceHistory = "balance_history" -> Series<BalancePoint> {
        /// The account's address.
        address: AccountId,
        /// The asset. The default is the native asset.
        asset: Option<AssetId> = None,
        /// The start of the period. The default is the start of the chain.
        from: Option<Time> = None,
        /// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
        to: Option<Time> = None,
        /// The number of equal intervals into which the period is divided, from 1 to 366. The default is 30.
        points: Option<u32> = None,
    }
}

call! {
    /// Counts the transactions that an organisation's accounts sent in each interval of a period. The node must have
    /// `history` turned on.
    #[derive(Default)]
    #[non_exhaustive]
    OrganisationActivity = "organisation_activity" -> Series<ActivityPoint> {
        /// The organisation's id.
        id: OrganisationId,
        /// The start of the period. The default is the start of the chain.
        from: Option<Time> = None,
        /// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
        to: Option<Time> = None,
        /// The number of equal intervals into which the period is divided, from 1 to 366. The default is 30.
        points: Option<u32> = None,
    }
}

/// The last block at or before a time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BlockAtView {
    /// The block's height, or 0 if the time is between genesis and the first block.
    pub height: Height,
    /// The block's time, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// Whether this is the node's latest block, in which case a later one may still fall before the time.
    pub latest: bool,
    /// Always `node`. To verify the response, get proofs of this header and the next one.
    pub trust: Trust,
}

impl BlockAtView {
    /// Returns the heights of the headers that prove this response, each with whether it must be later than the time.
    pub fn boundary(&self) -> impl Iterator<Item = (Height, bool)> + use<> {
        let before = (self.height > Height::ZERO).then_some((self.height, false));
        before.into_iter().chain((!self.latest).then(|| (Height(self.height.0.saturating_add(1)), true)))
    }
}

/// Values at regular times, oldest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}Series"))]
pub struct Series<T> {
    /// The points. They cover only the part of the period from genesis to the latest block.
    pub points: Vec<T>,
    /// The first block that the series covers. It is present only if earlier blocks are pruned or not indexed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_block: Option<Height>,
    /// Always `node`, because a series has no proof.
    pub trust: Trust,
}

impl<T> Series<T> {
    /// Creates a series.
    #[must_use]
    pub const fn new(points: Vec<T>, first_block: Option<Height>) -> Self {
        Self { points, first_block, trust: Trust::Node }
    }
}

/// A balance at the start or end of an interval.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BalancePoint {
    /// The time, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The last block before that time.
    pub height: Height,
    /// The balance after that block, in the asset's smallest unit.
    pub balance: Amount,
}

/// The activity of an organisation in one interval.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ActivityPoint {
    /// The first millisecond of the interval.
    pub from_ms: TimestampMs,
    /// The first millisecond after the interval.
    pub to_ms: TimestampMs,
    /// The number of committed transactions, including failed ones.
    pub transactions: u64,
}
