//! Executes the instructions that manage organisations and accounts.
//!
//! An organisation's admins have full power over an account only once it has *consented*, by signing or acting. A
//! *chain admin* has no organisation and manages all accounts. A *wallet* is an account that is identified by an
//! Ethereum address. On an *open* chain, accounts can be created without an admin. Numbers such as V7 are rules in
//! `docs/internals/version-4.md`.

use super::admins::{self, is_chain_admin};
use super::consent::set_agreed;
use super::permission::{
    Action, PermissionQuery, Relationship, acting, may, may_organise, not_closed, open_account, permitted,
};
use super::wallets::{check_name, is_contract, is_wallet, with_effective_keys};
use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::check_registrable;
use quorate_types::ids::{AccountId, OrganisationId, PublicKey};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::rules::Limits;
use quorate_types::state::{
    ACCOUNT_KEYS_MAX, Account, AccountKey, AccountStatus, MembershipFlags, Organisation, Roles, StateKey,
    StateReader, StateValue, check_keys,
};
use quorate_types::transaction::Transaction;
use quorate_types::validator::NAME_BYTES_MAX;

pub(super) fn register_organisation(
    draft: &mut Draft<'_>,
    actor: AccountId,
    organisation: OrganisationId,
    name: &Text<NAME_BYTES_MAX>,
) -> Outcome {
    may_organise(draft, actor)?;
    ensure(draft.organisation_entry(organisation)?.is_none(), ExecutionError::OrganisationExists)?;
    check_registrable(PublicKey(organisation.0)).map_err(|_| ExecutionError::WeakKey)?;
    draft.put_organisation(organisation, Organisation::new(name.clone()))?;
    draft.emit(Event::OrganisationRegistered { organisation });
    Ok(())
}

pub(super) fn set_organisation_status(
    draft: &mut Draft<'_>,
    actor: AccountId,
    organisation: OrganisationId,
    status: AccountStatus,
) -> Outcome {
    may_organise(draft, actor)?;
    let mut entry = draft.organisation_entry(organisation)?.ok_or(ExecutionError::UnknownOrganisation)?;
    let may_change = draft.rules.reopen_organisations || entry.status != AccountStatus::Closed;
    ensure(may_change, ExecutionError::OrganisationClosed)?;
    entry.status = status;
    draft.put_organisation(organisation, entry)?;
    draft.authority_changed = true;
    draft.emit(Event::OrganisationStatusSet { organisation, status });
    Ok(())
}

/// Registers an account. `is_signed` tells whether its key has signed the registration, which is its consent.
pub(super) fn register(
    draft: &mut Draft<'_>,
    actor: AccountId,
    id: AccountId,
    organisation: Option<OrganisationId>,
    roles: Roles,
    is_signed: bool,
) -> Outcome {
    let acting = acting(draft, actor)?;
    let account = Account::new(organisation, roles);
    let is_plain_member = draft.parameters.open && organisation.is_none() && roles == Roles::MEMBER;
    let anyone_may = permitted(Action::RegisterMember, |who| who == Relationship::Member && is_plain_member);
    // The account does not exist yet, so its consent cannot be required.
    let membership_flags = MembershipFlags { agreed: true, frozen_by_chain: false };
    let case = PermissionQuery { actor: &acting, itself: false, account: &account, membership_flags };
    let issues = !roles.has_restricted() || permitted(Action::SetIssuer, |who| case.is(who));
    let managed = permitted(Action::Register, |who| case.is(who)) && issues;
    ensure(anyone_may || managed, ExecutionError::NotPermitted)?;
    // Without this check, an organisation could register a stranger's address without a role that may send, and so lock
    // the money that the address receives (V7).
    let locks = draft.explicit_consent && draft.parameters.open && !roles.transact();
    ensure(!locks || is_signed || is_chain_admin(&acting), ExecutionError::NotPermitted)?;
    check_organisation_not_closed(draft, organisation)?;
    let admin = is_chain_admin(&account);
    match draft.account_entry(id)? {
        None => create_account(draft, actor, id, account)?,
        Some(existing) => {
            // On an open chain, a payment creates the account with the role `member`. If it has no role, a chain admin
            // has removed it, so only a chain admin may undo that.
            let may_adopt = if draft.parameters.open { is_chain_admin(&acting) } else { managed };
            ensure(may_adopt && is_adoptable(draft, id, &existing)?, ExecutionError::AccountExists)?;
            adopt(draft, id, Account { organisation, roles, ..existing })?;
        }
    }
    if draft.rules.organisation_consent && organisation.is_some() && is_signed {
        set_agreed(draft, id, true)?;
    }
    if admin && draft.rules.protect_last_admin { admins::record(draft, id) } else { Ok(()) }
}

