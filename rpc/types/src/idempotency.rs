//! Makes a payment execute at most once, and keeps two payments with equal contents apart.
//!
//! A transaction with an [`IdempotencyKey`] starts with two extra steps. The first requires that a data entry named after
//! the key does not exist, and the second creates it. The chain itself therefore rejects a second execution, whichever
//! process, node or nonce it comes from. A failed transaction creates no entry, so its key can be used again.
//!
//! Ed25519 signatures are deterministic. Two processes that sign equal steps with the same nonce would create the same
//! transaction, and both would take its receipt for their own. A transaction without a key therefore ends with a
//! [`unique_marker`].

use crate::block::ReceiptView;
use quorate_types::codec::{Bytes, encode};
use quorate_types::instruction::DATA_KEY_BYTES_MAX;
use quorate_types::receipt::ExecutionError;
use quorate_types::text::is_hidden;
use quorate_types::{AccountId, Digest, Height, Instruction, Step, Transaction, TransactionBody};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The start of the key of each data entry that records an idempotency key.
pub const ENTRY_PREFIX: &str = "idempotency/";
/// The maximum length of an idempotency key, in bytes.
pub const IDEMPOTENCY_KEY_BYTES_MAX: usize = DATA_KEY_BYTES_MAX - ENTRY_PREFIX.len();
/// The number of transaction steps (instructions) that [`IdempotencyKey::guard`] puts before the payment's
/// own.
pub const GUARD_STEPS: usize = 2;
/// The lowest height in a [`unique_marker`] step, which has no effect but makes its transaction unique with a
/// random height. No chain reaches it, and JavaScript still represents every marker exactly.
const MARKER_BASE: u64 = 1 << 52;

/// A name for a payment, such as an invoice number, that is unique among the payments of its sender. It is public.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(try_from = "String")]
pub struct IdempotencyKey(String);

impl TryFrom<String> for IdempotencyKey {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if !(1..=IDEMPOTENCY_KEY_BYTES_MAX).contains(&text.len()) {
            let length = text.len();
            return Err(format!(
                "an idempotency key must have 1 to {IDEMPOTENCY_KEY_BYTES_MAX} bytes, not {length}"
            ));
        }
        // A key that differs only invisibly from the first attempt's would pay again.
        if text.trim() != text || text.contains(is_hidden) {
            return Err(format!(
                "the idempotency key {text:?} has surrounding spaces or invisible characters"
            ));
        }
        Ok(Self(text))
    }
}

impl FromStr for IdempotencyKey {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        text.to_owned().try_into()
    }
}

impl fmt::Display for IdempotencyKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl IdempotencyKey {
    /// Returns the key of the data entry, in the sender's namespace, that records the payment.
    #[must_use]
    pub fn entry_key(&self) -> Bytes<DATA_KEY_BYTES_MAX> {
        // The constructor has checked the length.
        Bytes::new(format!("{ENTRY_PREFIX}{self}").into_bytes()).unwrap_or_default()
    }

    /// Puts the two instructions that enforce this idempotency key before `steps`.
    #[must_use]
    pub fn guard(&self, sender: AccountId, steps: &[Step]) -> Vec<Step> {
        let value = Bytes::new(fingerprint(sender, steps).0.to_vec()).unwrap_or_default();
        let require = Instruction::RequireData { namespace: sender, key: self.entry_key(), digest: None };
        let record = Instruction::PutData { namespace: sender, key: self.entry_key(), value };
        [require.into(), record.into()].into_iter().chain(steps.iter().cloned()).collect()
    }

    /// Returns the idempotency key of a transaction that [`Self::guard`] has protected, and the payment's own
    /// steps.
    #[must_use]
    pub fn of(body: &TransactionBody) -> Option<(Self, &[Step])> {
        let (guard, own) = body.instructions.split_at_checked(GUARD_STEPS)?;
        let Instruction::RequireData { key, .. } = &guard[0].instruction else { return None };
        let key: Self = std::str::from_utf8(key).ok()?.strip_prefix(ENTRY_PREFIX)?.parse().ok()?;
        (key.guard(body.account, own)[..GUARD_STEPS] == *guard).then_some((key, own))
    }
}

/// Returns the hash of a payment's own instructions. It is the value of the data entry that records the
/// idempotency key, and detects a key that is used again for another payment. It omits gas limits, because a
/// repeated call can get another estimate.
#[must_use]
pub fn fingerprint(sender: AccountId, steps: &[Step]) -> Digest {
    let plain = |step: &Step| {
        let mut step = step.clone();
        step.actor = step.actor.filter(|actor| *actor != sender);
        #[cfg(feature = "v0_5")]
        if let Instruction::CallContract { gas, .. } = &mut step.instruction {
            *gas = 0;
        }
        step
    };
    Digest(*blake3::hash(&encode(&steps.iter().map(plain).collect::<Vec<_>>())).as_bytes())
}

/// Checks whether a transaction with an idempotency key failed only because its key had been used.
#[must_use]
pub fn is_repetition(receipt: &ReceiptView) -> bool {
    receipt.instruction == Some(0) && receipt.error == Some(ExecutionError::ConditionData)
}

/// Returns a transaction step (instruction) that always succeeds, has no effect and contains 52 bits of
/// `random`. As the only step of a transaction, it uses up a nonce.
#[must_use]
pub fn unique_marker(random: u64) -> Step {
    Instruction::RequireHeightBelow { height: Height(MARKER_BASE + random % MARKER_BASE) }.into()
}

