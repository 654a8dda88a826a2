//! Methods that list blocks, transactions, assets, holders, organisations, accounts and data entries.
//!
//! A cursor names the last item that the node examined, so it stays valid while the chain grows, and on other nodes. An
//! item that exists throughout is returned exactly once. Lists have no proofs.
//!
//! ```
//! use quorate_rpc_types::lists::ListTransactions;
//!
//! let mut request = ListTransactions::default();
//! request.memo = Some("invoice 1042".to_owned());
//! request.from = Some("2026-03".parse()?);
//! # Ok::<(), String>(())
//! ```

use crate::idempotency::IdempotencyKey;
use crate::movements::TransactionRow;
use crate::node::{HealthStatus, Trust};
use crate::state::{AssetView, OrganisationView};
use crate::time::Time;
use quorate_types::codec::Bytes;
use quorate_types::instruction::DATA_KEY_BYTES_MAX;
use quorate_types::state::{Account, AccountStatus, Roles};
use quorate_types::{
    AccountId, Amount, AssetId, BlockHash, Digest, Epoch, Height, OrganisationId, TimestampMs,
};
use serde::{Deserialize, Serialize};

/// Defines the request struct of a list method as `call!` does, and appends the parameters `cursor` and `limit`.
macro_rules! list_call {
    ($(#[$doc:meta])* $name:ident = $method:literal -> $answer:ty { $($fields:tt)* }) => {
        $crate::call::call! {
            $(#[$doc])*
            #[derive(Default)]
            #[non_exhaustive]
            $name = $method -> $answer {
                $($fields)*
                /// The value of `next` in the previous response. The default is the first page.
                cursor: Option<String> = None,
                /// The maximum number of items, from 1 to 100. The default is 30.
                limit: Option<u32> = None,
            }
        }
    };
}
pub(crate) use list_call;

list_call! {
    /// Lists the blocks of a period.
    ListBlocks = "list_blocks" -> Page<BlockRow> {
        /// The start of the period. The default is the start of the chain.
        from: Option<Time> = None,
        /// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
        to: Option<Time> = None,
        /// The order of the items. The default is `desc`, which is newest first.
        order: Option<Order> = None,
    }
}

list_call! {
    /// Lists committed transactions with their amounts and memos, by period, account, asset, memo, reference, document,
    /// contract, collection, action or hold.
    ListTransactions = "list_transactions" -> Page<TransactionRow> {
        /// An account that is involved in any way.
        account: Option<AccountId> = None,
        /// An account that sent the transaction, or from which it transferred or burned an amount.
        sender: Option<AccountId> = None,
        /// An account to which the transaction transferred or minted an amount.
        receiver: Option<AccountId> = None,
        /// An asset that an event of the transaction concerns.
        asset: Option<AssetId> = None,
        /// Whole words that must all occur in the memo of one successful transfer or in the reason for one forced transfer, in
        /// any order and case.
        memo: Option<String> = None,
        /// The exact reference (idempotency key) of one of the payments in a successful transaction. Each payer has its own
        /// references, so give the payer as `sender`.
        reference: Option<IdempotencyKey> = None,
        /// The digest of a document that the transaction anchored.
        digest: Option<Digest> = None,
        /// An Ethereum address that the transaction calls directly, at which it creates a contract, or from which it has a
        /// log. Native movements of an asset count as `Transfer` logs from the asset's address.
        contract: Option<quorate_types::Address> = None,
        /// The first topic of a log from `contract`, which is the hash of an event's signature.
        topic: Option<quorate_types::Word> = None,
        /// An Ethereum address that a `Transfer` log of a Solidity token (ERC-20 or ERC-721) names as the sender or the receiver.
        token_holder: Option<quorate_types::Address> = None,
        /// A collection whose terms the transaction set, or in which it committed or erased a private record.
        collection: Option<quorate_types::CollectionId> = None,
        /// The commitment of a private record that the transaction committed or erased.
        commitment: Option<quorate_types::Commitment> = None,
        /// The type of an action of the transaction, such as `forced_transfer` or `hold_created`.
        action: Option<crate::movements::ActionKind> = None,
        /// A hold that the transaction created, decided, paid or lowered by a forced transfer.
        hold: Option<quorate_types::Word> = None,
        /// The start of the period. The default is the start of the chain.
        from: Option<Time> = None,
        /// The end of the period. A year, month or day is included, and an instant is excluded. The default is now.
        to: Option<Time> = None,
        /// The order of the items. The default is `desc`, which is newest first.
        order: Option<Order> = None,
    }
}

list_call! {
    /// Lists the assets by id.
    ListAssets = "list_assets" -> Page<AssetView> {
        /// Lists only assets with this symbol, in any case. Several issuers can use the same symbol.
        symbol: Option<String> = None,
        /// The order of the items. The default is `asc`.
        order: Option<Order> = None,
    }
}

list_call! {
    /// Lists the accounts that hold an asset, by address.
    ListHolders = "list_holders" -> Page<HolderRow> {
        /// The asset's id.
        id: AssetId,
        /// The order of the items. The default is `asc`.
        order: Option<Order> = None,
    }
}

list_call! {
    /// Lists the organisations by id.
    ListOrganisations = "list_organisations" -> Page<OrganisationView> {
        /// The order of the items. The default is `asc`.
        order: Option<Order> = None,
    }
}

list_call! {
    /// Lists all accounts, or those of one organisation, by address.
    ListAccounts = "list_accounts" -> Page<AccountRow> {
        /// Lists only the accounts of this organisation.
        organisation: Option<OrganisationId> = None,
        /// The order of the items. The default is `asc`.
        order: Option<Order> = None,
    }
}

list_call! {
    /// Lists the data entries in an account's namespace by key, without their values.
    ListData = "list_data" -> Page<DataRow> {
        /// The account whose namespace is listed.
        namespace: AccountId,
        /// Lists only keys that start with these bytes, in hexadecimal.
        prefix: Option<Bytes<DATA_KEY_BYTES_MAX>> = None,
        /// The order of the items. The default is `asc`.
        order: Option<Order> = None,
    }
}

/// The order of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Order {
    /// Ascending, or oldest first.
    Asc,
    /// Descending, or newest first.
    Desc,
}

/// One page of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}Page"))]
pub struct Page<T> {
    /// The items. A page can be short or empty although more follow.
    pub items: Vec<T>,
    /// The cursor of the next page, or `null` if this is the last one.
    pub next: Option<String>,
    /// The height of the latest block that the page takes into account.
    pub height: Height,
    /// The first block that the node can search. It is present only if earlier blocks are missing from the results,
    /// because they are pruned or not indexed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_block: Option<Height>,
    /// The node's health if it is catching up, reaches no quorum or has halted, so that the list may be out of date.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stale: Option<HealthStatus>,
    /// Always `node`, because nothing proves that the list is correct and complete.
    pub trust: Trust,
}

impl<T> Page<T> {
    /// Creates a page as of the block at `height`.
    #[must_use]
    pub const fn new(items: Vec<T>, next: Option<String>, height: Height) -> Self {
        Self { items, next, height, first_block: None, stale: None, trust: Trust::Node }
    }
}

/// A block in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BlockRow {
    /// The block's height.
    pub height: Height,
    /// The block's hash.
    pub hash: BlockHash,
    /// The block's time, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The epoch whose validators certified the block.
    pub epoch: Epoch,
    /// The number of transactions in the block.
    pub transaction_count: u32,
}

/// An account that holds an asset.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct HolderRow {
    /// The holder's address.
    pub address: AccountId,
    /// The balance in the asset's smallest unit.
    pub amount: Amount,
    /// Whether the issuer has frozen the balance.
    pub frozen: bool,
}

/// An account in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AccountRow {
    /// The account's address.
    pub address: AccountId,
    /// The organisation to which the account belongs, if any.
    pub organisation: Option<OrganisationId>,
    /// Whether the account is active, frozen or closed.
    pub status: AccountStatus,
    /// The account's roles.
    pub roles: Roles,
    /// The balance of the native asset.
    pub balance: Amount,
}

impl AccountRow {
    /// Summarises the account at `address`.
    #[must_use]
    pub const fn new(address: AccountId, account: &Account) -> Self {
        let Account { organisation, status, roles, balance, .. } = *account;
        Self { address, organisation, status, roles, balance }
    }
}

/// A data entry in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct DataRow {
    /// The entry's key within its namespace.
    pub key: Bytes<DATA_KEY_BYTES_MAX>,
    /// The account that can overwrite, delete or transfer the entry.
    pub owner: AccountId,
    /// The length of the value in bytes.
    pub size: u32,
    /// The height at which the entry was last written.
    pub written: Height,
}
