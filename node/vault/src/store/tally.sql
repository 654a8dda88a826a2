-- Adds a record to `totals`, or subtracts it. Damaged contents have a slot but no bytes, and do not count as stored.
DROP TRIGGER IF EXISTS tally;
CREATE TRIGGER tally INSTEAD OF INSERT ON tally BEGIN
    INSERT INTO totals VALUES (
        NEW.writer, NEW.collection, NEW.sign * (NEW.bytes > 0), NEW.sign * NEW.bytes,
        NEW.sign * (NEW.bytes > 0) * NEW.pending, NEW.sign * NEW.bytes * NEW.pending,
        NEW.sign * NEW.wanted, NEW.sign * (NEW.bytes > 0) * (NEW.erased = 1)
    ) ON CONFLICT DO UPDATE SET
        stored = stored + excluded.stored, bytes = bytes + excluded.bytes,
        pending = pending + excluded.pending, pending_bytes = pending_bytes + excluded.pending_bytes,
        missing = missing + excluded.missing, retained = retained + excluded.retained;
END;

-- The records that were committed on an earlier chain, and that the vault has not found on this one.
CREATE INDEX IF NOT EXISTS records_orphaned ON records (writer, bytes) WHERE number ISNULL AND time_ms NOTNULL;
