//! Explains the calls of the registry, the escrow, the service and a controlled asset's token to the people who sign them.
//!
//! The registry (membership and settings), the escrow (holds, which are amounts locked for a conditional payment) and the
//! service (an application's own state machine) are built-in contracts at fixed addresses. A *controlled asset* is one
//! whose issuer has *powers*, such as pausing it or forcing transfers. The account that has these powers holds the asset's
//! *office*, and can grant them to *delegates*.

use super::{Assets, quoted};
use crate::address::visible;
use crate::operations::calls::{SystemCall, hold_id, time_of};
use quorate_types::contracts::{ESCROW, SERVICE, account_address};
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::state::Powers;
use quorate_types::{AccountId, Address, Amount, AssetId, Instruction, OrganisationId, Step, Word};

/// The meaning of a call.
pub(super) struct Meaning {
    /// The rest of a sentence that starts with "The call".
    pub(super) effect: String,
    /// The rest of a warning that starts with "Step 1".
    pub(super) risk: Option<String>,
}

impl Meaning {
    /// Explains a step of a transaction from `sender`, or returns `None` unless it is a well-formed call.
    pub(super) fn of(step: &Step, sender: AccountId, assets: &Assets<'_>) -> Option<Self> {
        let actor = step.actor.unwrap_or(sender);
        if let Some(call) = RegistryCall::of(&step.instruction) {
            return Some(registry_meaning(&call, actor, assets));
        }
        if let Instruction::CallContract { address: SERVICE, input, .. } = &step.instruction {
            let effect = format!("sends the operation {} to the chain's service", quoted(input));
            let risk = format!(
                "runs the service on behalf of {}. Its effects depend on the service's code and state",
                visible(actor)
            );
            return Some(Self { effect, risk: Some(risk) });
        }
        let call = SystemCall::of(&step.instruction).filter(|call| has_its_value(call, &step.instruction))?;
        Some(match hold_id(step, sender) {
            Some(id) => {
                Self { effect: new_hold(&call.words, id, assets)?, risk: arbiter_risk(&call.words, actor) }
            }
            None if call.contract == ESCROW => Self { effect: escrow_effect(&call)?, risk: None },
            None => Self { effect: token_effect(&call, assets)?, risk: token_risk(&call) },
        })
    }
}

/// Returns the address of the asset that a call concerns, if its input names one.
pub(super) fn token_of(instruction: &Instruction) -> Option<Address> {
    let token = match (RegistryCall::of(instruction), SystemCall::of(instruction)) {
        (Some(RegistryCall::ControlAsset(token, _)), _) => token,
        (_, Some(call)) if call.function == "createHold" => Address::from_word(*call.words.first()?),
        (_, call) => call?.contract,
    };
    token.is_asset().then_some(token)
}

/// Checks the native amount that a call sends. It must be the held amount for a new hold of the native asset, and otherwise
/// zero.
fn has_its_value(call: &SystemCall<'_>, instruction: &Instruction) -> bool {
    let expected = match (call.function, &call.words[..]) {
        ("createHold", &[Word::ZERO, amount, ..]) => amount,
        _ => Word::ZERO,
    };
    matches!(instruction, Instruction::CallContract { value, .. } if Word::from(value.0) == expected)
}

fn registry_meaning(call: &RegistryCall, actor: AccountId, assets: &Assets<'_>) -> Meaning {
    let effect = match call {
        RegistryCall::SetSetting(Setting::ExplicitConsent(is_on), _) => format!(
            "applies the governance proposal that turns the setting explicit_consent {}",
            if *is_on { "on" } else { "off" }
        ),
        RegistryCall::SetSetting(Setting::Service(id), _) => {
            format!("applies the governance proposal that makes the chain run the service {id}")
        }
        RegistryCall::SetSetting(setting, _) => {
            format!("applies the governance proposal that sets {} to {}", setting.name(), setting.value())
        }
        RegistryCall::Admit(wallet) => format!(
            "registers the wallet {} as a member, in the caller's organisation if it has one",
            wallet.checksummed()
        ),
        RegistryCall::Consent(organisation) => format!("consents to the organisation {organisation}"),
        RegistryCall::Move(account, to) => {
            let verb = if *account == actor { "moves" } else { "agrees to move" };
            let place =
                to.map_or_else(|| "no organisation".to_owned(), |id| format!("the organisation {id}"));
            format!("{verb} {} to {place}, which removes its role admin if it has that", visible(*account))
        }
        RegistryCall::Dismiss(account) => format!("removes {} from its organisation", visible(*account)),
        RegistryCall::ControlAsset(token, powers) => {
            format!("gives the issuer exactly the powers [{powers}] over {}", name(*token, assets))
        }
    };
    let risk = match call {
        RegistryCall::Consent(organisation) => Some(consent_risk(actor, *organisation)),
        RegistryCall::Move(account, Some(to)) if *account == actor => Some(consent_risk(actor, *to)),
        RegistryCall::ControlAsset(..) => {
            Some("cannot be undone. No power can be added later, not even mint or freeze".to_owned())
        }
        _ => None,
    };
    Meaning { effect, risk }
}

