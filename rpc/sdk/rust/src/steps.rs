//! A builder for the step of each instruction. A step acts for the transaction's sender, unless you pass it to [`by`].
//!
//! The builders that take text or bytes fail if these exceed the instruction's limit. For the governance
//! instructions, convert an [`Instruction`] with `into()`.
//!
//! The steps of protocol version 4, for membership of organisations, issuers' controls over assets, and holds (amounts in
//! escrow), are the variants of [`Operation`].
//!
//! ```
//! use quorate_sdk::steps::Operation;
//! use quorate_sdk::types::{Step, Word};
//!
//! fn release_and_pay(hold: Word) -> Vec<Step> {
//!     vec![Operation::ReleaseHold { hold }.into(), Operation::PayHold { hold }.into()]
//! }
//! ```

#![allow(clippy::missing_errors_doc, reason = "the module's documentation states the errors")]

use crate::amount::{Asset, AssetAmount};
use crate::error::Error;
use quorate_rpc_types::contract_calls::{ESTIMATED_GAS, deployment};
use quorate_rpc_types::steps::sort_list;
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::contracts::LinkKind;
use quorate_types::private::{Terms, TermsSignature};
use quorate_types::state::{AccountKey, AccountStatus, AssetRules, Roles};
use quorate_types::{
    AccountId, Address, Amount, CollectionId, Commitment, Digest, Height, Instruction, OrganisationId, Step,
    TimestampMs, Word,
};

pub use quorate_rpc_types::contract_calls::contract_address;
pub use quorate_rpc_types::operations::{Operation, hold_id};

fn bytes<const MAX: usize>(name: &str, value: impl AsRef<[u8]>) -> Result<Bytes<MAX>, Error> {
    Bytes::new(value.as_ref().to_vec())
        .map_err(|error| Error::invalid(format_args!("invalid {name}: {error}")))
}

/// Makes a transaction step (instruction) act for another account, which must then sign the transaction too.
#[must_use]
pub fn by(actor: AccountId, step: Step) -> Step {
    step.instruction.by(actor)
}

/// Transfers an amount to an account, with a public memo that may be empty.
pub fn transfer(to: AccountId, amount: &AssetAmount, memo: &str) -> Result<Step, Error> {
    Ok(Instruction::Transfer { to, asset: amount.asset.id, amount: amount.units, memo: bytes("memo", memo)? }
        .into())
}

/// Sends an operation to the chain's service. The default gas limit is 200,000, and 16 more for each byte of the operation.
pub fn call_service(operation: impl AsRef<[u8]>, gas: Option<u64>) -> Result<Step, Error> {
    Ok(Operation::CallService { operation: bytes("operation", operation)? }.instruction_with_gas(gas).into())
}

/// Creates an asset. The supply arguments are in its smallest unit.
pub fn create_asset(
    symbol: &str,
    decimals: u8,
    rules: AssetRules,
    supply: Amount,
    supply_max: Option<Amount>,
) -> Result<Step, Error> {
    Ok(Instruction::CreateAsset { symbol: Text::new(symbol)?, decimals, rules, supply_max, supply }.into())
}

/// Mints an amount for an account.
#[must_use]
pub fn mint(to: AccountId, amount: &AssetAmount) -> Step {
    Instruction::Mint { asset: amount.asset.id, to, amount: amount.units }.into()
}

/// Returns a step that burns an amount from the balance of the account that it acts for.
#[must_use]
pub fn burn(amount: &AssetAmount) -> Step {
    Instruction::Burn { asset: amount.asset.id, amount: amount.units }.into()
}

/// Freezes or unfreezes one holder of an asset.
#[must_use]
pub fn freeze_holder(asset: &Asset, holder: AccountId, frozen: bool) -> Step {
    Instruction::FreezeHolder { asset: asset.id, holder, frozen }.into()
}

/// Creates an organisation.
pub fn register_organisation(organisation: OrganisationId, name: &str) -> Result<Step, Error> {
    Ok(Instruction::RegisterOrganisation { organisation, name: Text::new(name)? }.into())
}

/// Freezes, unfreezes, closes or reopens an organisation.
#[must_use]
pub fn set_organisation_status(organisation: OrganisationId, status: AccountStatus) -> Step {
    Instruction::SetOrganisationStatus { organisation, status }.into()
}

/// Creates an account.
#[must_use]
pub fn register_account(account: AccountId, organisation: Option<OrganisationId>, roles: Roles) -> Step {
    Instruction::RegisterAccount { account, organisation, roles }.into()
}

/// Replaces an account's keys, which can be in any order, and the total weight that the signing keys must reach.
pub fn set_account_keys(
    account: AccountId,
    mut keys: Vec<AccountKey>,
    threshold: u16,
) -> Result<Step, Error> {
    keys.sort_unstable_by_key(|key| key.key);
    Ok(Instruction::SetAccountKeys { account, keys: List::new(keys)?, threshold }.into())
}

