//! The permissions that determine which accounts may perform which operations.
//!
//! From protocol version 2, execution consults the table [`RIGHTS`], which `quorate genesis rights`
//! and docs/reference/instructions.md also show. `permitted_in_version_1` implements the coarser
//! permissions of version 1.

use super::admins::{self, is_chain_admin};
use super::pending_state::{Draft, Outcome, ensure};
use super::wallets::{is_contract, is_system, is_wallet};
use quorate_types::ids::{AccountId, OrganisationId};
use quorate_types::receipt::ExecutionError;
use quorate_types::state::membership::{has_consented, has_inactive_organisation, holds_office, is_marked};
use quorate_types::state::{Account, AccountStatus, Roles, Standing, StateReader};

/// An operation that requires a permission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// Create, freeze, unfreeze, close or reopen an organisation.
    Organisations,
    /// Create an account that has an organisation, or roles other than `member`.
    Register,
    /// Create an ordinary account (role `member`) without an organisation.
    RegisterMember,
    /// Assign an account without an organisation to one.
    SetOrganisation,
    /// Replace an account's keys.
    SetKeys,
    /// Change an account's roles, except for `issuer` and `deployer`.
    SetRoles,
    /// Grant or revoke the `issuer` or `deployer` role.
    SetIssuer,
    /// Freeze an account.
    Freeze,
    /// Unfreeze an account.
    Thaw,
    /// Close an account that holds no assets.
    Close,
    /// Transfer or burn an account's assets.
    Spend,
    /// Create an asset.
    CreateAsset,
    /// Mint more of an asset.
    Mint,
    /// Freeze a holder of an asset.
    FreezeHolder,
    /// Unfreeze a holder of an asset.
    ThawHolder,
    /// Write a data entry.
    PutData,
    /// Delete a data entry.
    DeleteData,
    /// Transfer a data entry to another account.
    TransferData,
}

/// The relationship of the acting account to the account, asset or data entry that an operation affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    /// The affected account itself.
    Itself,
    /// Any account that can send transactions, whether or not it has the role `member`, if the chain
    /// parameter `open` allows creating accounts without an admin.
    Member,
    /// Any account with the `issuer` role.
    Issuer,
    /// An admin of the affected account's organisation, once the account has sent a transaction or has agreed
    /// to be managed by that organisation.
    OrganisationAdmin,
    /// An organisation admin as in [`Self::OrganisationAdmin`], unless the affected account is an issuer or
    /// a deployer.
    OrganisationAdminAbove,
    /// An organisation admin as in [`Self::OrganisationAdmin`], unless a chain admin froze the affected
    /// account.
    OrganisationAdminWhoFroze,
    /// A chain admin, which is an admin without an organisation.
    ChainAdmin,
    /// The asset's issuer, if the asset was created as mintable or freezable, respectively.
    AssetIssuer,
    /// The data entry's owner, or the account in whose key namespace the entry lies if the entry does not
    /// exist yet.
    Owner,
    /// The account in whose key namespace the data entry lies, if the account that owns the entry is closed.
    NamespaceOfClosed,
    /// An admin who manages the data entry's owner, if that owner is closed.
    AdminOfClosed,
}

/// A row of the permissions table, with an operation and the accounts that may perform it.
#[derive(Clone, Copy, Debug)]
pub struct Right {
    /// The operation that the row permits.
    pub act: Act,
    /// A description of the operation, for display.
    pub what: &'static str,
    /// The accounts that may perform the operation. Matching one of them is sufficient.
    pub who: &'static [Who],
}

const fn right(act: Act, what: &'static str, who: &'static [Who]) -> Right {
    Right { act, what, who }
}

