//! Explains the errors with which the ERC-20 code that Quorate provides for its ledger assets reverts (C21).

use quorate_types::{Address, Word};

/// Each error's signature with its explanation, in which `{0}` is the address and `{1}` and `{2}` are the amounts.
const ERRORS: [(&str, &str); 7] = [
    ("ERC20InsufficientBalance(address,uint256,uint256)", "{0} holds {1} units of the asset, but needs {2}"),
    (
        "ERC20InsufficientAllowance(address,uint256,uint256)",
        "{0} may spend {1} units of the asset, but needs {2}",
    ),
    ("HolderFrozen(address)", "the asset's issuer has frozen the holder {0}"),
    (
        "ERC20InvalidSender(address)",
        "{0} cannot send the asset, because it is frozen, closed or may not transact",
    ),
    (
        "ERC20InvalidReceiver(address)",
        "{0} cannot receive the asset, because it is the address 0, an asset, closed, not registered, or a native \
         account that is not linked",
    ),
    ("ERC20InvalidApprover(address)", "{0} cannot approve a spender. Set \"from\" to the holder"),
    ("ERC20InvalidSpender(address)", "{0} cannot be a spender"),
];

/// Returns the meaning of revert data if the built-in ERC-20 code of a ledger asset produced it. Other tokens
/// use the same errors for other causes.
pub(super) fn explain(data: &[u8]) -> Option<String> {
    let (selector, arguments) = data.split_first_chunk::<4>()?;
    let has_selector =
        |(signature, _): &&(&str, &str)| Word::keccak(signature.as_bytes()).0.starts_with(selector);
    let (_, text) = ERRORS.iter().find(has_selector)?;
    let mut words = arguments.as_chunks().0.iter().copied().map(Word);
    let mut text = text.replace("{0}", &Address::from_word(words.next()?).checksummed());
    for (place, word) in ["{1}", "{2}"].into_iter().zip(words) {
        text = text
            .replace(place, &word.to_u128().map_or_else(|| word.to_string(), |amount| amount.to_string()));
    }
    Some(text)
}