/// Replaces an account's roles.
#[must_use]
pub fn set_account_roles(account: AccountId, roles: Roles) -> Step {
    Instruction::SetAccountRoles { account, roles }.into()
}

/// Freezes, unfreezes or closes an account.
#[must_use]
pub fn set_account_status(account: AccountId, status: AccountStatus) -> Step {
    Instruction::SetAccountStatus { account, status }.into()
}

/// Assigns an account without an organisation to one.
#[must_use]
pub fn set_account_organisation(account: AccountId, organisation: OrganisationId) -> Step {
    Instruction::SetAccountOrganisation { account, organisation }.into()
}

/// Writes a data entry.
pub fn put_data(namespace: AccountId, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<Step, Error> {
    Ok(Instruction::PutData { namespace, key: bytes("key", key)?, value: bytes("value", value)? }.into())
}

/// Deletes a data entry.
pub fn delete_data(namespace: AccountId, key: impl AsRef<[u8]>) -> Result<Step, Error> {
    Ok(Instruction::DeleteData { namespace, key: bytes("key", key)? }.into())
}

/// Transfers a data entry to a new owner.
pub fn transfer_data(namespace: AccountId, key: impl AsRef<[u8]>, to: AccountId) -> Result<Step, Error> {
    Ok(Instruction::TransferData { namespace, key: bytes("key", key)?, to }.into())
}

/// Records the hash and the size in bytes of a document.
pub fn anchor_document(digest: Digest, size: u64, metadata: impl AsRef<[u8]>) -> Result<Step, Error> {
    Ok(Instruction::AnchorDocument { digest, size, metadata: bytes("metadata", metadata)? }.into())
}

/// Fails the transaction unless an account holds at least the given amount.
#[must_use]
pub fn require_balance(account: AccountId, at_least: &AssetAmount) -> Step {
    Instruction::RequireBalance { account, asset: at_least.asset.id, at_least: at_least.units }.into()
}

/// Fails the transaction unless a data entry's value has the given BLAKE3 hash or, with `None`, the entry is absent.
pub fn require_data(
    namespace: AccountId,
    key: impl AsRef<[u8]>,
    digest: Option<Digest>,
) -> Result<Step, Error> {
    Ok(Instruction::RequireData { namespace, key: bytes("key", key)?, digest }.into())
}

/// Fails the transaction unless its block is below the given height.
#[must_use]
pub fn require_height_below(height: Height) -> Step {
    Instruction::RequireHeightBelow { height }.into()
}

/// Fails the transaction unless the time of its block is earlier than `time_ms`.
#[must_use]
pub fn require_time_before(time_ms: TimestampMs) -> Step {
    Instruction::RequireTimeBefore { time_ms }.into()
}

/// Fails the transaction if the time of its block is earlier than `time_ms`.
#[must_use]
pub fn require_time_from(time_ms: TimestampMs) -> Step {
    Instruction::RequireTimeFrom { time_ms }.into()
}

/// Calls a contract, and sends it `value` native units. Without `gas`, the SDK estimates the limit by simulation.
pub fn call_contract(
    address: Address,
    input: impl AsRef<[u8]>,
    value: Amount,
    gas: Option<u64>,
) -> Result<Step, Error> {
    let gas = gas.unwrap_or(ESTIMATED_GAS);
    Ok(Instruction::CallContract { address, value, gas, input: bytes("input", input)? }.into())
}

/// Deploys a contract through the CREATE2 factory, at [`contract_address`]. The constructor's `msg.sender` is the factory.
pub fn deploy_contract(init_code: &[u8], salt: Word, value: Amount, gas: Option<u64>) -> Result<Step, Error> {
    Ok(deployment(init_code, salt, value, gas.unwrap_or(ESTIMATED_GAS)).map_err(Error::invalid)?.into())
}

/// Links a native account to its reserved Ethereum address, so that contracts can pay it.
#[must_use]
pub fn link_account(account: AccountId) -> Step {
    Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(account.0) }.into()
}

/// Links a native asset to its reserved Ethereum address, where it is an ERC-20 token. The account that the
/// step acts for must be the asset's issuer.
#[must_use]
pub fn link_asset(asset: &Asset) -> Step {
    Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.id.0) }.into()
}

/// Fails the transaction unless a private record is committed, and neither replaced, erased nor expired.
#[must_use]
pub fn require_private(collection: CollectionId, commitment: Commitment) -> Step {
    Instruction::RequirePrivate { collection, commitment }.into()
}

/// Creates a private data collection or replaces its terms (members and rules), with signatures from
/// [`sign_terms`](crate::private::sign_terms). The members and the signatures can be in any order.
pub fn set_collection(
    collection: CollectionId,
    mut terms: Terms,
    mut signatures: Vec<TermsSignature>,
) -> Result<Step, Error> {
    sort_list(&mut terms.members, |member| member.organisation);
    signatures.sort_unstable_by_key(|signed| signed.organisation);
    Ok(Instruction::SetCollection { collection, terms, signatures: List::new(signatures)? }.into())
}
