//! An account of the genesis document, and the checks of its keys and roles.

use crate::error::GenesisError;
use borsh::BorshSerialize;
use quorate_types::codec::{List, Text};
use quorate_types::contracts::{ESCROW, REGISTRY, SERVICE};
use quorate_types::crypto::{check_key_name, check_registrable};
use quorate_types::state::{ACCOUNT_KEYS_MAX, AccountKey, Roles, check_keys};
use quorate_types::validator::NAME_BYTES_MAX;
use quorate_types::{AccountId, Amount, OrganisationId, PublicKey};
use serde::{Deserialize, Serialize};

/// An account that the chain starts with.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GenesisAccount {
    /// A label for people. It has no effect on the chain's state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Text<NAME_BYTES_MAX>>,
    /// The account's address, which is its first public key.
    pub address: AccountId,
    /// The account's initial balance of the native asset.
    pub balance: Amount,
    /// The member organisation that the account belongs to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub organisation: Option<OrganisationId>,
    /// The roles that determine what the account may do.
    #[serde(default = "member", skip_serializing_if = "is_member")]
    pub roles: Roles,
    /// The keys that can sign for the account, in ascending order. If the list is empty, the address is the
    /// only key.
    #[serde(default, skip_serializing_if = "<[_]>::is_empty")]
    pub keys: List<AccountKey, 0, ACCOUNT_KEYS_MAX>,
    /// The total weight of keys that a transaction's signatures must reach.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub threshold: u16,
}

const fn member() -> Roles {
    Roles::MEMBER
}

fn is_member(roles: &Roles) -> bool {
    *roles == Roles::MEMBER
}

const fn one() -> u16 {
    1
}

const fn is_one(threshold: &u16) -> bool {
    *threshold == 1
}

impl GenesisAccount {
    /// Creates an account with the member role and no organisation, whose only key is its address.
    #[must_use]
    pub fn member(address: AccountId, balance: Amount) -> Self {
        Self {
            name: None,
            address,
            balance,
            organisation: None,
            roles: Roles::MEMBER,
            keys: List::default(),
            threshold: 1,
        }
    }

    /// Checks the account's address, keys and roles for a chain that starts with protocol version `rules`.
    pub(crate) fn check(&self, rules: u16) -> Result<(), GenesisError> {
        let address = self.address;
        let check_name: fn(_) -> _ = if rules >= 3 { check_key_name } else { check_registrable };
        self.check_wallet_and_roles(rules)?;
        let unsound = |source| GenesisError::Address { address, source };
        check_name(PublicKey(address.0)).map_err(unsound)?;
        self.keys.iter().try_for_each(|key| check_name(key.key)).map_err(unsound)?;
        check_keys(&self.keys, self.threshold).map_err(|_| GenesisError::Keys { address })
    }

    fn check_wallet_and_roles(&self, rules: u16) -> Result<(), GenesisError> {
        let what = if rules < 3 && self.roles.has(Roles::DEPLOYER) {
            "the role deployer requires protocol version 3"
        } else if rules >= 3 && self.address.wallet_address().is_some() && !self.keys.is_empty() {
            "only the key of its Ethereum address can act for a wallet account, so it cannot have other keys"
        } else if rules >= 4 && matches!(self.address.wallet_address(), Some(REGISTRY | ESCROW | SERVICE)) {
            "this is a system address, so nobody could spend its balance"
        } else {
            return Ok(());
        };
        Err(GenesisError::at(&format!("the account {}", self.address), what))
    }
}