fn consent_risk(account: AccountId, organisation: OrganisationId) -> String {
    format!(
        "gives the consent of {} to the organisation {organisation}. Its admins can then replace the account's keys and \
         take its funds",
        visible(account)
    )
}

/// Describes the arguments of `createHold`, the last of which is a salt. The token 0 stands for the native asset.
fn new_hold(terms: &[Word], id: Word, assets: &Assets<'_>) -> Option<String> {
    let &[token, units, beneficiary, deadline, digest, arbiter, _] = terms else { return None };
    let held = match token {
        Word::ZERO => assets.amount(Amount(units.to_u128()?), AssetId::NATIVE),
        _ => amount(units, Address::from_word(token), assets),
    };
    let digest = match digest {
        Word::ZERO => "no digest".to_owned(),
        _ => format!("the SHA-256 digest {digest}"),
    };
    let arbiter = match arbiter {
        Word::ZERO => "no arbiter".to_owned(),
        _ => format!("the arbiter {}", party(arbiter)),
    };
    Some(format!(
        "holds {held} for {} until {}, with {digest} and {arbiter}. The hold's id is {id}",
        party(beneficiary),
        time_of(deadline).utc()
    ))
}

/// Returns a warning if a hold's arbiter is one of its parties. A signer could not see that, because the description names
/// a native account by its derived Ethereum address.
fn arbiter_risk(terms: &[Word], payer: AccountId) -> Option<String> {
    let &[_, _, beneficiary, _, _, arbiter, _] = terms else { return None };
    let risk = if arbiter == Word::from(account_address(payer)) {
        "makes the payer the arbiter of its own hold. The payer can take the amount back at any time until the hold is decided"
    } else if arbiter == beneficiary && arbiter != Word::ZERO {
        "makes the beneficiary the arbiter of the hold. The beneficiary can take the amount at any time before the deadline"
    } else {
        return None;
    };
    Some(risk.to_owned())
}

fn escrow_effect(call: &SystemCall<'_>) -> Option<String> {
    let hold = call.words.first()?;
    Some(match call.function {
        "claim" => format!("claims the hold {hold} for its beneficiary, and publishes the preimage"),
        "release" => format!("releases the hold {hold} to its beneficiary"),
        "refund" => format!("refunds the hold {hold} to its payer"),
        "pay" => format!("pays the hold {hold} as it was decided"),
        "forget" => format!("deletes the empty hold {hold}"),
        _ => return None,
    })
}

fn token_effect(call: &SystemCall<'_>, assets: &Assets<'_>) -> Option<String> {
    let asset = name(call.contract, assets);
    let amount = |units| amount(units, call.contract, assets);
    let forced = |from: String, to, units| {
        let reason = quoted(call.text.unwrap_or_default());
        format!(
            "forces a transfer of {} from {from} to {}, with the reason {reason}",
            amount(units),
            party(to)
        )
    };
    Some(match (call.function, &call.words[..]) {
        ("mint", &[to, units]) => format!("mints {} for {}", amount(units), party(to)),
        ("burn", &[units]) => format!("burns {}", amount(units)),
        ("permit", &[owner, spender, units, ..]) => {
            format!(
                "submits a permit by which {} allows {} to spend {}",
                party(owner),
                party(spender),
                amount(units)
            )
        }
        ("setApproved", &[holder, Word::ZERO]) => {
            format!("removes {} from the approved holders of {asset}", party(holder))
        }
        ("setApproved", &[holder, _]) => format!("approves {} as a holder of {asset}", party(holder)),
        ("pause", _) => format!("pauses {asset}"),
        ("unpause", _) => format!("ends the pause of {asset}"),
        ("forcedTransfer", &[from, to, units]) => forced(party(from), to, units),
        ("forcedTransferFromHold", &[hold, to, units]) => forced(format!("the hold {hold}"), to, units),
        ("setDelegate", &[delegate, Word::ZERO, _]) => {
            format!("removes the delegate {} of {asset}", party(delegate))
        }
        ("setDelegate", &[delegate, granted, limit]) => format!(
            "gives the delegate {} exactly the powers [{}] over {asset}, with a mint limit of {}",
            party(delegate),
            powers(granted)?,
            amount(limit)
        ),
        ("renounce", &[renounced]) => format!("renounces the powers [{}] over {asset}", powers(renounced)?),
        ("offerOffice", &[Word::ZERO]) => format!("withdraws the offer of the office of {asset}"),
        ("offerOffice", &[to]) => format!("offers the office of {asset} to {}", party(to)),
        ("acceptOffice", _) => format!("takes the office of {asset}, and cancels all delegations"),
        _ => return None,
    })
}

