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
        Instruction::RegisterOrganisation { .. } => "Register organisation",
        Instruction::SetOrganisationStatus { .. } => "Set organisation status",
        Instruction::RegisterAccount { .. } => "Register account",
        Instruction::SetAccountKeys { .. } => "Set account keys",
        Instruction::SetAccountRoles { .. } => "Set account roles",
        Instruction::SetAccountStatus { .. } => "Set account status",
        Instruction::SetAccountOrganisation { .. } => "Set account organisation",
        Instruction::SetParameters { .. } => "Set chain parameters",
        Instruction::NameAdmin { .. } => "Appoint admin",
        Instruction::ChangeSeat { .. } => "Validator set change",
        Instruction::Transfer { .. } => "Transfer",
        Instruction::CreateAsset { .. } => "Create asset",
        Instruction::Mint { .. } => "Mint",
        Instruction::Burn { .. } => "Burn",
        Instruction::FreezeHolder { .. } => "Freeze or unfreeze holder",
        Instruction::PutData { .. } => "Write data",
        Instruction::DeleteData { .. } => "Delete data",
        Instruction::TransferData { .. } => "Transfer data entry",
        Instruction::AnchorDocument { .. } => "Anchor document",
        Instruction::RequireBalance { .. }
        | Instruction::RequireData { .. }
        | Instruction::RequireHeightBelow { .. } => "Condition",
    }
}

/// What an instruction asks for in the name of `actor`; the reader knows what assets are called.
#[expect(clippy::too_many_lines, reason = "one short arm for each variant")]
pub(crate) fn instruction(reader: &Reader, actor: AccountId, instruction: &Instruction) -> Markup {
    match instruction {
        Instruction::RegisterOrganisation { organisation: id, name } => html! {
            "Register the organisation " strong { (shown(name)) } " with the id " (organisation_link(*id))
        },
        Instruction::SetOrganisationStatus { organisation: id, status } => html! {
            (verb(*status)) " the organisation " (organisation_link(*id))
        },
        Instruction::RegisterAccount { account, organisation: of, roles } => html! {
            "Register the account " (account_link(*account)) (of_organisation(*of)) " with the roles: " (role_names(*roles))
        },
        Instruction::SetAccountKeys { account, keys, threshold } => html! {
            "Set the signing keys of " (account_link(*account)) " to " (acting_keys(keys, *threshold))
        },
        Instruction::SetAccountRoles { account, roles } => html! {
            "Set the roles of " (account_link(*account)) " to: " (role_names(*roles))
        },
        Instruction::SetAccountStatus { account, status } => html! {
            (verb(*status)) " the account " (account_link(*account))
        },
        Instruction::SetAccountOrganisation { account, organisation: id } => html! {
            "Assign the account " (account_link(*account)) " to the organisation " (organisation_link(*id))
        },
        Instruction::SetParameters { parameters: _, rules, approvals } => html! {
            "Set the " a href="/explorer/parameters" { "chain parameters" } " and protocol version " (rules)
            (approved(approvals.len()))
        },
        Instruction::NameAdmin { account, approvals } => html! {
            "Appoint " (account_link(*account)) " as a chain admin" (approved(approvals.len()))
        },
        Instruction::ChangeSeat { leaves, card, approvals, presence: _ } => html! {
            (seat_change(*leaves, card.as_deref())) (approved(approvals.len()))
        },
        Instruction::Transfer { to, asset: of, amount, memo } => html! {
            "Transfer " (sum(reader, *amount, *of)) " from " (account_link(actor)) " to " (account_link(*to))
            @if !memo.is_empty() { " with the memo " q.bytes { (readable(memo)) } }
        },
        Instruction::CreateAsset { symbol, decimals, rules: allowed, supply_max, supply } => html! {
            "Create the asset " strong { (shown(symbol)) } " (" (rules(*allowed)) ") with the issuer "
            (account_link(actor)) ", " (count(usize::from(*decimals), "decimal")) " and an initial supply of "
            (supply.with_decimals(*decimals))
            @if let Some(most) = supply_max { ", capped at " (most.with_decimals(*decimals)) }
        },
        Instruction::Mint { asset: of, to, amount } => html! {
            "Mint " (sum(reader, *amount, *of)) " to " (account_link(*to))
        },
        Instruction::Burn { asset: of, amount } => html! {
            "Burn " (sum(reader, *amount, *of)) " held by " (account_link(actor))
        },
        Instruction::FreezeHolder { asset: of, holder, frozen } => html! {
            (if *frozen { "Freeze" } else { "Unfreeze" }) " the balance of " (asset_link(*of)) " held by " (account_link(*holder))
        },
        Instruction::PutData { namespace, key, value } => html! {
            "Write " (count(value.len(), "byte")) " to the data entry " (data_link(*namespace, key))
            @if !value.is_empty() { ": " q.bytes { (readable(value)) } }
        },
        Instruction::DeleteData { namespace, key } => {
            html! { "Delete the data entry " (data_link(*namespace, key)) }
        }
        Instruction::TransferData { namespace, key, to } => html! {
            "Transfer ownership of the data entry " (data_link(*namespace, key)) " to " (account_link(*to))
        },
        Instruction::AnchorDocument { digest, size, metadata } => html! {
            "Anchor a document of " (size) " bytes with the digest " (full(&digest.to_string()))
            @if !metadata.is_empty() { " and the metadata " q.bytes { (readable(metadata)) } }
        },
        Instruction::RequireBalance { account, asset: of, at_least } => html! {
            "Require that " (account_link(*account)) " holds at least " (sum(reader, *at_least, *of))
        },
        Instruction::RequireData { namespace, key, digest } => {
            html! { "Require that " (has_digest(data_link(*namespace, key), digest.as_ref())) }
        }
        Instruction::RequireHeightBelow { height } => {
            html! { "Require that the block height is below " (height) }
        }
    }
}

