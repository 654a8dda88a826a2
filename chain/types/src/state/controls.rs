//! Reads an issuer's controls from the storage of `ControlledToken.sol` (rules V10, V11 in
//! `docs/internals/version-4.md`).
//!
//! An issuer can give itself [`Power`]s over its asset, which is then a *controlled asset*. The *office* is the address
//! that holds those powers. It can grant them to *delegates*, renounce them, or offer them to a *successor*.

use super::account::{AccountStatus, Roles};
use super::contract_reads::ContractReader;
use super::membership::is_stopped_by_organisation;
use super::version::{StateError, StateReader};
use crate::contracts::solidity::{element, mapped, packed};
use crate::ids::{Address, Amount, Word};
use serde::{Deserialize, Serialize};
use std::fmt;

/// The slot of the asset's office, powers and flags. From the lowest byte, Solidity packs the office's address (bytes 0
/// to 19), the powers (20), `paused` (21) and `burnable` (22).
pub const CONTROLS_SLOT: u128 = 1;
/// The slot of the asset's supply cap.
pub const CAP_SLOT: u128 = 2;
const SUCCESSOR_SLOT: u128 = 3;
/// The slot of the mapping of approved holders.
pub const APPROVED_SLOT: u128 = 4;
/// The slot of the mapping of delegated powers. Each value packs the mint limit (bytes 0 to 15) and the powers (16).
pub const GRANTS_SLOT: u128 = 5;
const DELEGATES_SLOT: u128 = 6;

/// A power over a controlled asset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Power {
    /// Keeps the list of approved holders. Only they may receive the asset.
    Approve = 1,
    /// Stops and resumes all transfers except forced ones.
    Pause = 2,
    /// Moves any balance, with a public reason.
    Force = 4,
    /// Mints the asset.
    Mint = 8,
    /// Freezes and thaws holders.
    Freeze = 16,
}

const NAMES: [(Power, &str); 5] = [
    (Power::Approve, "approve"),
    (Power::Pause, "pause"),
    (Power::Force, "force"),
    (Power::Mint, "mint"),
    (Power::Freeze, "freeze"),
];

impl std::str::FromStr for Power {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let found = NAMES.iter().find(|(_, known)| *known == name).map(|(power, _)| *power);
        found.ok_or_else(|| format!("unknown power {name:?}: expected one of {}", Powers::ALL))
    }
}

/// A set of powers over a controlled asset. Its JSON form is a list of their names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Vec<Power>", into = "Vec<Power>")]
pub struct Powers(u8);

impl Powers {
    const ALL: Self = Self(31);

    /// Returns the set that contracts write as this number, or `None` if it has an unknown bit.
    #[must_use]
    pub const fn from_bits(bits: u8) -> Option<Self> {
        if bits <= Self::ALL.0 { Some(Self(bits)) } else { None }
    }

    /// Returns whether the set contains a power.
    #[must_use]
    pub const fn has(self, power: Power) -> bool {
        self.0 & power as u8 != 0
    }

    fn named(self) -> impl Iterator<Item = (Power, &'static str)> {
        NAMES.into_iter().filter(move |(power, _)| self.has(*power))
    }
}

impl From<Vec<Power>> for Powers {
    fn from(powers: Vec<Power>) -> Self {
        Self(powers.into_iter().fold(0, |bits, power| bits | power as u8))
    }
}

impl From<Powers> for Vec<Power> {
    fn from(powers: Powers) -> Self {
        powers.named().map(|(power, _)| power).collect()
    }
}

impl From<Powers> for Word {
    fn from(powers: Powers) -> Self {
        u128::from(powers.0).into()
    }
}

impl fmt::Display for Powers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = self.named().map(|(_, name)| name).collect::<Vec<_>>().join(", ");
        f.write_str(if names.is_empty() { "none" } else { &names })
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Powers {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Powers".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        Vec::<Power>::json_schema(generator)
    }
}

