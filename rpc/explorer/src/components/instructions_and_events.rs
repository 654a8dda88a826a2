//! Describes each instruction and each event in an English sentence.
//!
//! A new variant of `Instruction` or `Event` needs its description here.

use crate::components::formatting::{count, full, readable, short, signing_key};
use crate::components::labels::Labels;
use crate::components::{contracts, private_data};
use maud::{Html, html};
use quorate_types::contracts::{EthereumTransaction, SERVICE};
use quorate_types::instruction::Instruction;
use quorate_types::receipt::Event;
use quorate_types::state::{AccountKey, AccountStatus, AssetRules, Roles};
use quorate_types::text::shown;
use quorate_types::validator::Card;
use quorate_types::{AccountId, Digest, OrganisationId, PublicKey};

/// The label that [`kind`] gives to the instructions that only check the state or the height.
pub(crate) const CONDITION: &str = "Condition";

/// Returns a short label for an instruction's type, such as "Create asset".
pub(crate) fn kind(instruction: &Instruction) -> String {
    let words = match instruction {
        Instruction::CallContract { address: SERVICE, .. } => "call_service",
        Instruction::Ethereum { raw, .. } => match EthereumTransaction::decode(raw) {
            Ok(EthereumTransaction { to: None, .. }) => "create_contract",
            Ok(EthereumTransaction { input: [], .. }) => "transfer",
            Ok(_) => "call_contract",
            Err(_) => "ethereum",
        },
        _ => return kind_of_type(serde_json::json!(instruction)["type"].as_str().unwrap_or_default()),
    };
    kind_of_type(words)
}

/// Returns the label for an instruction's type in the API, such as "Write data" for `put_data`.
pub(crate) fn kind_of_type(name: &str) -> String {
    let words = match name {
        "set_parameters" => "set chain parameters",
        "name_admin" => "appoint admin",
        "change_seat" => "validator set change",
        "freeze_holder" => "freeze or unfreeze holder",
        "set_contracts" => "set contract settings",
        "ethereum" => "Ethereum transaction",
        "set_collection" => "set collection terms",
        "put_private" => "commit private record",
        "erase_private" => "erase private record",
        "put_data" => "write data",
        "transfer_data" => "transfer data entry",
        name if name.starts_with("require_") => CONDITION,
        name => name,
    };
    let mut words = words.replace('_', " ");
    if let Some(initial) = words.get_mut(..1) {
        initial.make_ascii_uppercase();
    }
    words
}

