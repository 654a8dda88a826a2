//! The terms on which the two parties of a swap have agreed.

use crate::world::genesis::address;
use quorate_rpc_types::system_state::HoldView;
use quorate_types::{AccountId, Amount, AssetId, TimestampMs};

/// The side of a swap on the first chain, where the initiator pays.
pub(super) const FIRST: usize = 0;
/// The side of a swap on the second chain, where the responder pays.
pub(super) const SECOND: usize = 1;

pub(super) const HOUR_MS: u64 = 3_600_000;
/// The time between two rounds.
pub(super) const ROUND_HOURS: u64 = 2;
/// The hour of a swap in whose first minutes each side's hold expires.
pub(super) const DEADLINE_HOURS: [u64; 2] = [48, 24];
/// The time from that hour to the deadline. It is longer than a run, so the round of that hour is the last one in time.
const GRACE_MS: u64 = 5 * 60_000;

/// Returns the name of the account and the host of the party that pays on one side of a swap.
pub(super) fn payer(number: usize, side: usize) -> String {
    format!("{}-{number}", ["initiator", "responder"][side])
}

#[derive(Debug)]
pub(super) struct Terms {
    pub(super) number: usize,
    /// The time of the first round, in whole seconds.
    pub(super) origin_ms: u64,
    /// The hour of the round in which the swap begins.
    pub(super) first_hour: u64,
    /// The amount of each chain's native asset.
    pub(super) amounts: [u128; 2],
}

impl Terms {
    pub(super) fn payer(&self, side: usize) -> AccountId {
        address(&payer(self.number, side))
    }

    pub(super) fn beneficiary(&self, side: usize) -> AccountId {
        self.payer(1 - side)
    }

    pub(super) const fn deadline(&self, side: usize) -> TimestampMs {
        TimestampMs(self.origin_ms + (self.first_hour + DEADLINE_HOURS[side]) * HOUR_MS + GRACE_MS)
    }

    /// Checks whether a hold is the agreed lock of one side, apart from its digest.
    pub(super) fn are_met_by(&self, side: usize, hold: &HoldView) -> bool {
        hold.payer.account == Some(self.payer(side))
            && hold.beneficiary.account == Some(self.beneficiary(side))
            && hold.arbiter.is_none()
            && hold.asset == AssetId::NATIVE
            && hold.amount == Amount(self.amounts[side])
            && hold.seized == Amount(0)
            && hold.deadline_ms == self.deadline(side)
    }
}
