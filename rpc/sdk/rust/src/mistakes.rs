//! Finds mistakes in a transaction's steps that can be seen without a node.

use crate::error::Error;
use crate::holds::check_claim_is_alone;
use quorate_rpc_types::operations::HashLock;
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::state::{AccountKey, check_keys};
use quorate_types::{Amount, Instruction, Step};

/// Returns a warning for each step that is certain to fail, that creates an asset with a misleading symbol, or that uses a
/// hash-locked hold (an amount in escrow that a preimage releases) in a way that is unsafe for a swap.
#[must_use]
pub fn find_mistakes(steps: &[Step]) -> Vec<String> {
    // The step that claims a hold reveals the preimage even if another step fails and undoes it, so it must be alone.
    let shared_claim = check_claim_is_alone(steps).err().map(|error| do_not_sign(&error));
    steps.iter().filter_map(|step| mistake(&step.instruction)).chain(shared_claim).collect()
}

/// Turns the error with which a transaction would be refused into a warning for its signers.
pub(crate) fn do_not_sign(error: &Error) -> String {
    format!("Do not sign, because {error}.")
}

fn mistake(instruction: &Instruction) -> Option<String> {
    let fails = |cause: &str| format!("The transaction will fail and use up its nonce, because {cause}.");
    match instruction {
        Instruction::Transfer { amount: Amount(0), .. }
        | Instruction::Mint { amount: Amount(0), .. }
        | Instruction::Burn { amount: Amount(0), .. } => Some(fails("a step has an amount of zero")),
        Instruction::SetAccountKeys { keys, threshold, .. } if check_keys(keys, *threshold).is_err() => {
            Some(fails(&fault_of_keys(keys, *threshold)))
        }
        Instruction::CreateAsset { symbol, .. } => {
            let (symbol, meaning) = match &symbol[..] {
                NATIVE_SYMBOL => (NATIVE_SYMBOL, "the native asset"),
                "units" => ("units", "the smallest units of any asset"),
                _ => return None,
            };
            Some(format!(
                "An amount such as \"5 {symbol}\" already stands for {meaning}, so the new asset's amounts would be \
                 confused with it. Choose another symbol."
            ))
        }
        _ if matches!(HashLock::of(instruction), Some(HashLock::Create { has_arbiter: true, .. })) => Some(
            "The hold has both a digest and an arbiter. The arbiter can decide it without the preimage, so it is not safe \
             for a swap."
                .to_owned(),
        ),
        _ => None,
    }
}

/// Names the fault of keys that [`check_keys`] rejects.
fn fault_of_keys(keys: &[AccountKey], threshold: u16) -> String {
    if let Some(pair) = keys.windows(2).find(|pair| pair[0].key == pair[1].key) {
        format!("the key {} is listed twice", pair[0].key)
    } else if let Some(listed) = keys.iter().find(|listed| listed.weight == 0) {
        format!("the key {} has the weight 0", listed.key)
    } else if !keys.is_sorted_by_key(|listed| listed.key) {
        "the keys are not sorted".to_owned()
    } else {
        format!("the threshold {threshold} is not between 1 and the keys' total weight")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Asset, steps};
    use quorate_types::codec::List;
    use quorate_types::state::AssetRules;
    use quorate_types::{AccountId, PublicKey};

    #[test]
    fn each_mistake_is_named_and_a_sound_step_has_none() {
        let account = AccountId([9; 32]);
        let set_keys = |keys: &[(u8, u16)], threshold| {
            let keys = keys.iter().map(|&(byte, weight)| AccountKey { key: PublicKey([byte; 32]), weight });
            Step::from(Instruction::SetAccountKeys {
                account,
                keys: List::new(keys.collect()).unwrap(),
                threshold,
            })
        };
        let rules = AssetRules { mint: false, burn: false, freeze: false };
        let create = |symbol: &str| steps::create_asset(symbol, 2, rules, Amount(0), None).unwrap();
        let [zero, one] = [0, 1].map(|units| Asset::native().units(Amount(units)));
        for (step, words) in [
            (steps::transfer(account, &zero, "").unwrap(), "an amount of zero"),
            (steps::mint(account, &zero), "an amount of zero"),
            (steps::burn(&zero), "an amount of zero"),
            (set_keys(&[(1, 1), (1, 1)], 2), "listed twice"),
            (set_keys(&[(1, 1), (2, 0)], 1), "the weight 0"),
            (set_keys(&[(2, 1), (1, 1)], 1), "not sorted"),
            (set_keys(&[(1, 1), (2, 1)], 3), "the threshold 3"),
            (create("UNIT"), "the native asset"),
            (create("units"), "the smallest units"),
        ] {
            let warnings = find_mistakes(&[step]).concat();
            assert!(warnings.contains(words), "{words}: {warnings}");
        }
        let sound = [steps::burn(&one), set_keys(&[], 1), set_keys(&[(1, 2), (2, 1)], 3), create("EUR")];
        assert_eq!(find_mistakes(&sound), [""; 0]);
    }
}
