//! Accounts and organisations, with their roles, keys and quotas.

use crate::codec::{List, Text, invalid};
use crate::ids::{AccountId, Amount, Nonce, OrganisationId, PublicKey, TimestampMs};
use crate::validator::NAME_BYTES_MAX;
use borsh::io::{Read, Result as IoResult};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::ops::BitOr;

/// Maximum number of keys of a multisig account.
pub const ACCOUNT_KEYS_MAX: usize = 16;

/// A set of account roles. Its JSON form is a list of role names.
#[derive(Clone, Copy, PartialEq, Eq, Default, BorshSerialize)]
pub struct Roles(u16);

impl Roles {
    /// The empty set. An account without roles cannot send transactions.
    pub const NONE: Self = Self(0);
    /// The role that manages the accounts of its own organisation. An admin without an organisation is a
    /// chain admin and manages all accounts and organisations.
    pub const ADMIN: Self = Self(1);
    /// The role that creates and mints assets.
    pub const ISSUER: Self = Self(2);
    /// Permits ordinary transactions, such as transfers, and nothing more. `ADMIN` and `ISSUER` also permit
    /// them.
    pub const MEMBER: Self = Self(4);
    /// A role that is only recorded on the ledger, for applications to interpret. It does not permit sending
    /// transactions.
    pub const AUDITOR: Self = Self(8);

    /// The role that creates contracts while the contract mode is `deployers`. It does not permit sending
    /// transactions by itself, and requires protocol version 3.
    pub const DEPLOYER: Self = Self(16);

    /// The roles that every protocol version supports, which excludes `deployer`.
    pub const ALL: Self = Self(15);
    /// The roles that this build can decode.
    pub(crate) const KNOWN: Self = Self(31);
    /// The roles that only a chain admin can grant or revoke.
    const RESTRICTED: Self = Self(Self::ISSUER.0 | Self::DEPLOYER.0);

    const NAMES: &'static [(Self, &'static str)] = &[
        (Self::ADMIN, "admin"),
        (Self::ISSUER, "issuer"),
        (Self::MEMBER, "member"),
        (Self::AUDITOR, "auditor"),
        (Self::DEPLOYER, "deployer"),
    ];

    /// Returns whether the set contains a role that only a chain admin can grant or revoke.
    pub const fn has_restricted(self) -> bool {
        self.0 & Self::RESTRICTED.0 != 0
    }

    /// Returns whether this set contains all of `roles`.
    #[must_use]
    pub const fn has(self, roles: Self) -> bool {
        self.0 & roles.0 == roles.0
    }

    /// Returns the roles that are in exactly one of the two sets.
    #[must_use]
    pub const fn differing(self, other: Self) -> Self {
        Self(self.0 ^ other.0)
    }

    /// Returns whether the roles permit sending transactions, which requires `admin`, `issuer` or `member`.
    #[must_use]
    pub const fn transact(self) -> bool {
        self.0 & (Self::ADMIN.0 | Self::ISSUER.0 | Self::MEMBER.0) != 0
    }

    /// Returns the names of the roles in the set, in the order `admin`, `issuer`, `member`, `auditor`,
    /// `deployer`.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        Self::NAMES.iter().copied().filter(move |(role, _)| self.has(*role)).map(|(_, name)| name)
    }

    /// Returns the role with this name, or `None` if the name is unknown.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::NAMES.iter().copied().find(|(_, known)| *known == name).map(|(role, _)| role)
    }
}

impl BitOr for Roles {
    type Output = Self;
    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl fmt::Display for Roles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = self.names().collect::<Vec<_>>().join(", ");
        f.write_str(if names.is_empty() { "no role" } else { &names })
    }
}

impl fmt::Debug for Roles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.names()).finish()
    }
}

impl BorshDeserialize for Roles {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let bits = u16::deserialize_reader(reader)?;
        if bits <= Self::KNOWN.0 {
            Ok(Self(bits))
        } else {
            Err(invalid("the set of roles contains an unknown role"))
        }
    }
}

impl Serialize for Roles {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.names())
    }
}

impl<'de> Deserialize<'de> for Roles {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let names = <Vec<String> as Deserialize>::deserialize(deserializer)?;
        names.iter().try_fold(Self::NONE, |roles, name| match Self::named(name) {
            Some(role) => Ok(roles | role),
            None => Err(serde::de::Error::custom(format!(
                "unknown role {name:?}: expected one of {}",
                Self::KNOWN
            ))),
        })
    }
}

