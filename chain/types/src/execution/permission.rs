//! Who may do what.
//!
//! [`RIGHTS`] is the table of version 2 of the rules: it decides, and `quorate genesis rights` and docs/LEDGER.md print it.
//! Version 1 had fewer distinctions; `first` has them.

use super::admins;
use super::draft::{Draft, Outcome};
use super::ensure;
use crate::ids::{AccountId, OrganisationId};
use crate::receipt::ExecutionError;
use crate::state::{Account, AccountStatus, Roles, Standing, StateReader};

/// Something that needs a right.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// Make, freeze, thaw, close and reopen organisations.
    Organisations,
    /// Make an account: of an organisation, or with other roles than that of a member.
    Register,
    /// Make a member without organisation.
    RegisterMember,
    /// Give an account without organisation one.
    SetOrganisation,
    /// Set an account's keys.
    SetKeys,
    /// Set its roles, but for the issuer's.
    SetRoles,
    /// Give and take the issuer's role.
    SetIssuer,
    /// Freeze an account.
    Freeze,
    /// Thaw it.
    Thaw,
    /// Close it; it holds nothing then.
    Close,
    /// Transfer, burn.
    Spend,
    /// Create an asset.
    CreateAsset,
    /// Make more of it.
    Mint,
    /// Freeze a holder of it.
    FreezeHolder,
    /// Thaw a holder of it.
    ThawHolder,
    /// Write a data entry.
    PutData,
    /// Remove it.
    DeleteData,
    /// Give it to another account.
    TransferData,
}

/// Who somebody is to whatever an act is done to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    /// The account itself: its keys.
    Itself,
    /// Any member, where the chain is open.
    Member,
    /// An issuer.
    Issuer,
    /// An admin of the account's organisation, once the account has agreed to that.
    OrganisationAdmin,
    /// The same, if it may give every role that the account has.
    OrganisationAdminAbove,
    /// The same, unless an admin of the chain froze the account.
    OrganisationAdminWhoFroze,
    /// An admin of the chain: one without organisation.
    ChainAdmin,
    /// Who issued the asset, by the asset's rules.
    AssetIssuer,
    /// Who owns the data entry; where there is none, the account that its namespace is named after.
    Owner,
    /// The account that the namespace is named after, once the owner is closed.
    NamespaceOfClosed,
    /// Who manages the owner, once that is closed.
    AdminOfClosed,
}

/// Who may do something: any of these.
#[derive(Clone, Copy, Debug)]
pub struct Right {
    /// What.
    pub act: Act,
    /// In words.
    pub what: &'static str,
    /// Who.
    pub who: &'static [Who],
}

const fn right(act: Act, what: &'static str, who: &'static [Who]) -> Right {
    Right { act, what, who }
}

/// All rights of version 2 of the rules. What is not here, nobody may.
pub static RIGHTS: [Right; 18] = [
    right(Act::Organisations, "make, freeze, close and reopen organisations", &[Who::ChainAdmin]),
    right(Act::Register, "make an account", &[Who::OrganisationAdmin, Who::ChainAdmin]),
    right(Act::RegisterMember, "make a member without organisation", &[Who::Member, Who::ChainAdmin]),
    right(Act::SetOrganisation, "give an account without organisation one", &[Who::ChainAdmin]),
    right(
        Act::SetKeys,
        "set an account's keys",
        &[Who::Itself, Who::OrganisationAdminAbove, Who::ChainAdmin],
    ),
    right(Act::SetRoles, "set its roles, but for the issuer's", &[Who::OrganisationAdmin, Who::ChainAdmin]),
    right(Act::SetIssuer, "give and take the issuer's role", &[Who::ChainAdmin]),
    right(Act::Freeze, "freeze it", &[Who::OrganisationAdmin, Who::ChainAdmin]),
    right(Act::Thaw, "thaw it", &[Who::OrganisationAdminWhoFroze, Who::ChainAdmin]),
    right(
        Act::Close,
        "close it once it holds nothing",
        &[Who::Itself, Who::OrganisationAdmin, Who::ChainAdmin],
    ),
    right(Act::Spend, "transfer and burn what it holds", &[Who::Itself]),
    right(Act::CreateAsset, "create an asset", &[Who::Issuer]),
    right(Act::Mint, "make more of it", &[Who::AssetIssuer]),
    right(Act::FreezeHolder, "freeze a holder of it", &[Who::AssetIssuer]),
    right(Act::ThawHolder, "thaw a holder of it", &[Who::AssetIssuer, Who::ChainAdmin]),
    right(Act::PutData, "write a data entry", &[Who::Owner, Who::NamespaceOfClosed]),
    right(Act::DeleteData, "remove it", &[Who::Owner, Who::NamespaceOfClosed, Who::AdminOfClosed]),
    right(Act::TransferData, "give it to another account", &[Who::Owner]),
];

