-- The columns for protocol version 3.

ALTER TABLE accounts ADD COLUMN is_deployer INTEGER NOT NULL DEFAULT FALSE;

ALTER TABLE transactions ADD COLUMN ethereum_hash TEXT;
CREATE INDEX transactions_by_ethereum_hash ON transactions (ethereum_hash) WHERE ethereum_hash IS NOT NULL;

-- An existing index takes the value from the latest change of the parameters. Without one it stays null, but a chain of an
-- earlier release needs such a change before it can run contracts.
ALTER TABLE chain ADD COLUMN is_open INTEGER;
UPDATE chain SET is_open = (
    SELECT t.instructions LIKE '%"open":true%'
    FROM events AS e JOIN transactions AS t ON t.height = e.height AND t.tx_index = e.tx_index
    WHERE e.type = 'parameters_set' ORDER BY e.height DESC LIMIT 1
);
