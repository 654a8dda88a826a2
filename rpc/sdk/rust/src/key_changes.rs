//! Refuses a change of an account's keys that would make earlier signatures count for more.
//!
//! An approval of a payment request or a transaction file cannot be taken back, and the chain weighs it with the keys that the
//! account has at the submission. A request that had too few approvals, or was declined, can therefore become payable.

use crate::client::Client;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::address::visible;
use quorate_rpc_types::state::Account;
use quorate_types::state::AccountKey;
use quorate_types::{Instruction, Step};

impl Client {
    /// Checks that no step lets a set of an account's present keys sign that cannot sign now, unless the client has
    /// [`allow_weaker_keys`](crate::Settings).
    ///
    /// # Errors
    /// Fails with the reason `weaker_keys`, or if no node responds.
    pub async fn check_key_changes(&self, steps: &[Step]) -> Result<(), Error> {
        for step in steps.iter().filter(|_| !self.0.allow_weaker_keys) {
            let Instruction::SetAccountKeys { account, keys, threshold } = &step.instruction else {
                continue;
            };
            let present = match self.possibly_stale(Account::new(*account)).await {
                Err(error) if error.is_before_first_block() => {
                    match self.ask(&Account::new(*account)).await {
                        Err(error) if error.kind() == ErrorKind::NotFound => None,
                        found => Some(found?.value),
                    }
                }
                found => found?.value,
            };
            let Some(present) = present else { continue };
            // An account that lists no keys has the key of its address.
            let own = [AccountKey { key: quorate_types::PublicKey(account.0), weight: 1 }];
            let keys = if keys.is_empty() { &own } else { &keys[..] };
            if is_weaker(&present.keys, present.threshold, keys, *threshold) {
                let message = format!(
                    "after this change, fewer of the present keys of {} would suffice. A payment request or a transaction file \
                     that lacks approvals now, or that was declined, could then be paid by anybody who has a copy. Withdraw or \
                     cancel those first, and then allow weaker keys",
                    visible(*account)
                );
                return Err(Error::refused("weaker_keys", message));
            }
        }
        Ok(())
    }
}

/// Checks whether a subset of the `old` keys, of which there are at most 16, reaches only the new threshold.
fn is_weaker(old: &[AccountKey], old_threshold: u16, new: &[AccountKey], new_threshold: u16) -> bool {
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
    use quorate_types::PublicKey;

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