/// The status of an account or organisation, which determines whether it can send transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[borsh(use_discriminant = true)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum AccountStatus {
    /// The account, or the organisation's accounts, can send the transactions that their roles permit.
    Active = 0,
    /// The account, or the organisation's accounts, can receive assets but cannot send transactions.
    Frozen = 1,
    /// A closed account can never send or receive again. The accounts of a closed organisation cannot send
    /// transactions, but from protocol version 2 the organisation can be reopened.
    Closed = 2,
}

/// The usage of an account's or organisation's work quota and storage quota.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize,
)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Quota {
    /// The used part of the work quota at the time `at`, in thousandths of a work unit. It decreases as the
    /// quota refills.
    pub spent: u64,
    /// The block time at which `spent` was last updated, in Unix milliseconds.
    pub at: TimestampMs,
    /// The size of the state entries that are charged to this quota, in bytes.
    pub state_bytes: u64,
}

/// An organisation, which groups accounts under common admins and quotas.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Organisation {
    /// The organisation's display name.
    pub name: Text<NAME_BYTES_MAX>,
    /// The organisation's status. Its accounts can send transactions only while it is active.
    pub status: AccountStatus,
    /// The combined quota usage of the organisation's accounts.
    pub quota: Quota,
}

impl Organisation {
    /// Creates an active organisation with unused quotas.
    #[must_use]
    pub fn new(name: Text<NAME_BYTES_MAX>) -> Self {
        Self { name, status: AccountStatus::Active, quota: Quota::default() }
    }
}

/// A public key that can sign for an account, with its weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct AccountKey {
    /// The Ed25519 public key or, from protocol version 3, the 32-byte name of an ECDSA key or a passkey.
    pub key: PublicKey,
    /// The weight that the key's signature contributes to the account's threshold. It must not be zero.
    pub weight: u16,
}

/// The state of an account.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Account {
    /// The nonce that the account's next transaction must have.
    pub nonce: Nonce,
    /// The account's balance of the native asset. Balances of other assets are separate state entries.
    pub balance: Amount,
    /// The organisation to which the account belongs, if any. Once it is set, only the registry of protocol
    /// version 4 changes it. Creating a contract at the account's address clears it.
    pub organisation: Option<OrganisationId>,
    /// The account's keys in ascending order. If the list is empty, the only key is the account's address,
    /// with weight 1.
    pub keys: List<AccountKey, 0, ACCOUNT_KEYS_MAX>,
    /// The total weight that the signatures of a transaction must reach.
    pub threshold: u16,
    /// The account's roles.
    pub roles: Roles,
    /// Whether the account is active, frozen or closed.
    pub status: AccountStatus,
    /// The number of balance entries that the account has for assets other than the native one.
    pub holdings: u32,
    /// The usage of the account's work quota and storage quota.
    pub quota: Quota,
}

impl Default for Account {
    fn default() -> Self {
        Self::new(None, Roles::MEMBER)
    }
}

/// An error for an invalid combination of account keys and threshold. See [`check_keys`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KeysError;

impl Account {
    /// Creates an active account without assets, whose only key is its address.
    #[must_use]
    pub fn new(organisation: Option<OrganisationId>, roles: Roles) -> Self {
        Self {
            nonce: Nonce::ZERO,
            balance: Amount::default(),
            organisation,
            keys: List::default(),
            threshold: 1,
            roles,
            status: AccountStatus::Active,
            holdings: 0,
            quota: Quota::default(),
        }
    }

    /// Returns the weight of `key` in the account with the address `id`, or `None` if it is not one
    /// of the account's keys.
    fn weight(&self, id: AccountId, key: PublicKey) -> Option<u16> {
        if self.keys.is_empty() {
            (key.0 == id.0).then_some(1)
        } else {
            self.keys.iter().find(|k| k.key == key).map(|k| k.weight)
        }
    }

    /// Returns whether `key` is one of the account's keys. `id` is the account's address.
    #[must_use]
    pub fn acts(&self, id: AccountId, key: PublicKey) -> bool {
        self.weight(id, key).is_some()
    }

    /// Returns whether the weights of `signers` reach the account's threshold. `id` is the account's address.
    /// The signers must be distinct, and keys of other accounts are ignored.
    pub fn authorises(&self, id: AccountId, signers: impl IntoIterator<Item = PublicKey>) -> bool {
        let weights = signers.into_iter().filter_map(|key| self.weight(id, key));
        weights.map(u32::from).sum::<u32>() >= u32::from(self.threshold)
    }
}

