//! Bounds that keep a chain's parameters reversible: a quorum must always be able to commit the next change.
//!
//! From protocol version 3 they are consensus rules, so they must not change.
//! In earlier versions only the commands, the mempool and the primary enforce them.

use super::protocol_versions::check_parameters;
use crate::parameters::{ParameterError, Parameters};
use crate::validator::PRESENCE_MS;

/// The lowest safe `timeout_max_ms`, the upper limit of the view timeout. A view change and one block must
/// fit into it on a slow wide-area network.
pub const TIMEOUT_CAP_MS_MIN: u32 = 30_000;
/// The lowest safe `status_ms`, the retransmission interval of consensus messages. Below it, retransmissions
/// can saturate the validators.
pub const STATUS_MS_MIN: u32 = 50;
/// The highest safe `max_ahead_ms`, the time by which a block's timestamp may be ahead of a validator's
/// clock. Above it, a Byzantine primary can move the chain's time so far ahead that fresh signatures on
/// governance proposals have already expired.
pub const AHEAD_MS_MAX: u32 = 30_000;
/// The longest time that an exhausted work quota may take to refill at less than the default rate, in seconds.
pub const REFILL_SECONDS_MAX: u64 = 86_400;
/// The default refill rate of the work quotas of accounts and of organisations, in work units per second. A
/// later default must not change this bound.
const DEFAULT_RATE: u64 = 1_000_000;
const _: () = assert!(2 * AHEAD_MS_MAX as u64 <= PRESENCE_MS, "half of the tolerance is left for clock skew");

/// Returns whether an exhausted work quota of `capacity` units refills completely within one day at `rate`
/// units per second. The limit ensures that an account can still send the next parameter change.
///
/// Spent work stays spent when a quota shrinks, so `capacity` is the larger of the old and the new
/// size. The default rate is always accepted, which lets every chain return to the defaults in one
/// step.
const fn refills(rate: u64, capacity: u64) -> bool {
    rate >= DEFAULT_RATE || rate.saturating_mul(REFILL_SECONDS_MAX) >= capacity
}

impl Parameters {
    /// Checks that the timeouts and clock tolerances leave a real network able to commit blocks.
    ///
    /// # Errors
    /// Names the first unsafe parameter.
    pub fn check_timing(&self) -> Result<(), ParameterError> {
        self.check_new_timing(None)
    }

    /// Checks the timing parameters that differ from the `current` ones, or all of them if there are none.
    fn check_new_timing(&self, current: Option<&Self>) -> Result<(), ParameterError> {
        let is_new = |value: fn(&Self) -> u64| current.is_none_or(|current| value(current) != value(self));
        let has_new_timeout = is_new(|of| of.timeout_max_ms.into());
        if has_new_timeout && self.timeout_max_ms < TIMEOUT_CAP_MS_MIN {
            let allowed = "30000 or more, so that a slow network can still commit the next change";
            return Err(ParameterError {
                name: "timeout_max_ms",
                value: self.timeout_max_ms.into(),
                allowed,
            });
        }
        if is_new(|of| of.status_ms.into()) && self.status_ms < STATUS_MS_MIN {
            let allowed = "50 or more, so that retransmissions cannot saturate the validators";
            return Err(ParameterError { name: "status_ms", value: self.status_ms.into(), allowed });
        }
        if is_new(|of| of.max_ahead_ms.into()) && self.max_ahead_ms > AHEAD_MS_MAX {
            let allowed = "30000 or less, so that a Byzantine primary cannot make new approvals expire by advancing \
                           the block time";
            return Err(ParameterError { name: "max_ahead_ms", value: self.max_ahead_ms.into(), allowed });
        }
        // A full block must execute within the longest timeout. This applies version 2's rule, because version 1 lacks it.
        if has_new_timeout || is_new(|of| of.block_work_max) { check_parameters(2, self) } else { Ok(()) }
    }

    /// Checks that quotas which were spent under the `previous` parameters refill in reasonable time. For a new chain, pass
    /// the same parameters twice.
    ///
    /// # Errors
    /// Names the first unsafe parameter.
    pub fn check_refill(&self, previous: &Self) -> Result<(), ParameterError> {
        self.check_account_refill(previous)?;
        self.check_organisation_refill(previous)
    }

    fn check_account_refill(&self, previous: &Self) -> Result<(), ParameterError> {
        let value = self.account_work_per_second;
        if refills(value, self.account_work_max.max(previous.account_work_max)) {
            return Ok(());
        }
        let allowed = "rates that refill the old and the new account_work_max within a day, so that an \
                       account can still send the next change";
        Err(ParameterError { name: "account_work_per_second", value, allowed })
    }

    fn check_organisation_refill(&self, previous: &Self) -> Result<(), ParameterError> {
        let value = self.organisation_work_per_second;
        if refills(value, self.organisation_work_max.max(previous.organisation_work_max)) {
            return Ok(());
        }
        let allowed = "rates that refill the old and the new organisation_work_max within a day, so that an \
                       account can still send the next change";
        Err(ParameterError { name: "organisation_work_per_second", value, allowed })
    }

    /// Checks that a chain with the `current` parameters can change to these and later back.
    ///
    /// Parameters that keep their value are not checked, so a chain that already has an unsafe one can change the others.
    ///
    /// # Errors
    /// Names the first unsafe parameter.
    pub fn check_change(&self, current: &Self) -> Result<(), ParameterError> {
        self.check_new_timing(Some(current))?;
        let is_new = |value: fn(&Self) -> u64| value(current) != value(self);
        if is_new(|of| of.account_work_per_second) || is_new(|of| of.account_work_max) {
            self.check_account_refill(current)?;
        }
        if is_new(|of| of.organisation_work_per_second) || is_new(|of| of.organisation_work_max) {
            self.check_organisation_refill(current)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_bound_accepts_its_limit_and_names_the_parameter_beyond_it() {
        let default = Parameters::default();
        let slowest = |capacity: u64| capacity.div_ceil(REFILL_SECONDS_MAX);
        let limit = Parameters {
            timeout_max_ms: TIMEOUT_CAP_MS_MIN,
            status_ms: STATUS_MS_MIN,
            max_ahead_ms: AHEAD_MS_MAX,
            block_work_max: 250 * u64::from(TIMEOUT_CAP_MS_MIN),
            account_work_max: 16_000,
            account_work_per_second: slowest(default.account_work_max),
            organisation_work_per_second: slowest(default.organisation_work_max),
            ..default.clone()
        };
        assert_eq!((limit.check_change(&default), default.check_change(&limit)), (Ok(()), Ok(())));
        let beyond: [(_, fn(&mut Parameters)); 6] = [
            ("timeout_max_ms", |p| p.timeout_max_ms -= 1),
            ("status_ms", |p| p.status_ms -= 1),
            ("max_ahead_ms", |p| p.max_ahead_ms += 1),
            ("block_work_max", |p| p.block_work_max += 1),
            ("account_work_per_second", |p| p.account_work_per_second -= 1),
            ("organisation_work_per_second", |p| p.organisation_work_per_second -= 1),
        ];
        for (name, change) in beyond {
            let mut changed = limit.clone();
            change(&mut changed);
            assert_eq!(changed.check_change(&default).unwrap_err().name, name);
            assert_eq!(changed.check_timing().and(changed.check_refill(&default)).unwrap_err().name, name);
            let closed = Parameters { open: false, ..changed.clone() };
            assert_eq!(closed.check_change(&changed), Ok(()), "{name} keeps its value");
        }
    }
}
