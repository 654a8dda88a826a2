-- `movements` gets the real payers and the references, which `backfill/movements.rs` fills in. Both databases use this file.

DROP VIEW IF EXISTS gross_movements;
DROP TABLE call_transfers;
DROP TABLE payment_references;

ALTER TABLE movements ADD COLUMN reference TEXT;
CREATE INDEX movements_by_reference ON movements (reference) WHERE reference IS NOT NULL;
