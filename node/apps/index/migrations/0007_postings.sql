-- Each database has its own statement to replace a view, which precedes this text.

postings AS
SELECT p.line, p.height, b.time, p.tx_index, t.id AS transaction_id, p.kind, p.account, p.asset, p.direction,
       p.counterparty, p.amount, p.balance, p.memo, p.memo_text, p.reference,
       (SELECT display_address FROM accounts WHERE address = p.counterparty) AS counterparty_address,
       (SELECT organisation_name || ': ' || display_name FROM account_names WHERE address = p.counterparty) AS counterparty_name
FROM (
    SELECT 2 * id AS line, height, tx_index, kind, sender AS account, asset, 'out' AS direction,
           recipient AS counterparty, amount, sender_balance AS balance, memo, memo_text, reference
    FROM movements WHERE sender IS NOT NULL
    UNION ALL
    SELECT 2 * id + 1, height, tx_index, kind, recipient, asset, 'in', sender, amount, recipient_balance, memo, memo_text, reference
    FROM movements WHERE recipient IS NOT NULL
) AS p
JOIN blocks AS b ON b.height = p.height
LEFT JOIN transactions AS t ON t.height = p.height AND t.tx_index = p.tx_index;
