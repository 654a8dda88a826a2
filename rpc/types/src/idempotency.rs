//! Makes a payment execute at most once, and keeps two payments with equal contents apart.
//!
//! A transaction with an [`IdempotencyKey`] starts with two extra steps (instructions), called its *guard*. The first
//! requires that a data entry named after the key does not exist, and the second creates it. The chain itself therefore
//! rejects a second execution, whichever process, node or nonce it comes from. A failed transaction creates no entry, so
//! its key can be used again.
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
use std::ops::Range;
use std::str::FromStr;

/// The start of the key of each data entry that records an idempotency key.
pub const ENTRY_PREFIX: &str = "idempotency/";
/// The maximum length of an idempotency key, in bytes.
pub const IDEMPOTENCY_KEY_BYTES_MAX: usize = DATA_KEY_BYTES_MAX - ENTRY_PREFIX.len();
/// The number of transaction steps (instructions) that [`IdempotencyKey::guard`] puts before the payment's
/// own.
pub const GUARD_STEPS: usize = 2;
/// The value of the data entry of a cancelled idempotency key. It is shorter than every [`fingerprint`].
pub const CANCELLED: &[u8] = b"cancelled";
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
    /// Returns the key's text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the key of the data entry, in the sender's namespace, that records the payment.
    #[must_use]
    pub fn entry_key(&self) -> Bytes<DATA_KEY_BYTES_MAX> {
        // The constructor has checked the length.
        Bytes::new(format!("{ENTRY_PREFIX}{self}").into_bytes()).unwrap_or_default()
    }

    /// Puts the two instructions that enforce this idempotency key before `steps`.
    #[must_use]
    pub fn guard(&self, sender: AccountId, steps: &[Step]) -> Vec<Step> {
        self.record(sender, &fingerprint(sender, steps).0).into_iter().chain(steps.iter().cloned()).collect()
    }

    /// Returns the steps with which `payer` makes sure that no payment ever uses this key. They fail if one has used it.
    #[must_use]
    pub fn cancellation(&self, payer: AccountId) -> [Step; GUARD_STEPS] {
        self.record(payer, CANCELLED)
    }

    /// Returns the message for a user who asks for a payment whose key was cancelled at the given height.
    #[must_use]
    pub fn cancellation_message(&self, height: Height) -> String {
        format!(
            "the idempotency key \"{self}\" was cancelled at height {height}. Nothing was paid with it, and nothing can \
             be. Use a new key for a new payment"
        )
    }

    /// Returns the message for a user who asks for a payment whose key's entry was written by something else.
    #[must_use]
    pub fn misuse_message(&self, height: Height) -> String {
        format!(
            "the data entry of the idempotency key \"{self}\" was written at height {height} by a transaction that made no \
             payment with it, and no payment can use the key now. Check the account's statement before you use a new key"
        )
    }

    fn record(&self, namespace: AccountId, value: &[u8]) -> [Step; GUARD_STEPS] {
        let value = Bytes::new(value.to_vec()).unwrap_or_default();
        let require = Instruction::RequireData { namespace, key: self.entry_key(), digest: None };
        [require.into(), Instruction::PutData { namespace, key: self.entry_key(), value }.into()]
    }

    /// Returns the idempotency key of a transaction that [`Self::guard`] has protected, and the payment's own
    /// steps.
    #[must_use]
    pub fn of(body: &TransactionBody) -> Option<(Self, &[Step])> {
        let (guard, own) = body.instructions.split_at_checked(GUARD_STEPS)?;
        let Instruction::RequireData { key, .. } = &guard[0].instruction else { return None };
        let key = Self::of_entry(key)?;
        (key.guard(body.account, own)[..GUARD_STEPS] == *guard).then_some((key, own))
    }

    /// Reverses [`Self::entry_key`].
    fn of_entry(entry_key: &[u8]) -> Option<Self> {
        std::str::from_utf8(entry_key).ok()?.strip_prefix(ENTRY_PREFIX)?.parse().ok()
    }
}

/// The steps of a transaction that one idempotency key protects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyedPayment {
    /// The account in whose namespace the key is recorded. It need not be the transaction's sender.
    pub payer: AccountId,
    /// The payment's idempotency key, which statements call its reference.
    pub key: IdempotencyKey,
    /// The positions of the payment's own steps in the transaction. The guard is directly before them.
    pub steps: Range<usize>,
    /// The [`fingerprint`] of the payment's own steps, which the guard records.
    pub fingerprint: Digest,
}

