//! Executes the calls of the registry (V5 to V10). The registry looks like a contract, but is native code. It changes
//! chain settings and accounts' organisations, and gives an issuer powers over its asset. The address that holds those
//! powers is the asset's *office*.
//!
//! The numbered rules are in `docs/internals/`: `version-4.md` (V5) and `services.md` (S1).

use super::accounts::{register, set_membership};
use super::admins::is_chain_admin;
use super::assets::issued_by;
use super::consent::set_agreed;
use super::controls::count_office;
use super::links::put_link;
use super::permission::{acting, is_admin_of, open_account};
use super::slots::write_slot;
use crate::engine::{Call, Effects, Run, RunResult};
use crate::pending_state::{Abort, Draft, ensure};
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::solidity::mapped;
use quorate_types::contracts::{Log, REGISTRY, account_address, selector};
use quorate_types::decision::{Approvals, check_approvals};
use quorate_types::ids::{AccountId, Address, Digest, OrganisationId, Word};
use quorate_types::installation::service_entries;
use quorate_types::receipt::ExecutionError;
use quorate_types::registry::{CALL_GAS, RegistryCall, Setting, organisation_word};
use quorate_types::rules::intrinsic_gas;
use quorate_types::state::controls::{APPROVED_SLOT, CAP_SLOT, CONTROLS_SLOT};
use quorate_types::state::membership::is_marked;
use quorate_types::state::{
    AccountStatus, ContractReader, Controls, Power, Powers, Roles, StateError, StateKey, StateReader,
    code_bytes_max, has_consented,
};

