//! The cost of transactions, and the token buckets that limit the work of accounts and organisations.
//!
//! There are no fees, so quotas protect the chain from overload. A work unit takes at most about
//! four microseconds of one core. Quotas refill with block time instead of height, because an idle
//! chain produces no blocks.

pub use crate::limits::TRANSACTION_WORK_MAX;

use super::gas::gas_work;
use crate::ids::TimestampMs;
use crate::instruction::{INSTRUCTIONS_MAX, Instruction};
use crate::parameters::Parameters;
use crate::state::{Account, Organisation, Quota};
use crate::transaction::{TRANSACTION_BYTES_BEFORE_V3, WITNESSES_MAX};

/// The base cost of a transaction in protocol version 1, in work units (the measure for quotas). It excludes
/// signatures, size and instructions.
pub const TRANSACTION_WORK: u64 = 5;
/// The cost of one transaction signature in protocol version 1, in work units.
pub const WITNESS_WORK: u64 = 15;
/// The cost in work units of checking that a public key can be registered.
const KEY_WORK: u64 = 15;
/// The cost in work units of verifying a validator's approval of a governance proposal, or a signature by an
/// organisation or its vault in a private data instruction.
pub(super) const APPROVAL_WORK: u64 = 60;

const THOUSANDTHS: u64 = 1_000;

/// Returns an instruction's cost in work units under protocol version 1.
#[must_use]
pub fn instruction_work(instruction: &Instruction) -> u64 {
    match instruction {
        Instruction::RegisterOrganisation { .. } | Instruction::RegisterAccount { .. } => 10 + KEY_WORK,
        Instruction::SetAccountKeys { keys, .. } => 5 + KEY_WORK * keys.len() as u64,
        Instruction::CreateAsset { .. } => 10,
        Instruction::Mint { .. } | Instruction::Burn { .. } => 8,
        Instruction::Transfer { .. }
        | Instruction::SetOrganisationStatus { .. }
        | Instruction::SetAccountRoles { .. }
        | Instruction::SetAccountStatus { .. }
        | Instruction::SetAccountOrganisation { .. }
        | Instruction::FreezeHolder { .. }
        | Instruction::PutData { .. }
        | Instruction::DeleteData { .. }
        | Instruction::TransferData { .. }
        | Instruction::AnchorDocument { .. } => 5,
        Instruction::RequireBalance { .. }
        | Instruction::RequireData { .. }
        | Instruction::RequireHeightBelow { .. } => 2,
        Instruction::SetParameters { approvals, .. } | Instruction::NameAdmin { approvals, .. } => {
            decision_work(approvals.len())
        }
        Instruction::ChangeSeat { approvals, .. } => decision_work(approvals.len() + JOINING_SIGNATURES),
        // Version 1 rejects all other instructions.
        _ => second_instruction_work(instruction),
    }
}

/// Returns an instruction's cost in work units from protocol version 2 on. The costs reflect the
/// worst-case times that `cargo run --release -p quorate-measure-ledger -- --only instruction`
/// measures.
pub(super) fn second_instruction_work(instruction: &Instruction) -> u64 {
    match instruction {
        Instruction::RegisterOrganisation { .. } | Instruction::RegisterAccount { .. } => 10,
        Instruction::SetAccountKeys { keys, .. } => 12 + 5 * keys.len() as u64,
        Instruction::SetOrganisationStatus { .. }
        | Instruction::SetAccountRoles { .. }
        | Instruction::SetAccountStatus { .. }
        | Instruction::SetAccountOrganisation { .. } => 8,
        Instruction::Transfer { .. } => 16,
        Instruction::CreateAsset { .. } => 14,
        Instruction::Mint { .. } => 32,
        Instruction::Burn { .. } | Instruction::FreezeHolder { .. } => 10,
        Instruction::PutData { value, .. } => 12 + 3 * (value.len() as u64 / 1024),
        Instruction::DeleteData { .. } => 38,
        Instruction::TransferData { .. } | Instruction::AnchorDocument { .. } => 8,
        Instruction::RequireData { .. } => 3,
        Instruction::RequireBalance { .. } | Instruction::RequireHeightBelow { .. } => 2,
        Instruction::SetParameters { approvals, .. }
        | Instruction::NameAdmin { approvals, .. }
        | Instruction::SetContracts { approvals, .. } => decision_work(approvals.len()),
        Instruction::ChangeSeat { approvals, .. } => decision_work(approvals.len() + JOINING_SIGNATURES),
        Instruction::RequireTimeBefore { .. } | Instruction::RequireTimeFrom { .. } => 2,
        Instruction::LinkAddress { .. } => 12,
        Instruction::RequirePrivate { .. } => 3,
        Instruction::SetVaults { .. }
        | Instruction::SetCollection { .. }
        | Instruction::PutPrivate { .. }
        | Instruction::ErasePrivate { .. } => 40 + APPROVAL_WORK * instruction.private_signatures() as u64,
        Instruction::Ethereum { gas, .. } | Instruction::CallContract { gas, .. } => gas_work(*gas),
    }
}

/// The number of signatures from a joining validator: three on its descriptor (one by each of its keys), and
/// one on the validator set change.
pub(super) const JOINING_SIGNATURES: usize = 4;

/// Returns the cost in work units of a governance instruction with this number of approvals.
pub(super) const fn decision_work(approvals: usize) -> u64 {
    12 + APPROVAL_WORK * approvals as u64
}

