//! Finds the payments that a new one would probably repeat, although the chain would make both. A payment's *reference* is
//! its idempotency key, which the chain compares byte by byte.

use crate::call::call;
use crate::idempotency::{IdempotencyKey, fingerprint};
use crate::node::Trust;
use crate::operations::calls::SystemCall;
use quorate_types::codec::Bytes;
use quorate_types::contracts::SERVICE;
use quorate_types::{AccountId, Digest, Height, Instruction, Step, TransactionBody, TransactionId};
use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// The maximum number of references in one request.
pub const REFERENCES_MAX: usize = 1_000;

call! {
    /// Finds an account's payments that a new one would probably repeat: those with the same reference in another letter case or
    /// Unicode form, and a pending one with equal steps.
    SimilarPayments = "similar_payments" -> SimilarPaymentsView {
        /// The address of the paying account.
        address: AccountId,
        /// The references (idempotency keys) of new payments, at most 1,000.
        #[serde(default)]
        references: Vec<IdempotencyKey>,
        /// The BLAKE3 hash of the Borsh list of a new payment's transfers, mints, burns and contract calls, with gas limits and
        /// the deadlines of new holds set to 0.
        fingerprint: Option<Digest> = None,
    }
}

/// The payments that new ones would probably repeat, as returned by `similar_payments`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SimilarPaymentsView {
    /// The references that are unused in their own spelling, but used or pending in another.
    pub spellings: Vec<Spelling>,
    /// The id of a transaction with the given fingerprint in this node's mempool, or `null`.
    pub pending: Option<TransactionId>,
    /// The height of the latest committed block.
    pub height: Height,
    /// Always `node`, because the response has no proof.
    pub trust: Trust,
}

/// A reference that an account has used in another letter case or Unicode form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Spelling {
    /// The reference in the request.
    pub reference: IdempotencyKey,
    /// The spelling in which the account has used it.
    pub used: IdempotencyKey,
}

/// Returns the fingerprint of the steps that can move money, or `None` if a transaction has none.
#[must_use]
pub fn payment_fingerprint(body: &TransactionBody) -> Option<Digest> {
    let can_pay = |step: &&Step| match step.instruction {
        Instruction::Transfer { .. } | Instruction::Mint { .. } | Instruction::Burn { .. } => true,
        Instruction::CallContract { address, .. } => address != SERVICE,
        _ => false,
    };
    let steps: Vec<_> = body.instructions.iter().filter(can_pay).map(without_deadline).collect();
    (!steps.is_empty()).then(|| fingerprint(body.account, &steps))
}

/// Clears the deadline of a new hold (an amount in escrow), because a command that is typed again computes a later one.
fn without_deadline(step: &Step) -> Step {
    let mut step = step.clone();
    let words = SystemCall::of(&step.instruction)
        .filter(|call| call.function == "createHold")
        .map(|call| call.words.len());
    if let (Some(words), Instruction::CallContract { input, .. }) = (words, &mut step.instruction) {
        // The input has a selector of four bytes, and ends with the deadline, the digest, the arbiter and the salt.
        let mut bytes = input.to_vec();
        bytes[4 + 32 * (words - 4)..][..32].fill(0);
        *input = Bytes::new(bytes).unwrap_or_default();
    }
    step
}

/// Returns the text that all spellings of a reference share, whatever their letter case and Unicode form.
#[must_use]
pub fn folded(reference: &str) -> String {
    if reference.is_ascii() {
        return reference.to_ascii_lowercase();
    }
    // Converting to upper case and back makes ß equal to ss, and ς equal to σ.
    let lower = reference.nfkd().flat_map(char::to_lowercase);
    lower.flat_map(char::to_uppercase).flat_map(char::to_lowercase).nfkd().map(plain_hyphen).collect()
}

/// Replaces the dashes that word processors put for a hyphen.
const fn plain_hyphen(character: char) -> char {
    if matches!(character, '\u{2010}'..='\u{2015}' | '\u{2212}') { '-' } else { character }
}

/// Returns the [`folded`] text without its combining marks, which normalisation can reorder. The stem of a text therefore
/// starts with the stem of each of its prefixes.
#[must_use]
pub fn stem(reference: &str) -> String {
    let mut stem = folded(reference);
    stem.retain(|character| character.is_ascii() || !is_combining_mark(character));
    stem
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_are_the_same_only_if_they_differ_in_case_or_unicode_form() {
        let same = [
            ("Inv-2", "INV-2"),
            ("Mu\u{308}ller-4", "M\u{dc}LLER-4"),
            ("Stra\u{df}e", "STRA\u{1e9e}E"),
            ("Stra\u{df}e", "STRASSE"),
            ("ΟΔΟΣ-1", "οδος-1"),
            ("ＩＮＶ-1", "inv-1"),
            ("INV\u{2011}7", "INV-7"),
            ("INV-7", "INV\u{2013}7"),
            ("a\u{323}\u{307}", "A\u{307}\u{323}"),
        ];
        for (one, other) in same {
            assert_eq!(folded(one), folded(other));
            for (end, _) in other.char_indices() {
                assert!(stem(one).starts_with(&stem(&other[..end])), "{other}");
            }
        }
        for (one, other) in [("Müller", "Muller"), ("INV-1", "INV-01"), ("INV-1", "INV 1")] {
            assert_ne!(folded(one), folded(other));
        }
    }
}