impl Who {
    /// In words.
    #[must_use]
    pub const fn words(self) -> &'static str {
        match self {
            Self::Itself => "the account",
            Self::Member => "any member, where the chain is open",
            Self::Issuer => "issuers",
            Self::OrganisationAdmin => "admins of its organisation",
            Self::OrganisationAdminAbove => "admins of its organisation, unless it is an issuer",
            Self::OrganisationAdminWhoFroze => "admins of its organisation, unless a chain's admin froze it",
            Self::ChainAdmin => "the chain's admins",
            Self::AssetIssuer => "its issuer, by its rules",
            Self::Owner => "its owner; of a new one, the namespace's account",
            Self::NamespaceOfClosed => "the namespace's account, once the owner is closed",
            Self::AdminOfClosed => "who manages the owner, once that is closed",
        }
    }
}

/// Whether somebody may do this who `is` some of those whom the table names.
pub(super) fn permitted(act: Act, is: impl Fn(Who) -> bool) -> bool {
    RIGHTS.iter().any(|right| right.act == act && right.who.iter().any(|who| is(*who)))
}

/// The acting account, which is there: a transaction of an unknown one is not admitted.
pub(super) fn acting<R: StateReader>(draft: &Draft<'_, R>, actor: AccountId) -> Outcome<Account> {
    draft.account_entry(actor)?.ok_or_else(|| ExecutionError::UnknownAccount.into())
}

/// An account that is there and not closed.
pub(super) fn living<R: StateReader>(draft: &Draft<'_, R>, id: AccountId) -> Outcome<Account> {
    let account = draft.account_entry(id)?.ok_or(ExecutionError::UnknownAccount)?;
    not_closed(&account)?;
    Ok(account)
}

/// Fails if an account is closed.
pub(super) fn not_closed(account: &Account) -> Outcome {
    ensure(account.status != AccountStatus::Closed, ExecutionError::AccountClosed)
}

/// Somebody, and the account that he would do something to.
pub(super) struct Case<'a> {
    pub(super) actor: &'a Account,
    /// Whether they are one.
    pub(super) itself: bool,
    pub(super) account: &'a Account,
    pub(super) standing: Standing,
}

impl Case<'_> {
    pub(super) fn is(&self, who: Who) -> bool {
        let agreed = self.account.nonce.0 > 0 || self.standing.agreed;
        let organisation = is_admin_of(self.actor, self.account.organisation) && agreed;
        match who {
            Who::Itself => self.itself,
            Who::ChainAdmin => is_chain_admin(self.actor),
            Who::OrganisationAdmin => organisation,
            Who::OrganisationAdminAbove => organisation && !self.account.roles.has(Roles::ISSUER),
            Who::OrganisationAdminWhoFroze => organisation && !self.standing.frozen_by_chain,
            _ => false,
        }
    }
}

/// Fails unless the actor may do this to an account.
pub(super) fn may<R: StateReader>(
    draft: &mut Draft<'_, R>,
    act: Act,
    actor: AccountId,
    id: AccountId,
    account: &Account,
) -> Outcome {
    let acting = acting(draft, actor)?;
    if !draft.rules.switches().rights_table {
        return ensure(
            permitted_in_version_1(act, &acting, actor == id, account.organisation),
            ExecutionError::NotPermitted,
        );
    }
    let case = Case { actor: &acting, itself: actor == id, account, standing: draft.standing(id)? };
    ensure(permitted(act, |who| case.is(who)), ExecutionError::NotPermitted)?;
    let records_admin = draft.rules.switches().protect_last_admin && is_chain_admin(&acting);
    if records_admin { admins::seen(draft, actor) } else { Ok(()) }
}

/// Returns whether the actor may do this to an account when `rights_table` is off.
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

/// Fails unless the actor may do this to organisations.
pub(super) fn may_organise<R: StateReader>(draft: &mut Draft<'_, R>, actor: AccountId) -> Outcome {
    let acting = acting(draft, actor)?;
    let is = |who| who == Who::ChainAdmin && is_chain_admin(&acting);
    ensure(permitted(Act::Organisations, is), ExecutionError::NotPermitted)?;
    if draft.rules.switches().protect_last_admin { admins::seen(draft, actor) } else { Ok(()) }
}

pub(super) fn is_chain_admin(account: &Account) -> bool {
    account.roles.has(Roles::ADMIN) && account.organisation.is_none()
}

fn is_admin_of(actor: &Account, organisation: Option<OrganisationId>) -> bool {
    actor.roles.has(Roles::ADMIN) && actor.organisation.is_some() && actor.organisation == organisation
}
