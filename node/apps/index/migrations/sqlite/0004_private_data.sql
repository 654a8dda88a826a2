-- The public facts about private data. Earlier releases cannot read a block with such facts, so the tables start empty.

CREATE TABLE collections (
    id          TEXT PRIMARY KEY,
    name        TEXT NOT NULL,
    version     INTEGER NOT NULL,
    members     TEXT NOT NULL,
    copies      INTEGER NOT NULL,
    erasers     INTEGER NOT NULL,
    lifetime_ms INTEGER NOT NULL,
    records     INTEGER NOT NULL,
    height      INTEGER NOT NULL
) STRICT;

CREATE TABLE private_records (
    collection   TEXT NOT NULL,
    commitment   TEXT NOT NULL,
    number       INTEGER NOT NULL,
    writer       TEXT NOT NULL,
    timestamp_ms INTEGER NOT NULL,
    expiry_ms    INTEGER,
    replaced_by  TEXT,
    erased       INTEGER NOT NULL,
    height       INTEGER NOT NULL,
    PRIMARY KEY (collection, commitment)
) STRICT, WITHOUT ROWID;
