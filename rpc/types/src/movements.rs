//! Summaries of transactions, with the amounts that they moved.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::Bytes;
use quorate_types::instruction::MEMO_BYTES_MAX;
use quorate_types::receipt::{Event, Receipt, ReceiptStatus};
use quorate_types::text::shown;
use quorate_types::{
    AccountId, Amount, AssetId, Digest, Header, Height, Instruction, TimestampMs, Transaction, TransactionId,
};
use serde::{Deserialize, Serialize};

/// A committed transaction in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TransactionRow {
    /// The transaction's id.
    pub id: TransactionId,
    /// The height of its block.
    pub height: Height,
    /// Its position in the block, counted from 0.
    pub index: u32,
    /// The time of its block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The account that sent the transaction.
    pub sender: AccountId,
    /// Whether the transaction succeeded. A failed one has no movements and no documents.
    pub success: bool,
    /// The type of each instruction, such as `transfer`.
    pub instructions: Vec<String>,
    /// The amounts that the transaction transferred, minted or burned, in order.
    pub movements: Vec<Movement>,
    /// The digests of the documents that the transaction anchored.
    pub documents: Vec<Digest>,
}

/// An amount that was transferred, minted or burned.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Movement {
    /// The account that was debited, or `null` if the amount was minted.
    pub from: Option<AccountId>,
    /// The account that was credited, or `null` if the amount was burned.
    pub to: Option<AccountId>,
    /// The asset.
    pub asset: AssetId,
    /// The amount in the asset's smallest unit.
    pub amount: Amount,
    /// The memo of a transfer, in hexadecimal. It is empty if there is none.
    pub memo: Bytes<MEMO_BYTES_MAX>,
}

impl TransactionRow {
    /// Summarises the transaction at `index` in the block with this header.
    #[must_use]
    pub fn new(header: &Header, index: u32, transaction: &Transaction, receipt: &Receipt) -> Self {
        let steps = &transaction.body().instructions;
        // Each transfer instruction causes exactly one event, and the events are in the order of the instructions.
        let mut memos = steps.iter().filter_map(|step| match &step.instruction {
            Instruction::Transfer { memo, .. } => Some(memo.clone()),
            _ => None,
        });
        let mut movements = Vec::new();
        let mut documents = Vec::new();
        for event in receipt.events.iter() {
            let (from, to, asset, amount, memo) = match *event {
                Event::Transferred { from, to, asset, amount } => {
                    (Some(from), Some(to), asset, amount, memos.next())
                }
                Event::Minted { asset, to, amount } => (None, Some(to), asset, amount, None),
                Event::Burned { asset, from, amount } => (Some(from), None, asset, amount, None),
                Event::DocumentAnchored { digest, .. } => {
                    documents.push(digest);
                    continue;
                }
                _ => continue,
            };
            movements.push(Movement { from, to, asset, amount, memo: memo.unwrap_or_default() });
        }
        Self {
            id: transaction.id(),
            height: header.height,
            index,
            timestamp_ms: header.timestamp_ms,
            sender: transaction.body().account,
            success: receipt.status == ReceiptStatus::Success,
            instructions: steps.iter().map(|step| type_name(&step.instruction).to_owned()).collect(),
            movements,
            documents,
        }
    }
}

/// Returns a memo or a data key for display. Control characters and other invisible ones are escaped, and bytes that are
/// not UTF-8 text are returned in hexadecimal after `0x`.
#[must_use]
pub fn display_text(bytes: &[u8]) -> String {
    std::str::from_utf8(bytes).map_or_else(|_| hex::encode_prefixed(bytes), |text| shown(text).into_owned())
}

const fn type_name(instruction: &Instruction) -> &'static str {
    match instruction {
        Instruction::RegisterOrganisation { .. } => "register_organisation",
        Instruction::SetOrganisationStatus { .. } => "set_organisation_status",
        Instruction::RegisterAccount { .. } => "register_account",
        Instruction::SetAccountKeys { .. } => "set_account_keys",
        Instruction::SetAccountRoles { .. } => "set_account_roles",
        Instruction::SetAccountStatus { .. } => "set_account_status",
        Instruction::SetAccountOrganisation { .. } => "set_account_organisation",
        Instruction::Transfer { .. } => "transfer",
        Instruction::CreateAsset { .. } => "create_asset",
        Instruction::Mint { .. } => "mint",
        Instruction::Burn { .. } => "burn",
        Instruction::FreezeHolder { .. } => "freeze_holder",
        Instruction::PutData { .. } => "put_data",
        Instruction::DeleteData { .. } => "delete_data",
        Instruction::TransferData { .. } => "transfer_data",
        Instruction::AnchorDocument { .. } => "anchor_document",
        Instruction::RequireBalance { .. } => "require_balance",
        Instruction::RequireData { .. } => "require_data",
        Instruction::RequireHeightBelow { .. } => "require_height_below",
        Instruction::ChangeSeat { .. } => "change_seat",
        Instruction::SetParameters { .. } => "set_parameters",
        Instruction::NameAdmin { .. } => "name_admin",
    }
}