// An overestimate of any transaction: every step is the most expensive one, and all bytes also count as account keys of
// 34 bytes each.
const _: () = assert!(
    TRANSACTION_WORK
        + WITNESS_WORK * WITNESSES_MAX as u64
        + TRANSACTION_BYTES_BEFORE_V3 as u64 / 1024
        + INSTRUCTIONS_MAX as u64 * (10 + KEY_WORK)
        + KEY_WORK * (TRANSACTION_BYTES_BEFORE_V3 as u64 / 34)
        <= TRANSACTION_WORK_MAX
);

/// The quota limits of an account or organisation: the size and refill rate of its work quota, and
/// the size of its storage quota.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    work_max: u64,
    per_second: u64,
    /// The size of the storage quota, in bytes.
    pub state_bytes: u64,
}

impl Limits {
    /// Returns the limits of each account.
    pub const fn of_account(parameters: &Parameters) -> Self {
        Self {
            work_max: parameters.account_work_max,
            per_second: parameters.account_work_per_second,
            state_bytes: parameters.account_state_bytes_max,
        }
    }

    /// Returns the limits of each organisation.
    pub const fn of_organisation(parameters: &Parameters) -> Self {
        Self {
            work_max: parameters.organisation_work_max,
            per_second: parameters.organisation_work_per_second,
            state_bytes: parameters.organisation_state_bytes_max,
        }
    }

    /// Returns a work quota (an allowance for the cost of transactions) that is completely used up at the
    /// time `at`.
    pub const fn empty(&self, at: TimestampMs) -> Quota {
        Quota { spent: self.work_max.saturating_mul(THOUSANDTHS), at, state_bytes: 0 }
    }

    /// Returns the used part of a work quota (an allowance for the cost of transactions) at the time `at`, in
    /// thousandths of a work unit. In that unit, the refill per millisecond equals `per_second`.
    const fn spent(&self, quota: &Quota, at: TimestampMs) -> u64 {
        let elapsed = at.0.saturating_sub(quota.at.0);
        quota.spent.saturating_sub(self.per_second.saturating_mul(elapsed))
    }

    /// Returns how many milliseconds after `at` the quota can pay for `work`. The result is 0 if it
    /// can pay immediately, and `None` if it never can.
    pub const fn wait_ms(&self, quota: &Quota, at: TimestampMs, work: u64) -> Option<u64> {
        let wanted = self.spent(quota, at).saturating_add(work.saturating_mul(THOUSANDTHS));
        let over = wanted.saturating_sub(self.work_max.saturating_mul(THOUSANDTHS));
        if over == 0 {
            return Some(0);
        }
        if work > self.work_max || self.per_second == 0 { None } else { Some(over.div_ceil(self.per_second)) }
    }

    /// Charges `work` units to a quota at the time `at`, without checking the limit.
    pub const fn charge(&self, quota: &mut Quota, at: TimestampMs, work: u64) {
        quota.spent = self.spent(quota, at).saturating_add(work.saturating_mul(THOUSANDTHS));
        if at.0 > quota.at.0 {
            quota.at = at;
        }
    }
}

/// Returns the work units that an account can spend at the time `at`. If the account has an organisation,
/// pass it too, and the result is the smaller of the two remaining quotas.
#[must_use]
pub fn work_left(
    parameters: &Parameters,
    account: &Account,
    organisation: Option<&Organisation>,
    at: TimestampMs,
) -> u64 {
    let left =
        |limits: Limits, quota| limits.work_max.saturating_sub(limits.spent(quota, at).div_ceil(THOUSANDTHS));
    let own = left(Limits::of_account(parameters), &account.quota);
    organisation
        .map_or(own, |organisation| own.min(left(Limits::of_organisation(parameters), &organisation.quota)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMITS: Limits = Limits { work_max: 100, per_second: 10, state_bytes: 0 };

    #[test]
    fn what_is_spent_comes_back_with_time_and_never_beyond_the_bound() {
        let mut quota = Quota::default();
        let at = TimestampMs;
        assert_eq!(LIMITS.wait_ms(&quota, at(1000), 100), Some(0));
        assert_eq!(LIMITS.wait_ms(&quota, at(1000), 101), None, "more than there ever is");
        LIMITS.charge(&mut quota, at(1000), 95);
        assert_eq!(LIMITS.wait_ms(&quota, at(1000), 5), Some(0));
        assert_eq!(LIMITS.wait_ms(&quota, at(1000), 6), Some(100));
        assert_eq!(LIMITS.wait_ms(&quota, at(1099), 6), Some(1));
        assert_eq!(LIMITS.wait_ms(&quota, at(1100), 6), Some(0));
        // Many short intervals refill as much as one long interval.
        for ms in 1001..=1100 {
            LIMITS.charge(&mut quota, at(ms), 0);
        }
        assert_eq!(LIMITS.wait_ms(&quota, at(1100), 6), Some(0));
        assert_eq!(LIMITS.wait_ms(&quota, at(1100), 7), Some(100));
        LIMITS.charge(&mut quota, at(1_000_000), 1);
        assert_eq!(quota.spent, 1000, "no credit is saved up");
        // A time that goes backwards refills nothing.
        LIMITS.charge(&mut quota, at(5), 1);
        assert_eq!((quota.spent, quota.at), (2000, at(1_000_000)));
        let never = Limits { per_second: 0, ..LIMITS };
        assert_eq!(never.wait_ms(&quota, at(u64::MAX), 99), None);
        let huge = Limits { work_max: u64::MAX, per_second: u64::MAX, state_bytes: 0 };
        assert_eq!(huge.wait_ms(&quota, at(u64::MAX), u64::MAX), Some(0));
    }
}
