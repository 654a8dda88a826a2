-- Format 1 of a vault's database. Times are Unix milliseconds, and structures use the canonical binary encoding.

-- One row. `height` is the last block that was applied, or NULL before the collections have been searched for.
-- `time_ms` is the time of that block or an earlier one.
CREATE TABLE vault (organisation BLOB NOT NULL, chain BLOB NOT NULL, height INTEGER, time_ms INTEGER NOT NULL);
-- One row, with the id at the start of the key file that belongs to this database. `pairing.rs` describes how it changes.
CREATE TABLE key_file (id BLOB NOT NULL);

-- The highest terms and descriptors that the vault has seen. `comparing` is 1 until all records were compared with the state.
CREATE TABLE collections (
    row INTEGER PRIMARY KEY,
    id BLOB NOT NULL UNIQUE,
    entry BLOB NOT NULL,
    comparing INTEGER NOT NULL
);
CREATE TABLE descriptors (organisation BLOB PRIMARY KEY, entry BLOB NOT NULL) WITHOUT ROWID;

-- One row for each committed or pending record of those collections.
CREATE TABLE records (
    row INTEGER PRIMARY KEY,
    collection INTEGER NOT NULL,
    commitment BLOB NOT NULL,
    writer BLOB NOT NULL,
    number INTEGER,                     -- NULL while the record is pending
    time_ms INTEGER,
    expiry_ms INTEGER NOT NULL DEFAULT 0,
    claim BLOB,                         -- the last storage claim that was signed for a pending record
    erased INTEGER NOT NULL DEFAULT 0,  -- 1: erased but retained, 2: erased
    wanted INTEGER NOT NULL DEFAULT 0,  -- 1: readable, but not stored
    due_ms INTEGER,                     -- the time from which the contents are deleted or no longer wanted
    slot INTEGER,                       -- the key and the row of the contents, or NULL
    bytes INTEGER NOT NULL DEFAULT 0,   -- 0 if the contents are absent or damaged
    UNIQUE (collection, commitment)
);
CREATE INDEX records_in_order ON records (collection, number) WHERE number IS NOT NULL;
CREATE INDEX records_wanted ON records (collection, number) WHERE wanted = 1;
CREATE INDEX records_due ON records (due_ms) WHERE due_ms IS NOT NULL;

-- The contents, each encrypted with the key in its slot of the key file.
CREATE TABLE contents (slot INTEGER PRIMARY KEY, record INTEGER NOT NULL, sealed BLOB NOT NULL);
CREATE TABLE free_slots (slot INTEGER PRIMARY KEY);

-- Consent to erasures. `signature` is NULL for this vault's own consent, which it signs with its current key.
CREATE TABLE consents (
    collection INTEGER NOT NULL,
    own INTEGER NOT NULL,
    record INTEGER NOT NULL,
    organisation BLOB NOT NULL,
    signature BLOB,
    PRIMARY KEY (collection, own, record, organisation)
) WITHOUT ROWID;

-- Sums over `records`, which the triggers below maintain.
CREATE TABLE totals (
    writer BLOB NOT NULL,
    collection INTEGER NOT NULL,
    stored INTEGER NOT NULL,
    bytes INTEGER NOT NULL,
    pending INTEGER NOT NULL,
    pending_bytes INTEGER NOT NULL,
    missing INTEGER NOT NULL,
    retained INTEGER NOT NULL,
    PRIMARY KEY (writer, collection)
) WITHOUT ROWID;

-- `tally.sql` has the trigger that adds a row of this view to `totals`.
CREATE VIEW tally (sign, writer, collection, stored, pending, bytes, wanted, erased) AS SELECT 0, 0, 0, 0, 0, 0, 0, 0;
CREATE TRIGGER record_added AFTER INSERT ON records BEGIN
    INSERT INTO tally VALUES
        (1, NEW.writer, NEW.collection, NEW.slot NOTNULL, NEW.number ISNULL, NEW.bytes, NEW.wanted, NEW.erased);
END;
CREATE TRIGGER record_changed AFTER UPDATE ON records BEGIN
    INSERT INTO tally VALUES
        (-1, OLD.writer, OLD.collection, OLD.slot NOTNULL, OLD.number ISNULL, OLD.bytes, OLD.wanted, OLD.erased);
    INSERT INTO tally VALUES
        (1, NEW.writer, NEW.collection, NEW.slot NOTNULL, NEW.number ISNULL, NEW.bytes, NEW.wanted, NEW.erased);
END;
CREATE TRIGGER record_removed AFTER DELETE ON records BEGIN
    INSERT INTO tally VALUES
        (-1, OLD.writer, OLD.collection, OLD.slot NOTNULL, OLD.number ISNULL, OLD.bytes, OLD.wanted, OLD.erased);
    DELETE FROM consents WHERE collection = OLD.collection AND own IN (0, 1) AND record = OLD.row;
END;
