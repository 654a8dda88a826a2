//! Finds a change of an account's keys that would let signatures which were given earlier reach the account's threshold.
//! Each key has a weight, and a transaction needs signatures whose total weight reaches that threshold.
//!
//! An approval of a payment request or a transaction file cannot be taken back, and the chain weighs it with the keys that the
//! account has at the submission. A request that had too few approvals, or was declined, can therefore become payable.

use crate::address::visible;
use crate::state::AccountView;
use quorate_types::state::AccountKey;
use quorate_types::{AccountId, PublicKey};

/// Returns the keys that sign for an account. One that lists none has the key of its address.
#[must_use]
pub fn signing_keys(id: AccountId, listed: &[AccountKey]) -> Vec<AccountKey> {
    if listed.is_empty() { vec![AccountKey { key: PublicKey(id.0), weight: 1 }] } else { listed.to_vec() }
}

/// Checks that new keys let no set of an account's present keys sign that cannot sign now.
///
/// # Errors
/// Names the risk, and ends with the advice to allow weaker keys.
pub fn check_not_weaker(present: &AccountView, keys: &[AccountKey], threshold: u16) -> Result<(), String> {
    if !is_weaker(&present.keys, present.threshold, &signing_keys(present.address, keys), threshold) {
        return Ok(());
    }
    Err(format!(
        "after this change, fewer of the present keys of {} would suffice. A payment request or a transaction file that lacks \
         approvals now, or that was declined, could then be paid by anybody who has a copy. Withdraw or cancel those first, and \
         then allow weaker keys",
        visible(present.address)
    ))
}

/// Checks whether a subset of the `old` keys, of which there are at most 16, reaches only the new threshold.
fn is_weaker(old: &[AccountKey], old_threshold: u16, new: &[AccountKey], new_threshold: u16) -> bool {
    // Each subset is represented by its total weights before and after the change. The first one is the empty set.
    let mut subsets = vec![(0, 0)];
    for key in old {
        let new_weight = new.iter().find(|listed| listed.key == key.key).map_or(0, |listed| listed.weight);
        let with_key = |&(before, after)| (before + u32::from(key.weight), after + u32::from(new_weight));
        let larger: Vec<_> = subsets.iter().map(with_key).collect();
        subsets.extend(larger);
    }
    let gains =
        |&(before, after): &(u32, u32)| before < old_threshold.into() && after >= new_threshold.into();
    subsets[1..].iter().any(gains)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(weights: &[u16]) -> Vec<AccountKey> {
        let listed = (0..).zip(weights).filter(|(_, weight)| **weight > 0);
        listed.map(|(byte, &weight)| AccountKey { key: PublicKey([byte; 32]), weight }).collect()
    }

    #[test]
    fn a_change_is_weaker_if_an_insufficient_set_of_keys_becomes_sufficient() {
        let three_of_four = keys(&[1, 1, 1, 1]);
        let weaker = |new: &[u16], threshold| is_weaker(&three_of_four, 3, &keys(new), threshold);
        assert!(weaker(&[1, 1, 1], 2) && weaker(&[2, 1, 1, 1], 3) && weaker(&[0, 0, 0, 1], 1));
        assert!(!weaker(&[1, 1, 1], 3) && !weaker(&[1, 1, 1, 1, 1], 3) && !weaker(&[2, 2, 2, 2], 5));
        assert!(!weaker(&[0, 0, 0, 0, 1], 1), "a new key has approved nothing");
        assert!(!is_weaker(&[], 1, &three_of_four, 1));
    }
}
