//! The rows of consecutive blocks, which are written in one database transaction.

use crate::private_data::PrivateChange;
use crate::store::Change;
use crate::tables::{Row, Table, Value};
use quorate_rpc_client::types::movements::{Action, Movement};
use quorate_rpc_client::types::system_state::HoldView;
use quorate_types::contracts::{account_address, asset_address};
use quorate_types::{AccountId, Address, AssetId, BlockHash, Height, ResultHash};
use std::collections::BTreeMap;

/// A block's height, and the hashes by which the next block refers to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BlockHashes {
    pub(crate) height: Height,
    pub(crate) block: BlockHash,
    pub(crate) result: ResultHash,
}

/// A movement (an amount transferred, minted or burned) or a genesis balance, with its position. Its resulting balances
/// are computed when it is written.
#[derive(Debug)]
pub(crate) struct PositionedMovement {
    pub(crate) height: Height,
    /// The indexes of the transaction and of its event, or `None` for a genesis balance.
    pub(crate) position: Option<(usize, u32)>,
    pub(crate) movement: Movement,
}

/// A fact from which the indexer derives the accounts that exist without an `account_registered` event.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ImplicitAccountFact {
    /// The chain parameter `open`, which allows accounts to be created without an admin, was set to this
    /// value.
    Open(bool),
    /// A contract call credited an empty Ethereum wallet account. If the account was unknown and the chain is
    /// open to new accounts, it was created with the role `member`.
    Funded(AccountId, Height),
    /// Contracts were enabled, so this preinstalled contract exists.
    Preinstalled(AccountId, Height),
}

/// A fact from which the indexer derives the tables of holds (amounts in escrow) and of actions (operations that the
/// logs of built-in contracts report, such as forced transfers).
#[derive(Debug)]
pub(crate) enum ActionFact {
    /// An Ethereum address is reserved for the account or asset with this id.
    Address(Address, [u8; 32]),
    /// The two system contracts, the registry and the escrow, exist at this height.
    SystemContracts(Height),
    /// The chain began with this hold, after a disaster recovery.
    InheritedHold(Box<HoldView>),
    /// A block has an action. Its position is the index of its transaction, of its event, and within that event.
    Action(Height, [usize; 3], Box<Action>),
}

impl ActionFact {
    /// Returns the reserved address of an account, unless it is a wallet or a contract.
    pub(crate) fn from_account(id: AccountId) -> Option<Self> {
        let address = account_address(id);
        address.is_reserved().then_some(Self::Address(address, id.0))
    }

    /// Returns the reserved address of an asset, unless it is the native one.
    pub(crate) fn from_asset(id: AssetId) -> Option<Self> {
        (id != AssetId::NATIVE).then(|| Self::Address(asset_address(id), id.0))
    }
}

/// A placeholder for the organisation of an account that has left its own. In an update, null means "unchanged", so
/// this value is written instead and then replaced with null.
pub(crate) const NO_ORGANISATION: Value = Value::Word("");

/// The net changes to the tables of current state, with at most one for each row.
#[derive(Debug, Default)]
pub(crate) struct Changes(BTreeMap<(&'static Table, Row), (Change, Row)>);

impl Changes {
    fn add(&mut self, table: &'static Table, change: Change, row: Row) {
        let key = (table, row[..table.key_length].to_vec());
        match self.0.get_mut(&key) {
            Some((_, earlier)) if change == Change::Update => {
                let set = earlier.iter_mut().zip(row).filter(|(_, new)| *new != Value::Null);
                set.for_each(|(old, new)| *old = new);
            }
            _ => drop(self.0.insert(key, (change, row))),
        }
    }

    /// Inserts or replaces a row.
    pub(crate) fn put(&mut self, table: &'static Table, row: Row) {
        self.add(table, Change::Put, row);
    }

    /// Sets columns of an existing row to values that are not null.
    pub(crate) fn update(&mut self, table: &'static Table, mut key: Row, columns: &[(&str, Value)]) {
        let value =
            |column: &&str| columns.iter().find(|(name, _)| name == column).map(|(_, value)| value.clone());
        key.extend(table.other_columns().iter().map(|column| value(column).unwrap_or(Value::Null)));
        self.add(table, Change::Update, key);
    }

    pub(crate) fn delete(&mut self, table: &'static Table, key: Row) {
        self.add(table, Change::Delete, key);
    }

    /// Groups the rows by table and kind of change. The groups can be applied in any order.
    pub(crate) fn into_groups(self) -> BTreeMap<(&'static Table, Change), Vec<Row>> {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for ((table, _), (change, row)) in self.0 {
            groups.entry((table, change)).or_default().push(row);
        }
        groups
    }
}

/// The rows that blocks or the genesis state add or change.
#[derive(Debug, Default)]
pub(crate) struct Rows {
    pub(crate) blocks: Vec<Row>,
    pub(crate) transactions: Vec<Row>,
    pub(crate) events: Vec<Row>,
    pub(crate) movements: Vec<PositionedMovement>,
    pub(crate) changes: Changes,
    /// The facts about accounts that exist without an `account_registered` event, in the order of the chain.
    pub(crate) implicit: Vec<ImplicitAccountFact>,
    /// The changes to collections and private records, in the order of the chain.
    pub(crate) private: Vec<PrivateChange>,
    /// The facts about actions and holds, in the order of the chain.
    pub(crate) actions: Vec<ActionFact>,
}

/// The rows of the blocks after `parent`, up to and including `last`.
#[derive(Debug)]
pub(crate) struct Batch {
    pub(crate) parent: BlockHashes,
    pub(crate) last: BlockHashes,
    /// The encoded size of the blocks' transactions and contract logs.
    pub(crate) bytes: usize,
    pub(crate) rows: Rows,
}

impl Batch {
    /// Creates a batch without blocks.
    pub(crate) fn after(parent: BlockHashes) -> Self {
        Self { parent, last: parent, bytes: 0, rows: Rows::default() }
    }

    /// Appends the batch that directly follows this one.
    pub(crate) fn extend(&mut self, next: Self) {
        self.last = next.last;
        self.bytes += next.bytes;
        self.rows.blocks.extend(next.rows.blocks);
        self.rows.transactions.extend(next.rows.transactions);
        self.rows.events.extend(next.rows.events);
        self.rows.movements.extend(next.rows.movements);
        self.rows.implicit.extend(next.rows.implicit);
        self.rows.private.extend(next.rows.private);
        self.rows.actions.extend(next.rows.actions);
        for ((table, _), (change, row)) in next.rows.changes.0 {
            self.rows.changes.add(table, change, row);
        }
    }
}
