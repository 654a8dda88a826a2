//! Explains the errors with which the ERC-20 tokens of ledger assets and the built-in contracts revert.
//!
//! The registry (membership and settings), the escrow (holds, which are amounts locked for a conditional payment) and the
//! service (an application's own state machine) are built-in contracts at fixed addresses.

use super::calls::SystemCall;
use crate::block::ReceiptView;
use crate::contract_calls::{revert_data, revert_details};
use quorate_types::contracts::{SERVICE, selector, system_abi};
use quorate_types::receipt::ExecutionError;
use quorate_types::{Address, Amount, Instruction, Step, Word};

/// Each error's signature with its explanation, in which `{0}` is the first argument as an address, and `{1}` and `{2}` are
/// the next two as amounts.
const ERRORS: &[(&str, &str)] = &[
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
    ("EnforcedPause()", "the asset is paused"),
    ("ERC7943CannotReceive(address)", "{0} is not an approved holder of the asset"),
    ("ERC20ExceededCap(uint256,uint256)", "the asset's supply would exceed its maximum of {1} units"),
    ("ERC2612ExpiredSignature(uint256)", "the permit has expired"),
    (
        "ERC2612InvalidSigner(address,address)",
        "the permit is not signed by its owner. Check its nonce and domain",
    ),
    ("PowerMissing(address)", "{0} lacks this power over the asset"),
    ("NotAnActiveIssuer(address)", "{0} lacks the role issuer or cannot transact, which the office requires"),
    ("MintLimitExceeded(address,uint256,uint256)", "{0} may mint {1} more units of the asset, but needs {2}"),
    ("NotBurnable()", "the asset is not burnable"),
    ("InvalidReason()", "the reason must have 1 to 256 bytes"),
    ("HoldNotNamed()", "a forced transfer out of the escrow must name a hold"),
    ("InvalidDelegate(address)", "{0} is no delegate to remove, or is closed, not registered or not linked"),
    ("TooManyDelegates()", "the asset already has 32 delegates"),
    ("InvalidAsset(address)", "{0} is not a linked asset, or is not the hold's asset"),
    ("InvalidAmount()", "the amount is zero or exceeds the hold, or the call's value does not match it"),
    (
        "InvalidBeneficiary(address)",
        "{0} is the payer, the address 0 or a system address, so it cannot be the beneficiary",
    ),
    ("ConditionMissing()", "a hold needs a digest, an arbiter or both"),
    ("DeadlinePassed()", "the hold's deadline has passed"),
    ("DeadlineNotReached()", "the hold's deadline has not come yet"),
    ("HoldExists()", "a hold with these terms exists already. For a second one, choose another salt"),
    ("UnknownHold()", "there is no such hold"),
    ("HoldEmpty()", "the hold is already paid, or forced transfers have emptied it"),
    ("HoldNotEmpty()", "the hold is not paid yet"),
    ("AlreadyDecided()", "the hold is already decided"),
    ("NotDecided()", "the hold is not decided yet"),
    ("WrongPreimage()", "the preimage does not match the hold's digest"),
    (
        "WrongCaller(address)",
        "{0} may not do that. Only the arbiter releases a hold, and only the payer forgets it",
    ),
    ("PaymentRefused(address)", "{0} refuses the native unit, or is closed, not registered or not linked"),
    ("InvalidCall()", "the registry has no function that accepts this input, and takes no value"),
    (
        "InvalidApprovals()",
        "the validators' approvals are too few, invalid, outdated or dated after the block",
    ),
    ("WrongOrganisation()", "the organisation is not active, or does not fit the account's present one"),
    ("AgreementMissing()", "the account or an admin has not agreed in this transaction"),
    ("ContractsDisabled()", "issuer's controls need contracts, which are off on this chain"),
    ("AlreadyControlled()", "the asset has controls already, and cannot get more powers"),
    ("SupplyNotHeld()", "the issuer does not hold the whole supply of the asset"),
];

/// Returns the meaning of revert data that an asset's token, the registry or the escrow has produced. Other contracts use the
/// same errors for other causes.
#[must_use]
pub fn explain_system_error(data: &[u8]) -> Option<String> {
    let (error, arguments) = data.split_first_chunk::<4>()?;
    let (_, text) = ERRORS.iter().find(|(signature, _)| selector(signature) == *error)?;
    let mut words = arguments.as_chunks().0.iter().copied().map(Word);
    let mut text = text.replace("{0}", &Address::from_word(words.next().unwrap_or_default()).checksummed());
    for (place, word) in ["{1}", "{2}"].into_iter().zip(words) {
        text = text
            .replace(place, &word.to_u128().map_or_else(|| word.to_string(), |amount| amount.to_string()));
    }
    Some(text)
}

/// Returns the cause of a receipt's failure, if the failed one of `steps` has called an asset's token, the registry or the escrow.
#[must_use]
pub fn explain_system_failure(steps: &[Step], receipt: &ReceiptView) -> Option<String> {
    let instruction = &steps.get(usize::from(receipt.instruction?))?.instruction;
    let Instruction::CallContract { address, value, .. } = instruction else { return None };
    if *address == SERVICE {
        return explain_service_failure(steps, receipt);
    }
    if let Some(data) = revert_data(receipt) {
        return system_abi(*address).and_then(|_| explain_system_error(data));
    }
    // The token of an asset without controls lacks these functions, so it reverts without data.
    let needs_controls = address.is_asset() && *value == Amount(0) && SystemCall::of(instruction).is_some();
    (needs_controls && receipt.error == Some(ExecutionError::Reverted))
        .then(|| "this call needs an asset with issuer's controls".to_owned())
}

/// Explains why an operation of the service has failed, in place of the receipt's error, which speaks of a contract. Returns `None`
/// for other steps and for errors that need no other words.
#[must_use]
pub fn explain_service_failure(steps: &[Step], receipt: &ReceiptView) -> Option<String> {
    steps.get(usize::from(receipt.instruction?))?.instruction.called_address().filter(|to| *to == SERVICE)?;
    Some(match receipt.error? {
        ExecutionError::Reverted => format!("the service refused the operation{}", revert_details(receipt)),
        ExecutionError::NotPermitted => "this chain runs no service".to_owned(),
        ExecutionError::Halted => "the service needs a higher gas limit for this operation".to_owned(),
        ExecutionError::EngineFault => {
            "the service panicked, and the nodes' logs have the message".to_owned()
        }
        _ => return None,
    })
}