/// Describes in a sentence what a transaction's instruction does on behalf of the account `actor`.
#[expect(clippy::too_many_lines, reason = "one short arm for each variant")]
pub(crate) fn instruction(labels: &Labels<'_>, actor: AccountId, instruction: &Instruction) -> Html {
    match instruction {
        Instruction::RegisterOrganisation { organisation: id, name } => html! {
            "Register the organisation " strong { (shown(name)) } " with the id " a href={ "/explorer/organisations/" (id) } { (short(&id.to_string())) }
        },
        Instruction::SetOrganisationStatus { organisation: id, status } => html! {
            (verb(*status)) " the organisation " (labels.organisation(*id))
        },
        Instruction::RegisterAccount { account, organisation: of, roles } => html! {
            "Register the account " (labels.account(*account)) (of_organisation(labels, *of)) " with the roles: " (role_names(*roles))
        },
        Instruction::SetAccountKeys { account, keys, threshold } => html! {
            "Set the signing keys of " (labels.account(*account)) " to " (acting_keys(keys, *threshold))
        },
        Instruction::SetAccountRoles { account, roles } => html! {
            "Set the roles of " (labels.account(*account)) " to: " (role_names(*roles))
        },
        Instruction::SetAccountStatus { account, status } => html! {
            (verb(*status)) " the account " (labels.account(*account))
        },
        Instruction::SetAccountOrganisation { account, organisation: id } => html! {
            "Assign the account " (labels.account(*account)) " to the organisation " (labels.organisation(*id))
        },
        Instruction::SetParameters { parameters: _, rules, approvals } => html! {
            "Set the " a href="/explorer/parameters" { "chain parameters" } " and protocol version " (rules)
            (approved(approvals.len()))
        },
        Instruction::NameAdmin { account, approvals } => html! {
            "Appoint " (labels.account(*account)) " as a chain admin" (approved(approvals.len()))
        },
        Instruction::ChangeSeat { leaves, card, approvals, presence: _ } => html! {
            (validator_change(*leaves, card.as_deref())) (approved(approvals.len()))
        },
        Instruction::Transfer { to, asset: of, amount, memo } => html! {
            "Transfer " (labels.amount(*amount, *of)) " from " (labels.account(actor)) " to " (labels.account(*to))
            @if !memo.is_empty() { " with the memo " q.bytes { (readable(memo)) } }
        },
        Instruction::CreateAsset { symbol, decimals, rules: allowed, supply_max, supply } => html! {
            "Create the asset " strong { (quorate_rpc_types::display_symbol(symbol)) } " (" (rules(*allowed)) ") with the issuer "
            (labels.account(actor)) ", " (count(usize::from(*decimals), "decimal")) " and an initial supply of "
            (supply.with_decimals(*decimals))
            @if let Some(most) = supply_max { ", capped at " (most.with_decimals(*decimals)) }
        },
        Instruction::Mint { asset: of, to, amount } => html! {
            "Mint " (labels.amount(*amount, *of)) " to " (labels.account(*to))
        },
        Instruction::Burn { asset: of, amount } => html! {
            "Burn " (labels.amount(*amount, *of)) " held by " (labels.account(actor))
        },
        Instruction::FreezeHolder { asset: of, holder, frozen } => html! {
            (if *frozen { "Freeze" } else { "Unfreeze" }) " the balance of " (labels.asset(*of)) " held by " (labels.account(*holder))
        },
        Instruction::PutData { namespace, key, value } => html! {
            "Write " (count(value.len(), "byte")) " to the data entry " (labels.data(*namespace, key))
            @if !value.is_empty() { ": " q.bytes { (readable(value)) } }
        },
        Instruction::DeleteData { namespace, key } => {
            html! { "Delete the data entry " (labels.data(*namespace, key)) }
        }
        Instruction::TransferData { namespace, key, to } => html! {
            "Transfer ownership of the data entry " (labels.data(*namespace, key)) " to " (labels.account(*to))
        },
        Instruction::AnchorDocument { digest, size, metadata } => html! {
            "Anchor a document of " (size) " bytes with the digest " (full(&digest.to_string()))
            @if !metadata.is_empty() { " and the metadata " q.bytes { (readable(metadata)) } }
        },
        Instruction::RequireBalance { account, asset: of, at_least } => html! {
            "Require that " (labels.account(*account)) " holds at least " (labels.amount(*at_least, *of))
        },
        Instruction::RequireData { namespace, key, digest } => {
            html! { "Require that " (has_digest(labels.data(*namespace, key), digest.as_ref())) }
        }
        Instruction::RequireHeightBelow { .. } if instruction.replacement_time().is_some() => {
            html! { "Replace any pending transaction of the sender with the same nonce" }
        }
        Instruction::RequireHeightBelow { height } => {
            html! { "Require that the block height is below " (height) }
        }
        Instruction::RequireTimeBefore { time_ms } => {
            html! { "Require that the block time is before " (time_ms.utc()) }
        }
        Instruction::RequireTimeFrom { time_ms } => {
            html! { "Require that the block time is " (time_ms.utc()) " or later" }
        }
        Instruction::SetContracts { settings, approvals } => {
            html! { "Set " (contracts::settings(*settings)) (approved(approvals.len())) }
        }
        Instruction::Ethereum { raw, .. } => contracts::ethereum(labels, actor, raw),
        Instruction::CallContract { address, value, gas, input } => {
            contracts::call(labels, actor, Some(*address), value.0.into(), *gas, input)
        }
        Instruction::LinkAddress { kind, id } => contracts::link(labels, *kind, *id),
        Instruction::RequirePrivate { .. }
        | Instruction::SetVaults { .. }
        | Instruction::SetCollection { .. }
        | Instruction::PutPrivate { .. }
        | Instruction::ErasePrivate { .. } => private_data::instruction(labels, instruction),
    }
}

fn acting_keys(keys: &[AccountKey], threshold: u16) -> Html {
    html! {
        @if keys.is_empty() { "its original key (the public key that is its address)" } @else {
            "these keys, whose signatures must reach a total weight of " (threshold) ":"
            ul { @for key in keys { li { (signing_key(key.key)) ", weight " (key.weight) } } }
        }
    }
}

