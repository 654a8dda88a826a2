//! Describes each instruction and each event in an English sentence.
//!
//! A new variant of `Instruction` or `Event` needs its description here.

use crate::components::formatting::{
    account_link, amount as sum, asset_link, count, data_link, full, organisation_link, readable,
};
use maud::{Markup, html};
use quorate_ledger::Reader;
use quorate_types::instruction::Instruction;
use quorate_types::receipt::Event;
use quorate_types::state::{AccountKey, AccountStatus, AssetRules, Roles};
use quorate_types::text::shown;
use quorate_types::validator::Card;
use quorate_types::{AccountId, Digest, OrganisationId, PublicKey};

/// What a transaction asks for, in two words.
pub(crate) const fn kind(instruction: &Instruction) -> &'static str {
    match instruction {
        Instruction::RegisterOrganisation { .. } => "New organisation",
        Instruction::SetOrganisationStatus { .. } => "Organisation's status",
        Instruction::RegisterAccount { .. } => "New account",
        Instruction::SetAccountKeys { .. } => "Account's keys",
        Instruction::SetAccountRoles { .. } => "Account's roles",
        Instruction::SetAccountStatus { .. } => "Account's status",
        Instruction::SetAccountOrganisation { .. } => "Account's organisation",
        Instruction::SetParameters { .. } => "Parameters and rules",
        Instruction::NameAdmin { .. } => "Admin by vote",
        Instruction::ChangeSeat { .. } => "Validator's seat",
        Instruction::Transfer { .. } => "Transfer",
        Instruction::CreateAsset { .. } => "New asset",
        Instruction::Mint { .. } => "Mint",
        Instruction::Burn { .. } => "Burn",
        Instruction::FreezeHolder { .. } => "Holder's freeze",
        Instruction::PutData { .. } => "Write data",
        Instruction::DeleteData { .. } => "Delete data",
        Instruction::TransferData { .. } => "Give data",
        Instruction::AnchorDocument { .. } => "Anchor document",
        Instruction::RequireBalance { .. }
        | Instruction::RequireData { .. }
        | Instruction::RequireHeightBelow { .. } => "Condition",
    }
}

