//! Decides when a node may restart for work that can wait, so that the other validators keep a quorum (rule R77 in
//! `docs/internals/protocol.md`).

use crate::network::peer_reports::OwnReport;
use crate::network::peer_status::{self, PeerStatuses};
use crate::runtime::clock::now;
use quorate_ledger::Tip;
use quorate_rpc::Recoveries;
use quorate_types::ValidatorIndex;
use quorate_types::quorum::Quorum;
use tokio::sync::watch;

/// The length of each validator's slot, in milliseconds. The slots follow each other in the order of the validators.
const SLOT_MS: u64 = 9_000;
/// The first part of a slot, in which its validator may restart, in milliseconds. The rest lets the others notice that,
/// although a stopping node votes until its API has finished its requests, for up to five seconds.
const OPEN_MS: u64 = 2_000;

/// The sources that show whether the other validators can spare this node.
pub(crate) struct RestartTurn {
    pub(crate) report: watch::Receiver<Option<OwnReport>>,
    pub(crate) recoveries: watch::Receiver<Recoveries>,
}

/// Checks whether it is a validator's slot, and a quorum of others is `available`.
fn is_turn(own: ValidatorIndex, available: &[ValidatorIndex], size: Quorum, time_ms: u64) -> bool {
    let is_own_slot = time_ms / SLOT_MS % size.n() as u64 == u64::from(own.0) && time_ms % SLOT_MS < OPEN_MS;
    is_own_slot && available.iter().filter(|other| **other != own).count() >= size.q()
}

impl RestartTurn {
    /// Checks whether the validator `own` may restart now.
    pub(super) fn is_now(&self, own: ValidatorIndex, tip: &Tip, neighbours: &PeerStatuses) -> bool {
        let report = self.report.borrow().clone();
        let Some(report) = report.filter(|report| report.common.epoch == tip.epoch) else { return false };
        let recoveries = self.recoveries.borrow().clone();
        let is_recovering = |index: ValidatorIndex| {
            // A validator has a stage while its supervisor process is restarting it for a proactive recovery.
            let supervised =
                tip.validators.get(index).and_then(|validator| recoveries.seats.get(&validator.identity));
            supervised.is_some_and(|supervised| supervised.stage.is_some())
        };
        let available: Vec<_> =
            report.common.voting.iter().copied().filter(|index| !is_recovering(*index)).collect();
        let time_ms = median_time_ms(tip, neighbours);
        !is_recovering(own) && is_turn(own, &available, tip.validators.quorum(), time_ms)
    }
}

/// Returns the median of the validators' clocks, on which they agree even if this node's clock is wrong.
fn median_time_ms(tip: &Tip, neighbours: &PeerStatuses) -> u64 {
    let validators = peer_status::of_validators(neighbours, &tip.validators);
    let mut ahead_ms: Vec<_> = validators.map(|reported| reported.clock_ahead_ms).chain([0]).collect();
    ahead_ms.sort_unstable();
    now().0.saturating_add_signed(ahead_ms[ahead_ms.len() / 2])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn turns(available: &[u16], validators: u16, time_ms: u64) -> Vec<u16> {
        let available: Vec<_> = available.iter().copied().map(ValidatorIndex).collect();
        let size = Quorum::of(validators.into());
        (0..validators).filter(|own| is_turn(ValidatorIndex(*own), &available, size, time_ms)).collect()
    }

    #[test]
    fn r77_validators_restart_one_at_a_time_with_a_gap() {
        let at = |time_ms| turns(&[0, 1, 2, 3], 4, time_ms);
        assert_eq!([0, OPEN_MS - 1, SLOT_MS, 3 * SLOT_MS, 4 * SLOT_MS].map(at), [[0], [0], [1], [3], [0]]);
        assert!(at(OPEN_MS).is_empty() && at(SLOT_MS - 1).is_empty());
    }

    #[test]
    fn r77_a_validator_that_the_quorum_needs_has_no_turn() {
        assert!(turns(&[0, 1, 2], 4, 0).is_empty());
        assert!(turns(&[0, 1], 2, 0).is_empty());
        assert_eq!(turns(&[1, 2, 3], 4, 0), [0]);
    }
}
