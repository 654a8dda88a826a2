//! Checks the creation and the claim of a hash-locked hold, because an atomic swap with another ledger relies on them. A
//! hold is an amount in the built-in escrow contract. Revealing the preimage of its digest before its deadline *claims* it
//! for the beneficiary (rule V14 in `docs/internals/version-4.md`).
//!
//! A claim reveals its preimage even if it fails or is only simulated. The methods that send, simulate or read a claim therefore
//! run [`Client::check_claims`] first.

use crate::client::Client;
use crate::error::Error;
use quorate_rpc_types::Call;
use quorate_rpc_types::contract_calls::ESTIMATED_GAS;
use quorate_rpc_types::contracts::ContractRead;
use quorate_rpc_types::idempotency::is_unique_marker;
use quorate_rpc_types::operations::{HashLock, hold_id};
use quorate_rpc_types::status::SignedTxStatus;
use quorate_rpc_types::system_state::{HoldOf, HoldView};
use quorate_types::codec::decode;
use quorate_types::state::{Hold, HoldState};
use quorate_types::{Amount, Instruction, Step, TimestampMs, Transaction, TransactionBody, Word};
use serde::Deserialize;
use serde_json::Value;

const MINUTE_MS: u64 = 60_000;
/// The shortest life of a new hold. A Byzantine primary can hold back the block time by about two hours (rule C17 in
/// `docs/internals/contracts.md`).
const NEW_HOLD_MARGIN_MS: u64 = 180 * MINUTE_MS;
/// The time that a claim has for its commit.
const CLAIM_MARGIN_MS: u64 = 10 * MINUTE_MS;

/// The consequence that a refusal names after its cause.
const LOSS: &str = "A claim that fails still reveals the preimage";

/// A step that claims a hold.
struct Claim {
    hold: Word,
    preimage: Word,
    /// The native units that the step sends.
    value: Amount,
}

impl Claim {
    fn first_of(steps: &[Step]) -> Option<Self> {
        steps.iter().find_map(|step| match (HashLock::of(&step.instruction)?, &step.instruction) {
            (HashLock::Claim { hold, preimage, .. }, &Instruction::CallContract { value, .. }) => {
                Some(Self { hold, preimage, value })
            }
            _ => None,
        })
    }

    /// Returns the cause for which the claim fails in every block after the one at `block_time`.
    fn certain_failure(&self, hold: &HoldView, block_time: TimestampMs) -> Option<&'static str> {
        if hold.state != HoldState::Open {
            Some("the hold is already decided")
        } else if hold.remaining == Amount(0) {
            Some("forced transfers have emptied the hold")
        } else if hold.digest != Some(Hold::digest_of(self.preimage)) {
            Some("the preimage does not match the hold's digest")
        } else if block_time >= hold.deadline_ms {
            Some("the hold's deadline has passed")
        } else if self.value != Amount(0) {
            Some("the escrow rejects a claim that sends a value")
        } else {
            None
        }
    }
}

/// Refuses steps in which another step could undo a claim. This needs no node.
///
/// # Errors
/// Fails if a claim has any other step beside it, such as those of an idempotency key. The step that only makes a
/// transaction unique cannot fail, so it is allowed.
pub fn check_claim_is_alone(steps: &[Step]) -> Result<(), Error> {
    if Claim::first_of(steps).is_none() || steps.iter().filter(|step| !is_unique_marker(step)).count() == 1 {
        return Ok(());
    }
    Err(Error::invalid(format_args!(
        "a claim shares its transaction with a step that can fail. {LOSS}. Send the claim alone and without an \
         idempotency key, and pay the hold afterwards"
    )))
}

/// Returns the steps that an API request would show to a node, if one of them is a claim.
pub(crate) fn claiming_steps(method: &str, params: &Value) -> Option<Vec<Step>> {
    let steps = if method == ContractRead::METHOD {
        let ContractRead { address, input, value, .. } = ContractRead::deserialize(params).ok()?;
        vec![Instruction::CallContract { address: address?, value, gas: ESTIMATED_GAS, input }.into()]
    } else if method == SignedTxStatus::METHOD {
        // The caller must be able to learn that its claim has failed.
        return None;
    } else {
        // The methods that simulate, check or submit a transaction all take it in this parameter.
        let bytes = hex::decode(params["tx"].as_str()?).ok()?;
        match Transaction::from_bytes(&bytes) {
            Ok(transaction) => transaction.body().instructions.to_vec(),
            Err(_) => decode::<TransactionBody>(&bytes).ok()?.instructions.to_vec(),
        }
    };
    Claim::first_of(&steps).is_some().then_some(steps)
}

