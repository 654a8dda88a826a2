//! The Ethereum addresses of native (non-Ethereum) accounts, assets and preinstalled contracts (rules C3, C10 in
//! `docs/internals/contracts.md`).

use crate::crypto::{Domain, hash};
use crate::ids::{AccountId, Address, AssetId};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// The address of the deterministic deployment proxy. A call with a 32-byte salt followed by init code creates a
/// contract with `CREATE2`, and returns its address.
pub const CREATE2_FACTORY: Address = Address(literal(b"4e59b44847b379578588920ca78fbf26c0b4956c"));
/// The address of Multicall3, with which Ethereum libraries combine calls.
pub const MULTICALL3: Address = Address(literal(b"ca11bde05977b3631167028862be2a173976ca11"));

const FACTORY_CODE: [u8; 69] = literal(
    b"7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe0\
      3601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3",
);

/// The contracts that a chain installs when it first enables contracts, with their Ethereum mainnet code.
pub static PREINSTALLED: [(Address, &[u8]); 2] =
    [(CREATE2_FACTORY, &FACTORY_CODE), (MULTICALL3, include_bytes!("multicall3.bin"))];

/// Decodes hex digits at compile time.
#[allow(clippy::panic)]
pub(super) const fn literal<const N: usize>(digits: &[u8]) -> [u8; N] {
    match hex::const_decode_to_array(digits) {
        Ok(bytes) => bytes,
        Err(_) => panic!("a constant has the wrong hex digits"),
    }
}

/// The kind of owner that a reserved address is linked to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum LinkKind {
    /// A native account.
    Account,
    /// An asset.
    Asset,
}

/// Returns the address under which contracts see an account. The address of a native account has no balance
/// until it is linked to the account, for example by `link_address`.
#[must_use]
pub fn account_address(account: AccountId) -> Address {
    // Before version 3, anybody could create an account whose id wraps a reserved address. Such an account must not get
    // that address, which belongs to another one.
    account
        .wallet_address()
        .filter(|address| !address.is_reserved())
        .unwrap_or_else(|| reserved(0xfe, &hash(Domain::Address, &account)))
}

/// Returns the Ethereum address that is reserved for an asset's ERC-20 token.
#[must_use]
pub fn asset_address(asset: AssetId) -> Address {
    reserved(0xff, &asset.0)
}

/// Returns `0xffffff`, then the byte `range` (0xfe for accounts and 0xff for assets), then the first 16 of `bytes`.
fn reserved(range: u8, bytes: &[u8; 32]) -> Address {
    let mut address = Address([0xff; 20]);
    address.0[3] = range;
    address.0[4..].copy_from_slice(&bytes[..16]);
    address
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Word;

    #[test]
    fn the_preinstalled_contracts_have_their_mainnet_code_hashes() {
        let hashes = PREINSTALLED.map(|(_, code)| Word::keccak(code).to_string());
        assert_eq!(hashes[0], "0x2fa86add0aed31f33a762c9d88e807c475bd51d0f52bd0955754b2608f7e4989");
        assert_eq!(hashes[1], "0xd5c15df687b16f2ff992fc8d767b4216323184a2bbc6ee2f9c398c318e770891");
    }
}
