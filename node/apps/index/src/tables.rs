//! The tables that the indexer writes, and the values in their rows. The migrations define the column types.

use quorate_types::Height;
use serde::Serialize;

/// A value in a row.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Value {
    Null,
    Bool(bool),
    Integer(i64),
    /// A number that may exceed 63 bits: `NUMERIC` in PostgreSQL and an integer or a blob of digits in SQLite.
    Number(u128),
    /// A hash or key, which is stored as hexadecimal text.
    Id([u8; 32]),
    /// Text that needs no allocation.
    Word(&'static str),
    Text(String),
    Json(String),
    Bytes(Vec<u8>),
}

/// The values of a row, in the order of [`Table::columns`].
pub(crate) type Row = Vec<Value>;

impl Value {
    /// Converts a height, count or timestamp. Only the lifetime of a private data collection's records and
    /// one record's expiry time can exceed 2^63 - 1, and are then stored as that value.
    pub(crate) fn integer(value: impl TryInto<i64>) -> Self {
        Self::Integer(value.try_into().unwrap_or(i64::MAX))
    }

    pub(crate) fn height(height: Height) -> Self {
        Self::integer(height.0)
    }

    pub(crate) fn optional_id(id: Option<[u8; 32]>) -> Self {
        id.map_or(Self::Null, Self::Id)
    }

    pub(crate) fn json(value: &(impl Serialize + ?Sized)) -> Self {
        serde_json::to_string(value).map_or(Self::Null, Self::Json)
    }

    /// Returns the name that the API uses for a variant without fields.
    pub(crate) fn name(variant: &impl Serialize) -> Self {
        match serde_json::to_value(variant) {
            Ok(serde_json::Value::String(name)) => Self::Text(name),
            _ => Self::Null,
        }
    }

    /// Returns a user's bytes as text, or `Null` unless they are UTF-8 without NUL, which PostgreSQL cannot store.
    pub(crate) fn text_of(bytes: &[u8]) -> Self {
        let text = str::from_utf8(bytes).ok().filter(|text| !text.contains('\0'));
        text.map_or(Self::Null, |text| Self::Text(text.to_owned()))
    }
}

/// A table's name and the columns that the indexer writes.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Table {
    pub(crate) name: &'static str,
    /// The number of leading columns that form the primary key.
    pub(crate) key_length: usize,
    pub(crate) columns: &'static [&'static str],
}

impl Table {
    pub(crate) fn keys(&self) -> &'static [&'static str] {
        &self.columns[..self.key_length]
    }

    pub(crate) fn other_columns(&self) -> &'static [&'static str] {
        &self.columns[self.key_length..]
    }
}

/// Returns the primary key of a table whose rows are identified by one text column.
pub(crate) fn text_key(key: impl ToString) -> Row {
    vec![Value::Text(key.to_string())]
}

/// Formats each column for an SQL statement, and joins the results.
pub(crate) fn joined(columns: &[&str], separator: &str, format: impl Fn(&str) -> String) -> String {
    columns.iter().map(|column| format(column)).collect::<Vec<_>>().join(separator)
}

pub(crate) const CHAIN: Table = Table {
    name: "chain",
    key_length: 1,
    columns: &[
        "id",
        "name",
        "predecessor",
        "height",
        "verified_height",
        "node_height",
        "checked_ms",
        "is_open",
    ],
};
pub(crate) const BLOCKS: Table = Table {
    name: "blocks",
    key_length: 1,
    columns: &["height", "hash", "result_hash", "timestamp_ms", "epoch", "proposer", "transactions"],
};
pub(crate) const TRANSACTIONS: Table = Table {
    name: "transactions",
    key_length: 2,
    columns: &[
        "height",
        "tx_index",
        "id",
        "sender",
        "nonce",
        "sponsor",
        "succeeded",
        "error",
        "failed_instruction",
        "instructions",
        "ethereum_hash",
    ],
};
pub(crate) const EVENTS: Table =
    Table { name: "events", key_length: 3, columns: &["height", "tx_index", "event_index", "type", "data"] };
pub(crate) const MOVEMENTS: Table = Table {
    name: "movements",
    key_length: 1,
    columns: &[
        "id",
        "height",
        "tx_index",
        "event_index",
        "kind",
        "asset",
        "sender",
        "recipient",
        "amount",
        "sender_balance",
        "recipient_balance",
        "memo",
        "memo_text",
        "reference",
    ],
};
pub(crate) const BALANCES: Table =
    Table { name: "balances", key_length: 2, columns: &["account", "asset", "amount"] };
pub(crate) const FROZEN_HOLDERS: Table =
    Table { name: "frozen_holders", key_length: 2, columns: &["account", "asset", "height"] };
pub(crate) const ORGANISATIONS: Table =
    Table { name: "organisations", key_length: 1, columns: &["id", "name", "status", "height"] };
pub(crate) const ACCOUNTS: Table = Table {
    name: "accounts",
    key_length: 1,
    columns: &[
        "address",
        "organisation",
        "status",
        "is_admin",
        "is_issuer",
        "is_member",
        "is_auditor",
        "keys",
        "threshold",
        "height",
        "is_deployer",
        "display_address",
    ],
};
/// The column of `accounts` with the names from the genesis document. It is written separately, so that an account
/// keeps its name when a later registration replaces its row.
pub(crate) const ACCOUNT_NAMES: Table =
    Table { name: "accounts", key_length: 1, columns: &["address", "name"] };
pub(crate) const ASSETS: Table = Table {
    name: "assets",
    key_length: 1,
    columns: &[
        "id",
        "issuer",
        "symbol",
        "decimals",
        "mintable",
        "burnable",
        "freezable",
        "supply_max",
        "supply",
        "height",
    ],
};
pub(crate) const DATA_ENTRIES: Table = Table {
    name: "data_entries",
    key_length: 2,
    columns: &["namespace", "key", "key_text", "owner", "value", "value_text", "height", "display_name"],
};
pub(crate) const DOCUMENTS: Table = Table {
    name: "documents",
    key_length: 2,
    columns: &["account", "digest", "size", "metadata", "metadata_text", "height", "timestamp_ms"],
};
pub(crate) const COLLECTIONS: Table = Table {
    name: "collections",
    key_length: 1,
    columns: &["id", "name", "version", "members", "copies", "erasers", "lifetime_ms", "records", "height"],
};
pub(crate) const PRIVATE_RECORDS: Table = Table {
    name: "private_records",
    key_length: 2,
    columns: &[
        "collection",
        "commitment",
        "number",
        "writer",
        "timestamp_ms",
        "expiry_ms",
        "replaced_by",
        "erased",
        "height",
    ],
};
pub(crate) const ETHEREUM_ADDRESSES: Table =
    Table { name: "ethereum_addresses", key_length: 1, columns: &["address", "id"] };
pub(crate) const ACTIONS: Table = Table {
    name: "actions",
    key_length: 4,
    columns: &[
        "height",
        "tx_index",
        "event_index",
        "action_index",
        "type",
        "asset",
        "sender",
        "recipient",
        "amount",
        "hold",
        "forced_by",
        "reason",
    ],
};
pub(crate) const HOLDS: Table = Table {
    name: "holds",
    key_length: 1,
    columns: &[
        "id",
        "asset",
        "payer",
        "beneficiary",
        "arbiter",
        "arbiter_address",
        "amount",
        "remaining",
        "deadline_ms",
        "digest",
        "preimage",
        "state",
        "paid",
        "height",
    ],
};
