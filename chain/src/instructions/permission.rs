//! The permissions that determine which accounts may perform which operations.
//!
//! From protocol version 2, execution consults the table [`RIGHTS`], which `quorate genesis rights` and
//! docs/reference/instructions.md also show. `permitted_in_version_1` implements the coarser permissions of version 1.
//! Numbers such as V7 are rules in `docs/internals/version-4.md`.

use super::admins::{self, is_chain_admin};
use super::wallets::{is_contract, is_system, is_wallet};
use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::ids::{AccountId, OrganisationId};
use quorate_types::receipt::ExecutionError;
use quorate_types::state::membership::{has_consented, has_inactive_organisation, holds_office, is_marked};
use quorate_types::state::{Account, AccountStatus, MembershipFlags, Roles, StateReader};

/// An operation that requires a permission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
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
pub enum Relationship {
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
    pub act: Action,
    /// A description of the operation, for display.
    pub what: &'static str,
    /// The accounts that may perform the operation. Matching one of them is sufficient.
    pub who: &'static [Relationship],
}

const fn right(act: Action, what: &'static str, who: &'static [Relationship]) -> Right {
    Right { act, what, who }
}

/// The permissions from protocol version 2 on, as `quorate genesis rights` prints them. An account may
/// perform one of these operations only if the table lists it.
pub static RIGHTS: [Right; 18] = {
    use Relationship::*;
    [
        right(Action::Organisations, "create, freeze, close or reopen an organisation", &[ChainAdmin]),
        right(Action::Register, "create an account", &[OrganisationAdmin, ChainAdmin]),
        right(Action::RegisterMember, "create a member without an organisation", &[Member, ChainAdmin]),
        right(Action::SetOrganisation, "assign an account without an organisation to one", &[ChainAdmin]),
        right(Action::SetKeys, "replace an account's keys", &[Itself, OrganisationAdminAbove, ChainAdmin]),
        right(
            Action::SetRoles,
            "change an account's roles, except for issuer",
            &[OrganisationAdmin, ChainAdmin],
        ),
        right(Action::SetIssuer, "grant or revoke the issuer role", &[ChainAdmin]),
        right(Action::Freeze, "freeze an account", &[OrganisationAdmin, ChainAdmin]),
        right(Action::Thaw, "unfreeze an account", &[OrganisationAdminWhoFroze, ChainAdmin]),
        right(
            Action::Close,
            "close an account that holds no assets",
            &[Itself, OrganisationAdmin, ChainAdmin],
        ),
        right(Action::Spend, "transfer or burn an account's assets", &[Itself]),
        right(Action::CreateAsset, "create an asset", &[Issuer]),
        right(Action::Mint, "mint an asset", &[AssetIssuer]),
        right(Action::FreezeHolder, "freeze a holder of an asset", &[AssetIssuer]),
        right(Action::ThawHolder, "unfreeze a holder of an asset", &[AssetIssuer, ChainAdmin]),
        right(Action::PutData, "write a data entry", &[Owner, NamespaceOfClosed]),
        right(Action::DeleteData, "delete a data entry", &[Owner, NamespaceOfClosed, AdminOfClosed]),
        right(Action::TransferData, "transfer a data entry to another account", &[Owner]),
    ]
};

