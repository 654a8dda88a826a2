//! The chain's parameters: set in genesis, part of the state, the same for all.

mod reversibility;

pub use reversibility::{AHEAD_MS_MAX, REFILL_SECONDS_MAX, STATUS_MS_MIN, TIMEOUT_CAP_MS_MIN};

use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// Most heights that may be in flight above the committed tip.
pub const WINDOW_MAX: u16 = 64;

/// Every parameter. All times are milliseconds, all sizes bytes.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Parameters {
    /// Whether anybody may come in: a transfer to an account that is not there makes it, and every member may
    /// register others. Otherwise the chain is permissioned: only admins make accounts.
    pub open: bool,
    /// Most transactions of a block.
    pub block_transactions_max: u32,
    /// Most bytes of a block's transactions.
    pub block_bytes_max: u32,
    /// How far a block's time may be ahead of a validator's clock (R6).
    pub max_ahead_ms: u32,
    /// First time-out of a view; doubles with each failed view (R31).
    pub timeout_base_ms: u32,
    /// Largest time-out: at least `timeout_base_ms`, and as long as the slowest recovery takes.
    pub timeout_max_ms: u32,
    /// How often unanswered requests are sent again (R29).
    pub status_ms: u32,
    /// After so long without transactions there is an empty block; 0: never.
    pub max_idle_ms: u32,
    /// How long a primary with a block in flight waits for more transactions, at least.
    pub batch_wait_ms: u32,
    /// Heights that may be in flight above the committed tip (W).
    pub window: u16,
    /// Most work units of a block; a unit is about a microsecond of one core. Keep it at or below 250 times
    /// `timeout_base_ms`, a quarter of the time-out, or slow validators cost view changes.
    pub block_work_max: u64,
    /// Work units that an account may spend at once.
    pub account_work_max: u64,
    /// Work units that an account gets back per second of the chain's time.
    pub account_work_per_second: u64,
    /// Bytes of state that may be charged to an account.
    pub account_state_bytes_max: u64,
    /// Work units that the accounts of an organisation may spend at once, together.
    pub organisation_work_max: u64,
    /// Work units that an organisation gets back per second of the chain's time.
    pub organisation_work_per_second: u64,
    /// Bytes of state that may be charged to the accounts of an organisation, together.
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

/// What a parameter that is a number may be.
#[derive(Clone, Copy, Debug)]
pub struct ParameterLimits {
    /// The parameter.
    pub name: &'static str,
    /// What it counts.
    pub unit: &'static str,
    /// Its least value.
    pub least: u64,
    /// Its greatest value.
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

/// Every parameter but `open`. Every transaction fits into a bound of work, and thousandths of it never overflow.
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

/// A parameter outside of its range.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("parameter {name} = {value}: allowed are {allowed}")]
pub struct ParameterError {
    /// Which.
    pub name: &'static str,
    /// What it is.
    pub value: u64,
    /// What it may be.
    pub allowed: &'static str,
}

impl Parameters {
    /// # Errors
    /// Names the first parameter that is out of range.
    pub fn check(&self) -> Result<(), ParameterError> {
        if self.timeout_max_ms < self.timeout_base_ms {
            let (name, allowed) = ("timeout_max_ms", "timeout_base_ms to 86400000");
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

    /// The most that `block_work_max` should be: a quarter of the time-out.
    #[must_use]
    pub fn block_work_advised(&self) -> u64 {
        u64::from(self.timeout_base_ms) * 1_000 / 4
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::block::{BLOCK_BYTES_MAX, BLOCK_TRANSACTIONS_MAX};
    use crate::execution::TRANSACTION_WORK_MAX;

    #[test]
    fn defaults_are_in_range_and_others_are_named() {
        assert_eq!(Parameters::default().check(), Ok(()));
        let low = Parameters { timeout_max_ms: 5, ..Parameters::default() };
        assert_eq!(low.check().unwrap_err().name, "timeout_max_ms");
        let error = Parameters { status_ms: 9, ..Parameters::default() }.check().unwrap_err();
        assert_eq!(error.to_string(), "parameter status_ms = 9: allowed are 10 to 60000");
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
