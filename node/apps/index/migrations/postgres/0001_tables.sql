-- A released migration never changes. docs/building/sql-index.md describes the columns.

CREATE TABLE chain (
    id              TEXT COLLATE "C" PRIMARY KEY,
    name            TEXT NOT NULL,
    predecessor     TEXT COLLATE "C",
    height          BIGINT NOT NULL,
    verified_height BIGINT NOT NULL,
    node_height     BIGINT NOT NULL,
    checked_ms      BIGINT NOT NULL
);

CREATE TABLE blocks (
    height       BIGINT PRIMARY KEY,
    hash         TEXT COLLATE "C" NOT NULL,
    result_hash  TEXT COLLATE "C" NOT NULL,
    timestamp_ms BIGINT NOT NULL,
    epoch        BIGINT NOT NULL,
    proposer     BIGINT,
    transactions BIGINT NOT NULL,
    time         TIMESTAMPTZ GENERATED ALWAYS AS (to_timestamp(timestamp_ms / 1000.0)) STORED
);
CREATE INDEX blocks_by_time ON blocks (time);

CREATE TABLE transactions (
    height             BIGINT NOT NULL,
    tx_index           BIGINT NOT NULL,
    id                 TEXT COLLATE "C" NOT NULL,
    sender             TEXT COLLATE "C" NOT NULL,
    nonce              BIGINT NOT NULL,
    sponsor            TEXT COLLATE "C",
    succeeded          BOOLEAN NOT NULL,
    error              TEXT,
    failed_instruction BIGINT,
    instructions       JSON NOT NULL,
    PRIMARY KEY (height, tx_index)
);
CREATE INDEX transactions_by_id ON transactions (id);

CREATE TABLE events (
    height      BIGINT NOT NULL,
    tx_index    BIGINT NOT NULL,
    event_index BIGINT NOT NULL,
    type        TEXT NOT NULL,
    data        JSON NOT NULL,
    PRIMARY KEY (height, tx_index, event_index)
);

CREATE TABLE movements (
    id                BIGINT PRIMARY KEY,
    height            BIGINT NOT NULL,
    tx_index          BIGINT,
    event_index       BIGINT,
    kind              TEXT NOT NULL,
    asset             TEXT COLLATE "C" NOT NULL,
    sender            TEXT COLLATE "C",
    recipient         TEXT COLLATE "C",
    amount            NUMERIC(39, 0) NOT NULL,
    sender_balance    NUMERIC(39, 0),
    recipient_balance NUMERIC(39, 0),
    memo              BYTEA,
    memo_text         TEXT
);
CREATE INDEX movements_by_height ON movements (height);
CREATE INDEX movements_by_sender ON movements (sender, height);
CREATE INDEX movements_by_recipient ON movements (recipient, height);

CREATE TABLE balances (
    account TEXT COLLATE "C" NOT NULL,
    asset   TEXT COLLATE "C" NOT NULL,
    amount  NUMERIC(39, 0) NOT NULL,
    PRIMARY KEY (account, asset)
) WITH (fillfactor = 70);
CREATE INDEX balances_by_asset ON balances (asset);

CREATE TABLE frozen_holders (
    account TEXT COLLATE "C" NOT NULL,
    asset   TEXT COLLATE "C" NOT NULL,
    height  BIGINT NOT NULL,
    PRIMARY KEY (account, asset)
);

CREATE TABLE organisations (
    id     TEXT COLLATE "C" PRIMARY KEY,
    name   TEXT NOT NULL,
    status TEXT NOT NULL,
    height BIGINT NOT NULL
);

CREATE TABLE accounts (
    address      TEXT COLLATE "C" PRIMARY KEY,
    name         TEXT,
    organisation TEXT COLLATE "C",
    status       TEXT NOT NULL,
    is_admin     BOOLEAN NOT NULL,
    is_issuer    BOOLEAN NOT NULL,
    is_member    BOOLEAN NOT NULL,
    is_auditor   BOOLEAN NOT NULL,
    keys         JSON NOT NULL,
    threshold    BIGINT NOT NULL,
    height       BIGINT NOT NULL
);
CREATE INDEX accounts_by_organisation ON accounts (organisation);

CREATE TABLE assets (
    id         TEXT COLLATE "C" PRIMARY KEY,
    issuer     TEXT COLLATE "C",
    symbol     TEXT NOT NULL,
    decimals   BIGINT NOT NULL,
    mintable   BOOLEAN NOT NULL,
    burnable   BOOLEAN NOT NULL,
    freezable  BOOLEAN NOT NULL,
    supply_max NUMERIC(39, 0),
    supply     NUMERIC(39, 0) NOT NULL,
    height     BIGINT NOT NULL
);

CREATE TABLE data_entries (
    namespace  TEXT COLLATE "C" NOT NULL,
    key        BYTEA NOT NULL,
    key_text   TEXT,
    owner      TEXT COLLATE "C" NOT NULL,
    value      BYTEA NOT NULL,
    value_text TEXT,
    height     BIGINT NOT NULL,
    PRIMARY KEY (namespace, key)
);

CREATE TABLE documents (
    account       TEXT COLLATE "C" NOT NULL,
    digest        TEXT COLLATE "C" NOT NULL,
    size          NUMERIC(20, 0) NOT NULL,
    metadata      BYTEA NOT NULL,
    metadata_text TEXT,
    height        BIGINT NOT NULL,
    timestamp_ms  BIGINT NOT NULL,
    PRIMARY KEY (digest, account)
);
