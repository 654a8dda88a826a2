//! The events in a receipt, which report the effects of instructions to clients and indexers.

use crate::codec::{Bytes, List};
use crate::contracts::{BalanceChange, ContractSettings, Log, OUTPUT_BOUND, REVERT_BYTES_MAX};
use crate::ids::{
    AccountId, Address, Amount, AssetId, CollectionId, Commitment, Digest, OrganisationId, PublicKey,
};
use crate::limits::DATA_KEY_BYTES_MAX;
use crate::state::{AccountStatus, Roles};
use arrayvec::ArrayVec;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// An effect of a successful instruction, as listed in the transaction's receipt.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[borsh(use_discriminant = true)]
#[serde(tag = "type", rename_all = "snake_case")]
#[repr(u8)]
pub enum Event {
    /// An organisation was created.
    OrganisationRegistered {
        /// The new organisation.
        organisation: OrganisationId,
    } = 8,
    /// An organisation was frozen, unfrozen, closed or reopened.
    OrganisationStatusSet {
        /// The organisation whose status was set.
        organisation: OrganisationId,
        /// The organisation's new status.
        status: AccountStatus,
    } = 9,
    /// An account was created.
    AccountRegistered {
        /// The new account.
        account: AccountId,
        /// The organisation to which the account belongs, if any.
        organisation: Option<OrganisationId>,
        /// The account's roles.
        roles: Roles,
    } = 16,
    /// An account's keys and threshold were replaced.
    AccountKeysSet {
        /// The account whose keys were replaced.
        account: AccountId,
    } = 17,
    /// An account's roles were replaced.
    AccountRolesSet {
        /// The account whose roles were replaced.
        account: AccountId,
        /// The account's new roles.
        roles: Roles,
    } = 18,
    /// An account was frozen, unfrozen or closed.
    AccountStatusSet {
        /// The account whose status was set.
        account: AccountId,
        /// The account's new status.
        status: AccountStatus,
    } = 19,
    /// An account was assigned to an organisation.
    AccountOrganisationSet {
        /// The account that was assigned.
        account: AccountId,
        /// The organisation to which the account now belongs.
        organisation: OrganisationId,
    } = 20,
    /// An amount of an asset was transferred.
    Transferred {
        /// The account that sent the amount.
        from: AccountId,
        /// The account that received the amount.
        to: AccountId,
        /// The asset that was transferred.
        asset: AssetId,
        /// The amount in the asset's smallest unit.
        amount: Amount,
    } = 32,
    /// An asset was created.
    AssetCreated {
        /// The new asset's id.
        asset: AssetId,
        /// The account that issues the asset.
        issuer: AccountId,
    } = 33,
    /// An amount of an asset was minted.
    Minted {
        /// The asset that was minted.
        asset: AssetId,
        /// The account that received the amount.
        to: AccountId,
        /// The amount in the asset's smallest unit.
        amount: Amount,
    } = 34,
    /// An amount of an asset was burned.
    Burned {
        /// The asset that was burned.
        asset: AssetId,
        /// The account that held the amount.
        from: AccountId,
        /// The amount in the asset's smallest unit.
        amount: Amount,
    } = 35,
    /// A holder of an asset was frozen or unfrozen.
    HolderFrozen {
        /// The asset to which the freeze applies.
        asset: AssetId,
        /// The account that was frozen or unfrozen.
        holder: AccountId,
        /// Whether the holder is now frozen.
        frozen: bool,
    } = 36,
    /// A data entry was written.
    DataPut {
        /// The account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    } = 48,
    /// A data entry was deleted.
    DataDeleted {
        /// The account whose namespace contained the entry.
        namespace: AccountId,
        /// The entry's key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    } = 49,
    /// A data entry was transferred to a new owner.
    DataTransferred {
        /// The account whose namespace contains the entry.
        namespace: AccountId,
        /// The entry's key within the namespace.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// The entry's previous owner.
        from: AccountId,
        /// The entry's new owner.
        to: AccountId,
    } = 50,
    /// A document's hash was recorded on the ledger.
    DocumentAnchored {
        /// The account that anchored the document.
        account: AccountId,
        /// The document's hash.
        digest: Digest,
    } = 51,
    /// A validator was added, removed or replaced, or its keys were rotated, with effect from the next block.
    SeatChanged {
        /// The identity key of the validator that was removed or replaced, if any.
        left: Option<PublicKey>,
        /// The identity key of the validator that was added, if any. It equals `left` in a key rotation.
        joined: Option<PublicKey>,
    } = 80,
    /// The chain parameters and the protocol version were set, with effect from the next block.
    ParametersSet {
        /// The protocol version from the next block on.
        rules: u16,
    } = 81,
    /// A governance proposal appointed a chain admin.
    AdminNamed {
        /// The account that became a chain admin.
        account: AccountId,
    } = 82,
    /// The contract mode and the EVM chain id were set, with effect from the next block.
    ContractsSet {
        /// The new contract mode and EVM chain id.
        settings: ContractSettings,
    } = 83,
    /// An Ethereum transaction or a contract call succeeded.
    ContractRan {
        /// The gas that the step used, after refunds.
        gas_used: u64,
        /// The address of the new contract, if the step was an Ethereum transaction without a recipient.
        created: Option<Address>,
        /// The addresses of all contracts that the step created, in ascending order. Each now has an account without
        /// roles or an organisation.
        contracts: List<Address, 0, OUTPUT_BOUND>,
        /// The logs that contracts emitted, in order.
        logs: List<Log, 0, OUTPUT_BOUND>,
        /// The balances that the step changed, in ascending order of account. No `transferred` event reports
        /// these movements.
        balances: List<BalanceChange, 0, OUTPUT_BOUND>,
    } = 96,
    /// An Ethereum transaction or a contract call failed. This is the only event of its receipt.
    ContractFailed {
        /// The gas that the step used.
        gas_used: u64,
        /// The first 1,024 bytes of the data with which the contract reverted, if it did.
        revert_data: Bytes<REVERT_BYTES_MAX>,
    } = 97,
    /// A native account or an asset became usable by contracts, because the chain recorded it as the owner of
    /// its Ethereum address. That address is derived from the id, and lies in a reserved range that no key or
    /// contract can have.
    AddressLinked {
        /// The Ethereum address of the account or asset.
        address: Address,
        /// The id of the account or asset.
        id: Digest,
    } = 98,
    /// An organisation published the keys and addresses of its vaults, which store its private records.
    VaultsSet {
        /// The organisation whose vaults were set.
        organisation: OrganisationId,
    } = 112,
    /// A collection of private records was created, or its terms (its members and rules) were replaced.
    CollectionSet {
        /// The collection's id.
        collection: CollectionId,
        /// The version of the new terms. It is 1 for a new collection.
        version: u32,
    } = 113,
    /// A private record was committed.
    PrivatePut {
        /// The record's collection.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
    } = 114,
    /// A private record was erased.
    PrivateErased {
        /// The record's collection.
        collection: CollectionId,
        /// The record's commitment.
        commitment: Commitment,
    } = 115,
}

/// Defines [`Event::NAMES`] and [`Event::name`] from one table.
macro_rules! event_names {
    ($($event:ident => $name:literal,)*) => {
        impl Event {
            /// The names of all event types, as they appear in the JSON field `type`.
            pub const NAMES: [&'static str; 27] = [$($name,)*];

            /// Returns the name of the event's type, as it appears in the JSON field `type`.
            #[must_use]
            pub const fn name(&self) -> &'static str {
                match self {
                    $(Self::$event { .. } => $name,)*
                }
            }
        }
    };
}

event_names! {
    OrganisationRegistered => "organisation_registered",
    OrganisationStatusSet => "organisation_status_set",
    AccountRegistered => "account_registered",
    AccountKeysSet => "account_keys_set",
    AccountRolesSet => "account_roles_set",
    AccountStatusSet => "account_status_set",
    Transferred => "transferred",
    AssetCreated => "asset_created",
    Minted => "minted",
    Burned => "burned",
    HolderFrozen => "holder_frozen",
    DataPut => "data_put",
    DataDeleted => "data_deleted",
    DataTransferred => "data_transferred",
    DocumentAnchored => "document_anchored",
    AccountOrganisationSet => "account_organisation_set",
    ParametersSet => "parameters_set",
    AdminNamed => "admin_named",
    SeatChanged => "seat_changed",
    ContractsSet => "contracts_set",
    ContractRan => "contract_ran",
    ContractFailed => "contract_failed",
    AddressLinked => "address_linked",
    VaultsSet => "vaults_set",
    CollectionSet => "collection_set",
    PrivatePut => "private_put",
    PrivateErased => "private_erased",
}

impl Event {
    /// Returns all accounts that the event names, including those that a contract call created, credited or debited.
    pub fn all_accounts(&self) -> impl Iterator<Item = AccountId> + '_ {
        let named = self.accounts().into_iter();
        let named = named.chain(self.balance_changes().iter().map(|change| change.account));
        named.chain(self.new_contracts().iter().map(|address| address.account()))
    }

    /// Returns the contracts that a `contract_ran` event reports as created. Other events have none.
    #[must_use]
    pub fn new_contracts(&self) -> &[Address] {
        if let Self::ContractRan { contracts, .. } = self { contracts } else { &[] }
    }

    /// Returns the logs that a `contract_ran` event reports. Other events have none.
    #[must_use]
    pub fn logs(&self) -> &[Log] {
        if let Self::ContractRan { logs, .. } = self { logs } else { &[] }
    }

    /// Returns the balances that a `contract_ran` event reports. Other events have none.
    #[must_use]
    pub fn balance_changes(&self) -> &[BalanceChange] {
        if let Self::ContractRan { balances, .. } = self { balances } else { &[] }
    }

    /// Returns the accounts that the event names directly. [`Self::all_accounts`] adds those that a contract
    /// call changed.
    #[must_use]
    pub fn accounts(&self) -> ArrayVec<AccountId, 3> {
        match self {
            Self::OrganisationRegistered { .. }
            | Self::OrganisationStatusSet { .. }
            | Self::SeatChanged { .. }
            | Self::ParametersSet { .. } => ArrayVec::new(),
            Self::AccountRegistered { account, .. }
            | Self::AccountKeysSet { account }
            | Self::AccountRolesSet { account, .. }
            | Self::AccountStatusSet { account, .. }
            | Self::AccountOrganisationSet { account, .. }
            | Self::AdminNamed { account }
            | Self::AssetCreated { issuer: account, .. }
            | Self::Minted { to: account, .. }
            | Self::Burned { from: account, .. }
            | Self::HolderFrozen { holder: account, .. }
            | Self::DataPut { namespace: account, .. }
            | Self::DataDeleted { namespace: account, .. }
            | Self::DocumentAnchored { account, .. } => [*account].into_iter().collect(),
            Self::Transferred { from, to, .. } => [*from, *to].into_iter().collect(),
            Self::DataTransferred { namespace, from, to, .. } => [*namespace, *from, *to].into(),
            Self::ContractsSet { .. }
            | Self::ContractRan { .. }
            | Self::ContractFailed { .. }
            | Self::VaultsSet { .. }
            | Self::CollectionSet { .. }
            | Self::PrivatePut { .. }
            | Self::PrivateErased { .. } => ArrayVec::new(),
            Self::AddressLinked { address, id } => {
                let account = AccountId(id.0);
                (crate::contracts::account_address(account) == *address)
                    .then_some(account)
                    .into_iter()
                    .collect()
            }
        }
    }

    /// Returns the asset that the event concerns, if any.
    #[must_use]
    pub const fn asset(&self) -> Option<AssetId> {
        match self {
            Self::Transferred { asset, .. }
            | Self::AssetCreated { asset, .. }
            | Self::Minted { asset, .. }
            | Self::Burned { asset, .. }
            | Self::HolderFrozen { asset, .. } => Some(*asset),
            _ => None,
        }
    }

    /// Returns the collection of private records that the event concerns, if any.
    #[must_use]
    pub const fn collection(&self) -> Option<CollectionId> {
        match self {
            Self::CollectionSet { collection, .. }
            | Self::PrivatePut { collection, .. }
            | Self::PrivateErased { collection, .. } => Some(*collection),
            _ => None,
        }
    }

    /// Returns the key of the data entry that the event concerns, if any.
    #[must_use]
    pub fn data_key(&self) -> Option<&[u8]> {
        match self {
            Self::DataPut { key, .. } | Self::DataDeleted { key, .. } | Self::DataTransferred { key, .. } => {
                Some(key)
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_has_the_name_that_json_gives_it() {
        let account = AccountId([1; 32]);
        let events = [
            Event::AccountKeysSet { account },
            Event::Transferred { from: account, to: account, asset: AssetId::NATIVE, amount: Amount(1) },
            Event::DocumentAnchored { account, digest: Digest([2; 32]) },
        ];
        for event in events {
            assert_eq!(serde_json::to_value(&event).unwrap()["type"], event.name());
        }
        for name in Event::NAMES {
            match serde_json::from_value::<Event>(serde_json::json!({ "type": name })) {
                // All fields of this event are optional.
                Ok(event) => assert_eq!(event.name(), name),
                Err(error) => assert!(error.to_string().contains("missing field"), "{name}: {error}"),
            }
        }
    }
}
