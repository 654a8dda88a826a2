//! Finds the specific cause behind a general error code such as `not_permitted`, if it lies in a feature of protocol version 4.
//!
//! Those are an asset's *controls* (powers such as pausing, which the account with the asset's *office* has), *holds* (amounts in
//! escrow) and the *registry* (the system contract for membership and settings). The causes come from the node's latest state,
//! without proofs. If a lookup fails, no cause is given.

use crate::links::name;
use crate::system_state::party_name;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::contracts::ContractSettingsOf;
use quorate_rpc_client::types::system_state::{AssetControls, HoldsOf, RegistrySettings};
use quorate_types::contracts::{ContractMode, ESCROW, REGISTRY, SERVICE};
use quorate_types::receipt::ExecutionError;
use quorate_types::receipt::ExecutionError::{AgainstRules, HoldsAssets, NotPermitted, Reverted};
use quorate_types::registry::RegistryCall;
use quorate_types::state::{Power, Powers};
use quorate_types::{AccountId, Amount, AssetId, Instruction};

/// Returns the cause and the next step for an instruction of `actor` that has failed with `error`.
pub(super) fn explain(
    node: &Client,
    actor: AccountId,
    instruction: &Instruction,
    error: ExecutionError,
) -> Option<String> {
    match (error, instruction) {
        (NotPermitted, Instruction::Transfer { to, .. } | Instruction::Mint { to, .. })
            if matches!(to.wallet_address(), Some(ESCROW | REGISTRY | SERVICE)) =>
        {
            Some("A system address cannot be paid. To fund a hold, use `quorate tx create-hold`".to_owned())
        }
        (NotPermitted, &Instruction::Transfer { asset, to, .. }) => transfer_obstacle(node, asset, Some(to)),
        (NotPermitted, &Instruction::Mint { asset, to, amount }) => {
            missing_power(node, asset, actor, Power::Mint, amount)
                .or_else(|| transfer_obstacle(node, asset, Some(to)))
        }
        (NotPermitted, &Instruction::FreezeHolder { asset, .. }) => {
            missing_power(node, asset, actor, Power::Freeze, Amount(0))
        }
        (NotPermitted, call) => registry_permission(&RegistryCall::of(call)?).map(str::to_owned),
        (Reverted, call) => registry_parties(node, actor, &RegistryCall::of(call)?),
        (
            AgainstRules,
            Instruction::Transfer { asset, .. }
            | Instruction::Mint { asset, .. }
            | Instruction::Burn { asset, .. },
        ) => transfer_obstacle(node, *asset, None),
        (HoldsAssets, &Instruction::SetAccountStatus { account, .. }) => closing_obstacle(node, account),
        _ => None,
    }
}

/// Names the pause or the missing approval that stops a transfer of a controlled asset.
pub(super) fn transfer_obstacle(node: &Client, asset: AssetId, to: Option<AccountId>) -> Option<String> {
    let controls = node.ask(&AssetControls::new(asset, to)).ok()?.value;
    let office = party_name(controls.office);
    if controls.paused && controls.suspended {
        return Some(
            "The asset is paused and its office is suspended. A chain admin can run `quorate tx unpause`"
                .to_owned(),
        );
    }
    if controls.paused {
        return Some(format!(
            "The asset is paused. Its office {office} can end that with `quorate tx unpause`"
        ));
    }
    let receiver = name(to.filter(|_| controls.holder_approved == Some(false))?);
    Some(format!(
        "The receiver {receiver} is not an approved holder. Ask the asset's office {office} to run `quorate tx \
         approve-holder`"
    ))
}

fn missing_power(
    node: &Client,
    asset: AssetId,
    actor: AccountId,
    power: Power,
    minted: Amount,
) -> Option<String> {
    let controls = node.ask(&AssetControls::new(asset, None)).ok()?.value;
    let office = party_name(controls.office);
    let needed = Powers::from(vec![power]);
    if !controls.powers.has(power) {
        return Some(format!("The asset's office has given up the power {needed}"));
    }
    if controls.suspended {
        return Some(format!(
            "The asset's office {office} and its delegates are suspended, because it lacks the role issuer or cannot \
             transact"
        ));
    }
    if controls.office.account == Some(actor) {
        return None;
    }
    let grant = controls.delegates.iter().find(|grant| grant.delegate.account == Some(actor));
    let lack = match grant.filter(|grant| grant.powers.has(power)) {
        None => format!("lacks the power {needed}"),
        Some(grant) if grant.mint_limit < minted => format!("may mint only {} more units", grant.mint_limit),
        Some(_) => {
            let is_off = node.ask(&ContractSettingsOf::new()).ok()?.value.mode == ContractMode::Off;
            return is_off.then(|| "Delegates have no powers while contracts are off".to_owned());
        }
    };
    Some(format!(
        "The account {} {lack}. Ask the asset's office {office} to run `quorate tx delegate`",
        name(actor)
    ))
}

const fn registry_permission(call: &RegistryCall) -> Option<&'static str> {
    match call {
        RegistryCall::Admit(_) => {
            Some("Only an admin can admit a wallet, and its address must not be reserved")
        }
        RegistryCall::Dismiss(_) => Some(
            "A chain admin can dismiss an account. The admins of its organisation can do so only on an open chain with \
             explicit consent",
        ),
        RegistryCall::ControlAsset(..) => {
            Some("The sender must be the asset's issuer and have the role issuer")
        }
        _ => None,
    }
}

/// Names the account's organisation, and the parties that a change of its membership needs.
fn registry_parties(node: &Client, actor: AccountId, call: &RegistryCall) -> Option<String> {
    let (account, rule) = match *call {
        RegistryCall::Consent(_) => (actor, "It can consent only to that one"),
        RegistryCall::Move(account, Some(_)) => (
            account,
            "It signs a move to another one together with a chain admin, or with an admin of each organisation",
        ),
        RegistryCall::Move(account, None) => (
            account,
            "It signs together with a chain admin. On an open chain, an admin of its organisation can sign instead",
        ),
        RegistryCall::Dismiss(account) => {
            (account, "If it has consented, it must sign, so use `quorate tx move-account --leave`")
        }
        _ => return None,
    };
    Some(match node.account(account).ok()?.organisation {
        Some(organisation) => {
            format!("The account {} is in the organisation {organisation}. {rule}", name(account))
        }
        None => format!(
            "The account {} has no organisation. To join one, it signs with an admin of it",
            name(account)
        ),
    })
}

fn closing_obstacle(node: &Client, account: AccountId) -> Option<String> {
    node.ask(&RegistrySettings::new()).ok().filter(|settings| settings.value.installed)?;
    if node.ask(&HoldsOf::new(account, 0)).ok()?.value.total > 0 {
        return Some(format!(
            "The account is a party to holds that are not paid yet. List them with: quorate query holds {}",
            name(account)
        ));
    }
    let is_empty = node.account(account).ok()?.balances.iter().all(|balance| balance.amount.0 == 0);
    is_empty.then(|| {
        "The account has no balance, so it may hold the office of a controlled asset. Hand that over with `quorate tx \
         offer-office`"
            .to_owned()
    })
}
