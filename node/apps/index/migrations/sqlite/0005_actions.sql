-- Forced transfers and holds. An earlier release can have indexed blocks with them, so `backfill/actions.rs` fills these tables.

CREATE TABLE ethereum_addresses (
    address TEXT PRIMARY KEY,
    id      TEXT NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE actions (
    height       INTEGER NOT NULL,
    tx_index     INTEGER NOT NULL,
    event_index  INTEGER NOT NULL,
    action_index INTEGER NOT NULL,
    type         TEXT NOT NULL,
    asset        TEXT,
    sender       TEXT,
    recipient    TEXT,
    amount       TEXT,
    hold         TEXT,
    forced_by    TEXT,
    reason       TEXT,
    PRIMARY KEY (height, tx_index, event_index, action_index)
) STRICT, WITHOUT ROWID;
CREATE INDEX actions_by_hold ON actions (hold) WHERE hold IS NOT NULL;

CREATE TABLE holds (
    id              TEXT PRIMARY KEY,
    asset           TEXT NOT NULL,
    payer           TEXT NOT NULL,
    beneficiary     TEXT NOT NULL,
    arbiter         TEXT,
    arbiter_address TEXT,
    amount          TEXT NOT NULL,
    remaining       TEXT NOT NULL,
    deadline_ms     INTEGER NOT NULL,
    digest          TEXT,
    preimage        TEXT,
    state           TEXT NOT NULL,
    paid            INTEGER NOT NULL,
    height          INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX holds_by_payer ON holds (payer);
CREATE INDEX holds_by_beneficiary ON holds (beneficiary);
CREATE INDEX holds_by_arbiter ON holds (arbiter) WHERE arbiter IS NOT NULL;
