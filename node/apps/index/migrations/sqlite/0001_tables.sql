-- A released migration never changes. docs/building/sql-index.md describes the columns.
-- Amounts are decimal text, because SQLite's numbers cannot hold 128 bits.

CREATE TABLE chain (
    id              TEXT PRIMARY KEY,
    name            TEXT NOT NULL,
    predecessor     TEXT,
    height          INTEGER NOT NULL,
    verified_height INTEGER NOT NULL,
    node_height     INTEGER NOT NULL,
    checked_ms      INTEGER NOT NULL
) STRICT;

CREATE TABLE blocks (
    height       INTEGER PRIMARY KEY,
    hash         TEXT NOT NULL,
    result_hash  TEXT NOT NULL,
    timestamp_ms INTEGER NOT NULL,
    epoch        INTEGER NOT NULL,
    proposer     INTEGER,
    transactions INTEGER NOT NULL,
    time         TEXT GENERATED ALWAYS AS (strftime('%Y-%m-%d %H:%M:%f', timestamp_ms / 1000.0, 'unixepoch')) STORED
) STRICT;
CREATE INDEX blocks_by_time ON blocks (time);

CREATE TABLE transactions (
    height             INTEGER NOT NULL,
    tx_index           INTEGER NOT NULL,
    id                 TEXT NOT NULL,
    sender             TEXT NOT NULL,
    nonce              INTEGER NOT NULL,
    sponsor            TEXT,
    succeeded          INTEGER NOT NULL,
    error              TEXT,
    failed_instruction INTEGER,
    instructions       TEXT NOT NULL,
    PRIMARY KEY (height, tx_index)
) STRICT;
CREATE INDEX transactions_by_id ON transactions (id);

CREATE TABLE events (
    height      INTEGER NOT NULL,
    tx_index    INTEGER NOT NULL,
    event_index INTEGER NOT NULL,
    type        TEXT NOT NULL,
    data        TEXT NOT NULL,
    PRIMARY KEY (height, tx_index, event_index)
) STRICT, WITHOUT ROWID;

CREATE TABLE movements (
    id                INTEGER PRIMARY KEY,
    height            INTEGER NOT NULL,
    tx_index          INTEGER,
    event_index       INTEGER,
    kind              TEXT NOT NULL,
    asset             TEXT NOT NULL,
    sender            TEXT,
    recipient         TEXT,
    amount            TEXT NOT NULL,
    sender_balance    TEXT,
    recipient_balance TEXT,
    memo              BLOB,
    memo_text         TEXT
) STRICT;
CREATE INDEX movements_by_height ON movements (height);
CREATE INDEX movements_by_sender ON movements (sender, height);
CREATE INDEX movements_by_recipient ON movements (recipient, height);

CREATE TABLE balances (
    account TEXT NOT NULL,
    asset   TEXT NOT NULL,
    amount  TEXT NOT NULL,
    PRIMARY KEY (account, asset)
) STRICT, WITHOUT ROWID;
CREATE INDEX balances_by_asset ON balances (asset);

CREATE TABLE frozen_holders (
    account TEXT NOT NULL,
    asset   TEXT NOT NULL,
    height  INTEGER NOT NULL,
    PRIMARY KEY (account, asset)
) STRICT, WITHOUT ROWID;

CREATE TABLE organisations (
    id     TEXT PRIMARY KEY,
    name   TEXT NOT NULL,
    status TEXT NOT NULL,
    height INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE accounts (
    address      TEXT PRIMARY KEY,
    name         TEXT,
    organisation TEXT,
    status       TEXT NOT NULL,
    is_admin     INTEGER NOT NULL,
    is_issuer    INTEGER NOT NULL,
    is_member    INTEGER NOT NULL,
    is_auditor   INTEGER NOT NULL,
    keys         TEXT NOT NULL,
    threshold    INTEGER NOT NULL,
    height       INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX accounts_by_organisation ON accounts (organisation);

CREATE TABLE assets (
    id         TEXT PRIMARY KEY,
    issuer     TEXT,
    symbol     TEXT NOT NULL,
    decimals   INTEGER NOT NULL,
    mintable   INTEGER NOT NULL,
    burnable   INTEGER NOT NULL,
    freezable  INTEGER NOT NULL,
    supply_max TEXT,
    supply     TEXT NOT NULL,
    height     INTEGER NOT NULL
) STRICT;

CREATE TABLE data_entries (
    namespace  TEXT NOT NULL,
    key        BLOB NOT NULL,
    key_text   TEXT,
    owner      TEXT NOT NULL,
    value      BLOB NOT NULL,
    value_text TEXT,
    height     INTEGER NOT NULL,
    PRIMARY KEY (namespace, key)
) STRICT;

CREATE TABLE documents (
    account       TEXT NOT NULL,
    digest        TEXT NOT NULL,
    size          TEXT NOT NULL,
    metadata      BLOB NOT NULL,
    metadata_text TEXT,
    height        INTEGER NOT NULL,
    timestamp_ms  INTEGER NOT NULL,
    PRIMARY KEY (digest, account)
) STRICT;