/// What an instruction asks for in the name of `actor`; the reader knows what assets are called.
pub(crate) fn instruction(reader: &Reader, actor: AccountId, instruction: &Instruction) -> Markup {
    match instruction {
        Instruction::RegisterOrganisation { organisation: id, name } => html! {
            "Register the organisation " strong { (shown(name)) } ", " (organisation_link(*id))
        },
        Instruction::SetOrganisationStatus { organisation: id, status } => html! {
            (verb(*status)) " the organisation " (organisation_link(*id))
        },
        Instruction::RegisterAccount { account, organisation: of, roles } => html! {
            "Register the account " (account_link(*account)) " as " (role_names(*roles)) (of_organisation(*of))
        },
        Instruction::SetAccountKeys { account, keys, threshold } => html! {
            "Let " (account_link(*account)) " be acted for by " (acting_keys(keys, *threshold))
        },
        Instruction::SetAccountRoles { account, roles } => html! {
            "Make " (account_link(*account)) " " (role_names(*roles))
        },
        Instruction::SetAccountStatus { account, status } => html! {
            (verb(*status)) " the account " (account_link(*account))
        },
        Instruction::SetAccountOrganisation { account, organisation: id } => html! {
            "Let " (account_link(*account)) " act for the organisation " (organisation_link(*id))
        },
        Instruction::SetParameters { parameters: _, rules, approvals } => html! {
            "Set " a href="/explorer/parameters" { "the chain's parameters" } " and version " (rules) " of its rules" (approved(approvals.len()))
        },
        Instruction::NameAdmin { account, approvals } => html! {
            "Make " (account_link(*account)) " an admin of the chain" (approved(approvals.len()))
        },
        Instruction::ChangeSeat { leaves, card, approvals, presence: _ } => html! {
            (seat_change(*leaves, card.as_deref())) (approved(approvals.len()))
        },
        Instruction::Transfer { to, asset: of, amount, memo } => html! {
            "Transfer " (sum(reader, *amount, *of)) " from " (account_link(actor)) " to " (account_link(*to))
            @if !memo.is_empty() { ", memo " q.bytes { (readable(memo)) } }
        },
        Instruction::CreateAsset { symbol, decimals, rules: allowed, supply_max, supply } => html! {
            "Create the asset " strong { (shown(symbol)) } " of " (account_link(actor)) ", "
            (count(usize::from(*decimals), "decimal")) ", " (rules(*allowed)) ", " (supply.with_decimals(*decimals)) " to begin with"
            @if let Some(most) = supply_max { ", at most " (most.with_decimals(*decimals)) }
        },
        Instruction::Mint { asset: of, to, amount } => html! {
            "Mint " (sum(reader, *amount, *of)) " for " (account_link(*to))
        },
        Instruction::Burn { asset: of, amount } => html! {
            "Burn " (sum(reader, *amount, *of)) " of " (account_link(actor))
        },
        Instruction::FreezeHolder { asset: of, holder, frozen } => html! {
            (if *frozen { "Freeze" } else { "Thaw" }) " what " (account_link(*holder)) " holds of " (asset_link(*of))
        },
        Instruction::PutData { namespace, key, value } => html! {
            "Write " (count(value.len(), "byte")) " to " (data_link(*namespace, key))
            @if !value.is_empty() { ": " q.bytes { (readable(value)) } }
        },
        Instruction::DeleteData { namespace, key } => html! { "Delete " (data_link(*namespace, key)) },
        Instruction::TransferData { namespace, key, to } => html! {
            "Give " (data_link(*namespace, key)) " to " (account_link(*to))
        },
        Instruction::AnchorDocument { digest, size, metadata } => html! {
            "Anchor the document " (full(&digest.to_string())) ", " (size) " bytes"
            @if !metadata.is_empty() { ", " q.bytes { (readable(metadata)) } }
        },
        Instruction::RequireBalance { account, asset: of, at_least } => html! {
            "Only if " (account_link(*account)) " holds at least " (sum(reader, *at_least, *of))
        },
        Instruction::RequireData { namespace, key, digest } => {
            html! { "Only if " (has_digest(data_link(*namespace, key), digest.as_ref())) }
        }
        Instruction::RequireHeightBelow { height } => html! { "Only below height " (height) },
    }
}

fn acting_keys(keys: &[AccountKey], threshold: u16) -> Markup {
    html! {
        @if keys.is_empty() { "the key that it is named after" } @else {
            "keys that reach " (threshold) ":"
            ul { @for key in keys { li { (full(&key.key.to_string())) ", weight " (key.weight) } } }
        }
    }
}

fn seat_change(leaves: Option<PublicKey>, card: Option<&Card>) -> Markup {
    let name = |card: &Card| shown(&card.validator.name).to_string();
    match (leaves, card) {
        (Some(leaves), Some(card)) if leaves == card.validator.identity => html! {
            "Give the validator " strong { (name(card)) } " new keys"
        },
        (Some(leaves), Some(card)) => html! {
            "Give the seat of the validator with the identity key " (full(&leaves.to_string())) " to " strong { (name(card)) }
        },
        (Some(leaves), None) => html! {
            "Take the seat of the validator with the identity key " (full(&leaves.to_string()))
        },
        (None, Some(card)) => html! { "Give a seat among the validators to " strong { (name(card)) } },
        (None, None) => html! { "Change no seat" },
    }
}

/// How many validators have decided so.
fn approved(by: usize) -> String {
    format!(", as {} approved", count(by, "validator"))
}

/// What is asked of a data entry.
fn has_digest(entry: Markup, digest: Option<&Digest>) -> Markup {
    match digest {
        Some(digest) => html! { (entry) " has a value with the digest " (full(&digest.to_string())) },
        None => html! { "there is no " (entry) },
    }
}