impl Relationship {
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
pub(super) fn permitted(act: Action, is: impl Fn(Relationship) -> bool) -> bool {
    RIGHTS.iter().any(|right| right.act == act && right.who.iter().any(|who| is(*who)))
}

/// Returns the account for which an instruction acts. It always exists, because validation rejects unknown actors. An
/// account that has not consented to its organisation may be able to act while that organisation is not active, but
/// lacks the role `admin` then (V7).
pub(super) fn acting(draft: &Draft<'_>, actor: AccountId) -> Outcome<Account> {
    let mut account = draft.account_entry(actor)?.ok_or(ExecutionError::UnknownAccount)?;
    if draft.explicit_consent
        && account.roles.has(Roles::ADMIN)
        && has_inactive_organisation(draft, &account)?
    {
        account.roles = account.roles.differing(Roles::ADMIN);
    }
    Ok(account)
}

/// Returns an account's flags for a permission check. Their field `agreed` tells whether the account has consented as
/// far as its organisation's admins need for this operation (V7, V8).
pub(super) fn membership_flags_for(
    draft: &Draft<'_>,
    act: Action,
    id: AccountId,
    account: &Account,
) -> Outcome<MembershipFlags> {
    let has_consented = has_consented(draft, id, account)?;
    let agreed = match act {
        // The role `issuer` protects an account's keys from its organisation. An account that holds the powers over a
        // controlled asset (the *office*) keeps that protection without the role (V11).
        Action::SetKeys => has_consented && !holds_office(draft, id)?,
        _ if has_consented || draft.parameters.open => has_consented,
        Action::Freeze | Action::Thaw if draft.explicit_consent => true,
        // A marked account has acted without consenting. On a permissioned chain, acting is enough.
        _ => account.nonce.0 > 0 || is_marked(draft, id)?,
    };
    Ok(MembershipFlags { agreed, ..draft.membership_flags(id)? })
}

/// Returns an account, or fails if it does not exist or is closed.
pub(super) fn open_account(draft: &Draft<'_>, id: AccountId) -> Outcome<Account> {
    let account = draft.account_entry(id)?.ok_or(ExecutionError::UnknownAccount)?;
    not_closed(&account)?;
    Ok(account)
}

/// Fails if an account is closed.
pub(super) fn not_closed(account: &Account) -> Outcome {
    ensure(account.status != AccountStatus::Closed, ExecutionError::AccountClosed)
}

/// The inputs of a permission check: the acting account and the account that its operation affects.
pub(super) struct PermissionQuery<'a> {
    pub(super) actor: &'a Account,
    /// Whether the acting account is the affected account itself.
    pub(super) itself: bool,
    pub(super) account: &'a Account,
    /// The result of [`membership_flags_for`].
    pub(super) membership_flags: MembershipFlags,
}

impl PermissionQuery<'_> {
    pub(super) fn is(&self, who: Relationship) -> bool {
        let organisation = is_admin_of(self.actor, self.account.organisation) && self.membership_flags.agreed;
        match who {
            Relationship::Itself => self.itself,
            Relationship::ChainAdmin => is_chain_admin(self.actor),
            Relationship::OrganisationAdmin => organisation,
            Relationship::OrganisationAdminAbove => organisation && !self.account.roles.has_restricted(),
            Relationship::OrganisationAdminWhoFroze => organisation && !self.membership_flags.frozen_by_chain,
            _ => false,
        }
    }
}

/// Fails unless the acting account may perform this operation on the given account.
pub(super) fn may(
    draft: &mut Draft<'_>,
    act: Action,
    actor: AccountId,
    id: AccountId,
    account: &Account,
) -> Outcome {
    let acting = acting(draft, actor)?;
    if !draft.rules.rights_table {
        let is_permitted = permitted_in_version_1(act, &acting, actor == id, account.organisation);
        return ensure(is_permitted, ExecutionError::NotPermitted);
    }
    if is_wallet(draft.rules, id) {
        // A wallet's key cannot be replaced, and a contract can only be frozen and thawed.
        let is_freeze = matches!(act, Action::Freeze | Action::Thaw) && !is_system(draft.rules, id);
        let is_allowed = is_freeze || (act != Action::SetKeys && !is_contract(draft, id)?);
        ensure(is_allowed, ExecutionError::NotPermitted)?;
    }
    let case = PermissionQuery {
        actor: &acting,
        itself: actor == id,
        account,
        membership_flags: membership_flags_for(draft, act, id, account)?,
    };
    ensure(permitted(act, |who| case.is(who)), ExecutionError::NotPermitted)?;
    // The state lists the chain admins that are known, so that the last one can be kept from resigning.
    let records_admin = draft.rules.protect_last_admin && is_chain_admin(&acting);
    if records_admin { admins::record(draft, actor) } else { Ok(()) }
}

/// Returns whether the actor may perform this operation on an account under protocol version 1, which does
/// not use the permissions table.
fn permitted_in_version_1(
    act: Action,
    actor: &Account,
    itself: bool,
    organisation: Option<OrganisationId>,
) -> bool {
    let manages = is_chain_admin(actor) || is_admin_of(actor, organisation);
    match act {
        Action::SetKeys | Action::Close => itself || manages,
        Action::SetIssuer => is_chain_admin(actor),
        _ => manages,
    }
}

/// Fails unless the actor may create organisations and change their status.
pub(super) fn may_organise(draft: &mut Draft<'_>, actor: AccountId) -> Outcome {
    let acting = acting(draft, actor)?;
    let is = |who| who == Relationship::ChainAdmin && is_chain_admin(&acting);
    ensure(permitted(Action::Organisations, is), ExecutionError::NotPermitted)?;
    if draft.rules.protect_last_admin { admins::record(draft, actor) } else { Ok(()) }
}

pub(super) fn is_admin_of(actor: &Account, organisation: Option<OrganisationId>) -> bool {
    actor.roles.has(Roles::ADMIN) && actor.organisation.is_some() && actor.organisation == organisation
}
