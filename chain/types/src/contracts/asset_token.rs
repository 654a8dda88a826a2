//! The code and the storage layout that make a ledger asset an ERC-20 token, once it is linked to its Ethereum address
//! (rule C21 in `docs/internals/contracts.md`).

use super::addresses::literal;
use crate::ids::{Address, Word};

/// The ERC-20 bytecode of every ledger asset that is linked to an Ethereum address. Its source is
/// `AssetToken.sol`.
pub static ASSET_CODE: &[u8] = include_bytes!("asset_token.bin");
/// The Keccak-256 hash of [`ASSET_CODE`].
pub const ASSET_CODE_HASH: Word =
    Word(literal(b"85fad4c685ddbe2c1d6c71a0808cbc790e50df7634b2944a8e95114e584c3f36"));
/// The first topic of an ERC-20 or ERC-721 `Transfer` log.
pub const TRANSFER_TOPIC: Word =
    Word(literal(b"ddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef"));

// The first 12 bytes of each kind of special slot. An address or a field's number follows.
const BALANCE: &[u8; 12] = b"quorate/bal/";
const STATUS: &[u8; 12] = b"quorate/sts/";
const ROLES: &[u8; 12] = b"quorate/rol/";
const FIELD: &[u8; 12] = b"quorate/ast/";

/// A storage slot of an asset's ERC-20 contract that shows the ledger's own data, such as a balance. All
/// other slots, such as allowances, are ordinary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AssetSlot {
    /// A holder's balance, which the ERC-20 code writes.
    Balance(Address),
    /// The flags that determine whether a holder may send and receive the asset.
    Status(Address),
    /// The asset's supply, which only the code of an asset with issuer's controls writes.
    Supply,
    /// The asset's symbol, which starts at the slot's first byte. The last byte holds the symbol's length.
    Symbol,
    /// The asset's decimals.
    Decimals,
    /// The flags 1 for an account with the role `issuer`, and 2 for a chain admin.
    Roles(Address),
}

impl AssetSlot {
    /// Returns the meaning of a storage slot of an asset's ERC-20 contract, or `None` for a slot that shows
    /// no ledger data.
    #[must_use]
    pub fn of(slot: Word) -> Option<Self> {
        let holder = Address::from_word(slot);
        match slot.0.first_chunk()? {
            BALANCE => Some(Self::Balance(holder)),
            STATUS => Some(Self::Status(holder)),
            ROLES => Some(Self::Roles(holder)),
            _ => [Self::Supply, Self::Symbol, Self::Decimals].into_iter().find(|field| field.word() == slot),
        }
    }

    /// Returns the number of this storage slot in the asset's ERC-20 contract.
    #[must_use]
    pub fn word(self) -> Word {
        let (prefix, mut word) = match self {
            Self::Balance(holder) => (BALANCE, Word::from(holder)),
            Self::Status(holder) => (STATUS, Word::from(holder)),
            Self::Roles(account) => (ROLES, Word::from(account)),
            Self::Supply => (FIELD, Word::ZERO),
            Self::Symbol => (FIELD, Word::from(1)),
            Self::Decimals => (FIELD, Word::from(2)),
        };
        word.0[..12].copy_from_slice(prefix);
        word
    }
}

#[test]
fn the_code_has_its_hash() {
    assert_eq!(Word::keccak(ASSET_CODE), ASSET_CODE_HASH);
    assert_eq!(Word::keccak(b"Transfer(address,address,uint256)"), TRANSFER_TOPIC);
}