/// The permissions from protocol version 2 on, as `quorate genesis rights` prints them. An account may
/// perform one of these operations only if the table lists it.
pub static RIGHTS: [Right; 18] = [
    right(Act::Organisations, "create, freeze, close or reopen an organisation", &[Who::ChainAdmin]),
    right(Act::Register, "create an account", &[Who::OrganisationAdmin, Who::ChainAdmin]),
    right(Act::RegisterMember, "create a member without an organisation", &[Who::Member, Who::ChainAdmin]),
    right(Act::SetOrganisation, "assign an account without an organisation to one", &[Who::ChainAdmin]),
    right(
        Act::SetKeys,
        "replace an account's keys",
        &[Who::Itself, Who::OrganisationAdminAbove, Who::ChainAdmin],
    ),
    right(
        Act::SetRoles,
        "change an account's roles, except for issuer",
        &[Who::OrganisationAdmin, Who::ChainAdmin],
    ),
    right(Act::SetIssuer, "grant or revoke the issuer role", &[Who::ChainAdmin]),
    right(Act::Freeze, "freeze an account", &[Who::OrganisationAdmin, Who::ChainAdmin]),
    right(Act::Thaw, "unfreeze an account", &[Who::OrganisationAdminWhoFroze, Who::ChainAdmin]),
    right(
        Act::Close,
        "close an account that holds no assets",
        &[Who::Itself, Who::OrganisationAdmin, Who::ChainAdmin],
    ),
    right(Act::Spend, "transfer or burn an account's assets", &[Who::Itself]),
    right(Act::CreateAsset, "create an asset", &[Who::Issuer]),
    right(Act::Mint, "mint an asset", &[Who::AssetIssuer]),
    right(Act::FreezeHolder, "freeze a holder of an asset", &[Who::AssetIssuer]),
    right(Act::ThawHolder, "unfreeze a holder of an asset", &[Who::AssetIssuer, Who::ChainAdmin]),
    right(Act::PutData, "write a data entry", &[Who::Owner, Who::NamespaceOfClosed]),
    right(Act::DeleteData, "delete a data entry", &[Who::Owner, Who::NamespaceOfClosed, Who::AdminOfClosed]),
    right(Act::TransferData, "transfer a data entry to another account", &[Who::Owner]),
];

impl Who {
    /// Returns a description of the accounts that this value stands for, for display.
    #[must_use]
    pub const fn words(self) -> &'static str {
        match self {
            Self::Itself => "the account itself",
            Self::Member => "any member, if the chain is open",
            Self::Issuer => "issuers",
            Self::OrganisationAdmin => "admins of the account's organisation",
            Self::OrganisationAdminAbove => {
                "admins of the account's organisation, unless the account is an issuer"
            }
            Self::OrganisationAdminWhoFroze => {
                "admins of the account's organisation, unless a chain admin froze the account"
            }
            Self::ChainAdmin => "chain admins",
            Self::AssetIssuer => "the asset's issuer, if the asset allows it",
            Self::Owner => "the entry's owner (for a new entry, the namespace's account)",
            Self::NamespaceOfClosed => "the namespace's account, if the owner is closed",
            Self::AdminOfClosed => "the owner's admins, if the owner is closed",
        }
    }
}

/// Returns whether the permissions table allows an operation. `is` tests whether the actor belongs
/// to one of the table's categories of accounts.
pub(super) fn permitted(act: Act, is: impl Fn(Who) -> bool) -> bool {
    RIGHTS.iter().any(|right| right.act == act && right.who.iter().any(|who| is(*who)))
}

/// Returns the account for which an instruction acts. It always exists, because validation rejects unknown
/// actors. An independent account can act while its organisation is not active, but lacks the role `admin` then (V7).
pub(super) fn acting<R: StateReader>(draft: &Draft<'_, R>, actor: AccountId) -> Outcome<Account> {
    let mut account = draft.account_entry(actor)?.ok_or(ExecutionError::UnknownAccount)?;
    if draft.explicit_consent
        && account.roles.has(Roles::ADMIN)
        && has_inactive_organisation(draft, &account)?
    {
        account.roles = account.roles.differing(Roles::ADMIN);
    }
    Ok(account)
}

/// Returns an account's standing, in which `agreed` tells whether its organisation may perform an operation on it (V7, V8).
pub(super) fn standing_for<R: StateReader>(
    draft: &Draft<'_, R>,
    act: Act,
    id: AccountId,
    account: &Account,
) -> Outcome<Standing> {
    let has_consented = has_consented(draft, id, account)?;
    let agreed = match act {
        // A suspended office may lack the role `issuer`, which otherwise protects its keys (V11).
        Act::SetKeys => has_consented && !holds_office(draft, id)?,
        _ if has_consented || draft.parameters.open => has_consented,
        Act::Freeze | Act::Thaw if draft.explicit_consent => true,
        _ => account.nonce.0 > 0 || is_marked(draft, id)?,
    };
    Ok(Standing { agreed, ..draft.standing(id)? })
}