impl KeyedPayment {
    /// Checks whether the payment, which is one of `body`, has a step of its own that is more than a marker.
    #[must_use]
    pub fn has_effect(&self, body: &TransactionBody) -> bool {
        !body.instructions[self.steps.clone()].iter().all(is_unique_marker)
    }
}

/// Returns the payments with an idempotency key in a transaction, in order.
///
/// A transaction can hold several. Each has a guard, and its own steps end at the next guard. Steps before the first guard, such
/// as a deadline, belong to no payment.
#[must_use]
pub fn keyed_payments(body: &TransactionBody) -> Vec<KeyedPayment> {
    let steps = &body.instructions[..];
    if let Some((key, own)) = IdempotencyKey::of(body) {
        let payer = body.account;
        let fingerprint = fingerprint(body.account, own);
        return vec![KeyedPayment { payer, key, steps: GUARD_STEPS..steps.len(), fingerprint }];
    }
    let mut payments = Vec::new();
    let mut end = steps.len();
    for (position, pair) in steps.windows(GUARD_STEPS).enumerate().rev() {
        let Some((payer, key, recorded)) = read_guard(body.account, pair) else { continue };
        // Two guards cannot overlap, because their first and second steps differ in kind.
        let own = position + GUARD_STEPS..end;
        // A step without an explicit actor acts for the sender. `fingerprint` would take it for the payer's, so the actor
        // is filled in first.
        let with_actor = |step: &Step| step.instruction.clone().by(step.actor.unwrap_or(body.account));
        let own_steps: Vec<_> = steps[own.clone()].iter().map(with_actor).collect();
        let fingerprint = fingerprint(payer, &own_steps);
        if recorded == fingerprint.0 {
            payments.push(KeyedPayment { payer, key, steps: own, fingerprint });
        }
        end = position;
    }
    payments.reverse();
    payments
}

/// Returns the payer, the key and the recorded fingerprint if two steps have the form of a guard.
fn read_guard(sender: AccountId, pair: &[Step]) -> Option<(AccountId, IdempotencyKey, &[u8])> {
    let [require, record] = pair else { return None };
    let Instruction::PutData { namespace, key, value } = &record.instruction else { return None };
    let absent = Instruction::RequireData { namespace: *namespace, key: key.clone(), digest: None };
    let is_guard = require.instruction == absent && record.actor.unwrap_or(sender) == *namespace;
    is_guard.then_some((*namespace, IdempotencyKey::of_entry(key)?, &value[..]))
}

/// Returns the hash of a payment's own instructions. It is the value of the data entry that records the idempotency key,
/// and detects a key that is used again for another payment. It omits gas limits and the steps that mark a transaction as
/// the replacement of a pending one, because a repeated call can have other ones.
#[must_use]
pub fn fingerprint(sender: AccountId, steps: &[Step]) -> Digest {
    let plain = |step: &Step| {
        let mut step = step.clone();
        step.actor = step.actor.filter(|actor| *actor != sender);
        if let Instruction::CallContract { gas, .. } = &mut step.instruction {
            *gas = 0;
        }
        step
    };
    let own = steps.iter().filter(|step| step.instruction.replacement_time().is_none());
    Digest(*blake3::hash(&encode(&own.map(plain).collect::<Vec<_>>())).as_bytes())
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

/// Checks whether a transaction step only makes its transaction unique, and has no effect when it executes. That holds
/// for a [`unique_marker`] and for a [`replacement_marker`](quorate_types::transaction::replacement_marker).
#[must_use]
pub const fn is_unique_marker(step: &Step) -> bool {
    let Step { actor: None, instruction: Instruction::RequireHeightBelow { height } } = step else {
        return false;
    };
    height.0 >= MARKER_BASE || step.instruction.replacement_time().is_some()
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

/// Checks whether two transactions are the same payment. Equal bodies with different signatures count only if an
/// idempotency key or a unique marker rules out that two processes meant to make two equal payments.
#[must_use]
pub fn is_same_payment(one: &Transaction, other: &Transaction) -> bool {
    let body = one.body();
    let is_unique = || IdempotencyKey::of(body).is_some() || body.instructions.iter().any(is_unique_marker);
    one == other || one.is_another_form_of(other) || (body == other.body() && is_unique())
}

#[cfg(test)]
mod tests;
