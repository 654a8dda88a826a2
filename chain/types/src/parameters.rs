//! The chain parameters and their allowed ranges.
//!
//! The genesis document sets the initial values, and a governance proposal can change them. They are part of the state,
//! so they are the same on all nodes. Numbers such as R6 are rules in `docs/internals/protocol.md`.

use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// Upper limit for [`Parameters::window`], the number of uncommitted blocks that can be in progress at once.
pub const WINDOW_MAX: u16 = 64;

/// The chain parameters, which control block size, consensus timeouts and quotas. Times are in milliseconds
/// and sizes in bytes.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Parameters {
    /// Whether accounts can be created without an admin. If true, a transfer to an unknown address creates
    /// that account, and any member can register other members. If false, only admins can create accounts.
    pub open: bool,
    /// Maximum number of transactions in a block.
    pub block_transactions_max: u32,
    /// Maximum total size of a block's transactions, in bytes.
    pub block_bytes_max: u32,
    /// Maximum time in milliseconds by which a block's timestamp can be ahead of a validator's clock.
    // Protocol rule R6.
    pub max_ahead_ms: u32,
    /// Initial time in milliseconds that validators wait for progress before they request a view change. The
    /// timeout doubles when views keep failing.
    // Protocol rule R31.
    pub timeout_base_ms: u32,
    /// Upper limit in milliseconds for the view change timeout. It must be at least `timeout_base_ms`, and
    /// should cover the slowest recovery of a validator.
    pub timeout_max_ms: u32,
    /// Interval in milliseconds at which a validator resends unanswered consensus requests.
    // Protocol rule R29.
    pub status_ms: u32,
    /// Idle time in milliseconds after which the primary proposes an empty block. Set it to 0 to disable
    /// these blocks.
    pub max_idle_ms: u32,
    /// Minimum time in milliseconds that the primary waits for more transactions while an earlier block is
    /// still uncommitted.
    pub batch_wait_ms: u32,
    /// Maximum number of blocks above the last committed block that can be in progress at once.
    pub window: u16,
    /// Maximum total cost of a block's transactions, in work units. A unit takes at most about four
    /// microseconds of one CPU core. Keep the value at or below 250 times `timeout_base_ms`, or slow
    /// validators will cause view changes.
    pub block_work_max: u64,
    /// Maximum number of work units that an account can spend in a burst.
    pub account_work_max: u64,
    /// Rate at which an account's work quota refills, in work units per second of block time.
    pub account_work_per_second: u64,
    /// Maximum size of the state entries that are charged to one account, in bytes.
    pub account_state_bytes_max: u64,
    /// Maximum number of work units that all accounts of an organisation together can spend in a burst.
    pub organisation_work_max: u64,
    /// Rate at which an organisation's work quota refills, in work units per second of block time.
    pub organisation_work_per_second: u64,
    /// Maximum total size of the state entries that are charged to the accounts of one organisation, in
    /// bytes.
    pub organisation_state_bytes_max: u64,
}

impl Default for Parameters {
    fn default() -> Self {
        Self {
            open: true,
            block_transactions_max: 10_000,
            block_bytes_max: 2 * 1024 * 1024,
            max_ahead_ms: 2_000,
            timeout_base_ms: 1_000,
            timeout_max_ms: 120_000,
            status_ms: 500,
            max_idle_ms: 0,
            batch_wait_ms: 2,
            window: 8,
            block_work_max: 250_000,
            account_work_max: 2_500_000,
            account_work_per_second: 1_000_000,
            account_state_bytes_max: 1 << 30,
            organisation_work_max: 10_000_000,
            organisation_work_per_second: 1_000_000,
            organisation_state_bytes_max: 1 << 34,
        }
    }
}

/// The allowed range of a numeric chain parameter.
#[derive(Clone, Copy, Debug)]
pub struct ParameterLimits {
    /// The parameter's name.
    pub name: &'static str,
    /// The parameter's unit, such as `ms` or `bytes`.
    pub unit: &'static str,
    /// The minimum allowed value.
    pub least: u64,
    /// The maximum allowed value.
    pub greatest: u64,
    allowed: &'static str,
    value: fn(&Parameters) -> u64,
}

macro_rules! limits {
    ($($name:ident: $least:literal to $greatest:literal $unit:literal;)*) => {
        &[$(ParameterLimits {
            name: stringify!($name),
            unit: $unit,
            least: $least,
            greatest: $greatest,
            allowed: concat!($least, " to ", $greatest),
            value: |parameters| u64::from(parameters.$name),
        }),*]
    };
}