fn token_risk(call: &SystemCall<'_>) -> Option<String> {
    Some(match (call.function, &call.words[..]) {
        ("renounce", _) => "renounces powers for ever. Nobody can regain them".to_owned(),
        ("offerOffice", &[to]) if to != Word::ZERO => format!(
            "hands over the office as soon as {} accepts. The present holder and its delegates then lose all powers",
            party(to)
        ),
        ("setDelegate", &[delegate, granted, _]) if granted != Word::ZERO => format!(
            "grants powers to {}. If that account has consented to an organisation, its admins can replace the \
             account's keys and use the powers too",
            party(delegate)
        ),
        _ => return None,
    })
}

fn party(word: Word) -> String {
    Address::from_word(word).checksummed()
}

fn powers(word: Word) -> Option<Powers> {
    Powers::from_bits(word.to_u128()?.try_into().ok()?)
}

fn name(token: Address, assets: &Assets<'_>) -> String {
    assets.at(token).map_or_else(|| format!("the token {}", token.checksummed()), |asset| assets.name(asset))
}

fn amount(units: Word, token: Address, assets: &Assets<'_>) -> String {
    match (units.to_u128(), assets.at(token)) {
        (Some(units), Some(asset)) => assets.amount(Amount(units), asset),
        (Some(units), None) => format!("{units} units of {}", name(token, assets)),
        (None, _) => format!("an unlimited amount of {}", name(token, assets)),
    }
}

#[cfg(test)]
mod tests {
    use crate::description::{Description, describe};
    use crate::operations::Operation;
    use quorate_types::codec::List;
    use quorate_types::{AccountId, Amount, AssetId, ChainId, Nonce, Step, TimestampMs, TransactionBody};

    const SENDER: AccountId = AccountId([1; 32]);
    const BENEFICIARY: AccountId = AccountId([2; 32]);
    const OTHER: AccountId = AccountId([3; 32]);

    fn described(operation: &Operation, actor: Option<AccountId>) -> Description {
        let step = Step { actor, instruction: operation.instruction() };
        let mut body =
            TransactionBody::new(ChainId([1; 32]), SENDER, Nonce(0), vec![step.instruction.clone()]).unwrap();
        body.instructions = List::new(vec![step]).unwrap();
        describe(&body, &[])
    }

    #[test]
    fn a_call_of_a_token_names_its_condition() {
        let pause = Operation::PauseAsset { asset: AssetId([7; 32]), paused: true };
        let line = &described(&pause, None).lines[1];
        assert!(line.ends_with("If the asset is not linked, the call succeeds without effect."), "{line}");
    }

    #[test]
    fn an_arbiter_that_is_a_party_of_the_hold_is_a_warning() {
        let warnings = |arbiter, payer| {
            let hold = Operation::CreateHold {
                asset: AssetId::NATIVE,
                amount: Amount(5),
                beneficiary: BENEFICIARY,
                deadline_ms: TimestampMs(9000),
                digest: None,
                arbiter: Some(arbiter),
                salt: None,
            };
            described(&hold, payer).warnings.concat()
        };
        assert!(warnings(SENDER, None).contains("Step 1 makes the payer the arbiter"));
        assert!(warnings(OTHER, Some(OTHER)).contains("Step 1 makes the payer the arbiter"));
        assert!(warnings(BENEFICIARY, None).contains("Step 1 makes the beneficiary the arbiter"));
        assert!(!warnings(SENDER, Some(OTHER)).contains("arbiter"));
    }
}