fn acting_keys(keys: &[AccountKey], threshold: u16) -> Markup {
    html! {
        @if keys.is_empty() { "its original key (the public key that is its address)" } @else {
            "these keys, whose signatures must reach a total weight of " (threshold) ":"
            ul { @for key in keys { li { (full(&key.key.to_string())) ", weight " (key.weight) } } }
        }
    }
}

fn seat_change(leaves: Option<PublicKey>, card: Option<&Card>) -> Markup {
    let name = |card: &Card| shown(&card.validator.name).to_string();
    match (leaves, card) {
        (Some(leaves), Some(card)) if leaves == card.validator.identity => html! {
            "Rotate the keys of the validator " strong { (name(card)) }
        },
        (Some(leaves), Some(card)) => html! {
            "Replace the validator that has the identity key " (full(&leaves.to_string())) " with " strong { (name(card)) }
        },
        (Some(leaves), None) => html! {
            "Remove the validator with the identity key " (full(&leaves.to_string()))
        },
        (None, Some(card)) => html! { "Add the validator " strong { (name(card)) } },
        (None, None) => html! { "Leave the validator set unchanged" },
    }
}

/// How many validators have decided so.
fn approved(by: usize) -> String {
    format!(" (approved by {})", count(by, "validator"))
}

/// What is asked of a data entry.
fn has_digest(entry: Markup, digest: Option<&Digest>) -> Markup {
    match digest {
        Some(digest) => {
            html! { "the data entry " (entry) " has a value with the digest " (full(&digest.to_string())) }
        }
        None => html! { "the data entry " (entry) " does not exist" },
    }
}