/// The allowed ranges of all chain parameters except `open`. They ensure that every work limit admits the
/// most expensive transaction that calls no contract, and that quota arithmetic cannot overflow.
pub const LIMITS: &[ParameterLimits] = limits! {
    block_transactions_max: 1 to 20_000 "transactions";
    block_bytes_max: 65_536 to 3_145_728 "bytes";
    max_ahead_ms: 0 to 4_294_967_295 "ms";
    timeout_base_ms: 50 to 600_000 "ms";
    timeout_max_ms: 50 to 86_400_000 "ms";
    status_ms: 10 to 60_000 "ms";
    max_idle_ms: 0 to 4_294_967_295 "ms";
    batch_wait_ms: 0 to 1_000 "ms";
    window: 1 to 64 "heights";
    block_work_max: 16_000 to 1_000_000_000_000 "work";
    account_work_max: 16_000 to 1_000_000_000_000 "work";
    account_work_per_second: 0 to 18_446_744_073_709_551_615 "work/s";
    account_state_bytes_max: 0 to 18_446_744_073_709_551_615 "bytes";
    organisation_work_max: 16_000 to 1_000_000_000_000 "work";
    organisation_work_per_second: 0 to 18_446_744_073_709_551_615 "work/s";
    organisation_state_bytes_max: 0 to 18_446_744_073_709_551_615 "bytes";
};

/// An error for a chain parameter that is outside its allowed range.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("invalid chain parameter {name} = {value}: the allowed values are {allowed}")]
pub struct ParameterError {
    /// The parameter's name.
    pub name: &'static str,
    /// The rejected value.
    pub value: u64,
    /// A description of the allowed values.
    pub allowed: &'static str,
}

impl Parameters {
    /// Checks that each parameter is within [`LIMITS`], and that `timeout_max_ms` is at least
    /// `timeout_base_ms`.
    ///
    /// # Errors
    /// Names the first parameter that is out of range.
    pub fn check(&self) -> Result<(), ParameterError> {
        if self.timeout_max_ms < self.timeout_base_ms {
            let name = "timeout_max_ms";
            let allowed = "timeout_base_ms to 86400000";
            return Err(ParameterError { name, value: self.timeout_max_ms.into(), allowed });
        }
        for ParameterLimits { name, least, greatest, allowed, value, .. } in LIMITS {
            let value = value(self);
            if !(*least..=*greatest).contains(&value) {
                return Err(ParameterError { name, value, allowed });
            }
        }
        Ok(())
    }

    /// Returns the highest recommended `block_work_max` (the limit on the cost of a block's transactions),
    /// which is 250 work units for each millisecond of `timeout_base_ms`. In the worst case, a block of that
    /// size takes the whole timeout to execute.
    #[must_use]
    pub fn block_work_advised(&self) -> u64 {
        u64::from(self.timeout_base_ms) * 1_000 / 4
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::block::{BLOCK_BYTES_MAX, BLOCK_TRANSACTIONS_MAX};
    use crate::rules::TRANSACTION_WORK_MAX;

    #[test]
    fn defaults_are_in_range_and_others_are_named() {
        assert_eq!(Parameters::default().check(), Ok(()));
        let low = Parameters { timeout_max_ms: 5, ..Parameters::default() };
        assert_eq!(low.check().unwrap_err().name, "timeout_max_ms");
        let error = Parameters { status_ms: 9, ..Parameters::default() }.check().unwrap_err();
        assert_eq!(
            error.to_string(),
            "invalid chain parameter status_ms = 9: the allowed values are 10 to 60000"
        );
    }

    #[test]
    fn every_number_has_limits_and_a_transaction_fits_into_each_bound_of_work() {
        let mut fields = serde_json::to_value(Parameters::default()).unwrap();
        for limits in LIMITS {
            let value = fields.as_object_mut().unwrap().remove(limits.name);
            assert_eq!(value, Some((limits.value)(&Parameters::default()).into()), "{}", limits.name);
        }
        assert_eq!(fields, serde_json::json!({ "open": true }));
        let work = LIMITS.iter().filter(|limits| limits.unit == "work").map(|limits| limits.least);
        assert_eq!(work.collect::<Vec<_>>(), [TRANSACTION_WORK_MAX; 3]);
        assert_eq!(Parameters::default().block_work_advised(), Parameters::default().block_work_max);
    }

    #[test]
    fn what_has_a_largest_value_may_have_it_and_no_more() {
        let full = Parameters {
            block_transactions_max: BLOCK_TRANSACTIONS_MAX as u32,
            block_bytes_max: BLOCK_BYTES_MAX as u32,
            window: WINDOW_MAX,
            ..Parameters::default()
        };
        assert_eq!(full.check(), Ok(()));
        let more: [(_, fn(&mut Parameters)); 3] = [
            ("block_transactions_max", |p| p.block_transactions_max += 1),
            ("block_bytes_max", |p| p.block_bytes_max += 1),
            ("window", |p| p.window += 1),
        ];
        for (name, change) in more {
            let mut parameters = full.clone();
            change(&mut parameters);
            assert_eq!(parameters.check().unwrap_err().name, name);
        }
    }
}