/// The reason why a call of the registry fails.
enum Failure {
    /// The call fails with an ordinary receipt error, or the state cannot be read.
    Stopped(Abort),
    /// The call reverts with the error of `Registry.sol` that has this signature.
    Reverted(&'static str),
}

impl<T: Into<Abort>> From<T> for Failure {
    fn from(stop: T) -> Self {
        Self::Stopped(stop.into())
    }
}

fn require(holds: bool, error: &'static str) -> Result<(), Failure> {
    if holds { Ok(()) } else { Err(Failure::Reverted(error)) }
}

/// The log of a successful call, if it has one.
type Logged = Result<Option<Log>, Failure>;

fn log(signature: &str, indexed: &[Word], data: &[u8]) -> Logged {
    let topics = List::new([&[Word::keccak(signature.as_bytes())], indexed].concat());
    let (Ok(topics), Ok(data)) = (topics, Bytes::new(data.to_vec())) else {
        return Err(ExecutionError::EngineFault.into());
    };
    Ok(Some(Log::new(REGISTRY, topics, data)))
}

/// Executes a call. `parties` are the actors of all steps of the transaction that make this same call.
pub(super) fn run(
    draft: &mut Draft<'_>,
    actor: AccountId,
    call: &Call<'_>,
    parties: &[AccountId],
) -> Result<Run, StateError> {
    let decoded = RegistryCall::decode(call.input).filter(|_| call.value == Word::ZERO);
    let gas = intrinsic_gas(call.input, false, &call.access_list)
        + decoded.as_ref().map_or(CALL_GAS, RegistryCall::gas);
    if call.gas < gas {
        return Ok(Run::new(call.gas, call.gas, RunResult::Halted("out of gas".into())));
    }
    let logged = match decoded {
        None => Err(Failure::Reverted("InvalidCall()")),
        Some(RegistryCall::SetSetting(setting, approvals)) => set_setting(draft, setting, &approvals),
        Some(RegistryCall::Admit(wallet)) => admit(draft, actor, wallet),
        Some(RegistryCall::Consent(organisation)) => consent(draft, actor, organisation),
        Some(RegistryCall::Move(account, to)) if account == actor => move_account(draft, actor, to, parties),
        Some(RegistryCall::Move(account, _)) => {
            require(parties.contains(&account), "AgreementMissing()").map(|()| None)
        }
        Some(RegistryCall::Dismiss(account)) => dismiss(draft, actor, account),
        Some(RegistryCall::ControlAsset(token, powers)) => control_asset(draft, actor, token, powers),
    };
    let result = match logged {
        Ok(log) => RunResult::Success(Effects { logs: log.into_iter().collect(), ..Effects::default() }),
        Err(Failure::Reverted(error)) => RunResult::Reverted(selector(error).to_vec()),
        Err(Failure::Stopped(Abort::Failed(error))) => RunResult::Refused(error),
        Err(Failure::Stopped(Abort::State(error))) => return Err(error),
    };
    Ok(Run::new(gas, gas, result))
}

fn set_setting(draft: &mut Draft<'_>, setting: Setting, approvals: &Approvals) -> Logged {
    if let Setting::CodeBytesMax(bytes) = setting {
        // V15: the limit never falls, because V17 relies on all stored code being within it.
        require(bytes as usize >= code_bytes_max(&*draft)?, "InvalidCall()")?;
    }
    let chain = draft.required_chain_id()?;
    let (_, set) = draft.validators_entry()?;
    let last = draft.rules_entry()?.decided;
    let now = draft.timestamp_ms;
    let checked = check_approvals(approvals, &set, None, last, now, |approval| {
        approval.time_ms <= now && setting.is_approved_by(approval, chain, &set)
    });
    require(checked.is_ok(), "InvalidApprovals()")?;
    // This records the block's time as `decided`, which invalidates the earlier approvals of settings.
    draft.put_decided()?;
    draft.contracts.setting = Some(setting);
    let [name, value] = setting.words();
    log("SettingChanged(bytes32,uint256)", &[name], &value.0)
}

/// Stores the setting that the block has changed, if any.
pub(crate) fn end_block(draft: &mut Draft<'_>) -> Result<(), StateError> {
    let Some(setting) = draft.contracts.setting else { return Ok(()) };
    // `set_setting` has set `decided` to the block's time. If a later step failed that transaction, this was rolled
    // back, and the setting must not be stored.
    if draft.rules_entry()?.decided != draft.timestamp_ms {
        return Ok(());
    }
    if matches!(setting, Setting::Service(_)) {
        // The service's address gets code that reverts, so that a contract's call of it fails (S1).
        draft.put_all(service_entries(|id| draft.account_entry(id))?)?;
    }
    let [name, value] = setting.words();
    draft.put_registry_word(name, value)
}

fn admit(draft: &mut Draft<'_>, actor: AccountId, wallet: Address) -> Logged {
    let organisation = acting(draft, actor)?.organisation;
    register(draft, actor, wallet.account(), organisation, Roles::MEMBER, false)?;
    log("Admitted(address,bytes32)", &[wallet.into(), organisation_word(organisation)], &[])
}

/// Fails unless an organisation is active. An account would lock its money by joining a frozen or closed one.
fn require_active(draft: &Draft<'_>, id: OrganisationId) -> Result<(), Failure> {
    let organisation = draft.organisation_entry(id)?.ok_or(ExecutionError::UnknownOrganisation)?;
    require(organisation.status == AccountStatus::Active, "WrongOrganisation()")
}

fn consent(draft: &mut Draft<'_>, actor: AccountId, organisation: OrganisationId) -> Logged {
    require(acting(draft, actor)?.organisation == Some(organisation), "WrongOrganisation()")?;
    require_active(draft, organisation)?;
    set_agreed(draft, actor, true)?;
    log("Consented(bytes32,bytes32)", &[Word(actor.0), Word(organisation.0)], &[])
}

fn move_account(
    draft: &mut Draft<'_>,
    id: AccountId,
    to: Option<OrganisationId>,
    parties: &[AccountId],
) -> Logged {
    let account = acting(draft, id)?;
    let from = account.organisation;
    require(from != to, "WrongOrganisation()")?;
    to.map_or(Ok(()), |to| require_active(draft, to))?;
    let parties = parties.iter().map(|party| acting(draft, *party)).collect::<Result<Vec<_>, _>>()?;
    let agrees =
        |organisation| parties.iter().any(|party| is_chain_admin(party) || is_admin_of(party, organisation));
    let is_open = draft.parameters.open;
    let may_arrive = agrees(to) || (is_open && to.is_none());
    let may_leave = agrees(from) || (is_open && !has_consented(draft, id, &account)?);
    require(may_arrive && may_leave, "AgreementMissing()")?;
    set_membership(draft, id, to)?;
    log_move(id, from, to)
}

fn dismiss(draft: &mut Draft<'_>, actor: AccountId, id: AccountId) -> Logged {
    let account = open_account(draft, id)?;
    require(account.organisation.is_some(), "WrongOrganisation()")?;
    require(!has_consented(draft, id, &account)?, "AgreementMissing()")?;
    let admin = acting(draft, actor)?;
    // With `explicit_consent`, or once it is marked as having acted without consent, an account can act without ever
    // consenting. Its organisation has no other way to remove it.
    let is_unmanaged = draft.parameters.open && (draft.explicit_consent || is_marked(draft, id)?);
    let may = is_chain_admin(&admin) || (is_unmanaged && is_admin_of(&admin, account.organisation));
    ensure(may, ExecutionError::NotPermitted)?;
    set_membership(draft, id, None)?;
    log_move(id, account.organisation, None)
}

fn log_move(id: AccountId, from: Option<OrganisationId>, to: Option<OrganisationId>) -> Logged {
    log("Moved(bytes32,bytes32,bytes32)", &[Word(id.0), organisation_word(from), organisation_word(to)], &[])
}

fn control_asset(draft: &mut Draft<'_>, actor: AccountId, token: Address, powers: Powers) -> Logged {
    require(draft.contracts_entry()?.settings.is_enabled(), "ContractsDisabled()")?;
    let id = draft.linked_asset(token)?.ok_or(ExecutionError::UnknownAsset)?;
    require(Controls::read(draft, token)?.is_none(), "AlreadyControlled()")?;
    let asset = issued_by(draft, actor, id)?;
    ensure(
        asset.rules.freeze && (asset.rules.mint || !powers.has(Power::Mint)),
        ExecutionError::AgainstRules,
    )?;
    require(draft.amount(actor, id)? == asset.supply, "SupplyNotHeld()")?;
    let office = account_address(actor);
    if office.is_reserved() {
        put_link(draft, actor, office, Digest(actor.0))?;
    }
    let slots = [
        (CONTROLS_SLOT.into(), Controls::initial_word(office, powers, asset.rules.burn)),
        (CAP_SLOT.into(), asset.supply_max.map_or(u128::MAX, |cap| cap.0).into()),
        (mapped(APPROVED_SLOT, office), u128::from(powers.has(Power::Approve)).into()),
    ];
    for (slot, value) in slots.into_iter().filter(|(_, value)| *value != Word::ZERO) {
        let bytes = write_slot(draft, actor, StateKey::Slot(token, slot), value)?;
        draft.charge_state(actor, 0, bytes)?;
    }
    count_office(draft, office, 1)?;
    // This clears the cache of the last asset that was found to have no controls, which may be this one.
    draft.contracts.uncontrolled = None;
    log("AssetControlled(address,address,uint8)", &[token.into(), office.into()], &Word::from(powers).0)
}
