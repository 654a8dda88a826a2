//! The [`Movement`], in which receipts, lists and statements all report a moved amount, and its binary encoding. The module
//! `movements` derives it from a transaction.

use borsh::io::{Read, Result as IoResult, Write};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::Bytes;
use quorate_types::instruction::MEMO_BYTES_MAX;
use quorate_types::{AccountId, Amount, AssetId};
use serde::{Deserialize, Serialize};

/// An amount that was transferred, minted, burned or moved by a contract call.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Movement {
    /// The account that was debited, or `null` if the amount was minted or is a `remainder`.
    pub from: Option<AccountId>,
    /// The account that was credited, or `null` if the amount was burned or is a `remainder`.
    pub to: Option<AccountId>,
    /// The asset.
    pub asset: AssetId,
    /// The amount in the asset's smallest unit.
    pub amount: Amount,
    /// The memo of a transfer, in hexadecimal. It is empty if there is none.
    pub memo: Bytes<MEMO_BYTES_MAX>,
    /// The payer's or the minter's reference, which is its idempotency key. The field is omitted if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// Whether the amount moved in a contract call or an Ethereum transaction. The field is omitted if it is `false`.
    #[serde(default, skip_serializing_if = "crate::call::is_default")]
    pub contract: bool,
    /// Whether this is one side of the native amounts that contracts paid during a call. The chain does not record who paid
    /// whom, so either `from` or `to` is `null`. The field is omitted if it is `false`.
    #[serde(default, skip_serializing_if = "crate::call::is_default")]
    pub remainder: bool,
}

/// The byte that precedes the encoding of a movement with `contract` set. Any other starts with the tag of the option
/// `from`, which is 0 or 1. The fields `reference` and `remainder` are not encoded, because only a receipt's net balance
/// changes are ever stored, and they have neither.
const CONTRACT_PREFIX: u8 = 2;

impl BorshSerialize for Movement {
    fn serialize<W: Write>(&self, writer: &mut W) -> IoResult<()> {
        if self.contract {
            writer.write_all(&[CONTRACT_PREFIX])?;
        }
        BorshSerialize::serialize(&(self.from, self.to, self.asset, self.amount, &self.memo), writer)
    }
}

impl BorshDeserialize for Movement {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let first = [u8::deserialize_reader(reader)?];
        let contract = first == [CONTRACT_PREFIX];
        let mut fields = Read::chain(&first[usize::from(contract)..], reader);
        let (from, to, asset, amount, memo) = BorshDeserialize::deserialize_reader(&mut fields)?;
        Ok(Self { from, to, asset, amount, memo, contract, ..Self::default() })
    }
}
