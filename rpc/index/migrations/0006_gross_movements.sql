-- Each amount with its real payer, its reference, and its parties as people see them. Both databases use this file.

CREATE VIEW gross_movements AS
SELECT p.height, p.tx_index, p.event_index, p.transfer_index, b.time, t.id AS transaction_id, p.kind, p.asset, p.amount,
       r.reference, p.memo_text,
       p.sender,
       (SELECT display_address FROM accounts WHERE address = p.sender) AS sender_address,
       (SELECT organisation_name || ': ' || display_name FROM account_names WHERE address = p.sender) AS sender_name,
       p.recipient,
       (SELECT display_address FROM accounts WHERE address = p.recipient) AS recipient_address,
       (SELECT organisation_name || ': ' || display_name FROM account_names WHERE address = p.recipient) AS recipient_name
FROM (
    -- The databases use their indexes only if both parts have the same column types and no WHERE clause.
    SELECT height, tx_index, event_index, CAST(0 AS BIGINT) AS transfer_index, kind, asset, sender, recipient, amount, memo_text,
           kind = 'contract' AS is_net_effect
    FROM movements
    UNION ALL
    SELECT height, tx_index, event_index, transfer_index, CAST('contract' AS TEXT), asset, sender, recipient, amount, CAST(NULL AS TEXT),
           FALSE
    FROM call_transfers
) AS p
JOIN blocks AS b ON b.height = p.height
JOIN transactions AS t ON t.height = p.height AND t.tx_index = p.tx_index
LEFT JOIN payment_references AS r
    ON r.height = p.height AND r.tx_index = p.tx_index AND r.event_index = p.event_index AND r.payer = p.sender
WHERE NOT p.is_net_effect;
