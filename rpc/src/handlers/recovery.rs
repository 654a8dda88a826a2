//! Reports the window of vulnerability (the period within which at most f validators may be compromised),
//! from the key ages on the chain and the validators' reports of their proactive recoveries (scheduled clean
//! restarts).

use super::{Api, now};
use crate::errors::ApiError;
use quorate_rpc_types::node::Trust;
use quorate_rpc_types::recovery::{RecoveryView, SeatRecovery};
use quorate_types::state::{StateKey, StateValue};

impl Api {
    /// Returns the state of every validator's proactive recovery.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read.
    pub fn recovery(&self) -> Result<RecoveryView, ApiError> {
        let (node, tip) = self.view.status_with_tip();
        let time_ms = now();
        let mut reports =
            self.sources.recoveries.as_ref().map(|reports| reports.borrow().clone()).unwrap_or_default();
        let mut seats = Vec::new();
        for (validator, seat) in tip.validators.enumerate() {
            let entry = match self.view.reader.get(&StateKey::Seat(seat.identity))? {
                Some(StateValue::Seat(entry)) => Some(entry),
                _ => None,
            };
            seats.push(SeatRecovery {
                validator,
                name: seat.name.to_string(),
                identity: seat.identity,
                network: seat.network,
                address: entry.as_ref().map(|entry| entry.address.to_string()),
                present: node
                    .validators
                    .get(usize::from(validator.0))
                    .is_some_and(|presence| presence.present),
                keys_made_ms: entry.map(|entry| entry.changed_ms).max(self.genesis_time).unwrap_or_default(),
                supervised: reports.seats.remove(&seat.identity),
            });
        }
        // The window is twice the age of the oldest key, because two compromises that are further apart never
        // affect the same validator set (rule R55 in `docs/internals/protocol.md`).
        let oldest = seats.iter().map(|seat| seat.keys_made_ms).min().unwrap_or(time_ms);
        Ok(RecoveryView {
            time_ms,
            window_ms: time_ms.0.saturating_sub(oldest.0).saturating_mul(2),
            bound_ms: reports.bound_ms,
            faulty: tip.validators.quorum().f() as u32,
            seats,
            own: reports.own,
            check: reports.check,
            trust: Trust::Node,
        })
    }
}