/// What an event says.
pub(crate) fn event(reader: &Reader, event: &Event) -> Markup {
    match event {
        Event::OrganisationRegistered { organisation: id } => html! {
            "The organisation " (organisation_link(*id)) " was registered"
        },
        Event::OrganisationStatusSet { organisation: id, status } => html! {
            "The organisation " (organisation_link(*id)) " is " (state(*status)) " now"
        },
        Event::AccountRegistered { account, organisation: of, roles } => html! {
            "The account " (account_link(*account)) " was made, " (role_names(*roles)) (of_organisation(*of))
        },
        Event::AccountKeysSet { account } => html! { "Other keys act for " (account_link(*account)) " now" },
        Event::AccountRolesSet { account, roles } => html! {
            "The account " (account_link(*account)) " is " (role_names(*roles)) " now"
        },
        Event::AccountStatusSet { account, status } => html! {
            "The account " (account_link(*account)) " is " (state(*status)) " now"
        },
        Event::Transferred { from, to, asset: of, amount } => html! {
            (sum(reader, *amount, *of)) " went from " (account_link(*from)) " to " (account_link(*to))
        },
        Event::AssetCreated { asset: id, issuer } => html! {
            "The asset " (asset_link(*id)) " of " (account_link(*issuer)) " was created"
        },
        Event::Minted { asset: of, to, amount } => html! {
            (sum(reader, *amount, *of)) " was minted for " (account_link(*to))
        },
        Event::Burned { asset: of, from, amount } => html! {
            (sum(reader, *amount, *of)) " of " (account_link(*from)) " was burned"
        },
        Event::HolderFrozen { asset: of, holder, frozen } => html! {
            "What " (account_link(*holder)) " holds of " (asset_link(*of)) " is "
            (if *frozen { "frozen" } else { "free" }) " now"
        },
        Event::DataPut { namespace, key } => html! { (data_link(*namespace, key)) " was written" },
        Event::DataDeleted { namespace, key } => html! { (data_link(*namespace, key)) " was deleted" },
        Event::DataTransferred { namespace, key, from, to } => html! {
            (data_link(*namespace, key)) " went from " (account_link(*from)) " to " (account_link(*to))
        },
        Event::DocumentAnchored { account, digest } => html! {
            "The document " (full(&digest.to_string())) " was anchored by " (account_link(*account))
        },
        Event::AccountOrganisationSet { account, organisation: id } => html! {
            (account_link(*account)) " acts for the organisation " (organisation_link(*id)) " now"
        },
        Event::ParametersSet { rules } => html! {
            a href="/explorer/parameters" { "The chain's parameters" } " were set; it goes by version " (rules) " of its rules"
        },
        Event::SeatChanged { left, joined } => html! {
            @match (left, joined) {
                (Some(left), Some(joined)) if left == joined => {
                    "The validator with the identity key " (full(&joined.to_string())) " has new keys"
                }
                _ => {
                    @if let Some(left) = left {
                        "The validator with the identity key " (full(&left.to_string())) " has lost its seat. "
                    }
                    @if let Some(joined) = joined {
                        "The one with the identity key " (full(&joined.to_string())) " has got a seat."
                    }
                }
            }
        },
        Event::AdminNamed { account } => html! {
            "The validators made " (account_link(*account)) " an admin of the chain"
        },
    }
}

fn of_organisation(id: Option<OrganisationId>) -> Markup {
    html! { @if let Some(id) = id { " of the organisation " (organisation_link(id)) } }
}

/// Roles by name.
pub(crate) fn role_names(roles: Roles) -> String {
    let names: Vec<_> = roles.names().collect();
    if names.is_empty() { "without a role".to_owned() } else { names.join(", ") }
}

/// A status by name.
pub(crate) const fn state(status: AccountStatus) -> &'static str {
    match status {
        AccountStatus::Active => "active",
        AccountStatus::Frozen => "frozen",
        AccountStatus::Closed => "closed",
    }
}

const fn verb(status: AccountStatus) -> &'static str {
    match status {
        AccountStatus::Active => "Thaw",
        AccountStatus::Frozen => "Freeze",
        AccountStatus::Closed => "Close",
    }
}

/// What may happen to an asset.
pub(crate) fn rules(rules: AssetRules) -> String {
    let all = [(rules.mint, "may be minted"), (rules.burn, "may be burned"), (rules.freeze, "may be frozen")];
    let allowed: Vec<_> = all.into_iter().filter(|(allowed, _)| *allowed).map(|(_, what)| what).collect();
    if allowed.is_empty() { "fixed".to_owned() } else { allowed.join(", ") }
}
