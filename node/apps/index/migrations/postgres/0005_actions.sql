-- Forced transfers and holds. An earlier release can have indexed blocks with them, so `backfill/actions.rs` fills these tables.

CREATE TABLE ethereum_addresses (
    address TEXT COLLATE "C" PRIMARY KEY,
    id      TEXT COLLATE "C" NOT NULL
);

CREATE TABLE actions (
    height       BIGINT NOT NULL,
    tx_index     BIGINT NOT NULL,
    event_index  BIGINT NOT NULL,
    action_index BIGINT NOT NULL,
    type         TEXT NOT NULL,
    asset        TEXT COLLATE "C",
    sender       TEXT COLLATE "C",
    recipient    TEXT COLLATE "C",
    amount       NUMERIC(39, 0),
    hold         TEXT COLLATE "C",
    forced_by    TEXT COLLATE "C",
    reason       TEXT,
    PRIMARY KEY (height, tx_index, event_index, action_index)
);
CREATE INDEX actions_by_hold ON actions (hold) WHERE hold IS NOT NULL;

CREATE TABLE holds (
    id              TEXT COLLATE "C" PRIMARY KEY,
    asset           TEXT COLLATE "C" NOT NULL,
    payer           TEXT COLLATE "C" NOT NULL,
    beneficiary     TEXT COLLATE "C" NOT NULL,
    arbiter         TEXT COLLATE "C",
    arbiter_address TEXT COLLATE "C",
    amount          NUMERIC(39, 0) NOT NULL,
    remaining       NUMERIC(39, 0) NOT NULL,
    deadline_ms     BIGINT NOT NULL,
    digest          TEXT COLLATE "C",
    preimage        TEXT COLLATE "C",
    state           TEXT NOT NULL,
    paid            BOOLEAN NOT NULL,
    height          BIGINT NOT NULL
);
CREATE INDEX holds_by_payer ON holds (payer);
CREATE INDEX holds_by_beneficiary ON holds (beneficiary);
CREATE INDEX holds_by_arbiter ON holds (arbiter) WHERE arbiter IS NOT NULL;