/// Checks whether a transaction step was made by [`unique_marker`], so that it only makes its transaction
/// unique.
#[must_use]
pub const fn is_unique_marker(step: &Step) -> bool {
    matches!(step, Step { actor: None, instruction: Instruction::RequireHeightBelow { height } } if height.0 >= MARKER_BASE)
}

/// Returns `steps` with the instructions that enforce the idempotency key `key`. Without a key, it adds a
/// marker step that makes the transaction unique, if `random` is given.
///
/// A governance proposal must be the only step of its transaction, so it gets no marker.
///
/// # Errors
/// Fails if a governance proposal has an idempotency key.
pub fn protect(
    sender: AccountId,
    mut steps: Vec<Step>,
    key: Option<&IdempotencyKey>,
    random: Option<u64>,
) -> Result<Vec<Step>, &'static str> {
    let is_proposal = steps.iter().any(|step| step.instruction.decision().is_some());
    match key {
        Some(_) if is_proposal => {
            return Err(
                "a governance proposal must be alone in its transaction, so it cannot have an idempotency key",
            );
        }
        Some(key) => steps = key.guard(sender, &steps),
        None => steps.extend(random.filter(|_| !is_proposal).map(unique_marker)),
    }
    Ok(steps)
}

/// Checks whether two transactions differ only in their signatures and cannot be two intended payments.
#[must_use]
pub fn is_same_payment(one: &Transaction, other: &Transaction) -> bool {
    let body = one.body();
    let is_unique = || IdempotencyKey::of(body).is_some() || body.instructions.iter().any(is_unique_marker);
    one == other || one.is_another_form_of(other) || (body == other.body() && is_unique())
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::List;
    use quorate_types::{ChainId, Nonce};

    const SENDER: AccountId = AccountId([1; 32]);

    fn body(steps: Vec<Step>) -> TransactionBody {
        let first = vec![steps[0].instruction.clone()];
        let body = TransactionBody::new(ChainId([2; 32]), SENDER, Nonce(0), first).unwrap();
        TransactionBody { instructions: List::new(steps).unwrap(), ..body }
    }

    #[test]
    fn a_key_fills_a_data_key_and_has_no_invisible_part() {
        let longest: IdempotencyKey = "k".repeat(IDEMPOTENCY_KEY_BYTES_MAX).parse().unwrap();
        assert_eq!(longest.entry_key().len(), DATA_KEY_BYTES_MAX);
        for bad in ["", " INV-7", "INV-7\r", "INV\u{200b}7", &"k".repeat(IDEMPOTENCY_KEY_BYTES_MAX + 1)] {
            assert!(bad.parse::<IdempotencyKey>().is_err(), "{bad:?}");
        }
    }

    #[test]
    fn only_an_intact_guard_is_recognised() {
        let (key, own) = ("INV-7".parse::<IdempotencyKey>().unwrap(), [unique_marker(5)]);
        let guarded = key.guard(SENDER, &own);
        assert_eq!(IdempotencyKey::of(&body(guarded.clone())), Some((key.clone(), &own[..])));
        let mut changed = guarded;
        changed[2] = unique_marker(6);
        for steps in [changed, key.guard(AccountId([3; 32]), &own), own.to_vec()] {
            assert_eq!(IdempotencyKey::of(&body(steps)), None);
        }
    }

    #[test]
    fn a_governance_proposal_stays_alone() {
        let approval = quorate_types::decision::Approval {
            seat: quorate_types::ValidatorIndex(0),
            time_ms: quorate_types::TimestampMs(1),
            signature: quorate_types::Signature([2; 64]),
        };
        let approvals = List::new(vec![approval]).unwrap();
        let proposal = vec![Step::from(Instruction::NameAdmin { account: SENDER, approvals })];
        assert_eq!(protect(SENDER, proposal.clone(), None, Some(1)), Ok(proposal.clone()));
        assert!(protect(SENDER, proposal, Some(&"INV-7".parse().unwrap()), Some(1)).is_err());
        assert_eq!(protect(SENDER, vec![unique_marker(5)], None, Some(1)).unwrap().len(), 2);
    }

    #[test]
    fn equal_bodies_with_other_signatures_are_one_payment_only_if_they_are_unique() {
        use crate::status::{TxState, TxStatusView};
        let plain = Step::from(Instruction::RequireHeightBelow { height: Height(9) });
        for (step, is_same) in [(unique_marker(5), true), (plain, false)] {
            let [one, other] = [1, 2].map(|seed| {
                let key = quorate_types::crypto::SecretKey::from_seed(&[seed; 32]);
                Transaction::sign(body(vec![step.clone()]), ChainId([2; 32]), &[&key]).unwrap()
            });
            assert_eq!(is_same_payment(&one, &other), is_same);
            assert_eq!(TxStatusView::nonce_used(&one, &other, Height(1)).status, TxState::Unknown);
        }
    }

    /// Payments of different releases must have the same fingerprint, or a retry would be reported as a conflict.
    #[test]
    fn the_fingerprint_is_the_hash_of_the_encoded_steps() {
        let bytes = [&[1, 0, 0, 0, 0, 66][..], &(MARKER_BASE + 5).to_le_bytes()].concat();
        assert_eq!(fingerprint(SENDER, &[unique_marker(5)]).0, *blake3::hash(&bytes).as_bytes());
        assert_eq!(
            fingerprint(SENDER, &[unique_marker(5).instruction.by(SENDER)]).0,
            *blake3::hash(&bytes).as_bytes()
        );
    }
}