/// Returns whether an account is a wallet that exists only because it has received a payment (V8).
fn is_adoptable(draft: &Draft<'_>, id: AccountId, account: &Account) -> Outcome<bool> {
    let rules = draft.rules;
    let is_unused = account.nonce.0 == 0 && account.roles == Roles::NONE && account.organisation.is_none();
    Ok(rules.adopt_wallets
        && is_wallet(rules, id)
        && is_unused
        && account.status == AccountStatus::Active
        && !is_contract(draft, id)?)
}

/// Registers an account that already exists, because it has received a payment. It keeps its balances.
fn adopt(draft: &mut Draft<'_>, id: AccountId, account: Account) -> Outcome {
    check_name(draft.rules, PublicKey(id.0))?;
    let Account { organisation, roles, .. } = account;
    if let Some(organisation) = organisation {
        draft.charge_organisation(organisation, account.quota.state_bytes)?;
    }
    put_managed(draft, id, account, Event::AccountRegistered { account: id, organisation, roles })
}

/// Fails if the organisation does not exist or is closed. Succeeds if no organisation is given.
fn check_organisation_not_closed(draft: &Draft<'_>, organisation: Option<OrganisationId>) -> Outcome {
    let Some(organisation) = organisation else { return Ok(()) };
    let entry = draft.organisation_entry(organisation)?.ok_or(ExecutionError::UnknownOrganisation)?;
    ensure(entry.status != AccountStatus::Closed, ExecutionError::OrganisationClosed)
}

/// Creates an account, and charges its size to the storage quota of `payer`.
pub(super) fn create_account(
    draft: &mut Draft<'_>,
    payer: AccountId,
    id: AccountId,
    mut account: Account,
) -> Outcome {
    // A key's *name* is its 32-byte identifier, and not every value can be one.
    check_name(draft.rules, PublicKey(id.0))?;
    if draft.rules.new_accounts_start_without_quota {
        // Otherwise, anyone could obtain more work quota by creating accounts.
        account.quota = Limits::of_account(draft.parameters).empty(draft.timestamp_ms);
    }
    let organisation = account.organisation;
    let roles = account.roles;
    draft.put_paid(StateKey::Account(id), Some(StateValue::Account(account)), payer, None)?;
    draft.emit(Event::AccountRegistered { account: id, organisation, roles });
    Ok(())
}

pub(super) fn set_organisation(
    draft: &mut Draft<'_>,
    actor: AccountId,
    id: AccountId,
    organisation: OrganisationId,
    transaction: &Transaction,
) -> Outcome {
    let mut account = open_account(draft, id)?;
    may(draft, Action::SetOrganisation, actor, id, &account)?;
    ensure(account.organisation.is_none(), ExecutionError::NotPermitted)?;
    // A chain admin may give up that position only if another active one is known.
    admins::ensure_another(draft, actor, id)?;
    check_organisation_not_closed(draft, Some(organisation))?;
    // An account that has sent a transaction must sign. Any other account can consent later, and
    // until then the organisation has no power over it.
    let agreed = with_effective_keys(draft.rules, id, account.clone()).authorises(id, transaction.signers());
    ensure(agreed || account.nonce.0 == 0, ExecutionError::Unauthorised)?;
    if draft.rules.system_contracts && !agreed && account.status == AccountStatus::Frozen {
        // The organisation could otherwise thaw the account, because a freeze without an organisation is not recorded (V8).
        draft.put_membership_flags(
            id,
            MembershipFlags { frozen_by_chain: true, ..draft.membership_flags(id)? },
        )?;
    }
    account.organisation = Some(organisation);
    let bytes = account.quota.state_bytes;
    draft.put_account(id, account)?;
    draft.charge_organisation(organisation, bytes)?;
    if agreed {
        set_agreed(draft, id, true)?;
    }
    draft.authority_changed = true;
    draft.emit(Event::AccountOrganisationSet { account: id, organisation });
    Ok(())
}

/// Moves an account to another organisation or to none, once all parties have agreed (V9).
pub(super) fn set_membership(draft: &mut Draft<'_>, id: AccountId, to: Option<OrganisationId>) -> Outcome {
    admins::ensure_another(draft, id, id)?;
    let mut account = open_account(draft, id)?;
    // Without an organisation, an admin would be a chain admin.
    if account.roles.has(Roles::ADMIN) {
        account.roles = account.roles.differing(Roles::ADMIN) | Roles::MEMBER;
        draft.emit(Event::AccountRolesSet { account: id, roles: account.roles });
    }
    let bytes = account.quota.state_bytes;
    if let Some(from) = account.organisation
        && let Some(mut organisation) = draft.organisation_entry(from)?
    {
        organisation.quota.state_bytes = organisation.quota.state_bytes.saturating_sub(bytes);
        draft.put_organisation(from, organisation)?;
    }
    if let Some(organisation) = to {
        draft.charge_organisation(organisation, bytes)?;
        draft.emit(Event::AccountOrganisationSet { account: id, organisation });
    }
    draft.put_account(id, Account { organisation: to, ..account })?;
    draft.authority_changed = true;
    set_agreed(draft, id, to.is_some())
}