/// What an event says.
#[expect(clippy::too_many_lines, reason = "one short arm for each variant")]
pub(crate) fn event(reader: &Reader, event: &Event) -> Markup {
    match event {
        Event::OrganisationRegistered { organisation: id } => html! {
            "The organisation " (organisation_link(*id)) " was registered"
        },
        Event::OrganisationStatusSet { organisation: id, status } => html! {
            "The organisation " (organisation_link(*id)) " is now " (state(*status))
        },
        Event::AccountRegistered { account, organisation: of, roles } => html! {
            "The account " (account_link(*account)) " was registered" (of_organisation(*of))
            " with the roles: " (role_names(*roles))
        },
        Event::AccountKeysSet { account } => {
            html! { "The signing keys of " (account_link(*account)) " were replaced" }
        }
        Event::AccountRolesSet { account, roles } => html! {
            "The roles of " (account_link(*account)) " were set to: " (role_names(*roles))
        },
        Event::AccountStatusSet { account, status } => html! {
            "The account " (account_link(*account)) " is now " (state(*status))
        },
        Event::Transferred { from, to, asset: of, amount } => html! {
            (sum(reader, *amount, *of)) " was transferred from " (account_link(*from)) " to " (account_link(*to))
        },
        Event::AssetCreated { asset: id, issuer } => html! {
            "The asset " (asset_link(*id)) " was created by " (account_link(*issuer))
        },
        Event::Minted { asset: of, to, amount } => html! {
            (sum(reader, *amount, *of)) " was minted to " (account_link(*to))
        },
        Event::Burned { asset: of, from, amount } => html! {
            (sum(reader, *amount, *of)) " held by " (account_link(*from)) " was burned"
        },
        Event::HolderFrozen { asset: of, holder, frozen } => html! {
            "The balance of " (asset_link(*of)) " held by " (account_link(*holder)) " was "
            (if *frozen { "frozen" } else { "unfrozen" })
        },
        Event::DataPut { namespace, key } => html! {
            "The data entry " (data_link(*namespace, key)) " was written"
        },
        Event::DataDeleted { namespace, key } => html! {
            "The data entry " (data_link(*namespace, key)) " was deleted"
        },
        Event::DataTransferred { namespace, key, from, to } => html! {
            "Ownership of the data entry " (data_link(*namespace, key)) " was transferred from "
            (account_link(*from)) " to " (account_link(*to))
        },
        Event::DocumentAnchored { account, digest } => html! {
            "The document with the digest " (full(&digest.to_string())) " was anchored by " (account_link(*account))
        },
        Event::AccountOrganisationSet { account, organisation: id } => html! {
            "The account " (account_link(*account)) " was assigned to the organisation " (organisation_link(*id))
        },
        Event::ParametersSet { rules } => html! {
            "The " a href="/explorer/parameters" { "chain parameters" } " were set, with protocol version " (rules)
        },
        Event::SeatChanged { left, joined } => html! {
            @match (left, joined) {
                (Some(left), Some(joined)) if left == joined => {
                    "The validator with the identity key " (full(&joined.to_string())) " rotated its keys"
                }
                _ => {
                    @if let Some(left) = left {
                        "The validator with the identity key " (full(&left.to_string())) " left the validator set. "
                    }
                    @if let Some(joined) = joined {
                        "The validator with the identity key " (full(&joined.to_string())) " joined the validator set."
                    }
                }
            }
        },
        Event::AdminNamed { account } => html! {
            "The validators appointed " (account_link(*account)) " as a chain admin"
        },
    }
}

fn of_organisation(id: Option<OrganisationId>) -> Markup {
    html! { @if let Some(id) = id { " in the organisation " (organisation_link(id)) } }
}

/// Roles by name.
pub(crate) fn role_names(roles: Roles) -> String {
    let names: Vec<_> = roles.names().collect();
    if names.is_empty() { "none".to_owned() } else { names.join(", ") }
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
        AccountStatus::Active => "Reactivate",
        AccountStatus::Frozen => "Freeze",
        AccountStatus::Closed => "Close",
    }
}

/// What may happen to an asset.
pub(crate) fn rules(rules: AssetRules) -> String {
    let all = [(rules.mint, "mintable"), (rules.burn, "burnable"), (rules.freeze, "freezable")];
    let allowed: Vec<_> = all.into_iter().filter(|(allowed, _)| *allowed).map(|(_, what)| what).collect();
    if allowed.is_empty() { "not mintable, burnable or freezable".to_owned() } else { allowed.join(", ") }
}