/// Describes a validator set change. `leaves` is the identity key of the validator that leaves, and `card` the
/// descriptor of the one that joins.
fn validator_change(leaves: Option<PublicKey>, card: Option<&Card>) -> Html {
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

/// Returns the note that says how many validators have approved a governance proposal.
fn approved(by: usize) -> String {
    format!(" (approved by {})", count(by, "validator"))
}

/// Describes a transaction's precondition that a data entry (a key-value pair on the ledger) has the given
/// digest or, without one, does not exist.
fn has_digest(entry: Html, digest: Option<&Digest>) -> Html {
    match digest {
        Some(digest) => {
            html! { "the data entry " (entry) " has a value with the digest " (full(&digest.to_string())) }
        }
        None => html! { "the data entry " (entry) " does not exist" },
    }
}

/// Describes an event of a receipt in a sentence.
#[expect(clippy::too_many_lines, reason = "one short arm for each variant")]
pub(crate) fn event(labels: &Labels<'_>, event: &Event) -> Html {
    match event {
        Event::OrganisationRegistered { organisation: id } => html! {
            "The organisation " (labels.organisation(*id)) " was registered"
        },
        Event::OrganisationStatusSet { organisation: id, status } => html! {
            "The organisation " (labels.organisation(*id)) " is now " (state(*status))
        },
        Event::AccountRegistered { account, organisation: of, roles } => html! {
            "The account " (labels.account(*account)) " was registered" (of_organisation(labels, *of))
            " with the roles: " (role_names(*roles))
        },
        Event::AccountKeysSet { account } => {
            html! { "The signing keys of " (labels.account(*account)) " were replaced" }
        }
        Event::AccountRolesSet { account, roles } => html! {
            "The roles of " (labels.account(*account)) " were set to: " (role_names(*roles))
        },
        Event::AccountStatusSet { account, status } => html! {
            "The account " (labels.account(*account)) " is now " (state(*status))
        },
        Event::Transferred { from, to, asset: of, amount } => html! {
            (labels.amount(*amount, *of)) " was transferred from " (labels.account(*from)) " to " (labels.account(*to))
        },
        Event::AssetCreated { asset: id, issuer } => html! {
            "The asset " (labels.asset(*id)) " was created by " (labels.account(*issuer))
        },
        Event::Minted { asset: of, to, amount } => html! {
            (labels.amount(*amount, *of)) " was minted to " (labels.account(*to))
        },
        Event::Burned { asset: of, from, amount } => html! {
            (labels.amount(*amount, *of)) " held by " (labels.account(*from)) " was burned"
        },
        Event::HolderFrozen { asset: of, holder, frozen } => html! {
            "The balance of " (labels.asset(*of)) " held by " (labels.account(*holder)) " was "
            (if *frozen { "frozen" } else { "unfrozen" })
        },
        Event::DataPut { namespace, key } => html! {
            "The data entry " (labels.data(*namespace, key)) " was written"
        },
        Event::DataDeleted { namespace, key } => html! {
            "The data entry " (labels.data(*namespace, key)) " was deleted"
        },
        Event::DataTransferred { namespace, key, from, to } => html! {
            "Ownership of the data entry " (labels.data(*namespace, key)) " was transferred from "
            (labels.account(*from)) " to " (labels.account(*to))
        },
        Event::DocumentAnchored { account, digest } => html! {
            "The document with the digest " (full(&digest.to_string())) " was anchored by " (labels.account(*account))
        },
        Event::AccountOrganisationSet { account, organisation: id } => html! {
            "The account " (labels.account(*account)) " was assigned to the organisation " (labels.organisation(*id))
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
            "The validators appointed " (labels.account(*account)) " as a chain admin"
        },
        Event::ContractsSet { settings } => html! { "The validators set " (contracts::settings(*settings)) },
        Event::ContractRan { gas_used, contracts: created, logs, balances, .. } => {
            contracts::successful_call(labels, *gas_used, created, logs, balances)
        }
        Event::ContractFailed { gas_used, revert_data } => contracts::failed(labels, *gas_used, revert_data),
        Event::AddressLinked { address, id } => contracts::linked(labels, *address, *id),
        Event::VaultsSet { .. }
        | Event::CollectionSet { .. }
        | Event::PrivatePut { .. }
        | Event::PrivateErased { .. } => private_data::event(labels, event),
    }
}

fn of_organisation(labels: &Labels<'_>, id: Option<OrganisationId>) -> Html {
    html! { @if let Some(id) = id { " in the organisation " (labels.organisation(id)) } }
}

/// Formats the names of an account's roles.
pub(crate) fn role_names(roles: Roles) -> String {
    let names: Vec<_> = roles.names().collect();
    if names.is_empty() { "none".to_owned() } else { names.join(", ") }
}

/// Returns the name of an account's or organisation's status.
pub(crate) const fn state(status: AccountStatus) -> &'static str {
    match status {
        AccountStatus::Active => "active",
        AccountStatus::Frozen => "frozen",
        AccountStatus::Closed => "closed",
    }
}

/// Shows the status of an account or organisation.
pub(crate) fn status_tag(status: AccountStatus) -> Html {
    html! { span.tag.(if status == AccountStatus::Active { "ok" } else { "warn" }) { (state(status)) } }
}

const fn verb(status: AccountStatus) -> &'static str {
    match status {
        AccountStatus::Active => "Reactivate",
        AccountStatus::Frozen => "Freeze",
        AccountStatus::Closed => "Close",
    }
}

/// Describes the operations that an asset's rules allow.
pub(crate) fn rules(rules: AssetRules) -> String {
    let all = [(rules.mint, "mintable"), (rules.burn, "burnable"), (rules.freeze, "freezable")];
    let allowed: Vec<_> = all.into_iter().filter(|(allowed, _)| *allowed).map(|(_, what)| what).collect();
    if allowed.is_empty() { "not mintable, burnable or freezable".to_owned() } else { allowed.join(", ") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::Bytes;
    use quorate_types::{Address, Amount};

    #[test]
    fn an_operation_of_the_service_is_not_labelled_as_a_contract_call() {
        let call = |address| Instruction::CallContract {
            address,
            value: Amount(0),
            gas: 1,
            input: Bytes::default(),
        };
        assert_eq!(kind(&call(SERVICE)), "Call service");
        assert_eq!(kind(&call(Address([1; 20]))), "Call contract");
    }
}