impl Client {
    /// Runs [`Self::check_claims`], and refuses a new hash-locked hold with less than three hours to its deadline. A step that
    /// has already taken effect passes, so that a call can be repeated.
    ///
    /// Every method that sends, prepares or submits a transaction runs this check.
    ///
    /// # Errors
    /// Fails as [`Self::check_claims`] does, and for a new hold with the reason `short_deadline`, unless the client has
    /// [`allow_short_deadlines`](crate::Settings::allow_short_deadlines).
    pub async fn check_holds(&self, body: &TransactionBody) -> Result<(), Error> {
        self.check_claims(&body.instructions).await?;
        for step in body.instructions.iter() {
            if let Some(HashLock::Create { deadline_ms, .. }) = HashLock::of(&step.instruction)
                && let Some(id) = hold_id(step, body.account)
                && !self.0.settings.allow_short_deadlines
            {
                Box::pin(self.check_creation(body, id, deadline_ms)).await?;
            }
        }
        Ok(())
    }

    async fn check_creation(
        &self,
        body: &TransactionBody,
        id: Word,
        deadline: TimestampMs,
    ) -> Result<(), Error> {
        let found = self.exact_state(HoldOf::new(id)).await?;
        let has_margin = self.ms_until(deadline, found.timestamp_ms) >= NEW_HOLD_MARGIN_MS;
        if has_margin || found.value.is_some() || self.earlier_payment(body).await?.is_some() {
            return Ok(());
        }
        Err(short_deadline(&format!(
            "a hold with a digest needs at least three hours until its deadline, which is {}. A faulty validator can delay \
             the chain's clock by two hours",
            deadline.utc()
        )))
    }

    /// Refuses steps with a claim that may reveal its preimage and not get the hold's whole amount. The check reads the hold,
    /// and sends no preimage. A claim passes if the hold already shows its preimage.
    ///
    /// [`Self::ask`] runs this check before a simulation or a read of the escrow.
    ///
    /// # Errors
    /// Fails without a reason if the claim is not [alone](check_claim_is_alone) or cannot succeed, and as [`Self::state`]
    /// does. A [setting](crate::Settings) accepts each of the other two refusals:
    ///
    /// - The reason is `seized_hold` if forced transfers have taken a part of the hold, unless `allow_seized_holds` is set.
    /// - It is `short_deadline` if less than ten minutes are left, unless `allow_short_deadlines` is set.
    pub async fn check_claims(&self, steps: &[Step]) -> Result<(), Error> {
        let Some(claim) = Claim::first_of(steps) else { return Ok(()) };
        check_claim_is_alone(steps)?;
        let found = Box::pin(self.exact_state(HoldOf::new(claim.hold))).await?;
        let Some(hold) = found.value else {
            return Err(Error::invalid(format_args!("there is no hold {}. {LOSS}", claim.hold)));
        };
        if hold.preimage == Some(claim.preimage) {
            return Ok(());
        }
        if let Some(cause) = claim.certain_failure(&hold, found.timestamp_ms) {
            return Err(Error::invalid(format_args!("{cause}. {LOSS}")));
        }
        if hold.seized != Amount(0) && !self.0.settings.allow_seized_holds {
            let message = format!(
                "forced transfers have left only {} of the hold's {} units. To claim that rest, allow seized holds",
                hold.remaining, hold.amount
            );
            return Err(Error::refused("seized_hold", message));
        }
        if self.ms_until(hold.deadline_ms, found.timestamp_ms) < CLAIM_MARGIN_MS
            && !self.0.settings.allow_short_deadlines
        {
            return Err(short_deadline(&format!(
                "a claim needs at least ten minutes until the hold's deadline, which is {}. {LOSS}",
                hold.deadline_ms.utc()
            )));
        }
        Ok(())
    }

    /// Returns the time until a deadline by the later of the host's clock and the chain's.
    fn ms_until(&self, deadline: TimestampMs, block_time: TimestampMs) -> u64 {
        deadline.0.saturating_sub(self.0.host.unix_ms().max(block_time.0))
    }
}

fn short_deadline(risk: &str) -> Error {
    Error::refused("short_deadline", format!("{risk}. To accept that risk, allow short deadlines"))
}