/// Returns an account, or fails if it does not exist or is closed.
pub(super) fn living<R: StateReader>(draft: &Draft<'_, R>, id: AccountId) -> Outcome<Account> {
    let account = draft.account_entry(id)?.ok_or(ExecutionError::UnknownAccount)?;
    not_closed(&account)?;
    Ok(account)
}

/// Fails if an account is closed.
pub(super) fn not_closed(account: &Account) -> Outcome {
    ensure(account.status != AccountStatus::Closed, ExecutionError::AccountClosed)
}

/// The inputs of a permission check: the acting account and the account that its operation affects.
pub(super) struct Case<'a> {
    pub(super) actor: &'a Account,
    /// Whether the acting account is the affected account itself.
    pub(super) itself: bool,
    pub(super) account: &'a Account,
    /// The result of [`standing_for`].
    pub(super) standing: Standing,
}

impl Case<'_> {
    pub(super) fn is(&self, who: Who) -> bool {
        let organisation = is_admin_of(self.actor, self.account.organisation) && self.standing.agreed;
        match who {
            Who::Itself => self.itself,
            Who::ChainAdmin => is_chain_admin(self.actor),
            Who::OrganisationAdmin => organisation,
            Who::OrganisationAdminAbove => organisation && !self.account.roles.has_restricted(),
            Who::OrganisationAdminWhoFroze => organisation && !self.standing.frozen_by_chain,
            _ => false,
        }
    }
}

/// Fails unless the acting account may perform this operation on the given account.
pub(super) fn may<R: StateReader>(
    draft: &mut Draft<'_, R>,
    act: Act,
    actor: AccountId,
    id: AccountId,
    account: &Account,
) -> Outcome {
    let acting = acting(draft, actor)?;
    if !draft.rules.rights_table {
        return ensure(
            permitted_in_version_1(act, &acting, actor == id, account.organisation),
            ExecutionError::NotPermitted,
        );
    }
    if is_wallet(draft.rules, id) {
        let is_freeze = matches!(act, Act::Freeze | Act::Thaw) && !is_system(draft.rules, id);
        ensure(is_freeze || (act != Act::SetKeys && !is_contract(draft, id)?), ExecutionError::NotPermitted)?;
    }
    let case = Case {
        actor: &acting,
        itself: actor == id,
        account,
        standing: standing_for(draft, act, id, account)?,
    };
    ensure(permitted(act, |who| case.is(who)), ExecutionError::NotPermitted)?;
    let records_admin = draft.rules.protect_last_admin && is_chain_admin(&acting);
    if records_admin { admins::seen(draft, actor) } else { Ok(()) }
}

/// Returns whether the actor may perform this operation on an account under protocol version 1, which does
/// not use the permissions table.
fn permitted_in_version_1(
    act: Act,
    actor: &Account,
    itself: bool,
    organisation: Option<OrganisationId>,
) -> bool {
    let manages = is_chain_admin(actor) || is_admin_of(actor, organisation);
    match act {
        Act::SetKeys | Act::Close => itself || manages,
        Act::SetIssuer => is_chain_admin(actor),
        _ => manages,
    }
}

/// Fails unless the actor may create organisations and change their status.
pub(super) fn may_organise<R: StateReader>(draft: &mut Draft<'_, R>, actor: AccountId) -> Outcome {
    let acting = acting(draft, actor)?;
    let is = |who| who == Who::ChainAdmin && is_chain_admin(&acting);
    ensure(permitted(Act::Organisations, is), ExecutionError::NotPermitted)?;
    if draft.rules.protect_last_admin { admins::seen(draft, actor) } else { Ok(()) }
}

pub(super) fn is_admin_of(actor: &Account, organisation: Option<OrganisationId>) -> bool {
    actor.roles.has(Roles::ADMIN) && actor.organisation.is_some() && actor.organisation == organisation
}
