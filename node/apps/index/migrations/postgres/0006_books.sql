-- References, the transfers within contract calls, and addresses and names for display. `backfill/names.rs` fills in the last two.

CREATE TABLE payment_references (
    height      BIGINT NOT NULL,
    tx_index    BIGINT NOT NULL,
    event_index BIGINT NOT NULL,
    payer       TEXT COLLATE "C" NOT NULL,
    reference   TEXT COLLATE "C" NOT NULL,
    PRIMARY KEY (height, tx_index, event_index)
);
CREATE INDEX payment_references_by_reference ON payment_references (reference);

CREATE TABLE call_transfers (
    height         BIGINT NOT NULL,
    tx_index       BIGINT NOT NULL,
    event_index    BIGINT NOT NULL,
    transfer_index BIGINT NOT NULL,
    asset          TEXT COLLATE "C" NOT NULL,
    sender         TEXT COLLATE "C",
    recipient      TEXT COLLATE "C",
    amount         NUMERIC(39, 0) NOT NULL,
    PRIMARY KEY (height, tx_index, event_index, transfer_index)
);
CREATE INDEX call_transfers_by_sender ON call_transfers (sender, height);
CREATE INDEX call_transfers_by_recipient ON call_transfers (recipient, height);

ALTER TABLE accounts ADD COLUMN display_address TEXT COLLATE "C";
CREATE INDEX accounts_by_display_address ON accounts (display_address);

ALTER TABLE data_entries ADD COLUMN display_name TEXT;

-- The joins are the rule of `AccountNameView::read`.
CREATE VIEW account_names AS
SELECT a.address, a.display_address, a.organisation, o.name AS organisation_name, entry.display_name, namer.address AS admin
FROM accounts AS a
JOIN organisations AS o ON o.id = a.organisation
JOIN data_entries AS choice ON choice.namespace = a.address AND choice.key = convert_to('display-name-admin', 'UTF8')
JOIN accounts AS namer ON namer.address = choice.value_text
JOIN data_entries AS entry ON entry.namespace = namer.address AND entry.key = convert_to('display-name/' || a.address, 'UTF8')
WHERE namer.organisation = a.organisation AND namer.is_admin AND namer.status = 'active'
  AND entry.owner = namer.address AND entry.display_name IS NOT NULL;
