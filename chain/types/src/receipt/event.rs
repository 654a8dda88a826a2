//! What instructions did, for whoever follows the chain.

use crate::codec::Bytes;
use crate::ids::{AccountId, Amount, AssetId, Digest, OrganisationId, PublicKey};
use crate::limits::DATA_KEY_BYTES_MAX;
use crate::state::{AccountStatus, Roles};
use arrayvec::ArrayVec;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// Something that an instruction did.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[borsh(use_discriminant = true)]
#[serde(tag = "type", rename_all = "snake_case")]
#[repr(u8)]
pub enum Event {
    /// An organisation was made.
    OrganisationRegistered {
        /// Which.
        organisation: OrganisationId,
    } = 8,
    /// An organisation was frozen, thawed or closed.
    OrganisationStatusSet {
        /// Which.
        organisation: OrganisationId,
        /// What it is now.
        status: AccountStatus,
    } = 9,
    /// An account was made.
    AccountRegistered {
        /// Which.
        account: AccountId,
        /// The organisation it acts for.
        organisation: Option<OrganisationId>,
        /// What it may do.
        roles: Roles,
    } = 16,
    /// An account's keys were set.
    AccountKeysSet {
        /// Whose.
        account: AccountId,
    } = 17,
    /// An account's roles were set.
    AccountRolesSet {
        /// Whose.
        account: AccountId,
        /// What it may do now.
        roles: Roles,
    } = 18,
    /// An account was frozen, thawed or closed.
    AccountStatusSet {
        /// Which.
        account: AccountId,
        /// What it is now.
        status: AccountStatus,
    } = 19,
    /// An account belongs to an organisation now.
    AccountOrganisationSet {
        /// Which.
        account: AccountId,
        /// The organisation that it acts for.
        organisation: OrganisationId,
    } = 20,
    /// An amount moved.
    Transferred {
        /// From whom.
        from: AccountId,
        /// To whom.
        to: AccountId,
        /// Of which asset.
        asset: AssetId,
        /// How much.
        amount: Amount,
    } = 32,
    /// An asset was made.
    AssetCreated {
        /// Which.
        asset: AssetId,
        /// Who issues it.
        issuer: AccountId,
    } = 33,
    /// There is more of an asset.
    Minted {
        /// Of which asset.
        asset: AssetId,
        /// Who received it.
        to: AccountId,
        /// How much.
        amount: Amount,
    } = 34,
    /// There is less of an asset.
    Burned {
        /// Of which asset.
        asset: AssetId,
        /// Who held it.
        from: AccountId,
        /// How much.
        amount: Amount,
    } = 35,
    /// A holder of an asset was frozen or thawed.
    HolderFrozen {
        /// Of which asset.
        asset: AssetId,
        /// Who holds it.
        holder: AccountId,
        /// Whether it is frozen now.
        frozen: bool,
    } = 36,
    /// A data entry was written.
    DataPut {
        /// In whose namespace.
        namespace: AccountId,
        /// Which key.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    } = 48,
    /// A data entry was removed.
    DataDeleted {
        /// In whose namespace.
        namespace: AccountId,
        /// Which key.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    } = 49,
    /// A data entry has another owner.
    DataTransferred {
        /// In whose namespace.
        namespace: AccountId,
        /// Which key.
        key: Bytes<DATA_KEY_BYTES_MAX>,
        /// Whose it was.
        from: AccountId,
        /// Whose it is.
        to: AccountId,
    } = 50,
    /// A document was anchored.
    DocumentAnchored {
        /// Who knew it.
        account: AccountId,
        /// Its hash.
        digest: Digest,
    } = 51,
    /// The validators are others, or one has new keys, from the next block on.
    SeatChanged {
        /// The identity that has lost its seat.
        left: Option<PublicKey>,
        /// The identity that has got one; the same one has new keys.
        joined: Option<PublicKey>,
    } = 80,
    /// The chain has other parameters, or other rules, from the next block on.
    ParametersSet {
        /// The version of its rules.
        rules: u16,
    } = 81,
    /// The validators have named an admin of the chain.
    AdminNamed {
        /// Which account.
        account: AccountId,
    } = 82,
}

impl Event {
    /// The names of all, as in JSON.
    pub const NAMES: [&'static str; 19] = [
        "organisation_registered",
        "organisation_status_set",
        "account_registered",
        "account_keys_set",
        "account_roles_set",
        "account_status_set",
        "transferred",
        "asset_created",
        "minted",
        "burned",
        "holder_frozen",
        "data_put",
        "data_deleted",
        "data_transferred",
        "document_anchored",
        "account_organisation_set",
        "parameters_set",
        "admin_named",
        "seat_changed",
    ];

    /// Its name, as in JSON.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        let place = match self {
            Self::OrganisationRegistered { .. } => 0,
            Self::OrganisationStatusSet { .. } => 1,
            Self::AccountRegistered { .. } => 2,
            Self::AccountKeysSet { .. } => 3,
            Self::AccountRolesSet { .. } => 4,
            Self::AccountStatusSet { .. } => 5,
            Self::Transferred { .. } => 6,
            Self::AssetCreated { .. } => 7,
            Self::Minted { .. } => 8,
            Self::Burned { .. } => 9,
            Self::HolderFrozen { .. } => 10,
            Self::DataPut { .. } => 11,
            Self::DataDeleted { .. } => 12,
            Self::DataTransferred { .. } => 13,
            Self::DocumentAnchored { .. } => 14,
            Self::AccountOrganisationSet { .. } => 15,
            Self::ParametersSet { .. } => 16,
            Self::AdminNamed { .. } => 17,
            Self::SeatChanged { .. } => 18,
        };
        Self::NAMES[place]
    }

    /// The accounts that it touches.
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
        }
    }

    /// The asset that it is about.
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

    /// The key of the data entry that it is about.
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
                // All its fields may be left out.
                Ok(event) => assert_eq!(event.name(), name),
                Err(error) => assert!(error.to_string().contains("missing field"), "{name}: {error}"),
            }
        }
    }
}