/// Checks that a list of keys and a threshold are valid for an account. An empty list counts as one key of
/// weight 1.
///
/// # Errors
/// Fails unless the keys are in strictly ascending order, no weight is zero, and the threshold is between 1
/// and the sum of the weights.
pub fn check_keys(keys: &[AccountKey], threshold: u16) -> Result<(), KeysError> {
    let sum: u32 = keys.iter().map(|key| u32::from(key.weight)).sum();
    let sum = if keys.is_empty() { 1 } else { sum };
    let sound = keys.is_sorted_by(|a, b| a.key < b.key)
        && keys.iter().all(|key| key.weight > 0)
        && (1..=sum).contains(&u32::from(threshold));
    if sound { Ok(()) } else { Err(KeysError) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::{decode, encode};

    fn key(i: u8, weight: u16) -> AccountKey {
        AccountKey { key: PublicKey([i; 32]), weight }
    }

    #[test]
    fn golden_account_bytes() {
        let account = Account { nonce: Nonce(5), balance: Amount(6), ..Account::default() };
        let expected = [
            &5u64.to_le_bytes()[..],
            &6u128.to_le_bytes(),
            &[0],
            &[0; 4],
            &[1, 0],
            &[4, 0],
            &[0],
            &[0; 4],
            &[0; 24],
        ]
        .concat();
        assert_eq!(encode(&account), expected);
    }

    #[test]
    fn roles_are_names_in_json_and_known_bits_in_bytes() {
        let roles = Roles::ADMIN | Roles::MEMBER;
        let json = serde_json::to_string(&roles).unwrap();
        assert_eq!(json, r#"["admin","member"]"#);
        assert_eq!(serde_json::from_str::<Roles>(&json).unwrap(), roles);
        assert!(serde_json::from_str::<Roles>(r#"["owner"]"#).is_err());
        assert_eq!(decode::<Roles>(&[5, 0]), Ok(roles));
        assert!(decode::<Roles>(&[32, 0]).is_err());
        assert!(decode::<Roles>(&[0, 1]).is_err());
        let transact = [Roles::NONE, Roles::ADMIN, Roles::ISSUER, Roles::MEMBER, Roles::AUDITOR];
        assert_eq!(transact.map(Roles::transact), [false, true, true, true, false]);
    }

    #[test]
    fn keys_and_weights_decide_who_acts() {
        let id = AccountId([1; 32]);
        let plain = Account::default();
        assert!(plain.authorises(id, [PublicKey([1; 32])]));
        assert!(!plain.authorises(id, [PublicKey([2; 32])]));
        let keys = List::new(vec![key(2, 1), key(3, 1), key(4, 1)]).unwrap();
        let shared = Account { keys, threshold: 2, ..plain };
        assert!(shared.authorises(id, [PublicKey([2; 32]), PublicKey([4; 32])]));
        assert!(!shared.authorises(id, [PublicKey([2; 32])]));
        assert!(
            !shared.authorises(id, [PublicKey([2; 32]), PublicKey([9; 32])]),
            "a stranger counts nothing"
        );
        assert!(!shared.authorises(id, [PublicKey([1; 32])]), "its first key was taken away");
    }

    #[test]
    fn keys_must_be_able_to_act() {
        assert!(check_keys(&[], 1).is_ok());
        assert!(check_keys(&[], 2).is_err());
        assert!(check_keys(&[key(1, 2), key(2, 3)], 5).is_ok());
        assert!(check_keys(&[key(1, 2), key(2, 3)], 6).is_err(), "out of reach");
        assert!(check_keys(&[key(1, 2)], 0).is_err(), "anybody's");
        assert!(check_keys(&[key(1, 2), key(2, 0)], 1).is_err(), "a key that counts nothing");
        assert!(check_keys(&[key(2, 1), key(1, 1)], 1).is_err(), "out of order");
        assert!(check_keys(&[key(1, 1), key(1, 1)], 1).is_err(), "twice");
        assert!(check_keys(&[key(1, u16::MAX), key(2, u16::MAX)], u16::MAX).is_ok());
    }

    #[test]
    fn an_account_is_filled_with_keys_and_takes_no_more() {
        let keys: Vec<_> = (2..).map(|i| key(i, 1)).take(ACCOUNT_KEYS_MAX).collect();
        let all = keys.iter().map(|key| key.key).collect::<Vec<_>>();
        let keys = List::new(keys).unwrap();
        let account = Account { threshold: ACCOUNT_KEYS_MAX as u16, keys, ..Account::default() };
        assert!(account.authorises(AccountId([1; 32]), all.clone()));
        assert!(!account.authorises(AccountId([1; 32]), all[1..].to_vec()));
        let more = vec![key(1, 1); ACCOUNT_KEYS_MAX + 1];
        assert!(List::<_, 0, ACCOUNT_KEYS_MAX>::new(more).is_err());
    }
}
