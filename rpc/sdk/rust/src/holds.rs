//! Demands a margin before the deadline of a hash-locked hold, because a swap with another ledger relies on it (V14).

use crate::client::Client;
use crate::error::Error;
use quorate_rpc_types::operations::{HashLock, hold_id};
use quorate_rpc_types::system_state::{HoldOf, HoldView};
use quorate_types::state::{Hold, HoldState};
use quorate_types::{AccountId, Amount, Step, TimestampMs, TransactionBody, Word};

const MINUTE_MS: u64 = 60_000;
/// The shortest life of a new hold. A Byzantine primary can hold back the block time by about two hours (C17).
const NEW_HOLD_MARGIN_MS: u64 = 180 * MINUTE_MS;
/// The time that a claim has for its commit.
const CLAIM_MARGIN_MS: u64 = 10 * MINUTE_MS;

impl Client {
    /// Refuses a new hash-locked hold with less than three hours to its deadline, and a claim with less than ten minutes.
    /// A step that has already taken effect passes, so that a call can be repeated.
    ///
    /// Sending, preparing and submitting a transaction run this check. It does nothing if the client has
    /// [`allow_short_deadlines`](crate::Settings::allow_short_deadlines).
    ///
    /// # Errors
    /// Fails with the reason `short_deadline`, also if a claimed hold does not exist. Fails without a reason if a claim
    /// cannot succeed, and as [`Self::state`] does.
    pub async fn check_deadlines(&self, body: &TransactionBody) -> Result<(), Error> {
        if self.0.allow_short_deadlines {
            return Ok(());
        }
        for step in body.instructions.iter() {
            if let Some(risk) = self.deadline_risk(step, body.account).await? {
                let message =
                    format!("nothing was sent, because {risk}. To accept that risk, allow short deadlines");
                let refusal = Error::refused("short_deadline", message);
                return self.earlier_payment(body).await?.map(drop).ok_or(refusal);
            }
        }
        Ok(())
    }

    async fn deadline_risk(&self, step: &Step, sender: AccountId) -> Result<Option<String>, Error> {
        match (HashLock::of(&step.instruction), hold_id(step, sender)) {
            (Some(HashLock::Create { deadline_ms, .. }), Some(id)) => {
                self.creation_risk(id, deadline_ms).await
            }
            (Some(HashLock::Claim { hold, preimage, .. }), _) => self.claim_risk(hold, preimage).await,
            _ => Ok(None),
        }
    }

    async fn creation_risk(&self, id: Word, deadline: TimestampMs) -> Result<Option<String>, Error> {
        let found = self.state(HoldOf::new(id)).await?;
        let is_short = self.ms_until(deadline, found.timestamp_ms) < NEW_HOLD_MARGIN_MS;
        Ok((is_short && found.value.is_none()).then(|| {
            format!(
                "a hold with a digest needs at least three hours until its deadline, which is {}. A faulty validator \
                 can delay the chain's clock by two hours",
                deadline.utc()
            )
        }))
    }

    async fn claim_risk(&self, id: Word, preimage: Word) -> Result<Option<String>, Error> {
        const LOSS: &str = "A claim that fails still reveals the preimage";
        let found = self.state(HoldOf::new(id)).await?;
        let Some(hold) = found.value else {
            return Ok(Some(format!("there is no hold {id}, so its deadline is unknown. {LOSS}")));
        };
        if hold.preimage == Some(preimage) {
            return Ok(None);
        }
        if let Some(cause) = certain_failure(&hold, preimage) {
            return Err(Error::invalid(format_args!("nothing was sent, because {cause}. {LOSS}")));
        }
        let is_short = self.ms_until(hold.deadline_ms, found.timestamp_ms) < CLAIM_MARGIN_MS;
        Ok(is_short.then(|| {
            let deadline = hold.deadline_ms.utc();
            format!(
                "a claim needs at least ten minutes until the hold's deadline, which is {deadline}. {LOSS}"
            )
        }))
    }

    /// Returns the time until a deadline by the later of the host's clock and the chain's.
    fn ms_until(&self, deadline: TimestampMs, block_time: TimestampMs) -> u64 {
        deadline.0.saturating_sub(self.0.host.unix_ms().max(block_time.0))
    }
}

/// Returns the cause for which a claim fails at any time.
fn certain_failure(hold: &HoldView, preimage: Word) -> Option<&'static str> {
    if hold.state != HoldState::Open {
        Some("the hold is already decided")
    } else if hold.remaining == Amount(0) {
        Some("forced transfers have emptied the hold")
    } else if hold.digest != Some(Hold::digest_of(preimage)) {
        Some("the preimage does not match the hold's digest")
    } else {
        None
    }
}
