//! Summaries of transactions, with the amounts that they moved.
//!
//! A [`Movement`] is one amount that went from one account to another, or was minted or burned. The same type is used by
//! receipts, events, webhooks, lists, statements, SQL and the explorer. [`Effects`] holds the facts that a receipt records,
//! and derives the movements from them.

mod actions;
mod call_movements;
mod effects;
mod names;
mod net_changes;
mod requested;
mod system_logs;
#[cfg(test)]
mod tests;

pub use crate::movement::Movement;
pub use actions::{Action, ActionKind};
pub use call_movements::CallTransfer;
pub use effects::{Effects, StepEffects};
pub use names::Owners;

use crate::block::{ReceiptView, TransactionAnswer, TransactionView};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::receipt::{Event, Receipt, ReceiptStatus};
use quorate_types::text::shown;
use quorate_types::{
    AccountId, Digest, Header, Height, Instruction, TimestampMs, Transaction, TransactionBody, TransactionId,
};
use serde::{Deserialize, Serialize};

/// A committed transaction in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, BorshSerialize, BorshDeserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TransactionRow {
    /// The transaction's id.
    pub id: TransactionId,
    /// The height of the transaction's block.
    pub height: Height,
    /// The transaction's position in its block, counted from 0.
    pub index: u32,
    /// The time of the transaction's block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The account that sent the transaction.
    pub sender: AccountId,
    /// Whether the transaction succeeded. A failed one has no movements and no documents.
    pub success: bool,
    /// The type of each instruction, such as `transfer`.
    pub instructions: Vec<String>,
    /// The amounts that the transaction transferred, minted, burned or moved in contract calls, in order.
    pub movements: Vec<Movement>,
    /// The digests of the documents that the transaction anchored.
    pub documents: Vec<Digest>,
    /// The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[borsh(skip)]
    pub actions: Vec<Action>,
}

impl Movement {
    /// Returns the movements of a committed transaction in order, given the events in its receipt.
    ///
    /// A receipt can lack the id of an account or asset that a contract call left with unchanged balances. The movement
    /// then has the Ethereum address in place of the id, until [`Self::identify`] is called.
    #[must_use]
    pub fn all_of(body: &TransactionBody, events: &[Event]) -> Vec<Self> {
        Effects::of(body, events).movements(body.account)
    }

    /// Returns the type by which a query finds the movement: `transferred`, `minted` or `burned`.
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        match (self.from, self.to) {
            (None, _) if !self.remainder => "minted",
            (_, None) if !self.remainder => "burned",
            _ => "transferred",
        }
    }

    /// Returns whether the amount left or reached an account.
    #[must_use]
    pub fn involves(&self, account: AccountId) -> bool {
        self.from == Some(account) || self.to == Some(account)
    }
}

impl ReceiptView {
    /// Returns every amount that this receipt's transaction moved.
    #[must_use]
    pub fn movements_of(&self, transaction: &TransactionView) -> Vec<Movement> {
        let derived = || Some(Movement::all_of(&transaction.body_without_chain()?, &self.events));
        self.movements.clone().or_else(derived).unwrap_or_default()
    }
}

impl TransactionAnswer {
    /// Returns every amount that the transaction moved, as statements list them. The list is empty if the transaction failed.
    #[must_use]
    pub fn movements(&self) -> Vec<Movement> {
        self.committed.receipt.movements_of(&self.transaction)
    }

    /// Returns the transaction's forced transfers, changes of holds and other actions of protocol version 4.
    #[must_use]
    pub fn actions(&self) -> Vec<Action> {
        Action::all_of(self.transaction.account, &self.committed.receipt.events)
    }
}

impl TransactionRow {
    /// Summarises the transaction at `index` in the block with this header.
    #[must_use]
    pub fn new(header: &Header, index: u32, transaction: &Transaction, receipt: &Receipt) -> Self {
        let steps = &transaction.body().instructions;
        let document = |event: &Event| match event {
            Event::DocumentAnchored { digest, .. } => Some(*digest),
            _ => None,
        };
        Self {
            id: transaction.id(),
            height: header.height,
            index,
            timestamp_ms: header.timestamp_ms,
            sender: transaction.body().account,
            success: receipt.status == ReceiptStatus::Success,
            instructions: steps.iter().map(|step| type_name(&step.instruction).to_owned()).collect(),
            movements: Movement::all_of(transaction.body(), &receipt.events),
            documents: receipt.events.iter().filter_map(document).collect(),
            actions: Action::all_of(transaction.body().account, &receipt.events),
        }
    }
}

/// Returns a memo or a data key for display. Control characters and other invisible ones are escaped, and bytes that are
/// not UTF-8 text are returned in hexadecimal after `0x`.
#[must_use]
pub fn display_text(bytes: &[u8]) -> String {
    std::str::from_utf8(bytes).map_or_else(|_| hex::encode_prefixed(bytes), |text| shown(text).into_owned())
}

/// Returns the value of the field `type` in an instruction's JSON form.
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
        Instruction::RequireTimeBefore { .. } => "require_time_before",
        Instruction::RequireTimeFrom { .. } => "require_time_from",
        Instruction::SetContracts { .. } => "set_contracts",
        Instruction::Ethereum { .. } => "ethereum",
        Instruction::CallContract { .. } => "call_contract",
        Instruction::LinkAddress { .. } => "link_address",
        Instruction::RequirePrivate { .. } => "require_private",
        Instruction::SetVaults { .. } => "set_vaults",
        Instruction::SetCollection { .. } => "set_collection",
        Instruction::PutPrivate { .. } => "put_private",
        Instruction::ErasePrivate { .. } => "erase_private",
    }
}
