-- The public facts about private data. Earlier releases cannot read a block with such facts, so the tables start empty.

CREATE TABLE collections (
    id          TEXT COLLATE "C" PRIMARY KEY,
    name        TEXT NOT NULL,
    version     BIGINT NOT NULL,
    members     JSON NOT NULL,
    copies      BIGINT NOT NULL,
    erasers     BIGINT NOT NULL,
    lifetime_ms BIGINT NOT NULL,
    records     BIGINT NOT NULL,
    height      BIGINT NOT NULL
);

CREATE TABLE private_records (
    collection   TEXT COLLATE "C" NOT NULL,
    commitment   TEXT COLLATE "C" NOT NULL,
    number       BIGINT NOT NULL,
    writer       TEXT COLLATE "C" NOT NULL,
    timestamp_ms BIGINT NOT NULL,
    expiry_ms    BIGINT,
    replaced_by  TEXT COLLATE "C",
    erased       BOOLEAN NOT NULL,
    height       BIGINT NOT NULL,
    PRIMARY KEY (collection, commitment)
);
