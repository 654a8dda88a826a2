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

/// One safety bound on the chain parameters, with the parameters that it depends on.
struct Bound {
    check: fn(&Parameters, &Parameters) -> Result<(), ParameterError>,
    inputs: fn(&Parameters) -> [u64; 2],
}

const TIMING: [Bound; 4] = [
    Bound {
        check: |new, _| {
            let allowed = "30000 or more, so that a slow network can still commit the next change";
            require(
                new.timeout_max_ms >= TIMEOUT_CAP_MS_MIN,
                "timeout_max_ms",
                new.timeout_max_ms.into(),
                allowed,
            )
        },
        inputs: |of| [of.timeout_max_ms.into(), 0],
    },
    Bound {
        check: |new, _| {
            let allowed = "50 or more, so that retransmissions cannot saturate the validators";
            require(new.status_ms >= STATUS_MS_MIN, "status_ms", new.status_ms.into(), allowed)
        },
        inputs: |of| [of.status_ms.into(), 0],
    },
    Bound {
        check: |new, _| {
            let allowed = "30000 or less, so that a Byzantine primary cannot make new approvals expire by advancing \
                 the block time";
            require(new.max_ahead_ms <= AHEAD_MS_MAX, "max_ahead_ms", new.max_ahead_ms.into(), allowed)
        },
        inputs: |of| [of.max_ahead_ms.into(), 0],
    },
    // Protocol version 1 has no rule that a full block fits into the longest time-out.
    Bound {
        check: |new, _| check_parameters(2, new),
        inputs: |of| [of.block_work_max, of.timeout_max_ms.into()],
    },
];

const QUOTAS: [Bound; 2] = [
    Bound {
        check: |new, old| {
            let rate = new.account_work_per_second;
            let capacity = new.account_work_max.max(old.account_work_max);
            let allowed = "rates that refill the old and the new account_work_max within a day, so that an \
                account can still send the next change";
            require(refills(rate, capacity), "account_work_per_second", rate, allowed)
        },
        inputs: |of| [of.account_work_per_second, of.account_work_max],
    },
    Bound {
        check: |new, old| {
            let rate = new.organisation_work_per_second;
            let capacity = new.organisation_work_max.max(old.organisation_work_max);
            let allowed = "rates that refill the old and the new organisation_work_max within a day, so that an \
                account can still send the next change";
            require(refills(rate, capacity), "organisation_work_per_second", rate, allowed)
        },
        inputs: |of| [of.organisation_work_per_second, of.organisation_work_max],
    },
];

/// Returns whether an exhausted work quota of `capacity` units refills completely within one day at `rate`
/// units per second. The limit ensures that an account can still send the next parameter change.
///
/// Spent work stays spent when a quota shrinks, so `capacity` is the larger of the old and the new
/// size. The default rate is always accepted, which lets every chain return to the defaults in one
/// step.
const fn refills(rate: u64, capacity: u64) -> bool {
    rate >= DEFAULT_RATE || rate.saturating_mul(REFILL_SECONDS_MAX) >= capacity
}

const fn require(
    holds: bool,
    name: &'static str,
    value: u64,
    allowed: &'static str,
) -> Result<(), ParameterError> {
    if holds { Ok(()) } else { Err(ParameterError { name, value, allowed }) }
}

impl Parameters {
    /// Checks that the timeouts and clock tolerances leave a real network able to commit blocks.
    ///
    /// # Errors
    /// Names the first unsafe parameter.
    pub fn check_timing(&self) -> Result<(), ParameterError> {
        TIMING.iter().try_for_each(|bound| (bound.check)(self, self))
    }

    /// Checks that quotas which were spent under the `previous` parameters refill in reasonable time. For a new chain, pass
    /// the same parameters twice.
    ///
    /// # Errors
    /// Names the first unsafe parameter.
    pub fn check_refill(&self, previous: &Self) -> Result<(), ParameterError> {
        QUOTAS.iter().try_for_each(|bound| (bound.check)(self, previous))
    }

    /// Checks that a chain with the `current` parameters can change to these and later back.
    ///
    /// Parameters that keep their value are not checked, so a chain that already has an unsafe one can change the others.
    ///
    /// # Errors
    /// Names the first unsafe parameter.
    pub fn check_change(&self, current: &Self) -> Result<(), ParameterError> {
        let mut changed =
            TIMING.iter().chain(&QUOTAS).filter(|bound| (bound.inputs)(self) != (bound.inputs)(current));
        changed.try_for_each(|bound| (bound.check)(self, current))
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