pub(super) fn set_keys(
    draft: &mut Draft<'_>,
    actor: AccountId,
    id: AccountId,
    keys: &List<AccountKey, 0, ACCOUNT_KEYS_MAX>,
    threshold: u16,
) -> Outcome {
    let mut account = open_account(draft, id)?;
    may(draft, Action::SetKeys, actor, id, &account)?;
    check_keys(keys, threshold).map_err(|_| ExecutionError::BadKeys)?;
    keys.iter().try_for_each(|key| check_name(draft.rules, key.key))?;
    let before = std::mem::replace(&mut account.keys, keys.clone());
    account.threshold = threshold;
    put_managed(draft, id, account, Event::AccountKeysSet { account: id })?;
    if !draft.rules.charge_for_account_keys {
        return Ok(());
    }
    // The account's creator paid only for the entry without keys, so the account pays for its keys.
    let bytes = |keys: &[AccountKey]| size_of_val(keys) as u64;
    draft.charge_state(id, bytes(&before), bytes(keys))
}

pub(super) fn set_roles(draft: &mut Draft<'_>, actor: AccountId, id: AccountId, roles: Roles) -> Outcome {
    let mut account = open_account(draft, id)?;
    may(draft, Action::SetRoles, actor, id, &account)?;
    if account.roles.differing(roles).has_restricted() {
        may(draft, Action::SetIssuer, actor, id, &account)?;
    }
    if !roles.has(Roles::ADMIN) {
        admins::ensure_another(draft, actor, id)?;
    }
    account.roles = roles;
    let admin = is_chain_admin(&account);
    put_managed(draft, id, account, Event::AccountRolesSet { account: id, roles })?;
    if admin && draft.rules.protect_last_admin { admins::record(draft, id) } else { Ok(()) }
}

pub(super) fn set_status(
    draft: &mut Draft<'_>,
    actor: AccountId,
    id: AccountId,
    status: AccountStatus,
) -> Outcome {
    let mut account = open_account(draft, id)?;
    let act = match status {
        AccountStatus::Active => Action::Thaw,
        AccountStatus::Frozen => Action::Freeze,
        AccountStatus::Closed => Action::Close,
    };
    may(draft, act, actor, id, &account)?;
    if status == AccountStatus::Closed {
        ensure(account.balance.0 == 0 && account.holdings == 0, ExecutionError::HoldsAssets)?;
        super::controls::check_closable(draft, id)?;
    }
    if status != AccountStatus::Active {
        admins::ensure_another(draft, actor, id)?;
    }
    let rules = draft.rules;
    // An account that was removed from its organisation while frozen still has the flag `frozen_by_chain`, which must
    // be cleared when the freeze ends.
    let ends_freeze = rules.system_contracts && status != AccountStatus::Frozen;
    if rules.record_chain_admin_freezes && (account.organisation.is_some() || ends_freeze) {
        let membership_flags = draft.membership_flags(id)?;
        let by_chain = membership_flags.frozen_by_chain || is_chain_admin(&acting(draft, actor)?);
        let frozen_by_chain = status == AccountStatus::Frozen && by_chain;
        if membership_flags.frozen_by_chain != frozen_by_chain {
            draft.put_membership_flags(id, MembershipFlags { frozen_by_chain, ..membership_flags })?;
        }
    }
    account.status = status;
    put_managed(draft, id, account, Event::AccountStatusSet { account: id, status })
}

/// Makes an account a chain admin, who manages all accounts and organisations. Block validation has already
/// verified the validators' approvals.
pub(super) fn name_admin(draft: &mut Draft<'_>, actor: AccountId, id: AccountId) -> Outcome {
    match draft.account_entry(id)? {
        None => create_account(draft, actor, id, Account::new(None, Roles::ADMIN | Roles::MEMBER))?,
        Some(account) => {
            not_closed(&account)?;
            ensure(account.organisation.is_none(), ExecutionError::NotPermitted)?;
            ensure(!is_contract(draft, id)?, ExecutionError::NotPermitted)?;
            let status = AccountStatus::Active;
            let roles = account.roles | Roles::ADMIN;
            draft.put_account(id, Account { status, roles, ..account })?;
        }
    }
    admins::record(draft, id)?;
    // Recording the time of this governance proposal invalidates earlier approvals, except those of validator set changes.
    draft.put_decided()?;
    draft.authority_changed = true;
    draft.emit(Event::AdminNamed { account: id });
    Ok(())
}

/// Stores an account whose keys, roles or status have changed, and emits the event for that change. The authorisation
/// of all later transactions in the block is then checked again.
fn put_managed(draft: &mut Draft<'_>, id: AccountId, account: Account, event: Event) -> Outcome {
    draft.put_account(id, account)?;
    draft.authority_changed = true;
    draft.emit(event);
    Ok(())
}