/// The controls of an asset whose issuer has opted in to them. All methods fail if the state cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Controls {
    /// The asset's Ethereum address.
    pub token: Address,
    /// The Ethereum address of the account that holds the issuer's office.
    pub office: Address,
    /// The powers that the office has not renounced.
    pub powers: Powers,
    /// Whether only forced transfers can happen.
    pub paused: bool,
}

/// The powers that the office of a controlled asset has granted to a delegate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Grant {
    /// The granted powers that the office has not renounced since.
    pub powers: Powers,
    /// The amount that the delegate may still mint.
    pub mint_limit: Amount,
}

impl Controls {
    /// Reads the controls of the asset that is linked to an address, or returns `None` if it has none.
    pub fn read<R: StateReader + ?Sized>(state: &R, token: Address) -> Result<Option<Self>, StateError> {
        let word = if token.is_asset() { state.storage(token, CONTROLS_SLOT.into())? } else { Word::ZERO };
        Ok((word != Word::ZERO).then(|| Self {
            token,
            office: Address::from_word(word),
            powers: Powers(packed(word, 20, 1) as u8),
            paused: packed(word, 21, 1) != 0,
        }))
    }

    /// Returns the value of [`CONTROLS_SLOT`] for an asset that has just opted in.
    pub fn initial_word(office: Address, powers: Powers, is_burnable: bool) -> Word {
        let mut word = Word::from(office);
        // The array is big-endian, so these are the packed bytes 22, 21 and 20.
        word.0[9..12].copy_from_slice(&[is_burnable.into(), 0, powers.0]);
        word
    }

    /// Returns whether an address is an approved holder, or the asset needs no approval.
    pub fn approves(&self, state: &impl StateReader, holder: Address) -> Result<bool, StateError> {
        Ok(!self.powers.has(Power::Approve)
            || state.storage(self.token, mapped(APPROVED_SLOT, holder))? != Word::ZERO)
    }

    /// Returns whether the office's account lacks the role `issuer` or cannot transact, so that nobody can use a power.
    pub fn is_suspended(&self, state: &impl StateReader) -> Result<bool, StateError> {
        let Some(id) = state.address_owner(self.office)? else { return Ok(true) };
        let account = state.account_entry(id)?.unwrap_or_default();
        Ok(!account.roles.has(Roles::ISSUER)
            || account.status != AccountStatus::Active
            || is_stopped_by_organisation(state, id, &account)?)
    }

    /// Returns the address to which the office is offered.
    pub fn successor(&self, state: &impl StateReader) -> Result<Option<Address>, StateError> {
        let word = state.storage(self.token, SUCCESSOR_SLOT.into())?;
        Ok((word != Word::ZERO).then(|| Address::from_word(word)))
    }

    /// Returns the addresses of the delegates, of which there are at most 32.
    pub fn delegates(&self, state: &impl StateReader) -> Result<Vec<Address>, StateError> {
        let count = packed(state.storage(self.token, DELEGATES_SLOT.into())?, 0, 1) as u64;
        let read = |index| state.storage(self.token, element(DELEGATES_SLOT.into(), index));
        (0..count).map(|index| read(index).map(Address::from_word)).collect()
    }

    /// Returns the grant of an address, which has no powers unless it is a delegate.
    pub fn grant(&self, state: &impl StateReader, delegate: Address) -> Result<Grant, StateError> {
        let word = state.storage(self.token, mapped(GRANTS_SLOT, delegate))?;
        let powers = Powers(packed(word, 16, 1) as u8 & self.powers.0);
        Ok(Grant { powers, mint_limit: Amount(packed(word, 0, 16)) })
    }
}

/// Returns the value of a grant's slot with another mint limit.
pub fn with_mint_limit(mut grant: Word, limit: u128) -> Word {
    grant.0[16..].copy_from_slice(&limit.to_be_bytes());
    grant
}
