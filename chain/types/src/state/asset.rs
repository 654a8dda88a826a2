//! Asset definitions and account balances.

use crate::codec::{Text, invalid};
use crate::crypto::{Domain, hash};
use crate::ids::{AccountId, Amount, AssetId};
use crate::limits::SYMBOL_BYTES_MAX;
use borsh::io::{Read, Result as IoResult, Write};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// The operations that an asset permits, which are fixed when it is created.
// Encoded as one byte: bit 0 mint, 1 burn, 2 freeze.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct AssetRules {
    /// Whether the issuer can mint more of the asset.
    #[serde(default)]
    pub mint: bool,
    /// Whether holders can burn their own balance.
    #[serde(default)]
    pub burn: bool,
    /// Whether the issuer can freeze individual holders.
    #[serde(default)]
    pub freeze: bool,
}

impl BorshSerialize for AssetRules {
    fn serialize<W: Write>(&self, writer: &mut W) -> IoResult<()> {
        let bits = u8::from(self.mint) | u8::from(self.burn) << 1 | u8::from(self.freeze) << 2;
        BorshSerialize::serialize(&bits, writer)
    }
}

impl BorshDeserialize for AssetRules {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let bits = u8::deserialize_reader(reader)?;
        let bit = |i: u8| bits >> i & 1 == 1;
        if bits < 8 {
            Ok(Self { mint: bit(0), burn: bit(1), freeze: bit(2) })
        } else {
            Err(invalid("the asset has a flag other than mint, burn and freeze"))
        }
    }
}

/// The definition and the current supply of an asset.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Asset {
    /// The account that created the asset, or `None` for the native asset.
    pub issuer: Option<AccountId>,
    /// The asset's symbol, such as `EUR`. Different issuers can use the same symbol.
    pub symbol: Text<SYMBOL_BYTES_MAX>,
    /// The number of decimals with which amounts are displayed.
    pub decimals: u8,
    /// Whether the asset is mintable, burnable and freezable.
    pub rules: AssetRules,
    /// The maximum supply, if there is a limit.
    pub supply_max: Option<Amount>,
    /// The current supply, which is the sum of all balances.
    pub supply: Amount,
}

/// Derives an asset's id from its issuer and symbol.
#[must_use]
pub fn asset_id(issuer: AccountId, symbol: &Text<SYMBOL_BYTES_MAX>) -> AssetId {
    AssetId(hash(Domain::Asset, &(issuer, symbol)))
}

/// An account's balance of one asset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Holding {
    /// The balance in the asset's smallest unit. A stored balance can be zero only while it is frozen.
    pub amount: Amount,
    /// Whether the issuer has frozen the holder, so that it can neither send nor receive the asset.
    pub frozen: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::{decode, encode};

    #[test]
    fn golden_asset_bytes() {
        let asset = Asset {
            issuer: Some(AccountId([1; 32])),
            symbol: Text::new("EUR").unwrap(),
            decimals: 2,
            rules: AssetRules { mint: true, burn: false, freeze: true },
            supply_max: Some(Amount(9)),
            supply: Amount(7),
        };
        let expected = [
            &[1][..],
            &[1; 32],
            &[3, 0, 0, 0],
            b"EUR",
            &[2, 5, 1],
            &9u128.to_le_bytes(),
            &7u128.to_le_bytes(),
        ]
        .concat();
        assert_eq!(encode(&asset), expected);
        assert_eq!(decode(&expected), Ok(asset));
        let id = asset_id(AccountId([1; 32]), &Text::new("EUR").unwrap());
        let tagged = [&b"quorate/asset/1\0"[..], &[1; 32], &[3, 0, 0, 0], b"EUR"].concat();
        assert_eq!(id.0, *blake3::hash(&tagged).as_bytes());
    }

    #[test]
    fn a_symbol_is_filled_and_takes_no_more() {
        assert!(Text::<SYMBOL_BYTES_MAX>::new("x".repeat(SYMBOL_BYTES_MAX)).is_ok());
        assert!(Text::<SYMBOL_BYTES_MAX>::new("x".repeat(SYMBOL_BYTES_MAX + 1)).is_err());
    }

    #[test]
    fn rules_have_one_encoding() {
        for bits in 0..=u8::MAX {
            match decode::<AssetRules>(&[bits]) {
                Ok(rules) => assert_eq!(encode(&rules), [bits]),
                Err(_) => assert!(bits > 7),
            }
        }
    }
}
