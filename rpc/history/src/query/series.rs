//! Series of values at regular times, for charts.

use super::{Query, bounded};
use crate::error::Result;
use crate::indexer::activity;
use crate::store::Store;
use quorate_rpc_types::Time;
use quorate_rpc_types::history::{
    ActivityPoint, BalanceHistory, BalancePoint, OrganisationActivity, POINTS_MAX, Series,
};
use quorate_rpc_types::statement::balance_of;
use quorate_types::{AssetId, Height, TimestampMs};

impl Query<'_> {
    /// Divides a period into equal intervals, and returns each boundary with the last height before it.
    fn boundaries(
        &self,
        store: &Store,
        from: Option<Time>,
        to: Option<Time>,
        intervals: Option<u32>,
    ) -> Result<Series<(TimestampMs, Height)>> {
        let index = Some(store);
        let intervals = bounded("points", intervals, 30, POINTS_MAX)? as u64;
        let period = self.period(index, from, to)?;
        let earliest = self.time_of(index, period.opening)?.0 + 1;
        let latest = self.time_of(self.block_index(), self.height)?.0 + 1;
        let start = from.map_or(earliest, |from| from.start().0.max(earliest));
        let end = to.map_or(latest, |to| to.end().0.min(latest));
        let mut points = Vec::new();
        if let Some(length) = end.checked_sub(start) {
            let intervals = intervals.min(length);
            for number in 0..=intervals {
                let time = TimestampMs(start + length * number / intervals.max(1));
                points.push((time, self.last_before(index, time)?));
            }
        }
        Ok(Series::new(points, period.first_block))
    }

    /// Returns an account's balance at the start of a period and at the end of each interval.
    ///
    /// # Errors
    /// Fails if the history is not indexed, the account or asset does not exist, or the period is invalid or pruned.
    pub fn balance_history(&self, call: &BalanceHistory) -> Result<Series<BalancePoint>> {
        let asset = call.asset.unwrap_or(AssetId::NATIVE);
        let boundaries = self.boundaries(self.past()?, call.from, call.to, call.points)?;
        self.require_account(call.address)?;
        self.require_asset(asset)?;
        let mut points = Vec::new();
        for (time, height) in boundaries.points {
            let mut point = BalancePoint::default();
            point.timestamp_ms = time;
            point.height = height;
            point.balance = balance_of(&self.state_at(height)?, call.address, asset)?;
            points.push(point);
        }
        Ok(Series::new(points, boundaries.first_block))
    }

    /// Counts the transactions that an organisation's accounts sent in each interval of a period.
    ///
    /// # Errors
    /// Fails if the history is not indexed, the organisation does not exist, or the period is invalid or pruned.
    pub fn organisation_activity(&self, call: &OrganisationActivity) -> Result<Series<ActivityPoint>> {
        let store = self.past()?;
        let boundaries = self.boundaries(store, call.from, call.to, call.points)?;
        self.require_organisation(call.id)?;
        let mut points = Vec::new();
        for [(from, opening), (to, closing)] in boundaries.points.array_windows().copied() {
            let mut point = ActivityPoint::default();
            point.from_ms = from;
            point.to_ms = to;
            point.transactions =
                activity(store, call.id, closing)?.saturating_sub(activity(store, call.id, opening)?);
            self.check_kept(Some(store), opening)?;
            points.push(point);
        }
        Ok(Series::new(points, boundaries.first_block))
    }
}
